//! The plant of a steady load: its lines and meters, when each is due, and what hearth is told of them.
//!
//! ```text
//!   second    0         1         2       ..  interval
//!   due    |0 10 20 ..|1 11 21 ..|2 12 ..         meter n in second n mod interval, spread by its node over that
//!                                                 second and the next, so that every moment has its share
//! ```
//!
//! A *city* is what operators have instead: meters with places, on buses that take time, whose slots all begin together. The nodes
//! spread them over most of the slot.

use std::ops::Range;
use std::path::Path;

use anyhow::{Result, ensure};
use clap::Args;

use crate::field::config::{Config, LineConfig, MAX_BAUD, Mix};
use crate::field::import;
use crate::programs::Cluster;
use crate::random::mix;

/// Milliseconds over which the meters of one second are spread: over two, so that neighbours overlap and none stands out.
const SPREAD_MS: u32 = 2_000;
/// Intervals whose percentages can say that.
const INTERVALS_S: std::ops::RangeInclusive<u32> = 4..=200;
/// M-Bus has no more primary addresses.
const MOST_ON_A_LINE: u32 = 250;
/// Fewer could not be spread over two seconds.
const LEAST_ON_A_LINE: u32 = 10;
/// Of so many meters one is looked at for latency, at most.
const SAMPLED_ONE_OF: u32 = 100;
/// Where so many are looked at.
const SAMPLED: u32 = 400;
/// Added to the answer time of the standards, ms: a tired machine is no silent meter.
const EXTRA_ANSWER_MS: u32 = 1_000;

/// A field process serves so many lines, with two descriptors each.
const LINES_OF_PART: u32 = 4_000;
/// The share of a city's slot over which its lines begin.
pub const CITY_SPREAD_PERCENT: u32 = 80;
/// How long a meter of a city takes to answer, ms: the same on each line.
const CITY_ANSWER_MS: Range<u64> = 30..300;

/// The numbers it is made of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Args)]
pub struct Plant {
    /// Readings due in each second, on average
    #[arg(long, default_value_t = 5_000)]
    pub rate: u32,
    /// Seconds between the slots of each meter
    #[arg(long, default_value_t = 10)]
    pub interval_s: u32,
    /// Meters on each line
    #[arg(long, default_value_t = 100)]
    pub per_line: u32,
    /// Every meter speaks M-Bus (two requests a reading) instead of CJ/T 188 (one)
    #[arg(long)]
    pub mbus: bool,
    /// A city of so many meters, in place of the rate
    #[arg(long, hide = true)]
    pub city: Option<u32>,
    /// The seed of all physics
    #[arg(skip)]
    pub seed: u64,
}

impl Plant {
    /// Refuses what cannot be spread evenly, or not be on lines.
    pub fn check(&self) -> Result<()> {
        let Self { rate, interval_s, per_line, .. } = *self;
        if let Some(meters) = self.city {
            ensure!((LEAST_ON_A_LINE..=1_000_000).contains(&meters), "--meters {meters} is no city: use 10 to 1000000");
            // The slowest line may begin at the end of the spread, and needs 15 s.
            ensure!(interval_s >= 90, "--interval-s {interval_s} is too short for a bus: use 90 or more");
            return Ok(());
        }
        ensure!(rate > 0, "--rate 0 measures nothing: ask for at least 1");
        let [least, most] = [INTERVALS_S.start(), INTERVALS_S.end()];
        ensure!(
            INTERVALS_S.contains(&interval_s),
            "--interval-s {interval_s} cannot be spread evenly: use {least} to {most}"
        );
        let is_line = (LEAST_ON_A_LINE..=MOST_ON_A_LINE).contains(&per_line);
        ensure!(is_line, "--per-line {per_line} is no line: use {LEAST_ON_A_LINE} to {MOST_ON_A_LINE}");
        let meters = u64::from(rate) * u64::from(interval_s);
        ensure!(meters <= 1_000_000, "--rate {rate} every {interval_s} s takes {meters} meters: use 1000000 at most");
        Ok(())
    }

    /// So many meters, 50 on a line.
    pub const fn city(meters: u32, interval_s: u32, seed: u64) -> Self {
        Self { rate: 0, interval_s, per_line: 50, mbus: false, city: Some(meters), seed }
    }

    /// How many meters there are.
    pub fn meters(&self) -> u32 {
        self.city.unwrap_or(self.rate * self.interval_s)
    }

    pub fn lines(&self) -> u32 {
        self.meters().div_ceil(self.per_line)
    }

    /// Readings due in a second, on average.
    pub fn due(&self) -> f64 {
        f64::from(self.meters()) / f64::from(self.interval_s)
    }

    /// Seconds by which the slots of this meter lie after the multiples of the interval.
    pub const fn offset_s(&self, meter: u32) -> u32 {
        if self.city.is_some() { 0 } else { meter % self.interval_s }
    }

    /// The begin of the meter's slot that is open at a moment, Unix ms.
    pub fn slot_ms(&self, meter: u32, moment_ms: i64) -> i64 {
        let (interval, offset) = (i64::from(self.interval_s) * 1000, i64::from(self.offset_s(meter)) * 1000);
        (moment_ms - offset).div_euclid(interval) * interval + offset
    }

