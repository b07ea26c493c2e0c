//! Outlets push the feed while this node leads. Each has a task and a database connection, so none waits for another.
//!
//! ```text
//!   page of the feed --> webhook, broker or folder --> acknowledged --> the cursor goes to the replicated log --> next page
//! ```

mod broker;
mod delivery;
mod folder;
mod home_assistant;
mod receiver;
mod sender;
pub mod settings;
mod webhook;

use std::collections::BTreeMap;
use std::sync::Arc;

use base::config::Config;
use cluster::Cluster;
use raft_store::state::outlets::OutletSettings;
use sender::Sender;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

struct Running {
    settings: OutletSettings,
    task: AbortOnDropHandle<()>,
}

/// Keeps a sender running for each outlet, until `stop`.
pub async fn run(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    let mut applied = cluster.applied();
    let mut running: BTreeMap<String, Running> = BTreeMap::new();
    loop {
        let outlets = applied.borrow_and_update().state.outlets.all.clone();
        running.retain(|name, sender| {
            !sender.task.is_finished() && outlets.get(name).is_some_and(|outlet| outlet.settings == sender.settings)
        });
        leader_status.retain_outlets(|name| running.contains_key(name));
        for (name, outlet) in outlets {
            running.entry(name).or_insert_with_key(|name| {
                let sender = Sender::new(name, &outlet.settings, cluster.clone(), leader_status.clone(), &config);
                Running { settings: outlet.settings, task: AbortOnDropHandle::new(tokio::spawn(sender.run())) }
            });
        }
        if !matches!(stop.run_until_cancelled(applied.changed()).await, Some(Ok(()))) {
            return leader_status.retain_outlets(|_| false);
        }
    }
}
