//! `hearth report bill`: shows what each meter counted in a period, and the sums of groups, as the node calculated them.
//!
//! ```text
//!   rows, groups, sum --> table on the screen, JSON, CSV
//!                     --> FILE.xlsx: sheets bill, groups, to check        FILE.csv: the bill
//! ```

use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

use client::failure::Failure;
use client::format::count;
use client::output::{List, Out, table};
use client::session::Session;
use client::table_file::{Cell, FileTable};
use client::time::{Moment, Zone, parse_moment};
use client::{json, progress, table_file};
use jiff::civil::Date;
use protocol::api::admin as api;
use protocol::codes::counted;
use raft_store::state::registry::PLACES;
use serde_json::{Value, json};

use crate::billing::args::{COUNTERS, UNITS, month};
use crate::billing::text::{minute, or_dash, remarks, sparse_table};

pub const AFTER_HELP: &str = "\
The period begins at midnight of --from and ends at midnight of --to, in the plant's time zone: --from 2025-11-15 --to 2026-03-16 is
from 15 November to 15 March. Each row has the register at both ends, when that was read, and the consumption. A meter has several rows
if its device was exchanged, or its labels or account changed.

A row has a status, and remarks that say why:
  measured    from the meter's own readings; false zeros and spikes are ignored
  manual      from a reading that was entered by hand, or settled
  estimated   readings are missing: from neighbours, from degree days, or linear
  held        a person has to review it; a remark says why. Its amount is in the sums

This report is calculated anew each time, and has no charges. `hearth billing draft` makes a run that is stored, and `hearth billing
explain` shows the readings behind a row.

With -o json and -o csv, begin, end and used are joules or millilitres; begin_in_unit, end_in_unit and used_in_unit are in --unit. With
--by, JSON has the list groups, and each row of CSV has its group and that group's total.

Examples:
  hearth report bill --month 2026-11 --for building=12
  hearth report bill heat.xlsx --from 2025-11-15 --to 2026-03-16 --by building --unit GJ
  hearth report bill water.csv --from 2026-01-01 --to 2026-02-01 --of volume";

/// Billing systems may count the columns of CSV: fields that were added later come behind these.
const FIRST_COLUMNS: &[&str] = &[
    "begin", "meter", "meter_id", "line", "begin_at", "end", "end_at", "identity", "labels", "part", "remarks",
    "removed", "used",
];

#[derive(Debug, clap::Args)]
pub struct Args {
    /// File to write, ending with .xlsx or .csv; the screen if absent
    file: Option<PathBuf>,
    /// The month, such as 2026-11; short for --from and --to
    #[arg(long, value_name = "MONTH", value_parser = month, conflicts_with_all = ["from", "to"])]
    month: Option<(Date, Date)>,
    /// First day
    #[arg(long, value_name = "DATE", value_parser = parse_moment, required_unless_present = "month")]
    from: Option<Moment>,
    /// The day after the last one
    #[arg(long, value_name = "DATE", value_parser = parse_moment, required_unless_present = "month")]
    to: Option<Moment>,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Add subtotals by a place such as household, building or station, by another label, or by account or line
    #[arg(long, value_name = "LABEL", default_value = "", hide_default_value = true)]
    by: String,
    /// Register to bill
    #[arg(long, default_value = "energy", value_parser = COUNTERS)]
    of: String,
    /// Unit of energy
    #[arg(long, default_value = "kWh", value_parser = UNITS)]
    unit: String,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Default)]
pub struct Bill {
    /// In the order of places.
    pub rows: Vec<api::BillRow>,
    /// What the groups go by; empty: there are none.
    by: String,
    groups: Vec<api::BillGroup>,
    /// Nodes of earlier releases send none, and neither groups nor amounts in a unit.
    sum: Option<api::BillGroup>,
}

pub async fn run(args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    args.file.as_deref().map(table_file::is_xlsx).transpose()?;
    let zone = Zone::of_plant(session).await?;
    let (first, end) = args.month.map(|(first, end)| (Moment::Local(first.into()), Moment::Local(end.into()))).unzip();
    let request = api::BillRequest {
        from: zone.unix_ms("--from", args.from.or(first))?,
        to: zone.unix_ms("--to", args.to.or(end))?,
        selector: args.selector.clone(),
        counter: args.of.clone(),
        by: args.by.clone(),
        unit: args.unit.clone(),
    };
    let bill = fetch(session, request).await?;
    let Some(sum) = &bill.sum else {
        if args.file.is_none() && out.is_for_programs() {
            eprintln!("hearth: warning: the node is older than this program, and ignores --by and --unit");
            return bill.show_rows(out);
        }
        let text = "the node is older than this program, and sends no sums: upgrade it, or use -o csv";
        return Err(Failure::Refused(text.to_owned()));
    };
    let Some(file) = &args.file else {
        return if out.is_csv() { bill.show_rows(out) } else { out.show(|| bill.json(), || bill.text(sum, &zone)) };
    };
    table_file::write(file, args.force, &bill.sheets(&sum.unit, &zone))?;
    eprintln!("{}", summary(sum));
    Ok(())
}

