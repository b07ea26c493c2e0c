//! The master's dialogue with one Modbus slave: the reads a profile asks for one after another, or one write.
//!
//! ```text
//!   Quiet (3.5 characters) --> Speak --> Listen --+--> the next read .. --> Reading
//!     ^   what still comes is dropped             +--> a write's reply ---> Accepted
//!     |                                           +--> exception ---------> Refused
//!     +------ silence, Timing::repeats times -----+--> Lost
//! ```
//!
//! A reply counts only from the unit asked, with the function and the length asked. Over TCP its transaction identifier names
//! its request; for RTU see `attribution`. An RTU reply that equals an earlier one may be a duplicate, so its read is
//! sent again behind a barrier. An accepted write says nothing of the valve's travel, and on a line that echoes it may be the
//! request itself: a later read tells the state.

use std::sync::Arc;
use std::time::Duration;

use super::attribution::PendingReplies;
use super::frame::{self, Frame};
use super::link::{Framing, Link};
use super::payload::{Fit, ILLEGAL_ADDRESS, Reply, Request, exception};
use super::plan;
use super::profile::Profile;
use super::reading::{self, Registers};
use crate::dialogue::{Answer, LineFault, Reach, Refusal, Step};
use metering_model::meter::{Action, Address};

/// The most bytes listened to for one request, in bytes: a babbling line is not waited out.
const MOST_HEARD: usize = 2048;
/// What a slave may take to answer; the standard's serial guide leaves it open and names about one second.
const ANSWER: Duration = Duration::from_secs(1);
/// The pause between frames, 3.5 characters, rounded up.
const PAUSE_CHARACTERS: usize = 4;
/// The least pause, whatever the speed.
const LEAST_PAUSE: Duration = Duration::from_micros(1750);
/// Exceptions that ask to wait: acknowledge and busy.
const ASK_TO_WAIT: [u8; 2] = [5, 6];
/// Exceptions by which a gateway says that the slave behind it was not heard.
const UNHEARD: [u8; 2] = [10, 11];
/// The most barriers before one read.
const MOST_BARRIERS: u8 = 8;
/// The units by which a Modbus TCP device itself is asked. It may answer with its own.
const DEVICE_UNITS: [u8; 2] = [0, 255];

/// One dialogue.
#[derive(Debug, Clone)]
pub struct Dialogue {
    target: Reach,
    framing: Framing,
    profile: Arc<Profile>,
    is_read: bool,
    /// What is still to be asked, the next one last.
    requests: Vec<Request>,
    phase: Phase,
    /// How often the request of now was sent.
    sent: u8,
    transaction: u16,
    link: Link,
    worst: LineFault,
    registers: Registers,
    raw: Vec<u8>,
    pub(crate) pending: PendingReplies,
    pub(crate) suspects_duplicates: bool,
    /// What is being sent in place of the next request.
    barrier: Option<Request>,
    /// Barriers before the next request, and how many of its replies were put aside as possible duplicates.
    barriers: u8,
    put_aside: u8,
    /// The replies that were taken, and how many requests timed out and may cause further copies.
    taken: Vec<Reply>,
    timeouts: u8,
}

/// Whose turn it is.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Phase {
    Quiet { wait: Duration, heard: usize },
    Speak,
    Listen { heard: usize },
    Over(Answer),
}

impl Dialogue {
    /// A dialogue that asks `action` of `target`, a meter of this profile, in frames of the serial line.
    pub fn new(target: &Reach, profile: Arc<Profile>, action: &Action) -> Self {
        Self::framed(target, profile, action, Framing::Rtu)
    }

    /// The same in frames of either kind.
    pub fn framed(target: &Reach, profile: Arc<Profile>, action: &Action, framing: Framing) -> Self {
        let requests = asked(&profile, action);
        let mut dialogue = Self {
            target: *target,
            framing,
            profile,
            is_read: *action == Action::ReadNow,
            requests,
            phase: Phase::Quiet { wait: pause(target), heard: 0 },
            sent: 0,
            transaction: 0,
            link: Link::new(framing, 0),
            worst: LineFault::Silent,
            registers: Registers::new(),
            raw: vec![],
            pending: PendingReplies::default(),
            suspects_duplicates: true,
            barrier: None,
            barriers: 0,
            put_aside: 0,
            taken: Vec::new(),
            timeouts: 0,
        };
        if let Some(text) = dialogue.impossible() {
            dialogue.finish(Answer::Refused(Refusal { code: 0, text }));
        }
        dialogue
    }

    /// The same in frames of Modbus TCP, its requests numbered from the one after `transaction`: a late reply to an
    /// earlier dialogue has another number.
    #[must_use]
    pub fn over_tcp(mut self, transaction: u16) -> Self {
        self.framing = Framing::Tcp;
        self.transaction = transaction;
        self.link = Link::new(Framing::Tcp, transaction);
        self
    }

