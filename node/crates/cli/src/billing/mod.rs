//! `hearth billing`: billing runs from draft to correction, and the edits and imports that they rest on.
//!
//! ```text
//!   draft --> rows, statements, explain --> settle, confirm --> issue --> export
//!                                                                 +--> correct --> a new draft
//! ```
//!
//! The node calculates every amount; these commands only show them.

pub mod args;
pub mod edits;
pub(crate) mod explain;
mod export;
mod import;
mod review;
mod runs;
pub(crate) mod text;

use clap::Subcommand;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;

pub const AFTER_HELP: &str = "\
A month, from draft to file:
  hearth billing draft --month 2026-11
  hearth billing rows 1 --status held
  hearth billing explain flat-401 --run 1
  hearth billing settle 1 flat-401 --accept --reason 'checked on site'
  hearth billing issue 1
  hearth billing export 1 november.xlsx

See also: hearth household, hearth tariff, hearth cost, hearth mail, hearth reading enter, hearth meter exchange.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Calculate a new run, or a draft again
    #[command(after_long_help = runs::DRAFT_HELP)]
    Draft(runs::Draft),
    /// Draft a correction of an issued run, with the differences to it
    Correct {
        /// Number of the issued run
        #[arg(value_parser = args::number(), add = crate::completion::runs())]
        run: u64,
    },
    /// List runs, newest first
    List,
    /// Show a run's state and totals
    Show(args::Run),
    /// List a run's rows: what each meter counted
    Rows(review::Rows),
    /// List a run's statements: what each account owes
    Statements(review::Statements),
    /// Show what became of each building's heat: metered = billed + losses + vacant + not billed
    Balance(review::Balance),
    /// Decide a row of a draft: accept its amount, or set another
    #[command(after_long_help = review::SETTLE_HELP)]
    Settle(review::Settle),
    /// Say that doubts of a draft are right as they are; needs --reason
    Confirm(runs::Confirm),
    /// Make a draft final; it cannot change afterwards
    Issue(runs::Issue),
    /// Delete the rows and statements of a draft
    Discard(runs::Discard),
    /// Show the charges, readings, raw telegrams and edits behind an amount
    #[command(after_long_help = explain::AFTER_HELP)]
    Explain(explain::Args),
    /// Write a run as XLSX or CSV, or its statements as PDF or HTML
    #[command(after_long_help = export::AFTER_HELP)]
    Export(export::Args),
    /// Import past readings, households, accounts, costs, advances or outdoor temperatures from a CSV file or spreadsheet
    #[command(subcommand, after_long_help = import::AFTER_HELP)]
    Import(import::Command),
    /// List edits of billing data with their authors and reasons, newest first
    Edits(edits::List),
    /// Take back an edit, an imported history, an assignment or a settlement; needs --reason
    Withdraw(edits::Withdraw),
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Draft(args) => runs::draft(args, session, out).await,
        Command::Correct { run } => runs::correct(run, session, out).await,
        Command::List => runs::list(session, out).await,
        Command::Show(args) => runs::show_stored(args.run, session, out).await,
        Command::Rows(args) => review::rows(args, session, out).await,
        Command::Statements(args) => review::statements(args, session, out).await,
        Command::Balance(args) => review::balance(args, session, out).await,
        Command::Settle(args) => review::settle(args, session, out).await,
        Command::Confirm(args) => runs::confirm_doubts(args, session, out).await,
        Command::Issue(args) => runs::issue(args, session, out).await,
        Command::Discard(args) => runs::discard(args, session, out).await,
        Command::Explain(args) => explain::run(args, session, out).await,
        Command::Export(args) => export::run(args, session).await,
        Command::Import(command) => import::run(command, session, out).await,
        Command::Edits(args) => edits::list(args, session, out).await,
        Command::Withdraw(args) => edits::withdraw(args, session, out).await,
    }
}
