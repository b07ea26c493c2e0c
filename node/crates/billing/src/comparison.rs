//! A use beside that of the period before. The weather changes all uses alike, so what stands out is a change that differs from the
//! usual one.

/// An amount in any unit, with the days in which it was used.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Use {
    pub amount: f64,
    pub days: f64,
}

impl Use {
    /// Returns by how much the use per day differs: 0.1 is 10 % more.
    pub fn change_from(self, earlier: Self) -> Option<f64> {
        let expected = earlier.in_days(self.days)?;
        (expected > 0.0).then(|| self.amount / expected - 1.0)
    }

    /// Returns by how much it differs, either way, from `earlier` changed as is `usual`.
    pub fn unexpected(self, earlier: Self, usual: f64) -> Option<f64> {
        Some((self.amount - earlier.in_days(self.days)? * (1.0 + usual)).abs())
    }

    fn in_days(self, days: f64) -> Option<f64> {
        (self.days > 0.0).then(|| self.amount / self.days * days)
    }
}

/// The median, which a few wrong amounts do not move.
pub fn usual_change(mut changes: Vec<f64>) -> Option<f64> {
    let middle = changes.len().checked_sub(1)? / 2;
    Some(*changes.select_nth_unstable_by(middle, f64::total_cmp).1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_home_that_stays_as_it_was_in_a_colder_month_stands_out_more_than_one_that_follows_the_others() {
        let (october, november) = (|amount| Use { amount, days: 31.0 }, |amount| Use { amount, days: 30.0 });
        let homes = [(310.0, 600.0), (3_100.0, 6_000.0), (620.0, 600.0), (310.0, 3_000_000.0), (0.0, 50.0)];
        let homes = homes.map(|(earlier, now)| (november(now), october(earlier)));
        let usual = usual_change(homes.iter().filter_map(|(now, earlier)| now.change_from(*earlier)).collect());
        assert_eq!(usual, Some(1.0));
        let unexpected = homes.map(|(now, earlier)| now.unexpected(earlier, 1.0));
        assert_eq!(unexpected, [0.0, 0.0, 600.0, 2_999_400.0, 50.0].map(Some));
    }
}
