//! Unusual use: a meter leaves its own proportion to its neighbours, or else to the weather. After three weeks the new proportion
//! is the usual one.

use jiff::civil::Weekday;

use super::check::{Check, DayGrade, URGENT_COST, USUAL_DAYS};
use super::window::{Load, REFERENCE_DAYS, Window};
use crate::finding::Kind;
use crate::physics::KWH;
use crate::statistics::{median, quantile, scatter};
use crate::summary::DaySummary;

/// Factors of the usual use beyond which it is unusual.
const HIGH: f64 = 1.5;
const LOW: f64 = 0.5;
/// Standard deviations of the meter's own days that are tolerated, if that is more.
const DEVIATIONS: f64 = 3.0;
/// What happens on this share of the days, such as at weekends, is usual, and so is this factor beyond it.
const RECURRING_SHARE: f64 = 0.15;
const RECURRING_FACTOR: f64 = 1.25;
/// Smaller differences are not worth a visit: J a day, and steps of the display.
const ENERGY_MIN: f64 = 10.0 * KWH;
const STEPS_MIN: f64 = 3.0;
/// So many days that differ by no more than this factor make a habit.
const CLOSE_DAYS: usize = 3;
const CLOSE_FACTOR: f64 = 1.2;
/// A flat has to use these multiples of its usual heat and of its neighbours' median, for so many days.
const FLAT_HIGH: f64 = 2.0;
const FLAT_AMONG_NEIGHBOURS: f64 = 1.7;
const FLAT_DAYS: usize = 10;
/// A flat that took less than this share of its neighbours' heat or water was empty, and somebody has come back. Radiators that
/// are turned down cool their water further, so the water shows that where the heat may not.
const FLAT_LIVED_IN: f64 = 0.7;
/// A house that uses little for fewer days is on holiday.
const HOLIDAY_DAYS: usize = 15;
/// A change that has lasted so many days longer than a finding needs opens none.
const LATE_DAYS: usize = 5;
/// So long after a finding began, a day is good if there is nothing left to compare it with.
const USUAL_AFTER_DAYS: i32 = 18;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    let may_be_bad = |number, day: &DaySummary| {
        !window.meter.is_of_home()
            || day.energy.is_some_and(|energy| is_above_neighbours(window, number, energy as f64))
    };
    if !window.is_suspect(Kind::UnusualUse, may_be_bad) {
        return Vec::new();
    }
    let by = window.best_load();
    let ratios = window.series(|number, day| {
        let energy = day.measured_energy().filter(|_| !day.is_mostly_closed())?;
        Some(energy / window.load(by, number)?)
    });
    let is_far = |ratio: f64, middle: f64| !(LOW * middle..=HIGH * middle).contains(&ratio);
    let usual = window.usual_values(Kind::UnusualUse, &ratios, is_far).filter(|usual| is_habit(usual, by));
    let changed_days = ratios.iter().flatten().count() - usual.as_ref().map_or(0, Vec::len);
    let usual = usual.and_then(|usual| Usual::of(&usual));
    let since = window.open(Kind::UnusualUse).map(|open| open.since);
    let has_lasted = |day| since.is_some_and(|since| (window.date(day) - since).get_days() >= USUAL_AFTER_DAYS);
    let noticeable = ENERGY_MIN.max(STEPS_MIN * window.energy_step);
    window.checks(|number, day| {
        let (energy, ratio) = (day.energy? as f64, *ratios.get(number)?);
        let Some(((ratio, load), usual)) = ratio.zip(window.load(by, number)).zip(usual) else {
            let grade = day.measured_energy().filter(|_| has_lasted(number)).map(|_| DayGrade::Good);
            return Some(Check::new(grade, energy, None, 0.0));
        };
        let expected = usual.middle * load;
        let (off, difference) = (usual.distance(ratio), (energy - expected).abs());
        let grade =
            DayGrade::of(off > 1.0 && difference >= noticeable, off <= 2.0 / 3.0 || difference < noticeable / 2.0);
        let check = Check::new(Some(grade), energy, Some(expected), difference);
        let check = allowing_for_people(check, window, number, (energy, expected));
        // Otherwise the end of a long holiday would become unusual once the days before it are out of sight.
        let is_settled = since.is_none() && check.days_needed > 1 && changed_days > check.days_needed + LATE_DAYS;
        Some(if is_settled { check.excused() } else { check })
    })
}

/// People have guests, go away and turn thermostats. The fewer of them a meter serves, the more that shows.
fn allowing_for_people(check: Check, window: &Window<'_>, day: usize, (energy, expected): (f64, f64)) -> Check {
    if window.meter.is_of_home() {
        let around = window.neighbours.on(day).energy.unwrap_or(0.0);
        let stands_out = energy >= FLAT_HIGH * expected
            && is_above_neighbours(window, day, energy)
            && expected >= FLAT_LIVED_IN * around
            && !was_turned_down(window);
        let check = Check { days_needed: FLAT_DAYS, ..check };
        return if stands_out || window.open(Kind::UnusualUse).is_some() { check } else { check.excused() };
    }
    let is_weekend = matches!(window.date(day).weekday(), Weekday::Saturday | Weekday::Sunday);
    match energy.max(expected) {
        URGENT_COST.. => check.urgent_if_costly(),
        _ if energy < expected => Check { days_needed: HOLIDAY_DAYS, ..check },
        _ => Check { days_needed: USUAL_DAYS + usize::from(is_weekend), ..check },
    }
}

fn is_above_neighbours(window: &Window<'_>, day: usize, energy: f64) -> bool {
    energy >= FLAT_AMONG_NEIGHBOURS * window.neighbours.on(day).energy.unwrap_or(0.0)
}

/// Of a flat, before the days that its finding needs.
fn was_turned_down(window: &Window<'_>) -> bool {
    let water = |day| Some(window.throughput(day)?.volume / window.neighbours.on(day).volume?);
    median((0..window.len().saturating_sub(FLAT_DAYS)).filter_map(water)).is_some_and(|share| share < FLAT_LIVED_IN)
}

/// Few days do if the meter has followed its neighbours closely: valves fail when the season begins.
fn is_habit(ratios: &[f64], by: Load) -> bool {
    let is_close = |ratio: &f64| ratios.iter().all(|other| *ratio <= other * CLOSE_FACTOR);
    let is_early_habit = by == Load::Neighbours && ratios.len() >= CLOSE_DAYS && ratios.iter().all(is_close);
    ratios.len() >= REFERENCE_DAYS || is_early_habit
}

/// Energy over load.
#[derive(Debug, Clone, Copy)]
struct Usual {
    low: f64,
    middle: f64,
    high: f64,
}

impl Usual {
    /// `None` for a meter that is mostly at rest: it has no proportion.
    fn of(ratios: &[f64]) -> Option<Self> {
        let middle = median(ratios.iter().copied()).filter(|middle| *middle > 0.0)?;
        let [rare_low, rare_high] =
            [RECURRING_SHARE, 1.0 - RECURRING_SHARE].map(|share| quantile(ratios.iter().copied(), share));
        let spread = 1.0 + DEVIATIONS * scatter(ratios) / middle;
        Some(Self {
            low: (LOW * middle).min(middle / spread).min(rare_low? / RECURRING_FACTOR),
            middle,
            high: (HIGH * middle).max(middle * spread).max(rare_high? * RECURRING_FACTOR),
        })
    }

    /// 0 in the middle, 1 at either limit.
    fn distance(self, ratio: f64) -> f64 {
        (ratio - self.middle) / (if ratio < self.middle { self.low } else { self.high } - self.middle)
    }
}
