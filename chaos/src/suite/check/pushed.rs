//! What hearth has acknowledged to a gateway or to the broker, against the table of readings.

use std::collections::BTreeSet;

use super::{Evidence, Findings, spool_losses};
use crate::radio::{Delivery, LATENCY_MS};
use crate::suite::fault::Fault;
use crate::suite::history::Span;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let (history, mut seen) = (evidence.history, BTreeSet::new());
    for delivery in &history.radio.deliveries {
        let Some(node) = &delivery.acknowledged_by else {
            findings.expect(may_be_lost_with_broker(evidence, delivery), delivery.began, || {
                format!("telegrams {:?} of {} were never acknowledged", delivery.telegrams, delivery.gateway)
            });
            continue;
        };
        if may_be_lost_with_spool(evidence, delivery) {
            continue;
        }
        for telegram in history.radio.contents(delivery).filter(|it| seen.insert((&it.meter, it.at))) {
            let slot = evidence.radio_slot(&telegram.meter, telegram.at);
            let missing = slot.and_then(|slot| evidence.pushed.missing(telegram, slot)).map(|found| found.text);
            findings.expect(missing.is_none(), delivery.ended, || {
                format!(
                    "meter {}, from {} to {node}: {}",
                    telegram.meter,
                    delivery.gateway,
                    missing.unwrap_or_default()
                )
            });
        }
    }
    // The meters send only what is sound.
    history.not_taken.iter().for_each(|(at, receipt)| findings.violation(*at, receipt.clone()));
}

/// The node that acknowledged it had bits flipped in its spool, or was removed with `--accept-loss`, in that episode. Or its spool was
/// emptied: what that has cost is judged by its number.
pub(super) fn may_be_lost_with_spool(evidence: &Evidence, delivery: &Delivery) -> bool {
    if spool_losses::of_delivery(evidence, delivery).is_some() {
        return true;
    }
    let history = evidence.history;
    let is_its_node = |node: &str| delivery.acknowledged_by.as_ref().is_some_and(|own| own == node || own.is_empty());
    history.faults.iter().filter(|injected| is_its_node(&injected.target)).any(|injected| {
        let mut given_up = history.accepted_losses.iter().filter(|(_, node)| *node == injected.target);
        let until = match injected.fault {
            Fault::FlipSpool => Some(injected.span.to),
            Fault::Remove | Fault::Join => given_up.find(|(at, _)| injected.span.has(*at)).map(|(at, _)| *at),
            _ => None,
        };
        let spooled = until.and_then(|until| evidence.waiting_at(injected.episode, until));
        spooled.is_some_and(|spooled| spooled.meets(Span::new(delivery.began, delivery.ended)))
    })
}

/// The broker forgets its queue when it is killed. Hearth has emptied that whenever the cluster has healed.
fn may_be_lost_with_broker(evidence: &Evidence, delivery: &Delivery) -> bool {
    let mut kills = evidence.history.faults.iter().filter(|injected| injected.fault == Fault::BrokerKill);
    kills.any(|kill| {
        evidence
            .waiting_at(kill.episode, kill.span.from)
            .is_some_and(|span| span.widened(LATENCY_MS, 0).has(delivery.began))
    })
}
