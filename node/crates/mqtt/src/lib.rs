//! Publishes messages to an MQTT broker with QoS 1, and waits for its acknowledgements.
//!
//! Version 5 is tried first: only there does a broker say that it denies a message.

mod publisher;
mod terms;
mod v311;
mod v5;

pub use publisher::Publisher;
pub use terms::{Broker, Login, Message, MqttError};
