//! One home: its valve, its radiators and its room.

use super::blockage::{Baseline, Blockage};
use super::meter::Water;
use super::people::{Customs, Demand, People};
use super::{Moment, STEP_HOURS, STEPS_AN_HOUR, WATER, maybe};
use crate::town::Random;

/// Of all homes of a building.
#[derive(Clone, Copy)]
pub struct Design {
    /// °C at -12 °C outdoors, and the share of its warmth that it gives off then.
    pub supply: f64,
    cooled: f64,
    /// kW/K outwards, and the multiple of that which passes to the neighbours.
    loss: f64,
    walls: f64,
    /// The room's time constant, h.
    inertia: f64,
    /// The shares of homes with a valve that only opens and shuts, and with one that is set by hand.
    switched: f64,
    by_hand: f64,
    /// The others have controllers that supply what the room loses, and make up a difference in so many h. `None`: thermostats.
    recovery: Option<f64>,
    /// K from a shut thermostat to an open one, and the multiple of the design flow that this passes.
    band: f64,
    reserve: f64,
    /// The power of the transfer units that the cooling follows, and the share of the water that passes uncooled.
    exponent: f64,
    mixed: f64,
    /// The scatter of the radiators' output and of the flow, and how much of the first is left after an hour.
    scatter: (f64, f64),
    memory: f64,
    /// m³/h: a trickle that keeps the pipe warm, and the flow that loses 63 % of its warmth on the way.
    trickle: f64,
    branch: f64,
    customs: Customs,
}

