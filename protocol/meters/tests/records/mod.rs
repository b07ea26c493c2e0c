//! What M-Bus records mean, however they come.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]

mod dated;
mod equal;
mod error_words;
mod pressures;
mod ways;

use meter_protocols::decoded::Values;
use meter_protocols::mbus::frame::{Frame, ci, control};
use meter_protocols::mbus::header::{Header, Status, manufacturer};
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use metering_model::meter::Dialect;

use crate::common::bytes;

/// Joules.
const KWH: i64 = 3_600_000;
const HEAT: u8 = 0x04;
const WATER: u8 = 0x07;
const ALLOCATOR: u8 = 0x08;

/// Of the meter 90000001.
const fn header(letters: [u8; 3], version: u8, medium: u8) -> Header {
    Header { id: 0x9000_0001, manufacturer: manufacturer(letters), version, medium, access: 1, status: Status(0) }
}

/// A wired reply from the address 1.
fn reply(header: Header, records: &[u8]) -> Frame {
    let data = [&header.encode()[..], records].concat();
    Frame::Long { control: control::RSP_UD, address: 1, ci: ci::LONG_HEADER, data }
}

fn values(header: Header, records: &str) -> Values {
    stored::values(Dialect::Mbus, &reply(header, &bytes(records)).encode(), None, &Catalogue::builtin()).unwrap()
}

/// By a standard profile with these `lines`.
fn values_by(lines: &str, header: Header, records: &str) -> Values {
    let text = format!("name = 'p'\ndialect = 'mbus'\nsource = 's'\nstandard = true\n{lines}");
    let catalogue = Catalogue::with([("p", text.as_str())]).unwrap();
    stored::values(Dialect::Mbus, &reply(header, &bytes(records)).encode(), Some("p"), &catalogue).unwrap()
}
