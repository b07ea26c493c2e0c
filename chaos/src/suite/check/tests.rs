//! Small histories at the edge of what a checker allows. That each finds a real bug is shown by `chaos bugs`.

use std::net::SocketAddr;

use super::*;
use crate::clock::Stamp;
use crate::judge::database::{Missed, Row, SCHEDULED};
use crate::ledger::{Event, MeterFacts, Request, Speaker, ValveIs};
use crate::suite::fault::Fault;
use crate::suite::history::{
    BillAmount, BillingRun, CommandCall, CommandEnd, DAY, Exit, FeedGap, FeedRow, History, Import, Injected, Ms,
    Origin, PlayedEpisode, Received, RegisterCall, Span, SpoolEntry,
};

pub(super) fn history(fault: Fault, from: Ms, to: Ms) -> History {
    let span = Span::new(from, to);
    let reversions = Vec::from_iter(fault.reverts_state().then_some(to));
    History {
        span: Span::new(0, 100_000),
        nodes: [1, 2].map(|node| (format!("127.0.0.{node}"), format!("node-{node}"))).into(),
        episodes: vec![PlayedEpisode { span, healed: Some(to + 2_000), remaining: String::new() }],
        faults: vec![Injected {
            episode: 0,
            fault,
            target: "node-1".to_owned(),
            amount: None,
            span,
            copied_at: (fault.reverts_state() || fault.reverts_database()).then_some(from),
            reversions,
            error: None,
        }],
        ..History::default()
    }
}

/// Notes that a node has accepted the reading of `row`.
pub(super) fn accept(history: &mut History, node: &str, origin: Origin, row: &Row) {
    let entry = SpoolEntry { node: node.to_owned(), at: row.read_at_ms, is_accepted: true, origin, row: row.clone() };
    history.spooled.push(entry);
}

/// Requests to the meter `m` that get no answer: when, by which node, on which connection.
fn ledger(requests: &[(Ms, u8, u64)]) -> Vec<Event> {
    let [meter, line, dialect, address] = ["m", "line", "mbus", "1"].map(str::to_owned);
    let facts = MeterFacts { meter, line, dialect, address, interval_s: 2, offset_s: 0, valve: false, faulty: false };
    let request = |(id, (ms, node, connection)): (u64, &(Ms, u8, u64))| {
        let at = Stamp { mono: ms * 1_000, wall: ms * 1_000 };
        let speaker = Speaker::Tcp { peer: SocketAddr::from(([127, 0, 0, *node], 1)), connection: *connection };
        let [line, hex, kind] = ["line", "AA", "other"].map(str::to_owned);
        Event::Request(Request { at, first: at, id, line, speaker, hex, kind, meter: Some("m".to_owned()) })
    };
    std::iter::once(Event::Meter(facts)).chain((1..).zip(requests).map(request)).collect()
}

pub(super) fn violations(promise: &str, history: &History, ledger: &[Event]) -> usize {
    let verdicts = check(&Evidence::new(history, ledger), false);
    verdicts.iter().find(|verdict| verdict.promise.name == promise).expect("a promise").findings.violations.len()
}

#[test]
fn an_empty_history_keeps_no_promise() {
    let history = History::default();
    assert!(check(&Evidence::new(&history, &[]), false).iter().all(|verdict| verdict.outcome == Outcome::NotExercised));
}

#[test]
fn a_former_owner_may_come_back_only_by_a_new_connection() {
    let history = history(Fault::Freeze, 1_000, 9_000);
    let with_third = |connection| ledger(&[(0, 1, 1), (6_000, 2, 2), (9_000, 1, connection)]);
    assert_eq!([3, 1].map(|connection| violations("one-sender", &history, &with_third(connection))), [0, 1]);
}

#[test]
fn a_reason_has_to_fit_the_line_and_the_faults() {
    for (reason, fault, requests, is_true) in [
        ("no-answer", Fault::Kill, &[(10_100, 1, 1)][..], true),
        ("no-answer", Fault::Kill, &[], false),
        ("no-answer", Fault::CutMeters, &[], true),
        ("no-owner", Fault::Kill, &[], true),
        ("no-owner", Fault::DatabaseKill, &[], false),
        ("no-time", Fault::Freeze, &[], false),
        ("node-stalled", Fault::Freeze, &[], true),
        ("line-down", Fault::CutPeers, &[], false),
    ] {
        let mut history = history(fault, 9_000, 13_000);
        history.tables.missed =
            vec![Missed { meter: "m".to_owned(), slot_ms: 10_000, kind: SCHEDULED, reason: reason.to_owned() }];
        assert_eq!(
            violations("true-reasons", &history, &ledger(requests)),
            usize::from(!is_true),
            "{reason} under {fault}"
        );
    }
}

