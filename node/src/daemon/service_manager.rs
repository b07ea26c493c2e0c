//! Tells systemd that the node runs, that it still answers, and that it stops. Without systemd this does nothing.

use std::time::Duration;

use cluster::consensus::Consensus;
use sd_notify::NotifyState;

pub fn started() {
    notify(NotifyState::Ready);
}

pub fn stopping() {
    notify(NotifyState::Stopping);
}

/// Tells it again and again, but only while the consensus answers: systemd starts a node anew that says nothing for too long.
pub async fn keep_alive(consensus: Consensus) {
    let Some(limit) = sd_notify::watchdog_enabled() else { return };
    loop {
        if consensus.answers().await {
            notify(NotifyState::Watchdog);
        }
        tokio::time::sleep((limit / 3).max(Duration::from_millis(100))).await;
    }
}

fn notify(state: NotifyState<'_>) {
    if let Err(error) = sd_notify::notify(&[state]) {
        tracing::debug!(%error, "systemd is not told");
    }
}
