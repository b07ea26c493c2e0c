//! Scans that people request of lines of this node: requests go to the task of the line, reports come back.
//!
//! ```text
//!   ScanService --ScanOrder--> [ inbox of the line ] --> the line's task scans between its polls and commands
//!        ^                                                   |
//!        +---------- ScanUpdate [ queue, survey.queue ] <----+
//! ```
//!
//! One scan per line and `survey.at_once` per node. A scan ends when its caller goes away or the line is released.

pub mod service;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::config;
use discovery::advice::ScanAdvice;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::scan::{Plan, Progress, Scan, Sighting};
use metering_model::meter::{Epoch, LineId};
use plant_state::registry::LineSpec;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

/// What the task of a line reports about its scan.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ScanUpdate {
    pub progress: Progress,
    /// Who answered since the last report.
    pub news: Vec<Sighting>,
    /// Why the scan has to wait.
    pub waiting: Option<String>,
    /// `Some`: the scan is over; `true`: no probe was left out.
    pub over: Option<bool>,
    /// What to try, by all that was seen so far.
    pub advice: Vec<Message>,
}

impl ScanUpdate {
    pub(crate) fn after_turn(scan: &mut Scan, advice: &mut ScanAdvice, line: &LineSpec, over: Option<bool>) -> Self {
        let (news, progress) = (scan.take_news(), scan.progress());
        advice.add(line, &news);
        // A scan that was cut short has not shown that nobody is there.
        let advice = advice.current(line, progress, over == Some(true));
        Self { progress, news, waiting: None, over, advice }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum ScanError {
    NotHere(Epoch),
    Busy,
    TooMany(usize),
    Released,
    LineDown { why: String, advice: Box<Message> },
    Failed(String),
}

impl ScanError {
    pub fn message(&self) -> Message {
        match self {
            Self::NotHere(epoch) => coded!(error::ScanEpochOver { epoch }),
            Self::Busy => coded!(error::ScanUnderWay),
            Self::TooMany(most) => coded!(error::ScansTooMany { most }),
            Self::Released => coded!(error::ScanLineMoves),
            Self::LineDown { why, .. } => Message::uncoded(format!("line-down: {why}")),
            Self::Failed(why) => Message::uncoded(why),
        }
    }
}

/// The scans that are requested of this node; clones share them.
#[derive(Debug, Clone)]
pub struct ScanRequests {
    shared: Arc<SharedRequests>,
}

#[derive(Debug)]
struct SharedRequests {
    lines: Mutex<BTreeMap<LineId, ServedLine>>,
    /// One permit for each scan that may run on this node.
    permits: Arc<Semaphore>,
    at_once: usize,
    queue_size: usize,
    longest: Duration,
}

/// A line whose task takes requests.
#[derive(Debug)]
struct ServedLine {
    epoch: Epoch,
    orders: mpsc::Sender<Box<ScanOrder>>,
    /// One permit: a line has one scan at a time.
    permit: Arc<Semaphore>,
}

/// A scan that the task of a line has to make.
#[derive(Debug)]
pub struct ScanOrder {
    pub plan: Plan,
    /// It is ended after so long.
    pub longest: Duration,
    /// Closed once nobody waits for the reports.
    pub updates: mpsc::Sender<Result<ScanUpdate, ScanError>>,
    _permits: [OwnedSemaphorePermit; 2],
}

pub type ScanUpdates = mpsc::Receiver<Result<ScanUpdate, ScanError>>;

impl ScanRequests {
    pub fn new(config: &config::Survey) -> Self {
        let config::Survey { at_once, longest, queue, .. } = *config;
        let (lines, permits) = (Mutex::default(), Arc::new(Semaphore::new(at_once)));
        Self { shared: Arc::new(SharedRequests { lines, permits, at_once, queue_size: queue.max(1), longest }) }
    }

    /// The task of `line` takes requests from now on.
    pub fn open(&self, line: LineId, epoch: Epoch) -> ScanInbox {
        let (sender, orders) = mpsc::channel(1);
        let served = ServedLine { epoch, orders: sender, permit: Arc::new(Semaphore::new(1)) };
        self.shared.lines().insert(line, served);
        ScanInbox { line, orders, requests: self.clone() }
    }

    /// Requests a scan of `line`, which this node has to own under `epoch`.
    pub fn ask(&self, line: LineId, epoch: Epoch, plan: Plan) -> Result<ScanUpdates, ScanError> {
        let lines = self.shared.lines();
        let served = lines.get(&line).filter(|served| served.epoch == epoch).ok_or(ScanError::NotHere(epoch))?;
        let line_permit = Arc::clone(&served.permit).try_acquire_owned().map_err(|_| ScanError::Busy)?;
        let too_many = |_| ScanError::TooMany(self.shared.at_once);
        let node_permit = Arc::clone(&self.shared.permits).try_acquire_owned().map_err(too_many)?;
        let (sender, reports) = mpsc::channel(self.shared.queue_size);
        let (longest, _permits) = (self.shared.longest, [line_permit, node_permit]);
        let order = Box::new(ScanOrder { plan, longest, updates: sender, _permits });
        served.orders.try_send(order).map_err(|_| ScanError::NotHere(epoch))?;
        Ok(reports)
    }
}

impl SharedRequests {
    fn lines(&self) -> MutexGuard<'_, BTreeMap<LineId, ServedLine>> {
        self.lines.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The requests for one line, as its task takes them. A line without an inbox cannot be scanned.
#[derive(Debug)]
pub struct ScanInbox {
    line: LineId,
    /// Boxed because a channel reserves memory for 32 items, and there is one for every line.
    orders: mpsc::Receiver<Box<ScanOrder>>,
    requests: ScanRequests,
}

impl ScanInbox {
    pub async fn next(&mut self) -> ScanOrder {
        match self.orders.recv().await {
            Some(order) => *order,
            // The line has got a newer inbox.
            None => std::future::pending().await,
        }
    }
}

impl Drop for ScanInbox {
    fn drop(&mut self) {
        self.orders.close();
        let mut lines = self.requests.shared.lines();
        // A newer inbox of the line stays.
        if lines.get(&self.line).is_some_and(|served| served.orders.is_closed()) {
            lines.remove(&self.line);
        }
    }
}

#[cfg(test)]
mod tests {
    use meter_protocols::scan::{ANYBODY, Method, PRIMARY, UNITS};

    use super::*;

    const LINE: LineId = LineId(1);
    const EPOCH: Epoch = Epoch(3);

    fn requests(at_once: usize) -> ScanRequests {
        ScanRequests::new(&config::Survey { at_once, ..config::Survey::default() })
    }

    fn plan() -> Plan {
        let (methods, hex_digits, most_probes) = (vec![Method::Primary], false, 10);
        Plan { methods, primary: PRIMARY, units: UNITS, within: ANYBODY, hex_digits, most_probes }
    }

    #[tokio::test]
    async fn a_line_has_one_scan_at_a_time() {
        let requests = requests(8);
        let mut inbox = requests.open(LINE, EPOCH);
        let _reports = requests.ask(LINE, EPOCH, plan()).expect("the line is free");
        let order = inbox.next().await;
        assert_eq!(requests.ask(LINE, EPOCH, plan()).err(), Some(ScanError::Busy));
        drop(order);
        requests.ask(LINE, EPOCH, plan()).expect("the line is free again");
    }

    #[tokio::test]
    async fn a_request_names_the_epoch_under_which_the_line_is_owned() {
        let requests = requests(8);
        assert_eq!(requests.ask(LINE, EPOCH, plan()).err(), Some(ScanError::NotHere(EPOCH)));
        let inbox = requests.open(LINE, EPOCH);
        assert_eq!(requests.ask(LINE, Epoch(4), plan()).err(), Some(ScanError::NotHere(Epoch(4))));
        drop(inbox);
        assert_eq!(requests.ask(LINE, EPOCH, plan()).err(), Some(ScanError::NotHere(EPOCH)));
    }

    #[tokio::test]
    async fn a_released_line_ends_the_scan_that_waits_in_its_inbox() {
        let requests = requests(8);
        let inbox = requests.open(LINE, EPOCH);
        let mut reports = requests.ask(LINE, EPOCH, plan()).expect("the line is free");
        drop(inbox);
        assert!(reports.recv().await.is_none());
    }

    #[tokio::test]
    async fn an_old_inbox_that_is_dropped_late_leaves_the_new_one() {
        let requests = requests(8);
        let old = requests.open(LINE, EPOCH);
        let mut new = requests.open(LINE, Epoch(4));
        drop(old);
        let _reports = requests.ask(LINE, Epoch(4), plan()).expect("the line is served");
        assert_eq!(new.next().await.plan, plan());
    }

    #[tokio::test]
    async fn a_node_has_a_limit_of_scans_at_once() {
        let requests = requests(1);
        let _inboxes = [requests.open(LINE, EPOCH), requests.open(LineId(2), EPOCH)];
        let _reports = requests.ask(LINE, EPOCH, plan()).expect("there is room");
        assert_eq!(requests.ask(LineId(2), EPOCH, plan()).err(), Some(ScanError::TooMany(1)));
    }
}
