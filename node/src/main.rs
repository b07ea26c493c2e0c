//! The program `hearth`. `dispatch` runs a command, `daemon` starts the parts of a node, `local` has the commands that work on a node's
//! own files, and `format1` reads those of the first release. The parts themselves are the crates in `node/crates`.

mod admin;
mod backup;
mod capacity;
mod change_marks;
mod cloud;
mod cluster;
mod condition;
mod daemon;
mod dialin;
mod dispatch;
mod format1;
mod handover;
mod leader;
mod local;
mod mysql;
mod notify;
mod polling;
mod redecode;
mod scan;
mod spool;
mod status;
mod trace;
mod watch;

fn main() -> std::process::ExitCode {
    dispatch::run()
}
