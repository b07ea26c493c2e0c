//! Live traces: the bytes that are sent and received on the lines of this node, for whoever subscribes to a line.
//!
//! ```text
//!   task of a line --> LineTrace --> [ queue of each subscriber, trace.queue ] --> TraceService --> console
//! ```
//!
//! A line never waits for a subscriber: what finds a queue full is lost, and the next piece says how many were.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use api_messages::admin::{TracePiece, trace_piece};
use api_messages::peer::ListenRequest;
use api_messages::peer::trace_server::Trace;
use base::clock::cluster_now;
use base::config;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{CommandId, LineId, MeterId, NodeId};
use plant_state::UnixMillis;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};

/// Why bytes are exchanged on a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Nothing was asked: the line is only listened to.
    Listen,
    Poll {
        meter: MeterId,
        slot: UnixMillis,
    },
    Command {
        command: CommandId,
        meter: MeterId,
    },
    /// Checks what a command has done.
    ReadBack {
        command: CommandId,
        meter: MeterId,
    },
    /// Asks the meter for a missing freeze.
    Backfill {
        meter: MeterId,
        slot: UnixMillis,
    },
    Scan,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Sent,
    Received,
}

/// Bytes that were written or read in one go.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedBytes {
    pub at: UnixMillis,
    pub direction: Direction,
    pub purpose: Purpose,
    pub bytes: Vec<u8>,
    /// How many pieces before this one were lost.
    pub lost: u64,
}

/// The traces of a node's lines; clones share them.
#[derive(Debug, Clone)]
pub struct Traces {
    shared: Arc<Subscriptions>,
}

#[derive(Debug)]
struct Subscriptions {
    /// Their number, which lines look at before every piece: without subscribers a trace costs nothing more.
    count: AtomicUsize,
    all: Mutex<Vec<Subscription>>,
    queue_size: usize,
    most: usize,
}

#[derive(Debug)]
struct Subscription {
    line: LineId,
    pieces: mpsc::Sender<TracedBytes>,
    lost: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub struct TooManySubscribers(usize);

impl TooManySubscribers {
    fn message(&self) -> Message {
        coded!(error::ListenersTooMany { most: self.0 })
    }
}

impl Traces {
    pub fn new(config: &config::Trace) -> Self {
        let (count, all) = (AtomicUsize::new(0), Mutex::default());
        Self { shared: Arc::new(Subscriptions { count, all, queue_size: config.queue.max(1), most: config.listeners }) }
    }

    pub fn subscribe(&self, line: LineId) -> Result<Subscriber, TooManySubscribers> {
        let mut all = self.shared.all();
        if all.len() >= self.shared.most {
            return Err(TooManySubscribers(self.shared.most));
        }
        let (sender, pieces) = mpsc::channel(self.shared.queue_size);
        all.push(Subscription { line, pieces: sender, lost: 0 });
        self.shared.count.store(all.len(), Ordering::Relaxed);
        Ok(Subscriber { pieces, shared: Arc::clone(&self.shared) })
    }

    pub const fn of_line(&self, line: LineId, purpose: Purpose) -> LineTrace<'_> {
        LineTrace { traces: self, line, purpose }
    }

    /// This node serves `line` no more: its subscribers get nothing after what is in their queues.
    pub fn close(&self, line: LineId) {
        if self.has_subscribers() {
            self.shared.keep(|subscription| subscription.line != line);
        }
    }

    fn has_subscribers(&self) -> bool {
        self.shared.count.load(Ordering::Relaxed) > 0
    }
}

impl Subscriptions {
    fn all(&self) -> MutexGuard<'_, Vec<Subscription>> {
        self.all.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn keep(&self, wanted: impl Fn(&Subscription) -> bool) {
        let mut all = self.all();
        all.retain(wanted);
        self.count.store(all.len(), Ordering::Relaxed);
    }
}

impl Subscription {
    fn push(&mut self, piece: TracedBytes) {
        let piece = TracedBytes { lost: self.lost, ..piece };
        match self.pieces.try_send(piece) {
            Ok(()) => self.lost = 0,
            Err(_) => self.lost = self.lost.saturating_add(1),
        }
    }
}

/// What is sent and received on one line for one purpose.
#[derive(Debug, Clone, Copy)]
pub struct LineTrace<'a> {
    traces: &'a Traces,
    line: LineId,
    purpose: Purpose,
}

impl LineTrace<'_> {
    pub fn sent(&self, bytes: &[u8]) {
        self.publish(Direction::Sent, bytes);
    }

    pub fn received(&self, bytes: &[u8]) {
        self.publish(Direction::Received, bytes);
    }

    fn publish(&self, direction: Direction, bytes: &[u8]) {
        if bytes.is_empty() || !self.traces.has_subscribers() {
            return;
        }
        let (at, purpose) = (cluster_now(), self.purpose);
        for subscription in self.traces.shared.all().iter_mut().filter(|subscription| subscription.line == self.line) {
            subscription.push(TracedBytes { at, direction, purpose, bytes: bytes.to_vec(), lost: 0 });
        }
    }
}

#[derive(Debug)]
pub struct Subscriber {
    pieces: mpsc::Receiver<TracedBytes>,
    shared: Arc<Subscriptions>,
}

impl Subscriber {
    /// `None`: this node serves the line no more.
    pub async fn next(&mut self) -> Option<TracedBytes> {
        self.pieces.recv().await
    }
}

