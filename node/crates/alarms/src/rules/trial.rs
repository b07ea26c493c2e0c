//! The dry run of a rule: the alarms that it would have raised in the last seven days.

use heat::limits::{Episode, Limit};
use plant_state::alarm_rules::AlarmRule;
use plant_state::alarms::{Alarm, End};
use plant_state::{State, UnixMillis};
use reading_store::{CLOCK_TOLERANCE_MS, DatabaseError, Session};
use roaring::RoaringBitmap;

use super::past::Past;
use super::plant::Plant;
use super::{WINDOW_MS, wording};

/// A dry run: [`Self::new`] and [`Self::alarms`] calculate, and [`Self::read`] waits for the database.
#[derive(Debug)]
pub struct Trial {
    plant: Plant,
    selected: RoaringBitmap,
    limit: Limit,
    pub from: u64,
    pub to: u64,
    past: Past,
}

impl Trial {
    pub fn new(state: &State, rule: &AlarmRule, limit: Limit, now: u64) -> Self {
        let plant = Plant::new(state);
        let selected = plant.select(rule.selector.as_ref());
        Self { plant, selected, limit, from: now.saturating_sub(WINDOW_MS), to: now, past: Past::default() }
    }

    pub async fn read(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let slots = self.from..self.to + CLOCK_TOLERANCE_MS;
        self.plant.refresh_suspensions(session).await?;
        self.past = Past::read(session, &self.plant, &self.limit, &self.selected, slots).await?;
        Ok(())
    }

    pub fn meters_judged(&self) -> u64 {
        self.past.judged.len()
    }

    /// How many of the judged meters sent a value that the rule can judge.
    pub fn meters_with_values(&self) -> u64 {
        self.past.with_values.len()
    }

    /// Returns how many alarms there were, and the `most` newest ones, the newest first.
    pub fn alarms(self, name: &str, rule: &AlarmRule, most: usize) -> (usize, Vec<Alarm>) {
        let Self { plant, limit, past, .. } = self;
        let judged = past.judged.clone();
        let episodes = past.episodes(&plant, &limit, judged);
        let trouble = |cause| wording::trouble(&plant, name, rule, &limit, cause);
        let mut alarms = Vec::new();
        for Episode { cause, ended_at, part_of } in episodes.iter().rev().take(most) {
            let part_of = part_of.as_ref().map(|larger| trouble(larger).what).unwrap_or_default();
            alarms.push(Alarm {
                trouble: trouble(cause),
                opened_at: UnixMillis(cause.opened_at),
                end: ended_at.map(|at| End { at: UnixMillis(at), part_of }),
                acknowledged: None,
                is_told: false,
            });
        }
        (episodes.len(), alarms)
    }
}
