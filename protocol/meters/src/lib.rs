//! How meters are asked, and what their bytes mean: dialogues, decoders and profiles, with no clock and no socket.

#![warn(missing_docs)]

mod ambiguity;
pub mod bytes;
pub mod check;
pub mod choice;
pub mod cjt188;
pub mod decoded;
pub mod detect;
pub mod dialin;
pub mod dialogue;
mod difference;
pub mod en61107;
pub mod exchange;
mod found;
mod gather;
pub mod golden;
pub mod heard;
mod json_text;
pub mod kmp;
pub mod lorawan;
mod main_register;
pub mod mbus;
pub mod miss_reason;
pub mod modbus;
mod named;
mod offsets;
pub mod optical;
mod pending;
mod probe;
pub mod profile;
pub mod pushed;
mod raw;
pub mod receiver;
pub mod scan;
mod scanner;
mod setting;
pub mod stored;
mod target;
#[allow(missing_docs, reason = "its constructors and fields say what they are by name")]
pub mod telegram;
pub mod telnet;
pub mod wake_up;
pub mod wmbus;

pub use miss_reason::MissReason;
