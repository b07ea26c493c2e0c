#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

const KWH: i64 = 3_600_000;
const LIMITS: Limits =
    Limits { floor_per_hour: 50 * KWH, max_per_hour: 20_000 * KWH, coarsest_step: 1_000 * KWH, units: &[1, 3_600] };

/// Days after the first day of the billed month.
fn day(days: f64) -> u64 {
    ((days + 1_000.0) * DAY as f64) as u64
}

fn read(days: f64, kwh: f64, device: &str) -> Reading {
    Reading { at: day(days), value: (kwh * KWH as f64).round() as i64, device: device.to_owned(), ..Reading::default() }
}

/// One reading a day, from 20 days before the month to 10 days after it.
fn daily(kwh: impl Fn(f64) -> Option<f64>) -> Vec<Reading> {
    (-20..=40).map(f64::from).filter_map(|days| Some(read(days, kwh(days)?, "A"))).collect()
}

/// 80 kWh a day: 2,400 in the month.
fn steady(days: f64) -> f64 {
    52_000.0 + 80.0 * days
}

fn month(readings: Vec<Reading>) -> Vec<Part> {
    consumption(&History::validate(readings, LIMITS), (day(0.0), day(30.0)), true, Estimator::default())
}

fn total(parts: &[Part]) -> i64 {
    parts.iter().filter_map(|part| part.used).sum()
}

/// kWh, the worst status, and the events.
fn billed(readings: Vec<Reading>) -> (i64, Status, Vec<Event>) {
    let parts = month(readings);
    let event = |remark: &Remark| if let Remark::Event { event, .. } = remark { Some(*event) } else { None };
    let mut events: Vec<_> = parts.iter().flat_map(|part| &part.remarks).filter_map(event).collect();
    events.dedup();
    ((total(&parts) + KWH / 2) / KWH, parts.iter().map(Part::status).max().expect("a part"), events)
}

fn except(wrong: &[f64], kwh: f64) -> Vec<Reading> {
    daily(|days| Some(if wrong.contains(&days) { kwh } else { steady(days) }))
}

fn changed(kwh: impl Fn(f64) -> f64) -> Vec<Reading> {
    daily(|days| Some(if days < 12.0 { steady(days) } else { kwh(days) }))
}

#[test]
fn a_month_that_rests_on_an_ambiguous_reading_is_held() {
    let status = |ambiguous: f64, unread: f64| {
        let readings = daily(|days| (days != unread).then(|| steady(days))).into_iter();
        billed(readings.map(|it| Reading { is_ambiguous: it.at == day(ambiguous), ..it }).collect()).1
    };
    assert_eq!([0.0, 12.0, 30.0].map(|days| status(days, 5.0)), [Status::Held; 3]);
    assert_eq!([-1.0, 31.0].map(|days| status(days, 5.0)), [Status::Measured; 2]);
    assert_eq!([status(-1.0, 0.0), status(31.0, 30.0)], [Status::Held; 2], "a boundary is estimated from it");
}

#[test]
fn false_zeros_and_spikes_are_ignored_also_in_a_row_and_at_the_boundaries() {
    assert_eq!(month(except(&[], 0.0))[0].remarks, []);
    for wrong in [0.0, 7.0, 8e6] {
        assert_eq!(billed(except(&[9.0], wrong)), (2_400, Status::Measured, vec![]));
        assert_eq!(billed(except(&[9.0, 10.0, 11.0, 13.0], wrong)), (2_400, Status::Measured, vec![]));
        assert_eq!(billed(except(&[0.0, 29.0, 30.0], wrong)), (2_400, Status::Estimated, vec![]));
    }
    assert_eq!(month(except(&[9.0, 10.0], 0.0))[0].remarks, [Remark::Outliers { count: 2, first: day(9.0) }]);
    assert_eq!(billed(except(&[-20.0], 0.0)), (2_400, Status::Measured, vec![]));
}

#[test]
fn a_wild_last_reading_is_held_until_another_one_says_what_it_was() {
    for wrong in [0.0, 8e6] {
        let readings = except(&[30.0], wrong).into_iter().filter(|reading| reading.at <= day(30.0)).collect();
        assert_eq!(billed(readings), (2_400, Status::Held, vec![]));
    }
}

