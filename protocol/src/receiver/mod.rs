//! Wireless M-Bus receivers on a serial port or a TCP connection.

mod model;

pub use model::Model;
