//! The readout of an EN 61107 meter, in mode A, B or C.
//!
//! ```text
//!   300 bit/s                                                        the speed that the identification names
//!   40 zeros, request --> identification --> option select (mode C) --> data --> Reading
//! ```
//!
//! Behind a gateway whose speed is fixed, a meter of mode C is told to keep it. One of mode B cannot be told.

use std::time::Duration;

use super::message::{self, FIRST_BAUD, Message, Mode, REQUEST, Readout};
use super::reading;
use crate::dialogue::{Answer, LineFault, PortMode, Step, Timing};
use crate::optical::{self, Speed};
use crate::scanner::FrontFault;
use crate::telnet::Parity;

/// The zeros that wake a meter with a battery. They go out in pieces, because a lease has to cover each write.
const WAKE_UP_PIECE: [u8; 5] = [0; 5];
const WAKE_UP_PIECES: u8 = 8;
/// The 1.5 s that the standard allows before a message and between its characters, and the time of what is still being sent.
const ANSWER: Duration = Duration::from_millis(2_500);
/// The pause before the option select. A meter need not listen in the first 200 ms after its identification (IEC 62056-21, 6.4.3.6).
const TURNAROUND: Duration = Duration::from_millis(250);

#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "each running dialogue has only one: a box would save little")]
enum Stage {
    /// So many pieces were sent.
    WakeUp(u8),
    AwaitIdentification,
    /// The pause before this speed is selected.
    Turnaround(u32),
    /// For this speed.
    SelectOption(u32),
    AwaitData,
    Over(Answer),
}

#[derive(Debug, Clone)]
pub(crate) struct Dialogue {
    timing: Timing,
    pub(crate) speed: Speed,
    /// The speed of the data, once the meter has changed to it.
    data_baud: Option<u32>,
    failures: u8,
    fault: LineFault,
    stage: Stage,
    /// The line as it came.
    identification: Vec<u8>,
    /// What a head that echoes sends back.
    last_request: Vec<u8>,
    heard: Vec<u8>,
}

impl Dialogue {
    pub(crate) const fn new(timing: Timing) -> Self {
        Self {
            timing,
            speed: Speed::OfDialect,
            data_baud: None,
            failures: 0,
            fault: LineFault::Silent,
            stage: Stage::WakeUp(0),
            identification: Vec::new(),
            last_request: Vec::new(),
            heard: Vec::new(),
        }
    }

    pub(crate) fn port_mode(&self) -> PortMode {
        let first = match self.speed {
            Speed::Named(baud) => baud,
            Speed::OfDialect | Speed::Fixed => FIRST_BAUD,
        };
        // A receiver looks at one stop bit, so two suit every meter.
        PortMode { baud: self.data_baud.unwrap_or(first), data_bits: 7, parity: Parity::Even, stop_bits: 2 }
    }

    pub(crate) fn poll(&mut self) -> Step {
        match self.stage {
            Stage::WakeUp(WAKE_UP_PIECES) => self.ask(REQUEST.to_vec(), Stage::AwaitIdentification),
            Stage::WakeUp(sent) => {
                self.stage = Stage::WakeUp(sent + 1);
                Step::Send(WAKE_UP_PIECE.to_vec())
            }
            Stage::Turnaround(_) => Step::Await(TURNAROUND),
            Stage::SelectOption(baud) if self.last_request == REQUEST => {
                self.ask(message::option_select(baud), Stage::SelectOption(baud))
            }
            Stage::SelectOption(baud) => {
                self.await_data(Some(baud));
                self.poll()
            }
            Stage::AwaitIdentification | Stage::AwaitData => Step::Await(ANSWER + self.timing.extra),
            Stage::Over(ref answer) => Step::Done(answer.clone()),
        }
    }

    fn ask(&mut self, request: Vec<u8>, next: Stage) -> Step {
        self.stage = next;
        self.heard.clear();
        self.last_request.clone_from(&request);
        Step::Send(request)
    }

    fn await_data(&mut self, baud: Option<u32>) {
        self.data_baud = baud.filter(|_| self.speed != Speed::Fixed);
        self.stage = Stage::AwaitData;
    }

    pub(crate) const fn is_listening(&self) -> bool {
        matches!(self.stage, Stage::AwaitIdentification | Stage::AwaitData)
    }

    pub(crate) fn handle_bytes(&mut self, bytes: &[u8]) {
        if !self.is_listening() && !matches!(self.stage, Stage::Turnaround(_)) {
            return;
        }
        self.heard.extend(bytes.iter().take(message::LONGEST));
        if matches!(self.stage, Stage::AwaitIdentification) {
            self.take_identification();
        }
        // An older MULTICAL does not wait to be told.
        if matches!(self.stage, Stage::Turnaround(_)) && message::has_data(&self.heard) {
            self.await_data(None);
        }
        // Data without a BCC are whole only when no ETX follows.
        let is_checked = |readout: Readout| readout.is_checked;
        let has_data = matches!(self.stage, Stage::AwaitData) && self.readout().is_ok_and(is_checked);
        if has_data || self.heard.len() >= message::LONGEST {
            self.end_attempt();
        }
    }

    fn take_identification(&mut self) {
        let Some((place, identification)) = message::find_identification(&self.heard) else { return };
        self.identification = self.heard.drain(..place.end).skip(place.start).collect();
        match identification.mode() {
            Mode::A => self.await_data(None),
            Mode::B(baud) => self.await_data(Some(baud)),
            Mode::C(_) if self.speed == Speed::Fixed => self.stage = Stage::Turnaround(FIRST_BAUD),
            Mode::C(baud) => self.stage = Stage::Turnaround(baud),
        }
    }

    /// A message has its own marks.
    pub(crate) const fn handle_gap(&mut self) {}

    pub(crate) fn handle_timeout(&mut self) {
        if let Stage::Turnaround(baud) = self.stage {
            self.stage = Stage::SelectOption(baud);
        } else if self.is_listening() {
            self.end_attempt();
        }
    }

    /// The data that were heard, behind the identification that says how they are checked.
    fn readout(&self) -> Result<Readout, FrontFault> {
        let data = message::from_data(self.heard.strip_prefix(self.last_request.as_slice()).unwrap_or(&self.heard));
        match message::parse(&[&self.identification, data].concat())? {
            (Message::Readout(readout), _) => Ok(readout),
            _ => Err(FrontFault::NoFrame),
        }
    }

    fn end_attempt(&mut self) {
        let fault = match self.outcome() {
            Answer::Lost(fault) => fault,
            answer => {
                self.stage = Stage::Over(answer);
                return;
            }
        };
        self.fault = self.fault.or_more_telling(fault);
        self.failures += 1;
        self.data_baud = None;
        let is_over = self.failures > optical::repeats(&self.timing);
        self.stage = if is_over { Stage::Over(Answer::Lost(self.fault)) } else { Stage::WakeUp(0) };
    }

    fn outcome(&self) -> Answer {
        let has_heard = optical::has_more_than_echo(&self.heard, &self.last_request);
        if !matches!(self.stage, Stage::AwaitData) {
            return Answer::Lost(if has_heard { LineFault::Garbled } else { LineFault::Silent });
        }
        match self.readout() {
            Ok(readout) => {
                let decoded = reading::of_stored(&readout.bytes);
                decoded.map_or(Answer::Lost(LineFault::Undecodable), |decoded| Answer::Reading(decoded.reading))
            }
            Err(FrontFault::BadChecksum { .. }) => Answer::Lost(LineFault::BadChecksum),
            _ if has_heard => Answer::Lost(LineFault::Garbled),
            _ => Answer::Lost(LineFault::NoData),
        }
    }
}
