//! Lines take turns where the node may not have all their channels open at once.
//!
//! ```text
//!   a line wants to speak --take--> permits left?  yes: its channel is opened
//!                                                  no:  it waits, first come first served; one idle line is asked to close
//!   a line with nothing to do, or open for MAX_TURN, closes its channel while others wait
//! ```

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

/// How long a busy line keeps its channel open while others wait.
const MAX_TURN: Duration = Duration::from_secs(5);

/// The file descriptors that lines may have open together; clones share them.
#[derive(Debug, Clone)]
pub(super) struct ChannelPermits {
    free: Arc<Semaphore>,
    waiting: Arc<AtomicUsize>,
    wanted: Arc<Notify>,
}

/// The right to have a channel open, until it is dropped.
#[derive(Debug)]
pub(super) struct ChannelPermit {
    _descriptors: Option<OwnedSemaphorePermit>,
    since: Instant,
}

/// Counts a line as waiting until dropped, also where it gives up.
struct WaitCount<'a>(&'a AtomicUsize);

impl Drop for WaitCount<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

impl Default for ChannelPermits {
    fn default() -> Self {
        Self::new(u64::MAX)
    }
}

impl ChannelPermits {
    /// For so many descriptors.
    pub(super) fn new(descriptors: u64) -> Self {
        let descriptors = usize::try_from(descriptors).unwrap_or(usize::MAX).min(Semaphore::MAX_PERMITS);
        Self { free: Arc::new(Semaphore::new(descriptors)), waiting: Arc::default(), wanted: Arc::default() }
    }

    /// Waits for as many descriptors as a channel takes.
    pub(super) async fn take(self, descriptors: u32) -> ChannelPermit {
        let taken = match Arc::clone(&self.free).try_acquire_many_owned(descriptors) {
            Ok(taken) => Some(taken),
            Err(_) => {
                self.waiting.fetch_add(1, Ordering::SeqCst);
                let _waiting = WaitCount(&self.waiting);
                self.wanted.notify_one();
                // The semaphore is never closed.
                self.free.acquire_many_owned(descriptors).await.ok()
            }
        };
        ChannelPermit { _descriptors: taken, since: Instant::now() }
    }

    /// Whether lines wait for a permit.
    pub(super) fn are_wanted(&self) -> bool {
        self.waiting.load(Ordering::SeqCst) > 0
    }

    /// Ends when an idle line is to close its channel; one line is woken for each that waits.
    pub(super) async fn wanted(&self) {
        self.wanted.notified().await;
    }

    /// Whether a busy line has to let others go first.
    pub(super) fn is_turn_over(&self, permit: &ChannelPermit) -> bool {
        self.are_wanted() && permit.since.elapsed() >= MAX_TURN
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn a_line_that_waits_wakes_one_idle_line_and_comes_next() {
        let permits = ChannelPermits::new(4);
        let (first, mut second) = (permits.clone().take(2).await, permits.clone().take(2).await);
        assert!(!permits.are_wanted() && permits.wanted().now_or_never().is_none());
        let mut third = Box::pin(permits.clone().take(2));
        assert!(third.as_mut().now_or_never().is_none());
        assert!(permits.are_wanted() && permits.wanted().now_or_never().is_some());
        assert!(permits.wanted().now_or_never().is_none(), "one is enough");
        assert!(!permits.is_turn_over(&second));
        second.since -= MAX_TURN;
        assert!(permits.is_turn_over(&second));
        drop(first);
        assert!(third.now_or_never().is_some() && !permits.are_wanted());
        assert!(!permits.is_turn_over(&second));
    }

    #[tokio::test]
    async fn a_line_that_gives_up_waiting_is_no_longer_counted() {
        let permits = ChannelPermits::new(1);
        let _held = permits.clone().take(1).await;
        let mut waits = Box::pin(permits.clone().take(1));
        assert!(waits.as_mut().now_or_never().is_none() && permits.are_wanted());
        drop(waits);
        assert!(!permits.are_wanted());
    }
}
