#![allow(clippy::unwrap_used, clippy::panic)]

use api_messages::admin::NodeReport;
use base::config;
use cluster::heartbeat_table::NodeSilence;
use ledger::{DutyRow, SlotRow};
use metering_model::meter::{Address, NodeId};
use plant_state::membership::{Labels, NewNode};
use plant_state::plant::calendar::Calendar;
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{LogPosition, Reply, UnixMillis, apply};
use reading_store::testing::TestDatabase;

use super::*;

const HOUR: u64 = 3_600_000;
const LIMIT: Duration = Duration::from_secs(3_600);

fn node(silent_s: u64, oldest: Option<u64>) -> NodeSilence {
    let report = oldest.map(|oldest_spooled_at| NodeReport { oldest_spooled_at, ..NodeReport::default() });
    NodeSilence { span: Duration::from_secs(silent_s), report }
}

/// Returns the limit, the node that sets it, and when lost nodes were heard the last time.
fn close_limit(nodes: Vec<NodeSilence>, now: u64) -> (u64, Option<u64>, Vec<u64>) {
    let nodes = (1..).map(NodeId).zip(nodes).collect();
    let limit = CloseLimit::new(&nodes, now, LIMIT);
    (limit.until, limit.limited_by.map(|node| node.0), limit.lost)
}

#[test]
fn slots_are_closed_up_to_the_oldest_record_in_any_spool() {
    let now = 10 * HOUR;
    assert_eq!(close_limit(vec![], now), (now, None, vec![]));
    assert_eq!(close_limit(vec![node(0, Some(0)), node(0, Some(0))], now), (now, None, vec![]));
    let spools = vec![node(0, Some(9 * HOUR)), node(0, Some(8 * HOUR)), node(0, Some(0))];
    assert_eq!(close_limit(spools, now), (8 * HOUR, Some(2), vec![]));
}

#[test]
fn a_silent_node_is_waited_for_from_when_it_was_heard_and_not_longer_than_the_limit() {
    let now = 10 * HOUR;
    assert_eq!(close_limit(vec![node(3_599, Some(0))], now), (now - 3_599_000, Some(1), vec![]));
    assert_eq!(close_limit(vec![node(3_600, Some(0))], now), (now, None, vec![now - HOUR]));
    assert_eq!(close_limit(vec![node(3_600, Some(HOUR)), node(1, None)], now), (0, Some(2), vec![now - HOUR]));
}

fn line(name: &str, port: u16) -> LineSpec {
    LineSpec {
        name: name.to_owned(),
        endpoint: Endpoint::Tcp { host: "gw".to_owned(), port },
        baud: 2400,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires: Labels::new(),
        labels: [].into(),
        schedule: None,
    }
}

fn meter(name: &str, line: &str, address: u8, words: &str) -> MeterSpec {
    MeterSpec {
        name: name.to_owned(),
        line: line.to_owned(),
        address: Address::MbusPrimary(address),
        profile: None,
        schedule: MeterSchedule::Rules(words.parse().unwrap()),
        enabled: true,
        labels: [].into(),
        identity: None,
    }
}

fn commit(state: &mut State, entry: &Entry) {
    let reply = apply(state, LogPosition { term: 1, index: 1 }, entry);
    assert!(!matches!(reply, Reply::Refused(_) | Reply::Rows(_)), "{entry:?}: {reply:?}");
}

fn register(state: &mut State, at: u64, meters: Vec<MeterSpec>) {
    commit(state, &Entry::ImportMeters { at: UnixMillis(at), meters });
}

/// Returns a plant in Helsinki with two meters, one read every quarter of an hour and one every day.
fn plant(at: u64) -> State {
    let mut state = State::default();
    let first = NewNode { name: "a".to_owned(), address: "a:1".to_owned(), labels: Labels::new() };
    let (cluster_id, cluster_name) = ("c-1".to_owned(), "c".to_owned());
    commit(&mut state, &Entry::CreateCluster { at: UnixMillis(at), cluster_id, cluster_name, first });
    let calendar = Calendar { zone: "Europe/Helsinki".to_owned(), ..Calendar::default() };
    commit(&mut state, &Entry::SetCalendar { at: UnixMillis(at), calendar });
    let lines = [("l1", 1), ("l2", 2)].map(|(name, port)| line(name, port));
    commit(&mut state, &Entry::ImportLines { at: UnixMillis(at), lines: lines.into() });
    register(&mut state, at, vec![meter("m1", "l1", 1, "every 15m"), meter("m2", "l1", 2, "daily 00:00")]);
    state
}

