//! The dry run of a rule: the alarms that it would have raised in the last seven days.

use heat::limits::{Episode, Judged, Limit, Standing, Verdict, replay};
use mysql::{CLOCK_TOLERANCE_MS, DatabaseError, PresentPages, PresentRow, Session};
use raft_store::state::alarm_rules::AlarmRule;
use raft_store::state::alarms::{Alarm, End};
use raft_store::state::{State, UnixMillis};
use roaring::RoaringBitmap;

use super::plant::Plant;
use super::{WINDOW_MS, wording};

/// No further meter is read after so many readings.
const READINGS_MAX: usize = 2_000_000;
const METERS_AT_ONCE: usize = 100;

/// A dry run: [`Self::new`] and [`Self::alarms`] calculate, and [`Self::read`] waits for the database.
#[derive(Debug)]
pub struct Trial {
    plant: Plant,
    selected: RoaringBitmap,
    limit: Limit,
    pub from: u64,
    pub to: u64,
    judged: RoaringBitmap,
    with_values: RoaringBitmap,
    verdicts: Vec<Judged>,
}

impl Trial {
    pub fn new(state: &State, rule: &AlarmRule, limit: Limit, now: u64) -> Self {
        let plant = Plant::new(state);
        Self {
            selected: plant.select(rule.selector.as_ref()),
            plant,
            limit,
            from: now.saturating_sub(WINDOW_MS),
            to: now,
            judged: RoaringBitmap::new(),
            with_values: RoaringBitmap::new(),
            verdicts: Vec::new(),
        }
    }

    /// Judges the readings of the rule's meters, in the order of their places.
    pub async fn read(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let mut readings = 0;
        for meters in Vec::from_iter(&self.selected).chunks(METERS_AT_ONCE) {
            let ids = meters.iter().map(|meter| self.plant.tree.id(*meter)).collect();
            let mut pages = PresentPages::new(ids, self.from, self.to + CLOCK_TOLERANCE_MS);
            let mut before = PresentRow::default();
            while let Some(page) = pages.next(session).await? {
                for row in page {
                    if readings >= READINGS_MAX && row.meter != before.meter {
                        self.judged.extend(meters.iter().filter(|meter| self.plant.tree.id(**meter) < row.meter));
                        return Ok(());
                    }
                    readings += 1;
                    let verdict = self.limit.judge(&self.plant.season.next_reading(row, &mut before));
                    self.note(&row, verdict);
                }
            }
            self.judged.extend(meters);
        }
        Ok(())
    }

    /// Keeps `verdict`, unless it only repeats the last one of its meter and so changes nothing.
    fn note(&mut self, row: &PresentRow, verdict: Verdict) {
        let Some(meter) = self.plant.tree.position(row.meter) else { return };
        if verdict != Verdict::Unknown && row.values.valid(self.limit.quantity).is_some() {
            self.with_values.insert(meter);
        }
        let is_repeat = self.verdicts.last().is_some_and(|last| last.meter == meter && last.verdict == verdict);
        if !is_repeat || matches!(verdict, Verdict::Breaks(_)) {
            self.verdicts.push(Judged { at: row.slot, meter, verdict });
        }
    }

    pub fn meters_judged(&self) -> u64 {
        self.judged.len()
    }

    /// How many of the judged meters sent a value that the rule can judge.
    pub fn meters_with_values(&self) -> u64 {
        self.with_values.len()
    }

    /// Returns how many alarms there were, and the `most` newest ones, the newest first.
    pub fn alarms(self, name: &str, rule: &AlarmRule, most: usize) -> (usize, Vec<Alarm>) {
        let Self { plant, limit, judged, verdicts, .. } = self;
        let episodes = replay(&plant.tree, Standing::new(judged), limit.duration_ms, verdicts);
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
