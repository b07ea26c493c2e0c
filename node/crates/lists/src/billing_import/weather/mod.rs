//! A file of outdoor temperatures, as the mean of each day. It has one series, which has to make sense as weather.

mod means;
mod seasons;

use billing::Decimal;
use jiff::SignedDuration;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use means::Sample;
use message_codes::Message;
use message_codes::coded;

use super::clock::{Clock, Shift, When, shown, zone_name};
use super::columns::WEATHER;
use super::harmless::Subject;
pub use super::scale::Scale;
use super::{Format, Import, Options, Origin, Report, Tally, extremes};
use crate::table::{Numbers, Row, Table, agreed_unit, heading_unit, key, shortened, unknown_unit};

const COLUMN: &str = "temperature";
const FORMAT: Format = Format {
    columns: &WEATHER,
    values: &[COLUMN],
    preview: &["day", "temperature_c", "values"],
    further: &[],
    subject: |_| Some(Subject::Weather),
};
/// °C
const LEAST: i32 = -70;
const MOST: i32 = 60;
/// Up to this part of a file, implausible values are faults of a sensor. With more, its unit or its column is wrong.
const IMPLAUSIBLE_PERCENT_MAX: usize = 2;
/// A wrong unit spoils at least this part of the days.
const WRONG_UNIT_PERCENT_MIN: usize = 10;
/// Up to this part of a file, two values at one time followed each other within a minute. With more, it has two series.
const TWICE_PERCENT_MAX: usize = 10;
/// What weather services write for a value that they do not have, without its sign and its point.
const NO_VALUES: [&str; 7] = ["999", "9999", "99999", "999999", "32766", "32767", "32768"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DayMean {
    /// In the zone of the plant.
    pub day: Date,
    pub milli_celsius: i32,
}

struct Value<'a> {
    row: Row<'a>,
    when: When,
    number: Decimal,
    /// `None`: neither the file nor the request names one.
    scale: Option<Scale>,
}

impl Value<'_> {
    fn celsius(&self) -> Decimal {
        self.scale.unwrap_or(Scale::Celsius).celsius(self.number)
    }

    fn sample(&self, celsius: Decimal) -> Sample {
        Sample { at: self.when.at, local: (!self.when.has_offset).then_some(self.when.local), celsius }
    }
}

fn is_plausible(celsius: Decimal) -> bool {
    (LEAST.into()..=MOST.into()).contains(&celsius)
}

/// In the order of their days. With a `given` unit, a series is not held against the seasons.
pub fn read(bytes: &[u8], options: &Options, given: Option<Scale>, plant: &TimeZone) -> Import<DayMean> {
    FORMAT.read(bytes, options, |table, report| {
        let clock = Clock::new(table, options)?;
        let mut values = values(table, options, given, &clock, report)?;
        check_station(&values, report);
        order(&mut values, report);
        let is_daily = values.iter().all(|value| value.when.local.time() == Time::midnight());
        if !is_daily && clock.has_default_zone() && values.iter().any(|value| !value.when.has_offset) {
            report.note(Origin::default(), "", coded!(file::TimesLocal { zone: zone_name(&options.zone) }));
        }
        if given.is_none() && !report.has_errors() {
            check_sense(&values, plant)?;
        }
        let days = means::days(&plausible(&values, report), plant);
        let mut incomplete = Tally::NONE;
        days.iter().filter(|(_, sum)| sum.mean().is_none()).for_each(|(day, _)| incomplete.add(day));
        if let Some(day) = incomplete.first {
            report.note(Origin::default(), "", coded!(file::DaysIncomplete { days: incomplete.count, day }));
        }
        let means: Vec<_> = days.iter().filter_map(|(day, sum)| Some((*day, sum.mean()?, sum.values))).collect();
        let spans = extremes(means.iter().map(|(day, ..)| *day)).zip(extremes(means.iter().map(|(_, mean, _)| *mean)));
        if let Some(((first, last), (least, most))) = spans {
            report.range(coded!(file::RangeOfTemperatures { days: means.len(), first, last, least, most }));
        }
        let stored = |(day, mean, values): (Date, Decimal, u32)| {
            report.preview(|| [day.to_string(), mean.to_string(), values.to_string()]);
            let milli = (mean * Decimal::ONE_THOUSAND).round();
            DayMean { day, milli_celsius: milli.try_into().expect("every value is plausible") }
        };
        Ok(means.into_iter().map(stored).collect())
    })
}

