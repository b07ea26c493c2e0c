//! Damages true histories at random, and counts the wrong rows that would be issued and the clean ones that are held. The check
//! is told nothing about the damage. `make bench-bills DATA=FOLDER` runs it at length, with real series too.

mod damage;
mod exchanges;
mod flats;
mod real;

use std::collections::BTreeMap;

use proptest::prelude::RngExt as _;
use proptest::test_runner::{RngAlgorithm, TestRng};
use vee::{Estimator, History, Limits, Reading, Status};

use crate::*;

const MONTH: usize = 30;
const NEAR: u64 = 14 * DAY;
const FAR: u64 = 400 * DAY;
pub const LIMITS: Limits = Limits {
    floor_per_hour: 50 * KWH as i64,
    max_per_hour: 100_000 * KWH as i64,
    coarsest_step: 1_000 * KWH as i64,
    units: &[1, 3_600],
};

pub struct Random(TestRng);

impl Random {
    fn new(seed: u64) -> Self {
        Self(TestRng::from_seed(RngAlgorithm::ChaCha, &[seed.to_le_bytes(); 4].concat()))
    }

    fn between(&mut self, least: f64, most: f64) -> f64 {
        self.0.random_range(least..most)
    }

    fn below(&mut self, end: usize) -> usize {
        self.0.random_range(0..end)
    }

    fn chance(&mut self, share: f64) -> bool {
        self.between(0.0, 1.0) < share
    }

    /// A factor around 1 whose logarithm has this deviation.
    fn noise(&mut self, deviation: f64) -> f64 {
        ((0..12).map(|_| self.between(-0.5, 0.5)).sum::<f64>() * deviation).exp()
    }
}

/// A meter as it truly counted, by days from day 0.
#[derive(Clone)]
struct Truth {
    /// At the begin of each day.
    register: Vec<f64>,
    /// What volume and temperatures give for each day; empty if it sends none.
    by_water: Vec<f64>,
    premises: Premises,
    /// The days on which a tenancy or a vacancy begins.
    moves: Vec<(usize, bool)>,
    /// It is read once a month, up to so many days late.
    by_hand: Option<usize>,
    /// One step of its display.
    resolution: f64,
}

struct Plant {
    meters: Vec<Truth>,
    temperatures: Vec<(u64, f64)>,
    /// The first days of the months that can be billed.
    months: Vec<usize>,
}

const fn at(day: usize) -> u64 {
    day as u64 * DAY
}

impl Truth {
    /// Days and kWh.
    fn readings(&self, until: usize, random: &mut Random) -> Vec<(usize, f64)> {
        let days: Vec<usize> = match self.by_hand {
            Some(late) => (0..=until).step_by(MONTH).map(|day| day + random.below(late + 1)).collect(),
            None => (0..=until).collect(),
        };
        let shown = |day: usize| Some((day, (self.register.get(day)? / self.resolution).floor() * self.resolution));
        days.into_iter().filter_map(shown).collect()
    }
}

/// The part of the readings that a bill for `row` loads, validated and screened, and the same before the screening.
fn loaded(readings: &[(usize, f64)], row: Span) -> (History, Series, History) {
    let reading =
        |(day, kwh): &(usize, f64)| Reading { at: at(*day), value: (kwh * KWH).round() as i64, ..Reading::default() };
    let mut all: Vec<Reading> = readings.iter().map(reading).filter(|read| read.at + FAR >= row.0).collect();
    all.sort_by_key(|read| read.at);
    let mut months = all.clone();
    months.dedup_by_key(|read| read.at / at(MONTH));
    let validated = |from: u64, to: u64| {
        History::validate(all.iter().filter(|read| (from..=to).contains(&read.at)).cloned().collect(), LIMITS)
    };
    let near = validated(row.0.saturating_sub(NEAR), row.1 + NEAR);
    let has_begin = near
        .ends()
        .is_some_and(|(first, last)| first.at <= row.0 && first.value != 0 && last.at - first.at >= 11 * DAY);
    let from = if has_begin { rescaled_at(&near, &months).unwrap_or(row.0) } else { 0 };
    let has_end = near.ends().is_some_and(|(_, last)| last.at >= row.1);
    let unscreened = validated(from.saturating_sub(NEAR), row.1 + if has_end { NEAR } else { FAR });
    let mut history = unscreened.clone();
    let (series, _) = screen(&mut history, &months);
    (history, series, unscreened)
}

