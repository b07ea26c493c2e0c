//! The read of a KMP meter.
//!
//! ```text
//!   counters and serial number --> state and clock --> serial number, only if the meter has no such register --> Reading
//!        | no reply                      | no reply
//!        v                               v
//!   again at the other speed        Reading, incomplete
//! ```

use std::time::Duration;

use super::frame::{self, Frame};
use super::reading;
use super::register::{self, id};
use crate::dialogue::{Answer, LineFault, PortMode, Step, Timing};
use crate::optical::{self, Speed};
use crate::telnet::Parity;

/// The speed of most models, then that of the others, bit/s.
const SPEEDS: [u32; 2] = [1_200, 2_400];
/// Until a reply begins. It is longer than the 1.6 s for which a meter ignores requests after a broken one.
const ANSWER: Duration = Duration::from_secs(2);
/// The most bytes listened to after a request.
const HEARD_MAX: usize = 1_024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Question {
    Counters,
    State,
    SerialNumber,
}

impl Question {
    const fn registers(self) -> &'static [u16] {
        match self {
            Self::Counters => &[
                id::HEAT_ENERGY,
                id::COOLING_ENERGY,
                id::VOLUME,
                id::POWER,
                id::FLOW,
                id::INLET_TEMP,
                id::OUTLET_TEMP,
                id::SERIAL_NUMBER,
            ],
            Self::State => &[id::TEMP_DIFFERENCE, id::HOURS, id::INFO_CODE, id::INFO_BITS, id::DATE, id::TIME],
            Self::SerialNumber => &[],
        }
    }

    fn request(self) -> Frame {
        match self {
            Self::Counters | Self::State => Frame::request(frame::GET_REGISTER, register::request(self.registers())),
            Self::SerialNumber => Frame::request(frame::GET_SERIAL_NUMBER, Vec::new()),
        }
    }

    /// A late reply to the question before has none of its registers.
    fn is_answered_by(self, reply: &Frame) -> bool {
        if self == Self::SerialNumber {
            return reply.serial_number().is_some();
        }
        let is_asked = |register: &register::Register| self.registers().contains(&register.id);
        let fits = |replied: Vec<register::Register>| replied.is_empty() || replied.iter().any(is_asked);
        let is_reply = reply.is_from_meter && reply.address == frame::METER && reply.command == frame::GET_REGISTER;
        is_reply && register::replied(&reply.data).is_some_and(fits)
    }
}

#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "each running dialogue has only one: a box would save little")]
enum Stage {
    Ask,
    Listen,
    Over(Answer),
}

#[derive(Debug, Clone)]
pub(crate) struct Dialogue {
    timing: Timing,
    pub(crate) speed: Speed,
    /// How often the speed was changed.
    speed_changes: usize,
    question: Question,
    /// How often the question was asked in vain.
    failures: u8,
    fault: LineFault,
    stage: Stage,
    heard: Vec<u8>,
    replies: Vec<u8>,
}

impl Dialogue {
    pub(crate) const fn new(timing: Timing) -> Self {
        Self {
            timing,
            speed: Speed::OfDialect,
            speed_changes: 0,
            question: Question::Counters,
            failures: 0,
            fault: LineFault::Silent,
            stage: Stage::Ask,
            heard: Vec::new(),
            replies: Vec::new(),
        }
    }

    pub(crate) fn port_mode(&self) -> PortMode {
        let [usual, other] = SPEEDS;
        let baud = match self.speed {
            Speed::Named(baud) => baud,
            Speed::OfDialect if self.speed_changes % 2 == 1 => other,
            Speed::OfDialect | Speed::Fixed => usual,
        };
        PortMode { baud, data_bits: 8, parity: Parity::None, stop_bits: 2 }
    }

    pub(crate) fn poll(&mut self) -> Step {
        let request = self.question.request().encode();
        match &self.stage {
            Stage::Ask => {
                self.stage = Stage::Listen;
                self.heard.clear();
                Step::Send(request)
            }
            Stage::Listen => Step::Await(self.port_mode().characters(request.len()) + ANSWER + self.timing.extra),
            Stage::Over(answer) => Step::Done(answer.clone()),
        }
    }

    pub(crate) const fn is_listening(&self) -> bool {
        matches!(self.stage, Stage::Listen)
    }

    pub(crate) fn handle_bytes(&mut self, bytes: &[u8]) {
        if !self.is_listening() {
            return;
        }
        self.heard.extend(bytes.iter().take(HEARD_MAX));
        let reply = frame::all(&self.heard).find(|(_, frame)| self.question.is_answered_by(frame));
        match reply {
            Some((place, _)) => {
                self.replies.extend(self.heard.drain(place));
                self.ask_next();
            }
            None if self.heard.len() >= HEARD_MAX => self.handle_timeout(),
            None => {}
        }
    }

    /// A frame has its own start and stop.
    pub(crate) const fn handle_gap(&mut self) {}

    pub(crate) fn handle_timeout(&mut self) {
        if !self.is_listening() {
            return;
        }
        self.fault = self.fault.or_more_telling(self.fault_of_heard());
        self.failures += 1;
        let seeks_speed = self.speed == Speed::OfDialect && self.question == Question::Counters;
        let repeats = optical::repeats(&self.timing) + u8::from(seeks_speed);
        if self.failures <= repeats {
            // What has the shape of a reply came at the right speed.
            self.speed_changes += usize::from(seeks_speed && self.fault != LineFault::BadChecksum);
            self.stage = Stage::Ask;
            return;
        }
        if self.question == Question::State {
            self.replies.extend(self.question.request().encode());
        }
        self.stage = Stage::Over(self.answer());
    }

    fn fault_of_heard(&self) -> LineFault {
        if frame::all(&self.heard).any(|(_, frame)| frame.is_from_meter) {
            LineFault::Undecodable
        } else if frame::has_damaged_reply(&self.heard) {
            LineFault::BadChecksum
        } else if optical::has_more_than_echo(&self.heard, &self.question.request().encode()) {
            LineFault::Garbled
        } else {
            LineFault::Silent
        }
    }

    fn ask_next(&mut self) {
        let answer = self.answer();
        let lacks_identity = matches!(&answer, Answer::Reading(reading) if reading.identity.is_empty());
        self.failures = 0;
        self.stage = Stage::Ask;
        match self.question {
            Question::Counters => self.question = Question::State,
            Question::State if lacks_identity => self.question = Question::SerialNumber,
            Question::State | Question::SerialNumber => self.stage = Stage::Over(answer),
        }
    }

    fn answer(&self) -> Answer {
        reading::of_stored(&self.replies).map_or(Answer::Lost(self.fault), |decoded| Answer::Reading(decoded.reading))
    }
}
