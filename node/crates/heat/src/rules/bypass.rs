//! A bypass that has opened: the water rises in a step, the cooling falls far below what the meter has known, and the heat stays.
//! A thermostat opens gradually, or for more heat. People who come home return to a cooling that they had before.

use super::check::USUAL_DAYS;
use super::window::{RECENT_DAYS, REFERENCE_DAYS, ROUNDED};
use crate::statistics::{mean, median, quantile};

/// A bypass leaves at most this share of the known cooling: the mean of the usual one, the poorest but one, and that just before.
/// People who close radiators leave more.
const COOLING_LEFT: f64 = 0.655;
/// All its days are below this share of the usual cooling.
const POOR: f64 = 0.82;
/// Radiators that give more heat take much more water, and lose cooling by up to this power of the heat.
const BY_HEAT: f64 = 1.4;
/// Over this multiple of the heat, it is they that have opened.
const HEAT_MAX: f64 = 1.4;
/// It multiplies the water by at least this, from one day to the next but one, and leaves no day below this share of those before.
const STEP: f64 = 1.25;
const LASTING: f64 = 0.9;
/// A step is measured from so many days before it, and is looked for in so many of the newest days.
const BEFORE_DAYS: usize = 4;
const NEWEST_DAYS: usize = 12;
/// It may leave only this share as much while it may be a weekend, and once it is no longer recent: then fewer earlier days are left
/// to tell what is known.
const UNSURE: f64 = 0.9;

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
pub(super) fn first_day(days: &[Option<RelativeDay>]) -> Option<usize> {
    let newest = days.iter().enumerate().rev().take(NEWEST_DAYS).filter_map(|(number, day)| Some((number, (*day)?)));
    let poor = newest.take_while(|(_, day)| day.cooling < POOR);
    poor.map(|(first, _)| first).filter(|first| has_opened(days, *first) == Some(true)).last()
}

fn has_opened(days: &[Option<RelativeDay>], first: usize) -> Option<bool> {
    // The day on which a bypass opens is partly of it.
    let earlier = Vec::from_iter(days.get(..first.checked_sub(1)?)?.iter().flatten().copied());
    let since = Vec::from_iter(days.get(first..)?.iter().flatten().copied());
    if earlier.len() < REFERENCE_DAYS || since.len() < USUAL_DAYS {
        return None;
    }
    let before = earlier.get(earlier.len() - BEFORE_DAYS..)?;
    let volumes = |days: &[RelativeDay], share| quantile(days.iter().map(|day| day.volume), share);
    let start = since.get(..BEFORE_DAYS).unwrap_or(&since);
    let is_step =
        volumes(start, 0.5)? >= STEP * volumes(before, 0.5)? && volumes(start, 0.0)? >= LASTING * volumes(before, 1.0)?;
    let coolings = |share| quantile(earlier.iter().map(|day| day.cooling), share);
    let lately = mean(before.iter().map(|day| day.cooling))?;
    let known = mean([coolings(0.5)?, coolings(1.0 / (earlier.len() - 1) as f64)?, lately])?;
    let heat = |days: &[RelativeDay]| mean(days.iter().map(|day| day.heat));
    let more_heat = heat(start)? / heat(before)?.midpoint(median(earlier.iter().map(|day| day.heat))?);
    let cooling = mean(start.iter().map(|day| day.cooling + ROUNDED * day.step / start.len() as f64))?;
    let left = COOLING_LEFT * if since.len() > USUAL_DAYS && days.len() - first <= RECENT_DAYS { 1.0 } else { UNSURE };
    Some(is_step && more_heat <= HEAT_MAX && cooling * more_heat.max(1.0).powf(BY_HEAT) <= left * known)
}
