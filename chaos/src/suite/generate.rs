//! Draws a schedule from a seed.

use std::iter::repeat_n;
use std::ops::Range;
use std::time::Duration;

use super::fault::{Fault, Group};
use super::plant;
use super::schedule::{Episode, Role, Schedule, Step};
use crate::random::Random;

/// How long faults last, ms: less than the lease of 4 s; around its end and the takeover at 5 s; and well beyond.
const SHORT: Range<u64> = 300..3_000;
const AROUND_LEASE: Range<u64> = 3_000..6_500;
const LONG: Range<u64> = 7_000..12_000;
/// A fault that is alone may last long enough for the status to be judged.
const LASTING: Range<u64> = 16_000..20_000;
/// A step may begin this long after the one before has ended, while the cluster recovers, ms.
const AFTERSHOCK: u64 = 1_500;
/// What an episode is taken to need for healing.
const HEALING: Duration = Duration::from_secs(6);
const STEPS: [usize; 7] = [1, 1, 1, 2, 2, 3, 3];
/// Of so many episodes with several steps, one kills the broker.
const BROKER_KILL_EVERY: usize = 8;
const ROLES: [Role; 4] = [Role::Leader, Role::Leader, Role::Follower, Role::OtherFollower];
/// Added to the deck while versions are mixed, so that about every fourth step is one.
const MORE_SWITCHES: usize = 10;

/// A schedule of about this length. A longer one of the same seed begins with the same episodes.
pub fn generate(seed: u64, length: Duration, nodes: u8, faults: &[Fault]) -> Schedule {
    let mut deck = Deck { random: Random::new(seed), faults, left: Vec::new() };
    let (mut episodes, mut planned) = (Vec::new(), Duration::ZERO);
    while planned < length && !faults.is_empty() {
        let steps = deck.episode();
        planned += steps.iter().map(|step| step.after + step.lasts).max().unwrap_or_default() + HEALING;
        episodes.push(Episode { steps });
    }
    Schedule { seed, nodes, mixed_versions: faults.contains(&Fault::SwitchVersion), episodes }
}

/// The same with all faults that need no earlier release. The broker is killed beside the other faults, by a deck of its own, so it has
/// no part in which of them a seed gives.
pub fn generate_all(seed: u64, length: Duration, nodes: u8) -> Schedule {
    let is_dealt = |fault: &Fault| !matches!(fault, Fault::SwitchVersion | Fault::FinishUpgrade | Fault::BrokerKill);
    let faults: Vec<_> = Fault::all().iter().copied().filter(is_dealt).collect();
    let mut schedule = generate(seed, length, nodes, &faults);
    let mut deck = Deck { random: Random::new(!seed), faults: &[], left: Vec::new() };
    let overlapping = schedule.episodes.iter_mut().map(|episode| &mut episode.steps).filter(|steps| steps.len() > 1);
    for steps in overlapping.step_by(BROKER_KILL_EVERY) {
        let after = deck.millis(0..steps.last().map_or(0, |step| step.after.as_millis() as u64) + AFTERSHOCK);
        steps.push(deck.step(Fault::BrokerKill, after, false));
        steps.sort_by_key(|step| step.after);
    }
    schedule
}

/// A rolling upgrade from the last release. The versions are mixed for two thirds of `length`, and then the feature level rises.
pub fn generate_upgrade(seed: u64, length: Duration, nodes: u8) -> Schedule {
    let is_dealt = |fault: &Fault| *fault != Fault::FinishUpgrade && !fault.removes_founder();
    let faults = Fault::all().iter().copied().filter(is_dealt);
    let faults = Vec::from_iter(faults.chain(repeat_n(Fault::SwitchVersion, MORE_SWITCHES)));
    // With three nodes, these let each version lead the other, however short the run is.
    let mut episodes = vec![
        instant_episode(Fault::SwitchVersion, Some(Role::Follower)),
        instant_episode(Fault::SwitchVersion, Some(Role::OtherFollower)),
        instant_episode(Fault::TransferLeader, None),
    ];
    episodes.extend(generate(seed, length * 2 / 3, nodes, &faults).episodes);
    episodes.push(instant_episode(Fault::FinishUpgrade, None));
    episodes.extend(generate_all(seed, length / 3, nodes).episodes);
    Schedule { seed, nodes, mixed_versions: true, episodes }
}

fn instant_episode(fault: Fault, node: Option<Role>) -> Episode {
    let step = Step { fault, node, line: None, amount: None, after: Duration::ZERO, lasts: Duration::ZERO };
    Episode { steps: vec![step] }
}