impl Drop for Subscriber {
    fn drop(&mut self) {
        self.pieces.close();
        self.shared.keep(|subscription| !subscription.pieces.is_closed());
    }
}

/// The traces of this node for other nodes, over gRPC.
#[derive(Debug, Clone)]
pub struct TraceService {
    node: NodeId,
    traces: Traces,
}

impl TraceService {
    pub const fn new(node: NodeId, traces: Traces) -> Self {
        Self { node, traces }
    }
}

impl Trace for TraceService {
    type ListenStream = BoxStream<'static, Result<TracePiece, Status>>;

    async fn listen(&self, request: Request<ListenRequest>) -> Result<Response<Self::ListenStream>, Status> {
        let line = LineId(request.into_inner().line);
        let subscriber = self.traces.subscribe(line).map_err(|error| error.message().resource_exhausted())?;
        let node = self.node;
        let pieces = stream::unfold(Some(subscriber), move |subscriber| next_message(subscriber, node));
        Ok(Response::new(pieces.boxed()))
    }
}

/// The stream of a line that is served here no more ends with an error that says so.
async fn next_message(
    subscriber: Option<Subscriber>,
    node: NodeId,
) -> Option<(Result<TracePiece, Status>, Option<Subscriber>)> {
    let mut subscriber = subscriber?;
    Some(match subscriber.next().await {
        Some(piece) => (Ok(message(piece, node)), Some(subscriber)),
        None => (Err(coded!(error::TraceLineGone { node }).aborted()), None),
    })
}

fn message(piece: TracedBytes, node: NodeId) -> TracePiece {
    let (asker, meter, slot, command) = match piece.purpose {
        Purpose::Listen => ("", 0, 0, 0),
        Purpose::Poll { meter, slot } => ("poll", meter.0, slot.0, 0),
        Purpose::Command { command, meter } => ("command", meter.0, 0, command.0),
        Purpose::ReadBack { command, meter } => ("read-back", meter.0, 0, command.0),
        Purpose::Backfill { meter, slot } => ("history", meter.0, slot.0, 0),
        Purpose::Scan => ("scan", 0, 0, 0),
    };
    let direction = match piece.direction {
        Direction::Sent => trace_piece::Direction::Said,
        Direction::Received => trace_piece::Direction::Heard,
    };
    TracePiece {
        at: piece.at.0,
        direction: direction.into(),
        data: piece.bytes,
        asker: asker.to_owned(),
        meter_id: meter,
        slot,
        command,
        lost: piece.lost,
        node: node.0,
        ..TracePiece::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINE: LineId = LineId(1);
    const OTHER: LineId = LineId(2);

    fn traces(queue: usize, listeners: usize) -> Traces {
        Traces::new(&config::Trace { queue, listeners })
    }

    #[tokio::test]
    async fn a_subscriber_gets_the_bytes_of_its_line_and_of_no_other() {
        let traces = traces(4, 4);
        let mut subscriber = traces.subscribe(LINE).expect("there is room");
        traces.of_line(OTHER, Purpose::Scan).sent(&[9]);
        traces.of_line(LINE, Purpose::Scan).sent(&[1, 2]);
        traces.of_line(LINE, Purpose::Listen).received(&[]);
        traces.of_line(LINE, Purpose::Scan).received(&[3]);
        let pieces = [subscriber.next().await.expect("sent"), subscriber.next().await.expect("received")];
        assert_eq!(
            pieces.each_ref().map(|piece| (piece.direction, piece.bytes.as_slice())),
            [(Direction::Sent, &[1, 2][..]), (Direction::Received, &[3])]
        );
    }

    #[tokio::test]
    async fn a_slow_subscriber_loses_pieces_and_learns_how_many() {
        let traces = traces(2, 4);
        let mut subscriber = traces.subscribe(LINE).expect("there is room");
        for byte in 0..5 {
            traces.of_line(LINE, Purpose::Scan).sent(&[byte]);
        }
        let first = [subscriber.next().await.expect("the first"), subscriber.next().await.expect("the second")];
        assert_eq!(first.map(|piece| piece.lost), [0, 0]);
        traces.of_line(LINE, Purpose::Scan).sent(&[5]);
        let piece = subscriber.next().await.expect("the sixth");
        assert_eq!((piece.bytes, piece.lost), (vec![5], 3));
    }

    #[tokio::test]
    async fn the_trace_of_a_released_line_ends_after_its_last_bytes() {
        let traces = traces(4, 4);
        let (mut subscriber, mut other) =
            (traces.subscribe(LINE).expect("there is room"), traces.subscribe(OTHER).expect("there is room"));
        traces.of_line(LINE, Purpose::Scan).sent(&[1]);
        traces.close(LINE);
        traces.of_line(OTHER, Purpose::Scan).sent(&[2]);
        assert!(subscriber.next().await.is_some() && subscriber.next().await.is_none());
        assert!(other.next().await.is_some());
    }

    #[test]
    fn a_subscriber_that_is_dropped_makes_room_for_another() {
        let traces = traces(4, 1);
        let subscriber = traces.subscribe(LINE).expect("there is room");
        assert_eq!(traces.subscribe(OTHER).expect_err("there is none"), TooManySubscribers(1));
        drop(subscriber);
        assert!(!traces.has_subscribers());
        traces.subscribe(OTHER).expect("there is room again");
    }
}
