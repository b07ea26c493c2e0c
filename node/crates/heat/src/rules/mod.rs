//! The rules. Each judges the days of a window one by one, and `verdict` turns the judged days into a finding.
//!
//! Days on which the meter counted wrongly say nothing about the building, so the other rules do not see them.

mod balance;
mod calibration;
mod check;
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

use self::check::Check;
use self::verdict::conclude;
use self::window::Window;
use crate::finding::{Finding, Kind};
use crate::input::{Meter, Period};
use crate::neighbours::neighbours;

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