impl Design {
    pub fn new(random: &mut Random) -> Self {
        let (supply, cooled) = match random.chance(0.2) {
            true => (random.between(40.0, 50.0), random.between(0.3, 0.5)),
            false => (random.between(58.0, 82.0), random.between(0.3, 0.7)),
        };
        Self {
            supply,
            cooled,
            loss: 0.11 * random.factor(0.3),
            walls: maybe(random, 0.9, 1.3),
            inertia: 48.0 * random.factor(0.5),
            switched: if random.chance(0.12) { 1.0 } else { maybe(random, 0.2, 0.4) },
            by_hand: if random.chance(0.08) { 1.0 } else { maybe(random, 0.3, 0.3) },
            recovery: random.chance(0.35).then(|| 12.0 * random.factor(0.7)),
            band: 2.5 * random.factor(0.4),
            reserve: random.between(1.0, 2.0),
            exponent: random.between(0.7, 1.0),
            mixed: maybe(random, 0.5, 0.2),
            scatter: (0.075 * random.factor(0.7).min(4.0), maybe(random, 0.7, 0.25)),
            memory: random.between(0.96, 0.992),
            trickle: maybe(random, 0.25, 0.006),
            branch: maybe(random, 0.7, 0.002),
            customs: Customs::new(random),
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Valve {
    Thermostat,
    Controller(f64),
    Switched,
    ByHand,
}

pub struct Home {
    design: Design,
    pub people: People,
    valve: Valve,
    /// From 0 to 1, and where a hand has left it.
    opening: f64,
    setting: f64,
    /// kW/K of the radiators, and m³/h through the open valve.
    radiators: f64,
    flow_max: f64,
    scatter: (f64, f64),
    sunny: f64,
    pub room: f64,
    /// K by which its radiators have just cooled their water.
    cooling: f64,
    usual: Baseline,
    blockage: Option<Blockage>,
    bypass: f64,
}

impl Home {
    pub fn new(design: Design, random: &mut Random) -> Self {
        let (loss, inertia) = (design.loss * random.factor(0.3), design.inertia * random.factor(0.2));
        let flow = loss * 33.0 / (WATER * design.cooled * (design.supply - 20.0));
        let other =
            random.either(design.by_hand, Valve::ByHand, design.recovery.map_or(Valve::Thermostat, Valve::Controller));
        Self {
            design: Design { loss, inertia, trickle: random.either(0.6, design.trickle, 0.0), ..design },
            people: People::new(design.customs, random),
            valve: random.either(design.switched, Valve::Switched, other),
            opening: 0.3,
            setting: 0.4 / design.reserve,
            radiators: -(1.0 - design.cooled).ln() * WATER * flow * 1.15 * random.factor(0.18),
            flow_max: flow * design.reserve * random.factor(0.15),
            scatter: (0.0, 0.0),
            sunny: random.between(2.0, 14.0),
            room: 21.0,
            cooling: 20.0,
            usual: Baseline { flow: flow / 2.0, heat: 18.0 * loss, warmth: 40.0, demand: 20.0 },
            blockage: None,
            bypass: 0.0,
        }
    }

    pub fn block(&mut self, random: &mut Random) {
        self.blockage = Some(Blockage::new(self.usual, self.design.loss * (1.0 + self.design.walls), random));
    }

    pub fn open_bypass(&mut self, random: &mut Random) {
        self.bypass = (self.usual.flow * 1.5 * random.factor(0.55)).max(0.02);
    }

    /// `pressure` multiplies the flow, and the neighbours have `around` °C.
    pub fn step(&mut self, now: Moment, [supply, pressure, around]: [f64; 3], random: &mut Random) -> Water {
        let (design, demand) = (self.design, self.people.demand(now, random));
        if now.begins(STEPS_AN_HOUR) {
            self.scatter.0 = random.wander(self.scatter.0, design.memory, design.scatter.0);
            self.scatter.1 = random.normal(design.scatter.1);
        }
        let lost = demand.airing * (self.room - now.outdoor) + design.walls * (self.room - around);
        let lost = design.loss * (lost - self.sunny * now.sun) - demand.gains;
        self.opening = self.control(now, &demand, lost, random).clamp(0.0, 1.0);
        let (opening, flow_max, needed) =
            (self.opening, self.flow_max, demand.airing * (demand.comfort - now.outdoor).max(1.0));
        let passed = self.blockage.as_mut().map_or(opening * flow_max, |it| it.passed(opening, flow_max, needed));
        let heating = passed * pressure * (1.0 + self.scatter.1);
        let uncooled = (design.trickle + self.bypass) * pressure;
        let flow = heating + uncooled + demand.taps / (WATER * (supply - 18.0).max(15.0));
        let warmth = (supply - self.room) * (-design.branch / flow.max(1e-6)).exp();
        let output = self.scatter.0.exp();
        let radiators = self.radiators * demand.radiators * output;
        let units = radiators * (warmth.max(0.0) / (design.supply - 20.0)).sqrt().sqrt() / (WATER * heating.max(1e-6));
        let heat = WATER
            * heating
            * warmth
            * (1.0 - (design.mixed / output.powi(3)).min(0.5))
            * -(-units.powf(design.exponent)).exp_m1();
        let (supply, is_closed) = (self.room + warmth, self.valve == Valve::Switched && flow == 0.0);
        self.room += (heat - lost) / design.loss * STEP_HOURS / design.inertia;
        self.cooling = if heating > 0.0 { (heat / (WATER * heating)).max(3.0) } else { self.cooling };
        if !self.people.are_away(now) {
            self.usual.follow(Baseline { flow: heating, heat, warmth, demand: needed });
        }
        let power = heat + demand.taps + WATER * design.trickle * 0.15 * warmth;
        Water { flow, supply, cooling: power / (WATER * flow.max(1e-9)), is_closed }
    }

    /// The room loses `lost` kW.
    fn control(&mut self, now: Moment, demand: &Demand, lost: f64, random: &mut Random) -> f64 {
        let lacking = demand.wanted - self.room;
        match self.valve {
            Valve::Thermostat => self.opening.midpoint(0.3 + lacking / self.design.band),
            Valve::Controller(hours) => {
                let wanted = lost + lacking * self.design.loss * self.design.inertia / hours;
                wanted / (WATER * self.cooling * self.flow_max)
            }
            Valve::Switched if lacking.abs() > 0.1 * self.design.band => f64::from(lacking > 0.0),
            Valve::Switched => self.opening.round(),
            // Few people know how far to turn it, so most leave it or shut it.
            Valve::ByHand if self.people.are_away(now) => match demand.comfort - demand.wanted {
                ..3.5 => self.setting,
                lower @ ..5.0 => self.setting * (1.0 - lower / 7.0),
                _ => 0.0,
            },
            Valve::ByHand => {
                if !now.is_night() && lacking.abs() > 1.0 && random.chance(0.015) {
                    self.setting = (self.setting * (0.15 * lacking.clamp(-3.0, 3.0)).exp()).clamp(0.03, 1.0);
                }
                self.setting
            }
        }
    }
}
