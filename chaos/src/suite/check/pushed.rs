//! What hearth has acknowledged to a gateway or to the broker, against the table of readings.

use std::collections::BTreeSet;

use super::evidence::CLOCK_TOLERANCE;
use super::{Evidence, Excuse, Exemption, Findings};
use crate::radio::{Delivery, LATENCY_MS};
use crate::suite::fault::Fault;
use crate::suite::history::Span;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let mut seen = BTreeSet::new();
    for delivery in &history.radio.deliveries {
        let Some(node) = &delivery.acknowledged_by else {
            let exemption =
                was_in_killed_broker(evidence, delivery).then_some(Exemption::Excused(Excuse::UnrepeatedMessage));
            findings.expect_or(false, exemption, delivery.began, || {
                format!("telegrams {:?} of {} were never acknowledged", delivery.telegrams, delivery.gateway)
            });
            continue;
        };
        for telegram in history.radio.contents(delivery).filter(|it| seen.insert((&it.meter, it.at))) {
            let slot = evidence.radio_slot(&telegram.meter, telegram.at);
            let missing = slot.and_then(|slot| evidence.pushed.missing(telegram, slot)).map(|found| found.text);
            let loss = evidence.loss_of(telegram);
            let holds = missing.is_none() || loss.is_some_and(|loss| loss.is_reported);
            findings.expect_or(holds, loss.and_then(|loss| loss.exemption), delivery.ended, || {
                let text = missing.unwrap_or_default();
                format!("meter {}, from {} to {node}: {text}", telegram.meter, delivery.gateway)
            });
        }
    }
    // The meters send only what is sound.
    history.not_taken.iter().for_each(|(at, receipt)| findings.violation(*at, receipt.clone()));
}

/// Whether the broker was killed while this may have been in its queue. Hearth has emptied that whenever the cluster has healed.
fn was_in_killed_broker(evidence: &Evidence, delivery: &Delivery) -> bool {
    let history = evidence.history;
    let mut kills = history.faults.iter().filter(|injected| injected.fault == Fault::BrokerKill);
    kills.any(|kill| {
        let began = history.episodes.get(kill.episode).map_or(kill.span.from, |episode| episode.span.from);
        Span::new(began - LATENCY_MS - 2 * CLOCK_TOLERANCE, kill.span.from).has(delivery.began)
    })
}
