//! Where and when faults begin, and how large they are.
//!
//! Sizes are those for which a utility would send a technician. A room temperature is the one at which the home
//! would settle in the mean weather of the next two weeks; the true one follows the weather and the residents.
//!
//! | kind | size |
//! |---|---|
//! | `MeterStops` | wholly: the flow sensor (60 %) or the energy register |
//! | `SensorsSwapped` | the energy register stands still (85 %) or counts on |
//! | `SensorDrifts` | either sensor, 3-10 K up or down, within 1-6 days |
//! | `WrongFactor` | times or divided by 1.15-2 |
//! | `BypassOpens` | 0.7-4 times the home's design flow, at least 60 L/h |
//! | `ValveLeaks` | 10-70 % of the home's design flow, at least 10 L/h |
//! | `UnmeteredDraw` | 12-40 % of the homes' space heat |
//! | `HomeStarved` | 12-17 °C, or no water at all |
//! | `BuildingUnderheated` | 14-17 °C, by too little or too cool water |
//! | `BuildingOverheated` | 24.5-28 °C: the heating curve is 25-50 % steeper, and full pump head forces the valves |
//! | `BuildingUnbalanced` | the nearest 25-40 % of the homes 24-27 °C, the farthest 25-40 % 14.5-17.5 °C |

use super::building::{Building, household_name};
use super::home::Home;
use super::meter::{Defect, WATER};
use super::random::Random;
use super::types::{Fault, FaultKind};
use super::weather::{DAYS, Moment, STEPS_PER_HOUR, WARM_UP, Weather, mean};

const OF_METERS: [FaultKind; 4] =
    [FaultKind::MeterStops, FaultKind::SensorsSwapped, FaultKind::SensorDrifts, FaultKind::WrongFactor];
const OF_COMFORT: [FaultKind; 3] =
    [FaultKind::BuildingUnderheated, FaultKind::BuildingOverheated, FaultKind::BuildingUnbalanced];

/// A fault to come. Its home is chosen when it begins, among those that can have it then.
pub struct Order {
    pub kind: FaultKind,
    pub building: usize,
    pub is_on_home: bool,
    pub step: usize,
}

pub fn plan(buildings: &[Building], random: &mut Random) -> Vec<Order> {
    let any_step = |random: &mut Random| random.within((WARM_UP + 35) * 24..(DAYS - 8) * 24) * STEPS_PER_HOUR;
    let mut orders: Vec<Order> = Vec::new();
    let count = buildings.len();
    // A main meter's fault is its building's one fault, like those of the whole building.
    let comfort = OF_COMFORT.repeat(count.div_ceil(13));
    for kind in [comfort, vec![FaultKind::UnmeteredDraw; count.div_ceil(8)], OF_METERS.to_vec()].concat() {
        let free = buildings.iter().enumerate().filter(|(index, building)| {
            orders.iter().all(|order| order.building != *index)
                && (!OF_COMFORT.contains(&kind) || building.homes.iter().any(|home| home.sensor.is_some()))
        });
        if let Some((building, _)) = random.pick(free) {
            orders.push(Order { kind, building, is_on_home: false, step: any_step(random) });
        }
    }
    let mut homes: Vec<(usize, &Home)> =
        buildings.iter().enumerate().flat_map(|(index, of)| of.homes.iter().map(move |home| (index, home))).collect();
    let of_pipes = [FaultKind::BypassOpens, FaultKind::ValveLeaks, FaultKind::HomeStarved];
    for kind in [OF_METERS.as_slice(), &of_pipes].concat().repeat(homes.len().div_ceil(72)) {
        let step = any_step(random);
        let fitting = homes.iter().enumerate().filter(|(_, (_, home))| match kind {
            FaultKind::ValveLeaks => home.household.stays_closed_from(step),
            FaultKind::HomeStarved => home.sensor.is_some() && home.household.stays_from(step),
            _ => home.household.closed.is_empty(),
        });
        if let Some((index, _)) = random.pick(fitting) {
            orders.push(Order { kind, building: homes.swap_remove(index).0, is_on_home: true, step });
        }
    }
    orders
}

/// Starts the fault, unless no home of the building can have it now.
pub fn plant(
    order: &Order,
    building: &mut Building,
    now: &Moment,
    weather: &Weather,
    random: &mut Random,
) -> Option<Fault> {
    let outlook = weather.outlook(now.step);
    let steady = Steady { supply: building.curve(outlook.outdoor, 0.0), neighbours: building.mean_room(), outlook };
    let household = if order.is_on_home {
        household_name(in_home(order.kind, building, now.step, steady, random)?)
    } else {
        in_building(order.kind, building, now.step, steady, random);
        String::new()
    };
    Some(Fault { kind: order.kind, building: building.name.clone(), household, begins: now.at })
}

/// The steady state for which a fault is sized.
#[derive(Clone, Copy)]
struct Steady {
    outlook: Moment,
    supply: f64,
    neighbours: f64,
}

