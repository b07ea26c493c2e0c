//! The columns of CSV and XLSX exports.
//!
//! Numbers are exact decimals, not floating point. Only kWh are rounded, to seven digits: finer than one joule, so that the
//! stored joules can be calculated back.

use std::borrow::Cow;
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::LazyLock;

use api_messages::admin::{ExportRow, Point};
use jiff::tz::TimeZone;
use message_codes::words::{READING_KINDS, VALVE_STATES};
use metering_model::amount::Dimension;
use metering_model::meter::{Declaration, PointValue, Quality};

use crate::language::Language;

#[derive(Debug)]
pub struct Column {
    header: String,
    source: Source,
}

/// Where the cells of a column come from.
#[derive(Debug, Clone, Copy)]
enum Source {
    Field(for<'r> fn(&'r ExportRow) -> Cell<'r>),
    Quantity(&'static Declaration),
}

impl Column {
    fn of_quantity(quantity: &'static Declaration) -> Self {
        let header = match quantity.measure.ascii {
            "" => quantity.export_name().to_owned(),
            unit => format!("{} [{unit}]", quantity.export_name()),
        };
        Self { header, source: Source::Quantity(quantity) }
    }

    pub fn cell<'r>(&self, row: &'r ExportRow) -> Cell<'r> {
        match self.source {
            Source::Field(cell) => cell(row),
            Source::Quantity(quantity) if quantity.measure.dimension == Dimension::Energy => {
                kwh(row.value(quantity.number))
            }
            Source::Quantity(quantity) => {
                scaled(row.value(quantity.number), quantity.measure.shown.size.ilog10() as u8)
            }
        }
    }

    /// Its cell, with words in place of codes.
    pub(super) fn worded<'r>(&self, row: &'r ExportRow, language: Language) -> Cell<'r> {
        match (self.header.as_str(), self.cell(row)) {
            ("kind", _) => text(language.word(READING_KINDS, &row.kind)),
            ("valve", _) => text(language.word(VALVE_STATES, &row.valve)),
            ("quality_words", Cell::Text(flags)) => Cell::Text(language.flags(&flags, "+").into()),
            ("missed", Cell::Text(reason)) => Cell::Text(language.reason(&reason).into()),
            (_, cell) => cell,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cell<'r> {
    Empty,
    Text(Cow<'r, str>),
    /// Unix ms, shown in UTC.
    Utc(u64),
    /// Unix ms, shown in the export's time zone.
    Local(u64),
    Number(Decimal),
}

/// 1.25 is 125 units with 2 digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Decimal {
    pub units: i128,
    pub digits: u8,
}

/// Stands for the export's time zone in the name of a column.
const ZONE: &str = "[ZONE]";

/// The column `"header": format(field)`.
macro_rules! field {
    ($header:literal: $format:ident($field:ident)) => {
        Column { header: $header.to_owned(), source: Source::Field(|row| field!($format row.$field)) }
    };
    (text $value:expr) => { text(&$value) };
    (utc $value:expr) => { Cell::Utc($value) };
    (local $value:expr) => { Cell::Local($value) };
    (whole $value:expr) => { scaled($value.map(i64::from), 0) };
    (id $value:expr) => { Cell::Number(Decimal { units: $value.into(), digits: 0 }) };
    (flags $value:expr) => { quality_words($value).map_or(Cell::Empty, |words| Cell::Text(words.into())) };
    (points $value:expr) => { points_text(&$value).map_or(Cell::Empty, |points| Cell::Text(points.into())) };
}

/// The numbers of the quantities whose columns stand together. Each group came with another release, and the last is open.
pub(super) const QUANTITY_GROUPS: [RangeInclusive<u32>; 4] = [1..=11, 12..=21, 22..=23, 24..=u32::MAX];

/// The quantities with these numbers.
pub(super) fn quantities(numbers: RangeInclusive<u32>) -> impl Iterator<Item = &'static Declaration> {
    Declaration::all().filter(move |quantity| numbers.contains(&quantity.number))
}

/// All columns. Released ones keep their places, so a new quantity comes last.
static COLUMNS: LazyLock<Vec<Column>> = LazyLock::new(|| {
    let [in_columns, of_rooms, sums, later] =
        QUANTITY_GROUPS.map(|numbers| quantities(numbers).map(Column::of_quantity));
    let mut columns = vec![
        field!("meter": text(meter)),
        field!("line": text(line)),
        field!("slot [UTC]": utc(slot)),
        field!("slot [ZONE]": local(slot)),
        field!("kind": text(kind)),
        field!("read_at [UTC]": utc(read_at)),
        field!("read_at [ZONE]": local(read_at)),
    ];
    columns.extend(in_columns);
    columns.extend([
        field!("meter_time": text(meter_time)),
        field!("valve": text(valve)),
        field!("quality": whole(quality)),
        field!("quality_words": flags(quality)),
        field!("missed": text(missed)),
        field!("region": text(region)),
        field!("station": text(station)),
        field!("community": text(community)),
        field!("building": text(building)),
        field!("unit": text(unit)),
        field!("household": text(household)),
        field!("labels": text(labels)),
    ]);
    columns.extend(of_rooms);
    columns.extend([
        field!("due_date": text(due_date)),
        field!("identity": text(identity)),
        field!("meter_id": id(meter_id)),
    ]);
    columns.extend(sums);
    columns.push(field!("points": points(points)));
    columns.extend(later);
    columns
});

