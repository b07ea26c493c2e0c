//! A scan on a line, one turn at a time between everything else.
//!
//! ```text
//!   ScanInbox --> running --turn--> update for whoever ordered it --> ..   over; or nobody waits for it any more, line down,
//!                   ^                  |                                   no lease, out of time
//!                   +-- polls and commands of the line go first
//! ```
//!
//! A turn begins only if its update has room in the queue: a slow reader delays the scan, never the line.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use discovery::advice::ScanAdvice;
use meter_protocols::scan::Scan;
use plant_state::registry::LineSpec;
use tokio::time::Instant;

use super::LineTask;
use crate::dialogue::Interrupted;
use crate::scan::{ScanError, ScanInbox, ScanOrder, ScanUpdate};
use crate::trace::Purpose;
use crate::transport::channel_advice;

/// Why a scan stands still.
const LINE_IS_BUSY: &str = "polls and commands of the line go first";
/// How long a scan waits for a unit that lost its connection to call again.
const UNIT_CALLS_AGAIN_WITHIN: Duration = Duration::from_secs(10);

/// The scans of a line, one at a time.
#[derive(Debug)]
pub(super) struct LineScan {
    inbox: ScanInbox,
    running: Option<Box<RunningScan>>,
}

#[derive(Debug)]
struct RunningScan {
    order: ScanOrder,
    scan: Scan,
    line: Arc<LineSpec>,
    advice: ScanAdvice,
    until: Instant,
    /// Until when the line's unit has to call again; `None` while it is connected.
    unit_until: Option<Instant>,
    /// Whether it was said that the scan stands still.
    has_said_waiting: bool,
}

impl LineScan {
    pub(super) const fn new(inbox: ScanInbox) -> Self {
        Self { inbox, running: None }
    }

    /// Waits until a scan is ordered. Never ends while one is running.
    pub(super) async fn ordered(&mut self) -> ScanOrder {
        match self.running {
            None => self.inbox.next().await,
            Some(_) => std::future::pending().await,
        }
    }

    pub(super) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Whether the scan has something to do. It is over if nobody waits for its updates any more.
    pub(super) fn wants_turn(&mut self) -> bool {
        if self.running.as_ref().is_some_and(|running| running.order.updates.is_closed()) {
            self.running = None;
        }
        self.running.as_ref().is_some_and(|running| running.order.updates.capacity() > 0)
    }

    /// Polls and commands go first.
    pub(super) fn wait_for_others(&mut self) {
        self.say_waiting(|| LINE_IS_BUSY.to_owned());
    }

    /// The line's unit is not connected: waits for it to call again, but not for ever.
    pub(super) fn wait_for_unit(&mut self, why: &str) {
        let Some(running) = self.running.as_mut() else { return };
        let now = Instant::now();
        if now >= *running.unit_until.get_or_insert(now + UNIT_CALLS_AGAIN_WITHIN) {
            return self.fail(|| format!("line-down: {why}, and did not call within {UNIT_CALLS_AGAIN_WITHIN:?}"));
        }
        self.say_waiting(|| format!("{why}: waiting for it to call"));
    }

    /// Says once why the scan stands still, if there is room for that and for the next update.
    fn say_waiting(&mut self, why: impl FnOnce() -> String) {
        let Some(running) = self.running.as_mut().filter(|running| !running.has_said_waiting) else { return };
        if running.order.updates.capacity() > 1 {
            running.has_said_waiting = true;
            let (progress, waiting) = (running.scan.progress(), Some(why()));
            let advice = running.advice.current(&running.line, progress, false);
            let update = ScanUpdate { progress, waiting, advice, ..ScanUpdate::default() };
            let _ = running.order.updates.try_send(Ok(update));
        }
    }

    /// The scan cannot go on.
    pub(super) fn fail(&mut self, why: impl FnOnce() -> String) {
        self.end(|| ScanError::Failed(why()));
    }

    /// The line's channel cannot be opened, or has failed.
    pub(super) fn line_down(&mut self, kind: ErrorKind, why: &str) {
        let Some(running) = &self.running else { return };
        let advice = channel_advice(&running.line.endpoint, kind, why);
        self.end(|| ScanError::LineDown { why: why.to_owned(), advice: Box::new(advice) });
    }

    /// The line goes to another node.
    pub(super) fn release(&mut self) {
        self.end(|| ScanError::Released);
    }

    fn end(&mut self, why: impl FnOnce() -> ScanError) {
        if let Some(running) = self.running.take() {
            // If there is no room for it, whoever waits sees that the updates end.
            let _ = running.order.updates.try_send(Err(why()));
        }
    }

    fn turn_ended(&mut self, goes_on: bool) {
        let Some(running) = self.running.as_mut() else { return };
        running.has_said_waiting = false;
        running.unit_until = None;
        let is_late = Instant::now() >= running.until;
        let over = (!goes_on || is_late).then(|| running.scan.is_complete() && !goes_on);
        let update = ScanUpdate::after_turn(&mut running.scan, &mut running.advice, &running.line, over);
        let _ = running.order.updates.try_send(Ok(update));
        if over.is_some() {
            self.running = None;
        }
    }
}

impl LineTask {
    pub(super) fn begin_scan(&mut self, order: ScanOrder) {
        // Whoever scans may just have repaired the line.
        self.link.end_pause();
        self.scan.running = Some(Box::new(RunningScan {
            scan: Scan::new(&order.plan, self.timing, self.exchanges.framing),
            line: self.link.spec(),
            advice: ScanAdvice::default(),
            until: Instant::now() + order.longest,
            order,
            unit_until: None,
            has_said_waiting: false,
        }));
    }

    /// Gives the line's scan one turn.
    pub(super) async fn scan_turn(&mut self) {
        // Nothing else looks at the scan while the turn lasts.
        let Some(mut running) = self.scan.running.take() else { return };
        let mut timeout = None;
        let result = match self.begin_dialogue(None, Purpose::Scan).await {
            Ok((mut dialogue, commands)) => {
                let result = commands.go_on_beside(dialogue.scan_turn(&mut running.scan)).await;
                timeout = dialogue.longest_timeout();
                result
            }
            Err(interrupted) => Err(interrupted),
        };
        self.late_replies.dialogue_ended(timeout);
        self.scan.running = Some(running);
        match result {
            Ok(goes_on) => self.scan.turn_ended(goes_on),
            Err(interrupted) => {
                match &interrupted {
                    Interrupted::LineDown(error) => self.scan.line_down(error.kind(), &error.to_string()),
                    Interrupted::Denied { .. } => self.scan.fail(|| interrupted.to_string()),
                }
                self.dialogue_interrupted(&interrupted).await;
            }
        }
    }
}
