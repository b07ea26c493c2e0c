//! Adds up each meter's missed slots: its hours to days, and these with older days to the last week.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use jiff::civil::Date;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session};

use crate::ledger::clock::COUNT_LIFE_MS;
use crate::ledger::counted_days::CountedDays;
use crate::ledger::miss_list::{MissList, between, read_misses, week_until};
use crate::ledger::unread_slots::UnreadSlots;
use crate::rollup::PlantZone;

#[derive(Debug)]
pub struct ListPlan {
    /// Each comes after its parts.
    sums: Vec<ListSum>,
    obsolete: Vec<MissList>,
}

#[derive(Debug)]
struct ListSum {
    list: MissList,
    parts: Vec<MissList>,
    /// The spans of time that no part has, Unix ms.
    rest: Vec<(u64, u64)>,
}

impl ListPlan {
    /// For a count of the hours of `days` that begins `now`, Unix ms. `stored` are the days and weeks in the table.
    pub fn new(days: &BTreeSet<Date>, zone: &PlantZone, now: u64, mut stored: Vec<MissList>) -> Self {
        let of_day = |day: &Date| ListSum {
            list: MissList::of_day(*day, zone),
            parts: zone.hours(*day).iter().map(|hour| MissList::of_hour(hour.start)).collect(),
            rest: Vec::new(),
        };
        let of_week = |last: Date| {
            let (listed, others): (Vec<_>, Vec<_>) = week_until(last).into_iter().partition(|day| days.contains(day));
            let runs = others.chunk_by(|day, next| day.tomorrow().ok() == Some(*next));
            ListSum {
                list: MissList::of_week_until(last, zone),
                parts: listed.into_iter().map(|day| MissList::of_day(day, zone)).collect(),
                rest: runs
                    .filter_map(|run| Some((zone.bounds(*run.first()?).0, zone.bounds(*run.last()?).1)))
                    .collect(),
            }
        };
        // The count may still be used after midnight.
        let todays = BTreeSet::from([now, now + COUNT_LIFE_MS].map(|at| zone.day_of(UnixMillis(at))));
        let sums = Vec::from_iter(days.iter().map(of_day).chain(todays.into_iter().map(of_week)));
        stored.retain(|list| sums.iter().all(|sum| sum.list != *list));
        Self { sums, obsolete: stored }
    }

    pub async fn add_up(&self, session: &mut Session, meters: &RangeInclusive<u64>) -> Result<(), DatabaseError> {
        let ids = between(meters);
        for ListSum { list, parts, rest } in &self.sums {
            let mut slots =
                UnreadSlots { parts: parts.iter().map(|list| list.part(&ids)).collect(), values: Vec::new() };
            for span in rest {
                let days = CountedDays::of(session, *span, None).await?;
                slots.add_missed(session, &days, &ids)?;
            }
            let named = format!(
                "SELECT s.*, COALESCE(m.name, '') AS name FROM ({}) s LEFT JOIN meter m USING (meter_id)",
                slots.sums("")
            );
            let misses = read_misses(session, &named, slots.values).await?;
            list.store(session, meters, &misses).await?;
        }
        for list in &self.obsolete {
            list.forget(session, meters).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn the_next_week_is_ready_at_midnight_and_the_last_one_goes_after_it() {
        let (zone, day) = (PlantZone::new("Europe/Berlin"), |number| date(2026, 10, number));
        let (midnight, weeks) =
            (zone.bounds(day(26)).0, [25, 26].map(|last| MissList::of_week_until(day(last), &zone)));
        let is_kept = |now| {
            let plan = ListPlan::new(&BTreeSet::from([25, 26].map(day)), &zone, now, weeks.to_vec());
            weeks.map(|week| !plan.obsolete.contains(&week))
        };
        assert_eq!(is_kept(midnight - COUNT_LIFE_MS - 1), [true, false]);
        assert_eq!(is_kept(midnight - COUNT_LIFE_MS), [true, true]);
        assert_eq!(is_kept(midnight), [false, true]);
    }
}
