//! Measures what would stop this node unannounced: its disk filling up, and its Raft log not committing.

use std::sync::Arc;
use std::time::Duration;

use base::config::Config;
use base::disk::{Trend, free_bytes};
use base::metrics::Metrics;
use cluster::Cluster;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

const CHECK_EVERY: Duration = Duration::from_secs(1);

pub(super) async fn run(cluster: Cluster, config: Arc<Config>, metrics: Metrics) {
    let (mut applied, mut progressed) = (0, Instant::now());
    let started = Instant::now();
    let mut trend = Trend::default();
    loop {
        let index = cluster.state().index;
        if index != applied || cluster.consensus().votes().last <= index {
            (applied, progressed) = (index, Instant::now());
        }
        let stalled = progressed.elapsed();
        let dir = config.node.data_dir.clone();
        let free = spawn_blocking(move || free_bytes(&dir)).await.ok().flatten();
        if let Some(free) = free {
            trend.note(started.elapsed(), free);
        }
        metrics.self_checked(free, trend.daily_bytes(), stalled);
        sleep(CHECK_EVERY).await;
    }
}
