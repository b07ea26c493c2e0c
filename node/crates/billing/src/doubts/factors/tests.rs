#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use api_messages::admin as api;
use proptest::prelude::RngExt as _;
use proptest::test_runner::{RngAlgorithm, TestRng};

use super::*;
use crate::row::RunRow;

/// The kW of panel radiators from a catalogue.
const RADIATORS: [f64; 14] = [0.42, 0.51, 0.64, 0.77, 0.85, 1.02, 1.15, 1.36, 1.53, 1.7, 2.04, 2.38, 2.72, 3.06];
/// The m2 of the rooms of each kind of flat.
const FLATS: [&[f64]; 4] =
    [&[24.0, 7.0, 4.0], &[22.0, 14.0, 8.0, 5.0], &[28.0, 15.0, 11.0, 9.0, 6.0], &[34.0, 17.0, 13.0, 12.0, 11.0, 7.0]];

/// The floor area of a home, and its factors.
type Flat = (u32, Vec<Decimal>);

/// Returns the codes of the doubts about a building.
fn doubts(flats: &[Flat]) -> Vec<String> {
    let [from, to] = ["2026-01-01", "2027-01-01"].map(str::to_owned);
    let row =
        api::BillRow { from, to, counter: "allocator_units".into(), status: "measured".into(), ..Default::default() };
    let blank = RunRow::read(api::RunRow { row: Some(row), ..Default::default() }).expect("a row").row;
    let mut rows = Vec::new();
    let mut areas = BTreeMap::new();
    for (home, (area, factors)) in flats.iter().enumerate() {
        for factor in factors {
            let labels =
                [("building", "1".to_owned()), ("household", home.to_string()), (RATING_FACTOR, factor.to_string())];
            let labels = labels.map(|(name, value)| (name.to_owned(), value)).into();
            let row = Row { meter_id: rows.len() as u64, labels, used: Some(1), ..blank.clone() };
            areas.insert(row.place(), Decimal::from(*area));
            rows.push(row);
        }
    }
    check(&rows, &[], &areas).into_iter().map(|(_, doubt)| doubt.code).collect()
}

fn flat(factors: &str) -> Flat {
    (70, factors.split(' ').map(|factor| factor.parse().expect("a factor")).collect())
}

#[test]
fn a_factor_with_a_decimal_more_than_all_others_is_doubted_if_it_is_small() {
    let with = |factors| doubts(&[flat("1.4 1.2 0.5"), flat("1.3 0.9 0.6"), flat(factors)]);
    assert_eq!(with("1.5 1.1 0.4"), [""; 0]);
    assert_eq!(with("1.5 1.15 0.4"), [""; 0]);
    assert_eq!(with("1.5 1.1 0.41"), ["factor-unusual"]);
}

#[test]
fn two_allocators_are_compared_with_each_other() {
    assert_eq!(doubts(&[flat("1.2"), flat("0.13")]), ["factor-unusual"]);
    assert_eq!(doubts(&[flat("1.2"), flat("0.4")]), [""; 0]);
}

/// Returns a building whose rooms each have the next larger radiator than their load needs. The lowest and the top floor lose more heat.
fn building(random: &mut TestRng) -> Vec<Flat> {
    let floors = random.random_range(2..8);
    let plans = Vec::from_iter((0..random.random_range(2..5)).map(|_| FLATS[random.random_range(0..FLATS.len())]));
    let kilowatt_per_m2 = random.random_range(0.05..0.09);
    let mut flats = Vec::new();
    for floor in 0..floors {
        let exposure = if floor == 0 || floor == floors - 1 { random.random_range(1.1..1.3) } else { 1.0 };
        for rooms in &plans {
            let radiator = |m2: &f64| {
                let load = m2 * kilowatt_per_m2 * exposure * random.random_range(0.8..1.25);
                let size = RADIATORS.into_iter().find(|size| *size >= load).unwrap_or(RADIATORS[13]);
                Decimal::new((size * 100.0).round() as i64, 2)
            };
            flats.push(((rooms.iter().sum::<f64>() * 1.15) as u32, rooms.iter().map(radiator).collect()));
        }
    }
    flats
}

#[test]
fn most_slips_of_a_decimal_point_are_doubted_and_few_right_buildings() {
    const BUILDINGS: u32 = 300;
    let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]);
    let mut doubted = [0; 4];
    for _ in 0..BUILDINGS {
        let right = building(&mut random);
        let home = random.random_range(0..right.len());
        let any = random.random_range(0..right[home].1.len());
        let tenth = Decimal::new(1, 1);
        let slips = [(any, Decimal::ONE), (any, tenth), (0, tenth), (any, Decimal::TEN)];
        for (doubted, (room, slip)) in doubted.iter_mut().zip(slips) {
            let mut flats = right.clone();
            flats[home].1[room] *= slip;
            *doubted += u32::from(!doubts(&flats).is_empty());
        }
    }
    println!("of {BUILDINGS} buildings: right, a tenth, a tenth of the largest, tenfold: {doubted:?}");
    let [right, slips @ ..] = doubted.map(|doubted| 100 * doubted / BUILDINGS);
    assert!(right <= 5 && slips.iter().all(|percent| *percent >= 90), "{doubted:?}");
}
