//! A healthy run is edited as a faulty hearth would have left it. The judge has to reject each edit, also as CI runs it.

use std::net::SocketAddr;

use super::tests::{accept, history};
use super::*;
use crate::clock::Stamp;
use crate::judge::database::{Details, Missed, Row, SCHEDULED};
use crate::ledger::{Answer, AnswerKind, Event, MeterFacts, Request, Speaker, Values};
use crate::suite::fault::Fault;
use crate::suite::history::{
    CommandCall, ComparedTables, DAY, FeedGap, FeedRow, History, Ms, Origin, PlayedEpisode, Received, RegisterCall,
    Span, USER_REGISTER,
};

const METERS: u64 = 12;
const SLOTS: Ms = 29;
const SLOT: Ms = 2_000;
const FIRST_SLOT: Ms = 10_000;
/// When the fault of a run lasts.
const FAULT: Span = Span::new(40_000, 41_000);

/// One node reads 12 meters on three lines, and stores 348 rows.
struct Run {
    history: History,
    ledger: Vec<Event>,
}

fn stamp(moment: Ms) -> Stamp {
    Stamp { mono: moment * 1_000, wall: moment * 1_000 }
}

impl Run {
    fn healthy() -> Self {
        let mut run = Self::with(Fault::Kill);
        run.history.faults.clear();
        run
    }

    /// The fault has cost nothing yet.
    fn with(fault: Fault) -> Self {
        let mut run = Self { history: history(fault, FAULT.from, FAULT.to), ledger: Vec::new() };
        for id in 1..=METERS {
            let facts = MeterFacts {
                meter: format!("m{id}"),
                line: format!("line-{}", id % 3),
                dialect: "mbus".to_owned(),
                address: id.to_string(),
                interval_s: 2,
                offset_s: 0,
                valve: false,
                faulty: false,
            };
            (0..SLOTS).for_each(|number| run.poll(id, &facts, FIRST_SLOT + number * SLOT));
            run.ledger.push(Event::Meter(facts));
        }
        run
    }

    fn poll(&mut self, meter_id: u64, facts: &MeterFacts, slot_ms: Ms) {
        let asked = slot_ms + 50 * meter_id.cast_signed();
        let id = self.ledger.len() as u64;
        let values = Values { energy_joule: Some(asked), volume_millilitre: Some(asked), ..Values::default() };
        self.ledger.push(Event::Request(Request {
            at: stamp(asked),
            first: stamp(asked),
            id,
            line: facts.line.clone(),
            speaker: Speaker::Tcp { peer: SocketAddr::from(([127, 0, 0, 1], 1)), connection: meter_id % 3 },
            hex: "105B015C16".to_owned(),
            kind: "read".to_owned(),
            meter: Some(facts.meter.clone()),
        }));
        self.ledger.push(Event::Answer(Box::new(Answer {
            first_copy_at: None,
            at: stamp(asked + 30),
            id: id + 1,
            request: id,
            line: facts.line.clone(),
            meter: facts.meter.clone(),
            kind: AnswerKind::Reading,
            hex: format!("{asked:08X}"),
            values: Some(values.clone()),
            meter_time: None,
            repeat: false,
            late: false,
            damaged: false,
            disturbed: false,
            fault: None,
            undelivered: false,
        })));
        let row = Row {
            meter: facts.meter.clone(),
            slot_ms,
            kind: SCHEDULED,
            read_at_ms: asked + 31,
            values,
            details: Details { meter_id, raw: format!("{asked:08X}"), ..Details::default() },
            ..Row::default()
        };
        accept(&mut self.history, "node-1", Origin::Polled, &row);
        self.history.tables.rows.push(row);
    }

    /// Deletes rows, and marks their slots as missed.
    fn lose(mut self, reason: &str, is_lost: impl Fn(&Row) -> bool) -> Self {
        let tables = &mut self.history.tables;
        for Row { meter, slot_ms, kind, .. } in tables.rows.extract_if(.., |row| is_lost(row)) {
            tables.missed.push(Missed { meter, slot_ms, kind, reason: reason.to_owned() });
        }
        self
    }

