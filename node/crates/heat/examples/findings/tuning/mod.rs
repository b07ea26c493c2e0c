//! The towns on which the rules are tuned. They share only the types and the random numbers with the [held-out ones](crate::town),
//! whose models must stay unknown to whoever tunes.
//!
//! Nobody knows which model of a home is right, so each building draws its own (domain randomisation). Only the faults that look
//! like people are planted: blockages, drifts, wrong factors and bypasses. Unmetered draws mislead the search for them.

mod blockage;
mod building;
mod home;
mod meter;
mod people;

use std::f64::consts::TAU;

use crate::town::{Random, Readout, Town};

const DAYS: usize = 90;
const STEPS_AN_HOUR: usize = 4;
const STEPS_A_DAY: usize = 24 * STEPS_AN_HOUR;
const STEP_HOURS: f64 = 1.0 / STEPS_AN_HOUR as f64;
/// A Monday in December.
const FIRST_DAY: u64 = 20_423;
const METERS: usize = 1_000;
/// kWh per m³ and K.
const WATER: f64 = 1.145;

/// One step of time.
#[derive(Clone, Copy)]
struct Moment {
    step: usize,
    /// °C, now and as the mean of the day.
    outdoor: f64,
    outdoor_mean: f64,
    /// From 0 to 1.
    sun: f64,
}

impl Moment {
    fn hour(self) -> f64 {
        (self.step % STEPS_A_DAY) as f64 * STEP_HOURS
    }

    const fn day(self) -> usize {
        self.step / STEPS_A_DAY
    }

    const fn begins(self, steps: usize) -> bool {
        self.step.is_multiple_of(steps)
    }

    fn is_night(self) -> bool {
        !(5.5..22.5).contains(&self.hour())
    }
}

/// Unix time.
const fn seconds(step: usize) -> u64 {
    FIRST_DAY * 86_400 + (step * 3_600 / STEPS_AN_HOUR) as u64
}

/// Zero, or with this `chance` a value up to `most`: what one model has and another lacks.
fn maybe(random: &mut Random, chance: f64, most: f64) -> f64 {
    if random.chance(chance) { random.between(0.0, most) } else { 0.0 }
}

fn one_of(random: &mut Random, values: &[f64]) -> f64 {
    random.pick(values.iter().copied()).unwrap_or_default()
}

fn weather(random: &mut Random) -> Vec<Moment> {
    let (level, trend, spread) = (random.between(-4.0, 5.0), random.normal(0.04), random.between(2.5, 4.0));
    let (mut spell, mut smooth, mut moments) = (0.0, level, Vec::new());
    for day in 0..=DAYS {
        spell = random.wander(spell, 0.78, spread);
        let (mean, clear) = (level + trend * (day as f64 - 45.0) + spell, random.between(0.0, 1.0).powi(2));
        for step in day * STEPS_A_DAY..(day + 1) * STEPS_A_DAY {
            let noon = -(TAU * step as f64 / STEPS_A_DAY as f64).cos();
            smooth += (mean - smooth) * STEP_HOURS / 4.0;
            let (outdoor, sun) = (smooth + (1.5 + 3.0 * clear) * noon, clear * (2.0 * noon - 1.0).max(0.0));
            moments.push(Moment { step, outdoor, outdoor_mean: mean, sun });
        }
    }
    moments.truncate(DAYS * STEPS_A_DAY + 1);
    moments
}

pub fn town(seed: u64, readout: Readout) -> Town {
    let mut random = Random::new(seed);
    let moments = weather(&mut random);
    let outdoor = moments.iter().step_by(STEPS_A_DAY).map(|moment| moment.outdoor_mean).collect();
    let mut town = Town { first_day: FIRST_DAY, outdoor, devices: Vec::new(), faults: Vec::new() };
    while town.devices.iter().filter(|device| !device.is_room_sensor).count() < METERS {
        building::add(&mut town, &moments, readout, &mut random.fork());
    }
    town
}
