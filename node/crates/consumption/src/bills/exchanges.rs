//! An exchange that is recorded for one register of a meter has ended its other registers, too.

use billing::Counter;
use billing_store::{Change, StoredEdit};
use message_codes::Message;
use message_codes::coded;
use plant_state::UnixMillis;
use vee::{History, Part};

use super::Calculator;
use super::meters::{Meter, edits_of};

/// How far the time of a record may be from the exchange: people know its day, and seldom its minute. In ms.
const NEAR_MS: u64 = 86_400_000;

const fn exchanged_at(edit: &StoredEdit) -> Option<u64> {
    if let Change::Exchange { at, .. } = edit.change { Some(at) } else { None }
}

impl Calculator {
    /// Returns a remark if `part` has an exchange that is recorded only for another register, and around which this one has moved.
    /// Nothing tells then how much of that move was used.
    pub(super) fn incomplete_exchange(
        &self,
        meter: &Meter,
        counter: Counter,
        history: &History,
        part: &Part,
    ) -> Option<Message> {
        let (begin, end) = part.begin.zip(part.end)?;
        let is_recorded = |at: u64| {
            edits_of(&meter.edits, counter).filter_map(exchanged_at).any(|own| own.abs_diff(at) <= 2 * NEAR_MS)
        };
        let has_moved = |at: &u64| {
            let before = history.readings_from(0).take_while(|reading| reading.at <= *at).last();
            let after = history.readings_from(at + 1).next();
            let is_within = |from: u64, to: u64| from < end.at && begin.at < to;
            let near = history.readings_from(at.saturating_sub(NEAR_MS)).take_while(|it| it.at <= at + NEAR_MS);
            let Some((before, after)) = before.zip(after).filter(|(one, next)| is_within(one.at, next.at)) else {
                return false;
            };
            near.chain([after]).any(|reading| reading.value != before.value)
        };
        let at = meter.edits.iter().filter_map(exchanged_at).filter(|at| !is_recorded(*at)).find(has_moved)?;
        Some(coded!(remark::ExchangeIncomplete { day: self.zone.day_of(UnixMillis(at)), counter: counter.name() }))
    }
}
