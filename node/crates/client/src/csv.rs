//! Answers as CSV (RFC 4180), made from their JSON.
//!
//! ```text
//!   {"meters": [{..}, {..}]}                  one row for each item of the list
//!   {"zone": .., "slots": [{..}, {..}]}       the same; the fields beside the list are repeated in each row
//!   {..} without a list, or with several      one row; lists are one cell, as JSON
//! ```
//!
//! A column has the name of the JSON field; a field of an inner object is `outer.inner`. Values of a meter have a column for
//! each quantity, with the stored unit: `energy [J]`. Labels are one cell, as in import files. An absent value is empty.

use std::collections::BTreeMap;

use lists::csv_writer::CsvWriter;
use metering_model::meter::{Declaration, PointValue};
use serde_json::{Map, Value};

use super::bom;

/// These columns come first, in this order; the others follow by name.
pub const FIRST_COLUMNS: &[&str] = &[
    "id", "name", "at", "slot", "begin", "meter", "meter_id", "line", "line_id", "kind", "reason", "due", "action",
    "state",
];
/// Lists that describe an answer or one thing in it. Each is one cell, and never gives the rows.
const SIDE_LISTS: [&str; 15] = [
    "all_causes",
    "by",
    "changes",
    "comparisons",
    "facts",
    "header_names",
    "history",
    "holders",
    "presets",
    "ranges",
    "reports_left",
    "silent",
    "stray_advances",
    "sums",
    "visits",
];
/// Objects that are written as one cell, name=value;name=value.
const LABELS: [&str; 7] =
    ["labels", "requires", "parameters", "place", "present_place", "why_parameters", "result_parameters"];

