//! The alarms that a rule would have raised on past readings.

use std::collections::HashMap;

use super::limit::LimitOutcome;
use super::places::{PlaceTree, Scope};
use super::standing::{Cause, Standing, WITHHELD_MAX};

/// The outcome of one reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Judged {
    pub at: u64,
    /// The meter's position.
    pub meter: u32,
    pub outcome: LimitOutcome,
}

/// One alarm from its opening to its end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Episode {
    /// As it was when the alarm opened.
    pub cause: Cause,
    pub ended_at: Option<u64>,
    /// The larger alarm in which it ended.
    pub part_of: Option<Cause>,
}

/// Takes the readings slot by slot, and returns the alarms in the order in which they open.
pub fn replay(tree: &PlaceTree, mut standing: Standing, duration_ms: u64, mut readings: Vec<Judged>) -> Vec<Episode> {
    readings.sort_by_key(|reading| reading.at);
    let mut episodes: Vec<Episode> = Vec::new();
    // The index in `episodes` of each open alarm.
    let mut open: HashMap<Scope, usize> = HashMap::new();
    for slot in readings.chunk_by(|one, other| one.at == other.at) {
        let mut now = 0;
        for reading in slot {
            standing.take(reading.meter, reading.at, reading.outcome, duration_ms);
            now = reading.at;
        }
        let causes = standing.causes(tree);
        let mut gone = std::mem::take(&mut open);
        let mut failing_places = None;
        for cause in &causes {
            if let Some(index) = gone.remove(&cause.scope) {
                open.insert(cause.scope.clone(), index);
                continue;
            }
            let failing_places = failing_places.get_or_insert_with(|| standing.failing_places(tree));
            let may_wait = now < cause.opened_at + WITHHELD_MAX;
            if !(may_wait && failing_places.iter().any(|place| cause.scope.is_below(place))) {
                open.insert(cause.scope.clone(), episodes.len());
                episodes.push(Episode { cause: cause.clone(), ended_at: None, part_of: None });
            }
        }
        for (scope, index) in gone {
            let larger = causes.iter().find(|cause| scope.is_below(&cause.scope));
            if larger.is_some_and(|larger| !open.contains_key(&larger.scope)) {
                open.insert(scope, index);
            } else if let Some(episode) = episodes.get_mut(index) {
                episode.ended_at = Some(now);
                episode.part_of = larger.cloned();
            }
        }
    }
    episodes
}
