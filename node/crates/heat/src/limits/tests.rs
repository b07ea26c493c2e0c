#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use metering_model::labels::PLACES;
use metering_model::place::{PlacePath, PlaceRef, STATION};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::present::PresentValues;
use crate::{HOUR, MINUTE};

type Reading = super::Reading<'static>;

const COLD_SUPPLY: Limit = Limit {
    subject: Subject::Quantity(metering_model::meter::Quantity::SupplyTemp.declaration()),
    side: Side::Below,
    value: 50_000,
    clears_at: 55_000,
    duration_ms: 30 * MINUTE,
    only_in_season: false,
    only_while_flowing: false,
};

fn reading(supply: Option<i64>, flow: Option<i64>) -> Reading {
    let present = PresentValues { supply, flow, ..PresentValues::default() };
    let values = Box::leak(Box::new(JudgedValues { present, ..JudgedValues::default() }));
    Reading { values, has_volume_risen: None, is_in_season: true, is_suspended: false }
}

/// The start, opening and end of each alarm of one meter.
fn alarms(limit: &Limit, readings: &[(u64, Reading)]) -> Vec<(u64, u64, Option<u64>)> {
    let tree = PlaceTree::new([(1, PlaceRef::default())].into_iter());
    let judged = readings.iter().map(|(at, reading)| Judged { at: *at, meter: 0, outcome: limit.judge(reading) });
    let episodes = replay(&tree, Standing::new([0].into()), limit.duration_ms, judged.collect());
    episodes.into_iter().map(|episode| (episode.cause.since, episode.cause.opened_at, episode.ended_at)).collect()
}

/// The manual's sentences, by searching the whole series. It shares no code with the rule.
fn oracle(limit: &Limit, readings: &[(u64, Reading)]) -> Vec<(u64, u64, Option<u64>)> {
    let sign = if limit.side == Side::Above { 1 } else { -1 };
    let value =
        |it: &Reading| it.values.present.supply.filter(|value| ![0, 99_980].contains(value) && *value <= 250_000);
    let is_off = |it: &Reading| limit.only_in_season && !it.is_in_season;
    let ends = |it: &Reading| is_off(it) || value(it).is_some_and(|value| sign * value <= sign * limit.clears_at);
    let flows = |it: &Reading| it.values.present.flow.map(|flow| flow > 5_000).or(it.has_volume_risen);
    let tells = |it: &Reading| ends(it) || value(it).is_some() && (!limit.only_while_flowing || flows(it).is_some());
    let breaks = |it: &Reading| {
        !is_off(it)
            && value(it).is_some_and(|value| sign * value > sign * limit.value)
            && (!limit.only_while_flowing || flows(it) == Some(true))
    };
    let mut rest = Vec::from_iter(readings.iter().filter(|(_, reading)| tells(reading)));
    rest.sort_by_key(|(at, _)| *at);
    let mut alarms = Vec::new();
    loop {
        let is_alarm = |(first, last): &(usize, usize)| {
            let run = &rest[*first..=*last];
            run.iter().all(|(_, reading)| breaks(reading))
                && run.windows(2).all(|pair| pair[1].0 - pair[0].0 <= 26 * HOUR)
                && rest[*last].0 - rest[*first].0 >= limit.duration_ms
        };
        let mut runs = (0..rest.len()).flat_map(|last| (0..=last).map(move |first| (first, last)));
        let Some((first, last)) = runs.find(is_alarm) else { return alarms };
        let end = (last..rest.len()).find(|index| ends(&rest[*index].1));
        alarms.push((rest[first].0, rest[last].0, end.map(|end| rest[end].0)));
        rest.drain(..end.unwrap_or(rest.len()));
    }
}

fn any_limit() -> impl Strategy<Value = Limit> {
    let durations = prop::sample::select(vec![0, 10 * MINUTE, 25 * MINUTE, HOUR, 30 * HOUR]);
    (any::<[bool; 4]>(), durations).prop_map(
        |([is_above, has_band, only_in_season, only_while_flowing], duration_ms)| {
            let side = if is_above { Side::Above } else { Side::Below };
            let band = if is_above { -5_000 } else { 5_000 } * i64::from(has_band);
            Limit { side, clears_at: 50_000 + band, duration_ms, only_in_season, only_while_flowing, ..COLD_SUPPLY }
        },
    )
}

