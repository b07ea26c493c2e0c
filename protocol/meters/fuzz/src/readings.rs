//! Any bytes as stored replies, and as what a DTU sends by itself.

use meter_protocols::cjt188::push::PushDetector;
use meter_protocols::profile::Catalogue;
use metering_model::meter::Dialect;

/// A reading gives the same reading when its own telegrams are decoded again.
pub(crate) fn stored(dialect: Dialect, profile: Option<&str>, bytes: &[u8]) {
    let decode = |raw: &[u8]| meter_protocols::stored::decode(dialect, raw, profile, &Catalogue::builtin());
    let Ok(reading) = decode(bytes) else { return };
    // The format frame of a compact telegram is not kept.
    if let Ok(again) = decode(&reading.raw).map(|again| (again.raw == reading.raw).then_some(again)) {
        assert!(again.is_none_or(|again| again == reading));
    }
}

/// A pushed frame is one that came.
pub(crate) fn pushed(bytes: &[u8]) {
    let mut detector = PushDetector::default();
    for pushed in bytes.chunks(97).flat_map(|piece| detector.received(piece, 0)) {
        let wire = pushed.frame.encode_after(0);
        assert!(bytes.windows(wire.len()).any(|window| window == wire), "a frame nobody sent");
    }
}
