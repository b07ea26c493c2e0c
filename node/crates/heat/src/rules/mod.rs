//! The rules. Each judges the days of a window one by one, and `verdict` turns the judged days into a finding.
//!
//! Days on which the meter counted wrongly say nothing about the building, so the other rules do not see them.

mod balance;
mod calibration;
mod cooling;
mod mismatch;
mod stuck;
mod swapped;
#[cfg(test)]
mod tests;
mod unusual;
mod valve;
mod verdict;
mod window;

use jiff::civil::Date;

use self::verdict::{Check, conclude};
use self::window::Window;
use crate::finding::{Finding, Kind};
use crate::neighbours::neighbours;
use crate::summary::DaySummary;

/// The days that rules look at.
pub const WINDOW_DAYS: usize = 28;

/// What all meters have in common.
#[derive(Debug, Clone, Copy)]
pub struct Period<'a> {
    /// The newest day of the window.
    pub last: Date,
    /// The mean of each day in m°C, ending with `last`. It may be shorter than the window.
    pub outdoor: &'a [Option<i32>],
}

#[derive(Debug, Clone, Copy, Default)]
pub struct Meter<'a> {
    /// A name for each level from region to household, and an empty one for a level that it lacks.
    pub place: &'a [String],
    /// [`WINDOW_DAYS`] days, the oldest first.
    pub days: &'a [Option<DaySummary>],
    pub calibration_due: Option<Date>,
    /// mK. `None`: the median of its neighbours.
    pub target_cooling: Option<i32>,
    /// What held before. The evidence is not needed.
    pub open: &'a [Finding],
}

impl Meter<'_> {
    pub(crate) fn day(&self, day: usize) -> Option<&DaySummary> {
        self.days.get(day)?.as_ref()
    }

    pub(crate) fn has_energy(&self) -> bool {
        self.days.iter().flatten().any(|day| day.energy.is_some())
    }
}

type Rule = fn(&Window<'_>) -> Vec<Check>;

const OF_METERS: [(Kind, Rule); 3] = [
    (Kind::SwappedSensors, swapped::checks),
    (Kind::StuckMeter, stuck::checks),
    (Kind::EnergyMismatch, mismatch::checks),
];
const OF_BUILDINGS: [(Kind, Rule); 2] = [(Kind::PoorCooling, cooling::checks), (Kind::UnusualUse, unusual::checks)];

/// For each of `meters`, the findings that hold after the period. An open finding that is not among them has closed.
///
/// Neighbours are taken from `meters`, and a building is balanced with those of its meters that are there.
pub fn findings(period: &Period<'_>, meters: &[Meter<'_>]) -> Vec<Vec<Finding>> {
    let neighbours = neighbours(meters);
    let windows: Vec<Window<'_>> =
        meters.iter().zip(&neighbours).map(|(meter, neighbours)| Window::new(period, meter, neighbours)).collect();
    let mut all: Vec<Vec<Finding>> = windows.iter().map(of_meter).collect();
    for (main, finding) in balance::findings(&windows, &all) {
        if let Some(found) = all.get_mut(main) {
            found.push(finding);
        }
    }
    all
}

fn of_meter(window: &Window<'_>) -> Vec<Finding> {
    let mut found = Vec::from_iter(conclude(Kind::ValveLeak, &valve::checks(window), window));
    found.extend(calibration::finding(window));
    let mut sound = window.clone();
    for (kind, rule) in OF_METERS {
        let checks = rule(&sound);
        found.extend(conclude(kind, &checks, window));
        sound.hide(checks.iter().map(Check::is_bad));
    }
    if !found.iter().any(|finding| finding.kind.is_meter_fault()) {
        found.extend(OF_BUILDINGS.into_iter().filter_map(|(kind, rule)| conclude(kind, &rule(&sound), window)));
    }
    found
}