impl Steady {
    /// The heat that a home gets beyond what holds it at a room temperature. Its water arrives 2 K cooler.
    fn surplus(&self, home: &Home, flow: f64, room: f64) -> f64 {
        home.emission(flow, self.supply - 2.0, room) - home.demand(room, self.neighbours, &self.outlook)
    }

    fn flow_for(&self, home: &Home, room: f64) -> f64 {
        root(0.0, 1.5 * home.most_flow, |flow| self.surplus(home, flow, room))
    }
}

/// Where a rising function crosses zero, by bisection.
fn root(mut low: f64, mut high: f64, function: impl Fn(f64) -> f64) -> f64 {
    for _ in 0..24 {
        let middle = f64::midpoint(low, high);
        *(if function(middle) < 0.0 { &mut low } else { &mut high }) = middle;
    }
    low
}

fn defect(kind: FaultKind, from: usize, random: &mut Random) -> Option<Defect> {
    let sign = random.either(0.5, 1.0, -1.0);
    Some(match kind {
        FaultKind::MeterStops => random.either(0.6, Defect::FlowBlocked, Defect::EnergyFrozen),
        FaultKind::SensorsSwapped => Defect::Swapped { counts_on: random.chance(0.15) },
        FaultKind::SensorDrifts => {
            let (kelvin, days) = (sign * random.between(3.0, 10.0), random.between(1.0, 6.0));
            Defect::Drift { is_supply: random.chance(0.5), kelvin, from, days }
        }
        FaultKind::WrongFactor => Defect::Factor((sign * random.between(0.14, 0.69)).exp()),
        _ => return None,
    })
}

fn in_home(
    kind: FaultKind,
    building: &mut Building,
    step: usize,
    steady: Steady,
    random: &mut Random,
) -> Option<usize> {
    let fitting = building.homes.iter_mut().enumerate().filter(|(_, home)| {
        // A flat that its neighbours keep warm cannot be starved.
        let can_get_cold = || home.household.stays_from(step) && steady.surplus(home, 0.0, 17.0) < 0.0;
        !home.has_fault
            && match kind {
                FaultKind::ValveLeaks => home.household.stays_closed_from(step),
                FaultKind::HomeStarved => home.is_heated(step) && home.sensor.is_some() && can_get_cold(),
                _ => home.is_heated(step) && home.household.closed.end <= step,
            }
    });
    let (index, home) = random.pick(fitting)?;
    home.has_fault = true;
    match kind {
        FaultKind::BypassOpens => home.bypass = (home.design_flow * random.between(0.7, 4.0)).max(60.0),
        FaultKind::ValveLeaks => home.leak = (home.design_flow * random.between(0.1, 0.7)).max(10.0),
        FaultKind::HomeStarved => home.blockage = steady.flow_for(home, random.between(12.0, 17.0)),
        _ => home.meter.defect = defect(kind, step, random),
    }
    Some(index)
}

fn in_building(kind: FaultKind, building: &mut Building, step: usize, steady: Steady, random: &mut Random) {
    match kind {
        FaultKind::UnmeteredDraw => {
            let heat = random.between(0.12, 0.4) * building.homes.iter().map(|home| home.recent_heat).sum::<f64>();
            let effectiveness = random.between(0.35, 0.8);
            let flow = heat / WATER / (effectiveness * (steady.supply - 18.0));
            building.taps.push((flow, -WATER * flow * (1.0 - effectiveness).ln()));
        }
        FaultKind::BuildingUnderheated => {
            let room = random.between(14.0, 17.0);
            let surplus = |flow: f64, curve: f64| {
                let cold = Steady { supply: 20.0 + curve * (steady.supply - 20.0), neighbours: room, ..steady };
                mean(building.homes.iter().map(|home| cold.surplus(home, flow * home.most_flow, room)))
            };
            if random.chance(0.5) {
                building.curve_factor = root(0.1, 1.0, |curve| surplus(1.0, curve));
            } else {
                let share = root(0.0, 1.0, |flow| surplus(flow, 1.0));
                building.homes.iter_mut().for_each(|home| home.most_flow *= share);
            }
        }
        FaultKind::BuildingOverheated => {
            let room = random.between(24.5, 28.0);
            building.curve_factor = random.between(1.25, 1.5);
            let supply = 20.0 + building.curve_factor * (steady.supply - 20.0);
            let hot = Steady { supply, neighbours: room, ..steady };
            for home in &mut building.homes {
                home.least_flow = hot.flow_for(home, room + random.normal(0.7));
            }
        }
        FaultKind::BuildingUnbalanced => {
            let mut homes: Vec<&mut Home> = building.homes.iter_mut().collect();
            homes.sort_by(|a, b| a.distance.total_cmp(&b.distance));
            let count = homes.len() as f64;
            for home in homes.iter_mut().take((count * random.between(0.25, 0.4)).ceil() as usize) {
                home.least_flow = steady.flow_for(home, random.between(24.0, 27.0));
            }
            for home in homes.iter_mut().rev().take((count * random.between(0.25, 0.4)).ceil() as usize) {
                home.most_flow = steady.flow_for(home, random.between(14.5, 17.5)).max(0.03 * home.design_flow);
            }
        }
        _ => building.meter.defect = defect(kind, step, random),
    }
}
