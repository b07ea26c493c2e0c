//! A building that does not balance: its main meter counts less than its homes, or more than they and its pipes explain.

use std::ptr;

use super::check::{Check, DayGrade};
use super::conclusion::conclude;
use super::loss::Loss;
use super::mains::{Circuit, windows_of};
use super::window::{RECENT_DAYS, Window};
use crate::finding::{Finding, Kind};
use crate::statistics::median;

/// Shares of the main meter's energy: by which the homes may exceed it, that pipes lose at most in the heating season, and by
/// which the loss may leave its usual value.
const SURPLUS_MAX: f64 = 0.05;
const LOSS_MAX: f64 = 0.3;
const CHANGE_MAX: f64 = 0.1;
/// The same for a loss that rises, which is the usual fault.
const RISE_MAX: f64 = 0.07;
/// By this share the heat that a faulty meter has missed may be misjudged.
const GUESS_ERROR: f64 = 0.4;
/// It is at most this multiple of its finding's cost.
const COST_MAX: f64 = 1.5;
/// A day is judged if at most this share of either side is estimated.
const ESTIMATED_MAX: f64 = 0.2;

/// Each with the number of its main meter. `found` has the other findings of each meter.
pub(super) fn findings(windows: &[Window<'_>], circuits: &[Circuit], found: &[Vec<Finding>]) -> Vec<(usize, Finding)> {
    let judge = |circuit: &Circuit| {
        let (Circuit { mains, homes, .. }, number) = (circuit, *circuit.mains.first()?);
        let faults = |meters: &[usize]| {
            let of_meter = |meter: &usize| {
                let fault = found.get(*meter)?.iter().find(|finding| finding.kind.is_meter_fault())?;
                Some((windows.get(*meter)?, fault))
            };
            meters.iter().filter_map(of_meter).collect()
        };
        let faults: [Vec<(&Window<'_>, &Finding)>; 2] = [faults(mains), faults(homes)];
        // The loss leaves a faulty meter out only once its finding is open.
        let is_loss_sound = faults.iter().flatten().all(|(meter, fault)| meter.open(fault.kind).is_some());
        let building = Building {
            main: windows.get(number)?,
            mains: windows_of(mains, windows),
            homes: windows_of(homes, windows),
            faults,
            risen: circuit.loss.as_ref().filter(|_| is_loss_sound).map(Loss::risen).unwrap_or_default(),
        };
        Some((number, conclude(Kind::Imbalance, &building.checks(), building.main)?))
    };
    circuits.iter().filter_map(judge).collect()
}

struct Building<'a> {
    /// The first of `mains`, which has the finding.
    main: &'a Window<'a>,
    mains: Vec<&'a Window<'a>>,
    homes: Vec<&'a Window<'a>>,
    /// The meters that are known to count wrongly: main meters, and homes.
    faults: [Vec<(&'a Window<'a>, &'a Finding)>; 2],
    /// By how much the loss of each day has [risen](Loss::risen).
    risen: Vec<Option<f64>>,
}

impl Building<'_> {
    fn checks(&self) -> Vec<Check> {
        let [of_mains, of_homes] = &self.faults;
        let missed = |faults: &[(&Window<'_>, &Finding)], day| {
            Vec::from_iter(faults.iter().filter_map(|(meter, fault)| uncounted(meter, fault, day)))
        };
        let side = |meters, faults, day| Some(total(meters, day)? + missed(faults, day).iter().sum::<f64>());
        let sides = self.main.series(|day, _| side(&self.mains, of_mains, day).zip(side(&self.homes, of_homes, day)));
        let shares: Vec<Option<f64>> = sides.iter().map(|sides| sides.and_then(loss_share)).collect();
        let usual = self.main.reference(Kind::Imbalance, &shares, |share, middle| (share - middle).abs() > CHANGE_MAX);
        let loads = sides.iter().flatten().map(|(main, _)| *main);
        // Days on which the homes exceeded the main meter are no measure.
        let usual = usual.and_then(|shares| median(shares.into_iter().filter(|share| *share >= -SURPLUS_MAX)));
        let usual = usual.zip(median(loads));
        // Rounding errors of many meters partly cancel.
        let steps = self.mains.iter().chain(&self.homes).map(|meter| meter.energy_step.powi(2));
        let rounding = steps.sum::<f64>();
        // A meter that has just stopped may yet turn out to be stuck, and its building needs no visit then.
        let unproven = self.homes.iter().filter(|home| of_homes.iter().all(|(faulty, _)| !ptr::eq(**home, *faulty)));
        let stopped = unproven.filter_map(|home| heat_before_stop(home)).fold(0.0, f64::max) * (1.0 + GUESS_ERROR);
        self.main.checks(|day, _| {
            let guessed = [missed(of_mains, day), missed(of_homes, day)].concat();
            let explained =
                (rounding + guessed.iter().map(|energy| (GUESS_ERROR * energy).powi(2)).sum::<f64>()).sqrt();
            let (main, homes) = (*sides.get(day)?)?;
            let (least, usual, most) = self.losses(day, main, usual);
            let (loss, margin) = (main - homes, CHANGE_MAX / 4.0 * main);
            let is_within = |margin: f64| (least - explained + margin..=most + explained - margin).contains(&loss);
            let grade = DayGrade::of(!is_within(0.0), is_within(margin));
            let check = Check::new((main.max(homes) > 0.0).then_some(grade), main, Some(homes), (loss - usual).abs());
            let check =
                self.risen.get(day).copied().flatten().map_or(check, |cost| Check { cost, ..check.confirmed() });
            Some(if loss > usual && check.cost < stopped { check.excused() } else { check })
        })
    }

    /// The least, the usual and the greatest loss of a day. `usual` has the usual share, and the energy that it is a share of.
    fn losses(&self, day: usize, main: f64, usual: Option<(f64, f64)>) -> (f64, f64, f64) {
        let least = -SURPLUS_MAX * main;
        let most = if self.main.is_mild(day) { main } else { LOSS_MAX * main };
        if let Some((share, load)) = usual {
            // Pipes lose about as much on a day of little use.
            let most = most.min(share * main.max(load) + RISE_MAX * main);
            return (least, if (0.0..=LOSS_MAX).contains(&share) { share * main } else { 0.0 }, most);
        }
        // The days before an old finding are out of sight: its loss has to fall back from where it was.
        let open = self.main.open(Kind::Imbalance).map(|open| (open.value as f64, open.expected as f64));
        let known = open.and_then(loss_share).filter(|share| *share > CHANGE_MAX);
        (least, 0.0, known.map_or(most, |share| most.min((share - CHANGE_MAX / 2.0) * main)))
    }
}

/// About how much more a faulty meter should have counted on a day.
fn uncounted(meter: &Window<'_>, fault: &Finding, day: usize) -> Option<f64> {
    let counted = meter.day(day).filter(|_| meter.date(day) >= fault.since)?.energy? as f64;
    Some(match fault.kind {
        Kind::StuckMeter | Kind::SwappedSensors => (fault.cost as f64 - counted).max(0.0),
        // The finding's sides are of one day, on which the meter may have counted next to nothing.
        _ => (counted * (fault.expected as f64 / fault.value.max(1) as f64 - 1.0)).min(COST_MAX * fault.cost as f64),
    })
}

/// Of a meter that has counted on recent days but not on its newest: the most of such a day.
fn heat_before_stop(meter: &Window<'_>) -> Option<f64> {
    let mut recent = (0..meter.len()).rev().take(RECENT_DAYS + 1).filter_map(|day| meter.day(day)?.daily_energy());
    recent.next().filter(|newest| *newest == 0.0).and_then(|_| recent.reduce(f64::max))
}

fn loss_share((main, homes): (f64, f64)) -> Option<f64> {
    (main > 0.0).then(|| (main - homes) / main)
}

/// `None` unless every meter has a figure, and most of the sum is measured.
fn total(meters: &[&Window<'_>], day: usize) -> Option<f64> {
    let (mut energy, mut estimated) = (0.0, 0.0);
    for meter in meters {
        let day = meter.day(day)?;
        energy += day.energy? as f64;
        estimated += day.estimated_energy as f64;
    }
    (estimated <= ESTIMATED_MAX * energy).then_some(energy)
}
