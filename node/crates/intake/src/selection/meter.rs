//! What becomes of a message whose sender is a registered meter.
//!
//! ```text
//!   another kind of device? --> its time, corrected --> has its slot an earlier one? --> values --> a replay? --> the best of its slot?
//! ```

use api_messages::peer::spool_record::Content as Record;
use meter_protocols::MissReason;
use meter_protocols::decoded::Values;
use meter_protocols::dialogue::LineFault;
use meter_protocols::heard::Content;
use meter_protocols::pushed::Unread;
use metering_model::meter::ExtraQuantity;
use metering_model::meter::{Address, Device, Quality};
use plant_state::registry::Meter;

use super::{Miss, Selection};
use crate::arrival::{Dated, DatedBy};
use crate::clocks::{Level, Sighting};
use crate::decryption::Decrypted;
use crate::discards::{Discard, Origin};
use crate::lock;
use crate::progress::{Choice, Freshness, Rank};
use crate::reading::{Reader, spooled};
use crate::receipt::ValveReport;
use crate::timing::measured_at;

/// A message with all that is known of it before it is decoded.
struct Matched<'a, 'd> {
    message: Dated<'a>,
    meter: &'a Meter,
    origin: Origin<'a>,
    device: Option<Device>,
    sighting: Option<Sighting>,
    decrypted: &'d Decrypted<'a>,
}

impl<'a> Selection<'a> {
    pub(super) fn take_of_meter(
        &mut self,
        mut message: Dated<'a>,
        sender: Address,
        meter: &'a Meter,
        decrypted: &Decrypted<'a>,
    ) {
        let origin =
            Origin { index: message.index, text: message.text, sender: Some(sender), gateway: message.gateway };
        let device = Device::of_address(sender);
        if self.refuse_other_kind(&Matched { message, meter, origin, device, sighting: None, decrypted }) {
            return;
        }
        let sighting = self.sighting(&message, decrypted);
        self.correct_time(&mut message, meter, sighting);
        let matched = Matched { message, meter, origin, device, sighting, decrypted };
        if meter.enabled && self.is_needless(&matched) {
            self.selector.formats.learn(decrypted, None, sender, &self.context.learned);
            self.note(&message, sender, Some(meter.id), decrypted.outcome());
            return self.discard(origin, Discard::SLOT_READ);
        }
        let values = decrypted.values(&self.reader(meter), message.at);
        let outcome = match &values {
            _ if !meter.enabled => MissReason::Disabled.name(),
            Ok(_) => decrypted.outcome(),
            Err(unread) => unread.code,
        };
        self.note(&message, sender, Some(meter.id), outcome);
        let reason = values.as_ref().err().and_then(|unread| unread.reason);
        self.selector.formats.learn(decrypted, reason, sender, &self.context.learned);
        match values {
            Ok(Some(values)) => self.take_values(&matched, values),
            Ok(None) => self.discard(origin, Discard::NO_READING),
            Err(_) if !meter.enabled => self.discard(origin, Discard::DISABLED),
            Err(unread) => self.take_unread(&matched, unread),
        }
    }

    /// Returns whether the message is from another device with the meter's serial number.
    fn refuse_other_kind(&mut self, matched: &Matched<'a, '_>) -> bool {
        let Matched { message, meter, origin, .. } = *matched;
        let known = lock(self.table).progress(meter.id).device;
        let Some((sent, known)) = matched.device.zip(known) else { return false };
        let Some(detail) = self.state.registry.other_kind(meter, sent, known) else { return false };
        let reason = MissReason::Line(LineFault::WrongMeter);
        let unread = Unread { reason: Some(reason), code: "other-kind", detail: detail.clone() };
        if let Some(slot) = self.selector.slot(self.state, meter, message.at).filter(|_| meter.enabled) {
            let is_offered = sent.has_other_maker_than(known.device) && self.offer(matched, slot.begin);
            if !is_offered {
                let miss = Miss { reason, code: unread.code, detail, raw: Vec::new() };
                self.write_miss(meter.id, slot.begin, message.at, miss);
            }
        }
        // It may be a stranger's, whose values are not kept.
        self.discard(Origin { text: "", ..origin }, unread.into());
        true
    }

