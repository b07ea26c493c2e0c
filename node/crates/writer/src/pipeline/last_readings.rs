//! The last reading of each meter, as far as this leader knows it. New readings are compared with it.

use std::collections::BTreeMap;

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss};
use base::change_limits::ChangeLimits;
use meter_protocols::MissReason;
use meter_protocols::dialogue::LineFault;
use metering_model::meter::{Device, KnownDevice, MeterId};
use plant_state::by_meter::ByMeter;
use plant_state::registry::{Meter, Registry};
use reading_store::LastReading;
use status::meter_marks::MeterMarks;

use crate::change_marks::mark_changes;

#[derive(Debug, Default)]
pub(super) struct LastReadings {
    /// The last reading of each known meter; `None` for a meter without readings.
    known: ByMeter<Option<LastReading>>,
    /// The slot and kind of each meter's last reading that `reading_latest` does not have yet.
    changed: BTreeMap<u64, (u64, u8)>,
    /// The receiver that is told the marks of each new last reading.
    marks: Option<MeterMarks>,
}

impl LastReadings {
    pub(super) fn telling(marks: MeterMarks) -> Self {
        Self { marks: Some(marks), ..Self::default() }
    }

    /// Returns those of `meters` that the tables have to be asked about, each once.
    pub(super) fn unknown(&self, meters: impl Iterator<Item = u64>) -> Vec<u64> {
        let mut unknown: Vec<_> = meters.collect();
        unknown.dedup();
        unknown.retain(|meter| self.known.get(&MeterId(*meter)).is_none());
        unknown.sort_unstable();
        unknown.dedup();
        unknown
    }

    /// Remembers the last readings that were `found` in the tables, and that the other meters `asked` have none.
    pub(super) fn learn(&mut self, asked: Vec<u64>, found: Vec<(u64, LastReading)>) {
        asked.into_iter().for_each(|meter| self.known.insert(MeterId(meter), None));
        found.into_iter().for_each(|(meter, last)| self.known.insert(MeterId(meter), Some(last)));
    }

    fn of(&self, meter: u64) -> Option<&LastReading> {
        self.known.get(&MeterId(meter))?.as_ref()
    }

    /// Turns pushed readings into missed slots where they are from another kind of device than their meter. The node that took one
    /// may not have heard the meter itself. `records` are sorted by meter.
    pub(super) fn refuse_other_kinds(&self, records: &mut [&mut SpoolRecord], registry: &Registry) {
        for of_meter in records.chunk_by_mut(|one, next| one.meter == next.meter) {
            let Some(first) = of_meter.iter().find(|record| record.heard_at != 0) else { continue };
            let Some(meter) = registry.meter(MeterId(first.meter)) else { continue };
            let Some(own) = self.own_device(meter, of_meter, registry) else { continue };
            for record in of_meter {
                if let Some(detail) = pushed_by(record).and_then(|sent| registry.other_kind(meter, sent, own)) {
                    miss(record, MissReason::Line(LineFault::WrongMeter), detail);
                }
            }
        }
    }

    /// Returns the device that `meter` is read from, once its `records` are stored.
    fn own_device(&self, meter: &Meter, records: &[&mut SpoolRecord], registry: &Registry) -> Option<KnownDevice> {
        let stored = self.of(meter.id.0);
        let mut known = stored.and_then(LastReading::known_device);
        let mut slot = stored.map(|last| last.slot);
        for record in records {
            let Some(sent) = pushed_by(record) else { continue };
            if known.is_none_or(|known| registry.other_kind(meter, sent, known).is_none()) {
                known = Some(KnownDevice::after(known, sent, slot != Some(record.slot)));
                slot = Some(record.slot);
            }
        }
        known
    }

    /// Sets the marks of all readings in `records`, which are sorted by meter and slot. Replayed telegrams become missed slots.
    pub(super) fn mark_changes(&self, records: &mut [&mut SpoolRecord], limits: &ChangeLimits) {
        let mut previous: Option<(u64, LastReading)> = None;
        for record in records {
            let here = previous.as_ref().filter(|(meter, _)| *meter == record.meter).map(|(_, last)| last);
            // The stored one may be much newer than a backlog: then the record before in this batch says more.
            let is_nearer =
                |stored: &&LastReading| here.is_none_or(|here| here.slot < stored.slot && stored.slot <= record.slot);
            let before = self.of(record.meter).filter(is_nearer).or(here);
            [before, here].into_iter().flatten().for_each(|before| refuse_replay(before, record));
            mark_changes(before, record, limits);
            previous = LastReading::of(record).map(|last| (record.meter, last)).or(previous);
        }
    }

