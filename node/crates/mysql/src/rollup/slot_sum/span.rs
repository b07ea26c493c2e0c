//! The times that a row of `slot_sum` stands for.

use billing::Days;
use jiff::ToSpan as _;
use jiff::civil::Date;

/// Stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SumSpan {
    Day = 1,
    /// From the 1st, 8th, 15th or 22nd. The last one ends with its month.
    Week = 2,
    Month = 3,
    /// A day, of groups that tell neither lines nor places within a region apart.
    RegionDay = 4,
}

impl SumSpan {
    /// Those of the groups with a line, the longest first.
    pub const OF_LINES: [Self; 3] = [Self::Month, Self::Week, Self::Day];

    pub fn around(self, day: Date) -> Days {
        let month = day.first_of_month();
        let (next_month, week) = (month.saturating_add(1.month()), (day.day() - 1) / 7);
        let begin_of = |week: i8| month.saturating_add(week.weeks());
        match self {
            Self::Day | Self::RegionDay => Days { from: day, to: day.saturating_add(1.day()) },
            Self::Week if week < 3 => Days { from: begin_of(week), to: begin_of(week + 1) },
            Self::Week => Days { from: begin_of(3), to: next_month },
            Self::Month => Days { from: month, to: next_month },
        }
    }

    /// Cuts `days` into spans, each with its first day: always the first of `spans` that fits.
    pub fn cover(spans: &[Self], days: Days) -> Vec<(Date, Self)> {
        let (mut all, mut next) = (Vec::new(), days.from);
        while let Some(span) =
            spans.iter().find(|span| span.around(next).from == next && span.around(next).to <= days.to)
        {
            all.push((next, *span));
            next = span.around(next).to;
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_few_spans_have_each_day_once(first in 0..800_i32, count in 1..400_i32) {
            let from = jiff::civil::date(2027, 1, 1).saturating_add(first.days());
            let days = Days { from, to: from.saturating_add(count.days()) };
            let (spans, mut covered) = (SumSpan::cover(&SumSpan::OF_LINES, days), Vec::new());
            prop_assert!(spans.len() <= 33);
            for (first, span) in spans {
                prop_assert!(span.around(first).each().all(|day| span.around(day).from == first));
                covered.extend(span.around(first).each());
            }
            prop_assert_eq!(covered, Vec::from_iter(days.each()));
        }
    }
}
