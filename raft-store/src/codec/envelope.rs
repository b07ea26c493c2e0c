//! What stands around every durable payload: its kind, its version, its length, and checksums.
//!
//! ```text
//!   0       4      6         8        12           16            20
//!   +-------+------+---------+--------+------------+-------------+-----------
//!   | hrth  | kind | version | length | header crc | payload crc | payload ..
//!   +-------+------+---------+--------+------------+-------------+-----------
//!    bytes   u16     u16       u32      crc32c of    crc32c of     `length`
//!            little-endian              bytes 0..12  the payload   bytes
//! ```
//!
//! The header has a checksum of its own, so that a wrong length is caught before anything relies on it.

use std::io;

use super::{ENTRY_LIMIT, RECORD_LIMIT, SMALL_LIMIT, STATE_LIMIT};

/// The first bytes of every envelope.
pub const MAGIC: [u8; 4] = *b"hrth";

/// Bytes before the payload.
pub const HEADER_LEN: usize = 20;

/// Bytes of the header that its own checksum covers.
const COVERED_LEN: usize = 12;

/// What the payload of an envelope is. Numbers are durable and only appended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Kind {
    /// A proposed change.
    Entry,
    /// The reply to a change.
    Reply,
    /// What a log entry carries.
    Payload,
    /// A log entry with its position.
    RaftEntry,
    /// Who votes and who listens.
    Membership,
    /// A vote.
    Vote,
    /// A position in the log.
    LogId,
    /// A whole state.
    State,
    /// A snapshot.
    Snapshot,
}

impl Kind {
    /// Every kind, in the order of its number.
    pub const ALL: [Self; 9] = [
        Self::Entry,
        Self::Reply,
        Self::Payload,
        Self::RaftEntry,
        Self::Membership,
        Self::Vote,
        Self::LogId,
        Self::State,
        Self::Snapshot,
    ];

    /// Its durable number.
    pub const fn number(self) -> u16 {
        match self {
            Self::Entry => 1,
            Self::Reply => 2,
            Self::Payload => 3,
            Self::RaftEntry => 4,
            Self::Membership => 5,
            Self::Vote => 6,
            Self::LogId => 7,
            Self::State => 8,
            Self::Snapshot => 9,
        }
    }

    /// Its name in words.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Entry => "entry",
            Self::Reply => "reply",
            Self::Payload => "log payload",
            Self::RaftEntry => "log entry",
            Self::Membership => "membership",
            Self::Vote => "vote",
            Self::LogId => "log position",
            Self::State => "state",
            Self::Snapshot => "snapshot",
        }
    }

    /// The longest payload it may have, bytes.
    pub const fn limit(self) -> usize {
        match self {
            Self::Entry | Self::Reply => ENTRY_LIMIT,
            Self::Payload | Self::RaftEntry | Self::Membership => RECORD_LIMIT,
            Self::Vote | Self::LogId => SMALL_LIMIT,
            Self::State | Self::Snapshot => STATE_LIMIT,
        }
    }

    pub(super) fn from_number(number: u16) -> Result<Self, CodecError> {
        Self::ALL.into_iter().find(|kind| kind.number() == number).ok_or(CodecError::UnknownKind(number))
    }

    pub(super) const fn check_length(self, length: usize) -> Result<(), CodecError> {
        if length <= self.limit() { Ok(()) } else { Err(CodecError::too_long(self, length)) }
    }
}

impl std::fmt::Display for Kind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.name())
    }
}

/// A header as read, its own checksum verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Header {
    /// What the payload is.
    pub kind: Kind,
    /// In which version of that kind's layout.
    pub version: u16,
    /// Bytes of payload.
    pub length: u32,
    /// crc32c of the payload.
    pub payload_crc: u32,
}

