//! `chaos field`: serves simulated lines until it is told to stop.

use std::io::Write;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use chaos::field::Field;
use chaos::field::config::Config;
use chaos::field::generate::{self, Numbers};
use clap::Args;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// How often a running field makes sure that its ledger still can be written.
const CHECK_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug, Args)]
pub struct FieldArgs {
    /// The field in words (TOML); instead of the numbers below
    #[arg(long, conflicts_with_all = ["dir", "lines", "meters", "serial", "dialin", "call", "silent", "seed", "baud", "interval_s"])]
    config: Option<PathBuf>,
    /// Where lines.csv, meters.csv, ledger.jsonl and the ttyN links appear
    #[arg(long, required_unless_present = "config")]
    dir: Option<PathBuf>,
    /// How many lines
    #[arg(long, default_value_t = 40)]
    lines: u32,
    /// How many meters in all
    #[arg(long, default_value_t = 800)]
    meters: u32,
    /// How many of the lines are pseudo-terminals; the others are TCP gateways
    #[arg(long, default_value_t = 0)]
    serial: u32,
    /// How many of the lines, the last ones, are behind units that call the addresses of --call
    #[arg(long, default_value_t = 0, requires = "call")]
    dialin: u32,
    /// An address that units call, one after another
    #[arg(long, value_name = "ADDRESS:PORT")]
    call: Vec<std::net::SocketAddr>,
    /// How many meters never answer
    #[arg(long, default_value_t = 0)]
    silent: u32,
    /// The seed of all physics
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Line speed, bit/s
    #[arg(long, default_value_t = 9600)]
    baud: u32,
    /// Seconds between the slots of each meter
    #[arg(long, default_value_t = 10)]
    interval_s: u32,
}

pub async fn serve(args: FieldArgs) -> Result<ExitCode> {
    let config = match &args.config {
        Some(path) => Config::load(path)?,
        None => generate::config(&numbers(&args)?)?,
    };
    let signals = Signals { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? };
    let field = Field::open(&config).await?;
    announce(&field)?;
    let outcome = stopped(&field, signals).await;
    field.close().await?;
    outcome.map(|()| ExitCode::SUCCESS)
}

fn numbers(args: &FieldArgs) -> Result<Numbers> {
    let FieldArgs { lines, meters, serial, dialin, silent, seed, baud, interval_s, .. } = *args;
    ensure!(serial <= lines, "--serial {serial} is more than --lines {lines}");
    ensure!(
        dialin <= lines - serial,
        "--dialin {dialin} is more than what --serial {serial} leaves of --lines {lines}"
    );
    ensure!(silent <= meters, "--silent {silent} is more than --meters {meters}");
    let dir = args.dir.clone().context("--dir is needed")?;
    let call = args.call.clone();
    Ok(Numbers { dir, lines, meters, serial, dialin, call, silent, baud, interval_s, seed })
}

fn announce(field: &Field) -> Result<()> {
    let mut out = std::io::stdout();
    writeln!(out, "ready {}", field.dir().display()).and_then(|()| out.flush()).context("standard output")
}

/// Taken before the field says that it is ready: whoever waits for that may send one at once.
struct Signals {
    terminate: Signal,
    interrupt: Signal,
}

async fn stopped(field: &Field, mut signals: Signals) -> Result<()> {
    let mut check = tokio::time::interval(CHECK_EVERY);
    loop {
        tokio::select! {
            _ = signals.terminate.recv() => return Ok(()),
            _ = signals.interrupt.recv() => return Ok(()),
            _ = check.tick() => field.check()?,
        }
    }
}
