//! What this node has heard on one source since it started: senders, gateways and signals, and what became of the messages.

use std::collections::{BTreeMap, HashMap};
use std::ops::Bound;

use api_messages::peer::UnreadableMeters;
use base::timetable::Slot;
use meter_protocols::heard::Reception;
use metering_model::meter::{Address, Device, KnownDevice, LineId, MeterId};
use roaring::RoaringTreemap;

use crate::counts::MessageCounts;
use crate::gateways::{Gateways, serialized};
use crate::progress::{Choice, Progress};

/// Senders that are not registered, at most. Beyond that the tenth that was heard longest ago is forgotten.
const STRANGERS_MAX: usize = 10_000;
/// Gateways that are remembered of one sender: those that heard it last.
const SIGNALS_MAX: usize = 8;
/// So many messages of a meter in a row that give no reading are a problem.
const UNREADABLE_LASTING: u32 = 3;
/// Until the meter has sent nothing for so long, ms.
const UNREADABLE_KNOWN_MS: u64 = 2 * 24 * 3_600_000;

#[derive(Debug, Default)]
pub(crate) struct HeardTable {
    strangers: BTreeMap<Address, Sender>,
    /// The entries are boxed: a table that grows has to copy all it holds, while every delivery of the source waits.
    meters: HashMap<MeterId, Box<HeardMeter>>,
    by_address: BTreeMap<Address, MeterId>,
    pub(crate) gateways: Gateways,
    /// The meters whose last messages gave no reading.
    unreadable: HashMap<MeterId, Streak>,
    /// By the line that the messages came on.
    pub(crate) counts: BTreeMap<LineId, MessageCounts>,
}

#[derive(Debug, Default)]
struct Streak {
    messages: u32,
    /// Of the last one.
    code: &'static str,
    arrived_at: u64,
}

#[derive(Debug, Default)]
struct HeardMeter {
    /// The one that it has sent last: a registered one may have wildcards. `None`: that is another's now.
    address: Option<Address>,
    sender: Sender,
    progress: Progress,
}

/// Moments are Unix ms.
#[derive(Debug, Clone, Default)]
pub(crate) struct Sender {
    pub(crate) last_heard: u64,
    /// As `HeardSender.outcome` of radio.proto.
    pub(crate) outcome: &'static str,
    pub(crate) signals: Vec<Signal>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Signal {
    /// Its place in [`HeardTable::gateways`].
    pub(crate) gateway: u16,
    pub(crate) rssi_dbm: Option<i16>,
    pub(crate) snr_db: Option<i8>,
    pub(crate) last_heard: u64,
}

/// One message, without its content.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Observation<'a> {
    pub(crate) sender: Address,
    pub(crate) meter: Option<MeterId>,
    pub(crate) outcome: &'static str,
    pub(crate) heard_at: u64,
    pub(crate) arrived_at: u64,
    pub(crate) receptions: &'a [Reception],
    /// Of receptions that name none.
    pub(crate) gateway: &'a str,
    /// Of a LoRaWAN uplink: after how long its gateways count as silent.
    pub(crate) uplink_silence_ms: Option<u64>,
}

impl HeardTable {
    pub(crate) fn note(&mut self, observation: Observation<'_>) {
        let Observation { sender, meter, outcome, heard_at, receptions, .. } = observation;
        let unnamed = [Reception::default()];
        let receptions = if receptions.is_empty() { &unnamed } else { receptions };
        let signals: Vec<_> = receptions.iter().filter_map(|reception| self.signal(reception, &observation)).collect();
        let known = self.sender_mut(sender, meter);
        if heard_at >= known.last_heard {
            (known.last_heard, known.outcome) = (heard_at, outcome);
        }
        signals.into_iter().for_each(|signal| known.add(signal));
    }

