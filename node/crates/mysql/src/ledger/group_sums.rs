//! What the statements about `slot_sum` and `recent_sum` share. Their rows are `t`, and a group stands in for the meter `m`.

use billing::BUILDING;
use raft_store::state::registry::PLACES;

use super::count_statement::{by_name, name_joins};
use super::query::{Group, SlotFilter, is_by};
use crate::selection::MeterCondition;

/// Rows of `slot_group`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GroupLevel {
    Regions,
    /// A building's meters on one line.
    Lines,
}

impl GroupLevel {
    /// The coarsest that answers a question. `None`: it tells the meters of a building apart.
    pub fn of(filter: &SlotFilter, by: &[Group]) -> Option<Self> {
        let is_of_groups =
            |it: &MeterCondition| it.is_about_lines() || PLACES.iter().take(BUILDING).any(|level| it.is_about(level));
        let is_of_regions = !is_by(by, &["station", "community", "building", "line"])
            && filter.only.iter().all(|it| it.is_about("region"));
        let level = if is_of_regions { Self::Regions } else { Self::Lines };
        (!is_by(by, &["meter"]) && filter.only.iter().all(is_of_groups)).then_some(level)
    }
}

/// The rows of one of these tables, in pieces of SQL.
#[derive(Debug)]
pub struct GroupSums {
    /// The tables and the condition. A table `k` has the numbers of each row's `day` and `hour`.
    pub rows: String,
    pub due: &'static str,
    pub end_class: &'static str,
}

impl GroupSums {
    /// As [`by_name`].
    pub fn sql(&self, by: &[Group], limit: u32) -> String {
        let keys = [("node", ", t.node_id"), ("reason", ", t.reason"), ("day", ", k.day"), ("hour", ", k.hour")];
        let keys = String::from_iter(keys.into_iter().filter(|(name, _)| is_by(by, &[name])).map(|(_, sql)| sql));
        // Twice as fast as the sum of integers, which the server makes in decimals, and exact up to 2^53.
        let sum = |sql: &str, name: &str| format!("CAST(SUM({sql} + 0E0) AS SIGNED) AS {name}");
        let outcomes = ["on_time", "late", "backfilled", "missed"].map(|name| sum(name, name)).join(", ");
        let Self { rows, due, end_class } = self;
        let by_id = format!(
            "SELECT STRAIGHT_JOIN t.group_id, {end_class} AS end_class{keys}, {}, {outcomes} FROM {rows} GROUP BY 1, 2{keys}",
            sum(due, "due")
        );
        let others = by.iter().filter(|group| matches!(group.name, "line" | "schedule"));
        let tables = format!(
            "(SELECT s.*, g.line_id, g.schedule_id, g.model FROM ({by_id}) s LEFT JOIN slot_group g ON g.group_id = s.group_id) v \
             LEFT JOIN slot_group m ON m.group_id = v.group_id{}",
            name_joins(others.map(|group| group.sql), "v")
        );
        by_name(&tables, by, limit)
    }
}
