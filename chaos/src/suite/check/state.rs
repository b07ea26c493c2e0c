//! Equal digests at equal log indexes, and one leader in a term.

use std::collections::HashMap;

use super::{Evidence, Findings};
use crate::suite::history::{NodeState, Span};

/// An answer comes at most this long after the node was asked, ms.
const ANSWER_TIME: i64 = 2_000;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let (mut digests, mut leaders) = (HashMap::new(), HashMap::new());
    let is_of_one_era =
        |state: &&NodeState| !history.reversions().any(|at| Span::at(state.at).widened(0, ANSWER_TIME).has(at));
    for state in history.states.iter().filter(is_of_one_era) {
        // A restored cluster uses indexes and terms again.
        let era = history.reversions().filter(|at| *at < state.at).count();
        if !state.digest.is_empty() && state.applied > 0 {
            let first: &NodeState = digests.entry((era, state.applied)).or_insert(state);
            if first.node != state.node {
                findings.expect(first.digest == state.digest, state.at, || {
                    format!(
                        "after entry {}, {} has the digest {} and {} has {}",
                        state.applied, first.node, first.digest, state.node, state.digest
                    )
                });
            }
        }
        if state.is_leader {
            let first = leaders.entry((era, state.term)).or_insert(&state.node);
            if *first != &state.node {
                findings.violation(state.at, format!("{first} and {} both lead in term {}", state.node, state.term));
            }
        }
    }
}
