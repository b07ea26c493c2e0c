//! The messages of a readout. Characters have seven bits; a port that is set to eight shows their parity in the eighth.
//!
//! ```text
//!   request           / ? ! CR LF
//!   identification    / maker(3) speed model CR LF
//!   option select     ACK 0 speed 0 CR LF
//!   data              STX data sets ! CR LF ETX BCC        BCC: the exclusive or of all bytes behind STX
//! ```
//!
//! Kamstrup's BCC is the sum of those bytes, in seven bits. The standard allows data without STX, ETX and BCC. Logs have that
//! form too.

use std::ops::Range;

use super::data_set::DataSet;
use crate::scanner::FrontFault;

const STX: u8 = 0x02;
const ETX: u8 = 0x03;
const ACK: u8 = 0x06;
const SEVEN_BITS: u8 = 0x7F;
/// The most bytes of a message. A UH50 sends about 1,000.
pub(crate) const LONGEST: usize = 4_096;
/// The most characters of a line that is no data.
const LINE_MAX: usize = 40;
/// The most characters of a register's code.
const CODE_MAX: usize = 16;

/// The request that every meter answers.
pub(crate) const REQUEST: &[u8] = b"/?!\r\n";

/// A sound message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Message {
    /// Asks for the identification.
    Request,
    /// An identification without data behind it.
    Identification(Identification),
    /// Asks a meter of mode C for its data.
    OptionSelect,
    /// Data, perhaps behind their identification.
    Readout(Readout),
}

/// What stands behind the slash: `LUGCUH50` is the model UH50 of the maker LUG, which goes on at the speed C.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identification(pub String);

/// How a meter goes on after its identification.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// It sends its data at the same speed.
    A,
    /// It sends its data at so many bit/s.
    B(u32),
    /// It waits to be told a speed, of at most so many bit/s.
    C(u32),
}

/// The speed of the character `0`, bit/s. Each further one doubles it.
pub(crate) const FIRST_BAUD: u32 = 300;

impl Identification {
    /// Whether the BCC of its meter is a sum.
    fn has_sum(&self) -> bool {
        self.0.get(..3).is_some_and(|maker| maker.eq_ignore_ascii_case("KAM"))
    }

    pub(crate) fn mode(&self) -> Mode {
        match self.0.as_bytes().get(3).copied() {
            Some(letter @ b'A'..=b'F') => Mode::B(FIRST_BAUD << (letter - b'A' + 1)),
            Some(digit @ b'0'..=b'6') => Mode::C(FIRST_BAUD << (digit - b'0')),
            _ => Mode::A,
        }
    }
}

/// The data of a meter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Readout {
    /// If it stands before the data.
    pub identification: Option<Identification>,
    /// At least one.
    pub data_sets: Vec<DataSet>,
    /// Whether the data have a BCC.
    pub is_checked: bool,
    /// As they came.
    pub bytes: Vec<u8>,
}

/// The option select for a readout at `baud`.
pub(crate) fn option_select(baud: u32) -> Vec<u8> {
    let speed = (baud / FIRST_BAUD).checked_ilog2().unwrap_or(0) as u8;
    vec![ACK, b'0', b'0' + speed, b'0', b'\r', b'\n']
}

/// The message at the front of `bytes`, and how many of them it takes.
pub fn parse(bytes: &[u8]) -> Result<(Message, usize), FrontFault> {
    let mut text = Text { bytes: bytes.get(..LONGEST).unwrap_or(bytes), at: 0 };
    let message = text.message().map_err(|fault| match fault {
        FrontFault::Truncated { .. } if bytes.len() > LONGEST => FrontFault::NoFrame,
        fault => fault,
    })?;
    Ok((message, text.at))
}

/// Whether `bytes` begin with the mark of a message. Data without one look like the rest of other data.
pub fn has_mark(bytes: &[u8]) -> bool {
    bytes.first().is_some_and(|byte| matches!(byte & SEVEN_BITS, b'/' | STX | ACK))
}