/// Columns with their values.
type Cells = Vec<(String, String)>;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CsvTable {
    pub columns: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

pub fn answer_table(value: &Value) -> CsvTable {
    let Value::Object(fields) = value else { return item_table(value) };
    let lists = fields.iter().filter(|(name, _)| !SIDE_LISTS.contains(&name.as_str()));
    let mut lists = lists.filter_map(|(name, value)| Some((name, value.as_array()?)));
    let only_list = lists.next().filter(|_| lists.next().is_none());
    let Some((name, items)) = only_list.filter(|(_, items)| items.iter().all(Value::is_object)) else {
        return item_table(value);
    };
    let (mut beside, by) = (fields.clone(), fields.get("by"));
    beside.remove(name);
    beside.remove("by");
    let beside = cells(&Value::Object(beside));
    let rows: Vec<_> = items.iter().map(|item| [group_cells(item, by), beside.clone()].concat()).collect();
    table(if rows.is_empty() && !beside.is_empty() { vec![beside] } else { rows })
}

/// A row for each of `items`. Whatever they are, it has the columns of `blank`, and then those that `filled` has beyond them.
pub fn list_table(items: &[Value], blank: &Value, filled: &Value, first: &[&str]) -> CsvTable {
    let columns_of = |item: &Value| table(Vec::from_iter(item.is_object().then(|| ordered_cells(item, first)))).columns;
    let mut columns = columns_of(blank);
    let inner = Vec::from_iter(columns_of(filled).into_iter().filter(|column| !columns.contains(column)));
    columns.extend(inner);
    let found = table(items.iter().map(|item| ordered_cells(item, first)).collect());
    let mut place = 0;
    for column in &found.columns {
        let prefix = format!("{column}.");
        if let Some(fixed) = columns.iter().position(|fixed| fixed == column) {
            place = fixed + 1;
        } else if !columns.iter().any(|fixed| fixed.starts_with(&prefix)) {
            // It is named by the data, as the amount of a currency is, and stays behind its neighbour.
            columns.insert(place, column.clone());
            place += 1;
        }
    }
    found.with_columns(&columns)
}

pub fn item_table(value: &Value) -> CsvTable {
    table(vec![cells(value)])
}

/// The cells of a group. Its names stand in the columns that it is grouped `by`.
fn group_cells(item: &Value, by: Option<&Value>) -> Cells {
    let (Some(Value::Array(by)), Some(Value::Array(names))) = (by, item.get("names")) else { return cells(item) };
    let names = by.iter().zip(names).map(|(by, name)| (cell(by), cell(name)));
    let counts = cells(item).into_iter().filter(|(column, _)| column != "names");
    names.chain(counts).collect()
}

fn cells(value: &Value) -> Cells {
    ordered_cells(value, FIRST_COLUMNS)
}

fn ordered_cells(value: &Value, first: &[&str]) -> Cells {
    let mut cells = Vec::new();
    match value {
        Value::Object(fields) => add_cells(fields, "", &mut cells),
        other => cells.push(("value".to_owned(), cell(other))),
    }
    // The sort is stable: all other columns stay in the order of their names.
    cells.sort_by_key(|(column, _)| first.iter().position(|first| first == column).unwrap_or(first.len()));
    cells
}

fn add_cells(fields: &Map<String, Value>, prefix: &str, cells: &mut Cells) {
    for (name, value) in fields {
        let column = format!("{prefix}{name}");
        match value {
            Value::Object(pairs) if LABELS.contains(&name.as_str()) => cells.push((column, labels_cell(pairs))),
            Value::Object(inner) => add_cells(inner, &format!("{column}."), cells),
            Value::Array(points) if name == "points" && fields.contains_key("values") => {
                let point = |point| serde_json::from_value::<PointValue>(point).ok().map(|point| point.to_string());
                cells.push((column, Vec::from_iter(points.iter().cloned().filter_map(point)).join(";")));
            }
            Value::Array(values) if name == "values" => add_quantities(values, cells),
            Value::Array(items) if items.iter().all(|item| !item.is_object() && !item.is_array()) => {
                // Marks are joined as in the other outputs: low-battery+jump.
                let separator = if name == "doubts" { "+" } else { ";" };
                cells.push((column, items.iter().map(cell).collect::<Vec<_>>().join(separator)));
            }
            other => cells.push((column, cell(other))),
        }
    }
}

/// A cell for every quantity, also those that the meter did not say.
fn add_quantities(values: &[Value], cells: &mut Cells) {
    for Declaration { name, measure, .. } in Declaration::all() {
        let name = *name;
        let unit = measure.fixed;
        let is_it = |value: &&Value| value.get("quantity").and_then(Value::as_str) == Some(name);
        let value = values.iter().find(is_it).and_then(|value| value.get("value"));
        let column = if unit.is_empty() { name.to_owned() } else { format!("{name} [{unit}]") };
        cells.push((column, value.map(cell).unwrap_or_default()));
    }
}

/// `a=b;c=d`
fn labels_cell(labels: &Map<String, Value>) -> String {
    labels.iter().map(|(name, value)| format!("{name}={}", cell(value))).collect::<Vec<_>>().join(";")
}

fn cell(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// The columns are those of all rows together; cells that a row lacks are empty.
fn table(rows: Vec<Cells>) -> CsvTable {
    let mut columns: Vec<String> = Vec::new();
    for (column, _) in rows.iter().flatten() {
        if !columns.contains(column) {
            columns.push(column.clone());
        }
    }
    let rows = rows.into_iter().map(|row| arrange(&columns, row)).collect();
    CsvTable { columns, rows }
}

/// The row's values in the order of `columns`. If it has a column twice, the first counts.
fn arrange(columns: &[String], row: Cells) -> Vec<String> {
    let mut cells: BTreeMap<_, _> = row.into_iter().rev().collect();
    columns.iter().map(|column| cells.remove(column).unwrap_or_default()).collect()
}

impl CsvTable {
    /// The same rows with the columns of an earlier table.
    pub fn with_columns(self, columns: &[String]) -> Self {
        let rows = self.rows.into_iter().map(|row| arrange(columns, self.columns.iter().cloned().zip(row).collect()));
        Self { rows: rows.collect(), columns: columns.to_vec() }
    }

    /// The lines end with CR LF, as RFC 4180 says. `has_header`: the first has the names of the columns.
    pub fn text(&self, has_header: bool) -> String {
        let mut writer = CsvWriter::new(Vec::from(if has_header { bom::text() } else { "" }));
        let columns = Some(&self.columns).filter(|columns| has_header && !columns.is_empty());
        for row in columns.into_iter().chain(&self.rows) {
            writer.row(row).expect("writing to memory cannot fail, and all rows have the same length");
        }
        let bytes = writer.finish().unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin as api;
    use api_messages::filled::Filled;
    use serde_json::json;

    use super::*;
    use crate::json;
    use crate::output::List;

    #[test]
    fn a_side_list_changes_no_shape() {
        let answer = json!({ "preview": [{ "cells": ["a"] }], "ranges": [] });
        assert_eq!(answer_table(&answer).columns, ["cells", "ranges"]);
    }

    fn lines(value: &Value) -> Vec<String> {
        answer_table(value).text(true).split_terminator("\r\n").map(str::to_owned).collect()
    }

    #[test]
    fn a_list_has_a_row_for_each_item_and_cells_are_quoted_where_needed() {
        let list = json!({"units": [{"unit": "a, \"b\"", "node": 1}, {"unit": "c\nd", "node": null, "calls": 2}]});
        assert_eq!(lines(&list), ["node,unit,calls", "1,\"a, \"\"b\"\"\",", ",\"c\nd\",2"]);
    }

    #[test]
    fn fields_beside_a_list_are_repeated_in_each_row_and_stand_alone_if_it_is_empty() {
        let zone = |slots: Value| json!({"zone": "UTC", "slots": slots});
        assert_eq!(lines(&zone(json!([{"begin": 5}, {"begin": 6}]))), ["begin,zone", "5,UTC", "6,UTC"]);
        assert_eq!(lines(&zone(json!([]))), ["zone", "UTC"]);
    }

    #[test]
    fn the_names_of_a_group_stand_in_the_columns_it_is_grouped_by() {
        let group = json!({"names": ["north", "2026-11-23 09:00"], "due": 4});
        let reply = json!({"by": ["region", "hour"], "groups": [group], "total": {"due": 4}});
        assert_eq!(lines(&reply), ["region,hour,due,total.due", "north,2026-11-23 09:00,4,4"]);
    }

    #[test]
    fn readings_have_a_column_for_each_quantity_even_if_there_are_none() {
        let value = |quantity: &str, value| api::Value { quantity: quantity.to_owned(), value, unit: String::new() };
        let values = vec![value("volume", -7), value("energy", i64::MAX)];
        let reading = api::Reading { values, doubts: vec!["jump".into(), "rounded".into()], ..Default::default() };
        let table = list_table(&[json::message(&reading)], &Value::Null, &Value::Null, FIRST_COLUMNS);
        let cell = |name: &str| {
            let at = table.columns.iter().position(|column| column == name).expect("the column");
            table.rows.first().and_then(|row| row.get(at)).cloned().expect("a row")
        };
        assert_eq!(cell("energy [J]"), "9223372036854775807");
        assert_eq!([cell("volume [mL]"), cell("power [mW]"), cell("doubts")], ["-7", "", "jump+rounded"]);
        let empty = list_table(&[], &json::message(&api::Reading::default()), &Value::Null, FIRST_COLUMNS);
        assert_eq!((empty.columns, empty.rows.len()), (table.columns, 0));
    }

    #[test]
    fn the_columns_of_a_list_do_not_depend_on_its_rows() {
        fn columns<T: serde::Serialize + Default + Filled>(items: &[T]) -> Vec<String> {
            List::of("items", items).csv().columns
        }
        let why_parameters = [("node".to_owned(), "2".to_owned())].into();
        let lines = [api::Line::default(), api::Line { why_parameters, ..Filled::filled() }];
        for rows in [&lines[..], &lines[..1], &lines[1..]] {
            assert_eq!(columns(rows), columns::<api::Line>(&[]));
        }
        assert!(List::of("lines", &lines).csv().rows.last().expect("a row").contains(&"node=2".to_owned()));
        let result_parameters = [("name".to_owned(), "x".to_owned())].into();
        assert_eq!(columns(&[api::Act { result_parameters, ..Default::default() }]), columns::<api::Act>(&[]));
        assert_eq!(columns(&[api::Command::filled()]), columns(&[api::Command::default()]));
        assert_eq!(columns(&[api::Statement::filled()]), columns(&[api::Statement::default()]));
    }

    #[test]
    fn a_column_that_the_data_name_stays_behind_its_neighbour() {
        let blank = json!({"a": 0, "amounts": {}, "z": 0});
        let item = json!({"a": 1, "amounts": {"EUR": "2"}, "z": 3});
        assert_eq!(list_table(&[item], &blank, &blank, &[]).columns, ["a", "amounts.EUR", "z"]);
    }

    #[test]
    fn labels_are_one_cell_and_inner_fields_have_their_path() {
        let value = json!({"labels": {"a": "1", "b": "2"}, "report": {"exchanges": 3}, "history": [{"at": 1}, {"at": 2}], "open": []});
        assert_eq!(
            item_table(&value).text(true),
            "history,labels,open,report.exchanges\r\n\"[{\"\"at\"\":1},{\"\"at\"\":2}]\",a=1;b=2,,3\r\n"
        );
    }

    #[test]
    fn later_items_of_a_stream_have_the_columns_of_the_first() {
        let first = item_table(&json!({"a": 1, "b": 2}));
        let next = item_table(&json!({"b": 3, "c": 4})).with_columns(&first.columns);
        assert_eq!(next.text(false), ",3\r\n");
    }
}
