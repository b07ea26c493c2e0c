//! The command line of `chaos`.
//!
//! Data goes to standard output, everything else to standard error. Exit code 0 means a field that ended in good order,
//! or promises that were kept.

mod field_command;
mod suite_command;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, Result, anyhow};
use chaos::judge::{self, Options};
use chaos::ledger;
use chaos::scenario::{self, Checks, Setup};
use chaos::steady::plant::Plant;
use chaos::steady::report::Bounds;
use chaos::{
    archive, billing, city, commands, demo, drain, efficiency, failover, heat, push, read_rates, scale, search, steady,
};
use clap::{Args, Parser, Subcommand};
use serde::Serialize;

#[derive(Debug, Parser)]
#[command(name = "chaos", version, about = "Simulated meters with a ledger of truth, and the judge of promises")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Shows a whole cluster at work on this machine
    Demo(demo::Args),
    #[command(flatten)]
    Tool(Tool),
}

#[derive(Debug, Subcommand)]
enum Tool {
    /// Serves simulated lines until SIGTERM or SIGINT; `chaos field --help` shows a field in words
    #[command(after_long_help = concat!(
        "A field in words, with every word there is (--config FILE):\n\n",
        include_str!("field/config/example.toml")
    ))]
    Field(field_command::FieldArgs),
    #[command(flatten)]
    Suite(suite_command::SuiteCommand),
    /// Compares a ledger with hearth's tables; exit code 1 where a promise was broken
    Judge(JudgeArgs),
    /// Kills nodes of a real cluster and measures how long it is without them; exit code 1 where a run did not finish
    /// in time, or two nodes spoke on one line at once
    Failover(FailoverArgs),
    /// Polls slow lines and measures how much of their time is used, and what dead meters cost the live ones; exit code
    /// 1 where a live meter was late because of them
    Efficiency(EfficiencyArgs),
    /// Has a slow line searched for secondary addresses and measures probes and time; exit code 1 where a meter was not
    /// found, or not once
    Search(SearchArgs),
    /// Sends commands as fast as clients can, and measures the answers a second beside those of etcd
    Commands(CommandsArgs),
    /// Fills the spools of three stopped nodes, starts them and measures rows a second into the database, in turns with the
    /// database's own LOAD DATA of the same rows; exit code 1 where a row was lost, doubled or changed
    Drain(DrainArgs),
    /// Has meters read at a steady rate and measures the time from an answer on the line to its committed row, and what
    /// processors and memory that takes; exit code 1 where a reading was lost, doubled or changed, or a named bound was passed
    Steady(SteadyArgs),
    /// Reads a city with the console open, and kills the leader once; exit code 1 where a slot was missed, or a reading lost, doubled or
    /// changed
    City(Measured<city::Options>),
    /// Lets a cluster grow and shrink while it reads; exit code 1 where a slot was missed, a leader elected, or lines not balanced
    Nodes(Measured<city::growth::Options>),
    /// Posts the encrypted telegrams of very many radio meters, and measures the time to their acknowledgement; exit code 1 where a
    /// reading was lost or changed, or a named bound was passed
    Push(Measured<push::Options>),
    /// Moves a day of readings to the archive; exit code 1 where it takes more than a tenth of its bytes in the database
    Archive(Measured<archive::Options>),
    /// Measures import, memory, rest, a killed leader and a restart with very many silent meters
    Scale(ScaleArgs),
    /// Measures the time and the memory of a month's billing run; exit code 1 where its total is wrong, or a named bound was
    /// passed
    Billing(Measured<billing::Options>),
    /// Measures the heat analysis and its pages in a large town, and counts the planted faults that are found; exit code 1
    /// where a named bound was passed
    Heat(Measured<heat::Options>),
    /// Measures read rates and the lists of unread meters in a year's ledger; exit code 1 where a named bound was passed
    ReadRates(Measured<read_rates::Options>),
    /// Plays named faults on a real cluster and checks what has to hold; exit code 1 where something did not
    #[command(subcommand)]
    Scenario(ScenarioCommand),
    /// The meters of `steady`, in a process of their own
    #[command(hide = true)]
    SteadyField(SteadyFieldArgs),
}

#[derive(Debug, Args)]
struct JudgeArgs {
    /// The field's directory
    #[arg(long)]
    dir: PathBuf,
    /// Hearth's database: mysql://user:password@host:port/name
    #[arg(long)]
    mysql: String,
    /// The report as JSON
    #[arg(long)]
    json: bool,
    /// How far the wall clocks of nodes and field may differ, ms
    #[arg(long, default_value_t = judge::CLOCK_TOLERANCE_MS)]
    clock_tolerance_ms: i64,
}

