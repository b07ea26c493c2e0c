//! `hearth report readings`: how many readings came, by region, model and line, and who was not read and why.

use std::path::{Path, PathBuf};

use client::failure::Failure;
use client::output::Out;
use client::session::{PAGE_ROWS, Session, all_pages};
use client::table_file;
use client::target::Target;
use client::time::{Zone, parse_moment};
use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use protocol::api::admin as api;

use super::day::{Report, Section, not_read};
use super::html;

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
        (None, None) => out.show(|| report.json(), || report.text(&zone)),
        (Some(file), _) if file.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("html")) => {
            write_html(file, args.force, &report, &zone)
        }
        (Some(file), _) => table_file::write(file, args.force, &report.sheets(&zone)),
        // The same day's report again is the same report, perhaps with readings that came late.
        (None, Some(folder)) => {
            let file = |ending: &str| folder.join(format!("readings-{day}.{ending}"));
            write_html(&file("html"), true, &report, &zone)?;
            table_file::write(&file("xlsx"), true, &report.sheets(&zone))?;
            eprintln!("{} and .xlsx are written", file("html").display());
            Ok(())
        }
    }
}

fn write_html(path: &Path, force: bool, report: &Report, zone: &Zone) -> Result<(), Failure> {
    use std::io::Write as _;
    let target = Target::open(path, force)?;
    let written = target.file()?.write_all(html::page(report, zone).as_bytes());
    written.map_err(|error| target.write_error(&error.into()))?;
    target.finish()
}

async fn fetch(session: &Session, zone: &Zone, day: Date) -> Result<Report, Failure> {
    let midnight = |day: Date| zone.unix_ms("--day", parse_moment(&day.to_string()).ok());
    let next = day.checked_add(1.day()).map_err(|_| Failure::Usage(format!("{day} is not a day of this era")))?;
    let span = api::LedgerSpan { from: midnight(day)?, to: midnight(next)?, ..Default::default() };
    let summary = async |by: &[&str]| {
        let by = by.iter().map(|name| (*name).to_owned()).collect();
        let request = api::LedgerSummaryRequest { span: Some(span.clone()), by, zone: zone.name().to_owned() };
        session.ledger().summary(request).await.map(tonic::Response::into_inner).map_err(Failure::of_read)
    };
    let mut sections = Vec::new();
    for by in ["region", "model", "line", "reason"] {
        let mut groups = summary(&[by]).await?.groups;
        groups.sort_by_key(|group| (std::cmp::Reverse(not_read(group)), group.names.clone()));
        sections.push(Section { by, groups });
    }
    let total = summary(&[]).await?.total.unwrap_or_default();
    let mut unread = all_pages(async |page_token| {
        let request =
            api::UnreadRequest { span: Some(span.clone()), limit: PAGE_ROWS, page_token, ..Default::default() };
        let reply = session.ledger().unread(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((reply.rows, reply.next_page_token))
    })
    .await?;
    unread.sort_by_key(|row| (std::cmp::Reverse(row.slots), row.meter.clone()));
    let cluster = session.status(true).await?.cluster_name;
    Ok(Report { day: day.to_string(), zone: zone.name().to_owned(), cluster, total, sections, unread })
}
