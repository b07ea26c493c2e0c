//! The same building with a room sensor in each home.

use super::*;
use crate::RoomDay;
use crate::finding::Indication;

/// Of the home with the meter [`HOME`].
const SENSOR: usize = 7;

/// `water` changes each meter's hours from [`BEGIN`] on, and `celsius` gives each home's temperature from then on.
fn with_rooms(water: impl Fn(usize, usize, Hour) -> Hour, celsius: impl Fn(usize) -> f64) -> Building {
    let mut building = Building::new(1, |meter, number, hour| match (number / 24).checked_sub(BEGIN) {
        Some(day) => water(meter, day, hour),
        None => hour,
    });
    for home in 1..=6 {
        let room = |day| RoomDay::of([(if day < BEGIN { 21.0 } else { celsius(home) } * KELVIN) as i64], 20_000);
        building
            .meters
            .push((0..DAYS).map(|day| Some(DaySummary { room: room(day), ..DaySummary::default() })).collect());
    }
    building
}

/// Those about rooms, so many days after the change.
fn found(building: &Building, days: usize) -> Vec<(usize, Kind, Option<Indication>)> {
    let all = (BEGIN..=BEGIN + days).fold(Vec::new(), |open, day| building.findings(day, &open));
    let all = all
        .into_iter()
        .enumerate()
        .flat_map(|(meter, all)| all.into_iter().map(move |it| (meter, it.kind, it.indication)));
    all.filter(|(_, kind, _)| *kind == Kind::ColdHome || kind.is_of_building()).collect()
}

fn one_cold(water: fn(usize, Hour) -> Hour) -> Building {
    let celsius = |home| if home == HOME { 15.5 } else { 21.0 };
    with_rooms(|meter, day, hour| if meter == HOME { water(day, hour) } else { hour }, celsius)
}

/// A fixed opening passes the same water in any weather.
fn trickle(hour: Hour) -> Hour {
    scaled(hour, 20.0 * LITRE / hour.volume)
}

/// The same heat, from water that leaves at about the temperature of the room.
fn fully_cooled(hour: Hour) -> Hour {
    Hour { volume: hour.volume / 1.6, return_: 22.0 * KELVIN, ..hour }
}

#[test]
fn a_cold_home_names_its_valve_or_its_water() {
    assert_eq!(found(&one_cold(|_, hour| trickle(hour)), 3), [(SENSOR, Kind::ColdHome, Some(Indication::LittleWater))]);
    let cool =
        one_cold(|_, hour| Hour { supply: 50.0 * KELVIN, return_: 30.0 * KELVIN, energy: hour.energy / 1.5, ..hour });
    assert_eq!(found(&cool, 3), [(SENSOR, Kind::ColdHome, Some(Indication::CoolWater))]);
    let unexplained = one_cold(|_, hour| hour);
    assert_eq!([found(&unexplained, 12), found(&unexplained, 13)], [vec![], vec![(SENSOR, Kind::ColdHome, None)]]);
}

#[test]
fn a_home_that_is_turned_down_shut_off_or_vacant_is_cold_by_choice() {
    let turned_down = || one_cold(|day, hour| if day == 0 { scaled(hour, 0.0) } else { trickle(hour) });
    assert_eq!(found(&turned_down(), 12), []);
    assert_eq!(found(&one_cold(|_, hour| Hour { is_closed: true, ..scaled(hour, 0.0) }), 20), []);
    assert_eq!(found(&Building { has_accounts: Some(false), ..one_cold(|_, hour| trickle(hour)) }, 20), []);
    let dry = |has_accounts| Building { has_accounts, ..one_cold(|_, hour| scaled(hour, 0.0)) };
    assert_eq!([None, Some(true)].map(|known| found(&dry(known), 14).len()), [0, 1]);
}

#[test]
fn a_blocked_valve_is_found_once_the_room_is_cold_and_a_thermostat_that_holds_it_is_none() {
    let home = |celsius: f64, water: fn(usize, Hour) -> Hour| {
        let water = |meter, day, hour| if meter == HOME { water(day, hour) } else { hour };
        with_rooms(water, |home| if home == HOME { celsius } else { 21.0 })
    };
    let blocked = home(17.0, |_, hour| fully_cooled(trickle(hour)));
    assert_eq!(found(&home(18.5, |_, hour| trickle(hour)), 6), [], "its people may like it cool");
    assert_eq!(found(&blocked, 3), [(SENSOR, Kind::ColdHome, Some(Indication::LittleWater))]);
    assert_eq!(found(&home(15.5, |day, hour| scaled(trickle(hour), 1.0 + 0.2 * (day % 2) as f64)), 20), []);
}