#[test]
fn a_raw_command_is_on_the_line_as_often_as_its_outcome_says() {
    for (state, sendings, is_true) in [
        ("answered", 1, true),
        ("answered", 0, false),
        ("unknown", 0, true),
        ("unknown", 2, false),
        ("expired", 1, false),
    ] {
        let mut history = history(Fault::Kill, 1_000, 2_000);
        let end = CommandEnd { state: state.to_owned(), deadline: 9_000, ..CommandEnd::default() };
        history.commands = vec![CommandCall {
            meter: "m".to_owned(),
            action: "raw=AA".to_owned(),
            end: Some(end),
            ..CommandCall::default()
        }];
        let ledger = ledger(&vec![(1_000, 1, 1); sendings]);
        assert_eq!(
            violations("command-outcomes", &history, &ledger),
            usize::from(!is_true),
            "{state}, sent {sendings} times"
        );
    }
}

#[test]
fn an_older_valve_command_neither_starts_nor_is_sent_nor_moves_the_valve_after_a_newer_one() {
    for (started, sent, closed, is_kept) in [
        (1_000, 1_100, 1_800, true),
        (9_000, 1_100, 1_800, false),
        (1_000, 9_000, 1_800, false),
        (1_000, 1_100, 9_000, false),
    ] {
        let call = |action: &str, submitted: Ms, started: Ms| {
            let starts = vec![(started, 1)];
            let end =
                Some(CommandEnd { state: "verified".to_owned(), at: started + 900, starts, ..Default::default() });
            let span = Span::at(submitted);
            CommandCall { meter: "m".to_owned(), action: action.to_owned(), span, end, ..CommandCall::default() }
        };
        let mut history = history(Fault::Kill, 1_000, 2_000);
        history.commands = vec![call("valve-close", 900, started), call("valve-open", 3_000, 3_100)];
        let mut ledger = ledger(&[(sent, 1, 1)]);
        if let Some(Event::Request(request)) = ledger.last_mut() {
            "valve-close".clone_into(&mut request.kind);
        }
        let at = Stamp { mono: closed * 1_000, wall: closed * 1_000 };
        let [meter, line] = ["m", "line"].map(str::to_owned);
        ledger.push(Event::Valve { at, meter, line, state: ValveIs::Closed, cause: 1 });
        let found = violations("newest-valve-command", &history, &ledger);
        assert_eq!(found, usize::from(!is_kept), "{started}, {sent}, {closed}");
        // With mixed versions, the promise holds for the commands that come after the feature level has risen.
        history.has_mixed_versions = true;
        for (upgraded_at, expected) in [(Some(2_000), found), (Some(4_000), 0), (None, 0)] {
            history.upgraded_at = upgraded_at;
            assert_eq!(violations("newest-valve-command", &history, &ledger), expected, "{upgraded_at:?}");
        }
    }
}

#[test]
fn a_command_that_has_moved_its_valve_has_not_failed() {
    for (outcome, state, is_true) in
        [("failed", ValveIs::Closed, false), ("failed", ValveIs::Fault, true), ("unknown", ValveIs::Closed, true)]
    {
        let mut history = history(Fault::Kill, 1_000, 2_000);
        let end = Some(CommandEnd { state: outcome.to_owned(), at: 5_000, deadline: 9_000, ..CommandEnd::default() });
        let action = "valve-close".to_owned();
        let mut ledger = ledger(&[(1_000, 1, 1)]);
        if let Some(Event::Request(request)) = ledger.last_mut() {
            request.kind.clone_from(&action);
        }
        ledger.push(Event::Valve {
            at: Stamp::default(),
            meter: "m".to_owned(),
            line: "line".to_owned(),
            state,
            cause: 1,
        });
        history.commands = vec![CommandCall { meter: "m".to_owned(), action, end, ..CommandCall::default() }];
        assert_eq!(violations("command-outcomes", &history, &ledger), usize::from(!is_true), "{outcome}, {state:?}");
    }
}

#[test]
fn only_a_restore_may_bring_an_old_value_back_and_only_that_of_its_backup() {
    let call = |is_write, value, called| RegisterCall {
        register: "r".to_owned(),
        node: "node-1".to_owned(),
        is_write,
        value,
        called,
        returned: Some(called + 10),
    };
    let after = |fault, from| {
        let registers = vec![call(true, 1, 100), call(true, 2, 200), call(false, 1, 3_000)];
        violations("linearizable", &History { registers, ..history(fault, from, 2_000) }, &[])
    };
    assert_eq!(after(Fault::Restore, 150), 0);
    assert_eq!(after(Fault::Restore, 250), 1, "the backup has the newer value");
    assert_eq!(after(Fault::PowerLossAll, 150), 1);
}

