//! The leader looks for accounts with several holders, which earlier releases accepted, and reports them in the status.

use std::time::Duration;

use status::leader_status::LeaderStatus;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use crate::plant::Plant;

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// A search is followed by a pause that is so many times as long, since it reads all entries of households.
const PAUSE_FACTOR: u32 = 20;

pub async fn watch_holders(plant: Plant, leader_status: LeaderStatus, stop: CancellationToken) {
    if !plant.config.mysql.endpoints.is_empty() {
        stop.run_until_cancelled(search_after_changes(&plant, &leader_status)).await;
    }
    // A task of the leader must not end by itself.
    stop.cancelled().await;
    leader_status.set_mixed_accounts(Vec::new());
}

async fn search_after_changes(plant: &Plant, leader_status: &LeaderStatus) {
    let mut searched = None;
    loop {
        sleep(LOOK_EVERY).await;
        let state = plant.state();
        let rollback = state.database.rollback.as_ref().map(|rollback| rollback.number);
        let version = Some((state.inventory.last_change, rollback));
        drop(state);
        if searched == version {
            continue;
        }
        match search(plant).await {
            Ok((accounts, duration)) => {
                leader_status.set_mixed_accounts(accounts);
                searched = version;
                sleep(PAUSE_FACTOR * duration).await;
            }
            Err(error) => {
                tracing::debug!(%error, "the holders of accounts cannot be checked: retrying");
                sleep(plant.config.mail.retry_pause).await;
            }
        }
    }
}

/// Returns the accounts, and how long the database took to find them.
async fn search(plant: &Plant) -> anyhow::Result<(Vec<String>, Duration)> {
    let mut store = plant.whole_store(None).await?;
    let began = Instant::now();
    Ok((store.accounts_with_several_holders().await?, began.elapsed()))
}
