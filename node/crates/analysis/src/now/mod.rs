//! The network now: the present state of a place and of the places within, from the last reading of every meter.
//!
//! ```text
//!   meters    the selected meters of the registry, in the order of their places
//!   survey    takes their last_readings, some thousands at a time; aggregation: adds them up from the homes to the plant
//!   reply     the message; tiles: which place is the worst; alarms: which open alarms concern a place
//!   curve     the last two days of the meters that count, or of a sample of them
//!   home      the verdict on one home, from its own meters, its neighbours' and its supply
//! ```

mod aggregation;
mod alarms;
mod curve;
pub mod home;
mod last_readings;
mod meters;
mod reply;
mod survey;
mod tiles;
mod units;

pub use meters::in_place_order;
pub use survey::{Controller, Survey};
