#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::time::Duration;

use base::timetable::Zone;
use metering_model::meter::{Address, LineId, MeterId};
use plant_state::State;
use plant_state::membership::Labels;
use plant_state::plant::calendar::Calendar;
use plant_state::registry::{Endpoint, Line, LineSpec, Meter, MeterSchedule, Parity, StopBits};

use super::load::SpanKind;
use super::*;

/// 2023-11-14T23:58:00Z.
const NOW: u64 = 1_700_006_280_000;
/// Nothing is kept free.
const ALL: Shares = Shares { silent: 0, commands: 0 };

fn spec(baud: u32) -> LineSpec {
    LineSpec {
        name: "L".to_owned(),
        endpoint: Endpoint::Serial { path: "/dev/ttyS0".to_owned() },
        baud,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires: Labels::new(),
        labels: [].into(),
        schedule: None,
    }
}

fn table(schedule: &str) -> Arc<Timetable> {
    let day = |text: &str| text.parse().unwrap();
    let calendar = Calendar { yearly: Some((day("11-15"), day("03-15"))), ..Calendar::default() };
    Arc::new(Timetable::new(&schedule.parse().unwrap(), &calendar, &Zone::utc()))
}

fn groups(asked: &[(&str, u32)]) -> Vec<MeterGroup> {
    let group = |(schedule, meters): &(&str, u32)| MeterGroup {
        table: table(schedule),
        method: ReadMethod::MbusPrimary,
        meters: *meters,
    };
    asked.iter().map(group).collect()
}

/// One read takes 1 s at this speed.
fn slow() -> LineSpec {
    let baud = (1_000..3_000).find(|baud| ReadMethod::MbusPrimary.estimated_ms(&spec(*baud)) == 1_000);
    spec(baud.unwrap())
}

fn load_of(asked: &[(&str, u32)], shares: Shares) -> Load {
    load(&slow(), &groups(asked), |method| method.estimated_ms(&slow()), shares, &mut SpanCache::default(), NOW)
        .unwrap()
}

#[test]
fn a_read_at_2400_baud_takes_as_long_as_its_bytes_and_answer_delays() {
    let takes = |method: ReadMethod| method.estimated_ms(&spec(2_400));
    // Of an answer of 120 bytes, and of the 62 of CJ/T 188 current data.
    assert!((590..=770).contains(&takes(ReadMethod::MbusPrimary)), "{}", takes(ReadMethod::MbusPrimary));
    assert!(takes(ReadMethod::MbusSecondary) > takes(ReadMethod::MbusPrimary));
    assert!((400..=880).contains(&takes(ReadMethod::Cjt188)), "{}", takes(ReadMethod::Cjt188));
    assert!(ReadMethod::Cjt188.estimated_ms(&spec(9_600)) < takes(ReadMethod::Cjt188));
    let slow = LineSpec { extra_answer_ms: 2_000, ..spec(2_400) };
    assert_eq!(ReadMethod::Cjt188.estimated_ms(&slow), takes(ReadMethod::Cjt188) + 500);
    assert!(
        ReadMethod::Cjt188.estimated_ms(&LineSpec { parity: Parity::None, ..spec(2_400) }) < takes(ReadMethod::Cjt188)
    );
}

/// The warning of an import says the same as the problem in the status.
fn warning_code(load: &Load) -> String {
    let warning = load.warning("L");
    assert_eq!(warning.text, format!("{}: {}", load.describe("L"), load.remedy()));
    warning.code
}

#[test]
fn the_load_of_an_interval_is_its_reads_in_one_slot() {
    let load = load_of(&[("every 15m", 1_152)], ALL);
    assert_eq!((load.permille, load.need_ms, load.span_ms, load.kind), (1_280, 1_152_000, 900_000, SpanKind::Interval));
    assert_eq!(load.describe("L"), "line L needs 19 min 12 s of a slot of 15 min 00 s: 1152 reads of 1.0 s");
    assert_eq!(warning_code(&load), "slot-too-short");
    assert_eq!(load.remedy(), "lengthen the interval to 20m, raise the baud rate, or move meters to another line");
    assert!(!load_of(&[("every 15m", 900)], ALL).is_overload());
    assert!(load_of(&[("every 15m", 901)], ALL).is_overload());
}

