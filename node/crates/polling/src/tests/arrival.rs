//! Which answers count as in time: at the deadline, at the dialogue's limit, and when the runtime wakes late.

use std::io::Write;
use std::net::TcpStream;
use std::os::fd::AsFd;
use std::sync::mpsc;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use base::clock::cluster_now;
use meter_protocols::exchange::{Answer, Exchange, LineFault, MeterDialogue, Step, Target, Timing};
use meter_protocols::profile::Catalogue;
use metering_model::meter::Address;
use plant_state::UnixMillis;
use plant_state::registry::Endpoint;

use super::channels::{answers, mbus, server};
use super::field::{Field, PseudoTerminal, SimMeter};
use super::test_node::{ME, TestNode, is_reading, reason, soon};
use crate::HeldLine;
use crate::dialogue::{DialogueRules, Interrupted, LineDialogue};
use crate::permit::{Denied, Permit};
use crate::trace::Purpose;
use crate::transport::{Link, timing};
use crate::watchdog::OpenChannels;

/// A deadline, and an answer time that ends after it.
const DEADLINE_MS: u64 = 300;
const ANSWER_MS: u32 = 400;
/// An answer time that is long enough on a busy machine too.
const PATIENT_MS: u32 = 10_000;

/// A line that this node holds, without its task.
struct TestLine {
    node: TestNode,
    held: HeldLine,
    link: Link,
    permit: Permit,
    timing: Timing,
    limit: Duration,
}

impl TestLine {
    fn new(endpoint: Endpoint, extra_answer_ms: u32) -> Self {
        let node = TestNode::new(|_| {}).with_lease();
        let line = node.cluster.add_line(endpoint, |spec| (spec.extra_answer_ms, spec.repeats) = (extra_answer_ms, 2));
        node.cluster.assign(line, ME);
        let spec = Arc::new(node.cluster.applied.borrow().state.registry.lines[&line].spec.clone());
        let timing = timing(&spec);
        let (config, units) = (Arc::new(node.config.clone()), node.units.clone());
        let link = Link::new(spec, config, node.metrics.clone(), OpenChannels::default(), units);
        let held = HeldLine { node: ME, line, epoch: node.cluster.epoch(line) };
        let (lease, applied) = (node.lease.clone(), node.cluster.applied.subscribe());
        let permit = Permit { lease, applied, held, margin: Duration::from_secs(1) };
        Self { node, held, link, permit, timing, limit: Duration::from_secs(60) }
    }

    fn read_exchange(&self) -> Exchange {
        let catalogue = Catalogue::builtin();
        let target = Target { address: Address::MbusPrimary(1), timing: self.timing, profile: None, catalogue };
        Exchange::read(&target)
    }

    async fn carry_through(
        &mut self,
        dialogue: impl MeterDialogue,
        deadline: Option<UnixMillis>,
    ) -> Result<Answer, Interrupted> {
        let trace = self.node.traces.of_line(self.held.line, Purpose::Listen);
        let rules = DialogueRules {
            permit: &self.permit,
            timing: self.timing,
            deadline,
            limit: self.limit,
            trace,
            stalls: &self.node.stalls,
        };
        let channel = self.link.open().await.expect("it is served");
        soon(LineDialogue::new(channel, rules).carry_through(dialogue)).await
    }

    async fn read(&mut self, deadline: Option<UnixMillis>) -> Result<Answer, Interrupted> {
        let exchange = self.read_exchange();
        self.carry_through(exchange, deadline).await
    }
}

/// Requests arrive within this time, on a busy machine too.
const ARRIVES_WITHIN: Duration = Duration::from_secs(10);

/// The requests that came.
#[derive(Debug, Clone, Default)]
struct Heard(Arc<Mutex<Vec<Vec<u8>>>>);

impl Heard {
    /// The second byte of each request: 40 resets, 7B and 5B read. Waits until there are `count` of them.
    fn controls(&self, count: usize) -> Vec<u8> {
        let began = Instant::now();
        while self.0.lock().unwrap().len() < count && began.elapsed() < ARRIVES_WITHIN {
            std::thread::sleep(Duration::from_millis(1));
        }
        self.0.lock().unwrap().iter().map(|request| request[1]).collect()
    }
}

