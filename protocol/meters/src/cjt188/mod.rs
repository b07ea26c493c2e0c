//! CJ/T 188-2004 and -2018: frames, what they say in five layouts, dialogues.
//!
//! ```text
//!   bytes -> frame -> payload: recognise (layout) -> heat | water | binary | total -> reading
//!                  -> readout, position: a maker's own data, by offsets          -> reading
//!   bytes <- frame <- reply, slave                                the simulated meter's way
//!                     transaction <- exchange (Dialogue) -> Answer
//!                                 <- service (ServiceDialogue) -> Outcome
//!                                 <- past (Dialogue), months -> Answer
//! ```

pub(crate) mod attribution;
pub mod binary;
pub mod body;
mod command;
mod consistency;
pub mod control;
pub mod digits;
pub mod exchange;
pub mod fault;
pub mod field;
pub mod frame;
pub mod identifier;
pub mod layout;
pub mod months;
pub mod past;
pub mod payload;
pub mod position;
pub mod profile;
pub mod push;
pub mod reading;
pub mod readout;
mod recognise;
pub mod reply;
pub mod service;
pub(crate) mod single_meter_scan;
pub mod slave;
pub mod status;
#[cfg(test)]
mod testing;
pub mod transaction;
pub mod unit;
pub mod valve;
