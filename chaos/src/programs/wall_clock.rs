//! A wall clock that one process has for itself, and that can be set while it runs. The machine's clock stays as it is, and so do
//! those that nobody can set.
//!
//! ```text
//!   set_ahead(60) --> file: "+60" --> libfaketime, loaded into the process --> what it is told of the time of day
//! ```

use std::path::PathBuf;

use anyhow::{Context, Result};

/// Where the library is kept, below a folder of /usr/lib.
const LIBRARY: &str = "faketime/libfaketimeMT.so.1";

/// See the module.
#[derive(Debug)]
pub struct WallClock {
    library: PathBuf,
    file: PathBuf,
}

impl WallClock {
    /// A clock that is right and is kept in `file`.
    pub fn new(file: PathBuf) -> Result<Self> {
        let library = library().context("libfaketime is missing: `bash .ci/need faketime` installs it")?;
        let clock = Self { library, file };
        clock.set_ahead(0)?;
        Ok(clock)
    }

    /// Sets it so many seconds ahead of the machine's, or behind it.
    pub fn set_ahead(&self, seconds: i64) -> Result<()> {
        let next = self.file.with_extension("next");
        let written = std::fs::write(&next, format!("{seconds:+}\n"));
        // Renamed: the process may read it at any moment.
        let named = written.and_then(|()| std::fs::rename(&next, &self.file));
        named.with_context(|| format!("{}", self.file.display()))
    }

    /// The command that runs a program by this clock.
    pub fn enter(&self) -> Vec<String> {
        let (library, file) = (self.library.display(), self.file.display());
        vec![
            "env".to_owned(),
            format!("LD_PRELOAD={library}"),
            format!("FAKETIME_TIMESTAMP_FILE={file}"),
            "FAKETIME_NO_CACHE=1".to_owned(),
            "DONT_FAKE_MONOTONIC=1".to_owned(),
            "FAKETIME_DONT_FAKE_MONOTONIC=1".to_owned(),
        ]
    }
}

/// Whether libfaketime is installed.
pub fn has_faketime() -> bool {
    library().is_some()
}

fn library() -> Option<PathBuf> {
    let folders = std::fs::read_dir("/usr/lib").ok()?.flatten();
    folders.map(|folder| folder.path().join(LIBRARY)).find(|path| path.is_file())
}
