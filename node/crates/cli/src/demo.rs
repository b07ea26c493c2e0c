//! `hearth demo`: this program replaces itself by `chaos demo`, which uses a cluster from outside only.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, anyhow};

/// Names the file of the `chaos` program; otherwise it is looked for beside this one, then on PATH.
const CHAOS_VARIABLE: &str = "HEARTH_CHAOS";

#[derive(Debug, clap::Args)]
#[command(disable_help_flag = true)]
pub struct Args {
    /// Explained by `hearth demo --help`.
    #[arg(value_name = "ARGUMENTS", trailing_var_arg = true, allow_hyphen_values = true)]
    options: Vec<OsString>,
}

/// Runs the command; comes back only where it cannot be run.
pub fn run(args: Args) -> anyhow::Result<()> {
    let this = std::env::current_exe().context("this program's own file")?;
    // The package has it under another name.
    let beside =
        ["chaos", "hearth-field"].map(|name| this.with_file_name(name)).into_iter().find(|file| file.is_file());
    let named = std::env::var_os(CHAOS_VARIABLE).map(PathBuf::from);
    let chaos = named.or(beside).unwrap_or_else(|| PathBuf::from("chaos"));
    // The demo's help calls it by the name it was started by.
    let error = Command::new(&chaos).arg0("hearth").arg("demo").args(args.options).env("HEARTH_BIN", this).exec();
    Err(anyhow!(
        "the demo is part of the program `chaos`, and {} does not start: {error}: put it beside `hearth` \
         (`cargo build --release -p chaos` builds it), or name it in {CHAOS_VARIABLE}",
        chaos.display()
    ))
}
