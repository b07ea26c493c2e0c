//! CJ/T 188 devices whose profile gives their requests and replies.

mod conformance;
mod late;
mod profiles;

use meter_protocols::cjt188::frame::Frame;
use meter_protocols::exchange::Target;
use meter_protocols::profile::Catalogue;
use metering_model::meter::Address;

use crate::common::{bytes, target};

const NUMBER: [u8; 7] = [0x10, 0x20, 0x26, 0, 0, 0, 0x42];

/// The meter at [`NUMBER`], by this profile.
fn named(profile: &str, catalogue: Catalogue) -> Target {
    Target { profile: Some(profile.to_owned()), catalogue, ..target(Address::Cjt188(NUMBER), 1) }
}

fn frame(control: u8, data: &str) -> Frame {
    Frame { meter_type: 0x41, address: NUMBER, control, data: bytes(data) }
}

/// What a DDF2 answers to a read.
fn ddf2_reading(counter: u8, position: u8) -> Frame {
    frame(0x81, &format!("902D52 {counter:02X}{} {position:02X}{}", "00".repeat(26), "00".repeat(5)))
}
