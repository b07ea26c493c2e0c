//! Rules on a made-up building, from its readings on: a main meter and six homes, in changing winter weather.

mod daily;
mod people;
mod rooms;
mod valves;

use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::{Date, date};
use proptest::prelude::*;

use super::*;
use crate::input::WINDOW_DAYS;
use crate::physics::{self, KELVIN, KWH, LITRE};
use crate::summary::DaySummary;
use crate::{HOUR, Sample, Used};

const DAY: u64 = 24 * HOUR;
const DAYS: usize = 80;
const MAIN: usize = 0;
const HOME: usize = 1;
/// Faults begin at noon of this day.
const BEGIN: usize = 30;

/// What happens at a meter in one hour.
#[derive(Debug, Clone, Copy)]
struct Hour {
    /// J and mL that the registers count.
    energy: f64,
    volume: f64,
    supply: f64,
    return_: f64,
    is_closed: bool,
    is_read: bool,
}

type Fault = fn(Hour) -> Hour;

const FAULTS: [(Kind, usize, Fault); 9] = [
    (Kind::PoorCooling, HOME, |hour| Hour { volume: hour.volume * 3.0, return_: 60.0 * KELVIN, ..hour }),
    (Kind::SwappedSensors, HOME, |hour| Hour { energy: 0.0, supply: hour.return_, return_: hour.supply, ..hour }),
    (Kind::StuckMeter, HOME, |hour| Hour { energy: 0.0, volume: 0.0, ..hour }),
    (Kind::StuckMeter, HOME, |hour| Hour { energy: 0.0, ..hour }),
    (Kind::EnergyMismatch, HOME, |hour| Hour { energy: hour.energy * 0.7, ..hour }),
    (Kind::ValveLeak, HOME, |hour| Hour { is_closed: true, ..scaled(hour, 0.3) }),
    (Kind::Imbalance, MAIN, |hour| scaled(hour, 1.2)),
    (Kind::Imbalance, MAIN, |hour| scaled(hour, 0.8)),
    (Kind::SensorDrift, HOME, |hour| Hour { energy: hour.energy * 0.8, return_: 46.0 * KELVIN, ..hour }),
];

fn scaled(hour: Hour, factor: f64) -> Hour {
    Hour { energy: hour.energy * factor, volume: hour.volume * factor, ..hour }
}

fn day_of(day: usize) -> Date {
    date(2026, 12, 1) + (day as i64).days()
}

fn outdoor(day: usize) -> f64 {
    2.0 + 6.0 * (day as f64 / 3.0).sin()
}

fn healthy(meter: usize, hour: usize) -> Hour {
    if meter == MAIN {
        let homes = (1..=6).map(|home| healthy(home, hour).energy).sum::<f64>();
        let home = healthy(HOME, hour);
        return scaled(home, 1.08 * homes / home.energy);
    }
    let habit = 1.0 + 0.1 * ((hour / 24 * 7 + meter * 3) as f64).sin();
    let energy = (20.0 - outdoor(hour / 24)) * (0.15 + 0.01 * meter as f64) * habit * KWH;
    let volume = physics::volume(energy, 30.0 * KELVIN).expect("it cools");
    Hour { energy, volume, supply: 70.0 * KELVIN, return_: 40.0 * KELVIN, is_closed: false, is_read: true }
}

/// Its displays show whole kWh and tens of litres. It is read every so many hours.
fn days(every: usize, hours: impl Fn(usize) -> Hour) -> Vec<Option<DaySummary>> {
    days_as_sent(every, hours, |sample| sample)
}

/// The same of a meter that does not send all that it shows.
fn days_as_sent(every: usize, hours: impl Fn(usize) -> Hour, sent: fn(Sample) -> Sample) -> Vec<Option<DaySummary>> {
    let (mut energy, mut volume, mut samples) = (5_000.0 * KWH, 90_000.0 * LITRE, Vec::new());
    let shown = |value: f64, step: f64| Some((value / step) as i64 * step as i64);
    for (number, hour) in (0..=DAYS * 24).map(hours).enumerate() {
        samples.extend((hour.is_read && number % every == 0).then(|| Sample {
            at: number as u64 * HOUR,
            energy: shown(energy, KWH),
            volume: shown(volume, 10.0 * LITRE),
            flow: Some(hour.volume as i64),
            supply: Some(hour.supply as i64),
            return_: Some(hour.return_ as i64),
            is_closed: hour.is_closed,
        }));
        (energy, volume) = (energy + hour.energy, volume + hour.volume);
    }
    let samples = Vec::from_iter(samples.into_iter().map(sent));
    let at = |at| samples.get(samples.binary_search_by_key(&at, |sample| sample.at).ok()?);
    let summary = |from| {
        let (begin, end) = (at(from)?, at(from + DAY)?);
        let used = |register: fn(&Sample) -> Option<i64>| {
            Some(Used { amount: register(end)? - register(begin)?, estimated: 0 })
        };
        Some(DaySummary::of((from, from + DAY), used(|sample| sample.energy), used(|sample| sample.volume), &samples))
    };
    (0..DAYS as u64).map(|day| summary(day * DAY)).collect()
}

