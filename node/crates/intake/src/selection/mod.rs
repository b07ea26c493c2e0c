//! Decides what becomes of each message of a delivery. It reads no clock and does no I/O.

mod meter;

use std::cell::OnceCell;
use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::{Content as Record, Kind};
use base::clock::millis;
use base::timetable::{Slot, Timetable, Timetables, Zone};
use meter_protocols::MissReason;
use meter_protocols::heard::{Content, Paths, Refusal};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Address, Dialect, Epoch, LineId, MeterId};
use plant_state::listener::Listener;
use plant_state::registry::Meter;
use plant_state::{State, UnixMillis};

use crate::arrival::{self, Dated, Incoming};
use crate::counts::{MessageCounts, Outcome};
use crate::decryption::Decryptor;
use crate::discards::{Discard, Discards, Origin};
use crate::formats::KnownFormats;
use crate::gateways::Unreadable;
use crate::heard::{HeardTable, Observation};
use crate::progress::{Choice, Rank};
use crate::reading::{HeldLine, missed};
use crate::receipt::Receipt;
use crate::timing::{Calendar, oldest_taken};
use crate::validate::ValidationRules;
use crate::{Context, Delivery, lock};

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
    pub(crate) counts: MessageCounts,
}

/// The selection from one delivery.
struct Selection<'a> {
    selector: &'a mut Selector,
    context: &'a Context,
    catalogue: Catalogue,
    state: &'a State,
    table: &'a Mutex<HeardTable>,
    source: LineId,
    /// All sources, once a stranger was heard.
    sources: OnceCell<Vec<LineId>>,
    /// Of the line that the messages came on.
    listener: &'a Listener,
    silent_after_ms: u64,
    gateway: &'a str,
    calendar: Calendar,
    rules: ValidationRules,
    /// By meter and slot: what this delivery will store.
    pending: HashMap<(MeterId, u64), Choice>,
    discards: Discards<'a>,
    selected: Selected,
}

/// Why a slot has no reading.
struct Miss {
    reason: MissReason,
    code: &'static str,
    detail: String,
    raw: Vec<u8>,
}

impl Selector {
    /// `None`: the line delivers to no source.
    pub(crate) fn select(
        &mut self,
        context: &Context,
        state: &State,
        table: &Mutex<HeardTable>,
        delivery: &Delivery,
        arrived_at: u64,
    ) -> Option<Selected> {
        let listener = state.registry.listener(delivery.line)?;
        let source = state.registry.source_of(delivery.line)?.id;
        let zone = Zone::or_utc(listener.zone.as_ref().unwrap_or(&state.plant.calendar.zone));
        let oldest = oldest_taken(&context.settings.get(), arrived_at);
        self.formats.follow(&state.radio);
        let incoming = arrival::incoming(&delivery.messages, paths(listener));
        let selection = Selection {
            selector: self,
            context,
            catalogue: context.profiles.of(state),
            state,
            table,
            source,
            sources: OnceCell::new(),
            listener,
            silent_after_ms: millis(state.registry.listener(source)?.silent_after()),
            gateway: &delivery.gateway,
            calendar: Calendar {
                time_source: delivery.time_source,
                zone,
                is_zone_named: listener.zone.is_some(),
                arrived_at,
                oldest,
            },
            rules: ValidationRules::of_plant(&context.settings.get().sanity, state),
            pending: HashMap::new(),
            discards: Discards::default(),
            selected: Selected::default(),
        };
        Some(selection.run(&incoming))
    }

    /// The meter's slot that was open `at`.
    pub(crate) fn slot(&mut self, state: &State, meter: &Meter, at: u64) -> Option<Slot> {
        let table = self.timetables.of(state, meter);
        if !self.slots.iter().any(|(known, _)| Arc::ptr_eq(known, &table)) {
            self.slots.truncate(TIMETABLES_KEPT - 1);
            self.slots.insert(0, (Arc::clone(&table), None));
        }
        let (_, slot) = self.slots.iter_mut().find(|(known, _)| Arc::ptr_eq(known, &table))?;
        *slot = slot.filter(|slot| (slot.begin..slot.end).contains(&at)).or_else(|| table.at(at));
        *slot
    }
}