    /// Deletes the 60 rows before the fault.
    fn lose_before_fault(self, reason: &str) -> Self {
        self.lose(reason, |row| (FAULT.from - 5 * SLOT..FAULT.from).contains(&row.slot_ms))
    }

    fn edit_rows(mut self, edit: impl Fn(&mut Row)) -> Self {
        self.history.tables.rows.iter_mut().for_each(edit);
        self
    }

    /// The node has recorded just what the table has: the fault is its own, and it hides it.
    fn with_lying_node(mut self) -> Self {
        self.history.spooled.clear();
        self.history
            .tables
            .rows
            .clone()
            .iter()
            .for_each(|row| accept(&mut self.history, "node-1", Origin::Polled, row));
        self
    }

    fn verdict(&self, promise: &str, is_safety_only: bool) -> JudgedPromise {
        let verdicts = check(&Evidence::new(&self.history, &self.ledger), is_safety_only);
        verdicts.into_iter().find(|verdict| verdict.promise.name == promise).expect("a promise")
    }

    /// The outcome in a long run, and in CI.
    fn outcomes(&self, promise: &str) -> [Outcome; 2] {
        [false, true].map(|is_safety_only| self.verdict(promise, is_safety_only).outcome)
    }

    #[track_caller]
    fn assert_breaks(&self, promise: &str) {
        assert_eq!(self.outcomes(promise), [Outcome::Broken; 2], "{promise}");
    }
}

#[test]
fn the_healthy_run_keeps_its_promises_without_an_excuse() {
    let run = Run::healthy();
    for verdict in check(&Evidence::new(&run.history, &run.ledger), false) {
        assert!(matches!(verdict.outcome, Outcome::Kept | Outcome::NotExercised), "{verdict:?}");
        assert_eq!(verdict.findings.excused_cases(), 0, "{verdict:?}");
    }
    assert_eq!(run.verdict("true-values", false).findings.checked, 348);
    assert_eq!(run.outcomes("stored-once"), [Outcome::Kept; 2]);
}

#[test]
fn no_fault_and_no_reason_excuses_lost_rows() {
    for (fault, reason) in [
        (Fault::Kill, "no-owner"),
        (Fault::FlipSpool, "no-owner"),
        (Fault::Kill, "no-lease"),
        (Fault::Isolate, "no-answer"),
        (Fault::Restore, "duty-ended"),
    ] {
        Run::with(fault).lose_before_fault(reason).assert_breaks("stored-once");
    }
}

#[test]
fn rows_that_hearth_calls_unanswered_are_lost() {
    let run = Run::healthy().lose("no-answer", |row| row.slot_ms >= FIRST_SLOT + 5 * SLOT);
    run.assert_breaks("stored-once");
    assert_eq!(run.verdict("stored-once", true).findings.violations.len(), 288);
}

#[test]
fn a_fault_of_a_line_excuses_no_lost_row() {
    let mut run = Run::with(Fault::DoubledReplies);
    run.history.faults.iter_mut().for_each(|injected| injected.target = "line-0".to_owned());
    run.lose("no-time", |row| row.meter == "m3" && row.slot_ms == FAULT.from).assert_breaks("stored-once");
}

#[test]
fn a_stall_excuses_no_lost_row() {
    let lose_slot = || Run::healthy().lose("no-owner", |row| row.slot_ms == 30_000);
    lose_slot().assert_breaks("stored-once");
    let mut run = lose_slot();
    run.history.stalls.push(Span::new(29_140, 29_400));
    run.assert_breaks("stored-once");
    let mut run = lose_slot();
    run.ledger.push(Event::Stall { since: stamp(30_000), at: stamp(30_310) });
    run.assert_breaks("stored-once");
}

