//! The table of a building's flats, from a file or from the clipboard. Its values are checked when it is saved.

use api_messages::admin::Flat;
use message_codes::Message;
use message_codes::coded;

use super::columns::FLATS;
use super::harmless::Subject;
use super::quantities::Quantities;
use super::{Format, Import, LIMITS, Options, Report, measures};
use crate::table::{Cell, Limits, Marks, Row, Table, shortened};

/// Of one table.
pub const ROWS_MAX: usize = 2_000;

const FORMAT: Format = Format {
    columns: &FLATS,
    values: &["area", "name", "account", "meter"],
    preview: &[],
    further: &[],
    subject: |_| Some(Subject::Named),
};

pub fn read(bytes: &[u8], options: &Options) -> Import<Flat> {
    FORMAT.read_within(Limits { rows: ROWS_MAX, ..LIMITS }, bytes, options, |table, report| {
        check_one_building(table)?;
        let areas = Quantities::new(table, "area", measures::AREA, options.marks(&[]))?;
        Ok(table.rows().filter_map(|row| flat(row, &areas, report)).collect())
    })
}

pub fn check_length(rows: usize) -> Result<(), Message> {
    if rows <= ROWS_MAX { Ok(()) } else { Err(coded!(error::FlatsTooMany { rows, most: ROWS_MAX })) }
}

/// A floor area as somebody has typed it, with a decimal point; `None` if it is empty.
pub fn typed_area(text: &str) -> Result<Option<String>, Message> {
    let no_table = Table::default();
    let marks = Marks::Shown { others: &[], is_measured: |_| false };
    let area = Quantities::new(&no_table, "area", measures::AREA, marks)?.read_typed(Cell::literal(text))?;
    Ok(area.map(|area| area.to_string()))
}

fn check_one_building(table: &Table) -> Result<(), Message> {
    let mut buildings = table.rows().map(|row| row.cell("building").displayed()).filter(|name| !name.is_empty());
    let Some(one) = buildings.next() else { return Ok(()) };
    match buildings.find(|other| *other != one) {
        Some(other) => Err(coded!(error::FlatsOfTwoBuildings { one: shortened(&one), other: shortened(&other) })),
        None => Ok(()),
    }
}

/// `None` after an error.
fn flat(row: Row<'_>, areas: &Quantities<'_>, report: &mut Report) -> Option<Flat> {
    report.check_cells(row).then_some(())?;
    let texts = ["unit", "household", "name", "account", "meter"];
    let [unit, household, name, account, meter] =
        texts.map(|column| report.check(row, column, row.cell(column).text()));
    let area = report.check(row, "area", areas.read(row));
    let by_hand = report.check(row, "by_hand", row.cell("by_hand").flag());
    Some(Flat {
        unit: unit?,
        household: household?,
        area: area?.map(|area| area.to_string()).unwrap_or_default(),
        name: Some(name?).filter(|name| !name.is_empty()),
        account: Some(account?).filter(|account| !account.is_empty()),
        meter: meter?,
        by_hand: by_hand?,
        row: row.number(),
    })
}
