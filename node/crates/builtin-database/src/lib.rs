//! Runs the machine's `mariadbd` as a private server: with a folder of its own, on a Unix socket, and without the machine's option files.
//!
//! ```text
//!   programs   finds MariaDB's programs, and makes an empty data directory
//!   folder     the server's files, and the locks that keep a second server out
//!   version    whether the files are of an older or a newer MariaDB
//!   apparmor   whether the machine's profile keeps the server out of its folder
//!   child      starts a program that ends when this process does
//!   server     starts the server, restarts it when it dies, and stops it
//! ```

mod apparmor;
mod child;
mod folder;
mod programs;
mod server;
mod version;

use std::path::{Path, PathBuf};

pub use child::exec_if_child;
pub use folder::OPTIONS_FILE;
pub use programs::{check_installed, find, initialize};
pub use server::{Server, Settings};

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "the built-in database needs MariaDB, and {program} is not on this machine. Install it:\n\n    {command}\n"
    )]
    Missing { program: String, command: String },
    #[error("the built-in database in {} is run by another hearth: stop that one first", .dir.display())]
    InUse { dir: PathBuf },
    #[error(
        "the built-in database in {} was last run by MariaDB {files}, and this machine has {installed}, which cannot use its files: \
         install MariaDB {files} or later",
        .dir.display()
    )]
    Downgrade { dir: PathBuf, files: String, installed: String },
    /// `what` ends with what the program said.
    #[error("{program} {what}")]
    Failed { program: &'static str, what: String },
    #[error("{}: {source}", .path.display())]
    Io { path: PathBuf, source: std::io::Error },
}

impl Error {
    fn io(path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        move |source| Self::Io { path: path.to_owned(), source }
    }
}
