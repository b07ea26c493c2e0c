//! `hearth billing import`: sends a file of billing to the node, which reads it.

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::count;
use client::output::{Out, table, table_of};
use client::session::Session;
use client::{json, progress};
use lists::place;
use message_codes::counted;

use super::edits::NEXT;
use crate::completion;
use crate::import::{FileArgs, read_bytes, with_option};

pub const AFTER_HELP: &str = "\
The file is CSV, XLSX, XLS or ODS, of at most 32 MiB. All of it is stored, or nothing. --dry-run shows the first rows as they were
understood, and the range of all. A column that is not read and may change what a row means stops the import: --column says what its
heading means, or ignores it. docs/reference/billing-files.md lists the columns.

Examples:
  hearth billing import readings history.xlsx --dry-run
  hearth billing import readings history.csv --energy-unit GJ --column 'Device=meter' --reason 'from the old system'
  hearth billing import households households.xlsx
  hearth billing import weather temperatures.csv --temperature-unit F --decimal-mark point";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Import register values from a previous system; needs --reason
    #[command(after_long_help = AFTER_HELP)]
    Readings {
        #[command(flatten)]
        file: File,
        /// Unit of energy where the file names none: Wh, kWh, MWh, MJ, GJ, Mcal or Gcal
        #[arg(long, value_name = "UNIT", default_value = "", hide_default_value = true)]
        energy_unit: String,
        /// Unit of volume where the file names none: L or m3
        #[arg(long, value_name = "UNIT", default_value = "", hide_default_value = true)]
        volume_unit: String,
        /// Time zone of times without an offset, such as UTC; the plant's if absent
        #[arg(long, default_value = "", hide_default_value = true)]
        zone: String,
        /// The meter of all rows, for a file without a column of meters
        #[arg(long, default_value = "", hide_default_value = true, add = completion::meters())]
        meter: String,
    },
    /// Import accounts, names, floor areas, and the days of moving in and out
    #[command(after_long_help = AFTER_HELP)]
    Households {
        #[command(flatten)]
        file: File,
        /// Accept buildings that have neither a meter nor a household yet
        #[arg(long)]
        new_building: bool,
        /// Confirm that the holders of this account are one person; can be repeated
        #[arg(long = "same-person", value_name = "ACCOUNT")]
        same_person_accounts: Vec<String>,
    },
    /// Import the postal and e-mail addresses and the languages of accounts
    #[command(after_long_help = AFTER_HELP)]
    Accounts(File),
    /// Import what accounts have paid in advance
    #[command(after_long_help = AFTER_HELP)]
    Advances(File),
    /// Import the costs of buildings, to be shared among their homes
    #[command(after_long_help = AFTER_HELP)]
    Costs(File),
    /// Import outdoor temperatures, for estimates from degree days
    #[command(after_long_help = AFTER_HELP)]
    Weather {
        #[command(flatten)]
        file: File,
        /// Time zone of times without an offset, such as UTC; the plant's if absent
        #[arg(long, default_value = "", hide_default_value = true)]
        zone: String,
        /// Unit of the temperatures: C, F, K or 0.1C; if absent, that of the file or C, and they have to fit the season
        #[arg(long, value_name = "UNIT", default_value = "", hide_default_value = true)]
        temperature_unit: String,
    },
}

