//! The master's dialogue with one M-Bus slave (EN 13757-2 clause 5.7, EN 13757-3 clauses 10 and 11).
//!
//! ```text
//!   primary      Reset (SND_NKE -> E5) ----------------------+--> Read (REQ_UD2 -> RSP_UD, again while 1F) --> Reading
//!   secondary    Select (SND_UD CI 52 to FD -> E5) ----------+--> Command (SND_UD CI 51 -> E5) -------------> Accepted
//!   a model that can be turned to its history is turned, to it or back, before each Read (SND_UD CI 50, 51 .. -> E5)
//!   unanswered: the same frame with the same FCB, Timing::repeats times; then one Reset and one last try
//! ```
//!
//! A slave keeps one frame count bit for each of its addresses, and one for FD. A dialogue puts it to a known state before
//! it asks, by the reset or by the selection, so it needs none from the dialogue before. The last retry of an unanswered reset
//! asks for data instead. A slave that answers only that is read twice, because its first answer may repeat an old one.
//!
//! One's own echo, noise and late frames are stepped over, and a late answer to a repeated frame is never taken for the answer
//! to the next one. Where a later telegram fails, or there are more than [`MOST_TELEGRAMS`], the reading is incomplete.

use std::time::Duration;

use super::asked::Asked;
use super::attribution::{Origin, PendingReplies};
use super::compact::Formats;
use super::frame::{self, Frame, FrameFault, Scanner, ci, control};
use super::kind;
use super::payload::{application_error, sender};
use super::profile::Profile;
use super::readout::Readout;
use super::task::{Goal, Task};
use super::telegram::{Arrival, Telegram};
use super::transaction::{MOST_HEARD, answer_time};
use crate::choice::Choice;
use crate::dialogue::{Answer, LineFault, Reach, Refusal, Step, Timing};
use metering_model::meter::{Action, Quality};

/// How often the reset or selection is sent again to let the stale telegrams of an earlier dialogue go by, at most. More are
/// sent only where they are enough to settle all.
const MOST_BARRIERS: u8 = 3;
/// With the barriers, the most requests beyond the retries: one for each telegram that has to count as stale.
const MOST_CATCH_UPS: u8 = 24;
/// The most unanswered requests for data to a silent slave. Each has to be caught up with when it answers again.
const MOST_PROBES: usize = 2;
/// The most telegrams joined into one answer: some meters announce more for ever.
pub const MOST_TELEGRAMS: usize = 16;

/// One dialogue.
#[derive(Debug, Clone)]
pub struct Dialogue {
    task: Task,
    timing: Timing,
    stage: Stage,
    phase: Phase,
    /// Repeats left for the frame of this stage.
    repeats: u8,
    recovered: bool,
    link: Link,
    barriers: u8,
    /// Whether this request has brought a telegram that counts as stale.
    is_catching_up: bool,
    fcb: bool,
    scanner: Scanner,
    worst: LineFault,
    readout: Readout,
    /// What had been read when the dialogue started over.
    partial: Readout,
    /// How many format frames came.
    told: usize,
    formats: Formats,
    /// How often the frame of this stage was repeated: so many answers more than one may come, late.
    repeated: u8,
    /// Copies of the last telegram that may still come.
    late: u8,
    pub(crate) pending: PendingReplies,
}

/// What is known of the slave's frame count bit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Link {
    /// The reset or the selection sets it.
    Reset,
    /// The reset got no answer, and nothing else has.
    Unheard,
    /// The slave ignores the reset: it may take a request for a repeat.
    Unknown,
    /// Known from a read-out that was thrown away.
    Synchronised,
}

/// What is being asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Reset,
    Select,
    Turn,
    Read,
    Command,
}

/// Whose turn it is.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "each running dialogue has only one: a box would save little")]
enum Phase {
    Speak,
    Listen {
        heard: usize,
    },
    /// Late answers to a repeated frame are let go by before `next` is asked.
    Drain {
        heard: usize,
        next: Stage,
    },
    Over(Answer),
}

