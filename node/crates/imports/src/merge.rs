//! Rows that do not have every column: what the missing ones would say stays as it is.

use std::collections::HashMap;

use api_messages::admin::{LineSpec, MeterSpec};
use plant_state::registry::PLACES;

/// The columns that the rows of an import have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GivenColumns(pub(super) Vec<String>);

impl GivenColumns {
    pub fn has(&self, column: &str) -> bool {
        self.0.iter().any(|given| given == column)
    }

    fn choose<T>(&self, column: &str, row: T, known: T) -> T {
        if self.has(column) { row } else { known }
    }

    /// `labels` stands for all labels that have no column of their own, and `labels.NAME` for one of them.
    fn choose_labels(&self, row: HashMap<String, String>, known: HashMap<String, String>) -> HashMap<String, String> {
        let is_named = |name: &str| self.0.iter().any(|given| given.strip_prefix("labels.") == Some(name));
        let is_given = |name: &str| self.has(if PLACES.contains(&name) { name } else { "labels" }) || is_named(name);
        known.into_iter().filter(|(name, _)| !is_given(name)).chain(row).collect()
    }
}

pub(super) fn merge_line(row: LineSpec, known: LineSpec, given: &GivenColumns) -> LineSpec {
    LineSpec {
        name: row.name,
        endpoint: given.choose("endpoint", row.endpoint, known.endpoint),
        baud: given.choose("baud", row.baud, known.baud),
        parity: given.choose("parity", row.parity, known.parity),
        stop_bits: given.choose("stop_bits", row.stop_bits, known.stop_bits),
        extra_answer_ms: given.choose("extra_answer_ms", row.extra_answer_ms, known.extra_answer_ms),
        repeats: given.choose("repeats", row.repeats, known.repeats),
        requires: given.choose("requires", row.requires, known.requires),
        schedule: given.choose("schedule", row.schedule, known.schedule),
        labels: given.choose_labels(row.labels, known.labels),
    }
}

/// The schedule and the older interval with its offset are one setting: whoever gives one of them replaces all.
pub(super) fn merge_meter(row: MeterSpec, known: MeterSpec, given: &GivenColumns) -> MeterSpec {
    let has_schedule = ["schedule", "interval_s", "offset_s"].iter().any(|column| given.has(column));
    let timing = if has_schedule { &row } else { &known };
    MeterSpec {
        interval_s: timing.interval_s,
        offset_s: timing.offset_s,
        schedule: timing.schedule.clone(),
        name: row.name,
        line: given.choose("line", row.line, known.line),
        dialect: given.choose("dialect", row.dialect, known.dialect),
        address: given.choose("address", row.address, known.address),
        profile: given.choose("profile", row.profile, known.profile),
        disabled: given.choose("disabled", row.disabled, known.disabled),
        identity: given.choose("identity", row.identity, known.identity),
        labels: given.choose_labels(row.labels, known.labels),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(pairs: &[(&str, &str)]) -> HashMap<String, String> {
        pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    fn given(columns: &[&str]) -> GivenColumns {
        GivenColumns(columns.iter().map(|column| (*column).to_owned()).collect())
    }

    fn known() -> MeterSpec {
        MeterSpec {
            name: "m".to_owned(),
            line: "l".to_owned(),
            address: "7".to_owned(),
            interval_s: 600,
            labels: labels(&[("building", "12"), ("household", "401"), ("riser", "east")]),
            ..MeterSpec::default()
        }
    }

    #[test]
    fn columns_that_a_file_does_not_have_stay_as_they_are() {
        let row = MeterSpec { name: "m".to_owned(), labels: labels(&[("building", "13")]), ..MeterSpec::default() };
        let merged = merge_meter(row, known(), &given(&["name", "building"]));
        let expected =
            MeterSpec { labels: labels(&[("building", "13"), ("household", "401"), ("riser", "east")]), ..known() };
        assert_eq!(merged, expected);
    }

    #[test]
    fn an_empty_cell_removes_what_its_column_says() {
        let row = MeterSpec { name: "m".to_owned(), ..MeterSpec::default() };
        let merged = merge_meter(row.clone(), known(), &given(&["name", "household", "labels"]));
        assert_eq!(merged.labels, labels(&[("building", "12")]));
        assert_eq!(merge_meter(row, known(), &given(&["name", "schedule"])).interval_s, 0, "one setting");
    }

    #[test]
    fn a_line_keeps_what_the_file_does_not_name() {
        let known = LineSpec { endpoint: "e".to_owned(), baud: 9600, repeats: Some(0), ..LineSpec::default() };
        let row = LineSpec { name: "l".to_owned(), baud: 300, ..LineSpec::default() };
        let merged = merge_line(row, known, &given(&["name", "baud"]));
        assert_eq!((merged.endpoint.as_str(), merged.baud, merged.repeats), ("e", 300, Some(0)));
    }
}
