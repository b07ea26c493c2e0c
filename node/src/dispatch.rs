//! Parses the command line and runs the command: one of the crate `cli`, or one of `local`.

use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand};
use cli::failure::Failure;
use cli::output::Out;
use cli::{
    Global, alarm, audit, authority, bom, calendar, command, completion, context, decode, demo, fleet, ledger, line,
    login, meter, node, profile, reading, report, scan, schedule, status, token, top, user, with_runtime, with_session,
};

use crate::local::{backup, bench, config_file, convert, database, doctor, join, recover, serve, setup};
use crate::watch;

const AFTER_HELP: &str = "\
Exit codes:
  0  done
  1  refused or failed; with `hearth status`: there is a critical problem; with --wait: the command did not succeed
  2  the command line is wrong
  3  the cluster cannot be reached or has no leader, or its database cannot be read; nothing was changed
  4  it is not known whether the change was made: look before you try again
  78 `hearth serve`: this node was removed from its cluster, was left out by a recovery, or is a clone

Output:
  Answers go to stdout, everything else to stderr.
  -o table  is for people, and may change with any release; -o wide has more columns.
  -o json   is for programs, and stays as it is. Fields have their names in admin.proto (snake_case), enums are words in lower
            case, times are Unix milliseconds in UTC, bytes are hex digits. A list is an object with one array; a stream has one
            object per line. -o yaml has the same fields.
  -o csv    has the same fields as JSON in columns, and one row for each item (RFC 4180). Values of meters have a column for
            each quantity with its unit, such as energy [J]; labels are one column.";

/// Reads heat meters with a cluster of nodes
#[derive(Debug, Parser)]
#[command(name = "hearth", version = env!("HEARTH_VERSION"), after_long_help = AFTER_HELP, propagate_version = true)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Write or check the configuration file of a node; needs no cluster
    #[command(subcommand)]
    Config(config_file::Command),
    Doctor(doctor::Args),
    /// Create a new cluster, with this machine as its first node
    Init(setup::Init),
    Serve(serve::Args),
    /// Make this machine a node of a cluster that exists
    Join(join::Join),
    Convert(convert::Args),
    /// Log in to a cluster: commands use it from then on
    Login(login::Args),
    /// End a login, and forget the cluster
    Logout,
    /// List the clusters that you use, add one, and choose one
    #[command(subcommand)]
    Context(context::Command),
    /// Say who may use the cluster, what, and where; change your password
    #[command(subcommand)]
    User(user::Command),
    /// Make, list and remove tokens: for programs, and for new nodes
    #[command(subcommand)]
    Token(token::Command),
    Audit(audit::Args),
    /// Create, verify and restore backups of the cluster's state
    #[command(subcommand)]
    Backup(backup::Command),
    Recover(recover::Args),
    /// Show or replace the authority that signs the nodes' certificates
    #[command(subcommand)]
    Authority(authority::Command),
    /// Decide about the database: after a restore, before a large deletion, or to take it over
    #[command(subcommand)]
    Database(database::Command),
    /// Try everything: run a whole cluster with simulated meters on this machine
    Demo(demo::Args),
    /// Show the cluster on one screen: what is wrong, and what to do about it
    Status(status::Args),
    Top(top::Args),
    #[command(hide = true)]
    Picture(top::PictureArgs),
    /// List, drain, resume and remove nodes, hand leadership over; start nodes on the cloud, and stop them
    #[command(subcommand)]
    Node(node::Command),
    /// Let nodes on the cloud come and go by themselves, and show why they do
    #[command(subcommand)]
    Fleet(fleet::Command),
    /// Check the cloud on which nodes are started
    #[command(subcommand)]
    Cloud(fleet::CloudCommand),
    /// Import, export, change, list, show, remove, watch and trace lines (the channels to meters)
    #[command(subcommand)]
    Line(line::Command),
    /// Import, export, change, list, show, remove, enable and disable meters
    #[command(subcommand)]
    Meter(meter::Command),
    /// List what has been wrong for a while, look after it, silence it, and try who is told
    #[command(subcommand, after_long_help = alarm::AFTER_HELP)]
    Alarm(alarm::Command),
    /// Set when meters are read, and show when they are read next
    #[command(subcommand)]
    Schedule(schedule::Command),
    /// Show or set the plant's time zone and heating seasons
    #[command(subcommand)]
    Calendar(calendar::Command),
    /// List, watch and export readings
    #[command(subcommand)]
    Reading(reading::Command),
    /// Show how many due readings came, in groups, and which meters were not read
    #[command(after_long_help = ledger::AFTER_HELP)]
    Ledger(ledger::Args),
    /// Write reports: a bill, or which meters were read and which were not
    #[command(subcommand)]
    Report(report::Command),
    /// Read meters now, move their valves, set their clocks
    #[command(subcommand)]
    Command(command::Command),
    /// Find the meters on a line, and which of them are not registered
    #[command(after_long_help = scan::AFTER_HELP)]
    Scan(scan::Args),
    /// Explain the bytes of a telegram; needs no cluster
    Decode(decode::Args),
    Completions(completion::Completions),
    #[command(hide = true)]
    Man(completion::Man),
    /// Prepare a node for a measurement
    #[command(hide = true)]
    Bench(bench::Args),
    /// List and show the known meter models, and check profiles of your own; needs no cluster
    #[command(subcommand)]
    Profile(profile::Command),
}

