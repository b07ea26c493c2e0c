//! Exports that are read back, and what an import says.

use api_messages::admin::{FieldChange, RowChange};
use client::output::Format;
use serde_json::Value;

use super::show::{addition_faults_text, import_text, plan_json, plan_text};
use super::*;

#[test]
fn the_faults_of_an_import_are_shown_as_a_table_and_it_has_failed() {
    let errors =
        vec![RowError { row: 2, column: "baud".to_owned(), message: "7 bit/s".to_owned(), ..RowError::default() }];
    let reply = ImportReply { errors, ..ImportReply::default() };
    assert_eq!(import_text(&reply), " ROW  COLUMN  FAULT\n   2  baud    7 bit/s");
    let failure = show_import(&reply, Out::new(Format::Json)).expect_err("a fault");
    assert_eq!((failure.exit_code(), failure.to_string().as_str()), (1, "nothing was imported: 1 fault"));
    assert_eq!(addition_faults_text(&reply), " COLUMN  FAULT\n baud    7 bit/s");
}

#[test]
fn what_an_export_writes_is_read_back_unchanged() {
    let labels = |pairs: &[(&str, &str)]| pairs.iter().map(|(a, b)| ((*a).to_owned(), (*b).to_owned())).collect();
    let meter = MeterSpec {
        name: "m, \"1\"".to_owned(),
        line: "l".to_owned(),
        dialect: "mbus".to_owned(),
        address: "7".to_owned(),
        profile: "p".to_owned(),
        interval_s: 60,
        offset_s: 5,
        disabled: true,
        schedule: "daily 00:00".to_owned(),
        labels: labels(&[
            ("region", "N"),
            ("building", "3号楼"),
            ("household", "0401"),
            ("riser", "east"),
            ("side", "甲；b=c"),
            ("-a", "１"),
            ("station", "=1+1"),
            ("community", "#N/A"),
            ("unit", "'2"),
        ]),
        identity: "12".to_owned(),
    };
    let line = LineSpec {
        name: "l".to_owned(),
        endpoint: "tcp://gw:1".to_owned(),
        baud: 9600,
        parity: "none".to_owned(),
        stop_bits: 2,
        extra_answer_ms: 100,
        repeats: Some(0),
        requires: labels(&[("site", "north")]),
        schedule: "every 1h".to_owned(),
        labels: labels(&[("station", "S1"), ("owner", "us")]),
    };
    let dir = tempfile::tempdir().expect("a scratch directory");
    for ending in ["csv", "xlsx"] {
        let file = |noun: &str| dir.path().join(format!("{noun}.{ending}"));
        let args = |file| ExportArgs { file, selector: String::new(), force: false };
        export(&args(file("meters")), std::slice::from_ref(&meter)).expect("written");
        export(&args(file("lines")), std::slice::from_ref(&line)).expect("written");
        let meters = read_list::<MeterSpec>(&file("meters"), &FileArgs::default()).expect("sound");
        assert_eq!((meters.columns.len(), meters.rows.len()), (MeterSpec::COLUMNS.len(), 1));
        assert_eq!(meters.rows.first().map(|row| &row.item), Some(&meter));
        let lines = read_list::<LineSpec>(&file("lines"), &FileArgs::default()).expect("sound");
        assert_eq!(lines.rows.first().map(|row| &row.item), Some(&line));
    }
}

#[test]
fn a_change_for_many_is_a_row_for_each_with_only_the_changed_columns() {
    let words = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>();
    let list = changed_rows::<MeterSpec>(&words(&["a", "b"]), &words(&["building=12", "household="])).expect("sound");
    assert_eq!(list.columns, ["name", "building", "household"]);
    let rows: Vec<_> = list.rows.iter().map(|row| (row.item.name.as_str(), row.item.labels.len())).collect();
    assert_eq!(rows, [("a", 1), ("b", 1)]);
    for bad in [&[][..], &["building"], &["speed=1"], &["name=x"], &["interval_s=soon"]] {
        let failure = changed_rows::<MeterSpec>(&words(&["a"]), &words(bad)).expect_err("no change");
        assert_eq!(failure.exit_code(), 2, "{bad:?}: {failure}");
    }
}

#[test]
fn a_plan_shows_what_changes_column_by_column_and_how_to_do_exactly_that() {
    let field = |column: &str, before: &str, after: &str| FieldChange {
        column: column.to_owned(),
        before: before.to_owned(),
        after: after.to_owned(),
    };
    let changes = vec![
        RowChange {
            row: 2,
            name: "m1".to_owned(),
            created: true,
            sheet: "A".to_owned(),
            fields: vec![field("line", "", "l")],
        },
        RowChange {
            row: 5,
            name: "m2".to_owned(),
            created: false,
            sheet: String::new(),
            fields: vec![field("building", "12", "13"), field("unit", "2", "")],
        },
    ];
    let reply =
        ImportReply { created: 1, updated: 1, unchanged: 9, changes, plan: "5f3a".to_owned(), ..Default::default() };
    let expected = " ROW  METER  COLUMN    NOW  THEN\n   5  m2     building  12   13\n             unit      2\n\n \
                    ROW  NEW METER  LINE\n A!2  m1         l\n\n\
                    1 would be created, 1 changed, 9 stay as they are\nTo do exactly this: hearth meter import m.csv --plan 5f3a";
    assert_eq!(plan_text::<MeterSpec>(&reply, "hearth meter import m.csv"), expected);
    assert_eq!(plan_json(&reply).get("changes").and_then(Value::as_array).map(Vec::len), Some(3));
}

#[test]
fn a_list_of_meters_may_have_any_other_columns() {
    let folder = tempfile::tempdir().expect("a folder");
    let names = |text: &str| {
        let path = folder.path().join("list.csv");
        std::fs::write(&path, text).expect("written");
        read_meter_names(&path).map_err(|failure| failure.to_string())
    };
    assert_eq!(names("line;meter;reason\nl1;m1;no-answer\nl1;m2;"), Ok(vec!["m1".to_owned(), "m2".to_owned()]));
    assert_eq!(names("name\nm1\n"), Ok(vec!["m1".to_owned()]));
    assert!(names("m1\nm2\n").is_err_and(|text| text.contains("no column name or meter")));
    assert!(names("name\n").is_err_and(|text| text.contains("names no meter")));
}

#[test]
fn two_meters_with_one_address_are_found_without_the_cluster() {
    let row = |number, line: &str, address: &str| {
        let (name, dialect) = (format!("m{number}"), "cjt188".to_owned());
        let item =
            MeterSpec { name, line: line.to_owned(), dialect, address: address.to_owned(), ..Default::default() };
        ListRow { sheet: "".into(), number, item, faults: Vec::new() }
    };
    let conflicts = MeterSpec::conflicts(&[row(2, "a", "7"), row(3, "b", "7"), row(9_000, "a", "007")]);
    let conflicts: Vec<_> = conflicts.iter().map(|error| (error.row, error.code.as_str())).collect();
    assert_eq!(conflicts, [(9_000, "address-taken")]);
}
