//! Calls all nodes, and decides whose answers a release waits for.
//!
//! A node that has just failed to answer is not waited for, or every release would. It is still called: a node that is starting
//! accepts connections before it answers, and gets lines moments later.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::join_all;
use metering_model::meter::NodeId;
use tokio::time::{Instant, timeout};

/// For a node to answer.
const ANSWER_LIMIT: Duration = Duration::from_secs(1);
/// A node that did not answer is not waited for during this time, unless it answers again.
const UNANSWERED_PAUSE: Duration = Duration::from_secs(5);

/// Clones share what they know of the nodes.
#[derive(Debug, Clone, Default)]
pub(super) struct Broadcast {
    /// Nodes that did not answer, and when.
    unanswered: Arc<Mutex<BTreeMap<NodeId, Instant>>>,
}

impl Broadcast {
    /// Makes every call. The nodes in `needed` are always waited for.
    pub(super) async fn send<C>(&self, calls: Vec<(NodeId, C)>, needed: &BTreeSet<NodeId>)
    where
        C: Future<Output = ()> + Send + 'static,
    {
        let awaited = calls.into_iter().filter_map(|(node, call)| {
            let is_paused = self.unanswered().get(&node).is_some_and(|at| at.elapsed() < UNANSWERED_PAUSE);
            let task = tokio::spawn(self.clone().call(node, call));
            (!is_paused || needed.contains(&node)).then_some(task)
        });
        join_all(awaited).await;
    }

    async fn call(self, node: NodeId, call: impl Future<Output = ()>) {
        if timeout(ANSWER_LIMIT, call).await.is_ok() {
            self.unanswered().remove(&node);
        } else {
            tracing::debug!(%node, "did not answer when told which meters were read");
            self.unanswered().insert(node, Instant::now());
        }
    }

    fn unanswered(&self) -> MutexGuard<'_, BTreeMap<NodeId, Instant>> {
        self.unanswered.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, reason = "a test fails by panicking")]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId(2);

    async fn after_a_call_without_answer() -> Broadcast {
        let broadcast = Broadcast::default();
        broadcast.send(vec![(NODE, std::future::pending())], &BTreeSet::new()).await;
        broadcast
    }

    /// Makes a call that has to be answered. Returns whether that was before `send` returned.
    async fn is_waited_for(broadcast: &Broadcast, needed: &[NodeId]) -> bool {
        let (answer, answered) = tokio::sync::oneshot::channel();
        let call = async move { answer.send(()).unwrap() };
        broadcast.send(vec![(NODE, call)], &needed.iter().copied().collect()).await;
        let is_answered = !answered.is_empty();
        answered.await.unwrap();
        is_answered
    }

    #[tokio::test]
    async fn a_node_that_did_not_answer_is_still_told_and_is_waited_for_once_it_answers() {
        let broadcast = after_a_call_without_answer().await;
        assert!(!is_waited_for(&broadcast, &[]).await);
        assert!(is_waited_for(&broadcast, &[]).await);
    }

    #[tokio::test]
    async fn the_next_owner_is_always_waited_for() {
        assert!(is_waited_for(&after_a_call_without_answer().await, &[NODE]).await);
    }
}
