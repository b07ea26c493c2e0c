//! One rule's outcomes in a past period, and the alarms that they give.

use std::ops::Range;

use heat::limits::{Episode, Judged, Limit, LimitOutcome, Standing, replay};
use reading_store::{DatabaseError, PresentPages, Session};
use roaring::RoaringBitmap;

use super::plant::{LastVolume, Plant};

/// No further meter is read after so many readings.
const READINGS_MAX: usize = 2_000_000;
const METERS_AT_ONCE: usize = 100;

/// Meters are named by their positions in the plant's tree.
#[derive(Debug, Default)]
pub(super) struct Past {
    /// The meters that were read, and those of them that sent a value which the rule can judge.
    pub judged: RoaringBitmap,
    pub with_values: RoaringBitmap,
    outcomes: Vec<Judged>,
}

impl Past {
    /// Judges the readings of `meters` in these `slots`, in the order of their places.
    pub async fn read(
        session: &mut Session,
        plant: &Plant,
        limit: &Limit,
        meters: &RoaringBitmap,
        slots: Range<u64>,
    ) -> Result<Self, DatabaseError> {
        let mut past = Self::default();
        let mut readings = 0;
        for meters in Vec::from_iter(meters).chunks(METERS_AT_ONCE) {
            let ids = meters.iter().map(|meter| plant.tree.id(*meter)).collect();
            let mut pages = PresentPages::new(ids, slots.start, slots.end);
            let mut before = LastVolume::default();
            while let Some(page) = pages.next(session).await? {
                for row in page {
                    if readings >= READINGS_MAX && row.meter != before.meter {
                        past.judged.extend(meters.iter().filter(|meter| plant.tree.id(**meter) < row.meter));
                        return Ok(past);
                    }
                    readings += 1;
                    let outcome = limit.judge(&plant.season.next_reading(&row, &mut before));
                    let Some(meter) = plant.tree.position(row.meter) else { continue };
                    if outcome != LimitOutcome::Unknown && limit.subject.value(&row.values).is_some() {
                        past.with_values.insert(meter);
                    }
                    past.keep(Judged { at: row.slot, meter, outcome });
                }
            }
            past.judged.extend(meters);
        }
        Ok(past)
    }

    /// Keeps an outcome, unless it only repeats the last one of its meter and so changes nothing.
    fn keep(&mut self, next: Judged) {
        let is_repeat =
            self.outcomes.last().is_some_and(|last| last.meter == next.meter && last.outcome == next.outcome);
        if !is_repeat || matches!(next.outcome, LimitOutcome::Breaks(_)) {
            self.outcomes.push(next);
        }
    }

    /// The alarms, in the order in which they open. Those of the `selected` meters that were not read count as sound.
    pub fn episodes(self, plant: &Plant, limit: &Limit, selected: RoaringBitmap) -> Vec<Episode> {
        replay(&plant.tree, Standing::new(selected), limit.duration_ms, self.outcomes)
    }
}