/// The columns with their names. Those for local times are left out where the zone is UTC.
pub fn columns(zone: &TimeZone) -> Vec<(String, &'static Column)> {
    let name = zone.iana_name().unwrap_or("UTC");
    let zone_name = format!("[{name}]");
    let shown = COLUMNS.iter().filter(|column| name != "UTC" || !column.header.ends_with(ZONE));
    shown.map(|column| (column.header.replace(ZONE, &zone_name), column)).collect()
}

/// `low-battery+jump`; `None` where the reading has no marks.
pub fn quality_words(quality: Option<u32>) -> Option<String> {
    quality.filter(|marks| *marks != 0).map(|marks| Quality(marks).words().join("+"))
}

/// `S1=10.52 °C;S2=;R2=on`; `None` where the reading has no points.
pub(super) fn points_text(points: &[Point]) -> Option<String> {
    let texts = Vec::from_iter(points.iter().map(|point| PointValue::from(point.clone()).to_string()));
    (!texts.is_empty()).then(|| texts.join(";"))
}

fn text(text: &str) -> Cell<'_> {
    if text.is_empty() { Cell::Empty } else { Cell::Text(Cow::Borrowed(text)) }
}

fn scaled(value: Option<i64>, digits: u8) -> Cell<'static> {
    value.map_or(Cell::Empty, |value| Cell::Number(Decimal { units: value.into(), digits }.without_trailing_zeros()))
}

fn kwh(joule: Option<i64>) -> Cell<'static> {
    // 10^7 / 3,600,000 = 25 / 9. Adding 4 rounds to the nearest ninth: a remainder is never exactly half of 9.
    let ninths = |joule: i64| i128::from(joule) * 25;
    let rounded = |ninths: i128| (ninths.abs() + 4) / 9 * ninths.signum();
    joule.map_or(Cell::Empty, |joule| {
        Cell::Number(Decimal { units: rounded(ninths(joule)), digits: 7 }.without_trailing_zeros())
    })
}

impl Decimal {
    fn without_trailing_zeros(mut self) -> Self {
        while self.digits > 0 && self.units % 10 == 0 {
            (self.units, self.digits) = (self.units / 10, self.digits - 1);
        }
        self
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.units < 0 { "-" } else { "" };
        let (units, scale) = (self.units.unsigned_abs(), 10_u128.pow(self.digits.into()));
        match self.digits {
            0 => write!(f, "{sign}{units}"),
            digits => write!(f, "{sign}{}.{:0width$}", units / scale, units % scale, width = usize::from(digits)),
        }
    }
}

/// `2026-01-01T00:00:00.007Z`
pub fn utc_text(unix_ms: u64) -> String {
    let stamp = i64::try_from(unix_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    stamp.map_or_else(|| unix_ms.to_string(), |stamp| format!("{stamp:.3}"))
}

#[cfg(test)]
#[allow(clippy::panic)]
mod tests {
    use super::*;

    fn shown(cell: &Cell<'_>) -> String {
        match cell {
            Cell::Number(decimal) => decimal.to_string(),
            other => format!("{other:?}"),
        }
    }

    #[test]
    fn decimals_are_exact_and_have_no_trailing_zeros() {
        assert_eq!(shown(&scaled(Some(65_120), 3)), "65.12");
        assert_eq!(shown(&scaled(Some(-5), 3)), "-0.005");
        assert_eq!(shown(&scaled(Some(7_000_000), 6)), "7");
        assert_eq!(shown(&scaled(Some(0), 6)), "0");
        assert_eq!(shown(&scaled(Some(i64::MIN), 6)), "-9223372036854.775808");
        assert_eq!(shown(&kwh(Some(7_200_000))), "2");
        assert_eq!(shown(&kwh(Some(-1))), "-0.0000003");
        assert_eq!(scaled(None, 3), Cell::Empty);
    }

    #[test]
    fn the_stored_joules_can_be_calculated_back_from_the_kwh() {
        let spread = (0..2_000).flat_map(|n| [n, -n, i64::MAX - n, i64::MIN + n, n * 987_654_321_987]);
        for joule in spread {
            let Cell::Number(Decimal { units, digits }) = kwh(Some(joule)) else { panic!("{joule} is no number") };
            let units = units * 10_i128.pow((7 - digits).into());
            // units * 0.36, rounded
            let back = (units.abs() * 36 + 50) / 100 * units.signum();
            assert_eq!(back, i128::from(joule));
        }
    }

    #[test]
    fn times_are_written_in_utc_with_milliseconds() {
        assert_eq!(utc_text(1_767_225_600_007), "2026-01-01T00:00:00.007Z");
        assert_eq!(utc_text(0), "1970-01-01T00:00:00.000Z");
    }
}
