//! Alarms as a leader decides them, with the moments given.

use plant_state::alarms::Silence;
use plant_state::{Entry, LogPosition, State, apply};
use proptest::prelude::*;

use super::*;

const RULES: Rules = Rules { open_after: Duration::from_secs(120), end_after: Duration::from_secs(60) };

fn found(line: u64, severity: Severity) -> FoundTrouble {
    let thing = BTreeMap::from([("line".to_owned(), format!("l{line}"))]);
    let trouble = Trouble {
        code: "line-silent".to_owned(),
        parameters: thing.clone(),
        thing,
        severity,
        what: format!("line l{line} is silent"),
        remedy: String::new(),
        since: UnixMillis(0),
        lines: Vec::new(),
        place: BTreeMap::new(),
    };
    FoundTrouble { trouble, lines: Default::default() }
}

/// A cluster, of which the leader may change.
#[derive(Default)]
struct Cluster {
    state: State,
    leader: Tracker,
}

impl Cluster {
    fn change(&mut self, second: u64, changes: Vec<AlarmChange>) {
        let entry = Entry::ChangeAlarms { at: UnixMillis(second * 1_000), term: None, changes };
        apply(&mut self.state, LogPosition::default(), &entry);
        self.state.check().expect("a sound state");
    }

    /// The leader looks, and ends what is gone. Returns how many entries that took.
    fn look(&mut self, second: u64, found: &[FoundTrouble], is_complete: bool) -> usize {
        let now = UnixMillis(second * 1_000);
        let Decision { mut changes, gone } = self.leader.look(&self.state.alarms, found, now, is_complete, RULES);
        changes.extend(gone.into_iter().map(|number| AlarmChange::End { number, part_of: String::new() }));
        let entries = usize::from(!changes.is_empty());
        if entries > 0 {
            self.change(second, changes);
        }
        entries
    }

    fn open(&self) -> Vec<u64> {
        self.state.alarms.open().map(|(number, _)| number).collect()
    }
}

#[test]
fn only_what_lasts_becomes_an_alarm_and_it_ends_when_it_was_good_for_a_while() {
    let mut cluster = Cluster::default();
    let line = [found(1, Severity::Warning)];
    cluster.look(0, &line, true);
    cluster.look(60, &[], true);
    cluster.look(100, &line, true);
    cluster.look(219, &line, true);
    assert!(cluster.open().is_empty(), "a short trouble counts anew");
    cluster.look(220, &line, true);
    assert_eq!(cluster.open(), [1]);
    cluster.look(300, &[], true);
    cluster.look(330, &line, true);
    cluster.look(340, &[], true);
    cluster.look(399, &[], true);
    assert_eq!(cluster.open(), [1], "it was not good for long enough");
    cluster.look(400, &[], true);
    assert!(cluster.open().is_empty());
}

#[test]
fn an_alarm_says_since_when_its_trouble_is_there_though_it_was_seen_later() {
    let mut cluster = Cluster::default();
    let mut line = found(1, Severity::Warning);
    line.trouble.since = UnixMillis(1_000);
    let line = [line];
    cluster.look(500, &line, true);
    assert!(cluster.open().is_empty(), "it may be a part of something larger that is not seen yet");
    cluster.look(620, &line, true);
    let since = cluster.state.alarms.open().map(|(_, alarm)| alarm.trouble.since).next();
    assert_eq!(since, Some(UnixMillis(1_000)));
}

#[test]
fn a_new_leader_goes_on_without_ending_or_opening_anything_again() {
    let mut cluster = Cluster::default();
    let line = [found(1, Severity::Warning)];
    for tick in 0..=12 {
        cluster.look(tick * 10, &line, true);
    }
    assert_eq!(cluster.open(), [1]);
    cluster.leader = Tracker::default();
    // It has not heard the nodes yet.
    (13..=60).for_each(|tick| assert_eq!(cluster.look(tick * 10, &[], false), 0));
    cluster.look(610, &[], true);
    assert_eq!((cluster.look(620, &line, true), cluster.open()), (0, vec![1]));
}

