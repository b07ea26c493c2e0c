//! When a meter is due, and by which schedule.

/// A row of `duty`. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DutyRow {
    pub meter: u64,
    /// The duty's beginning: slots that begin from this moment on are due.
    pub from: u64,
    /// The duty's end: slots that begin from this moment on are not due. `None` while the duty goes on.
    pub until: Option<u64>,
    pub schedule: u64,
    pub line: u64,
    pub model: String,
}
