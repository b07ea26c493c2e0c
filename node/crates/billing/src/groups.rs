//! The sums of a bill's rows, by a place or another label.

use std::collections::BTreeMap;

use protocol::api::admin as api;
use raft_store::state::registry::PLACES;
use vee::Status;

use crate::charges::number;
use crate::place::Place;
use crate::units::Unit;

/// What rows are summed up by besides their labels.
pub const ROW_FIELDS: [&str; 2] = ["account", "line"];

#[derive(Debug, Clone)]
pub struct Groups {
    /// Empty: no groups.
    by: String,
    unit: Unit,
    groups: BTreeMap<Vec<u8>, api::BillGroup>,
    sum: api::BillGroup,
}

impl Groups {
    pub fn new(by: &str, unit: Unit) -> Self {
        Self { by: by.to_owned(), unit, groups: BTreeMap::new(), sum: api::BillGroup::default() }
    }

    /// Counts `row`, which is shown in the unit already, and tells it its group.
    pub fn add(&mut self, row: &mut api::BillRow) {
        count(&mut self.sum, row);
        if !self.by.is_empty() {
            let (key, name) = self.group_of(row);
            row.group.clone_from(&name);
            count(self.groups.entry(key).or_insert_with(|| api::BillGroup { name, ..Default::default() }), row);
        }
    }

    fn group_of(&self, row: &api::BillRow) -> (Vec<u8>, String) {
        let name = match (row.labels.get(&self.by), PLACES.iter().position(|place| *place == self.by)) {
            (Some(_), Some(level)) => {
                let place = Place::of(&row.labels).top(level + 1);
                return (place.sort_key(), place.path());
            }
            (Some(value), None) => value.as_str(),
            (None, _) if self.by == "account" => &row.account,
            (None, _) if self.by == "line" => &row.line,
            (None, _) => "",
        };
        (name.into(), name.to_owned())
    }

    /// The groups in order, and the sum of all rows.
    pub fn finish(self) -> (Vec<api::BillGroup>, api::BillGroup) {
        let unit = self.unit;
        let shown = |group: api::BillGroup| api::BillGroup {
            unit: unit.name().to_owned(),
            used_in_unit: number(&group.used_in_unit).normalize().to_string(),
            ..group
        };
        (self.groups.into_values().map(shown).collect(), shown(self.sum))
    }
}

fn count(group: &mut api::BillGroup, row: &api::BillRow) {
    group.rows += 1;
    group.used = group.used.saturating_add(row.used.unwrap_or(0));
    // Of the rounded amounts, so that a spreadsheet gets the same sum.
    group.used_in_unit = (number(&group.used_in_unit) + number(&row.used_in_unit)).to_string();
    group.to_check += u64::from(!row.remarks.is_empty());
    group.missing += u64::from(row.used.is_none());
    group.held += u64::from(row.status == Status::Held.name());
}
