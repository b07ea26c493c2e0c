//! The command line of the chaos suite.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use chaos::suite::fault::Fault;
use chaos::suite::generate::{generate, generate_all, generate_upgrade};
use chaos::suite::reduce::reduce;
use chaos::suite::report::Summary;
use chaos::suite::schedule::{NODES, Schedule};
use chaos::suite::{self, Programs, REPORT, Runner, bugs};
use clap::{Args, Subcommand};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;

#[derive(Debug, Subcommand)]
pub enum SuiteCommand {
    /// Injects random faults into a real cluster and checks every promise; exit code 1 where one was broken
    Run(RunArgs),
    /// Plays the schedule of an earlier run again, or one that was written by hand
    Replay {
        /// The file, such as schedule.toml of a run
        schedule: PathBuf,
        #[command(flatten)]
        common: Common,
    },
    /// Takes steps out of a failing schedule for as long as the same promise is broken, and prints what is left
    Reduce {
        /// The file, such as schedule.toml of a run
        schedule: PathBuf,
        /// How often a schedule is played before it counts as harmless
        #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u8).range(1..))]
        tries: u8,
        #[command(flatten)]
        common: Common,
    },
    /// Checks the history of an earlier run again, and rewrites its report
    Check {
        /// The directory of the run
        dir: PathBuf,
        #[command(flatten)]
        output: Output,
    },
    /// Plants bugs into hearth, and measures how soon the suite finds each; exit code 1 where it does not
    Bugs {
        /// Which ones; all if none is named
        names: Vec<String>,
        /// The first seed of each search
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Searches at once
        #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u8).range(1..))]
        jobs: u8,
        #[command(flatten)]
        common: Common,
    },
    /// The process that plays a schedule
    #[command(hide = true)]
    Play { dir: PathBuf, hearth: PathBuf, released: Option<PathBuf> },
}

#[derive(Debug, Args)]
pub struct RunArgs {
    /// The same seed, with the same nodes and faults, gives the same schedule
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// For about how long faults are injected
    #[arg(long, default_value_t = 5.0)]
    minutes: f64,
    /// How many nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(i64::from(*NODES.start())..=i64::from(*NODES.end())))]
    nodes: u8,
    /// The faults to draw from, separated by commas; else all, which with --released strike a rolling upgrade
    #[arg(long, value_delimiter = ',', value_name = "FAULTS")]
    faults: Vec<Fault>,
    /// Only print the schedule
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Args)]
pub struct Common {
    /// The `hearth` program; else the one beside this program
    #[arg(long, env = "HEARTH_BIN")]
    hearth: Option<PathBuf>,
    /// The `hearth` program of the last release, for mixed versions
    #[arg(long, value_name = "HEARTH")]
    released: Option<PathBuf>,
    /// An empty directory for the report, the schedule and the logs; else a new temporary one, which stays
    #[arg(long)]
    dir: Option<PathBuf>,
    /// Make no namespaces, even as root: only the faults that need no root are injected
    #[arg(long)]
    loopback: bool,
    #[command(flatten)]
    output: Output,
}

#[derive(Debug, Args)]
pub struct Output {
    /// A promise that misses a limit on time, as on a slow machine, is "not judged" instead of broken
    #[arg(long)]
    safety_only: bool,
    /// The result as JSON
    #[arg(long)]
    json: bool,
}

/// An interrupt drops the run, which ends its processes.
pub async fn run(command: SuiteCommand) -> Result<ExitCode> {
    tokio::select! {
        done = dispatch(command) => done,
        _ = tokio::signal::ctrl_c() => Err(anyhow!("interrupted")),
    }
}

async fn dispatch(command: SuiteCommand) -> Result<ExitCode> {
    match command {
        SuiteCommand::Run(args) if args.dry_run => print(&args.schedule()?.to_string(), true),
        SuiteCommand::Run(args) => args.common.play(&args.schedule()?).await,
        SuiteCommand::Replay { schedule, common } => common.play(&Schedule::load(&schedule)?).await,
        SuiteCommand::Reduce { schedule, tries, common } => common.reduce(Schedule::load(&schedule)?, tries).await,
        SuiteCommand::Check { dir, output } => output.summary(&suite::judge(&dir, output.safety_only)?, &dir),
        SuiteCommand::Bugs { names, seed, jobs, common } => common.search(&names, seed, jobs).await,
        SuiteCommand::Play { dir, hearth, released } => {
            suite::play(&dir, &Programs { hearth, released }).await.map(|()| ExitCode::SUCCESS)
        }
    }
}

