//! The mean outdoor temperature of a day, from the readings of a sensor.

use std::ops::Range;

/// A day is divided into so many equal parts. Each needs a reading, or else the night or the afternoon would be missing from the mean.
const PARTS: u64 = 4;

/// The mean of the day that lasts from `day.start` to `day.end`, m°C: that of the means of its quarters, so that a time with more
/// readings counts no more. `readings` are times, Unix ms, and temperatures. `None` if a quarter has none.
pub fn day_mean(day: &Range<u64>, readings: &[(u64, i64)]) -> Option<i32> {
    let part_of = |at: u64| (at - day.start) * PARTS / (day.end - day.start);
    let mean_of = |part: u64| {
        let within = readings.iter().filter(|(at, _)| day.contains(at) && part_of(*at) == part);
        crate::statistics::mean(within.map(|(_, temperature)| *temperature as f64))
    };
    let sum: f64 = (0..PARTS).map(mean_of).sum::<Option<f64>>()?;
    Some((sum / PARTS as f64).round() as i32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::HOUR;

    #[test]
    fn a_day_needs_a_reading_in_each_quarter_and_weighs_them_equally() {
        let day = 24 * HOUR..48 * HOUR;
        let at = |hour: u64, celsius: i64| (hour * HOUR, celsius * 1_000);
        let mut readings = vec![at(23, 40), at(26, -8), at(32, -6), at(38, 2), at(48, 40)];
        assert_eq!(day_mean(&day, &readings), None, "the evening is missing");
        readings.push(at(44, -4));
        assert_eq!(day_mean(&day, &readings), Some(-4_000));
        readings.extend([at(37, 2), at(39, 2), at(40, 2)]);
        assert_eq!(day_mean(&day, &readings), Some(-4_000));
    }
}
