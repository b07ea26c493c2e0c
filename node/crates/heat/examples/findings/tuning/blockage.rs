//! What a blocked valve or strainer leaves of a home's water.

use super::{STEP_HOURS, WATER};
use crate::town::Random;

/// Means of the last days of a sound home.
#[derive(Clone, Copy)]
pub struct Baseline {
    /// m³/h, kW, and K of the supply above the room.
    pub flow: f64,
    pub heat: f64,
    pub warmth: f64,
    /// Its heat loss at the wanted temperature, in any unit.
    pub demand: f64,
}

impl Baseline {
    pub fn follow(&mut self, now: Self) {
        let towards = |mean: &mut f64, now: f64| *mean += (now - *mean) * STEP_HOURS / 100.0;
        towards(&mut self.flow, now.flow);
        towards(&mut self.heat, now.heat);
        towards(&mut self.warmth, now.warmth);
        towards(&mut self.demand, now.demand);
    }

    /// About the flow that brings this `share` of the heat. Less water is cooled more.
    fn flow_for(self, share: f64) -> f64 {
        let cooling = self.heat / (WATER * self.flow);
        share * self.heat / (WATER * (share * cooling + (1.0 - share) * self.warmth.max(cooling)))
    }
}

#[derive(Clone, Copy)]
enum FlowLimit {
    /// No more passes than is left.
    Cap,
    /// That passes the open valve, and less a valve that is partly shut.
    Scale,
    /// The cap follows the demand, as a multiple of this one: the pump works harder in the cold.
    ShareOf(f64),
}

pub struct Blockage {
    effect: FlowLimit,
    /// m³/h, now and in the end; and the share of the way there that it goes in a step.
    left: (f64, f64),
    pace: f64,
}

impl Blockage {
    /// Of a home that loses so many kW for each K of its room.
    pub fn new(usual: Baseline, conductance: f64, random: &mut Random) -> Self {
        let left = match random.within(0..20) {
            0..11 => usual.flow_for(1.0 - (conductance * 4.8 * random.factor(0.25) / usual.heat).min(0.85)),
            11..18 => usual.flow * random.between(0.03, 0.45),
            // About the least that a meter counts.
            _ => random.between(0.000_5, 0.003),
        };
        let fixed = random.either(0.5, FlowLimit::Cap, FlowLimit::Scale);
        Self {
            effect: random.either(0.18, FlowLimit::ShareOf(usual.demand), fixed),
            left: (usual.flow, left),
            pace: random.either(0.75, 1.0, STEP_HOURS / 14.0),
        }
    }

    /// m³/h in this step, at an `opening` of a valve that would pass `flow_max`.
    pub fn passed(&mut self, opening: f64, flow_max: f64, demand: f64) -> f64 {
        self.left.0 += (self.left.1 - self.left.0) * self.pace;
        (opening * flow_max).min(match self.effect {
            FlowLimit::Cap => self.left.0,
            FlowLimit::Scale => self.left.0 * opening,
            FlowLimit::ShareOf(usual) => self.left.0 * demand / usual,
        })
    }
}
