//! A flat as a thermal network of air, structure and emitter, with its valve and its water.
//!
//! Powers are in W, conductances in W/K, heat capacities in Wh/K and flows in L/h.

use super::household::{Household, urge_to_air};
use super::meter::{Meter, Model, Network, RoomSensor, Stream, WATER};
use super::random::Random;
use super::weather::{Moment, STEP_HOURS, STEPS_PER_DAY};

/// What the homes of one building share.
pub struct Design {
    /// Heat loss per floor area, W/(m² K).
    pub loss: f64,
    pub outdoor: f64,
    pub supply: f64,
    pub back: f64,
    pub has_floor_heating: bool,
    /// Each home heats its tap water behind its meter.
    pub has_hot_water: bool,
    pub has_remote_valves: bool,
    pub sensor_share: f64,
    pub model: Model,
}

/// The water leaving a pipe or emitter of this conductance, °C.
pub fn cooled(inlet: f64, ambient: f64, conductance: f64, flow: f64) -> f64 {
    ambient + (inlet - ambient) * (-conductance / (WATER * flow.max(1e-6))).exp()
}

pub struct Home {
    pub household: Household,
    pub meter: Meter,
    pub sensor: Option<RoomSensor>,
    /// The share of the building's supply pipe that lies before this home.
    pub distance: f64,
    pub room: f64,
    pub design_flow: f64,
    /// The flow with the valve wide open, and the flow that passes however far it shuts.
    pub most_flow: f64,
    pub least_flow: f64,
    /// The most that a blocked valve or strainer lets through.
    pub blockage: f64,
    pub bypass: f64,
    /// The flow through the closed remote valve.
    pub leak: f64,
    pub has_fault: bool,
    /// Space heat, smoothed over about a day.
    pub recent_heat: f64,
    area: f64,
    /// Conductances: through the envelope, by air change, to the neighbours, and of the branch pipe.
    envelope: f64,
    ventilation: f64,
    party_walls: f64,
    branch: f64,
    /// The effective area of south-facing glass, m².
    aperture: f64,
    /// The emitter's conductance at the design's excess temperature.
    emitter: f64,
    design_excess: f64,
    /// The share of the water that crosses the emitter without cooling.
    short_circuit: f64,
    /// The share of the stored heat that the emitter gives off in a step: screed is slow.
    release: f64,
    /// The valve's proportional band, K. It is wide where people adjust valves by hand.
    band: f64,
    /// Floor loops have on-off actuators.
    is_on_off: bool,
    /// The flow that keeps a tap water heat exchanger warm, if there is one.
    keep_warm: Option<f64>,
    opening: f64,
    output: f64,
    structure: f64,
    random: Random,
}

impl Home {
    pub fn new(design: &Design, network: &Network, mut random: Random) -> Self {
        let area = (75.0 * random.factor(0.3)).clamp(30.0, 160.0);
        // Gable and top flats lose more than those in the middle.
        let loss = design.loss * area * random.factor(0.22);
        let power = loss * (21.0 - design.outdoor) * random.between(1.15, 1.6);
        let design_flow = power / WATER / (design.supply - design.back);
        let design_excess = design.supply - 21.0;
        let nominal = if design.has_hot_water || design_flow > 300.0 { 1500.0 } else { 600.0 };
        Self {
            household: Household::new(design.has_remote_valves, random.fork()),
            meter: Meter::new(design.model, nominal, 1.5 * power, network, random.fork()),
            sensor: random.chance(design.sensor_share).then(|| RoomSensor::new(network, random.fork())),
            distance: random.between(0.2, 1.0),
            room: 21.0,
            design_flow,
            most_flow: design_flow * random.between(1.3, 2.2),
            least_flow: 0.0,
            blockage: f64::INFINITY,
            bypass: 0.0,
            leak: 0.0,
            has_fault: false,
            recent_heat: 0.0,
            area,
            envelope: 0.65 * loss,
            ventilation: 0.35 * loss,
            party_walls: area * random.between(0.5, 1.4),
            branch: random.between(0.2, 0.8),
            aperture: area * random.between(0.005, 0.04),
            emitter: WATER * design_flow * (design_excess / (design.back - 21.0)).ln(),
            design_excess,
            short_circuit: (0.1 * random.factor(0.6)).min(0.4),
            release: if design.has_floor_heating { 0.07 } else { 0.5 },
            band: random.either(0.75, 2.5, 5.0) * random.between(0.8, 1.2),
            is_on_off: design.has_floor_heating && random.chance(0.6),
            keep_warm: design.has_hot_water.then(|| random.either(0.6, 1.0, 0.0) * random.between(2.0, 7.0)),
            opening: 0.5,
            output: 0.4 * power,
            structure: 21.0,
            random,
        }
    }