struct Building {
    meters: Vec<Vec<Option<DaySummary>>>,
    calibration_due: Option<Date>,
    target_cooling: Option<i32>,
    /// Each meter has a building of its own.
    is_street: bool,
    has_accounts: Option<bool>,
    /// Those of [`HOME`].
    suspensions: Vec<Range<Date>>,
}

impl Building {
    /// `change` gets the meter, the number of the hour, and what a healthy meter has in it.
    fn new(every: usize, change: impl Fn(usize, usize, Hour) -> Hour) -> Self {
        let meter = |meter| days(every, |hour| change(meter, hour, healthy(meter, hour)));
        Self {
            meters: (0..=6).map(meter).collect(),
            calibration_due: None,
            target_cooling: None,
            is_street: false,
            has_accounts: None,
            suspensions: Vec::new(),
        }
    }

    fn with_fault(every: usize, (_, faulty, fault): (Kind, usize, Fault), end: usize) -> Self {
        let is_faulty = |meter, hour| meter == faulty && (BEGIN * 24 + 12..end * 24).contains(&hour);
        Self::new(every, |meter, number, hour| if is_faulty(meter, number) { fault(hour) } else { hour })
    }

    fn findings(&self, last: usize, open: &[Vec<Finding>]) -> Vec<Vec<Finding>> {
        self.findings_after(last, open, &[])
    }

    fn findings_after(
        &self,
        last: usize,
        open: &[Vec<Finding>],
        story: &[(usize, Kind, Range<usize>)],
    ) -> Vec<Vec<Finding>> {
        let closed = || story.iter().filter(|(_, kind, days)| kind.upsets_past() && days.end < last);
        let known = |back: usize| last.checked_sub(WINDOW_DAYS - 1 - back);
        let window = |days: &Vec<_>| (0..WINDOW_DAYS).map(|day| *days.get(known(day)?)?).collect::<Vec<_>>();
        let windows: Vec<_> = self.meters.iter().map(window).collect();
        // Room sensors follow the meters.
        let place = |meter: usize| match (meter, self.is_street) {
            (_, true) => ["", "", "Elm", &meter.to_string(), "", ""].map(str::to_owned),
            (MAIN, _) => ["", "", "Elm", "3", "", ""].map(str::to_owned),
            _ => ["", "", "Elm", "3", "", &(meter % 6).to_string()].map(str::to_owned),
        };
        let places: Vec<_> = (0..windows.len()).map(place).collect();
        let meters = windows.iter().zip(&places).enumerate().map(|(meter, (days, place))| Meter {
            place: metering_model::place::PlacePath(place.each_ref().map(String::as_str)),
            days,
            calibration_due: self.calibration_due,
            target_cooling: self.target_cooling,
            is_vacant: self.has_accounts == Some(false),
            has_account: self.has_accounts == Some(true),
            suspensions: if Some(place) == places.get(HOME) { &self.suspensions } else { &[] },
            faulty_until: closed().filter(|told| told.0 == meter).map(|told| day_of(told.2.end - 1)).max(),
            open: open.get(meter).map_or(&[], Vec::as_slice),
        });
        let outdoor: Vec<_> = (0..=last).map(|day| Some((outdoor(day) * KELVIN) as i32)).collect();
        findings(&Period { last: day_of(last), outdoor: &outdoor }, &meters.collect::<Vec<_>>())
    }

    /// Analyses day after day. Each finding with its meter and the days after which it held.
    fn story(&self) -> Vec<(usize, Kind, Range<usize>)> {
        let (mut open, mut story) = (Vec::new(), Vec::<(usize, Kind, Range<usize>)>::new());
        for day in 0..DAYS {
            open = self.findings_after(day, &open, &story);
            for (meter, kind) in
                open.iter().enumerate().flat_map(|(meter, all)| all.iter().map(move |one| (meter, one.kind)))
            {
                match story.iter_mut().find(|told| (told.0, told.1, told.2.end) == (meter, kind, day)) {
                    Some((_, _, days)) => days.end += 1,
                    None => story.push((meter, kind, day..day + 1)),
                }
            }
        }
        story
    }

