//! `hearth report`: what every heating company has to hand on: bills, and the page one wants in the morning.

pub(crate) mod bill;
mod day;
mod readings;

use clap::Subcommand;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show or write each meter's consumption over a period
    #[command(after_long_help = bill::AFTER_HELP)]
    Bill(bill::Args),
    /// Show or write a day's read rate by region, model and line, and the unread meters
    #[command(after_long_help = readings::AFTER_HELP)]
    Readings(readings::Args),
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Bill(args) => bill::run(&args, session, out).await,
        Command::Readings(args) => readings::run(&args, session, out).await,
    }
}
