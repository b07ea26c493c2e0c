//! A building that does not balance: its main meter counts less than its homes, or more than they and its pipes explain.

use std::collections::BTreeMap;

use super::check::{Check, Verdict};
use super::verdict::conclude;
use super::window::Window;
use crate::finding::{Finding, Kind};
use crate::place::{above, trimmed};
use crate::statistics::median;

/// The levels down to a building. The meters below a higher place may be judged in several batches.
const BUILDING: usize = 4;
/// Shares of the main meter's energy: by which the homes may exceed it, that pipes lose at most in the heating season, and by
/// which the loss may leave its usual value.
const SURPLUS_MAX: f64 = 0.05;
const LOSS_MAX: f64 = 0.3;
const CHANGE_MAX: f64 = 0.1;
/// A day is judged if at most this share of either side is estimated.
const ESTIMATED_MAX: f64 = 0.2;

/// Each with the number of its main meter. `found` has the other findings of each meter.
pub(super) fn findings(windows: &[Window<'_>], found: &[Vec<Finding>]) -> Vec<(usize, Finding)> {
    let mut places = BTreeMap::<&[String], (Vec<usize>, Vec<usize>)>::new();
    let counts = |window: &Window<'_>| window.meter.has_energy() || window.open(Kind::Imbalance).is_some();
    let meters = || windows.iter().enumerate().filter(|(_, window)| counts(window));
    for (meter, window) in meters().filter(|(_, window)| trimmed(window.meter.place).len() >= BUILDING) {
        places.entry(trimmed(window.meter.place)).or_default().0.push(meter);
    }
    for (meter, window) in meters() {
        let main = above(window.meter.place).find(|place| places.contains_key(place));
        if let Some((_, homes)) = main.and_then(|main| places.get_mut(main)) {
            homes.push(meter);
        }
    }
    let of = |meters: &[usize]| meters.iter().filter_map(|meter| windows.get(*meter)).collect::<Vec<_>>();
    let judge = |(mains, homes): (Vec<usize>, Vec<usize>)| {
        let number = *mains.first().filter(|_| !homes.is_empty())?;
        let faults = mains.iter().chain(&homes).filter_map(|meter| found.get(*meter)).flatten();
        let miscounted =
            faults.filter(|finding| finding.kind.is_meter_fault()).map(|finding| finding.cost as f64).sum();
        let building = Building { main: windows.get(number)?, mains: of(&mains), homes: of(&homes), miscounted };
        Some((number, conclude(Kind::Imbalance, &building.checks(), building.main)?))
    };
    places.into_values().filter_map(judge).collect()
}

struct Building<'a> {
    /// The first of `mains`, which has the finding.
    main: &'a Window<'a>,
    mains: Vec<&'a Window<'a>>,
    homes: Vec<&'a Window<'a>>,
    /// J a day that known meter faults explain.
    miscounted: f64,
}

impl Building<'_> {
    fn checks(&self) -> Vec<Check> {
        let sides = self.main.series(|day, _| total(&self.mains, day).zip(total(&self.homes, day)));
        let shares: Vec<Option<f64>> = sides.iter().map(|sides| sides.and_then(loss_share)).collect();
        let usual = self.main.reference(Kind::Imbalance, &shares, |share, middle| (share - middle).abs() > CHANGE_MAX);
        let loads = sides.iter().flatten().map(|(main, _)| *main);
        // Days on which the homes exceeded the main meter are no measure.
        let usual = usual.and_then(|shares| median(shares.into_iter().filter(|share| *share >= -SURPLUS_MAX)));
        let usual = usual.zip(median(loads));
        // Rounding errors of many meters partly cancel.
        let steps = self.mains.iter().chain(&self.homes).map(|meter| meter.energy_step.powi(2));
        let explained = steps.sum::<f64>().sqrt() + self.miscounted;
        self.main.checks(|day, _| {
            let (main, homes) = (*sides.get(day)?)?;
            let (least, usual, most) = self.losses(day, main, usual);
            let (loss, margin) = (main - homes, CHANGE_MAX / 4.0 * main);
            let is_within = |margin: f64| (least - explained + margin..=most + explained - margin).contains(&loss);
            let verdict = Verdict::of(!is_within(0.0), is_within(margin));
            Some(Check::new((main.max(homes) > 0.0).then_some(verdict), main, Some(homes), (loss - usual).abs()))
        })
    }

    /// The least, the usual and the greatest loss of a day. `usual` has the usual share, and the energy that it is a share of.
    fn losses(&self, day: usize, main: f64, usual: Option<(f64, f64)>) -> (f64, f64, f64) {
        let least = -SURPLUS_MAX * main;
        let most = if self.main.is_mild(day) { main } else { LOSS_MAX * main };
        if let Some((share, load)) = usual {
            // Pipes lose about as much on a day of little use.
            let most = most.min(share * main.max(load) + CHANGE_MAX * main);
            return (least, if (0.0..=LOSS_MAX).contains(&share) { share * main } else { 0.0 }, most);
        }
        // The days before an old finding are out of sight: its loss has to fall back from where it was.
        let open = self.main.open(Kind::Imbalance).map(|open| (open.value as f64, open.expected as f64));
        let known = open.and_then(loss_share).filter(|share| *share > CHANGE_MAX);
        (least, 0.0, known.map_or(most, |share| most.min((share - CHANGE_MAX / 2.0) * main)))
    }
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