    fn story_of(&self, meter: usize) -> Vec<(Kind, Range<usize>)> {
        self.story().into_iter().filter(|told| told.0 == meter).map(|(_, kind, days)| (kind, days)).collect()
    }
}

#[test]
fn a_healthy_building_has_no_finding_however_often_it_is_read() {
    for every in [1, 6, 24] {
        assert_eq!(Building::new(every, |_, _, hour| hour).story(), []);
    }
}

#[test]
fn each_fault_is_found_within_four_days_as_one_finding_that_closes_after_the_repair() {
    for (every, fault) in [1, 24].into_iter().flat_map(|every| FAULTS.map(|fault| (every, fault))) {
        let story = Building::with_fault(every, fault, 40).story_of(fault.1);
        let is_told = |(kind, days): &(Kind, Range<usize>)| {
            let closed_by = if *kind == Kind::ValveLeak { 49 } else { 43 };
            // A drift has to outlast a long weekend.
            let opened_by = BEGIN + 2 + usize::from(*kind == Kind::SensorDrift);
            *kind == fault.0 && (BEGIN + 1..=opened_by).contains(&days.start) && (41..=closed_by).contains(&days.end)
        };
        assert!(matches!(&story[..], [only] if is_told(only)), "{:?}, every {every} h: {story:?}", fault.0);
    }
}

#[test]
fn a_suspended_home_is_reported_only_if_it_draws_heat() {
    let suspended = |building| Building { suspensions: Vec::from([day_of(BEGIN)..day_of(50)]), ..building };
    for every in [1, 24] {
        // The risers keep its pipes warm, as those of a stuck meter are.
        let still = || Building::with_fault(every, (Kind::StuckMeter, HOME, |hour| scaled(hour, 0.0)), 50);
        assert_eq!(still().story_of(HOME).first().expect("a finding").0, Kind::StuckMeter);
        assert_eq!(suspended(still()).story_of(HOME), []);
        let heated = suspended(Building::new(every, |_, _, hour| hour));
        assert_eq!(heated.story(), [(HOME, Kind::HeatWhileSuspended, BEGIN + 1..52)]);
    }
}

/// After which day the home's first finding of `kind` holds.
fn first_day(building: &Building, kind: Kind) -> Option<usize> {
    building.story_of(HOME).into_iter().find(|(found, _)| *found == kind).map(|(_, days)| days.start)
}

#[test]
fn one_bad_day_opens_a_finding_of_a_large_consumer_and_none_of_a_home() {
    let off_for_a_day = |size: f64| {
        let is_off = |meter, hour: usize| meter == HOME && hour / 24 == BEGIN;
        Building::new(1, |meter, number, hour| scaled(hour, if is_off(meter, number) { 0.0 } else { size }))
    };
    assert_eq!(first_day(&off_for_a_day(20.0), Kind::StuckMeter), Some(BEGIN));
    assert_eq!(first_day(&off_for_a_day(1.0), Kind::StuckMeter), None);
}

#[test]
fn two_days_together_show_an_energy_error_that_rounding_hides_in_each() {
    // Displayed tens of litres and whole kWh explain over a fifth of 4 kWh.
    let hourly = |kwh: f64| kwh * KWH / 24.0;
    let small = |counted: f64, hour: Hour| {
        let volume = physics::volume(hourly(2.0), 30.0 * KELVIN).expect("it cools");
        Hour { energy: hourly(counted), volume, ..hour }
    };
    let building = |is_faulty: fn(usize) -> bool| {
        Building::new(1, |_, number, hour| scaled(small(if is_faulty(number / 24) { 1.0 } else { 2.0 }, hour), 2.2))
    };
    assert!(first_day(&building(|day| day >= BEGIN), Kind::EnergyMismatch).is_some_and(|day| day <= BEGIN + 2));
    assert_eq!(first_day(&building(|day| day == BEGIN), Kind::EnergyMismatch), None);
}

#[test]
fn a_small_use_shows_a_stuck_meter_after_more_days() {
    // Under two steps of the display a day.
    let small = |hour: Hour| scaled(hour, 18.0 * KWH / 24.0 / hour.energy);
    let mut building = Building::new(1, |meter, number, hour| Hour {
        energy: if meter == HOME && number / 24 >= BEGIN { 0.0 } else { small(hour).energy / 10.0 },
        ..small(hour)
    });
    for day in building.meters.iter_mut().flatten().flatten() {
        (day.energy, day.counted_energy) = (day.energy.map(|it| it * 10), day.counted_energy.map(|it| it * 10));
    }
    assert_eq!(first_day(&building, Kind::StuckMeter), Some(BEGIN + 2));
}

