//! The rooms of a building: all too cold, all too warm, or some of either. Single homes that are [`cold`] follow.

use super::check::{Check, DayGrade, USUAL_DAYS};
use super::cold;
use super::conclusion::conclude;
use super::devices::{Building, Room, holder};
use super::past::OwnPast;
use super::window::Window;
use crate::finding::{Finding, Indication, Kind};
use crate::physics::KELVIN;
use crate::statistics::{mean, quantile};

/// So many homes tell of their building, and so many of its spread.
const HOMES_MIN: usize = 3;
const MANY_HOMES: usize = 6;

/// In K. A building is off if it is as far as `always` from its target; or as far as `lately`, and has moved by `moved`.
#[derive(Debug, Clone, Copy)]
struct Limits {
    always: f64,
    lately: f64,
    moved: f64,
}

/// Of the median home, below and above the target; and of the distance between the quartiles.
const COLD: Limits = Limits { always: 2.0, lately: 0.5, moved: 2.0 };
const HOT: Limits = Limits { always: 4.0, lately: 2.5, moved: 1.8 };
const UNEVEN: Limits = Limits { always: 6.0, lately: 3.0, moved: 2.3 };
/// Homes that are away widen the spread too, but make no other one warmer. This is of the warmest quarter.
const UNEVEN_WARM: Limits = Limits { always: 2.0, lately: 1.0, moved: 0.6 };
/// A lack of heat cools that quarter too. Until it is this cold, a cold building has to last longer than a holiday.
const COLD_WARM: Limits = Limits { always: 1.0, lately: -1.0, moved: 2.0 };
/// A day is good from so many K within the limit.
const MARGIN: f64 = 0.5;

impl Limits {
    /// By how many K `off` is beyond them. An open finding lasts while the building is as far off as `lately`.
    fn exceeded(self, off: f64, usual: Option<f64>, is_open: bool) -> f64 {
        let moved = usual.map_or(if is_open { 0.0 } else { f64::MIN }, |usual| off - usual - self.moved);
        (off - self.always).max((off - self.lately).min(moved))
    }
}

/// One day of a building's homes: their quartiles, in K above the target.
#[derive(Debug, Clone, Copy)]
struct Spread {
    low: f64,
    middle: f64,
    high: f64,
    /// m°C
    target: f64,
    homes: usize,
}

/// Each with the number of the meter or sensor that has it.
pub(super) fn findings(buildings: &[Building<'_>]) -> Vec<(usize, Finding)> {
    let judge = |building: &Building<'_>| {
        let mut found = if building.is_named { building.findings() } else { Vec::new() };
        // One visit is enough for all its cold homes, but for one that gets less of its water than the others.
        let has = |kind| found.iter().any(|(_, finding)| finding.kind == kind);
        let (is_cold, is_uneven) = (has(Kind::ColdBuilding), has(Kind::UnevenBuilding));
        let homes = building.homes.iter().filter(|_| !is_uneven).filter_map(cold::finding);
        found.extend(homes.filter(|(_, finding)| !is_cold || finding.indication == Some(Indication::LittleWater)));
        found
    };
    buildings.iter().flat_map(judge).collect()
}

