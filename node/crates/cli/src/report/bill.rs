//! `hearth report bill`: what each meter counted in a span, and the sums by household, building or station.
//!
//! ```text
//!   rows of the cluster --> table on the screen, sums of groups
//!                       --> FILE.xlsx: sheets bill, groups, to check        FILE.csv: the bill
//! ```

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::ValueEnum as _;
use protocol::api::admin as api;
use protocol::codes::counted;

use crate::client::Session;
use crate::failure::Failure;
use crate::format::count;
use crate::json;
use crate::output::{Out, table};
use crate::progress;
use crate::table_file::{self, Cell, FileTable};
use crate::time::{Moment, Zone, parse_moment};

pub const AFTER_HELP: &str = "\
The period begins at midnight of --from and ends at midnight of --to, in the plant's time zone: --from 2025-11-15 --to 2026-03-16 is
from 15 November to 15 March. Each row has the register at both ends, when that was read, and the difference.

A row with a remark needs review:
  estimated     there was no reading within a day; the value is interpolated between the readings before and after
  first read    the meter was read for the first time after the period began
  last read     the meter was not read any more
  exchanged     another device was there for a part of the period: each has a row of its own
  went back     the register decreased on the same device
  doubtful      the reading at one end has the quality flag jump, implausible or unit-changed
  never read    there is nothing to bill

Examples:
  hearth report bill --from 2025-11-15 --to 2026-03-16 --for building=12
  hearth report bill heat.xlsx --from 2025-11-15 --to 2026-03-16 --by building
  hearth report bill water.csv --from 2026-01-01 --to 2026-02-01 --of volume";

const PLACES: [&str; 6] = ["region", "station", "community", "building", "unit", "household"];

