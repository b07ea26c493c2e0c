//! The daily rate that a meter's other periods predict for a row. Each period predicts a range, which is the wider the more its
//! season differs, and the periods vote: those of a like season and the recent ones count most.

use crate::season::Season;
use crate::series::{Series, Step, join};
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
/// The share of the votes that a bound needs.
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
    // The hours around a boundary belong to either side.
    let inside = (row.0 + DAY / 4, row.1.saturating_sub(DAY / 4));
    let is_outside = |step: &&Step| {
        step.span.0 + DAY / 4 >= since
            && step.span.1 <= until.saturating_add(DAY / 4)
            && (step.span.1 <= inside.0 || step.span.0 >= inside.1)
    };
    let periods = join(series.steps.iter().filter(is_outside).copied(), PERIOD, PERIOD_MIN);
    let votes: Vec<Vote> = periods.iter().map(|period| vote(period, row, season, series.resolution)).collect();
    let bound = |of: fn(&Vote) -> Option<f64>, share| {
        weighted_quantile(votes.iter().filter_map(|vote| Some((of(vote)?, vote.weight))), share)
    };
    let (low, high) = (bound(|vote| vote.low, 1.0 - MAJORITY), bound(|vote| vote.high, MAJORITY));
    let high = high.unwrap_or(f64::INFINITY);
    (!votes.is_empty()).then_some(Rates { low: low.unwrap_or(0.0).min(high), high })
}

/// A period abstains on a bound about which it says nothing.
struct Vote {
    low: Option<f64>,
    high: Option<f64>,
    weight: f64,
}

fn vote(period: &Step, row: Span, season: Option<&Season>, resolution: f64) -> Vote {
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
    let weight = (-LIKENESS * unlikeness).exp() * period.days().min(31.0) * (1.0 + (-apart / 60.0).exp());
    let (low, high) = (rate(period.kwh - resolution), rate(period.kwh + resolution));
    Vote { low: least.map(|least| low * least), high: most.map(|most| high * most), weight }
}

fn weighted_quantile(votes: impl Iterator<Item = (f64, f64)>, share: f64) -> Option<f64> {
    let mut votes: Vec<_> = votes.collect();
    votes.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut left = votes.iter().map(|(_, weight)| weight).sum::<f64>() * share;
    let reached = votes.iter().find(|(_, weight)| {
        left -= weight;
        left <= 0.0
    });
    reached.or(votes.last()).map(|(value, _)| *value)
}
