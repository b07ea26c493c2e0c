//! The factors that correct heating for the weather: the climate factors that were entered, or else degree days.

use jiff::ToSpan as _;
use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::facts::CLIMATE_FACTOR;
use crate::households::Household;
use crate::units::rounded;

/// The room temperature and the heating limit, m°C. A day below the limit counts its distance from the room temperature.
const ROOM: i64 = 20_000;
const HEATING_LIMIT: i64 = 15_000;
/// The share of a period's days that need a temperature, per cent. The others are taken to be like them.
const KNOWN_MIN_PERCENT: usize = 90;
const DEGREE_DAYS_MIN: i64 = 100;
/// The fewest days that count as a year. A climate factor is for twelve months, from its day on.
pub(super) const YEAR_DAYS_MIN: i32 = 350;
const NEAR_DAYS: i32 = 15;
const FACTOR_DECIMALS: u32 = 3;

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Correction {
    /// The method; empty if none is possible.
    pub by: &'static str,
    pub factor: Option<Decimal>,
    /// The factor of the same days a year earlier.
    pub earlier_factor: Option<Decimal>,
}

fn climate_factor(building: Option<&Household>, period: Days) -> Option<Decimal> {
    let (from, factor) = building?.dated_fact(CLIMATE_FACTOR, period.from.saturating_add(NEAR_DAYS.days()))?;
    let is_of_period = period.count() >= YEAR_DAYS_MIN && from >= Some(period.from.saturating_sub(NEAR_DAYS.days()));
    factor.parse().ok().filter(|_| is_of_period)
}

/// Returns the degree days of `period`, if enough of its days are known. `outdoor` is in the order of time.
fn degree_days(outdoor: &[(Date, i32)], period: Days) -> Option<Decimal> {
    let [begin, end] = [period.from, period.to].map(|bound| outdoor.partition_point(|(day, _)| *day < bound));
    let known = outdoor.get(begin..end).filter(|known| known.len() * 100 >= period.each().len() * KNOWN_MIN_PERCENT)?;
    let cold = known.iter().map(|(_, mean)| i64::from(*mean)).filter(|mean| *mean < HEATING_LIMIT);
    (Decimal::new(cold.map(|mean| ROOM - mean).sum(), 3) * Decimal::from(period.count()))
        .checked_div(known.len().into())
}

/// Returns the factors of `period` and of the year before. Degree days correct both periods to the mean of the two.
pub(super) fn correction(building: Option<&Household>, outdoor: &[(Date, i32)], period: Days) -> Correction {
    let earlier = period.a_year_earlier();
    let entered = Correction {
        by: "climate-factor",
        factor: climate_factor(building, period),
        earlier_factor: climate_factor(building, earlier),
    };
    match degree_days(outdoor, period).zip(degree_days(outdoor, earlier)) {
        _ if entered.factor.and(entered.earlier_factor).is_some() => entered,
        Some((now, then)) if now.min(then) < DEGREE_DAYS_MIN.into() => {
            Correction { by: "none", ..Correction::default() }
        }
        Some((now, then)) => {
            let factor = |own: Decimal| Some(rounded((now + then) / Decimal::TWO / own, FACTOR_DECIMALS).normalize());
            Correction { by: "degree-days", factor: factor(now), earlier_factor: factor(then) }
        }
        None if entered.factor.is_some() => entered,
        None => Correction::default(),
    }
}
