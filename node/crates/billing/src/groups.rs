//! The sums of a bill's rows, by a place or another label. Each sum counts heat once.

use std::collections::BTreeMap;
use std::sync::Arc;

use api_messages::admin as api;
use metering_model::labels::PLACES;
use rust_decimal::Decimal;
use vee::Status;

use crate::nesting::{Metered, nest};
use crate::place::Place;
use crate::row::Row;
use crate::units::{Counter, Unit};

/// What rows are summed up by besides their labels.
pub const ROW_FIELDS: [&str; 2] = [ACCOUNT, LINE];
const ACCOUNT: &str = "account";
const LINE: &str = "line";

#[derive(Debug, Clone)]
pub struct Groups {
    /// The label or field that rows are grouped by; empty for no groups.
    by: String,
    unit: Unit,
    counter: Counter,
    groups: BTreeMap<Vec<u8>, Sum>,
    sum: Sum,
}

/// The sum of one group. Its amounts are kept by place until it is known which of them a main meter has counted, too.
#[derive(Debug, Clone, Default)]
struct Sum {
    group: api::BillGroup,
    places: BTreeMap<Arc<Place>, (Metered, Decimal)>,
}

impl Groups {
    pub fn new(by: &str, unit: Unit, counter: Counter) -> Self {
        Self { by: by.to_owned(), unit, counter, groups: BTreeMap::new(), sum: Sum::default() }
    }

    /// Counts `row`, and returns it in the unit and with its group.
    pub fn add(&mut self, row: &Row) -> api::BillRow {
        let (place, mut shown) = (Arc::new(row.metered_place()), row.message(self.unit));
        self.sum.add(&place, row, self.unit);
        if !self.by.is_empty() {
            let (key, name) = self.group_of(row);
            shown.group.clone_from(&name);
            let sum = self.groups.entry(key).or_default();
            sum.group.name = name;
            sum.add(&place, row, self.unit);
        }
        shown
    }

    fn group_of(&self, row: &Row) -> (Vec<u8>, String) {
        let name = match (row.labels.get(&self.by), PLACES.iter().position(|place| *place == self.by)) {
            (Some(_), Some(level)) => {
                let place = row.place().top(level + 1);
                return (place.sort_key(), place.path());
            }
            (Some(value), None) => value.as_str(),
            (None, _) if self.by == ACCOUNT => &row.account,
            (None, _) if self.by == LINE => &row.line,
            (None, _) => "",
        };
        (name.into(), name.to_owned())
    }

    /// The groups in order, and the sum of all rows.
    pub fn finish(self) -> (Vec<api::BillGroup>, api::BillGroup) {
        let finished = |sum: Sum| sum.finish(self.unit, self.counter);
        (self.groups.into_values().map(finished).collect(), finished(self.sum))
    }
}

impl Sum {
    fn add(&mut self, place: &Arc<Place>, row: &Row, unit: Unit) {
        let (metered, in_unit) = self.places.entry(Arc::clone(place)).or_default();
        metered.add(row);
        // Of the rounded amounts, so that a spreadsheet gets the same sum.
        *in_unit += unit.amount(row.used.unwrap_or(0));
        self.group.rows += 1;
        self.group.to_check += u64::from(!row.remarks.is_empty());
        self.group.missing += u64::from(row.used.is_none());
        self.group.held += u64::from(row.status == Status::Held);
    }

    fn finish(self, unit: Unit, counter: Counter) -> api::BillGroup {
        let nested = nest(&self.places.iter().map(|(place, (metered, _))| (&**place, *metered)).collect(), counter);
        let counting = || {
            self.places.values().zip(nested.values()).filter(|(_, nested)| nested.counts).map(|(amounts, _)| amounts)
        };
        api::BillGroup {
            unit: unit.name().to_owned(),
            used: counting().fold(0, |sum, (metered, _)| sum.saturating_add(metered.amount)),
            used_in_unit: counting().map(|(_, in_unit)| in_unit).sum::<Decimal>().normalize().to_string(),
            ..self.group
        }
    }
}