    /// What to do next.
    pub fn poll(&mut self) -> Step {
        let is_ambiguous = |read| self.pending.is_ambiguous(self.unit(), read);
        if self.phase == Phase::Speak && self.barrier.is_none() && self.requests.last().is_some_and(is_ambiguous) {
            self.raise_barrier();
        }
        match (&self.phase, self.barrier.as_ref().or(self.requests.last())) {
            (Phase::Quiet { wait, .. }, _) => Step::Await(*wait),
            (Phase::Over(answer), _) => Step::Done(answer.clone()),
            (Phase::Speak, Some(request)) => {
                if self.framing == Framing::Rtu {
                    self.pending.sent(self.unit(), request);
                }
                self.sent = self.sent.saturating_add(1);
                self.transaction = self.transaction.wrapping_add(1);
                self.link = Link::new(self.framing, self.transaction);
                self.phase = Phase::Listen { heard: 0 };
                Step::Send(self.link.encode(self.unit(), request.encode()))
            }
            (Phase::Listen { .. }, Some(request)) => Step::Await(self.answer_time(request)),
            (Phase::Speak | Phase::Listen { .. }, None) => Step::Done(Answer::Lost(self.worst)),
        }
    }

    /// Whether the last question still waits for bytes of its answer.
    pub const fn is_listening(&self) -> bool {
        matches!(self.phase, Phase::Listen { .. })
    }

    /// Bytes came.
    pub fn handle_bytes(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(frame::LONGEST) {
            match &mut self.phase {
                Phase::Quiet { heard, .. } => {
                    *heard = heard.saturating_add(chunk.len());
                    if *heard > MOST_HEARD {
                        self.note(LineFault::Garbled);
                        self.phase = Phase::Speak;
                        return;
                    }
                    self.link.push(chunk);
                    self.handle_frames();
                }
                Phase::Listen { heard } => {
                    *heard = heard.saturating_add(chunk.len());
                    let is_babble = *heard > MOST_HEARD;
                    self.link.push(chunk);
                    self.handle_frames();
                    if is_babble && matches!(self.phase, Phase::Listen { .. }) {
                        self.note(LineFault::Garbled);
                        self.handle_timeout();
                    }
                }
                Phase::Speak | Phase::Over(_) => return,
            }
        }
    }

    /// The line was quiet for longer than it may be inside a frame: what comes now is not joined with what came.
    pub fn handle_gap(&mut self) {
        if matches!(self.phase, Phase::Listen { .. }) {
            self.link.close_gap();
            self.handle_frames();
        }
    }

    /// The time of the last [`Step::Await`] passed.
    pub fn handle_timeout(&mut self) {
        match self.phase {
            Phase::Quiet { .. } => self.phase = Phase::Speak,
            Phase::Listen { .. } => {
                self.link.close_gap();
                self.handle_frames();
                if matches!(self.phase, Phase::Listen { .. }) {
                    self.timeouts = self.timeouts.saturating_add(1);
                    self.try_again(Answer::Lost(self.worst));
                }
            }
            Phase::Speak | Phase::Over(_) => {}
        }
    }

    fn handle_frames(&mut self) {
        while matches!(self.phase, Phase::Listen { .. } | Phase::Quiet { .. }) {
            match self.link.next() {
                None => return,
                Some(Ok((frame, raw))) => self.handle_frame(&frame, raw),
                Some(Err(fault)) if self.is_listening() => self.note(fault),
                Some(Err(_)) => {}
            }
        }
    }

    fn handle_frame(&mut self, frame: &Frame, raw: Vec<u8>) {
        let Some(reply) = Reply::decode(&frame.pdu) else { return self.note(LineFault::Undecodable) };
        let is_from_asked =
            frame.unit == self.unit() || self.framing == Framing::Tcp && DEVICE_UNITS.contains(&self.unit());
        let awaited = self.barrier.as_ref().or(self.requests.last()).filter(|_| self.is_listening() && is_from_asked);
        let fit = awaited.map_or(Fit::Other, |request| request.fit(&reply));
        let is_copy =
            self.framing == Framing::Rtu && self.pending.repeats_last(frame) && !matches!(reply, Reply::Exception(..));
        let has_values = self.barrier.is_none() && matches!(fit, Fit::Values(_));
        if has_values && self.may_be_duplicate(&reply, is_copy) {
            self.put_aside += 1;
            self.wait_for_quiet();
            return self.raise_barrier();
        }
        if is_copy && !has_values {
            return;
        }
        // A gateway that gave up may still pass the slave's reply on.
        let is_final =
            !matches!(reply, Reply::Exception(_, code) if UNHEARD.contains(&code) || ASK_TO_WAIT.contains(&code));
        let was_pending = is_final && self.pending.settle(frame.unit, &reply);
        match fit {
            Fit::Other if was_pending => self.note(LineFault::Late),
            Fit::Other if !self.is_listening() => {}
            Fit::Other => self.note(if is_from_asked { LineFault::Undecodable } else { LineFault::WrongMeter }),
            _ if is_final && self.barrier.take().is_some() => self.wait_for_quiet(),
            Fit::Exception(_) if is_final && self.is_asking_optional() => {
                self.requests.pop();
                self.raw.extend(raw);
                self.go_on();
            }
            Fit::Exception(code) => self.handle_exception(code),
            Fit::Values(values) => {
                if let Some(request) = self.requests.pop() {
                    reading::put(&mut self.registers, &request, values);
                }
                self.raw.extend(raw);
                self.taken.push(reply);
                self.go_on();
            }
        }
    }