#[test]
fn a_damaged_spool_may_lose_only_as_many_readings_as_the_status_has_reported() {
    for (reported, outcome) in [(60, Outcome::Kept), (59, Outcome::Broken)] {
        let mut run = Run::with(Fault::FlipSpool).lose_before_fault("no-owner");
        run.history.spool_losses.insert(0, reported);
        assert_eq!(run.outcomes("stored-once"), [outcome; 2], "{reported} reported");
    }
    let mut run = Run::with(Fault::FlipSpool).lose("no-owner", |row| row.slot_ms == 50_000);
    run.history.spool_losses.insert(0, 60);
    run.assert_breaks("stored-once");
}

#[test]
fn the_reported_loss_of_a_spool_covers_no_reading_of_an_earlier_episode() {
    let mut run = Run::with(Fault::FlipSpool).lose_before_fault("no-owner");
    let earlier = PlayedEpisode { span: Span::new(0, FAULT.from), healed: Some(FAULT.from), remaining: String::new() };
    run.history.episodes.insert(0, earlier);
    run.history.faults.first_mut().expect("a fault").episode = 1;
    run.history.spool_losses.insert(1, 60);
    run.assert_breaks("stored-once");
}

#[test]
fn a_row_with_another_slot_time_or_column_than_the_accepted_reading_is_untrue() {
    let edits: [fn(&mut Row); 6] = [
        |row| row.slot_ms -= 2 * SLOT,
        |row| row.slot_ms -= SLOT,
        |row| row.read_at_ms += DAY,
        |row| row.read_at_ms += 1,
        |row| row.details.quality = 1,
        |row| row.details.identity = "another".to_owned(),
    ];
    for edit in edits {
        let run = Run::healthy().edit_rows(edit);
        run.assert_breaks("true-values");
        run.assert_breaks("stored-once");
    }
}

#[test]
fn a_reading_has_the_time_of_the_first_copy_of_a_doubled_answer() {
    for (first_copy_later_by, outcome) in [(0, Outcome::Kept), (200, Outcome::Broken)] {
        let mut run = Run::healthy();
        for event in &mut run.ledger {
            let Event::Answer(answer) = event else { continue };
            let ended = answer.at.wall / 1_000;
            answer.first_copy_at = Some(stamp(ended + first_copy_later_by));
            answer.at = stamp(ended + 400);
        }
        assert_eq!(run.verdict("true-values", false).outcome, outcome);
    }
}

#[test]
fn rows_under_an_id_that_no_meter_has_are_untrue() {
    let mut run = Run::healthy();
    let mut copies = Vec::from_iter(run.history.tables.rows.iter().take(25).cloned());
    for row in &mut copies {
        row.meter = "#99".to_owned();
        row.details.meter_id = 99;
    }
    run.history.tables.rows.extend(copies);
    run.assert_breaks("true-values");
    run.with_lying_node().assert_breaks("true-values");
}

#[test]
fn a_notice_of_a_gap_excuses_no_wrong_value_in_the_feed() {
    let gap = || vec![FeedGap { at: 90_000, rows_before: 348, from: 0 }];
    for (mut run, gaps) in [(Run::healthy(), vec![]), (Run::healthy(), gap()), (Run::with(Fault::DatabaseDump), gap())]
    {
        let feed = |added: i64| {
            let rows = run.history.tables.rows.iter().map(|row| FeedRow {
                meter_id: row.details.meter_id,
                slot: row.slot_ms.cast_unsigned(),
                kind: "scheduled".to_owned(),
                read_at: row.read_at_ms.cast_unsigned(),
                energy_joule: row.values.energy_joule.map(|energy| energy + added),
                quality: None,
            });
            Vec::from_iter(rows)
        };
        let received = Received { rows: feed(1), gaps, ..Received::default() };
        run.history.feed.stored = feed(0);
        run.history.feed.received.insert("the reader".to_owned(), received);
        run.assert_breaks("whole-feed");
    }
}

