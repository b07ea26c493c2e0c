//! Any bytes as a port and a LoRaWAN payload, read by every built-in profile; and as decoded fields.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use meter_protocols::lorawan::{Context, PORTS, key_owners};
use meter_protocols::profile::Catalogue;
use meter_protocols::wmbus::Key;

const MAPPED: &str = r#"name = "mapped"
dialect = "lorawan"
source = "invented"
field = [
    { path = "a.0", quantity = "energy", unit = "Gcal", scale = "0.001" },
    { path = "b", quantity = "room_temp", unit = "°F" },
]"#;

static WITH_MAPPED: LazyLock<Catalogue> = LazyLock::new(|| Catalogue::with([("mapped", MAPPED)]).expect("sound"));

pub fn lorawan(bytes: &[u8]) {
    let mapped = WITH_MAPPED.lorawan("mapped").expect("there");
    if let Ok(values) = mapped.decode_fields(&String::from_utf8_lossy(bytes)) {
        assert_eq!(values.named().all(|(name, _)| name != "energy"), values.decoded.reading.lacks_main_register);
    }
    let Some((port, payload)) = bytes.split_first() else { return };
    let catalogue = Catalogue::builtin();
    let context = Context { keys: &[Key::aes([0; 16])], models: catalogue.mbus(None) };
    assert!(key_owners(payload).len() <= 2);
    for entry in catalogue.lorawan_entries() {
        match entry.profile.decode_in(&context, *port, payload) {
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