    /// Leaves the decision to the leader, which knows the meter's stored readings: a node that has just started may have heard the
    /// stranger first. Returns whether the message has a reading by which the leader can tell its device.
    fn offer(&mut self, matched: &Matched<'a, '_>, slot: u64) -> bool {
        let Matched { message, meter, decrypted, .. } = *matched;
        let reader = self.reader(meter);
        let Ok(Some(values)) = decrypted.values(&reader, message.at) else { return false };
        let reading = spooled(&values, reader.raw(&message.heard.content), decrypted.counter);
        if values.measured_at.is_some() || Device::of_identity(&reading.identity) != matched.device {
            return false;
        }
        self.record(meter.id, &matched.choice(slot, message.at), Record::Reading(reading));
        true
    }

    fn sighting(&self, message: &Dated<'_>, decrypted: &Decrypted<'_>) -> Option<Sighting> {
        let DatedBy { gateway, has_clock } = message.dated_by?;
        let telegram = match &message.heard.content {
            Content::Wmbus { bytes, .. } => decrypted.digest().unwrap_or_else(|| crc32c::crc32c(bytes)),
            Content::Mbus(frame) => decrypted.digest().unwrap_or_else(|| crc32c::crc32c(&frame.encode())),
            Content::Cjt188(_) | Content::Lorawan { .. } | Content::Fields(_) => return None,
        };
        Some(Sighting {
            telegram,
            gateway,
            heard_at: u32::try_from(message.at / 1_000).ok()?,
            arrived_at: u32::try_from(self.calendar.arrived_at / 1_000).ok()?,
            has_clock,
            has_counter: decrypted.counter.is_some(),
        })
    }

    /// Compares the gateway's clock with that of another one that has heard the same telegram, and makes up for a slow one.
    fn correct_time(&self, message: &mut Dated<'_>, meter: &Meter, sighting: Option<Sighting>) {
        let now = self.calendar.arrived_at;
        let mut table = lock(self.table);
        let lags = sighting.map(|sighting| table.progress(meter.id).sightings.compare(sighting));
        for lag in lags.into_iter().flatten() {
            if let Some(gateway) = table.gateways.get_mut(lag.gateway) {
                gateway.clock.measure(lag.behind_ms, now);
            }
        }
        let gateway = message.dated_by.filter(|by| by.has_clock).and_then(|by| table.gateways.get(by.gateway));
        let correction = gateway.map_or(0, |gateway| gateway.clock.correction(now));
        message.at = (message.at + correction).min(now);
        message.is_corrected = correction > 0;
    }

    /// Most telegrams come when their slot has an earlier reading. Those need not be decoded.
    fn is_needless(&mut self, matched: &Matched<'_, '_>) -> bool {
        let Matched { message, meter, decrypted, .. } = matched;
        let Some(slot) = self.selector.slot(self.state, meter, message.at).filter(|_| decrypted.is_keyed()) else {
            return false;
        };
        let choice = matched.choice(slot.begin, message.at);
        lock(self.table).progress(meter.id).passes_over(&choice, decrypted.counter)
    }

