//! The same for meters that push.

use super::tests::{accept, history, violations};
use super::{Evidence, Excuse, check};
use crate::judge::database::{Missed, Row, SCHEDULED};
use crate::judge::schedules::Duty;
use crate::radio::Delivery;
use crate::suite::fault::Fault;
use crate::suite::history::{History, Ms, Origin};
use crate::suite::radio_plant::{self, EAST, MAST, RadioMeter, WEST};

/// Of [`meter`].
const SLOT: Ms = 40_000;
const CLOSED: Ms = 55_000;

/// Only [`EAST`] hears it.
fn meter() -> RadioMeter {
    radio_plant::meters().swap_remove(0)
}

/// It sends once before [`SLOT`], twice in it, and once after it.
fn with_telegrams(mut history: History) -> History {
    let sent =
        (1..).zip([30_000, SLOT + 500, SLOT + 2_000, 47_000]).map(|(counter, at)| meter().transmit(1, counter, at).0);
    history.radio.telegrams = sent.collect();
    let schedules = &mut history.tables.schedules;
    schedules.duties.insert(meter().name, vec![Duty { from: SLOT, until: SLOT + 1, schedule: 1 }]);
    schedules.slots.insert(1, [(SLOT, SLOT + 4_000)].into());
    history
}

/// A second after the telegram was sent.
fn deliver(history: &mut History, gateway: &str, telegram: usize, node: Option<&str>) {
    let at = history.radio.telegrams.get(telegram).expect("a telegram").at + 1_000;
    let (gateway, acknowledged_by) = (gateway.to_owned(), node.map(str::to_owned));
    history.radio.deliveries.push(Delivery {
        gateway,
        telegrams: vec![telegram],
        began: at,
        ended: at,
        acknowledged_by,
    });
}

/// In [`SLOT`], with the time of one telegram and the values of another.
fn row(history: &History, time_of: usize, values_of: usize) -> Row {
    let [time, values] = [time_of, values_of].map(|number| history.radio.telegrams.get(number).expect("a telegram"));
    let (read_at_ms, values) = (time.at, values.values.clone());
    Row { meter: meter().name, slot_ms: SLOT, kind: SCHEDULED, read_at_ms, values, ..Row::default() }
}

#[test]
fn the_slot_of_an_acknowledged_telegram_has_one_true_row_that_is_no_later() {
    for (acknowledged, rows, broken) in [
        (1, &[(1, 1)][..], [0, 0, 0]),
        (2, &[(1, 1)], [0, 0, 0]),
        (1, &[(2, 2)], [1, 0, 0]),
        (1, &[], [1, 0, 0]),
        (1, &[(1, 2)], [1, 1, 0]),
        (1, &[(0, 0)], [0, 1, 0]),
        (2, &[(2, 2), (1, 1)], [1, 0, 1]),
    ] {
        let mut history = with_telegrams(history(Fault::Kill, 39_000, 45_000));
        deliver(&mut history, EAST, acknowledged, Some("node-1"));
        history.tables.rows = rows.iter().map(|(time, values)| row(&history, *time, *values)).collect();
        history.tables.rows.clone().iter().for_each(|row| accept(&mut history, "node-1", Origin::Pushed, row));
        let found = ["pushed-once", "true-values", "stored-once"].map(|promise| violations(promise, &history, &[]));
        assert_eq!(found, broken, "telegram {acknowledged}, rows {rows:?}");
    }
}

