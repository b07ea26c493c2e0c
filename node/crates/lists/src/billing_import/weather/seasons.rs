//! Whether daily means can be outdoor temperatures in °C of a place that is heated. A user who knows better gives the unit.

use billing::Decimal;
use jiff::civil::Date;
use jiff::tz::TimeZone;

/// From January on, in the north: the least and the most that a day has, and the most that half of the days of a month have.
#[rustfmt::skip]
const MONTHS: [(i8, i8, i8); 12] = [
    (-60, 22, 16), (-60, 24, 17), (-50, 28, 20), (-40, 33, 26), (-20, 38, 32), (-5, 42, 38),
    (-5, 42, 38), (-5, 42, 38), (-20, 38, 34), (-40, 33, 28), (-55, 27, 21), (-60, 23, 17),
];
/// From one day to the next, K.
const CHANGE_MAX: i8 = 22;
/// Fewer days say nothing about their month.
const MONTH_DAYS_MIN: usize = 5;
/// How the zones of the south begin that have a winter.
#[rustfmt::skip]
const SOUTH: [&str; 11] = [
    "Australia/", "Antarctica/", "Pacific/Auckland", "America/Argentina/", "America/Santiago", "America/Punta_Arenas", "America/Montevideo",
    "America/Sao_Paulo", "America/La_Paz", "Africa/Johannesburg", "Africa/Maseru",
];

/// Those of the `means` that do not fit their season or the day before. Both are in the order of time.
pub fn odd_days(means: &[(Date, Decimal)], plant: &TimeZone) -> Vec<(Date, Decimal)> {
    let is_south = plant.iana_name().is_some_and(|name| SOUTH.iter().any(|south| name.starts_with(south)));
    let (mut odd, mut before) = (Vec::new(), None::<(Date, Decimal)>);
    for month in means.chunk_by(|(one, _), (next, _)| one.first_of_month() == next.first_of_month()) {
        let number = month.first().map_or(0, |(day, _)| day.month() as usize - 1) + if is_south { 6 } else { 0 };
        let (least, most, usual) = MONTHS.get(number % 12).copied().unwrap_or_default();
        let warm = month.iter().filter(|(_, mean)| *mean > usual.into()).count();
        let most = if month.len() >= MONTH_DAYS_MIN && warm * 2 > month.len() { usual } else { most };
        for &(day, mean) in month {
            let yesterday = before.replace((day, mean)).filter(|(other, _)| day.yesterday().ok() == Some(*other));
            let jumps = yesterday.is_some_and(|(_, other)| (mean - other).abs() > CHANGE_MAX.into());
            if jumps || mean < least.into() || mean > most.into() {
                odd.push((day, mean));
            }
        }
    }
    odd
}
