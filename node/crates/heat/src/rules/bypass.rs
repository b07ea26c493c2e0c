//! A bypass that has opened. Its water passes no radiator, so the volume rises in a step, the cooling falls with it, and the heat stays.
//! A thermostat opens gradually, or for more heat. People who come home return to a cooling that they had before.

use super::check::USUAL_DAYS;
use super::window::{RECENT_DAYS, REFERENCE_DAYS, ROUNDED};
use crate::statistics::{mean, median, quantile};

/// It multiplies the water by at least this, from one day to the next but one.
const STEP: f64 = 1.5;
/// It leaves at most this share of the cooling of the meter's poorest days.
const OF_POOREST: f64 = 0.7;
/// It also leaves at most this share of the usual cooling, because closing some radiators leaves more. That does not apply to a meter
/// that serves many people: they do not all do so on one day.
const OF_USUAL: f64 = 0.5;
/// None of its days has this share of the usual cooling.
const POOR_DAY: f64 = 0.8;
/// It has to outlast a long weekend, unless it leaves less than this share of the usual cooling.
const HARDLY_COOLED: f64 = 0.4;
/// Over this multiple of the heat, it is radiators that have opened.
const HEAT_MAX: f64 = 1.4;
/// A step is measured between so many days before it and after it, and is looked for in so many of the newest days.
const STEP_DAYS: usize = 4;
const NEWEST_DAYS: usize = 2 * RECENT_DAYS;

/// Cooling and heat are multiples of what is usual beside the neighbours, or in such weather.
#[derive(Debug, Clone, Copy)]
pub(super) struct RelativeDay {
    pub cooling: f64,
    /// What one step of the energy's display adds to the cooling.
    pub step: f64,
    pub heat: f64,
    /// mL, whatever the neighbours take.
    pub volume: f64,
}

/// Of a bypass that is open until now.
pub(super) fn first_day(days: &[Option<RelativeDay>], serves_many: bool) -> Option<usize> {
    let newest = days.iter().enumerate().rev().take(NEWEST_DAYS).filter_map(|(number, day)| Some((number, (*day)?)));
    let poor = newest.take_while(|(_, day)| day.cooling < POOR_DAY).map(|(number, _)| number);
    poor.filter(|first| opens_on(days, *first, serves_many) == Some(true)).last()
}

fn opens_on(days: &[Option<RelativeDay>], first: usize, serves_many: bool) -> Option<bool> {
    // The day on which a bypass opens is partly of it.
    let earlier = Vec::from_iter(days.get(..first.checked_sub(1)?)?.iter().flatten().copied());
    let after = Vec::from_iter(days.get(first..)?.iter().flatten().take(STEP_DAYS).copied());
    if earlier.len() < REFERENCE_DAYS || after.len() < USUAL_DAYS {
        return None;
    }
    let before = earlier.get(earlier.len() - STEP_DAYS..)?;
    let volume = |days: &[RelativeDay]| median(days.iter().map(|day| day.volume));
    let heat = |days: &[RelativeDay]| median(days.iter().map(|day| day.heat));
    let is_step = volume(&after)? > STEP * volume(before)?;
    let has_same_heat = heat(&after)? < HEAT_MAX * heat(before)?.max(heat(&earlier)?);
    let poorest_but_one = quantile(earlier.iter().map(|day| day.cooling), 1.0 / (earlier.len() - 1) as f64)?;
    let cooling = mean(after.iter().map(|day| day.cooling + ROUNDED * day.step / after.len() as f64))?;
    let is_poor = cooling < OF_POOREST * poorest_but_one && (serves_many || cooling < OF_USUAL);
    let has_lasted = after.len() == STEP_DAYS || cooling < HARDLY_COOLED;
    Some(is_step && has_same_heat && is_poor && has_lasted)
}