#[test]
fn the_shares_that_are_kept_free_are_named_where_they_matter() {
    let load = load_of(&[("every 15m", 700)], Shares { silent: 20, commands: 5 });
    assert_eq!((load.permille, load.left_ms), (1_038, 675_000));
    let said = "line L needs 11 min 40 s of the 11 min 15 s that a slot of 15 min 00 s leaves beside silent meters and \
                commands: 700 reads of 1.0 s";
    assert_eq!(load.describe("L"), said);
    assert_eq!(warning_code(&load), "line-too-slow");
}

#[test]
fn the_loads_of_several_intervals_add_up() {
    let load = load_of(&[("every 15m", 450), ("every 30m offset 7m", 900), ("every 1h", 0)], ALL);
    assert_eq!(load.permille, 1_000);
}

#[test]
fn a_monthly_read_beside_an_interval_can_be_too_much_though_each_alone_fits() {
    let (quarters, months) = (("every 15m", 480), ("monthly 1 00:00", 1_800));
    assert_eq!(load_of(&[quarters], ALL).permille, 534);
    let month = load_of(&[months], ALL);
    assert_eq!((month.permille, month.span_ms), (500, 3_600_000));
    let both = load_of(&[quarters, months], ALL);
    assert_eq!((both.permille, both.span_ms, both.need_ms), (1_034, 3_600_000, (4 * 480 + 1_800) * 1_000));
    assert_eq!(warning_code(&both), "line-too-slow");
    let what = both.describe("L");
    assert!(what.contains("the 1 h 00 min from 2023-12-01 00:00 UTC on, when slots fall together"), "{what}");
    assert!(both.remedy().contains("other times"), "{}", both.remedy());
    // With more time for the freeze it fits.
    assert!(!load_of(&[quarters, ("monthly 1 00:00 within 2h", 1_800)], ALL).is_overload());
}

#[test]
fn reads_with_more_time_wait_for_those_with_less() {
    // 10 minutes of work that has to be done in 10 minutes, beside an hour's work of 40 minutes.
    assert!(!load_of(&[("every 1h", 2_400), ("daily 12:00 within 10m", 600)], ALL).is_overload());
    assert!(load_of(&[("every 1h", 3_001), ("daily 12:00 within 10m", 600)], ALL).is_overload());
}

#[test]
fn the_narrowest_slot_of_a_schedule_decides() {
    let load = load_of(&[("every 1h; cron 20 7 * * *", 1_200)], ALL);
    assert_eq!((load.permille, load.span_ms), (1_000, 1_200_000), "from 7:00 to 7:20");
    let SpanKind::Slot(slot) = load.kind else { panic!("{load:?}") };
    assert_eq!(slot.begin % 86_400_000, 7 * 3_600_000);
    let load = load_of(&[("daily 00:00; cron 0 12 * * *", 4_000)], ALL);
    assert!(load.remedy().starts_with("let its readings be on time for longer (within 90m), "), "{}", load.remedy());
}

#[test]
fn a_season_that_begins_in_months_counts() {
    let spring = 1_685_577_600_000;
    let groups = groups(&[("every 15m in season; daily 00:00 off season within 8h", 1_000)]);
    let load =
        load(&slow(), &groups, |method| method.estimated_ms(&slow()), ALL, &mut SpanCache::default(), spring).unwrap();
    assert_eq!((load.permille, load.span_ms), (1_112, 900_000));
}

#[test]
fn many_timetables_on_one_line_count_as_if_all_were_due_at_once() {
    let asked: Vec<String> = (0..10).map(|minute| format!("cron {minute} 1 * * *")).collect();
    let asked: Vec<(&str, u32)> = asked.iter().map(|schedule| (schedule.as_str(), 300)).collect();
    let load = load_of(&asked, ALL);
    assert!((500..=1_000).contains(&load.permille), "{load:?}");
}

