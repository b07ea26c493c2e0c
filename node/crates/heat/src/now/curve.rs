//! The values of some meters at earlier moments.
//!
//! A sum would dip wherever readings are missing. So a meter without a value is taken to differ from its own mean as the others do
//! from theirs.

use super::meter::{Pace, Reading};
use super::values::{Value, Values};
use crate::{HOUR, MINUTE};

/// Between two points.
pub const STEP: u64 = 15 * MINUTE;
/// A reading holds until the next one if that comes so soon, whatever the schedule is today.
const BRIDGED: u64 = HOUR + STEP;
/// Of the usual total, at least this share has to be measured.
const MEASURED_MIN: f64 = 0.5;

#[derive(Debug)]
pub struct Curve {
    moments: Vec<Moment>,
    power: Usual,
    flow: Usual,
}

/// `None` where too few meters tell.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Point {
    pub at: u64,
    pub power: Option<f64>,
    pub flow: Option<f64>,
    pub supply: Option<f64>,
    pub return_: Option<f64>,
    pub difference: Option<f64>,
    /// Of the power.
    pub estimated_share: f64,
}

#[derive(Debug, Clone, Copy, Default)]
struct Moment {
    at: u64,
    values: Values,
    /// Of the meters that have a value at this moment.
    power: Usual,
    flow: Usual,
}

/// The sum of some meters' means over the whole curve.
#[derive(Debug, Clone, Copy, Default)]
struct Usual {
    total: f64,
    meters: f64,
}

impl Usual {
    /// Of one meter that stands for `weight` meters.
    fn of(series: impl Iterator<Item = Value>, weight: f64) -> Self {
        let mean = series.fold(Value::default(), |sum, value| sum + value).mean();
        mean.map(|mean| Self { total: mean.abs() * weight, meters: weight }).unwrap_or_default()
    }

    fn add(&mut self, other: Self) {
        self.total += other.total;
        self.meters += other.meters;
    }

    /// Which part of `all` this is. `None` if it is too little to stand for all.
    fn share_of(self, all: Self) -> Option<f64> {
        let share = if all.total > 0.0 { self.total / all.total } else { self.meters / all.meters };
        (share >= MEASURED_MIN).then(|| share.min(1.0))
    }
}

/// The values of a meter at `moment`, from its readings in the order of time.
fn values_at(readings: &[Reading], pace: Pace, moment: u64) -> Option<Values> {
    let (past, later) = readings.split_at(readings.partition_point(|it| it.booked_at() <= moment));
    let (last, earlier) = past.split_last()?;
    let is_bridged = later.first().is_some_and(|next| next.booked_at() - last.booked_at() <= BRIDGED);
    (is_bridged || last.is_present(pace, moment)).then(|| last.values(earlier, pace))
}

impl Curve {
    pub fn new(moments: impl IntoIterator<Item = u64>) -> Self {
        let moments = moments.into_iter().map(|at| Moment { at, ..Moment::default() }).collect();
        Self { moments, power: Usual::default(), flow: Usual::default() }
    }

    /// Adds a meter that stands for `weight` meters.
    pub fn add(&mut self, mut readings: Vec<Reading>, pace: Pace, weight: f64) {
        readings.sort_by_key(Reading::booked_at);
        let values = |moment: &Moment| values_at(&readings, pace, moment.at).unwrap_or_default();
        let series = Vec::from_iter(self.moments.iter().map(values));
        let power = Usual::of(series.iter().map(|values| values.power), weight);
        let flow = Usual::of(series.iter().map(|values| values.flow), weight);
        self.power.add(power);
        self.flow.add(flow);
        for (moment, values) in self.moments.iter_mut().zip(series) {
            moment.values = moment.values + values.times(weight);
            if values.power.is_known() {
                moment.power.add(power);
            }
            if values.flow.is_known() {
                moment.flow.add(flow);
            }
        }
    }

    /// One for each moment, in their order.
    pub fn points(&self) -> impl Iterator<Item = Point> {
        self.moments.iter().map(|moment| self.point(moment))
    }

    fn point(&self, Moment { at, values, power, flow }: &Moment) -> Point {
        let measured = power.share_of(self.power);
        if measured.is_none() && self.power.meters > 0.0 {
            return Point { at: *at, ..Point::default() };
        }
        let scaled = |value: Value, share: Option<f64>| Some(value.total()? / share?);
        Point {
            at: *at,
            power: scaled(values.power, measured),
            flow: scaled(values.flow, flow.share_of(self.flow)),
            supply: values.supply.mean(),
            return_: values.return_.mean(),
            difference: values.difference.mean(),
            estimated_share: measured.map_or(0.0, |share| 1.0 - share),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::now::meter::tests::{HOURLY, reading};

    /// The kW of each hour, from those of each meter; -1 is no reading.
    fn curve(pace: Pace, meters: &[[i64; 6]]) -> Vec<Option<f64>> {
        let mut curve = Curve::new((0..6).map(|hour| hour * HOUR + 30 * MINUTE));
        for kilowatts in meters {
            let read = (0..).zip(kilowatts).filter(|(_, kilowatts)| **kilowatts >= 0);
            curve.add(read.map(|(hour, kilowatts)| reading(hour * HOUR, *kilowatts, 100, 70)).collect(), pace, 1.0);
        }
        curve.points().map(|point| point.power.map(|power| (power / 1e6).round())).collect()
    }

    #[test]
    fn missing_readings_make_no_dip_but_a_real_fall_does() {
        assert_eq!(curve(HOURLY, &[[6; 6], [4, -1, -1, -1, -1, 4]]), [Some(10.0); 6]);
        let fall = curve(HOURLY, &[[6, 6, 6, 0, 0, 6], [2, -1, -1, -1, -1, 2]]);
        assert!(fall.ends_with(&[Some(0.0), Some(0.0), Some(8.0)]), "{fall:?}");
    }

    #[test]
    fn the_curve_has_a_gap_where_most_of_the_power_is_not_measured() {
        let known = curve(HOURLY, &[[4; 6], [6, -1, -1, -1, -1, 6]]);
        assert_eq!(known, [Some(10.0), Some(10.0), None, None, None, Some(10.0)]);
    }

    #[test]
    fn readings_of_a_slower_schedule_hold_until_the_next_one() {
        let held = curve(Pace { interval: MINUTE }, &[[4; 6]]);
        assert!(held.ends_with(&[Some(4.0), Some(4.0), None]), "{held:?}");
    }
}