impl Header {
    /// Reads a header; its checksum, magic and kind must be right, and its length within the kind's limit.
    pub fn parse(bytes: &[u8; HEADER_LEN]) -> Result<Self, CodecError> {
        let [m0, m1, m2, m3, k0, k1, v0, v1, l0, l1, l2, l3, h0, h1, h2, h3, p0, p1, p2, p3] = *bytes;
        if [m0, m1, m2, m3] != MAGIC {
            return Err(CodecError::Magic([m0, m1, m2, m3]));
        }
        let covered = bytes.first_chunk::<COVERED_LEN>().map_or(0, |covered| crc32c::crc32c(covered));
        let written = u32::from_le_bytes([h0, h1, h2, h3]);
        if covered != written {
            return Err(CodecError::HeaderChecksum { written, computed: covered });
        }
        let kind = Kind::from_number(u16::from_le_bytes([k0, k1]))?;
        let length = u32::from_le_bytes([l0, l1, l2, l3]);
        kind.check_length(length as usize)?;
        let payload_crc = u32::from_le_bytes([p0, p1, p2, p3]);
        Ok(Self { kind, version: u16::from_le_bytes([v0, v1]), length, payload_crc })
    }

    fn of_kind(kind: Kind, bytes: &[u8; HEADER_LEN]) -> Result<Self, CodecError> {
        let header = Self::parse(bytes)?;
        if header.kind == kind { Ok(header) } else { Err(CodecError::WrongKind { wanted: kind, found: header.kind }) }
    }

    /// Verifies the payload that followed this header.
    pub fn check_payload(&self, payload: &[u8]) -> Result<(), CodecError> {
        self.check_sum(&PayloadSum { length: payload.len(), crc: crc32c::crc32c(payload) })
    }

    fn check_sum(&self, &PayloadSum { length, crc: computed }: &PayloadSum) -> Result<(), CodecError> {
        if length != self.length as usize {
            return Err(CodecError::Length { kind: self.kind, declared: self.length as usize, found: length });
        }
        if computed == self.payload_crc {
            return Ok(());
        }
        Err(CodecError::PayloadChecksum { kind: self.kind, written: self.payload_crc, computed })
    }
}

/// Why bytes are not a value, or a value cannot become bytes.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CodecError {
    /// Fewer bytes than a header.
    #[error("{kind} of {found} bytes is shorter than its header")]
    Short {
        /// What was wanted.
        kind: Kind,
        /// How many bytes there were.
        found: usize,
    },
    /// Not one of our envelopes.
    #[error("first bytes {0:02x?} are not those of an envelope")]
    Magic([u8; 4]),
    /// The header was changed after it was written.
    #[error("header checksum {written:08x} does not match its bytes, which give {computed:08x}")]
    HeaderChecksum {
        /// As written.
        written: u32,
        /// As computed.
        computed: u32,
    },
    /// The payload was changed after it was written.
    #[error("{kind} checksum {written:08x} does not match its bytes, which give {computed:08x}")]
    PayloadChecksum {
        /// What it is.
        kind: Kind,
        /// As written.
        written: u32,
        /// As computed.
        computed: u32,
    },
    /// The payload is longer or shorter than its header says.
    #[error("{kind} declares {declared} bytes and has {found}")]
    Length {
        /// What it is.
        kind: Kind,
        /// By its header.
        declared: usize,
        /// In truth.
        found: usize,
    },
    /// Longer than its kind may be.
    #[error("{kind} of {length} bytes is longer than the limit of {limit}: split it")]
    TooLong {
        /// What it is.
        kind: Kind,
        /// Its length, bytes.
        length: usize,
        /// The limit, bytes.
        limit: usize,
    },
    /// A number no kind has.
    #[error("kind {0} is not known to this release")]
    UnknownKind(u16),
    /// A sound envelope of something else.
    #[error("expected {wanted} and found {found}")]
    WrongKind {
        /// What was wanted.
        wanted: Kind,
        /// What it is.
        found: Kind,
    },
    /// Written by a newer release.
    #[error("{kind} version {found} is newer than {newest}, the newest known: upgrade this node")]
    Version {
        /// What it is.
        kind: Kind,
        /// Its version.
        found: u16,
        /// The newest known.
        newest: u16,
    },
    /// The payload is sound but is not a value.
    #[error("{kind} cannot be decoded: {source}")]
    Decode {
        /// What it is.
        kind: Kind,
        /// Why not.
        source: bincode::error::DecodeError,
    },
    /// The value has no bytes.
    #[error("{kind} cannot be encoded: {source}")]
    Encode {
        /// What it is.
        kind: Kind,
        /// Why not.
        source: bincode::error::EncodeError,
    },
    /// A value, and then more.
    #[error("{kind} is followed by {extra} bytes too many")]
    Trailing {
        /// What it is.
        kind: Kind,
        /// How many.
        extra: usize,
    },
    /// Well-formed, but against a rule of the thing itself.
    #[error("{thing} {value} is not possible")]
    Impossible {
        /// What it is.
        thing: &'static str,
        /// What stood there.
        value: String,
    },
}