    fn reader(&self, meter: &'a Meter) -> Reader<'_> {
        Reader { meter, catalogue: &self.catalogue, rules: &self.rules }
    }

    fn take_values(&mut self, matched: &Matched<'a, '_>, mut values: Values) {
        let Matched { message, meter, origin, decrypted, .. } = *matched;
        let heard_in = self.selector.slot(self.state, meter, message.at);
        let own_slot = heard_in.map(|slot| slot.begin);
        let count =
            |counter| lock(self.table).progress(meter.id).count(counter, message.at, own_slot.unwrap_or(message.at));
        let freshness = decrypted.counter.map_or(Freshness::Fresh, count);
        if freshness == Freshness::Replayed {
            let Discard { code, why, .. } = Discard::REPLAYED;
            let miss = Miss { reason: MissReason::Replayed, code, detail: why.into_owned(), raw: Vec::new() };
            self.miss(meter, message.at, miss);
            return self.discard(origin, Discard::REPLAYED);
        }
        let valve = |percent| ValveReport { meter: meter.id, text: message.part, heard_at: message.at, percent };
        self.selected.receipt.valves.extend(values.extra(ExtraQuantity::ValvePercent).map(valve));
        if !meter.enabled {
            return self.discard(origin, Discard::DISABLED);
        }
        let dated_at = match measured_at(&values, message.at, self.calendar.oldest, &self.rules.zone) {
            Ok(dated_at) => dated_at,
            Err(unread) => return self.take_unread(matched, unread),
        };
        lock(self.table).note_readable(meter.id, matched.device, heard_in, message.at);
        let choice = match dated_at {
            Some(at) => self.choice_of_dated(matched, &values, at, own_slot),
            None => self.choice_of_current(matched, &values, own_slot),
        };
        let Some(choice) = choice else { return self.discard(origin, Discard::NOT_DUE) };
        let best = self.best(meter.id, choice.slot);
        let overtakes = freshness == Freshness::Overtakes && dated_at.is_none();
        if let Some(best) = best.filter(|best| !overtakes && !choice.is_better_than(best)) {
            if choice.gateway != best.gateway {
                lock(self.table).progress(meter.id).confirm(choice.slot);
            }
            let discard = if choice.is_early_for(&best) { Discard::TIME_CONTRADICTED } else { Discard::SLOT_READ };
            return self.discard(origin, discard);
        }
        let is_disputed = best.is_some_and(|best| choice.disputes(&best));
        if is_disputed || (message.is_corrected || message.is_doubted) && dated_at.is_none() {
            let reading = &mut values.decoded.reading;
            reading.quality = reading.quality.with(Quality::CLOCK_OFF);
        }
        // The counter of a dated reading would be compared at the wrong time, and its replay changes nothing.
        let counter = decrypted.counter.filter(|_| dated_at.is_none());
        let reading = spooled(&values, self.reader(meter).raw(&message.heard.content), counter);
        self.selected.receipt.stored += 1;
        self.write(meter.id, choice, Record::Reading(reading));
    }

    fn choice_of_current(&self, matched: &Matched<'_, '_>, values: &Values, slot: Option<u64>) -> Option<Choice> {
        let level = Level::of_meter(values);
        if let Some((sighting, level)) = matched.sighting.zip(level.or_else(|| Level::of_allocator(values))) {
            lock(self.table).progress(matched.meter.id).sightings.add(sighting, level);
        }
        Some(Choice { digest: digest(values), level, ..matched.choice(slot?, matched.message.at) })
    }

    /// Of values that were true `at`, before the message was sent in its `own_slot`.
    fn choice_of_dated(
        &mut self,
        matched: &Matched<'_, '_>,
        values: &Values,
        at: u64,
        own_slot: Option<u64>,
    ) -> Option<Choice> {
        let slot = self.selector.slot(self.state, matched.meter, at).map(|slot| slot.begin);
        if let Some((own_slot, date)) = own_slot.filter(|own_slot| Some(*own_slot) != slot).zip(values.measured_at) {
            let reason = MissReason::Line(LineFault::NoMainRegister);
            let detail =
                format!("it has only the values of {date}: give a meter that sends no others a daily schedule");
            let miss = Miss { reason, code: reason.name(), detail, raw: Vec::new() };
            self.write_miss(matched.meter.id, own_slot, matched.message.at, miss);
        }
        Some(Choice { digest: digest(values), gateway: None, ..matched.choice(slot?, at) })
    }

    fn take_unread(&mut self, matched: &Matched<'a, '_>, unread: Unread) {
        let Matched { message, meter, origin, .. } = *matched;
        let raw = unread.reason.map(|_| self.reader(meter).raw(&message.heard.content)).unwrap_or_default();
        let reason = unread.reason.unwrap_or(MissReason::Unreadable);
        self.miss(meter, message.at, Miss { reason, code: unread.code, detail: unread.detail.clone(), raw });
        self.discard(origin, unread.into());
    }
}

impl Matched<'_, '_> {
    /// What it would be for the `slot`, whatever its values.
    fn choice(&self, slot: u64, heard_at: u64) -> Choice {
        Choice {
            precedence: self.device.map_or(0, |device| device.device_type.precedence()),
            gateway: self.message.dated_by.filter(|by| by.has_clock).map(|by| by.gateway),
            ..Choice::without_values(slot, heard_at, Rank::Reading)
        }
    }
}

fn digest(values: &Values) -> u32 {
    values.named().fold(0, |digest, (_, value)| crc32c::crc32c_append(digest, &value.to_le_bytes()))
}
