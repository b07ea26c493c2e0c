//! An exchange with a meter behind a unit that calls in, which may say heartbeats between and inside the answers.
//!
//! ```text
//!   heard since the question    68 1F 1F 68 08 FE 01 72 .. CS 16       FE: a heartbeat, or a byte of the meter?
//!
//!   taken as it came            ends the exchange?  no --> leave out one FE, or two: is there exactly one way that
//!                                    |                     ends it? then that is the answer; else the meter is asked again
//!                                    yes, and no heartbeat is inside: that is the answer
//!                                    yes, and one is: wait SETTLE_TIME, then see whether leaving it out ends the
//!                                    exchange differently. If so nobody can tell, and the meter is asked again; also
//!                                    where a heartbeat holds E5, which has no checksum
//! ```
//!
//! Nothing is removed from the stream on sight, because a heartbeat looks like a byte of a meter. Instead every way to
//! read the stream is tried on a copy of the exchange, which checks length, checksum, address and content. If a
//! heartbeat was said into an answer, the true answer is among these ways, so a wrong one shows up as a contradiction.
//! An 8-bit checksum alone would not show it: it does not see **which** of two FE was left out. The true answer need not
//! end the exchange, which may take it for a late one: so a way also contradicts by a sound frame that the other lacks.
//!
//! Heartbeats do not prolong the wait for an answer: a unit that says them more often than a meter may take to answer
//! would keep the line for ever. Only the first may be the beginning of the answer, and restarts the wait.

use std::collections::BTreeSet;
use std::time::Duration;

use super::pattern::{Fit, Pattern};
use crate::dialogue::{Answer, MeterDialogue, PortMode, Step};
use crate::exchange::Exchange;
use crate::{cjt188, mbus};

/// How long more bytes are waited for where an answer that seems complete may hold a heartbeat.
const SETTLE_TIME: Duration = Duration::from_millis(100);
/// The longest answer in which heartbeats are looked for, bytes.
const MAX_HEARD: usize = 2048;
/// The most places in an answer where heartbeats may stand; an answer with more is not searched.
const MAX_PLACES: usize = 40;
/// The acknowledgement of wired M-Bus, one byte without a checksum.
const ACKNOWLEDGEMENT: u8 = 0xE5;
/// The most heartbeats left out of one answer.
const MAX_LEFT_OUT: usize = 2;

/// An exchange, and the messages its unit may say into it.
#[derive(Debug, Clone)]
pub struct HeartbeatFilter {
    exchange: Exchange,
    messages: Vec<Pattern>,
    question: Option<Question>,
    is_settling: bool,
    /// How long the line was quiet before the next bytes.
    last_wait: Duration,
    /// Since heartbeats came that may have been the beginning of an answer: the time waited for the rest of it.
    waited: Option<Duration>,
}

/// The last question.
#[derive(Debug, Clone)]
struct Question {
    /// The exchange as it was when the question had been asked.
    exchange: Exchange,
    /// Everything heard since.
    heard: Vec<u8>,
}

impl HeartbeatFilter {
    /// `exchange`, into whose answers the unit may say `messages`.
    pub fn new(exchange: Exchange, mut messages: Vec<Pattern>) -> Self {
        messages.retain(|message| !message.is_empty());
        Self { exchange, messages, question: None, is_settling: false, last_wait: Duration::ZERO, waited: None }
    }

    /// The exchange as it stands.
    pub fn into_exchange(self) -> Exchange {
        self.exchange
    }

    /// Whether what was heard holds a message of the unit, or the beginning of one at its end. Messages at the very
    /// front do not count: no answer begins before them.
    fn may_hold_messages(&self) -> bool {
        let Some(Question { heard, .. }) = &self.question else { return false };
        let from = if self.has_acknowledgement_in_message(heard) { 0 } else { self.leading(heard) };
        let mut tails = (from..heard.len()).filter_map(|at| heard.get(at..));
        tails.any(|tail| self.messages.iter().any(|message| message.fit(tail) != Fit::No))
    }

    /// Whether a message in `heard` holds the byte by which an M-Bus meter acknowledges: nobody can tell who said it.
    fn has_acknowledgement_in_message(&self, heard: &[u8]) -> bool {
        let is_in_message = |tail: &[u8]| {
            let messages = self.messages.iter().filter(|message| message.fit(tail) == Fit::Whole);
            messages.filter_map(|message| tail.get(..message.len())).any(|said| said.contains(&ACKNOWLEDGEMENT))
        };
        (0..heard.len()).filter_map(|at| heard.get(at..)).any(is_in_message)
    }

    /// How many bytes of messages `heard` begins with.
    fn leading(&self, heard: &[u8]) -> usize {
        heard.len() - Pattern::skip_leading(&self.messages, heard).len()
    }

    /// Where messages may stand in `heard`: first byte and length. `None` if there are too many places to try them.
    fn places(&self, heard: &[u8]) -> Option<Vec<(usize, usize)>> {
        let from = self.leading(heard);
        let mut places = Vec::new();
        for (at, tail) in (from..heard.len()).filter_map(|at| Some((at, heard.get(at..)?))) {
            let lengths: BTreeSet<usize> =
                self.messages.iter().filter(|message| message.fit(tail) == Fit::Whole).map(Pattern::len).collect();
            places.extend(lengths.into_iter().map(|length| (at, length)));
            if places.len() > MAX_PLACES {
                return None;
            }
        }
        Some(places)
    }

