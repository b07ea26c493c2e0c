//! A calculator that has begun to count with a wrong factor. That changes the ratio of counted to implied energy and the
//! registers' cooling alike. People change only the cooling, and samples only the ratio.

use super::check::Check;
use super::past::{Fit, OwnPast};
use super::shift::{RecentDays, Shift};
use super::window::Window;
use crate::statistics::median;

/// The factor within which the volume has stayed as it was.
pub(super) const STEADY: f64 = 2.0;
/// Standard deviations that the changes of the cooling and of the ratio need together.
const TOGETHER: f64 = 5.2;
/// Logarithms: the least by which such days are off, and the standard deviation of lasting changes in a sound meter's ratio.
const OFF_MIN: f64 = 0.1;
const SAMPLE_BIAS: f64 = 0.02;

/// Makes those of `checks` bad that show it.
pub(super) fn condemn(window: &Window<'_>, past: &OwnPast<'_>, checks: &mut [Check]) {
    let ratio = past.ratio();
    // Most meters need no more than this glance.
    let newest = (0..window.len()).rev().find_map(|day| ratio.residual(day));
    if newest.is_none_or(|residual| residual.abs() <= OFF_MIN / 2.0) {
        return;
    }
    let spans = RecentDays::all(&past.cooling(), &past.volume(), STEADY);
    if let Some(span) = spans.iter().find(|span| is_factor(window, span, &ratio)) {
        span.condemn(checks, |day| ratio.residual(day));
    }
}

fn is_factor(window: &Window<'_>, span: &RecentDays, ratio: &Fit<1>) -> bool {
    let whole = median(span.days.iter().filter_map(|day| ratio.value(*day))).unwrap_or(0.0);
    // Both share the rounding of the energy.
    let energy: f64 = span.days.iter().filter_map(|day| Some(window.day(*day)?.counted_energy? as f64)).sum();
    let least = OFF_MIN.hypot(window.energy_step / energy.max(window.energy_step));
    let shift = Shift::of(ratio, &span.days, SAMPLE_BIAS);
    let shift = shift.filter(|shift| shift.size.abs().min(whole * shift.size.signum()) > least);
    let is_sampled = window.is_sparse(span.days.iter().copied());
    shift.is_some_and(|shift| span.beyond(span.cooling.with(shift, is_sampled), TOGETHER) > 0.0)
}
