//! Shows that the checkers find bugs. The test program `hearth-planted` has the bug that `HEARTH_PLANTED_BUG` names.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde::Serialize;

use super::fault::Fault::{self, *};
use super::generate::generate;
use super::schedule::{Episode, Schedule, Step};
use super::{Runner, plant};

pub(super) const VARIABLE: &str = "HEARTH_PLANTED_BUG";
/// The program with planted bugs, which lies beside a debug build of `hearth`.
pub const PROGRAM: &str = "hearth-planted";
/// Each bug is given runs of this length, with one seed after the other.
const ROUND: Duration = Duration::from_secs(30);
const LASTING: Duration = Duration::from_secs(16);
const ROUNDS: u64 = 8;

/// A planted bug, the promise that it breaks, and the faults that schedules are drawn from to find it.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Bug {
    pub name: &'static str,
    pub promise: &'static str,
    faults: &'static [Fault],
}

const fn bug(name: &'static str, promise: &'static str, faults: &'static [Fault]) -> Bug {
    Bug { name, promise, faults }
}

const PARTITIONS: &[Fault] = &[CutPeers, CutInbound, CutOutbound, Freeze];
const DATABASE: &[Fault] = &[DatabaseKill, DatabaseFreeze, DatabaseReadOnly, Kill];

/// `old-epoch-accepted` needs a message at the right moment, and is left to the simulation.
pub const BUGS: &[Bug] = &[
    bug("lease-ignored", "one-sender", PARTITIONS),
    bug("early-takeover", "one-sender", PARTITIONS),
    bug("spool-not-synced", "stored-once", &[PowerLoss, PowerLossAll, DatabaseKill]),
    bug("ack-before-commit", "stored-once", DATABASE),
    bug("push-ack-before-sync", "pushed-once", &[Kill]),
    bug("checksum-ignored", "true-values", &[GarbledReplies]),
    bug("profile-change-ignored", "profile-in-force", &[Kill]),
    bug("missed-not-recorded", "slots-accounted", &[Kill, PowerLossAll]),
    bug("counts-not-outdated", "true-counts", &[Kill]),
    bug("feed-skips-late", "whole-feed", &[Kill]),
    bug("outlet-unacknowledged", "whole-feed", &[Kill]),
    bug("rule-history-lost", "true-alarms", &[Kill]),
    bug("valve-not-read-back", "command-outcomes", &[Kill]),
    bug("deadline-ignored", "command-outcomes", &[Kill, Freeze, PowerLossAll]),
    bug("older-valve-command-kept", "newest-valve-command", &[Kill]),
    bug("bill-from-zero", "true-bill", &[Kill]),
    bug("late-response-accepted", "true-values", &[LateReplies]),
    // It takes two issued runs in a row, which a database that fails seldom allows.
    bug("bill-overlap", "issued-bills", &[SilentLine]),
    bug("journal-skipped", "issued-bills", &[DatabaseReplica]),
    bug("archive-mark-ignored", "whole-archive", &[ArchiveUnmounted]),
    bug("nondeterministic-apply", "same-state", &[Kill]),
    bug("log-not-synced", "linearizable", &[PowerLossAll]),
    bug("stale-read", "linearizable", PARTITIONS),
    bug("key-forgotten", "linearizable", &[Kill]),
    bug("restore-reuses-ids", "restore", &[Restore]),
    bug("restore-reuses-runs", "restore", &[RestorePlant]),
    bug("restore-revives-links", "taken-back", &[RestorePlant]),
    bug("early-deletion", "nothing-deleted", DATABASE),
    bug("revocation-cached", "revocation", &[DatabaseKill]),
    bug("wrong-reason", "true-reasons", &[Kill, CutPeers, PowerLossAll]),
    bug("status-silent", "status", &[Kill, DatabaseKill]),
    bug("never-reconnects", "heals", &[DatabaseKill]),
    bug("slow-reconnect", "heal-time", &[DatabaseKill]),
    bug("crash-on-garbled-reply", "no-crash", &[GarbledReplies]),
    bug("wall-clock-slots", "true-values", &[ClockJump]),
];