/// The first byte of an M-Bus frame without data, and its length.
const SHORT_FRAME: u8 = 0x10;
const SHORT_FRAME_LEN: usize = 5;

/// A gateway that says `hello` first, hands over its connection, and then answers each request with what `answer` makes
/// of it.
fn gateway(
    hello: &'static [u8],
    answer: impl Fn(&[u8]) -> Vec<u8> + Clone + Send + 'static,
) -> (Endpoint, Heard, mpsc::Receiver<TcpStream>) {
    let (heard, (said, greeted)) = (Heard::default(), mpsc::channel());
    let noted = heard.clone();
    let (host, port) = server(move |_, mut stream| {
        stream.write_all(hello).unwrap();
        said.send(stream.try_clone().unwrap()).unwrap();
        let (noted, answer) = (noted.clone(), answer.clone());
        thread::spawn(move || {
            answers(stream, |received| {
                // On a busy machine two requests can arrive as one piece.
                let requests =
                    received.chunks(if received[0] == SHORT_FRAME { SHORT_FRAME_LEN } else { received.len() });
                let answer_each = |request: &[u8]| {
                    noted.0.lock().unwrap().push(request.to_vec());
                    answer(request)
                };
                requests.flat_map(answer_each).collect()
            });
        });
    });
    (Endpoint::Tcp { host, port }, heard, greeted)
}

fn spoilt(request: &[u8]) -> Vec<u8> {
    let mut answer = mbus(request, 4711);
    if let [.., sum, _] = &mut answer[..] {
        *sum ^= 0x5A;
    }
    answer
}

fn after(deadline: UnixMillis) {
    while cluster_now() <= deadline {
        thread::sleep(Duration::from_millis(1));
    }
}

#[tokio::test]
async fn an_answer_asked_for_in_time_is_taken_though_it_comes_after_the_deadline() {
    let deadline = cluster_now().plus(DEADLINE_MS);
    let (endpoint, heard, _said) = gateway(b"", move |request| {
        if request[1] != 0x40 {
            after(deadline);
        }
        mbus(request, 4711)
    });
    let ending = TestLine::new(endpoint, PATIENT_MS).read(Some(deadline)).await;
    assert!(matches!(ending, Ok(Answer::Reading(_))), "{ending:?}");
    assert_eq!(heard.controls(2), [0x40, 0x7B]);
}

#[tokio::test]
async fn a_repeat_after_the_deadline_is_not_sent_and_the_meter_counts_as_silent() {
    let (endpoint, heard, _said) = gateway(b"", |_| Vec::new());
    let ending = TestLine::new(endpoint, ANSWER_MS).read(Some(cluster_now().plus(DEADLINE_MS))).await;
    assert!(matches!(ending, Ok(Answer::Lost(LineFault::Silent))), "{ending:?}");
    assert_eq!(heard.controls(1), [0x40]);
}

#[tokio::test]
async fn where_the_deadline_denies_a_repeat_what_was_heard_is_the_reason() {
    let (endpoint, heard, _said) = gateway(b"", spoilt);
    let ending = TestLine::new(endpoint, ANSWER_MS).read(Some(cluster_now().plus(DEADLINE_MS))).await;
    assert!(matches!(ending, Ok(Answer::Lost(LineFault::BadChecksum))), "{ending:?}");
    assert_eq!(heard.controls(2), [0x40, 0x7B]);
}

#[tokio::test]
async fn where_the_lease_ends_what_was_heard_is_the_reason_and_silence_is_not() {
    for (answer, fault) in [(spoilt as fn(&[u8]) -> Vec<u8>, Some(LineFault::BadChecksum)), (|_| Vec::new(), None)] {
        let (endpoint, _heard, _said) = gateway(b"", answer);
        let mut line = TestLine::new(endpoint, ANSWER_MS);
        // Before the first answer time is over.
        line.permit.lease = cluster::lease::NodeLease::default();
        line.permit.lease.renew(base::clock::Moment::now(), Duration::from_millis(1_000 + DEADLINE_MS));
        match (line.read(None).await, fault) {
            (Ok(Answer::Lost(lost)), Some(fault)) => assert_eq!(lost, fault),
            (Err(Interrupted::Denied { why: Denied::NoLease, asked: true }), None) => {}
            other => panic!("{other:?}"),
        }
    }
}

