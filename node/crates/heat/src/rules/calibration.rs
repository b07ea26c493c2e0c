//! A calibration that runs out.

use jiff::ToSpan as _;

use super::check::Check;
use super::conclusion::evidence;
use super::window::Window;
use crate::finding::{Finding, Kind};
use crate::statistics::mean;

/// Time enough to order a meter and to arrange a visit.
const NOTICE_DAYS: i32 = 90;
/// Shares of the meter's heat that are at stake: before the date, and after it, when a bill can be disputed by about the error
/// that EN 1434 permits.
const DUE_SHARE: f64 = 0.01;
const OVERDUE_SHARE: f64 = 0.05;

pub(super) fn finding(window: &Window<'_>) -> Option<Finding> {
    let due = window.meter.calibration_due?;
    let days_left = Some((due - window.last).get_days()).filter(|days| *days <= NOTICE_DAYS)?;
    let checks = window.checks(|_, day| Some(Check::new(None, day.energy? as f64, None, 0.0)));
    let daily = mean(checks.iter().filter_map(|check| check.value)).unwrap_or(0.0).max(0.0);
    Some(Finding {
        kind: Kind::CalibrationDue,
        indication: None,
        since: due.saturating_sub(NOTICE_DAYS.days()),
        cost: (daily * if days_left < 0 { OVERDUE_SHARE } else { DUE_SHARE }) as i64,
        value: days_left.into(),
        expected: NOTICE_DAYS.into(),
        water: 0,
        evidence: evidence(&checks, window),
    })
}
