//! The backup file. Numbers are little-endian. On the disk these bytes are encrypted.
//!
//! ```text
//!   "HRTHBACK" | version u32 | created at u64 | term u64 | index u64 | the state in its envelope | SHA-256 of all before
//! ```
//!
//! Version 2 adds the database, and version 3, from feature level 9 on, a [`Head`]:
//!
//! ```text
//!   "HRTHBACK" | 2 u32 | length u64 | a whole backup of version 1 | a dump | SHA-256 of all before
//!   "HRTHBACK" | 3 u32 | length u64 | the head as JSON | length u64 | a whole backup of version 1 | a dump, or none | SHA-256 of all before
//! ```

use std::io::{self, Read, Write};

use base::config::{Config, Mysql};
use bytes::Buf as _;
use plant_state::level::FeatureLevel;
use plant_state::{LogPosition, State, UnixMillis};
use raft_store::Applied;
use raft_store::codec::{self, CodecError, STATE_LIMIT};
use reading_store::dump::{self, Contents, Dump, DumpError};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::settings::SavedSettings;
use super::summary::{Summarizer, Summary};

const MAGIC: &[u8] = b"HRTHBACK";
const STATE_ONLY: u32 = 1;
const WITH_DATABASE: u32 = 2;
const WITH_HEAD: u32 = 3;
const WRONG_CHECKSUM: &str = "its checksum does not match";
/// The largest state, with room for the header.
const STATE_PART_LIMIT: u64 = STATE_LIMIT as u64 + (1 << 20);
/// In bytes; it has the files that the settings name.
const HEAD_LIMIT: u64 = 256 << 20;

/// Each text follows the name of the file.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("this is not a hearth backup: name a file that `hearth backup create` or a node wrote")]
    NoBackup,
    #[error("the backup is damaged or incomplete ({0}): use another one")]
    Damaged(String),
    #[error(
        "the backup has version {0}, and this release reads up to {WITH_HEAD}: use the release that wrote it, or a later one"
    )]
    Version(u32),
    #[error("the key does not open this backup: give the recovery key or the passphrase that it was encrypted with")]
    Passphrase,
    #[error(transparent)]
    State(#[from] CodecError),
    #[error(transparent)]
    Dump(#[from] DumpError),
}

pub(super) fn damaged(cause: impl std::fmt::Display) -> BackupError {
    BackupError::Damaged(cause.to_string())
}

/// What a backup has beside the state. Durable as JSON (docs/develop/formats.md): fields are only added.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Head {
    pub has_database: bool,
    /// `None` before version 3.
    pub summary: Option<Summary>,
    /// `None` before version 3, or if their files could not be read.
    pub settings: Option<SavedSettings>,
}

impl Head {
    /// Reads the node's files, and goes through all meters.
    pub fn of(config: &Config, state: &State) -> Self {
        let settings = SavedSettings::read(config);
        Self {
            has_database: includes_database(config),
            summary: Some(Summarizer::default().summary(state)),
            settings: settings.inspect_err(|error| tracing::warn!(%error, "the backup lacks the settings")).ok(),
        }
    }
}

/// Whether the backups of a node have the database.
pub(super) fn includes_database(config: &Config) -> bool {
    !config.backup.external && !config.mysql.endpoints.is_empty()
}

/// The replicated state at one position of the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Backup {
    pub created_at: UnixMillis,
    pub position: LogPosition,
    pub state: State,
}

impl Backup {
    pub fn of(applied: &Applied, created_at: UnixMillis) -> Self {
        let position = LogPosition { term: applied.term, index: applied.index };
        Self { created_at, position, state: State::clone(&applied.state) }
    }

    fn encode(&self) -> Result<Vec<u8>, BackupError> {
        let mut bytes = Vec::new();
        self.write_to(&mut bytes)?;
        Ok(bytes)
    }

    /// Does not hold the bytes in memory.
    fn write_to(&self, out: &mut dyn Write) -> io::Result<()> {
        let numbers = [self.created_at.0, self.position.term, self.position.index].map(u64::to_le_bytes);
        let mut hashing = Hashing::new(out);
        hashing.write_all(&[MAGIC, &STATE_ONLY.to_le_bytes(), numbers.as_flattened()].concat())?;
        codec::write_state(&self.state, &mut hashing)?;
        hashing.finish()
    }

    /// Writes the whole backup, with a dump of `database` if `head` says so. The dump is younger than the state, so a restore takes it
    /// for no rollback. This blocks its thread, which has to belong to a runtime.
    pub fn write_with(&self, head: &Head, database: &Mysql, out: &mut dyn Write) -> io::Result<()> {
        let has_head = self.state.level >= FeatureLevel::V9;
        if !has_head && !head.has_database {
            return self.write_to(out);
        }
        let mut hashing = Hashing::new(out);
        hashing.write_all(&[MAGIC, &if has_head { WITH_HEAD } else { WITH_DATABASE }.to_le_bytes()].concat())?;
        if has_head {
            write_part(&mut hashing, &serde_json::to_vec(head)?)?;
        }
        write_part(&mut hashing, &self.encode().map_err(io::Error::other)?)?;
        if head.has_database {
            Dump::start(database.clone(), self.state.database.checkpoint.number).write_to(&mut hashing)?;
        }
        hashing.finish()
    }

