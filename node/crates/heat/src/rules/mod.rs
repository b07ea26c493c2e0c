//! The rules. Each judges the days of a window one by one, and `verdict` turns the judged days into a finding.
//!
//! Days on which the meter counted wrongly say nothing about the building, so the other rules do not see them.

mod balance;
mod blockage;
mod bypass;
mod calibration;
mod check;
mod climate;
mod cold;
mod cooling;
mod devices;
mod drift;
mod factor;
mod mismatch;
mod past;
mod shift;
mod stuck;
mod swapped;
#[cfg(test)]
mod tests;
mod unusual;
mod valve;
mod verdict;
mod window;

use std::collections::HashSet;

use self::check::Check;
use self::verdict::conclude;
use self::window::Window;
use crate::finding::{Finding, Indication, Kind};
use crate::input::{Meter, Period};
use crate::neighbours::neighbours;
use crate::place::{above, trimmed};

type Rule = fn(&Window<'_>) -> Vec<Check>;

const OF_METERS: [(Kind, Rule); 3] = [
    (Kind::SwappedSensors, swapped::checks),
    (Kind::StuckMeter, stuck::checks),
    (Kind::EnergyMismatch, mismatch::checks),
];

/// For each of `meters`, the findings that hold after the period. An open finding that is not among them has closed.
///
/// Neighbours are taken from `meters`, and a building is balanced with those of its meters that are there.
pub fn findings(period: &Period<'_>, meters: &[Meter<'_>]) -> Vec<Vec<Finding>> {
    let neighbours = neighbours(meters);
    let outer: HashSet<_> =
        meters.iter().filter(|meter| meter.has_energy()).flat_map(|meter| above(meter.place)).collect();
    let is_main = |meter: &Meter<'_>| outer.contains(trimmed(meter.place));
    let windows: Vec<Window<'_>> = meters
        .iter()
        .zip(&neighbours)
        .map(|(meter, around)| Window::new(period, meter, around, is_main(meter)))
        .collect();
    let mut all: Vec<Vec<Finding>> = windows.iter().map(of_meter).collect();
    for (meter, finding) in [balance::findings(&windows, &all), climate::findings(&windows)].concat() {
        if let Some(found) = all.get_mut(meter) {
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
    // A meter needs one visit, whatever else its fault looks like.
    if found.iter().any(|finding| finding.kind.is_meter_fault()) {
        return found;
    }
    let judge = |kind, rule: Rule| conclude(kind, &rule(&sound), window);
    let (drift, cooling) = (judge(Kind::SensorDrift, drift::checks), judge(Kind::PoorCooling, cooling::checks));
    // No sensor makes more water flow.
    found.extend(cooling.filter(|cooling| drift.is_none() || cooling.indication == Some(Indication::NewBypass)));
    found.extend(drift.or_else(|| judge(Kind::UnusualUse, unusual::checks)));
    found
}