    pub fn is_heated(&self, step: usize) -> bool {
        !self.household.is_away(step) && self.recent_heat > 4.0 * self.area
    }

    /// The heat that the emitter takes from the water, with a radiator exponent of 1.25.
    pub fn emission(&self, flow: f64, supply: f64, room: f64) -> f64 {
        let conductance = self.emitter * ((supply - room).max(0.0) / self.design_excess).sqrt().sqrt();
        let through = flow * (1.0 - self.short_circuit);
        WATER * through * (supply - cooled(supply, room, conductance, through))
    }

    /// The heat that holds a room temperature in steady weather, with usual gains and the airing that it provokes.
    pub fn demand(&self, room: f64, neighbours: f64, weather: &Moment) -> f64 {
        self.losses(room, neighbours, 1.0 + 0.24 * urge_to_air(room - 21.0), weather) - 250.0
    }

    fn losses(&self, room: f64, neighbours: f64, air_change: f64, now: &Moment) -> f64 {
        let outward = self.envelope + self.ventilation * (air_change + 0.07 * (now.wind - 3.5));
        outward * (room - now.outdoor) + self.party_walls * (room - neighbours) - self.aperture * now.sun
    }

    /// `riser` and `shaft` are the temperatures of the supply pipe at this home and of the air about it.
    pub fn advance(&mut self, now: &Moment, riser: f64, shaft: f64, neighbours: f64) -> Stream {
        let usage = self.household.live(now, self.room);
        let is_closed = self.household.closed.contains(&now.step);
        self.opening += 0.5 * ((0.5 + (usage.setpoint - self.room) / self.band).clamp(0.0, 1.0) - self.opening);
        let mut share = self.opening * self.opening;
        if self.is_on_off {
            // Three loops, each open or shut.
            share = (3.0 * share + self.random.between(0.0, 1.0)).floor() / 3.0;
        }
        let pressure = 1.0 + self.random.between(-0.12, 0.12);
        let wanted = (self.most_flow * share).max(self.least_flow).min(self.blockage);
        let heating = pressure * if is_closed { self.leak } else { wanted };
        let bypass = pressure * self.bypass;
        let (keep_warm, tapping) = self.keep_warm.filter(|_| !is_closed).map_or((0.0, 0.0), |f| (f, usage.tapping));
        let tap = tapping / WATER / (riser - 22.0).max(15.0);
        let flow = heating + bypass + keep_warm + tap;

        let supply = cooled(riser, shaft, self.branch, flow);
        let heat = self.emission(heating, supply, self.room);
        let standby = WATER * keep_warm * (supply - 42.0).max(0.0);
        let taken = heat + standby + WATER * tap * (supply - 22.0).max(0.0);
        // A tap runs for minutes at a high flow, so a reading seldom catches it.
        let tap_now = if self.random.chance(tap / 500.0) { tap.max(500.0) } else { 0.0 };
        let back = supply - taken / WATER / flow.max(1e-6);
        let stream = Stream { flow, flow_now: flow - tap + tap_now, supply, back };
        self.meter.advance(now, stream, is_closed);
        if let Some(sensor) = &mut self.sensor {
            sensor.advance(now, self.room);
        }

        self.output += self.release * (heat - self.output);
        self.recent_heat += (heat - self.recent_heat) / STEPS_PER_DAY as f64;
        let stored = 7.0 * self.area * (self.room - self.structure);
        let losses = self.losses(self.room, neighbours, usage.ventilation, now);
        self.room += (self.output + standby + usage.gains - losses - stored) * STEP_HOURS / (14.0 * self.area);
        self.structure += stored * STEP_HOURS / (60.0 * self.area);
        stream
    }
}