#[tokio::test]
async fn a_meter_that_answered_does_not_count_as_silent_where_the_deadline_denies_the_next_question() {
    let deadline = cluster_now().plus(DEADLINE_MS);
    let (endpoint, heard, _said) = gateway(b"", move |request| {
        after(deadline);
        mbus(request, 4711)
    });
    let ending = TestLine::new(endpoint, PATIENT_MS).read(Some(deadline)).await;
    assert!(matches!(ending, Err(Interrupted::Denied { why: Denied::TooLate, asked: true })), "{ending:?}");
    assert_eq!(heard.controls(1), [0x40]);
}

#[tokio::test]
async fn after_the_deadline_nothing_is_sent_and_nothing_that_came_is_thrown_away() {
    let (endpoint, heard, said) = gateway(b"\xE5", |_| Vec::new());
    let mut line = TestLine::new(endpoint, ANSWER_MS);
    line.link.open().await.expect("it is served");
    said.recv().unwrap();
    // Lets the runtime see what came.
    tokio::task::yield_now().await;
    let ending = line.read(Some(UnixMillis(cluster_now().0 - 1))).await;
    assert!(matches!(ending, Err(Interrupted::Denied { why: Denied::TooLate, asked: false })), "{ending:?}");
    let channel = line.link.open().await.expect("it is served");
    assert_eq!(channel.read(Duration::from_secs(5)).await.unwrap(), b"\xE5");
    assert!(heard.controls(0).is_empty());
}

#[tokio::test]
async fn bytes_that_came_before_the_question_are_no_answer_even_if_the_runtime_has_not_seen_them() {
    let (endpoint, heard, said) = gateway(b"", |_| Vec::new());
    let mut line = TestLine::new(endpoint, 0);
    line.link.open().await.expect("it is served");
    // The runtime cannot see this before the question is asked.
    said.recv().unwrap().write_all(b"\xE5").unwrap();
    let ending = line.read(None).await;
    assert!(matches!(ending, Ok(Answer::Lost(LineFault::Silent))), "{ending:?}");
    assert_eq!(
        heard.controls(3),
        [0x40, 0x40, 0x7B],
        "the reset counts as unanswered, and its last retry asks for data"
    );
}

/// Bytes that come after the runtime has looked for new ones, but before it sees that a wait is over.
#[derive(Clone, Default)]
struct Late(Arc<Mutex<Option<Coming>>>);

/// When they come, and what writes them.
type Coming = (Instant, Box<dyn FnOnce() + Send>);

impl Late {
    fn due(&self, at: Instant, bytes: impl FnOnce() + Send + 'static) {
        *self.0.lock().unwrap() = Some((at, Box::new(bytes)));
    }

    /// Called after the runtime has looked, before any task runs.
    fn come(&self) {
        let due = self.0.lock().unwrap().take_if(|(at, _)| Instant::now() >= *at);
        if let Some((_, bytes)) = due {
            bytes();
        }
    }

    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        let late = self.clone();
        let runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = { runtime }.enable_all().on_thread_unpark(move || late.come()).build().unwrap();
        runtime.block_on(future)
    }
}

/// A read whose steps are watched.
struct Watched<F> {
    exchange: Exchange,
    /// Called with every step, and whether bytes just came.
    watch: F,
    has_heard: bool,
}

impl<F: FnMut(&Step, bool)> MeterDialogue for Watched<F> {
    fn poll(&mut self) -> Step {
        let step = self.exchange.poll();
        (self.watch)(&step, std::mem::take(&mut self.has_heard));
        step
    }

    fn is_listening(&self) -> bool {
        self.exchange.is_listening()
    }

    fn handle_bytes(&mut self, bytes: &[u8]) {
        self.has_heard = true;
        self.exchange.handle_bytes(bytes);
    }

    fn handle_gap(&mut self) {
        self.exchange.handle_gap();
    }

    fn handle_timeout(&mut self) {
        self.exchange.handle_timeout();
    }
}

