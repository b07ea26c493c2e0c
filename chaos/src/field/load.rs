//! The heat and water that pass a meter, as functions of time. Registers are exact integrals, so that a meter's past can be
//! calculated without simulating it.
//!
//! Times are Unix seconds.

use std::sync::Arc;

use super::curve::Curve;
use super::physics::JOULE_PER_ML_K;
use super::supply::Supply;

/// The share of a consumer's usual flow that does not follow its load.
const STEADY_FLOW: f64 = 0.4;

/// Heat and water: as totals in J and mL, or as rates in W and mL/s.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Amounts {
    pub heat: f64,
    pub water: f64,
}

impl Amounts {
    pub const NONE: Self = Self { heat: 0.0, water: 0.0 };
    pub const ALL: Self = Self { heat: 1.0, water: 1.0 };

    #[must_use]
    pub fn with(self, other: Self, combine: impl Fn(f64, f64) -> f64) -> Self {
        Self { heat: combine(self.heat, other.heat), water: combine(self.water, other.water) }
    }

    fn sum(all: impl Iterator<Item = Self>) -> Self {
        all.fold(Self::NONE, |sum, one| sum.with(one, |sum, one| sum + one))
    }
}

/// Factors on heat and water that change at one moment.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Scale {
    pub before: Amounts,
    pub from: f64,
    pub after: Amounts,
}

impl Scale {
    pub const NEUTRAL: Self = Self::change(f64::INFINITY, Amounts::ALL);

    /// Neutral until `from`.
    pub const fn change(from: f64, after: Amounts) -> Self {
        Self { before: Amounts::ALL, from, after }
    }

    fn rates(&self, at: f64, rates: Amounts) -> Amounts {
        rates.with(if at < self.from { self.before } else { self.after }, |rate, factor| rate * factor)
    }

    fn totals(&self, at: f64, totals: impl Fn(f64) -> Amounts) -> Amounts {
        let until_change = totals(at.min(self.from));
        let before = until_change.with(self.before, |total, factor| total * factor);
        if at <= self.from {
            return before;
        }
        let since = totals(at).with(until_change, |now, then| now - then);
        before.with(since.with(self.after, |total, factor| total * factor), |before, since| before + since)
    }
}

/// What takes heat out of the water: a home, or the pipes of a building.
#[derive(Debug, Clone, PartialEq)]
pub struct Consumer {
    /// W, never below zero.
    pub power: Curve,
    /// W: the power without its swings by weather and habit.
    pub usual_power: Curve,
    /// K, at the usual power.
    pub cooling: f64,
    pub scale: Scale,
}

impl Consumer {
    /// Flow is linear in power, and so volume is in energy. `steady` is the heat at the usual power.
    fn amounts(&self, heat: f64, steady: f64) -> Amounts {
        Amounts { heat, water: (STEADY_FLOW * steady + (1.0 - STEADY_FLOW) * heat) / JOULE_PER_ML_K / self.cooling }
    }

    fn rates(&self, at: f64) -> Amounts {
        self.scale.rates(at, self.amounts(self.power.at(at), self.usual_power.at(at)))
    }

    fn totals(&self, at: f64) -> Amounts {
        self.scale.totals(at, |at| self.amounts(self.power.integral(at), self.usual_power.integral(at)))
    }
}

/// Everything behind one meter, and how the meter errs.
#[derive(Debug, Clone, PartialEq)]
pub struct Load {
    pub supply: Arc<Supply>,
    pub consumers: Vec<Arc<Consumer>>,
    /// What had passed before the meter was installed.
    pub before_meter: Amounts,
    /// The share of the truth that the meter counts.
    pub counted: Scale,
    pub swapped_from: Option<f64>,
    /// From when its valve reports that it is closed.
    pub closed_from: Option<f64>,
}

impl Load {
    /// Behind a sound meter with an open valve, which showed zero when it was `installed`.
    pub fn new(supply: &Arc<Supply>, consumers: Vec<Arc<Consumer>>, installed: f64) -> Self {
        let (supply, before_meter) = (Arc::clone(supply), passed(&consumers, installed));
        Self { supply, consumers, before_meter, counted: Scale::NEUTRAL, swapped_from: None, closed_from: None }
    }

    /// What the meter's registers show.
    pub fn totals(&self, at: f64) -> Amounts {
        self.counted.totals(at, |at| {
            let wanted = passed(&self.consumers, at).with(self.before_meter, |all, before| all - before);
            let lost = self.supply.heat_lost(at, |at| passed(&self.consumers, at).heat);
            Amounts { heat: wanted.heat - lost, ..wanted }
        })
    }

    /// The power and flow that its consumers take from a sound supply.
    pub fn wanted(&self, at: f64) -> Amounts {
        Amounts::sum(self.consumers.iter().map(|consumer| consumer.rates(at)))
    }

    /// The meter's power and flow, and its supply and return temperature.
    pub fn moment(&self, at: f64) -> (Amounts, [f64; 2]) {
        let wanted = self.wanted(at);
        let rates = Amounts { heat: self.supply.power(at, wanted.heat), ..wanted };
        let cooling = if rates.water > 0.0 { rates.heat / JOULE_PER_ML_K / rates.water } else { 0.0 };
        let supply = self.supply.celsius(at);
        let is_swapped = self.swapped_from.is_some_and(|from| at >= from);
        let sensors = if is_swapped { [supply - cooling, supply] } else { [supply, supply - cooling] };
        (self.counted.rates(at, rates), sensors)
    }

    pub fn is_closed(&self, at: f64) -> bool {
        self.closed_from.is_some_and(|from| at >= from)
    }
}

fn passed(consumers: &[Arc<Consumer>], until: f64) -> Amounts {
    Amounts::sum(consumers.iter().map(|consumer| consumer.totals(until)))
}
