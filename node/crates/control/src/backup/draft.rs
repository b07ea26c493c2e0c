//! Files that appear whole or not at all.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

use tempfile::NamedTempFile;

use super::encryption::encrypt;

/// A file with mode 0600, which gets its name only once it is whole and on the disk.
pub struct Draft<'p> {
    file: NamedTempFile,
    target: &'p Path,
}

impl<'p> Draft<'p> {
    /// How a file whose name begins with `name` is called while it is written.
    pub(super) fn prefix(name: &str) -> String {
        format!(".{name}")
    }

    pub fn encrypted<T>(
        target: &'p Path,
        passphrase: &str,
        fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
    ) -> io::Result<(Self, T)> {
        Self::plain(target, |out| encrypt(out, passphrase, fill))
    }

    pub(crate) fn plain<T>(
        target: &'p Path,
        fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
    ) -> io::Result<(Self, T)> {
        let prefix = Self::prefix(&target.file_name().unwrap_or_default().to_string_lossy());
        let file = NamedTempFile::with_prefix_in(prefix, folder_of(target));
        // The error would name a temporary file that the operator has never heard of.
        let mut file = file.map_err(|error| io::Error::from(error.kind()))?;
        let filled = fill(file.as_file_mut())?;
        file.as_file().sync_all()?;
        Ok((Self { file, target }, filled))
    }

    pub fn path(&self) -> &Path {
        self.file.path()
    }

    /// Gives it its name, unless another file has that.
    pub fn create(self) -> io::Result<()> {
        self.file.persist_noclobber(self.target)?;
        File::open(folder_of(self.target))?.sync_all()
    }

    /// Gives it its name, in place of any other file.
    pub fn replace(self) -> io::Result<()> {
        self.file.persist(self.target)?;
        File::open(folder_of(self.target))?.sync_all()
    }
}

fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
