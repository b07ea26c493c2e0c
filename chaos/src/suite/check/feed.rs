//! What the reader of the feed and the receiver of an outlet have in the end.

use std::collections::BTreeMap;

use super::{Evidence, Findings};
use crate::suite::fault::Fault;
use crate::suite::history::{DAY, FeedRow, Ms};
use crate::suite::plant::REDECODED_LINE;

/// Older readings are in the archive.
const AGE_MAX: Ms = 100 * DAY;

fn key(row: &FeedRow) -> (u64, u64, &str) {
    (row.meter_id, row.slot, &row.kind)
}

/// Returns the energies that nodes have spooled, by meter and time. The line whose readings the suite redecodes is left out.
fn spooled_energies(evidence: &Evidence) -> BTreeMap<(u64, Ms), Vec<Option<i64>>> {
    let mut energies = BTreeMap::<_, Vec<_>>::new();
    let rows = evidence.history.spooled.iter().map(|entry| &entry.row);
    for row in rows.filter(|row| evidence.line_of(&row.meter) != REDECODED_LINE) {
        energies.entry((row.details.meter_id, row.read_at_ms)).or_default().push(row.values.energy_joule);
    }
    energies
}

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let stored = BTreeMap::from_iter(history.feed.stored.iter().map(|row| (key(row), row)));
    let spooled = spooled_energies(evidence);
    for (who, received) in &history.feed.received {
        if let Some(error) = &received.error_at_end {
            findings.violation(history.span.to, format!("{who}: {error}"));
            continue;
        }
        for gap in &received.gaps {
            let is_cause = |fault: Fault| fault.reverts_database() || received.is_outlet && fault.reverts_state();
            let has_cause =
                history.faults.iter().any(|injected| injected.span.from <= gap.at && is_cause(injected.fault));
            findings.expect(has_cause, gap.at, || format!("{who} was told of a restore, and there was none"));
        }
        // The last delivery of a key counts.
        let last = BTreeMap::from_iter(received.rows.iter().enumerate().map(|(index, row)| (key(row), (index, row))));
        for (key, row) in &stored {
            findings.expect(last.contains_key(key), row.slot as Ms, || format!("{who} lacks {row:?}"));
        }
        for (key, (index, row)) in last {
            let is_replaced = received.gaps.iter().any(|gap| index < gap.rows_before && gap.from <= row.slot)
                && spooled.get(&(row.meter_id, row.read_at as Ms)).is_none_or(|all| all.contains(&row.energy_joule));
            let is_archived = (row.slot as Ms) < history.span.from - AGE_MAX;
            let in_database = stored.get(&key);
            findings.expect(is_replaced || is_archived || in_database == Some(&row), row.slot as Ms, || {
                format!("{who} has {row:?}, and was not told that the database has {in_database:?}")
            });
        }
    }
}
