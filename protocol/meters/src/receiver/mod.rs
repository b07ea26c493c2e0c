//! Wireless M-Bus receivers on a serial port or a TCP connection.
//!
//! ```text
//!   port opens --> start --> bytes to write
//!   bytes read --> receive --> Send: write these | Heard: a telegram | Refused
//! ```
//!
//! A stick is set to modes C1 and T1 until it loses power, a CUL without mode C to T1 alone. Its flash is never written.

mod amber;
mod cul;
mod delimited;
mod im871a;
mod iu891a;
mod model;
mod prefixed;
mod text;
mod x25;

pub use model::Model;

use crate::heard::{Heard, Paths, Reception, Refusal, Source, Time};
use crate::wmbus::Framing;

/// What follows from the bytes of a receiver.
#[derive(Debug, Clone, PartialEq)]
pub enum Event {
    /// These bytes are to be written to it.
    Send(Vec<u8>),
    /// It has heard a message.
    Heard(Heard),
    /// What it has sent is not taken, or it cannot be set up.
    Refused(Refusal),
}

/// An event, and the line of text that it follows from.
#[derive(Debug, Clone, PartialEq)]
pub struct QuotedEvent {
    /// The event.
    pub event: Event,
    /// Empty except for [`Model::Text`].
    pub line: String,
}

/// The dialogue with one receiver. The events do not depend on how its bytes are cut into pieces.
#[derive(Debug)]
pub struct Receiver {
    driver: Box<dyn Driver>,
    is_ready: bool,
    shortcoming: Option<&'static str>,
}

/// What one model speaks.
trait Driver: std::fmt::Debug + Send + Sync {
    fn start(&mut self) -> Vec<u8>;
    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome);
}

/// What a driver makes of some bytes.
#[derive(Debug, Default)]
struct Outcome {
    events: Vec<QuotedEvent>,
    is_ready: bool,
    shortcoming: Option<&'static str>,
}

impl Receiver {
    /// Of a port that has just been opened.
    pub fn new(model: Model) -> Self {
        Self::with_paths(model, Paths::default())
    }

    /// The same for lines of text that may have JSON of no known form.
    pub fn with_paths(model: Model, paths: Paths) -> Self {
        let driver: Box<dyn Driver> = match model {
            Model::Im871a => Box::<im871a::Im871a>::default(),
            Model::Iu891a => Box::<iu891a::Iu891a>::default(),
            Model::Amber => Box::<amber::Amber>::default(),
            Model::Cul => Box::<cul::Cul>::default(),
            Model::Text => Box::new(text::Text::new(paths)),
        };
        Self { driver, is_ready: model == Model::Text, shortcoming: None }
    }

    /// The bytes that wake it and set it up; none for [`Model::Text`]. It is not ready until it answers them, so they also
    /// probe whether it is alive.
    pub fn start(&mut self) -> Vec<u8> {
        let request = self.driver.start();
        self.is_ready = request.is_empty();
        self.shortcoming = None;
        request
    }

    /// Takes the next bytes that were read.
    pub fn receive(&mut self, bytes: &[u8]) -> Vec<Event> {
        self.receive_quoted(bytes).into_iter().map(|quoted| quoted.event).collect()
    }

    /// The same, with the lines of text.
    pub fn receive_quoted(&mut self, bytes: &[u8]) -> Vec<QuotedEvent> {
        let mut outcome = Outcome { shortcoming: self.shortcoming, ..Outcome::default() };
        self.driver.receive(bytes, &mut outcome);
        self.is_ready |= outcome.is_ready;
        self.shortcoming = outcome.shortcoming;
        outcome.events
    }

    /// Whether it has confirmed its set-up, or has sent a telegram, since the last start.
    pub const fn is_ready(&self) -> bool {
        self.is_ready
    }

    /// What it has refused of its set-up since the last start, and the remedy. It may be ready all the same.
    pub fn shortcoming(&self) -> Option<Refusal> {
        self.shortcoming.map(Refusal::Setup)
    }
}

impl Outcome {
    fn send(&mut self, bytes: Vec<u8>) {
        self.events.push(QuotedEvent { event: Event::Send(bytes), line: String::new() });
    }

    fn refuse(&mut self, refusal: Refusal) {
        self.hear(Err(refusal));
    }

    fn refuse_setup(&mut self, text: &'static str) {
        self.shortcoming = Some(text);
        self.refuse(Refusal::Setup(text));
    }

    fn hear(&mut self, heard: Result<Heard, Refusal>) {
        self.hear_line("", heard);
    }

    fn hear_line(&mut self, line: &str, heard: Result<Heard, Refusal>) {
        self.is_ready |= heard.is_ok();
        self.events.push(QuotedEvent { event: heard.map_or_else(Event::Refused, Event::Heard), line: line.to_owned() });
    }

    /// A telegram from its length byte on, whose CRCs the stick has checked and removed.
    fn telegram(&mut self, source: Source, bytes: Vec<u8>, rssi_dbm: Option<f64>) {
        let by = Reception { rssi_dbm, ..Reception::default() };
        self.hear(Heard::wmbus(source, bytes, Framing::Stripped, Time::Unknown, by));
    }

    /// The stick's answer to the command that sets its mode.
    fn mode_set(&mut self, is_done: bool) {
        if is_done {
            self.is_ready = true;
            self.shortcoming = None;
        } else {
            self.refuse_setup("refuses modes C1 and T1: update its firmware");
        }
    }
}

/// A telegram from its C field on, behind its length byte.
fn with_length(data: &[u8]) -> Vec<u8> {
    [&[data.len() as u8], data].concat()
}
