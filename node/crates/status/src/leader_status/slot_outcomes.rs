//! What became of the slots in a batch that was committed, as [`super::recent_slots`] keeps it.

use std::collections::HashMap;
use std::sync::Arc;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::{Content, Kind};
use base::timetable::{Timetable, Timetables};
use metering_model::meter::{MeterId, Quality};
use plant_state::State;

use super::recent_slots::{EndedSlot, Outcome};

#[derive(Debug, Default)]
pub(super) struct SlotOutcomes {
    timetables: Timetables,
    /// Those of the last batch: the next one mostly needs the same.
    used: Vec<Arc<Timetable>>,
    /// By the id of a meter that pushes.
    pub(super) refusals: HashMap<u64, Refusal>,
}

/// The newest message of a meter that gave no reading.
#[derive(Debug, Clone)]
pub struct Refusal {
    /// When its slot began, Unix ms.
    pub slot: u64,
    pub reason: String,
}

impl SlotOutcomes {
    /// Readings that somebody asked for are in no slot.
    pub(super) fn of<'r>(&mut self, records: impl Iterator<Item = &'r SpoolRecord>, state: &State) -> Vec<EndedSlot> {
        // Most meters share a few schedules.
        let mut on_time_until = HashMap::new();
        let mut used = Vec::new();
        let scheduled = records.filter(|record| record.kind() == Kind::Scheduled);
        let ended = scheduled.filter_map(|record| {
            let SpoolRecord { meter, slot, at, .. } = *record;
            let outcome = match record.content.as_ref()? {
                Content::Miss(miss) => {
                    let of = state.registry.meter(MeterId(meter));
                    if of.is_some_and(|of| state.registry.listener(of.line).is_some())
                        && self.refusals.get(&meter).is_none_or(|known| known.slot <= slot)
                    {
                        self.refusals.insert(meter, Refusal { slot, reason: miss.reason.clone() });
                    }
                    Outcome::Missed
                }
                Content::Reading(reading) if Quality(reading.quality).has(Quality::BACKFILLED) => Outcome::Backfilled,
                Content::Reading(_) => {
                    // A meter that was removed, or has another schedule by now, was read as well as it could be.
                    let limit = state.registry.meters.get(&MeterId(meter)).and_then(|of| {
                        let timetable = self.timetables.of(state, of);
                        *on_time_until.entry((Arc::as_ptr(&timetable), slot)).or_insert_with(|| {
                            let named = timetable.at(slot).filter(|named| named.begin == slot);
                            used.push(timetable);
                            named.map(|named| named.on_time_until)
                        })
                    });
                    if limit.is_none_or(|limit| at <= limit) { Outcome::OnTime } else { Outcome::Late }
                }
            };
            Some(EndedSlot { meter, slot, outcome })
        });
        let ended = ended.collect();
        self.used = used;
        ended
    }
}
