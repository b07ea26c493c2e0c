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
