//! Records that spools have lost, from the node's own count until a person has acknowledged them.
//!
//! A node counts its losses in its high-water mark, a file beside the spool, and reports the sums. The state remembers the last
//! report, so a repeated one adds nothing, and a node that has lost the mark together with its spool is noticed too.

use imbl::OrdMap;
use metering_model::meter::NodeId;

use super::State;

/// What is known of the nodes' spools.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Spools {
    /// The last report of each member.
    pub tallies: OrdMap<NodeId, SpoolTally>,
    /// The losses that nobody has acknowledged, also those of former members.
    pub losses: OrdMap<NodeId, SpoolLoss>,
}

/// What a node has lost since its high-water mark was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SpoolTally {
    /// The identity of the mark.
    pub mark: u64,
    /// The identity of the present spool.
    pub spool: u64,
    /// The sum of lost records.
    pub lost: u64,
    /// How many losses are in that sum only with an estimate.
    pub estimates: u64,
}

/// What a node has lost since the last acknowledgement.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SpoolLoss {
    /// The node's name.
    pub name: String,
    /// No more records are lost, unless this is an estimate.
    pub records: u64,
    /// The true number is unknown, and may be higher.
    pub is_estimate: bool,
}

impl Spools {
    /// Clears those losses that are still as a person has `seen` them.
    pub(super) fn acknowledge(&mut self, seen: &[(NodeId, SpoolLoss)]) {
        for (node, loss) in seen {
            if self.losses.get(node) == Some(loss) {
                self.losses.remove(node);
            }
        }
    }
}

impl State {
    /// Takes the report of `node`, and adds what is new in it to the node's loss.
    pub(super) fn tally_spool(&mut self, node: NodeId, tally: SpoolTally) {
        let members = &self.membership.members;
        let Some(member) = members.get(&node) else { return };
        let Spools { tallies, losses } = &mut self.spools;
        let last = tallies.insert(node, tally);
        *tallies = tallies.clone().into_iter().filter(|(node, _)| members.contains_key(node)).collect();

        let known = last.filter(|last| last.mark == tally.mark).unwrap_or_default();
        let mut records = tally.lost.saturating_sub(known.lost);
        let are_both_gone = last.is_some_and(|last| last.mark != tally.mark && last.spool != tally.spool);
        if are_both_gone {
            records = records.max(self.inventory.undelivered.get(&node).map_or(0, |waiting| waiting.records));
        }
        let is_estimate = are_both_gone || tally.estimates > known.estimates;
        if records > 0 || is_estimate {
            let loss = losses.entry(node).or_default();
            loss.name.clone_from(&member.name);
            loss.records = loss.records.saturating_add(records);
            loss.is_estimate |= is_estimate;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::super::UnixMillis;
    use super::super::membership::NewNode;
    use super::*;

    const NODE: NodeId = NodeId(1);

    #[derive(Debug, Clone)]
    enum Step {
        Restart,
        LoseSpool(u64),
        LoseMark,
        LoseBoth,
        Acknowledge,
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            Just(Step::Restart),
            (0_u64..3).prop_map(Step::LoseSpool),
            Just(Step::LoseMark),
            Just(Step::LoseBoth),
            Just(Step::Acknowledge),
        ];
        prop::collection::vec(step, 1..20)
    }

    fn cluster() -> State {
        let mut state = State::default();
        let first = NewNode { name: "n1".to_owned(), address: "n1:7400".to_owned(), labels: Default::default() };
        assert!(state.membership.create_cluster(UnixMillis(1), "id", "north", &first).is_ok());
        state.tally_spool(NODE, SpoolTally::default());
        state
    }

    fn seen(state: &State) -> Vec<(NodeId, SpoolLoss)> {
        state.spools.losses.clone().into_iter().collect()
    }

    #[test]
    fn a_loss_that_has_grown_since_a_person_saw_it_stays() {
        let mut state = cluster();
        state.tally_spool(NODE, SpoolTally { lost: 3, ..SpoolTally::default() });
        let earlier = seen(&state);
        state.tally_spool(NODE, SpoolTally { lost: 5, ..SpoolTally::default() });
        state.spools.acknowledge(&earlier);
        assert_eq!(seen(&state), [(NODE, SpoolLoss { name: "n1".to_owned(), records: 5, is_estimate: false })]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn each_loss_counts_once_and_stays_until_it_is_acknowledged(steps in steps()) {
            let mut state = cluster();
            let mut tally = SpoolTally::default();
            let mut expected = None;
            for (fresh, step) in (1..).zip(steps) {
                match step {
                    Step::Restart => {}
                    Step::LoseSpool(0) => tally.spool = fresh,
                    Step::LoseSpool(records) => {
                        tally = SpoolTally { spool: fresh, lost: tally.lost + records, ..tally };
                        expected.get_or_insert((0, false)).0 += records;
                    }
                    Step::LoseMark => tally = SpoolTally { mark: fresh, spool: tally.spool, ..SpoolTally::default() },
                    Step::LoseBoth => {
                        tally = SpoolTally { mark: fresh, spool: fresh, ..SpoolTally::default() };
                        expected.get_or_insert((0, false)).1 = true;
                    }
                    Step::Acknowledge => {
                        let seen = seen(&state);
                        state.spools.acknowledge(&seen);
                        expected = None;
                    }
                }
                state.tally_spool(NODE, tally);
                prop_assert_eq!(state.spools.losses.get(&NODE).map(|loss| (loss.records, loss.is_estimate)), expected);
            }
        }
    }
}
