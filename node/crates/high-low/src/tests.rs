use vee::{Estimator, History, Reading};

use crate::trial::LIMITS;
use crate::*;

const NOVEMBER: Span = (100 * DAY, 130 * DAY);

fn reading(day: u64, kwh: f64) -> Reading {
    Reading { at: day * DAY, value: (kwh * KWH) as i64, ..Reading::default() }
}

/// From two weeks before November until two weeks after it.
fn history(daily: impl Fn(u64) -> f64) -> History {
    let register = |day| 5_003.0 + (0..day).map(&daily).sum::<f64>();
    History::validate((86..=144).map(|day| reading(day, register(day))).collect(), LIMITS)
}

fn row(history: &History) -> Row {
    let parts = vee::consumption(history, NOVEMBER, true, Estimator::default());
    let kwh = parts.iter().filter_map(|part| part.used).sum::<i64>() as f64 / KWH;
    Row {
        span: NOVEMBER,
        kwh,
        premises: Premises::Home(Some(80.0)),
        is_vacant: false,
        is_read: parts.iter().all(vee::Part::is_read_at_both_ends),
        tenancy: (0, u64::MAX),
        confirmed: None,
    }
}

/// Of three homes that use the same.
fn season(daily: impl Fn(u64) -> f64) -> Season {
    let peer = Peer {
        series: Series::of(&history(daily), &[]),
        premises: Some(Premises::Home(Some(80.0))),
        ..Peer::default()
    };
    Season::of_peers(&[&peer; 3], (0, 150 * DAY))
}

fn in_november(inside: f64, outside: f64) -> impl Fn(u64) -> f64 {
    move |day| {
        if (100..130).contains(&day) { inside } else { outside }
    }
}

fn doubt(row: &Row, history: &History, peers: Option<&Season>, water: Option<Water>) -> Option<Basis> {
    let references = References { own: &Series::of(history, &[]), predecessor: None, peers, weather: None, water };
    check(row, &references).doubt.map(|doubt| doubt.range.basis)
}

#[test]
fn heat_that_is_drawn_once_a_week_is_no_burst_and_no_catch_up() {
    let mut church = history(|day| if day % 7 == 0 { 900.0 } else { 0.0 });
    let before = church.clone();
    assert_eq!(screen(&mut church, &[]).1, []);
    assert_eq!(church, before);
}

#[test]
fn a_cold_month_passes_if_the_neighbours_had_it_too() {
    let own = history(in_november(91.0, 41.0));
    assert_eq!(doubt(&row(&own), &own, Some(&season(in_november(90.0, 41.0))), None), None);
    assert_eq!(doubt(&row(&own), &own, Some(&season(|_| 41.0)), None), Some(Basis::Neighbours));
    let water = |kwh| Some(Water { cubic_metres: 100.0, kwh: Some(kwh) });
    assert_eq!(doubt(&row(&own), &own, Some(&season(|_| 41.0)), water(2_700.0)), None, "or its water");
    assert_eq!(doubt(&row(&own), &own, None, water(1_230.0)), Some(Basis::Water));
}

#[test]
fn a_home_may_use_nothing_if_it_is_vacant_or_somebody_has_confirmed_it() {
    let (own, peers) = (history(|_| 0.0), season(|_| 41.0));
    let doubt = |row: Row| doubt(&row, &own, Some(&peers), None);
    assert_eq!(doubt(row(&own)), Some(Basis::Area));
    assert_eq!(doubt(Row { is_vacant: true, ..row(&own) }), None);
    assert_eq!(doubt(Row { confirmed: Some(((86 * DAY, 100 * DAY), 0.0)), ..row(&own) }), None);
    let usual = Some(((86 * DAY, 100 * DAY), 574.0));
    assert_eq!(doubt(Row { confirmed: usual, ..row(&own) }), Some(Basis::Area), "a usual amount was confirmed");
    let former = Some(((86 * DAY, 100 * DAY), 0.0));
    assert_eq!(doubt(Row { confirmed: former, tenancy: (100 * DAY, u64::MAX), ..row(&own) }), Some(Basis::Area));
}

#[test]
fn a_row_with_nothing_beside_it_is_bounded_by_its_premises() {
    let own = History::validate(vec![reading(100, 1_000.0), reading(130, 31_000.0)], LIMITS);
    assert_eq!(doubt(&row(&own), &own, None, None), Some(Basis::Capacity));
    assert_eq!(doubt(&Row { premises: Premises::Building(None), ..row(&own) }, &own, None, None), None);
}

#[test]
fn a_change_of_unit_months_ago_is_found_and_the_first_months_of_a_new_meter_are_not() {
    let rescaled = |register: &dyn Fn(u64) -> f64| {
        let near = History::validate((86..=144).map(|day| reading(day, register(day))).collect(), LIMITS);
        rescaled_at(&near, &[0, 30, 60].map(|day| reading(day, register(day))))
    };
    for factor in [10.0, 0.001] {
        assert_eq!(
            rescaled(&|day| (5_000.0 + 30.0 * day as f64) * if day < 40 { 1.0 } else { factor }),
            Some(30 * DAY)
        );
    }
    assert_eq!(rescaled(&|day| 1.0 + 30.0 * day as f64), None);
}

#[test]
fn a_tenant_is_not_compared_with_the_vacancy_after_them() {
    let (own, peers) = (history(|day| if day < 121 { 41.0 } else { 0.0 }), season(|_| 41.0));
    let row = Row { span: (91 * DAY, 121 * DAY), kwh: 1_230.0, ..row(&own) };
    assert_eq!(doubt(&row, &own, Some(&peers), None), Some(Basis::Neighbours));
    assert_eq!(doubt(&Row { tenancy: (0, 121 * DAY), ..row }, &own, Some(&peers), None), None);
}

#[test]
fn a_building_without_a_floor_area_is_compared_with_the_smallest_and_the_largest_other() {
    let premises = Premises::Building(None);
    let peers = [500.0, 900.0, 4_000.0].map(|daily| Peer {
        series: Series::of(&history(|_| daily), &[]),
        premises: Some(premises),
        ..Peer::default()
    });
    let season = Season::of_peers(&peers.each_ref(), (0, 150 * DAY));
    let doubt = |daily: f64| {
        let own = history(|_| daily);
        doubt(&Row { premises, ..row(&own) }, &own, Some(&season), None)
    };
    assert_eq!(
        [0.9, 150.0, 12_000.0, 40_000.0].map(doubt),
        [Some(Basis::Buildings), None, None, Some(Basis::Buildings)]
    );
}

#[test]
fn after_a_discontinuity_a_row_has_to_agree_with_the_periods_before_it() {
    let verdict = |before: f64, register: f64| {
        let near = History::validate((86..=144).map(|day| reading(day, 9_000.0 + 60.0 * day as f64)).collect(), LIMITS);
        let months = [(10, register), (40, register + before * 30.0), (60, 9_000.0 + 3_600.0)];
        let own = Series::of(&near, &months.map(|(day, kwh)| reading(day, kwh)));
        let weather = Season::of_weather(&(0..150).map(|day| (day * DAY, 0.0)).collect::<Vec<_>>());
        check(
            &row(&near),
            &References { own: &own, predecessor: None, peers: None, weather: Some(&weather), water: None },
        )
        .holds()
    };
    assert!(verdict(36.0, 30_003.0), "it fell to the register of a larger home");
    assert!(!verdict(60.0, 30_003.0), "it fell, and counts as before");
    assert!(!verdict(36.0, 10_323.0), "it did not fall");
}
