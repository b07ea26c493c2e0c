//! What a meter shows of its [`Load`].
//!
//! The judge tells answers apart by their values, and these registers may stand still. So the last digits of the two
//! temperatures count the samples, in an order that looks like noise.

use std::sync::Arc;

use super::load::{Amounts, Load};
use super::physics::{BIRTH_S, Resolution, whole};
use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::ledger::Values;

/// Steps of noise on each temperature. Its square is more samples than a meter gives until its operating hours go up.
const NOISE_STEPS: i64 = 64;
/// Has no factor in common with [`NOISE_STEPS`].
const NOISE_STRIDE: i64 = 27;

#[derive(Debug, Clone)]
pub struct Gauge {
    load: Arc<Load>,
    resolution: Resolution,
    samples: i64,
    /// The load's totals at the last sample.
    passed: Option<Amounts>,
    /// How much of these a closed valve has kept out.
    withheld: Amounts,
}

impl Gauge {
    pub const fn new(load: Arc<Load>, resolution: Resolution) -> Self {
        Self { load, resolution, samples: 0, passed: None, withheld: Amounts::NONE }
    }

    /// A valve that was closed by a command is tight. The load says what passes one that was closed before.
    pub fn sample(&mut self, now: Stamp, is_closed: bool) -> Values {
        let at = (now.wall / MICROS_PER_SECOND) as f64;
        let totals = self.load.totals(at);
        let before = self.passed.unwrap_or(totals);
        let passed = totals.with(before, f64::max);
        let (mut rates, temperatures) = self.load.moment(at);
        if is_closed && !self.load.is_closed(at) {
            self.withheld = self.withheld.with(passed.with(before, |now, then| now - then), |sum, more| sum + more);
            rates = Amounts::NONE;
        }
        self.passed = Some(passed);
        self.samples += 1;
        self.shown(at, passed.with(self.withheld, |passed, withheld| passed - withheld), rates, temperatures)
    }

    /// Energy and volume as they stood at `then`, if no valve was moved.
    pub fn indexes(&self, then: Stamp) -> (i64, i64) {
        let totals = self.load.totals((then.wall / MICROS_PER_SECOND) as f64);
        (whole(totals.heat, self.resolution.energy), whole(totals.water, self.resolution.volume))
    }

    fn shown(&self, at: f64, totals: Amounts, rates: Amounts, [supply, back]: [f64; 2]) -> Values {
        let step = self.resolution;
        let noisy = |celsius: f64, count: i64| {
            whole(celsius * 1000.0, NOISE_STEPS * step.temperature)
                + count * NOISE_STRIDE % NOISE_STEPS * step.temperature
        };
        let (supply, back) = (noisy(supply, self.samples), noisy(back, self.samples + self.samples / NOISE_STEPS));
        Values {
            energy_joule: Some(whole(totals.heat, step.energy)),
            volume_millilitre: Some(whole(totals.water, step.volume)),
            power_milliwatt: Some(whole(rates.heat * 1000.0, step.power)),
            flow_millilitre_per_hour: Some(whole(rates.water * 3600.0, step.flow)),
            supply_milli_celsius: Some(supply),
            return_milli_celsius: Some(back),
            difference_millikelvin: Some(supply - back),
            operating_seconds: Some(whole(at - BIRTH_S as f64, step.time)),
            ..Values::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;
    use crate::field::curve::{Curve, Wave};
    use crate::field::load::{Consumer, Scale};
    use crate::field::supply::Supply;

    const NOW: i64 = 1_800_000_000;
    const STEPS: Resolution =
        Resolution { energy: 3_600, volume: 1000, power: 1000, flow: 1000, temperature: 10, time: 3600 };

    /// 1 kW, behind a meter that counts this share of it from [`NOW`] on.
    fn gauge(counted: Amounts) -> Gauge {
        let supply = Curve { mean: 70.0, waves: vec![Wave { amplitude: 5.0, period_s: 9_000.0, rises_at: 0.0 }] };
        let power = Curve::constant(1000.0);
        let home = Consumer { usual_power: power.clone(), power, cooling: 30.0, scale: Scale::NEUTRAL };
        let load = Load::new(&Arc::new(Supply::new(supply)), vec![Arc::new(home)], BIRTH_S as f64);
        Gauge::new(Arc::new(Load { counted: Scale::change(NOW as f64, counted), ..load }), STEPS)
    }

    fn after(seconds: i64) -> Stamp {
        Stamp { mono: 0, wall: (NOW + seconds) * MICROS_PER_SECOND }
    }

    #[test]
    fn a_stuck_meter_that_is_read_every_second_never_gives_the_same_answer() {
        let mut gauge = gauge(Amounts::NONE);
        let answers: HashSet<_> = (0..10_000).map(|second| gauge.sample(after(second), false)).collect();
        let registers: HashSet<_> = answers.iter().map(|one| (one.energy_joule, one.volume_millilitre)).collect();
        assert_eq!((answers.len(), registers.len()), (10_000, 1));
    }

    #[test]
    fn nothing_is_counted_while_the_valve_is_closed() {
        let mut gauge = gauge(Amounts::ALL);
        let mut watt_hours = |hour: i64, is_closed| {
            gauge.sample(after(hour * 3600), is_closed).energy_joule.expect("an energy") / STEPS.energy
        };
        let first = watt_hours(0, false);
        let later = [watt_hours(1, false), watt_hours(2, true), watt_hours(3, false)];
        assert_eq!(later.map(|register| register - first), [1000, 1000, 2000]);
    }
}
