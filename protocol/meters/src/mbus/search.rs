//! Finding the meters of a line by secondary address (EN 13757-3 clause 11.5): depth-first over the digits.
//!
//! ```text
//!   FFFFFFFF --E5--> read --sound--> select the address that was read --same answer--> found
//!      |                \--collision, or nobody by that address--> 0FFFFFFF 1FFFFFFF .. 9FFFFFFF
//!      silence: nobody                                            (A .. E as well, where 0 .. 9 brought nobody)
//! ```
//!
//! Two answers may overlay each other into a sound frame: that is noticed by asking for its sender alone. Meters of one
//! identification are told apart by the rest of their address, or by their fabrication number. A search that needs more than the
//! given number of probes ends, and says that it is not complete.

use std::time::Duration;

use super::answer_pauses::AnswerPauses;
use super::frame::{self, Frame, ci, control};
use super::header::Header;
use super::narrowing::{Field, Level, Mask};
use super::payload::{self, Payload};
use super::selection::{Selection, digits_match};
use super::transaction::{Heard, Transaction, Turn};
use crate::bytes::bcd_encode;
use crate::dialogue::{LineFault, Timing};
use crate::probe::Pace;

/// What a search brought.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Found {
    /// The meters, in the order they were found, with the fabrication number where it took one to tell them apart; F
    /// for each of its digits that was neither needed nor said.
    pub meters: Vec<(Header, Option<u32>)>,
    /// Selections behind which someone is who cannot be read alone.
    pub unresolved: Vec<Selection>,
    /// Selections sent.
    pub probes: u32,
    /// Whether every branch was looked into.
    pub is_complete: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Asking {
    /// Whether anybody is there.
    Probe(Mask),
    /// Who it is.
    Read(Mask),
    /// Whether that one is there, asked alone.
    Confirm(Mask, Header),
    /// Whether that one says the same again.
    Reread(Mask, Header),
}

/// Whether a probe was answered by a meter: noise has the look of several acknowledgements at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Doubt {
    /// By an acknowledgement.
    None,
    /// By noise; where nobody is to be read then, the probe is made again.
    Once,
    /// By noise, again.
    Twice,
}

impl Doubt {
    const fn after(self, heard: &Heard) -> Self {
        match (heard, self) {
            (Heard::Ack, _) => Self::None,
            (_, Self::None) => Self::Once,
            (_, Self::Once | Self::Twice) => Self::Twice,
        }
    }
}

/// A search in progress.
#[derive(Debug, Clone)]
pub struct Search {
    within: Selection,
    timing: Timing,
    most_probes: u32,
    levels: Vec<Level>,
    asking: Asking,
    current: Transaction,
    found: Found,
    /// Meters of one identification that were found by their fabrication numbers, while others may be left.
    twins: Vec<(Header, u32)>,
    /// The last whole identification that was asked for a second time.
    asked_again: Option<u32>,
    pace: Pace,
    quiet: AnswerPauses,
    doubt: Doubt,
    is_patient: bool,
    tries_hex: bool,
    is_over: bool,
}

impl Search {
    /// A search among the meters `within` matches, of at most `most_probes` selections.
    pub fn new(within: Selection, timing: Timing, most_probes: u32) -> Self {
        let mask = Mask { selection: within, fabrication: None };
        let current = Transaction::new(select(mask), timing);
        let found = Found { probes: 1, is_complete: true, ..Found::default() };
        let (pace, quiet, asking) = (Pace::default(), AnswerPauses::default(), Asking::Probe(mask));
        Self {
            within,
            timing,
            most_probes,
            levels: Vec::new(),
            asking,
            current,
            found,
            twins: Vec::new(),
            asked_again: None,
            pace,
            quiet,
            doubt: Doubt::None,
            is_patient: false,
            tries_hex: false,
            is_over: false,
        }
    }

    /// The same, trying the digits A to E everywhere: finds identifications with hex digits beside decimal ones, for
    /// half as many probes more.
    #[must_use]
    pub fn with_hex_digits(self) -> Self {
        Self { tries_hex: true, ..self }
    }

    /// What to do next.
    pub fn poll(&mut self) -> Turn<Found> {
        while !self.is_over {
            match self.current.poll() {
                Turn::Send(bytes) => {
                    self.quiet.asked();
                    return Turn::Send(bytes);
                }
                Turn::Await(time) => return Turn::Await(time),
                Turn::Done(heard) => self.handle(&heard),
            }
        }
        Turn::Done(self.found.clone())
    }

