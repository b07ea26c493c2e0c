//! How much heat each day called for, on any scale: by what other meters used, or by the outdoor temperature.

use crate::premises::Premises;
use crate::series::{KNOWN_SHARE, Series};
use crate::{DAY, Span, quantile};

/// Fewer meters have no majority.
const PEERS_MIN: usize = 3;
/// The part of the mean that every day is given, so that two summer days compare as equals.
const FLOOR: f64 = 0.006;
/// The quantile of the days that stands for that mean.
const COLD_SHARE: f64 = 0.75;
/// Of estimating the meters' sizes from the index, and the index from their sizes.
const ROUNDS: usize = 3;
/// Days that are colder than this need heating, °C.
const HEATING_LIMIT: f64 = 16.0;
/// Degree days of hot water and losses.
const BASE_LOAD: f64 = 1.5;

/// Another meter.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Peer {
    pub series: Series,
    /// `None` while it is vacant.
    pub premises: Option<Premises>,
    /// The spans in which its heating is suspended. They say nothing about the season.
    pub suspensions: Vec<Span>,
}

impl Peer {
    /// Returns its kWh a day in `span`, if they are known and it was heated.
    fn rate(&self, span: Span) -> Option<f64> {
        let is_suspended = self.suspensions.iter().any(|(from, to)| *from < span.1 && span.0 < *to);
        self.series.rate(span).filter(|_| !is_suspended)
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Season {
    begin: u64,
    /// For the begin of each day: the sum of the known days before it, and their number.
    totals: Vec<(f64, f64)>,
    /// The same days in kWh/m2 of the median home.
    per_area: Vec<(f64, f64)>,
    /// The same days in kWh of the building that used least, and of the one that used most.
    buildings: [Vec<(f64, f64)>; 2],
}

fn totals(days: impl Iterator<Item = Option<f64>>) -> Vec<(f64, f64)> {
    let running = days.scan((0.0, 0.0), |total, day| {
        *total = day.map_or(*total, |day| (total.0 + day, total.1 + 1.0));
        Some(*total)
    });
    std::iter::once((0.0, 0.0)).chain(running).collect()
}

/// The mean of the middle half.
fn typical(mut values: Vec<f64>) -> Option<f64> {
    values.sort_by(f64::total_cmp);
    let dropped = (values.len() + 1) / 4;
    let middle = values.get(dropped..values.len() - dropped).filter(|_| values.len() >= PEERS_MIN)?;
    Some(middle.iter().sum::<f64>() / middle.len() as f64)
}

impl Season {
    /// For the days of `span`.
    pub fn of_peers(peers: &[&Peer], (begin, end): Span) -> Self {
        let days = || (begin..end).step_by(DAY as usize).map(|day| (day, day + DAY));
        let rates: Vec<Vec<Option<f64>>> =
            peers.iter().map(|peer| days().map(|day| peer.rate(day)).collect()).collect();
        let by_day = |sizes: &[Option<f64>]| -> Vec<Option<f64>> {
            let day = |day: usize| {
                let relative = rates.iter().zip(sizes).filter_map(|(rates, size)| Some((*rates.get(day)?)? / (*size)?));
                typical(relative.collect())
            };
            (0..days().count()).map(day).collect()
        };
        // A meter's size is its use against the index on the days that it has, so meters may come and go.
        let mut index = vec![Some(1.0); days().count()];
        for _ in 0..ROUNDS {
            let size = |rates: &Vec<Option<f64>>| {
                let both = rates.iter().zip(&index).filter_map(|(rate, index)| rate.zip(*index));
                let (own, all) = both.fold((0.0, 0.0), |sums, (rate, index)| (sums.0 + rate, sums.1 + index));
                (own > 0.0 && all > 0.0).then(|| own / all)
            };
            index = by_day(&rates.iter().map(size).collect::<Vec<_>>());
        }
        let floor = FLOOR * quantile(index.iter().flatten().copied(), COLD_SHARE).unwrap_or(0.0);
        let index = index.into_iter().map(|day| day.map(|day| day.max(0.0) + floor).filter(|day| *day > 0.0));
        let areas: Vec<_> = peers.iter().map(|peer| peer.premises?.home_area()).collect();
        let is_building = |peer: &Peer| matches!(peer.premises, Some(Premises::Building(_)));
        let buildings = [f64::min, f64::max].map(|extreme| {
            totals((0..days().count()).map(|day| {
                let of_buildings = rates.iter().zip(peers).filter(|(_, peer)| is_building(peer));
                let known: Vec<f64> = of_buildings.filter_map(|(rates, _)| *rates.get(day)?).collect();
                known.iter().copied().reduce(extreme).filter(|_| known.len() >= PEERS_MIN)
            }))
        });
        Self { begin, totals: totals(index), per_area: totals(by_day(&areas).into_iter()), buildings }
    }

    /// Each day with its begin and its mean outdoor temperature in °C, in the order of time.
    pub fn of_weather(means: &[(u64, f64)]) -> Self {
        let (begin, mut days) = (means.first().map_or(0, |(begin, _)| *begin), Vec::new());
        for (at, mean) in means {
            days.resize(((at - begin + DAY / 2) / DAY) as usize, None);
            days.push(Some((HEATING_LIMIT - mean).max(0.0) + BASE_LOAD));
        }
        Self { begin, totals: totals(days.into_iter()), ..Self::default() }
    }

    /// The mean of the days of `span`, if most of them are known.
    pub(crate) fn level(&self, span: Span) -> Option<f64> {
        self.mean(&self.totals, span)
    }

    /// kWh a day and m2.
    pub(crate) fn per_area(&self, span: Span) -> Option<f64> {
        self.mean(&self.per_area, span)
    }

    /// kWh a day: the least and the most.
    pub(crate) fn of_buildings(&self, span: Span) -> Option<[f64; 2]> {
        let [least, most] = &self.buildings;
        Some([self.mean(least, span)?, self.mean(most, span)?])
    }

    fn mean(&self, totals: &[(f64, f64)], span: Span) -> Option<f64> {
        let day = |at: u64| ((at + DAY / 2).saturating_sub(self.begin) / DAY) as usize;
        let last = totals.len().checked_sub(1)?;
        let (first, end) = (totals.get(day(span.0).min(last))?, totals.get(day(span.1).min(last))?);
        let known = end.1 - first.1;
        (known > KNOWN_SHARE * crate::days(span)).then(|| (end.0 - first.0) / known)
    }
}
