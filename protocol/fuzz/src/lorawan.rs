//! Any bytes as a port and a LoRaWAN payload, read by every built-in profile.

use std::collections::BTreeSet;

use protocol::lorawan::PORTS;
use protocol::profile::Catalogue;

pub fn lorawan(bytes: &[u8]) {
    let Some((port, payload)) = bytes.split_first() else { return };
    for entry in Catalogue::builtin().lorawan_entries() {
        match entry.profile.decode(*port, payload) {
            Ok(uplink) => {
                let mut names = BTreeSet::new();
                assert!(uplink.values.named().all(|(name, _)| names.insert(name)), "a quantity twice");
                assert!(!names.is_empty() || uplink.values.decoded.reading.lacks_main_register, "an empty reading");
                assert!(PORTS.contains(port));
            }
            Err(refusal) => assert!(refusal.offset() <= payload.len(), "{refusal}"),
        }
    }
}