#[test]
fn days_without_readings_hold_back_a_blockage() {
    let water = |meter, _, hour| if meter == HOME { fully_cooled(trickle(hour)) } else { hour };
    let mut building = with_rooms(water, |home| if home == HOME { 17.0 } else { 21.0 });
    for day in building.meters.iter_mut().skip(HOME).take(1).flatten().skip(BEGIN + 1).take(2) {
        *day = day.map(|it| DaySummary { energy: it.energy, volume: it.volume, ..DaySummary::default() });
    }
    assert_eq!(found(&building, 3), []);
}

#[test]
fn a_cold_home_whose_heat_has_fallen_too_needs_an_account() {
    let lowered = |has_accounts| Building {
        has_accounts,
        ..one_cold(|_, hour| Hour { energy: hour.energy * 0.75, return_: 47.5 * KELVIN, ..hour })
    };
    assert_eq!([None, Some(true)].map(|known| found(&lowered(known), 14).len()), [0, 1]);
}

#[test]
fn a_cold_building_is_one_finding_of_its_main_meter() {
    let throttled = with_rooms(|_, _, hour| trickle(hour), |_| 16.0);
    assert_eq!(found(&throttled, 20), [(MAIN, Kind::ColdBuilding, Some(Indication::LowFlow))]);
    let lukewarm = with_rooms(
        |_, _, hour| Hour { supply: 45.0 * KELVIN, return_: 30.0 * KELVIN, energy: hour.energy / 2.0, ..hour },
        |_| 16.0,
    );
    assert_eq!(found(&lukewarm, 2), [(MAIN, Kind::ColdBuilding, Some(Indication::CoolSupply))]);
}

#[test]
fn an_overheated_building_wastes_the_share_of_its_heat_that_is_above_the_target() {
    let building = with_rooms(|_, _, hour| hour, |_| 26.0);
    let day = BEGIN + 1;
    let found = building.findings(day, &[]).swap_remove(MAIN);
    let wasted = |day: usize| healthy(MAIN, day * 24).energy * 24.0 * 6.0 / (26.0 - outdoor(day));
    let [Finding { kind: Kind::OverheatedBuilding, cost, value: 26_000, expected: 20_000, .. }] = found[..] else {
        unreachable!("{found:?}")
    };
    assert!((cost as f64 / wasted(day).midpoint(wasted(day - 1)) - 1.0).abs() < 0.01, "{cost}");
}

#[test]
fn warm_homes_beside_cold_ones_are_out_of_balance_but_two_that_are_away_are_not() {
    let uneven = with_rooms(|_, _, hour| hour, |home| if home <= 3 { 17.0 } else { 24.0 });
    assert_eq!(found(&uneven, 30), [(MAIN, Kind::UnevenBuilding, None)]);
    assert_eq!(found(&with_rooms(|_, _, hour| hour, |home| if home <= 2 { 14.0 } else { 21.0 }), 10), []);
}

#[test]
fn a_blocked_home_has_its_own_finding_in_a_cold_building() {
    let building = with_rooms(|meter, _, hour| if meter == HOME { trickle(hour) } else { hour }, |_| 16.0);
    assert_eq!(
        found(&building, 6),
        [(MAIN, Kind::ColdBuilding, None), (SENSOR, Kind::ColdHome, Some(Indication::LittleWater))]
    );
}

#[test]
fn a_daily_sample_of_the_nights_setback_is_no_cool_water() {
    let mut building = one_cold(|_, hour| Hour { supply: 50.0 * KELVIN, return_: 35.0 * KELVIN, ..hour });
    building.meters.iter_mut().flatten().flatten().for_each(|day| day.intervals = day.intervals.min(1));
    assert_eq!(found(&building, 6), []);
}

