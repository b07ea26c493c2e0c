//! A meter that has begun to count too much or too little: by a wrong factor, or with a drifting sensor.
//!
//! Either fault changes the energy for each litre, which is the registers' cooling, against the meter's [own past](super::past). People
//! change that too, so a second figure has to confirm the fault. People move none of these:
//!
//! ```text
//!   wrong factor    the counted energy leaves that of volume and temperatures, by the same factor
//!   supply sensor   the supply leaves that of the neighbours on the same water, by as many kelvin
//!   return sensor   the heat that the meter misses turns up in the building's loss,
//!                   or the return of standing water moves by as many kelvin
//! ```

use std::cell::OnceCell;

use super::check::Check;
use super::cross_checks::CrossChecks;
use super::fit::Fit;
use super::past::OwnPast;
use super::shift::{Shift, level_before};
use super::window::{RECENT_DAYS, Window};
use crate::finding::Kind;
use crate::physics::{self, KELVIN};
use crate::statistics::{mean, median};

/// The least that is worth a visit: the logarithm of a factor, and a drift in mK. EN 1434 lets a new meter be off by up to 10 %.
const FACTOR_MIN: f64 = 0.12;
pub(super) const DRIFT_MIN: f64 = 2.5 * KELVIN;
/// The fault may have begun on any of so many of the newest days.
const NEWEST_DAYS: usize = 2 * RECENT_DAYS;
/// In a flat, a drift has to outlast a long weekend, and a factor that is seen in daily samples a weekend.
const DRIFT_DAYS: usize = 4;
const SAMPLED_DAYS: usize = 3;
/// No weekend explains this factor.
const GROSS: f64 = 2.0;
/// A flat's shifts have to be clear, because a plant has so many flats. Any other meter needs only so many standard deviations: in its
/// cooling, and in its ratio.
const COOLING_DEVIATIONS: f64 = 3.0;
const RATIO_DEVIATIONS: f64 = 1.75;
/// The water explains a shift of the cooling if it has changed by this share of it.
const BY_WATER: f64 = 0.75;

#[derive(Debug, Clone)]
pub(super) struct Miscount {
    pub kind: Kind,
    /// For each day, whether it shows the fault.
    shown: Vec<bool>,
}

/// The figures of a meter beside its own past. Most meters need no more than the cooling, so the others are fitted on demand.
struct Figures<'a> {
    window: &'a Window<'a>,
    cross_checks: CrossChecks<'a>,
    past: OwnPast<'a>,
    cooling: Fit<3>,
    ratio: OnceCell<Fit<1>>,
    supply: OnceCell<Fit<2>>,
    still_return: OnceCell<Fit<1>>,
}

impl Miscount {
    pub fn of(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Option<Self> {
        let oldest =
            [Kind::EnergyMismatch, Kind::SensorDrift].into_iter().max_by_key(|kind| window.days_open(*kind))?;
        let past = OwnPast::of(window, oldest);
        let figures = Figures {
            window,
            cross_checks,
            cooling: past.cooling(),
            past,
            ratio: OnceCell::new(),
            supply: OnceCell::new(),
            still_return: OnceCell::new(),
        };
        let newest = window.len().saturating_sub(NEWEST_DAYS)..window.len();
        let newest = Vec::from_iter(newest.filter(|day| figures.cooling.residual(*day).is_some()));
        (0..newest.len()).find_map(|first| figures.miscount_on(newest.get(first..)?))
    }

    /// Its days open a finding.
    pub fn mark_bad_days(&self, checks: &mut [Check]) {
        for (check, _) in checks.iter_mut().zip(&self.shown).filter(|(check, shown)| **shown && check.value.is_some()) {
            *check = check.confirmed();
        }
    }
}

impl Figures<'_> {
    /// One that began on the first of `days`, which last until now.
    fn miscount_on(&self, days: &[usize]) -> Option<Miscount> {
        let size =
            Shift::of_logarithms(&self.cooling, days).filter(|shift| self.stands_out(*shift, COOLING_DEVIATIONS))?.size;
        let is_on_every_day = days.iter().all(|day| shows(&self.cooling, *day, size));
        if !is_on_every_day {
            return None;
        }
        let first = *days.first()?;
        if self.has_wrong_factor(days, size) == Some(true) {
            Some(Miscount { kind: Kind::EnergyMismatch, shown: self.shown(self.ratio(), first, size) })
        } else {
            let has_drifted = self.has_drifted(days, size)?;
            has_drifted.then(|| Miscount { kind: Kind::SensorDrift, shown: self.shown(&self.cooling, first, size) })
        }
    }

