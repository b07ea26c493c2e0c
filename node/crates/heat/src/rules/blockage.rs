//! A blocked valve or strainer, told from one that somebody has turned down.
//!
//! A thermostat that is turned down first shuts, until the room has cooled, and then holds the room there by changing the water.
//! A blocked valve passes the same little water throughout, and the room floats with the weather. No one sign decides: each adds to
//! the logarithm of the odds of a blockage, by a weight that was fitted to generated homes.

use super::devices::Room;
use super::window::Window;
use crate::physics;
use crate::statistics::{deviation, mean, median, range};
use crate::summary::DaySummary;
use crate::throughput::Throughput;

/// Water is scarce below this share of the usual volume.
pub(super) const SCARCE: f64 = 0.65;
/// It has been so for longer than a long weekend. After more days it is no longer told from a home that was left.
const DAYS: std::ops::RangeInclusive<usize> = 4..=7;
/// Few readings miss the pauses of a thermostat, and leave open on which day the water fell. They need so many days.
const SAMPLED_DAYS_MIN: usize = 5;
/// The level of water and heat is taken from so many of the newest days, and the room's earlier warmth from so many.
const LATE_DAYS: usize = 3;
const BEFORE_DAYS: usize = 4;
/// The room has fallen by so many K.
const FALLEN_MIN: f64 = 1.5;
/// Water that is cooled by less than this share of what it was only keeps a pipe warm.
const COOLED_MIN: f64 = 0.55;
/// Taps change the water too, so changes are taken as shares of its level and this share of the earlier volume.
const TAPS: f64 = 0.1;
/// Water that has flowed for less than this share of a day has paused.
const FLOWING: f64 = 0.97;

/// A measure counts by `weight` for each unit within a range.
#[derive(Debug, Clone, Copy)]
struct OddsTerm {
    weight: f64,
    within: (f64, f64),
}

impl OddsTerm {
    fn of(self, measure: f64) -> f64 {
        self.weight * (measure.clamp(self.within.0, self.within.1) - self.within.0)
    }
}

/// The odds without any sign, and on the first of the [`DAYS`], after which many come home.
const START: f64 = -0.9;
const EARLY: f64 = -0.15;
/// For each day without readings of its own, on which a thermostat may have moved unseen.
const UNREAD: f64 = -0.6;
/// The share of its warmth that the water gives off. A trickle leaves at the temperature of the room, and the full flow of a valve
/// that is open now and then does not.
const COOLED: OddsTerm = OddsTerm { weight: 1.0, within: (0.0, 1.0) };
/// What it is taken to be without temperatures.
const USUALLY_COOLED: f64 = 0.8;
/// The share of the usual heat that is left: people who lower a thermostat leave much of it.
const HEAT_LEFT: OddsTerm = OddsTerm { weight: -4.0, within: (0.25, 1.0) };
/// That share over the water's. Radiators that are short of water take more heat from what they get.
const HEAT_PER_WATER: OddsTerm = OddsTerm { weight: 2.4, within: (1.25, 2.0) };
/// The standard deviation of the room's earlier days, K. People who have often changed its warmth do so again.
const RESTLESS: OddsTerm = OddsTerm { weight: -2.0, within: (0.0, 1.2) };
/// The water's change from day to day as a share of what it was before. A valve that is set by hand has always passed the same water, so that tells
/// nothing of it.
const CHANGE_LEFT: OddsTerm = OddsTerm { weight: -2.0, within: (0.0, 1.0) };
/// K by which the room has fallen, and by which it has moved on the newest days.
const FALLEN: OddsTerm = OddsTerm { weight: 0.15, within: (FALLEN_MIN, 5.0) };
const FLOATING: OddsTerm = OddsTerm { weight: 2.4, within: (0.0, 1.2) };
/// Shares of the water's level: by which its lowest day is below it, by which it has risen, and its mean change from day to day.
const DIP: OddsTerm = OddsTerm { weight: -5.5, within: (0.0, 0.5) };
const RISE: OddsTerm = OddsTerm { weight: -4.5, within: (0.0, 0.3) };
const CHANGE: OddsTerm = OddsTerm { weight: -10.0, within: (0.0, 0.2) };
/// These three and a pause are signs of a thermostat. If every day has heated, they may as well be of taps, and count by this share.
const PAUSED: f64 = -1.3;
const NEVER_SHUT: f64 = 0.5;
/// Few readings miss the hours for which a thermostat shuts at first, so it has to show in how the days began. Water that is held
/// back is cooled more from the first day on, and water that stops is not: the least cooling, as a multiple of that before.
const HELD_BACK: OddsTerm = OddsTerm { weight: 6.5, within: (0.95, 1.4) };
/// And a room without any heat cools faster: its greatest fall from one day to the next, K.
const PLUNGE: OddsTerm = OddsTerm { weight: -0.65, within: (1.0, 4.0) };
/// What the two add up to in a home that may be either is taken off.
const ONSET: f64 = -1.0;

