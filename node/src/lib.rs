//! The program `hearth`. `dispatch` runs a command, `daemon` starts the parts of a node, `local` has the commands that work on a node's
//! own files, and `format1` reads those of the first release. The parts themselves are the crates in `node/crates`.

mod command_line;
mod daemon;
mod dispatch;
mod format1;
mod help;
mod local;
mod log_filter;
mod watch;

/// Runs the command line of this process.
pub fn run() -> std::process::ExitCode {
    builtin_database::exec_if_child().unwrap_or_else(dispatch::run)
}
