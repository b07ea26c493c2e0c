//! `hearth reading series`: the days or months of a meter, also those of years.

use base::timetable::Zone;
use protocol::api::admin as api;

use super::client::Session;
use super::failure::Failure;
use super::format::value_text;
use super::json;
use super::output::{Out, table};
use super::time::parse_utc_ms;

const DAY_MS: u64 = 86_400_000;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Name of the meter, or #ID; also of one that was removed
    meter: String,
    /// day or month
    #[arg(long, default_value = "day", value_parser = ["day", "month"])]
    by: String,
    /// From the day of this time on, such as 2025-11-01; in UTC
    #[arg(long, value_parser = parse_utc_ms)]
    from: Option<u64>,
    /// Up to the day of this time
    #[arg(long, value_parser = parse_utc_ms)]
    to: Option<u64>,
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let Args { meter, by: step, from, to } = args;
    let request = api::SeriesRequest { meter, step, from: from.unwrap_or(0), to: to.unwrap_or(0), fill_gaps: false };
    let reply = session.readings().series(request).await.map_err(Failure::of_read)?.into_inner();
    out.show(|| json::message(&reply), || series_table(&reply))
}

fn series_table(reply: &api::SeriesReply) -> String {
    let zone = Zone::or_utc(&reply.zone);
    let day = |moment: u64| zone.civil(moment).map_or_else(String::new, |time| time.date().to_string());
    let value = |quantity: &str, value, unit: &str| {
        value_text(&api::Value { quantity: quantity.to_owned(), value, unit: unit.to_owned() })
    };
    let row = |step: &api::SeriesStep| {
        let counters = step.counters.iter().map(|c| value(&c.quantity, c.value, &c.unit));
        let used = step.counters.iter().filter_map(|c| {
            // Usually it is since the day before.
            let is_long = step.begin.saturating_sub(c.used_since) > DAY_MS;
            let since = if is_long { format!(" since {}", day(c.used_since)) } else { String::new() };
            Some(value(&c.quantity, c.used?, &c.unit) + &since)
        });
        let means = step.ranges.iter().map(|range| value(&range.quantity, range.mean, &range.unit));
        let texts = [used.collect::<Vec<_>>(), counters.collect(), means.collect()].map(|texts| texts.join(", "));
        let [used, counters, means] = texts;
        [day(step.begin), step.readings.to_string(), used, counters, means]
    };
    table(["FROM", "READINGS", "USED", "COUNTERS", "MEAN"], &["READINGS"], reply.steps.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_used_over_several_days_says_since_when() {
        let step = |number: u64, used_since| {
            let counter = api::SeriesCounter {
                quantity: "energy".to_owned(),
                value: 7_200_000,
                unit: "J".to_owned(),
                at: number * DAY_MS + 1,
                used: Some(3_600_000),
                used_since,
                ..Default::default()
            };
            let (begin, end) = (number * DAY_MS, (number + 1) * DAY_MS);
            api::SeriesStep { begin, end, readings: 96, counters: vec![counter], ..Default::default() }
        };
        let reply =
            api::SeriesReply { steps: vec![step(9, 8 * DAY_MS + 1), step(12, 9 * DAY_MS + 1)], zone: String::new() };
        let text = series_table(&reply);
        let rows: Vec<&str> = text.lines().collect();
        assert!(rows.get(1).is_some_and(|row| row.contains("energy=1.000 kWh  ")), "{text}");
        assert!(rows.get(2).is_some_and(|row| row.contains("energy=1.000 kWh since 1970-01-10")), "{text}");
    }
}
