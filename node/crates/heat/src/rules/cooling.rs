//! Poor cooling: a meter takes more water than its heat needs, by its own past, by its target, or else by its neighbours.

use super::bypass::{self, RelativeDay};
use super::check::{Check, USUAL_DAYS, Verdict};
use super::past::OwnPast;
use super::window::{REFERENCE_DAYS, Window};
use crate::finding::{Indication, Kind};
use crate::physics::{self, CUBIC_METRE, KELVIN, KWH, ROOM};
use crate::statistics::median;
use crate::summary::DaySummary;

/// RelativeDay of the target below which cooling is poor, and from which it is good again.
const POOR: f64 = 0.7;
const GOOD: f64 = 0.8;
/// Homes differ. Against its neighbours, a meter's median day has to be below this share, for a week unless it is hardly cooled.
const ALWAYS_POOR: f64 = 0.42;
const UNCOOLED: f64 = 0.2;
/// Less excess water a day is not worth a visit, mL.
const EXCESS_MIN: f64 = 0.25 * CUBIC_METRE;
/// J that a mL of excess water costs in pumping and losses. Near a target of 30 K that is 1 % of the heat for each K, which is
/// what Danish tariffs charge.
pub(super) const WATER_COST: f64 = 10.0 * KWH / CUBIC_METRE;

fn amounts(day: &DaySummary) -> Option<(f64, f64)> {
    Some((day.measured_energy()?, day.volume.filter(|volume| day.estimated_volume <= volume / 10)? as f64))
}

fn cooling(day: &DaySummary) -> Option<f64> {
    amounts(day).and_then(|(energy, volume)| physics::cooling(energy, volume))
}

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    let (open, by_past) = (window.open(Kind::PoorCooling), against_past(window));
    let shares = window.series(|number, day| Some(cooling(day)? / of_neighbours(window, number)?));
    let is_always_poor = median(shares.into_iter().flatten()).is_some_and(|share| share < ALWAYS_POOR);
    let bypass = open.filter(|open| open.indication == Some(Indication::NewBypass));
    window.checks(|number, day| {
        amounts(day)?;
        // No water is no excess water: a finding does not outlast the season.
        let Some(cooling) = cooling(day) else { return Some(Check::good()) };
        let (by_past, unjudged) = (*by_past.get(number)?, Check::new(None, cooling, None, 0.0));
        let by_target = window.meter.target_cooling.and_then(|target| against(window, day, target.into()));
        if let Some(check) = by_past.filter(|check| check.is_bad() && (check.indication.is_some() || bypass.is_some()))
        {
            return Some(Check { indication: Some(Indication::NewBypass), ..check });
        }
        let by_neighbours = of_neighbours(window, number).and_then(|target| against(window, day, target));
        Some(match (by_target, bypass) {
            (Some(check), _) if check.is_bad() || bypass.is_none() => check,
            (_, Some(open)) => {
                by_past.unwrap_or(Check { verdict: Verdict::without_reference(open, cooling), ..unjudged })
            }
            _ if open.is_some() || is_always_poor => {
                let check = by_neighbours.unwrap_or(unjudged);
                let is_uncooled = check.expected > Some(cooling / UNCOOLED);
                Check { days_needed: if is_uncooled { USUAL_DAYS } else { REFERENCE_DAYS }, ..check }
            }
            _ => by_past.or(by_neighbours).map_or(unjudged, Check::excused),
        })
    })
}

/// The neighbours' median, and less for a meter that gets cooler water than they do.
fn of_neighbours(window: &Window<'_>, day: usize) -> Option<f64> {
    let around = window.neighbours.on(day);
    let share = around.supply.zip(window.cooling_max(day)).map_or(1.0, |(supply, own)| own / (supply - ROOM).max(own));
    Some(around.cooling? * share)
}

/// A day has an indication if its water has risen in a step, and its heat has not.
fn against_past(window: &Window<'_>) -> Vec<Option<Check>> {
    let past = OwnPast::of(window, Kind::PoorCooling);
    let (water, heat) = (past.volume(), past.energy());
    let has_temperatures = (0..window.len()).any(|number| window.cooling_max(number).is_some());
    let index = |number| {
        if has_temperatures {
            window.cooling_max(number)
        } else {
            window.neighbours.on(number).cooling_index.or(Some(1.0))
        }
    };
    let usual = past.usual(&window.series(|number, day| Some(cooling(day)? / index(number)?)));
    let shares = window.series(|number, day| {
        let (water, heat) = (water.get(number)?.unwrap_or(1.0), heat.get(number)?.unwrap_or(1.0));
        Some(RelativeDay { cooling: cooling(day)? / usual? / index(number)?, water, heat, volume: amounts(day)?.1 })
    });
    window.series(|number, day| {
        let check = against(window, day, usual? * index(number)?)?;
        let is_bypass = check.is_bad() && shares.get(..=number).is_some_and(bypass::is_open);
        Some(Check { indication: is_bypass.then_some(Indication::NewBypass), ..check })
    })
}

fn against(window: &Window<'_>, day: &DaySummary, target: f64) -> Option<Check> {
    let ((energy, volume), cooling) = (amounts(day)?, cooling(day)?);
    let water = (volume - physics::volume(energy, target)?).max(0.0);
    let at_best = physics::cooling(energy + window.energy_step, volume - window.volume_step).unwrap_or(f64::MAX);
    let is_bad = at_best < POOR * target && water >= EXCESS_MIN;
    let verdict = Verdict::of(is_bad, cooling >= GOOD * target || water < EXCESS_MIN / 2.0);
    // Chilled water carries no heat.
    let is_heating = day.difference().is_none_or(|difference| difference >= -KELVIN);
    Some(Check { water, ..Check::new(is_heating.then_some(verdict), cooling, Some(target), water * WATER_COST) })
}
