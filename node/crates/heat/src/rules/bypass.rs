//! A bypass that has opened: the water rises in a step, the cooling falls far below what the meter has known, and the heat stays.
//! A thermostat opens gradually, or for more heat, and its radiators cool part of the further water. People who come home return to
//! a cooling that they had before.

use super::check::USUAL_DAYS;
use super::window::{RECENT_DAYS, REFERENCE_DAYS, ROUNDED};
use crate::statistics::{mean, median, quantile};

/// A bypass leaves at most this share of the known cooling: the geometric mean of the poorest but one, and of what the radiators
/// would make of so much water. People who close radiators leave more.
const COOLING_LEFT: f64 = 0.675;
/// All its days are below this share of the usual cooling, and its first ones together below this one.
const POOR: f64 = 0.82;
const POOR_START: f64 = 0.72;
/// Radiators that give more heat lose cooling by about as much. Over this multiple of the heat, it is they that have opened.
const HEAT_MAX: f64 = 1.4;
/// It multiplies the water by at least this, from one day to the next but one.
const STEP: f64 = 1.25;
/// It never shuts, so its least water is above the most of the days before. By this power of that ratio, counted up to this one, it
/// may leave more cooling.
const BY_CLEARANCE: f64 = 0.37;
const CLEARANCE_MAX: f64 = 1.5;
/// A step is measured from so many days before it, and is looked for in so many of the newest days.
const BEFORE_DAYS: usize = 4;
const NEWEST_DAYS: usize = 12;
/// It may leave only this share as much while it may be a weekend, and once it is no longer recent: then fewer earlier days are left
/// to tell what is known.
const UNSURE: f64 = 0.85;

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

/// Of a bypass that is open until now. `of_radiators` gives the cooling to expect for the volume of a day, as such a multiple.
pub(super) fn first_day(days: &[Option<RelativeDay>], of_radiators: impl Fn(usize) -> Option<f64>) -> Option<usize> {
    let newest = days.iter().enumerate().rev().take(NEWEST_DAYS).filter_map(|(number, day)| Some((number, (*day)?)));
    let poor = newest.take_while(|(_, day)| day.cooling < POOR);
    poor.map(|(first, _)| first).filter(|first| has_opened(days, *first, &of_radiators) == Some(true)).last()
}

fn has_opened(days: &[Option<RelativeDay>], first: usize, of_radiators: impl Fn(usize) -> Option<f64>) -> Option<bool> {
    // The day on which a bypass opens is partly of it.
    let earlier = Vec::from_iter(days.get(..first.checked_sub(1)?)?.iter().flatten().copied());
    let since = Vec::from_iter(days.get(first..)?.iter().flatten().copied());
    if earlier.len() < REFERENCE_DAYS || since.len() < USUAL_DAYS {
        return None;
    }
    let before = earlier.get(earlier.len() - BEFORE_DAYS..)?;
    let volumes = |days: &[RelativeDay], share| quantile(days.iter().map(|day| day.volume), share);
    let start = since.get(..BEFORE_DAYS).unwrap_or(&since);
    if volumes(start, 0.5)? < STEP * volumes(before, 0.5)? {
        return Some(false);
    }
    let clearance = (volumes(start, 0.0)? / volumes(before, 1.0)?).min(CLEARANCE_MAX);
    let poor = quantile(earlier.iter().map(|day| day.cooling), 1.0 / (earlier.len() - 1) as f64)?;
    let known = (poor * mean((first..days.len()).filter_map(of_radiators).take(BEFORE_DAYS)).unwrap_or(1.0)).sqrt();
    let heat = |days: &[RelativeDay]| mean(days.iter().map(|day| day.heat));
    let more_heat = heat(start)? / heat(before)?.midpoint(median(earlier.iter().map(|day| day.heat))?);
    let cooling = mean(start.iter().map(|day| day.cooling + ROUNDED * day.step / start.len() as f64))?;
    let left = COOLING_LEFT * if since.len() > USUAL_DAYS && days.len() - first <= RECENT_DAYS { 1.0 } else { UNSURE };
    Some(
        cooling < POOR_START
            && more_heat <= HEAT_MAX
            && cooling * more_heat.max(1.0) <= left * known * clearance.powf(BY_CLEARANCE),
    )
}
