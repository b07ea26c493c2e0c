//! Stores the CJ/T 188 readings that DTUs send unasked.
//!
//! A DTU may hang up before its line has moved here. Storing transmits nothing, so the node that heard a reading stores it
//! whoever owns the line. It counts for the slot that is open when it arrives, once.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use base::timetable::Timetables;
use futures::future::join_all;
use protocol::meter::{Address, Dialect, Epoch, LineId, MeterId, Reading};
use protocol::stored;
use raft_store::state::{State, UnixMillis};

use super::line_update::ScheduledMeter;
use super::schedule::DueRead;
use super::spool_writer::reading_record;
use super::validate::{ValidationRules, check};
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
            self.validation.set_plant_zone(&state.plant.calendar.zone);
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
        let sender = push.pushed.frame.address;
        let mut turned = sender;
        turned.reverse();
        let registered = |digits| state.registry.meter_at(push.line, Address::Cjt188(digits));
        let meter = registered(sender).or_else(|| registered(turned)).and_then(|it| state.registry.meters.get(&it.id));
        let unknown = || format!("no enabled meter of the line has the address {}", Address::Cjt188(sender));
        let meter = meter.filter(|meter| meter.enabled).ok_or_else(unknown)?;
        let raw = push.pushed.frame.encode();
        let reading = stored::decode(Dialect::Cjt188, &raw, meter.profile.as_deref(), &self.context.catalogue)?;
        if reading.identity != meter.address.to_string() {
            return Err(unknown());
        }
        if reading.lacks_main_register {
            return Err("it lacks the main register".to_owned());
        }
        let scheduled = ScheduledMeter::of(state, meter, &mut self.timetables);
        let slot =
            scheduled.table.at(push.at.0).filter(|slot| slot.begin >= scheduled.since.0).ok_or("no slot is open")?;
        if push.pushed.asked_at_ms.is_some_and(|asked_at| asked_at < slot.begin) {
            return Err("it may be the late reply to a request of an earlier slot".to_owned());
        }
        if self.context.pushed.slots().get(&(push.line, meter.id)) == Some(&UnixMillis(slot.begin)) {
            return Err("its slot has a pushed reading".to_owned());
        }
        let checked = check(meter.identity.as_deref(), &meter.address, reading, push.at, &self.validation);
        let due = DueRead { meter: meter.id, slot: UnixMillis(slot.begin), until: UnixMillis(slot.end), attempt: 0 };
        Ok((due, checked.map_err(|_| "another meter is expected at its address")?))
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