    /// Whether the request of now is one that the device may refuse.
    fn is_asking_optional(&self) -> bool {
        self.requests.last().is_some_and(|request| plan::optional_reads(&self.profile).contains(request))
    }

    /// Whether `reply` may be another read's. It is believed once it has come more often than copies can be on their way.
    fn may_be_duplicate(&self, reply: &Reply, repeats_last: bool) -> bool {
        let has_other_reads = self.requests.len() + self.taken.len() > 1;
        let is_suspect = repeats_last || self.taken.contains(reply) && self.put_aside <= self.timeouts;
        self.suspects_duplicates && self.framing == Framing::Rtu && has_other_reads && is_suspect
    }

    fn raise_barrier(&mut self) {
        let reads = plan::reads(&self.profile);
        self.barrier = self.requests.last().and_then(|read| self.pending.barrier(self.unit(), read, &reads));
        self.barriers += 1;
        if self.barrier.is_none() || self.barriers > MOST_BARRIERS {
            self.note(LineFault::Late);
            self.finish(Answer::Lost(self.worst));
        }
    }

    fn handle_exception(&mut self, code: u8) {
        let read = self.requests.last().filter(|_| code == ILLEGAL_ADDRESS).and_then(Request::registers_text);
        let text = read.map_or_else(|| exception(code), |read| format!("{}, for {read}", exception(code)));
        let refused = Answer::Refused(Refusal { code: code.into(), text });
        match code {
            code if ASK_TO_WAIT.contains(&code) => self.try_again(refused),
            code if UNHEARD.contains(&code) => self.try_again(Answer::Lost(self.worst)),
            _ => self.finish(refused),
        }
    }

    /// What was sent is answered. After a retry the other reply is given time, so that nothing is sent into it.
    fn wait_for_quiet(&mut self) {
        let wait = if self.sent > 1 { self.silence() } else { pause(&self.target) };
        self.sent = 0;
        self.phase = Phase::Quiet { wait, heard: 0 };
    }

    /// The request of now is answered.
    fn go_on(&mut self) {
        (self.barriers, self.put_aside) = (0, 0);
        if !self.requests.is_empty() {
            return self.wait_for_quiet();
        }
        if !self.is_read {
            return self.finish(Answer::Accepted { valve: None });
        }
        let raw = std::mem::take(&mut self.raw);
        let reading = reading::assemble(&self.registers, &self.profile, self.target.address.to_string(), raw);
        self.finish(Answer::Reading(reading));
    }

    /// Repeats the request of now, or ends with `otherwise`.
    fn try_again(&mut self, otherwise: Answer) {
        if self.sent <= self.target.timing.repeats {
            self.phase = Phase::Quiet { wait: pause(&self.target), heard: 0 };
        } else {
            self.finish(otherwise);
        }
    }

    fn finish(&mut self, answer: Answer) {
        self.phase = Phase::Over(answer);
    }

    /// Keeps the most telling fault.
    fn note(&mut self, fault: LineFault) {
        self.worst = self.worst.or_more_telling(fault);
    }

    fn impossible(&self) -> Option<String> {
        let lacks = match &self.profile.valve {
            _ if self.is_read => "nothing to read",
            Some(_) => "no valve that opens by degrees",
            None => "no valve",
        };
        self.requests.is_empty().then(|| format!("profile \"{}\" has {lacks}", self.profile.name))
    }

    /// How long to wait for the next bytes: once a frame has begun, for the longest there is.
    fn answer_time(&self, request: &Request) -> Duration {
        let bytes = if self.link.is_unfinished() { frame::LONGEST } else { request.encode().len() + PAUSE_CHARACTERS };
        self.target.timing.characters(bytes) + ANSWER + self.target.timing.extra
    }

    /// How long no reply to a repeated request can still be on its way.
    fn silence(&self) -> Duration {
        self.target.timing.characters(frame::LONGEST) + ANSWER + self.target.timing.extra
    }

    const fn unit(&self) -> u8 {
        match self.target.address {
            Address::ModbusUnit(unit) => unit,
            _ => 0,
        }
    }
}

/// What is asked for `action`, the first one last.
fn asked(profile: &Profile, action: &Action) -> Vec<Request> {
    match action {
        Action::ReadNow => plan::reads(profile).into_iter().rev().collect(),
        action => profile.write(action).into_iter().collect(),
    }
}

fn pause(target: &Reach) -> Duration {
    target.timing.characters(PAUSE_CHARACTERS).max(LEAST_PAUSE)
}
