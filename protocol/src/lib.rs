//! What a meter says and what a console says: bytes and words, no I/O.

#![warn(missing_docs)]

mod ambiguity;
pub mod amount;
#[cfg(feature = "api")]
pub mod api;
pub mod bytes;
pub mod check;
pub mod choice;
pub mod cjt188;
pub mod codes;
pub mod decoded;
pub mod detect;
pub mod dialin;
pub mod dialogue;
mod difference;
pub mod en61107;
#[cfg(feature = "api")]
pub mod etag;
pub mod exchange;
mod found;
mod gather;
pub mod golden;
pub mod heard;
mod json_text;
pub mod kmp;
pub mod labels;
pub mod lorawan;
mod main_register;
pub mod mbus;
pub mod meter;
pub mod miss_reason;
pub mod modbus;
mod named;
mod offsets;
pub mod optical;
mod pending;
#[cfg(feature = "api")]
pub mod place;
mod probe;
pub mod profile;
pub mod pushed;
mod raw;
pub mod receiver;
pub mod scale;
pub mod scan;
mod scanner;
mod setting;
pub mod stored;
mod target;
#[cfg(feature = "api")]
#[allow(missing_docs, reason = "its constructors and fields say what they are by name")]
pub mod telegram;
pub mod telnet;
pub mod wake_up;
pub mod wmbus;

pub use miss_reason::MissReason;
