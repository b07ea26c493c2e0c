//! Divides the time of a search for the newest rows, so that it can stop early and still takes few statements. Moments are Unix ms.

use std::ops::Range;

/// The usual distance of slots.
pub const SLOT_MS: u64 = 15 * 60_000;
const GROWTH: u64 = 4;

/// Spans that cover `whole`, oldest first. The newest reaches `length` into the past.
pub fn growing_spans(mut whole: Range<u64>, now: u64, mut length: u64) -> Vec<Range<u64>> {
    let (end, mut spans) = (whole.end.min(now), Vec::new());
    while !whole.is_empty() {
        let start = end.saturating_sub(length).max(whole.start);
        spans.insert(0, start..whole.end);
        (whole.end, length) = (start, length.saturating_mul(GROWTH));
    }
    spans
}
