//! Which of the days that a query is about are counted in `slot_tally`.
//!
//! ```text
//!   from |-----|=========== counted ===========|-----| to
//!     uncounted          `- outdated day        uncounted
//! ```
//!
//! The slots of a counted day are closed. Where a record came for one of them later, the count of its meter is outdated
//! until the day is counted again: such meters, and all uncounted days, are looked at slot by slot.

use std::collections::BTreeSet;

use jiff::ToSpan;
use jiff::civil::Date;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell, day_cell};

use crate::day_counts;
use reading_store::PlantZone;

/// Whole days that follow each other.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DayRange {
    /// The first moment of the days, in Unix ms.
    pub from: u64,
    /// The first moment after the days, in Unix ms.
    pub to: u64,
    /// The first and the last day.
    pub days: (Date, Date),
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct CountedDays {
    pub counted: Vec<DayRange>,
    /// Single counted days on which the day counts of some meters are outdated.
    pub outdated: Vec<DayRange>,
    /// The spans outside the counted days: from and to, in Unix ms.
    pub uncounted: Vec<(u64, u64)>,
}

impl DayRange {
    /// Returns an SQL condition for the rows `t` of `slot_tally` that are of these days and not outdated. `outdated` are all days with
    /// outdated counts.
    pub fn day_counts(&self, outdated: &[Self]) -> String {
        let (first, last) = self.days;
        let days = format!("t.day BETWEEN '{first}' AND '{last}'");
        // Looking for a request for every row costs as much as reading the rows.
        if !outdated.iter().any(|day| self.from <= day.from && day.to <= self.to) {
            return days;
        }
        let request = format!("u.span = {} AND u.day = t.day AND u.meter_id = t.meter_id", day_counts::SPAN);
        format!("{days} AND NOT EXISTS (SELECT 1 FROM rollup_due u WHERE {request})")
    }

    /// Returns an SQL condition for the rows `u` of `rollup_due` whose meter has an outdated count on the first of these days.
    pub fn outdated_meters(&self) -> String {
        format!("u.span = {} AND u.day = '{}'", day_counts::SPAN, self.days.0)
    }
}

impl CountedDays {
    pub fn none(span: (u64, u64)) -> Self {
        Self { uncounted: vec![span], ..Self::default() }
    }

    /// Splits the span between `from` and `to`, in Unix ms, into counted days and the rest. If `zone` is given, days that were counted in a
    /// zone with other days are taken as uncounted.
    pub async fn of(
        session: &mut Session,
        (from, to): (u64, u64),
        zone: Option<&PlantZone>,
    ) -> Result<Self, DatabaseError> {
        let sql = format!(
            "SELECT p.day, p.zone, {} FROM keeper_progress p JOIN ledger_horizon h ON h.id = 1 \
             WHERE p.duty = ?",
            as_ms("h.begins")
        );
        let read =
            |row: &_| Some((day_cell(row, "day")?, cell::<String>(row, "zone")?, cell::<u64>(row, "begins_ms")?));
        let progress =
            session.select(&sql, vec![reading_store::count_marks::COUNTED_DAYS_KEY.into()], read).await?.pop();
        let Some((next_day, counted_zone, begins)) = progress else { return Ok(Self::none((from, to))) };
        let counted_zone = PlantZone::new(&counted_zone);
        if begins >= to || zone.is_some_and(|zone| !zone.has_days_of(&counted_zone)) {
            return Ok(Self::none((from, to)));
        }
        let sql = "SELECT DISTINCT day FROM rollup_due WHERE span = ?";
        let outdated = session.select(sql, vec![day_counts::SPAN.into()], |row| day_cell(row, "day")).await?;
        let outdated = BTreeSet::from_iter(outdated);
        Ok(Self::cut(&counted_zone, (from.max(begins), to), next_day, &outdated).starting_at(from))
    }

    /// Cuts the time between two moments into whole days before `next_day`, which are counted, and the rest.
    fn cut(zone: &PlantZone, (from, to): (u64, u64), next_day: Date, outdated: &BTreeSet<Date>) -> Self {
        let mut all = Self::default();
        let mut done = from;
        let mut day = zone.day_of(UnixMillis(from));
        while day < next_day && zone.bounds(day).0 < to {
            let (begin, end) = zone.bounds(day);
            if begin >= from && end <= to {
                all.add(done, DayRange { from: begin, to: end, days: (day, day) }, outdated.contains(&day));
                done = end;
            }
            day = day.saturating_add(1.day());
        }
        if done < to {
            all.uncounted.push((done, to));
        }
        all
    }

