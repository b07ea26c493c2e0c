//! How far the cooling of a building's other flats has left their [own pasts](super::past). Three weeks of one flat say little of how
//! restless it can be. Its peers have the same radiators, valves and weather, so they show what is usual on these very days.

use std::cell::OnceCell;
use std::ptr;

use super::fit::Fit;
use super::past::OwnPast;
use super::step::{log, most};
use super::window::Window;
use crate::classifier::{Feature, features};
use crate::finding::Kind;
use crate::statistics::{mean, median, quantile};

/// This share of normal values is within a standard deviation.
const WITHIN: f64 = 0.68;
/// A change of so many of their standard deviations needs no classifier.
const FAR: f64 = 9.0;

/// Flats on the same water. Their coolings are fitted once one of them is suspect.
#[derive(Default)]
pub(super) struct Peers<'a> {
    pub flats: Vec<&'a Window<'a>>,
    coolings: OnceCell<Vec<Fit<3>>>,
}

impl Peers<'_> {
    /// Of a change of the cooling of `flat` on `days`, as multiples of its `size`.
    pub fn features(&self, flat: &Window<'_>, days: &[usize], size: f64) -> Vec<Feature> {
        let shifts = Vec::from_iter(self.shifts(flat, days).map(|shift| shift / size));
        let single_days = || self.others(flat).flat_map(|fit| (0..flat.len()).filter_map(|day| fit.residual(day)));
        features! {
            peers: (shifts.len() as f64).ln(),
            peers_shift: median(shifts.iter().copied())?,
            peers_greatest_shift: log(most(&shifts)?),
            peers_scatter: log(self.scatter(flat, days)? / size.abs()),
            peers_daily_scatter: log(quantile(single_days().map(f64::abs), WITHIN)? / size.abs()),
        }
    }

    /// Whether that change is far beyond any of the others'.
    pub fn stands_out(&self, flat: &Window<'_>, days: &[usize], size: f64) -> bool {
        self.scatter(flat, days).is_none_or(|scatter| size.abs() > FAR * scatter)
    }

    /// The standard deviation of the others' shifts on `days`, as a logarithm.
    fn scatter(&self, flat: &Window<'_>, days: &[usize]) -> Option<f64> {
        quantile(self.shifts(flat, days).map(f64::abs), WITHIN)
    }

    fn shifts(&self, flat: &Window<'_>, days: &[usize]) -> impl Iterator<Item = f64> {
        self.others(flat).filter_map(|fit| mean(days.iter().filter_map(|day| fit.residual(*day))))
    }

    /// Those that have no finding.
    fn others(&self, flat: &Window<'_>) -> impl Iterator<Item = &Fit<3>> {
        let fit = |other: &&Window<'_>| OwnPast::of(other, Kind::SensorDrift).cooling();
        let coolings = self.coolings.get_or_init(|| self.flats.iter().map(fit).collect());
        let is_sound = |other: &Window<'_>| !other.meter.open.iter().any(|finding| finding.kind.upsets_past());
        let others = self.flats.iter().zip(coolings);
        others.filter(move |(other, _)| !ptr::eq(other.meter, flat.meter) && is_sound(other)).map(|(_, fit)| fit)
    }
}
