//! The water that a station supplies, and its failures. Times are Unix seconds.
//!
//! During a failure the pumps go on, so the same water flows. It is tepid, and gives off little heat.

use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::curve::Curve;

/// The temperature of a failed supply.
pub const FAILED_CELSIUS: f64 = 30.0;
/// The share of the usual heat that a failed supply gives.
const FAILED_HEAT: f64 = 0.15;

#[derive(Debug)]
pub struct Supply {
    /// °C, while it works.
    curve: Curve,
    /// In order. The last one may have no end yet.
    failures: Mutex<Vec<Range<f64>>>,
}

/// A station equals only itself, since each fails by itself.
impl PartialEq for Supply {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Supply {
    pub const fn new(curve: Curve) -> Self {
        Self { curve, failures: Mutex::new(Vec::new()) }
    }

    fn failures(&self) -> MutexGuard<'_, Vec<Range<f64>>> {
        self.failures.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether a failure has been given no end.
    pub fn has_failed(&self) -> bool {
        self.failures().last().is_some_and(|failure| failure.end.is_infinite())
    }

    /// Begins a failure, or ends the present one. No meter may have been read after `from`.
    pub fn switch(&self, from: f64) {
        let failures = &mut *self.failures();
        match failures.last_mut() {
            Some(present) if present.end.is_infinite() => present.end = from,
            _ => failures.push(from..f64::INFINITY),
        }
    }

    fn is_failed_at(&self, at: f64) -> bool {
        self.failures().iter().any(|failure| failure.contains(&at))
    }

    pub fn celsius(&self, at: f64) -> f64 {
        if self.is_failed_at(at) { FAILED_CELSIUS } else { self.curve.at(at) }
    }

    /// The power that consumers get, if they want so much.
    pub fn power(&self, at: f64, wanted: f64) -> f64 {
        if self.is_failed_at(at) { FAILED_HEAT * wanted } else { wanted }
    }

    /// The heat that failures have kept from consumers until a moment. `wanted` gives the heat that these wanted until any moment.
    pub fn heat_lost(&self, until: f64, wanted: impl Fn(f64) -> f64) -> f64 {
        let failures = self.failures();
        let begun = failures.iter().filter(|failure| failure.start < until);
        begun.map(|failure| (1.0 - FAILED_HEAT) * (wanted(failure.end.min(until)) - wanted(failure.start))).sum()
    }
}
