//! One line: requests that come on it go to its meters, their answers back.
//!
//! ```text
//!   Input -> scanner -> ledger: request     reading never waits for sending, so that bytes that come while a
//!             |                             meter answers are stamped when they come
//!             +-> echo ---+
//!             +-> meters -+-> queue -> responder -> Output
//! ```

use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{Notify, mpsc};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::config::Fault;
use super::line_timing::LineTiming;
use super::meter::LineMeters;
use super::reply::{Outcome, Reply};
use super::request_scanner::{Received, RequestScanner};
use super::responder::{Output, Responder, Transmission, hex};
use crate::clock::Stamp;
use crate::ledger::{Event, Ledger, LineFacts, Request, Speaker, ValveIs};

/// After so long without a byte, an unfinished frame is noise.
const NOISE_AFTER: Duration = Duration::from_millis(200);
/// Answers that may wait for the line, per speaker; a meter asked faster than that stays silent.
const QUEUED_ANSWERS: usize = 16;
/// Bytes taken from a socket at once.
const READ_BYTES: usize = 512;

/// Where bytes come from.
pub trait Input: Send {
    /// The next bytes; 0 at the end.
    fn read(&mut self, buffer: &mut [u8]) -> impl Future<Output = io::Result<usize>> + Send;
    /// Who speaks at this moment.
    fn speaker(&self) -> Speaker;
}

/// What everything in a field shares.
#[derive(Debug, Clone)]
pub struct Shared {
    /// Where everything is written down.
    pub ledger: Arc<Ledger>,
    /// Ends everything.
    pub stop: CancellationToken,
    /// Waits for everything.
    pub tasks: TaskTracker,
    /// Whether no meter answers: requests are heard and written down all the same.
    pub muted: Arc<AtomicBool>,
    /// The address of gateways and DTUs.
    pub host: Ipv4Addr,
}

impl Shared {
    /// Runs a task until the field stops.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let stop = self.stop.clone();
        self.tasks.spawn(async move {
            stop.run_until_cancelled(task).await;
        });
    }
}

/// One line with its meters.
#[derive(Debug)]
pub struct Line {
    facts: LineFacts,
    responder: Responder,
    echoes: bool,
    meters: Mutex<LineMeters>,
    hang_up: Notify,
    shared: Shared,
}

impl Line {
    /// A line of these meters.
    pub fn new(facts: LineFacts, timing: LineTiming, echoes: bool, meters: LineMeters, shared: Shared) -> Arc<Self> {
        let responder = Responder::new(&facts.line, timing, &shared.ledger);
        Arc::new(Self { facts, responder, echoes, meters: Mutex::new(meters), hang_up: Notify::new(), shared })
    }

    pub fn name(&self) -> &str {
        &self.facts.line
    }

    pub fn responder(&self) -> &Responder {
        &self.responder
    }

    pub fn shared(&self) -> &Shared {
        &self.shared
    }

    /// Gives the replies of all its meters this fault, or with `None` their own again.
    pub fn disturb(&self, fault: Option<Fault>) {
        self.meters().disturb(fault);
    }

    /// Makes its DTU close the connection and call the next address.
    pub fn hang_up(&self) {
        self.hang_up.notify_waiters();
    }

    pub(super) async fn until_hang_up(&self) {
        self.hang_up.notified().await;
    }

    /// The energy register of a meter at a past moment, J.
    pub fn energy_at(&self, meter: &str, then: Stamp) -> Option<i64> {
        self.meters().energy_at(meter, then)
    }

    /// Serves one connection until its input ends.
    pub async fn serve(self: Arc<Self>, input: impl Input, output: impl Output) {
        let (queue, queued) = mpsc::channel(QUEUED_ANSWERS);
        let listener = Arc::clone(&self);
        tokio::join!(listener.listen(input, queue), self.responder.run(output, queued));
    }

    async fn listen(self: Arc<Self>, mut input: impl Input, queue: mpsc::Sender<Transmission>) {
        let mut scanner = RequestScanner::new(self.meters().dialects());
        let mut buffer = [0; READ_BYTES];
        loop {
            let read = if scanner.is_waiting() {
                timeout(NOISE_AFTER, input.read(&mut buffer)).await
            } else {
                Ok(input.read(&mut buffer).await)
            };
            match read {
                Err(_) => self.note_noise(scanner.take_noise()),
                Ok(Ok(count)) if count > 0 => {
                    let (bytes, now) = (buffer.get(..count).unwrap_or_default(), Stamp::now());
                    self.meters().hear(bytes, now);
                    if self.echoes {
                        // A full queue drops the echo, as it drops answers.
                        let _ = queue.try_send(Transmission::Echo { bytes: bytes.to_vec(), begins: now });
                    }
                    for received in scanner.push(bytes, now, &input.speaker()) {
                        self.handle(received, &queue);
                    }
                }
                Ok(_) => break self.note_noise(scanner.take_noise()),
            }
        }
    }

    fn note_noise(&self, received: Option<Received>) {
        if let Some(received) = received {
            self.note_request(&received, "noise", None);
        }
    }

    fn note_request(&self, received: &Received, kind: &str, meter: Option<String>) -> u64 {
        let id = self.shared.ledger.number();
        self.shared.ledger.write(Event::Request(Request {
            at: received.at,
            first: received.first,
            id,
            line: self.facts.line.clone(),
            speaker: received.speaker.clone(),
            hex: hex(&received.bytes),
            kind: kind.to_owned(),
            meter,
        }));
        id
    }

    fn handle(self: &Arc<Self>, received: Received, queue: &mpsc::Sender<Transmission>) {
        let Some(frame) = &received.frame else { return self.note_noise(Some(received)) };
        let outcomes = self.meters().handle(frame, received.at);
        let (kind, meter) = outcomes.first().map_or(("other", None), |one| (one.kind, one.meter.clone()));
        let id = self.note_request(&received, kind, meter);
        if self.shared.muted.load(Ordering::Relaxed) {
            return;
        }
        let mut by_delay: BTreeMap<Duration, Vec<(String, Reply)>> = BTreeMap::new();
        for Outcome { meter, reply, .. } in outcomes {
            let (Some(meter), Some(reply)) = (meter, reply) else { continue };
            if let Some(state) = reply.valve_order {
                self.follow_valve(meter.clone(), id, state);
            }
            by_delay.entry(reply.delay).or_default().push((meter, reply));
        }
        for (delay, together) in by_delay {
            // A full queue is a meter that is still busy: it stays silent.
            let _ = queue.try_send(self.responder.answers(&received, delay, together, id));
        }
    }

    fn follow_valve(self: &Arc<Self>, meter: String, cause: u64, state: ValveIs) {
        self.note_valve(&meter, cause, state);
        let line = Arc::clone(self);
        self.shared.spawn(async move {
            let Some(travel) = line.meters().valve(&meter).map(super::instrument::Valve::travel) else { return };
            sleep(travel).await;
            let state = line.meters().valve(&meter).map(|valve| valve.state(Stamp::now()));
            if let Some(state) = state.filter(|state| *state != ValveIs::Moving) {
                line.note_valve(&meter, cause, state);
            }
        });
    }

    fn note_valve(&self, meter: &str, cause: u64, state: ValveIs) {
        let (at, meter, line) = (Stamp::now(), meter.to_owned(), self.facts.line.clone());
        self.shared.ledger.write(Event::Valve { at, meter, line, state, cause });
    }

    pub(super) fn meters(&self) -> MutexGuard<'_, LineMeters> {
        self.meters.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
