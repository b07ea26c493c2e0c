//! One request to a CJ/T 188 meter and what comes back: the unit every dialogue is made of.
//!
//! ```text
//!   Send -> Await --+--> Reply      from the address asked, same function, same DI, SER the echo, 12h or 00
//!     ^             +--> Refused    C with the error bit: SER and one or two status bytes, or either alone
//!     +--- repeat --+--> Lost       (bounded) the repeat has a new SER, and DI the other way round unless it is known
//! ```
//!
//! T of the answer is not looked at. One's own echo is stepped over, and after a reply that does not fit the right one is still
//! waited for. Where a profile fixes the SER, a reply is attributed by its order.

use std::time::Duration;

use super::attribution::{CONSTANT_SERS, FIRST_SER, MOST_UNNUMBERED, PendingReplies, Unnumbered};
use super::command::ReplyHeader;
use super::control;
use super::frame::{self, ANYONE, Frame, FrameFault, Scanner};
use super::identifier::Order;
use super::layout::Layout;
use super::payload::Plain;
use crate::bytes::Cursor;
use crate::dialogue::{LineFault, Refusal, Timing};

pub use crate::dialogue::Turn;

/// The most bytes listened to for one request.
pub(super) const MOST_HEARD: usize = 2048;
const ANSWER_CHARACTERS: usize = 30;
const ANSWER_FIXED: Duration = Duration::from_millis(500);

/// What is asked of whom.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Request {
    /// T.
    pub(super) meter_type: u8,
    /// Whom, most significant byte first.
    pub(super) address: [u8; 7],
    /// A second address the answer may have.
    pub(super) or_from: Option<[u8; 7]>,
    /// C.
    pub(super) control: u8,
    /// DI.
    pub(super) code: u16,
    /// The order of DI tried first, ...
    pub(super) order: Order,
    /// ... and whether there is but one.
    pub(super) has_one_order: bool,
    /// The layout of the answers, where it is named.
    pub(super) layout: Option<Layout>,
    /// What follows SER.
    pub(super) tail: Vec<u8>,
    /// SER of the first request.
    pub(super) first_ser: u8,
    /// How it departs from the standard, where a profile gives it.
    pub(super) own: Option<OwnRequest>,
}

/// What a profile says of a request beyond its bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct OwnRequest {
    /// The SER of each repeat; `None`: it is counted.
    pub(super) ser: Option<u8>,
    pub(super) reply: ReplyHeader,
    /// Whether its reply tells of a moment, and does not just acknowledge.
    pub(super) is_read: bool,
}

impl Request {
    fn fixed_ser(&self) -> Option<u8> {
        self.own?.ser
    }

    fn reply(&self) -> ReplyHeader {
        self.own.map_or(ReplyHeader { control: self.control | control::FROM_METER, code: self.code }, |own| own.reply)
    }

    fn scanner(&self) -> Scanner {
        let is_known = control::is_known(self.control) && control::is_known(self.reply().control);
        if is_known { Scanner::new() } else { Scanner::of_any_function() }
    }
}

/// What came back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Heard {
    /// The answer, and its data in plain.
    Reply(Frame, Plain),
    /// The meter will not.
    Refused(Refusal),
    /// No usable answer.
    Lost(LineFault),
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Phase {
    Speak,
    Listen,
    Over(Heard),
}

/// One request and its repeats.
#[derive(Debug, Clone)]
pub(super) struct Transaction {
    request: Request,
    timing: Timing,
    phase: Phase,
    /// Requests sent so far.
    sent: u8,
    /// Replies like the one waited for that may be those of earlier dialogues. None of them costs a repeat.
    doubted: u8,
    /// Bytes heard since the last.
    heard: usize,
    scanner: Scanner,
    worst: LineFault,
    pending: PendingReplies,
    /// Whether it is a dialogue's first request.
    is_first: bool,
}

impl Transaction {
    pub(super) fn new(request: Request, timing: Timing) -> Self {
        let (phase, worst) = (Phase::Speak, LineFault::Silent);
        let (pending, is_first) = (PendingReplies::default(), request.first_ser == FIRST_SER);
        Self {
            request,
            timing,
            phase,
            sent: 0,
            doubted: 0,
            heard: 0,
            scanner: Scanner::new(),
            worst,
            pending,
            is_first,
        }
    }