#[test]
fn lasting_changes_are_told_apart() {
    let rolling = daily(|days| Some((99_030.0 + 80.0 * days) % 100_000.0));
    assert_eq!(billed(rolling), (2_400, Status::Measured, vec![Event::Rollover]));
    assert_eq!(billed(changed(|days| 80.0 * (days - 11.5))), (2_400, Status::Estimated, vec![Event::Reset]));
    assert_eq!(billed(changed(|days| 80.0 * (days - 12.0))), (2_400, Status::Estimated, vec![Event::Reset]));
    assert_eq!(billed(changed(|days| steady(days) + 7e6)), (2_400, Status::Held, vec![Event::Jump]));
    assert_eq!(billed(changed(|days| steady(days) - 2e4)), (2_400, Status::Held, vec![Event::Jump]));
    for factor in [10.0, 1_000.0, 0.1] {
        assert_eq!(billed(changed(|days| steady(days) * factor)), (2_400, Status::Held, vec![Event::UnitChange]));
    }
    let loan = changed(|days| if days < 20.0 { 80.0 * (days - 11.0) } else { steady(days - 8.0) });
    assert_eq!(billed(loan), (2_400, Status::Held, vec![Event::OtherRegister]));
}

/// What a node validates of a substation: the readings of 00:00 and 23:00. `kwh` has the use between them and in the last hour.
fn first_and_last(first: f64, kwh: impl Fn(i32) -> (f64, f64)) -> Vec<Reading> {
    let steps =
        (-20..=40).flat_map(|days| [(f64::from(days), kwh(days).0), (f64::from(days) + 23.0 / 24.0, kwh(days).1)]);
    steps
        .scan(first, |shown, (days, kwh)| Some(read(days, std::mem::replace(shown, *shown + kwh) % 1e8, "A")))
        .collect()
}

#[test]
fn a_large_use_that_comes_with_pauses_is_no_jump() {
    for night in [0.0, 2.0] {
        let nights = (30.0 * night) as i64;
        let measured = |kwh| (kwh + nights, Status::Measured, vec![]);
        let with = |is_on: fn(i32) -> bool| billed(first_and_last(9e6, |days| (6e3 * f64::from(is_on(days)), night)));
        assert_eq!(with(|_| true), measured(180_000));
        assert_eq!(with(|days| days % 7 == 0), measured(30_000));
        assert_eq!(with(|days| (26..29).contains(&days)), measured(18_000));
        assert_eq!(with(|days| days < 3), measured(18_000));
        let rolling = billed(first_and_last(1e8 - 2e5, |_| (6e3, night)));
        assert_eq!(rolling, (180_000 + nights, Status::Measured, vec![Event::Rollover]));
    }
}

#[test]
fn a_jump_and_repeated_spikes_are_still_found_in_a_use_with_pauses() {
    let jumping = first_and_last(9e6, |days| (if days == 12 { 3e5 } else { 6e3 }, 0.0));
    assert_eq!(billed(jumping), (174_000 + 6_000 * 23 / 24, Status::Held, vec![Event::Jump]));
    let spiking = daily(|days| Some(steady(days) + if [5.0, 9.0, 14.0, 18.0].contains(&days) { 2e4 } else { 0.0 }));
    assert_eq!(month(spiking)[0].remarks, [Remark::Outliers { count: 4, first: day(5.0) }]);
}

#[test]
fn a_register_that_catches_up_after_a_stale_day_has_not_jumped() {
    let stale = first_and_last(9e6, |days| if days == 12 { (0.0, 7_200.0) } else { (6_900.0, 300.0) });
    assert_eq!(billed(stale), (216_000, Status::Measured, vec![]));
}

#[test]
fn a_change_of_unit_before_the_period_still_holds_it() {
    let readings = daily(|days| Some(steady(days) * if days < -5.0 { 1.0 } else { 10.0 }));
    assert_eq!(billed(readings), (2_400, Status::Held, vec![Event::UnitChange]));
}

#[test]
fn each_device_has_its_part_and_a_gap_between_them_is_estimated() {
    let old = || daily(|days| (days <= 12.0).then(|| steady(days)));
    let new = |first: i32| (first..=40).map(f64::from).map(|days| read(days, 80.0 * (days - 12.0), "B"));
    let at_once = [old(), vec![read(12.02, 0.0, "B")], new(13).collect()].concat();
    let parts: Vec<_> = month(at_once).iter().map(|part| (part.device.clone(), part.used, part.status())).collect();
    let measured = |device: &str, kwh| (device.to_owned(), Some(kwh * KWH), Status::Measured);
    assert_eq!(parts, [measured("A", 960), measured("B", 1_440)]);
    assert_eq!(billed([old(), new(16).collect()].concat()), (2_400, Status::Estimated, vec![Event::Exchange]));
}