impl Dialogue {
    /// A dialogue that asks `action` of `target`, whose answer is read by one of `profiles`.
    pub fn new(target: &Reach, profiles: Choice<Profile>, action: Action) -> Self {
        Self::with(target, profiles, Goal::Perform(action))
    }

    /// A dialogue that asks `target` for its history: the reading's `history` has what it kept; what it measures may be
    /// absent.
    pub fn of_past(target: &Reach, profiles: Choice<Profile>) -> Self {
        Self::with(target, profiles, Goal::History)
    }

    /// A read that rewinds the sequence of telegrams first. A slave that is still selected is reset, too: its selection may
    /// not rewind it.
    pub(crate) fn after_reset(target: &Reach, profiles: Choice<Profile>) -> Self {
        let mut dialogue = Self::with(target, profiles, Goal::ReadAfterReset);
        if dialogue.asked().is_secondary() {
            (dialogue.stage, dialogue.repeats) = (Stage::Reset, 0);
        }
        dialogue
    }

    fn with(target: &Reach, profiles: Choice<Profile>, goal: Goal) -> Self {
        let mut dialogue = Self {
            task: Task { asked: Asked(target.address), goal, profiles },
            timing: target.timing,
            stage: Stage::Reset,
            phase: Phase::Speak,
            repeats: target.timing.repeats,
            recovered: false,
            link: Link::Reset,
            barriers: 0,
            is_catching_up: false,
            fcb: true,
            scanner: Scanner::new(),
            worst: LineFault::Silent,
            readout: Readout::default(),
            partial: Readout::default(),
            told: 0,
            formats: Formats::new(),
            repeated: 0,
            late: 0,
            pending: PendingReplies::default(),
        };
        if dialogue.asked().is_secondary() {
            dialogue.stage = Stage::Select;
        } else if dialogue.task.profile().link_reset == Some(false) {
            (dialogue.stage, dialogue.link) = (dialogue.asking(), Link::Unknown);
        }
        if let Some(why) = dialogue.task.impossible() {
            dialogue.finish(Answer::Refused(Refusal { code: 0, text: why }));
        }
        dialogue
    }

    /// What to do next.
    pub fn poll(&mut self) -> Step {
        match &self.phase {
            Phase::Speak => {
                let bytes = self.request().encode();
                match self.stage {
                    Stage::Read => self.pending.await_data(self.task.asked),
                    _ => self.pending.await_ack(),
                }
                (self.scanner, self.is_catching_up) = (Scanner::new(), false);
                self.phase = Phase::Listen { heard: 0 };
                Step::Send(bytes)
            }
            Phase::Listen { .. } | Phase::Drain { .. } => Step::Await(self.answer_time()),
            Phase::Over(answer) => Step::Done(answer.clone()),
        }
    }

    /// Whether the last question still waits for bytes of its answer.
    pub const fn is_listening(&self) -> bool {
        matches!(self.phase, Phase::Listen { .. })
    }

    /// Bytes came.
    pub fn handle_bytes(&mut self, bytes: &[u8]) {
        if let Phase::Drain { heard, next } = &mut self.phase {
            let next = *next;
            *heard = heard.saturating_add(bytes.len());
            if *heard > MOST_HEARD {
                self.enter(next);
            }
            return;
        }
        for chunk in bytes.chunks(frame::LONGEST) {
            let Phase::Listen { heard } = &mut self.phase else { return };
            *heard = heard.saturating_add(chunk.len());
            let babbling = *heard > MOST_HEARD;
            self.scanner.push(chunk);
            self.handle_frames();
            if babbling && matches!(self.phase, Phase::Listen { .. }) {
                self.note(LineFault::Garbled);
                self.handle_timeout();
            }
        }
    }

    /// The line was quiet for longer than it may be inside a frame: what comes now is not joined with what came.
    pub fn handle_gap(&mut self) {
        if matches!(self.phase, Phase::Listen { .. }) {
            self.scanner.close_gap();
            self.handle_frames();
        }
    }

