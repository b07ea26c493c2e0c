//! Wired M-Bus, EN 13757-2 and -3: frames, records, dialogues.
//!
//! ```text
//!   bytes -> frame (Scanner) -> payload (Header, Records) -> exchange (Dialogue) -> Answer
//!                                                     -> transaction (service, search) -> Outcome, Found
//!   bytes <- frame (encode)  <- reply (ReplyBuilder)                               the simulated meter's way
//! ```
//!
//! A checksum here is a sum of eight bits. It tells every single changed byte; two changes that cancel, or bytes that
//! change places, it cannot tell. What is checked besides: both lengths and both start bytes, the stop byte, the control
//! field, the address or identity asked, that the records end where the data end, and that every byte between belongs
//! to this frame: one that was injected or lost moves the stop byte away. Two changes that cancel inside one value pass
//! all of these; only the values before and behind it can tell.

mod answer_pauses;
mod asked;
pub(crate) mod attribution;
pub(crate) mod column;
pub mod compact;
pub(crate) mod container;
mod due;
pub(crate) mod encryption;
mod equal_records;
pub mod error_word;
pub mod exchange;
pub mod fault;
mod fixed;
pub mod frame;
pub mod header;
pub mod history;
pub mod kind;
mod load_profile;
mod narrowing;
mod occurrence;
pub mod octets;
pub mod payload;
pub(crate) mod primary_scan;
pub mod profile;
mod reading;
pub(crate) mod readout;
pub mod record;
pub mod reply;
mod room;
pub mod search;
pub(crate) mod secondary_scan;
pub mod selection;
pub mod service;
mod skip;
mod task;
mod telegram;
mod temperature_sums;
pub mod text;
pub mod transaction;
pub mod unread;
pub mod value;
pub(crate) mod values;
pub mod vif;
