//! `hearth meter`: add, import, export, set, list, show, remove, enable, disable, exchange and assign meters.

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::labels_text;
use client::json;
use client::output::{List, Out, table};
use client::session::{PAGE_ROWS, Session, all_pages};
use tonic::Response;

use super::billing::edits;
use super::completion;
use super::import::{self, AddMeter, ExportArgs, ImportArgs, SetArgs};

const IMPORT_HELP: &str = "\
The list is CSV, XLSX, XLS or ODS. A row of headings names the columns, in any order and case, also in Chinese or German; --column
says what other headings mean. Titles, totals and harmless columns are ignored.

  name             required; a name that exists changes that meter, another one creates a meter

Required for a new meter:
  line             the line has to be imported first
  dialect          the protocol: mbus, cjt188 or modbus; through an optical head kmp or en61107; on a line that listens
                   wmbus, lorawan or cjt188
  address          mbus: 0 to 250; 254 for the only meter of a line; the 8 digits of the printed number; or the 16 hex digits
                   of a secondary address; where two meters share that, add - and the 8 digits of the fabrication number
                   cjt188: up to 14 digits
                   modbus: 1 to 247; on a modbus-tcp line also 0 or 255
                   kmp, en61107: any, or the serial number that the meter must report
                   wmbus: the serial number, or the 16 hex digits of a secondary address; lorawan: the DevEUI
  profile          required for modbus and lorawan; other meter models are detected

Optional:
  schedule         when the meter is read: every 15m in season; daily 00:00
  interval_s, offset_s
                   deprecated, use schedule: seconds between readings, and their offset
  disabled         true: the meter is not read
  identity         the serial number that the meter must report; other responses are rejected
  region, station, community, building, unit, household
                   where the meter is, if that differs from its line
  labels           any other labels: name=value;name=value

What a column of the file says is set; an empty cell removes it. Columns that the file does not have stay as they are, or go back
to their defaults with --replace. A meter without a schedule follows the first policy that selects it, else its line, else it is
read every 15 minutes; a kmp or en61107 meter daily, whatever policies say that do not name it, its line or its dialect.

`hearth meter export` writes such a file.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add one meter: hearth meter add flat-1 cellar 12345678 --read
    Add(AddMeter),
    /// Create or update meters from a CSV file or spreadsheet
    #[command(after_help = IMPORT_HELP)]
    Import(ImportArgs),
    /// Export meters, for editing and importing again
    Export(ExportArgs),
    /// Change one meter, or many: hearth meter set --for station=S1 building=12
    ///
    /// The columns are those of the import.
    Set(SetArgs),
    /// List meters by name
    List {
        /// Only meters on this line
        #[arg(long, default_value = "", hide_default_value = true)]
        line: String,
        /// Only meters that match this selector, such as station=S1,building=12*
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
        /// Only meters that have all these words in their name, address, serial number, line or labels, such as garden
        /// 12 301
        #[arg(value_name = "WORD")]
        words: Vec<String>,
    },
    /// Show a meter
    Show {
        /// Name of the meter, or #ID
        #[arg(add = completion::meters())]
        name: String,
    },
    /// Remove a meter; its readings stay in the database
    Remove {
        /// Name of the meter, or #ID
        #[arg(add = completion::meters())]
        name: String,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Resume polling a meter
    Enable {
        /// Name of the meter, or #ID
        #[arg(add = completion::meters())]
        name: String,
    },
    /// Stop polling a meter
    Disable {
        /// Name of the meter, or #ID
        #[arg(add = completion::meters())]
        name: String,
    },
    /// Record that a meter's device was exchanged, with its final and first values; needs --reason
    #[command(after_long_help = edits::EXCHANGE_HELP)]
    Exchange(edits::Exchange),
    /// Say where a meter was in the past, for bills; needs --reason
    #[command(after_long_help = edits::ASSIGN_HELP)]
    Assign(edits::Assign),
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Add(args) => import::add_meter(args, session, out).await,
        Command::Import(args) => import::import::<api::MeterSpec>(&args, session, out).await,
        Command::Export(args) => {
            let meters = list(session, String::new(), args.selector.clone(), String::new()).await?;
            import::export(&args, &meters.into_iter().filter_map(|meter| meter.spec).collect::<Vec<_>>())
        }
        Command::Set(args) => {
            let selected = match &args.selector {
                Some(selector) => Some(names(&list(session, String::new(), selector.clone(), String::new()).await?)),
                None => None,
            };
            import::set::<api::MeterSpec>(&args, selected, session, out).await
        }
        Command::List { line, selector, words } => {
            let meters = list(session, line, selector, words.join(" ")).await?;
            out.list(&List::of("meters", &meters), || {
                if out.is_wide() { wide_meters_table(&meters) } else { meters_table(&meters) }
            })
        }
        Command::Show { name } => {
            let meter = get(session, name).await?;
            out.show(|| json::message(&meter), || meter_text(&meter))
        }
        Command::Remove { name, yes } => {
            let meter = get(session, name.clone()).await?;
            confirm(&meter_in_words(&meter), "be removed; its readings stay in the database", yes)?;
            let request = api::RemoveMeterRequest { name: name.clone(), key: String::new() };
            session.meters().remove(request).await.map_err(Failure::of_change)?;
            eprintln!("meter {name} is removed");
            Ok(())
        }
        Command::Enable { name } => set_enabled(session, name, true, out).await,
        Command::Disable { name } => set_enabled(session, name, false, out).await,
        Command::Exchange(args) => edits::exchange(args, session, out).await,
        Command::Assign(args) => edits::assign(args, session, out).await,
    }
}

