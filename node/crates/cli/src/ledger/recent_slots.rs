//! `hearth ledger --recent`: the last 24 hours by quarters of an hour.

use api_messages::admin as api;
use client::failure::Failure;
use client::format::count;
use client::json;
use client::output::{Out, table};
use client::session::Session;
use client::time::Zone;

const QUARTER_MS: u64 = 15 * 60 * 1000;
/// Of the two days that the cluster tells.
const SHOWN: usize = 24 * 4;
const COUNTS: [&str; 6] = ["DUE", "ON TIME", "LATE", "BACKFILLED", "MISSED", "METERS NOT READ"];

/// A meter, a line, or all meters of the `selector` and of the `places` that are named.
pub(super) async fn show(
    session: &Session,
    out: Out,
    zone: &Zone,
    (selector, places): (String, [(&str, String); 4]),
    (line, meter): (String, String),
) -> Result<(), Failure> {
    let places = places.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| format!("{name}={value}"));
    let terms: Vec<_> = Some(selector).filter(|text| !text.is_empty()).into_iter().chain(places).collect();
    let one = |name: String| Some(name).filter(|name| !name.is_empty()).into_iter().collect::<Vec<_>>();
    let request = api::RecentRequest { selector: terms.join(","), lines: one(line), meters: one(meter) };
    let reply = session.ledger().recent(request).await.map_err(Failure::of_read)?.into_inner();
    out.show(|| json::message(&reply), || text(&reply, zone))
}

fn text(reply: &api::RecentReply, zone: &Zone) -> String {
    let asked = reply.meters.first().or(reply.lines.first()).or(reply.all.as_ref());
    let counts = asked.cloned().unwrap_or_default();
    let quarters = counts.on_time.len();
    let at = |numbers: &[u32], quarter: usize| u64::from(numbers.get(quarter).copied().unwrap_or(0));
    let row = |quarter: usize| {
        let outcomes = [&counts.on_time, &counts.late, &counts.backfilled, &counts.missed].map(|all| at(all, quarter));
        let [on_time, late, backfilled, missed] = outcomes.map(count);
        let begins = zone.local_text(reply.begins + quarter as u64 * QUARTER_MS);
        let due = count(outcomes.iter().sum());
        [begins, due, on_time, late, backfilled, missed, count(at(&counts.meters_unread, quarter))]
    };
    let rows = (quarters.saturating_sub(SHOWN)..quarters).map(row);
    let begins = format!("BEGINS ({})", zone.name());
    let [due, on_time, late, backfilled, missed, unread] = COUNTS;
    let header = [begins.as_str(), due, on_time, late, backfilled, missed, unread];
    format!("{}\n\n{}", table(header, &COUNTS, rows), known(reply, zone))
}

fn known(reply: &api::RecentReply, zone: &Zone) -> String {
    match reply.known_since {
        0 => "nothing is known: no database is configured, or the leader has only just been elected".to_owned(),
        since if since <= reply.begins => "slots count once the database has their readings".to_owned(),
        since => format!(
            "before {} only some slots are counted yet: the leader is still reading the past from the database",
            zone.local_text(since)
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_day_is_shown_and_how_much_of_it_is_known() {
        let numbers = |last: u32| (0..192).map(|quarter| if quarter == 191 { last } else { 0 }).collect::<Vec<_>>();
        let all = api::QuarterCounts {
            on_time: numbers(7),
            late: numbers(0),
            backfilled: numbers(0),
            missed: numbers(2),
            meters_unread: numbers(1),
        };
        let begins = 1_767_139_200_000;
        let reply = api::RecentReply { begins, known_since: begins + 1, all: Some(all), ..Default::default() };
        let shown = text(&reply, &Zone::named("UTC").expect("a zone"));
        let rows: Vec<Vec<&str>> = shown.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(
            rows.get(SHOWN).map(Vec::as_slice),
            Some(&["2026-01-01", "23:45:00", "9", "7", "0", "0", "2", "1"][..])
        );
        assert!(shown.contains("still reading the past"), "{shown}");
        let done = api::RecentReply { known_since: begins, ..reply };
        assert!(text(&done, &Zone::named("UTC").expect("a zone")).ends_with("their readings"));
    }
}