fn paths(listener: &Listener) -> Option<&Paths> {
    Some(&listener.paths).filter(|paths| !paths.is_empty())
}

impl<'a> Selection<'a> {
    fn run(mut self, incoming: &'a [Incoming<'a>]) -> Selected {
        let arrived_at = self.calendar.arrived_at;
        let mut dated = Vec::with_capacity(incoming.len());
        let mut unreadable = Unreadable::default();
        let mut refused = Vec::new();
        let doubted = arrival::doubted_clocks(incoming, self.gateway, &self.calendar, &mut lock(self.table).gateways);
        for (index, message) in incoming.iter().enumerate() {
            let is_doubted = doubted.contains(&message.clock(self.gateway));
            let gateway = message.gateway(self.gateway);
            let result = message.date(index, gateway, &self.calendar, &mut lock(self.table).gateways);
            match result {
                Ok(message) => dated.push(Dated { is_doubted, ..message }),
                Err(discard) => refused.extend(self.refuse(index, message, discard, &mut unreadable)),
            }
        }
        self.note_delivery(!dated.is_empty(), &unreadable);
        // The first of a slot is then its best, and counters rise.
        dated.sort_by_key(|message| message.at);
        dated.into_iter().for_each(|message| self.take(message));
        // Last, so that a slot that gets a reading gets no reason first.
        for (meter, miss) in refused {
            self.miss(meter, arrived_at, miss);
        }
        self.selected.receipt.errors.sort_by_key(|error| error.message);
        let counts = self.discards.into_counts(&self.selected.receipt, arrived_at);
        Selected { counts, ..self.selected }
    }

    /// Accounts for a message that cannot be parsed or dated. Returns its meter, if that can be told, and what its slot is missed as.
    fn refuse(
        &mut self,
        index: usize,
        message: &'a Incoming<'a>,
        discard: Discard,
        unreadable: &mut Unreadable,
    ) -> Option<(&'a Meter, Miss)> {
        let refusal = message.heard.as_ref().as_ref().err();
        let is_fault = discard.outcome == Outcome::Refused && refusal != Some(&Refusal::Simulated);
        if is_fault {
            let is_damaged = matches!(refusal, Some(Refusal::FailedCheck(_) | Refusal::Damaged | Refusal::Telegram(_)));
            unreadable.add(discard.code, is_damaged, self.calendar.arrived_at);
        }
        self.selected.receipt.of_unknown_form += u32::from(refusal.is_some_and(Refusal::is_unknown_form));
        let sender = message.sender(paths(self.listener));
        let meter = sender.and_then(|sender| self.state.registry.meter_heard(self.source, sender));
        let is_of_stranger = sender.is_some() && meter.is_none();
        let text = if is_of_stranger && refusal.is_none() { "" } else { message.text };
        let detail = discard.why.to_string();
        let miss = Miss { reason: MissReason::Unreadable, code: discard.code, detail, raw: Vec::new() };
        self.discard(Origin { index, text, sender, gateway: message.gateway(self.gateway) }, discard);
        Some((meter.filter(|_| is_fault)?, miss))
    }

    fn note_delivery(&self, has_readable: bool, unreadable: &Unreadable) {
        let mut table = lock(self.table);
        let Some(gateway) = table.gateways.named(self.gateway) else { return };
        if has_readable {
            gateway.delivered_readable(self.calendar.arrived_at);
        } else {
            gateway.delivered_unreadable(unreadable);
        }
    }

    fn take(&mut self, message: Dated<'a>) {
        let Self { state, source, .. } = *self;
        let formats = &self.selector.formats.formats;
        let decryptor = Decryptor { radio: &state.radio, source, formats, trusts_receiver: self.listener.is_decrypted };
        let decrypted = decryptor.decrypt(&message.heard.content);
        let outer = arrival::address(message.heard.sender);
        let inner = decrypted.inner_sender().unwrap_or(outer);
        let registered = |sender| Some((sender, state.registry.meter_heard(source, sender)?));
        if let Some((sender, meter)) = registered(inner).or_else(|| registered(outer)) {
            return self.take_of_meter(message, sender, meter, &decrypted);
        }
        let outcome = if inner.dialect() == Dialect::Lorawan { "" } else { decrypted.outcome() };
        self.note(&message, inner, None, outcome);
        let origin = Origin { index: message.index, text: "", sender: Some(inner), gateway: message.gateway };
        let discard = self.of_other_source(inner).or_else(|| self.of_other_source(outer));
        self.discard(origin, discard.unwrap_or(Discard::UNREGISTERED));
    }

    /// Names the meter that another source has for `sender`.
    fn of_other_source(&self, sender: Address) -> Option<Discard> {
        let registry = &self.state.registry;
        let sources = self.sources.get_or_init(|| registry.source_ids());
        let meter = registry.meter_of_other_source(sources, self.source, sender)?;
        Some(Discard::of_other_source(&meter.name, &registry.lines.get(&meter.line)?.spec.name))
    }

    fn note(&self, message: &Dated<'_>, sender: Address, meter: Option<MeterId>, outcome: &'static str) {
        let is_uplink = matches!(message.heard.content, Content::Lorawan { .. });
        lock(self.table).note(Observation {
            sender,
            meter,
            outcome,
            heard_at: message.at,
            arrived_at: self.calendar.arrived_at,
            receptions: &message.heard.receptions,
            gateway: self.gateway,
            uplink_silence_ms: is_uplink.then_some(self.silent_after_ms),
        });
    }

    fn discard(&mut self, origin: Origin<'a>, discard: Discard) {
        self.discards.add(&mut self.selected.receipt, origin, discard);
    }

    /// A message of `meter` that was heard `at` gives no reading.
    fn miss(&mut self, meter: &Meter, at: u64, miss: Miss) {
        let Some(slot) = self.selector.slot(self.state, meter, at).filter(|_| meter.enabled) else { return };
        lock(self.table).note_unreadable(meter.id, &slot, miss.code, self.calendar.arrived_at);
        self.write_miss(meter.id, slot.begin, at, miss);
    }

    fn write_miss(&mut self, meter: MeterId, slot: u64, at: u64, Miss { reason, detail, raw, .. }: Miss) {
        let rank = if MissReason::KEPT.contains(&reason) { Rank::Telegram } else { Rank::Reason };
        let choice = Choice::without_values(slot, at, rank);
        if self.best(meter, slot).is_none_or(|best| choice.is_better_than(&best)) {
            self.write(meter, choice, missed(reason, detail, raw, String::new()));
        }
    }

    /// What this delivery will store of the slot, or else what is durable.
    fn best(&self, meter: MeterId, slot: u64) -> Option<Choice> {
        let pending = self.pending.get(&(meter, slot)).copied();
        pending.or_else(|| lock(self.table).progress(meter).stored(slot))
    }

    fn write(&mut self, meter: MeterId, choice: Choice, content: Record) {
        self.record(meter, &choice, content);
        self.selected.chosen.push((meter, choice));
        self.pending.insert((meter, choice.slot), choice);
    }

    /// Spools `content`, and leaves its slot open for other messages.
    fn record(&mut self, meter: MeterId, choice: &Choice, content: Record) {
        let held = HeldLine { node: self.context.node, line: self.source, epoch: Epoch(0) };
        let record = held.record(Kind::Scheduled, UnixMillis(self.calendar.arrived_at), content);
        self.selected.records.push(SpoolRecord {
            meter: meter.0,
            slot: choice.slot,
            heard_at: choice.heard_at,
            ..record
        });
    }
}
