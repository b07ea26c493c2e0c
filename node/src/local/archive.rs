//! `hearth archive`: works on the archive and its list of files, with a node's configuration.

use std::collections::BTreeSet;
use std::path::PathBuf;

use client::confirm::confirm;
use client::failure::Failure;
use client::output::Out;
use message_codes::counted;
use reading_store::archive::Fault;
use reading_store::{ArchiveComparison, FileFault, KnownFaults, SessionPurpose};
use serde_json::json;

use super::database_failure::refused;
use super::{builtin, config_file};

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Read every file and compare its checksum; list the files again that a restored database does not know
    Verify(Verify),
}

#[derive(Debug, clap::Args)]
pub struct Verify {
    /// Configuration file of a node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// Give up the files that are missing or damaged, and use the archive as it is, also an empty one
    #[arg(long)]
    accept_loss: bool,
    /// Give them up without asking
    #[arg(long, short, requires = "accept_loss")]
    yes: bool,
}

pub async fn run(Command::Verify(args): Command, out: Out) -> Result<(), Failure> {
    let config = config_file::load_of_member(&args.config)?;
    if config.archive.url.is_none() {
        return Err(Failure::Refused(format!("{} has no archive.url: there is no archive", args.config.display())));
    }
    let _database = builtin::ensure_running(&config)?;
    let session = &mut reading_store::connect(&config.mysql, SessionPurpose::Maintain).await.map_err(refused)?;
    reading_store::require_checkpoint(session, 1).await.map_err(refused)?;
    let marked = reading_store::mark_archive(session, true).await;
    let known = &mut KnownFaults::default();
    let ArchiveComparison { listed, mut faults, unlisted } =
        reading_store::compare_archive(session, known, |_| true).await.map_err(refused)?;
    faults.iter().for_each(|fault| eprintln!("{fault}"));
    let sound = listed - faults.len();
    if args.accept_loss {
        let lost = Vec::from_iter(faults.extract_if(.., |fault| !is_unreadable(fault)));
        confirm(&extent(&lost), "be given up, and exports and bills go on without their readings", args.yes)?;
        let paths: Vec<_> = lost.iter().map(|fault| fault.path.as_str()).collect();
        reading_store::give_up_files(session, &paths).await.map_err(refused)?;
    } else {
        marked.map_err(refused)?;
    }
    let damaged = reading_store::take_back_files(session, known, &unlisted).await.map_err(refused)?;
    damaged.iter().for_each(|fault| eprintln!("{fault}, and is in no list: restore or delete it"));
    let taken_back = unlisted.len() - damaged.len();
    faults.extend(damaged);
    let paths: Vec<_> = faults.iter().map(|fault| &fault.path).collect();
    let unreadable = faults.iter().filter(|fault| is_unreadable(fault)).count();
    let faulty = faults.len() - unreadable;
    let unreadable = if unreadable > 0 { format!(", {unreadable} unreadable") } else { String::new() };
    out.show(
        || json!({ "sound": sound, "taken_back": taken_back, "faulty": paths }),
        || format!("{sound} sound, {taken_back} listed again, {faulty} missing or damaged{unreadable}"),
    )?;
    if faults.is_empty() {
        return Ok(());
    }
    let remedy = if faults.iter().all(is_unreadable) {
        "make these files readable; --accept-loss gives one up only after you have deleted it"
    } else {
        "restore these files from a copy; if there is none, run this again with --accept-loss"
    };
    Err(Failure::Refused(remedy.to_owned()))
}

const fn is_unreadable(file: &FileFault) -> bool {
    matches!(file.fault, Fault::Unreadable { .. })
}

/// `3 files of 2 days (2025-11-10 to 2025-11-12)`
fn extent(faults: &[FileFault]) -> String {
    let days: BTreeSet<_> = faults.iter().map(|fault| fault.day).collect();
    let files = counted(faults.len() as u64, "file");
    match days.first().zip(days.last()) {
        Some((first, last)) if first == last => format!("{files} of {first}"),
        Some((first, last)) => format!("{files} of {} days ({first} to {last})", days.len()),
        None => files,
    }
}
