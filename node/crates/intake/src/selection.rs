//! Decides what becomes of each message of a delivery. It reads no clock and does no I/O.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use base::timetable::{Slot, Timetable, Timetables, Zone};
use protocol::MissReason;
use protocol::api::peer::SpoolRecord;
use protocol::api::peer::spool_record::{Content as Record, Kind};
use protocol::heard::{self, Heard, Refusal, Sender};
use protocol::meter::{Address, Dialect, Epoch, LineId, MeterId};
use protocol::pushed::Unread;
use protocol::wmbus::{ExtraQuantity, Values};
use raft_store::state::registry::Meter;
use raft_store::state::{State, UnixMillis};

use crate::decryption::{Decrypted, Decryptor};
use crate::formats::KnownFormats;
use crate::heard::{HeardTable, Observation};
use crate::progress::{Choice, Freshness, Rank};
use crate::reading::{HeldLine, Reader, missed, spooled};
use crate::receipt::{Receipt, ValveReport};
use crate::timing::{Calendar, oldest_taken};
use crate::validate::ValidationRules;
use crate::{Context, Delivery, Messages, lock};

/// Timetables that are kept ready.
const TIMETABLES_KEPT: usize = 64;

/// What one source keeps from delivery to delivery.
#[derive(Debug, Default)]
pub(crate) struct Selector {
    pub(crate) formats: KnownFormats,
    timetables: Timetables,
    /// With the slot that was looked up last: most messages are of that one.
    slots: Vec<(Arc<Timetable>, Option<Slot>)>,
}

#[derive(Debug, Default)]
pub(crate) struct Selected {
    pub(crate) records: Vec<SpoolRecord>,
    /// What the records stand for.
    pub(crate) chosen: Vec<(MeterId, Choice)>,
    pub(crate) receipt: Receipt,
}

/// A message that can be read and dated.
struct Dated {
    /// Its place in the delivery, and that of its text.
    index: usize,
    text: usize,
    heard: Heard,
    at: u64,
}

/// The selection from one delivery.
struct Selection<'a> {
    selector: &'a mut Selector,
    context: &'a Context,
    state: &'a State,
    table: &'a Mutex<HeardTable>,
    source: LineId,
    trusts_receiver: bool,
    gateway: String,
    rules: ValidationRules,
    arrived_at: u64,
    /// By meter and slot: what this delivery will store.
    pending: HashMap<(MeterId, u64), Choice>,
    selected: Selected,
}

impl Selector {
    /// `None`: the line delivers to no source.
    pub(crate) fn select(
        &mut self,
        context: &Context,
        state: &State,
        table: &Mutex<HeardTable>,
        Delivery { line, messages, gateway, time_source }: Delivery,
        arrived_at: u64,
    ) -> Option<Selected> {
        let (listener, source) = (state.registry.listener(line)?, state.registry.source_of(line)?.id);
        let zone = Zone::or_utc(listener.zone.as_ref().unwrap_or(&state.plant.calendar.zone));
        let calendar = Calendar { time_source, zone, arrived_at, oldest: oldest_taken(&context.config, arrived_at) };
        self.formats.follow(&state.radio);
        let mut selected = Selected::default();
        let mut dated = date(messages, &calendar, &mut selected.receipt);
        // The first of a slot is then its best, and counters rise.
        dated.sort_by_key(|message| message.at);
        let (trusts_receiver, pending) = (listener.is_decrypted, HashMap::new());
        let rules = ValidationRules::of_plant(&context.config.sanity, state);
        let mut selection = Selection {
            selector: self,
            context,
            state,
            table,
            source,
            trusts_receiver,
            gateway,
            rules,
            arrived_at,
            pending,
            selected,
        };
        dated.iter().for_each(|message| selection.take(message));
        selection.selected.receipt.errors.sort_by_key(|error| error.message);
        Some(selection.selected)
    }

