//! A meter that has begun to count too much or too little: by a wrong factor, or with a drifting sensor. Its registers' cooling leaves
//! its [own past](super::past). The [indicators](super::indicators) are weighed for each recent day on which that may have begun.

use super::check::{Check, USUAL_DAYS};
use super::cooling_features::CoolingChange;
use super::cross_checks::CrossChecks;
use super::fit::Fit;
use super::indicators::{FittedFigures, MeterDefect};
use super::miscount_features::describe;
use super::past::OwnPast;
use super::shift::{Noise, Shift};
use super::window::{RECENT_DAYS, Window};
use crate::classifier::Suspicion;
use crate::finding::Kind;

/// The logarithm of the evidence that a finding needs: hundreds of sound meters come for one that fails in a week.
const EVIDENCE_MIN: f64 = 6.4;
/// That of a flat is left to the classifier between these, and above them if its peers are restless too.
const DOUBTFUL: (f64, f64) = (2.0, 7.8);
/// It is not asked if the evidence of the main meter is below this.
const REFUTED: f64 = -3.0;
/// Two days may be a weekend and three a long one, so they need more.
const BRIEF: [f64; 2] = [3.6, 1.0];
/// So do days on which the room has become warmer or cooler by over so many K: somebody has changed the heating.
const ROOM_MOVED: f64 = 2.0;
const PEOPLE: f64 = 2.0;
/// A shift of so many scales is also followed back beyond the recent days.
const PLAIN: f64 = 12.0;

#[derive(Debug, Clone)]
pub(super) struct Miscount {
    pub kind: Kind,
    /// For each day, whether it shows the fault.
    shown: Vec<bool>,
}

impl Miscount {
    pub fn of(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Option<Self> {
        let oldest =
            [Kind::EnergyMismatch, Kind::SensorDrift].into_iter().max_by_key(|kind| window.days_open(*kind))?;
        let figures = FittedFigures::new(window, OwnPast::of(window, oldest), cross_checks.loss);
        let recent = window.len().saturating_sub(RECENT_DAYS)..window.len();
        let recent = Vec::from_iter(recent.filter(|day| figures.cooling.residual(*day).is_some()));
        let judge = |days: &[usize]| {
            let indicators = figures.indicators(days)?;
            let ((evidence, cause), size) = (indicators.likeliest(window, days)?, indicators.cooling.size);
            // One wild day must not carry the others.
            let showing = days.iter().filter(|day| shows(&figures.cooling, **day, size) == Some(true)).count();
            let has_moved = cross_checks.warming(*days.first()?).is_some_and(|warming| warming.abs() > ROOM_MOVED);
            let evidence = evidence
                - if has_moved { PEOPLE } else { 0.0 }
                - BRIEF.get(days.len().checked_sub(USUAL_DAYS)?).unwrap_or(&0.0);
            (showing >= USUAL_DAYS).then(|| (evidence, cause, days.to_vec(), indicators))
        };
        let judged = (0..recent.len()).filter_map(|first| judge(recent.get(first..)?));
        let judged = judged.chain(days_of_plain_shift(&figures.cooling, &recent).and_then(|days| judge(&days)));
        let (evidence, cause, days, indicators) = judged.max_by(|one, other| one.0.total_cmp(&other.0))?;
        let (first, size) = (*days.first()?, indicators.cooling.size);
        let is_fault = if window.is_of_flat() && window.open(oldest).is_none() {
            let change =
                CoolingChange { window, cross_checks, past: &figures.past, cooling: &figures.cooling, days: &days };
            let description = || describe(&change, &figures, (evidence, &indicators));
            let is_plain = evidence > DOUBTFUL.1 && cross_checks.peers.stands_out(window, &days, size);
            let is_doubtful = evidence > DOUBTFUL.0 && indicators.loss_evidence().is_none_or(|loss| loss > REFUTED);
            (is_plain || is_doubtful) && window.is_fault(Suspicion::Miscount, is_plain, description())
        } else {
            evidence > EVIDENCE_MIN
        };
        if !is_fault {
            return None;
        }
        let (kind, shown) = match cause {
            MeterDefect::Factor => (Kind::EnergyMismatch, shown(window, figures.ratio(), first, size)),
            _ => (Kind::SensorDrift, shown(window, &figures.cooling, first, size)),
        };
        Some(Self { kind, shown })
    }

    /// Its days open a finding.
    pub fn condemn(&self, checks: &mut [Check]) {
        for (check, _) in checks.iter_mut().zip(&self.shown).filter(|(check, shown)| **shown && check.value.is_some()) {
            *check = check.condemned();
        }
    }
}

/// All days of a shift of the `recent` ones that is [`PLAIN`]. If it is analysed late, its older days would pass for a habit.
fn days_of_plain_shift(cooling: &Fit<3>, recent: &[usize]) -> Option<Vec<usize>> {
    let shift = Shift::of_logarithms(cooling, recent, Noise::REGISTERS).filter(|shift| shift.distance() > PLAIN)?;
    let days = begin(cooling, *recent.first()?, shift.size)..=*recent.last()?;
    Some(days.filter(|day| cooling.residual(*day).is_some()).collect())
}

/// Whether a day has over half of a shift of this `size`.
fn shows<const N: usize>(fit: &Fit<N>, day: usize, size: f64) -> Option<bool> {
    fit.residual(day).map(|residual| residual / size > 0.5)
}

/// The days that do: from `first` on, and on end before it.
fn shown<const N: usize>(window: &Window<'_>, fit: &Fit<N>, first: usize, size: f64) -> Vec<bool> {
    let begin = begin(fit, first, size);
    (0..window.len()).map(|day| day >= begin && shows(fit, day, size) == Some(true)).collect()
}

/// The oldest of the days that show it on end before `first`.
fn begin<const N: usize>(fit: &Fit<N>, first: usize, size: f64) -> usize {
    (0..first).rfind(|day| shows(fit, *day, size) == Some(false)).map_or(0, |sound| sound + 1)
}
