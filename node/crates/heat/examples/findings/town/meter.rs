//! Heat meters and room sensors: their errors, their displays, and the readings that get lost.

use std::ops::Range;

use super::random::Random;
use super::types::{Reading, Readout};
use super::weather::{DAYS, Moment, STEP_HOURS, STEPS_PER_DAY, STEPS_PER_HOUR, WARM_UP};

/// Heat capacity of water at return temperatures, Wh/(L K).
pub const WATER: f64 = 1.151;

/// The water that passes a meter during one step. Flows are in L/h.
#[derive(Clone, Copy, Default)]
pub struct Stream {
    pub flow: f64,
    /// The flow at the step's last moment.
    pub flow_now: f64,
    pub supply: f64,
    pub back: f64,
}

/// What the devices of one building share.
pub struct Network {
    readout: Readout,
    midnight_share: f64,
    outages: Vec<Range<usize>>,
}

impl Network {
    pub fn new(readout: Readout, random: &mut Random) -> Self {
        Self { readout, midnight_share: random.either(0.55, 1.0, 0.1), outages: outages(0.15, 5, random) }
    }
}

fn outages(probability: f64, longest_days: usize, random: &mut Random) -> Vec<Range<usize>> {
    let mut spans = Vec::new();
    while random.chance(probability) {
        let start = random.within(0..DAYS * STEPS_PER_DAY);
        spans.push(start..start + random.within(STEPS_PER_DAY / 4..longest_days * STEPS_PER_DAY));
    }
    spans
}

/// When a device is read, and what has arrived.
pub struct Log {
    pub readings: Vec<Reading>,
    readout: Readout,
    /// The step of the day in which the daily reading is taken.
    slot: usize,
    loss: f64,
    outages: Vec<Range<usize>>,
}

impl Log {
    fn new(network: &Network, random: &mut Random) -> Self {
        let slot = if random.chance(network.midnight_share) { 0 } else { random.within(0..STEPS_PER_DAY) };
        let outages = [outages(0.12, 10, random), network.outages.clone()].concat();
        Self { readings: Vec::new(), readout: network.readout, slot, loss: 0.015 * random.factor(1.0), outages }
    }

    /// Whether the hourly readout has a reading now. Random draws depend on this alone, so both readouts agree.
    fn is_due(&self, now: &Moment, random: &mut Random) -> bool {
        now.step % STEPS_PER_HOUR == self.slot % STEPS_PER_HOUR
            && now.step >= WARM_UP * STEPS_PER_DAY
            && !random.chance(self.loss)
            && !self.outages.iter().any(|span| span.contains(&now.step))
    }

