//! The readings that are missing after a spool was emptied, against the loss that the status has reported.

use std::collections::BTreeSet;

use super::evidence::CLOCK_TOLERANCE;
use super::{Evidence, Findings};
use crate::judge::answers::Given;
use crate::radio::Delivery;
use crate::suite::fault::Fault;
use crate::suite::history::{Injected, Span};

/// No more readings are missing of an episode than hearth has reported as lost in it. `missing_polls` counts the polled ones of an episode.
pub(super) fn check(evidence: &Evidence, findings: &mut Findings, missing_polls: impl Fn(usize) -> usize) {
    let history = evidence.history;
    let episodes: BTreeSet<_> = emptyings(evidence).map(|injected| injected.episode).collect();
    for episode in episodes {
        let missing = missing_polls(episode) + unstored_slots(evidence, episode);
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

/// The episode in which the spool was emptied that may have held this delivery. The broker does not say which node has acknowledged.
pub(super) fn of_delivery(evidence: &Evidence, delivery: &Delivery) -> Option<usize> {
    let own = delivery.acknowledged_by.as_ref()?;
    episode(evidence, Span::new(delivery.began, delivery.ended), |node| own == node || own.is_empty())
}

/// The episode in which a spool was emptied that may have held what one of these nodes `accepted` then.
pub(super) fn episode(evidence: &Evidence, accepted: Span, is_its_node: impl Fn(&str) -> bool) -> Option<usize> {
    let may_have_held =
        |injected: &&Injected| waiting(evidence, injected).meets(accepted) && is_its_node(&injected.target);
    emptyings(evidence).find(may_have_held).map(|injected| injected.episode)
}

/// When the records were made that waited in the spool: those of the episode, and older ones if its node last reported any.
fn waiting(evidence: &Evidence, emptying: &Injected) -> Span {
    let statuses = evidence.history.statuses.iter().rev().filter(|status| status.at <= emptying.span.from);
    let mut oldest = statuses.filter(|status| !status.leader.is_empty()).filter_map(|status| {
        let node = status.members.iter().find(|node| node.name == emptying.target && node.is_alive)?;
        Some(if node.spooled > 0 { node.oldest_spooled.min(status.at) } else { status.at })
    });
    let began = evidence.history.episodes.get(emptying.episode).map_or(emptying.span.from, |episode| episode.span.from);
    let from = oldest.next().map_or(began, |oldest| oldest.min(began));
    Span::new(from - 2 * CLOCK_TOLERANCE, emptying.span.to)
}

fn emptyings<'a>(evidence: &Evidence<'a>) -> impl Iterator<Item = &'a Injected> {
    evidence.history.faults.iter().filter(|injected| injected.fault == Fault::EmptySpool)
}
