//! An allocator stores its units at a yearly due date, and begins again from zero. Both are added to its readings before they are
//! validated, so that no unit is lost between the last reading of one year and the first of the next.

use std::collections::BTreeMap;

use crate::history::{Reading, STEADY, Source};
use crate::serial::is_same_device;
use crate::{DAY, HOUR};

/// The clock of a device may be off by so much.
const CLOCK_ERROR: u64 = 2 * DAY;
/// Some devices send the value of a month's end until their first due date has come. An older value is not that.
const MONTH: u64 = 32 * DAY;

/// What a telegram says of the last due date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DueValue {
    pub value: i64,
    /// When the year began and ended that the value is of, if the telegram has a date.
    pub year: Option<(u64, u64)>,
}

/// What is known of the due dates of one allocator.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DueDates {
    /// By the times of the readings that have them.
    pub sent: BTreeMap<u64, DueValue>,
    /// Those that somebody has stated, in order.
    pub stated: Vec<u64>,
}

/// The register began again from zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Restart {
    at: u64,
    last: Option<i64>,
}

impl DueDates {
    /// The readings that the due dates add to `readings`, which are in the order of time.
    pub fn readings(&self, readings: &[&Reading]) -> Vec<Reading> {
        let (Some(first), Some(last)) = (readings.first(), readings.last()) else { return Vec::new() };
        let mut restarts = self.sent_restarts(readings);
        for at in self.stated.iter().copied().filter(|at| (first.at..=last.at + STEADY).contains(at)) {
            let is_known = restarts.iter().any(|restart| restart.at.abs_diff(at) <= CLOCK_ERROR);
            restarts.extend(stated_restart(readings, at).filter(|_| !is_known));
        }
        restarts.extend(self.before_first(first));
        let reading = |at, value, source| Reading { at, value, source, ..Reading::default() };
        let both = |Restart { at, last }| match last {
            Some(last) => vec![reading(at, last, Source::DueDate), reading(at + 1, 0, Source::Restart)],
            None => vec![reading(at, 0, Source::Restart)],
        };
        restarts.into_iter().flat_map(both).collect()
    }

    /// Even the first reading tells what was counted since the due date, and may tell the year before.
    fn before_first(&self, first: &Reading) -> Vec<Restart> {
        let is_yearly = |due: &DueValue, end: u64| first.value < due.value || due.value == 0 || end + MONTH < first.at;
        match self.sent.get(&first.at) {
            Some(due @ DueValue { value, year: Some((begin, end)) }) if end + 1 < first.at && is_yearly(due, *end) => {
                // A device that stored nothing may not have been there.
                let year = (*value > 0).then_some(Restart { at: *begin, last: None });
                year.into_iter().chain([Restart { at: *end, last: year.map(|_| *value) }]).collect()
            }
            _ => {
                Vec::from_iter(self.stated.iter().rfind(|at| **at < first.at).map(|at| Restart { at: *at, last: None }))
            }
        }
    }

    fn sent_restarts(&self, readings: &[&Reading]) -> Vec<Restart> {
        let (mut restarts, mut stored) = (Vec::new(), None);
        let polled = || readings.iter().filter(|reading| reading.source == Source::Polled);
        for (one, next) in polled().zip(polled().skip(1)).filter(|(one, next)| one.at + 3 < next.at) {
            stored = self.sent.get(&one.at).map(|due| due.value).or(stored);
            let Some(due) = self.sent.get(&next.at).filter(|_| is_same_device(&one.device, &next.device)) else {
                continue;
            };
            let is_old = due.year.is_some_and(|(_, end)| end + CLOCK_ERROR < one.at);
            let is_new = stored.map_or(due.year.is_some(), |stored| stored != due.value) || next.value < one.value;
            if is_old || !is_new {
                continue;
            }
            let at = self.moment(one, *due, next).clamp(one.at + 1, next.at - 2);
            let restarted =
                one.value <= due.value && has_restarted(one, (at, due.value), next) || next.value < due.value;
            let missed = self.missed(one, *due, restarted).filter(|begin| (one.at + CLOCK_ERROR..at).contains(begin));
            if missed.is_some() || restarted && one.value <= due.value {
                restarts.extend(missed.map(|at| Restart { at, last: None }));
                restarts.push(Restart { at, last: Some(due.value) });
            }
        }
        restarts
    }