pub fn run() -> ExitCode {
    completion::answer_shell(Cli::command);
    let cli = Cli::parse();
    bom::set(cli.global.bom);
    match run_command(cli) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn run_command(cli: Cli) -> Result<(), Failure> {
    match (cli.global.watch, &cli.command) {
        (false, _) => {
            let out = Out::new(cli.global.output);
            run_once(cli, out)
        }
        // The cluster says when its status changes.
        (true, Command::Status(args)) if !args.local => {
            let login = cli.global.login()?;
            with_runtime(status::watch(&login, Out::new(cli.global.output)))
        }
        (true, _) => watch::repeat(&cli),
    }
}

pub fn run_once(cli: Cli, out: Out) -> Result<(), Failure> {
    let global = &cli.global;
    match cli.command {
        Command::Config(command) => config_file::run(command, out),
        Command::Doctor(args) => with_runtime(doctor::run(args, out)),
        Command::Init(args) => with_runtime(async { Ok(setup::init(&args).await?) }),
        Command::Serve(args) => serve::run(&args),
        Command::Join(args) => Ok(join::join(&args)?),
        Command::Convert(args) => with_runtime(async { Ok(convert::run(&args).await?) }),
        Command::Login(args) => with_runtime(login::run(args, &global.at, out)),
        Command::Logout => with_runtime(login::logout(global)),
        Command::Context(command) => with_runtime(context::run(command, &global.at, out)),
        Command::User(command) => with_session(global, async |session| user::run(command, session, out).await),
        Command::Token(command) => with_session(global, async |session| token::run(command, session, out).await),
        Command::Audit(args) => with_session(global, async |session| audit::run(args, session, out).await),
        Command::Backup(backup::Command::Create(args)) => {
            with_session(global, async |session| backup::create(args, session, out).await)
        }
        Command::Backup(backup::Command::Verify(args)) => backup::verify(&args, out),
        Command::Backup(backup::Command::Restore(args)) => with_runtime(backup::restore(&args, &global.reason, out)),
        Command::Recover(args) => with_runtime(recover::run(&args, &global.reason, out)),
        Command::Authority(command) => {
            with_session(global, async |session| authority::run(command, session, out).await)
        }
        Command::Database(command) => database::run(command, global, out),
        Command::Demo(args) => Ok(demo::run(args)?),
        Command::Status(args) => with_runtime(status::run(args, &global.login()?, out)),
        Command::Top(_) => with_runtime(top::run(&global.login()?)),
        Command::Picture(args) => with_runtime(top::take_picture(args, &global.login()?)),
        Command::Node(command) => with_session(global, async |session| node::run(command, session, out).await),
        Command::Line(command) => with_session(global, async |session| line::run(command, session, out).await),
        Command::Meter(command) => with_session(global, async |session| meter::run(command, session, out).await),
        Command::Alarm(command) => with_session(global, async |session| alarm::run(command, session, out).await),
        Command::Fleet(command) => with_session(global, async |session| fleet::run(command, session, out).await),
        Command::Cloud(command) => with_session(global, async |session| fleet::run_cloud(command, session, out).await),
        Command::Schedule(schedule::Command::Check(args)) => schedule::check(&args, out),
        Command::Schedule(command) => with_session(global, async |session| schedule::run(command, session, out).await),
        Command::Calendar(command) => with_session(global, async |session| calendar::run(command, session, out).await),
        Command::Reading(command) => with_session(global, async |session| reading::run(command, session, out).await),
        Command::Ledger(args) => with_session(global, async |session| ledger::run(args, session, out).await),
        Command::Report(command) => with_session(global, async |session| report::run(command, session, out).await),
        Command::Command(command) => with_runtime(command::run(command, &global.login()?, out)),
        Command::Scan(args) => with_session(global, async |session| scan::run(&args, session, out).await),
        Command::Completions(args) => completion::write_completions(&args),
        Command::Man(args) => completion::write_manual(&args, Cli::command()),
        Command::Bench(args) => Ok(bench::run(&args)?),
        Command::Decode(args) => decode::run(&args, cli.global.output),
        Command::Profile(command) => profile::run(&command, cli.global.output),
    }
}

#[cfg(test)]
mod tests {
    use cli::output::Format;

    use super::*;

    #[test]
    fn the_command_line_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn several_nodes_may_be_given_after_any_command() {
        let cli = Cli::try_parse_from(["hearth", "line", "list", "--at", "a:1,b:2", "-o", "json"]).expect("valid");
        assert_eq!(cli.global.at, ["a:1", "b:2"]);
        assert_eq!(cli.global.output, Format::Json);
    }

    #[test]
    fn the_help_documents_every_exit_code() {
        let help = Cli::command().render_long_help().to_string();
        for code in ["\n  0  ", "\n  1  ", "\n  2  ", "\n  3  ", "\n  4  "] {
            assert!(help.contains(code), "{code:?} is not in the help");
        }
    }

    #[test]
    fn an_unknown_output_format_is_an_error_of_the_command_line() {
        let refused = Cli::try_parse_from(["hearth", "status", "-o", "xml"]).expect_err("no such output");
        assert_eq!(refused.exit_code(), 2);
    }
}
