//! Who a meter is, where it is reached, what it says and what may be asked of it. Plain values, without binary floating point.

mod action;
mod address;
mod civil;
mod dating;
mod device;
mod extra;
mod measure;
mod point;
mod quality;
mod quantities;
mod reading;
mod sensor;
mod shape;
mod time_point;
mod typescript;
mod value_use;

use std::fmt;
use std::str::FromStr;

pub use action::{Action, RAW_MAX};
pub use address::Address;
pub use civil::CivilTime;
pub use dating::{PUNCTUAL_MS, booked_at, clock_error, true_at};
pub use device::{Device, DeviceKind, DeviceType, KnownDevice};
pub use extra::{DueDate, Extra};
pub use measure::{Measure, ShownUnit};
pub use point::{MOST_POINTS, POINT_ONE, PointDescription, PointValue};
pub use quality::Quality;
pub use quantities::{Declaration, ExtraQuantity, Quantity, Role};
pub use reading::{Frozen, Kept, Measurement, Reading, SetDay, ValveState};
pub use sensor::{is_of_broken_sensor, sound_temperature};
pub use shape::Shape;
pub use time_point::{Parts, TimePoint};
pub use typescript::quantities_file;
pub use value_use::ValueUse;

use message_codes::Message;
use message_codes::coded;

/// A node of the cluster. Given by the replicated log, never used twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u64);

/// A line: one half-duplex channel with the meters on it. Given by the replicated log, never used twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LineId(pub u64);

/// A meter (or valve) on a line. Given by the replicated log, never used twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MeterId(pub u64);

/// A command accepted by the cluster. Given by the replicated log, never used twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CommandId(pub u64);

/// The number of one ownership of a line; the first is 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Epoch(pub u64);

macro_rules! shown_as_number {
    ($($name:ident),+) => {$(
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { self.0.fmt(f) }
        }
    )+};
}
shown_as_number!(NodeId, LineId, MeterId, CommandId, Epoch);

/// The language a meter speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Dialect {
    /// M-Bus, EN 13757: wired, or wireless on a line that listens.
    Mbus,
    /// CJ/T 188-2004 and -2018.
    Cjt188,
    /// Modbus RTU.
    Modbus,
    /// LoRaWAN uplinks, as a network server passes them on.
    Lorawan,
    /// The Kamstrup Meter Protocol, through an optical head.
    Kmp,
    /// The readout of EN 61107 (IEC 62056-21), through an optical head.
    En61107,
}

impl Dialect {
    /// The name used in files, on the command line and in tables.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mbus => "mbus",
            Self::Cjt188 => "cjt188",
            Self::Modbus => "modbus",
            Self::Lorawan => "lorawan",
            Self::Kmp => "kmp",
            Self::En61107 => "en61107",
        }
    }

    /// Whether it is spoken through an optical head, to a meter whose battery pays for every read.
    pub const fn is_optical(self) -> bool {
        matches!(self, Self::Kmp | Self::En61107)
    }

    /// The optical dialect with this name, or with another that people know it by, however it is spelt.
    pub fn optical(text: &str) -> Option<Self> {
        match text.replace([' ', '-', '_'], "").to_ascii_lowercase().as_str() {
            "kmp" | "kamstrup" | "kamstrupkmp" => Some(Self::Kmp),
            "en61107" | "iec61107" | "iec1107" | "en6205621" | "iec6205621" | "iec62056" | "ultraheat" => {
                Some(Self::En61107)
            }
            _ => None,
        }
    }
}

impl fmt::Display for Dialect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Dialect {
    type Err = Message;
    fn from_str(text: &str) -> Result<Self, Message> {
        match text {
            "mbus" => Ok(Self::Mbus),
            "cjt188" => Ok(Self::Cjt188),
            "modbus" => Ok(Self::Modbus),
            "lorawan" => Ok(Self::Lorawan),
            _ => Self::optical(text).ok_or_else(|| {
                coded!(row::DialectWrong { text, dialects: "mbus, cjt188, modbus, lorawan, kmp, en61107" })
            }),
        }
    }
}
