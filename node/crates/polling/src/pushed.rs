//! Stores the CJ/T 188 readings that DTUs send unasked.
//!
//! A DTU may hang up before its line has moved here. Storing transmits nothing, so the node that heard a reading stores it
//! whoever owns the line. It counts for the slot that is open when it arrives, once.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use base::timetable::Timetables;
use futures::future::join_all;
use intake::reading::Reader;
use intake::validate::ValidationRules;
use meter_protocols::heard::Content;
use meter_protocols::pushed::Plain;
use metering_model::meter::{Address, Epoch, LineId, MeterId, Reading};
use plant_state::{State, UnixMillis};

use super::line_update::ScheduledMeter;
use super::schedule::DueRead;
use super::spool_writer::reading_record;
use super::{HeldLine, LineContext};
use crate::dialin::PushedReading;

/// For each meter the last slot that a pushed reading has filled; clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct PushedSlots(Arc<Mutex<BTreeMap<(LineId, MeterId), UnixMillis>>>);

impl PushedSlots {
    fn slots(&self) -> MutexGuard<'_, BTreeMap<(LineId, MeterId), UnixMillis>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn of(&self, line: LineId) -> Vec<(MeterId, UnixMillis)> {
        let slots = self.slots();
        let of_line = slots.range((line, MeterId(0))..=(line, MeterId(u64::MAX)));
        of_line.map(|((_, meter), slot)| (*meter, *slot)).collect()
    }
}

/// Stores what the units of this node push.
pub(super) struct PushReceiver {
    context: LineContext,
    timetables: Timetables,
    validation: ValidationRules,
}

impl PushReceiver {
    pub(super) fn new(context: LineContext) -> Self {
        Self { validation: ValidationRules::new(&context.config.sanity), timetables: Timetables::default(), context }
    }

    /// Never ends.
    pub(super) async fn run(mut self) {
        loop {
            let pushed = self.context.units.pushed_readings().await;
            let state = self.context.applied.borrow().state.clone();
            self.validation = ValidationRules::of_plant(&self.context.settings.get().sanity, &state);
            let mut accepted = BTreeMap::new();
            for push in pushed {
                match self.accept(&state, &push) {
                    Ok((due, reading)) => drop(accepted.entry((due.meter, due.slot)).or_insert((push, due, reading))),
                    Err(why) => tracing::debug!(line = %push.line, why, "a pushed reading is not stored"),
                }
            }
            join_all(accepted.values().map(|(push, due, reading)| self.store(&state, push, *due, reading))).await;
        }
    }

    /// The reading and the slot that it fills; or why it fills none.
    fn accept(&mut self, state: &State, push: &PushedReading) -> Result<(DueRead, Reading), String> {
        let sender = Address::Cjt188(push.pushed.frame.address);
        let meter = state.registry.meter_heard(push.line, sender).and_then(|it| state.registry.meters.get(&it.id));
        let meter = meter
            .filter(|meter| meter.enabled)
            .ok_or_else(|| format!("no enabled meter of the line has the address {sender}"))?;
        let reader = Reader { meter, catalogue: &self.context.profiles.of(state), rules: &self.validation };
        let values = reader.values(&Plain::Other(&Content::Cjt188(push.pushed.frame.clone())), push.at);
        let reading = values.map_err(|unread| unread.detail)?.ok_or("it has no values")?.decoded.reading;
        let scheduled = ScheduledMeter::of(state, meter, &mut self.timetables);
        let slot =
            scheduled.table.at(push.at.0).filter(|slot| slot.begin >= scheduled.since.0).ok_or("no slot is open")?;
        if push.pushed.asked_at_ms.is_some_and(|asked_at| asked_at < slot.begin) {
            return Err("it may be the late reply to a request of an earlier slot".to_owned());
        }
        if self.context.pushed.slots().get(&(push.line, meter.id)) == Some(&UnixMillis(slot.begin)) {
            return Err("its slot has a pushed reading".to_owned());
        }
        let due = DueRead { meter: meter.id, slot: UnixMillis(slot.begin), until: UnixMillis(slot.end), attempt: 0 };
        Ok((due, reading))
    }

    async fn store(&self, state: &State, push: &PushedReading, due: DueRead, reading: &Reading) {
        let LineContext { node, spool, metrics, pushed, .. } = &self.context;
        let epoch = state.assignment.lines.get(&push.line).map_or(Epoch(0), |ownership| ownership.epoch);
        let record = reading_record(HeldLine { node: *node, line: push.line, epoch }, due, reading, push.at);
        match spool.append(&record).await {
            Ok(_) => {
                metrics.reading_accepted();
                pushed.slots().insert((push.line, due.meter), due.slot);
            }
            Err(error) => tracing::warn!(meter = %due.meter, %error, "a pushed reading is lost"),
        }
    }
}
