//! Starts a program that the kernel tells to stop when this process ends, even by `kill -9`.
//!
//! Only a process itself can ask for that, and code between fork and exec is unsafe. So this program is executed once more, asks,
//! and then becomes the other one:
//!
//! ```text
//!   hearth --> hearth, with HEARTH_CHILD_OF=pid --> parent-death signal --> exec mariadbd
//! ```

use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, ExitCode};

use rustix::process::{Pid, Signal, getppid, set_parent_process_death_signal};

use crate::programs;

const PARENT_VARIABLE: &str = "HEARTH_CHILD_OF";

/// The signal comes when the *thread* that spawns the command ends.
pub(crate) fn command(program: &Path, data: &Path) -> Command {
    // This name works also after an upgrade has replaced the program's file.
    let mut command = programs::command("/proc/self/exe", data);
    // Ctrl-C goes to the terminal's process group. It must not reach the server, which has to outlast the node.
    command.env(PARENT_VARIABLE, std::process::id().to_string()).process_group(0).arg(program);
    command
}

/// A program that runs a [`crate::Server`] calls this first in `main`. `Some`: it was to become a child, and could not.
pub fn exec_if_child() -> Option<ExitCode> {
    let parent = std::env::var(PARENT_VARIABLE).ok()?.parse().ok().and_then(Pid::from_raw);
    let mut args = std::env::args_os().skip(1);
    let program = args.next()?;
    // Not SIGKILL: a server that is killed while it creates partitions may never start again. The next start kills one that hangs.
    let error = match set_parent_process_death_signal(Some(Signal::TERM)) {
        Ok(()) if getppid() != parent => std::io::Error::other("its parent has ended"),
        Ok(()) => Command::new(&program).args(args).env_remove(PARENT_VARIABLE).exec(),
        Err(error) => error.into(),
    };
    eprintln!("ERROR: {}: {error}", program.display());
    Some(ExitCode::FAILURE)
}
