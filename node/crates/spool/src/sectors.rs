//! Reads a file of which the disk cannot give every sector.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use rustix::io::Errno;

/// Bytes of a page of redb, and of the kernel's cache: a bad sector makes its whole page unreadable.
pub(super) const PAGE: usize = 4096;

/// Whether a read has failed for a bad sector, or a failed checksum or structure of the file system.
pub(super) fn is_unreadable(error: &io::Error) -> bool {
    matches!(
        Errno::from_io_error(error),
        Some(Errno::IO | Errno::BADMSG | Errno::UCLEAN | Errno::NODATA | Errno::ISDIR)
    )
}

/// Whether some part of the file at `path` is unreadable.
pub(super) fn has_unreadable_part(path: &Path) -> bool {
    let read_all = |file: File| {
        let mut bytes = vec![0; 256 * PAGE];
        let mut at = 0;
        while let read @ 1.. = file.read_at(&mut bytes, at)? {
            at += read as u64;
        }
        Ok(())
    };
    File::open(path).and_then(read_all).is_err_and(|error| is_unreadable(&error))
}

/// Fills `bytes` from offset `at`, where a page begins. Unreadable pages become zeros.
pub(super) fn read_or_zero(file: &dyn FileExt, bytes: &mut [u8], at: u64) -> io::Result<()> {
    for (at, page) in (at..).step_by(PAGE).zip(bytes.chunks_mut(PAGE)) {
        match file.read_exact_at(page, at) {
            Err(error) if is_unreadable(&error) => page.fill(0),
            read => read?,
        }
    }
    Ok(())
}