#[derive(Debug, Default)]
struct Tally {
    clean: u32,
    clean_held: u32,
    /// By more than a factor of two and 200 kWh: in the register's difference, after validation, or in the end.
    wrong: u32,
    /// Those that validation alone would issue.
    wrong_after_validation: u32,
    /// Of meters that have never shown a true value. The aim is for the others.
    always_wrong: u32,
    /// By the damage that they had.
    issued: BTreeMap<&'static str, u32>,
}

impl Tally {
    /// Per cent: of the rows of meters that once were right, of the others, and of all.
    fn stopped(&self) -> [f64; 3] {
        let (all, always) =
            (self.issued.values().sum::<u32>(), self.issued.get(damage::UNIT_OF_ALL).map_or(0, |rows| *rows));
        [(all - always, self.wrong - self.always_wrong), (always, self.always_wrong), (all, self.wrong)]
            .map(|(issued, wrong)| 100.0 - 100.0 * f64::from(issued) / f64::from(wrong))
    }

    fn meets_the_aim(&self) -> bool {
        let [once_right, ..] = self.stopped();
        once_right >= 99.5 && self.held() <= 1.0
    }

    fn held(&self) -> f64 {
        100.0 * f64::from(self.clean_held) / f64::from(self.clean)
    }

    /// Bills `rows` clean rows of each month of `plant`, and as many damaged ones.
    fn add(&mut self, plant: &Plant, rows: usize, random: &mut Random) {
        let weather = Season::of_weather(&plant.temperatures);
        for first in &plant.months {
            let (row, today) = ((at(*first), at(first + MONTH)), first + MONTH + random.below(15));
            let peer = |truth: &Truth| {
                let readings = truth.readings(today, random);
                let is_vacant =
                    truth.moves.iter().rfind(|(day, _)| day <= first).is_some_and(|(_, is_vacant)| *is_vacant);
                let (wide, ..) = loaded(&readings, (row.0.saturating_sub(at(3 * MONTH)), row.1));
                (
                    wide,
                    Peer {
                        series: loaded(&readings, row).1,
                        premises: (!is_vacant).then_some(truth.premises),
                        ..Peer::default()
                    },
                )
            };
            let peers: Vec<_> = plant.meters.iter().take(16).map(peer).collect();
            let others =
                |meter: usize| peers.iter().enumerate().filter(move |(other, _)| *other != meter).map(|(_, peer)| peer);
            let season = |meter| {
                Season::of_peers(
                    &others(meter).map(|(_, peer)| peer).collect::<Vec<_>>(),
                    (row.0.saturating_sub(FAR), row.1 + NEAR),
                )
            };
            let mut seasons = BTreeMap::new();
            for (meter, truth) in plant.meters.iter().enumerate().cycle().take(rows) {
                let neighbours: Vec<&History> = others(meter).map(|(history, _)| history).collect();
                let season = &*seasons.entry(meter.min(peers.len())).or_insert_with(|| season(meter));
                let case = Case { truth, first: *first, neighbours: &neighbours, season, weather: &weather };
                let clean = damage::Damaged::clean(truth, today, random);
                self.clean += 1;
                self.clean_held += u32::from(case.bill(&clean).is_held);
                let other = plant.meters.get(random.below(plant.meters.len())).expect("a meter");
                let damaged = clean.damaged(other, (*first, today), random);
                self.count(&case, &damaged);
            }
        }
    }

    fn count(&mut self, case: &Case<'_>, damaged: &damage::Damaged) {
        let register = |day| case.truth.register.get(day).copied().expect("a day of the history");
        let truth = register(case.first + MONTH) - register(case.first);
        let is_wrong = |kwh: f64| (kwh - truth).abs() > 200.0 && (kwh > 2.0 * truth || kwh < truth / 2.0);
        let nearest = |day: usize| {
            damaged.readings.iter().min_by_key(|(read, _)| read.abs_diff(day)).map_or(0.0, |(_, kwh)| *kwh)
        };
        let billed = case.bill(damaged);
        let passes_validation = billed.by_validation.is_some_and(is_wrong);
        self.wrong_after_validation += u32::from(passes_validation);
        let was_wrong =
            is_wrong(billed.kwh) || passes_validation || is_wrong(nearest(case.first + MONTH) - nearest(case.first));
        self.wrong += u32::from(was_wrong);
        self.always_wrong += u32::from(was_wrong && damaged.kind == damage::UNIT_OF_ALL);
        if is_wrong(billed.kwh) && !billed.is_held {
            *self.issued.entry(damaged.kind).or_default() += 1;
        }
    }
}

struct Case<'a> {
    truth: &'a Truth,
    first: usize,
    neighbours: &'a [&'a History],
    season: &'a Season,
    weather: &'a Season,
}

