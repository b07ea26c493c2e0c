//! A stream of frames that begin with a marker and tell their length. Their data may contain the marker.

/// What is at the front of some bytes.
pub(super) enum Parsed {
    /// The first byte begins no frame, or a damaged one.
    Noise,
    /// The beginning of a frame.
    Unfinished,
    /// A frame of this length, which has been taken.
    Taken(usize),
}

/// Keeps less than one frame between calls.
#[derive(Debug, Default)]
pub(super) struct Prefixed {
    pending: Vec<u8>,
    /// So many of the pending bytes came before a silence.
    stale: usize,
}

impl Prefixed {
    /// Stops waiting for the rest of what is pending. Noise that looks like the beginning of a long frame would else hide the
    /// answers behind it for as long as the channel is quiet.
    pub(super) const fn expire(&mut self) {
        self.stale = self.pending.len();
    }

    /// Calls `take` at each place where a frame may begin.
    pub(super) fn push(&mut self, bytes: &[u8], mut take: impl FnMut(&[u8]) -> Parsed) {
        self.pending.extend_from_slice(bytes);
        let mut at = 0;
        while let Some(front) = self.pending.get(at..).filter(|front| !front.is_empty()) {
            at += match take(front) {
                Parsed::Taken(length) => length,
                Parsed::Unfinished if at >= self.stale => break,
                Parsed::Noise | Parsed::Unfinished => 1,
            };
        }
        self.pending.drain(..at);
        self.stale = 0;
    }
}