    /// The time of the last [`Step::Await`] passed.
    pub fn handle_timeout(&mut self) {
        if let Phase::Drain { next, .. } = self.phase {
            return self.enter(next);
        }
        self.scanner.close_gap();
        self.handle_frames();
        if matches!(self.phase, Phase::Listen { .. }) {
            self.try_again();
        }
    }

    fn handle_frames(&mut self) {
        while matches!(self.phase, Phase::Listen { .. }) {
            match self.scanner.next() {
                None => return,
                Some(Ok(frame)) if frame.is_from_master() => {}
                Some(Ok(frame)) => self.handle_frame(&frame),
                Some(Err(FrameFault::BadChecksum)) => self.note(LineFault::BadChecksum),
                Some(Err(FrameFault::Garbage(_))) => self.note(LineFault::Garbled),
            }
        }
    }

    fn handle_frame(&mut self, frame: &Frame) {
        match *frame {
            Frame::Ack => self.handle_ack(),
            Frame::Long { control, address, ci, ref data } if control & control::KIND == control::RSP_UD => {
                let origin = self.pending.settle_data(frame, address, sender(ci, data).as_ref());
                match (origin, self.stage) {
                    (Origin::EarlierDialogue, _) | (Origin::ThisDialogue, Stage::Reset | Stage::Select) => {
                        self.is_catching_up |= self.stage == Stage::Read && self.asked().speaks_as(address);
                        self.note(LineFault::Late);
                    }
                    _ if !self.asked().speaks_as(address) => self.note(LineFault::WrongMeter),
                    (_, Stage::Reset | Stage::Select) => self.note(LineFault::Garbled),
                    (_, Stage::Read | Stage::Command | Stage::Turn) => self.handle_reply(frame, ci, data),
                }
            }
            Frame::Long { address, .. } if !self.asked().speaks_as(address) => self.note(LineFault::WrongMeter),
            Frame::Short { .. } | Frame::Long { .. } => self.note(LineFault::Garbled),
        }
    }

    fn handle_ack(&mut self) {
        self.pending.settle_ack();
        match self.stage {
            Stage::Reset if self.asked().is_secondary() => self.pass(Stage::Select),
            Stage::Reset | Stage::Select if self.needs_barrier() => {
                self.barriers += 1;
                self.pass(self.stage);
            }
            Stage::Reset => self.pass(self.asking()),
            Stage::Select => {
                // What is asked next must not look like a repeat of the selection.
                self.fcb = !self.selects_with_count();
                self.pass(self.asking());
            }
            Stage::Turn => {
                self.fcb = !self.fcb;
                self.heard_without_reset();
                self.pass(Stage::Read);
            }
            Stage::Command => self.finish(Answer::Accepted { valve: None }),
            // The reset was answered after all, or the slave has no data. The telegram is still waited for.
            Stage::Read if self.link == Link::Unheard => {
                self.link = Link::Unknown;
                self.note(LineFault::Late);
            }
            // It may be a late one of an earlier frame. Whether the slave has no data shows after the next reset.
            Stage::Read if self.link == Link::Reset => {}
            Stage::Read => self.note(LineFault::NoData),
        }
    }

    /// Barriers go on for as long as they can still settle every stale request. Catching up by data requests takes a timeout
    /// each, and where the end of the slot cuts that short, it leaves as many stale requests as it has settled.
    fn needs_barrier(&self) -> bool {
        let can_settle_all = |needed: usize| usize::from(self.barriers) + needed <= MOST_CATCH_UPS.into();
        let needed = self.pending.barriers_needed(self.asked());
        needed > 0 && (self.barriers < MOST_BARRIERS || can_settle_all(needed))
    }

    fn heard_without_reset(&mut self) {
        if self.link == Link::Unheard {
            self.link = Link::Unknown;
        }
    }

