//! `hearth profile`: the profiles of meter models.

mod change;
mod check;
mod list;

use std::path::PathBuf;

use clap::Subcommand;
use client::failure::Failure;
use client::output::Out;
use client::{Global, with_runtime, with_session};
use meter_protocols::profile::{Catalogue, Entry};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Put a profile in force on every node, after showing what it changes in the newest telegrams of its meters
    Add {
        /// Profile file
        file: PathBuf,
        #[command(flatten)]
        options: change::Options,
    },
    /// Check profile files against their test telegrams; exit code 1 if any differ; needs no cluster
    Check {
        /// Profile files
        #[arg(required = true)]
        files: Vec<PathBuf>,
    },
    /// List the built-in profiles, and the cluster's own if you are logged in
    List {
        #[command(flatten)]
        folder: Folder,
    },
    /// Remove a profile of the cluster that no meter uses; its versions are kept
    Remove {
        /// Name of the profile
        name: String,
        #[command(flatten)]
        options: change::Options,
    },
    /// Put an earlier version of a profile in force again
    Restore {
        /// Name of the profile
        name: String,
        /// Its version, from `hearth profile versions`
        #[arg(value_name = "VERSION", value_parser = clap::value_parser!(u32).range(1..))]
        number: u32,
        #[command(flatten)]
        options: change::Options,
    },
    /// Print a profile, as a starting point for your own
    Show {
        /// Name of the profile
        name: String,
        /// An earlier version, from `hearth profile versions`
        #[arg(value_name = "VERSION", conflicts_with = "profiles", value_parser = clap::value_parser!(u32).range(1..))]
        number: Option<u32>,
        #[command(flatten)]
        folder: Folder,
    },
    /// List the versions of a profile of the cluster
    Versions {
        /// Name of the profile
        name: String,
    },
}

#[derive(Debug, clap::Args)]
pub struct Folder {
    /// Profile file, or a directory of them, in place of the cluster's profiles
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
}

pub fn run(command: &Command, global: &Global, out: Out) -> Result<(), Failure> {
    match command {
        Command::Check { files } => check::check_all(files, global.output),
        Command::List { folder } => with_runtime(list::list(folder, global, out)),
        Command::Show { name, number, folder } => with_runtime(list::show(name, *number, folder, global, out)),
        Command::Versions { name } => with_session(global, async |session| list::versions(name, session, out).await),
        Command::Add { file, options } => {
            // The error names the file and its line.
            check::check_file(file)?;
            let text = base::profiles::read(file).map_err(anyhow::Error::from)?;
            with_session(global, async |session| change::add(text, *options, session, out).await)
        }
        Command::Restore { name, number, options } => with_session(global, async |session| {
            let text = list::text_of(name, *number, session).await?;
            change::add(text, *options, session, out).await
        }),
        Command::Remove { name, options } => {
            with_session(global, async |session| change::remove(name, *options, session, out).await)
        }
    }
}

pub(super) fn named<'a>(catalogue: &'a Catalogue, name: &str) -> Result<&'a Entry, Failure> {
    catalogue.named(name).ok_or_else(|| match catalogue.lorawan(name) {
        Some(_) => Failure::Refused(format!("profile {name} is for LoRaWAN: use `hearth decode --protocol lorawan`")),
        None => Failure::Refused(format!(
            "profile {name} is not built in: see `hearth profile list`, and name the file of any other with --profiles"
        )),
    })
}

/// By what in its answers a meter is recognised as this model.
fn recognised_by(words: Option<&str>, is_generic: bool) -> &str {
    match words {
        Some(words) => words,
        None if is_generic => "every other meter",
        None => "its name only",
    }
}
