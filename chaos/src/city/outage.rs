//! All nodes are down for some slots. Afterwards the leader has to record each of them as missed.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::{LOOK_EVERY, every_minute, follower};
use crate::clock::Stamp;
use crate::scale;
use crate::steady::rig::Rig;

const MINUTE_MS: i64 = 60_000;
/// For the ledger to catch up.
const LIMIT: Duration = Duration::from_secs(3600);

#[derive(Debug, Serialize)]
pub struct Outage {
    /// The slots that began and ended while no node ran.
    pub due: u64,
    /// Those with a row in `missed`.
    pub recorded: u64,
    /// From the start of the nodes until the ledger's horizon has passed them.
    pub closed_s: f64,
}

pub async fn run(rig: &mut Rig, slots: u32) -> Result<Outage> {
    let now = || Stamp::now().wall / 1_000;
    every_minute::begin(follower(rig).await?).await?;
    rig.cluster.kill_all().await?;
    let from = (now() / MINUTE_MS + 1) * MINUTE_MS;
    let to = from + i64::from(slots) * MINUTE_MS;
    eprintln!("chaos: all nodes are down for {slots} slots");
    sleep(Duration::from_millis(to.abs_diff(now()))).await;
    let started = Instant::now();
    rig.cluster.start_all()?;
    let size = scale::Plant { lines: rig.plant.lines(), meters: rig.plant.meters() };
    for node in rig.cluster.up() {
        scale::until_knows(node, &size).await?;
    }
    every_minute::end(follower(rig).await?).await?;
    loop {
        let ledger = rig.status().await?.ledger.unwrap_or_default();
        if ledger.horizon.cast_signed() >= to {
            break;
        }
        ensure!(started.elapsed() < LIMIT, "the ledger has not caught up after {LIMIT:?}. {}", ledger.error);
        sleep(LOOK_EVERY).await;
    }
    let closed_s = started.elapsed().as_secs_f64();
    let recorded = rig.database.count_marks(from..to).await?;
    Ok(Outage { due: u64::from(slots) * u64::from(size.meters), recorded, closed_s })
}
