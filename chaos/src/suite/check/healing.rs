//! The cluster survives its faults, and comes back from them.

use super::{Evidence, Exemption, Findings};
use crate::suite::fault::{Fault, Group};
use crate::suite::history::{Ms, Span};

/// From the end of an episode's last fault until a new reading of every meter is in the database.
const HEAL_LIMIT: Ms = 30_000;

/// A node whose disk has failed waits for the leader to empty its spool before it exits.
const EXIT_LIMIT: Ms = 10_000;

pub fn no_crash(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    findings.checked = history.faults.len();
    let disk_faults = || history.faults.iter().filter(|injected| injected.fault.group() == Group::Disk);
    // A damaged record is found when it is read, so each fault that flips bits may cause one exit at any later time.
    let mut flips = Vec::from_iter(disk_faults().filter(|it| matches!(it.fault, Fault::FlipSpool | Fault::FlipLog)));
    for exit in &history.exits {
        let is_under_fault =
            disk_faults().any(|it| it.target == exit.node && it.span.widened(0, EXIT_LIMIT).has(exit.at));
        let flip = flips.iter().position(|it| it.target == exit.node && it.span.from <= exit.at);
        let has_cause =
            is_under_fault || exit.text.contains("damaged") && flip.map(|flip| flips.remove(flip)).is_some();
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
        findings.expect_or(took <= HEAL_LIMIT, Some(Exemption::TimeLimit), healing.from, || {
            format!("episode {number} took {:.1} s to heal", took as f64 / 1e3)
        });
    }
}