    fn handle_reply(&mut self, frame: &Frame, ci: u8, data: &[u8]) {
        if let Some(code) = kind::error_code(ci, data) {
            let text = application_error(code).to_owned();
            return self.fail(Answer::Refused(Refusal { code: code.into(), text }));
        }
        if matches!(self.stage, Stage::Command | Stage::Turn) {
            return self.note(LineFault::Garbled);
        }
        self.heard_without_reset();
        match Telegram::take(ci, data, self.readout.telegrams(), &mut self.formats) {
            None if self.link == Link::Unknown => self.read_again(),
            None => self.fail(Answer::Lost(LineFault::Undecodable)),
            Some(Arrival::Format) => self.handle_format(),
            Some(Arrival::Telegram(telegram)) => self.handle_telegram(telegram, frame),
        }
    }

    /// A format frame has no values: the telegrams behind it do.
    fn handle_format(&mut self) {
        self.told += 1;
        if self.told > MOST_TELEGRAMS {
            return self.fail(Answer::Lost(LineFault::Undecodable));
        }
        self.ask_on();
    }

    fn handle_telegram(&mut self, telegram: Telegram, frame: &Frame) {
        if !self.asked().is_sender_of(&telegram) {
            return self.note(LineFault::WrongMeter);
        }
        if self.readout.telegrams().last().is_some_and(|last| last.records() == telegram.records()) {
            return self.handle_same();
        }
        let is_last = !telegram.more_follow();
        self.readout.push(telegram, frame);
        match (is_last, self.link) {
            (true, Link::Unknown) => self.read_again(),
            (false, _) if self.readout.telegrams().len() < MOST_TELEGRAMS => self.ask_on(),
            _ => self.conclude(),
        }
    }

    /// The last telegram once more: late, where its request was repeated; else the meter has no other.
    fn handle_same(&mut self) {
        match self.late.checked_sub(1) {
            Some(late) => self.late = late,
            None => self.conclude(),
        }
    }

    /// Throws the first read-out of a slave that ignores the reset away: the next one is new.
    fn read_again(&mut self) {
        (self.link, self.readout, self.fcb) = (Link::Synchronised, Readout::default(), !self.fcb);
        self.pending.abandon();
        self.pass(Stage::Read);
    }

    fn ask_on(&mut self) {
        self.fcb = !self.fcb;
        self.late = self.repeated;
        self.enter(Stage::Read);
    }

    fn conclude(&mut self) {
        let decoded = std::mem::take(&mut self.readout).decode(&self.task.profiles, self.asked().0.to_string());
        self.finish(decoded.map_or(Answer::Lost(self.worst), |decoded| Answer::Reading(decoded.reading)));
    }

    /// Ends with the telegrams that were sound, if there are any; else with `otherwise`.
    fn fail(&mut self, otherwise: Answer) {
        if self.partial.telegrams().len() > self.readout.telegrams().len() {
            self.readout = std::mem::take(&mut self.partial);
        }
        if self.readout.telegrams().is_empty() { self.finish(otherwise) } else { self.conclude() }
    }

    /// Goes on to `stage`. A second acknowledgement of a repeated frame would look like that of the next one: where
    /// one may come, the line is heard out first.
    fn pass(&mut self, stage: Stage) {
        if self.repeated == 0 && !self.recovered {
            return self.enter(stage);
        }
        self.phase = Phase::Drain { heard: 0, next: stage };
    }

    fn enter(&mut self, stage: Stage) {
        self.stage = stage;
        self.phase = Phase::Speak;
        self.repeated = 0;
        self.repeats = if self.recovered { 0 } else { self.timing.repeats };
    }