#[test]
fn an_answer_that_lies_in_the_channel_when_the_runtime_wakes_late_is_taken() {
    let late = Late::default();
    let ending = late.block_on(async {
        let (endpoint, heard, said) =
            gateway(b"", |request| if request[1] == 0x40 { mbus(request, 4711) } else { Vec::new() });
        let mut line = TestLine::new(endpoint, 50);
        line.link.open().await.expect("it is served");
        let (mut stream, mut is_read) = (Some(said.recv().unwrap()), false);
        let watch = |step: &Step, _| match step {
            Step::Send(bytes) => is_read = bytes[1] != 0x40,
            Step::Await(wait) if is_read => {
                let Some(mut stream) = stream.take() else { return };
                late.due(Instant::now() + *wait, move || {
                    stream.write_all(&mbus(&[0x10, 0x7B, 1, 0x7C, 0x16], 4711)).unwrap();
                });
            }
            Step::Await(_) | Step::Done(_) => {}
        };
        let watched = Watched { exchange: line.read_exchange(), watch, has_heard: false };
        let ending = line.carry_through(watched, None).await;
        assert_eq!(heard.controls(2), [0x40, 0x7B], "it is not asked again");
        ending
    });
    assert!(matches!(ending, Ok(Answer::Reading(_))), "{ending:?}");
}

#[test]
fn a_late_wake_up_of_the_runtime_is_not_taken_for_a_pause_inside_a_telegram() {
    let late = Late::default();
    let ending = late.block_on(async {
        let PseudoTerminal { path, mut master, slave } = PseudoTerminal::open();
        let (first, rest) = {
            let telegram = mbus(&[0x10, 0x7B, 1, 0x7C, 0x16], 4711);
            let (first, rest) = telegram.split_at(telegram.len() / 2);
            (first.to_vec(), rest.to_vec())
        };
        let mut line = TestLine::new(Endpoint::Serial { path }, ANSWER_MS);
        let timing = line.timing;
        let gap = line.link.open().await.expect("a port").longest_gap(&timing).expect("a port shows gaps");
        let mut parts = vec![(rest, true), (first, false), (b"\xE5".to_vec(), false)];
        let watch = |step: &Step, has_heard: bool| {
            let at = Instant::now() + if has_heard { gap } else { Duration::ZERO };
            if let (Step::Await(_), Some((part, is_late))) = (step, parts.last().cloned())
                && is_late == has_heard
            {
                parts.pop();
                let (mut master, slave) = (master.try_clone().unwrap(), slave.try_clone().unwrap());
                late.due(at, move || {
                    master.write_all(&part).unwrap();
                    // The kernel takes a moment to carry the bytes to the other end.
                    while rustix::io::ioctl_fionread(slave.as_fd()).unwrap() == 0 {
                        thread::yield_now();
                    }
                });
            }
        };
        let watched = Watched { exchange: line.read_exchange(), watch, has_heard: false };
        let ending = line.carry_through(watched, None).await;
        master.flush().unwrap();
        ending
    });
    assert!(matches!(ending, Ok(Answer::Reading(_))), "{ending:?}");
}

const ACCEPTED: Answer = Answer::Accepted { valve: None };

/// Works on its answer for longer than the dialogue's limit.
struct Slow {
    has_asked: bool,
    is_answered: bool,
    limit: Duration,
}

impl MeterDialogue for Slow {
    fn poll(&mut self) -> Step {
        match (std::mem::replace(&mut self.has_asked, true), self.is_answered) {
            (false, _) => Step::Send(vec![0x10, 0x40, 1, 0x41, 0x16]),
            (true, false) => Step::Await(self.limit * 2),
            (true, true) => Step::Done(ACCEPTED),
        }
    }

    fn is_listening(&self) -> bool {
        !self.is_answered
    }

    fn handle_bytes(&mut self, _bytes: &[u8]) {
        self.is_answered = true;
        thread::sleep(self.limit);
    }

    fn handle_gap(&mut self) {}

    fn handle_timeout(&mut self) {}
}

