//! `hearth household import` and `hearth household flats`: a building as one table.

use std::path::PathBuf;

use api_messages::admin as api;
use client::failure::Failure;
use client::json;
use client::output::{List, Out, table};
use client::session::Session;
use message_codes::counted;
use serde_json::json;

use crate::billing::args;
use crate::import::{FileArgs, read_bytes, with_option};

pub const IMPORT_HELP: &str = "\
The file is CSV, XLSX, XLS or ODS, with a row for each flat and the columns household, area, name, account and meter; unit and by_hand
are optional. A meter is given by its name or serial number. All of it is stored, or nothing. An empty cell changes nothing.

Examples:
  hearth household import flats.xlsx community=Elm building=3 --dry-run
  hearth household import flats.xlsx community=Elm building=3 --main-meter cellar-12345678";

#[derive(Debug, clap::Args)]
pub struct Import {
    /// The file, as CSV, XLSX, XLS or ODS; - for stdin
    file: PathBuf,
    /// The building's whole place, such as community=Elm building=3
    #[arg(value_name = "LABEL=VALUE", required = true)]
    place: Vec<String>,
    /// The meter of the whole building
    #[arg(long, value_name = "METER", default_value = "", hide_default_value = true)]
    main_meter: String,
    /// The day from which changed residents and areas hold; needed for another account
    #[arg(long, value_name = "DATE", default_value = "", hide_default_value = true)]
    from: String,
    /// Only check it, and count what would change
    #[arg(long)]
    dry_run: bool,
    /// Confirm that the holders of this account are one person; can be repeated
    #[arg(long = "same-person", value_name = "ACCOUNT")]
    same_person_accounts: Vec<String>,
    #[command(flatten)]
    reading: FileArgs,
}

pub async fn import(import: Import, session: &Session, out: Out) -> Result<(), Failure> {
    let Import { file, place, main_meter, from, dry_run, same_person_accounts, reading } = import;
    let place = args::labels(&place)?;
    let api::ReadFlatsReply { flats, errors, notes, .. } = read(file, reading, session).await?;
    let rows = Vec::from_iter(flats.iter().map(|flat| flat.row));
    let mut reply = api::SetBuildingReply { errors, ..api::SetBuildingReply::default() };
    if reply.errors.is_empty() {
        let request = api::SetBuildingRequest { place, flats, main_meter, from, dry_run, same_person_accounts };
        let answer = session.billing().set_building(request).await;
        reply = answer.map_err(if dry_run { Failure::of_read } else { Failure::of_change })?.into_inner();
        for fault in reply.errors.iter_mut().chain(&mut reply.warnings) {
            fault.row = (fault.row as usize).checked_sub(1).and_then(|at| rows.get(at)).copied().unwrap_or_default();
        }
    }
    for note in notes.iter().chain(&reply.warnings) {
        let row = if note.row == 0 { String::new() } else { format!("row {}: ", note.row) };
        eprintln!("hearth: {row}{}", with_option(&note.code, &note.message));
    }
    out.show(|| json::message(&reply), || outcome(&reply, dry_run))?;
    match reply.errors.len() as u64 {
        0 => Ok(()),
        faults => Err(Failure::Refused(format!("nothing was imported: {}", counted(faults, "fault")))),
    }
}

async fn read(path: PathBuf, reading: FileArgs, session: &Session) -> Result<api::ReadFlatsReply, Failure> {
    // Meanwhile this thread has to answer the node's pings.
    let (_, file) = tokio::task::spawn_blocking(move || read_bytes(&path, lists::UPLOAD_LIMITS))
        .await
        .map_err(anyhow::Error::from)??;
    let choices = reading.choices();
    let request = api::ReadFlatsRequest {
        file,
        encoding: choices.encoding.map(|encoding| encoding.name().to_owned()).unwrap_or_default(),
        sheets: choices.sheets,
        columns: choices.columns.into_iter().collect(),
    };
    Ok(session.billing().read_flats(request).await.map_err(Failure::of_read)?.into_inner())
}

fn outcome(reply: &api::SetBuildingReply, dry_run: bool) -> String {
    if reply.errors.is_empty() {
        let households = counted(u64::from(reply.households), "household");
        let meters = counted(u64::from(reply.meters), "meter");
        return format!("{households} and {meters} {}", if dry_run { "would change" } else { "changed" });
    }
    let cells = |error: &api::RowError| {
        let row = if error.row == 0 { String::new() } else { error.row.to_string() };
        [row, error.column.clone(), with_option(&error.code, &error.message)]
    };
    table(["ROW", "COLUMN", "FAULT"], &["ROW"], reply.errors.iter().map(cells))
}

pub async fn list(place: &[String], session: &Session, out: Out) -> Result<(), Failure> {
    let request = api::GetBuildingRequest { place: args::labels(place)?, line: String::new() };
    let flats = session.billing().get_building(request).await.map_err(Failure::of_read)?.into_inner().flats;
    let fields = |flat: &api::Flat| {
        let api::Flat { unit, household, area, meter, by_hand, .. } = flat;
        json!({
            "unit": unit, "household": household, "area": area, "name": flat.name(), "account": flat.account(), "meter": meter,
            "by_hand": by_hand,
        })
    };
    let cells = |flat: &api::Flat| {
        let by_hand = if flat.by_hand { "yes" } else { "" };
        [flat.unit.as_str(), &flat.household, &flat.area, flat.name(), flat.account(), &flat.meter, by_hand]
            .map(str::to_owned)
    };
    let rows = Vec::from_iter(flats.iter().map(fields));
    let headings = ["UNIT", "FLAT", "AREA (m2)", "NAME", "ACCOUNT", "METER", "BY HAND"];
    let list = List { blank: fields(&api::Flat::default()), ..List::of("flats", &rows) };
    out.list(&list, || table(headings, &["AREA (m2)"], flats.iter().map(cells)))
}