/// Whether `bytes` have the beginning of data with a BCC.
pub(crate) fn has_data(bytes: &[u8]) -> bool {
    from_data(bytes).first().is_some_and(|byte| byte & SEVEN_BITS == STX)
}

/// The first sound message in `bytes` that begins with its mark, and where it stands.
pub fn find(bytes: &[u8]) -> Option<(Range<usize>, Message)> {
    (0..bytes.len()).find_map(|at| {
        let (message, length) = parse(bytes.get(at..).filter(|rest| has_mark(rest))?).ok()?;
        Some((at..at + length, message))
    })
}

/// The first identification in `bytes`, and where it stands.
pub(crate) fn find_identification(bytes: &[u8]) -> Option<(Range<usize>, Identification)> {
    (0..bytes.len()).find_map(|at| {
        let mut text = Text { bytes, at };
        let identification = text.identification().ok()?;
        Some((at..text.at, identification))
    })
}

/// `bytes` from where their data begin: at STX, if they have one. A change of speed may leave noise before them.
pub(crate) fn from_data(bytes: &[u8]) -> &[u8] {
    let is_start = |at| {
        let mut text = Text { bytes, at };
        text.skip(STX) && text.code().is_ok()
    };
    let start = (0..bytes.len()).find(|at| is_start(*at));
    let start = start.or_else(|| bytes.iter().position(|byte| (byte & SEVEN_BITS).is_ascii_alphanumeric()));
    start.and_then(|start| bytes.get(start..)).unwrap_or_default()
}

/// The bytes of a readout that was kept as text, whose lines may have lost their CR; `None` if the text is none.
pub fn of_text(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    for byte in text.trim_start().bytes() {
        if byte == b'\n' && !matches!(bytes.last(), Some(&(b'\r' | ETX))) {
            bytes.push(b'\r');
        }
        bytes.push(byte);
    }
    let begins_so = has_mark(&bytes) || bytes.starts_with(b"6.8(") || parse(&bytes).is_ok();
    (begins_so && bytes.contains(&b'(')).then_some(bytes)
}

