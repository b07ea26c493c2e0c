//! `hearth finding`: what a heating engineer should fix first.

mod text;

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::output::{List, Out};
use client::session::{PAGE_ROWS, Session, all_offsets};
use client::target::{Target, format_of};
use client::time::Zone;
use client::{bom, json};

use self::text::{finding_text, findings_table, round_text};
use super::billing::args;
use super::completion;
use super::heat::warn_if_behind;

pub const AFTER_HELP: &str = "\
A finding opens after two or more bad days, and closes after three good ones. Its cost is the heat that is wasted or wrongly billed in a
day. Days and times are those of the plant's time zone.

Examples:
  hearth finding list --for station=S1                       # what to fix first
  hearth finding show 12                                     # its evidence, and what to check on site
  hearth finding acknowledge 12 --note \"Li goes on Monday\"
  hearth finding visit 12 confirmed --note \"strainer cleaned\"
  hearth finding round 12 15 --meter flat-402                # one list by building, for a technician
  hearth finding export work.xlsx --language zh              # the work list";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List findings: cold homes, faults of equipment, then unusual use, each the costliest first
    List {
        #[command(flatten)]
        filter: Filter,
        /// Maximum number of findings; all if absent
        #[arg(long)]
        limit: Option<usize>,
    },
    /// Show one finding: since when, its evidence by day, and what to check on site
    Show {
        /// As `hearth finding list` shows it
        number: u64,
        /// Unit of energy; the plant's if absent
        #[arg(long, value_parser = args::UNITS, ignore_case = true)]
        unit: Option<String>,
    },
    /// Acknowledge a finding and its alarm, to show that you are handling it
    Acknowledge {
        /// As `hearth finding list` shows it
        number: u64,
        /// Note for other users, such as "Li goes on Monday"
        #[arg(long, default_value = "", hide_default_value = true)]
        note: String,
    },
    /// Record what a visit has shown
    Visit {
        /// As `hearth finding list` shows it
        number: u64,
        /// confirmed: the fault was there. dismissed: the finding is false, and closes. open: the visit did not tell
        #[arg(value_parser = ["confirmed", "dismissed", "open"])]
        result: String,
        /// What was seen and done
        #[arg(long, default_value = "", hide_default_value = true)]
        note: String,
    },
    /// Write findings to a file, as a work list
    Export(Export),
    /// List chosen findings and meters by building, with what a technician needs on site
    Round {
        /// As `hearth finding list` shows them
        #[arg(required_unless_present = "meters")]
        numbers: Vec<u64>,
        /// A meter to visit, such as one that was not read; may be repeated
        #[arg(long = "meter", value_name = "METER", add = completion::meters())]
        meters: Vec<String>,
    },
}

#[derive(Debug, clap::Args)]
pub struct Filter {
    /// Only at this location, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Only of this meter, by its name or #ID
    #[arg(long, add = completion::meters())]
    meter: Option<String>,
    /// Only this kind, such as poor-cooling or stuck-meter
    #[arg(long)]
    kind: Option<String>,
    /// Closed findings come after the open ones
    #[arg(long, default_value = "open", value_parser = ["open", "closed", "all"])]
    state: String,
    /// Unit of energy; the plant's if absent
    #[arg(long, value_parser = args::UNITS, ignore_case = true)]
    unit: Option<String>,
}

#[derive(Debug, clap::Args)]
pub struct Export {
    /// File to write, ending with .xlsx or .csv; - for CSV on stdout
    file: PathBuf,
    #[command(flatten)]
    filter: Filter,
    /// Language of headings and texts
    #[arg(long, default_value = "en", value_parser = ["en", "zh", "de"])]
    language: String,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

impl Filter {
    fn request(self) -> api::ListFindingsRequest {
        let [meter, kind, unit] = [self.meter, self.kind, self.unit].map(Option::unwrap_or_default);
        let Self { selector, state, .. } = self;
        api::ListFindingsRequest {
            selector,
            meter,
            kind,
            state,
            unit,
            offset: 0,
            limit: PAGE_ROWS,
            ..Default::default()
        }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::List { filter, limit } => {
            let findings = list(filter.request(), limit, session).await?;
            let blank = api::Finding { evidence: Some(api::Evidence::default()), ..Default::default() };
            out.list(&List { blank, ..List::of("findings", &findings) }, || findings_table(&findings, out.is_wide()))
        }
        Command::Show { number, unit } => {
            let request = api::GetFindingRequest { id: number, unit: unit.unwrap_or_default() };
            let finding = session.heat().get_finding(request).await.map_err(Failure::of_read)?.into_inner();
            let zone = Zone::of_plant(session).await?;
            out.show(|| json::message(&finding), || finding_text(&finding, &zone))
        }
        Command::Acknowledge { number, note } => {
            let request = api::AcknowledgeFindingRequest { id: number, note };
            let finding = session.heat().acknowledge_finding(request).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&finding), || findings_table(std::slice::from_ref(&finding), out.is_wide()))
        }
        Command::Visit { number, result, note } => {
            let request = api::RecordVisitRequest { id: number, result, note };
            let finding = session.heat().record_visit(request).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&finding), || findings_table(std::slice::from_ref(&finding), out.is_wide()))
        }
        Command::Export(args) => export(args, session).await,
        Command::Round { numbers, meters } => {
            let request = api::GetRoundRequest { findings: numbers, meters };
            let round = session.heat().get_round(request).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| json::message(&round), || round_text(&round))
        }
    }
}

async fn list(
    request: api::ListFindingsRequest,
    most: Option<usize>,
    session: &Session,
) -> Result<Vec<api::Finding>, Failure> {
    let findings = all_offsets(most, "findings", async |offset| {
        let request = api::ListFindingsRequest { offset, ..request.clone() };
        let page = session.heat().list_findings(request).await.map_err(Failure::of_read)?.into_inner();
        warn_if_behind(page.analysis.as_ref().filter(|_| offset == 0));
        Ok((page.findings, page.total))
    });
    findings.await
}

async fn export(args: Export, session: &Session) -> Result<(), Failure> {
    let request = api::ExportFindingsRequest {
        findings: Some(args.filter.request()),
        format: format_of(&args.file, &["xlsx", "csv"])?,
        language: args.language,
        byte_order_mark: !bom::text().is_empty(),
    };
    let target = Target::open(&args.file, args.force)?;
    let name = target.name();
    target.download(session.heat().export_findings(request)).await?;
    eprintln!("the work list is written to {name}");
    Ok(())
}
