//! Which meters of a block a question selects, and their groups. Meters are numbered from 0 within the block.

use std::collections::HashMap;

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, millis};

use super::ranks::Ranks;
use crate::ledger::query::{Group, SlotFilter, is_by};
use crate::rollup::block::BLOCK;

/// A change of duty can move a meter to another group, so this follows the time.
#[derive(Debug)]
pub struct Selection {
    /// Of each group: its names in those of `by` that [`is_of_meters`].
    pub names: Vec<Vec<String>>,
    groups: Vec<Option<u32>>,
    ranks: Ranks,
    /// The next one is the last.
    changes: Vec<Change>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    at: u64,
    /// `None` is the end of a duty, and comes before the beginning of the next.
    group: Option<u32>,
    meter: usize,
}

fn is_of_meters(group: &Group) -> bool {
    !matches!(group.name, "node" | "reason" | "hour" | "day")
}

impl Selection {
    /// `meters` is a condition for the ids of one block.
    pub async fn read(
        session: &mut Session,
        meters: &str,
        filter: &SlotFilter,
        by: &[Group],
    ) -> Result<Self, DatabaseError> {
        let names = Vec::from_iter(by.iter().filter(|group| is_of_meters(group)).map(|group| group.sql));
        let rows = session.query(&select(meters, filter, by, &names), Vec::from_iter(filter.values())).await?;
        Self::of(rows, names.len(), !filter.names_lines()).ok_or_else(|| session.unexpected("table", "duty"))
    }

    /// A row has the meter, so many names, and perhaps the beginning and the end of a duty.
    fn of(rows: Vec<Row>, levels: usize, has_all_duties: bool) -> Option<Self> {
        let (mut names, mut numbers, mut changes) = (Vec::new(), HashMap::new(), Vec::new());
        for mut row in rows {
            let own: Vec<String> = (1..=levels).map(|column| row.take_opt(column)?.ok()).collect::<Option<_>>()?;
            let group = *numbers.entry(own).or_insert_with_key(|own| {
                names.push(own.clone());
                names.len() as u32 - 1
            });
            let number = |column: usize| row.get_opt::<u64, _>(column)?.ok();
            let meter = (number(0)? % BLOCK) as usize;
            changes.push(Change { at: number(levels + 1).unwrap_or(0), meter, group: Some(group) });
            changes.extend(number(levels + 2).map(|at| Change { at, meter, group: None }));
        }
        changes.sort_unstable_by(|one, other| other.cmp(one));
        let mut groups = vec![None; BLOCK as usize];
        // A meter has no slots before its first duty. It can be in that group from the start, which saves ranking again.
        for change in changes.iter().filter(|_| has_all_duties) {
            *groups.get_mut(change.meter)? = change.group;
        }
        Some(Self { names, ranks: Ranks::of(&groups), groups, changes })
    }

    /// It never goes back in time.
    pub fn ranks_at(&mut self, moment: u64) -> &Ranks {
        let mut is_changed = false;
        while let Some(change) = self.changes.pop_if(|change| change.at <= moment) {
            if let Some(group) = self.groups.get_mut(change.meter) {
                is_changed |= std::mem::replace(group, change.group) != change.group;
            }
        }
        if is_changed {
            self.ranks = Ranks::of(&self.groups);
        }
        &self.ranks
    }
}

/// Leaves out the duties if the meters tell all that is asked, which takes half the time.
fn select(meters: &str, filter: &SlotFilter, by: &[Group], names: &[&str]) -> String {
    let (columns, conditions) = (String::from_iter(names.iter().map(|sql| format!(", {sql}"))), filter.conditions());
    let is_of_duties = is_by(by, &["line", "model", "schedule"]) || filter.names_lines();
    if filter.names_meters() && !is_of_duties {
        let columns = columns.replace("v.meter_id", "m.meter_id");
        return format!("SELECT m.meter_id{columns} FROM meter m WHERE m.meter_id {meters}{conditions}");
    }
    let until = if filter.names_lines() { millis("v.due_until") } else { "NULL".to_owned() };
    format!(
        "SELECT STRAIGHT_JOIN v.meter_id{columns}, {}, {until} FROM {} LEFT JOIN schedule c ON c.schedule_id = v.schedule_id \
         WHERE v.meter_id {meters} AND (v.due_until IS NULL OR v.due_from < v.due_until){conditions}",
        millis("v.due_from"),
        filter.duties("v")
    )
}
