//! The readout of EN 61107, now IEC 62056-21, with the register codes that Landis+Gyr's Ultraheat meters and Kamstrup's older
//! MULTICAL meters use.

pub mod data_set;
pub(crate) mod dialogue;
pub mod message;
pub(crate) mod reading;