    /// The begin of the meter's slot that was open `at`.
    fn slot(&mut self, state: &State, meter: &Meter, at: u64) -> Option<u64> {
        let table = self.timetables.of(state, meter);
        if !self.slots.iter().any(|(known, _)| Arc::ptr_eq(known, &table)) {
            self.slots.truncate(TIMETABLES_KEPT - 1);
            self.slots.insert(0, (Arc::clone(&table), None));
        }
        let (_, slot) = self.slots.iter_mut().find(|(known, _)| Arc::ptr_eq(known, &table))?;
        *slot = slot.filter(|slot| (slot.begin..slot.end).contains(&at)).or_else(|| table.at(at));
        slot.map(|slot| slot.begin)
    }
}

fn date(messages: Messages, calendar: &Calendar, receipt: &mut Receipt) -> Vec<Dated> {
    let mut dated = Vec::new();
    let mut take = |(index, (text, message)): (usize, (usize, Result<Heard, Refusal>))| match message {
        Ok(heard) => match calendar.moment(&heard) {
            Ok(at) => dated.push(Dated { index, text, heard, at }),
            Err((code, error)) => receipt.refuse(index, code, &error),
        },
        Err(Refusal::NoPayload) => receipt.skipped += 1,
        Err(refusal) => {
            // A receiver that passes on a damaged telegram has done nothing wrong.
            receipt.malformed += u32::from(!matches!(refusal, Refusal::FailedCheck(_) | Refusal::Telegram(_)));
            receipt.refuse(index, refusal.code(), &refusal);
        }
    };
    match messages {
        Messages::Parsed(messages) => messages.into_iter().enumerate().enumerate().for_each(take),
        Messages::Texts(texts) => {
            let all = texts.iter().enumerate().flat_map(|(nth, text)| heard::parse_all(text).map(move |it| (nth, it)));
            all.enumerate().for_each(&mut take);
        }
    }
    dated
}

impl<'a> Selection<'a> {
    fn take(&mut self, message: &Dated) {
        let Self { state, source, trusts_receiver, .. } = *self;
        let decryptor =
            Decryptor { radio: &state.radio, source, formats: &self.selector.formats.formats, trusts_receiver };
        let decrypted = decryptor.decrypt(&message.heard.content);
        let outer = match message.heard.sender {
            Sender::Meter(address) => address,
            Sender::Device(eui) => Address::DevEui(eui.to_be_bytes()),
        };
        let inner = decrypted.inner_sender().unwrap_or(outer);
        let registered = |sender| Some((sender, state.registry.meter_heard(source, sender)?));
        let Some((sender, meter)) = registered(inner).or_else(|| registered(outer)) else {
            self.selected.receipt.unregistered += 1;
            let outcome = if inner.dialect() == Dialect::Lorawan { "" } else { decrypted.outcome() };
            return self.note(message, inner, None, outcome);
        };
        let slot = self.selector.slot(state, meter, message.at).filter(|_| meter.enabled);
        if slot.is_some_and(|slot| self.is_needless(message, meter.id, slot, &decrypted)) {
            self.selector.formats.learn(&decrypted, None, sender, &self.context.learned);
            self.selected.receipt.skipped += 1;
            return self.note(message, sender, Some(meter.id), decrypted.outcome());
        }
        let values = decrypted.values(&self.reader(meter), message.at);
        let outcome = match &values {
            _ if !meter.enabled => MissReason::Disabled.name(),
            Ok(_) => decrypted.outcome(),
            Err(unread) => unread.code,
        };
        self.note(message, sender, Some(meter.id), outcome);
        let reason = values.as_ref().err().and_then(|unread| unread.reason);
        self.selector.formats.learn(&decrypted, reason, sender, &self.context.learned);
        match (values.transpose(), slot) {
            (Some(Ok(values)), slot) => self.take_values(message, meter, slot, &values, &decrypted),
            (Some(Err(unread)), Some(slot)) => self.take_unread(message, meter, slot, unread),
            _ => self.selected.receipt.skipped += 1,
        }
    }