#[test]
fn a_frozen_register_that_catches_up_is_billed_by_its_rise() {
    for daily in [60, 80, 100] {
        let register = |nth: i64| if nth < 25 { 80 * nth.min(10) } else { 800 + daily * (nth - 10) };
        let reading = |nth: i64| Reading {
            has_error: (11..25).contains(&nth),
            ..read(nth as f64, (5_000 + register(nth)) as f64, "A")
        };
        let history = History::validate((0..=35).map(reading).collect(), LIMITS);
        let parts = consumption(&history, (day(0.0), day(30.0)), true, Estimator::default());
        assert_eq!((total(&parts), parts[0].status()), (register(30) * KWH, Status::Estimated));
    }
}

#[test]
fn a_register_that_stands_still_is_frozen_only_if_the_meter_reports_an_error() {
    let still = || changed(|_| steady(11.0));
    assert_eq!(billed(still()), (880, Status::Measured, vec![]), "an empty flat");
    let with_error = |reading: Reading| Reading { has_error: reading.at >= day(12.0), ..reading };
    assert_eq!(billed(still().into_iter().map(with_error).collect()), (2_400, Status::Held, vec![Event::Frozen]));
    assert_eq!(billed(except(&[], 0.0).into_iter().map(with_error).collect()), (2_400, Status::Measured, vec![]));
}

#[test]
fn a_silent_meter_is_estimated_for_a_month_and_a_removed_one_not_at_all() {
    let until = |last: f64| daily(|days| (days <= last).then(|| steady(days)));
    assert_eq!(billed(until(9.0)), (2_400, Status::Estimated, vec![]));
    assert_eq!(billed(until(-9.0)), (2_400, Status::Held, vec![]));
    let removed =
        consumption(&History::validate(until(9.0), LIMITS), (day(0.0), day(30.0)), false, Estimator::default());
    assert_eq!((total(&removed), &removed[0].remarks[..]), (720 * KWH, &[Remark::Ended { at: day(9.0) }][..]));
    assert_eq!(month(Vec::new()), [Part { remarks: vec![Remark::NeverRead], ..Part::default() }]);
}

#[test]
fn a_boundary_that_is_hours_from_any_reading_says_so() {
    let at_six = (-20..=40).map(|days| f64::from(days) + 0.25).map(|days| read(days, steady(days), "A")).collect();
    let parts = month(at_six);
    assert_eq!(total(&parts), 2_400 * KWH);
    assert!(parts[0].remarks.contains(&Remark::Interpolated {
        before: day(29.25),
        after: day(30.25),
        method: Method::Linear
    }));
}

#[test]
fn neighbours_come_before_degree_days_and_those_before_time() {
    // It is twice as cold from the end of the month on.
    let cold = |days: f64| steady(days) + 80.0 * (days - 30.0).max(0.0);
    let history = History::validate(daily(|days| (!(26.0..35.0).contains(&days)).then(|| cold(days))), LIMITS);
    let neighbour = History::validate(daily(|days| Some(3.0 * cold(days))), LIMITS);
    let means = (-20..40).map(f64::from).map(|days| (day(days), day(days + 1.0), if days < 30.0 { 10.0 } else { 0.0 }));
    let weather = DegreeDays::new(means);
    let with = |neighbours: &[&History], weather| {
        let part = consumption(&history, (day(0.0), day(30.0)), true, Estimator { neighbours, weather }).remove(0);
        let [Remark::Interpolated { method, .. }] = part.remarks[..] else { return None };
        Some(((part.used? + KWH / 2) / KWH, method))
    };
    assert_eq!(with(&[&neighbour], Some(&weather)), Some((2_400, Method::Neighbours)));
    assert_eq!(with(&[&history], Some(&weather)), Some((2_400, Method::DegreeDays)), "that one has the same gap");
    assert_eq!(with(&[], None), Some((2_600, Method::Linear)));
}

fn edited(readings: Vec<Reading>, edits: &Edits) -> (i64, Status) {
    let history = History::edited(&edits.with_exchanges(readings), edits, LIMITS);
    let parts = consumption(&history, (day(0.0), day(30.0)), true, Estimator::default());
    ((total(&parts) + KWH / 2) / KWH, parts.iter().map(Part::status).max().expect("a part"))
}

