//! Empty data directories. Making one takes seconds, so cargo's target directory keeps one of each server version to copy.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};

use super::kind::{Kind, run};

/// Makes an empty data directory at `data`.
pub(super) fn create(kind: Kind, data: &Path) -> Result<()> {
    match templates() {
        Some((templates, lock)) => copy(&template(kind, &templates, lock)?, data),
        None => kind.initialize(data),
    }
}

pub(super) fn copy(from: &Path, to: &Path) -> Result<()> {
    // Most of the redo log is zeros.
    run(Command::new("cp").args(["-a", "--sparse=always"]).args([from, to])).map(drop)
}

/// Their folder and its lock file; `None` for a program that is installed, or that another user has built.
fn templates() -> Option<(PathBuf, File)> {
    let program = std::env::current_exe().ok()?;
    let target = program.ancestors().find(|dir| dir.join(".rustc_info.json").exists())?;
    let templates = target.join("database-templates");
    std::fs::create_dir_all(&templates).ok()?;
    let lock = File::create(templates.join("lock")).ok()?;
    Some((templates, lock))
}

#[expect(clippy::needless_pass_by_value, reason = "the lock ends with the file")]
fn template(kind: Kind, templates: &Path, lock: File) -> Result<PathBuf> {
    let version = crc32c::crc32c(&run(Command::new(kind.server()?).args(["--no-defaults", "--version"]))?);
    let template = templates.join(format!("{version:08x}-{}", rustix::process::geteuid().as_raw()));
    if template.exists() {
        return Ok(template);
    }
    lock.lock().context("the lock of the database templates")?;
    if !template.exists() {
        let unfinished = tempfile::tempdir_in(templates)?;
        let (dense, sparse) = (unfinished.path().join("dense"), unfinished.path().join("sparse"));
        kind.initialize(&dense)?;
        copy(&dense, &sparse)?;
        std::fs::rename(sparse, &template)?;
    }
    Ok(template)
}