#[test]
fn a_run_after_a_restore_has_a_higher_number_than_every_run_before_it() {
    let with_next = |run| {
        let mut history = history(Fault::RestorePlant, 1_000, 9_000);
        history.bills.drafted = vec![(21, 500), (34, 2_000), (run, 15_000)];
        violations("restore", &history, &[])
    };
    assert_eq!([23, 34, 35].map(with_next), [1, 1, 0]);
}

#[test]
fn a_slot_is_as_long_as_the_last_import_says_that_no_restore_took_back() {
    let slot_lengths = |fault, imports: &[(Ms, u32)]| {
        let mut history = history(fault, 40_000, 60_000);
        for (at, interval_s) in imports.iter().copied() {
            let import =
                Import { meter: "m".to_owned(), span: Span::at(at), interval_s, was_retried: false, id: Some(1) };
            history.imports.push(import);
        }
        let ledger = ledger(&[]);
        let evidence = Evidence::new(&history, &ledger);
        [0, 24_000, 72_000].map(|begin| intervals::Intervals::of(&evidence).slot_end("m", begin) - begin)
    };
    assert_eq!(slot_lengths(Fault::Kill, &[]), [2_000; 3]);
    assert_eq!(slot_lengths(Fault::Kill, &[(10_000, 4), (50_000, 3)]), [2_000, 4_000, 3_000]);
    assert_eq!(slot_lengths(Fault::Restore, &[(10_000, 4), (50_000, 3)]), [2_000, 4_000, 4_000]);
    assert_eq!(slot_lengths(Fault::Restore, &[(10_000, 4), (35_000, 3)]), [2_000, 4_000, 3_000]);
}

#[test]
fn flipped_bits_explain_one_later_exit() {
    let with_exits = |count| {
        let exit = Exit { at: 50_000, node: "node-1".to_owned(), text: "exit status: 1, damaged".to_owned() };
        violations("no-crash", &History { exits: vec![exit; count], ..history(Fault::FlipSpool, 1_000, 2_000) }, &[])
    };
    assert_eq!([1, 2].map(with_exits), [0, 1]);
}

#[test]
fn a_follower_of_the_feed_may_differ_only_in_what_a_true_gap_has_named_since() {
    let with_gap = |fault, rows_before, from| {
        let row = |energy| FeedRow {
            meter_id: 1,
            slot: 500,
            kind: "scheduled".to_owned(),
            read_at: 500,
            energy_joule: Some(energy),
            quality: None,
        };
        let gaps = vec![FeedGap { at: 9_500, rows_before, from }];
        let mut history = history(fault, 1_000, 9_000);
        history.feed.stored = vec![row(1)];
        history.feed.received =
            [("the reader".to_owned(), Received { rows: vec![row(2)], gaps, ..Received::default() })].into();
        violations("whole-feed", &history, &[])
    };
    assert_eq!(with_gap(Fault::DatabaseDump, 1, 500), 0);
    assert_eq!(with_gap(Fault::DatabaseDump, 1, 501), 1, "the slot is not named");
    assert_eq!(with_gap(Fault::DatabaseDump, 0, 500), 1, "the row came after the gap");
    assert_eq!(with_gap(Fault::Restore, 1, 500), 1, "the database did not go back");
}

#[test]
fn each_day_of_an_issued_run_is_billed_once_by_it_or_by_another() {
    let run = |id, period: Span, days: Span| {
        let counter = "energy".to_owned();
        let amount = BillAmount { meter: "m".to_owned(), counter, days, used: Some(10), ..BillAmount::default() };
        BillingRun { id, issued_at: 0, period, amounts: vec![amount] }
    };
    let first_day = Span::new(0, DAY);
    let second_day = Span::new(DAY, 2 * DAY);
    let both = Span::new(0, 2 * DAY);
    for (runs, broken) in [
        (vec![run(1, first_day, first_day), run(2, both, second_day)], [0, 0]),
        (vec![run(1, first_day, first_day), run(2, both, both)], [2, 1]),
        (vec![run(2, both, second_day)], [1, 0]),
    ] {
        let mut history = History::default();
        history.bills.midnights.insert("m".to_owned(), [(0, 0), (DAY, 10), (2 * DAY, 20)].into());
        history.bills.issued_at_end = Some(runs);
        assert_eq!(["issued-bills", "true-bill"].map(|promise| violations(promise, &history, &[])), broken);
    }
}
