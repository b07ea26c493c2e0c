//! What one reading a day does not show, and who tells it instead.

use super::*;
use crate::RoomDay;

/// Read once a day. `change` gets the days since [`BEGIN`] and the home's hour. The main meter counts it too, unless it is a miscount.
fn home(is_miscount: bool, change: impl Fn(isize, Hour) -> Hour) -> Building {
    Building::new(24, |meter, number, hour| {
        let was = healthy(HOME, number);
        let is = change((number / 24) as isize - BEGIN as isize, was);
        match meter {
            HOME => is,
            MAIN if !is_miscount => Hour {
                energy: hour.energy + is.energy - was.energy,
                volume: hour.volume + is.volume - was.volume,
                ..hour
            },
            _ => hour,
        }
    })
}

impl Building {
    fn without_main(mut self) -> Self {
        self.meters.iter_mut().take(1).flatten().for_each(|main| *main = None);
        self
    }

    /// The home's room has 21 °C, and so many from [`BEGIN`] on.
    fn with_room(mut self, celsius: f64) -> Self {
        let room = |day| RoomDay::of([(if day < BEGIN { 21.0 } else { celsius } * KELVIN) as i64], 20_000);
        self.meters.push((0..DAYS).map(|day| Some(DaySummary { room: room(day), ..DaySummary::default() })).collect());
        self
    }
}

/// The registers stop at [`BEGIN`]. The meter has always been read in a pause, with pipes of so many °C.
fn stopped(is_stuck: bool, celsius: fn(isize) -> f64) -> Building {
    let mut building = home(is_stuck, |day, hour| {
        let hour = Hour { supply: celsius(day) * KELVIN, return_: 20.0 * KELVIN, ..hour };
        scaled(hour, f64::from(day < 0))
    });
    for day in building.meters.iter_mut().skip(HOME).take(1).flatten().flatten().filter(|day| day.supply.is_some()) {
        (day.still_supply, day.still_return, day.implied_energy) = (day.supply.take(), day.return_.take(), None);
    }
    building
}

#[test]
fn the_main_meter_tells_a_stuck_meter_that_is_read_in_a_pause_from_a_home_that_is_off() {
    assert_eq!(stopped(true, |_| 20.0).story(), [(HOME, Kind::StuckMeter, BEGIN + 2..DAYS)]);
    assert_eq!(stopped(false, |_| 20.0).story_of(HOME), []);
}

/// The home takes nothing from [`BEGIN`] on, while the main meter counts so many times its heat for something else.
fn shut_off_beside_loss(is_closed: bool, times: f64) -> Building {
    Building::new(24, |meter, number, hour| match meter {
        HOME if number >= BEGIN * 24 && is_closed => Hour { is_closed, ..scaled(hour, 0.0) },
        HOME if number >= BEGIN * 24 => Hour { supply: physics::ROOM, return_: physics::ROOM, ..scaled(hour, 0.0) },
        MAIN if number >= BEGIN * 24 => scaled(hour, 1.0 + (times - 1.0) * healthy(HOME, number).energy / hour.energy),
        _ => hour,
    })
}

#[test]
fn a_home_behind_a_closed_valve_is_not_stuck_though_the_loss_rises_or_its_room_stays_warm() {
    assert_eq!(first_day(&shut_off_beside_loss(true, 1.0), Kind::StuckMeter), None);
    assert_eq!(first_day(&shut_off_beside_loss(true, 0.0).without_main().with_room(21.0), Kind::StuckMeter), None);
}

#[test]
fn a_loss_that_rises_by_far_more_than_a_homes_heat_says_nothing_of_its_meter() {
    assert_eq!(first_day(&shut_off_beside_loss(false, 6.0), Kind::StuckMeter), None);
}

#[test]
fn a_valve_that_was_always_closed_at_the_readings_hides_no_stuck_meter() {
    let building = Building::new(24, |meter, number, hour| match meter {
        HOME if number % 24 == 0 => Hour { is_closed: true, ..scaled(hour, 0.0) },
        HOME if number >= BEGIN * 24 => scaled(hour, 0.0),
        _ => hour,
    });
    assert_eq!(first_day(&building, Kind::StuckMeter), Some(BEGIN + 2));
}

