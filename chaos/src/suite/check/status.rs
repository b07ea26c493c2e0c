//! The status names each fault that lasts. Only a fault that is alone is judged: another one may rightly hide it.

use super::{Evidence, Findings};
use crate::suite::fault::Fault;
use crate::suite::history::{ClusterStatus, Injected, Ms, Span};
use crate::suite::radio_plant::BROKER_LINE;

/// The slowest sign is a write that has not ended for 10 s.
const LASTING: Ms = 15_000;

/// A node that has a polled line has sent on it within this time.
const POLLED_WITHIN: Ms = 10_000;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    for injected in &history.faults {
        let is_alone = history.faults.iter().filter(|other| other.episode == injected.episode).count() == 1;
        let Injected { fault, target, span, .. } = injected;
        if !is_alone || span.to - span.from < LASTING {
            continue;
        }
        // A replica or a dump shows only once it has taken over.
        let healed = history.episodes.get(injected.episode).and_then(|episode| episode.healed).unwrap_or(span.to);
        let shown = if fault.reverts_database() { Span::new(span.to, healed + 2_000) } else { *span };
        let statuses: Vec<_> = history.statuses.iter().filter(|status| shown.has(status.at)).collect();
        let Some((codes, subject)) = signs(evidence, injected, &statuses) else { continue };
        let names = |(code, named): &(String, String)| {
            codes.contains(&code.as_str()) && subject.is_none_or(|subject| subject == named)
        };
        let is_named = statuses.iter().any(|status| status.problems.iter().any(names));
        findings.expect_or(is_named, evidence.time_limit(*span), span.from, || {
            let last = statuses.last().map(|status| &status.problems);
            format!(
                "{fault} {target} lasted {} s, and no status had any of {codes:?}; the last had {last:?}",
                (span.to - span.from) / 1_000
            )
        });
    }
}

/// The codes that name a fault, and the node or line that they have to name. `None` if it need not show.
fn signs<'a>(
    evidence: &Evidence,
    injected: &'a Injected,
    statuses: &[&ClusterStatus],
) -> Option<(&'static [&'static str], Option<&'a str>)> {
    let target = Some(injected.target.as_str());
    let is_leader = statuses.iter().all(|status| status.leader == injected.target);
    let has_lines =
        statuses.iter().all(|status| status.members.iter().any(|node| node.name == injected.target && node.lines > 0));
    // Its lines may be only those that listen.
    let around = injected.span.widened(POLLED_WITHIN, 0);
    let mut exchanges = evidence.lines().flat_map(|(_, exchanges)| exchanges);
    let polls = exchanges.any(|exchange| exchange.node == injected.target && around.has(exchange.at));
    Some(match injected.fault {
        Fault::Kill | Fault::Stop | Fault::Freeze | Fault::PowerLoss => (&["node-dead"], target),
        Fault::FlipSpool | Fault::EmptySpool | Fault::FlipLog => (&["node-dead"], target),
        Fault::Isolate | Fault::CutPeers | Fault::CutInbound | Fault::CutOutbound => (&["node-dead"], target),
        Fault::DiskFull => (&["disk-low", "node-dead"], target),
        Fault::CutMeters if has_lines && polls => (&["node-silent", "gateway-silent", "line-silent"], None),
        Fault::ClockJump => (&["clock-off", "clock-too-far-off"], target),
        Fault::CutDatabase if is_leader => (&["database-unreachable", "database-stalled"], None),
        Fault::DatabaseKill | Fault::DatabaseFreeze => (&["database-unreachable", "database-stalled"], None),
        Fault::DatabaseReadOnly => (&["database-refuses", "database-unreachable"], None),
        Fault::DatabaseReplica | Fault::DatabaseDump => {
            (&["database-replaying", "database-comparing", "database-rolled-back"], None)
        }
        Fault::ArchiveUnmounted => (&["archive-failing", "archive-damaged"], None),
        Fault::Drain => (&["node-draining"], target),
        Fault::SilentLine => (&["line-silent"], target),
        Fault::BrokerKill => (&["line-silent"], Some(BROKER_LINE)),
        _ => return None,
    })
}
