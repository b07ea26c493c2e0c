//! What heat meters and room sensors send.

use super::{Moment, STEP_HOURS, STEPS_A_DAY, STEPS_AN_HOUR, WATER, maybe, one_of, seconds};
use crate::town::{Random, Reading, Readout};

/// m³/h, °C and K.
#[derive(Clone, Copy, Default)]
pub struct Water {
    pub flow: f64,
    pub supply: f64,
    pub cooling: f64,
    pub is_closed: bool,
}

/// Of all meters of a building.
#[derive(Clone, Copy)]
pub struct Model {
    /// Of its displays: kWh, m³, m³/h and K. 0: it does not send that.
    steps: [f64; 4],
    sends_valve: bool,
    /// The scatter of a flow as a share, and of a temperature in K.
    noise: (f64, f64),
    /// It counts no flow below so many m³/h.
    cut_off: f64,
    /// Time constants in h: of standing water, and of the return.
    standing: f64,
    lag: f64,
    /// °C around the pipes; `None`: as in the room.
    shaft: Option<f64>,
    /// The steps between two readings, and that of the first; `None`: each meter has its own.
    every: usize,
    first: Option<usize>,
    missed: f64,
}

impl Model {
    pub fn new(readout: Readout, random: &mut Random) -> Self {
        let steps: [&[f64]; 4] = [
            &[0.01, 0.1, 0.1, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 10.0 / 3.6, 10.0],
            &[0.001, 0.01, 0.01, 0.01, 0.01, 0.001, 0.1],
            &[0.0, 0.001, 0.001, 0.001, 0.001, 0.001, 0.001, 0.01],
            &[0.0, 0.01, 0.01, 0.01, 0.1, 0.1, 0.1, 0.1, 0.1, 1.0],
        ];
        let firsts = [Some(0), Some(0), Some(1), Some(random.within(0..STEPS_A_DAY)), None];
        Self {
            steps: steps.map(|steps| one_of(random, steps)),
            sends_valve: random.chance(0.6),
            noise: (0.06 * random.factor(0.7), 0.25 * random.factor(0.8)),
            cut_off: maybe(random, 0.7, 0.004),
            standing: 1.5 * random.factor(0.6),
            lag: maybe(random, 0.4, 1.0),
            shaft: random.chance(0.6).then(|| random.between(12.0, 24.0)),
            every: if readout == Readout::Daily { STEPS_A_DAY } else { STEPS_AN_HOUR },
            first: random.pick(firsts.into_iter()).flatten(),
            missed: 0.025 * random.factor(0.6),
        }
    }
}

pub struct Meter {
    model: Model,
    first: usize,
    energy: f64,
    volume: f64,
    /// Of supply and return: °C, what the sensors are off by, and what they drift by in each of the steps that are left.
    pipes: [f64; 2],
    errors: [f64; 2],
    drift: ([f64; 2], usize),
    /// Of the flow sensor, and of the calculator.
    factors: (f64, f64),
    silent_until: usize,
    pub readings: Vec<Reading>,
}

impl Meter {
    pub fn new(model: Model, random: &mut Random) -> Self {
        Self {
            model: Model { missed: model.missed * random.factor(0.6), ..model },
            first: model.first.unwrap_or(random.within(0..STEPS_A_DAY)),
            energy: random.between(1e3, 5e4),
            volume: random.between(1e2, 2e3),
            pipes: [50.0, 30.0],
            errors: [random.normal(0.15), random.normal(0.15)],
            drift: ([0.0; 2], 0),
            factors: (random.factor(0.015), 1.0),
            silent_until: 0,
            readings: Vec::new(),
        }
    }

    pub fn drift(&mut self, random: &mut Random) {
        let steps = random.within(1..6 * STEPS_A_DAY);
        let rate = random.between(3.0, 8.0) * random.either(0.55, 1.0, -1.0) / steps as f64;
        self.drift = (random.either(0.65, [0.0, rate], [-rate, 0.0]), steps);
    }