fn names(meters: &[api::Meter]) -> Vec<String> {
    meters.iter().filter_map(|meter| meter.spec.as_ref()).map(|spec| spec.name.clone()).collect()
}

async fn set_enabled(session: &Session, name: String, enabled: bool, out: Out) -> Result<(), Failure> {
    let request = api::SetMeterEnabledRequest { name, enabled, key: String::new() };
    let meter = session.meters().set_enabled(request).await.map_err(Failure::of_change)?.into_inner();
    out.show(|| json::message(&meter), || meter_text(&meter))
}

async fn get(session: &Session, name: String) -> Result<api::Meter, Failure> {
    let reply = session.meters().get(api::GetMeterRequest { name }).await;
    reply.map(Response::into_inner).map_err(Failure::of_read)
}

/// Empty texts select all meters.
pub(super) async fn list(
    session: &Session,
    line: String,
    selector: String,
    search: String,
) -> Result<Vec<api::Meter>, Failure> {
    let request = api::ListMetersRequest { line, limit: PAGE_ROWS, selector, search, ..Default::default() };
    let meters = all_pages(async |page_token| {
        let request = api::ListMetersRequest { page_token, ..request.clone() };
        let page = session.meters().list(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.meters, page.next_page_token))
    });
    let mut meters = meters.await?;
    meters.sort_by(|a, b| name(a).cmp(name(b)));
    Ok(meters)
}

fn name(meter: &api::Meter) -> &str {
    meter.spec.as_ref().map_or("", |spec| &spec.name)
}

fn schedule(meter: &api::Meter) -> String {
    if meter.spec.as_ref().is_some_and(|spec| spec.disabled) { "disabled".to_owned() } else { meter.schedule.clone() }
}

fn meters_table(meters: &[api::Meter]) -> String {
    let row = |meter: &api::Meter| {
        let spec = meter.spec.clone().unwrap_or_default();
        let address = format!("{} {}", spec.dialect, spec.address);
        [spec.name, spec.line, address, schedule(meter), labels_text(&meter.labels)]
    };
    table(["NAME", "LINE", "ADDRESS", "READ", "LABELS"], &[], meters.iter().map(row))
}

fn wide_meters_table(meters: &[api::Meter]) -> String {
    let row = |meter: &api::Meter| {
        let spec = meter.spec.clone().unwrap_or_default();
        let (node, by, labels) = (meter.node.to_string(), meter.schedule_by.clone(), labels_text(&meter.labels));
        [spec.name, spec.line, node, spec.dialect, spec.address, spec.profile, schedule(meter), by, labels]
    };
    let header = ["NAME", "LINE", "NODE", "DIALECT", "ADDRESS", "PROFILE", "READ", "BY", "LABELS"];
    table(header, &["NODE"], meters.iter().map(row))
}

fn meter_text(meter: &api::Meter) -> String {
    let spec = meter.spec.clone().unwrap_or_default();
    let profile = if spec.profile.is_empty() { "recognised by its answer" } else { spec.profile.as_str() };
    let identity = if spec.identity.is_empty() { "any" } else { spec.identity.as_str() };
    [
        format!("meter    {} (id {})", spec.name, meter.id),
        format!("line     {} (id {}), held by node {}", spec.line, meter.line_id, meter.node),
        format!("address  {} {}", spec.dialect, spec.address),
        format!("profile  {profile}"),
        format!("read     {} (by {})", schedule(meter), meter.schedule_by),
        format!("labels   {}", labels_text(&meter.labels)),
        format!("identity {identity}"),
    ]
    .map(|row| row.trim_end().to_owned())
    .join("\n")
}

fn meter_in_words(meter: &api::Meter) -> String {
    let spec = meter.spec.clone().unwrap_or_default();
    format!("meter {} ({} {} on line {})", spec.name, spec.dialect, spec.address, spec.line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_meter_is_shown_with_its_schedule_and_where_that_comes_from() {
        let spec = api::MeterSpec { name: "m".to_owned(), identity: "12".to_owned(), ..Default::default() };
        let (schedule, schedule_by) = ("daily 00:00".to_owned(), "policy bills".to_owned());
        let labels = [("station".to_owned(), "S1".to_owned()), ("building".to_owned(), "3".to_owned())].into();
        let mut meter = api::Meter { spec: Some(spec), schedule, schedule_by, labels, ..Default::default() };
        let text = meter_text(&meter);
        assert!(text.contains("read     daily 00:00 (by policy bills)\nlabels   building=3 station=S1"), "{text}");
        assert!(text.ends_with("identity 12"), "{text}");
        meter.spec = Some(api::MeterSpec { disabled: true, ..Default::default() });
        assert!(meter_text(&meter).contains("read     disabled"));
    }
}
