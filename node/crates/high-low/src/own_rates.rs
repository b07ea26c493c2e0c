//! The daily rate that a meter's other periods predict for a row. Each period predicts a range, which is the wider the more its
//! season differs, and a weighted quantile combines them: like seasons and recent periods count most.

use crate::season::Season;
use crate::series::{BOUNDARY, Series, Step, join};
use crate::{DAY, Span, days};

/// A period has whole weeks where it can.
const PERIOD: u64 = 13 * DAY;
const PERIOD_MIN: u64 = 5 * DAY;
/// A meter's use follows the season to a power between these: homes differ in their share of hot water.
const RESPONSE: (f64, f64) = (0.75, 1.25);
/// A period of so much less demand says nothing about how high a row may be, nor one of so much more about how low.
const UNLIKE: f64 = 3.0;
/// Where nothing tells the season, demand may change by a factor of e in so many days.
const DRIFT_DAYS: f64 = 25.0;
const YEAR_DAYS: f64 = 365.25;
/// The weight of a period falls with the logarithm of the ratio of the seasons, times this.
const LIKENESS: f64 = 2.5;
/// A period counts as a month at most, and the latest one twice as much as those that are long before these days.
const WEIGHT_DAYS: f64 = 31.0;
const RECENT_DAYS: f64 = 60.0;
/// So much of a step may lie within the row or outside the tenancy, as with monthly readings that are a few days late.
const OVERLAP: f64 = 0.15;
/// The share of the weights that a bound needs.
const MAJORITY: f64 = 0.6;

/// kWh a day.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Rates {
    pub low: f64,
    pub high: f64,
}

/// The periods outside `row` between `since` and `until`. `None` without any.
pub(crate) fn own_rates(series: &Series, row: Span, (since, until): Span, season: Option<&Season>) -> Option<Rates> {
    let since = since.max(series.counts_since);
    let is_outside = |step: &&Step| {
        let overlap = step.days() - step.days_within((since, until)) + step.days_within(row);
        overlap <= (step.days() * OVERLAP).max(days((0, BOUNDARY)))
    };
    let periods = join(series.steps.iter().filter(is_outside).copied(), PERIOD, PERIOD_MIN);
    let all: Vec<_> = periods.iter().map(|period| predict(period, row, season, series.resolution)).collect();
    let bound = |of: fn(&Prediction) -> Option<f64>, share| {
        let of_like = |is_like: bool| {
            let those = all.iter().filter(move |one| (one.low.is_some() && one.high.is_some()) == is_like);
            weighted_quantile(those.filter_map(|one| Some((of(one)?, one.weight))), share)
        };
        of_like(true).or_else(|| of_like(false))
    };
    let (low, high) = (bound(|one| one.low, 1.0 - MAJORITY), bound(|one| one.high, MAJORITY));
    let high = high.unwrap_or(f64::INFINITY);
    (!all.is_empty()).then_some(Rates { low: low.unwrap_or(0.0).min(high), high })
}

/// A period of an unlike season gives only one bound, which counts if there is no like period.
struct Prediction {
    low: Option<f64>,
    high: Option<f64>,
    weight: f64,
}

fn predict(period: &Step, row: Span, season: Option<&Season>, resolution: f64) -> Prediction {
    let apart = period.span.0.midpoint(period.span.1).abs_diff(row.0.midpoint(row.1)) as f64 / DAY as f64;
    let ratio = season.and_then(|season| Some(season.level(row)? / season.level(period.span)?));
    let (least, most, unlikeness) = match ratio {
        Some(ratio) => {
            let (one, other) = (ratio.powf(RESPONSE.0), ratio.powf(RESPONSE.1));
            (
                (ratio * UNLIKE >= 1.0).then(|| one.min(other)),
                (ratio <= UNLIKE).then(|| one.max(other)),
                ratio.ln().abs(),
            )
        }
        None => {
            let in_year = apart % YEAR_DAYS;
            let lengths = (days(row) - period.days()).abs() / 2.0;
            // No year is like the one before.
            let drift = in_year.min(YEAR_DAYS - in_year).max(lengths).max(DRIFT_DAYS / 2.0) / DRIFT_DAYS;
            (Some((-drift).exp()), Some(drift.exp()), drift)
        }
    };
    let rate = |kwh: f64| kwh.max(0.0) / period.days();
    let weight = (-LIKENESS * unlikeness).exp() * period.days().min(WEIGHT_DAYS) * (1.0 + (-apart / RECENT_DAYS).exp());
    let (low, high) = (rate(period.kwh - resolution), rate(period.kwh + resolution));
    Prediction { low: least.map(|least| low * least), high: most.map(|most| high * most), weight }
}

fn weighted_quantile(values: impl Iterator<Item = (f64, f64)>, share: f64) -> Option<f64> {
    let mut values: Vec<_> = values.collect();
    values.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut left = values.iter().map(|(_, weight)| weight).sum::<f64>() * share;
    let reached = values.iter().find(|(_, weight)| {
        left -= weight;
        left <= 0.0
    });
    reached.or(values.last()).map(|(value, _)| *value)
}