/// Readings with gaps and invalid values, in any order of arrival.
fn any_series() -> impl Strategy<Value = Vec<(u64, Reading)>> {
    let steps = prop_oneof![8 => Just(10 * MINUTE), 1 => prop::sample::select(vec![HOUR, 26 * HOUR, 27 * HOUR])];
    let supplies = vec![0, 30_000, 30_000, 45_000, 49_999, 50_000, 50_001, 55_000, 70_000, 70_000, 99_980, 327_000];
    let supplies = prop::option::weighted(0.9, prop::sample::select(supplies));
    let flows = prop::option::weighted(0.8, prop::sample::select(vec![0, 5_000, 90_000, 90_000, 90_000]));
    let one = (steps, supplies, flows, any::<Option<bool>>(), prop::bool::weighted(0.95));
    let in_order = prop::collection::vec(one, 0..50).prop_map(|all| {
        let mut at = 0;
        Vec::from_iter(all.into_iter().map(|(step, supply, flow, has_volume_risen, is_in_season)| {
            at += step;
            (at, Reading { has_volume_risen, is_in_season, ..reading(supply, flow) })
        }))
    });
    in_order.prop_shuffle()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_alarms_of_any_series_are_those_of_a_naive_oracle(limit in any_limit(), readings in any_series()) {
        prop_assert_eq!(alarms(&limit, &readings), oracle(&limit, &readings));
    }

    #[test]
    fn every_meter_with_an_alarm_is_in_exactly_one_cause(
        meters in prop::collection::vec((prop::array::uniform6(prop::sample::select(vec!["", "a", "a", "b"])), 0..4_u8), 0..40),
    ) {
        let tree = PlaceTree::new(meters.iter().zip(1..).map(|((path, _), id)| (id, PlacePath(*path))));
        let mut standing = Standing::new(tree.plant().meters.collect());
        for ((_, state), id) in meters.iter().zip(1..) {
            let outcomes =
                [LimitOutcome::Breaks(1), LimitOutcome::Breaks(1), LimitOutcome::Clears, LimitOutcome::Unknown];
            let outcome = outcomes[usize::from(*state)];
            standing.take(tree.position(id).expect("a meter"), 5, outcome, 0);
        }
        let causes = standing.causes(&tree);
        for position in tree.plant().meters.filter(|position| standing.is_open(*position)) {
            prop_assert_eq!(causes.iter().filter(|cause| cause.scope.meters.contains(&position)).count(), 1);
        }
        let path_of = |id: u64| PlacePath(meters[id as usize - 1].0);
        for cause in causes.iter().filter(|cause| !cause.scope.is_meter()) {
            prop_assert!(cause.breaking >= 2 && cause.breaking * 2 > cause.counted);
            let mut path = path_of(tree.id(cause.scope.meters.start));
            path.0[cause.scope.depth..].fill("");
            prop_assert_eq!(tree.find(&path, path_of), Some(cause.scope.clone()));
        }
    }
}

#[test]
fn standing_water_opens_no_alarm_and_a_stopped_pump_ends_none() {
    let limit = Limit { only_while_flowing: true, ..COLD_SUPPLY };
    let series = |flows: &[i64]| {
        Vec::from_iter(
            flows.iter().zip(0..).map(|(flow, step)| (step * 15 * MINUTE, reading(Some(30_000), Some(*flow)))),
        )
    };
    assert_eq!(alarms(&limit, &series(&[0, 0, 90_000, 0, 2_000, 90_000, 90_000])), []);
    assert_eq!(alarms(&limit, &series(&[90_000, 90_000, 90_000, 0, 0])), [(0, 30 * MINUTE, None)]);
}