    /// Leaves out the pushed readings that the table would not take, since another node has heard the same slot no later.
    /// `records` are in key order.
    pub(super) fn drop_copies(&self, records: &mut Vec<&SpoolRecord>) {
        let is_pushed =
            |record: &SpoolRecord| record.heard_at != 0 && matches!(record.content, Some(Content::Reading(_)));
        let has_earlier = |record: &SpoolRecord, last: &LastReading| {
            // A row that was only found in the table may be this record's own, whose write was not finished.
            let is_earlier = last.read_at < record.read_at() || last.read_at == record.read_at() && !last.is_from_table;
            let is_overruled = || LastReading::of(record).is_some_and(|new| new.may_overrule(last));
            (last.slot, i32::from(last.kind)) == (record.slot, record.kind) && is_earlier && !is_overruled()
        };
        records.retain(|record| {
            !is_pushed(record) || !self.of(record.meter).is_some_and(|last| has_earlier(record, last))
        });
        let key = |record: &'_ SpoolRecord| (record.meter, record.slot, record.kind);
        records.dedup_by(|next, kept| match (&next.content, &kept.content) {
            // If the table refuses one, it refuses the other too.
            (Some(Content::Reading(one)), Some(Content::Reading(other))) => {
                is_pushed(next) && key(next) == key(kept) && one.values == other.values
            }
            _ => false,
        });
    }

    /// Returns whether `record` is newer than anything in the tables, so that it cannot meet another row there.
    pub(super) fn is_newer(&self, record: &SpoolRecord) -> bool {
        self.known
            .get(&MeterId(record.meter))
            .is_some_and(|last| last.as_ref().is_none_or(|last| record.slot > last.slot))
    }

    fn written(&mut self, record: &SpoolRecord) {
        let is_reading = matches!(record.content, Some(Content::Reading(_)));
        let takes_slot = |last: &LastReading| {
            record.slot == last.slot
                && record.heard_at != 0
                && LastReading::of(record).is_some_and(|new| new.precedes(last))
        };
        if !is_reading || self.of(record.meter).is_some_and(|last| record.slot <= last.slot && !takes_slot(last)) {
            return;
        }
        if let Some(mut last) = LastReading::of(record) {
            if let Some(before) = self.of(record.meter) {
                last.follow(before);
            }
            if let Some(marks) = &self.marks {
                marks.read(record.meter, record.line, last.quality, last.slot);
            }
            self.changed.insert(record.meter, (last.slot, last.kind));
            self.known.insert(MeterId(record.meter), Some(last));
        }
    }

    /// Lets the last reading of a meter take account of `record`, an earlier reading that was written too. This matters only while the
    /// meter's device is not established.
    fn written_earlier(&mut self, record: &SpoolRecord) {
        let is_open = |last: &&LastReading| last.known_device().is_some_and(|known| !known.is_established);
        let last = self.of(record.meter).filter(is_open).cloned();
        if let Some((mut last, earlier)) = last.and_then(|last| Some((last, LastReading::of(record)?))) {
            last.follow(&earlier);
            self.known.insert(MeterId(record.meter), Some(last));
        }
    }

    /// Updates the last readings with `records`, which were written. Each meter's records come with its newest first.
    pub(super) fn written_last_first<'r>(&mut self, records: impl Iterator<Item = &'r SpoolRecord>) {
        let mut last_meter = None;
        for record in records.filter(|record| matches!(record.content, Some(Content::Reading(_)))) {
            if last_meter == Some(record.meter) {
                self.written_earlier(record);
            } else {
                self.written(record);
            }
            last_meter = Some(record.meter);
        }
    }

    /// Returns the meter, slot and kind of each last reading that `reading_latest` does not have yet.
    pub(super) fn changed(&self) -> Vec<(u64, u64, u8)> {
        self.changed.iter().map(|(meter, (slot, kind))| (*meter, *slot, *kind)).collect()
    }

    pub(super) fn clear_changed(&mut self) {
        self.changed.clear();
    }

    /// Forgets the last readings, so that the tables are asked again. What `reading_latest` does not have yet stays.
    pub(super) fn forget(&mut self) {
        self.known = ByMeter::default();
    }
}

/// Turns `record` into a missed slot if its message counter shows a replay, compared with `before`. The node that took a telegram may not
/// have heard the ones before it.
fn refuse_replay(before: &LastReading, record: &mut SpoolRecord) {
    let Some(known) = before.counter else { return };
    let is_replay = |this: LastReading| {
        this.identity == before.identity
            && this.counter.is_some_and(|it| it.is_replay(this.read_at, (known, before.read_at)))
    };
    if LastReading::of(record).is_some_and(is_replay) {
        let detail = format!(
            "its message counter is not above {}: if the meter has reset it, remove its key and add it again",
            known.value
        );
        miss(record, MissReason::Replayed, detail);
    }
}

fn miss(record: &mut SpoolRecord, reason: MissReason, detail: String) {
    let reason = reason.name().to_owned();
    record.content = Some(Content::Miss(SpooledMiss { reason, detail, ..SpooledMiss::default() }));
}

fn pushed_by(record: &SpoolRecord) -> Option<Device> {
    let Some(Content::Reading(reading)) = &record.content else { return None };
    Device::of_identity(&reading.identity).filter(|_| record.heard_at != 0)
}

#[cfg(test)]
mod tests;