    /// Every way to read what was heard by leaving messages out of it.
    fn ways(&self, heard: &[u8]) -> BTreeSet<Vec<u8>> {
        choices(&self.places(heard).unwrap_or_default()).map(|left_out| without(heard, &left_out)).collect()
    }
}

impl Question {
    /// The exchange after these bytes, if they end its listening.
    fn answered_by(&self, way: &[u8]) -> Option<Exchange> {
        let mut exchange = self.exchange.clone();
        exchange.handle_bytes(way);
        (!exchange.is_listening()).then_some(exchange)
    }
}

/// Whether `way` has every frame that one of `others` has, in the dialects whose checksum is a sum.
fn has_all_frames<'a>(way: &[u8], mut others: impl Iterator<Item = &'a Vec<u8>>) -> bool {
    let frames = |bytes: &[u8]| {
        let mut of_mbus = mbus::frame::Scanner::new().frames_in(bytes);
        // A broken frame can have the byte of an acknowledgement in it.
        of_mbus.retain(|frame| matches!(frame, mbus::frame::Frame::Long { .. }));
        (of_mbus, cjt188::frame::Scanner::new().frames_in(bytes))
    };
    let own = frames(way);
    others.all(|other| {
        let other = frames(other);
        other.0.iter().all(|frame| own.0.contains(frame)) && other.1.iter().all(|frame| own.1.contains(frame))
    })
}

impl MeterDialogue for HeartbeatFilter {
    fn port_mode(&self) -> Option<PortMode> {
        self.exchange.port_mode()
    }

    fn poll(&mut self) -> Step {
        if self.is_settling {
            return Step::Await(SETTLE_TIME);
        }
        let step = self.exchange.poll();
        if let Step::Await(wait) = step {
            return Step::Await(wait.saturating_sub(self.waited.unwrap_or_default()));
        }
        self.waited = None;
        if matches!(step, Step::Send(_)) && !self.messages.is_empty() {
            self.question = Some(Question { exchange: self.exchange.clone(), heard: Vec::new() });
        }
        step
    }

    fn is_listening(&self) -> bool {
        self.exchange.is_listening()
    }

    fn handle_wait(&mut self, waited: Duration) {
        self.last_wait = waited;
    }

    fn handle_bytes(&mut self, bytes: &[u8]) {
        let waited = std::mem::take(&mut self.last_wait);
        let is_unit = Pattern::skip_leading(&self.messages, bytes).is_empty();
        self.waited = is_unit.then(|| self.waited.map_or(Duration::ZERO, |before| before.saturating_add(waited)));
        if let Some(Question { heard, .. }) = &mut self.question {
            heard.extend_from_slice(bytes);
            if heard.len() > MAX_HEARD {
                self.question = None;
                self.is_settling = false;
            }
        }
        if self.is_settling {
            return;
        }
        self.exchange.handle_bytes(bytes);
        if !self.exchange.is_listening() {
            self.is_settling = self.may_hold_messages();
            self.question.take_if(|_| !self.is_settling);
        }
    }

    /// A unit cuts what its meters say as it likes: a pause means something only where it says nothing of its own.
    fn handle_gap(&mut self) {
        if self.messages.is_empty() {
            self.exchange.handle_gap();
        }
    }

    fn handle_timeout(&mut self) {
        self.waited = None;
        let was_settling = std::mem::take(&mut self.is_settling);
        let Some(question) = self.question.take() else { return self.exchange.handle_timeout() };
        let ways = self.ways(&question.heard);
        let ends: Vec<_> = ways.iter().filter_map(|way| Some((way, question.answered_by(way)?))).collect();
        let is_only_reading = |way: &[u8], exchange: &Exchange| {
            ends.iter().all(|(_, end)| outcome(end) == outcome(exchange))
                && has_all_frames(way, ways.iter().chain([&question.heard]))
        };
        match ends.first() {
            // The exchange took the stream as it came.
            _ if was_settling => {
                let is_ambiguous = self.has_acknowledgement_in_message(&question.heard)
                    || !is_only_reading(&question.heard, &self.exchange);
                if is_ambiguous {
                    self.exchange = question.exchange;
                    self.exchange.handle_timeout();
                }
            }
            Some((way, end)) if is_only_reading(way, end) => self.exchange = end.clone(),
            _ => self.exchange.handle_timeout(),
        }
    }
}

/// What an exchange ends with; where it goes on, everything it knows.
fn outcome(exchange: &Exchange) -> (Option<Answer>, String) {
    match exchange.clone().poll() {
        Step::Done(answer) => (Some(answer), String::new()),
        Step::Send(_) | Step::Await(_) => (None, format!("{exchange:?}")),
    }
}

/// Each single place, and each pair of places that do not overlap.
fn choices(places: &[(usize, usize)]) -> impl Iterator<Item = Vec<(usize, usize)>> {
    const { assert!(MAX_LEFT_OUT == 2, "pairs are what is built here") };
    let one = places.iter().map(|place| vec![*place]);
    let two = places.iter().enumerate().flat_map(move |(n, first)| {
        let later = places.iter().skip(n + 1).filter(|second| second.0 >= first.0 + first.1);
        later.map(|second| vec![*first, *second])
    });
    one.chain(two)
}

/// `heard` without these places, which are in order and do not overlap.
fn without(heard: &[u8], left_out: &[(usize, usize)]) -> Vec<u8> {
    let mut rest = Vec::with_capacity(heard.len());
    let mut from = 0;
    for (at, length) in left_out {
        rest.extend_from_slice(heard.get(from..*at).unwrap_or_default());
        from = at + length;
    }
    rest.extend_from_slice(heard.get(from..).unwrap_or_default());
    rest
}