pub async fn fetch(session: &Session, request: api::BillRequest) -> Result<Bill, Failure> {
    let mut bill = Bill { by: request.by.clone(), ..Bill::default() };
    let mut parts = session.reports().bill(request).await.map_err(Failure::of_read)?.into_inner();
    let bar = progress::bar(0, "{bar:30} {percent:>3} %  {human_pos} of {human_len} meters, {eta} left");
    while let Some(part) = parts.message().await.map_err(Failure::of_read)? {
        bar.set_length(part.total);
        bar.set_position(part.done);
        bill.rows.extend(part.rows);
        bill.groups.extend(part.groups);
        if part.is_last {
            let order = |row: &api::BillRow| (PLACES.map(|place| label(row, place)), row.meter.clone(), row.part);
            bill.rows.sort_by_cached_key(order);
            return Ok(Bill { sum: part.sum, ..bill });
        }
    }
    Err(Failure::Refused("the node stopped before the end of the bill: ask again".to_owned()))
}

fn label(row: &api::BillRow, name: &str) -> String {
    row.labels.get(name).cloned().unwrap_or_default()
}

fn summary(sum: &api::BillGroup) -> String {
    let [to_check, missing, held] = [sum.to_check, sum.missing, sum.held].map(count);
    let (rows, used, unit) = (counted(sum.rows, "row"), &sum.used_in_unit, &sum.unit);
    format!("{rows}: {used} {unit} used; {to_check} to check, {missing} without a value, {held} held")
}

fn number(text: &str) -> Cell {
    if text.is_empty() { Cell::Text(String::new()) } else { Cell::Number(text.to_owned()) }
}

impl Bill {
    fn json(&self) -> Value {
        let (rows, groups) = (json::message(&self.rows), json::message(&self.groups));
        json!({ "rows": rows, "groups": groups, "sum": json::message(&self.sum) })
    }

    /// As one list, in which each row has the sum of its group.
    fn show_rows(&self, out: Out) -> Result<(), Failure> {
        let totals = self.totals();
        let item = |row: &api::BillRow| {
            let mut item = json::message(row);
            if let (Some(fields), Some(total)) = (item.as_object_mut(), totals.get(row.group.as_str())) {
                fields.insert("group_used_in_unit".to_owned(), json!(total));
            }
            item
        };
        out.list(&List { json: &item, first: FIRST_COLUMNS, ..List::of("rows", &self.rows) }, String::new)
    }

    /// By the names of the groups.
    fn totals(&self) -> HashMap<&str, &str> {
        self.groups.iter().map(|group| (group.name.as_str(), group.used_in_unit.as_str())).collect()
    }

    fn text(&self, sum: &api::BillGroup, zone: &Zone) -> String {
        let used = format!("USED ({})", sum.unit);
        let table = if self.by.is_empty() { self.rows_table(&used, zone) } else { self.groups_table(&used) };
        format!("{table}\n\n{}", summary(sum))
    }

    fn rows_table(&self, used: &str, zone: &Zone) -> String {
        let header = ["PLACE", "ACCOUNT", "METER", "BEGIN", "READ", "END", "READ", used, "STATUS", "REMARK"];
        let cells = |row: &api::BillRow| {
            let [begin_at, end_at] = [row.begin_at, row.end_at].map(|at| minute(at, zone));
            let [begin, end, used] =
                [&row.begin_in_unit, &row.end_in_unit, &row.used_in_unit].map(|text| or_dash(text));
            let [path, account, meter, status] = [&row.path, &row.account, &row.meter, &row.status].map(String::clone);
            [path, account, meter, begin, begin_at, end, end_at, used, status, remarks(&row.remarks)]
        };
        sparse_table(header, &["BEGIN", "END", used], &["ACCOUNT"], self.rows.iter().map(cells))
    }

    fn groups_table(&self, used: &str) -> String {
        let name = self.by.to_uppercase();
        let header = [name.as_str(), "ROWS", used, "TO CHECK", "WITHOUT VALUE", "HELD"];
        let cells = |group: &api::BillGroup| {
            let [rows, to_check, missing, held] = [group.rows, group.to_check, group.missing, group.held].map(count);
            [or_dash(&group.name), rows, group.used_in_unit.clone(), to_check, missing, held]
        };
        table(header, header.split_at(1).1, self.groups.iter().map(cells))
    }

    fn sheets(&self, unit: &str, zone: &Zone) -> Vec<FileTable> {
        let bill = self.bill_sheet(unit, zone);
        let remarked = bill.rows.iter().zip(&self.rows).filter(|(_, row)| !row.remarks.is_empty());
        let rows = remarked.map(|(cells, _)| cells.clone()).collect();
        let to_check = FileTable { name: "to check".to_owned(), header: bill.header.clone(), rows };
        let groups = (!self.by.is_empty()).then(|| self.groups_sheet(unit));
        [Some(bill), groups, Some(to_check)].into_iter().flatten().collect()
    }