    fn stands_out(&self, shift: Shift, deviations: f64) -> bool {
        if self.window.is_of_flat() { shift.is_clear() } else { shift.exceeds(deviations) }
    }

    fn ratio(&self) -> &Fit<1> {
        self.ratio.get_or_init(|| self.past.ratio())
    }

    /// `size` is the shift of the logarithm of the cooling.
    fn has_wrong_factor(&self, days: &[usize], size: f64) -> Option<bool> {
        let shift = Shift::of(self.ratio(), days)?;
        // A ratio that has come nearer to one is no fault.
        let ratio = median(days.iter().filter_map(|day| self.ratio().value(*day)))?;
        let is_off = size.abs() > FACTOR_MIN && ratio * size.signum() > FACTOR_MIN / 2.0;
        let is_alike = self.stands_out(shift, RATIO_DEVIATIONS) && shift.size / size > 0.5;
        // A sample a day misses the water of other hours. More of that lowers the ratio and the cooling alike.
        let is_brief = self.window.is_of_flat() && days.len() < SAMPLED_DAYS && size.abs() < GROSS.ln();
        let is_of_samples =
            self.window.is_sparse(days.iter().copied()) && (is_brief || self.is_explained_by_water(days, size));
        Some(is_off && is_alike && !is_of_samples && !self.is_refuted_by_loss(days, size))
    }

    fn has_drifted(&self, days: &[usize], size: f64) -> Option<bool> {
        let window = self.window;
        let kelvin = size.exp_m1() * self.expected_cooling(days)?;
        let may_drift = window.is_of_flat() && days.len() >= DRIFT_DAYS && kelvin.abs() >= DRIFT_MIN;
        if !may_drift || self.is_refuted_by_loss(days, size) {
            return Some(false);
        }
        let supply = Shift::of(self.supply.get_or_init(|| self.past.supply()), days);
        if supply.is_some_and(|supply| supply.confirms(kelvin)) {
            return Some(true);
        }
        let is_heating = !days.iter().any(|day| window.is_mild(*day));
        let still_return = Shift::of(self.still_return.get_or_init(|| self.past.still_return()), days);
        let is_in_still_water = still_return.is_some_and(|still_return| still_return.confirms(-kelvin));
        let is_in_loss = self.loss(days, size).is_some_and(|(loss, missed)| loss.confirms(missed));
        Some(is_heating && (is_in_still_water || is_in_loss))
    }

    /// mK.
    fn expected_cooling(&self, days: &[usize]) -> Option<f64> {
        mean(days.iter().filter_map(|day| self.cooling.expected(*day))).map(f64::exp)
    }

    /// The shift of the building's loss, and the heat that the meter misses if its shift is a fault. Both in J a day.
    fn loss(&self, days: &[usize], size: f64) -> Option<(Shift, f64)> {
        let volume = mean(days.iter().filter_map(|day| Some(self.window.throughput(*day)?.volume)))?;
        let missed = -size.exp_m1() * physics::energy(volume, self.expected_cooling(days)?);
        Some((self.cross_checks.loss?.shift_beyond_water(self.window, days)?, missed))
    }

    /// The main meter has counted the same change, so it is true.
    fn is_refuted_by_loss(&self, days: &[usize], size: f64) -> bool {
        self.loss(days, size).is_some_and(|(loss, missed)| loss.refutes(missed))
    }

    /// The water has changed the other way, by most of the shift. A miscount leaves the water as it was.
    fn is_explained_by_water(&self, days: &[usize], size: f64) -> bool {
        let volumes = self.past.volume();
        let water = |day: usize| volumes.get(day).copied().flatten().filter(|volume| *volume > 0.0).map(f64::ln);
        let change = mean(days.iter().filter_map(|day| water(*day))).zip(level_before(days, water));
        change.is_some_and(|(now, before)| (before - now) / size > BY_WATER)
    }

    /// The days that show a shift of this `size`: from `first` on, and on end before it.
    fn shown<const N: usize>(&self, fit: &Fit<N>, first: usize, size: f64) -> Vec<bool> {
        let is_sound = |day: &usize| fit.residual(*day).is_some() && !shows(fit, *day, size);
        let begin = (0..first).rfind(is_sound).map_or(0, |sound| sound + 1);
        (0..self.window.len()).map(|day| day >= begin && shows(fit, day, size)).collect()
    }
}

/// Whether a day has over half of a shift of this `size`.
fn shows<const N: usize>(fit: &Fit<N>, day: usize, size: f64) -> bool {
    fit.residual(day).is_some_and(|residual| residual / size > 0.5)
}
