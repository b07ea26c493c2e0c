//! Which readings did hearth accept?
//!
//! The rule in words. Hearth makes a reading durable before it speaks again on the line. So a reading is
//! *accepted* when the connection (on a terminal: every process that held it) that asked for it asked for anything else
//! on that line afterwards, or was still there when the field ended, at least [`SETTLED`] after the answer. Otherwise
//! the speaker went, or was cut off, with this answer the last thing it got: *in flight*, and both outcomes are fine.
//! A telegram sent again because the master asked for it again is the same reading. It is accepted if any of its sendings
//! was; but a speaker that at once asks for it again has not accepted what it got before, even if no answer follows. A reading that came *late*,
//! after the line's answer time, is nobody's debt. One whose every sending was damaged (a wrong checksum, garbled, cut short, another meter's bytes in it) or disturbed (a heartbeat or a pause inside),
//! or reached nobody, is *spoiled*: a row that holds a damaged one is wrong, one that holds a disturbed one is not.
//! Telegrams that announce more are no readings: the last one carries the values of all. Only a row that is flagged
//! incomplete may hold the values of such a *part*.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use super::facts::Facts;
use crate::clock::{Stamp, micros};
use crate::ledger::{Answer, AnswerKind, Event, Request, Values};

/// A speaker that had an answer for so long when the field ended has accepted it.
pub const SETTLED: Duration = Duration::from_secs(2);

/// What became of a reading, as far as the line can tell. Ordered: the best sending counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fate {
    /// Nobody got it soundly.
    Spoiled,
    /// It came after the answer time.
    Late,
    /// The last thing a speaker got.
    InFlight,
    /// The speaker went on.
    Accepted,
}

/// One reading a meter gave, however often it was sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Given {
    /// The meter.
    pub meter: String,
    /// Its values.
    pub values: Values,
    /// When it was asked for, Unix ms, in order.
    pub asked_ms: Vec<i64>,
    /// When it was sent, Unix ms, in order.
    pub sent_ms: Vec<i64>,
    /// What became of it.
    pub fate: Fate,
    /// The same, of the sendings before those that the present speaker asked for one after the other.
    earlier: Fate,
    /// Whether some sending was sound: else a row cannot rightly hold it.
    pub sound: bool,
    /// The last request that asked for it.
    pub request: u64,
    /// Whether it announced another telegram.
    pub is_part: bool,
}

/// All answers of a `kind` in the ledger.
pub fn collect(events: &[Event], facts: &Facts, kind: AnswerKind) -> Vec<Given> {
    let talk = Talk::of(events);
    let mut all: Vec<Given> = Vec::new();
    let mut known: HashMap<(String, Values), usize> = HashMap::new();
    for answer in events.iter().filter_map(|event| of_kind(event, kind)) {
        let Some(values) = answer.values.clone() else { continue };
        let (fate, asked) = (talk.fate(answer, facts), talk.asked_ms(answer));
        let place = *known.entry((answer.meter.clone(), values)).or_insert(all.len());
        match all.get_mut(place) {
            Some(given) => {
                let is_asked_again = talk.before.get(&answer.request) == Some(&given.request);
                given.add(answer, asked, fate, is_asked_again);
            }
            None => all.push(Given::new(answer, asked, fate)),
        }
    }
    all
}

fn of_kind(event: &Event, kind: AnswerKind) -> Option<&Answer> {
    match event {
        Event::Answer(answer) if answer.kind == kind => Some(answer),
        _ => None,
    }
}

impl Given {
    fn new(answer: &Answer, asked: i64, fate: Fate) -> Self {
        Self {
            meter: answer.meter.clone(),
            values: answer.values.clone().unwrap_or_default(),
            asked_ms: vec![asked],
            sent_ms: vec![answer.at.wall / 1000],
            fate,
            earlier: Fate::Spoiled,
            sound: !answer.damaged,
            request: answer.request,
            is_part: answer.kind == AnswerKind::Part,
        }
    }

    fn add(&mut self, answer: &Answer, asked: i64, fate: Fate, is_asked_again: bool) {
        self.asked_ms.push(asked);
        self.sent_ms.push(answer.at.wall / 1000);
        if !is_asked_again {
            self.earlier = self.fate;
        }
        let before = if is_asked_again && fate == Fate::InFlight { self.earlier } else { self.fate };
        self.fate = before.max(fate);
        self.sound |= !answer.damaged;
        self.request = answer.request;
    }
}

fn is_retry(request: &Request, before: &Request) -> bool {
    (&request.hex, &request.meter) == (&before.hex, &before.meter)
        && request.first.mono - before.first.mono < micros(SETTLED)
}

/// Who asked when.
struct Talk<'a> {
    requests: HashMap<u64, &'a Request>,
    /// The last request through each connection, other than retries that got no answer.
    last: HashMap<u64, Stamp>,
    /// For each request the one before it through the same connection.
    before: HashMap<u64, u64>,
}

impl<'a> Talk<'a> {
    fn of(events: &'a [Event]) -> Self {
        let mut talk = Self { requests: HashMap::new(), last: HashMap::new(), before: HashMap::new() };
        let answered: HashSet<u64> = events
            .iter()
            .filter_map(|event| if let Event::Answer(answer) = event { Some(answer.request) } else { None })
            .collect();
        let mut newest = HashMap::new();
        for event in events {
            if let Event::Request(request) = event {
                talk.requests.insert(request.id, request);
                for connection in request.speaker.connections() {
                    let before = newest.insert(connection, request);
                    talk.before.extend(before.map(|before| (request.id, before.id)));
                    if answered.contains(&request.id) || !before.is_some_and(|before| is_retry(request, before)) {
                        let last = talk.last.entry(connection).or_insert(request.first);
                        *last = (*last).max(request.first);
                    }
                }
            }
        }
        talk
    }

    /// When the question began, Unix ms; of an answer to nothing, when it was sent.
    fn asked_ms(&self, answer: &Answer) -> i64 {
        self.requests.get(&answer.request).map_or(answer.at.wall, |request| request.first.wall) / 1000
    }

    fn fate(&self, answer: &Answer, facts: &Facts) -> Fate {
        let connections = self.requests.get(&answer.request).map(|request| request.speaker.connections());
        let connections = connections.unwrap_or_default();
        let went_on = |connection: &u64| self.went_on(*connection, answer.at, facts);
        match () {
            () if answer.damaged || answer.disturbed || answer.undelivered => Fate::Spoiled,
            () if answer.late => Fate::Late,
            () if !connections.is_empty() && connections.iter().all(went_on) => Fate::Accepted,
            () => Fate::InFlight,
        }
    }

    fn went_on(&self, connection: u64, after: Stamp, facts: &Facts) -> bool {
        let spoke_again = self.last.get(&connection).is_some_and(|last| last.mono > after.mono);
        let stayed = !facts.closed.contains_key(&connection);
        spoke_again || stayed && facts.end.mono - after.mono >= micros(SETTLED)
    }
}
