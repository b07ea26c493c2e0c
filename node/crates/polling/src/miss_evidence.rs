//! What was heard instead of an answer. It is stored with the missed slot, so that people can see what went wrong.
//!
//! ```text
//!   LastAnswer (one dialogue) --> HeardInstead --> MissEvidence (each meter, until its slot ends) --> missed slot
//! ```

use std::collections::BTreeMap;
use std::iter;

use meter_protocols::exchange::LineFault;
use meter_protocols::{MissReason, cjt188, mbus};
use metering_model::meter::{Address, Dialect, MeterId, Reading};
use plant_state::UnixMillis;

use super::schedule::{DueRead, MissedSlot};

/// The most bytes kept of one answer: more than the longest frame of any dialect, and what the table of missed slots
/// holds.
pub(super) const MAX_EVIDENCE: usize = intake::reading::EVIDENCE_MAX;

/// The acknowledgement of M-Bus (EN 13757-2), one byte that no other dialect uses alone.
const ACKNOWLEDGEMENT: [u8; 1] = [0xE5];

/// The bytes heard to the last question that was answered. An acknowledgement says nothing of what was wrong before it,
/// so the answer before is kept instead.
#[derive(Debug, Default)]
pub(super) struct LastAnswer {
    bytes: Vec<u8>,
    before: Vec<u8>,
    /// Whether a question was asked since bytes came.
    is_new_question: bool,
}

impl LastAnswer {
    pub(super) const fn question_asked(&mut self) {
        self.is_new_question = true;
    }

    pub(super) fn add(&mut self, bytes: &[u8]) {
        if std::mem::take(&mut self.is_new_question) {
            let before = std::mem::take(&mut self.bytes);
            if !before.is_empty() && before != ACKNOWLEDGEMENT {
                self.before = before;
            }
        }
        let room = MAX_EVIDENCE.saturating_sub(self.bytes.len());
        self.bytes.extend(bytes.iter().take(room));
    }

    /// The answer so far, without its last `count` bytes.
    pub(super) fn before_last(&self, count: usize) -> &[u8] {
        self.bytes.get(..self.bytes.len().saturating_sub(count)).unwrap_or_default()
    }

    pub(super) fn into_bytes(self) -> Vec<u8> {
        if self.bytes == ACKNOWLEDGEMENT && !self.before.is_empty() { self.before } else { self.bytes }
    }
}

/// What was heard instead of the answer to one read.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct HeardInstead {
    /// The bytes as they came.
    pub(super) raw: Vec<u8>,
    /// Which meter answered instead; empty where none named itself.
    pub(super) identity: String,
    /// What was wrong with it, for people.
    pub(super) detail: String,
}

impl HeardInstead {
    /// The evidence of an exchange that ended with `fault` after `raw` was heard.
    pub(super) fn new(fault: LineFault, dialect: Dialect, raw: Vec<u8>) -> Self {
        let sender = if fault == LineFault::WrongMeter { sender(dialect, &raw) } else { None };
        Self::of_other_meter(raw, sender.unwrap_or_default())
    }

    /// `identity` is empty where nobody knows who sent `raw`.
    pub(super) fn of_other_meter(mut raw: Vec<u8>, identity: String) -> Self {
        raw.truncate(MAX_EVIDENCE);
        let detail = if identity.is_empty() { String::new() } else { format!("{identity} answered") };
        Self { raw, identity, detail }
    }

    /// The telegrams of a reading that lacks its main register, with what they have.
    pub(super) fn without_main_register(reading: Reading) -> Self {
        let Reading { mut raw, profile, measurements, quality, .. } = reading;
        raw.truncate(MAX_EVIDENCE);
        let found: Vec<_> = measurements.iter().map(|measurement| measurement.quantity.name()).collect();
        let found = if found.is_empty() { "no value".to_owned() } else { format!("only {}", found.join(", ")) };
        let flags = Some(quality.words().join(", ")).filter(|flags| !flags.is_empty());
        let flags = flags.map(|flags| format!(" ({flags})")).unwrap_or_default();
        Self { raw, identity: String::new(), detail: format!("profile {profile} finds {found}{flags}") }
    }
}

