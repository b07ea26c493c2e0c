//! Values and conditions at fixed offsets of some bytes, as the profiles of LoRaWAN and CJ/T 188 devices name them.

pub(crate) mod coding;
pub(crate) mod condition;
pub(crate) mod field;
pub(crate) mod point;