    /// The numbers of a line's meters.
    pub fn meters_of(&self, line: u32) -> Range<u32> {
        let (share, rest) = (self.meters() / self.lines(), self.meters() % self.lines());
        let first = |line: u32| line * share + line.min(rest);
        first(line)..first(line + 1)
    }

    /// How long the meters of a line take to answer, ms.
    pub fn answer_ms(&self, line: u32) -> u64 {
        let Range { start, end } = CITY_ANSWER_MS;
        self.city.map_or(0, |_| start + mix(!self.seed ^ u64::from(line)) % (end - start))
    }

    /// How many field processes serve it.
    pub fn parts(&self) -> u32 {
        self.lines().div_ceil(LINES_OF_PART)
    }

    /// The lines of one of them.
    pub fn lines_of(&self, part: u32) -> Range<u32> {
        part * LINES_OF_PART..((part + 1) * LINES_OF_PART).min(self.lines())
    }

    pub fn line_name(line: u32) -> String {
        format!("steady-{:04}", line + 1)
    }

    /// Whether it is one of those looked at for latency.
    pub fn is_sampled(&self, meter: u32) -> bool {
        let one_of = (self.meters() / SAMPLED).clamp(1, SAMPLED_ONE_OF);
        // Not by counting: those would all be due in the same seconds.
        mix(self.seed ^ u64::from(meter)).is_multiple_of(u64::from(one_of))
    }

    /// One part, as a field is described; meters are numbered in its order.
    pub fn config(&self, dir: &Path, part: u32) -> Result<Config> {
        let dialect = if self.mbus { Mix::Mbus } else { Mix::Cjt188 };
        let line = |index| LineConfig {
            name: Self::line_name(index),
            baud: MAX_BAUD,
            throttle: false,
            dialect,
            meters: self.meters_of(index).len() as u32,
            ..LineConfig::default()
        };
        let config = Config {
            dir: dir.to_owned(),
            seed: self.seed,
            interval_s: self.interval_s,
            offset_s: 0,
            extra_answer_ms: u64::from(EXTRA_ANSWER_MS),
            repeats: 2,
            valve_travel_ms: 3_000,
            lines: self.lines_of(part).map(line).collect(),
        };
        config.completed()
    }

    /// The words of `[polling]` by which a node spreads them.
    pub fn settings(&self) -> String {
        match self.city {
            Some(_) => format!(
                "spread_percent = {CITY_SPREAD_PERCENT}\nspread_max = \"{}s\"\n[assigner]\nimbalance_percent = 5\n",
                self.interval_s
            ),
            None => format!("spread_percent = {}\n", SPREAD_MS / (self.interval_s * 10)),
        }
    }

    /// Tells the cluster of the lines and meters of one part; the names of these meters.
    pub async fn import(&self, cluster: &Cluster, part: u32, endpoints: &[String]) -> Result<Vec<String>> {
        let config = self.config(Path::new(""), part)?;
        let (mut lines, mut meters) = (import::lines(&config, endpoints), import::meters(&config));
        let mut specs = meters.iter_mut();
        for (line, spec) in self.lines_of(part).zip(&mut lines) {
            for (number, meter) in self.meters_of(line).zip(&mut specs) {
                meter.offset_s = self.offset_s(number);
                if self.city.is_some() {
                    let labels = [("unit", number % 2 + 1), ("household", 100_000 + number)];
                    (meter.interval_s, meter.labels) = (0, labels.map(label).into());
                }
            }
            if self.city.is_some() {
                let places = [("region", 2_000), ("station", 40), ("community", 8), ("building", 1)];
                spec.labels = places.map(|(place, lines)| label((place, line / lines + 1))).into();
                spec.schedule = format!("every {}s", self.interval_s);
            }
        }
        let names = meters.iter().map(|meter| meter.name.clone()).collect();
        cluster.import_lines(lines).await?;
        cluster.import_meters(meters).await.map(|()| names)
    }
}

fn label((name, number): (&str, u32)) -> (String, String) {
    (name.to_owned(), format!("{name} {number}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLANT: Plant = Plant { rate: 500, interval_s: 10, per_line: 100, mbus: false, city: None, seed: 1 };

    #[test]
    fn every_second_has_the_same_number_of_meters_and_its_share_of_those_looked_at() {
        let due = |second| (0..PLANT.meters()).filter(move |meter| PLANT.offset_s(*meter) == second);
        for second in 0..PLANT.interval_s {
            assert_eq!(due(second).count(), 500);
            let sampled = due(second).filter(|meter| PLANT.is_sampled(*meter)).count();
            assert!((20..=60).contains(&sampled), "second {second}: {sampled}");
        }
    }

    #[test]
    fn the_lines_hold_all_meters_and_intervals_that_cannot_be_spread_are_refused() {
        let config = PLANT.config(Path::new("x"), 0).expect("a field");
        let counts: Vec<_> = config.lines.iter().map(|line| line.named.len()).collect();
        assert_eq!((counts.len(), counts.iter().sum::<usize>()), (50, 5_000));
        assert_eq!(PLANT.settings(), "spread_percent = 20\n");
        assert!(Plant { interval_s: 900, ..PLANT }.check().is_err());
        let city = Plant::city(999_999, 900, 1);
        assert!(
            (0..city.parts()).flat_map(|part| city.lines_of(part)).flat_map(|line| city.meters_of(line)).eq(0..999_999)
        );
        assert!(Plant { per_line: 251, ..PLANT }.check().is_err());
    }
}
