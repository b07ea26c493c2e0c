//! `hearth backup`: create, verify and restore backups of the whole plant, and save their recovery key.

mod create;
mod key;
mod restore;
mod settings;
mod source;

use std::path::PathBuf;

use anyhow::Context as _;
use base::config::Config;
use client::failure::Failure;
use client::output::Out;
use client::{Global, with_runtime, with_session};
use control::backup::file::Verified;
pub(super) use key::{KeyFile, fetch as fetch_key};
use source::Source;

use super::ownership::make_private;
use super::saved_state;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Write a backup of the running plant: the cluster's state, its keys and settings, and the database
    ///
    /// The file is encrypted with the recovery key, unless you give a passphrase.
    Create(create::Args),
    /// Check a backup and show what is in it; needs no cluster
    Verify(Verify),
    /// Restore a plant from a backup, with this machine as its first node
    Restore(restore::Args),
    /// Save the recovery key, which opens the backups, and confirm that a copy is kept elsewhere
    #[command(subcommand)]
    Key(key::Command),
}

#[derive(Debug, clap::Args)]
pub struct Verify {
    #[command(flatten)]
    source: Source,
    /// Configuration file of a node on this machine, whose recovery key is tried
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// Write the backup's hearth.toml, the files that it names, and the profiles into this new folder
    #[arg(long, value_name = "DIR")]
    settings_to: Option<PathBuf>,
}

pub fn run(command: Command, global: &Global, out: Out) -> Result<(), Failure> {
    match command {
        Command::Create(args) => with_session(global, async |session| create::run(args, session, out).await),
        Command::Verify(args) => verify(&args, global, out),
        Command::Restore(args) => with_runtime(restore::run(&args, &global.reason, out)),
        Command::Key(command) => with_session(global, async |session| key::run(command, session, out).await),
    }
}

fn verify(args: &Verify, global: &Global, out: Out) -> Result<(), Failure> {
    let config = Config::load(&args.config).ok();
    args.source.borrow_key(config.as_ref(), global);
    let (file, verified) = args.source.verify(config.as_ref())?;
    eprintln!("{} is intact", file.path.display());
    show(&verified, out)?;
    let Some(dir) = &args.settings_to else { return Ok(()) };
    if dir.exists() {
        return Err(Failure::Refused(format!("{} exists: name a new folder", dir.display())));
    }
    let settings = verified.settings.context("this backup has no settings: use one of release 0.6.0 or later")?;
    make_private(dir)?;
    settings.write(&dir.join("hearth.toml"))?;
    eprintln!("the settings are written to {}", dir.display());
    Ok(())
}

fn show(verified: &Verified, out: Out) -> Result<(), Failure> {
    saved_state::show(&verified.backup, verified.database.as_ref(), out)
}
