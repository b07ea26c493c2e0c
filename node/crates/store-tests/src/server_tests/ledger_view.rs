//! Compares summaries with the rows of the view `slot_ledger`.

use std::collections::BTreeMap;

use super::ledger::settings;
use ledger::{GROUPS, Group, LedgerQuery, SlotFilter};
use reading_store::testing::TestDatabase;
use reading_store::{MeterCondition, PlantZone};

const OUTCOMES: [&str; 7] = ["on-time", "late", "backfilled", "missed", "waiting", "open", "unaccounted"];
const BY: [&str; 9] = ["region", "line", "model", "meter", "node", "reason", "hour", "day", "schedule"];
/// The slots of a place are counted by other statements.
const SELECTIONS: [(&str, &[(&str, &str)]); 3] = [
    ("place", &[("region", "north"), ("line", "l3")]),
    ("region", &[("region", "north")]),
    ("line", &[("line", "l3")]),
];

/// Its name in each group, and its `outcome`.
type Slot = BTreeMap<&'static str, String>;

pub fn group(name: &str) -> Group {
    GROUPS.into_iter().find(|group| group.name == name).unwrap()
}

/// Compares the counts for `spans` in every pair of groups but `schedule`. The clocks of `zone` are `ahead` hours ahead of
/// UTC. Returns how many groups there were.
pub async fn compare_with_view(db: &TestDatabase, spans: &[(u64, u64)], zone: &PlantZone, ahead: i64) -> usize {
    compare_some(db, spans, (zone, ahead), |(first, second, selected)| {
        ["", "place"].contains(&selected) && ![first, second].contains(&"schedule")
    })
    .await
}

/// The same for the questions that are wanted: two groups, and what is selected (nothing, `place`, `region` or `line`).
pub async fn compare_some(
    db: &TestDatabase,
    spans: &[(u64, u64)],
    (zone, ahead): (&PlantZone, i64),
    is_wanted: fn((&str, &str, &str)) -> bool,
) -> usize {
    let ledger = LedgerQuery::new(&db.config(), &settings());
    let mut compared = 0;
    let of_all = BY.into_iter().flat_map(|first| BY.map(|second| ([first, second], ("", [].as_slice()))));
    let selected = BY.into_iter().flat_map(|group| SELECTIONS.map(|selection| ([group; 2], selection)));
    let questions = Vec::from_iter(of_all.chain(selected).filter(|(by, it)| is_wanted((by[0], by[1], it.0))));
    for &(from, to) in spans {
        let slots = slots(db, (from, to), ahead).await;
        for &(by, (_, conditions)) in &questions {
            let only = conditions.iter().map(|(field, value)| MeterCondition::new(field, value)).collect();
            let groups =
                ledger.summary(&SlotFilter { from, to, only }, &by.map(group), zone, 100).await.unwrap().groups;
            compared += groups.len();
            let found = groups.into_iter().map(|c| {
                (c.names, [c.due, c.on_time, c.late, c.backfilled, c.missed, c.waiting, c.open, c.unaccounted])
            });
            assert_eq!(Vec::from_iter(found), count(&slots, by, conditions), "{by:?} {conditions:?} {from} {to}");
        }
    }
    compared
}

async fn slots(db: &TestDatabase, (from, to): (u64, u64), ahead: i64) -> Vec<Slot> {
    let sql = format!(
        "SELECT COALESCE(m.region, ''), COALESCE(l.name, CONCAT('#', v.line_id)), v.model, \
         COALESCE(m.name, CONCAT('#', v.meter_id)), COALESCE(CAST(NULLIF(v.node_id, 0) AS CHAR), ''), COALESCE(v.reason, ''), \
         DATE_FORMAT(v.slot + INTERVAL {ahead} HOUR, '%Y-%m-%d %H:00'), DATE_FORMAT(v.slot + INTERVAL {ahead} HOUR, '%Y-%m-%d'), \
         COALESCE(c.expression, ''), v.outcome FROM slot_ledger v LEFT JOIN meter m ON m.meter_id = v.meter_id \
         LEFT JOIN line l ON l.line_id = v.line_id LEFT JOIN schedule c ON c.schedule_id = v.schedule_id \
         WHERE TIMESTAMPDIFF(MICROSECOND, '1970-01-01', v.slot) DIV 1000 BETWEEN {from} AND {to} - 1"
    );
    let slot = |row: &String| BY.into_iter().chain(["outcome"]).zip(row.split('|').map(str::to_owned)).collect();
    db.sql(&sql).await.iter().map(slot).collect()
}

/// The due slots of each group, and those of each outcome.
fn count(slots: &[Slot], by: [&str; 2], conditions: &[(&str, &str)]) -> Vec<(Vec<String>, [u64; 8])> {
    let mut groups = BTreeMap::<_, [u64; 8]>::new();
    for slot in slots.iter().filter(|slot| conditions.iter().all(|(field, value)| slot[field] == *value)) {
        let counts = groups.entry(by.map(|group| slot[group].clone()).to_vec()).or_default();
        counts[0] += 1;
        counts[1 + OUTCOMES.iter().position(|outcome| slot["outcome"] == *outcome).unwrap()] += 1;
    }
    groups.into_iter().collect()
}