    /// The due date before that of `due`, which `one` may not have reached. Some devices begin again every month.
    fn missed(&self, one: &Reading, due: DueValue, restarted: bool) -> Option<u64> {
        let (begin, end) = due.year?;
        let since = self.sent.get(&one.at).and_then(|before| end.checked_sub(before.year?.1));
        let is_monthly = restarted && since.is_some_and(|since| (MONTH..11 * MONTH).contains(&since));
        Some(if is_monthly { end - 30 * DAY } else { begin })
    }

    /// Without any date, the device is taken to have counted evenly.
    fn moment(&self, one: &Reading, due: DueValue, next: &Reading) -> u64 {
        let is_near = |at: &u64| (one.at.saturating_sub(CLOCK_ERROR)..=next.at + CLOCK_ERROR).contains(at);
        let dated = due.year.map(|(_, end)| end).into_iter().chain(self.stated.iter().copied()).find(is_near);
        let before = due.value.saturating_sub(one.value).max(0) as f64;
        let share = before / (before + next.value.max(1) as f64);
        dated.unwrap_or_else(|| one.at + ((next.at - one.at) as f64 * share) as u64)
    }
}

/// Whether `next` has counted from zero since `at`, and not on from the `stored` value of a month's end.
fn has_restarted(one: &Reading, (at, stored): (u64, i64), next: &Reading) -> bool {
    let expected = (stored - one.value) as f64 * (next.at - at) as f64 / (at - one.at).max(DAY) as f64;
    let distance = |counted: i64| (counted as f64 - expected).abs();
    next.value < stored || at + MONTH < next.at || distance(next.value) < distance(next.value - stored)
}

