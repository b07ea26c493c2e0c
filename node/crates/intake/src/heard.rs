//! What this node has heard on one source since it started: senders, gateways and signals. It has no values of any meter.

use std::collections::{BTreeMap, HashMap};
use std::ops::Bound;

use protocol::heard::Reception;
use protocol::meter::{Address, MeterId};
use roaring::RoaringTreemap;

use crate::progress::{Choice, Progress};

/// Senders that are not registered, at most. Beyond that the tenth that was heard longest ago is forgotten.
const STRANGERS_MAX: usize = 10_000;
/// Gateways, at most. Further ones deliver, but are not listed.
const GATEWAYS_MAX: usize = 5_000;
/// Gateways that are remembered of one sender: those that heard it last.
const SIGNALS_MAX: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct HeardTable {
    strangers: BTreeMap<Address, Sender>,
    /// The two maps have positions in it, since a map takes twice the memory of its entries.
    meters: Vec<HeardMeter>,
    by_id: HashMap<MeterId, u32>,
    by_address: BTreeMap<Address, u32>,
    pub(crate) gateways: Vec<Gateway>,
    gateway_numbers: HashMap<String, u16>,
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

#[derive(Debug)]
pub(crate) struct Gateway {
    pub(crate) name: String,
    /// When its last message arrived.
    pub(crate) last_delivery: u64,
    /// The ids of the meters that it has heard.
    pub(crate) meters: RoaringTreemap,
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
}

impl HeardTable {
    pub(crate) fn note(&mut self, observation: Observation<'_>) {
        let Observation { sender, meter, outcome, heard_at, receptions, .. } = observation;
        let unnamed = [Reception::default()];
        let receptions = if receptions.is_empty() { &unnamed } else { receptions };
        let signals: Vec<_> = receptions.iter().filter_map(|reception| self.signal(reception, &observation)).collect();
        let Some(known) = self.sender_mut(sender, meter) else { return };
        if heard_at >= known.last_heard {
            (known.last_heard, known.outcome) = (heard_at, outcome);
        }
        signals.into_iter().for_each(|signal| known.add(signal));
    }

    fn signal(&mut self, reception: &Reception, observation: &Observation<'_>) -> Option<Signal> {
        let number = self.gateway_number(reception.gateway.as_deref().unwrap_or(observation.gateway))?;
        let gateway = self.gateways.get_mut(usize::from(number))?;
        gateway.last_delivery = gateway.last_delivery.max(observation.arrived_at);
        gateway.meters.extend(observation.meter.map(|meter| meter.0));
        let (rssi_dbm, snr_db) =
            (reception.rssi_dbm.map(|it| it.round() as i16), reception.snr_db.map(|it| it.round() as i8));
        Some(Signal { gateway: number, rssi_dbm, snr_db, last_heard: observation.heard_at })
    }

    fn gateway_number(&mut self, name: &str) -> Option<u16> {
        if let Some(number) = self.gateway_numbers.get(name) {
            return Some(*number);
        }
        let number = u16::try_from(self.gateways.len()).ok().filter(|_| self.gateways.len() < GATEWAYS_MAX)?;
        self.gateways.push(Gateway { name: name.to_owned(), last_delivery: 0, meters: RoaringTreemap::new() });
        self.gateway_numbers.insert(name.to_owned(), number);
        Some(number)
    }

    fn sender_mut(&mut self, sender: Address, meter: Option<MeterId>) -> Option<&mut Sender> {
        let Some(meter) = meter else {
            self.unlist(sender);
            self.make_room();
            return Some(self.strangers.entry(sender).or_default());
        };
        let position = *self.by_id.entry(meter).or_insert_with(|| {
            self.meters.push(HeardMeter::default());
            self.meters.len() as u32 - 1
        });
        let before = self.meters.get(position as usize)?.address;
        if before != Some(sender) {
            before.and_then(|before| self.unlist(before));
            let known = self.unlist(sender).or_else(|| self.strangers.remove(&sender)).unwrap_or_default();
            self.by_address.insert(sender, position);
            let meter = self.meters.get_mut(position as usize)?;
            (meter.address, meter.sender) = (Some(sender), known);
        }
        Some(&mut self.meters.get_mut(position as usize)?.sender)
    }

    /// Takes an address from the meter that has it.
    fn unlist(&mut self, address: Address) -> Option<Sender> {
        let meter = self.meters.get_mut(self.by_address.remove(&address)? as usize)?;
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

    /// Of a meter that was noted.
    pub(crate) fn progress(&mut self, meter: MeterId) -> Option<&mut Progress> {
        Some(&mut self.meters.get_mut(*self.by_id.get(&meter)? as usize)?.progress)
    }

    /// The record of `choice` is durable.
    pub(crate) fn stored(&mut self, meter: MeterId, choice: Choice) {
        self.progress(meter).into_iter().for_each(|progress| progress.store(choice));
    }

    /// Those that were not registered when they were last heard, by address.
    pub(crate) fn strangers(&self, from: Bound<Address>) -> impl Iterator<Item = (&Address, &Sender)> {
        self.strangers.range((from, Bound::Unbounded))
    }

    /// The others.
    pub(crate) fn registered(&self, from: Bound<Address>) -> impl Iterator<Item = (&Address, &Sender)> {
        let listed = self.by_address.range((from, Bound::Unbounded));
        listed.filter_map(|(address, position)| Some((address, &self.meters.get(*position as usize)?.sender)))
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
            table.note(Observation { sender, meter, outcome, heard_at: 1, arrived_at: 1, receptions, gateway });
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
