//! The Kamstrup Meter Protocol (KMP) of MULTICAL meters: numbered registers, each with its own unit and power of ten.

pub(crate) mod dialogue;
pub mod frame;
pub(crate) mod reading;
pub mod register;
