//! A stuck meter: the energy register stands still for a day on which it should have moved. In a home that is turned off, the
//! pipes cool down. Few readings do not show that for sure, so [others](super::standstill) are asked too.

use super::check::{Check, DayGrade, URGENT_COST, USUAL_DAYS};
use super::cross_checks::CrossChecks;
use super::shift::level_before;
use super::standstill;
use super::window::{Load, Window};
use crate::finding::{Indication, Kind};
use crate::physics::{self, KELVIN, KWH, ROOM};
use crate::statistics::{median, quantile};
use crate::summary::DaySummary;

/// Less than this may go uncounted: steps of the display on all days together, and J a day.
const STEPS_MIN: f64 = 5.0;
const ENERGY_MIN: f64 = 2.0 * KWH;
/// Meters need not count at a smaller temperature difference, mK. Such water is a case of poor cooling.
const DIFFERENCE_MIN: f64 = 3.0 * KELVIN;
/// Pipes that keep this share of their usual warmth above the room have water flowing through them. Neighbours tell how warm the
/// water is today.
const WARM_AMONG_NEIGHBOURS: f64 = 0.85;
const WARM_ALONE: f64 = 0.6;
/// Without temperatures of the pipes, a room that has fallen by so many K shows that its home is off.
const ROOM_FALLEN: f64 = 1.5;
/// A meter that rests on more than this share of its days is not expected to count.
const RESTING_SHARE: f64 = 0.15;
/// So many heated days make a habit. They are few, because meters stick when the season begins and dirt comes loose.
const HEATED_DAYS_MIN: usize = 3;
/// A meter that has counted on so many mild days also serves hot water.
const MILD_DAYS_MIN: usize = 5;

pub(super) fn checks(window: &Window<'_>, cross_checks: CrossChecks<'_>) -> Vec<Check> {
    if !window.is_suspect(Kind::StuckMeter, |_, day| day.counted_energy == Some(0)) {
        return Vec::new();
    }
    let is_warm = warm_pipes(window);
    // The days on which a home was turned off make no habit. Those of a school at weekends do.
    let was_off = |number| window.meter.is_of_home() && is_warm.get(number) == Some(&Some(false));
    let counted = window.series(|number, day| counted(day).filter(|energy| *energy > 0.0 || !was_off(number)));
    let habit = Habit::of(window, &counted);
    let heated = standstill::heated_days(window, cross_checks, |number| habit.expected(window, number));
    window.checks(|number, day| {
        let is_heated = heated.as_ref().is_some_and(|days| days.contains(&number));
        let counted = day.counted_energy? as f64;
        // Water that flows tells more than any habit.
        let by_water = day.implied_energy.filter(|_| day.counted_volume > Some(0)).map(|implied| implied as f64);
        let is_cooled = day.difference().is_none_or(|difference| difference >= DIFFERENCE_MIN);
        let water = day.counted_volume.filter(|volume| *volume > 0);
        let most =
            water.zip(window.cooling_max(number)).map_or(f64::MAX, |(it, most)| physics::energy(it as f64, most));
        let expected = by_water.or_else(|| Some(habit.expected(window, number)?.min(most))).filter(|_| is_cooled);
        let is_bad = (is_heated || self::counted(day) == Some(0.0))
            && expected.is_some_and(|expected| expected >= ENERGY_MIN.max(window.energy_step));
        let (has_water, is_warm) = (day.counted_volume > Some(0), *is_warm.get(number)?);
        let is_off = is_warm.map_or_else(|| has_room_cooled(window, cross_checks, number), |is_warm| !is_warm);
        // A large consumer that is off is worth a call, too.
        let is_bad = is_bad && (has_water || is_heated || !is_off || expected >= Some(URGENT_COST));
        let indication = match day.counted_volume {
            Some(0) => (is_heated || is_warm == Some(true)).then_some(Indication::FlowSensor),
            _ => by_water.map(|_| Indication::Calculator),
        };
        let grade = (is_bad || counted > 0.0).then_some(DayGrade::of(is_bad, true));
        // While the meter counts, its water only repeats its energy.
        let shown = if is_bad { expected } else { habit.expected(window, number).or(expected) };
        let cost = expected.unwrap_or(0.0);
        let days_needed = USUAL_DAYS.max((STEPS_MIN * window.energy_step / cost).ceil() as usize);
        let check = Check { indication, days_needed, ..Check::new(grade, counted, shown, cost) };
        Some(if days_needed == USUAL_DAYS { check.urgent_if_costly() } else { check })
    })
}

/// For each day without counted water, whether its supply was as warm as when water flows.
fn warm_pipes(window: &Window<'_>) -> Vec<Option<bool>> {
    let around = |number| window.supply_around(number).map_or(1.0, |supply| (supply - ROOM).max(KELVIN));
    let usual = median(
        window.series(|number, day| Some((f64::from(day.supply?) - ROOM) / around(number))).into_iter().flatten(),
    );
    let share = if window.neighbours.share_supply { WARM_AMONG_NEIGHBOURS } else { WARM_ALONE };
    window.series(|number, day| {
        let warmth = f64::from(day.still_supply?) - ROOM;
        if warmth < DIFFERENCE_MIN { Some(false) } else { Some(warmth >= share * usual? * around(number)) }
    })
}

/// Since the meter last counted before `day`.
fn has_room_cooled(window: &Window<'_>, cross_checks: CrossChecks<'_>, day: usize) -> bool {
    let room = |day| cross_checks.room(day);
    let last = (0..day).rfind(|day| window.day(*day).is_some_and(|day| day.counted_energy > Some(0)));
    let fallen = last.and_then(|last| Some(level_before(&[last], room)? - (last..=day).rev().find_map(room)?));
    fallen > Some(ROOM_FALLEN)
}

/// Of most of a day with the valve open.
fn counted(day: &DaySummary) -> Option<f64> {
    day.counted_energy.filter(|_| day.is_whole() && !day.is_mostly_closed()).map(|energy| energy as f64)
}

/// What the meter used up to the last day on which it counted.
struct Habit {
    by: Load,
    per_load: Option<f64>,
    /// What it uses in any weather.
    base: Option<f64>,
}

impl Habit {
    fn of(window: &Window<'_>, counted: &[Option<f64>]) -> Self {
        let moved = counted.iter().rposition(|energy| *energy > Some(0.0)).map_or(0, |last| last + 1);
        let before = || counted.iter().take(moved).enumerate().filter_map(|(day, energy)| Some((day, (*energy)?)));
        let by = window.best_load();
        let per_load = before().filter_map(|(day, energy)| Some(energy / window.load(by, day)?));
        let mild = before().filter(|(day, _)| window.is_mild(*day) || window.outdoor(*day).is_none());
        Self {
            by,
            per_load: steady(&per_load.collect::<Vec<_>>(), HEATED_DAYS_MIN),
            base: steady(&mild.map(|(_, energy)| energy).collect::<Vec<_>>(), MILD_DAYS_MIN),
        }
    }

    fn expected(&self, window: &Window<'_>, day: usize) -> Option<f64> {
        let by_load = self.per_load.zip(window.load(self.by, day)).map(|(per_load, load)| per_load * load);
        by_load.or(self.base.filter(|_| self.by == Load::Weather))
    }
}

/// The median, if there are enough values and nearly all are above zero.
fn steady(values: &[f64], count_min: usize) -> Option<f64> {
    let is_steady = values.len() >= count_min && quantile(values.iter().copied(), RESTING_SHARE)? > 0.0;
    median(values.iter().copied()).filter(|_| is_steady)
}
