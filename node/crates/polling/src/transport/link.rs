//! A line's channel, open or closed: opens it, waits after a failure, and lets other lines have their turn.
//!
//! ```text
//!   closed --open--> open --fails--> waiting (twice as long each time, up to polling.reconnect_max) --> closed
//!      ^               |                ^
//!      +-- close ------+                +-- cannot be opened: the line is down; logged and counted once
//! ```

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use base::backoff::Backoff;
use base::config::Config;
use base::metrics::Metrics;
use futures::future::{BoxFuture, FutureExt};
use plant_state::registry::{Endpoint, LineSpec};
use tokio::time::{Instant, timeout};

use super::Channel;
use crate::channel_permits::ChannelPermit;
use crate::condition::channel_code;
use crate::dialin::ConnectedUnits;
use crate::watchdog::OpenChannels;

/// The first pause before a line that is down is opened again.
const RECONNECT_MIN: Duration = Duration::from_millis(200);
/// How long a line waits for a permit before its task looks at other things.
const PERMIT_WAIT: Duration = Duration::from_secs(1);

/// The channel is not open.
#[derive(Debug, Clone, thiserror::Error)]
#[error("line {line} at {endpoint}: {why}")]
pub(crate) struct ChannelDown {
    line: String,
    endpoint: String,
    /// The channel's last error.
    pub(crate) why: String,
    /// The code of that error.
    pub(crate) code: &'static str,
    pub(crate) kind: ErrorKind,
    /// When it is worth trying again.
    pub(crate) until: Instant,
}

/// A line's channel, open or closed.
pub(crate) struct Link {
    spec: Arc<LineSpec>,
    config: Arc<Config>,
    metrics: Metrics,
    open_channels: OpenChannels,
    units: ConnectedUnits,
    /// Boxed: most lines are closed most of the time.
    channel: Option<Box<Channel>>,
    /// How long to wait after the next failure.
    backoff: Backoff,
    retry_at: Instant,
    last_error: String,
    code: &'static str,
    kind: ErrorKind,
    is_down: bool,
    /// Whether the last error was a refusal of the port, and no answer came since.
    was_refused: bool,
    /// Whether it was down and is open again, and nobody asked yet.
    has_recovered: bool,
    channel_permit: Option<ChannelPermit>,
    /// The line's place among those that wait for a permit.
    pending_permit: Option<BoxFuture<'static, ChannelPermit>>,
}

impl Link {
    pub(crate) fn new(
        spec: Arc<LineSpec>,
        config: Arc<Config>,
        metrics: Metrics,
        open_channels: OpenChannels,
        units: ConnectedUnits,
    ) -> Self {
        let backoff = Backoff::with_jitter(RECONNECT_MIN, config.polling.reconnect_max);
        Self {
            spec,
            config,
            metrics,
            open_channels,
            units,
            channel: None,
            backoff,
            retry_at: Instant::now(),
            last_error: String::new(),
            code: "",
            kind: ErrorKind::Other,
            is_down: false,
            was_refused: false,
            has_recovered: false,
            channel_permit: None,
            pending_permit: None,
        }
    }

    /// The open channel; opens it first if it is closed and the pause after the last failure is over.
    pub(crate) async fn open(&mut self) -> Result<&mut Channel, ChannelDown> {
        if self.channel.as_ref().is_some_and(|channel| channel.has_ended()) {
            self.close();
        }
        if self.channel.is_none() {
            // To look whether a unit has called costs nothing: no pause is needed.
            if Instant::now() < self.retry_at && !self.is_of_unit() {
                return Err(self.as_down());
            }
            self.wait_for_permit().await?;
            match Channel::open(
                &self.spec,
                &self.config.polling,
                &self.open_channels,
                Some(&self.units),
                self.was_refused,
            )
            .await
            {
                Ok(channel) => self.opened(channel),
                Err(error) => {
                    self.channel_permit = None;
                    return Err(self.cannot_open(&error));
                }
            }
        }
        let down = self.as_down();
        self.channel.as_deref_mut().ok_or(down)
    }

    /// Waits until one more channel may be open. If that takes too long, the line keeps its place in the queue.
    async fn wait_for_permit(&mut self) -> Result<(), ChannelDown> {
        if self.channel_permit.is_some() {
            return Ok(());
        }
        let permits = &self.open_channels.permits;
        let take = || permits.clone().take(descriptors(&self.spec.endpoint)).boxed();
        let Ok(permit) = timeout(PERMIT_WAIT, self.pending_permit.get_or_insert_with(take)).await else {
            let why = "waits for its turn: more lines than the node's limit of open files allows at once".to_owned();
            return Err(ChannelDown {
                why,
                code: "waits-for-turn",
                kind: ErrorKind::Other,
                until: Instant::now(),
                ..self.as_down()
            });
        };
        (self.channel_permit, self.pending_permit) = (Some(permit), None);
        Ok(())
    }