/// Of a blockage that lasts until now. `water` and `heat` are multiples of the usual ones.
pub(super) fn first_day(
    meter: &Window<'_>,
    [water, heat]: [&[Option<f64>]; 2],
    rooms: &[Option<Room>],
) -> Option<usize> {
    let first = water.iter().rposition(|water| water.is_some_and(|water| water > SCARCE))? + 1;
    let days = Some(water.len() - first).filter(|days| DAYS.contains(days))?;
    let is_sparse = meter.is_sparse(first..water.len());
    // Without a figure of the newest day, the water may be back. That day alone may lack with few readings: one that is
    // taken just after midnight is not yet there when its day is judged.
    let unknown = water.iter().rev().take_while(|water| water.is_none()).count();
    if unknown > usize::from(is_sparse) || days < SAMPLED_DAYS_MIN && is_sparse {
        return None;
    }
    let rooms = Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target)));
    let (coldest, warmest) = range(since(&rooms, first + days.saturating_sub(LATE_DAYS + 1).max(1)))?;
    let fallen = before(&rooms, first)? - coldest;
    let coolings = meter.series(|number, _| meter.throughput(number)?.cooling());
    let cooled_min = COOLED_MIN * before(&coolings, first)?;
    let heats = |day: Throughput| {
        day.volume > 0.0 && day.energy + meter.energy_step / 2.0 > physics::energy(day.volume, cooled_min)
    };
    let has_shut = !(first..water.len()).filter_map(|day| meter.throughput(day)).all(heats);
    let cooled = meter.series(|number, _| Some((*coolings.get(number)?)? / meter.cooling_max(number)?));
    let onset = signs_of_onset(meter, &coolings, &rooms, first).filter(|_| is_sparse);
    let (water_left, heat_left) = (level(water, first).filter(|left| *left > 0.0)?, level(heat, first));
    let odds = START
        + onset.unwrap_or(0.0)
        + if days == *DAYS.start() { EARLY } else { 0.0 }
        + UNREAD * (first..water.len()).filter(|day| !meter.day(*day).is_some_and(DaySummary::is_whole)).count() as f64
        + COOLED.of(level(&cooled, first).unwrap_or(USUALLY_COOLED))
        + HEAT_LEFT.of(heat_left.unwrap_or(water_left))
        + heat_left.map_or(0.0, |heat| HEAT_PER_WATER.of(heat / water_left))
        + RESTLESS.of(deviation(&earlier(&rooms, first)))
        + change_left(meter, first).map_or(0.0, |share| CHANGE_LEFT.of(share))
        + FALLEN.of(fallen)
        + FLOATING.of(warmest - coldest)
        + signs_of_thermostat(meter, first)? * if has_shut { 1.0 } else { NEVER_SHUT };
    (mean(since(&coolings, first))? > cooled_min && fallen >= FALLEN_MIN && odds > 0.0).then_some(first)
}

/// In the water and the room from day `first` on.
fn signs_of_onset(meter: &Window<'_>, coolings: &[Option<f64>], rooms: &[Option<f64>], first: usize) -> Option<f64> {
    let at_best = |day: Throughput| physics::cooling(day.energy + meter.energy_step / 2.0, day.volume).unwrap_or(0.0);
    let (least, _) = range((first..meter.len()).filter_map(|day| meter.throughput(day)).map(at_best))?;
    let days = rooms.iter().zip(rooms.iter().skip(1)).skip(first.saturating_sub(2));
    let plunge = days.filter_map(|(one, next)| Some((*one)? - (*next)?)).fold(0.0, f64::max);
    Some(ONSET + HELD_BACK.of(least / before(coolings, first)?) + PLUNGE.of(plunge))
}

/// In the water from day `first` on. `None` if it has stopped: that is how a home is shut off.
fn signs_of_thermostat(meter: &Window<'_>, first: usize) -> Option<f64> {
    let volumes = meter.series(|_, day| day.daily_volume());
    let (all, level) = (since(&volumes, first), level(&volumes, first).filter(|level| *level > 0.0)?);
    let whole = without_onset(&all);
    let share = |volume: f64| volume / (level + meter.volume_step);
    let pause = if (first..meter.len()).filter_map(|day| meter.day(day)).any(has_paused) { PAUSED } else { 0.0 };
    Some(
        pause
            + DIP.of(share(level - range(all.iter().copied())?.0))
            + RISE.of(share(whole.last()? - whole.first()?))
            + CHANGE.of(change(whole)? / (level + TAPS * before(&volumes, first)?)),
    )
}

/// How much the water changes from day `first` on, over how much it did before. Each is a share of its level.
fn change_left(meter: &Window<'_>, first: usize) -> Option<f64> {
    let volumes = meter.series(|_, day| day.daily_volume());
    let was = before(&volumes, first)?;
    let now = change(without_onset(&since(&volumes, first)))? / (level(&volumes, first)? + TAPS * was);
    Some(now * was / change(&earlier(&volumes, first))?).filter(|share| !share.is_nan())
}

/// The mean from one day to the next.
fn change(days: &[f64]) -> Option<f64> {
    mean(days.iter().zip(days.iter().skip(1)).map(|(one, next)| (next - one).abs()))
}

/// The first day may be partly of the time before.
fn without_onset(days: &[f64]) -> &[f64] {
    days.get(usize::from(days.len() > 2)..).unwrap_or_default()
}

/// With few readings, that shows as a day on which none was of flowing water.
fn has_paused(day: &DaySummary) -> bool {
    day.is_whole()
        && (day.still_supply.is_some() || f64::from(day.flow_minutes) < FLOWING * f64::from(day.observed_minutes))
}

fn since(series: &[Option<f64>], first: usize) -> Vec<f64> {
    series.iter().skip(first).flatten().copied().collect()
}

/// Of the newest days since `first`.
fn level(series: &[Option<f64>], first: usize) -> Option<f64> {
    median(since(series, first).into_iter().rev().take(LATE_DAYS))
}

/// The days before `first`, without that on which the water began to fall.
fn earlier(series: &[Option<f64>], first: usize) -> Vec<f64> {
    series.iter().take(first.saturating_sub(1)).flatten().copied().collect()
}

/// The level of the newest of them.
fn before(series: &[Option<f64>], first: usize) -> Option<f64> {
    median(earlier(series, first).into_iter().rev().take(BEFORE_DAYS))
}
