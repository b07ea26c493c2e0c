//! The counts of what a spool holds.

use std::ops::Range;

use super::file_format::ReplayWindow;

/// What the spool holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct SpoolContents {
    /// The last sequence given; 0 before the first.
    pub(super) last: u64,
    /// Records not acknowledged.
    pub(super) records: u64,
    pub(super) bytes: u64,
    /// When the oldest record was accepted, Unix ms; 0 where there is none.
    pub(super) oldest_at: u64,
    /// Rewound records count as waiting only since this moment, Unix ms: their age must not stop new readings.
    pub(super) rewound_at: u64,
    /// The part of the replay window that is in the file, and the part in segments.
    pub(super) window: ReplayWindow,
    pub(super) sealed: ReplayWindow,
}

impl SpoolContents {
    pub(super) const fn replayable(&self) -> ReplayWindow {
        self.window.plus(self.sealed)
    }

    pub(super) const fn last_acknowledged(&self) -> u64 {
        self.last.saturating_sub(self.records)
    }

    /// The sequences that are not acknowledged.
    pub(super) const fn waiting(&self) -> Range<u64> {
        self.last_acknowledged().saturating_add(1)..self.last.saturating_add(1)
    }
}
