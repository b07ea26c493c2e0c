//! A bypass that has opened: the water rises in a step, the cooling falls far below what the meter has known, and the heat stays.
//! A thermostat opens gradually, or for more heat, and its radiators cool part of the further water. People who come home return to
//! a cooling that they had before.

use super::check::USUAL_DAYS;
use super::cooling_features::CoolingChange;
use super::step::{Step, average, least, log, most};
use super::window::{RECENT_DAYS, REFERENCE_DAYS, ROUNDED};
use crate::classifier::{Description, Suspicion, features};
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
/// A flat's recent bypass is plain if it leaves this share as much. The classifier judges the others.
pub(super) const PLAIN: f64 = 0.85;
/// It is asked about the newest days that are mostly below this share of the usual cooling, with this multiple of the water.
const FAINT: (f64, f64) = (0.85, 1.1);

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

/// Of a bypass that is open until now, and, if recent, leaves at most this `share` of the cooling that one may. `of_radiators` gives the cooling to
/// expect for the volume of a day, as such a multiple.
pub(super) fn first_day(
    days: &[Option<RelativeDay>],
    of_radiators: impl Fn(usize) -> Option<f64>,
    share: f64,
) -> Option<usize> {
    let poor = newest(days, NEWEST_DAYS).take_while(|(_, day)| day.cooling < POOR).map(|(first, _)| first);
    let most = |first: usize| if days.len() - first <= RECENT_DAYS { share } else { 1.0 };
    poor.filter(|first| share_left(days, *first, &of_radiators).is_some_and(|left| left <= most(*first))).last()
}

fn newest(days: &[Option<RelativeDay>], count: usize) -> impl Iterator<Item = (usize, RelativeDay)> {
    days.iter().enumerate().rev().take(count).filter_map(|(number, day)| Some((number, (*day)?)))
}

/// The first of the recent days that are poorest together, if they began in a step, with more water but hardly more heat, and
/// are more than a weekend.
pub(super) fn first_suspect_day(days: &[Option<RelativeDay>]) -> Option<usize> {
    let lacking = newest(days, RECENT_DAYS + 1).scan(0.0, |sum, (number, day)| {
        *sum += FAINT.0 - day.cooling;
        Some((number, *sum))
    });
    let (first, _) = lacking.max_by(|one, other| one.1.total_cmp(&other.1)).filter(|(_, sum)| *sum > 0.0)?;
    let (cooling, volume) = (step(days, first, |day| day.cooling), step(days, first, |day| day.volume));
    let heat = step(days, first, |day| day.heat);
    let is_step = least(cooling.since.get(..USUAL_DAYS)?)? < POOR * cooling.earlier.last()?;
    let has_more_water =
        volume.level()? > FAINT.1 * volume.before()? && heat.level()? < HEAT_MAX * heat.before()?.max(1.0);
    (is_step && has_more_water && cooling.since.len() > USUAL_DAYS && cooling.level()? < POOR_START).then_some(first)
}

fn step(days: &[Option<RelativeDay>], first: usize, figure: fn(RelativeDay) -> f64) -> Step {
    Step::at(first, &Vec::from_iter(days.iter().map(|day| day.map(figure))))
}

/// Asks the classifier.
pub(super) fn explains(change: &CoolingChange<'_>, days: &[Option<RelativeDay>], is_plain: bool) -> Option<bool> {
    let first = *change.days.first()?;
    let (cooling, heat) = (step(days, first, |day| day.cooling), step(days, first, |day| day.heat));
    let own = features! {
        cooling_left: log(cooling.level()? / cooling.before()?),
        cooling_below_earlier: log(most(&cooling.settled)? / cooling.quantile(0.1)?),
        heat_level: log(heat.level()?),
        heat_before: log(heat.before()?),
    };
    let features = [own, change.features(log(average(&cooling.since)?))].concat();
    let (window, usual_volume) = (change.window, step(days, first, |day| day.volume).quantile(0.5));
    let of_day = |(number, day): (usize, Option<RelativeDay>)| {
        features! {
            cooling: log(day?.cooling),
            cooling_off: change.cooling.residual(number)?,
            heat: log(day?.heat),
            volume: log(window.throughput(number)?.volume / usual_volume?),
            base: log(window.day(number)?.daily_base_volume()? / usual_volume?),
            sampled_share: window.day(number)?.difference()? / window.cooling_max(number)?,
            is_in_gap: window.throughput(number)?.is_shared,
        }
    };
    let days = days.iter().copied().enumerate().map(of_day).collect();
    Some(window.is_fault(Suspicion::Bypass, is_plain, Description { features, days, first }))
}

/// The cooling from day `first` on, over the most that a bypass leaves. `None` if none has opened then.
fn share_left(days: &[Option<RelativeDay>], first: usize, of_radiators: impl Fn(usize) -> Option<f64>) -> Option<f64> {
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
        return None;
    }
    let clearance = (volumes(start, 0.0)? / volumes(before, 1.0)?).min(CLEARANCE_MAX);
    let poor = quantile(earlier.iter().map(|day| day.cooling), 1.0 / (earlier.len() - 1) as f64)?;
    let known = (poor * mean((first..days.len()).filter_map(of_radiators).take(BEFORE_DAYS)).unwrap_or(1.0)).sqrt();
    let heat = |days: &[RelativeDay]| mean(days.iter().map(|day| day.heat));
    let more_heat = heat(start)? / heat(before)?.midpoint(median(earlier.iter().map(|day| day.heat))?);
    let cooling = mean(start.iter().map(|day| day.cooling + ROUNDED * day.step / start.len() as f64))?;
    let left = COOLING_LEFT * if since.len() > USUAL_DAYS && days.len() - first <= RECENT_DAYS { 1.0 } else { UNSURE };
    (cooling < POOR_START && more_heat <= HEAT_MAX)
        .then(|| cooling * more_heat.max(1.0) / (left * known * clearance.powf(BY_CLEARANCE)))
}
