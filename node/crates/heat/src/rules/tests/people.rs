//! What people do, and the faults that look like it.

use super::*;
use crate::finding::Indication;

fn on_days(days: Range<usize>, change: Fault) -> Building {
    Building::new(
        1,
        |meter, number, hour| if meter == HOME && days.contains(&(number / 24)) { change(hour) } else { hour },
    )
}

/// Each home is a customer with a building of its own.
fn houses(building: Building) -> Building {
    Building { is_street: true, ..building }
}

#[test]
fn guests_and_holidays_are_not_unusual() {
    let saturday = (BEGIN..).find(|day| day_of(*day).weekday() == jiff::civil::Weekday::Saturday).expect("a week");
    for street in [|building| building, houses] {
        assert_eq!(street(on_days(saturday..saturday + 2, |hour| scaled(hour, 2.0))).story_of(HOME), []);
        assert_eq!(street(on_days(BEGIN..BEGIN + 14, |hour| scaled(hour, 0.3))).story_of(HOME), []);
    }
    let turned_off = |hour| Hour { supply: 17.0 * KELVIN, return_: 17.0 * KELVIN, ..scaled(hour, 0.0) };
    assert_eq!(on_days(BEGIN..DAYS, turned_off).story_of(HOME), []);
}

#[test]
fn much_more_heat_is_unusual_after_two_days_in_a_house_and_ten_in_a_flat_until_it_has_become_usual() {
    let more = || on_days(BEGIN..DAYS, |hour| scaled(hour, 2.5));
    for (building, first) in [(houses(more()), BEGIN + 1), (more(), BEGIN + 9)] {
        let story = building.story_of(HOME);
        assert!(
            matches!(&story[..], [(Kind::UnusualUse, days)] if days.start == first && days.end < DAYS),
            "{story:?}"
        );
    }
}

#[test]
fn unusual_use_is_found_in_the_first_week_of_the_season() {
    let building = Building::new(1, |meter, number, hour| match number / 24 {
        ..BEGIN => scaled(hour, 0.0),
        day if meter == HOME && day >= BEGIN + 4 => scaled(hour, 2.0),
        _ => healthy(HOME, number),
    });
    assert_eq!(first_day(&houses(building), Kind::UnusualUse), Some(BEGIN + 5));
}

#[test]
fn the_evidence_says_which_part_to_check() {
    let cases: [(Fault, _); 5] = [
        (|hour| scaled(hour, 0.0), Indication::FlowSensor),
        (|hour| Hour { energy: 0.0, ..hour }, Indication::Calculator),
        (|hour| Hour { volume: hour.volume * 3.0, return_: 60.0 * KELVIN, ..hour }, Indication::NewBypass),
        (|hour| Hour { energy: hour.energy * 0.8, return_: 46.0 * KELVIN, ..hour }, Indication::ReturnSensor),
        (|hour| Hour { energy: hour.energy * 1.2, supply: 76.0 * KELVIN, ..hour }, Indication::SupplySensor),
    ];
    for (fault, indication) in cases {
        let found = on_days(BEGIN..DAYS, fault).findings(BEGIN + 4, &[]).swap_remove(HOME);
        assert_eq!(Vec::from_iter(found.iter().map(|finding| finding.indication)), [Some(indication)]);
    }
}

/// From [`BEGIN`] on, at the home's meter, which is read every so many hours. `change` gets the days since then.
fn since_begin(every: usize, change: impl Fn(usize, Hour) -> Hour) -> Building {
    Building::new(every, |meter, number, hour| match (number / 24).checked_sub(BEGIN) {
        Some(day) if meter == HOME => change(day, hour),
        _ => hour,
    })
}

/// The same of a change that is no miscount, so the main meter counts it too.
fn seen_by_main(every: usize, change: impl Fn(usize, Hour) -> Hour) -> Building {
    Building::new(every, |meter, number, hour| {
        let was = healthy(HOME, number);
        let day = (number / 24).checked_sub(BEGIN);
        let is = day.map_or(was, |day| change(day, was));
        match meter {
            HOME => is,
            MAIN => Hour {
                energy: hour.energy + is.energy - was.energy,
                volume: hour.volume + is.volume - was.volume,
                ..hour
            },
            _ => hour,
        }
    })
}

/// The same heat, from water that is cooled by so many K.
fn cooled_by(kelvin: f64, hour: Hour) -> Hour {
    Hour { volume: hour.volume * 30.0 / kelvin, return_: hour.supply - kelvin * KELVIN, ..hour }
}

