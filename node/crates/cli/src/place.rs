//! `hearth place`: renames a place.

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::{Out, table};
use client::session::Session;
use message_codes::counted;

use crate::billing::args;

const RENAME_HELP: &str = "\
Meters, households, costs, tariffs, rules, silences, users' areas, open alarms and history follow. Issued statements stay as they are.

Examples:
  hearth place rename community=Elm building=3 --to building=3a
  hearth place rename community=Elm building=3 household=21 --to household=12
  hearth place rename station=S1 community=Elm building=3 --to station=S2 --dry-run";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Give a place another name, or put it into another place
    #[command(after_long_help = RENAME_HELP)]
    Rename {
        /// The whole place, such as community=Elm building=3
        #[arg(value_name = "LABEL=VALUE", required = true)]
        place: Vec<String>,
        /// The labels that change, such as building=3a
        #[arg(long, value_name = "LABEL=VALUE", required = true)]
        to: Vec<String>,
        /// Only show what would change
        #[arg(long)]
        dry_run: bool,
        /// Rename it without asking
        #[arg(long, short)]
        yes: bool,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let Command::Rename { place, to, dry_run, yes } = command;
    let trial = api::RenamePlaceRequest { place: args::labels(&place)?, labels: args::labels(&to)?, dry_run: true };
    let mut billing = session.billing();
    let mut reply = billing.rename_place(trial.clone()).await.map_err(Failure::of_read)?.into_inner();
    if !dry_run {
        confirm(&contents(&reply), &format!("be at \"{}\"", reply.path), yes)?;
        let request = api::RenamePlaceRequest { dry_run: false, ..trial };
        reply = billing.rename_place(request).await.map_err(Failure::of_change)?.into_inner();
    }
    out.show(|| json::message(&reply), || outcome(&reply, dry_run))
}

fn contents(reply: &api::RenamePlaceReply) -> String {
    format!("{} and {}", counted(u64::from(reply.meters), "meter"), counted(u64::from(reply.households), "household"))
}

fn outcome(reply: &api::RenamePlaceReply, dry_run: bool) -> String {
    let moved = format!("{} {} at \"{}\"", contents(reply), if dry_run { "would be" } else { "are now" }, reply.path);
    if reply.selectors.is_empty() {
        return moved;
    }
    let cells = |it: &api::RenamedSelector| [&it.kind, &it.name, &it.before, &it.after].map(String::clone);
    format!("{moved}\n{}", table(["KIND", "NAME", "SELECTOR", "NEW SELECTOR"], &[], reply.selectors.iter().map(cells)))
}
