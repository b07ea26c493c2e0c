//! What every dialogue between a node and a meter is made of: whom it asks, what its driver does next, how it ends.
//!
//! ```text
//!   Reach (Address, Timing) --> MeterDialogue --> Step: Send | Await | Done(Answer)
//!                                                                        |
//!                                    Reading | Accepted | Heard | Refused(Refusal) | Lost(LineFault)
//! ```

use std::time::Duration;

use crate::telnet::Parity;
use metering_model::meter::{Address, Quality, Reading, ValveState};

/// How a meter is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reach {
    /// Where; decides the dialect.
    pub address: Address,
    /// How the line behaves.
    pub timing: Timing,
}

/// How a line behaves, in the terms of its standard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timing {
    /// Line speed, bit/s. One character is 11 bits (8E1, EN 13757-2): a line with longer ones counts as so much slower.
    pub baud: u32,
    /// Added to the standard's answer time: gateways and radio links may need seconds.
    pub extra: Duration,
    /// How often an unanswered request is repeated, at most.
    pub repeats: u8,
}

impl Timing {
    /// The time `count` characters of 11 bits occupy the line.
    pub fn characters(&self, count: usize) -> Duration {
        Duration::from_micros((count as u64).saturating_mul(11_000_000) / u64::from(self.baud.max(1)))
    }
}

/// How a serial port is set for a dialect that has its own speeds and characters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PortMode {
    /// Bit/s.
    pub baud: u32,
    /// 7 or 8.
    pub data_bits: u8,
    /// Parity.
    pub parity: Parity,
    /// 1 or 2.
    pub stop_bits: u8,
}

impl PortMode {
    /// The time `count` characters occupy the line.
    pub fn characters(&self, count: usize) -> Duration {
        let bits = 1 + self.data_bits + u8::from(self.parity != Parity::None) + self.stop_bits;
        Duration::from_secs((count as u64).saturating_mul(bits.into())) / self.baud.max(1)
    }
}

/// One dialogue with one meter, as whoever carries its bytes sees it. It has no clock and no channel of its own.
///
/// ```text
///   poll -> Send(bytes)     write these bytes, then poll again
///        -> Await(time)     read; hand over what came, or call handle_timeout after `time` without bytes; then poll again
///        -> Done(answer)    it is over; every later poll says the same
/// ```
pub trait MeterDialogue {
    /// What to do next.
    fn poll(&mut self) -> Step;

    /// How the port has to be set for the step that was polled last; `None`: as its line says.
    fn port_mode(&self) -> Option<PortMode> {
        None
    }

    /// Whether the last question still waits for bytes of its answer.
    fn is_listening(&self) -> bool;

    /// The line was quiet for this long before the bytes that are handed over next. It matters only where a unit's
    /// heartbeats come between the answers.
    fn handle_wait(&mut self, _waited: Duration) {}

    /// Bytes came: half a frame, two frames, or noise.
    fn handle_bytes(&mut self, bytes: &[u8]);

    /// The line was quiet for longer than it may be inside a frame: what comes now is not joined with what came. Only
    /// a driver that sees every byte as it arrives can say so.
    fn handle_gap(&mut self);

    /// The time of the last [`Step::Await`] passed without bytes.
    fn handle_timeout(&mut self);
}

/// What the driver of a dialogue does next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Write these bytes to the line.
    Send(Vec<u8>),
    /// Read from the line, for at most this long without bytes.
    Await(Duration),
    /// The dialogue is over.
    Done(Answer),
}

/// The same for dialogues that end with something else than an [`Answer`]: one request, a search, a service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Turn<T> {
    /// Write these bytes to the line.
    Send(Vec<u8>),
    /// Read from the line, for at most this long without bytes.
    Await(Duration),
    /// The dialogue is over.
    Done(T),
}

/// How a dialogue ended. What the meter said and what the line failed to carry are never told by the same variant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    /// The meter answered a read.
    Reading(Reading),
    /// The meter accepted an action.
    Accepted {
        /// The state of its valve, where the meter named one. The valve may still be moving.
        valve: Option<ValveState>,
    },
    /// Bytes came after a telegram that was sent as it was; nobody asked what they mean.
    Heard(Vec<u8>),
    /// The meter refused.
    Refused(Refusal),
    /// No usable answer came.
    Lost(LineFault),
}

/// Why a meter refused.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// The meter's own code: M-Bus application error, CJ/T 188 status, Modbus exception; 0 where there is none.
    pub code: u16,
    /// The reason in words.
    pub text: String,
}

/// Why no usable answer came. The names are stored as reasons of missed slots.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LineFault {
    /// Nothing came.
    Silent,
    /// A frame with a wrong checksum came.
    BadChecksum,
    /// Bytes came that are no frame of the dialect.
    Garbled,
    /// Several meters answered at once.
    Collision,
    /// A sound frame came from another meter than the one asked.
    WrongMeter,
    /// A sound frame came whose content cannot be read without guessing.
    Undecodable,
    /// Replies came, but after their requests had timed out.
    Late,
    /// A Modbus TCP reply had a transaction identifier that no request had.
    WrongTransaction,
    /// The meter acknowledged, and sent no data when asked for them.
    NoData,
    /// The reply lacks the register that the meter is read for. Only the driver says so, never a dialogue.
    NoMainRegister,
    /// The channel itself failed (closed, unplugged, gateway gone). Only the driver says so, never a dialogue.
    LineDown,
    /// The reply lacks that register, and the meter reports an error. Only the driver says so, never a dialogue.
    MeterError,
}

impl LineFault {
    /// Why `reading` is none that fills a slot; `None` if it is.
    pub const fn of_reading(reading: &Reading) -> Option<Self> {
        match (reading.lacks_main_register, reading.quality.has(Quality::METER_ERROR)) {
            (false, _) => None,
            (true, false) => Some(Self::NoMainRegister),
            (true, true) => Some(Self::MeterError),
        }
    }

    /// Whether the meter has sent a sound reply without its main register.
    pub const fn lacks_main_register(self) -> bool {
        matches!(self, Self::NoMainRegister | Self::MeterError)
    }

    /// The fault that says more about one answer: a sound frame says more than a broken one, a broken one more than
    /// noise.
    pub(crate) const fn or_more_telling(self, other: Self) -> Self {
        if other.detail() > self.detail() { other } else { self }
    }

    const fn detail(self) -> u8 {
        match self {
            Self::Silent => 0,
            Self::NoData => 1,
            Self::Late => 2,
            Self::Garbled | Self::Collision => 3,
            Self::BadChecksum => 4,
            Self::WrongMeter | Self::WrongTransaction => 5,
            Self::Undecodable | Self::NoMainRegister | Self::MeterError | Self::LineDown => 6,
        }
    }

    /// The name used in tables and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Silent => "no-answer",
            Self::BadChecksum => "bad-checksum",
            Self::Garbled => "garbled",
            Self::Collision => "collision",
            Self::WrongMeter => "wrong-meter",
            Self::Undecodable => "undecodable",
            Self::Late => "late-answer",
            Self::WrongTransaction => "wrong-transaction",
            Self::NoData => "no-data",
            Self::NoMainRegister => "no-main-register",
            Self::LineDown => "line-down",
            Self::MeterError => "meter-error",
        }
    }
}