/// How the search for one bug ended.
#[derive(Debug, Clone, Serialize)]
pub struct Search {
    pub bug: Bug,
    /// Starting the cluster and checking included.
    pub seconds: u64,
    /// The seed that found it, and the first violation.
    pub found: Option<(u64, String)>,
}

pub fn named(name: &str) -> Result<Bug> {
    let names: Vec<_> = BUGS.iter().map(|bug| bug.name).collect();
    BUGS.iter()
        .find(|bug| bug.name == name)
        .copied()
        .with_context(|| format!("no bug is called {name}: use one of {}", names.join(", ")))
}

/// Returns `runner` with the program that has planted bugs in place of its `hearth`.
pub fn with_planted_program(mut runner: Runner) -> Result<Runner> {
    let program = runner.programs.hearth.with_file_name(PROGRAM);
    ensure!(program.is_file(), "{} does not exist: build it with `make programs`", program.display());
    runner.programs.hearth = program;
    Ok(runner)
}

/// Runs with the bug until its own promise is broken.
pub async fn search(runner: &Runner, bug: Bug, first_seed: u64, dir: &Path) -> Result<Search> {
    let (runner, began) = (Runner { env: vec![(VARIABLE, bug.name)], ..runner.clone() }, Instant::now());
    let mut found = None;
    for seed in first_seed..first_seed + ROUNDS {
        let summary = runner.run(&schedule(bug, seed), &dir.join(format!("{}-{seed}", bug.name))).await?;
        let verdict = summary.broken().find(|verdict| verdict.promise.name == bug.promise);
        found =
            verdict.and_then(|verdict| verdict.findings.violations.first()).map(|first| (seed, first.evidence.clone()));
        if found.is_some() {
            break;
        }
    }
    Ok(Search { bug, seconds: began.elapsed().as_secs(), found })
}

/// Two kinds of bugs need what few short schedules have.
fn schedule(bug: Bug, seed: u64) -> Schedule {
    let drawn = generate(seed, ROUND, 3, bug.faults);
    if bug.faults == [LateReplies] {
        return Schedule { episodes: vec![replies_later_than_a_slot()], ..drawn };
    }
    if bug.promise != "status" {
        return drawn;
    }
    // The status is judged only under a fault that is alone and lasts.
    let mut first = drawn.only(|place, _| place == 0);
    first.episodes.iter_mut().flat_map(|episode| &mut episode.steps).for_each(|step| step.lasts = LASTING);
    first
}

/// On every line. A reply that is less late has the values of the right slot.
fn replies_later_than_a_slot() -> Episode {
    let (fault, amount) = (LateReplies, LateReplies.amounts().last().copied());
    let step = |line: &str| Step {
        fault,
        node: None,
        line: Some(line.to_owned()),
        amount,
        after: Duration::ZERO,
        lasts: LASTING,
    };
    Episode { steps: plant::lines_for(fault).into_iter().map(step).collect() }
}

pub fn table(searches: &[Search]) -> String {
    let line = |Search { bug, seconds, found }: &Search| {
        let outcome =
            found.as_ref().map_or("NOT FOUND".to_owned(), |(seed, evidence)| format!("seed {seed}: {evidence}"));
        format!("{:<26}{:<22}{seconds:>4} s  {outcome}\n", bug.name, bug.promise)
    };
    let mut seconds: Vec<_> = searches.iter().map(|search| search.seconds).collect();
    seconds.sort_unstable();
    let (found, median) =
        (searches.iter().filter(|search| search.found.is_some()).count(), seconds.get(seconds.len() / 2).unwrap_or(&0));
    searches.iter().map(line).collect::<String>()
        + &format!("{found} of {} bugs found, median {median} s\n", searches.len())
}
