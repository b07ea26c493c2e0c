//! Outlets push the feed while this node leads. Each has a task and a database connection, so none waits for another.
//!
//! ```text
//!   page of the feed --> its mark goes to the replicated log --> webhook, broker or folder --> acknowledged --> its cursor does
//! ```

mod broker;
mod delivery;
mod folder;
mod headers;
mod home_assistant;
mod pacing;
mod receiver;
mod sender;
pub mod settings;
mod webhook;

use std::collections::BTreeMap;
use std::sync::Arc;

use base::config::Config;
use cluster::Cluster;
use plant_state::outlets::{Outlet, OutletSettings, Outlets};
use sender::Sender;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::cursor::Cursor;

struct Running {
    settings: OutletSettings,
    task: AbortOnDropHandle<()>,
}

/// Makes `outlet` begin with a gap. After a restore of the cluster, nothing tells what its receiver has got.
pub fn begin_with_gap(outlet: &mut Outlet) {
    if let Some(cursor) = Cursor::parse(&outlet.cursor) {
        outlet.cursor = cursor.in_doubt().text();
    }
}

/// Does that for all `outlets`.
pub fn begin_all_with_gap(outlets: &mut Outlets) {
    for name in Vec::from_iter(outlets.all.keys().cloned()) {
        outlets.all.get_mut(&name).into_iter().for_each(begin_with_gap);
    }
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
                let sender =
                    Sender::new(name, &outlet.settings, cluster.clone(), leader_status.clone(), Arc::clone(&config));
                Running { settings: outlet.settings, task: AbortOnDropHandle::new(tokio::spawn(sender.run())) }
            });
        }
        if !matches!(stop.run_until_cancelled(applied.changed()).await, Some(Ok(()))) {
            return leader_status.retain_outlets(|_| false);
        }
    }
}