impl CodecError {
    pub(super) const fn too_long(kind: Kind, length: usize) -> Self {
        Self::TooLong { kind, length, limit: kind.limit() }
    }

    pub(super) fn impossible(thing: &'static str, value: impl std::fmt::Display) -> Self {
        Self::Impossible { thing, value: value.to_string() }
    }
}

impl From<CodecError> for std::io::Error {
    fn from(error: CodecError) -> Self {
        Self::new(std::io::ErrorKind::InvalidData, error)
    }
}

/// Puts `payload` into an envelope.
pub fn seal(kind: Kind, version: u16, payload: &[u8]) -> Result<Vec<u8>, CodecError> {
    seal_in_place(kind, version, payload.to_vec())
}

/// The same without a second copy.
pub(super) fn seal_in_place(kind: Kind, version: u16, mut payload: Vec<u8>) -> Result<Vec<u8>, CodecError> {
    let header = PayloadSum { length: payload.len(), crc: crc32c::crc32c(&payload) }.header(kind, version)?;
    payload.reserve_exact(HEADER_LEN);
    payload.splice(..0, header);
    Ok(payload)
}

/// What a header says of its payload, which is written into this.
#[derive(Debug, Default)]
pub(super) struct PayloadSum {
    length: usize,
    crc: u32,
}

impl PayloadSum {
    pub(super) fn header(&self, kind: Kind, version: u16) -> Result<Vec<u8>, CodecError> {
        kind.check_length(self.length)?;
        let length = u32::try_from(self.length).map_err(|_| CodecError::too_long(kind, self.length))?;
        let mut out = Vec::with_capacity(HEADER_LEN);
        out.extend_from_slice(&MAGIC);
        out.extend_from_slice(&kind.number().to_le_bytes());
        out.extend_from_slice(&version.to_le_bytes());
        out.extend_from_slice(&length.to_le_bytes());
        let header_crc = crc32c::crc32c(&out);
        out.extend_from_slice(&header_crc.to_le_bytes());
        out.extend_from_slice(&self.crc.to_le_bytes());
        Ok(out)
    }
}

impl io::Write for PayloadSum {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        (self.length, self.crc) = (self.length + bytes.len(), crc32c::crc32c_append(self.crc, bytes));
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Verifies an envelope of `kind` that is too long to be held in memory; nothing may follow it.
pub fn verify(kind: Kind, mut bytes: impl io::Read) -> io::Result<()> {
    let (mut head, mut sum) = ([0; HEADER_LEN], PayloadSum::default());
    bytes.read_exact(&mut head)?;
    let header = Header::of_kind(kind, &head)?;
    io::copy(&mut bytes, &mut sum)?;
    Ok(header.check_sum(&sum)?)
}

/// Takes the payload of a whole envelope of `kind`; nothing may follow it.
pub fn open(kind: Kind, bytes: &[u8]) -> Result<(u16, &[u8]), CodecError> {
    let Some((head, payload)) = bytes.split_first_chunk::<HEADER_LEN>() else {
        return Err(CodecError::Short { kind, found: bytes.len() });
    };
    let header = Header::of_kind(kind, head)?;
    header.check_payload(payload)?;
    Ok((header.version, payload))
}