    fn signal(&mut self, reception: &Reception, observation: &Observation<'_>) -> Option<Signal> {
        let number = self.gateways.number(reception.gateway.as_deref().unwrap_or(observation.gateway))?;
        let gateway = self.gateways.get_mut(number)?;
        match observation.uplink_silence_ms.filter(|_| reception.gateway.is_some()) {
            Some(silent_after_ms) => gateway.heard_uplink(observation.arrived_at, silent_after_ms),
            None => gateway.heard(observation.arrived_at),
        }
        gateway.meters.extend(observation.meter.map(|meter| meter.0));
        let (rssi_dbm, snr_db) =
            (reception.rssi_dbm.map(|it| it.round() as i16), reception.snr_db.map(|it| it.round() as i8));
        Some(Signal { gateway: number, rssi_dbm, snr_db, last_heard: observation.heard_at })
    }

    fn meter(&mut self, meter: MeterId) -> &mut HeardMeter {
        self.meters.entry(meter).or_default()
    }

    fn sender_mut(&mut self, sender: Address, meter: Option<MeterId>) -> &mut Sender {
        let Some(meter) = meter else {
            self.unlist(sender);
            self.make_room();
            return self.strangers.entry(sender).or_default();
        };
        let before = self.meter(meter).address;
        if before != Some(sender) {
            before.and_then(|before| self.unlist(before));
            let known = self.unlist(sender).or_else(|| self.strangers.remove(&sender)).unwrap_or_default();
            self.by_address.insert(sender, meter);
            let meter = self.meter(meter);
            (meter.address, meter.sender) = (Some(sender), known);
        }
        &mut self.meter(meter).sender
    }

    /// Takes an address from the meter that has it.
    fn unlist(&mut self, address: Address) -> Option<Sender> {
        let meter = self.meters.get_mut(&self.by_address.remove(&address)?)?;
        meter.address = None;
        Some(std::mem::take(&mut meter.sender))
    }

    fn make_room(&mut self) {
        if self.strangers.len() < STRANGERS_MAX {
            return;
        }
        let mut by_age: Vec<_> = self.strangers.iter().map(|(address, sender)| (sender.last_heard, *address)).collect();
        by_age.sort_unstable();
        by_age.iter().take(STRANGERS_MAX / 10).for_each(|(_, address)| drop(self.strangers.remove(address)));
    }

    pub(crate) fn progress(&mut self, meter: MeterId) -> &mut Progress {
        &mut self.meter(meter).progress
    }

    /// The record of `choice` is durable.
    pub(crate) fn stored(&mut self, meter: MeterId, choice: Choice) {
        self.progress(meter).store(choice);
    }

    /// A message of `meter` that was heard `at` has values.
    pub(crate) fn note_readable(&mut self, meter: MeterId, device: Option<Device>, slot: Option<Slot>, at: u64) {
        self.unreadable.remove(&meter);
        let progress = self.progress(meter);
        if let Some(device) = device.filter(|device| device.device_type.kind().is_some()) {
            let is_other_slot = slot.is_some_and(|slot| !(slot.begin..slot.end).contains(&progress.readable_at));
            progress.device = Some(KnownDevice::after(progress.device, device, is_other_slot));
        }
        progress.readable_at = progress.readable_at.max(at);
    }

    /// A message of `meter` gives its `slot` no reading. Many meters send such telegrams between others, so it counts only if the
    /// slot before had no readable one either.
    pub(crate) fn note_unreadable(&mut self, meter: MeterId, slot: &Slot, code: &'static str, arrived_at: u64) {
        let slot_before = slot.begin.saturating_sub(slot.end - slot.begin);
        if self.progress(meter).readable_at < slot_before {
            let streak = self.unreadable.entry(meter).or_default();
            *streak = Streak { messages: streak.messages.saturating_add(1), code, arrived_at };
        }
    }