/// `None` where the readings show that the register went on.
fn stated_restart(readings: &[&Reading], at: u64) -> Option<Restart> {
    let pairs = readings.iter().zip(readings.iter().skip(1));
    let mut near = pairs.filter(|(one, next)| one.at <= at + CLOCK_ERROR && at <= next.at + CLOCK_ERROR);
    let around = || {
        let (before, after) = readings.split_at(readings.partition_point(|reading| reading.at <= at));
        Some((before.last()?, after.first()))
    };
    let fall = near.find(|(one, next)| next.value < one.value && (2..2 * CLOCK_ERROR).contains(&(next.at - one.at)));
    let (one, next) = fall.map(|(one, next)| (one, Some(next))).or_else(around)?;
    if next.is_some_and(|next| 0 < one.value && one.value <= next.value && next.at - one.at <= CLOCK_ERROR) {
        return None;
    }
    let at = next.map_or(at, |next| at.min(next.at.saturating_sub(2))).max(one.at);
    // People date the stored value by its day.
    let is_last = at - one.at <= if one.source == Source::Polled { HOUR } else { STEADY };
    (is_last || next.is_some()).then_some(Restart { at, last: is_last.then_some(one.value) })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::{Estimator, History, Limits, Part, Status, consumption};

    const YEAR: u64 = 365 * DAY;
    const LIMITS: Limits = Limits { floor_per_hour: 10, max_per_hour: 1_000, coarsest_step: 10, units: &[] };

    fn read(at: u64, value: i64, source: Source) -> Reading {
        Reading { at, value, source, ..Reading::default() }
    }

    fn parts(readings: &[Reading], due: &DueDates, period: (u64, u64)) -> Vec<Part> {
        let mut all = [readings.to_vec(), due.readings(&Vec::from_iter(readings))].concat();
        all.sort_by_key(|reading| (reading.at, reading.source));
        consumption(&History::validate(all, LIMITS), period, true, Estimator::default())
    }

    fn used(readings: &[Reading], due: &DueDates, period: (u64, u64)) -> (i64, Status) {
        let parts = parts(readings, due, period);
        (parts.iter().filter_map(|part| part.used).sum(), parts.iter().map(Part::status).max().expect("a part"))
    }

    /// It counts `daily` units a day in the first year, twice as many in the second, and so on.
    fn heard(days: impl IntoIterator<Item = u64>, daily: i64, has_date: bool) -> (Vec<Reading>, DueDates) {
        let (mut readings, mut due) = (Vec::new(), DueDates::default());
        for day in days {
            let (year, at) = (day / 365, day * DAY + 180_000);
            readings.push(read(at, daily * (year as i64 + 1) * (day % 365) as i64, Source::Polled));
            let span = (has_date && year > 0).then(|| ((year - 1) * YEAR, year * YEAR));
            due.sent.insert(at, DueValue { value: daily * year as i64 * 365, year: span });
        }
        (readings, due)
    }

    #[test]
    fn a_year_is_one_measured_row_from_zero_to_the_stored_value() {
        let (readings, due) = heard((300..340).chain(400..700).chain(800..810), 2, true);
        let parts = parts(&readings, &due, (YEAR, 2 * YEAR));
        let shown = |part: &Part| (part.begin.map(|it| it.value), part.end.map(|it| it.value), part.status());
        assert_eq!(parts.iter().map(shown).collect::<Vec<_>>(), [(Some(0), Some(1_460), Status::Measured)]);
    }

    #[test]
    fn one_telegram_of_the_next_year_tells_the_year_before() {
        for days in [vec![800], vec![100, 800]] {
            let (readings, due) = heard(days, 2, true);
            assert_eq!(used(&readings, &due, (YEAR + 1, 2 * YEAR)).0, 1_460);
        }
    }

    #[test]
    fn yearly_readings_by_hand_count_from_zero_if_the_due_date_is_stated() {
        let due = DueDates { stated: vec![0, YEAR, 2 * YEAR, 3 * YEAR], ..DueDates::default() };
        for (early, second) in [(0, 1_700), (DAY, 1_700), (0, 1_400), (DAY, 1_400)] {
            let readings =
                [read(YEAR - early, 1_500, Source::Imported), read(2 * YEAR - early, second, Source::Imported)];
            let years = [(0, YEAR), (YEAR, 2 * YEAR)].map(|year| used(&readings, &due, year));
            assert_eq!(years, [(1_500, Status::Measured), (second, Status::Measured)]);
        }
    }

    #[test]
    fn without_a_stored_value_the_last_days_of_the_year_are_estimated() {
        let (readings, _) = heard((300..360).chain(370..380), 2, true);
        let due = DueDates { stated: vec![0, YEAR], ..DueDates::default() };
        assert_eq!(used(&readings, &due, (300 * DAY, YEAR)), (130, Status::Estimated));
    }

    #[test]
    fn the_value_of_a_months_end_and_a_wrong_stated_date_are_no_restart() {
        let (readings, mut due) = heard(10..100, 2, true);
        for (at, sent) in &mut due.sent {
            let end = at / (30 * DAY) * 30;
            *sent = DueValue { value: 2 * end as i64, year: Some((0, end * DAY)) };
        }
        due.stated = vec![50 * DAY];
        assert_eq!(used(&readings, &due, (20 * DAY, 95 * DAY)), (150, Status::Measured));
    }

    #[test]
    fn a_month_of_which_nothing_was_heard_is_estimated_if_the_device_begins_again_every_month() {
        let (mut readings, mut due) = (Vec::new(), DueDates::default());
        for day in (400..415).chain(485..500) {
            readings.push(read(day * DAY, 2 * (day % 30) as i64, Source::Polled));
            due.sent.insert(day * DAY, DueValue { value: 60, year: Some((0, day / 30 * 30 * DAY)) });
        }
        assert_eq!(used(&readings, &due, (400 * DAY, 499 * DAY)), (198, Status::Estimated));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(50), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn no_unit_is_lost_however_many_days_around_the_due_date_were_not_heard(
            daily in 1..40_i64,
            last in 200..365_u64,
            next in 365..600_u64,
            has_date: bool,
        ) {
            let (readings, due) = heard((190..=last).chain(next..=610), daily, has_date);
            let (used, status) = used(&readings, &due, (200 * DAY, 600 * DAY));
            prop_assert_eq!((used, status), (daily * 165 + 2 * daily * 235, Status::Measured));
        }
    }
}
