//! Poor cooling: the building takes more water than its heat needs at the target cooling.

use super::check::{Check, Verdict};
use super::window::Window;
use crate::physics::{self, CUBIC_METRE, KELVIN, KWH};

/// Shares of the target below which cooling is poor, and from which it is good again.
const POOR: f64 = 0.7;
const GOOD: f64 = 0.8;
/// Less excess water a day is not worth a visit, mL.
const EXCESS_MIN: f64 = 0.25 * CUBIC_METRE;
/// J that a mL of excess water costs in pumping and losses. Near a target of 30 K that is 1 % of the heat for each K, which is
/// what Danish tariffs charge.
pub(super) const WATER_COST: f64 = 10.0 * KWH / CUBIC_METRE;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    window.checks(|number, day| {
        let energy = day.measured_energy()?;
        let volume = day.volume.filter(|volume| day.estimated_volume <= volume / 10)? as f64;
        let Some(cooling) = physics::cooling(energy, volume) else {
            // No water is no excess water: a finding does not outlast the season.
            return Some(Check { verdict: Some(Verdict::Good), ..Check::default() });
        };
        let target = window.meter.target_cooling.map(f64::from).or_else(|| *window.neighbours.cooling.get(number)?);
        let Some((target, needed)) = target.and_then(|target| Some((target, physics::volume(energy, target)?))) else {
            return Some(Check::new(None, cooling, None, 0.0));
        };
        let water = (volume - needed).max(0.0);
        let at_best = physics::cooling(energy + window.energy_step, volume - window.volume_step).unwrap_or(f64::MAX);
        let is_bad = at_best < POOR * target && water >= EXCESS_MIN;
        let verdict = Verdict::of(is_bad, cooling >= GOOD * target || water < EXCESS_MIN / 2.0);
        // Chilled water carries no heat.
        let is_heating = day.difference().is_none_or(|difference| difference >= -KELVIN);
        Some(Check { water, ..Check::new(is_heating.then_some(verdict), cooling, Some(target), water * WATER_COST) })
    })
}