impl Building<'_> {
    fn findings(&self) -> Vec<(usize, Finding)> {
        let devices = self.own.meters.iter().chain(self.homes.iter().flat_map(|home| &home.sensors)).copied();
        let days = devices.clone().next().map_or(0, |(_, device)| device.len());
        let spreads = Vec::from_iter((0..days).map(|day| self.spread(day)));
        let of_kind = |kind: Kind| {
            let (number, holder) = holder(devices.clone(), kind)?;
            Some((number, conclude(kind, &self.checks(kind, holder, &spreads), holder)?))
        };
        Kind::ALL.into_iter().filter(|kind| kind.is_of_building()).filter_map(of_kind).collect()
    }

    fn spread(&self, day: usize) -> Option<Spread> {
        let rooms =
            Vec::from_iter(self.homes.iter().filter(|home| home.is_heated(day)).filter_map(|home| home.room(day)));
        let target = mean(rooms.iter().map(|room| room.target)).filter(|_| rooms.len() >= HOMES_MIN)?;
        let at = |share| quantile(rooms.iter().map(|room| room.above_target()), share);
        Some(Spread { low: at(0.25)?, middle: at(0.5)?, high: at(0.75)?, target, homes: rooms.len() })
    }

    fn energy(&self, day: usize) -> Option<f64> {
        self.own
            .energy(day)
            .or_else(|| self.homes.iter().filter_map(|home| home.energy(day)).reduce(|sum, more| sum + more))
    }

    fn checks(&self, kind: Kind, holder: &Window<'_>, spreads: &[Option<Spread>]) -> Vec<Check> {
        let (past, is_open) = (OwnPast::of(holder, kind), holder.open(kind).is_some());
        let exceeded = |limits: Limits, off: fn(Spread) -> f64, spread: Spread| {
            limits.exceeded(off(spread), past.usual(&Vec::from_iter(spreads.iter().map(|it| it.map(off)))), is_open)
        };
        let causes =
            if kind == Kind::ColdBuilding && spreads.iter().any(Option::is_some) { self.causes() } else { Vec::new() };
        let check = |day: usize, spread @ Spread { low, middle, high, target, homes }: Spread| {
            let room = |kelvin: f64| Room { temperature: target + kelvin * KELVIN, target };
            let heat = |kelvin| room(kelvin).heat_off_target(self.energy(day).unwrap_or(0.0), holder.outdoor(day));
            let of_median = Check::new(None, room(middle).temperature, Some(target), heat(middle));
            // Out of season, and in the sun, the heating is not to blame.
            let is_heating = !holder.is_mild(day) && (kind == Kind::ColdBuilding || self.energy(day) != Some(0.0));
            let (beyond, check) = match kind {
                Kind::ColdBuilding => (exceeded(COLD, |it| -it.middle, spread).min(1.0 - high), of_median),
                Kind::OverheatedBuilding => (exceeded(HOT, |it| it.middle, spread).min(low), of_median),
                _ => {
                    let beyond = exceeded(UNEVEN, |it| it.high - it.low, spread).min(exceeded(
                        UNEVEN_WARM,
                        |it| it.high,
                        spread,
                    ));
                    let sides = Check::new(
                        None,
                        room(low).temperature,
                        Some(room(high).temperature),
                        (heat(low) + heat(high)) / 4.0,
                    );
                    (if homes < MANY_HOMES { f64::MIN } else { beyond.min(-low) }, sides)
                }
            };
            let may_be_away = kind == Kind::ColdBuilding && exceeded(COLD_WARM, |it| -it.high, spread) < 0.0;
            Check {
                grade: Some(DayGrade::of(is_heating && beyond > 0.0, !is_heating || beyond < -MARGIN)),
                indication: causes.get(day).copied().flatten(),
                days_needed: if may_be_away { cold::UNEXPLAINED_DAYS } else { USUAL_DAYS },
                ..check
            }
        };
        spreads.iter().enumerate().map(|(day, spread)| spread.map(|it| check(day, it)).unwrap_or_default()).collect()
    }

    /// For each day, what its main meter says of why it is cold.
    fn causes(&self) -> Vec<Option<Indication>> {
        let Some((_, main)) = self.own.meters.first() else { return Vec::new() };
        let past = OwnPast::of(main, Kind::ColdBuilding);
        let supply = past.supply_by_weather();
        let cause = |(day, volume): (usize, Option<f64>)| {
            let is_cool = supply.residual(day).is_some_and(|residual| residual < -cold::COOL_WATER);
            let is_scarce = volume.is_some_and(|volume| volume < cold::LITTLE_WATER);
            is_scarce.then_some(Indication::LowFlow).or(is_cool.then_some(Indication::CoolSupply))
        };
        past.volume().into_iter().enumerate().map(cause).collect()
    }
}