struct Billed {
    kwh: f64,
    is_held: bool,
    /// What validation alone would issue.
    by_validation: Option<f64>,
}

impl Case<'_> {
    fn bill(&self, damaged: &damage::Damaged) -> Billed {
        let (first, end) = (self.first, self.first + MONTH);
        let (history, own, unscreened) = loaded(&damaged.readings, (at(first), at(end)));
        let estimator = Estimator { neighbours: self.neighbours, weather: None };
        let kwh = |parts: &[vee::Part]| parts.iter().filter_map(|part| part.used).sum::<i64>() as f64 / KWH;
        let is_held = |parts: &[vee::Part]| parts.iter().any(|part| part.status() == Status::Held);
        let validated = vee::consumption(&unscreened, (at(first), at(end)), true, estimator);
        let mut billed =
            Billed { kwh: 0.0, is_held: false, by_validation: (!is_held(&validated)).then(|| kwh(&validated)) };
        let moves = self.truth.moves.iter().map(|(day, _)| *day).filter(|day| first < *day && *day < end);
        let cuts: Vec<usize> = [first].into_iter().chain(moves).chain([end]).collect();
        for (from, to) in cuts.iter().copied().zip(cuts.iter().copied().skip(1)) {
            let parts = vee::consumption(&history, (at(from), at(to)), true, estimator);
            let (moved_in, is_vacant) =
                self.truth.moves.iter().rfind(|(day, _)| *day <= from).copied().unwrap_or_default();
            let row = Row {
                span: (at(from), at(to)),
                kwh: kwh(&parts),
                premises: self.truth.premises,
                is_vacant,
                is_read: parts.iter().all(vee::Part::is_read_at_both_ends),
                tenancy: (
                    at(moved_in),
                    self.truth.moves.iter().find(|(day, _)| *day > from).map_or(u64::MAX, |(day, _)| at(*day)),
                ),
                confirmed: None,
            };
            let water = damaged.by_water.get(from..to).map(|days| days.iter().sum::<f64>());
            let water = water.map(|kwh| Water { cubic_metres: kwh / 35.0, kwh: Some(kwh) });
            let range_check = check(
                &row,
                &References {
                    own: &own,
                    predecessor: None,
                    peers: Some(self.season),
                    weather: Some(self.weather),
                    water,
                },
            );
            billed.kwh += row.kwh;
            billed.is_held |= is_held(&parts) || range_check.holds();
        }
        billed
    }
}

fn of_flats(seed: u64, plants: usize) -> Tally {
    let (mut tally, mut random) = (Tally::default(), Random::new(seed));
    for _ in 0..plants {
        let plant = flats::plant(&mut random);
        tally.add(&plant, plant.meters.len(), &mut random);
    }
    tally
}

#[test]
fn damaged_rows_of_flats_are_stopped_and_clean_ones_pass() {
    let tally = of_flats(7, 2);
    // A thousand rows cannot show 99.5 %: one of them is a tenth of a per cent.
    let [once_right, _, all] = tally.stopped();
    assert!(tally.wrong > 1_000 && once_right >= 99.0 && all >= 98.0 && tally.held() <= 1.0, "{tally:?}");
}

#[test]
#[ignore = "needs real series: make bench-bills DATA=FOLDER"]
fn the_trial_at_length() {
    let folder = std::env::var("DATA").expect("DATA names the folder of the real series");
    let seed = std::env::var("SEED").ok().and_then(|seed| seed.parse().ok()).unwrap_or(1);
    let of_real = |plant: Plant, rows| {
        let mut tally = Tally::default();
        tally.add(&plant, rows, &mut Random::new(seed));
        tally
    };
    let tallies = [
        ("flats", of_flats(seed, 20)),
        ("Aalborg", of_real(real::house(folder.as_ref()), 100)),
        ("Niš", of_real(real::substations(folder.as_ref()), 200)),
    ];
    println!(
        "SERIES   WRONG  PAST VALIDATION  ALWAYS WRONG  STOPPED %: ONCE RIGHT, ALWAYS WRONG, ALL  CLEAN  HELD %  ISSUED"
    );
    for (name, tally) in &tallies {
        let Tally { wrong, wrong_after_validation: past, always_wrong: always, clean, issued, .. } = tally;
        let (stopped, held) = (tally.stopped(), tally.held());
        println!("{name:<7} {wrong:>6} {past:>16} {always:>13}  {stopped:>11.2?} {clean:>7} {held:>7.2}  {issued:?}");
    }
    assert!(tallies.iter().all(|(_, tally)| tally.meets_the_aim()), "an aim is missed");
}