#[derive(Debug, clap::Args)]
pub struct Args {
    /// File to write, ending with .xlsx or .csv; the screen if absent
    file: Option<PathBuf>,
    /// First day
    #[arg(long, value_name = "DATE", value_parser = parse_moment)]
    from: Moment,
    /// The day after the last one
    #[arg(long, value_name = "DATE", value_parser = parse_moment)]
    to: Moment,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Add subtotals by this label, such as household, building or station
    #[arg(long, value_name = "LABEL")]
    by: Option<String>,
    /// Register to bill
    #[arg(long, value_enum, default_value_t = Counter::Energy)]
    of: Counter,
    /// Unit of energy
    #[arg(long, value_enum, default_value_t = Unit::Kwh)]
    unit: Unit,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Counter {
    Energy,
    #[value(name = "cooling_energy")]
    CoolingEnergy,
    Volume,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Unit {
    #[value(name = "kWh")]
    Kwh,
    #[value(name = "MWh")]
    Mwh,
    #[value(name = "GJ")]
    Gj,
}

impl Counter {
    fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}

/// How a counter's integers are shown.
#[derive(Debug, Clone, Copy)]
struct CounterFormat {
    unit: &'static str,
    per_unit: i128,
}

/// Digits after the point.
const DIGITS: u32 = 3;

impl CounterFormat {
    const fn new(counter: Counter, unit: Unit) -> Self {
        match (counter, unit) {
            (Counter::Volume, _) => Self { unit: "m3", per_unit: 1_000_000 },
            (_, Unit::Kwh) => Self { unit: "kWh", per_unit: 3_600_000 },
            (_, Unit::Mwh) => Self { unit: "MWh", per_unit: 3_600_000_000 },
            (_, Unit::Gj) => Self { unit: "GJ", per_unit: 1_000_000_000 },
        }
    }

    /// Rounded half away from zero.
    fn text(self, value: i128) -> String {
        let scale = 10_i128.pow(DIGITS);
        let scaled = (value.abs() * scale * 2 + self.per_unit) / (2 * self.per_unit);
        let sign = if value < 0 && scaled > 0 { "-" } else { "" };
        let text = format!("{sign}{}.{:03}", scaled / scale, scaled % scale);
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    }

    fn cell(self, value: Option<i64>) -> Cell {
        value.map_or_else(|| Cell::Text(String::new()), |value| Cell::Number(self.text(value.into())))
    }
}

pub async fn run(args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    let zone = Zone::of_plant(session).await?;
    let request = api::BillRequest {
        from: zone.unix_ms("--from", Some(args.from))?,
        to: zone.unix_ms("--to", Some(args.to))?,
        selector: args.selector.clone(),
        counter: args.of.name(),
        ..Default::default()
    };
    let mut rows = fetch(session, request).await?;
    rows.sort_by_cached_key(|row| (PLACES.map(|place| label(row, place).to_owned()), row.meter.clone(), row.part));
    let shown = CounterFormat::new(args.of, args.unit);
    let groups = args.by.as_deref().map(|by| (by, groups(&rows, by)));
    let Some(file) = &args.file else {
        return out.show(|| json::list("rows", &rows), || bill_text(&rows, groups.as_ref(), shown, &zone));
    };
    let mut sheets = vec![bill_sheet(&rows, shown, &zone)];
    sheets.extend(groups.as_ref().map(|(by, groups)| groups_sheet(by, groups, shown)));
    let doubtful: Vec<_> = rows.iter().filter(|row| !row.remarks.is_empty()).cloned().collect();
    sheets.push(FileTable { name: "to check".to_owned(), ..bill_sheet(&doubtful, shown, &zone) });
    table_file::write(file, args.force, &sheets)?;
    eprintln!("{}", summary(&rows, shown));
    Ok(())
}

async fn fetch(session: &Session, request: api::BillRequest) -> Result<Vec<api::BillRow>, Failure> {
    let mut parts = session.reports().bill(request).await.map_err(Failure::of_read)?.into_inner();
    let bar = progress::bar(0, "{bar:30} {percent:>3} %  {human_pos} of {human_len} meters, {eta} left");
    let mut rows = Vec::new();
    while let Some(part) = parts.message().await.map_err(Failure::of_read)? {
        bar.set_length(part.total);
        bar.set_position(part.done);
        rows.extend(part.rows);
        if part.is_last {
            return Ok(rows);
        }
    }
    Err(Failure::Refused("the node stopped before the end of the bill: ask again".to_owned()))
}

fn label<'a>(row: &'a api::BillRow, name: &str) -> &'a str {
    row.labels.get(name).map(String::as_str).unwrap_or_default()
}

fn remarks(row: &api::BillRow) -> String {
    row.remarks.iter().map(|remark| remark.text.as_str()).collect::<Vec<_>>().join("; ")
}

/// What the meters of one label value used.
#[derive(Debug, Default, PartialEq, Eq)]
struct Group {
    rows: u64,
    used: i128,
    to_check: u64,
    /// Rows of which nothing is known.
    missing: u64,
}

/// A place is named by its whole path: other communities have a building with the same number.
fn group_name(row: &api::BillRow, by: &str) -> String {
    match PLACES.iter().position(|place| *place == by) {
        Some(level) => path(row, level + 1),
        None => label(row, by).to_owned(),
    }
}

fn groups(rows: &[api::BillRow], by: &str) -> BTreeMap<String, Group> {
    let mut groups = BTreeMap::<String, Group>::new();
    for row in rows {
        let group = groups.entry(group_name(row, by)).or_default();
        group.rows += 1;
        group.used += row.used.map_or(0, i128::from);
        group.to_check += u64::from(!row.remarks.is_empty());
        group.missing += u64::from(row.used.is_none());
    }
    groups
}

fn summary(rows: &[api::BillRow], shown: CounterFormat) -> String {
    let used: i128 = rows.iter().filter_map(|row| row.used).map(i128::from).sum();
    let to_check = rows.iter().filter(|row| !row.remarks.is_empty()).count() as u64;
    let missing = rows.iter().filter(|row| row.used.is_none()).count() as u64;
    format!(
        "{}: {} {} used; {} to check, {} without a value",
        counted(rows.len() as u64, "row"),
        shown.text(used),
        shown.unit,
        count(to_check),
        count(missing)
    )
}