    /// Most telegrams come when their slot has an earlier reading. Those need not be decoded.
    fn is_needless(&self, message: &Dated, meter: MeterId, slot: u64, decrypted: &Decrypted<'_>) -> bool {
        decrypted.is_keyed()
            && lock(self.table).progress(meter).is_some_and(|it| it.passes_over(decrypted.counter, message.at, slot))
    }

    fn reader(&self, meter: &'a Meter) -> Reader<'_> {
        Reader { meter, catalogue: &self.context.catalogue, rules: &self.rules }
    }

    fn note(&self, message: &Dated, sender: Address, meter: Option<MeterId>, outcome: &'static str) {
        let (heard_at, receptions, Self { arrived_at, gateway, .. }) = (message.at, &message.heard.receptions, self);
        lock(self.table).note(Observation {
            sender,
            meter,
            outcome,
            heard_at,
            arrived_at: *arrived_at,
            receptions,
            gateway,
        });
    }

    fn take_values(
        &mut self,
        message: &Dated,
        meter: &'a Meter,
        slot: Option<u64>,
        values: &Values,
        decrypted: &Decrypted<'_>,
    ) {
        let count =
            |counter| Some(lock(self.table).progress(meter.id)?.count(counter, message.at, slot.unwrap_or(message.at)));
        let freshness = decrypted.counter.and_then(count).unwrap_or(Freshness::Fresh);
        if freshness == Freshness::Replayed {
            return self.selected.receipt.refuse(message.index, MissReason::Replayed.name(), &REPLAYED);
        }
        let valve = |percent| ValveReport { meter: meter.id, text: message.text, heard_at: message.at, percent };
        self.selected.receipt.valves.extend(values.extra(ExtraQuantity::ValvePercent).map(valve));
        let digest = values.named().fold(0, |digest, (_, value)| crc32c::crc32c_append(digest, &value.to_le_bytes()));
        let choice = slot.map(|slot| Choice { slot, heard_at: message.at, rank: Rank::Reading, digest });
        match choice.filter(|choice| freshness == Freshness::Overtakes || self.is_best(meter.id, choice)) {
            Some(choice) => {
                let reading = spooled(values, self.reader(meter).raw(&message.heard.content), decrypted.counter);
                self.selected.receipt.stored += 1;
                self.write(meter.id, choice, Record::Reading(reading));
            }
            None => self.selected.receipt.skipped += 1,
        }
    }

    fn take_unread(&mut self, message: &Dated, meter: &'a Meter, slot: u64, Unread { reason, code, detail }: Unread) {
        let Some(reason) = reason else { return self.selected.receipt.refuse(message.index, code, &detail) };
        self.selected.receipt.undecoded += 1;
        self.selected.receipt.note(message.index, code, &detail);
        let rank = if MissReason::KEPT.contains(&reason) { Rank::Telegram } else { Rank::Reason };
        let choice = Choice { slot, heard_at: message.at, rank, digest: 0 };
        if self.is_best(meter.id, &choice) {
            let raw = self.reader(meter).raw(&message.heard.content);
            self.write(meter.id, choice, missed(reason, detail, raw, String::new()));
        }
    }

    fn is_best(&self, meter: MeterId, choice: &Choice) -> bool {
        let stored = lock(self.table).progress(meter).and_then(|progress| progress.stored(choice.slot));
        stored.iter().chain(self.pending.get(&(meter, choice.slot))).all(|other| choice.is_better_than(other))
    }

    fn write(&mut self, meter: MeterId, choice: Choice, content: Record) {
        let held = HeldLine { node: self.context.node, line: self.source, epoch: Epoch(0) };
        let record = held.record(Kind::Scheduled, UnixMillis(self.arrived_at), content);
        self.selected.records.push(SpoolRecord {
            meter: meter.0,
            slot: choice.slot,
            heard_at: choice.heard_at,
            ..record
        });
        self.selected.chosen.push((meter, choice));
        self.pending.insert((meter, choice.slot), choice);
    }
}

const REPLAYED: &str =
    "its message counter was used before: if the meter has reset it, remove its key and add it again";