    pub(crate) fn unreadable_meters(&mut self, now: u64) -> Vec<UnreadableMeters> {
        self.unreadable.retain(|_, streak| now < streak.arrived_at + UNREADABLE_KNOWN_MS);
        let mut by_code = BTreeMap::<&str, RoaringTreemap>::new();
        for (meter, streak) in self.unreadable.iter().filter(|(_, streak)| streak.messages >= UNREADABLE_LASTING) {
            by_code.entry(streak.code).or_default().insert(meter.0);
        }
        let message =
            |(code, meters): (&str, _)| UnreadableMeters { code: code.to_owned(), meters: serialized(&meters) };
        by_code.into_iter().map(message).collect()
    }

    /// Those that were not registered when they were last heard, by address.
    pub(crate) fn strangers(&self, from: Bound<Address>) -> impl Iterator<Item = (&Address, &Sender)> {
        self.strangers.range((from, Bound::Unbounded))
    }

    /// The others.
    pub(crate) fn registered(&self, from: Bound<Address>) -> impl Iterator<Item = (&Address, &Sender)> {
        let listed = self.by_address.range((from, Bound::Unbounded));
        listed.filter_map(|(address, meter)| Some((address, &self.meters.get(meter)?.sender)))
    }
}

impl Sender {
    fn add(&mut self, signal: Signal) {
        let is_full = self.signals.len() >= SIGNALS_MAX;
        let place = |known: &&mut Signal| (known.gateway != signal.gateway, known.last_heard);
        match self.signals.iter_mut().min_by_key(place).filter(|known| is_full || known.gateway == signal.gateway) {
            Some(known) if known.last_heard <= signal.last_heard => *known = signal,
            Some(_) => {}
            None => {
                self.signals.reserve_exact(1);
                self.signals.push(signal);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_listed_once_whoever_it_belongs_to() {
        let mut table = HeardTable::default();
        let mut note = |eui: u8, meter: Option<u64>| {
            let (sender, meter) = (Address::DevEui([eui; 8]), meter.map(MeterId));
            let (outcome, gateway, receptions) = ("", "roof", &[]);
            table.note(Observation {
                sender,
                meter,
                outcome,
                heard_at: 1,
                arrived_at: 1,
                receptions,
                gateway,
                uplink_silence_ms: None,
            });
            let has = |(address, _): &(&Address, &Sender)| **address == sender;
            let strangers = table.strangers(Bound::Unbounded).filter(has).count();
            (strangers, table.registered(Bound::Unbounded).filter(has).count(), table.by_address.len())
        };
        let steps = [(1, None), (1, Some(7)), (1, Some(8)), (2, Some(7)), (3, Some(7)), (1, None), (1, Some(8))];
        let expected = [(1, 0, 0), (0, 1, 1), (0, 1, 1), (0, 1, 2), (0, 1, 2), (1, 0, 1), (0, 1, 2)];
        assert_eq!(steps.map(|(eui, meter)| note(eui, meter)), expected);
    }

    #[test]
    fn of_strangers_and_of_their_gateways_only_the_latest_are_kept() {
        let mut table = HeardTable::default();
        let mut note = |eui: u64, heard_at, gateway: &str| {
            let sender = Address::DevEui(eui.to_be_bytes());
            table.note(Observation {
                sender,
                meter: None,
                outcome: "",
                heard_at,
                arrived_at: heard_at,
                receptions: &[],
                gateway,
                uplink_silence_ms: None,
            });
        };
        (1..25_000).for_each(|number| note(number, number, "roof"));
        (0..20).for_each(|number| note(0, 30_000 + number, &format!("mast-{number}")));
        assert!(table.strangers.len() <= STRANGERS_MAX);
        let heard = |eui: u64| table.strangers.get(&Address::DevEui(eui.to_be_bytes()));
        assert!(heard(1).is_none() && heard(24_999).is_some());
        let signals = &heard(0).expect("the latest").signals;
        assert_eq!((signals.len(), signals.iter().map(|it| it.last_heard).min()), (SIGNALS_MAX, Some(30_012)));
    }
}
