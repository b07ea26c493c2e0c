//! Poor cooling: a meter takes more water than its heat needs, by its own past, by its target, or else by its neighbours.

use super::bypass::{self, RelativeDay};
use super::check::{Check, DayGrade, URGENT_COST, USUAL_DAYS};
use super::cross_checks::CrossChecks;
use super::past::OwnPast;
use super::window::{REFERENCE_DAYS, Window};
use crate::finding::{Indication, Kind};
use crate::physics::{self, CUBIC_METRE, KELVIN, KWH, ROOM};
use crate::statistics::{median, quantile};
use crate::throughput::Throughput;

/// Shares of the target below which cooling is poor, and from which it is good again.
const POOR: f64 = 0.7;
const GOOD: f64 = 0.8;
/// Homes differ. Against its neighbours, a meter has to be below this share on this share of its heated days, and for a week
/// on end unless it is hardly cooled.
const ALWAYS_POOR: f64 = 0.42;
const ALWAYS_DAYS: f64 = 0.75;
const UNCOOLED: f64 = 0.2;
/// Less excess water a day is not worth a visit, mL.
const EXCESS_MIN: f64 = 0.25 * CUBIC_METRE;
/// A bypass warms no room. Water that warms it by so many K passes radiators that somebody has opened.
const WARMING_MAX: f64 = 1.5;
/// J that a mL of excess water costs in pumping and losses. Near a target of 30 K that is 1 % of the heat for each K, which is
/// what Danish tariffs charge.
pub(super) const WATER_COST: f64 = 10.0 * KWH / CUBIC_METRE;

pub(super) fn checks(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Vec<Check> {
    let open = window.open(Kind::PoorCooling);
    let by_past = against_past(window, cross_checks);
    let shares = window.series(|number, _| Some(window.heated(number)?.cooling()? / of_neighbours(window, number)?));
    let is_always_poor = quantile(shares.into_iter().flatten(), ALWAYS_DAYS).is_some_and(|share| share < ALWAYS_POOR);
    let bypass = open.filter(|open| open.indication == Some(Indication::NewBypass));
    window.checks(|number, _| {
        // No water is no excess water: a finding does not outlast the season.
        let Some(cooling) = window.throughput(number)?.cooling() else { return Some(Check::good()) };
        let by_past = *by_past.get(number)?;
        let unjudged = Check::new(None, cooling, None, 0.0);
        let by_target = window.meter.target_cooling.and_then(|target| against(window, number, target.into()));
        if let Some(check) = by_past.filter(|check| check.is_bad() && (check.indication.is_some() || bypass.is_some()))
        {
            return Some(Check { indication: Some(Indication::NewBypass), ..check });
        }
        let by_neighbours = of_neighbours(window, number).and_then(|target| against(window, number, target));
        Some(match (by_target, bypass) {
            (Some(check), _) if check.is_bad() || bypass.is_none() => check,
            (_, Some(open)) => {
                by_past.unwrap_or(Check { grade: DayGrade::without_reference(open, cooling), ..unjudged })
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

/// The days of a new bypass have its indication.
fn against_past(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Vec<Option<Check>> {
    let past = OwnPast::of(window, Kind::PoorCooling);
    let has_temperatures = (0..window.len()).any(|number| window.cooling_max(number).is_some());
    let index = |number| match window.neighbours.on(number).cooling_index {
        _ if has_temperatures && !window.neighbours.share_supply => window.cooling_max(number),
        index => index.or((!window.neighbours.share_supply).then_some(1.0)),
    };
    let coolings = window.series(|number, _| Some(window.heated(number)?.cooling()? / index(number)?));
    let usual = past.usual(&coolings);
    let heat = past.energy();
    let days = window.series(|number, _| {
        let cooling = (*coolings.get(number)?)? / usual?;
        let heat = heat.get(number)?.unwrap_or(1.0);
        let volume = window.heated(number)?.volume;
        let step = physics::cooling(window.energy_step, volume)? / usual? / index(number)?;
        Some(RelativeDay { cooling, step, heat, volume })
    });
    let daily_heat = median((0..window.len()).filter_map(|number| Some(window.heated(number)?.energy)));
    let serves_many = daily_heat >= Some(URGENT_COST);
    let first = bypass::first_day(&days, serves_many);
    let first = first.filter(|first| cross_checks.warming(*first).is_none_or(|warming| warming < WARMING_MAX));
    window.series(|number, _| {
        let check = against(window, number, usual? * index(number)?)?;
        // The days together have shown it, whatever the rounding of each.
        let is_bypass =
            first.is_some_and(|first| number >= first) && check.grade.is_some() && check.water >= EXCESS_MIN;
        let bad = Check { grade: Some(DayGrade::Bad), indication: Some(Indication::NewBypass), ..check };
        Some(if is_bypass { bad } else { check })
    })
}

fn against(window: &Window<'_>, day: usize, target: f64) -> Option<Check> {
    let own @ Throughput { energy, volume, .. } = window.throughput(day)?;
    let cooling = own.cooling()?;
    let water = (volume - physics::volume(energy, target)?).max(0.0);
    let at_best = physics::cooling(energy + window.energy_step, volume - window.volume_step).unwrap_or(f64::MAX);
    let is_bad = at_best < POOR * target && water >= EXCESS_MIN;
    let grade = DayGrade::of(is_bad, cooling >= GOOD * target || water < EXCESS_MIN / 2.0);
    // Chilled water carries no heat.
    let is_heating = window.day(day)?.difference().is_none_or(|difference| difference >= -KELVIN);
    Some(Check { water, ..Check::new(is_heating.then_some(grade), cooling, Some(target), water * WATER_COST) })
}