impl RunArgs {
    fn schedule(&self) -> Result<Schedule> {
        let minutes = self.minutes;
        ensure!(
            minutes > 0.0 && minutes <= 180.0,
            "--minutes {minutes}: use more than 0 and at most 180; for a longer test, run more seeds"
        );
        let (seed, length, nodes) = (self.seed, Duration::from_secs_f64(minutes * 60.0), self.nodes);
        Ok(match (self.faults.as_slice(), &self.common.released) {
            ([], Some(_)) => generate_upgrade(seed, length, nodes),
            ([], None) => generate_all(seed, length, nodes),
            (named, _) => generate(seed, length, nodes, named),
        })
    }
}

impl Common {
    /// And the directory.
    fn runner(&self) -> Result<(Runner, PathBuf)> {
        let program = |path: &Path, flag: &str| {
            path.canonicalize()
                .with_context(|| format!("hearth binary {}: build it, or name it by {flag}", path.display()))
        };
        let hearth = program(&self.hearth.clone().map_or_else(chaos::hearth_beside, Ok)?, "--hearth")?;
        let released = self.released.as_deref().map(|path| program(path, "--released")).transpose()?;
        let temporary =
            || Ok(tempfile::Builder::new().prefix("chaos-").tempdir().context("a temporary directory")?.keep());
        let dir: Result<_> = self.dir.clone().map_or_else(temporary, Ok);
        let programs = Programs { hearth, released };
        Ok((
            Runner {
                programs,
                is_on_loopback: self.loopback,
                is_safety_only: self.output.safety_only,
                env: Vec::new(),
            },
            dir?,
        ))
    }

    async fn play(&self, schedule: &Schedule) -> Result<ExitCode> {
        let (runner, dir) = self.runner()?;
        self.output.summary(&runner.run(schedule, &dir).await?, &dir)
    }

    async fn reduce(&self, schedule: Schedule, tries: u8) -> Result<ExitCode> {
        let (runner, dir) = self.runner()?;
        let (mut runs, mut promise) = (0, None);
        let mut fails = async |tried: &Schedule| {
            // Some steps cannot be played without the finish-upgrade before them.
            if tried.check().is_err() {
                return Ok(false);
            }
            for _ in 0..tries {
                runs += 1;
                let summary = runner.run(tried, &dir.join(runs.to_string())).await?;
                let mut broken = summary.broken().map(|verdict| verdict.promise.name);
                let again = broken.find(|name| promise.is_none_or(|first| first == *name));
                eprintln!(
                    "run {runs}, {} steps: {} is broken",
                    tried.steps().count(),
                    again.unwrap_or("nothing of interest")
                );
                if again.is_some() {
                    promise = again;
                    return Ok(true);
                }
            }
            Ok(false)
        };
        ensure!(fails(&schedule).await?, "the schedule broke no promise in {tries} runs: raise --tries");
        let reduced = reduce(schedule, fails).await?;
        reduced.save(&dir.join("reduced.toml"))?;
        eprintln!("chaos: the reduced schedule is {}", dir.join("reduced.toml").display());
        self.output.print(&reduced, &reduced.to_string(), true)
    }

    async fn search(&self, names: &[String], seed: u64, jobs: u8) -> Result<ExitCode> {
        let named: Vec<_> = names.iter().map(|name| bugs::named(name)).collect::<Result<_>>()?;
        let chosen = if named.is_empty() { bugs::BUGS.to_vec() } else { named };
        let (runner, dir) = self.runner()?;
        let runner = bugs::with_planted_program(runner)?;
        let searches = stream::iter(chosen).map(|bug| bugs::search(&runner, bug, seed, &dir));
        let mut searches: Vec<_> = searches.buffer_unordered(jobs.into()).try_collect().await?;
        searches.sort_by_key(|search| bugs::BUGS.iter().position(|bug| bug.name == search.bug.name));
        eprintln!("chaos: the reports are in {}", dir.display());
        self.output.print(&searches, &bugs::table(&searches), searches.iter().all(|search| search.found.is_some()))
    }
}

impl Output {
    fn summary(&self, summary: &Summary, dir: &Path) -> Result<ExitCode> {
        eprintln!("chaos: the report is {}", dir.join(REPORT).display());
        self.print(summary, &summary.table(), summary.broken().next().is_none())
    }

    fn print(&self, result: &impl Serialize, table: &str, is_good: bool) -> Result<ExitCode> {
        if self.json { print(&(serde_json::to_string(result)? + "\n"), is_good) } else { print(table, is_good) }
    }
}

fn print(text: &str, is_good: bool) -> Result<ExitCode> {
    std::io::stdout().write_all(text.as_bytes()).context("standard output")?;
    Ok(if is_good { ExitCode::SUCCESS } else { ExitCode::from(1) })
}