/// The alarms of buildings given as `REGION/STATION/BUILDING METERS`. Each meter is cold (`c`), warm (`w`), without flow (`n`), never
/// heard (`?`) or not selected (`-`).
fn grouped(buildings: &[&str]) -> Vec<String> {
    let mut meters = Vec::new();
    for (place, states) in buildings.iter().filter_map(|building| building.split_once(' ')) {
        let names = Vec::from_iter(place.split('/'));
        meters.extend(states.chars().map(|state| ([names[0], names[1], "", names[2], "", ""], state)));
    }
    let tree = PlaceTree::new(meters.iter().zip(0..).map(|((path, _), id)| (id, PlacePath(*path))));
    let meter = |position| meters[tree.id(position) as usize];
    let mut standing = Standing::new(tree.plant().meters.filter(|position| meter(*position).1 != '-').collect());
    for position in tree.plant().meters {
        match meter(position).1 {
            'c' => standing.take(position, 5, LimitOutcome::Breaks(30_000), 0),
            'w' => standing.take(position, 5, LimitOutcome::Clears, 0),
            'n' => standing.take(position, 5, LimitOutcome::NotFlowing, 0),
            _ => {}
        }
    }
    let text = |Cause { scope, breaking, counted, .. }| match scope.depth {
        _ if scope.is_meter() => "meter".to_owned(),
        0 => format!("plant {breaking}/{counted}"),
        depth => format!("{} {} {breaking}/{counted}", PLACES[depth - 1], meter(scope.meters.start).0[depth - 1]),
    };
    standing.causes(&tree).into_iter().map(text).collect()
}

#[test]
fn one_alarm_names_the_highest_place_in_which_most_meters_break_the_rule() {
    assert_eq!(grouped(&["N/S1/A cccc", "N/S1/B ccww", "N/S2/C wc"]), ["station S1 6/8", "meter"]);
    assert_eq!(grouped(&["N/S1/A cccc"]), ["station S1 4/4"]);
    assert_eq!(grouped(&["N/S1/A cccw", "N/S1/B wwwc"]), ["building A 3/4", "meter"]);
    assert_eq!(grouped(&["N/S1/A cc", "N/S2/B cc", "S/S3/C ww"]), ["region N 4/4"]);
    assert_eq!(grouped(&["N/S1/A cc", "S/S2/B cc", "S/S3/C w"]), ["plant 4/5"]);
    assert_eq!(grouped(&["//A cc", "//B ww", "// ccc"]), ["meter", "meter", "meter", "building A 2/2"]);
}

#[test]
fn a_place_is_judged_by_the_meters_that_can_tell() {
    assert_eq!(grouped(&["N/S1/A ccnnn", "N/S1/B cnnw"]), ["station S1 3/4"]);
    assert_eq!(grouped(&["N/S1/A cc", "N/S1/B ????"]), ["building A 2/2"]);
    assert_eq!(grouped(&["N/S1/A cc", "N/S1/B --"]), ["building A 2/2"]);
}

#[test]
fn a_failure_that_spreads_through_a_station_is_one_alarm() {
    let tree =
        PlaceTree::new((0..9).map(|id| (id, PlacePath(["", "S1", "", ["A", "B", "C"][id as usize / 3], "", ""]))));
    // The cold water reaches each building a reading later than the one before.
    let judged = |step: u64, meter: u32| {
        let is_cold = (u64::from(meter / 3)..8).contains(&step);
        Judged {
            at: step * 15 * MINUTE,
            meter,
            outcome: if is_cold { LimitOutcome::Breaks(30_000) } else { LimitOutcome::Clears },
        }
    };
    let readings = (0..10).flat_map(|step| (0..9).map(move |meter| judged(step, meter)));
    let episodes = replay(&tree, Standing::new((0..9).collect()), 30 * MINUTE, readings.collect());
    let scope = Scope { depth: STATION, meters: 0..9 };
    let cause = Cause { scope, since: 15 * MINUTE, opened_at: 45 * MINUTE, breaking: 9, counted: 9, value: 30_000 };
    assert_eq!(episodes, [Episode { cause, ended_at: Some(2 * HOUR), part_of: None }]);
}