#[derive(Debug, Args)]
struct FailoverArgs {
    /// How many kills of the leader, and as many of a follower
    #[arg(long, default_value_t = 20)]
    runs: u32,
    /// How many lines
    #[arg(long, default_value_t = 40)]
    lines: u32,
    /// How many meters in all
    #[arg(long, default_value_t = 800)]
    meters: u32,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct EfficiencyArgs {
    /// The speeds of the lines, bit/s; may be repeated
    #[arg(long = "baud", value_delimiter = ',', default_values_t = [300, 2400, 9600])]
    bauds: Vec<u32>,
    /// Live meters on each line
    #[arg(long, default_value_t = 60)]
    meters: u32,
    /// Slots looked at on the lines with and without dead meters
    #[arg(long, default_value_t = 8)]
    slots: u32,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct CommandsArgs {
    /// How many clients at once, one measurement each
    #[arg(long, value_delimiter = ',', default_values_t = [1, 64, 256])]
    clients: Vec<usize>,
    /// How long one measurement takes
    #[arg(long, default_value_t = 5)]
    seconds: u64,
    /// How often each is made
    #[arg(long, default_value_t = 3)]
    rounds: usize,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct SearchArgs {
    /// The speed of the line, bit/s
    #[arg(long, default_value_t = 2400)]
    baud: u32,
    /// Meters on it
    #[arg(long, default_value_t = 250)]
    meters: u32,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct DrainArgs {
    /// Rows of one round
    #[arg(long, default_value_t = 300_000)]
    rows: u64,
    /// Meters they are of: a multiple of three, so that each node has as many
    #[arg(long, default_value_t = 12_000)]
    meters: u64,
    /// Rounds, each with a drain and two LOAD DATA: of rows in the order of the spools, and sorted by the key
    #[arg(long, default_value_t = 3)]
    rounds: u32,
    /// Rounds that do not empty the table, and no LOAD DATA: the first and the last part of a growing table are compared
    #[arg(long)]
    grow: bool,
    /// Compare with a drain without the feed, in place of LOAD DATA
    #[arg(long, conflicts_with = "grow")]
    without_feed: bool,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 1024)]
    pool_mib: u32,
    /// Settings of `[mysql]` on every node, in place of the defaults: `connections = 1`; may be repeated
    #[arg(long = "set", value_name = "KEY = VALUE")]
    settings: Vec<String>,
    /// A server to measure instead of a private MariaDB: mysql://user:password@host:port; its database `hearth_bench` is
    /// made, and dropped
    #[arg(long)]
    mysql: Option<String>,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct SteadyArgs {
    #[command(flatten)]
    plant: Plant,
    /// How long it is measured, s
    #[arg(long, default_value_t = 600)]
    seconds: u64,
    /// How long the load runs before that, s
    #[arg(long, default_value_t = 30)]
    warm_up: u64,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 1024)]
    pool_mib: u32,
    /// Let a source of radio meters send as much as the nodes take; its rows count as foreign
    #[arg(long)]
    flood: bool,
    #[command(flatten)]
    bounds: Bounds,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Args)]
struct SteadyFieldArgs {
    #[command(flatten)]
    plant: Plant,
    /// The seed of all physics
    #[arg(long)]
    seed: u64,
    /// Which part of its lines
    #[arg(long, default_value_t = 0)]
    part: u32,
    /// Where the notes of answers go
    #[arg(long)]
    dir: PathBuf,
}

#[derive(Debug, Args)]
struct ScaleArgs {
    /// How many meters, on a tenth as many lines; one cluster for each number
    #[arg(long, value_delimiter = ',', default_values_t = [1_000, 10_000, 100_000, 1_000_000])]
    meters: Vec<u32>,
    #[command(flatten)]
    bench: BenchArgs,
}

/// A measurement whose module has its own options.
#[derive(Debug, Args)]
#[group(skip)]
struct Measured<O: Args> {
    #[command(flatten)]
    options: O,
    #[command(flatten)]
    bench: BenchArgs,
}

#[derive(Debug, Subcommand)]
enum ScenarioCommand {
    /// Lists all scenarios, each with what has to hold
    List,
    /// Plays scenarios, one after another
    Run(ScenarioArgs),
}

#[derive(Debug, Args)]
struct ScenarioArgs {
    /// Which ones; see `chaos scenario list`
    #[arg(required_unless_present = "all")]
    names: Vec<String>,
    /// All of them
    #[arg(long, conflicts_with = "names")]
    all: bool,
    #[command(flatten)]
    bench: BenchArgs,
}