#[tokio::test]
async fn an_answer_that_came_before_the_dialogue_s_limit_is_taken_after_it() {
    let (endpoint, _heard, _said) = gateway(b"", |request| mbus(request, 4711));
    let mut line = TestLine::new(endpoint, 0);
    line.limit = Duration::from_millis(300);
    let slow = Slow { has_asked: false, is_answered: false, limit: line.limit };
    let ending = line.carry_through(slow, None).await;
    assert_eq!(ending.expect("it is answered"), ACCEPTED);
}

#[tokio::test]
async fn a_reading_has_the_time_of_its_answer_though_the_node_was_stalled_when_it_came() {
    const STALL: Duration = Duration::from_secs(3);
    const TOLERANCE_MS: u64 = 1_000;
    let (requested, mut requests) = tokio::sync::mpsc::unbounded_channel();
    let (endpoint, _heard, _said) = gateway(b"", move |request| {
        if request[1] != 0x40 {
            let (stall_began, has_stalled) = mpsc::channel();
            // Both fail only for a later request, when the test has ended.
            let _ = requested.send(stall_began);
            let _ = has_stalled.recv();
        }
        mbus(request, 4711)
    });
    let mut node = TestNode::new(|_| {}).with_lease();
    let line = node.cluster.add_line(endpoint, |spec| spec.extra_answer_ms = PATIENT_MS);
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 4);
    node.cluster.assign(line, ME);
    let stalls = node.stalls.clone();
    tokio::spawn(async move { stalls.watch().await });
    let started_at = cluster_now();
    node.start();

    // The runtime has one thread, so the whole node stands still while the gateway answers.
    let stall_began = soon(requests.recv()).await.unwrap();
    let stalled_at = cluster_now();
    stall_began.send(()).unwrap();
    thread::sleep(STALL);

    let record = node.record(|r| r.meter == meter.0 && is_reading(r)).await;
    assert!((started_at.0..=stalled_at.0 + TOLERANCE_MS).contains(&record.read_at()), "{stalled_at:?}: {record:?}");
}

/// Asks three questions. The first is not answered; the answer to the second comes only after the deadline. If nothing
/// more is heard, the dialogue ends as silence.
struct Recovering {
    asked: usize,
    is_waiting: bool,
    deadline: UnixMillis,
}

impl MeterDialogue for Recovering {
    fn poll(&mut self) -> Step {
        if self.is_waiting {
            return Step::Await(if self.asked == 1 { Duration::from_millis(1) } else { ARRIVES_WITHIN });
        }
        if self.asked == 3 {
            return Step::Done(Answer::Lost(LineFault::Silent));
        }
        (self.asked, self.is_waiting) = (self.asked + 1, true);
        Step::Send(vec![0x10, if self.asked == 1 { 0x5B } else { 0x40 }, 1, 0x41, 0x16])
    }

    fn is_listening(&self) -> bool {
        self.is_waiting
    }

    fn handle_bytes(&mut self, _bytes: &[u8]) {
        after(self.deadline);
        self.is_waiting = false;
    }

    fn handle_gap(&mut self) {}

    fn handle_timeout(&mut self) {
        self.is_waiting = false;
    }
}

#[tokio::test]
async fn a_meter_that_left_its_reading_unanswered_is_silent_though_it_answered_a_reset_before_the_deadline() {
    let deadline = cluster_now().plus(2_000);
    let (endpoint, heard, _said) =
        gateway(b"", |request| if request[1] == 0x40 { mbus(request, 4711) } else { Vec::new() });
    let recovering = Recovering { asked: 0, is_waiting: false, deadline };
    let ending = TestLine::new(endpoint, 0).carry_through(recovering, Some(deadline)).await;
    assert!(matches!(ending, Ok(Answer::Lost(LineFault::Silent))), "{ending:?}");
    assert_eq!(heard.controls(2), [0x5B, 0x40]);
}

#[tokio::test]
async fn a_slot_whose_end_denies_the_repeat_is_missed_for_no_answer_and_not_for_no_time() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    // A question late in one slot is waited for until the next slot has begun, but no repeat is sent then.
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| (spec.extra_answer_ms, spec.repeats) = (1_200, 2));
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 2);
    node.cluster.assign(line, ME);
    node.start();
    // The first slot may have begun long before its line.
    let records = node.records(2, |r| r.meter == meter.0).await;
    assert_eq!((reason(&records[1]), records[1].attempts), ("no-answer", 1));
}
