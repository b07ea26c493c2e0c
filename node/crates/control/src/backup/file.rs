//! The backup file. Numbers are little-endian. An encrypted backup is the same bytes in the age format, with a passphrase.
//!
//! ```text
//!   "HRTHBACK" | version u32 | created at u64 | term u64 | index u64 | the state in its envelope | SHA-256 of all before
//! ```
//!
//! Version 2 is that of a node with a built-in database:
//!
//! ```text
//!   "HRTHBACK" | 2 u32 | length u64 | a whole backup of version 1 | a dump | SHA-256 of all before
//! ```

use std::fs::File;
use std::io::{self, BufRead, Read, Write};
use std::path::Path;

use age::secrecy::SecretString;
use age::stream::StreamWriter;
use base::config::Mysql;
use bytes::Buf as _;
use raft_store::Applied;
use raft_store::codec::{self, CodecError, STATE_LIMIT};
use raft_store::state::level::FeatureLevel;
use raft_store::state::{LogPosition, State, UnixMillis};
use reading_store::dump::{self, Contents, Dump, DumpError};
use sha2::{Digest as _, Sha256};

const MAGIC: &[u8] = b"HRTHBACK";
const STATE_ONLY: u32 = 1;
const WITH_DATABASE: u32 = 2;
const WRONG_CHECKSUM: &str = "its checksum does not match";
const AGE_MAGIC: &[u8] = b"age-encryption.org/";
/// The largest state, with room for the header.
const STATE_PART_LIMIT: u64 = STATE_LIMIT as u64 + (1 << 20);
/// The cost of scrypt as a power of two: 128 MiB. It is fixed, so that a small machine can read what a fast one wrote.
const WORK_FACTOR: u8 = 17;
/// The most that a file may ask for: 1 GiB.
const WORK_FACTOR_MAX: u8 = 20;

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
        "the backup has version {0}, and this release reads up to {WITH_DATABASE}: use the release that wrote it, or a later one"
    )]
    Version(u32),
    #[error("the passphrase does not open this backup: give the one that it was encrypted with")]
    Passphrase,
    #[error(transparent)]
    State(#[from] CodecError),
    #[error(transparent)]
    Dump(#[from] DumpError),
}

fn damaged(cause: impl std::fmt::Display) -> BackupError {
    BackupError::Damaged(cause.to_string())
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

    /// Keys, passwords and the outlets' secrets go only into a backup that `is_encrypted`. Another one says who had keys.
    #[must_use]
    pub fn for_file(mut self, is_encrypted: bool) -> Self {
        if !is_encrypted {
            let radio = &mut self.state.radio;
            if self.state.level >= FeatureLevel::RESTORES {
                radio.lost_keys.extend(radio.keys.keys().copied());
            }
            radio.remove_secrets();
            self.state.outlets.remove_secrets();
        }
        self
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

    /// With a dump of `database` if that is the built-in one. The dump is the younger of the two, so a restore takes it for no rollback.
    /// This blocks its thread, which has to belong to a runtime.
    pub fn write_with(&self, database: &Mysql, out: &mut dyn Write) -> io::Result<()> {
        if !database.uses_builtin() {
            return self.write_to(out);
        }
        let state = self.encode().map_err(io::Error::other)?;
        let mut hashing = Hashing::new(out);
        hashing.write_all(&[MAGIC, &WITH_DATABASE.to_le_bytes(), &(state.len() as u64).to_le_bytes()].concat())?;
        hashing.write_all(&state)?;
        Dump::start(database.clone(), self.state.database.checkpoint.number).write_to(&mut hashing)?;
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

/// Reads the state of a backup that is not encrypted.
pub fn read<R: Read>(input: R) -> Result<(Backup, Option<DumpPart<R>>), BackupError> {
    let mut input = DumpPart(Hashing::new(input));
    let mut head = up_to(MAGIC.len() as u64 + 4, &mut input)?;
    if head.strip_prefix(MAGIC).ok_or(BackupError::NoBackup)? != WITH_DATABASE.to_le_bytes() {
        head.extend(up_to(STATE_PART_LIMIT, input.0.inner)?);
        return Ok((Backup::decode(&head)?, None));
    }
    let length = up_to(8, &mut input)?.as_slice().try_get_u64_le().map_err(damaged)?;
    let backup = Backup::decode(&up_to(length.min(STATE_PART_LIMIT), &mut input)?)?;
    Ok((backup, Some(input)))
}

/// Reads all of it. Returns what its database has, if it has one.
pub fn verify(input: impl Read) -> Result<(Backup, Option<Contents>), BackupError> {
    let (backup, part) = read(input)?;
    let Some(mut part) = part else { return Ok((backup, None)) };
    let contents = dump::verify(&mut part)?;
    part.finish().map(|()| (backup, Some(contents)))
}

pub fn is_encrypted(bytes: &[u8]) -> bool {
    bytes.starts_with(AGE_MAGIC)
}

/// An editor's byte order mark is no part of a passphrase: nobody could type it.
fn secret(passphrase: &str) -> SecretString {
    SecretString::from(passphrase.trim_start_matches('\u{feff}'))
}

fn encrypting<W: Write>(out: W, passphrase: &str) -> io::Result<StreamWriter<W>> {
    let mut recipient = age::scrypt::Recipient::new(secret(passphrase));
    recipient.set_work_factor(WORK_FACTOR);
    let recipients = std::iter::once::<&dyn age::Recipient>(&recipient);
    age::Encryptor::with_recipients(recipients).map_err(io::Error::other)?.wrap_output(out)
}

pub fn decrypting<R: BufRead>(input: R, passphrase: &str) -> Result<impl Read + use<R>, BackupError> {
    let mut identity = age::scrypt::Identity::new(secret(passphrase));
    identity.set_max_work_factor(WORK_FACTOR_MAX);
    let identities = std::iter::once::<&dyn age::Identity>(&identity);
    age::Decryptor::new_buffered(input).and_then(|file| file.decrypt(identities)).map_err(|error| match error {
        age::DecryptError::DecryptionFailed | age::DecryptError::NoMatchingKeys => BackupError::Passphrase,
        other => damaged(other),
    })
}

/// How a file whose name begins with `name` is called while it is written.
pub(super) fn draft_prefix(name: &str) -> String {
    format!(".{name}")
}

/// Writes a new file with mode 0600. It gets its name only once it is whole and on the disk, and never replaces another file.
pub fn write<T>(
    path: &Path,
    passphrase: Option<&str>,
    fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
) -> io::Result<T> {
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    // The error would name a temporary file that the operator has never heard of.
    let draft = tempfile::NamedTempFile::with_prefix_in(
        draft_prefix(&path.file_name().unwrap_or_default().to_string_lossy()),
        dir,
    );
    let mut draft = draft.map_err(|error| io::Error::from(error.kind()))?;
    let filled = if let Some(passphrase) = passphrase {
        let mut out = encrypting(draft.as_file_mut(), passphrase)?;
        let filled = fill(&mut out)?;
        out.finish()?;
        filled
    } else {
        fill(draft.as_file_mut())?
    };
    draft.as_file().sync_all()?;
    draft.persist_noclobber(path)?;
    File::open(dir)?.sync_all().map(|()| filled)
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
        let (read, database) = verify(sound.as_slice()).expect("sound");
        assert_eq!((read, database.map(|database| database.rows)), (backup, Some(2)));
        assert!(verify([&sound, b"\0".as_slice()].concat().as_slice()).is_err());
        assert!((0..sound.len()).all(|length| verify(sound.split_at(length).0).is_err()));
    }

    #[test]
    fn a_later_version_is_named() {
        assert!(matches!(Backup::decode(&with_checksum(b"HRTHBACK\x03\0\0\0")), Err(BackupError::Version(3))));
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
