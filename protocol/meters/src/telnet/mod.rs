//! Telnet as serial servers speak it (RFC 854, 855): commands within a stream of data.
//!
//! ```text
//!   FF FF                    the data byte FF
//!   FF FB..FE option         WILL, WONT, DO, DONT
//!   FF FA option .. FF F0    a subnegotiation; FF is doubled in it, too
//!   FF other                 a command without meaning here
//! ```
//!
//! CR is data like any other byte, whether or not the other side agrees to the option BINARY.

mod client;

pub use client::{Client, Parity, PortSettings, Progress, SET_BAUDRATE, SET_PARITY};

/// Interpret as command.
const IAC: u8 = 0xFF;
const SB: u8 = 0xFA;
const SE: u8 = 0xF0;
/// Bytes of a subnegotiation that are kept. The rest of a longer one is dropped.
pub const SUBNEGOTIATION_MAX: usize = 64;

/// The option of RFC 856.
pub const BINARY: u8 = 0;
/// The option of RFC 858.
pub const SUPPRESS_GO_AHEAD: u8 = 3;
/// The option of RFC 2217.
pub const COM_PORT: u8 = 44;
/// A server answers a command of [`COM_PORT`] with the command's number plus this.
pub const ANSWER: u8 = 100;

/// What one side says about an option.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verb {
    /// It uses the option, or offers to.
    Will = 0xFB,
    /// It does not use the option.
    Wont = 0xFC,
    /// The other side is to use the option.
    Do = 0xFD,
    /// The other side is not to use the option.
    Dont = 0xFE,
}

/// One unit of a telnet stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Item {
    /// A byte from or for the serial line.
    Data(u8),
    /// A verb and its option.
    Negotiation(Verb, u8),
    /// An option and its parameters.
    Subnegotiation(Vec<u8>),
}

impl Item {
    /// Appends its bytes to `wire`.
    pub fn encode(&self, wire: &mut Vec<u8>) {
        match self {
            Self::Data(byte) => escape(&[*byte], wire),
            Self::Negotiation(verb, option) => wire.extend([IAC, *verb as u8, *option]),
            Self::Subnegotiation(bytes) => {
                wire.extend([IAC, SB]);
                escape(bytes, wire);
                wire.extend([IAC, SE]);
            }
        }
    }
}

/// Appends `data` to `wire`, with every FF doubled.
pub fn escape(data: &[u8], wire: &mut Vec<u8>) {
    for byte in data {
        wire.push(*byte);
        wire.extend((*byte == IAC).then_some(IAC));
    }
}

/// Splits a stream into items, wherever the stream is cut.
#[derive(Debug, Default)]
pub struct Decoder(Position);

#[derive(Debug, Default)]
enum Position {
    #[default]
    Data,
    Command,
    Option(Verb),
    Subnegotiation(Vec<u8>),
    CommandInSubnegotiation(Vec<u8>),
}

impl Decoder {
    /// The item that `byte` completes.
    pub fn push(&mut self, byte: u8) -> Option<Item> {
        self.0 = match (std::mem::take(&mut self.0), byte) {
            (Position::Data, IAC) => Position::Command,
            (Position::Data, _) | (Position::Command, IAC) => return Some(Item::Data(byte)),
            (Position::Option(verb), _) => return Some(Item::Negotiation(verb, byte)),
            (Position::Subnegotiation(bytes), IAC) => Position::CommandInSubnegotiation(bytes),
            (Position::Subnegotiation(mut bytes), _) | (Position::CommandInSubnegotiation(mut bytes), IAC) => {
                bytes.extend((bytes.len() < SUBNEGOTIATION_MAX).then_some(byte));
                Position::Subnegotiation(bytes)
            }
            (Position::CommandInSubnegotiation(bytes), SE) => return Some(Item::Subnegotiation(bytes)),
            // Another command ends a subnegotiation that lacks its end.
            (Position::Command | Position::CommandInSubnegotiation(_), SB) => Position::Subnegotiation(Vec::new()),
            (Position::Command | Position::CommandInSubnegotiation(_), _) => {
                let verbs = [Verb::Will, Verb::Wont, Verb::Do, Verb::Dont];
                verbs.into_iter().find(|verb| *verb as u8 == byte).map_or(Position::Data, Position::Option)
            }
        };
        None
    }
}
