//! Which archived readings are wanted.

/// Meter, slot and kind.
pub(super) type Key = (u64, u64, u8);

#[derive(Debug, Clone, Copy)]
pub struct ArchiveQuery<'a> {
    /// `None`: all.
    pub meters: Option<&'a [u64]>,
    /// Slots from this moment on and before that one, Unix ms.
    pub from: u64,
    pub to: Option<u64>,
    /// Only readings behind this key, and only the first so many.
    pub after: Option<Key>,
    pub limit: usize,
}

impl<'a> ArchiveQuery<'a> {
    pub const EVERYTHING: Self = Self { meters: None, from: 0, to: None, after: None, limit: usize::MAX };

    pub const fn of(meters: &'a [u64], (from, to): (u64, u64)) -> Self {
        Self { meters: Some(meters), from, to: Some(to), ..Self::EVERYTHING }
    }
}
