//! `hearth report bill`: shows what each meter counted in a period, and the sums of groups, as the node calculated them.
//!
//! ```text
//!   rows, groups, sum --> table on the screen, JSON, CSV
//!                     --> FILE.xlsx: sheets bill, groups, to check        FILE.csv: the bill
//! ```

use std::path::PathBuf;

use api_messages::admin as api;
use client::failure::Failure;
use client::format::count;
use client::output::{List, Out, table};
use client::session::Session;
use client::time::{Moment, Zone, parse_moment};
use client::{json, progress, table_file};
use jiff::civil::Date;
use lists::bill_report::{self, BillReport};
use lists::language::Language;
use message_codes::counted;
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
    sum: api::BillGroup,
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
        workbook_language: String::new(),
    };
    let bill = fetch(session, request).await?;
    let sum = &bill.sum;
    let Some(file) = &args.file else {
        return if out.is_csv() { bill.show_rows(out) } else { out.show(|| bill.json(), || bill.text(sum, &zone)) };
    };
    table_file::write(file, args.force, &bill.report(&sum.unit).tables(zone.rules(), Language::English))?;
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
            bill_report::sort(&mut bill.rows);
            return Ok(Bill { sum: part.sum.unwrap_or_default(), ..bill });
        }
    }
    Err(Failure::Refused("the node stopped before the end of the bill: ask again".to_owned()))
}

fn summary(sum: &api::BillGroup) -> String {
    let [to_check, missing, held] = [sum.to_check, sum.missing, sum.held].map(count);
    let (rows, used, unit) = (counted(sum.rows, "row"), &sum.used_in_unit, &sum.unit);
    format!("{rows}: {used} {unit} used; {to_check} to check, {missing} without a value, {held} held")
}

impl Bill {
    fn report<'a>(&'a self, unit: &'a str) -> BillReport<'a> {
        BillReport { rows: &self.rows, by: &self.by, groups: &self.groups, unit }
    }

    fn json(&self) -> Value {
        let (rows, groups) = (json::message(&self.rows), json::message(&self.groups));
        json!({ "rows": rows, "groups": groups, "sum": json::message(&self.sum) })
    }

    /// As one list, in which each row has the sum of its group.
    fn show_rows(&self, out: Out) -> Result<(), Failure> {
        let totals = self.report("").totals();
        let item = |row: &api::BillRow| {
            let mut item = json::message(row);
            if let (Some(fields), Some(total)) = (item.as_object_mut(), totals.get(row.group.as_str())) {
                fields.insert("group_used_in_unit".to_owned(), json!(total));
            }
            item
        };
        out.list(&List { json: &item, first: FIRST_COLUMNS, ..List::of("rows", &self.rows) }, String::new)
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
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_columns_of_a_bill_keep_their_released_positions() {
        let columns = List { first: FIRST_COLUMNS, ..List::<api::BillRow>::of("rows", &[]) }.csv().columns.join(",");
        let released = "begin,meter,meter_id,line,begin_at,end,end_at,identity,labels,part,remarks,removed,used,";
        assert!(columns.starts_with(released), "{columns}");
    }
}
