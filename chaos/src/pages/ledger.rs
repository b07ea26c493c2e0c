//! The calls about past slots: a place's last days, read rates, unread meters, and the newest readings.

use api_messages::admin as api;
use api_messages::admin::ledger_client::LedgerClient;
use api_messages::admin::readings_client::ReadingsClient;

use super::meters::DAY_MS;
use super::{Pages, RARE};
use crate::programs::Console;

/// Days up to now, the selector, and the groups.
const SUMMARIES: [(u64, &str, &str); 6] = [
    (7, "", "day"),
    (7, "", "reason"),
    (7, "region=1", "day"),
    (7, "region=1", "reason"),
    (7, "region=1,station=1", "day"),
    (7, "line=line-1", "meter"),
];
const RARE_SUMMARIES: [(u64, &str, &str); 22] = [
    (1, "", "station"),
    (1, "station=1*", "line"),
    (2, "", "region,hour"),
    (31, "", "station"),
    (31, "", "node,model"),
    (31, "station=1*", "community,building"),
    (365, "", "region,day"),
    (365, "", "station"),
    (7, "unit=1", "day"),
    (7, "floor=3", "reason"),
    (7, "name=meter-1*", "node"),
    (31, "unit=1", "model"),
    (31, "region=1", "hour"),
    (31, "", "region,hour"),
    (365, "unit=1", "model"),
    (365, "floor=3", "day"),
    (365, "unit=1", "region,day"),
    (365, "unit=1", "station"),
    (365, "household=7", "day"),
    (365, "region=1,station=1", "hour"),
    (365, "region=1,station=1", "meter"),
    (365, "household=7,building=1", "meter"),
];
/// The same with the order.
const UNREAD: [(u64, &str, &str); 3] = [(1, "", ""), (7, "", ""), (7, "station=1", "")];
const RARE_UNREAD: [(u64, &str, &str); 8] = [
    (1, "", "-slots"),
    (7, "", "-slots"),
    (7, "", "meter"),
    (7, "", "line"),
    (7, "", "read"),
    (7, "", "-read"),
    (7, "unit=1", "-slots"),
    (7, "household=7", "-slots"),
];
/// The selector, and the flag that is searched for.
const READINGS: [(&str, &str); 11] = [
    ("", ""),
    ("station=1,building=1", ""),
    ("", "any"),
    ("", "jump"),
    ("", "rounded"),
    ("", "backfilled"),
    ("station=1", "any"),
    ("station=1", "backfilled"),
    ("household=7,building=1", "jump"),
    ("household=7,building=1", "rounded"),
    // Only their neighbours have it.
    ("household=7,building=1", "low-battery"),
];

/// Each question with the beginning of its name.
fn with_prefixes<T: Copy>(daily: &[T], rare: &[T]) -> impl Iterator<Item = (&'static str, T)> {
    daily.iter().map(|question| ("", *question)).chain(rare.iter().map(|question| (RARE, *question)))
}

impl Pages {
    /// Places are named by numbers. `midnight` is the plant's last one, Unix ms.
    pub fn of_ledger(console: &Console, midnight: u64) -> Self {
        let ledger = || LedgerClient::new(console.clone());
        let span = |days: u64, selector: &str| {
            Some(api::LedgerSpan {
                from: midnight - (days - 1) * DAY_MS,
                selector: selector.to_owned(),
                ..Default::default()
            })
        };
        let summaries = with_prefixes(&SUMMARIES, &RARE_SUMMARIES).map(|(prefix, (days, selector, groups))| {
            let by = groups.split(',').map(str::to_owned).collect();
            let request =
                api::LedgerSummaryRequest { span: span(days, selector), by, limit: 100, ..Default::default() };
            (format!("{prefix}rate, {days:>3} d [{selector}] {groups}"), call!(ledger(), summary, request))
        });
        let unread = with_prefixes(&UNREAD, &RARE_UNREAD).map(|(prefix, (days, selector, order))| {
            let span = span(days, selector);
            let sort = order.to_owned();
            let request = api::UnreadRequest { span, sort, limit: 200, only_missed: true, ..Default::default() };
            (format!("{prefix}unread, {days} d [{selector}] {order}"), call!(ledger(), unread, request))
        });
        let readings = READINGS.map(|(selector, flag)| {
            let request = api::ListReadingsRequest {
                selector: selector.to_owned(),
                flagged: flag == "any",
                flags: if ["", "any"].contains(&flag) { Vec::new() } else { vec![flag.to_owned()] },
                limit: if flag.is_empty() { 120 } else { 1_000 },
                ..Default::default()
            };
            (format!("readings [{selector}] {flag}"), call!(ReadingsClient::new(console.clone()), list, request))
        });
        Self(summaries.chain(unread).chain(readings).collect())
    }
}
