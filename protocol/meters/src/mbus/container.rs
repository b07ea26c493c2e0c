//! The record in which a wired receiver, such as Elvaco's CMeX50, passes on a wireless telegram that it cannot open.
//!
//! ```text
//!   long header of the meter | the receiver's records | 0D FD 3B length | the telegram from L on, without CRCs | 0F
//! ```

use super::frame::Frame;
use super::payload::Reader;
use super::value::Value;
use super::vif::{CONTAINER, Name};

/// The wireless telegram in a reply, if it has one.
pub(crate) fn telegram(frame: &Frame) -> Option<&[u8]> {
    let Frame::Long { ci, data, .. } = frame else { return None };
    let mut records = Reader::open(*ci, data).ok()?.map_while(Result::ok);
    match records.find(|record| record.name == Name::Standard(CONTAINER))?.value {
        Value::Text(bytes) => Some(bytes.wire()),
        _ => None,
    }
}