#[test]
fn a_faint_drift_adds_up_over_days_and_closed_radiators_are_none() {
    for every in [1, 24] {
        let warmer = |_, hour: Hour| Hour { energy: hour.energy * 1.1, supply: 73.0 * KELVIN, ..hour };
        let first = first_day(&since_begin(every, warmer), Kind::SensorDrift);
        assert!(first.is_some_and(|day| day < BEGIN + 6), "every {every} h: {first:?}");
        assert_eq!(seen_by_main(every, |_, hour| cooled_by(22.0, hour)).story_of(HOME), []);
    }
}

#[test]
fn a_bypass_opens_in_a_step_and_a_thermostat_gradually() {
    assert_eq!(first_day(&since_begin(1, |_, hour| cooled_by(14.0, hour)), Kind::PoorCooling), Some(BEGIN + 3));
    let gradually = since_begin(1, |day, hour| cooled_by((30.0 - 1.5 * day as f64).max(14.0), hour));
    assert_eq!(first_day(&gradually, Kind::PoorCooling), None);
}

#[test]
fn four_fifths_more_water_for_the_same_heat_is_a_bypass_in_a_building_but_not_in_a_flat() {
    for every in [1, 24] {
        let found_at = |faulty: usize| {
            let fault: Fault = |hour| cooled_by(30.0 / 1.8, hour);
            let story = Building::with_fault(every, (Kind::PoorCooling, faulty, fault), DAYS).story_of(faulty);
            story.into_iter().find(|(kind, _)| *kind == Kind::PoorCooling).map(|(_, days)| days.start)
        };
        assert!(found_at(MAIN).is_some_and(|day| day <= BEGIN + 4), "{:?}", found_at(MAIN));
        assert_eq!(found_at(HOME), None);
    }
}

#[test]
fn a_trickle_at_the_daily_reading_is_no_mismatch_but_a_wrong_unit_is() {
    let always = |change: Fault| Building::new(24, |meter, _, hour| if meter == HOME { change(hour) } else { hour });
    assert_eq!(always(|hour| Hour { return_: 67.0 * KELVIN, ..hour }).story_of(HOME), []);
    for wrong in [
        |hour: Hour| Hour { energy: hour.energy * 10.0, ..hour },
        |hour: Hour| Hour { energy: hour.energy / 10.0, ..hour },
    ] {
        assert!(first_day(&always(wrong), Kind::EnergyMismatch).is_some());
    }
}

#[test]
fn a_flat_that_is_lived_in_again_uses_nothing_unusual() {
    let moved_in = Building::new(1, |meter, number, hour| match (meter, number / 24) {
        (HOME, ..BEGIN) => scaled(hour, 0.3),
        (HOME, _) => scaled(hour, 2.5),
        _ => hour,
    });
    assert_eq!(first_day(&moved_in, Kind::UnusualUse), None);
}

#[test]
fn a_factor_that_counts_too_much_is_found_and_taps_that_the_samples_miss_are_none() {
    let more = since_begin(1, |_, hour| Hour { energy: hour.energy * 1.3, ..hour });
    assert_eq!(first_day(&more, Kind::EnergyMismatch), Some(BEGIN + 1));
    assert_eq!(on_days(BEGIN..BEGIN + 8, |hour| Hour { return_: 55.0 * KELVIN, ..hour }).story_of(HOME), []);
}

#[test]
fn water_that_has_cooled_in_a_pause_is_no_mismatch_and_hides_no_wrong_factor() {
    let mismatch = |cooled: f64, factor: f64, from_day: usize| {
        let pausing = |number: usize, hour: Hour| {
            let return_ = hour.return_ - cooled * KELVIN * (1.0 + 0.25 * (2.4 * (number / 24) as f64).sin());
            let energy = hour.energy * if number / 24 >= from_day { factor } else { 1.0 };
            scaled(Hour { return_, energy, ..hour }, if number.is_multiple_of(3) { 0.0 } else { 1.5 })
        };
        let building = Building::new(1, |meter, number, hour| if meter == HOME { pausing(number, hour) } else { hour });
        first_day(&building, Kind::EnergyMismatch)
    };
    assert_eq!(mismatch(11.0, 1.0, 0), None);
    assert!(mismatch(11.0, 0.7, BEGIN).is_some_and(|day| (BEGIN..BEGIN + 4).contains(&day)));
    assert!(mismatch(0.0, 0.7, 0).is_some_and(|day| day < 10));
}

#[test]
fn a_meter_that_counts_next_to_nothing_unbalances_no_building() {
    let building =
        since_begin(24, |day, hour| Hour { energy: hour.energy * if day % 4 == 3 { 0.02 } else { 0.4 }, ..hour });
    assert_eq!(first_day(&building, Kind::EnergyMismatch), Some(BEGIN + 1));
    assert!(building.story_of(MAIN).iter().all(|(_, days)| days.start > BEGIN + 18), "{:?}", building.story_of(MAIN));
}

