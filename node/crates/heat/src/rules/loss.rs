//! What a main meter counts beyond its homes, beside earlier days. Pipes lose much the same from day to day, so the heat that one
//! home's meter begins to miss turns up here. Whatever people do, both sides count alike.
//!
//! The water has a balance too. Estimates, readings at different hours, draws without a meter and meters that are left out upset both
//! balances together. A wrong factor or a drifting sensor upsets only that of the heat, so it shows best in what the water leaves
//! unexplained.

use std::ops::Range;

use super::fit::Fit;
use super::shift::Shift;
use super::window::{ROUNDED, Window};
use crate::finding::Kind;
use crate::physics::{KELVIN, ROOM};
use crate::regression::{Point, Prior};
use crate::statistics::{mean, median};
use crate::summary::DaySummary;

/// Shares of the homes' usual heat: how well a day's loss is known at best, and what sound meters differ by.
const NOISE_MIN: f64 = 0.001;
const TOLERANCE: f64 = 0.03;
/// So much of the loss goes by the warmth of the supply, and the rest by the homes' heat. Half of either is uncertain.
const BY_SUPPLY: f64 = 0.7;
/// An estimate is off by this share by chance, and by this share together with all others of its day.
const ESTIMATE_ERROR: f64 = 0.15;
const COMMON_ERROR: f64 = 0.03;
/// A day counts if at most this share of it is estimated: one missing reading is much of a small building.
const ESTIMATED_MAX: f64 = 0.35;
/// Interpolation between daily readings flattens a peak by up to a quarter of its second difference, each meter by another share.
const BY_PEAK: Prior = Prior { slope: 0.0, deviation: 0.1 };
/// Water that no home has counted has given off this share of the heat that theirs has. Some only circulates.
const BY_WATER: Prior = Prior { slope: 0.7, deviation: 0.4 };
/// A rise is a fault of the building if it lasts so many days and is clear. It also has to be this share of the homes' heat,
/// and this share of one home's, which a fault of its meter may hide.
const RISE_DAYS: usize = 4;
const RISE_MIN: f64 = 0.05;
const OF_HOME: f64 = 0.9;
/// The heat of a home that is left out is part of the loss, and its people change it by up to this share.
const OF_LEFT_OUT: f64 = 0.4;

/// In J a day. A home's meter that has begun to count wrongly is left out on all days.
pub(super) struct Loss {
    whole: Fit<3>,
    beyond_water: Fit<4>,
    /// The days that the fit has not learnt from.
    recent: Range<usize>,
    rise_min: f64,
}

