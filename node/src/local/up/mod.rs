//! `hearth up`: everything from an empty folder to a console that can be used.
//!
//! ```text
//!   prepare: hearth.toml, a cluster of one --> the built-in database and the node, as `hearth serve` runs them
//!                                                 +--> welcome: time zone, login, link
//! ```
//!
//! Each step looks at what exists, so a start that was interrupted goes on where it stopped.

mod prepare;
mod welcome;
mod zone;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, bail};
use base::config::Config;
use client::failure::Failure;
use prepare::Prepared;
pub(super) use prepare::first_settings;
use welcome::Link;

use super::{builtin, serve};
use crate::log_filter;

/// The configuration file that the package's unit names.
const SERVICE_CONFIG: &str = "/etc/hearth/hearth.toml";
/// For a node that another process runs to answer.
const ANSWER_LIMIT: Duration = Duration::from_secs(120);

/// Run hearth in this folder with a database of its own, and print a link to the console
///
/// The first start writes hearth.toml, and creates a cluster of one node in hearth-data, with a built-in database (the machine's
/// MariaDB) and the machine's time zone. Later starts continue with them. It runs until Ctrl-C or SIGTERM.
///
/// The link works once, for ten minutes, and lets you choose the password of admin. A start prints one while admin has no password. If
/// the node runs already, the command only prints a new link: use that when the password is forgotten.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file of the node; it is written if it does not exist
    #[arg(long, value_name = "FILE", default_value = "hearth.toml", conflicts_with = "service")]
    config: PathBuf,
    /// The address of the console and the API, for the configuration file; port 0 is any free one. By default 127.0.0.1:7400 or the
    /// next free port, which only this machine reaches
    #[arg(long, value_name = "IP:PORT")]
    listen: Option<SocketAddr>,
    /// Run it as the Debian package's systemd service, now and after every boot, with /etc/hearth/hearth.toml. Requires root
    #[arg(long)]
    service: bool,
    /// Stop when standard input is closed: for programs that start nodes, and end without stopping them
    #[arg(long, hide = true)]
    stop_with_stdin: bool,
}

pub fn run(args: &Args) -> Result<(), Failure> {
    if args.service {
        let config = start_service(args.listen)?;
        return welcome_to_running(&config, "The service hearth runs, and starts with this machine.");
    }
    refuse_other_owner(&args.config)?;
    match prepare::run(&args.config, args.listen, builtin::refuse_other_owner)? {
        Prepared::Running(config) => welcome_to_running(&config, "This node runs already."),
        Prepared::Stopped(config, _lock) => {
            serve::start_log(log_filter::QUIET);
            let settings = config.clone();
            serve::run_node(config, args.stop_with_stdin, async move {
                if let Err(error) =
                    welcome::run(&settings, "Hearth runs until you press Ctrl-C.", Link::UnlessPassword).await
                {
                    tracing::error!("the node runs, but there is no link to its console: {error}");
                }
            })
        }
    }
}

/// A file of root's that all may read is common. One that root finds among a user's files, or a user cannot read, is another's plant.
fn refuse_other_owner(file: &Path) -> anyhow::Result<()> {
    let is_root = rustix::process::geteuid().is_root();
    if is_root || std::fs::File::open(file).is_err() { builtin::refuse_other_owner(file) } else { Ok(()) }
}

fn welcome_to_running(config: &Config, state: &str) -> Result<(), Failure> {
    client::with_runtime(async {
        tokio::time::timeout(ANSWER_LIMIT, welcome::run(config, state, Link::Always)).await.unwrap_or_else(|_| {
            let (address, limit) = (config.local_address(), ANSWER_LIMIT.as_secs());
            Err(Failure::Unreachable(format!("the node at {address} does not answer within {limit} s: see its log")))
        })
    })
}

fn start_service(listen: Option<SocketAddr>) -> anyhow::Result<Config> {
    let file = Path::new(SERVICE_CONFIG);
    if !rustix::process::geteuid().is_root() {
        bail!("--service requires root: use `sudo hearth up --service`");
    }
    if !file.exists() || !Path::new("/run/systemd/system").exists() {
        bail!(
            "--service requires systemd, and the Debian package with its {SERVICE_CONFIG}: install that, or leave the option out"
        );
    }
    let config = match prepare::run(file, listen, |_| Ok(()))? {
        Prepared::Running(config) => config,
        Prepared::Stopped(config, _lock) => {
            crate::local::ownership::hand_over(&config.node.data_dir)?;
            config
        }
    };
    eprintln!("starting the service");
    let status = Command::new("systemctl").args(["enable", "--now", "--quiet", "hearth.service"]).status();
    if !status.context("systemctl")?.success() {
        bail!("the service does not start: see `journalctl --unit hearth`");
    }
    Ok(config)
}