#[derive(Debug, clap::Args)]
pub struct File {
    /// The file, as CSV, XLSX, XLS or ODS; - for stdin
    file: PathBuf,
    /// Only show how the file is understood, and what would be stored
    #[arg(long)]
    dry_run: bool,
    /// Whether 4,138 is four (comma) or four thousand (point); if absent, the other numbers have to tell
    #[arg(long, value_name = "MARK", value_parser = ["point", "comma"])]
    decimal_mark: Option<String>,
    #[command(flatten)]
    reading: FileArgs,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let base = api::ImportFileRequest::default();
    let (kind, item, file, request) = match command {
        Command::Readings { file, energy_unit, volume_unit, zone, meter } => {
            let request = api::ImportFileRequest { energy_unit, volume_unit, zone, meter, ..base };
            ("readings", "register value", file, request)
        }
        Command::Households { file, new_building, same_person_accounts } => (
            "households",
            "household",
            file,
            api::ImportFileRequest { new_buildings: new_building, same_person_accounts, ..base },
        ),
        Command::Accounts(file) => ("accounts", "account", file, base),
        Command::Advances(file) => ("advances", "advance", file, base),
        Command::Costs(file) => ("costs", "cost", file, base),
        Command::Weather { file, zone, temperature_unit } => {
            ("weather", "day", file, api::ImportFileRequest { zone, temperature_unit, ..base })
        }
    };
    let File { file: path, dry_run, decimal_mark, reading } = file;
    // Meanwhile this thread has to answer the node's pings, or the node closes the connection.
    let (name, file) = tokio::task::spawn_blocking(move || read_bytes(&path, lists::billing_import::LIMITS))
        .await
        .map_err(anyhow::Error::from)??;
    let choices = reading.choices();
    let request = api::ImportFileRequest {
        kind: kind.to_owned(),
        file,
        file_name: name.rsplit('/').next().unwrap_or_default().to_owned(),
        encoding: choices.encoding.map(|encoding| encoding.name().to_owned()).unwrap_or_default(),
        sheets: choices.sheets,
        columns: choices.columns.into_iter().collect(),
        dry_run,
        decimal_mark: decimal_mark.unwrap_or_default(),
        ..request
    };
    let bar = progress::bar(0, "{spinner} the node reads the file, {elapsed}");
    let reply = session.billing().import_file(request).await;
    drop(bar);
    let reply = reply.map_err(if dry_run { Failure::of_read } else { Failure::of_change })?.into_inner();
    for note in &reply.notes {
        let row = if note.row == 0 { String::new() } else { format!("row {}: ", place(&note.sheet, note.row)) };
        eprintln!("hearth: {name}: {row}{}", with_option(&note.code, &note.message));
    }
    out.show(|| json::message(&reply), || text(&reply, item, dry_run))?;
    match (reply.error_count.max(reply.errors.len() as u64), dry_run) {
        (0, true) => eprintln!("next: to store this, run the same command without --dry-run"),
        (0, false) => eprintln!("{NEXT}"),
        (faults, _) => return Err(Failure::Refused(format!("nothing was imported: {}", counted(faults, "fault")))),
    }
    Ok(())
}

fn text(reply: &api::ImportFileReply, item: &str, dry_run: bool) -> String {
    if !reply.errors.is_empty() {
        return faults_table(reply);
    }
    let (rows, stored) = (counted(reply.rows, "row"), counted(reply.stored, item));
    let ranges: String = reply.ranges.iter().map(|range| format!("{}\n", range.message)).collect();
    if dry_run {
        let header: Vec<_> = reply.preview_columns.clone();
        let preview = table_of(&header, &[], reply.preview.iter().map(|row| row.cells.clone()));
        return format!("{preview}\n\n{ranges}{rows} read: {stored} would be stored");
    }
    match reply.edit {
        0 => format!("{ranges}{rows} read: {stored} stored"),
        edit => format!("{ranges}{rows} read: {stored} stored as edit {edit}"),
    }
}

fn faults_table(reply: &api::ImportFileReply) -> String {
    let cells = |error: &api::RowError| {
        let row = if error.row == 0 { String::new() } else { place(&error.sheet, error.row) };
        [row, error.column.clone(), with_option(&error.code, &error.message)]
    };
    let text = table(["ROW", "COLUMN", "FAULT"], &["ROW"], reply.errors.iter().map(cells));
    match reply.error_count.saturating_sub(reply.errors.len() as u64) {
        0 => text,
        more => format!("{text}\n.. and {} more", count(more)),
    }
}
