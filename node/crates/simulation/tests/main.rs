//! Deterministic simulation of the consensus and the lease (docs/develop/simulation.md).

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test fails by panicking")]

mod disk;
mod executor;
mod faults;
mod invariants;
mod lines;
mod network;
mod node;
mod run;
mod world;

use std::collections::BTreeMap;
use std::ops::Range;

use cluster::lease::DRIFT_PPM;
use invariants::Invariant;
use run::run;

/// The seeds of `make test`.
const QUICK: Range<u64> = 0..200;

/// Runs `seeds`, and fails if any violates an invariant. Returns how often what happened.
fn run_all(seeds: Range<u64>) -> BTreeMap<&'static str, u64> {
    let (mut counts, mut failures) = (BTreeMap::new(), Vec::new());
    for seed in seeds {
        let record = run(seed, DRIFT_PPM).record;
        record.counts.into_iter().for_each(|(what, count)| *counts.entry(what).or_default() += count);
        if let Some(violation) = record.violation {
            eprintln!("{:?}: {}\n    replay: make simulate SEED={seed}", violation.invariant, violation.evidence);
            failures.push(seed);
        }
    }
    assert!(failures.is_empty(), "an invariant is violated with the seeds {failures:?}");
    counts
}

fn variable(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok().filter(|text| !text.is_empty())?;
    Some(text.parse().unwrap_or_else(|_| panic!("{name} is \"{text}\": give a whole number")))
}

#[test]
fn every_invariant_holds_in_200_runs_with_faults_of_every_kind() {
    let counts = run_all(QUICK);
    for what in
        ["takeovers", "planned moves", "crashes", "partitions", "power losses with unsynced data", "snapshots sent"]
    {
        assert!(counts.get(what).is_some_and(|count| *count >= 10), "too few {what}: {counts:?}");
    }
}

#[test]
#[ignore = "the long form: make simulate"]
fn every_invariant_holds_with_the_seeds_that_are_asked_for() {
    if let Some(seed) = variable("SEED") {
        let outcome = run(seed, DRIFT_PPM);
        println!("{}\ntrace hash {:016x}", outcome.record.events.join("\n"), outcome.trace_hash);
        return assert_eq!(outcome.record.violation, None);
    }
    let (first, seeds) = (variable("FIRST_SEED").unwrap_or(0), variable("SEEDS").unwrap_or(10_000));
    println!("{seeds} seeds, no violation: {:#?}", run_all(first..first + seeds));
}

#[test]
fn the_same_seed_gives_the_same_trace_and_another_seed_another() {
    let traces =
        || (0..4).map(|seed| run(seed, DRIFT_PPM)).map(|run| (run.trace_hash, run.record.events)).collect::<Vec<_>>();
    let (first, second) = (traces(), std::thread::spawn(traces).join().unwrap());
    assert_eq!(first, second);
    assert!(first.windows(2).all(|pair| pair[0].0 != pair[1].0));
}

/// Fails unless one of the quick seeds violates `invariant`.
fn assert_found(invariant: Invariant, drift_ppm: u64) {
    let violates =
        |seed: &u64| run(*seed, drift_ppm).record.violation.is_some_and(|found| found.invariant == invariant);
    let seed = QUICK.into_iter().find(violates).unwrap_or_else(|| panic!("no seed violates {invariant:?}"));
    println!("seed {seed} violates {invariant:?}");
}

#[test]
fn clocks_that_drift_far_beyond_the_bound_let_two_nodes_transmit() {
    assert_found(Invariant::OneTransmitter, 15 * DRIFT_PPM);
}

#[cfg(debug_assertions)]
mod planted {
    use plant_state::planted::Bug;

    use super::*;

    fn assert_bug_found(bug: Bug, invariant: Invariant) {
        // A thread of its own, because tests may share one.
        let search = move || {
            bug.plant_in_this_thread();
            assert_found(invariant, DRIFT_PPM);
        };
        std::thread::spawn(search).join().unwrap();
    }

    #[test]
    fn an_early_takeover_lets_two_nodes_transmit() {
        assert_bug_found(Bug::EarlyTakeover, Invariant::OneTransmitter);
    }

    #[test]
    fn an_ignored_lease_lets_two_nodes_transmit() {
        assert_bug_found(Bug::LeaseIgnored, Invariant::OneTransmitter);
    }

    #[test]
    fn an_unsynced_log_makes_nodes_disagree() {
        assert_bug_found(Bug::LogNotSynced, Invariant::Agreement);
    }

    #[test]
    fn an_old_epoch_that_is_accepted_is_found() {
        assert_bug_found(Bug::OldEpochAccepted, Invariant::Epochs);
    }
}
