//! Brings what this node's spool has lost into the replicated state, where it stays until a person acknowledges it.

use std::time::Duration;

use cluster::{Applied, Cluster};
use metering_model::meter::NodeId;
use plant_state::Entry;
use plant_state::inventory::InventoryChange;
use plant_state::spools::SpoolTally;
use tokio::sync::watch;

const RETRY_AFTER: Duration = Duration::from_millis(250);

/// Reports each new value of `tallies`, until the consensus or the spool ends.
pub async fn replicate(cluster: Cluster, mut tallies: watch::Receiver<SpoolTally>) {
    let node = cluster.node();
    let mut applied = cluster.applied();
    loop {
        let tally = *tallies.borrow_and_update();
        tokio::select! {
            changed = tallies.changed() => match changed {
                Ok(()) => continue,
                Err(_) => return,
            },
            found = applied.wait_for(|applied| lacks(applied, node, tally)) => if found.is_err() { return },
        }
        // A node that replays its log passes through older states.
        if cluster.read().await.is_ok_and(|newest| lacks(&newest, node, tally)) {
            let change = InventoryChange::TallySpool { node, tally };
            if let Err(error) = cluster.propose(Entry::ChangeInventory { term: None, change }).await {
                tracing::debug!(%error, "the spool's tally was not replicated: retrying");
            }
        }
        tokio::time::sleep(RETRY_AFTER).await;
    }
}

/// Whether the state has another tally of the member `node` than this one.
fn lacks(Applied { state, .. }: &Applied, node: NodeId, tally: SpoolTally) -> bool {
    state.membership.members.contains_key(&node) && state.spools.tallies.get(&node) != Some(&tally)
}
