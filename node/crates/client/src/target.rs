//! Where an export is written to: stdout, or a file that gets its name only when it is complete.
//!
//! ```text
//!   .NAME-random.partial --> complete and synced to disk --> NAME
//!            +-- anything else: removed
//! ```

use std::fs::File;
use std::io::{ErrorKind, Write as _};
use std::os::fd::AsFd as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use api_messages::admin as api;
use tempfile::NamedTempFile;
use tonic::{Response, Status, Streaming};

use crate::failure::Failure;
use crate::format::count;
use crate::progress;

#[derive(Debug)]
pub enum Target {
    Stdout,
    File {
        path: PathBuf,
        temporary: NamedTempFile,
        /// An existing file is overwritten.
        force: bool,
    },
}

impl Target {
    /// Fails where the file cannot be written, before the cluster is asked for anything.
    pub fn open(path: &Path, force: bool) -> Result<Self, Failure> {
        if path == Path::new("-") {
            return Ok(Self::Stdout);
        }
        let refused = |why: String| Failure::Refused(format!("{}: {why}", path.display()));
        if path.symlink_metadata().is_ok() && !force {
            return Err(exists(path));
        }
        let name = path.file_name().ok_or_else(|| refused("is not the name of a file".to_owned()))?;
        let prefix = format!(".{}-", name.to_string_lossy());
        let mode = std::fs::Permissions::from_mode(0o666);
        let mut builder = tempfile::Builder::new();
        let temporary = builder.prefix(&prefix).suffix(".partial").permissions(mode).tempfile_in(folder_of(path));
        let temporary = temporary.map_err(|error| refused(error.to_string()))?;
        Ok(Self::File { path: path.to_owned(), temporary, force })
    }

    /// For messages.
    pub fn name(&self) -> String {
        match self {
            Self::Stdout => "stdout".to_owned(),
            Self::File { path, .. } => path.display().to_string(),
        }
    }

    /// For what the writer keeps on disk meanwhile.
    pub fn temporary_dir(&self) -> PathBuf {
        match self {
            Self::Stdout => std::env::temp_dir(),
            Self::File { path, .. } => folder_of(path).to_owned(),
        }
    }

    pub fn file(&self) -> Result<File, Failure> {
        let file = match self {
            Self::Stdout => std::io::stdout().as_fd().try_clone_to_owned().map(File::from),
            Self::File { temporary, .. } => temporary.as_file().try_clone(),
        };
        file.map_err(|error| Failure::Refused(format!("{}: {error}", self.name())))
    }

    /// A program that closes stdout early, as `head` does, is no error.
    pub fn write_error(&self, error: &anyhow::Error) -> Failure {
        let is_closed = |cause: &(dyn std::error::Error + 'static)| {
            cause.downcast_ref::<std::io::Error>().is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
        };
        match self {
            Self::Stdout if error.chain().any(is_closed) || format!("{error:#}").contains("Broken pipe") => {
                Failure::OutputClosed
            }
            _ => Failure::Refused(format!("{}: {error:#}", self.name())),
        }
    }

    pub fn incomplete(&self, why: &str) -> Failure {
        Failure::Refused(match self {
            Self::Stdout => format!("the output is not complete: {why}: export it again"),
            Self::File { path, .. } => format!("{} was not written: {why}: export it again", path.display()),
        })
    }

    /// Stores the file that a node makes, and finishes it.
    pub async fn download(
        self,
        call: impl Future<Output = Result<Response<Streaming<api::ListPart>>, Status>>,
    ) -> Result<(), Failure> {
        let bar = progress::bar(0, "{spinner} {msg}{bytes} written, {elapsed}");
        let mut parts = call.await.map_err(Failure::of_read)?.into_inner();
        let mut file = self.file()?;
        while let Some(part) = parts.message().await.map_err(Failure::of_read)? {
            file.write_all(&part.data).map_err(|error| self.write_error(&error.into()))?;
            bar.inc(part.data.len() as u64);
            if part.total > 0 {
                bar.set_message(format!("{} of {} letters, ", count(part.done), count(part.total)));
            }
            part.warnings.iter().for_each(|warning| bar.suspend(|| eprintln!("hearth: warning: {}", warning.message)));
        }
        self.finish()
    }

    /// Gives the complete file its name.
    pub fn finish(self) -> Result<(), Failure> {
        let Self::File { path, temporary, force } = self else { return Ok(()) };
        let refused = |error: std::io::Error| Failure::Refused(format!("{}: {error}", path.display()));
        temporary.as_file().sync_all().map_err(refused)?;
        let named = if force { temporary.persist(&path) } else { temporary.persist_noclobber(&path) };
        named.map_err(|fault| match fault.error.kind() {
            ErrorKind::AlreadyExists => exists(&path),
            _ => refused(fault.error),
        })?;
        File::open(folder_of(&path)).and_then(|dir| dir.sync_all()).map_err(refused)
    }
}

/// The ending of `path`, which has to be one of `formats`. Stdout gets CSV.
pub fn format_of(path: &Path, formats: &[&str]) -> Result<String, Failure> {
    match path.extension().and_then(|ending| ending.to_str()).map(str::to_ascii_lowercase) {
        Some(ending) if formats.contains(&ending.as_str()) => Ok(ending),
        None if path == Path::new("-") => Ok("csv".to_owned()),
        _ => {
            let (last, others) = formats.split_last().unwrap_or((&"", &[]));
            let others = if others.is_empty() { String::new() } else { format!(".{} or ", others.join(", .")) };
            Err(Failure::Usage(format!("{} does not end with {others}.{last}", path.display())))
        }
    }
}

fn exists(path: &Path) -> Failure {
    Failure::Refused(format!("{} exists: name another file, or overwrite it with --force", path.display()))
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."))
}