    /// Bytes came, `waited` after the last ones were sent or came.
    pub fn handle_bytes(&mut self, bytes: &[u8], waited: Duration) {
        self.pace.heard(waited);
        self.quiet.heard(waited);
        self.current.handle_bytes(bytes);
    }

    /// The time of the last [`Turn::Await`] passed.
    pub fn handle_timeout(&mut self) {
        self.current.handle_timeout();
    }

    /// What has been found so far.
    pub const fn found(&self) -> &Found {
        &self.found
    }

    /// How much of the addresses has been looked at, in thousandths.
    pub fn done_permille(&self) -> u32 {
        if self.is_over {
            return 1_000;
        }
        let mut width = 1_000;
        let done = self.levels.iter().filter(|level| level.field == Field::Id).map(|level| {
            width /= 10;
            width * u32::from(level.tried.clamp(1, 10) - 1)
        });
        done.sum()
    }

    fn handle(&mut self, heard: &Heard) {
        if matches!(heard, Heard::Reply { .. }) {
            self.quiet.was_whole();
        }
        match (self.asking, heard) {
            (Asking::Probe(_), Heard::Lost(LineFault::Silent)) => self.advance(),
            (Asking::Probe(mask), heard) => {
                self.doubt = self.doubt.after(heard);
                self.ask(Asking::Read(mask));
            }
            (Asking::Read(mask), Heard::Lost(LineFault::Silent)) if self.doubt == Doubt::Once => {
                self.probe(mask);
                self.doubt = Doubt::Once;
            }
            (Asking::Read(_), Heard::Lost(LineFault::Silent)) if self.doubt == Doubt::None && self.goes_back() => {
                self.advance();
            }
            (Asking::Read(mask), heard) => match self.sender(heard) {
                Some(header) => self.ask(Asking::Confirm(mask, header)),
                None => self.descend(mask, may_be_several(heard)),
            },
            (Asking::Confirm(mask, header), Heard::Ack) => self.ask(Asking::Reread(mask, header)),
            (Asking::Reread(mask, header), heard) if self.sender(heard).is_some_and(|again| is_same(again, header)) => {
                self.keep(header, mask.fabrication.map(|mask| narrowed(mask, heard)));
                self.advance();
            }
            (Asking::Confirm(mask, _) | Asking::Reread(mask, _), _) => self.descend(mask, true),
        }
    }

    /// Who sent a sound answer, if it is one the search looks for.
    fn sender(&self, heard: &Heard) -> Option<Header> {
        let Heard::Reply { ci, data } = heard else { return None };
        payload::sender(*ci, data).filter(|header| self.within.matches(header))
    }

    fn keep(&mut self, header: Header, fabrication: Option<u32>) {
        if let Some(level) = self.levels.last_mut() {
            level.heard += 1;
        }
        match fabrication {
            None => self.tell(header, None),
            Some(number) if self.twins.iter().any(|(twin, own)| is_same(*twin, header) && *own == number) => {}
            Some(number) => self.twins.push((header, number)),
        }
    }

    fn tell(&mut self, header: Header, fabrication: Option<u32>) {
        if !self.found.meters.iter().any(|(known, number)| is_same(*known, header) && *number == fabrication) {
            self.found.meters.push((header, fabrication));
        }
    }

    /// Who is behind `mask` could not be read: it is split by its next digit, or else by its next field.
    fn descend(&mut self, mask: Mask, may_be_several: bool) {
        let field = self.levels.last().map_or(Field::Id, |level| level.field);
        if let Some(level) = self.levels.last_mut() {
            level.heard += 2;
        }
        if let Some(ignored) = self.levels.pop_if(|level| level.asked_nobody()) {
            self.go_behind(field, ignored.mask);
        } else if let Some(level) = Level::of_digit(mask) {
            self.levels.push(level);
        } else if field == Field::Id && self.asked_again.replace(mask.selection.id) != Some(mask.selection.id) {
            // The other fields take hundreds of probes: noise, or one meter that pauses, is ruled out first.
            self.is_patient |= self.is_impatient();
            return self.probe(mask);
        } else if field == Field::Id && !may_be_several {
            self.found.unresolved.push(mask.selection);
        } else {
            self.go_behind(field, mask);
        }
        self.advance();
    }

    /// `field` does not tell apart who is behind `mask`: the next one is tried, if there is one.
    fn go_behind(&mut self, field: Field, mask: Mask) {
        self.levels.retain(|level| level.field != Field::Fabrication);
        self.twins.clear();
        match Level::behind(field, mask.selection) {
            Some(level) => self.levels.push(level),
            None => self.found.unresolved.push(mask.selection),
        }
    }

