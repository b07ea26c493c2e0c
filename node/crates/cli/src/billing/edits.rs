//! Edits of a meter's history: `hearth reading enter|correct|void`, `hearth meter exchange|assign`, `hearth billing edits|withdraw`.

use api_messages::admin as api;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::Out;
use client::session::{PAGE_ROWS, Session};
use client::time::{Moment, Zone, parse_moment};

use super::args::{self, COUNTERS};
use super::text::{edits_table, what};
use crate::completion;

pub const READING_HELP: &str = "\
What the meter sent stays as it is: an edit is stored beside it, with its author and reason, and `hearth billing withdraw` takes it
back. `hearth billing explain METER --month 2026-11 --curve` lists the times of a meter's readings.

Examples:
  hearth reading enter flat-401 13000 --time 2026-12-01 --reason 'reading card'
  hearth reading enter flat-401 46.8 --unit GJ --time '2026-12-01 09:30' --reason 'read on site'
  hearth reading correct flat-401 11400 --time 2026-11-15 --reason 'photo of the display'
  hearth reading void flat-401 --time 2026-11-10 --until 2026-11-20 --reason 'on the test bench'";

pub const EXCHANGE_HELP: &str = "\
Bills then have one row for each device. This changes neither the meter's address nor its identity: use `hearth meter set` for that.

Example:
  hearth meter exchange flat-401 --time '2026-11-15 12:00' --final 11450 --first 0 --serial 70012345 --reason 'order 4711'";

pub const ASSIGN_HELP: &str = "\
`hearth meter set` changes labels from today on. This corrects the days before: name the labels in which the meter differed from what
it has now.

Examples:
  hearth meter assign m-17 household=402 --from 2026-11-16 --reason 'moved on 16 November, entered late'
  hearth meter assign m-17 tenant=Ada --to 2026-11-16 --reason 'the tenant before'";

/// What is said after a change of anything that runs are calculated from.
pub const NEXT: &str =
    "next: `hearth billing draft RUN` takes this into a draft, and `hearth billing correct RUN` into an issued run";

#[derive(Debug, clap::Args)]
pub struct Register {
    /// Name of the meter, or #ID; also of one that was removed
    #[arg(add = completion::meters())]
    meter: String,
    /// When: 2026-12-01 for midnight, or '2026-12-01 09:30', in the plant's time zone
    #[arg(long, value_parser = parse_moment)]
    time: Moment,
    /// The register
    #[arg(long, default_value = "energy", value_parser = COUNTERS)]
    of: String,
}

#[derive(Debug, clap::Args)]
pub struct Reading {
    #[command(flatten)]
    register: Register,
    /// What the register showed, such as 12345.6
    value: String,
    /// Unit of the value: Wh, kWh, MWh, MJ, GJ, L or m3; kWh or m3 if absent
    #[arg(long, default_value = "", hide_default_value = true)]
    unit: String,
}

#[derive(Debug, clap::Args)]
pub struct Void {
    #[command(flatten)]
    register: Register,
    /// Void all readings from --time to this time, both included
    #[arg(long, value_name = "TIME", value_parser = parse_moment)]
    until: Option<Moment>,
}

#[derive(Debug, clap::Args)]
pub struct Exchange {
    #[command(flatten)]
    register: Register,
    /// What the old device showed when it was taken out
    #[arg(long = "final", value_name = "VALUE")]
    last: String,
    /// What the new device showed when it was put in
    #[arg(long, value_name = "VALUE")]
    first: String,
    /// Unit of both values: Wh, kWh, MWh, MJ, GJ, L or m3; kWh or m3 if absent
    #[arg(long, default_value = "", hide_default_value = true)]
    unit: String,
    /// Serial number of the new device, for the record
    #[arg(long, default_value = "", hide_default_value = true)]
    serial: String,
}

#[derive(Debug, clap::Args)]
pub struct Assign {
    /// Name of the meter, or #ID; also of one that was removed
    #[arg(add = completion::meters())]
    meter: String,
    /// The labels that it had, such as building=3 household=401; an empty value removes one
    #[arg(value_name = "LABEL=VALUE", required = true)]
    labels: Vec<String>,
    /// First day; from the beginning if absent
    #[arg(long, value_name = "DATE", default_value = "", hide_default_value = true)]
    from: String,
    /// The day after the last one; today if absent
    #[arg(long, value_name = "DATE", default_value = "", hide_default_value = true)]
    to: String,
    /// Set them from today on, too; only for rating_factor, due_date and room
    #[arg(long, conflicts_with = "to")]
    also_from_today: bool,
}

#[derive(Debug, clap::Args)]
pub struct List {
    /// Only edits of this meter: its name, or #ID
    #[arg(default_value = "", hide_default_value = true, add = completion::meters())]
    meter: String,
    /// Maximum number of edits; all if absent
    #[arg(long)]
    limit: Option<usize>,
}

