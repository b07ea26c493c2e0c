//! Exchanges the devices of true histories on a random day, for ones that count rightly and ones that count too much or too little, and
//! counts the exchanges after which a row is held: that of the new device's first days, or that of the month after.

use vee::{Estimator, History, Reading};

use super::{FAR, LIMITS, MONTH, NEAR, Plant, Random, Truth, at, flats, loaded, real};
use crate::*;

/// What the new device counts for each kWh. The first stands for no exchange.
const FACTORS: [Option<f64>; 4] = [None, Some(1.0), Some(1.5), Some(1.0 / 1.5)];
/// The least heat of a month in which an exchange is tried. In summer the error is less than holds any row.
const MONTH_KWH_MIN: f64 = 500.0;

/// The exchanges that were tried, and those that were held for each of the [`FACTORS`].
#[derive(Debug, Default)]
struct Tally {
    tried: u32,
    held: [u32; FACTORS.len()],
}

struct Exchange<'a> {
    truth: &'a Truth,
    day: usize,
    factor: Option<f64>,
}

impl Exchange<'_> {
    /// Returns the daily readings until `today`.
    fn readings(&self, today: usize) -> Vec<Reading> {
        let mut readings = Vec::new();
        let at_exchange = self.truth.register.get(self.day).copied().unwrap_or_default();
        let reading = |at, kwh: f64, device: &str| Reading {
            at,
            value: (kwh.floor() * KWH) as i64,
            device: device.to_owned(),
            ..Reading::default()
        };
        for (day, kwh) in self.truth.register.iter().copied().enumerate().take(today + 1) {
            if day <= self.day || self.factor.is_none() {
                readings.push(reading(at(day), kwh, "old"));
            }
            if let Some(factor) = self.factor.filter(|_| day >= self.day) {
                readings.push(reading(at(day) + 1, 1.0 + (kwh - at_exchange) * factor, "new"));
            }
        }
        readings
    }

    /// Whether the last row of the month that begins on `first` is held. The water is as wrong as the heat.
    fn holds(&self, first: usize, peers: &Season, weather: &Season) -> bool {
        let mut months = self.readings(first + MONTH + 1);
        let near = months.iter().filter(|reading| reading.at + NEAR >= at(first)).cloned().collect();
        months.retain(|reading| reading.at + FAR >= at(first));
        months.dedup_by_key(|reading| reading.at / at(MONTH));
        let mut history = History::validate(near, LIMITS);
        let (own, _) = screen(&mut history, &months);
        let from = self.day.max(first);
        let span = (at(from) + 1, at(first + MONTH) + 1);
        let parts = vee::consumption(&history, span, true, Estimator::default());
        let kwh = parts.iter().filter_map(|part| part.used).sum::<i64>() as f64 / KWH;
        let by_water = self.truth.by_water.get(from..first + MONTH).filter(|_| from == first);
        let by_water = by_water.map(|days| days.iter().sum::<f64>() * self.factor.unwrap_or(1.0));
        let water = by_water.map(|kwh| Water { cubic_metres: kwh / 35.0, kwh: Some(kwh) });
        let moved_in = self.truth.moves.iter().rfind(|(day, _)| *day <= from).map_or(0, |(day, _)| at(*day));
        let tenancy = (moved_in, u64::MAX);
        let row =
            Row { span, kwh, premises: self.truth.premises, is_vacant: false, is_read: true, tenancy, confirmed: None };
        check(&row, &References { own: &own, predecessor: None, peers: Some(peers), weather: Some(weather), water })
            .holds()
    }
}

/// Returns the season of the month that begins on `first`, by the meters of `plant` but one.
fn season(plant: &Plant, without: usize, first: usize, random: &mut Random) -> Season {
    let row = (at(first), at(first + MONTH));
    let others = plant.meters.iter().enumerate().filter(|(other, _)| *other != without).take(16);
    let peer = |(_, truth): (usize, &Truth)| {
        let series = loaded(&truth.readings(first + MONTH + 1, random), row).1;
        Peer { series, premises: Some(truth.premises), ..Peer::default() }
    };
    let peers = Vec::from_iter(others.map(peer));
    Season::of_peers(&Vec::from_iter(&peers), (row.0.saturating_sub(FAR), row.1 + NEAR))
}

/// Whether one tenant has used enough in both months from `first` on.
fn is_heated(truth: &Truth, first: usize) -> bool {
    let used = |from: usize| Some(truth.register.get(from + MONTH)? - truth.register.get(from)?);
    let last_move = truth.moves.iter().rfind(|(day, _)| *day < first + 2 * MONTH);
    let is_settled = last_move.is_none_or(|(day, is_vacant)| day + MONTH <= first && !is_vacant);
    is_settled && [first, first + MONTH].into_iter().all(|from| used(from) >= Some(MONTH_KWH_MIN))
}

impl Tally {
    /// Tries `rounds` exchanges in each heated month of the first `meters` of `plant`.
    fn add(&mut self, plant: &Plant, meters: usize, rounds: usize, random: &mut Random) {
        let weather = Season::of_weather(&plant.temperatures);
        for (meter, truth) in plant.meters.iter().enumerate().take(meters) {
            for first in plant.months.iter().copied().filter(|first| is_heated(truth, *first)) {
                let months = [first, first + MONTH].map(|first| (first, season(plant, meter, first, random)));
                for _ in 0..rounds {
                    let day = first + random.below(MONTH);
                    self.tried += 1;
                    for (held, factor) in self.held.iter_mut().zip(FACTORS) {
                        let exchange = Exchange { truth, day, factor };
                        *held += u32::from(months.iter().any(|(first, peers)| exchange.holds(*first, peers, &weather)));
                    }
                }
            }
        }
    }

    fn percents(&self) -> [f64; FACTORS.len()] {
        self.held.map(|held| 100.0 * f64::from(held) / f64::from(self.tried))
    }
}

fn of_flats(seed: u64, plants: usize) -> Tally {
    let mut tally = Tally::default();
    let mut random = Random::new(seed);
    for _ in 0..plants {
        tally.add(&flats::plant(&mut random), 10, 1, &mut random);
    }
    tally
}

#[test]
fn most_new_devices_that_count_half_as_much_again_are_held_and_few_right_ones() {
    let tally = of_flats(7, 1);
    let [_, right, high, _] = tally.percents();
    assert!(tally.tried > 50 && high >= 85.0 && right <= 12.0, "{tally:?}");
}

#[test]
#[ignore = "needs real series: make bench-bills DATA=FOLDER"]
fn the_exchanges_at_length() {
    let folder = std::env::var("DATA").expect("DATA names the folder of the real series");
    let seed = std::env::var("SEED").ok().and_then(|seed| seed.parse().ok()).unwrap_or(1);
    let of_real = |plant: Plant| {
        let mut tally = Tally::default();
        tally.add(&plant, plant.meters.len(), 10, &mut Random::new(seed));
        tally
    };
    let tallies = [
        ("flats", of_flats(seed, 10)),
        ("Aalborg", of_real(real::house(folder.as_ref()))),
        ("Niš", of_real(real::substations(folder.as_ref()))),
    ];
    println!("SERIES  EXCHANGES  HELD %: NO EXCHANGE, RIGHT DEVICE, 1.5 TIMES, TWO THIRDS");
    for (name, tally) in &tallies {
        println!("{name:<7} {:>9}  {:>11.1?}", tally.tried, tally.percents());
    }
}
