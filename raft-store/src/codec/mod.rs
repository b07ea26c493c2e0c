//! Durable bytes: every layout that outlives the process, in both directions.
//!
//! ```text
//!   state::Entry  <-- layout -->  v1_entry::Entry  <-- bincode -->  payload  <-- envelope -->  bytes
//!   (free to change)              (frozen)                                 magic, kind, version, length, checksums
//! ```
//!
//! Equal values give equal bytes. Any bytes give a value or a [`CodecError`], never a panic, and decoding takes no more memory
//! than a fixed multiple of their length. A version that was released once is read for ever.

mod envelope;
mod layout;
mod state_versions;
mod v10_restores;
mod v11_outlets;
mod v12_alarm_rules;
mod v12_command_replay;
mod v12_spools;
mod v13_edits;
mod v13_profiles;
mod v13_recovery_key;
mod v13_replacements;
mod v13_settings;
mod v13_state;
mod v1_duties;
mod v1_entry;
mod v1_plant;
mod v1_raft;
mod v1_state;
mod v3_access;
mod v4_alarms;
mod v5_fleet;
mod v6_database;
mod v6_recovery;
mod v6_servers;
mod v7_identities;
mod v8_valve_rules;
mod v9_codes;
mod v9_inventory;
mod v9_radio;

use std::io::{self, BufWriter, Write};

use bincode::config;
use bincode::error::EncodeError;
use digest_io::IoWrapper;
pub use envelope::{CodecError, HEADER_LEN, Header, Kind, MAGIC, open, seal, verify};
use layout::HasLayout;
use sha2::{Digest as _, Sha256};

use crate::types::{LogId, Membership, Payload, RaftEntry, SnapshotContent, Vote};
use plant_state::{Entry, Reply, State};

/// An encoded entry is at most this long, bytes. Larger imports are split by whoever proposes them.
pub const ENTRY_LIMIT: usize = 8 << 20;

/// An entry with what the log adds to it is at most this long, bytes: every entry within its limit fits the log.
pub const RECORD_LIMIT: usize = ENTRY_LIMIT + SMALL_LIMIT;

/// An encoded state, and a snapshot with it, is at most this long, bytes.
pub const STATE_LIMIT: usize = 512 << 20;

/// Small kinds (votes, positions) are at most this long, bytes.
pub const SMALL_LIMIT: usize = 64;

/// A decoded integer claims at most this many times its encoded length, so every payload within its own limit is
/// within the decoder's.
const CLAIM: usize = 8;

const BUFFER_BYTES: usize = 64 << 10;

/// SHA-256 of the canonical bytes of a state: replicas that applied the same entries have the same one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(pub [u8; 32]);

impl std::fmt::Display for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// The digest of `state`.
///
/// # Errors
/// The state is longer than [`STATE_LIMIT`].
pub fn digest(state: &State) -> io::Result<Digest> {
    let mut hash = IoWrapper(Sha256::new());
    write_state(state, &mut hash)?;
    Ok(Digest(hash.0.finalize().into()))
}

/// Writes the bytes of [`encode_state`] without holding them in memory.
///
/// # Errors
/// The state is longer than [`STATE_LIMIT`], or `out` fails.
pub fn write_state(state: &State, out: &mut dyn Write) -> io::Result<()> {
    write(state, out)
}

/// The same for the bytes of [`encode_snapshot`].
///
/// # Errors
/// The snapshot is longer than [`STATE_LIMIT`], or `out` fails.
pub fn write_snapshot(snapshot: &SnapshotContent, out: &mut dyn Write) -> io::Result<()> {
    write(snapshot, out)
}

/// A kind of value, whose payload has a version.
trait Versioned: Sized {
    const KIND: Kind;
    /// The newest version that is read.
    const NEWEST: u16;
    /// The version that is written: the oldest one that has everything the value has. While a cluster is upgraded, its older nodes
    /// can read it as long as nothing new is used.
    fn version(&self) -> u16 {
        1
    }
    fn write_payload(&self, out: &mut impl Write) -> Result<(), EncodeError>;
    /// The value of a payload of `version`, which is one from 1 to the newest.
    fn from_payload(version: u16, payload: &[u8]) -> Result<Self, CodecError>;
}

fn encode<T: Versioned>(value: &T) -> Result<Vec<u8>, CodecError> {
    let mut payload = Vec::new();
    value.write_payload(&mut payload).map_err(|source| CodecError::Encode { kind: T::KIND, source })?;
    envelope::seal_in_place(T::KIND, value.version(), payload)
}

/// Encodes twice, because the header has the length and the checksum of what follows it.
fn write<T: Versioned>(value: &T, out: &mut dyn Write) -> io::Result<()> {
    let write_payload = |out: &mut dyn Write| {
        let mut out = BufWriter::with_capacity(BUFFER_BYTES, out);
        match value.write_payload(&mut out) {
            Ok(()) => out.flush(),
            Err(EncodeError::Io { inner, .. }) => Err(inner),
            Err(source) => Err(CodecError::Encode { kind: T::KIND, source }.into()),
        }
    };
    let mut sum = envelope::PayloadSum::default();
    write_payload(&mut sum)?;
    out.write_all(&sum.header(T::KIND, value.version())?)?;
    write_payload(out)
}

fn decode<T: Versioned>(bytes: &[u8]) -> Result<T, CodecError> {
    let (version, payload) = envelope::open(T::KIND, bytes)?;
    if (1..=T::NEWEST).contains(&version) {
        return T::from_payload(version, payload);
    }
    Err(CodecError::Version { kind: T::KIND, found: version, newest: T::NEWEST })
}

