//! Estimates consumption in proportion to a weight that rises with it: the neighbours' consumption, degree days, or time.

use crate::DAY;
use crate::degree_days::DegreeDays;
use crate::history::{History, Point};

/// The meter's own consumption over this long says how much it uses per weight.
const REFERENCE: u64 = 10 * DAY;

/// The better ones first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Method {
    Neighbours,
    DegreeDays,
    Linear,
}

/// What is known besides the meter's own readings. The default knows nothing, and estimates linearly.
#[derive(Debug, Clone, Copy, Default)]
pub struct Estimator<'a> {
    /// Meters that share the weather and the supply, and preferably not the line: those fail together.
    pub neighbours: &'a [&'a History],
    pub weather: Option<&'a DegreeDays>,
}

type Span = (u64, u64);

/// How much `total` rises in both spans, if it is measured without a gap from the first to the last of their ends.
fn rises(total: impl Fn(u64) -> Option<(f64, u32)>, spans: [Span; 2]) -> Option<[f64; 2]> {
    let [(a, b), (c, d)] = spans;
    let [(a, gaps), b, c, d] = [total(a)?, total(b)?, total(c)?, total(d)?];
    [b, c, d].iter().all(|(_, other)| *other == gaps).then_some([b.0 - a, d.0 - c.0])
}

fn median(mut ratios: Vec<f64>) -> Option<f64> {
    ratios.sort_by(f64::total_cmp);
    Some(ratios.get(ratios.len().checked_sub(1)? / 2)?.midpoint(*ratios.get(ratios.len() / 2)?))
}

impl Estimator<'_> {
    /// The consumption in `wanted`, if `amount` was used in `known`.
    pub(crate) fn scale(&self, amount: i64, known: Span, wanted: Span) -> (i64, Method) {
        let spans = [known, wanted];
        let ratio = |[known, wanted]: [f64; 2]| (known > 0.0).then(|| wanted.max(0.0) / known);
        let neighbours = self.neighbours.iter().filter_map(|history| rises(|at| history.measured_at(at), spans));
        let weather = || ratio(rises(|at| self.weather?.at(at), spans)?).map(|ratio| (ratio, Method::DegreeDays));
        let linear = || ((wanted.1 - wanted.0) as f64 / (known.1 - known.0).max(1) as f64, Method::Linear);
        // The median, so that one neighbour who is away does not count.
        let by_neighbours = median(neighbours.filter_map(ratio).collect()).map(|ratio| (ratio, Method::Neighbours));
        let (ratio, method) = by_neighbours.or_else(weather).unwrap_or_else(linear);
        ((amount as f64 * ratio).round() as i64, method)
    }

    /// The consumption in `wanted`, by what the meter used before the point at `place`, or else after it.
    pub(crate) fn carry_on(&self, history: &History, place: usize, wanted: Span) -> Option<(i64, Method)> {
        let (before, after) = history.points.split_at_checked(place + 1)?;
        let (first, last) =
            reference(before.iter().rev()).map(|(near, far)| (far, near)).or_else(|| reference(after.iter()))?;
        Some(self.scale((last.counted - first.counted).max(0), (first.reading.at, last.reading.at), wanted))
    }
}

/// The nearest point, and the first one that is `REFERENCE` away from it or before an unknown step. They are a day apart at least.
fn reference<'a>(mut points: impl Iterator<Item = &'a Point>) -> Option<(&'a Point, &'a Point)> {
    let near = points.next()?;
    let mut far = near;
    for point in points.take_while(|point| point.unknown_steps == near.unknown_steps) {
        far = point;
        if near.reading.at.abs_diff(far.reading.at) >= REFERENCE {
            break;
        }
    }
    (near.reading.at.abs_diff(far.reading.at) >= DAY - DAY / 24).then_some((near, far))
}