/// Returns the changes with all their rows, and asserts that portions of one row give the same.
fn changes_of(stored: &StoredDuties, state: &State, now: u64) -> (duties::DutyChanges, duties::DutyPortion) {
    let mut changes = stored.changes(state, now).unwrap();
    let mut single: Vec<_> =
        std::iter::from_fn(|| stored.next_portion(&mut changes, 1)).flat_map(|portion| portion.duties).collect();
    single.sort_by_key(|duty| (duty.meter, duty.from));
    let all = stored.next_portion(&mut stored.changes(state, now).unwrap(), 1_000).unwrap();
    assert_eq!(single, all.duties);
    (changes, all)
}

fn shown(rows: &[DutyRow]) -> Vec<(u64, u64, Option<u64>, u64)> {
    rows.iter().map(|row| (row.meter, row.from, row.until, row.line)).collect()
}

#[test]
fn every_duty_is_stored_once_and_then_only_changes() {
    let (mut stored, mut state) = (StoredDuties::new(0, &State::default()), plant(100));
    let (changes, rows) = changes_of(&stored, &state, 500);
    assert_eq!(shown(&rows.duties), [(1, 100, None, 1), (2, 100, None, 1)]);
    let words: Vec<_> = rows.schedules.iter().map(|row| (row.expression.as_str(), row.calendar.as_str())).collect();
    assert_eq!(words, [("every 15m", ""), ("daily 00:00", "Europe/Helsinki")]);
    stored.stored(changes, Some(7));
    assert!(stored.changes(&state, 500).is_none());

    register(&mut state, 200, vec![meter("m1", "l2", 1, "every 15m")]);
    commit(&mut state, &Entry::RemoveMeter { at: UnixMillis(300), name: "m2".to_owned() });
    let (changes, rows) = changes_of(&stored, &state, 500);
    let expected = [(1, 100, Some(200), 1), (1, 200, None, 2), (2, 100, Some(300), 1)];
    assert_eq!(shown(&rows.duties), expected);
    assert_eq!(stored.last_ended(&state, 500), None, "they are not stored yet");
    stored.stored(changes, Some(9));
    assert_eq!((stored.applied(), stored.last_ended(&state, 500)), (9, Some(1)));
    assert_eq!([200, 300].map(|window_begins| stored.last_ended(&state, window_begins)), [None, Some(0)]);
    commit(&mut state, &Entry::ForgetEndedDuties { upto: 1 });
    assert!(stored.changes(&state, 500).is_none());
}

#[test]
fn duties_that_are_open_only_in_the_database_are_ended() {
    let state = plant(100);
    let complete = changes_of(&StoredDuties::new(0, &State::default()), &state, 500).1.duties;
    let one = complete.first().unwrap();
    let stale = [DutyRow { from: 50, ..one.clone() }, DutyRow { meter: 9, from: 60, ..one.clone() }];
    let mut stored = StoredDuties::new(3, &state);
    stored.learn(stale.into());
    let (_, rows) = changes_of(&stored, &state, 500);
    let expected = [(1, 50, Some(100), 1), (1, 100, None, 1), (2, 100, None, 1), (9, 60, Some(500), 1)];
    assert_eq!(shown(&rows.duties), expected);
}

#[test]
fn a_schedule_that_changed_at_the_same_moment_is_stored() {
    let (mut stored, mut state) = (StoredDuties::new(0, &State::default()), plant(100));
    let (changes, rows) = changes_of(&stored, &state, 500);
    let before = rows.duties.first().unwrap().schedule;
    stored.stored(changes, Some(7));
    // Proposed by a node whose clock is behind.
    register(&mut state, 40, vec![meter("m1", "l1", 1, "every 1h")]);
    let (_, rows) = changes_of(&stored, &state, 500);
    assert_eq!(shown(&rows.duties), [(1, 100, None, 1)]);
    assert_ne!(rows.duties.first().unwrap().schedule, before);
}