impl Loss {
    /// `None` if a main meter has begun to count wrongly.
    pub fn of(mains: &[&Window<'_>], homes: &[&Window<'_>]) -> Option<Self> {
        let main = *mains.first().filter(|_| !mains.iter().any(|main| is_newly_faulty(main)))?;
        let (left_out, homes): (Vec<_>, Vec<&Window<'_>>) = homes.iter().partition(|home| is_newly_faulty(home));
        let used = main.series(|day, _| total(&homes, day, |it| it.energy));
        let losses = main.series(|day, _| Some(total(mains, day, |it| it.energy)? - (*used.get(day)?)?));
        let warmths =
            main.series(|day, own| Some(homes.first()?.supply_around(day).or(own.supply.map(f64::from))? - ROOM));
        let [usual, loss, warmth] = [&used, &losses, &warmths].map(|series| median(series.iter().flatten().copied()));
        let usual = usual.filter(|usual| *usual > 0.0)?;
        let loss = loss?;
        let all = || mains.iter().chain(&homes);
        let rounding = ROUNDED * all().map(|meter| meter.energy_step.powi(2)).sum::<f64>().sqrt();
        let points = main.series(|day, _| {
            let estimates = || all().filter_map(|meter| Some(meter.day(day)?.estimated_energy as f64));
            let estimated = Some(estimates().sum::<f64>()).filter(|sum| *sum <= ESTIMATED_MAX * usual)?;
            let by_chance = ESTIMATE_ERROR * estimates().map(|energy| energy.powi(2)).sum::<f64>().sqrt();
            let used = |day: usize| *used.get(day)?;
            let beside = mean([day.checked_sub(1), Some(day + 1)].into_iter().flatten().filter_map(used))?;
            let warmth = warmths.get(day)?.zip(warmth).map_or(1.0, |(day, usual)| day / usual.max(KELVIN));
            let at = [warmth * loss, used(day)?, 2.0 * (beside - used(day)?)];
            Some(Point { at, value: (*losses.get(day)?)?, rounding, doubt: by_chance.hypot(COMMON_ERROR * estimated) })
        });
        let by_use = (1.0 - BY_SUPPLY) * loss / usual;
        let by_supply = Prior { slope: BY_SUPPLY, deviation: BY_SUPPLY / 2.0 };
        let by_use = Prior { slope: by_use, deviation: TOLERANCE.hypot(by_use) };
        let with_water = points.iter().zip(heat_of_uncounted_water(mains, &homes, &used)).map(|(point, heat)| {
            let Point { at: [warmth, used, peak], value, rounding, doubt } = (*point)?;
            Some(Point { at: [warmth, used, peak, heat], value, rounding, doubt })
        });
        let end = main.reference_end(Kind::Imbalance);
        let noise_min = NOISE_MIN * usual;
        let of_home = usual / homes.len() as f64;
        Some(Self {
            beyond_water: Fit::of(with_water.collect(), 0..end, [by_supply, by_use, BY_PEAK, BY_WATER], noise_min),
            whole: Fit::of(points, 0..end, [by_supply, by_use, BY_PEAK], noise_min),
            recent: end..main.len(),
            rise_min: (RISE_MIN * usual).max(OF_HOME * of_home)
                + OF_LEFT_OUT * (left_out.len() as f64).sqrt() * of_home,
        })
    }

    /// As evidence about one of the homes, whose meter may have missed water too.
    pub fn shift(&self, home: &Window<'_>, days: &[usize]) -> Option<Shift> {
        Shift::of(&self.whole, days).filter(|_| !is_newly_faulty(home))
    }

    /// The same of what the water does not explain.
    pub fn shift_beyond_water(&self, home: &Window<'_>, days: &[usize]) -> Option<Shift> {
        Shift::of(&self.beyond_water, days).filter(|_| !is_newly_faulty(home))
    }

    /// For each day of a rise that lasts until now, by how much. It shows less than the limits of single days do.
    pub fn risen(&self) -> Vec<Option<f64>> {
        let rise = |day: usize| self.whole.residual(day);
        let judged = self.recent.clone().rev().filter(|day| rise(*day).is_some());
        let days = Vec::from_iter(judged.take_while(|day| rise(*day) > Some(self.rise_min / 2.0)));
        let shift = Shift::of(&self.whole, &days).filter(|_| days.len() >= RISE_DAYS);
        let has_risen = shift.is_some_and(|shift| shift.size > self.rise_min && shift.is_clear());
        (0..self.recent.end).map(|day| rise(day).filter(|_| has_risen && days.contains(&day))).collect()
    }
}

fn total(meters: &[&Window<'_>], day: usize, amount: fn(&DaySummary) -> Option<i64>) -> Option<f64> {
    meters.iter().map(|meter| Some(amount(meter.day(day)?)? as f64)).sum()
}

/// For each day, the water that the homes leave uncounted beyond what is usual, as the heat that it would have brought them. They
/// have `used` so much. 0 without volumes.
fn heat_of_uncounted_water(mains: &[&Window<'_>], homes: &[&Window<'_>], used: &[Option<f64>]) -> Vec<f64> {
    let sides = |day| total(mains, day, |it| it.volume).zip(total(homes, day, |it| it.volume).filter(|it| *it > 0.0));
    let sides = Vec::from_iter((0..used.len()).map(sides));
    let usual = median(sides.iter().flatten().map(|(main, homes)| main - homes));
    let heat = |sides: Option<(f64, f64)>, used: Option<f64>| {
        let (main, homes) = sides?;
        Some((main - homes - usual?) * used? / homes)
    };
    sides.iter().zip(used).map(|(sides, used)| heat(*sides, *used).unwrap_or(0.0)).collect()
}

/// Since a day of the window. An older fault is part of the usual loss.
fn is_newly_faulty(meter: &Window<'_>) -> bool {
    meter.meter.open.iter().any(|finding| finding.kind.is_meter_fault() && finding.since >= meter.date(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::finding::Finding;
    use crate::input::{Meter, Period, WINDOW_DAYS};
    use crate::neighbours::Neighbours;

    /// Of twenty homes, whose main meter counts a tenth more than they do, and a further `share` on the newest `days`. One of them has
    /// the `open` findings.
    fn risen_days(share: f64, days: usize, open: &[Finding]) -> usize {
        let meter = |factor: &dyn Fn(usize) -> f64| {
            let energy = |day| Some((factor(day) * (1e8 + 1e7 * (day as f64).sin())) as i64);
            let day =
                |day| Some(DaySummary { energy: energy(day), counted_energy: energy(day), ..DaySummary::default() });
            Vec::from_iter((0..WINDOW_DAYS).map(day))
        };
        let days = [meter(&|day| 20.0 * (1.1 + if day + days >= WINDOW_DAYS { share } else { 0.0 })), meter(&|_| 1.0)];
        let meters = [(&days[0], &[][..]), (&days[1], &[]), (&days[1], open)].map(|(days, open)| Meter {
            days,
            open,
            ..Meter::default()
        });
        let period = Period { last: Default::default(), outdoor: &[] };
        let neighbours = Neighbours::default();
        let [main, home, other] = meters.each_ref().map(|meter| Window::new(&period, meter, &neighbours, false));
        Loss::of(&[&main], &[&[&home; 19][..], &[&other]].concat())
            .expect("sound meters")
            .risen()
            .iter()
            .flatten()
            .count()
    }

    #[test]
    fn a_small_rise_has_to_last_and_to_be_more_than_a_home_may_hide() {
        assert_eq!([(0.06, 4), (0.06, 3), (0.03, 6)].map(|(share, days)| risen_days(share, days, &[])), [4, 0, 0]);
    }

    #[test]
    fn it_has_to_be_greater_beside_a_home_whose_meter_is_stuck() {
        let stuck = [Finding {
            kind: Kind::StuckMeter,
            indication: None,
            since: Default::default(),
            cost: 0,
            value: 0,
            expected: 0,
            water: 0,
            evidence: Vec::new(),
        }];
        assert_eq!([0.06, 0.08].map(|share| risen_days(share, 4, &stuck)), [0, 4]);
    }
}
