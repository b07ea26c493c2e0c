//! The vocabulary of metering: meters, quantities, readings, labels and places. Plain values, with no I/O.

#![warn(missing_docs)]

pub mod amount;
pub mod labels;
pub mod meter;
pub mod place;
pub mod scale;
