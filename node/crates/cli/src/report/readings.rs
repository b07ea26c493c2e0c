//! `hearth report readings`: how many readings came, by region, model and line, and who was not read and why.

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use client::failure::Failure;
use client::output::Out;
use client::session::{PAGE_ROWS, Session};
use client::table_file;
use client::target::Target;
use client::time::Zone;
use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use lists::day_report::{Report, html};
use lists::language::Language::English;
use tonic::Response;

use super::day::{json, text};

pub const AFTER_HELP: &str = "\
Without a file the report is shown on the screen. An HTML file is for people, an XLSX file for spreadsheets.

Every morning, with a line of cron or a systemd timer:
  0 8 * * * hearth report readings --folder /srv/reports --at 10.0.0.1:7400,10.0.0.2:7400

writes readings-2026-01-30.html and readings-2026-01-30.xlsx, for the day before.";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// File to write, ending with .html, .xlsx or .csv; the screen if absent
    #[arg(conflicts_with = "folder")]
    file: Option<PathBuf>,
    /// Write an HTML and an XLSX file, named by the day, into this folder
    #[arg(long)]
    folder: Option<PathBuf>,
    /// The day, such as 2026-01-30, in the plant's time zone; yesterday if absent
    #[arg(long, value_name = "DATE")]
    day: Option<Date>,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

pub async fn run(args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    let zone = Zone::of_plant(session).await?;
    let today = zone.local_time(base::clock::wall_now().0).map(DateTime::date);
    let yesterday = today.and_then(|day| day.checked_sub(1.day()).ok());
    let day = args
        .day
        .or(yesterday)
        .ok_or_else(|| Failure::Usage("the clock shows no date: name one with --day".to_owned()))?;
    let report = fetch(session, &zone, day).await?;
    match (&args.file, &args.folder) {
        (None, None) => out.show(|| json(&report), || text(&report)),
        (Some(file), _) if file.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("html")) => {
            write_html(file, args.force, &report)
        }
        (Some(file), _) => table_file::write(file, args.force, &report.sheets(English)),
        // The same day's report again is the same report, perhaps with readings that came late.
        (None, Some(folder)) => {
            let file = |ending: &str| folder.join(format!("readings-{day}.{ending}"));
            write_html(&file("html"), true, &report)?;
            table_file::write(&file("xlsx"), true, &report.sheets(English))?;
            eprintln!("{} and .xlsx are written", file("html").display());
            Ok(())
        }
    }
}

fn write_html(path: &Path, force: bool, report: &Report) -> Result<(), Failure> {
    use std::io::Write as _;
    let target = Target::open(path, force)?;
    let written = target.file()?.write_all(html::page(report, English).as_bytes());
    written.map_err(|error| target.write_error(&error.into()))?;
    target.finish()
}

async fn fetch(session: &Session, zone: &Zone, day: Date) -> Result<Report, Failure> {
    let report = Report::empty(day, zone.rules().clone(), session.status(true).await?.cluster_name);
    if report.span().is_none() {
        return Err(Failure::Usage(format!("--day {day} is not a day of this era: write one after 1970")));
    }
    let summary = |request: api::LedgerSummaryRequest| async move {
        session.ledger().summary(request).await.map(Response::into_inner)
    };
    let unread = |request: api::UnreadRequest| async move {
        session.ledger().unread(api::UnreadRequest { limit: PAGE_ROWS, ..request }).await.map(Response::into_inner)
    };
    report.gather(summary, unread).await.map_err(Failure::of_read)
}
