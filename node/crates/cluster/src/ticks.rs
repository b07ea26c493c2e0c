//! The pace of the leader's tasks.

use std::time::Duration;

use raft_store::runtime::Ticker;
use tokio_util::sync::CancellationToken;

/// Calls a task at regular intervals, the first time at once. A tick that comes late delays the next ones.
#[derive(Debug)]
pub struct Ticks {
    ticker: Ticker,
}

impl Ticks {
    pub fn every(period: Duration) -> Self {
        Self { ticker: Ticker::every(period) }
    }

    /// Does `work` at each tick. `stop` interrupts it.
    pub async fn run<F: Future>(mut self, stop: &CancellationToken, mut work: impl FnMut() -> F) {
        while self.next(stop).await && stop.run_until_cancelled(work()).await.is_some() {}
    }

    /// Waits for the next tick; false where `stop` came first.
    pub async fn next(&mut self, stop: &CancellationToken) -> bool {
        tokio::select! {
            biased;
            () = stop.cancelled() => false,
            () = self.ticker.tick() => true,
        }
    }
}
