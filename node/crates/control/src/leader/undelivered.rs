//! Notes in the inventory which spools have records that the database lacks, so that a later leader knows it of a node that is dead.

use std::time::Duration;

use api_messages::admin::NodeHealth;
use base::clock::cluster_now;
use cluster::ticks::Ticks;
use cluster::{Cluster, ProposeError};
use metering_model::meter::NodeId;
use plant_state::inventory::{InventoryChange, Undelivered};
use plant_state::{Entry, UnixMillis};
use tokio_util::sync::CancellationToken;

const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Younger records of a running node are on their way.
const WAITING_MS: u64 = 10_000;
/// The number of a running node is noted again once it has changed by one part in so many.
const CHANGE_DIVISOR: u64 = 10;

pub(super) async fn run(cluster: Cluster, stop: CancellationToken) {
    let (mut ticks, term) = (Ticks::every(LOOK_EVERY), cluster.leadership().borrow().term);
    while ticks.next(&stop).await {
        if let Some(Err(error)) = stop.run_until_cancelled(note(&cluster, term)).await {
            tracing::debug!(%error, "undelivered records were not noted: retrying");
        }
    }
}

async fn note(cluster: &Cluster, term: u64) -> Result<(), ProposeError> {
    let state = cluster.state().state;
    for heard in cluster.leader_view().await?.nodes {
        let (node, is_dead) = (NodeId(heard.node), heard.health() == NodeHealth::Dead);
        let Some(report) = heard.report else { continue };
        let since = UnixMillis(report.oldest_spooled_at);
        let waits = report.spool_records > 0 && (is_dead || since.plus(WAITING_MS) < cluster_now());
        let records = waits.then_some(Undelivered { records: report.spool_records, since });
        let noted = state.inventory.undelivered.get(&node).copied();
        let is_near = |(now, noted): (Undelivered, Undelivered)| {
            now.records.abs_diff(noted.records) <= noted.records / CHANGE_DIVISOR
        };
        if records != noted && (is_dead || !records.zip(noted).is_some_and(is_near)) {
            let change = InventoryChange::Undelivered { node, records };
            cluster.propose(Entry::ChangeInventory { term: Some(term), change }).await?;
        }
    }
    Ok(())
}
