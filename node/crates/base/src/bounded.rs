//! Reads a file that a person has named. It may be the wrong one, of any size, or without an end.

use std::fs::File;
use std::io::{Error, ErrorKind, Read};
use std::path::Path;

use bytesize::ByteSize;

/// The largest size of settings, certificates and other texts that have no limit of their own.
pub const TEXT_BYTES_MAX: u64 = 16 << 20;

/// The whole file. One of more than `most` bytes gives [`ErrorKind::FileTooLarge`], unread if its size is known.
pub fn read_file(path: impl AsRef<Path>, most: u64) -> std::io::Result<Vec<u8>> {
    let file = File::open(path)?;
    if file.metadata().is_ok_and(|about| about.is_file() && about.len() > most) {
        return Err(too_large(most));
    }
    read(file, most)
}

/// The same of any source.
pub fn read(source: impl Read, most: u64) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    source.take(most + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > most { Err(too_large(most)) } else { Ok(bytes) }
}

fn too_large(most: u64) -> Error {
    let most = ByteSize(most).display().iec().to_string().replace(".0 ", " ");
    Error::new(ErrorKind::FileTooLarge, format!("it is larger than {most}, which is the limit for such a file"))
}
