//! The checkers: one for each promise, a pure function from the evidence of a run to violations.

pub(super) mod alarms;
mod archive;
mod bills;
mod commands;
mod counts;
#[cfg(test)]
mod doctored_tests;
mod evidence;
mod excuse;
mod feed;
mod findings;
mod healing;
mod intervals;
mod linearizability;
mod losses;
mod profiles;
mod pushed;
#[cfg(test)]
mod radio_tests;
mod reasons;
mod records;
mod residents;
mod sender;
mod slots;
mod state;
mod status;
mod stored;
#[cfg(test)]
mod tests;
mod unheard;
mod values;
mod valves;

use serde::Serialize;

pub use evidence::Evidence;
pub use excuse::Excuse;
use findings::Exemption;
pub use findings::{Findings, Violation};

/// One promise, and how it is checked.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Promise {
    pub name: &'static str,
    pub claim: &'static str,
    /// Whether it is mainly a limit on time, which a slow machine can miss.
    pub is_timed: bool,
    #[serde(skip)]
    check: fn(&Evidence, &mut Findings),
}

const fn safety(name: &'static str, claim: &'static str, check: fn(&Evidence, &mut Findings)) -> Promise {
    Promise { name, claim, is_timed: false, check }
}

const fn timed(name: &'static str, claim: &'static str, check: fn(&Evidence, &mut Findings)) -> Promise {
    Promise { name, claim, is_timed: true, check }
}

/// Those of the guarantees page, in its order, and then the others.
pub const PROMISES: [Promise; 25] = [
    safety("one-sender", "Only one node transmits on a line at a time", sender::check),
    safety("stored-once", "Every accepted reading is stored exactly once", stored::check),
    safety("pushed-once", "The slot of an acknowledged message has one reading, and no later one", pushed::check),
    safety("true-values", "Every stored value is what that meter said in that slot", values::check),
    safety("profile-in-force", "Every reading equals what the profile in force gives", profiles::check),
    safety("slots-accounted", "Every due slot has a reading, or is missed with a reason", slots::check),
    safety("true-counts", "Every stored count equals its source, or is marked as outdated", counts::check),
    safety(
        "whole-feed",
        "A receiver of the feed ends with the rows of the database, or was told from which slot to replace them",
        feed::check,
    ),
    safety(
        "true-alarms",
        "The alarms of rules are those that the stored readings give, and were notified",
        alarms::check,
    ),
    safety(
        "command-outcomes",
        "A command ends with its true outcome, and never starts after its deadline",
        commands::outcomes,
    ),
    safety("newest-valve-command", "A valve ends as its newest command says", valves::check),
    safety("issued-bills", "An issued bill never changes, and no day is billed twice", bills::issued),
    safety("whole-archive", "An export has every archived day, or fails", archive::whole),
    safety("same-state", "Nodes that have applied the same entry hold the same state", state::check),
    safety("linearizable", "Reads are linearizable, and a resubmitted command is queued once", linearizability::check),
    safety("restore", "A restored cluster reuses no id or run number, and repeats no old command", records::restore),
    safety("taken-back", "A revoked link never works again, and an erased name stays erased", residents::taken_back),
    safety("nothing-deleted", "No command, audit record or node disappears without proof", records::nothing_deleted),
    timed("revocation", "A revoked token is refused within a second", records::revocation),
    safety("true-bill", "The bill equals what the simulated homes used", bills::amounts),
    timed("true-reasons", "The reason of every missed slot is true", reasons::check),
    timed("status", "The status names each lasting fault", status::check),
    safety("no-crash", "A node exits only because of its disk, and says so", healing::no_crash),
    safety("heals", "After its faults the cluster reads and stores every meter again", healing::heals),
    timed("heal-time", "It does so within 30 s", healing::in_time),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    Kept,
    Broken,
    NotExercised,
    /// A case has failed, and the machine may be to blame.
    NotJudged,
}

/// A promise, whether a run has kept it, and the cases that show so.
#[derive(Debug, Clone, Serialize)]
pub struct JudgedPromise {
    #[serde(flatten)]
    pub promise: Promise,
    pub outcome: Outcome,
    #[serde(flatten)]
    pub findings: Findings,
}

/// Judges every promise. With `is_safety_only`, one that misses a limit on time is not judged, instead of broken.
pub fn check(evidence: &Evidence, is_safety_only: bool) -> Vec<JudgedPromise> {
    let verdict = |promise: Promise| {
        let mut findings = Findings::new(is_safety_only);
        (promise.check)(evidence, &mut findings);
        findings.finish(evidence.history.span.to);
        let outcome = match findings.checked {
            _ if !findings.violations.is_empty() => Outcome::Broken,
            _ if !findings.not_judged.is_empty() => Outcome::NotJudged,
            0 => Outcome::NotExercised,
            _ => Outcome::Kept,
        };
        JudgedPromise { promise, outcome, findings }
    };
    PROMISES.into_iter().map(verdict).collect()
}