#[test]
fn a_node_that_records_its_own_wrong_rows_is_refuted_by_the_ledger() {
    let edits: [fn(&mut Row); 5] = [
        |row| row.details.raw = "E5".to_owned(),
        |row| row.slot_ms += SLOT,
        |row| row.read_at_ms += DAY,
        |row| row.values.energy_joule = Some(1),
        |row| row.values.power_milliwatt = Some(1),
    ];
    for edit in edits {
        Run::healthy().edit_rows(edit).with_lying_node().assert_breaks("true-values");
    }
    let one_slot_early = Run::healthy().edit_rows(|row| row.slot_ms -= SLOT).with_lying_node();
    assert_eq!(one_slot_early.outcomes("true-values"), [Outcome::Broken, Outcome::NotJudged]);
}

#[test]
fn a_node_that_drops_sound_answers_keeps_no_promise_on_any_machine() {
    let mut run = Run::healthy().lose("no-answer", |row| row.slot_ms == 30_000).with_lying_node();
    assert_eq!(run.outcomes("stored-once"), [Outcome::Broken, Outcome::NotJudged]);
    run.history.stalls.push(Span::new(30_000, 30_400));
    assert_eq!(run.outcomes("stored-once"), [Outcome::NotJudged; 2]);
}

#[test]
fn an_outdated_count_is_rebuilt_in_time() {
    let mut run = Run::healthy();
    run.history.derived = vec![ComparedTables { tables: Vec::new(), entries: 100, wrong: 0, outdated: 1 }];
    assert_eq!(run.outcomes("true-counts"), [Outcome::Broken, Outcome::NotJudged]);
}

#[test]
fn a_command_has_to_outlast_a_rollback_of_the_database() {
    for submitted in [FAULT.from - 1_000, FAULT.from + 100] {
        let mut run = Run::with(Fault::DatabaseDump);
        run.history.commands.push(CommandCall { span: Span::at(submitted), ids: vec![1], ..CommandCall::default() });
        run.assert_breaks("nothing-deleted");
    }
}

#[test]
fn an_audit_record_that_a_rollback_loses_from_before_its_dump_is_counted() {
    let lose_write = |called: Ms| {
        let mut run = Run::with(Fault::DatabaseDump);
        run.history.horizon = run.history.span.to;
        run.history.registers.push(RegisterCall {
            register: USER_REGISTER.to_owned(),
            node: "node-1".to_owned(),
            is_write: true,
            value: 1,
            called,
            returned: Some(called + 10),
        });
        run.verdict("nothing-deleted", true).findings
    };
    assert_eq!(lose_write(10_000).violations.len(), 1);
    assert_eq!(lose_write(FAULT.from - 1_000).excused, [(Excuse::UnsavedRecord, 1)].into());
    assert_eq!(lose_write(FAULT.from + 100).checked, 0);
}

#[test]
fn a_duty_that_ends_early_leaves_slots_unaccounted() {
    let mut run = Run::healthy().lose("no-owner", |row| row.slot_ms == 30_000);
    run.history.horizon = run.history.span.to;
    assert_eq!(run.verdict("slots-accounted", true).findings.violations.len(), 0);
    run.history.tables.missed.clear();
    run.assert_breaks("slots-accounted");
}

#[test]
fn a_promise_with_over_two_percent_of_its_cases_excused_is_not_kept() {
    for (slots, outcomes) in [(1, [Outcome::Kept; 2]), (3, [Outcome::Broken, Outcome::NotJudged])] {
        let lost = FAULT.from - slots * SLOT..FAULT.from;
        let mut run =
            Run::with(Fault::Remove).lose("no-owner", |row| lost.contains(&row.slot_ms) && row.details.meter_id <= 6);
        run.history.accepted_losses.push((FAULT.to, "node-1".to_owned()));
        assert_eq!(run.outcomes("stored-once"), outcomes, "{slots} slots");
        let excused = run.verdict("stored-once", false).findings.excused;
        assert_eq!(excused, [(Excuse::LostNode, 6 * slots as usize)].into());
    }
}