#[test]
fn a_building_whose_warmest_homes_are_as_they_were_has_to_be_cold_for_longer_than_a_holiday() {
    let building = with_rooms(|_, _, hour| hour, |home| if home <= 4 { 17.0 } else { 21.0 });
    assert_eq!([found(&building, 12), found(&building, 13)], [vec![], vec![(MAIN, Kind::ColdBuilding, None)]]);
}

#[test]
fn a_blockage_needs_a_figure_of_the_newest_day_and_more_than_a_long_weekend() {
    let edited = |from: usize, edit: fn(DaySummary) -> DaySummary| {
        let mut building = one_cold(|_, hour| fully_cooled(trickle(hour)));
        building.meters.iter_mut().skip(HOME).take(1).flatten().skip(from).flatten().for_each(|day| *day = edit(*day));
        building
    };
    let sampled = edited(0, |day| DaySummary { intervals: 1, ..day });
    assert_eq!([found(&sampled, 2).len(), found(&sampled, 3).len()], [0, 1]);
    let silent =
        edited(BEGIN + 3, |day| DaySummary { energy: day.energy, volume: day.volume, ..DaySummary::default() });
    assert_eq!(found(&silent, 6), []);
}

/// The home of `water` has few readings, and its room has so many °C on the days from [`BEGIN`] on.
fn sampled(water: fn(usize, Hour) -> Hour, celsius: [f64; 5]) -> Building {
    let mut building = one_cold(water);
    building.meters.iter_mut().skip(HOME).take(1).flatten().flatten().for_each(|day| day.intervals = 1);
    for (day, celsius) in building.meters.iter_mut().skip(SENSOR).take(1).flatten().skip(BEGIN).flatten().zip(celsius) {
        day.room = RoomDay::of([(celsius * KELVIN) as i64], 20_000);
    }
    building
}

#[test]
fn few_readings_tell_a_thermostat_by_a_room_that_plunges_while_the_water_pauses() {
    let held_back = |_, hour| fully_cooled(trickle(hour));
    let shut_at_first = |day, hour| scaled(fully_cooled(trickle(hour)), if day == 0 { 0.0 } else { 1.0 });
    let homes = [sampled(held_back, [19.5, 18.0, 17.0, 17.0, 17.0]), sampled(shut_at_first, [17.0; 5])];
    assert_eq!(homes.map(|building| found(&building, 4).len()), [1, 0]);
}

#[test]
fn a_steady_trickle_that_only_keeps_a_pipe_warm_is_no_blockage() {
    let hardly_cooled = |_, hour| Hour { energy: trickle(hour).energy / 6.0, return_: 65.0 * KELVIN, ..trickle(hour) };
    assert_eq!(found(&one_cold(hardly_cooled), 12), []);
}

#[test]
fn a_blockage_is_found_though_each_daily_reading_comes_after_its_day_is_judged() {
    let found_without = |days: usize| {
        let mut building = sampled(|_, hour| fully_cooled(trickle(hour)), [19.5, 18.0, 17.5, 17.0, 16.5]);
        for day in building.meters.iter_mut().skip(HOME).take(1).flatten().skip(BEGIN + 6 - days) {
            *day = day.map(|it| DaySummary { energy: it.energy, volume: it.volume, ..DaySummary::default() });
        }
        building.findings(BEGIN + 5, &[]).swap_remove(SENSOR).len()
    };
    assert_eq!([found_without(1), found_without(2)], [1, 0]);
}

#[test]
fn its_room_tells_a_home_that_is_off_from_a_stuck_meter_that_sends_no_temperatures() {
    for every in [1, 24] {
        let is_stuck_at = |celsius: f64| {
            let hour = |number: usize| scaled(healthy(HOME, number), f64::from(number / 24 < BEGIN));
            let days = days_as_sent(every, hour, |sample| Sample { supply: None, return_: None, ..sample });
            let water = |meter, day, hour: Hour| match meter {
                MAIN => scaled(hour, 1.0 - 1.08 * healthy(HOME, (BEGIN + day) * 24).energy / hour.energy),
                _ => hour,
            };
            let mut building = with_rooms(water, |home| if home == HOME { celsius } else { 21.0 });
            building.meters.splice(HOME..=HOME, [days]);
            first_day(&building, Kind::StuckMeter).is_some()
        };
        assert_eq!([21.0, 17.0].map(is_stuck_at), [true, false], "every {every} h");
    }
}
