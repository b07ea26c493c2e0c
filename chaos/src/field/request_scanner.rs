//! Finds requests in the bytes that come on a line: split, merged, in any dialect.
//!
//! Every byte is given once, in a frame or as noise. A frame bears the moment of its first byte, and the speaker with the most
//! holders seen while it came.

use meter_protocols::modbus::frame::Direction;
use meter_protocols::{cjt188, mbus, modbus};

use super::optical;
use crate::clock::Stamp;
use crate::ledger::Speaker;

/// Bytes that belong together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Received {
    /// When the first came.
    pub first: Stamp,
    /// When the last came.
    pub at: Stamp,
    /// Who spoke.
    pub speaker: Speaker,
    /// All of them.
    pub bytes: Vec<u8>,
    /// What they are; none for noise.
    pub frame: Option<Frame>,
}

/// Finds the requests in what one speaker sends on one line.
#[derive(Debug)]
pub struct RequestScanner {
    mbus: Option<mbus::frame::Scanner>,
    cjt188: Option<cjt188::frame::Scanner>,
    modbus_rtu: Option<modbus::frame::Scanner>,
    modbus_tcp: Option<modbus::mbap::Scanner>,
    optical: bool,
    held: Option<Received>,
}

impl RequestScanner {
    /// Finds requests of these dialects.
    pub fn new(dialects: Dialects) -> Self {
        Self {
            mbus: dialects.mbus.then(mbus::frame::Scanner::new),
            cjt188: dialects.cjt188.then(cjt188::frame::Scanner::new),
            modbus_rtu: dialects.modbus_rtu.then(requests),
            modbus_tcp: dialects.modbus_tcp.then(modbus::mbap::Scanner::new),
            optical: dialects.optical,
            held: None,
        }
    }

    /// Whether bytes are held that are no frame yet.
    pub fn is_waiting(&self) -> bool {
        self.held.is_some()
    }

    /// Takes bytes; gives the frames they complete.
    pub fn push(&mut self, bytes: &[u8], at: Stamp, speaker: &Speaker) -> Vec<Received> {
        // Byte by byte, so that each frame ends where it ends: requests are short and rare.
        bytes.iter().filter_map(|byte| self.push_byte(*byte, at, speaker)).collect()
    }

    /// The line went quiet: what is held is noise.
    pub fn take_noise(&mut self) -> Option<Received> {
        self.reset();
        self.held.take()
    }

    fn push_byte(&mut self, byte: u8, at: Stamp, speaker: &Speaker) -> Option<Received> {
        let held = self.held.get_or_insert_with(|| Received::new(at, speaker.clone()));
        held.at = at;
        held.bytes.push(byte);
        if speaker.connections().len() > held.speaker.connections().len() {
            held.speaker = speaker.clone();
        }
        let frame = self.scan(byte)?;
        self.reset();
        self.held.take().map(|received| Received { frame: Some(frame), ..received })
    }

    fn scan(&mut self, byte: u8) -> Option<Frame> {
        let mbus = self.mbus.as_mut().and_then(|scanner| {
            scanner.push(&[byte]);
            scanner.next()?.ok().filter(mbus::frame::Frame::is_from_master).map(Frame::Mbus)
        });
        let cjt188 = self.cjt188.as_mut().and_then(|scanner| {
            scanner.push(&[byte]);
            scanner.next()?.ok().filter(|frame| !frame.is_from_meter()).map(Frame::Cjt188)
        });
        let rtu = self.modbus_rtu.as_mut().and_then(|scanner| {
            scanner.push(&[byte]);
            scanner.next()?.ok().map(Frame::ModbusRtu)
        });
        let tcp = self.modbus_tcp.as_mut().and_then(|scanner| {
            scanner.push(&[byte]);
            scanner.next()?.ok().map(Frame::ModbusTcp)
        });
        let optical = self.held.as_ref().filter(|held| self.optical && optical::ends_with_request(&held.bytes));
        mbus.or(cjt188).or(rtu).or(tcp).or_else(|| optical.map(|held| Frame::Optical(held.bytes.clone())))
    }

    /// Where a frame of one dialect ends, no frame of another can be under way.
    fn reset(&mut self) {
        if let Some(scanner) = &mut self.mbus {
            *scanner = mbus::frame::Scanner::new();
        }
        if let Some(scanner) = &mut self.cjt188 {
            *scanner = cjt188::frame::Scanner::new();
        }
        if let Some(scanner) = &mut self.modbus_rtu {
            *scanner = requests();
        }
        if let Some(scanner) = &mut self.modbus_tcp {
            *scanner = modbus::mbap::Scanner::new();
        }
    }
}

fn requests() -> modbus::frame::Scanner {
    modbus::frame::Scanner::new(Direction::Requests)
}

impl Received {
    fn new(at: Stamp, speaker: Speaker) -> Self {
        Self { first: at, at, speaker, bytes: Vec::new(), frame: None }
    }
}

/// The dialects spoken on a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Dialects {
    /// M-Bus.
    pub mbus: bool,
    /// CJ/T 188.
    pub cjt188: bool,
    /// Modbus, in frames of the serial line.
    pub modbus_rtu: bool,
    /// Modbus, in frames of TCP.
    pub modbus_tcp: bool,
    /// KMP and EN 61107.
    pub optical: bool,
}

/// A sound frame of some dialect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Frame {
    /// M-Bus.
    Mbus(mbus::frame::Frame),
    /// CJ/T 188.
    Cjt188(cjt188::frame::Frame),
    /// Modbus, in frames of the serial line.
    ModbusRtu(modbus::frame::Frame),
    /// Modbus, in frames of TCP.
    ModbusTcp(modbus::mbap::Frame),
    /// Bytes that end with a request of KMP or EN 61107.
    Optical(Vec<u8>),
}