#[test]
fn a_reading_by_hand_counts_before_the_polled_one_and_a_typing_error_is_held() {
    let by_hand = |days, kwh| vec![Reading { source: Source::Manual, ..read(days, kwh, "") }];
    let dead = || daily(|days| (days <= 9.0).then(|| steady(days)));
    let none = Edits::default();
    assert_eq!(edited([dead(), by_hand(30.0, steady(29.0))].concat(), &none), (2_320, Status::Manual));
    assert_eq!(edited([except(&[30.0], 0.0), by_hand(30.0, steady(30.0))].concat(), &none), (2_400, Status::Manual));
    for readings in [dead(), except(&[], 0.0)] {
        assert_eq!(edited([readings, by_hand(30.0, 5_440_000.0)].concat(), &none), (2_400, Status::Held));
    }
}

#[test]
fn voided_readings_do_not_count() {
    let slightly_high = || except(&[30.0], steady(30.0) + 70.0);
    assert_eq!(edited(slightly_high(), &Edits::default()), (2_470, Status::Measured));
    let edits = Edits { voids: vec![(day(30.0), day(30.0))], ..Edits::default() };
    assert_eq!(edited(slightly_high(), &edits), (2_400, Status::Estimated));
}

#[test]
fn a_recorded_exchange_explains_a_jump_also_if_its_time_is_a_little_off() {
    for (first, device) in [(300_000.0, "A"), (0.0, "A"), (7.0, "B")] {
        let new = |days: f64| read(days, first + 80.0 * (days - 11.5), device);
        let readings = || {
            let old = daily(|days| (days <= 11.0).then(|| steady(days)));
            [old, (12..=40).map(f64::from).map(new).collect()].concat()
        };
        for at in [10.5, 11.0, 11.5, 12.0, 12.9] {
            let exchange = Exchange { at: day(at), last: steady(11.5) as i64 * KWH, first: first as i64 * KWH };
            let edits = Edits { exchanges: vec![exchange], ..Edits::default() };
            assert_eq!(edited(readings(), &edits), (2_400, Status::Manual), "from {first}, recorded for {at}");
        }
    }
}

#[test]
fn the_evidence_of_a_part_is_the_readings_around_its_ends_and_events() {
    let jumped = daily(|days| (days != 30.0).then(|| steady(days) + if days < 12.0 { 0.0 } else { 7e6 }));
    let history = History::validate(jumped, LIMITS);
    let parts = consumption(&history, (day(0.0), day(30.0)), true, Estimator::default());
    assert_eq!(parts[0].evidence(&history), [0.0, 11.0, 12.0, 29.0, 31.0].map(day));
}

#[derive(Debug, Clone, Copy)]
enum Fault {
    Missing,
    Zero,
    Spike(i64),
    Reset,
    Exchange(i64),
    Jump(i64),
    UnitChange,
    Frozen,
}

fn fault() -> impl Strategy<Value = Fault> {
    let far = || 100_000..5_000_000_i64;
    prop_oneof![
        Just(Fault::Missing),
        Just(Fault::Zero),
        far().prop_map(Fault::Spike),
        Just(Fault::Reset),
        (0..90_000_i64).prop_map(Fault::Exchange),
        far().prop_map(Fault::Jump),
        Just(Fault::UnitChange),
    ]
}

/// A frozen register comes alone, and for two days at least: behind another fault, nothing would show that it stood still.
fn faults() -> impl Strategy<Value = Vec<(usize, usize, Fault)>> {
    prop_oneof![
        9 => proptest::collection::vec((2..68_usize, 0..4_usize, fault()), 1..4),
        1 => (2..68_usize, 1..40_usize).prop_map(|(begin, days)| vec![(begin, days, Fault::Frozen)]),
    ]
}

