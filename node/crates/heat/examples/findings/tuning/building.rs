//! A building's season: its supply, its homes with their faults, and its main meter.

use super::home::{Design, Home};
use super::meter::{Meter, Model, RoomSensor, Water};
use super::{DAYS, Moment, STEPS_A_DAY, STEPS_AN_HOUR, WATER, maybe, one_of, seconds};
use crate::town::{Device, Fault, FaultKind, Random, Readout, Town};

/// The chance of each kind in a home. Only one with a room sensor is blocked.
const FAULTS: [(FaultKind, f64); 4] = [
    (FaultKind::HomeStarved, 0.15),
    (FaultKind::SensorDrifts, 0.05),
    (FaultKind::WrongFactor, 0.03),
    (FaultKind::BypassOpens, 0.025),
];
const FIRST_FAULT: usize = 29 * STEPS_A_DAY;
const LAST_FAULT: usize = (DAYS - 8) * STEPS_A_DAY;

struct MeteredHome {
    home: Home,
    meter: Meter,
    sensor: Option<RoomSensor>,
    /// With the step from which it is planted, as soon as the people are at home.
    due: Option<(FaultKind, usize)>,
    planted: Option<(FaultKind, usize)>,
}

impl MeteredHome {
    fn new(design: Design, model: Model, sensors: f64, random: &mut Random) -> Self {
        let sensor = random.chance(sensors).then(|| RoomSensor::new(random));
        let fault = FAULTS.into_iter().skip(usize::from(sensor.is_none())).find(|(_, chance)| random.chance(*chance));
        let due = fault.map(|(kind, _)| (kind, random.within(FIRST_FAULT..LAST_FAULT)));
        Self { home: Home::new(design, random), meter: Meter::new(model, random), sensor, due, planted: None }
    }

    fn step(&mut self, now: Moment, building: [f64; 3], random: &mut Random) -> Water {
        let is_at_home = !self.home.people.are_away(now);
        if let Some((kind, _)) = self.due.take_if(|(_, from)| is_at_home && (*from..LAST_FAULT).contains(&now.step)) {
            match kind {
                FaultKind::HomeStarved => self.home.block(random),
                FaultKind::SensorDrifts => self.meter.drift(random),
                FaultKind::WrongFactor => self.meter.miscount(random),
                _ => self.home.open_bypass(random),
            }
            self.planted = Some((kind, now.step));
        }
        let water = self.home.step(now, building, random);
        self.meter.step(now, water, self.home.room, random);
        if let Some(sensor) = &mut self.sensor {
            sensor.step(now, self.home.room, self.meter.is_due(now), random);
        }
        water
    }
}

pub fn add(town: &mut Town, moments: &[Moment], readout: Readout, random: &mut Random) {
    let (design, model) = (Design::new(random), Model::new(readout, random));
    let (count, sensors) = ((18.0 * random.factor(0.55)).clamp(4.0, 60.0), one_of(random, &[0.0, 0.3, 0.8, 1.0]));
    let mut homes = Vec::from_iter((0..count as usize).map(|_| MeteredHome::new(design, model, sensors, random)));
    let mut main = Meter::new(model, random);
    let (slope, setback) = (random.between(0.25, 0.8), maybe(random, 0.2, 0.15));
    // Of the supply in K, of the pressure and of the pipes' loss as shares.
    let spreads = [random.between(0.3, 2.0), maybe(random, 0.7, 0.1), maybe(random, 0.7, 0.15)];
    let (memory, mut off) = (random.between(0.7, 0.99), [0.0; 3]);
    // kW/K, and the m³/h that circulate.
    let (pipes, circulation) = (count * random.between(0.001, 0.005), count * maybe(random, 0.5, 0.005));
    // From this step on, so many kW are drawn without a meter. The loss then says little of any home.
    let has_main = random.chance(0.85);
    let draw = (has_main && random.chance(0.3))
        .then(|| (random.within(FIRST_FAULT..LAST_FAULT), count * random.between(0.15, 0.6)));
    for now in moments.iter().copied() {
        if now.begins(STEPS_AN_HOUR) {
            off.iter_mut().zip(spreads).for_each(|(off, spread)| *off = random.wander(*off, memory, spread));
        }
        let curve = 1.0 - slope * (now.outdoor.midpoint(now.outdoor_mean) + 12.0) / 32.0;
        let supply = 20.0 + (design.supply - 20.0) * (curve - setback * f64::from(now.is_night())) + off[0];
        let around = homes.iter().map(|it| it.home.room).sum::<f64>() / homes.len() as f64;
        let (mut flow, mut power) = (circulation, pipes * (supply - 15.0) * (1.0 + off[2]));
        if let Some((_, drawn)) = draw.filter(|(from, _)| now.step >= *from) {
            (flow, power) = (flow + drawn / (WATER * 0.7 * (supply - 15.0)), power + drawn);
        }
        for home in &mut homes {
            let water = home.step(now, [supply, 1.0 + off[1], around], random);
            (flow, power) = (flow + water.flow, power + WATER * water.flow * water.cooling);
        }
        let cooling = (power / (WATER * flow.max(1e-9))).min(supply - 12.0);
        main.step(now, Water { flow, supply: supply + 1.0, cooling, is_closed: false }, around, random);
    }
    let building = town.devices.len().to_string();
    let mut add = |household: &str, is_room_sensor, readings| {
        let (community, building, household) = ("town".to_owned(), building.clone(), household.to_owned());
        town.devices.push(Device { community, building, household, is_room_sensor, readings });
    };
    let fault = |kind, household, step| Fault { kind, building: building.clone(), household, begins: seconds(step) };
    town.faults.extend(draw.map(|(step, _)| fault(FaultKind::UnmeteredDraw, String::new(), step)));
    if has_main {
        add("", false, main.readings);
    }
    for (number, home) in homes.into_iter().enumerate() {
        let household = number.to_string();
        add(&household, false, home.meter.readings);
        home.sensor.into_iter().for_each(|sensor| add(&household, true, sensor.readings));
        town.faults.extend(home.planted.map(|(kind, step)| fault(kind, household, step)));
    }
}
