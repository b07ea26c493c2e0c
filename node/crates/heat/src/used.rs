//! Validated consumption, with the part of it that is estimated.

use vee::{Estimator, History, Part, Remark, consumption};

use crate::DAILY;

/// In the register's fixed unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Used {
    pub amount: i64,
    /// The part of `amount` that falls into gaps of more than a day, or after the last good reading.
    pub estimated: i64,
}

impl Used {
    /// The amount is the one that a bill has for the same period. `None` if it can be neither measured nor estimated, or
    /// may be of another register.
    pub fn of(history: &History, period: (u64, u64), in_service: bool, estimator: Estimator<'_>) -> Option<Self> {
        let parts = consumption(history, period, in_service, estimator);
        let remarks = || parts.iter().flat_map(|part| &part.remarks);
        let is_ambiguous = remarks().any(|remark| matches!(remark, Remark::Ambiguous { .. }));
        let amount = total(&parts).filter(|_| !is_ambiguous)?;
        let mut gaps: Vec<(u64, u64)> = remarks().filter_map(gap).collect();
        gaps.dedup();
        let mut estimated = 0_i64;
        for (from, to) in gaps {
            let within = (from.max(period.0), to.min(period.1));
            let used =
                if within == period { Some(amount) } else { total(&consumption(history, within, true, estimator)) };
            estimated = estimated.saturating_add(used.unwrap_or(0));
        }
        Some(Self { amount, estimated: estimated.clamp(0, amount.max(0)) })
    }
}

fn total(parts: &[Part]) -> Option<i64> {
    parts.iter().filter_map(|part| part.used).reduce(i64::saturating_add)
}

fn gap(remark: &Remark) -> Option<(u64, u64)> {
    match *remark {
        Remark::Interpolated { before, after, .. } if after - before > DAILY => Some((before, after)),
        Remark::Unmeasured { before, after, .. } => Some((before, after)),
        Remark::Silent { since, .. } => Some((since, u64::MAX)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use vee::{Limits, Reading};

    use super::*;
    use crate::HOUR;

    /// Of a register that counts one an hour.
    fn second_day(hours: &[u64]) -> Option<Used> {
        let reading = |hour: &u64| Reading { at: hour * HOUR, value: 100 + *hour as i64, ..Reading::default() };
        let limits = Limits { floor_per_hour: 50, max_per_hour: 1_000, coarsest_step: 10, units: &[1] };
        let history = History::validate(hours.iter().map(reading).collect(), limits);
        Used::of(&history, (24 * HOUR, 48 * HOUR), true, Estimator::default())
    }

    #[test]
    fn only_what_falls_into_a_long_gap_or_after_the_last_reading_is_estimated() {
        let estimated = |estimated| Some(Used { amount: 24, estimated });
        assert_eq!(second_day(&[6, 30, 54]), estimated(0));
        assert_eq!(second_day(&[0, 24, 42, 100]), estimated(6));
        assert_eq!(second_day(&[6, 30]), estimated(18));
        assert_eq!(second_day(&[0, 100]), estimated(24));
        assert_eq!(second_day(&[50, 60]), None);
    }
}