/// Reads a message from front to back.
struct Text<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl Text<'_> {
    fn peek(&self) -> Option<u8> {
        self.bytes.get(self.at).map(|byte| byte & SEVEN_BITS)
    }

    fn skip(&mut self, wanted: u8) -> bool {
        let is_there = self.peek() == Some(wanted);
        self.at += usize::from(is_there);
        is_there
    }

    fn expect(&mut self, wanted: u8) -> Result<(), FrontFault> {
        match self.peek() {
            None => Err(self.truncated()),
            Some(_) if self.skip(wanted) => Ok(()),
            Some(_) => Err(FrontFault::NoFrame),
        }
    }

    const fn truncated(&self) -> FrontFault {
        FrontFault::Truncated { length: self.bytes.len(), needed: self.bytes.len() + 1 }
    }

    /// At most `most` characters that `belong`.
    fn take(&mut self, most: usize, belongs: impl Fn(u8) -> bool) -> String {
        let rest = self.bytes.iter().skip(self.at).take(most).map(|byte| byte & SEVEN_BITS);
        let taken: String = rest.take_while(|byte| belongs(*byte)).map(char::from).collect();
        self.at += taken.len();
        taken
    }

    fn skip_space(&mut self) {
        self.take(LONGEST, |byte| matches!(byte, b'\r' | b'\n' | b' '));
    }

    fn end_line(&mut self) -> Result<(), FrontFault> {
        self.skip(b'\r');
        self.expect(b'\n')
    }

    fn message(&mut self) -> Result<Message, FrontFault> {
        if self.skip(ACK) {
            let options = self.take(3, |byte| byte.is_ascii_digit());
            self.end_line()?;
            return if options.len() == 3 { Ok(Message::OptionSelect) } else { Err(FrontFault::NoFrame) };
        }
        if self.peek() != Some(b'/') {
            return self.readout(None);
        }
        if self.bytes.get(1).is_some_and(|byte| byte & SEVEN_BITS == b'?') {
            self.take(LINE_MAX, |byte| byte.is_ascii_graphic() && byte != b'!');
            self.expect(b'!')?;
            return self.end_line().map(|()| Message::Request);
        }
        let identification = self.identification()?;
        self.take(LONGEST, |byte| matches!(byte, 0 | b'\r' | b'\n'));
        match self.peek() {
            None | Some(b'/' | ACK) => Ok(Message::Identification(identification)),
            Some(_) => self.readout(Some(identification)),
        }
    }

    fn identification(&mut self) -> Result<Identification, FrontFault> {
        self.expect(b'/')?;
        let line = self.take(LINE_MAX, |byte| is_printable(byte) && !matches!(byte, b'/' | b'!'));
        if !line.bytes().take(3).all(|byte| byte.is_ascii_alphabetic()) {
            return Err(FrontFault::NoFrame);
        }
        self.end_line()?;
        if line.len() < 4 { Err(FrontFault::NoFrame) } else { Ok(Identification(line)) }
    }

    fn readout(&mut self, identification: Option<Identification>) -> Result<Message, FrontFault> {
        let is_checked = self.skip(STX);
        let end = if is_checked { Some(self.checked_end(identification.as_ref())?) } else { None };
        let data_sets = self.data_sets()?;
        self.skip_space();
        match end {
            Some(end) if self.at + 2 == end => self.at = end,
            // Their STX is lost, and perhaps more.
            None if self.peek() != Some(ETX) => {}
            _ => return Err(FrontFault::NoFrame),
        }
        self.take(2, |byte| matches!(byte, b'\r' | b'\n'));
        let bytes = self.bytes.get(..self.at).unwrap_or_default().to_vec();
        Ok(Message::Readout(Readout { identification, data_sets, is_checked, bytes }))
    }

    /// Where the data that begin here end, if their BCC is right. Without an `identification`, as in a part of a log, it may be of
    /// either kind.
    fn checked_end(&self, identification: Option<&Identification>) -> Result<usize, FrontFault> {
        // Noise has many an STX, and few have a data set behind them.
        Text { bytes: self.bytes, at: self.at }.code()?;
        let block = self.bytes.iter().skip(self.at).map(|byte| byte & SEVEN_BITS);
        let length = block.clone().position(|byte| byte == ETX).ok_or_else(|| self.truncated())? + 1;
        let found = block.clone().nth(length).ok_or_else(|| self.truncated())?;
        let exclusive_or = block.clone().take(length).fold(0, |check, byte| check ^ byte);
        let sum = block.take(length).fold(0, u8::wrapping_add) & SEVEN_BITS;
        let computed = if identification.map_or(found == sum, Identification::has_sum) { sum } else { exclusive_or };
        let offset = self.at + length;
        if found == computed { Ok(offset + 1) } else { Err(FrontFault::BadChecksum { offset, found, computed }) }
    }

    /// A code, and the bracket behind it.
    fn code(&mut self) -> Result<String, FrontFault> {
        self.skip_space();
        let code = self.take(CODE_MAX, |byte| byte.is_ascii_alphanumeric() || b".*&-:".contains(&byte));
        self.expect(b'(').map(|()| code)
    }

    /// Up to the exclamation mark.
    fn data_sets(&mut self) -> Result<Vec<DataSet>, FrontFault> {
        let mut data_sets = Vec::new();
        loop {
            let code = self.code()?;
            let offset = self.at - code.len() - 1;
            let content = self.take(LONGEST, |byte| is_printable(byte) && !matches!(byte, b'(' | b')'));
            self.expect(b')')?;
            data_sets.push(DataSet { code, content, offset });
            self.skip_space();
            if self.skip(b'!') {
                return Ok(data_sets);
            }
        }
    }
}

const fn is_printable(byte: u8) -> bool {
    byte == b' ' || byte.is_ascii_graphic()
}
