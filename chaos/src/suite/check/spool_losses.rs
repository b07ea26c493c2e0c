//! The readings that are missing after a spool was emptied, against the loss that the status has reported.

use std::collections::BTreeSet;

use super::{Evidence, Findings, readings};
use crate::judge::answers::Given;
use crate::radio::Delivery;
use crate::suite::fault::Fault;
use crate::suite::history::{Injected, Span};

/// No more readings are missing of an episode than hearth has reported as lost in it.
pub(super) fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let episodes: BTreeSet<_> = emptyings(evidence).map(|injected| injected.episode).collect();
    for episode in episodes {
        let polled = readings::unstored(evidence, |reading| of_reading(evidence, reading) == Some(episode));
        let missing = polled.missing.len() + unstored_slots(evidence, episode);
        let reported = history.spool_losses.get(&episode).copied().unwrap_or(0);
        let at = history.episodes.get(episode).map_or(0, |episode| episode.span.from);
        findings.expect(missing as u64 <= reported, at, || {
            format!("{missing} readings went with the spools of episode {}, and the status had {reported}", episode + 1)
        });
    }
}

/// How many slots lack a telegram that a spool of this episode may have held.
fn unstored_slots(evidence: &Evidence, episode: usize) -> usize {
    let radio = &evidence.history.radio;
    let deliveries = radio.deliveries.iter().filter(|delivery| of_delivery(evidence, delivery) == Some(episode));
    let slots = deliveries.flat_map(|delivery| radio.contents(delivery)).filter_map(|telegram| {
        let slot = evidence.radio_slot(&telegram.meter, telegram.at)?;
        evidence.pushed.missing(telegram, slot).map(|_| (&telegram.meter, slot.begin))
    });
    slots.collect::<BTreeSet<_>>().len()
}

/// The episode in which the spool was emptied that may have held this polled reading.
pub(super) fn of_reading(evidence: &Evidence, reading: &Given) -> Option<usize> {
    let span = Span::new(*reading.asked_ms.first()?, *reading.sent_ms.last()?);
    episode(evidence, span, |node| evidence.with_meter(&reading.meter, span).any(|exchange| exchange.node == node))
}

/// The same for an acknowledged delivery. The broker does not say which node has acknowledged.
pub(super) fn of_delivery(evidence: &Evidence, delivery: &Delivery) -> Option<usize> {
    let own = delivery.acknowledged_by.as_ref()?;
    episode(evidence, Span::new(delivery.began, delivery.ended), |node| own == node || own.is_empty())
}

fn episode(evidence: &Evidence, accepted: Span, is_its_node: impl Fn(&str) -> bool) -> Option<usize> {
    let may_have_held = |injected: &&Injected| {
        let waiting = evidence.waiting_at(injected.episode, injected.span.to);
        waiting.is_some_and(|waiting| waiting.meets(accepted)) && is_its_node(&injected.target)
    };
    emptyings(evidence).find(may_have_held).map(|injected| injected.episode)
}

fn emptyings<'a>(evidence: &Evidence<'a>) -> impl Iterator<Item = &'a Injected> {
    evidence.history.faults.iter().filter(|injected| injected.fault == Fault::EmptySpool)
}
