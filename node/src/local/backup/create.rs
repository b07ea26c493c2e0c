//! `hearth backup create`: downloads a backup from a node, checks it on the way, and encrypts it.

use std::io::{self, BufRead as _, Cursor, Read, Write};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use api_messages::admin::backups_client::BackupsClient;
use api_messages::admin::{BackupPart, CreateBackupRequest};
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use control::backup::draft::Draft;
use control::backup::file::{self, Verified};
use tokio::runtime::Handle;
use tonic::Streaming;

use super::key::{self, KeyFile};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The backup file
    file: PathBuf,
    #[command(flatten)]
    key: KeyFile,
    /// Leave the database out, as when it is down or very large
    #[arg(long)]
    without_database: bool,
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let name = args.file.display().to_string();
    if args.file.exists() {
        return Err(Failure::Refused(format!("{name} exists, and is not overwritten: choose another name")));
    }
    let (passphrase, how) = match args.key.for_writing()? {
        Some(passphrase) => (passphrase, "your passphrase"),
        None => (key::fetch(session).await?, "the recovery key"),
    };
    let request = CreateBackupRequest { is_encrypted: true, without_database: args.without_database };
    let parts = BackupsClient::new(session.api_channel()).create(request).await.map_err(key::failure)?.into_inner();
    let written = tokio::task::spawn_blocking(move || download(parts, &args.file, &passphrase)).await;
    let verified = written.context("the backup was interrupted")??;
    eprintln!("{name} is written, encrypted with {how}");
    if verified.database.is_none() {
        eprintln!("it has no database, and so no readings and no bills");
    }
    super::show(&verified, out)
}

/// The file gets its name only if it is a sound backup.
fn download(parts: Streaming<BackupPart>, target: &Path, passphrase: &str) -> Result<Verified, Failure> {
    let written = Draft::encrypted(target, passphrase, |copy| {
        let mut download = Download { parts, part: Cursor::default(), copy, failure: None };
        let verified = file::verify(&mut download).map_err(io::Error::other);
        download.failure.map_or(verified, Err)
    });
    written.and_then(|(draft, verified)| draft.create().map(|()| verified)).map_err(|error| {
        let unwritten = |error| anyhow::Error::from(error).context(format!("{} cannot be written", target.display()));
        error.downcast().unwrap_or_else(|error| unwritten(error).into())
    })
}

/// The node's answer, which goes to `copy` as it is read. It blocks its thread.
struct Download<'a> {
    parts: Streaming<BackupPart>,
    part: Cursor<Vec<u8>>,
    copy: &'a mut dyn Write,
    /// Why it ended early. To its reader the backup only looks incomplete.
    failure: Option<io::Error>,
}

impl Download<'_> {
    fn receive(&mut self) -> io::Result<()> {
        let part = Handle::current().block_on(self.parts.message());
        let part = part.map_err(|status| io::Error::other(Failure::of_read(status)))?;
        self.part = Cursor::new(part.unwrap_or_default().data);
        self.copy.write_all(self.part.get_ref())
    }
}

impl Read for Download<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.part.fill_buf()?.is_empty() && self.failure.is_none() {
            self.failure = self.receive().err();
        }
        self.part.read(buffer)
    }
}