#[test]
fn a_day_of_25_hours_has_all_its_slots_and_so_has_a_schedule_that_is_generated_in_parts() {
    let state = plant(100);
    let all = duties::plans(&state);
    let plan = |words: &str| all.values().find(|plan| plan.schedule.to_string() == words).unwrap();
    let moment = |text: &str| text.parse::<jiff::Timestamp>().unwrap().as_millisecond().unsigned_abs();
    // Helsinki falls back on 2026-10-25: that day has 25 hours.
    let (from, to) = (moment("2026-10-23T21:00:00Z"), moment("2026-10-27T00:00:00Z"));
    let made = GeneratedSlots { schedule: 1, to: from, needed_until: None };
    let (days, _) = next_slots(plan("daily 00:00"), &made, to, 100).unwrap();
    let hours: Vec<_> = days.iter().map(|slot| (slot.begin - from) / HOUR).collect();
    assert_eq!(hours, [0, 24, 49, 73]);
    let (mut cut, mut at) = (Vec::<SlotRow>::new(), from);
    while at < to {
        let (part, next) = next_slots(plan("every 15m"), &GeneratedSlots { to: at, ..made }, to, 7).unwrap();
        assert!(next > at && part.len() <= 7);
        cut.extend(part);
        at = next;
    }
    assert_eq!(cut, next_slots(plan("every 15m"), &made, to, 1_000).unwrap().0);
    assert_eq!(cut.len() as u64, (to - from) / 900_000);
    assert_eq!(next_slots(plan("every 15m"), &made, to, 0).unwrap(), (Vec::new(), from));
}

#[tokio::test]
async fn every_slot_is_due_once_in_the_database_through_changes_and_another_leader() {
    let Some(place) = TestDatabase::shared().await else { return };
    drop(place.migrated().await);
    let settings = config::Ledger { slots_per_look: 50, ..config::Ledger::default() };
    let now = cluster_now().0;
    let begins = now - now % 900_000 - 4 * HOUR;
    let mut state = plant(begins);
    let mut entries = 1;
    for leader in 0..2 {
        let (mut ledger, ledger_state) = ledger::Ledger::open(&place.config(), &settings, "c-1", begins).await.unwrap();
        let mut stored = StoredDuties::load(&mut ledger, ledger_state.applied, &state).await.unwrap();
        if leader == 1 {
            // While nobody led: hourly from one hour on, and removed at two and a half.
            register(&mut state, begins + HOUR, vec![meter("m1", "l2", 1, "every 1h")]);
            let name = "m1".to_owned();
            commit(&mut state, &Entry::RemoveMeter { at: UnixMillis(begins + 5 * HOUR / 2), name });
            entries += 2;
        }
        let (changes, rows) = changes_of(&stored, &state, now);
        let known = stored.applied();
        ledger.write_duties(known, entries, &rows.schedules, &rows.duties).await.unwrap();
        stored.stored(changes, Some(entries));
        let mut open = OpenLedger {
            ledger,
            state: ledger_state,
            duties: stored,
            generate_at: 0,
            generated_to: 0,
            checked_at: None,
            rollback: None,
        };
        while open.generate_at == 0 {
            generate_slots(&mut open, &duties::plans(&state), now, &settings).await.unwrap();
        }
        let limits = SweepLimits { limit: begins + HOUR, ..SweepLimits::default() };
        while open.ledger.sweep(open.duties.applied(), &limits).await.unwrap().horizon < limits.limit {}
    }
    let due = "SELECT line_id, COUNT(*), COUNT(DISTINCT slot), SUM(outcome = 'missed') FROM slot_ledger \
               WHERE meter_id = 1 GROUP BY line_id ORDER BY line_id";
    // Four quarters of an hour, then the hours at one and two; on the hour whole hours only.
    let hours = (begins + HOUR..begins + 5 * HOUR / 2).step_by(900_000).filter(|slot| slot % HOUR == 0).count();
    assert_eq!(place.sql(due).await, ["1|4|4|4".to_owned(), format!("2|{hours}|{hours}|0")]);
    assert_eq!(place.sql("SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted'").await, ["0"]);
}
