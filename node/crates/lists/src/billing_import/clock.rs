//! When a row was measured: its columns `time` and `day`, in the zone that the cell, the heading or the request names.

use jiff::civil::{DateTime, date};
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};
use jiff::{SignedDuration, Timestamp};
use message_codes::Message;
use message_codes::coded;

use super::Options;
use crate::table::{Fit, Moment, Row, Table, Times, fold_all, is_time_format, qualifier, shortened};

const COLUMNS: [&str; 2] = ["time", "day"];
/// What a heading calls the zone of the request.
const LOCAL: [&str; 4] = ["local", "lokal", "ortszeit", "本地"];
const EARLIEST: DateTime = date(1971, 1, 1).at(0, 0, 0, 0);
/// The clock of another system may be ahead.
const FUTURE_MAX: SignedDuration = SignedDuration::from_mins(5);

/// Of two headings of times the one in UTC is read: it has no hour twice.
pub fn fit(text: &str) -> Option<Fit> {
    match zone(text) {
        Some(zone) if zone == TimeZone::UTC => Some(Fit::Best),
        zone => (zone.is_some() || LOCAL.contains(&text.to_lowercase().as_str())).then_some(Fit::Good),
    }
}

/// `UTC`, `Europe/Berlin`, `UTC+8`, `北京时间`
fn zone(text: &str) -> Option<TimeZone> {
    let text = fold_all(text).to_lowercase().replace(' ', "");
    let hours = |hours| Offset::from_hours(hours).ok().map(TimeZone::fixed);
    match text.strip_prefix("utc").or_else(|| text.strip_prefix("gmt")) {
        Some("") => Some(TimeZone::UTC),
        Some(offset) => hours(offset.trim_end_matches(":00").parse().ok()?),
        None if text == "北京时间" => hours(8),
        None => TimeZone::get(&text).ok().filter(|_| text.contains('/')),
    }
}

pub fn zone_name(zone: &TimeZone) -> String {
    zone.iana_name().map_or_else(|| format!("UTC{}", zone.to_offset(Timestamp::UNIX_EPOCH)), str::to_owned)
}

/// How a time of the clock on the wall fits its zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shift {
    None,
    /// It occurs again, so many minutes later.
    Repeated(u16),
    /// It does not exist, and was moved forward.
    Skipped,
}

#[derive(Debug, Clone)]
pub struct When {
    /// As it is written.
    pub local: DateTime,
    pub has_offset: bool,
    pub zone: TimeZone,
    /// The earlier one, where there are two.
    pub at: Timestamp,
    pub shift: Shift,
}

pub struct Clock<'a> {
    times: [Times<'a>; 2],
    /// By block.
    zones: Vec<TimeZone>,
    /// Whether a block is read in the zone of the request.
    has_default_zone: bool,
    now: Timestamp,
}

