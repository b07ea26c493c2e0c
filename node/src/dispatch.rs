//! Parses the command line and runs the command: one of the crate `cli`, or one of `local`.

use std::process::ExitCode;

use clap::{CommandFactory as _, FromArgMatches as _};
use cli::{
    account, alarm, audit, authority, billing, calendar, command, completion, context, cost, decode, demo, finding,
    fleet, heat, home, household, issuer, ledger, line, login, mail, meter, node, profile, reading, report, scan,
    schedule, status, tariff, token, top, user,
};
use client::failure::Failure;
use client::output::Out;
use client::{bom, with_runtime, with_session};

use crate::command_line::{Cli, Command};
use crate::local::{
    archive, backup, bench, config_file, convert, database, doctor, join, read, recover, serve, setup, up,
};
use crate::{help, watch};

pub fn run() -> ExitCode {
    completion::answer_shell(Cli::command);
    let cli = Cli::from_arg_matches(&help::grouped(Cli::command()).get_matches()).unwrap_or_else(|error| error.exit());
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
        (true, _) => watch::repeat(&cli, run_once),
    }
}

pub fn run_once(cli: Cli, out: Out) -> Result<(), Failure> {
    let global = &cli.global;
    match cli.command {
        Command::Up(args) => up::run(&args),
        Command::Config(command) => config_file::run(command, global, out),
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
        Command::Backup(command) => backup::run(command, global, out),
        Command::Recover(args) => with_runtime(recover::run(&args, &global.reason, out)),
        Command::Authority(command) => {
            with_session(global, async |session| authority::run(command, session, out).await)
        }
        Command::Archive(command) => with_runtime(archive::run(command, out)),
        Command::Database(command) => database::run(command, global, out),
        Command::Demo(args) => Ok(demo::run(args)?),
        Command::Status(args) => with_runtime(status::run(args, &global.login()?, out)),
        Command::Top(_) => with_runtime(top::run(&global.login()?)),
        Command::Picture(args) => with_runtime(top::take_picture(args, &global.login()?)),
        Command::Node(command) => with_session(global, async |session| node::run(command, session, out).await),
        Command::Line(command) => with_session(global, async |session| line::run(command, session, out).await),
        Command::Meter(command) => with_session(global, async |session| meter::run(command, session, out).await),
        Command::Radio(command) => with_session(global, async |session| cli::radio::run(command, session, out).await),
        Command::Alarm(command) => with_session(global, async |session| alarm::run(command, session, out).await),
        Command::Heat(command) => with_session(global, async |session| heat::run(command, session, out).await),
        Command::Finding(command) => with_session(global, async |session| finding::run(command, session, out).await),
        Command::Fleet(command) => with_session(global, async |session| fleet::run(command, session, out).await),
        Command::Cloud(command) => with_session(global, async |session| fleet::run_cloud(command, session, out).await),
        Command::Schedule(schedule::Command::Check(args)) => schedule::check(&args, out),
        Command::Schedule(command) => with_session(global, async |session| schedule::run(command, session, out).await),
        Command::Calendar(command) => with_session(global, async |session| calendar::run(command, session, out).await),
        Command::Reading(command) => with_runtime(reading::run(command, &global.login()?, out)),
        Command::Outlet(command) => with_session(global, async |session| cli::outlet::run(command, session, out).await),
        Command::Ledger(args) => with_session(global, async |session| ledger::run(args, session, out).await),
        Command::Report(command) => with_session(global, async |session| report::run(command, session, out).await),
        Command::Billing(command) => with_session(global, async |session| billing::run(command, session, out).await),
        Command::Home(command) => with_session(global, async |session| home::run(command, session, out).await),
        Command::Household(command) => {
            with_session(global, async |session| household::run(command, session, out).await)
        }
        Command::Place(command) => with_session(global, async |session| cli::place::run(command, session, out).await),
        Command::Tariff(command) => with_session(global, async |session| tariff::run(command, session, out).await),
        Command::Cost(command) => with_session(global, async |session| cost::run(command, session, out).await),
        Command::Account(command) => with_session(global, async |session| account::run(command, session, out).await),
        Command::Issuer(command) => with_session(global, async |session| issuer::run(command, session, out).await),
        Command::Mail(command) => with_session(global, async |session| mail::run(command, session, out).await),
        Command::Command(command) => with_runtime(command::run(command, &global.login()?, out)),
        Command::Scan(args) => with_session(global, async |session| scan::run(&args, session, out).await),
        Command::Read(args) => with_runtime(read::run(&args, out)),
        Command::Completions(args) => completion::write_completions(&args),
        Command::Man(args) => completion::write_manual(&args, Cli::command()),
        Command::Bench(args) => Ok(bench::run(&args)?),
        Command::Decode(args) => decode::run(&args, cli.global.output),
        Command::Profile(command) => profile::run(&command, global, out),
    }
}
