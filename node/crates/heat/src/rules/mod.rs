//! The rules. Each judges the days of a window one by one, and `conclusion` turns the judged days into a finding.
//!
//! Days on which the meter counted wrongly say nothing about the building, so the other rules do not see them.

mod balance;
mod blockage;
mod bypass;
mod calibration;
mod check;
mod climate;
mod cold;
mod conclusion;
mod cooling;
mod cross_checks;
mod devices;
mod drift;
mod fit;
mod loss;
mod mains;
mod miscount;
mod mismatch;
mod past;
mod shift;
mod standstill;
mod step;
mod stuck;
mod suspended;
mod swapped;
#[cfg(test)]
mod tests;
mod unusual;
mod valve;
mod window;

use std::collections::{HashMap, HashSet};

use self::check::Check;
use self::conclusion::conclude;
use self::cross_checks::CrossChecks;
use self::miscount::Miscount;
use self::window::Window;
use crate::finding::{Finding, Indication, Kind};
use crate::input::{Meter, Period};
use crate::neighbours::neighbours;

/// For each of `meters`, the findings that hold after the period. An open finding that is not among them has closed.
///
/// Neighbours are taken from `meters`, and a building is balanced with those of its meters that are there.
pub fn findings(period: &Period<'_>, meters: &[Meter<'_>]) -> Vec<Vec<Finding>> {
    let neighbours = neighbours(meters);
    let outer: HashSet<_> =
        meters.iter().filter(|meter| meter.has_energy()).flat_map(|meter| meter.place.above()).collect();
    let is_main = |meter: &Meter<'_>| outer.contains(&meter.place);
    let windows: Vec<Window<'_>> = meters
        .iter()
        .zip(&neighbours)
        .map(|(meter, around)| Window::new(period, meter, around, is_main(meter)))
        .collect();
    let circuits = mains::circuits(&windows);
    let losses = circuits
        .iter()
        .flat_map(|circuit| circuit.homes.iter().filter_map(|home| Some((*home, circuit.loss.as_ref()?))));
    let losses: HashMap<_, _> = losses.collect();
    let buildings = devices::buildings(&windows);
    let homes = buildings.iter().flat_map(|building| &building.homes);
    let homes: HashMap<_, _> =
        homes.flat_map(|home| home.meters.iter().map(move |(meter, _)| (*meter, home))).collect();
    let judge = |(meter, window): (usize, &Window<'_>)| {
        of_meter(window, CrossChecks { loss: losses.get(&meter).copied(), home: homes.get(&meter).copied() })
    };
    let mut all: Vec<Vec<Finding>> = windows.iter().enumerate().map(judge).collect();
    for (meter, finding) in [balance::findings(&windows, &circuits, &all), climate::findings(&buildings)].concat() {
        if let Some(found) = all.get_mut(meter) {
            found.push(finding);
        }
    }
    all
}

fn of_meter(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Vec<Finding> {
    let mut found = Vec::from_iter(conclude(Kind::ValveLeak, &valve::checks(window), window));
    found.extend(calibration::finding(window));
    found.extend(conclude(Kind::HeatWhileSuspended, &suspended::checks(window), window));
    let mut of_heating = of_heated_days(window, cross_checks);
    // A suspension that was entered late explains what began during it.
    of_heating.retain(|finding| !window.meter.is_suspended(finding.since));
    found.extend(of_heating);
    found
}

/// Returns the findings of the rules that expect a meter to count. They do not see the days of a suspension.
fn of_heated_days(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    let mut sound = window.clone();
    if !window.meter.suspensions.is_empty() {
        sound.hide((0..window.len()).map(|day| window.meter.is_suspended(window.date(day))));
    }
    let mut judge_meter = |kind, checks: Vec<Check>, sound: &mut Window<'_>| {
        found.extend(conclude(kind, &checks, window));
        sound.hide(checks.iter().map(Check::is_bad));
    };
    judge_meter(Kind::SwappedSensors, swapped::checks(&sound), &mut sound);
    judge_meter(Kind::StuckMeter, stuck::checks(&sound, cross_checks), &mut sound);
    let miscount = Miscount::of(&sound, cross_checks);
    judge_meter(Kind::EnergyMismatch, mismatch::checks(&sound, miscount.as_ref()), &mut sound);
    // A meter needs one visit, whatever else its fault looks like.
    if found.iter().any(|finding| finding.kind.is_meter_fault()) {
        return found;
    }
    let drift = conclude(Kind::SensorDrift, &drift::checks(&sound, miscount.as_ref()), window);
    let cooling = conclude(Kind::PoorCooling, &cooling::checks(&sound, cross_checks), window);
    // No sensor makes more water flow.
    found.extend(cooling.filter(|cooling| drift.is_none() || cooling.indication == Some(Indication::NewBypass)));
    found.extend(drift.or_else(|| conclude(Kind::UnusualUse, &unusual::checks(&sound), window)));
    found
}