    fn keep(&mut self, now: &Moment, reading: Reading) {
        if self.readout == Readout::Hourly || now.step % STEPS_PER_DAY == self.slot {
            self.readings.push(reading);
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub enum Defect {
    FlowBlocked,
    EnergyFrozen,
    /// Most calculators count nothing at a negative temperature difference; some count its amount.
    Swapped {
        counts_on: bool,
    },
    /// The error grows from step `from` until it is `kelvin` after `days`.
    Drift {
        is_supply: bool,
        kelvin: f64,
        from: usize,
        days: f64,
    },
    Factor(f64),
}

/// A meter type, with its display steps per kWh, m³ and K.
#[derive(Clone, Copy)]
pub struct Model {
    per_kwh: f64,
    per_m3: f64,
    per_kelvin: f64,
    /// It measures the volume of the hotter, lighter water.
    is_in_supply: bool,
}

impl Model {
    pub fn new(is_main: bool, random: &mut Random) -> Self {
        let (per_kwh, per_m3) = if is_main { ((1.0, 0.1), (100.0, 10.0)) } else { ((1.0, 10.0), (100.0, 1000.0)) };
        Self {
            per_kwh: random.either(0.7, per_kwh.0, per_kwh.1),
            per_m3: random.either(0.65, per_m3.0, per_m3.1),
            per_kelvin: random.either(0.5, 10.0, 100.0),
            is_in_supply: random.chance(0.4),
        }
    }
}

/// A heat meter of EN 1434 class 2.
pub struct Meter {
    pub defect: Option<Defect>,
    pub log: Log,
    model: Model,
    /// qp, L/h.
    nominal: f64,
    /// The share of the permitted flow error that this meter has.
    flow_error: f64,
    calculator: f64,
    offsets: (f64, f64),
    /// The air about the sensors, to which standing water cools, °C.
    ambient: f64,
    /// The true temperatures at the supply and return sensors, and the measured flow.
    sensed: (f64, f64),
    flow: f64,
    kwh: f64,
    m3: f64,
    random: Random,
}

impl Meter {
    pub fn new(model: Model, nominal: f64, yearly_kwh: f64, network: &Network, mut random: Random) -> Self {
        let (common, ambient) = (random.normal(0.2), random.between(13.0, 22.0));
        let kwh = yearly_kwh * random.between(0.1, 6.0);
        Self {
            defect: None,
            log: Log::new(network, &mut random),
            model,
            nominal,
            flow_error: random.normal(0.4).clamp(-1.0, 1.0),
            calculator: 1.0 + random.normal(0.002),
            offsets: (common + random.normal(0.04), common + random.normal(0.04)),
            ambient,
            sensed: (ambient, ambient),
            flow: 0.0,
            kwh,
            m3: kwh / WATER / random.between(12.0, 35.0),
            random,
        }
    }

    fn measured_flow(&self, flow: f64, supply: f64) -> f64 {
        if flow < 0.002 * self.nominal || self.defect == Some(Defect::FlowBlocked) {
            return 0.0;
        }
        let permitted = (0.02 + 0.0002 * self.nominal / flow).min(0.05);
        flow * (1.0 + self.flow_error * permitted) * WATER / self.heat_coefficient(supply)
    }

    fn heat_coefficient(&self, supply: f64) -> f64 {
        if self.model.is_in_supply { 1.149 - 0.00055 * (supply - 45.0) } else { WATER }
    }

    fn measured_temperatures(&self, (supply, back): (f64, f64), step: usize) -> (f64, f64) {
        let (supply, back) = (supply + self.offsets.0, back + self.offsets.1);
        match self.defect {
            Some(Defect::Swapped { .. }) => (back, supply),
            Some(Defect::Drift { is_supply, kelvin, from, days }) => {
                let error = kelvin * ((step - from) as f64 / STEPS_PER_DAY as f64 / days).min(1.0);
                if is_supply { (supply + error, back) } else { (supply, back + error) }
            }
            _ => (supply, back),
        }
    }

    /// Takes the reading that is due at the step's start, then counts the step's water.
    pub fn advance(&mut self, now: &Moment, stream: Stream, is_closed: bool) {
        if self.log.is_due(now, &mut self.random) {
            let Model { per_kwh, per_m3, per_kelvin, .. } = self.model;
            let (supply, back) = self.measured_temperatures(self.sensed, now.step);
            let reading = Reading {
                energy_kwh: Some((self.kwh * per_kwh).floor() / per_kwh),
                volume_m3: Some((self.m3 * per_m3).floor() / per_m3),
                flow_m3_per_hour: Some((self.flow * self.random.factor(0.03)).round() / 1000.0),
                supply_celsius: Some(((supply + self.random.normal(0.1)) * per_kelvin).round() / per_kelvin),
                return_celsius: Some(((back + self.random.normal(0.1)) * per_kelvin).round() / per_kelvin),
                is_closed,
                ..blank(now)
            };
            self.log.keep(now, reading);
        }
        let (supply, back) = self.measured_temperatures((stream.supply, stream.back), now.step);
        let cooling = match self.defect {
            Some(Defect::EnergyFrozen) => 0.0,
            Some(Defect::Swapped { counts_on: true }) => (supply - back).abs(),
            Some(Defect::Factor(factor)) => (supply - back) * factor,
            _ => supply - back,
        };
        let m3 = self.measured_flow(stream.flow, stream.supply) * STEP_HOURS / 1000.0;
        self.m3 += m3;
        self.kwh += m3 * self.heat_coefficient(supply) * cooling.max(0.0) * self.calculator;
        self.flow = self.measured_flow(stream.flow_now, stream.supply);
        // Flowing water flushes the sensor pockets; standing water cools with a time constant of about an hour.
        let flushed = (stream.flow / 4.0).min(1.0);
        let follow = |last: f64, water: f64| flushed * water + (1.0 - flushed) * (0.8 * last + 0.2 * self.ambient);
        self.sensed = (follow(self.sensed.0, stream.supply), follow(self.sensed.1, stream.back));
    }
}

pub struct RoomSensor {
    pub log: Log,
    /// Calibration and place on the wall, K.
    offset: f64,
    /// K in full sun.
    exposure: f64,
    random: Random,
}

impl RoomSensor {
    pub fn new(network: &Network, mut random: Random) -> Self {
        let (offset, exposure) = (random.normal(0.4), 0.4 * random.factor(0.7));
        Self { log: Log::new(network, &mut random), offset, exposure, random }
    }

    pub fn advance(&mut self, now: &Moment, room: f64) {
        if self.log.is_due(now, &mut self.random) {
            let shown = room + self.offset + self.exposure * now.sun / 550.0 + self.random.normal(0.07);
            self.log.keep(now, Reading { room_celsius: Some((shown * 10.0).round() / 10.0), ..blank(now) });
        }
    }
}

fn blank(now: &Moment) -> Reading {
    Reading {
        at: now.at,
        energy_kwh: None,
        volume_m3: None,
        flow_m3_per_hour: None,
        supply_celsius: None,
        return_celsius: None,
        room_celsius: None,
        is_closed: false,
    }
}
