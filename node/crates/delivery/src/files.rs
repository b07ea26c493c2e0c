//! Letters as one file, which is handed out while it is written.

use std::io::{self, Write};
use std::sync::mpsc;

use documents::pdf::{self, Pdf};
use documents::{Language, html};
use jiff::civil::DateTime;
use message_codes::Message;
use message_codes::coded;
use zip::ZipWriter;
use zip::write::{SimpleFileOptions, StreamWriter};

use crate::letters::Letter;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Html,
    /// For a print shop.
    Pdf,
    /// A PDF file for each letter.
    Zip,
}

enum Writer {
    Html(html::Logos),
    Pdf(Pdf),
    Zip(Box<ZipWriter<StreamWriter<Pipe>>>, SimpleFileOptions),
}

/// The archive owns its writer until it is finished.
#[derive(Clone)]
struct Pipe(mpsc::Sender<Vec<u8>>);

impl Write for Pipe {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.send(bytes.to_vec()).map(|()| bytes.len()).map_err(io::Error::other)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub struct LetterFile {
    writer: Writer,
    pipe: Pipe,
    written: mpsc::Receiver<Vec<u8>>,
    /// How many letters have such a fault, and what the first of them is.
    unprintable: Option<(u64, String, char)>,
    without_issuer: Option<(u64, String)>,
    without_address: Option<(u64, String)>,
    of_other_holders: Option<(u64, String)>,
}

impl LetterFile {
    /// The file is named after `first`, one of its letters. `now` is the plant's local time.
    pub fn new(format: Format, first: Option<&Letter>, now: DateTime) -> io::Result<Self> {
        let (title, language) =
            first.map_or(("hearth", Language::English), |it| (&it.document.title, it.document.language));
        let (sender, written) = mpsc::channel();
        let mut pipe = Pipe(sender);
        let writer = match format {
            Format::Html => pipe
                .write_all(html::begin(title, language).as_bytes())
                .map(|()| Writer::Html(html::Logos::default()))?,
            Format::Pdf => Writer::Pdf(Pdf::new(title, language)),
            Format::Zip => Writer::Zip(Box::new(ZipWriter::new_stream(pipe.clone())), entry_options(now)),
        };
        Ok(Self {
            writer,
            pipe,
            written,
            unprintable: None,
            without_issuer: None,
            without_address: None,
            of_other_holders: None,
        })
    }

    /// Returns the next bytes of the file.
    pub fn add(&mut self, letters: &[Letter]) -> io::Result<Vec<u8>> {
        for letter @ Letter { account, document, .. } in letters {
            if letter.is_contact_withheld {
                self.without_address.get_or_insert_with(|| (0, account.clone())).0 += 1;
            }
            if letter.has_other_holder {
                self.of_other_holders.get_or_insert_with(|| (0, account.clone())).0 += 1;
            }
            let lacking = match &mut self.writer {
                Writer::Html(logos) => {
                    self.pipe.write_all(html::article(document, logos).as_bytes())?;
                    continue;
                }
                Writer::Pdf(pdf) => {
                    let lacking = pdf.add(document);
                    self.pipe.write_all(&pdf.take()).map(|()| lacking)?
                }
                Writer::Zip(zip, options) => {
                    let (bytes, lacking) = pdf::file(document);
                    zip.start_file(letter.file_name(), *options)?;
                    zip.write_all(&bytes).map(|()| lacking)?
                }
            };
            if let Some(character) = lacking {
                self.unprintable.get_or_insert_with(|| (0, account.clone(), character)).0 += 1;
            }
            if !document.has_issuer() {
                self.without_issuer.get_or_insert_with(|| (0, account.clone())).0 += 1;
            }
        }
        Ok(self.written.try_iter().flatten().collect())
    }

    /// Returns the rest of the file, and what to know before its letters are sent.
    pub fn finish(mut self) -> io::Result<(Vec<u8>, Vec<Message>)> {
        match self.writer {
            Writer::Html(_) => self.pipe.write_all(html::END.as_bytes())?,
            Writer::Pdf(pdf) => self.pipe.write_all(&pdf.finish())?,
            Writer::Zip(zip, _) => drop(zip.finish()?),
        }
        let warnings = [
            self.unprintable.map(|(letters, account, character)| {
                coded!(file::CharactersUnprintable { letters, character, account })
            }),
            self.without_issuer.map(|(letters, account)| coded!(file::LettersWithoutIssuer { letters, account })),
            self.without_address.map(|(letters, account)| coded!(file::LettersWithoutAddress { letters, account })),
            self.of_other_holders.map(|(letters, account)| coded!(file::LettersOfSeveralHolders { letters, account })),
        ];
        Ok((self.written.try_iter().flatten().collect(), warnings.into_iter().flatten().collect()))
    }
}

fn entry_options(now: DateTime) -> SimpleFileOptions {
    let [month, day, hour, minute, second] =
        [now.month(), now.day(), now.hour(), now.minute(), now.second()].map(i8::cast_unsigned);
    let modified = zip::DateTime::from_date_and_time(now.year().cast_unsigned(), month, day, hour, minute, second);
    // Some readers cannot find the end of a file in a streamed archive unless it is deflated.
    SimpleFileOptions::default()
        .compression_method(zip::CompressionMethod::Deflated)
        .compression_level(Some(1))
        .last_modified_time(modified.unwrap_or_default())
}