/// `within` is the heading or the cell that has it.
fn scale(text: &str, within: &str) -> Result<Scale, Message> {
    Scale::named(text).ok_or_else(|| unknown_unit(within, COLUMN, &Scale::ALL.map(Scale::name).join(", ")))
}

fn values<'a>(
    table: &'a Table,
    options: &Options,
    given: Option<Scale>,
    clock: &Clock<'_>,
    report: &mut Report,
) -> Result<Vec<Value<'a>>, Message> {
    let above = |row: Row<'_>| {
        let heading = row.heading(COLUMN).unwrap_or_default();
        let own = heading_unit(heading, |unit| Scale::named(unit).is_some()).map(|unit| scale(unit, heading));
        agreed([own.transpose()?, given])
    };
    let above = table.heading_rows().map(above).collect::<Result<Vec<_>, _>>()?;
    let numbers = Numbers::new(table, COLUMN, options.marks(&[]));
    let (mut values, mut empty, mut titles) = (Vec::new(), Tally::NONE, table.asides().collect::<Vec<_>>());
    for row in table.rows() {
        if !report.check_cells(row) {
            continue;
        }
        match report.check(row, COLUMN, number(&numbers, row, above.get(row.block()).copied().flatten())) {
            Some(Some((number, scale))) => match clock.read(row) {
                Ok(when) => values.push(Value { row, when, number, scale }),
                Err((column, message)) => report.error(row, column, message),
            },
            Some(None) => {
                empty.add(row);
                titles.extend((!clock.is_in(row)).then_some(row));
            }
            None => {}
        }
    }
    report.note_empty_rows(empty);
    if values.iter().any(|value| value.scale.is_none())
        && let Some((row, scale)) = titles.into_iter().find_map(|row| Some((row, Scale::mentioned(&row.text())?)))
    {
        report.error(
            row,
            "",
            coded!(file::TemperatureUnitMentioned { text: shortened(&row.text()), unit: scale.name() }),
        );
    }
    Ok(values)
}

fn agreed<const N: usize>(scales: [Option<Scale>; N]) -> Result<Option<Scale>, Message> {
    agreed_unit(scales, |scale| scale.name())
}

fn number(
    numbers: &Numbers<'_>,
    row: Row<'_>,
    above: Option<Scale>,
) -> Result<Option<(Decimal, Option<Scale>)>, Message> {
    let Some((number, suffix)) = numbers.read(row.cell(COLUMN))? else { return Ok(None) };
    let (cell, beside) = (row.cell(COLUMN).displayed(), row.cell("temperature_unit").displayed());
    let named = |text: &str, within: &str| (!text.is_empty()).then(|| scale(text, within)).transpose();
    let scale = agreed([above, named(&suffix, &cell)?, named(&beside, &beside)?])?;
    let is_none = NO_VALUES.contains(&number.normalize().mantissa().unsigned_abs().to_string().as_str())
        && !is_plausible(scale.unwrap_or(Scale::Celsius).celsius(number));
    Ok((!is_none).then_some((number, scale)))
}

