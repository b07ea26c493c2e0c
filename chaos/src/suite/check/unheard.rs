//! Whether `not-heard` and `gateway-silent` are true of a radio meter's slot, by what the gateways delivered.
//!
//! The leader tells the two apart by what the nodes remember. So only the calm before the slot was closed can refute either: the time
//! since the last fault of a node or of the database has healed.

use std::collections::BTreeSet;

use super::Evidence;
use super::evidence::CLOCK_TOLERANCE;
use super::evidence::{AFTER_STALL, MEMORY};
use crate::radio::Delivery;
use crate::suite::fault::Group;
use crate::suite::history::{Ms, Span};
use crate::suite::radio_plant::RadioMeter;

/// Deliveries that began earlier than this before a slot are not looked at.
const LOOK_BACK: Ms = 120_000;

pub struct Unheard<'a> {
    evidence: &'a Evidence<'a>,
    meter: &'a RadioMeter,
    slot: Span,
    closed: Ms,
    calm_since: Ms,
}

impl<'a> Unheard<'a> {
    /// `None` if the run has not recorded when the slot was closed.
    pub fn new(evidence: &'a Evidence<'a>, meter: &'a RadioMeter, slot: Span) -> Option<Self> {
        let closed = *evidence.history.closed.get(&meter.name)?.get(&slot.from)?;
        Some(Self { evidence, meter, slot, closed, calm_since: calm_since(evidence, closed) })
    }

    pub fn is_not_heard(&self) -> bool {
        !self.has_arrived() && !self.were_gateways_known_silent()
    }

    pub fn is_gateway_silent(&self) -> bool {
        !self.has_arrived() && !self.was_gateway_known_to_deliver()
    }

    fn deliveries(&self, until: Ms) -> impl Iterator<Item = &'a Delivery> + Clone {
        self.evidence.deliveries(Span::new(self.slot.from - LOOK_BACK, until)).iter().copied()
    }

    /// A telegram of the slot was acknowledged, and was not lost with a spool.
    fn has_arrived(&self) -> bool {
        let record = &self.evidence.history.radio;
        let is_of_slot = |at| self.slot.widened(0, -1).has(at);
        let mut acknowledged = self.deliveries(self.closed + LOOK_BACK).filter(|it| it.acknowledged_by.is_some());
        acknowledged.any(|delivery| {
            let mut own = record.contents(delivery).filter(|sent| is_of_slot(sent.at) && sent.meter == self.meter.name);
            own.any(|sent| self.evidence.loss_of(sent).is_none())
        })
    }

    /// The deliveries that the leader must have known of when it closed the slot.
    fn known(&self) -> impl Iterator<Item = &'a Delivery> + Clone {
        let calm = Span::new(self.calm_since, self.closed - MEMORY);
        self.deliveries(calm.to)
            .filter(move |it| it.acknowledged_by.is_some() && calm.has(it.began) && calm.has(it.ended))
    }

    /// The gateways that it must have known to hear the meter.
    fn known_gateways(&self) -> BTreeSet<&'a str> {
        let record = &self.evidence.history.radio;
        let hearing =
            self.known().filter(|delivery| record.contents(delivery).any(|sent| sent.meter == self.meter.name));
        hearing.map(|delivery| delivery.gateway.as_str()).collect()
    }

    fn was_gateway_known_to_deliver(&self) -> bool {
        let own = self.known_gateways();
        let mut since = self.known().filter(|delivery| delivery.began >= self.slot.from + CLOCK_TOLERANCE);
        since.any(|delivery| self.meter.gateways.is_empty() || own.contains(delivery.gateway.as_str()))
    }

    fn were_gateways_known_silent(&self) -> bool {
        let open = Span::new(self.slot.from, self.closed).widened(CLOCK_TOLERANCE, CLOCK_TOLERANCE);
        let mut own = self.deliveries(open.to).filter(|it| self.meter.gateways.contains(&it.gateway.as_str()));
        self.calm_since <= open.from && !own.any(|it| it.ended >= open.from) && !self.known_gateways().is_empty()
    }
}

fn calm_since(evidence: &Evidence, moment: Ms) -> Ms {
    let history = evidence.history;
    let faults = history.faults.iter().filter(|it| !matches!(it.fault.group(), Group::Meters | Group::Broker));
    let healed = |episode: usize| history.episodes.get(episode).and_then(|it| it.healed).unwrap_or(Ms::MAX);
    let faults = faults.map(|injected| Span::new(injected.span.from, healed(injected.episode)));
    let unrest = faults.chain(history.stalls.iter().map(|stall| stall.widened(0, AFTER_STALL)));
    unrest.filter(|span| span.from <= moment).map(|span| span.to).fold(history.span.from, Ms::max)
}