#[test]
fn only_an_abandoned_spool_and_a_killed_broker_excuse_a_lost_telegram() {
    for (fault, from, node, accepts_loss, excuse) in [
        (Fault::FlipSpool, 42_000, Some("node-1"), false, None),
        (Fault::Remove, 42_000, Some("node-1"), true, Some(Excuse::LostNode)),
        (Fault::Remove, 42_000, Some("node-2"), true, None),
        (Fault::Remove, 42_000, Some("node-1"), false, None),
        (Fault::Restore, 42_000, Some("node-1"), false, None),
        (Fault::BrokerKill, 42_000, Some("node-1"), false, None),
        (Fault::BrokerKill, 42_000, None, false, Some(Excuse::UnrepeatedMessage)),
        (Fault::BrokerKill, 50_000, None, false, None),
        (Fault::Kill, 42_000, None, false, None),
    ] {
        let mut history = with_telegrams(history(fault, from, 60_000));
        history.accepted_losses.extend(accepts_loss.then(|| (from, "node-1".to_owned())));
        deliver(&mut history, MAST, 1, node);
        let lost = row(&history, 1, 1);
        node.into_iter().for_each(|node| accept(&mut history, node, Origin::Pushed, &lost));
        let verdicts = check(&Evidence::new(&history, &[]), true);
        let findings =
            &verdicts.iter().find(|verdict| verdict.promise.name == "pushed-once").expect("a promise").findings;
        assert_eq!(findings.excused.keys().next(), excuse.as_ref(), "{fault} at {from}, {node:?}");
        assert_eq!(findings.violations.len(), usize::from(excuse.is_none()), "{fault} at {from}, {node:?}");
    }
}

#[test]
fn an_emptied_spool_may_lose_a_telegram_only_if_it_had_accepted_it_and_the_status_has_reported_it() {
    for (node, reported, broken) in
        [(Some("node-1"), 1, [0, 0]), (Some("node-1"), 0, [1, 1]), (Some("node-2"), 1, [1, 1]), (None, 1, [0, 1])]
    {
        let mut history = with_telegrams(history(Fault::EmptySpool, 42_000, 60_000));
        history.spool_losses.insert(0, reported);
        deliver(&mut history, EAST, 1, Some("node-1"));
        let lost = row(&history, 1, 1);
        node.into_iter().for_each(|node| accept(&mut history, node, Origin::Pushed, &lost));
        let found = ["stored-once", "pushed-once"].map(|promise| violations(promise, &history, &[]));
        assert_eq!(found, broken, "{node:?}, {reported} reported");
    }
}

#[test]
fn the_reason_of_a_radio_meter_has_to_fit_what_its_gateways_delivered() {
    for (fault, deliveries, is_not_heard, is_gateway_silent) in [
        (Fault::SilentLine, &[(EAST, 0)][..], false, true),
        (Fault::SilentLine, &[(EAST, 0), (EAST, 3)], true, false),
        (Fault::SilentLine, &[(EAST, 0), (EAST, 1)], false, false),
        (Fault::Kill, &[(EAST, 0)], true, true),
        (Fault::Kill, &[(EAST, 0), (EAST, 3)], true, true),
        (Fault::Kill, &[(WEST, 2)], false, false),
    ] {
        for (reason, is_true) in
            [("not-heard", is_not_heard), ("gateway-silent", is_gateway_silent), ("no-owner", false)]
        {
            let mut history = with_telegrams(history(fault, 49_000, 50_000));
            deliveries.iter().for_each(|(gateway, telegram)| deliver(&mut history, gateway, *telegram, Some("node-1")));
            history.tables.missed =
                vec![Missed { meter: meter().name, slot_ms: SLOT, kind: SCHEDULED, reason: reason.to_owned() }];
            history.closed.insert(meter().name, [(SLOT, CLOSED)].into());
            assert_eq!(
                violations("true-reasons", &history, &[]),
                usize::from(!is_true),
                "{reason} under {fault}, {deliveries:?}"
            );
        }
    }
}

#[test]
fn a_due_slot_of_a_radio_meter_needs_a_reading_or_a_reason() {
    let mut history = with_telegrams(History { horizon: CLOSED, ..history(Fault::Kill, 1_000, 2_000) });
    assert_eq!(violations("slots-accounted", &history, &[]), 1);
    history.tables.rows = vec![row(&history, 1, 1)];
    assert_eq!(violations("slots-accounted", &history, &[]), 0);
}
