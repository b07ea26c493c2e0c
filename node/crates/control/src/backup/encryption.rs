//! Backups and dumps as age files with a passphrase, which `age --decrypt` opens too.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::path::Path;

use age::secrecy::SecretString;

use super::file::{BackupError, damaged};
use super::recovery_key;

const AGE_MAGIC: &[u8] = b"age-encryption.org/";
/// The cost of scrypt as a power of two: 128 MiB. It is fixed, so that a small machine can read what a fast one wrote.
const WORK_FACTOR: u8 = 17;
/// The work factor of scrypt for a recovery key. It is low, since 160 random bits cannot be guessed at any cost.
const WORK_FACTOR_OF_KEY: u8 = 10;
/// The most that a file may ask for: 1 GiB.
const WORK_FACTOR_MAX: u8 = 20;

/// A file that is being read.
pub struct Opened {
    pub plain: Box<dyn Read + Send>,
    /// The passphrase that has opened it; `None` if it is not encrypted.
    pub passphrase: Option<String>,
}

/// Opens `path` with the first of `passphrases` that fits. A file that is not encrypted needs none.
pub fn open(path: &Path, passphrases: &[String]) -> Result<Opened, BackupError> {
    let reader = || File::open(path).map(BufReader::new);
    let mut input = reader()?;
    if !input.fill_buf()?.starts_with(AGE_MAGIC) {
        return Ok(Opened { plain: Box::new(input), passphrase: None });
    }
    for passphrase in passphrases {
        match decrypting(reader()?, passphrase) {
            Err(BackupError::Passphrase) => {}
            plain => return Ok(Opened { plain: Box::new(plain?), passphrase: Some(passphrase.clone()) }),
        }
    }
    Err(BackupError::Passphrase)
}

/// An editor's byte order mark is no part of a passphrase: nobody could type it.
fn secret(passphrase: &str) -> SecretString {
    SecretString::from(passphrase.trim_start_matches('\u{feff}'))
}

fn decrypting(input: BufReader<File>, passphrase: &str) -> Result<impl Read + use<>, BackupError> {
    let mut identity = age::scrypt::Identity::new(secret(passphrase));
    identity.set_max_work_factor(WORK_FACTOR_MAX);
    let identities = std::iter::once::<&dyn age::Identity>(&identity);
    age::Decryptor::new_buffered(input).and_then(|file| file.decrypt(identities)).map_err(|error| match error {
        age::DecryptError::DecryptionFailed | age::DecryptError::NoMatchingKeys => BackupError::Passphrase,
        other => damaged(other),
    })
}

/// Encrypts to `out` what `fill` writes.
pub fn encrypt<T>(
    out: &mut dyn Write,
    passphrase: &str,
    fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
) -> io::Result<T> {
    let mut recipient = age::scrypt::Recipient::new(secret(passphrase));
    recipient.set_work_factor(if recovery_key::is_key(passphrase) { WORK_FACTOR_OF_KEY } else { WORK_FACTOR });
    let recipients = std::iter::once::<&dyn age::Recipient>(&recipient);
    let mut out = age::Encryptor::with_recipients(recipients).map_err(io::Error::other)?.wrap_output(out)?;
    let filled = fill(&mut out)?;
    out.finish().map(|_| filled)
}
