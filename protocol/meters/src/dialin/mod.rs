//! Units that call in: how they say who they are, and how their own messages are told from those of their meters.
//!
//! ```text
//!   bytes of a connection --> UnitDecoder --> Registered(id)
//!                                 |           Data      as it came: nothing is removed from it here
//!                                 |           Answer    for the unit itself: a packet acknowledged
//!                                 +---------> Goodbye, NotAUnit
//!   Data --> HeartbeatFilter(Exchange)        leaves heartbeats out of an answer where that is the only way to read it
//! ```
//!
//! There is no I/O and no clock here. Whatever a connection sends, a meter's answer is read right or not at all.

mod heartbeat_filter;
pub mod packet;
mod pattern;
mod unit_decoder;

pub use heartbeat_filter::HeartbeatFilter;
pub use pattern::{Fit, Pattern, PatternFault};
pub use unit_decoder::{Heartbeat, UnitDecoder, UnitEvent, UnitFormat, Wrapper};