fn town(lines: u64, meters: u64) -> State {
    let mut state = State::default();
    let registry = &mut state.registry;
    for id in 1..=lines {
        let spec = LineSpec { name: format!("l{id}"), ..slow() };
        registry.lines.insert(LineId(id), Line { id: LineId(id), spec });
        for number in 0..meters {
            registry.put_meter(quarterly(id * 1_000 + number, id).into());
        }
    }
    state
}

fn quarterly(id: u64, line: u64) -> Meter {
    Meter {
        id: MeterId(id),
        name: format!("m{id}"),
        line: LineId(line),
        address: Address::MbusSecondary { id: u32::try_from(id).unwrap(), manufacturer: 0, version: 0, medium: 4 },
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    }
}

#[test]
fn loads_change_with_their_lines_and_meters() {
    let mut line_loads = LineLoads::new(ALL, MeasuredReadTimes::default());
    let mut state = town(2, 400);
    line_loads.update(&state, NOW);
    let reads = |line_loads: &LineLoads| [1, 2].map(|line| line_loads.of(LineId(line)).map(|load| load.reads));
    assert_eq!(reads(&line_loads), [Some(400), Some(400)]);
    assert_eq!(line_loads.overloaded().len(), 0);
    let registry = &mut state.registry;
    for id in 1_000..1_400 {
        registry.change_meter(MeterId(id), |meter| meter.line = LineId(2));
    }
    for id in 3_000..3_100 {
        registry.put_meter(quarterly(id, 2).into());
    }
    registry.change_meter(MeterId(3_000), |meter| meter.enabled = false);
    line_loads.update(&state, NOW);
    assert_eq!(reads(&line_loads), [None, Some(899)]);
    assert_eq!(line_loads.overloaded().map(|(name, load)| (name, load.reads)).collect::<Vec<_>>(), [("l2", 899)]);
    state.registry.lines.get_mut(&LineId(2)).unwrap().spec.baud = 9_600;
    line_loads.update(&state, NOW);
    assert_eq!(line_loads.overloaded().len(), 0);
    line_loads.update(&State::default(), NOW);
    assert_eq!(reads(&line_loads), [None, None]);
}

#[test]
fn a_measured_read_time_replaces_the_estimate_and_small_changes_do_not_count() {
    let measured = MeasuredReadTimes::default();
    let mut line_loads = LineLoads::new(ALL, measured.clone());
    let state = town(2, 450);
    let mut loads = || {
        line_loads.update(&state, NOW);
        [1, 2].map(|line| line_loads.of(LineId(line)).unwrap().permille)
    };
    let note = |ms| measured.add(LineId(1), ReadMethod::MbusSecondary, Duration::from_millis(ms));
    let [estimated, other] = loads();
    assert_eq!(estimated, other);
    note(9_000);
    assert_eq!(loads(), [estimated, other], "the first read may include the opening of the channel");
    note(3_000);
    assert_eq!(loads(), [1_500, other]);
    let (_, version) = measured.changed_since(0);
    (0..20).for_each(|_| note(3_100));
    assert_eq!(measured.changed_since(version), (BTreeSet::new(), version), "a few percent are not published");
    (0..60).for_each(|_| note(1_500));
    assert!((720..=850).contains(&loads()[0]), "{:?}", loads());
    measured.forget(LineId(1));
    assert_eq!(measured.read_ms(LineId(1), ReadMethod::MbusSecondary), None);
}

#[test]
fn an_update_looks_only_at_the_lines_that_changed() {
    let mut state = town(30, 10);
    let mut line_loads = LineLoads::new(ALL, MeasuredReadTimes::default());
    assert_eq!(line_loads.changed(&state).len(), 30);
    assert_eq!(line_loads.changed(&state), BTreeSet::new());
    state.registry.change_meter(MeterId(7_000), |meter| meter.enabled = false);
    assert_eq!(line_loads.changed(&state).len(), 1);
}