fn place(row: &api::BillRow) -> String {
    path(row, PLACES.len())
}

fn path(row: &api::BillRow, levels: usize) -> String {
    let values = PLACES.iter().take(levels).map(|place| label(row, place));
    values.filter(|value| !value.is_empty()).collect::<Vec<_>>().join(" / ")
}

fn bill_text(
    rows: &[api::BillRow],
    groups: Option<&(&str, BTreeMap<String, Group>)>,
    shown: CounterFormat,
    zone: &Zone,
) -> String {
    let text = match groups {
        Some((by, groups)) => groups_table(by, groups, shown),
        None => bill_table(rows, shown, zone),
    };
    format!("{text}\n\n{}", summary(rows, shown))
}

fn bill_table(rows: &[api::BillRow], shown: CounterFormat, zone: &Zone) -> String {
    let value = |value: Option<i64>| value.map_or_else(|| "-".to_owned(), |value| shown.text(value.into()));
    let day = |at: u64| zone.local_text(at).chars().take(16).collect::<String>();
    let used = format!("USED ({})", shown.unit);
    let header = ["PLACE", "METER", "BEGIN", "READ", "END", "READ", used.as_str(), "REMARK"];
    let row = |row: &api::BillRow| {
        let [begin_at, end_at] = [row.begin_at, row.end_at].map(|at| if at == 0 { String::new() } else { day(at) });
        let [begin, end, used] = [row.begin, row.end, row.used].map(value);
        [place(row), row.meter.clone(), begin, begin_at, end, end_at, used, remarks(row)]
    };
    table(header, &["BEGIN", "END", used.as_str()], rows.iter().map(row))
}

fn groups_table(by: &str, groups: &BTreeMap<String, Group>, shown: CounterFormat) -> String {
    let (name, used) = (by.to_uppercase(), format!("USED ({})", shown.unit));
    let header = [name.as_str(), "ROWS", used.as_str(), "TO CHECK", "WITHOUT VALUE"];
    let row = |(name, group): (&String, &Group)| {
        let name = if name.is_empty() { "-".to_owned() } else { name.clone() };
        [name, count(group.rows), shown.text(group.used), count(group.to_check), count(group.missing)]
    };
    table(header, header.split_at(1).1, groups.iter().map(row))
}

fn bill_sheet(rows: &[api::BillRow], shown: CounterFormat, zone: &Zone) -> FileTable {
    let unit = shown.unit;
    let values = ["meter", "identity", "line"].map(str::to_owned).into_iter().chain([
        format!("begin [{unit}]"),
        format!("begin read [{}]", zone.name()),
        format!("end [{unit}]"),
        format!("end read [{}]", zone.name()),
        format!("used [{unit}]"),
        "remark".to_owned(),
    ]);
    let row = |row: &api::BillRow| {
        let text = |text: &str| Cell::Text(text.to_owned());
        let at = |at: u64| if at == 0 { text("") } else { Cell::Text(zone.local_text(at)) };
        let places = PLACES.map(|place| text(label(row, place)));
        let values = [
            text(&row.meter),
            text(&row.identity),
            text(&row.line),
            shown.cell(row.begin),
            at(row.begin_at),
            shown.cell(row.end),
            at(row.end_at),
            shown.cell(row.used),
            Cell::Text(remarks(row)),
        ];
        places.into_iter().chain(values).collect()
    };
    FileTable {
        name: "bill".to_owned(),
        header: PLACES.map(str::to_owned).into_iter().chain(values).collect(),
        rows: rows.iter().map(row).collect(),
    }
}