/// Daily readings of a meter that used `kwh` on each day. A fault has its first day, and the further days for which it lasts if it ends.
fn with_faults(first: i64, kwh: &[i64], faults: &[(usize, usize, Fault)]) -> Vec<Reading> {
    let (mut register, mut factor, mut device, mut readings) = (first, 1, 0, Vec::new());
    let mut last_factor = 1;
    for (nth, used) in kwh.iter().enumerate() {
        let (mut shown, mut has_error, mut is_missing) = (None, false, false);
        for (_, _, fault) in faults.iter().filter(|(begin, days, _)| (*begin..=begin + days).contains(&nth)) {
            match fault {
                Fault::Missing => is_missing = true,
                Fault::Zero => shown = Some(0),
                Fault::Spike(by) => shown = Some(register + by),
                Fault::Frozen => has_error = true,
                _ => {}
            }
        }
        register += if has_error { 0 } else { *used };
        for (_, _, fault) in faults.iter().filter(|(begin, ..)| *begin == nth) {
            match *fault {
                // A register that was nearly zero would not show it.
                Fault::Reset if register > 2_000 => register = used / 2,
                Fault::Exchange(first) => (register, factor, device) = (first, 1, device + 1),
                Fault::Jump(by) => register += by,
                // A device that is wrong from its first reading shows no change.
                Fault::UnitChange
                    if readings.last().is_some_and(|last: &Reading| last.device == device.to_string()) =>
                {
                    factor *= 10;
                }
                _ => {}
            }
        }
        if !is_missing {
            let kwh = shown.unwrap_or(register) * factor;
            let unit_changed = std::mem::replace(&mut last_factor, factor) != factor;
            readings.push(Reading { has_error, unit_changed, ..read(nth as f64, kwh as f64, &device.to_string()) });
        }
    }
    readings
}

fn usage() -> impl Strategy<Value = Vec<i64>> {
    // Summer, with hot water only or with nothing, and then winter.
    (0..70_usize, 0..4_i64, 10..150_i64, proptest::collection::vec(50..200_i64, 70)).prop_map(
        |(autumn, summer, winter, percent)| {
            percent
                .iter()
                .enumerate()
                .map(|(nth, percent)| if nth < autumn { summer } else { winter } * percent / 100)
                .collect()
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, rng_seed: RngSeed::Fixed(27), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_clean_history_is_measured_exactly(first in 0..900_000_i64, kwh in usage(), scale in prop_oneof![Just(1_i64), Just(100)]) {
        let kwh: Vec<_> = kwh.iter().map(|kwh| kwh * scale).collect();
        let history = History::validate(with_faults(first, &kwh, &[]), LIMITS);
        let parts = consumption(&history, (day(20.0), day(50.0)), true, Estimator::default());
        prop_assert_eq!((total(&parts), &parts[0].remarks), (kwh[21..=50].iter().sum::<i64>() * KWH, &vec![]));
    }

    #[test]
    fn no_amount_is_wrong_without_a_flag_and_adjacent_periods_add_up(
        first in 20_000..80_000_i64,
        kwh in usage(),
        faults in faults(),
        middle in 20.0..50.0_f64,
    ) {
        let history = History::validate(with_faults(first, &kwh, &faults), LIMITS);
        let between = |from, to| consumption(&history, (day(from), day(to)), true, Estimator::default());
        let (parts, truth) = (between(20.0, 50.0), kwh[21..=50].iter().sum::<i64>() * KWH);
        let status = parts.iter().map(Part::status).max();
        // A reset a few days before the register is full looks like a rollover.
        let mut remarks = parts.iter().flat_map(|part| &part.remarks);
        let is_flagged = status > Some(Status::Measured) || remarks.any(|remark| matches!(remark, Remark::Event { event: Event::Rollover, .. }));
        prop_assert!(total(&parts) == truth || is_flagged, "{parts:?} for {truth}");
        // An estimate is never off by more than the meter uses in a few winter weeks.
        prop_assert!((total(&parts) - truth).abs() <= 4_000 * KWH || status == Some(Status::Held), "{parts:?} for {truth}");
        prop_assert_eq!(total(&between(20.0, middle)) + total(&between(middle, 50.0)), total(&parts));
    }

    #[test]
    fn any_readings_give_a_result(readings in proptest::collection::vec((0..90_u64, any::<i64>(), 0..3_u8, any::<bool>()), 0..30), shift in 0..64_u32) {
        let reading = |(at, value, device, flag): (u64, i64, u8, bool)| {
            Reading { at: at * DAY / 2, value: value >> shift, device: "A".repeat(device.into()), has_error: flag, unit_changed: !flag, is_ambiguous: at % 11 == 0, source: if at % 7 == 0 { Source::Installed } else { Source::Polled } }
        };
        let history = History::validate(readings.into_iter().map(reading).collect(), LIMITS);
        prop_assert!(!consumption(&history, (10 * DAY, 40 * DAY), true, Estimator::default()).is_empty());
    }
}