    fn try_again(&mut self) {
        let is_asking = matches!(self.stage, Stage::Read | Stage::Command | Stage::Turn);
        let is_secondary = self.asked().is_secondary();
        let is_unheard =
            self.stage == Stage::Reset && self.worst == LineFault::Silent && !self.recovered && self.barriers == 0;
        let may_probe = !is_secondary && self.task.is_read() && self.pending.stale_data(self.asked()) < MOST_PROBES;
        if self.repeats == 1 && is_unheard && may_probe {
            self.enter(self.asking());
            (self.link, self.repeats) = (Link::Unheard, 0);
        } else if self.is_catching_up && self.barriers < MOST_CATCH_UPS {
            (self.barriers, self.repeated, self.phase) =
                (self.barriers + 1, self.repeated.saturating_add(1), Phase::Speak);
        } else if self.repeats > 0 {
            self.repeats -= 1;
            self.repeated = self.repeated.saturating_add(1);
            self.phase = Phase::Speak;
        } else if self.stage == Stage::Turn && self.link != Link::Unheard && self.task.is_turn_optional() {
            self.enter(Stage::Read);
        } else if is_asking && !self.recovered && self.link == Link::Reset {
            self.recover();
        } else if self.stage == Stage::Reset && is_secondary {
            self.enter(Stage::Select);
        } else {
            if self.stage == Stage::Read && self.recovered {
                self.note(LineFault::NoData);
            }
            self.fail(Answer::Lost(self.worst));
        }
    }

    /// Starts over once: the reset puts the frame count bit and the telegrams of the slave back to the first.
    fn recover(&mut self) {
        (self.recovered, self.fcb) = (true, true);
        self.partial = std::mem::take(&mut self.readout);
        self.pending.abandon();
        (self.told, self.late, self.barriers) = (0, 0, 0);
        self.enter(Stage::Reset);
    }

    fn finish(&mut self, answer: Answer) {
        let is_whole = matches!(&answer, Answer::Reading(reading) if !reading.quality.has(Quality::INCOMPLETE));
        let has_caught_up = self.barriers > 0 && self.link == Link::Synchronised && is_whole;
        if has_caught_up || self.barriers == MOST_CATCH_UPS {
            self.pending.forget_if_unacknowledged(self.task.asked);
        }
        self.phase = Phase::Over(answer);
    }

    /// Keeps the most telling fault.
    fn note(&mut self, fault: LineFault) {
        let wild = self.asked().selection().is_some_and(|selection| selection.is_wild());
        let fault = if wild && fault == LineFault::Garbled { LineFault::Collision } else { fault };
        self.worst = self.worst.or_more_telling(fault);
    }

    fn request(&self) -> Frame {
        let address = self.asked().primary();
        let count = if self.fcb { control::FCB } else { 0 };
        let send = |control, ci, data| Frame::Long { control, address, ci, data };
        match self.stage {
            Stage::Reset => Frame::Short { control: control::SND_NKE, address },
            Stage::Read => Frame::Short { control: control::REQ_UD2 | count, address },
            // Some slaves take a selection only with the frame count bit clear; the last repeat is for the others.
            Stage::Select => {
                let count = if self.selects_with_count() { control::FCB } else { 0 };
                send(control::SND_UD | count, ci::SELECT, self.asked().selecting())
            }
            Stage::Turn => {
                let turning = self.task.turning().unwrap_or_default();
                let (ci, data) = turning.split_first().unwrap_or((&ci::RESET, &[]));
                send(control::SND_UD | count, *ci, data.to_vec())
            }
            Stage::Command => send(control::SND_UD | count, ci::SEND, self.task.command().unwrap_or_default()),
        }
    }

    /// Whether the selection of this try has the frame count bit set.
    const fn selects_with_count(&self) -> bool {
        self.repeated > 1 && self.repeats == 0
    }

    fn asking(&self) -> Stage {
        match (self.task.is_read(), self.task.turning()) {
            (true, Some(_)) => Stage::Turn,
            (true, None) => Stage::Read,
            (false, _) => Stage::Command,
        }
    }

    fn answer_time(&self) -> Duration {
        answer_time(&self.timing, self.request().encode().len(), &self.scanner)
    }

    const fn asked(&self) -> Asked {
        self.task.asked
    }
}