/// Which meter sent the first sound frame among these bytes, where the frame says so.
fn sender(dialect: Dialect, bytes: &[u8]) -> Option<String> {
    match dialect {
        Dialect::Mbus => {
            let mut scanner = mbus::frame::Scanner::new();
            scanner.push(bytes);
            iter::from_fn(|| scanner.next()).flatten().find_map(|frame| match frame {
                mbus::frame::Frame::Long { ci, data, .. } => mbus::payload::Payload::parse(ci, &data).ok()?.identity(),
                mbus::frame::Frame::Ack | mbus::frame::Frame::Short { .. } => None,
            })
        }
        Dialect::Cjt188 => {
            let mut scanner = cjt188::frame::Scanner::new();
            scanner.push(bytes);
            let frame = iter::from_fn(|| scanner.next()).flatten().find(cjt188::frame::Frame::is_from_meter)?;
            Some(Address::Cjt188(frame.address).to_string())
        }
        Dialect::Modbus | Dialect::Lorawan | Dialect::Kmp | Dialect::En61107 => None,
    }
}

/// The evidence of a line's open slots, at most one piece for each meter.
#[derive(Debug, Default)]
pub(super) struct MissEvidence(BTreeMap<MeterId, (UnixMillis, LineFault, HeardInstead)>);

impl MissEvidence {
    /// A read of the slot ended with `fault`: what was heard replaces what was heard before.
    pub(super) fn put(&mut self, due: DueRead, fault: LineFault, evidence: HeardInstead) {
        self.0.insert(due.meter, (due.slot, fault, evidence));
    }

    /// The meter was read.
    pub(super) fn clear(&mut self, meter: MeterId) {
        self.0.remove(&meter);
    }

    /// Takes the evidence of a slot that ended; nothing if what is kept is of another slot or another fault.
    pub(super) fn take(&mut self, miss: &MissedSlot) -> HeardInstead {
        match self.0.remove(&miss.meter) {
            Some((slot, fault, evidence)) if slot == miss.slot && MissReason::Line(fault) == miss.reason => evidence,
            _ => HeardInstead::default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn last_of(answers: &[&[u8]]) -> Vec<u8> {
        let mut last = LastAnswer::default();
        for answer in answers {
            last.question_asked();
            answer.iter().for_each(|byte| last.add(&[*byte]));
        }
        last.into_bytes()
    }

    #[test]
    fn what_was_heard_to_the_last_question_that_was_answered_is_kept() {
        assert_eq!(last_of(&[b"\x01\x02", b"\x03", b""]), [3]);
    }

    #[test]
    fn an_acknowledgement_does_not_replace_what_was_heard_before_it() {
        assert_eq!(last_of(&[b"\x01\x02", b"\xE5"]), [1, 2]);
        assert_eq!(last_of(&[b"\xE5"]), [0xE5]);
    }

    #[test]
    fn of_endless_noise_no_more_is_kept_than_there_is_room_for() {
        assert_eq!(last_of(&[&[0x55; 10_000]]).len(), MAX_EVIDENCE);
    }

    fn due(slot: u64) -> DueRead {
        DueRead { meter: MeterId(7), slot: UnixMillis(slot), until: UnixMillis(slot + 900_000), attempt: 1 }
    }

    fn miss(slot: u64, reason: MissReason) -> MissedSlot {
        MissedSlot { meter: MeterId(7), slot: UnixMillis(slot), reason, detail: String::new(), attempts: 1 }
    }

    fn heard() -> HeardInstead {
        HeardInstead { raw: vec![1], ..HeardInstead::default() }
    }

    #[test]
    fn evidence_goes_to_its_slot_and_reason_once() {
        let mut evidence = MissEvidence::default();
        evidence.put(due(900), LineFault::BadChecksum, heard());
        assert_eq!(
            evidence.take(&miss(900, MissReason::Line(meter_protocols::dialogue::LineFault::BadChecksum))),
            heard()
        );
        assert_eq!(
            evidence.take(&miss(900, MissReason::Line(meter_protocols::dialogue::LineFault::BadChecksum))),
            HeardInstead::default()
        );
    }

    #[test]
    fn what_was_heard_in_another_slot_or_for_another_reason_is_no_evidence() {
        for wrong in [
            miss(1_800, MissReason::Line(meter_protocols::dialogue::LineFault::BadChecksum)),
            miss(900, MissReason::LINE_DOWN),
        ] {
            let mut evidence = MissEvidence::default();
            evidence.put(due(900), LineFault::BadChecksum, heard());
            assert_eq!(evidence.take(&wrong), HeardInstead::default());
        }
        let mut evidence = MissEvidence::default();
        evidence.put(due(900), LineFault::BadChecksum, heard());
        evidence.clear(MeterId(7));
        assert_eq!(
            evidence.take(&miss(900, MissReason::Line(meter_protocols::dialogue::LineFault::BadChecksum))),
            HeardInstead::default()
        );
    }
}