    /// Exchanges its pending requests for those of the line. Before the first request they decide its SER.
    pub(super) fn swap_pending(&mut self, pending: &mut PendingReplies) {
        std::mem::swap(&mut self.pending, pending);
        if self.sent == 0 {
            self.request.first_ser = self.pending.first_ser(self.request.address);
        }
    }

    /// What to do next.
    pub(super) fn poll(&mut self) -> Turn<Heard> {
        match &self.phase {
            Phase::Speak => {
                self.sent = self.sent.saturating_add(1);
                match self.unnumbered() {
                    Some(request) => self.pending.sent_unnumbered(request),
                    None => self.pending.sent(self.request.address, self.next_ser().wrapping_sub(1)),
                }
                self.scanner = self.request.scanner();
                (self.phase, self.heard) = (Phase::Listen, 0);
                Turn::Send(self.frame().encode())
            }
            Phase::Listen => Turn::Await(self.answer_time()),
            Phase::Over(heard) => Turn::Done(heard.clone()),
        }
    }

    /// Whether the last request still waits for bytes of its answer.
    pub(super) const fn is_listening(&self) -> bool {
        matches!(self.phase, Phase::Listen)
    }

    /// Bytes came.
    pub(super) fn handle_bytes(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(frame::LONGEST) {
            if self.phase != Phase::Listen {
                return;
            }
            self.heard = self.heard.saturating_add(chunk.len());
            self.scanner.push(chunk);
            self.handle_frames();
            self.leave_a_babbler();
        }
    }

    fn leave_a_babbler(&mut self) {
        if self.heard > MOST_HEARD && self.phase == Phase::Listen {
            self.note(LineFault::Garbled);
            self.handle_timeout();
        }
    }

    /// The line was quiet for longer than it may be inside a frame.
    pub(super) fn handle_gap(&mut self) {
        if self.is_listening() {
            self.scanner.close_gap();
            self.handle_frames();
        }
    }

    /// The time of the last [`Turn::Await`] passed.
    pub(super) fn handle_timeout(&mut self) {
        self.scanner.close_gap();
        self.handle_frames();
        if self.phase != Phase::Listen {
            return;
        }
        let may_repeat = self.sent <= self.timing.repeats.saturating_add(self.doubted.min(MOST_UNNUMBERED));
        self.phase = if may_repeat { Phase::Speak } else { Phase::Over(Heard::Lost(self.worst)) };
    }

    /// The reply is not the one waited for: another may come, or the request is repeated.
    pub(super) fn turn_down(&mut self) {
        self.note(LineFault::Undecodable);
        self.phase = Phase::Listen;
        self.handle_frames();
        self.leave_a_babbler();
    }

    /// SER for what is asked next.
    pub(super) const fn next_ser(&self) -> u8 {
        self.request.first_ser.wrapping_add(self.sent)
    }

    fn handle_frames(&mut self) {
        while self.phase == Phase::Listen {
            match self.scanner.next() {
                None => return,
                Some(Ok(frame)) if !frame.is_from_meter() => {}
                Some(Ok(frame)) => self.handle_reply(frame),
                Some(Err(FrameFault::BadChecksum)) => self.note(LineFault::BadChecksum),
                Some(Err(FrameFault::Garbage(_))) => self.note(LineFault::Garbled),
            }
        }
    }

    fn handle_reply(&mut self, frame: Frame) {
        let reply = self.request.reply();
        let plain = Plain::of(&frame, reply.code, self.request.layout);
        if self.is_late(&frame, plain.as_ref()) {
            return self.note(LineFault::Late);
        }
        let Request { address, or_from, control, .. } = &self.request;
        if *address != ANYONE && frame.address != *address && Some(frame.address) != *or_from {
            return self.note(LineFault::WrongMeter);
        }
        if frame.is_refusal() && frame.control & control::FUNCTION == *control {
            return self.handle_refusal(&frame.data);
        }
        if frame.control != reply.control {
            return self.note(LineFault::Garbled);
        }
        match plain {
            Some(plain) if self.request.fixed_ser().is_some() || self.is_ours(plain.lead.ser) => {
                self.phase = Phase::Over(Heard::Reply(frame, plain));
            }
            _ => self.note(LineFault::Undecodable),
        }
    }