/// What every measurement takes.
#[derive(Debug, Args)]
struct BenchArgs {
    /// The `hearth` program; else the one beside this program
    #[arg(long, env = "HEARTH_BIN")]
    hearth: Option<PathBuf>,
    /// The seed of physics and of random choices
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Keep the nodes' files, their logs and the ledger here; else they are gone with a good end
    #[arg(long)]
    dir: Option<PathBuf>,
    /// The report as JSON
    #[arg(long)]
    json: bool,
}

fn main() -> ExitCode {
    match Cli::parse().command {
        Command::Demo(args) => show_demo(args),
        Command::Tool(tool) => run_tool(tool),
    }
}

/// The demo is known as `hearth demo`: it has the words and the exit codes of that program.
fn show_demo(args: demo::Args) -> ExitCode {
    let shown = demo::run(args);
    if let Err(error) = &shown {
        eprintln!("hearth: {error:#}");
    }
    if shown.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

#[tokio::main]
async fn run_tool(tool: Tool) -> ExitCode {
    let done = match tool {
        Tool::Field(args) => field_command::serve(args).await,
        Tool::Suite(command) => suite_command::run(command).await,
        Tool::Judge(args) => judge(args).await,
        Tool::Failover(args) => failover(args).await,
        Tool::Efficiency(args) => efficiency(args).await,
        Tool::Search(args) => search(args).await,
        Tool::Commands(args) => measure_commands(args).await,
        Tool::Drain(args) => drain(args).await,
        Tool::Steady(args) => steady(args).await,
        Tool::City(args) => city(args).await,
        Tool::Nodes(args) => nodes(args).await,
        Tool::Push(args) => push(args).await,
        Tool::Archive(args) => archive(args).await,
        Tool::Scale(args) => scale(args).await,
        Tool::Billing(args) => billing(args).await,
        Tool::Heat(args) => heat(args).await,
        Tool::ReadRates(args) => read_rates(args).await,
        Tool::Scenario(ScenarioCommand::List) => list_scenarios(),
        Tool::Scenario(ScenarioCommand::Run(args)) => run_scenarios(args).await,
        Tool::SteadyField(args) => steady_field(args).await,
    };
    done.unwrap_or_else(|error| {
        eprintln!("chaos: {error:#}");
        ExitCode::from(2)
    })
}

async fn judge(args: JudgeArgs) -> Result<ExitCode> {
    let events = ledger::read(&args.dir.join(ledger::FILE_NAME))?;
    let tables = judge::database::read(&args.mysql).await?;
    let options = Options { clock_tolerance_ms: args.clock_tolerance_ms };
    let report = judge::judge(&events, &tables, options);
    let text = if args.json { serde_json::to_string(&report)? + "\n" } else { report.table() };
    std::io::stdout().write_all(text.as_bytes()).context("standard output")?;
    Ok(if report.is_kept() { ExitCode::SUCCESS } else { ExitCode::from(1) })
}

async fn failover(args: FailoverArgs) -> Result<ExitCode> {
    let FailoverArgs { runs, lines, meters, bench } = args;
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let options = failover::Options { hearth, runs, lines, meters, seed }.checked()?;
    bench.measure(async |dir| failover::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn efficiency(args: EfficiencyArgs) -> Result<ExitCode> {
    let EfficiencyArgs { bauds, meters, slots, bench } = args;
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let options = efficiency::Options { hearth, bauds, meters, slots, seed }.checked()?;
    bench.measure(async |dir| efficiency::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn measure_commands(args: CommandsArgs) -> Result<ExitCode> {
    let CommandsArgs { clients, seconds, rounds, bench } = args;
    let options = commands::Options { hearth: bench.hearth()?, clients, seconds, rounds };
    bench.measure(async |dir| commands::run(&options, dir).await, |rates| (true, commands::table(rates))).await
}

async fn search(args: SearchArgs) -> Result<ExitCode> {
    let SearchArgs { baud, meters, bench } = args;
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let options = search::Options { hearth, baud, meters, seed }.checked()?;
    bench.measure(async |dir| search::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn drain(args: DrainArgs) -> Result<ExitCode> {
    let DrainArgs { rows, meters, rounds, grow, without_feed, pool_mib, settings, mysql, bench } = args;
    let hearth = bench.hearth()?;
    let options =
        drain::Options { hearth, rows, meters, rounds, grow, without_feed, pool_mib, settings, mysql }.checked()?;
    bench.measure(async |dir| drain::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn steady(args: SteadyArgs) -> Result<ExitCode> {
    let SteadyArgs { plant, seconds, warm_up, pool_mib, flood, bounds, bench } = args;
    let (hearth, plant) = (bench.hearth()?, Plant { seed: bench.seed, ..plant });
    let options = steady::Options { hearth, plant, seconds, warm_up, pool_mib, flood, bounds }.checked()?;
    bench.measure(async |dir| steady::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn scale(args: ScaleArgs) -> Result<ExitCode> {
    let ScaleArgs { meters, bench } = args;
    let options = scale::Options { hearth: bench.hearth()?, meters }.checked()?;
    bench.measure(async |dir| scale::run(&options, dir).await, |report| (report.is_kept(), report.table())).await
}

async fn billing(Measured { options, bench }: Measured<billing::Options>) -> Result<ExitCode> {
    let hearth = bench.hearth()?;
    let run = async |dir: &Path| billing::run(&hearth, &options, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn city(Measured { options, bench }: Measured<city::Options>) -> Result<ExitCode> {
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| city::run(&hearth, &options, seed, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn nodes(Measured { options, bench }: Measured<city::growth::Options>) -> Result<ExitCode> {
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| city::growth::run(&hearth, &options, seed, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn push(Measured { options, bench }: Measured<push::Options>) -> Result<ExitCode> {
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| push::run(&hearth, &options, seed, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn archive(Measured { options, bench }: Measured<archive::Options>) -> Result<ExitCode> {
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| archive::run(&hearth, &options, seed, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn heat(Measured { options, bench }: Measured<heat::Options>) -> Result<ExitCode> {
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| heat::run(&hearth, &options, seed, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

async fn read_rates(Measured { options, bench }: Measured<read_rates::Options>) -> Result<ExitCode> {
    let hearth = bench.hearth()?;
    let run = async |dir: &Path| read_rates::run(&hearth, &options, dir).await;
    bench.measure(run, |report| (report.is_kept(), report.table())).await
}

fn list_scenarios() -> Result<ExitCode> {
    let text: String = scenario::ALL.iter().map(|one| format!("{}\n    {}\n", one.name, one.claim)).collect();
    std::io::stdout().write_all(text.as_bytes()).context("standard output")?;
    Ok(ExitCode::SUCCESS)
}

async fn run_scenarios(args: ScenarioArgs) -> Result<ExitCode> {
    let ScenarioArgs { names, all, bench } = args;
    let found: Result<Vec<_>> = names.iter().map(|name| scenario::find(name)).collect();
    let chosen = if all { scenario::ALL.iter().collect() } else { found? };
    let (hearth, seed) = (bench.hearth()?, bench.seed);
    let run = async |dir: &Path| {
        let mut played = Vec::new();
        for scenario in chosen {
            eprintln!("{}: {}", scenario.name, scenario.claim);
            let dir = dir.join(scenario.name);
            std::fs::create_dir_all(&dir).with_context(|| format!("{}", dir.display()))?;
            played.push(scenario.play(&Setup::new(&hearth, &dir, seed)?).await);
        }
        Ok(played)
    };
    bench.measure(run, |played| (played.iter().all(Checks::all_held), played.iter().map(Checks::table).collect())).await
}

async fn steady_field(args: SteadyFieldArgs) -> Result<ExitCode> {
    let SteadyFieldArgs { plant, seed, part, dir } = args;
    let plant = Plant { seed, ..plant };
    plant.check()?;
    let served = tokio::task::spawn_blocking(move || steady::field::serve(&plant, part, &dir)).await;
    served.context("the field")?.map(|()| ExitCode::SUCCESS)
}

impl BenchArgs {
    fn hearth(&self) -> Result<PathBuf> {
        self.hearth.clone().map_or_else(chaos::hearth_beside, Ok)
    }

    /// Measures in a directory of its own, which is kept where the end was not good, and prints the report.
    async fn measure<R: Serialize>(
        self,
        run: impl AsyncFnOnce(&Path) -> Result<R>,
        judged: impl Fn(&R) -> (bool, String),
    ) -> Result<ExitCode> {
        let mut scratch = tempfile::Builder::new().prefix("chaos-").tempdir().context("a scratch directory")?;
        let dir = self.dir.unwrap_or_else(|| scratch.path().to_owned());
        let measured = tokio::select! {
            measured = run(&dir) => measured,
            stopped = tokio::signal::ctrl_c() => Err(stopped.map_or_else(Into::into, |()| anyhow!("interrupted"))),
        };
        let is_kept = measured.as_ref().is_ok_and(|report| judged(report).0);
        if !is_kept {
            eprintln!("chaos: logs and ledger stay in {}", dir.display());
            scratch.disable_cleanup(dir == scratch.path());
        }
        let report = measured?;
        let text = if self.json { serde_json::to_string(&report)? + "\n" } else { judged(&report).1 };
        std::io::stdout().write_all(text.as_bytes()).context("standard output")?;
        Ok(if is_kept { ExitCode::SUCCESS } else { ExitCode::from(1) })
    }
}
