//! From judged days to a finding.
//!
//! ```text
//!   none --as many bad days on end as they need--> open --3 good days on end--> none
//! ```
//!
//! A day that is neither good nor bad breaks both runs, so a value near its limit does not flap. A day that cannot be judged is
//! skipped, so missing data neither open nor close a finding.

use super::check::{Check, DayGrade, USUAL_DAYS};
use super::window::Window;
use crate::finding::{Finding, Kind, Point};
use crate::statistics::mean;

const CLOSES_AFTER_DAYS: usize = 3;
/// The cost is the mean of the newest bad days.
const COST_DAYS: usize = 7;

pub(super) fn conclude(kind: Kind, checks: &[Check], window: &Window<'_>) -> Option<Finding> {
    let open = window.open(kind);
    let newest = || checks.iter().enumerate().rev().filter(|(_, check)| check.grade.is_some());
    let run = |grade| newest().take_while(move |(_, check)| check.grade == Some(grade));
    let holds = match open {
        // Good days before the finding do not speak against it, unless its own days have turned out good as well.
        Some(open) => {
            let good_since = run(DayGrade::Good).filter(|(day, _)| window.date(*day) >= open.since).count();
            let is_withdrawn = good_since >= USUAL_DAYS && run(DayGrade::Good).count() > good_since;
            good_since < CLOSES_AFTER_DAYS && !is_withdrawn
        }
        // Noise changes sides, and a fault does not.
        None => {
            let side = |(_, check): &(usize, &Check)| check.value > check.expected;
            let last = run(DayGrade::Bad).next().map(|day| side(&day));
            let needs = run(DayGrade::Bad).take_while(|day| Some(side(day)) == last);
            let needs = Vec::from_iter(needs.map(|(_, check)| check.days_needed));
            (1..=needs.len()).any(|days| needs.iter().take(days).all(|needed| *needed <= days))
        }
    };
    if !holds {
        return None;
    }
    let since_good = newest().take_while(|(_, check)| check.grade != Some(DayGrade::Good));
    let bad: Vec<(usize, &Check)> = since_good.filter(|(_, check)| check.is_bad()).collect();
    let Some(((_, latest), (first, _))) = bad.first().zip(bad.last()) else {
        return open.map(|open| Finding { evidence: evidence(checks, window), ..open.clone() });
    };
    let daily = |amount: fn(&Check) -> f64| mean(bad.iter().take(COST_DAYS).map(|(_, check)| amount(check)));
    Some(Finding {
        kind,
        indication: latest.indication.or(open.and_then(|open| open.indication)),
        since: open.map_or_else(|| window.date(*first), |open| open.since),
        cost: rounded(daily(|check| check.cost)).unwrap_or(0),
        value: rounded(latest.value).unwrap_or(0),
        expected: rounded(latest.expected).unwrap_or(0),
        water: rounded(daily(|check| check.water)).unwrap_or(0),
        evidence: evidence(checks, window),
    })
}

pub(super) fn evidence(checks: &[Check], window: &Window<'_>) -> Vec<Point> {
    let point = |(day, check): (usize, &Check)| Point {
        day: window.date(day),
        value: rounded(check.value),
        expected: rounded(check.expected),
    };
    checks.iter().enumerate().map(point).collect()
}

fn rounded(value: Option<f64>) -> Option<i64> {
    value.map(|value| value.round() as i64)
}