    /// Goes on to the next value of the deepest level that has one.
    fn advance(&mut self) {
        while let Some(mut level) = self.levels.pop() {
            if let Some(mask) = level.next(self.tries_hex, &self.found.meters) {
                self.levels.push(level);
                return self.probe(mask);
            }
            match (level.field, level.heard) {
                // Someone was heard here who is behind no digit. That may be a meter that pauses longer than those before it:
                // from now on nobody's pause is taken for an end.
                (Field::Id, 0) if self.is_impatient() => {
                    self.is_patient = true;
                    return self.probe(level.mask);
                }
                // Of several, one is behind no value that was tried.
                (Field::Id, 0) | (Field::Medium | Field::Version | Field::Manufacturer, 1) => {
                    self.found.unresolved.push(level.mask.selection);
                }
                (field, 0) => self.go_behind(field, level.mask),
                _ if level.begins_fabrication() => self.tell_twins(level.mask),
                _ => {}
            }
        }
        self.is_over = true;
    }

    /// All fabrication numbers behind `mask` were tried. A meter keeps its number only if another has the same address.
    fn tell_twins(&mut self, mask: Mask) {
        let twins = std::mem::take(&mut self.twins);
        if twins.len() < 2 {
            return self.go_behind(Field::Fabrication, mask);
        }
        for (header, number) in &twins {
            let is_shared = twins.iter().filter(|(twin, _)| is_same(*twin, *header)).count() > 1;
            self.tell(*header, is_shared.then_some(*number));
        }
    }

    /// An acknowledgement with nobody behind it was late, and meant for the probe before: both are made again, once on
    /// every level.
    fn goes_back(&mut self) -> bool {
        let Some(level) = self.levels.last_mut().filter(|level| !level.went_back) else { return false };
        level.went_back = true;
        level.tried = level.tried.saturating_sub(2);
        true
    }

    /// Whether a pause is taken for the end of an answer.
    fn is_impatient(&self) -> bool {
        !self.is_patient && self.quiet.end(self.timing).is_some()
    }

    fn probe(&mut self, mask: Mask) {
        if self.found.probes >= self.most_probes {
            (self.is_over, self.found.is_complete) = (true, false);
            return;
        }
        self.doubt = Doubt::None;
        self.ask(Asking::Probe(mask));
    }

    fn ask(&mut self, asking: Asking) {
        let frame = match asking {
            Asking::Probe(mask) => select(mask),
            Asking::Confirm(mask, header) => {
                let Header { id, manufacturer, version, medium, .. } = header;
                select(Mask { selection: Selection { id, manufacturer, version, medium }, ..mask })
            }
            Asking::Read(_) | Asking::Reread(..) => {
                Frame::Short { control: control::REQ_UD2 | control::FCB, address: frame::SELECTED }
            }
        };
        self.found.probes += u32::from(matches!(asking, Asking::Probe(_) | Asking::Confirm(..)));
        self.asking = asking;
        // The standard's own answer time is never cut.
        let timing = Timing { extra: self.pace.cut(self.timing.extra), ..self.timing };
        self.current = Transaction::new(frame, timing).with_quiet(self.quiet.end(timing).filter(|_| !self.is_patient));
    }
}

/// The fabrication number that fits `mask` and is said in an answer; else `mask`.
fn narrowed(mask: u32, heard: &Heard) -> u32 {
    let Heard::Reply { ci, data } = heard else { return mask };
    let said = Payload::parse(*ci, data).ok().and_then(|payload| payload.fabrication());
    let digits = said.and_then(|said| bcd_encode(u64::try_from(said).ok()?, 4)).and_then(|said| said.try_into().ok());
    digits.map(u32::from_le_bytes).filter(|said| digits_match(mask, *said)).unwrap_or(mask)
}

/// The access number and the status may change from one answer to the next.
fn is_same(one: Header, other: Header) -> bool {
    one.address() == other.address()
}

/// Silence, and a sound answer without a sender, are no collision.
fn may_be_several(heard: &Heard) -> bool {
    match heard {
        Heard::Lost(LineFault::Silent) => false,
        Heard::Reply { ci, data } => payload::sender(*ci, data).is_some(),
        _ => true,
    }
}

fn select(Mask { selection, fabrication }: Mask) -> Frame {
    let data = fabrication.map_or_else(|| selection.encode().to_vec(), |number| selection.encode_enhanced(number));
    Frame::Long { control: control::SND_UD, address: frame::SELECTED, ci: ci::SELECT, data }
}
