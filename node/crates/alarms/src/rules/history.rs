//! Reads as much of a meter's past as its rules need. Nothing before a reading that clears matters, so for most meters that is little.

use std::collections::HashMap;
use std::ops::Range;

use base::clock::cluster_now;
use heat::limits::Subject;
use plant_state::alarms::Alarms;
use plant_state::planted::Bug;
use reading_store::{CLOCK_TOLERANCE_MS, DatabaseError, PresentPages, PresentRow, Session};
use roaring::RoaringBitmap;
use tokio::time::Instant;

use super::watch::{Watch, WatchedRule};
use super::{HOUR_MS, WINDOW_MS};

const METERS_AT_ONCE: usize = 1_000;
/// A meter that pushes may send a value in only some of its telegrams, but does so within this time.
const ALL_TELEGRAMS_MS: u64 = 26 * HOUR_MS;
/// How far back each attempt reads.
const SPANS_MS: [u64; 4] = [HOUR_MS / 2, 3 * HOUR_MS, ALL_TELEGRAMS_MS, WINDOW_MS];

/// The meters of an open alarm, and since when they break its rule.
struct OpenAlarm {
    rule: String,
    meters: Range<u32>,
    since: u64,
}

/// What the readings of one attempt tell about a meter.
#[derive(Default)]
struct Device {
    is_pushing: bool,
    may_measure: Vec<Subject>,
}

impl Device {
    fn learn(&mut self, row: &PresentRow, rules: &[WatchedRule]) {
        self.is_pushing |= row.is_pushed;
        for subject in rules.iter().map(|rule| &rule.limit.subject) {
            if !self.may_measure.contains(subject) && subject.may_be_measured(&row.values) {
                self.may_measure.push(subject.clone());
            }
        }
    }
}

/// Reads all outdated meters again, and then, until `deadline`, those that a rule has not judged yet.
pub(super) async fn load(
    session: &mut Session,
    watch: &mut Watch,
    alarms: &Alarms,
    deadline: Instant,
) -> Result<(), DatabaseError> {
    if Bug::RuleHistoryLost.is_planted() && alarms.open().any(|(_, alarm)| alarm.trouble.is_broken_rule()) {
        watch.loaded(&watch.unread());
    }
    loop {
        let is_urgent = !watch.outdated.is_empty();
        let due = if is_urgent { watch.outdated.clone() } else { watch.unread() };
        if due.is_empty() || !is_urgent && Instant::now() > deadline {
            return Ok(());
        }
        let meters: RoaringBitmap = due.into_iter().take(METERS_AT_ONCE).collect();
        load_meters(session, watch, &open_alarms(watch, alarms), meters.iter().collect()).await?;
        watch.loaded(&meters);
    }
}

fn open_alarms(watch: &Watch, alarms: &Alarms) -> Vec<OpenAlarm> {
    let of_rules = alarms.open().filter(|(_, alarm)| alarm.trouble.is_broken_rule());
    Vec::from_iter(of_rules.filter_map(|(_, alarm)| {
        let meters = watch.plant.scope_of(&alarm.trouble)?.meters;
        Some(OpenAlarm { rule: alarm.trouble.rule()?.to_owned(), meters, since: alarm.trouble.since.0 })
    }))
}

async fn load_meters(
    session: &mut Session,
    watch: &mut Watch,
    open: &[OpenAlarm],
    mut meters: Vec<u32>,
) -> Result<(), DatabaseError> {
    let now = cluster_now().0;
    let alarm_since = |rule: &WatchedRule, meter: u32| {
        let alarms = open.iter().filter(|alarm| alarm.meters.contains(&meter) && alarm.rule == rule.name);
        alarms.map(|alarm| alarm.since).min()
    };
    for span in SPANS_MS {
        let from = now.saturating_sub(span);
        let devices = take_readings(session, watch, &meters, from).await?;
        meters.retain(|meter| {
            let device = devices.get(&watch.plant.tree.id(*meter));
            let may_have_value = |subject| {
                device.is_none_or(|it| it.may_measure.contains(subject) || it.is_pushing && span < ALL_TELEGRAMS_MS)
            };
            rules_of(watch, *meter).any(|rule| {
                let is_undecided = !rule.standing.has_cleared(*meter) && may_have_value(&rule.limit.subject);
                // The reading that ends an open alarm is the first that clears, not the last.
                is_undecided || alarm_since(rule, *meter).is_some_and(|since| since < from)
            })
        });
    }
    // An open alarm outlasts a week of silence, or of values in the dead band.
    for meter in meters {
        let is_undecided = |rule: &&WatchedRule| !rule.standing.has_cleared(meter) && !rule.standing.is_open(meter);
        let since = rules_of(watch, meter).filter(is_undecided).filter_map(|rule| alarm_since(rule, meter)).min();
        if let Some(since) = since.filter(|since| since + WINDOW_MS < now) {
            take_readings(session, watch, &[meter], since).await?;
        }
    }
    Ok(())
}

fn rules_of(watch: &Watch, meter: u32) -> impl Iterator<Item = &WatchedRule> {
    watch.rules.iter().filter(move |rule| rule.standing.selected().contains(meter))
}

/// Judges `meters` anew by their readings since `from`. Returns, by id, those that have any.
async fn take_readings(
    session: &mut Session,
    watch: &mut Watch,
    meters: &[u32],
    from: u64,
) -> Result<HashMap<u64, Device>, DatabaseError> {
    meters.iter().for_each(|meter| watch.forget(*meter));
    let ids = meters.iter().map(|meter| watch.plant.tree.id(*meter)).collect();
    let mut pages = PresentPages::new(ids, from, cluster_now().0 + CLOCK_TOLERANCE_MS);
    let mut devices: HashMap<u64, Device> = HashMap::new();
    while let Some(page) = pages.next(session).await? {
        let now = cluster_now().0;
        for row in &page {
            devices.entry(row.meter).or_default().learn(row, &watch.rules);
            watch.take(row, now);
        }
    }
    Ok(devices)
}