#[test]
fn a_room_that_stays_warm_shows_a_stuck_meter() {
    let first = |celsius| first_day(&stopped(true, |_| 20.0).without_main().with_room(celsius), Kind::StuckMeter);
    assert_eq!([first(21.0), first(17.0)], [Some(BEGIN + 2), None]);
}

#[test]
fn pipes_that_are_warm_now_and_then_show_a_stuck_meter_unless_the_heating_has_just_come_on() {
    let found = |celsius| stopped(true, celsius).without_main().findings(BEGIN + 2, &[]).swap_remove(HOME).len();
    assert_eq!(
        [found(|day| if day == 2 { 45.0 } else { 20.0 }), found(|day| if day == 3 { 45.0 } else { 20.0 })],
        [1, 0]
    );
}

#[test]
fn water_that_warms_the_room_passes_no_bypass() {
    let more = |day, hour: Hour| {
        if day < 0 { hour } else { Hour { volume: hour.volume * 2.2, return_: 56.4 * KELVIN, ..hour } }
    };
    let first = |celsius| first_day(&home(false, more).with_room(celsius), Kind::PoorCooling);
    assert_eq!([first(21.0), first(23.0)], [Some(BEGIN + 3), None]);
}

/// How many ever fainter faults are found within six days. `building` gets the share of the energy that is counted.
fn found_of_faint(building: impl Fn(f64) -> Building) -> usize {
    let is_found = |share: &f64| {
        let building = building(*share);
        (BEGIN..BEGIN + 6).any(|day| !building.findings(day, &[]).swap_remove(HOME).is_empty())
    };
    (60..98).map(|percent| f64::from(percent) / 100.0).take_while(is_found).count()
}

fn drifting(share: f64) -> Building {
    home(true, |day, hour| {
        let share = if day < 0 { 1.0 } else { share };
        Hour { energy: hour.energy * share, return_: hour.supply - 30.0 * KELVIN * share, ..hour }
    })
}

#[test]
fn the_main_meter_is_evidence_though_a_neighbour_is_estimated() {
    let with_estimates = |share| {
        let mut building = drifting(share);
        for day in building.meters.iter_mut().skip(6).flatten().skip(BEGIN).flatten() {
            day.estimated_energy = day.energy.unwrap_or(0);
        }
        building
    };
    assert!(found_of_faint(with_estimates) > 0);
    assert_eq!(found_of_faint(|share| drifting(share).without_main()), 0, "nothing else confirms it");
}

#[test]
fn more_water_at_hours_that_are_never_read_is_no_wrong_factor() {
    let more = home(false, |day, hour| Hour { volume: hour.volume * if day < 0 { 1.0 } else { 1.25 }, ..hour });
    assert_eq!(more.story_of(HOME), []);
}

/// The meter is always read in a pause. From [`BEGIN`] on it counts this `share` of the heat, and its return is so many K warmer.
fn read_in_pauses(share: f64, kelvin: f64) -> Building {
    let mut building = home(true, |day, hour| {
        let (share, kelvin) = if day < 0 { (1.0, 0.0) } else { (share, kelvin) };
        let warmth = (10 + day.rem_euclid(3) * 5) as f64;
        let supply = (20.0 + warmth) * KELVIN;
        let return_ = (20.0 + 0.3 * warmth + kelvin) * KELVIN;
        Hour { energy: hour.energy * share, supply, return_, ..hour }
    });
    for day in building.meters.iter_mut().skip(HOME).take(1).flatten().flatten() {
        (day.still_supply, day.still_return, day.implied_energy) = (day.supply.take(), day.return_.take(), None);
    }
    building.without_main()
}

#[test]
fn standing_water_shows_a_drifting_sensor() {
    let first = |kelvin| first_day(&read_in_pauses(0.9, kelvin), Kind::SensorDrift);
    assert!(first(3.0).is_some_and(|day| day < BEGIN + 6) && first(0.0).is_none(), "{:?}", [first(3.0), first(0.0)]);
}

#[test]
fn a_cooling_that_is_coming_back_is_no_drift() {
    let found = |newest: f64| {
        let building = home(true, |day, hour| {
            let share = [0.8, 0.8, 0.8, newest].get(day as usize).copied().unwrap_or(1.0);
            Hour { energy: hour.energy * share, return_: hour.supply - 30.0 * KELVIN * share, ..hour }
        });
        building.findings(BEGIN + 3, &[]).swap_remove(HOME).len()
    };
    assert_eq!([found(0.8), found(0.97)], [1, 0]);
}
