//! A stream cut at a byte that its frames do not contain.

/// Keeps at most `MOST` bytes of a frame that ends with `END`.
#[derive(Debug, Default)]
pub(super) struct Delimited<const END: u8, const MOST: usize> {
    pending: Vec<u8>,
    /// Of the unfinished frame, with what was not kept.
    length: usize,
}

impl<const END: u8, const MOST: usize> Delimited<END, MOST> {
    /// Calls `take` with each frame that ends in `bytes`, or with the length of one that is too long. Empty ones are skipped.
    pub(super) fn push(&mut self, bytes: &[u8], mut take: impl FnMut(Result<&[u8], usize>)) {
        for piece in bytes.split_inclusive(|byte| *byte == END) {
            let ended = piece.strip_suffix(&[END]);
            let data = ended.unwrap_or(piece);
            self.length = self.length.saturating_add(data.len());
            if self.length <= MOST {
                self.pending.extend_from_slice(data);
            }
            if ended.is_some() && self.length > 0 {
                take(if self.length <= MOST { Ok(&self.pending) } else { Err(self.length) });
                self.pending.clear();
                self.length = 0;
            }
        }
    }
}
