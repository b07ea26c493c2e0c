//! Modbus on serial lines and over TCP: frames, registers, dialogues.
//!
//! ```text
//!   bytes -> frame | mbap (Scanner) -> payload (Request, Reply) -> register (Amount) -> exchange (Dialogue) -> Answer
//!   bytes <- frame | mbap (encode)  <- slave (Bank)                                    the simulated slave's way
//!                                        profile: which register is which quantity, what moves the valve
//! ```

pub(crate) mod attribution;
pub mod exchange;
pub mod frame;
pub mod indirect;
mod link;
pub mod mbap;
pub mod payload;
mod plan;
pub mod point;
pub mod profile;
pub(crate) mod reading;
pub mod register;
pub mod slave;
pub(crate) mod unit_scan;

pub use link::Framing;