    /// Programs may count columns: new ones go behind the others, and the labels last.
    fn bill_sheet(&self, unit: &str, zone: &Zone) -> FileTable {
        let mut header = Vec::from(PLACES.map(str::to_owned));
        header.extend(["meter", "identity", "line"].map(str::to_owned));
        for end in ["begin", "end"] {
            header.extend([format!("{end} [{unit}]"), format!("{end} read [{}]", zone.name())]);
        }
        header.push(format!("used [{unit}]"));
        header.extend(["remark", "status", "from", "to", "account"].map(str::to_owned));
        if !self.by.is_empty() {
            header.extend(["group".to_owned(), format!("group total [{unit}]")]);
        }
        let labels = self.rows.iter().flat_map(|row| row.labels.keys().map(String::as_str));
        let labels: BTreeSet<_> = labels.filter(|name| !PLACES.contains(name)).collect();
        for name in &labels {
            let is_taken = header.iter().any(|column| column == name);
            header.push(if is_taken { format!("label {name}") } else { (*name).to_owned() });
        }
        let totals = self.totals();
        let time = |at: u64| zone.local_time(at).filter(|_| at > 0).map_or(Cell::Text(String::new()), Cell::Time);
        let cells = |row: &api::BillRow| {
            let text = |text: &String| Cell::Text(text.clone());
            let mut cells = Vec::from(PLACES.map(|place| Cell::Text(label(row, place))));
            cells.extend([&row.meter, &row.identity, &row.line].map(text));
            cells.extend([number(&row.begin_in_unit), time(row.begin_at), number(&row.end_in_unit), time(row.end_at)]);
            cells.extend([number(&row.used_in_unit), Cell::Text(remarks(&row.remarks)), text(&row.status)]);
            cells.extend([Cell::day(&row.from), Cell::day(&row.to), text(&row.account)]);
            if !self.by.is_empty() {
                cells.extend([text(&row.group), number(totals.get(row.group.as_str()).unwrap_or(&""))]);
            }
            cells.extend(labels.iter().map(|name| Cell::Text(label(row, name))));
            cells
        };
        FileTable { name: "bill".to_owned(), header, rows: self.rows.iter().map(cells).collect() }
    }

    fn groups_sheet(&self, unit: &str) -> FileTable {
        let header = [&self.by, "rows", &format!("used [{unit}]"), "to check", "without value", "held"];
        let cells = |group: &api::BillGroup| {
            let counts = [group.rows, group.to_check, group.missing, group.held];
            let [rows, to_check, missing, held] = counts.map(|count| Cell::Number(count.to_string()));
            vec![Cell::Text(group.name.clone()), rows, number(&group.used_in_unit), to_check, missing, held]
        };
        let (name, header) = (format!("by {}", self.by), header.map(str::to_owned).to_vec());
        FileTable { name, header, rows: self.groups.iter().map(cells).collect() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_its_first_columns_in_place_and_the_group_and_own_labels_behind() {
        let text = |text: &str| text.to_owned();
        let labels = [("building", "3"), ("tenant", "Ada"), ("status", "let")];
        let row = api::BillRow {
            labels: labels.map(|(name, value)| (text(name), text(value))).into(),
            used_in_unit: text("10.8"),
            status: text("measured"),
            group: text("Elm / 3"),
            ..Default::default()
        };
        let group = api::BillGroup { name: text("Elm / 3"), used_in_unit: text("21.6"), ..Default::default() };
        let bill = Bill { rows: vec![row], by: text("building"), groups: vec![group], sum: None };
        let sheet = bill.bill_sheet("GJ", &Zone::named("UTC").expect("a zone"));
        assert_eq!(
            sheet.header.join(","),
            "region,station,community,building,unit,household,meter,identity,line,begin [GJ],begin read [UTC],end [GJ],\
             end read [UTC],used [GJ],remark,status,from,to,account,group,group total [GJ],label status,tenant"
        );
        let cells = sheet.rows.first().expect("a row");
        let (total, own) = (number("21.6"), ["let", "Ada"].map(|label| Cell::Text(text(label))));
        assert_eq!((cells.len(), cells.get(13)), (sheet.header.len(), Some(&number("10.8"))));
        assert!(cells.ends_with(&[&[total][..], &own].concat()), "{cells:?}");
    }

    #[test]
    fn the_columns_of_a_bill_keep_their_released_positions() {
        let columns = List { first: FIRST_COLUMNS, ..List::<api::BillRow>::of("rows", &[]) }.csv().columns.join(",");
        let released = "begin,meter,meter_id,line,begin_at,end,end_at,identity,labels,part,remarks,removed,used,";
        assert!(columns.starts_with(released), "{columns}");
    }
}