    /// Also checks the invariants of the state.
    fn decode(bytes: &[u8]) -> Result<Self, BackupError> {
        if !bytes.starts_with(MAGIC) {
            return Err(BackupError::NoBackup);
        }
        let damaged = || damaged(WRONG_CHECKSUM);
        let checked =
            bytes.split_last_chunk::<32>().filter(|(content, sum)| **sum == <[u8; 32]>::from(Sha256::digest(content)));
        let mut rest = checked.and_then(|(content, _)| content.strip_prefix(MAGIC)).ok_or_else(damaged)?;
        match rest.try_get_u32_le().map_err(|_| damaged())? {
            STATE_ONLY => {}
            other => return Err(BackupError::Version(other)),
        }
        let mut number = || rest.try_get_u64_le().map_err(|_| damaged());
        let (created_at, position) = (UnixMillis(number()?), LogPosition { term: number()?, index: number()? });
        let state = codec::decode_state(rest)?;
        state.check().map_err(BackupError::Damaged)?;
        Ok(Self { created_at, position, state })
    }
}

fn write_part(out: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    out.write_all(&(bytes.len() as u64).to_le_bytes())?;
    out.write_all(bytes)
}

fn read_part(input: &mut impl Read, limit: u64) -> Result<Vec<u8>, BackupError> {
    let length = up_to(8, &mut *input)?.as_slice().try_get_u64_le().map_err(damaged)?;
    up_to(length.min(limit), input)
}

/// Hashes what is written to `inner`, or read from it.
struct Hashing<T> {
    inner: T,
    hash: Sha256,
}

impl<T> Hashing<T> {
    fn new(inner: T) -> Self {
        Self { inner, hash: Sha256::new() }
    }
}

impl<W: Write> Hashing<W> {
    fn finish(mut self) -> io::Result<()> {
        self.inner.write_all(&self.hash.finalize())
    }
}

impl<W: Write> Write for Hashing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.hash.update(bytes);
        self.inner.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

/// The rest of a backup that has a database, from the first byte of its dump.
pub struct DumpPart<R>(Hashing<R>);

impl<R: Read> Read for DumpPart<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.0.inner.read(buffer)?;
        self.0.hash.update(buffer.split_at(length).0);
        Ok(length)
    }
}

impl<R: Read> DumpPart<R> {
    /// Checks the whole file, once the dump has been read.
    pub fn finish(mut self) -> Result<(), BackupError> {
        let sum: [u8; 32] = self.0.hash.finalize().into();
        if up_to(sum.len() as u64 + 1, &mut self.0.inner)? == sum { Ok(()) } else { Err(damaged(WRONG_CHECKSUM)) }
    }
}

fn up_to(length: u64, input: impl Read) -> Result<Vec<u8>, BackupError> {
    let mut bytes = Vec::new();
    input.take(length).read_to_end(&mut bytes).map_err(damaged)?;
    Ok(bytes)
}

/// Returns the version, and the head that the file has or implies.
fn read_beginning(input: &mut impl Read) -> Result<(u32, Head), BackupError> {
    let beginning = up_to(MAGIC.len() as u64 + 4, &mut *input)?;
    let version = beginning.strip_prefix(MAGIC).ok_or(BackupError::NoBackup)?.try_get_u32_le().map_err(damaged)?;
    let head = match version {
        STATE_ONLY | WITH_DATABASE => Head { has_database: version == WITH_DATABASE, ..Head::default() },
        WITH_HEAD => {
            serde_json::from_slice(&read_part(input, HEAD_LIMIT)?).map_err(|_| damaged("its head cannot be read"))?
        }
        other => return Err(BackupError::Version(other)),
    };
    Ok((version, head))
}

/// Reads no more than the head, which is not checked.
pub(super) fn read_head(input: &mut impl Read) -> Result<Head, BackupError> {
    read_beginning(input).map(|(_, head)| head)
}

/// A backup that has been read up to its dump.
pub struct Parts<R> {
    pub backup: Backup,
    pub head: Head,
    pub dump: Option<DumpPart<R>>,
}

/// Reads the decrypted bytes of a backup.
pub fn read<R: Read>(input: R) -> Result<Parts<R>, BackupError> {
    let mut input = DumpPart(Hashing::new(input));
    let (version, head) = read_beginning(&mut input)?;
    if version == STATE_ONLY {
        let mut bytes = [MAGIC, &STATE_ONLY.to_le_bytes()].concat();
        input.0.inner.take(STATE_PART_LIMIT).read_to_end(&mut bytes).map_err(damaged)?;
        return Ok(Parts { backup: Backup::decode(&bytes)?, head, dump: None });
    }
    let backup = Backup::decode(&read_part(&mut input, STATE_PART_LIMIT)?)?;
    let dump = if head.has_database { Some(input) } else { input.finish().map(|()| None)? };
    Ok(Parts { backup, head, dump })
}

