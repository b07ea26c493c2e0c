//! `hearth serve`: runs a node until SIGTERM or Ctrl-C.

use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, Weak};

use anyhow::Context as _;
use base::config::{Config, DatabaseMove};
use client::failure::Failure;
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use super::builtin;
use crate::{daemon, log_filter};

/// These threads serve the port, the consensus and the heartbeats, and nothing else: so no long work can delay an election.
const CONSENSUS_THREADS: usize = 3;

/// Run this node until SIGTERM or Ctrl-C
///
/// Before it exits, it hands over its lines and its leadership, and drains its spool. It also runs the built-in database, if
/// the configuration has one. HEARTH_LOG sets the log filter.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// Directory of meter profiles for the cluster to take over once, instead of `node.profiles`
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Stop when standard input is closed: for programs that start nodes, and end without stopping them
    #[arg(long, hide = true)]
    stop_with_stdin: bool,
    /// Start although this node has lost log entries that it had acknowledged; all other voters have to run until it has caught up
    #[arg(long)]
    accept_lost_entries: bool,
}

pub fn run(args: &Args) -> Result<(), Failure> {
    let mut config = Config::load(&args.config).map_err(anyhow::Error::from)?;
    if args.profiles.is_some() {
        config.node.profiles.clone_from(&args.profiles);
    }
    config.node.accepts_lost_entries = args.accept_lost_entries;
    start_log(log_filter::DEFAULT);
    // Only for `hearth up` to see: a second node is refused by the locks of the log and of the spool.
    let _lock = lock_identity(&config.node.data_dir);
    let revocation = super::printed_password::revoke_once_running(config.clone());
    run_node(config, args.stop_with_stdin, revocation)
}

/// `default` is the filter unless HEARTH_LOG has one.
pub(super) fn start_log(default: &str) {
    let filter = log_filter::from_environment(default);
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(false).init();
}

/// The lock says that the node runs. `None`: another process has it.
pub(super) fn lock_identity(data_dir: &Path) -> std::io::Result<Option<File>> {
    let file = File::open(data_dir.join(base::identity::FILE))?;
    match file.try_lock() {
        Ok(()) => Ok(Some(file)),
        Err(TryLockError::WouldBlock) => Ok(None),
        Err(TryLockError::Error(error)) => Err(error),
    }
}

/// Runs the node until it is told to stop, and `beside` along with it.
pub(super) fn run_node(
    config: Config,
    with_stdin: bool,
    beside: impl Future<Output = ()> + Send + 'static,
) -> Result<(), Failure> {
    if cfg!(debug_assertions) {
        eprintln!(
            "This is a debug build: it is slower than the optimised hearth of `make dist`, which opens the same data."
        );
    }
    // Dropped last: the node drains its spool into it.
    let database = Arc::new(Mutex::new(builtin::start_for_node(&config)?));
    let until_moved = stop_when_moved(config.mysql.database_move.clone(), Arc::downgrade(&database));
    let runtime = Builder::new_multi_thread().enable_all().build().context("the runtime cannot start")?;
    let urgent =
        Builder::new_multi_thread().worker_threads(CONSENSUS_THREADS).thread_name("consensus").enable_all().build();
    let urgent = urgent.context("the runtime cannot start")?;
    let for_consensus = urgent.handle().clone();
    let result = runtime.block_on(async move {
        let stop = CancellationToken::new();
        stop_on_signals(&stop)?;
        if with_stdin {
            stop_with_stdin(&stop);
        }
        tokio::spawn(beside);
        tokio::spawn(until_moved);
        daemon::run(config, for_consensus, stop).await.map_err(|error| match error {
            error if error.is_expelled() => Failure::Removed(error.to_string()),
            error => Failure::from(anyhow::Error::from(error)),
        })
    });
    // A thread that still reads standard input must not keep the process.
    runtime.shutdown_background();
    urgent.shutdown_background();
    result
}

async fn stop_when_moved(database_move: DatabaseMove, database: Weak<Mutex<Option<builtin_database::Server>>>) {
    database_move.completed().await;
    tracing::info!("the database was moved to a server: the built-in one stops");
    let server = database.upgrade().and_then(|database| database.lock().ok()?.take());
    tokio::task::spawn_blocking(|| drop(server));
}

fn stop_on_signals(stop: &CancellationToken) -> anyhow::Result<()> {
    for kind in [SignalKind::terminate(), SignalKind::interrupt()] {
        let mut signals = signal(kind).context("signals cannot be received")?;
        let stop = stop.clone();
        tokio::spawn(async move {
            signals.recv().await;
            stop.cancel();
        });
    }
    Ok(())
}

fn stop_with_stdin(stop: &CancellationToken) {
    let stop = stop.clone();
    std::thread::spawn(move || {
        // Only the end of the input matters, not what is read.
        let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
        stop.cancel();
    });
}