fn write_layout(out: &mut impl Write, layout: impl bincode::Encode) -> Result<(), EncodeError> {
    bincode::encode_into_std_write(layout, out, config::standard()).map(drop)
}

// The decoder's limit is a constant of its type: hence one arm for each class of kinds.
fn from_bytes<V: bincode::Decode<()>>(kind: Kind, payload: &[u8]) -> Result<V, CodecError> {
    let limited = config::standard();
    let decoded = match kind.limit() {
        SMALL_LIMIT => bincode::decode_from_slice(payload, limited.with_limit::<{ SMALL_LIMIT * CLAIM }>()),
        ENTRY_LIMIT | RECORD_LIMIT => {
            bincode::decode_from_slice(payload, limited.with_limit::<{ RECORD_LIMIT * CLAIM }>())
        }
        _ => bincode::decode_from_slice(payload, limited.with_limit::<{ STATE_LIMIT * CLAIM }>()),
    };
    let (value, consumed) = decoded.map_err(|source| CodecError::Decode { kind, source })?;
    if consumed == payload.len() {
        return Ok(value);
    }
    Err(CodecError::Trailing { kind, extra: payload.len() - consumed })
}

macro_rules! version_1 {
    ($($kind:ident: $type:ty = $layout:ty;)+) => {$(
        impl Versioned for $type {
            const KIND: Kind = Kind::$kind;
            const NEWEST: u16 = 1;

            fn write_payload(&self, out: &mut impl Write) -> Result<(), EncodeError> {
                write_layout(out, self.to_layout())
            }

            fn from_payload(_: u16, payload: &[u8]) -> Result<Self, CodecError> {
                HasLayout::from_layout(from_bytes::<$layout>(Self::KIND, payload)?)
            }
        }
    )+};
}

version_1! {
    Reply: Reply = v1_entry::Reply;
    Payload: Payload = v1_raft::Payload;
    RaftEntry: RaftEntry = v1_raft::RaftEntry;
    Membership: Membership = v1_raft::Membership;
    Vote: Vote = v1_raft::Vote;
    LogId: LogId = v1_raft::Position;
}

impl Versioned for Entry {
    const KIND: Kind = Kind::Entry;
    const NEWEST: u16 = 2;

    fn version(&self) -> u16 {
        if self.has_codes() { 2 } else { 1 }
    }

    fn write_payload(&self, out: &mut impl Write) -> Result<(), EncodeError> {
        match self.version() {
            1 => write_layout(out, self.to_layout()),
            _ => write_layout(out, (self.to_layout(), v9_codes::codes_of(self.audit_texts()))),
        }
    }

    fn from_payload(version: u16, payload: &[u8]) -> Result<Self, CodecError> {
        match version {
            1 => Self::from_layout(from_bytes(Self::KIND, payload)?),
            _ => from_bytes(Self::KIND, payload).and_then(|(entry, codes)| v9_codes::coded_entry(entry, codes)),
        }
    }
}

macro_rules! functions {
    ($($what:literal, $type:ty => $encode:ident, $decode:ident;)+) => {$(
        #[doc = concat!("The durable bytes of ", $what, ".")]
        ///
        /// # Errors
        /// It is longer than its kind may be.
        pub fn $encode(value: &$type) -> Result<Vec<u8>, CodecError> { encode(value) }

        #[doc = concat!("The value of bytes that are ", $what, ".")]
        ///
        /// # Errors
        /// The bytes are damaged, of another kind, or of a version this release does not know.
        pub fn $decode(bytes: &[u8]) -> Result<$type, CodecError> { decode(bytes) }
    )+};
}

functions! {
    "a proposed change", Entry => encode_entry, decode_entry;
    "the reply to a change", Reply => encode_reply, decode_reply;
    "what a log entry carries", Payload => encode_payload, decode_payload;
    "a log entry with its position", RaftEntry => encode_raft_entry, decode_raft_entry;
    "a membership", Membership => encode_membership, decode_membership;
    "a vote", Vote => encode_vote, decode_vote;
    "a position in the log", LogId => encode_log_id, decode_log_id;
    "a whole state", State => encode_state, decode_state;
    "a snapshot", SnapshotContent => encode_snapshot, decode_snapshot;
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A kind with two versions: the first knew no name. This release writes the first and reads both.
    #[derive(Debug, PartialEq)]
    struct Named {
        number: u64,
        name: String,
    }

    impl Versioned for Named {
        const KIND: Kind = Kind::Entry;
        const NEWEST: u16 = 2;

        fn write_payload(&self, out: &mut impl Write) -> Result<(), EncodeError> {
            write_layout(out, self.number)
        }

        fn from_payload(version: u16, payload: &[u8]) -> Result<Self, CodecError> {
            let (number, name) = match version {
                1 => (from_bytes(Self::KIND, payload)?, String::new()),
                _ => from_bytes(Self::KIND, payload)?,
            };
            Ok(Self { number, name })
        }
    }

    #[test]
    fn a_kind_with_a_second_version_reads_both_and_names_a_third() {
        let written = encode(&Named { number: 7, name: "lost".to_owned() }).expect("within the limit");
        assert_eq!(decode::<Named>(&written).expect("version 1"), Named { number: 7, name: String::new() });
        let second = |version| {
            let payload = bincode::encode_to_vec((7_u64, "seven"), config::standard()).expect("two values");
            envelope::seal(Kind::Entry, version, &payload).expect("within the limit")
        };
        assert_eq!(decode::<Named>(&second(2)).expect("version 2"), Named { number: 7, name: "seven".to_owned() });
        let error = decode::<Named>(&second(3)).expect_err("from the future").to_string();
        assert_eq!(error, "entry version 3 is newer than 2, the newest known: upgrade this node");
    }
}
