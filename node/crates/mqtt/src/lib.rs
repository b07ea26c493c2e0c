//! Publishes messages to an MQTT broker with QoS 1, and waits for its acknowledgements.
//!
//! Version 5 is tried first: only there does a broker say that it denies a message, and what its limits are. One that takes only
//! QoS 0 gets that, and a ping in place of the acknowledgements.

mod publisher;
mod terms;
mod v311;
mod v5;

pub use publisher::Publisher;
pub use terms::{Broker, Login, Message, MqttError};
