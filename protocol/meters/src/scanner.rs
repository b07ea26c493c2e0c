//! Frames out of bytes as they come, whatever the dialect: half a frame waits, noise is stepped over byte by byte.
//!
//! ```text
//!   noise   frame       half a frame
//!   00 7F | 68 .. 16  | 68 1F 1F
//!   Garbage(2)  Ok      None until more comes, or until the gap is declared closed
//! ```
//!
//! A scanner holds at most 4096 bytes. What lies inside a frame with a wrong checksum is searched again, but a lone byte there is
//! not taken for an answer.

use crate::bytes::checksum;

/// Why a stretch of bytes is no frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum FrameFault {
    /// A frame's shape with a wrong checksum.
    #[error("frame with a wrong checksum")]
    BadChecksum,
    /// This many bytes that are no frame.
    #[error("{0} bytes that are no frame")]
    Garbage(usize),
}

/// Why no sound frame stands at the front of some bytes. An offset is that of a byte, from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum FrontFault {
    /// The bytes end within the frame.
    #[error("{length} bytes of at least {needed}: is the telegram whole?")]
    Truncated {
        /// Bytes there are.
        length: usize,
        /// Bytes the frame has at least.
        needed: usize,
    },
    /// The sum of its bytes is another one.
    #[error("the checksum is {found:02X}, not {computed:02X}")]
    BadChecksum {
        /// Where the checksum stands.
        offset: usize,
        /// As sent.
        found: u8,
        /// As computed.
        computed: u8,
    },
    /// A Modbus frame has no start byte: which frame was meant, and so its CRC, is not known.
    #[error("the CRC-16 of no frame that begins like this is right")]
    BadCrc {
        /// Where the CRC would stand.
        offset: usize,
    },
    /// The frame's shape ends in another byte.
    #[error("{found:02X} where the stop byte 16 belongs")]
    NoStop {
        /// Where the stop byte belongs.
        offset: usize,
        /// What stands there.
        found: u8,
    },
    /// No frame begins like this.
    #[error("no frame begins here: give whole telegrams")]
    NoFrame,
}

/// What stands between `first` and the checksum of a frame of `span` bytes, which ends in the sum of these bytes and a stop
/// byte 16.
pub(crate) fn summed(front: &[u8], first: usize, span: usize) -> Result<&[u8], FrontFault> {
    let truncated = FrontFault::Truncated { length: front.len(), needed: span };
    let Some([before @ .., found, stop]) = front.get(..span) else { return Err(truncated) };
    let body = before.get(first..).unwrap_or_default();
    let computed = checksum(body);
    match *stop {
        0x16 if computed == *found => Ok(body),
        0x16 => Err(FrontFault::BadChecksum { offset: span - 2, found: *found, computed }),
        found => Err(FrontFault::NoStop { offset: span - 1, found }),
    }
}

/// What stands at the front of a buffer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Probe<F> {
    /// A sound frame of this many bytes.
    Sound(F, usize),
    /// A frame's shape of this many bytes, unsound: a wrong checksum is told as such, anything else counts as garbage.
    Unsound(FrameFault, usize),
    /// Perhaps the beginning of a frame.
    Unfinished,
    /// A byte that cannot begin a frame.
    Noise,
    /// A byte that may stand between frames.
    Padding,
}

/// Looks at the front of a buffer (never empty); the flag says that it lies inside an unsound frame.
pub(crate) type ProbeFn<F> = fn(&[u8], bool) -> Probe<F>;

/// The most bytes held; beyond it the oldest are dropped and count as garbage.
const MOST_HELD: usize = 4096;

/// Frames out of bytes as they come: split, merged, with noise between.
#[derive(Debug, Clone)]
pub struct Scanner<F> {
    probe: ProbeFn<F>,
    held: Vec<u8>,
    garbage: usize,
    /// How many of the next bytes lie inside an unsound frame.
    suspect: usize,
    /// How many of the next bytes belong to a frame whose wrong checksum was told: they are no garbage as well.
    told: usize,
    closed: bool,
}

impl<F> Scanner<F> {
    /// An empty one for the frames that `probe` knows.
    pub(crate) const fn with(probe: ProbeFn<F>) -> Self {
        Self { probe, held: Vec::new(), garbage: 0, suspect: 0, told: 0, closed: false }
    }

    /// Adds bytes as they came; take the frames with [`Scanner::next`] before adding more than 4096.
    pub fn push(&mut self, bytes: &[u8]) {
        self.closed = false;
        self.held.extend_from_slice(bytes);
        let excess = self.held.len().saturating_sub(MOST_HELD);
        self.garbage += excess;
        self.skip(excess);
    }

    /// The sound frames in `bytes`, after which nothing comes.
    pub(crate) fn frames_in(mut self, bytes: &[u8]) -> Vec<F> {
        let mut frames = Vec::new();
        for chunk in bytes.chunks(MOST_HELD / 2) {
            self.push(chunk);
            frames.extend(std::iter::from_fn(|| self.next()).flatten());
        }
        self.close_gap();
        frames.extend(std::iter::from_fn(|| self.next()).flatten());
        frames
    }

    /// Says that the line went quiet: what is held and unfinished will be searched as noise by [`Scanner::next`].
    pub const fn close_gap(&mut self) {
        self.closed = true;
    }

    /// Whether the beginning of a frame is held.
    pub const fn is_unfinished(&self) -> bool {
        !self.held.is_empty()
    }

    /// Bytes that were pushed and are neither in a frame nor in a fault yet.
    pub(crate) const fn held(&self) -> usize {
        self.held.len()
    }

    /// The next frame or fault; `None` when more bytes are needed.
    pub fn next(&mut self) -> Option<Result<F, FrameFault>> {
        while !self.held.is_empty() {
            match (self.probe)(&self.held, self.suspect > 0) {
                Probe::Unfinished if !self.closed => break,
                Probe::Unfinished | Probe::Noise => self.skip_noise(),
                Probe::Padding => self.skip(1),
                Probe::Unsound(FrameFault::Garbage(_), length) => {
                    self.skip_noise();
                    self.suspect = self.suspect.max(length.saturating_sub(1));
                }
                Probe::Sound(..) | Probe::Unsound(..) if self.garbage > 0 => break,
                Probe::Sound(frame, length) => {
                    self.skip(length);
                    (self.suspect, self.told) = (0, 0);
                    return Some(Ok(frame));
                }
                Probe::Unsound(fault, length) => {
                    let is_told = self.told > 0;
                    self.skip(1);
                    self.suspect = self.suspect.max(length.saturating_sub(1));
                    self.told = self.told.max(length.saturating_sub(1));
                    if !is_told {
                        return Some(Err(fault));
                    }
                }
            }
        }
        let garbage = std::mem::take(&mut self.garbage);
        (garbage > 0).then_some(Err(FrameFault::Garbage(garbage)))
    }

    fn skip_noise(&mut self) {
        if self.told == 0 {
            self.garbage += 1;
        }
        self.skip(1);
    }

    fn skip(&mut self, count: usize) {
        self.held.drain(..count.min(self.held.len()));
        self.suspect = self.suspect.saturating_sub(count);
        self.told = self.told.saturating_sub(count);
    }
}
