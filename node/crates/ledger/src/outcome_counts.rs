//! Adds up the parts of a summary, by the names of their groups.

use std::collections::BTreeMap;

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell};

use super::count_statement::END_CLASSES;
use super::query::Group;

/// Due slots by outcome, which add up to `due`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SlotCounts {
    /// The name in each group that was asked for, in that order.
    pub names: Vec<String>,
    pub due: u64,
    pub on_time: u64,
    pub late: u64,
    /// The slots whose reading was taken from the meter's own history.
    pub backfilled: u64,
    pub missed: u64,
    /// The slots that are over, but whose record a spool may still have.
    pub waiting: u64,
    /// The slots that are not over yet.
    pub open: u64,
    /// The slots that are closed, and have neither a reading nor a missed row.
    pub unaccounted: u64,
}

#[derive(Debug, Default)]
struct OutcomeCount {
    /// Due slots that were neither read nor missed, by where their end lies.
    rest: [i64; END_CLASSES],
    on_time: i64,
    late: i64,
    backfilled: i64,
    missed: i64,
}

#[derive(Debug)]
pub struct OutcomeCounts {
    by: Vec<Group>,
    limit: usize,
    counts: BTreeMap<Vec<String>, OutcomeCount>,
    /// The number of groups without a node or a reason. Only these count against the limit: later parts may still give slots another node
    /// or reason.
    certain_groups: usize,
}

impl OutcomeCounts {
    pub fn new(by: &[Group], limit: u32) -> Self {
        Self { by: by.to_vec(), limit: limit as usize, counts: BTreeMap::new(), certain_groups: 0 }
    }

    pub const fn is_over_limit(&self) -> bool {
        self.certain_groups > self.limit
    }

    /// Runs statements of [`super::count_statement::CountStatement::query`], until there are too many groups.
    pub async fn add_queries(
        &mut self,
        session: &mut Session,
        queries: Vec<(String, Vec<Value>)>,
    ) -> Result<(), DatabaseError> {
        for (sql, values) in queries {
            if self.is_over_limit() {
                break;
            }
            let rows = session.query(&sql, values).await?;
            rows.iter()
                .try_for_each(|row| self.add_row(row))
                .ok_or_else(|| session.unexpected("table", "slot_ledger"))?;
        }
        Ok(())
    }

    fn add_row(&mut self, row: &Row) -> Option<()> {
        let names = self.by.iter().map(|group| cell(row, &format!("by_{}", group.name))).collect::<Option<_>>()?;
        let count = |name| cell::<i64>(row, name);
        let counts = [
            count("due_sum")?,
            count("on_time_sum")?,
            count("late_sum")?,
            count("backfilled_sum")?,
            count("missed_sum")?,
        ];
        self.add(names, cell(row, "end_class")?, counts);
        Some(())
    }

    pub fn add(&mut self, names: Vec<String>, end_class: usize, counts: [i64; 5]) {
        if counts == [0; 5] {
            return;
        }
        let [due, on_time, late, backfilled, missed] = counts;
        let accounted = on_time + late + backfilled + missed;
        // A slot that was neither read nor missed has no node and no reason.
        let without_outcome = |(group, name): (&Group, &String)| {
            if matches!(group.name, "node" | "reason") { String::new() } else { name.clone() }
        };
        let others =
            self.counts.entry(self.by.iter().zip(&names).map(without_outcome).collect()).or_insert_with(|| {
                self.certain_groups += 1;
                OutcomeCount::default()
            });
        if let Some(rest) = others.rest.get_mut(end_class) {
            *rest += due - accounted;
        }
        if accounted != 0 {
            let sum = self.counts.entry(names).or_default();
            sum.on_time += on_time;
            sum.late += late;
            sum.backfilled += backfilled;
            sum.missed += missed;
        }
    }

    /// Returns the groups that have due slots, in the order of their names and up to the limit. An ungrouped summary always has one.
    pub fn into_groups(self) -> Vec<SlotCounts> {
        let counts = self.counts.into_iter().map(|(names, sum)| sum.counts(names));
        let mut groups = Vec::from_iter(counts.filter(|counts| counts.due > 0).take(self.limit));
        if self.by.is_empty() && groups.is_empty() {
            groups.push(SlotCounts::default());
        }
        groups
    }
}

impl OutcomeCount {
    fn counts(self, names: Vec<String>) -> SlotCounts {
        let Self { rest, on_time, late, backfilled, missed } = self;
        let count = |slots| u64::try_from(slots).unwrap_or(0);
        let [unaccounted, waiting, open] = rest.map(count);
        let [on_time, late, backfilled, missed] = [on_time, late, backfilled, missed].map(count);
        let due = on_time + late + backfilled + missed + waiting + open + unaccounted;
        SlotCounts { names, due, on_time, late, backfilled, missed, waiting, open, unaccounted }
    }
}