#[test]
fn a_fault_that_outlasts_the_window_stays_open() {
    for fault in FAULTS {
        let story = Building::with_fault(1, fault, DAYS + 1).story_of(fault.1);
        assert!(matches!(&story[..], [(_, days)] if days.end == DAYS), "{:?}: {story:?}", fault.0);
    }
}

#[test]
fn the_repair_of_an_old_fault_closes_its_finding_and_opens_no_other() {
    for fault in FAULTS.into_iter().filter(|fault| fault.1 == HOME) {
        let story = Building::with_fault(1, fault, BEGIN + 32).story_of(HOME);
        assert!(matches!(&story[..], [(_, days)] if days.end < DAYS), "{:?}: {story:?}", fault.0);
    }
}

#[test]
fn one_analysis_finds_since_when_a_fault_has_lasted_and_shows_the_window() {
    for fault in FAULTS {
        let found = Building::with_fault(1, fault, DAYS).findings(BEGIN + 10, &[]).swap_remove(fault.1);
        let [finding] = &found[..] else { unreachable!("{:?}: {found:?}", fault.0) };
        assert!([day_of(BEGIN), day_of(BEGIN + 1)].contains(&finding.since) && finding.cost > 0, "{finding:?}");
        let newest = finding.evidence.last().map(|point| (point.day, point.value, point.expected));
        assert_eq!(newest, Some((day_of(BEGIN + 10), Some(finding.value), Some(finding.expected))));
        assert_eq!(finding.evidence.len(), WINDOW_DAYS);
    }
}

#[test]
fn silence_neither_opens_nor_closes_a_finding() {
    let silent = |meter, number, faulty, hour| Hour { is_read: meter != faulty || number < 36 * 24, ..hour };
    assert_eq!(Building::new(1, |meter, number, hour| silent(meter, number, HOME, hour)).story(), []);
    for (kind, faulty, fault) in FAULTS {
        let building = Building::new(1, |meter, number, hour| {
            silent(meter, number, faulty, if meter == faulty && number >= BEGIN * 24 { fault(hour) } else { hour })
        });
        let opened = BEGIN + if kind == Kind::SensorDrift { 3 } else { 1 };
        assert_eq!(building.story_of(faulty), [(kind, opened..DAYS)]);
    }
}

#[test]
fn a_finding_closes_when_an_edit_has_repaired_its_days() {
    for fault in FAULTS.into_iter().filter(|fault| fault.0 != Kind::ValveLeak) {
        let open = Building::with_fault(1, fault, DAYS).findings(BEGIN + 2, &[]);
        assert_eq!(Building::new(1, |_, _, hour| hour).findings(BEGIN + 2, &open).concat(), []);
    }
}

#[test]
fn cooling_that_hovers_at_its_limit_is_one_finding() {
    let mut building = Building::new(1, |meter, number, hour| {
        let cooling = if number / 24 % 8 < 3 { 20.0 } else { 22.0 };
        let poor = Hour { volume: hour.volume * 30.0 / cooling, return_: hour.supply - cooling * KELVIN, ..hour };
        if meter == HOME { poor } else { hour }
    });
    building.target_cooling = Some(30_000);
    assert_eq!(building.story(), [(HOME, Kind::PoorCooling, 1..DAYS)]);
}

#[test]
fn a_closed_valve_the_end_of_the_season_and_a_stuck_home_raise_nothing_else() {
    let closed = |hour| Hour { is_closed: true, ..scaled(hour, 0.0) };
    assert_eq!(Building::with_fault(1, (Kind::ValveLeak, HOME, closed), DAYS).story_of(HOME), []);
    let stopped = Building::new(1, |meter, number, hour| scaled(hour, f64::from(meter == MAIN || number < BEGIN * 24)));
    assert!(stopped.story().iter().all(|(meter, _, _)| *meter == MAIN));
    assert_eq!(Building::with_fault(1, (Kind::StuckMeter, HOME, |hour| scaled(hour, 0.0)), 40).story_of(MAIN), []);
}

#[test]
fn water_that_passes_uncooled_is_poor_cooling_and_no_stuck_meter_until_it_stops() {
    let building = Building::new(1, |meter, number, hour| match (meter, number / 24) {
        (HOME, ..20) => Hour { energy: 0.0, volume: 500.0 * LITRE, return_: hour.supply - 0.5 * KELVIN, ..hour },
        (HOME, _) => scaled(hour, 0.0),
        _ => hour,
    });
    assert_eq!(building.story_of(HOME), [(Kind::PoorCooling, 1..22)]);
}

