//! What the readings of a file amount to: a wrong unit or decimal mark shows in the use of a day.

use billing::{Counter, Unit};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use message_codes::coded;

use super::{History, Value};
use crate::billing_import::{Report, extremes};

const DAY_MS: i128 = 86_400_000;

/// `names` are those of the `histories`.
pub fn report(histories: &[History], names: &[String], zone: &TimeZone, report: &mut Report) {
    let day =
        |at| Timestamp::from_millisecond(at).map(|at| zone.to_datetime(at).date().to_string()).unwrap_or_default();
    for kind in Counter::ALL {
        let of_meters = histories.iter().zip(names).filter_map(|(history, name)| {
            let mut registers = history.values.chunk_by(|one, next| one.counter == next.counter);
            Some((registers.find(|values| values.iter().take(1).any(|value| value.counter == kind))?, name.as_str()))
        });
        let of_meters: Vec<_> = of_meters.collect();
        let all = || of_meters.iter().flat_map(|(values, _)| *values);
        let spans = extremes(all().map(|value| value.at)).zip(extremes(all().map(|value| value.value)));
        let Some(((first, last), (least, most))) = spans else { continue };
        let shown = Unit::KWH.showing(kind);
        let (counter, unit, values, meters) = (kind.name(), shown.name(), all().count(), of_meters.len());
        let (first, last, least, most) = (day(first), day(last), shown.amount(least), shown.amount(most));
        report.range(coded!(file::RangeOfReadings { counter, values, meters, first, last, least, most, unit }));
        let uses = of_meters.iter().filter_map(|(values, name)| Some((daily_use(values)?, *name)));
        if let Some(((least, low), (most, high))) = extremes(uses) {
            let (least, most) = (shown.amount(least), shown.amount(most));
            report.range(coded!(file::RangeOfUse { counter, least, low, most, high, unit }));
        }
    }
}

/// Over the steps in which one device went on.
fn daily_use(values: &[Value]) -> Option<i64> {
    let shown = || values.iter().filter(|value| value.value > 0);
    let steps = shown().zip(shown().skip(1)).filter(|(one, next)| one.serial == next.serial && one.value <= next.value);
    let (used, span) = steps.fold((0, 0), |(used, span), (one, next)| {
        (used + i128::from(next.value - one.value), span + i128::from(next.at - one.at))
    });
    (used * DAY_MS).checked_div(span)?.try_into().ok()
}
