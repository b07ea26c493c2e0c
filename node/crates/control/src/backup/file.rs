//! The backup file. Numbers are little-endian. An encrypted backup is the same bytes in the age format, with a passphrase.
//!
//! ```text
//!   "HRTHBACK" | version u32 | created at u64 | term u64 | index u64 | the state in its envelope | SHA-256 of all before
//! ```

use std::fs::File;
use std::io::{self, Read as _, Write};
use std::path::Path;

use age::secrecy::SecretString;
use age::stream::StreamWriter;
use bytes::Buf as _;
use raft_store::Applied;
use raft_store::codec::{self, CodecError, STATE_LIMIT};
use raft_store::state::{LogPosition, State, UnixMillis};
use sha2::{Digest as _, Sha256};

const MAGIC: &[u8] = b"HRTHBACK";
const VERSION: u32 = 1;
const AGE_MAGIC: &[u8] = b"age-encryption.org/";
/// The largest state, with room for the header and for encryption.
const FILE_LIMIT: u64 = STATE_LIMIT as u64 + (1 << 20);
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
    #[error("{0} bytes are more than any backup has ({FILE_LIMIT}): name another file")]
    TooLarge(u64),
    #[error("the backup is damaged or incomplete ({0}): use another one")]
    Damaged(String),
    #[error(
        "the backup has version {0}, and this release reads {VERSION}: use the release that wrote it, or a later one"
    )]
    Version(u32),
    #[error("the passphrase does not open this backup: give the one that it was encrypted with")]
    Passphrase,
    #[error(transparent)]
    State(#[from] CodecError),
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

    pub fn encode(&self) -> Result<Vec<u8>, BackupError> {
        let mut bytes = Vec::new();
        self.write_to(&mut bytes)?;
        Ok(bytes)
    }

    /// Does not hold the bytes in memory.
    pub fn write_to(&self, out: &mut dyn Write) -> io::Result<()> {
        let numbers = [self.created_at.0, self.position.term, self.position.index].map(u64::to_le_bytes);
        let mut hashing = Hashing { out, hash: Sha256::new() };
        hashing.write_all(&[MAGIC, &VERSION.to_le_bytes(), numbers.as_flattened()].concat())?;
        codec::write_state(&self.state, &mut hashing)?;
        hashing.out.write_all(&hashing.hash.finalize())
    }

    /// Also checks the invariants of the state.
    pub fn decode(bytes: &[u8]) -> Result<Self, BackupError> {
        if !bytes.starts_with(MAGIC) {
            return Err(BackupError::NoBackup);
        }
        let damaged = || BackupError::Damaged("its checksum does not match".to_owned());
        let checked =
            bytes.split_last_chunk::<32>().filter(|(content, sum)| **sum == <[u8; 32]>::from(Sha256::digest(content)));
        let mut rest = checked.and_then(|(content, _)| content.strip_prefix(MAGIC)).ok_or_else(damaged)?;
        match rest.try_get_u32_le().map_err(|_| damaged())? {
            VERSION => {}
            other => return Err(BackupError::Version(other)),
        }
        let mut number = || rest.try_get_u64_le().map_err(|_| damaged());
        let (created_at, position) = (UnixMillis(number()?), LogPosition { term: number()?, index: number()? });
        let state = codec::decode_state(rest)?;
        state.check().map_err(BackupError::Damaged)?;
        Ok(Self { created_at, position, state })
    }
}

struct Hashing<'a> {
    out: &'a mut dyn Write,
    hash: Sha256,
}

impl Write for Hashing<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.hash.update(bytes);
        self.out.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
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

pub fn decrypt(bytes: &[u8], passphrase: &str) -> Result<Vec<u8>, BackupError> {
    let mut identity = age::scrypt::Identity::new(secret(passphrase));
    identity.set_max_work_factor(WORK_FACTOR_MAX);
    age::decrypt(&identity, bytes).map_err(|error| match error {
        age::DecryptError::DecryptionFailed | age::DecryptError::NoMatchingKeys => BackupError::Passphrase,
        other => BackupError::Damaged(other.to_string()),
    })
}

pub fn read(path: &Path) -> Result<Vec<u8>, BackupError> {
    let file = File::open(path)?;
    let size = file.metadata()?.len();
    if size > FILE_LIMIT {
        return Err(BackupError::TooLarge(size));
    }
    let mut bytes = Vec::new();
    file.take(FILE_LIMIT).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Writes a new file with mode 0600. It gets its name only once it is whole and on the disk, and never replaces another file.
pub fn write(
    path: &Path,
    passphrase: Option<&str>,
    fill: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    // The error would name a temporary file that the operator has never heard of.
    let mut draft = tempfile::NamedTempFile::new_in(dir).map_err(|error| io::Error::from(error.kind()))?;
    if let Some(passphrase) = passphrase {
        let mut out = encrypting(draft.as_file_mut(), passphrase)?;
        fill(&mut out)?;
        out.finish()?;
    } else {
        fill(draft.as_file_mut())?;
    }
    draft.as_file().sync_all()?;
    draft.persist_noclobber(path)?;
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::status::testing::cluster_of_three;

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
    fn a_later_version_is_named() {
        assert!(matches!(Backup::decode(&with_checksum(b"HRTHBACK\x02\0\0\0")), Err(BackupError::Version(2))));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn noise_under_a_right_checksum_is_refused(noise in proptest::collection::vec(any::<u8>(), 0..80)) {
            let bytes = with_checksum(&[MAGIC, &VERSION.to_le_bytes(), &noise].concat());
            prop_assert!(Backup::decode(&bytes).is_err());
        }
    }
}
