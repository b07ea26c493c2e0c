//! The cluster survives its faults, and comes back from them.

use super::{Evidence, Findings};
use crate::suite::fault::{Fault, Group};
use crate::suite::history::{Ms, Span};

/// From the end of an episode's last fault until a new reading of every meter is in the database.
const HEAL_LIMIT: Ms = 30_000;

/// A node whose disk has failed waits for the leader to empty its spool before it exits.
const EXIT_LIMIT: Ms = 10_000;

pub fn no_crash(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    findings.checked = history.faults.len();
    for exit in &history.exits {
        let mut faults = history
            .faults
            .iter()
            .filter(|injected| injected.target == exit.node && injected.fault.group() == Group::Disk);
        let has_cause = faults.any(|injected| {
            // A damaged record is found when it is read, and a node that had no room may need a moment to exit.
            let is_damage =
                matches!(injected.fault, Fault::FlipSpool | Fault::FlipLog) && exit.text.contains("damaged");
            injected.span.widened(0, if is_damage { Ms::MAX } else { EXIT_LIMIT }).has(exit.at)
        });
        let is_orderly = exit.text.contains("exit status") && !exit.text.contains("panicked");
        if !has_cause || !is_orderly {
            findings.violation(exit.at, exit.text.clone());
        }
    }
}

pub fn heals(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    for (number, episode) in (1..).zip(&history.episodes) {
        findings.expect(episode.healed.is_some(), episode.span.to, || {
            format!("episode {number} did not heal: {}", episode.remaining)
        });
    }
    for (injected, error) in history.faults.iter().filter_map(|injected| Some((injected, injected.error.as_ref()?))) {
        findings.violation(injected.span.to, format!("{} {} did not finish: {error}", injected.fault, injected.target));
    }
    for what in &history.unfinished {
        findings.violation(history.span.to, what.clone());
    }
}

pub fn in_time(evidence: &Evidence, findings: &mut Findings) {
    for (number, episode) in (1..).zip(&evidence.history.episodes) {
        let Some(healing) = episode.healed.map(|healed| Span::new(episode.span.to, healed)) else { continue };
        let took = healing.to - healing.from;
        findings.expect(took <= HEAL_LIMIT, healing.from, || {
            format!("episode {number} took {:.1} s to heal", took as f64 / 1e3)
        });
    }
}