impl<'a> Clock<'a> {
    pub fn new(table: &'a Table, options: &Options) -> Result<Self, Message> {
        let named = |row: Row<'_>| {
            let mut headings = COLUMNS.iter().filter_map(|column| row.heading(column));
            headings
                .find_map(|heading| Some(named_zone(heading)).filter(|named| *named != Ok(None)))
                .unwrap_or(Ok(None))
        };
        let zones = table.heading_rows().map(named).collect::<Result<Vec<_>, _>>()?;
        Ok(Self {
            times: COLUMNS.map(|column| Times::new(table, column)),
            has_default_zone: zones.contains(&None),
            zones: zones.into_iter().map(|zone| zone.unwrap_or_else(|| options.zone.clone())).collect(),
            now: options.now,
        })
    }

    pub const fn has_default_zone(&self) -> bool {
        self.has_default_zone
    }

    /// Whether the row has something that is written as a time or a day.
    pub fn is_in(&self, row: Row<'_>) -> bool {
        self.times
            .iter()
            .zip(COLUMNS)
            .any(|(times, column)| times.read(row.cell(column)).is_ok_and(|time| time.is_some()))
    }

    /// An error has its column.
    pub fn read(&self, row: Row<'_>) -> Result<When, (&'static str, Message)> {
        let [times, days] = &self.times;
        let time = times.read(row.cell("time")).map_err(|message| ("time", message))?;
        let (column, moment) = match time {
            Some(time) if time.day.is_some() => {
                // They may be in two zones.
                let day = days.read(row.cell("day")).ok().flatten().and_then(|day| day.day);
                match day.zip(time.day).filter(|(day, own)| day.duration_since(*own).as_hours().abs() > 24) {
                    Some((day, time)) => return Err(("day", coded!(file::DaysDiffer { day, time }))),
                    None => ("time", time),
                }
            }
            _ => match (days.read(row.cell("day")).map_err(|message| ("day", message))?, time) {
                (Some(day), Some(time)) => ("day", Moment { day: day.day, ..time }),
                (Some(day), None) => ("day", day),
                (None, _) if row.heading("day").is_some() => return Err(("day", coded!(file::CellMissing))),
                (None, Some(time)) => ("time", time),
                (None, None) => return Err(("time", coded!(file::CellMissing))),
            },
        };
        let local = moment.local().ok_or_else(|| (column, row.cell(column).no_time()))?;
        let of_block = self.zones.get(row.block()).cloned().unwrap_or(TimeZone::UTC);
        let unknown = || (column, coded!(file::TimeZoneUnknown { text: shortened(&row.cell(column).displayed()) }));
        let lettered = moment.letters.map(|letters| lettered_offset(&of_block, local, &letters).ok_or_else(unknown));
        let offset = lettered.transpose()?.or(moment.offset);
        let zone = offset.map_or(of_block, TimeZone::fixed);
        let ambiguous = zone.to_ambiguous_timestamp(local);
        let shift = match ambiguous.offset() {
            AmbiguousOffset::Unambiguous { .. } => Shift::None,
            AmbiguousOffset::Gap { .. } => Shift::Skipped,
            AmbiguousOffset::Fold { before, after } => Shift::Repeated(before.duration_since(after).as_mins() as u16),
        };
        let is_past = |at: &Timestamp| local >= EARLIEST && at.duration_since(self.now) <= FUTURE_MAX;
        let at = ambiguous.compatible().ok().filter(is_past);
        let at = at.ok_or_else(|| (column, coded!(file::TimeNotPast { text: shown(local) })))?;
        Ok(When { local, has_offset: offset.is_some(), zone, at, shift })
    }
}

/// `CST` is in Shanghai and in Chicago, so it counts only where the zone has these letters at that time.
fn lettered_offset(zone: &TimeZone, local: DateTime, letters: &str) -> Option<Offset> {
    let both = [zone.to_ambiguous_timestamp(local).earlier(), zone.to_ambiguous_timestamp(local).later()];
    let mut offsets = both.into_iter().flatten().map(|at| zone.to_offset_info(at));
    offsets.find(|offset| offset.abbreviation().eq_ignore_ascii_case(letters)).map(|offset| offset.offset())
}

/// Other additions, such as `(yyyy-mm-dd)`, say nothing about the zone.
fn named_zone(heading: &str) -> Result<Option<TimeZone>, Message> {
    let Some(text) = qualifier(heading, fit) else { return Ok(None) };
    let upper = text.to_uppercase();
    let is_abbreviation = (3..=4).contains(&text.len()) && text == upper && text.is_ascii();
    let is_meant = is_abbreviation || text.contains('/') || upper.starts_with("UTC") || upper.starts_with("GMT");
    match zone(text) {
        None if is_meant && !is_time_format(text) => {
            Err(coded!(file::HeadingZoneUnknown { heading: shortened(heading) }))
        }
        zone => Ok(zone),
    }
}

pub fn shown(time: DateTime) -> String {
    crate::sheet::Cell::Time(time).text().into_owned()
}
