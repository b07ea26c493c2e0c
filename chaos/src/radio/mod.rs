//! Simulated radio meters, and the gateways' way to a cluster. The chaos suite, the demo and `chaos push` share them.
//!
//! ```text
//!   Transmitter --> telegram --> message --> Uplink: POST /push --> Receipt
//!        `--> Record: what was sent and what was acknowledged --> judge::pushed
//! ```

mod flood;
mod record;
mod source;
mod transmitter;
mod uplink;

use test_support::wmbus::hex;

pub use flood::Flood;
pub use record::{Delivery, Record, Telegram};
pub use source::{Source, add_line};
pub use transmitter::Transmitter;
pub use uplink::{Receipt, Uplink};

use crate::clock::Stamp;
use crate::field::calendar::Civil;

/// A gateway has a telegram no sooner, ms. Hearth dates a message by its arrival if cluster time is behind the message's own.
pub const LATENCY_MS: i64 = 1_000;

/// One line of hearth's generic JSON, for a telegram that was heard `at`, Unix ms. The delivery names the gateway.
pub fn message(telegram: &[u8], at: i64, rssi_dbm: i64) -> String {
    let (telegram, second, ms) = (hex(telegram), Civil::of(Stamp { mono: 0, wall: at * 1_000 }), at % 1_000);
    format!(r#"{{"wmbus":"{telegram}","frame":"stripped","time":"{second}.{ms:03}Z","rssi":{rssi_dbm}}}"#) + "\n"
}
