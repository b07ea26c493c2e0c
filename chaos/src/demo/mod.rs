//! `hearth demo`: a whole cluster on one machine, with simulated meters and a judge. `hearth` replaces itself by this program
//! for it.
//!
//! ```text
//!   chaos demo --+-- field               a town of 40 lines and 800 meters, a ledger of what they really said
//!                +-- gateways            its radio district, and a record of what that sent
//!                +-- controllers         a PLC in each station
//!                +-- mariadbd            private, on a free port
//!                +-- hearth serve x 3    own directories, own addresses
//!                +-- screen | script     the same operations either way
//!                +-- judge               the ledger against the tables --> exit code
//! ```
//!
//! Everything it starts it also ends, on every way out.

mod client;
mod controllers;
mod directory;
mod ending;
mod events;
mod gateways;
mod keyboard;
mod operations;
mod past;
mod schedules;
mod screen;
mod script;
mod signals;
mod spare;
mod supply;
mod valves;
mod view;

use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail, ensure};

use crate::field::generate::Numbers;
use crate::judge::Report;
use crate::town::Climate;
use directory::Directory;
use events::{EventLog, print_line};
use operations::{Demo, Plan};
use script::ScriptLine;
use signals::StopSignals;

const LINES_PER_RADIO_BUILDING: u32 = 10;

/// A whole cluster on this machine, with simulated meters, to look at and to break
#[derive(Debug, Clone, clap::Args)]
#[command(after_help = script::HELP)]
pub struct Args {
    /// The town of the tutorials: one node, 32 wired meters, two radio buildings and a year of readings, for two hours in /tmp/town
    #[arg(long, conflicts_with = "script")]
    tutorial: bool,
    /// Play these steps instead of showing the live screen
    #[arg(long, value_name = "FILE")]
    script: Option<PathBuf>,
    /// Let it run this long (30s, 5m) instead of showing the live screen
    #[arg(long, value_name = "DURATION", value_parser = script::parse_duration, conflicts_with = "script", default_value_if("tutorial", "true", "2h"))]
    exit_after: Option<Duration>,
    /// Keep all data in this directory, which must be empty or absent
    #[arg(long, value_name = "DIR", default_value_if("tutorial", "true", "/tmp/town"))]
    keep: Option<PathBuf>,
    /// Nodes at the beginning
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=20), default_value_if("tutorial", "true", "1"))]
    nodes: u8,
    /// Simulated lines
    #[arg(long, default_value_t = 40, value_parser = clap::value_parser!(u32).range(1..), default_value_if("tutorial", "true", "4"))]
    lines: u32,
    /// Simulated meters on all lines together
    #[arg(long, default_value_t = 800, value_parser = clap::value_parser!(u32).range(1..), default_value_if("tutorial", "true", "32"))]
    meters: u32,
    /// How many of the lines are serial ports (pseudo-terminals); the others are TCP gateways
    #[arg(long, default_value_t = 10, default_value_if("tutorial", "true", "0"))]
    serial: u32,
    /// How many of the others, at most, are behind DTUs that connect to the nodes
    #[arg(long, default_value_t = 4, default_value_if("tutorial", "true", "0"))]
    dialin: u32,
    /// Further buildings whose meters, allocators and room sensors send by radio; else one for each 10 lines
    #[arg(long, value_parser = clap::value_parser!(u32).range(..=1_000), default_value_if("tutorial", "true", "2"))]
    radio_buildings: Option<u32>,
    /// How many stations have a controller; else all
    #[arg(long, default_value_if("tutorial", "true", "0"))]
    controllers: Option<usize>,
    /// Seconds from reading to reading of one meter
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..))]
    interval_s: u32,
    /// Days of readings before today; 0 also leaves out households, weather and the tariff
    #[arg(long, default_value_t = 62, value_parser = clap::value_parser!(u32).range(..=365), default_value_if("tutorial", "true", "365"))]
    history_days: u32,
    /// The town's weather over the year
    #[arg(long, value_enum, default_value_t = Climate::Seasons)]
    climate: Climate,
    /// More settings for every node, as in its configuration
    #[arg(long, value_name = "FILE")]
    settings: Option<PathBuf>,
    /// Random seed of the simulation
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// The `hearth` program; else the one beside this program
    #[arg(long, env = "HEARTH_BIN", hide = true)]
    hearth: Option<PathBuf>,
}