    /// Settles a reply; returns whether an earlier dialogue may have asked for it.
    fn is_late(&mut self, frame: &Frame, plain: Option<&Plain>) -> bool {
        let own = self.unnumbered();
        let Some(own) = own.as_ref().filter(|own| own.is_answered_by(frame)) else {
            let is_numbered = own.is_none();
            return self.pending.settle_unnumbered(frame)
                || is_numbered && plain.is_some_and(|plain| self.pending.is_late(frame, plain.lead.ser));
        };
        let is_doubted = self.pending.has_rival(own);
        self.pending.settle_unnumbered(frame);
        if is_doubted {
            self.doubted = self.doubted.saturating_add(1);
        } else if own.is_read && self.doubted.saturating_add(1) >= self.sent {
            // Each request has had a reply in its time: those of the earlier dialogues were lost, and not delayed. Otherwise a device
            // that is read often would never be rid of them. Those of commands are overtaken by the next reading.
            self.pending.forget_unnumbered(frame);
        }
        is_doubted
    }

    /// The request, if its SER is fixed.
    fn unnumbered(&self) -> Option<Unnumbered> {
        let own = self.request.own.filter(|own| own.ser.is_some())?;
        Some(Unnumbered { request: self.frame(), reply: own.reply, is_read: own.is_read })
    }

    fn handle_refusal(&mut self, data: &[u8]) {
        let mut cursor = Cursor::new(data);
        let (first, second, third) = (cursor.byte(), cursor.byte(), cursor.byte());
        let is_whole = matches!(data.len(), 1..=3);
        if !is_whole || second.is_some() && !first.is_some_and(|ser| self.is_ours(ser)) {
            return self.note(LineFault::Undecodable);
        }
        // A meter may refuse the data identifier because it has the other order of bytes.
        let is_read = self.request.control == control::READ;
        if is_read && self.sent == 1 && self.timing.repeats > 0 && !self.request.has_one_order {
            self.phase = Phase::Speak;
            return;
        }
        // A lone byte that is no SER of ours is a status without one.
        let lone = first.filter(|byte| second.is_none() && !self.is_ours(*byte));
        let code = u16::from_le_bytes([second.or(lone).unwrap_or(0), third.unwrap_or(0)]);
        let text = format!("meter refuses to {} with status {code:04X}", control::word(self.request.control));
        self.phase = Phase::Over(Heard::Refused(Refusal { code, text }));
    }

    /// Keeps the most telling fault.
    fn note(&mut self, fault: LineFault) {
        self.worst = self.worst.or_more_telling(fault);
    }

    fn frame(&self) -> Frame {
        let Request { meter_type, address, control, code, order, has_one_order, tail, .. } = &self.request;
        let is_turned = !has_one_order && self.sent.is_multiple_of(2);
        let order = if is_turned { order.other() } else { *order };
        let ser = self.request.fixed_ser().unwrap_or(self.next_ser().wrapping_sub(1));
        let data = [&order.wire(*code), &[ser][..], tail].concat();
        Frame { meter_type: *meter_type, address: *address, control: *control, data }
    }

    fn is_ours(&self, ser: u8) -> bool {
        let is_constant = CONSTANT_SERS.contains(&ser) && (ser != FIRST_SER || self.is_first);
        ser.wrapping_sub(self.request.first_ser) < self.sent || is_constant || self.request.fixed_ser() == Some(ser)
    }

    fn answer_time(&self) -> Duration {
        answer_time(&self.timing, self.frame().encode().len(), &self.scanner)
    }
}

/// How long to wait for the next bytes after a request of `spoken` bytes: 500 ms and 30 characters for the answer to begin, then
/// as long as the longest frame takes.
pub(super) fn answer_time(timing: &Timing, spoken: usize, scanner: &Scanner) -> Duration {
    let characters = if scanner.is_unfinished() { frame::LONGEST } else { spoken };
    timing.characters(characters + ANSWER_CHARACTERS) + ANSWER_FIXED + timing.extra
}