fn check_station(values: &[Value<'_>], report: &mut Report) {
    let stations = values.iter().map(|value| (value.row, value.row.cell("station").displayed()));
    let mut named = stations.filter(|(_, station)| !station.is_empty());
    let Some((first, other)) = named.next() else { return };
    if let Some((row, text)) = named.find(|(_, station)| *station != other && key(station) != key(&other)) {
        let (text, other) = (shortened(&text), shortened(&other));
        report.error(row, "station", coded!(file::StationsDiffer { text, row: Origin::from(first), other }));
    }
}

/// By time, and one for each.
fn order(values: &mut Vec<Value<'_>>, report: &mut Report) {
    values.sort_by_key(|value| value.when.at);
    for same in values.chunk_by_mut(|one, next| one.when.at == next.when.at) {
        if let [_, Value { when, .. }] = same
            && let Shift::Repeated(minutes) = when.shift
        {
            when.at += SignedDuration::from_mins(minutes.into());
        }
    }
    values.sort_by_key(|value| (value.when.at, value.when.shift == Shift::Skipped));
    let (count, mut twice, mut is_daily) = (values.len(), Tally::NONE, true);
    values.dedup_by(|next, kept| {
        is_daily &= next.when.local.time() == Time::midnight();
        let is_same = next.when.at == kept.when.at;
        if is_same && next.celsius() != kept.celsius() && next.when.shift != Shift::Skipped {
            twice.add((next.row, next.when.local, next.celsius(), kept.celsius(), kept.row));
            std::mem::swap(next, kept);
        }
        is_same
    });
    let is_series = is_daily || twice.count as usize * 100 > count * TWICE_PERCENT_MAX;
    if let Some((row, time, value, other, first)) = twice.first.filter(|_| is_series && !report.has_errors()) {
        let [value, other] = [value, other].map(|celsius| celsius.round_dp(3).normalize());
        report.error(
            row,
            COLUMN,
            coded!(file::TemperatureTwice { time: shown(time), value, other, row: Origin::from(first) }),
        );
    }
}

/// The daily means of the plausible values, and the other values with their days.
fn series(values: &[Value<'_>], scale: Option<Scale>, plant: &TimeZone) -> [Vec<(Date, Decimal)>; 2] {
    let samples = values
        .iter()
        .map(|value| value.sample(scale.map_or_else(|| value.celsius(), |scale| scale.celsius(value.number))));
    let (good, bad): (Vec<_>, Vec<_>) = samples.partition(|sample| is_plausible(sample.celsius));
    let means = means::days(&good, plant).into_iter().filter_map(|(day, sum)| Some((day, sum.mean()?)));
    let others = bad.iter().map(|sample| (plant.to_datetime(sample.at).date(), sample.celsius.round_dp(3).normalize()));
    [means.collect(), others.collect()]
}

/// A series that is no weather is refused, with the units in which it would be.
fn check_sense(values: &[Value<'_>], plant: &TimeZone) -> Result<(), Message> {
    let [means, implausible] = series(values, None, plant);
    let odd = seasons::odd_days(&means, plant);
    let is_much = |part: usize, all: usize| part > 0 && part * 100 >= all * WRONG_UNIT_PERCENT_MIN;
    let fits = |scale: &Scale| {
        let [means, implausible] = series(values, Some(*scale), plant);
        implausible.len() * 100 <= values.len() * IMPLAUSIBLE_PERCENT_MAX && seasons::odd_days(&means, plant).is_empty()
    };
    let may_be_unit = is_much(odd.len(), means.len()) || is_much(implausible.len(), values.len());
    let units: Vec<_> = Scale::ALL.into_iter().filter(|_| may_be_unit).filter(fits).map(Scale::name).collect();
    match odd.iter().max_by_key(|(_, mean)| mean.abs()).or(implausible.first()) {
        Some((day, mean)) if !units.is_empty() => {
            Err(coded!(file::TemperatureUnitDoubtful { day, mean, units: units.join(" / ") }))
        }
        Some((day, mean)) if !odd.is_empty() => Err(coded!(file::TemperatureSeriesOdd { day, mean })),
        _ => Ok(()),
    }
}

fn plausible(values: &[Value<'_>], report: &mut Report) -> Vec<Sample> {
    let (good, bad): (Vec<_>, Vec<_>) = values.iter().partition(|value| is_plausible(value.celsius()));
    let (least, most) = (LEAST, MOST);
    if bad.len() * 100 > values.len() * IMPLAUSIBLE_PERCENT_MAX {
        for value in bad {
            report.error(value.row, COLUMN, coded!(file::TemperatureImplausible { text: value.number, least, most }));
        }
    } else if let Some(first) = bad.first() {
        report.note(
            first.row,
            COLUMN,
            coded!(file::TemperaturesIgnored { values: bad.len(), text: first.number, least, most }),
        );
    }
    good.into_iter().map(|value| value.sample(value.celsius())).collect()
}
