//! `hearth reading series`: the hours, days or months of a meter, also those of years.

use api_messages::admin as api;
use base::timetable::Zone;
use client::failure::Failure;
use client::format::value_text;
use client::json;
use client::output::{Out, table};
use client::session::Session;
use client::time::parse_utc_ms;

use super::billing::text::remarks;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Name of the meter, or #ID; also of one that was removed
    meter: String,
    /// hour (the last 48), day or month
    #[arg(long, default_value = "day", value_parser = ["hour", "day", "month"])]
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
    let request = api::SeriesRequest { meter, step, from: from.unwrap_or(0), to: to.unwrap_or(0), fill_gaps: true };
    let reply = session.readings().series(request).await.map_err(Failure::of_read)?.into_inner();
    out.show(|| json::message(&reply), || series_table(&reply))
}

fn series_table(reply: &api::SeriesReply) -> String {
    let zone = Zone::or_utc(&reply.zone);
    let has_hours = reply.steps.iter().filter_map(|step| zone.civil(step.begin)).any(|time| time.hour() != 0);
    let format = if has_hours { "%F %R" } else { "%F" };
    let day = |moment: u64| zone.civil(moment).map_or_else(String::new, |time| time.strftime(format).to_string());
    let value = |quantity: &str, value, unit: &str| {
        value_text(&api::Value { quantity: quantity.to_owned(), value, unit: unit.to_owned() })
    };
    let row = |step: &api::SeriesStep| {
        let counters = step.counters.iter().map(|c| value(&c.quantity, c.value, &c.unit));
        let used = step.counters.iter().filter_map(|c| Some(value(&c.quantity, c.used?, &c.unit)));
        let means = step.ranges.iter().map(|range| value(&range.quantity, range.mean, &range.unit));
        let texts = [used.collect::<Vec<_>>(), counters.collect(), means.collect()].map(|texts| texts.join(", "));
        let [used, counters, means] = texts;
        [day(step.begin), step.readings.to_string(), used, counters, means, status(step)]
    };
    table(["FROM", "READINGS", "USED", "COUNTERS", "MEAN", "STATUS"], &["READINGS"], reply.steps.iter().map(row))
}

/// One text where all counters agree; otherwise those that are not simply measured.
fn status(step: &api::SeriesStep) -> String {
    let text = |counter: &api::SeriesCounter| match counter.remarks.as_slice() {
        [] => counter.status.clone(),
        all => format!("{} ({})", counter.status, remarks(all)),
    };
    let texts: Vec<_> = step.counters.iter().map(|counter| (&counter.quantity, text(counter))).collect();
    match texts.first() {
        Some((_, first)) if texts.iter().all(|(_, text)| text == first) => first.clone(),
        _ => {
            let notable = texts.iter().filter(|(_, text)| !text.is_empty() && text != "measured");
            notable.map(|(quantity, text)| format!("{quantity}: {text}")).collect::<Vec<_>>().join(", ")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_says_which_of_its_counters_is_not_measured() {
        let of = |statuses: [&str; 2]| {
            let counter = |(quantity, status): (&str, &str)| api::SeriesCounter {
                quantity: quantity.to_owned(),
                status: status.to_owned(),
                ..Default::default()
            };
            let counters = ["energy", "volume"].into_iter().zip(statuses).map(counter).collect();
            status(&api::SeriesStep { counters, ..Default::default() })
        };
        assert_eq!(of(["estimated", "estimated"]), "estimated");
        assert_eq!(of(["held", "measured"]), "energy: held");
    }
}
