//! An apartment building: its supply control, its pipes and its main meter, which sits in the homes' own circuit.

use std::iter::once;

use super::home::{Design, Home, cooled};
use super::meter::{Meter, Model, Network, Stream};
use super::random::Random;
use super::types::{Device, Readout};
use super::weather::{Moment, Weather, mean};

pub struct Building {
    pub name: String,
    pub homes: Vec<Home>,
    pub meter: Meter,
    /// Scales the heating curve above 20 °C. It is 1 while the control works.
    pub curve_factor: f64,
    /// Unmetered emitters on the pipes, each as flow in L/h and conductance in W/K.
    pub taps: Vec<(f64, f64)>,
    community: String,
    design: Design,
    /// K off the supply from 22 to 5 o'clock.
    setback: f64,
    /// The conductance of the supply pipes, and again of the return pipes, W/K.
    pipes: f64,
    /// The flow through the bypasses that keep the risers warm, L/h.
    circulation: f64,
    /// The outdoor temperature as the controller damps it, and the controller's error.
    damped_outdoor: f64,
    error: f64,
    last: Stream,
    random: Random,
}

pub fn household_name(index: usize) -> String {
    format!("{}{:02}", index / 4 + 1, index % 4 + 1)
}

impl Building {
    pub fn new(community: usize, index: usize, weather: &Weather, readout: Readout, mut random: Random) -> Self {
        let (has_floor_heating, has_hot_water) = (random.chance(0.3), random.chance(0.3));
        // Floors on a circuit hot enough for tap water have a mixing loop in each home.
        let (supply, back) = match (has_floor_heating, has_hot_water) {
            (true, false) => (random.between(40.0, 48.0), random.between(31.0, 35.0)),
            (true, true) => (random.between(62.0, 70.0), random.between(30.0, 35.0)),
            (false, _) => (random.between(63.0, 80.0), random.between(40.0, 52.0)),
        };
        let design = Design {
            loss: if has_floor_heating { random.between(0.65, 1.2) } else { random.between(0.8, 1.9) },
            outdoor: weather.design,
            supply,
            back,
            has_floor_heating,
            has_hot_water,
            has_remote_valves: random.chance(0.7),
            sensor_share: if index.is_multiple_of(2) { random.between(0.7, 1.0) } else { 0.0 },
            model: Model::new(false, &mut random),
        };
        let network = Network::new(readout, &mut random);
        let count = (17.0 * random.factor(0.55)).clamp(6.0, 60.0).round();
        let homes: Vec<Home> = (0..count as usize).map(|_| Home::new(&design, &network, random.fork())).collect();
        let flow: f64 = homes.iter().map(|home| home.design_flow).sum();
        let nominal = [1500.0, 2500.0, 3500.0, 6000.0, 10_000.0, 15_000.0].into_iter().find(|&size| size > flow);
        let model = Model::new(true, &mut random);
        let stairwell = (flow * random.between(0.01, 0.03), count * random.between(0.5, 1.5));
        Self {
            name: format!("B{:02}", index + 1),
            homes,
            meter: Meter::new(model, nominal.unwrap_or(25_000.0), 7000.0 * count, &network, random.fork()),
            curve_factor: 1.0,
            taps: random.either(0.3, vec![stairwell], Vec::new()),
            community: format!("C{}", community + 1),
            design,
            setback: random.either(0.35, 1.0, 0.0) * random.between(0.12, 0.25) * (supply - 20.0),
            pipes: count * 2.3 * random.factor(0.4),
            circulation: random.either(0.4, flow, 0.0) * random.between(0.01, 0.06),
            damped_outdoor: weather.moments.first().map_or(0.0, |now| now.outdoor),
            error: 0.0,
            last: Stream { flow, flow_now: flow, supply, back },
            random,
        }
    }

    /// The weather-compensated supply temperature of a working control.
    pub fn curve(&self, outdoor: f64, setback: f64) -> f64 {
        let load = ((20.0 - outdoor) / (20.0 - self.design.outdoor)).clamp(0.15, 1.15);
        let lowest = if self.design.has_hot_water { 58.0 } else { 27.0 };
        (22.0 + (self.design.supply - 22.0) * load.powf(0.7) - setback).max(lowest)
    }

    pub fn mean_room(&self) -> f64 {
        mean(self.homes.iter().map(|home| home.room))
    }

    pub fn advance(&mut self, now: &Moment) {
        self.damped_outdoor += 0.06 * (now.outdoor - self.damped_outdoor);
        self.error = self.random.wander(self.error, 0.99, 0.025);
        let curve = self.curve(self.damped_outdoor, if (5..22).contains(&now.hour) { 0.0 } else { self.setback });
        let supply = 20.0 + (curve - 20.0) * (self.curve_factor + self.error + self.random.normal(0.01));
        let (shaft, neighbours) = (14.0 + 0.2 * self.damped_outdoor, self.mean_room());
        // The mean distance is 0.6, so the drops along the way add up to the supply pipes' loss.
        let riser = |distance: f64| cooled(supply, shaft, self.pipes * distance / 0.6, self.last.flow);

        let (mut flow, mut flow_now, mut carried) = (0.0, 0.0, 0.0);
        let mut join = |mean: f64, instant: f64, back: f64| {
            flow += mean;
            flow_now += instant;
            carried += mean * back;
        };
        for home in &mut self.homes {
            let stream = home.advance(now, riser(home.distance), shaft, neighbours);
            join(stream.flow, stream.flow_now, stream.back);
        }
        for &(flow, conductance) in &self.taps {
            join(flow, flow, cooled(riser(0.4), 17.0, conductance, flow));
        }
        join(self.circulation, self.circulation, riser(1.0));
        let back = cooled(carried / f64::max(flow, 1e-6), shaft, self.pipes, flow);
        self.last = Stream { flow, flow_now, supply, back };
        self.meter.advance(now, self.last, false);
    }

    pub fn into_devices(self) -> Vec<Device> {
        let of_homes = self.homes.into_iter().enumerate().flat_map(|(index, home)| {
            let sensor = home.sensor.map(|sensor| (household_name(index), true, sensor.log));
            once((household_name(index), false, home.meter.log)).chain(sensor)
        });
        once((String::new(), false, self.meter.log))
            .chain(of_homes)
            .map(|(household, is_room_sensor, log)| Device {
                community: self.community.clone(),
                building: self.name.clone(),
                household,
                is_room_sensor,
                readings: log.readings,
            })
            .collect()
    }
}