fn groups_sheet(by: &str, groups: &BTreeMap<String, Group>, shown: CounterFormat) -> FileTable {
    let header =
        [by, "rows", &format!("used [{}]", shown.unit), "to check", "without value"].map(str::to_owned).to_vec();
    let row = |(name, group): (&String, &Group)| {
        let number = |number: u64| Cell::Number(number.to_string());
        let used = Cell::Number(shown.text(group.used));
        vec![Cell::Text(name.clone()), number(group.rows), used, number(group.to_check), number(group.missing)]
    };
    FileTable { name: format!("by {by}"), header, rows: groups.iter().map(row).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KWH: CounterFormat = CounterFormat::new(Counter::Energy, Unit::Kwh);

    fn row(building: &str, household: &str, used: Option<i64>, remark: &str) -> api::BillRow {
        let labels = [("building", building), ("household", household)];
        let remarks = Some(remark).filter(|text| !text.is_empty());
        api::BillRow {
            meter: format!("m{household}"),
            labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            begin: used.map(|_| 3_600_000),
            end: used.map(|used| 3_600_000 + used),
            used,
            end_at: 1_767_225_600_000,
            remarks: remarks
                .map(|text| api::BillRemark { code: "x".to_owned(), text: text.to_owned(), ..Default::default() })
                .into_iter()
                .collect(),
            ..Default::default()
        }
    }

    #[test]
    fn values_are_rounded_to_three_digits_in_the_unit_of_the_bill() {
        assert_eq!(
            [KWH.text(3_600_000), KWH.text(1_000_000), KWH.text(-1), KWH.text(-5_400_000)],
            ["1", "0.278", "0", "-1.5"]
        );
        assert_eq!(CounterFormat::new(Counter::Energy, Unit::Gj).text(12_345_000_000), "12.345");
        assert_eq!(CounterFormat::new(Counter::Volume, Unit::Gj).text(1_500_000), "1.5");
    }

    #[test]
    fn groups_add_up_what_is_known_and_count_the_rest() {
        let rows = [
            row("1", "101", Some(7_200_000), ""),
            row("1", "102", Some(3_600_000), "estimated"),
            row("2", "201", None, "never read"),
        ];
        let groups = groups(&rows, "building");
        assert_eq!(groups.get("1"), Some(&Group { rows: 2, used: 10_800_000, to_check: 1, missing: 0 }));
        assert_eq!(groups.get("2"), Some(&Group { rows: 1, used: 0, to_check: 1, missing: 1 }));
        let text = bill_text(&rows, Some(&("building", groups)), KWH, &Zone::named("UTC").expect("a zone"));
        assert!(
            text.trim_start().starts_with("BUILDING")
                && text.ends_with("3 rows: 3 kWh used; 2 to check, 1 without a value"),
            "{text}"
        );
    }

    #[test]
    fn places_with_the_same_number_are_added_up_apart_and_other_labels_together() {
        let rows = [("Elm", 1), ("Oak", 2), ("Oak", 4)].map(|(community, used)| {
            let mut row = row("3", "401", Some(used), "");
            row.labels.extend([("community".into(), community.into()), ("riser".into(), "east".into())]);
            row
        });
        let sums = |by| groups(&rows, by).iter().map(|(name, sum)| format!("{name}: {}", sum.used)).collect::<Vec<_>>();
        assert_eq!(sums("building"), ["Elm / 3: 1", "Oak / 3: 6"]);
        assert_eq!(sums("household"), ["Elm / 3 / 401: 1", "Oak / 3 / 401: 6"]);
        assert_eq!(sums("riser"), ["east: 7"]);
    }

    #[test]
    fn a_row_has_place_both_ends_and_the_remark() {
        let zone = Zone::named("Asia/Shanghai").expect("a zone");
        let rows = [row("1", "101", Some(7_200_000), "first read on 2025-12-03")];
        let text = bill_text(&rows, None, KWH, &zone);
        assert!(text.contains("1 / 101  m101") && text.contains("2026-01-01 08:00           2  first read"), "{text}");
        let sheet = bill_sheet(&rows, KWH, &zone);
        let cells = sheet.rows.first().expect("a row");
        assert_eq!((sheet.header.len(), cells.get(13)), (cells.len(), Some(&Cell::Number("2".to_owned()))));
    }
}
