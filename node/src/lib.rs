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

/// The allocator of the C library keeps what an import or a snapshot has freed. Its options are in `.cargo/config.toml`.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> std::process::ExitCode {
    builtin_database::exec_if_child().unwrap_or_else(dispatch::run)
}