    /// Adds a counted day. Everything before `done` was added already.
    fn add(&mut self, done: u64, day: DayRange, is_outdated: bool) {
        if done < day.from {
            self.uncounted.push((done, day.from));
        }
        if is_outdated {
            self.outdated.push(day.clone());
        }
        match self.counted.last_mut() {
            Some(range) if range.to == day.from => {
                range.to = day.to;
                range.days.1 = day.days.1;
            }
            _ => self.counted.push(day),
        }
    }

    /// Adds the time from an earlier moment on, which is uncounted.
    fn starting_at(mut self, from: u64) -> Self {
        let firsts = [self.counted.first().map(|range| range.from), self.uncounted.first().map(|span| span.0)];
        if let Some(first) = firsts.into_iter().flatten().min().filter(|first| *first > from) {
            match self.uncounted.first_mut() {
                Some(span) if span.0 == first => span.0 = from,
                _ => self.uncounted.insert(0, (from, first)),
            }
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;
    use proptest::prelude::*;

    use super::*;

    const HOUR: u64 = 3_600_000;

    #[test]
    fn whole_days_before_the_next_one_to_count_are_counted_and_the_rest_is_not() {
        let zone = PlantZone::new("Europe/Berlin");
        let day = |number: i8| zone.bounds(date(2026, 10, number)).0;
        let asked = (day(1) + HOUR, day(6) + HOUR);
        let range = |first: i8, last: i8| DayRange {
            from: day(first),
            to: day(last + 1),
            days: (date(2026, 10, first), date(2026, 10, last)),
        };
        let outdated = BTreeSet::from([date(2026, 10, 3), date(2026, 10, 5)]);
        let expected = CountedDays {
            counted: vec![range(2, 4)],
            outdated: vec![range(3, 3)],
            uncounted: vec![(asked.0, day(2)), (day(5), asked.1)],
        };
        assert_eq!(CountedDays::cut(&zone, asked, date(2026, 10, 5), &outdated), expected);
        let none = BTreeSet::new();
        let all = CountedDays::cut(&zone, (day(24), day(27)), date(2026, 11, 1), &none);
        assert_eq!((all.uncounted.len(), &all.counted), (0, &vec![range(24, 26)]));
        assert_eq!((day(27) - day(24)) / HOUR, 73, "clocks are put back on the 25th");
        assert_eq!(all.starting_at(day(20)).uncounted, [(day(20), day(24))]);
        let nothing = CountedDays::cut(&zone, (day(1), u64::MAX), date(2026, 9, 1), &none);
        assert_eq!((nothing.counted.len(), nothing.uncounted), (0, vec![(day(1), u64::MAX)]));
    }

    proptest! {
        #[test]
        fn counted_and_uncounted_time_together_are_all_that_was_asked_and_nothing_twice(
            from in 1_700_000_000_000_u64..1_800_000_000_000,
            earlier in 0_u64..500,
            hours in 0_u64..2_000,
            counted_days in 0_i64..100,
            outdated in proptest::collection::btree_set(0_i64..100, 0..20),
        ) {
            let zone = PlantZone::new("Asia/Shanghai");
            let to = from + hours * HOUR;
            let first = zone.day_of(UnixMillis(from));
            let day = |number: i64| first.saturating_add(number.days());
            let outdated: BTreeSet<_> = outdated.into_iter().map(day).collect();
            let begin = from - earlier * HOUR;
            let days = CountedDays::cut(&zone, (from, to), day(counted_days), &outdated).starting_at(begin);
            let is_counted = |day: &DayRange| days.counted.iter().any(|range| range.from <= day.from && day.to <= range.to);
            prop_assert!(days.outdated.iter().all(|day| is_counted(day) && outdated.contains(&day.days.0)));
            let mut spans: Vec<_> = days.counted.iter().map(|range| (range.from, range.to)).chain(days.uncounted).collect();
            spans.sort_unstable();
            prop_assert!(spans.iter().all(|(begin, end)| begin < end));
            prop_assert!(spans.iter().zip(spans.iter().skip(1)).all(|(one, next)| one.1 == next.0));
            let outer = (spans.first().map(|span| span.0), spans.last().map(|span| span.1));
            prop_assert_eq!(outer, if from < to { (Some(begin), Some(to)) } else { (None, None) });
        }
    }
}