/// What happens between beginning and end.
#[derive(Debug)]
enum Mode {
    Screen,
    Script(Vec<ScriptLine>),
    /// Nothing, until a signal comes or this much time has passed.
    Watch(Option<Duration>),
}

/// Runs the demo; an error where anything is not as promised. To be called from the program's main thread, outside any
/// runtime: the kernel ties the lives of the processes it starts to that thread.
pub fn run(args: Args) -> Result<()> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().context("the runtime")?;
    let done = tokio::task::LocalSet::new().block_on(&runtime, demo(args));
    // After a second signal nobody waits for the judge.
    runtime.shutdown_background();
    done
}

async fn demo(args: Args) -> Result<()> {
    let plan = plan(&args)?;
    let directory = Directory::make(args.keep.as_deref())?;
    let mode = mode(args)?;
    let mut signals = StopSignals::new()?;
    let events = EventLog::new();
    let demo = tokio::select! {
        opened = Demo::open(&plan, directory, events.clone()) => opened?,
        () = signals.received() => bail!("interrupted before everything had started; nothing is left running"),
    };
    let (demo, played) = play(mode, demo, &events, &mut signals).await?;
    if let Err(error) = &played {
        events.add(format!("FAILED: {error:#}"));
    }
    let (report, failures) = tokio::select! {
        ended = demo.close() => ended?,
        () = signals.received() => bail!("interrupted while ending: everything left was killed, nothing was judged"),
    };
    ending::summary(&report).iter().for_each(|line| print_line(line));
    verdict(&report, played, &failures)
}

/// The first thing that went wrong is the error.
fn verdict(report: &Report, played: Result<()>, failures: &[String]) -> Result<()> {
    played?;
    if let Some(text) = failures.first() {
        bail!("{text}");
    }
    let is_kept = ending::is_as_promised(report);
    ensure!(is_kept, "the demo is not as promised: see the findings above; --keep DIR keeps the data");
    Ok(())
}

fn mode(args: Args) -> Result<Mode> {
    if let Some(file) = args.script {
        let text = std::fs::read_to_string(&file).with_context(|| format!("script {}", file.display()))?;
        return Ok(Mode::Script(script::parse(&text)?));
    }
    let on_terminal = std::io::stdout().is_terminal() && std::io::stdin().is_terminal();
    Ok(match args.exit_after {
        None if on_terminal => Mode::Screen,
        exit_after => Mode::Watch(exit_after),
    })
}

fn plan(args: &Args) -> Result<Plan> {
    let Args { nodes, lines, meters, serial, dialin, interval_s, seed, .. } = *args;
    ensure!(serial <= lines, "--serial {serial} is more than --lines {lines}");
    let hearth = args.hearth.clone().map_or_else(crate::hearth_beside, Ok)?;
    ensure!(hearth.is_file(), "hearth program {}: no such file: build it, or name it in HEARTH_BIN", hearth.display());
    let dialin = dialin.min(lines - serial);
    let (dir, call, silent, baud) = (PathBuf::new(), Vec::new(), 0, 9600);
    let field = Numbers { dir, lines, meters, serial, dialin, call, silent, baud, interval_s, seed };
    let read = |file: &PathBuf| std::fs::read_to_string(file).with_context(|| format!("settings {}", file.display()));
    let settings = args.settings.as_ref().map(read).transpose()?.unwrap_or_default();
    let radio_buildings = args.radio_buildings.unwrap_or(lines / LINES_PER_RADIO_BUILDING) as usize;
    Ok(Plan {
        hearth,
        nodes,
        field,
        radio_buildings,
        controllers: args.controllers.unwrap_or(usize::MAX),
        climate: args.climate,
        history_days: args.history_days,
        settings,
    })
}

/// Shows the demo, plays the script or waits; the inner result is how that went.
async fn play(mode: Mode, mut demo: Demo, events: &EventLog, signals: &mut StopSignals) -> Result<(Demo, Result<()>)> {
    let played = match mode {
        Mode::Screen => return Ok((keyboard::show(demo, events, signals).await?, Ok(()))),
        Mode::Script(lines) => tokio::select! {
            played = script::play(&mut demo, &lines, events) => played,
            () = signals.received() => Err(anyhow!("interrupted before the script had ended")),
        },
        Mode::Watch(limit) => tokio::select! {
            played = script::watch(&mut demo, limit) => played,
            () = signals.received() => { events.add("asked to end"); Ok(()) }
        },
    };
    Ok((demo, played))
}
