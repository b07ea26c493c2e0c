//! Decides when a trouble becomes an alarm, and when an alarm is over. It keeps only moments: what has to outlast the leader is in
//! the replicated state.
//!
//! ```text
//!   trouble seen --OPEN_AFTER--> Open ... worse, or other numbers --> Update
//!   alarm not seen any more --END_AFTER--> gone: the caller looks whether all is good there, and ends it
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use message_codes::Coded;
use message_codes::coded;
use plant_state::UnixMillis;
use plant_state::alarms::{Alarm, AlarmChange, Alarms, OPEN_MAX, Severity, Trouble};

use super::troubles::FoundTrouble;

/// Numbers that change are written again after this time, at the earliest.
const UPDATE_EVERY: Duration = Duration::from_secs(10 * 60);

/// See `config::Alarms`.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    pub open_after: Duration,
    pub end_after: Duration,
}

#[derive(Debug, Default)]
pub struct Tracker {
    /// Troubles that are no alarm yet, with the moment they were seen first.
    waiting: Vec<(Trouble, UnixMillis)>,
    /// Alarms whose trouble is not seen, with the moment it was missing first.
    missing: BTreeMap<u64, UnixMillis>,
    /// When an alarm was updated last.
    updated: BTreeMap<u64, UnixMillis>,
}

/// What follows from one look.
#[derive(Debug, Default)]
pub struct Decision {
    pub changes: Vec<AlarmChange>,
    /// Open alarms whose trouble has been gone for long enough.
    pub gone: Vec<u64>,
}

impl Tracker {
    /// `is_complete`: what is not among the troubles is surely not there, as far as nodes can tell.
    pub fn look(
        &mut self,
        alarms: &Alarms,
        found: &[FoundTrouble],
        now: UnixMillis,
        is_complete: bool,
        rules: Rules,
    ) -> Decision {
        let mut decision = Decision::default();
        let (of_others, open): (Vec<_>, Vec<_>) =
            alarms.open().partition(|(_, alarm)| alarm.trouble.is_of_findings() || alarm.trouble.rule().is_some());
        let by_thing: BTreeMap<_, _> =
            open.iter().map(|(number, alarm)| (thing(&alarm.trouble), (*number, *alarm))).collect();
        let troubles = limited(found, &open, OPEN_MAX - of_others.len());
        let seen: BTreeSet<_> = troubles.iter().map(thing).collect();
        let missing: Vec<u64> = open
            .iter()
            .filter(|(_, alarm)| !seen.contains(&thing(&alarm.trouble)))
            .map(|(number, _)| *number)
            .collect();
        let mut waiting = Vec::new();
        for trouble in troubles.iter().cloned() {
            match by_thing.get(&thing(&trouble)) {
                Some((number, alarm)) => {
                    decision.changes.extend(self.seen_again(alarms, *number, alarm, &trouble, now));
                }
                None => {
                    // Since it was seen, not since it is there: one failure is seen bit by bit, and its first bits are soon a part of
                    // something larger.
                    let seen =
                        self.waiting.iter().find(|(known, _)| known.is_same(&trouble)).map_or(now, |known| known.1);
                    if has_passed(seen, now, rules.open_after) {
                        let since = if trouble.since.0 > 0 { trouble.since.min(seen) } else { seen };
                        let is_told = alarms.silenced_until(&trouble, now).is_none();
                        decision.changes.push(AlarmChange::Open { trouble: Trouble { since, ..trouble }, is_told });
                    } else {
                        waiting.push((trouble, seen));
                    }
                }
            }
        }
        self.waiting = waiting;
        // As long as somebody was not heard, nothing counts as gone.
        let since = |number| (number, self.missing.get(&number).filter(|_| is_complete).map_or(now, |since| *since));
        self.missing = missing.into_iter().map(since).collect();
        self.updated.retain(|number, _| open.iter().any(|(open, _)| open == number));
        let gone = self.missing.iter().filter(|(_, since)| is_complete && has_passed(**since, now, rules.end_after));
        decision.gone = gone.map(|(number, _)| *number).collect();
        decision
    }

    /// Since when an alarm's trouble is not seen any more.
    pub fn missing_since(&self, number: u64) -> Option<UnixMillis> {
        self.missing.get(&number).copied()
    }

    fn seen_again(
        &mut self,
        alarms: &Alarms,
        number: u64,
        alarm: &Alarm,
        trouble: &Trouble,
        now: UnixMillis,
    ) -> Option<AlarmChange> {
        if !alarm.is_told && alarms.silenced_until(trouble, now).is_none() {
            return Some(AlarmChange::Tell { number });
        }
        let known = &alarm.trouble;
        let is_worse = trouble.severity > known.severity;
        let is_different =
            (&trouble.what, &trouble.parameters, &trouble.place) != (&known.what, &known.parameters, &known.place);
        let last = self.updated.get(&number).copied().unwrap_or(alarm.opened_at);
        if is_worse || is_different && has_passed(last, now, UPDATE_EVERY) {
            self.updated.insert(number, now);
            return Some(AlarmChange::Update { number, trouble: trouble.clone() });
        }
        None
    }
}

/// What tells one alarm from another.
fn thing(trouble: &Trouble) -> (&str, &BTreeMap<String, String>) {
    (&trouble.code, &trouble.thing)
}

fn has_passed(since: UnixMillis, now: UnixMillis, span: Duration) -> bool {
    u128::from(now.0.saturating_sub(since.0)) >= span.as_millis()
}

/// The troubles that can be alarms: of very many, those that are open already and the worst ones, and one that counts the rest.
fn limited(found: &[FoundTrouble], open: &[(u64, &Alarm)], room: usize) -> Vec<Trouble> {
    let mut troubles: Vec<Trouble> = found.iter().map(|found| found.trouble.clone()).collect();
    if troubles.len() < room {
        return troubles;
    }
    let open: BTreeSet<_> = open.iter().map(|(_, alarm)| thing(&alarm.trouble)).collect();
    troubles.sort_by_cached_key(|trouble| (!open.contains(&thing(trouble)), std::cmp::Reverse(trouble.severity)));
    let rest = troubles.split_off(room.saturating_sub(1)).len();
    let Coded { code, parameters } = coded!(alarm::AlarmsNotListed { alarms: rest });
    troubles.push(Trouble {
        code,
        parameters: parameters.into_iter().collect(),
        severity: Severity::Critical,
        what: format!("{rest} more things are wrong than can be listed"),
        remedy: "repair what is listed first".to_owned(),
        thing: BTreeMap::new(),
        since: UnixMillis(0),
        lines: Vec::new(),
        place: BTreeMap::new(),
    });
    troubles
}

#[cfg(test)]
mod tests;