    pub fn miscount(&mut self, random: &mut Random) {
        self.factors.1 = (random.between(0.14, 0.45) * random.either(0.5, -1.0, 1.0)).exp();
    }

    pub fn step(&mut self, now: Moment, water: Water, room: f64, random: &mut Random) {
        let model = self.model;
        if let Some(left) = self.drift.1.checked_sub(1) {
            (self.errors, self.drift.1) = ([self.errors[0] + self.drift.0[0], self.errors[1] + self.drift.0[1]], left);
        }
        let towards = |from: f64, to: f64, hours: f64| from + (to - from) * STEP_HOURS / (STEP_HOURS + hours);
        self.pipes = match water.flow > 0.0 {
            true => [water.supply, towards(self.pipes[1], water.supply - water.cooling, model.lag)],
            false => self.pipes.map(|pipe| towards(pipe, model.shaft.unwrap_or(room), model.standing)),
        };
        let flow = if water.flow < model.cut_off { 0.0 } else { water.flow * self.factors.0 };
        let cooling = water.cooling + self.errors[0] - self.errors[1];
        self.volume += flow * STEP_HOURS;
        self.energy += WATER * flow * STEP_HOURS * cooling.max(0.0) * self.factors.1;
        if now.begins(STEPS_A_DAY) && random.chance(0.004) {
            self.silent_until = now.step + random.within(1..4 * STEPS_A_DAY);
        }
        if !self.is_due(now) || now.step < self.silent_until || random.chance(model.missed) {
            return;
        }
        let shown = |value: f64, step: f64| (step > 0.0).then(|| (value / step).round() * step);
        let [energy_step, volume_step, flow_step, step] = model.steps;
        self.readings.push(Reading {
            at: seconds(now.step),
            energy_kwh: shown(self.energy, energy_step),
            volume_m3: shown(self.volume, volume_step),
            flow_m3_per_hour: shown(flow * random.factor(model.noise.0), flow_step),
            supply_celsius: shown(self.pipes[0] + self.errors[0] + random.normal(model.noise.1), step),
            return_celsius: shown(self.pipes[1] + self.errors[1] + random.normal(model.noise.1), step),
            room_celsius: None,
            is_closed: water.is_closed && model.sends_valve,
        });
    }

    pub const fn is_due(&self, now: Moment) -> bool {
        now.step % self.model.every == self.first % self.model.every
    }
}

pub struct RoomSensor {
    /// K: what it is always off by, and what its corner of the home is off by today.
    errors: (f64, f64),
    /// The scatter of the latter, and of single readings.
    noise: (f64, f64),
    /// Otherwise it is read with its home's meter.
    is_hourly: bool,
    pub readings: Vec<Reading>,
}

impl RoomSensor {
    pub fn new(random: &mut Random) -> Self {
        let noise = (maybe(random, 0.5, 0.5), random.between(0.05, 0.3));
        Self { errors: (random.normal(0.5), 0.0), noise, is_hourly: random.chance(0.3), readings: Vec::new() }
    }

    pub fn step(&mut self, now: Moment, room: f64, is_meter_due: bool, random: &mut Random) {
        if now.begins(STEPS_A_DAY) {
            self.errors.1 = random.wander(self.errors.1, 0.6, self.noise.0);
        }
        let is_due = if self.is_hourly { now.begins(STEPS_AN_HOUR) } else { is_meter_due };
        if is_due && random.chance(0.96) {
            self.readings.push(Reading {
                at: seconds(now.step),
                energy_kwh: None,
                volume_m3: None,
                flow_m3_per_hour: None,
                supply_celsius: None,
                return_celsius: None,
                room_celsius: Some(room + self.errors.0 + self.errors.1 + random.normal(self.noise.1)),
                is_closed: false,
            });
        }
    }
}