/// A backup that has been read and checked from end to end.
#[derive(Debug)]
pub struct Verified {
    pub backup: Backup,
    pub settings: Option<SavedSettings>,
    /// What its dump has.
    pub database: Option<Contents>,
}

pub fn verify(input: impl Read) -> Result<Verified, BackupError> {
    let Parts { backup, head, dump } = read(input)?;
    let mut verified = Verified { backup, settings: head.settings, database: None };
    if let Some(mut part) = dump {
        verified.database = Some(dump::verify(&mut part)?);
        part.finish()?;
    }
    Ok(verified)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use status::testing::cluster_of_three;

    use super::*;

    fn backup(state: State) -> Backup {
        Backup { created_at: UnixMillis(1_767_225_600_000), position: LogPosition { term: 3, index: 99 }, state }
    }

    fn with_checksum(content: &[u8]) -> Vec<u8> {
        [content, &Sha256::digest(content)].concat()
    }

    #[test]
    fn version_1_keeps_its_bytes() {
        let header = b"HRTHBACK\x01\0\0\0\x00\xa8\xda\x76\x9b\x01\0\0\x03\0\0\0\0\0\0\0\x63\0\0\0\0\0\0\0";
        let backup = backup(cluster_of_three());
        let bytes = with_checksum(&[header.as_slice(), &codec::encode_state(&backup.state).expect("a state")].concat());
        assert_eq!(backup.encode().expect("encoded"), bytes);
        assert_eq!(Backup::decode(&bytes).expect("decoded"), backup);
    }

    #[test]
    fn every_changed_byte_and_every_truncation_is_refused() {
        let sound = backup(cluster_of_three()).encode().expect("encoded");
        for at in 0..sound.len() {
            let changed: Vec<u8> = sound.iter().enumerate().map(|(n, byte)| byte ^ u8::from(n == at)).collect();
            assert!(Backup::decode(&changed).is_err() && Backup::decode(sound.split_at(at).0).is_err(), "byte {at}");
        }
    }

    #[test]
    fn version_2_is_a_backup_of_version_1_and_a_dump_and_every_byte_counts() {
        let (backup, dump) = (backup(cluster_of_three()), include_bytes!("../../../sql/src/dump/version-1.dump"));
        let state = backup.encode().expect("encoded");
        let length = (state.len() as u64).to_le_bytes();
        let sound = with_checksum(&[b"HRTHBACK\x02\0\0\0".as_slice(), &length, &state, dump].concat());
        let Verified { backup: read, database, .. } = verify(sound.as_slice()).expect("sound");
        assert_eq!((read, database.map(|database| database.rows)), (backup, Some(2)));
        assert!(verify([&sound, b"\0".as_slice()].concat().as_slice()).is_err());
        assert!((0..sound.len()).all(|length| verify(sound.split_at(length).0).is_err()));
    }

    #[test]
    fn version_3_adds_a_head_from_feature_level_9_on_and_every_byte_counts() {
        let json = br#"{"has_database":false,"summary":null,"settings":{"node":"name = 'a'","common":"","files":{"key":[1]}}}"#;
        let head: Head = serde_json::from_slice(json).expect("a head");
        let written = |level| {
            let backup = backup(State { level, ..cluster_of_three() });
            let mut bytes = Vec::new();
            backup.write_with(&head, &Mysql::default(), &mut bytes).expect("written");
            (backup.encode().expect("encoded"), bytes)
        };
        let (state, older) = written(FeatureLevel::V8);
        assert_eq!(older, state);
        let (state, sound) = written(FeatureLevel::V9);
        let [json_length, state_length] = [json.len(), state.len()].map(|length| (length as u64).to_le_bytes());
        assert_eq!(
            sound,
            with_checksum(&[b"HRTHBACK\x03\0\0\0".as_slice(), &json_length, json, &state_length, &state].concat())
        );
        assert_eq!(verify(sound.as_slice()).expect("sound").settings, head.settings);
        for at in 0..sound.len() {
            let changed: Vec<u8> = sound.iter().enumerate().map(|(n, byte)| byte ^ u8::from(n == at)).collect();
            assert!(verify(changed.as_slice()).is_err() && verify(sound.split_at(at).0).is_err(), "byte {at}");
        }
    }

    #[test]
    fn a_later_version_is_named() {
        assert!(matches!(verify(with_checksum(b"HRTHBACK\x04\0\0\0").as_slice()), Err(BackupError::Version(4))));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn noise_under_a_right_checksum_is_refused(noise in proptest::collection::vec(any::<u8>(), 0..80)) {
            let bytes = with_checksum(&[MAGIC, &STATE_ONLY.to_le_bytes(), &noise].concat());
            prop_assert!(Backup::decode(&bytes).is_err());
        }
    }
}