#[derive(Debug, clap::Args)]
pub struct Withdraw {
    /// Number of the edit, from `hearth billing edits`
    #[arg(value_parser = args::number())]
    edit: u64,
    /// Withdraw it without asking
    #[arg(long, short)]
    yes: bool,
}

impl Register {
    fn request(self, kind: &str, zone: &Zone) -> Result<api::EditReadingsRequest, Failure> {
        let (at, kind) = (zone.unix_ms("--time", Some(self.time))?, kind.to_owned());
        Ok(api::EditReadingsRequest { meter: self.meter, kind, counter: self.of, at, ..Default::default() })
    }
}

/// `kind` is reading or correction.
pub async fn reading(kind: &str, args: Reading, session: &Session, out: Out) -> Result<(), Failure> {
    let Reading { register, value, unit } = args;
    let request = register.request(kind, &Zone::of_plant(session).await?)?;
    edit_readings(api::EditReadingsRequest { value, unit, ..request }, session, out).await
}

pub async fn void(args: Void, session: &Session, out: Out) -> Result<(), Failure> {
    let zone = Zone::of_plant(session).await?;
    let until = zone.unix_ms("--until", args.until)?;
    edit_readings(api::EditReadingsRequest { until, ..args.register.request("void", &zone)? }, session, out).await
}

pub async fn exchange(args: Exchange, session: &Session, out: Out) -> Result<(), Failure> {
    let Exchange { register, last: value, first: first_value, unit, serial } = args;
    let request = register.request("exchange", &Zone::of_plant(session).await?)?;
    edit_readings(api::EditReadingsRequest { value, first_value, unit, serial, ..request }, session, out).await
}

async fn edit_readings(request: api::EditReadingsRequest, session: &Session, out: Out) -> Result<(), Failure> {
    let reply = session.billing().edit_readings(request).await.map_err(Failure::of_change)?.into_inner();
    let edit = reply.edit.clone().unwrap_or_default();
    out.show(|| json::message(&reply), || edit_text(&edit))?;
    for warning in &reply.warnings {
        eprintln!("hearth: warning: {}", warning.text);
    }
    if !reply.warnings.is_empty() {
        eprintln!("if it is a typing error: hearth billing withdraw {} --reason TEXT", edit.id);
    }
    eprintln!("{NEXT}");
    Ok(())
}

pub async fn assign(args: Assign, session: &Session, out: Out) -> Result<(), Failure> {
    let Assign { meter, labels, from, to, also_from_today } = args;
    let request = api::AssignMeterRequest { meter, from, to, labels: args::labels(&labels)?, also_from_today };
    show_edit(&session.billing().assign_meter(request).await.map_err(Failure::of_change)?.into_inner(), out)
}

pub async fn withdraw(args: Withdraw, session: &Session, out: Out) -> Result<(), Failure> {
    let id = args.edit;
    let request = api::ListEditsRequest { before: id.saturating_add(1), limit: 1, ..Default::default() };
    let found = session.billing().list_edits(request).await.map_err(Failure::of_read)?.into_inner().edits;
    let subject = match found.iter().find(|edit| edit.id == id) {
        Some(edit) => format!("edit {id} ({})", what(edit)),
        None => format!("edit {id}"),
    };
    confirm(&subject, "be withdrawn", args.yes)?;
    let edit = session.billing().withdraw_edit(api::WithdrawEditRequest { id }).await;
    show_edit(&edit.map_err(Failure::of_change)?.into_inner(), out)
}

fn show_edit(edit: &api::Edit, out: Out) -> Result<(), Failure> {
    out.show(|| json::message(edit), || edit_text(edit))?;
    eprintln!("{NEXT}");
    Ok(())
}

fn edit_text(edit: &api::Edit) -> String {
    format!("edit {} is {}: {}", edit.id, if edit.withdrawn_at == 0 { "stored" } else { "withdrawn" }, what(edit))
}

pub async fn list(args: List, session: &Session, out: Out) -> Result<(), Failure> {
    let zone = Zone::of_plant(session).await?;
    let mut edits = Vec::<api::Edit>::new();
    let most = args.limit.unwrap_or(usize::MAX);
    while edits.len() < most {
        let before = edits.last().map_or(0, |edit| edit.id);
        let request =
            api::ListEditsRequest { meter: args.meter.clone(), before, limit: PAGE_ROWS, ..Default::default() };
        let page = session.billing().list_edits(request).await.map_err(Failure::of_read)?.into_inner().edits;
        if page.is_empty() {
            break;
        }
        edits.extend(page);
    }
    edits.truncate(most);
    let blank = api::Edit { what: Some(api::BillRemark::default()), ..Default::default() };
    out.list(&client::output::List { blank, ..client::output::List::of("edits", &edits) }, || {
        edits_table(&edits, &zone)
    })
}