#[test]
fn numbers_that_change_all_the_time_take_an_entry_now_and_then_and_getting_worse_takes_one_at_once() {
    let mut cluster = Cluster::default();
    let line = |second: u64, severity| {
        let mut found = found(1, severity);
        found.trouble.what = format!("{second} meters are silent");
        [found]
    };
    let entries: usize = (0..360).map(|tick| cluster.look(tick * 10, &line(tick, Severity::Warning), true)).sum();
    assert_eq!(entries, 6, "it opened, and was updated every ten minutes for an hour");
    assert_eq!(cluster.look(3_600, &line(1, Severity::Critical), true), 1);
    assert_eq!(cluster.look(3_610, &line(2, Severity::Warning), true), 0);
}

#[test]
fn a_silenced_alarm_is_told_when_the_silence_has_ended() {
    let mut cluster = Cluster::default();
    let until = UnixMillis(300_000);
    let (code, reason, by, made_at) = (String::new(), String::new(), String::new(), UnixMillis(0));
    let silence = Silence { code, selector: None, until, reason, by, made_at };
    cluster.change(0, vec![AlarmChange::AddChannel("webhook".to_owned()), AlarmChange::AddSilence(silence)]);
    let line = [found(1, Severity::Warning)];
    for tick in 0..30 {
        cluster.look(tick * 10, &line, true);
    }
    assert_eq!((cluster.open(), cluster.state.alarms.events.len()), (vec![2], 0));
    cluster.look(300, &line, true);
    assert_eq!(cluster.state.alarms.events.len(), 1);
}

#[test]
fn of_very_many_troubles_the_worst_are_alarms_and_one_alarm_counts_the_rest() {
    let mut cluster = Cluster::default();
    let many: Vec<FoundTrouble> = (0..1_500).map(|line| found(line, Severity::Warning)).collect();
    let worst = found(9_999, Severity::Critical);
    let all = [many, vec![worst.clone()]].concat();
    cluster.look(0, &all, true);
    cluster.look(120, &all, true);
    let open: Vec<_> = cluster.state.alarms.open().map(|(_, alarm)| alarm.trouble.clone()).collect();
    assert_eq!(open.len(), OPEN_MAX);
    assert!(open.iter().any(|trouble| trouble.is_same(&worst.trouble)));
    let rest = open.iter().find(|trouble| trouble.code == "alarms-not-listed").expect("it counts the rest");
    assert_eq!(rest.parameters.get("alarms").map(String::as_str), Some("502"));
    let entries: usize = (13..20).map(|tick| cluster.look(tick * 10, &all, true)).sum();
    assert_eq!((entries, cluster.open().len()), (0, OPEN_MAX), "it stays like this");
}

proptest! {
    /// Whatever comes and goes, and however often the leader changes: one thing is never two open alarms, and what has been wrong
    /// for long enough under one leader is open.
    #[test]
    fn there_is_one_open_alarm_for_each_thing_that_lasts(
        steps in proptest::collection::vec((proptest::collection::btree_set(0..4_u64, 0..4), 0..10_u8), 1..80)
    ) {
        let mut cluster = Cluster::default();
        let mut stood = BTreeMap::<u64, u64>::new();
        for (tick, (lines, luck)) in steps.into_iter().enumerate() {
            if luck == 0 {
                cluster.leader = Tracker::default();
                stood.clear();
            }
            let second = tick as u64 * 30;
            stood.retain(|line, _| lines.contains(line));
            lines.iter().for_each(|line| { stood.entry(*line).or_insert(second); });
            let troubles: Vec<_> = lines.iter().map(|line| found(*line, Severity::Warning)).collect();
            cluster.look(second, &troubles, luck > 1);
            let open: Vec<_> = cluster.state.alarms.open().map(|(_, alarm)| alarm.trouble.what.clone()).collect();
            let distinct: std::collections::BTreeSet<_> = open.iter().collect();
            prop_assert_eq!(distinct.len(), open.len());
            for (line, since) in &stood {
                let is_open = open.contains(&format!("line l{line} is silent"));
                prop_assert!(is_open || second - since < 120, "line {} is wrong since {}", line, since);
            }
        }
    }
}
