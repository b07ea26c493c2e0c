//! Valves of meters that send no flow. Most are read once a day.

use super::*;

fn no_flow(sample: Sample) -> Sample {
    Sample { flow: None, ..sample }
}

fn registers_only(sample: Sample) -> Sample {
    Sample { supply: None, return_: None, ..no_flow(sample) }
}

/// After which day the home's valve is first taken to leak. `change` gets the number of the hour.
fn first_leak(sent: fn(Sample) -> Sample, change: impl Fn(usize, Hour) -> Hour) -> Option<usize> {
    let mut building = Building::new(24, |_, _, hour| hour);
    building.meters.splice(HOME..=HOME, [days_as_sent(24, |number| change(number, healthy(HOME, number)), sent)]);
    first_day(&building, Kind::ValveLeak)
}

/// Its pipes have this share of their warmth left.
fn paused(warmth: f64, hour: Hour) -> Hour {
    let cooled = |temperature| physics::ROOM + warmth * (temperature - physics::ROOM);
    Hour { supply: cooled(hour.supply), return_: cooled(hour.return_), is_closed: true, ..scaled(hour, 0.0) }
}

#[test]
fn a_valve_that_is_closed_at_every_reading_and_open_in_between_does_not_leak() {
    for (sent, warmth) in [(no_flow as fn(_) -> _, 0.0), (no_flow, 0.7), (registers_only, 0.0)] {
        assert_eq!(first_leak(sent, |number, hour| if number % 24 == 0 { paused(warmth, hour) } else { hour }), None);
    }
}

#[test]
fn nor_does_one_that_has_now_and_then_just_closed_when_it_is_read() {
    let cycling = |number: usize, hour| match number % (5 * 24) {
        0 | 24 => paused(1.0, hour),
        72 => paused(0.0, hour),
        _ => hour,
    };
    assert_eq!([first_leak(no_flow, cycling), first_leak(registers_only, cycling)], [None; 2]);
}

#[test]
fn a_leak_is_found_by_its_warm_pipes_and_later_without_temperatures() {
    let leaking = |number, hour| if number < BEGIN * 24 { hour } else { Hour { is_closed: true, ..scaled(hour, 0.3) } };
    assert_eq!([first_leak(no_flow, leaking), first_leak(registers_only, leaking)], [BEGIN + 1, BEGIN + 4].map(Some));
}

/// The same with hourly readings. The valve is read as closed in these `hours` of each day, and this `share` of the water passes.
fn first_hourly_leak(hours: fn(usize) -> bool, share: f64) -> Option<usize> {
    let hour = |number| match healthy(HOME, number) {
        hour if number >= BEGIN * 24 && hours(number % 24) => Hour { is_closed: true, ..scaled(hour, share) },
        hour => hour,
    };
    let mut building = Building::new(24, |_, _, hour| hour);
    building.meters.splice(HOME..=HOME, [days_as_sent(1, hour, no_flow)]);
    first_day(&building, Kind::ValveLeak)
}

#[test]
fn a_valve_that_cycles_between_hourly_readings_does_not_leak() {
    assert_eq!([first_hourly_leak(|hour| hour % 4 > 0, 0.3), first_hourly_leak(|hour| hour < 9, 0.9)], [None; 2]);
}

#[test]
fn hourly_readings_show_the_leak_of_a_valve_that_is_closed_for_a_night_or_for_good() {
    assert_eq!([first_hourly_leak(|hour| hour < 9, 0.2), first_hourly_leak(|_| true, 0.9)], [Some(BEGIN + 1); 2]);
}
