//! Keeps a line from being released while a reply may still arrive. The next owner of a released line transmits at once.
//!
//! ```text
//!   request ..timeout.. retry  reply to the request | reply to the retry ..quiet.. release
//!                                the dialogue ends -+
//! ```

use std::time::Duration;

use tokio::time::Instant;

use crate::transport::Channel;

/// After a timeout the line has to be quiet for so many timeouts: the reply to a retry follows the late reply by one.
const QUIET_TIMEOUTS: u32 = 2;

/// Whether a line may still carry a reply that no dialogue waits for.
#[derive(Debug)]
pub(super) struct LateReplies {
    /// How long the line has to be quiet. Zero if no reply is expected.
    quiet: Duration,
    /// When the last reason to expect one arose.
    expected_since: Instant,
    /// When the line was last in use.
    used_until: Instant,
}

impl LateReplies {
    pub(super) fn new() -> Self {
        let now = Instant::now();
        Self { quiet: Duration::ZERO, expected_since: now, used_until: now }
    }

    /// A reply may arrive until the line has been quiet for `quiet`.
    pub(super) fn expect(&mut self, quiet: Duration) {
        self.quiet = self.quiet.max(quiet);
        self.expected_since = Instant::now();
        self.used_until = Instant::now();
    }

    /// A dialogue that begins after the time for late replies gets its own replies.
    pub(super) fn dialogue_begins(&mut self) {
        if self.expected_since.elapsed() >= self.quiet {
            self.quiet = Duration::ZERO;
        }
    }

    /// `timeout` is the longest time that the dialogue has waited for a reply in vain.
    pub(super) fn dialogue_ended(&mut self, timeout: Option<Duration>) {
        self.used_until = Instant::now();
        if let Some(timeout) = timeout {
            self.expect(timeout * QUIET_TIMEOUTS);
        }
    }

    /// Waits until the line has been quiet for long enough. Traffic prolongs the wait by at most `traffic_limit`, because a
    /// faulty device may never stop. `heard` is shown every byte.
    pub(super) async fn wait_for_quiet(
        &self,
        channel: Option<&mut Channel>,
        traffic_limit: Duration,
        heard: impl Fn(&[u8]),
    ) {
        if self.quiet.is_zero() {
            return;
        }
        let mut quiet_at = self.used_until + self.quiet;
        let latest = quiet_at.max(Instant::now()) + traffic_limit;
        if let Some(channel) = channel {
            while Instant::now() < quiet_at {
                match channel.listen(quiet_at.saturating_duration_since(Instant::now()), &heard).await {
                    Ok(0) | Err(_) => break,
                    Ok(_) => quiet_at = (Instant::now() + self.quiet).min(latest),
                }
            }
        }
        tokio::time::sleep_until(quiet_at).await;
    }
}