#[test]
fn standing_water_and_chilled_water_are_no_swapped_sensors() {
    let standing = |hour: Hour| Hour { supply: 45.0 * KELVIN, return_: 58.0 * KELVIN, ..scaled(hour, 0.0) };
    assert_eq!(Building::new(1, |_, number, hour| if number % 24 < 14 { standing(hour) } else { hour }).story(), []);
    let chilled = Building::new(1, |_, _, hour| Hour { energy: 0.0, supply: 7_000.0, return_: 12_000.0, ..hour });
    assert_eq!(chilled.story(), []);
}

#[test]
fn a_valve_that_opens_between_readings_does_not_leak() {
    let closed = |at, volume| Sample { at, volume: Some(volume), flow: Some(0), is_closed: true, ..Sample::default() };
    let day = DaySummary::of((0, DAY), None, None, &[closed(0, 1_000), closed(DAY, 900_000)]);
    assert_eq!((day.closed_minutes, day.closed_volume, day.counted_volume), (0, 0, Some(899_000)));
}

#[test]
fn the_base_flow_shows_a_pause_and_no_tap_and_comes_from_the_register_only_if_that_is_read_often() {
    let base = |every, paused_hours: usize, sent| {
        let litres = |hour: usize| {
            if hour < paused_hours {
                0.0
            } else if hour == 19 {
                300.0
            } else {
                20.0
            }
        };
        let hour = |number: usize| Hour { volume: litres(number % 24) * LITRE, ..healthy(HOME, number) };
        days_as_sent(every, hour, sent).remove(1)?.base_flow
    };
    let [all, no_flow]: [fn(Sample) -> Sample; 2] = [|sample| sample, |sample| Sample { flow: None, ..sample }];
    assert_eq!([base(1, 0, all), base(1, 0, no_flow), base(24, 0, all)], [Some(20_000); 3]);
    assert_eq!([base(1, 6, all), base(1, 6, no_flow), base(24, 0, no_flow)], [Some(0), Some(0), None]);
}

#[test]
fn a_calibration_is_due_ninety_days_ahead_and_costs_more_once_it_has_run_out() {
    let building = Building { calibration_due: Some(day_of(100)), ..Building::new(24, |_, _, hour| hour) };
    assert_eq!(building.story_of(HOME), [(Kind::CalibrationDue, 10..DAYS)]);
    let [due, overdue] = [100, 101].map(|day| building.findings(day, &[]).swap_remove(HOME).remove(0));
    assert_eq!((due.since, due.value, overdue.value), (day_of(10), 0, -1));
    assert!(overdue.cost > 4 * due.cost);
}

fn any_sample() -> impl Strategy<Value = Sample> {
    let value = || proptest::option::of(prop_oneof![Just(0), 0..100_000_i64, any::<i64>()]);
    (0..4 * DAY, [value(), value(), value(), value(), value()], any::<bool>()).prop_map(
        |(at, [energy, volume, flow, supply, return_], is_closed)| Sample {
            at,
            energy,
            volume,
            flow,
            supply,
            return_,
            is_closed,
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn no_readings_give_a_negative_cost_or_a_finding_from_the_future(
        mut samples in proptest::collection::vec(any_sample(), 0..40),
        amount in any::<i64>(),
    ) {
        samples.sort_by_key(|sample| sample.at);
        let used = Some(Used { amount, estimated: 0 });
        let day = |day: u64| Some(DaySummary::of((day % 4 * DAY, (day % 4 + 1) * DAY), used, used, &samples));
        let days: Vec<_> = (0..WINDOW_DAYS as u64).map(day).collect();
        let meter = Meter { days: &days, target_cooling: Some(30_000), ..Meter::default() };
        for finding in findings(&Period { last: day_of(0), outdoor: &[] }, &[meter; 4]).concat() {
            prop_assert!(finding.cost >= 0 && finding.since <= day_of(0), "{finding:?}");
        }
    }

    #[test]
    fn adjacent_days_count_each_interval_once(gaps in proptest::collection::vec(1..DAY, 1..200)) {
        let times = gaps.iter().scan(DAY + 2 * HOUR, |at, gap| Some(std::mem::replace(at, *at + gap)));
        let samples: Vec<_> = times.map(|at| Sample { at, energy: Some(at as i64), ..Sample::default() }).collect();
        let days = (0..203).filter_map(|day| DaySummary::of((day * DAY, (day + 1) * DAY), None, None, &samples).counted_energy);
        prop_assert_eq!(days.sum::<i64>(), gaps.iter().rev().skip(1).sum::<u64>() as i64);
    }
}
