//! `hearth demo`: this program replaces itself by `chaos demo`, which uses a cluster from outside only.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, anyhow};

/// Names the file of the `chaos` program; otherwise it is looked for beside this one, then on PATH.
const CHAOS_VARIABLE: &str = "HEARTH_CHAOS";
/// The Debian package has it under the second name.
const NAMES: [&str; 2] = ["chaos", "hearth-field"];
const REMEDY: &str = "install the package hearth-field, or run `cargo install --locked --git URL chaos` with the URL that \
                      hearth came from (in a checkout: `make programs`), or name its file in HEARTH_CHAOS";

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
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = this.parent().map(PathBuf::from).into_iter().chain(std::env::split_paths(&path));
    let found = || folders.flat_map(|folder| NAMES.map(|name| folder.join(name))).find(|file| file.is_file());
    let chaos = std::env::var_os(CHAOS_VARIABLE).map(PathBuf::from).or_else(found);
    let chaos =
        chaos.with_context(|| format!("the demo is part of the program `chaos`, which is not installed: {REMEDY}"))?;
    // The demo's help calls it by the name it was started by.
    let error = Command::new(&chaos).arg0("hearth").arg("demo").args(args.options).env("HEARTH_BIN", this).exec();
    Err(anyhow!("the demo is part of the program `chaos`, and {} does not start: {error}: {REMEDY}", chaos.display()))
}