/// Deals every fault once before any comes again.
struct Deck<'a> {
    random: Random,
    faults: &'a [Fault],
    left: Vec<Fault>,
}

impl Deck<'_> {
    fn episode(&mut self) -> Vec<Step> {
        let count = self.random.pick(&STEPS).copied().unwrap_or(1);
        let mut steps: Vec<Step> = Vec::new();
        while steps.len() < count {
            let Some(fault) = self.deal(|fault| steps.iter().all(|step| may_overlap(step.fault, fault))) else { break };
            let end = steps.last().map(|step| (step.after + step.lasts).as_millis() as u64 + AFTERSHOCK);
            let after = end.map_or(Duration::ZERO, |end| self.millis(0..end));
            steps.push(self.step(fault, after, count == 1));
        }
        steps.sort_by_key(|step| step.after);
        steps
    }

    fn deal(&mut self, fits: impl Fn(Fault) -> bool) -> Option<Fault> {
        if self.left.is_empty() {
            self.left = self.faults.to_vec();
        }
        let fitting: Vec<usize> =
            (0..).zip(&self.left).filter(|(_, fault)| fits(**fault)).map(|(place, _)| place).collect();
        let place = *self.random.pick(&fitting)?;
        Some(self.left.swap_remove(place))
    }

    fn step(&mut self, fault: Fault, after: Duration, is_alone: bool) -> Step {
        let lengths = [SHORT, AROUND_LEASE, if is_alone { LASTING } else { LONG }];
        let length = self.random.pick(&lengths).cloned().unwrap_or(SHORT);
        let is_instant = matches!(
            fault,
            Fault::TransferLeader
                | Fault::RotateAuthority
                | Fault::Recover
                | Fault::Redial
                | Fault::SwitchVersion
                | Fault::FinishUpgrade
        );
        Step {
            fault,
            node: self.random.pick(&ROLES).copied().filter(|_| fault.has_node()),
            line: self.random.pick(&plant::lines_for(fault)).map(|line| (*line).to_owned()),
            amount: self.random.pick(fault.amounts()).copied(),
            after,
            lasts: if is_instant { Duration::ZERO } else { self.millis(length) },
        }
    }

    /// In steps of 10 ms, which people read more easily.
    fn millis(&mut self, range: Range<u64>) -> Duration {
        Duration::from_millis((range.start + self.random.number() % (range.end - range.start)) / 10 * 10)
    }
}

/// A restore stops every node, and its manual asks for a database that is not older than the backup. An emptied spool is judged by
/// its own count, which leaves out the replay window, and is lost with a node that is replaced before it could report.
fn may_overlap(one: Fault, other: Fault) -> bool {
    let is_beside = |fault: Fault| {
        matches!(fault.group(), Group::Meters | Group::Broker)
            || matches!(fault, Fault::DatabaseKill | Fault::DatabaseFreeze)
    };
    let allows = |first: Fault, second: Fault| {
        let hides_count = first == Fault::EmptySpool && (second.reverts_database() || second == Fault::FlipLog);
        !hides_count && (!first.reverts_state() || is_beside(second))
    };
    allows(one, other) && allows(other, one)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[test]
    fn every_schedule_is_valid_and_survives_its_file() {
        for seed in 0..200 {
            for schedule in [generate_all(seed, 10 * MINUTE, 3), generate_upgrade(seed, 10 * MINUTE, 3)] {
                assert_eq!(Schedule::parse(&schedule.to_string()).expect("a valid schedule"), schedule, "seed {seed}");
            }
        }
    }

    #[test]
    fn the_same_seed_gives_the_same_schedule_and_a_longer_one_continues_it() {
        let of = |seed, length| generate_all(seed, length, 3).episodes;
        assert!(of(7, 10 * MINUTE).starts_with(&of(7, MINUTE)));
        assert_ne!(of(7, MINUTE), of(8, MINUTE));
    }

    #[test]
    fn ten_minutes_have_every_fault_and_some_overlap() {
        for seed in 0..50 {
            let schedule = generate_all(seed, 10 * MINUTE, 3);
            let faults: BTreeSet<_> = schedule.steps().map(|step| step.fault).collect();
            let lacking: Vec<_> = Fault::all().iter().filter(|fault| !faults.contains(fault)).collect();
            assert_eq!(lacking, [&Fault::SwitchVersion, &Fault::FinishUpgrade], "seed {seed}");
            let overlaps = |pair: &[Step]| matches!(pair, [one, next] if next.after < one.after + one.lasts);
            assert!(schedule.episodes.iter().any(|episode| episode.steps.windows(2).any(overlaps)), "seed {seed}");
        }
    }
}
