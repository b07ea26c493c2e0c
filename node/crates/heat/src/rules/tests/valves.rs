//! Valves of meters that are read once a day, and send no flow.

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