    /// The line has nothing to do now: its channel is closed if other lines wait for a permit.
    pub(crate) fn idle(&mut self) {
        self.pending_permit = None;
        if self.open_channels.permits.are_wanted() {
            self.close();
        }
    }

    /// The line has more to do: its channel is closed only if it was open for long while other lines wait.
    pub(crate) fn busy(&mut self) {
        if self.channel_permit.as_ref().is_some_and(|permit| self.open_channels.permits.is_turn_over(permit)) {
            self.close();
        }
    }

    /// Ends when this line, if it is open, is to make room for another. To be awaited only while it has nothing to do.
    pub(crate) async fn wanted_closed(&mut self) {
        match self.channel {
            Some(_) => self.open_channels.permits.wanted().await,
            None => std::future::pending().await,
        }
    }

    fn opened(&mut self, channel: Channel) {
        self.channel = Some(Box::new(channel));
        self.metrics.line_opened();
        if std::mem::take(&mut self.is_down) {
            self.has_recovered = true;
            self.metrics.line_down(false);
            tracing::info!(line = %self.spec.name, "line is up again");
        }
    }

    fn cannot_open(&mut self, error: &std::io::Error) -> ChannelDown {
        self.note_failure(error);
        let down = self.as_down();
        if !std::mem::replace(&mut self.is_down, true) {
            self.metrics.line_down(true);
            tracing::warn!(%down, "line is down");
        }
        down
    }

    fn as_down(&self) -> ChannelDown {
        let Self { spec, retry_at, last_error, code, .. } = self;
        ChannelDown {
            line: spec.name.clone(),
            endpoint: spec.endpoint.to_string(),
            why: last_error.clone(),
            code,
            kind: self.kind,
            until: *retry_at,
        }
    }

    /// The channel failed while a meter was asked. It is closed, and opened again after a pause.
    pub(crate) fn failed(&mut self, error: &std::io::Error) {
        tracing::debug!(line = %self.spec.name, %error, "channel failed");
        self.close();
        self.note_failure(error);
    }

    /// The channel carried an answer: the next pause is short again.
    pub(crate) fn worked(&mut self) {
        self.backoff.reset();
        self.was_refused = false;
    }

    /// The channel may be opened again at once.
    pub(crate) fn end_pause(&mut self) {
        self.retry_at = Instant::now();
    }

    pub(crate) fn spec(&self) -> Arc<LineSpec> {
        Arc::clone(&self.spec)
    }

    /// Whether the channel could not be opened the last time.
    pub(crate) const fn is_down(&self) -> bool {
        self.is_down
    }

    /// Whether the line is reached through a unit that calls in.
    pub(crate) fn is_of_unit(&self) -> bool {
        self.spec.endpoint.unit().is_some()
    }

    /// Whether the channel opened again after it could not be opened; said once.
    pub(crate) fn has_recovered(&mut self) -> bool {
        std::mem::take(&mut self.has_recovered)
    }

    /// Whether the line's unit has not called.
    pub(crate) fn awaits_unit(&self) -> bool {
        self.is_down && self.is_of_unit()
    }

    /// The channel, if it is open.
    pub(crate) fn channel(&mut self) -> Option<&mut Channel> {
        self.channel.as_deref_mut()
    }

    pub(crate) const fn is_open(&self) -> bool {
        self.channel.is_some()
    }

    pub(crate) fn close(&mut self) {
        if self.channel.take().is_some() {
            self.metrics.line_closed();
        }
        self.channel_permit = None;
    }

    fn note_failure(&mut self, error: &std::io::Error) {
        (self.last_error, self.code, self.kind) = (error.to_string(), channel_code(error), error.kind());
        self.was_refused = error.kind() == ErrorKind::ConnectionRefused;
        self.retry_at = Instant::now() + self.backoff.next_pause();
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.close();
        if self.is_down {
            self.metrics.line_down(false);
        }
    }
}

/// The file descriptors a channel takes: its own, one for the watchdog, and for a serial port one more to read by. The
/// connection of a unit is open already.
const fn descriptors(endpoint: &Endpoint) -> u32 {
    match endpoint {
        Endpoint::Tcp { .. } | Endpoint::ModbusTcp { .. } | Endpoint::Rfc2217 { .. } | Endpoint::Udp { .. } => 2,
        Endpoint::Serial { .. } => 3,
        Endpoint::DialIn { .. } | Endpoint::Listener(_) => 1,
    }
}
