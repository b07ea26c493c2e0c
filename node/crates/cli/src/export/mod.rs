//! `hearth reading export`: writes readings from the database to a file.
//!
//! ```text
//!   node --> parts --> [ queue ] --> a thread that writes --> temporary file --> FILE
//!                                                                  +-- error or Ctrl-C: removed
//! ```
//!
//! FILE appears only when it is complete: when it has as many rows as the node says in its last part.

#[cfg(test)]
mod tests;
mod writer;

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use client::failure::Failure;
use client::format::count;
use client::progress;
use client::session::Session;
use client::target::Target;
use client::time::{Moment, Zone, parse_moment};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{mpsc, oneshot};
use writer::WriteJob;

pub const AFTER_HELP: &str = "\
Examples:
  hearth reading export november.parquet --from 2026-11-01 --to 2026-12-01
  hearth reading export bill.xlsx --from 2026-11-01 --to 2026-11-02 --line cellar --missed
  hearth reading export - --format csv --from 24h --meter 'flat 1' 'flat 2' | gzip > flats.csv.gz

Columns:
  meter, line, slot (when the reading was due), kind, read_at, a column for each quantity, meter_time (the meter's own clock),
  valve, quality (the quality flags as a number), quality_words (by name, such as low-battery+jump), missed (the reason, if it was not
  read), and where the meter is: region, station, community, building, unit, household, and all other labels. Then come
  the quantities of allocators, room sensors and valves, the values at the due date, identity (the device that answered) and meter_id.
  What a meter did not say is empty. A removed meter keeps its name and place.

Formats:
  csv      exact decimals, in kWh, m3, kW, m3/h, degC, K and s. kWh have seven digits, so that no joule is lost
  xlsx     the same as numbers; those with more than 15 digits are text, because spreadsheets would round them. When a sheet is
           full, the next one goes on
  parquet  the stored integers, with the unit in the column's name; times as timestamps

Time zones:
  slot and read_at are there twice: in UTC and in the plant's time zone, or in that of --zone. With --zone UTC, csv and xlsx
  have only the UTC columns. --from and --to are in the same zone: --from 2026-11-01 begins at midnight there.

Rows are sorted by day (UTC), then by meter and time. The file appears only when it is complete; then the exit code is 0.";

/// How many parts may wait for the disk.
const PARTS_AHEAD: usize = 4;
const PROGRESS_BAR: &str =
    "{bar:30} {percent:>3} %  {human_pos} of about {human_len} rows, {per_sec}, {eta} left  {msg}";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// File to write, or - for stdout
    file: PathBuf,
    /// Readings due since this time: 2026-11-01, 2026-11-01T06:00:00Z, or a time ago such as 2h
    #[arg(long, value_parser = parse_moment)]
    from: Option<Moment>,
    /// Readings due before this time
    #[arg(long, value_parser = parse_moment)]
    to: Option<Moment>,
    /// Time zone of local times, and of --from and --to, such as Europe/Helsinki or UTC; the plant's if absent
    #[arg(long, value_name = "NAME", value_parser = Zone::named)]
    zone: Option<Zone>,
    /// Format of the file; by default from its extension
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// Only these meters, also removed ones: their names, or #ID
    #[arg(long = "meter", value_name = "NAME", num_args = 1..)]
    meters: Vec<String>,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Only the meters on this line
    #[arg(long, value_name = "NAME", default_value = "", hide_default_value = true)]
    line: String,
    /// Also write the readings that were missed, with the reason
    #[arg(long)]
    missed: bool,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Format {
    /// Text with commas, for any program
    Csv,
    /// For spreadsheets
    Xlsx,
    /// For data analysis
    Parquet,
}

pub async fn run(args: Args, session: &Session) -> Result<(), Failure> {
    let format = args.format.map_or_else(|| format_by_ending(&args.file), Ok)?;
    let mut stop_signals =
        StopSignals::new().map_err(|error| Failure::Refused(format!("signals of the system: {error}")))?;
    let target = Target::open(&args.file, args.force)?;
    let zone = match args.zone {
        Some(zone) => zone,
        None => Zone::of_plant(session).await?,
    };
    let request = api::ExportReadingsRequest {
        meters: args.meters,
        line: args.line,
        from: zone.unix_ms("--from", args.from)?,
        to: zone.unix_ms("--to", args.to)?,
        missed: args.missed,
        selector: args.selector,
        workbook_language: String::new(),
    };
    let rows = tokio::select! {
        rows = transfer(request, session, &target, format, &zone) => rows?,
        () = stop_signals.received() => return Err(Failure::Refused(format!("interrupted: {} was not written", target.name()))),
    };
    let name = target.name();
    target.finish()?;
    eprintln!("{} {} in {name}", count(rows), if rows == 1 { "row" } else { "rows" });
    Ok(())
}

fn format_by_ending(file: &Path) -> Result<Format, Failure> {
    let ending = file.extension().and_then(|ending| ending.to_str()).unwrap_or_default();
    match ending.to_ascii_lowercase().as_str() {
        "csv" => Ok(Format::Csv),
        "xlsx" => Ok(Format::Xlsx),
        "parquet" => Ok(Format::Parquet),
        _ => Err(Failure::Usage(format!(
            "{} does not end with .csv, .xlsx or .parquet: name the format with --format",
            file.display()
        ))),
    }
}

/// Hands what the node sends to the writing thread. Returns the number of rows.
async fn transfer(
    request: api::ExportReadingsRequest,
    session: &Session,
    target: &Target,
    format: Format,
    zone: &Zone,
) -> Result<u64, Failure> {
    let mut parts = session.readings().export(request).await.map_err(Failure::of_read)?.into_inner();
    let (jobs, result) = start_writer(target, format, zone)?;
    let progress = progress::bar(0, PROGRESS_BAR);
    let (mut rows, mut total) = (0, None);
    while let Some(part) = parts.message().await.map_err(Failure::of_read)? {
        rows += part.rows.len() as u64;
        total = part.total;
        progress.set_length(part.about.max(rows));
        progress.set_position(rows);
        if jobs.send(WriteJob::Rows(part.rows)).await.is_err() {
            // The writer has failed, and says why.
            return written_rows(result, target).await.and(Err(target.incomplete("its writer ended early")));
        }
    }
    progress.set_message("closing the file");
    let total = total
        .ok_or_else(|| target.incomplete(&format!("the node stopped after {} rows, before the end", count(rows))))?;
    let _ = jobs.send(WriteJob::Finish).await;
    let written = written_rows(result, target).await?;
    progress.finish_and_clear();
    match written {
        Some(rows) if rows == total => Ok(rows),
        _ => Err(target.incomplete(&format!("only {} of {} rows came", count(rows), count(total)))),
    }
}

/// What [`writer::write`] returns.
type WriteResult = oneshot::Receiver<anyhow::Result<Option<u64>>>;

async fn written_rows(result: WriteResult, target: &Target) -> Result<Option<u64>, Failure> {
    let result = result.await.unwrap_or_else(|_| Err(anyhow::anyhow!("the writer ended unexpectedly")));
    result.map_err(|error| target.write_error(&error))
}

/// Starts a thread that writes, so that neither the node nor Ctrl-C has to wait for the disk.
fn start_writer(
    target: &Target,
    format: Format,
    zone: &Zone,
) -> Result<(mpsc::Sender<WriteJob>, WriteResult), Failure> {
    let (file, dir, zone) = (target.file()?, target.temporary_dir(), zone.clone());
    let (jobs, jobs_receiver) = mpsc::channel(PARTS_AHEAD);
    let (sender, result) = oneshot::channel();
    std::thread::spawn(move || {
        let _ = sender.send(writer::write(format, file, &dir, &zone, jobs_receiver));
    });
    Ok((jobs, result))
}

/// Ctrl-C, SIGTERM and SIGHUP.
struct StopSignals([Signal; 3]);

impl StopSignals {
    fn new() -> std::io::Result<Self> {
        let kinds = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()];
        let [interrupt, terminate, hang_up] = kinds.map(signal);
        Ok(Self([interrupt?, terminate?, hang_up?]))
    }

    async fn received(&mut self) {
        let [interrupt, terminate, hang_up] = &mut self.0;
        tokio::select! {
            _ = interrupt.recv() => (),
            _ = terminate.recv() => (),
            _ = hang_up.recv() => (),
        }
    }
}