#[test]
fn a_step_in_the_water_is_no_bypass_if_it_brings_more_heat_or_a_cooling_that_the_home_has_had() {
    assert_eq!(first_day(&since_begin(1, |_, hour| cooled_by(14.0, scaled(hour, 1.7))), Kind::PoorCooling), None);
    let every_week = Building::new(
        1,
        |meter, number, hour| if meter == HOME && number / 24 % 7 < 3 { cooled_by(17.0, hour) } else { hour },
    );
    assert_eq!(first_day(&every_week, Kind::PoorCooling), None);
}

#[test]
fn a_home_whose_heating_is_off_keeps_a_pipe_warm_without_a_finding() {
    let idle = |hour: Hour| cooled_by(3.0, scaled(hour, 0.04));
    assert_eq!(on_days(BEGIN..BEGIN + 25, idle).story_of(HOME), []);
}

#[test]
fn the_main_meter_tells_a_drifting_return_sensor_from_a_home_that_takes_less_heat() {
    let building = |is_true: bool| {
        Building::new(1, |meter, number, hour| {
            let less = if number / 24 >= BEGIN { 0.13 * healthy(HOME, number).energy } else { 0.0 };
            let with_less =
                Hour { energy: hour.energy - less, return_: hour.return_ + 30.0 * KELVIN * less / hour.energy, ..hour };
            if meter == HOME || meter == MAIN && is_true { with_less } else { hour }
        })
    };
    assert!(first_day(&building(false), Kind::SensorDrift).is_some_and(|day| day < BEGIN + 6));
    assert_eq!(building(true).story_of(HOME), []);
}

#[test]
fn a_drift_is_found_though_every_third_daily_reading_is_missing() {
    let mut building = since_begin(24, |_, hour| Hour { energy: hour.energy * 0.8, return_: 46.0 * KELVIN, ..hour });
    for (_, day) in
        building.meters.iter_mut().skip(HOME).take(1).flatten().enumerate().skip(BEGIN).filter(|(day, _)| day % 3 > 0)
    {
        *day = day.map(|it| DaySummary { energy: it.energy, volume: it.volume, ..DaySummary::default() });
    }
    assert!(first_day(&building, Kind::SensorDrift).is_some_and(|day| day <= BEGIN + 3));
}

#[test]
fn a_meter_that_sticks_soon_after_its_home_was_off_is_found() {
    let building = seen_by_main(1, |day, hour| match day {
        ..10 => Hour { supply: 17.0 * KELVIN, return_: 17.0 * KELVIN, ..scaled(hour, 0.0) },
        10..14 => hour,
        _ => scaled(hour, 0.0),
    });
    assert_eq!(first_day(&building, Kind::StuckMeter), Some(BEGIN + 15));
}

#[test]
fn a_meter_that_sticks_early_in_a_day_raises_no_imbalance_before_it_is_found() {
    let is_stuck = |meter, number| meter == HOME && number >= BEGIN * 24 + 2;
    let building = Building::new(1, |meter, number, hour| scaled(hour, f64::from(!is_stuck(meter, number))));
    assert_eq!(building.story(), [(HOME, Kind::StuckMeter, BEGIN + 2..DAYS)]);
}

#[test]
fn a_faint_drift_is_found_though_heat_is_drawn_from_the_pipes_now_and_then() {
    let building = Building::new(24, |meter, number, hour| match (meter, number / 24) {
        (MAIN, day) => scaled(hour, 1.0 + 0.02 * (day * day % 5) as f64),
        (HOME, BEGIN..) => Hour { energy: hour.energy * 0.9, return_: 43.0 * KELVIN, ..hour },
        _ => hour,
    });
    assert!(first_day(&building, Kind::SensorDrift).is_some_and(|day| day < BEGIN + 6));
}

#[test]
fn a_bypass_is_found_in_two_days_though_the_home_takes_a_quarter_more_heat() {
    let building = seen_by_main(1, |_, hour| cooled_by(11.0, scaled(hour, 1.25)));
    assert_eq!(first_day(&building, Kind::PoorCooling), Some(BEGIN + 1));
}

#[test]
fn a_flat_whose_radiators_were_turned_down_uses_nothing_unusual_when_they_are_opened() {
    let building = Building::new(1, |meter, number, hour| match (meter, number / 24) {
        (HOME, ..BEGIN) => cooled_by(45.0, hour),
        (HOME, _) => scaled(hour, 2.5),
        _ => hour,
    });
    assert_eq!(first_day(&building, Kind::UnusualUse), None);
}
