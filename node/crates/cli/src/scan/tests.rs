//! Found meters as a table, as JSON, and as a file that can be imported as it is.

#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use serde_json::Value;

use super::*;

fn found(method: &str, address: &str, secondary: &str, fault: &str) -> api::FoundMeter {
    let dialect = if matches!(method, "primary" | "secondary") { "mbus" } else { method };
    api::FoundMeter {
        method: method.to_owned(),
        dialect: dialect.to_owned(),
        address: address.to_owned(),
        secondary: secondary.to_owned(),
        meter_type: if method == "cjt188" { 0x20 } else { 0 },
        profile: if secondary == TWO { "mbus-two".to_owned() } else { String::new() },
        fault: fault.to_owned(),
    }
}

fn registered(name: &str, address: &str) -> api::Meter {
    let (name, line, dialect) = (name.to_owned(), "L1".to_owned(), "mbus".to_owned());
    let spec = api::MeterSpec { name, line, dialect, address: address.to_owned(), ..api::MeterSpec::default() };
    api::Meter { spec: Some(spec), ..api::Meter::default() }
}

const ONE: &str = "123456782C2D0104";
const TWO: &str = "876543212C2D0107";

fn all() -> Vec<api::FoundMeter> {
    vec![
        found("cjt188", "11110012345678", "", ""),
        found("secondary", ONE, ONE, ""),
        found("secondary", TWO, TWO, ""),
        found("secondary", "99999999FFFFFFFF", "", "collision"),
        found("primary", "17", ONE, ""),
        found("primary", "0", TWO, ""),
        found("primary", "30", "", "collision"),
        found("modbus", "3", "", ""),
    ]
}

#[test]
fn a_meter_found_in_two_ways_is_one_row_and_a_registered_one_has_its_name() {
    let meters = merge(&all(), &RegisteredMeters::new(&[registered("old", "17")], "L1"));
    assert_eq!(meters.len(), 6);
    assert_eq!((meters[1].primary.as_deref(), meters[1].registered.as_deref()), (Some("17"), Some("old")));
    let elsewhere = merge(&all(), &RegisteredMeters::new(&[registered("old", "17")], "L2"));
    assert_eq!(elsewhere[1].registered, None, "a meter of another line is another meter");
    let table = found::table(&meters);
    for shown in [
        "12345678  KAM",
        "mbus-two",
        "registered as old",
        "several meters answer at once",
        "no primary address yet",
        "has to be named",
    ] {
        assert!(table.contains(shown), "{shown}:\n{table}");
    }
}

#[test]
fn meters_that_differ_only_in_their_fabrication_number_are_two_rows() {
    let twins = [format!("{ONE}-00123456"), format!("{ONE}-70123456")];
    let seen: Vec<_> = twins.iter().map(|address| found("secondary", address, address, "")).collect();
    let meters = merge(&seen, &RegisteredMeters::new(&[registered("old", &twins[1])], "L1"));
    assert_eq!(
        meters.iter().map(|meter| meter.import_address()).collect::<Vec<_>>(),
        [Some(&*twins[0]), Some(&*twins[1])]
    );
    assert_eq!([&meters[0].registered, &meters[1].registered].map(Option::as_deref), [None, Some("old")]);
    assert!(meters.iter().all(|meter| meter.identity().is_some_and(|(id, ..)| id == "12345678")));
}

#[test]
fn meters_with_the_same_secondary_address_are_one_row_that_cannot_be_imported() {
    let three = [found("secondary", ONE, ONE, ""), found("secondary", ONE, ONE, ""), found("secondary", ONE, ONE, "")];
    let meters = merge(&three, &RegisteredMeters::default());
    assert_eq!((meters.len(), meters[0].fault.as_str(), meters[0].import_address()), (1, "collision", None));
    assert!(found::table(&meters).contains("several meters have this address"));
    // One of them has a primary address of its own.
    let meters = merge(&[&three[..], &[found("primary", "17", ONE, "")]].concat(), &RegisteredMeters::default());
    assert_eq!((meters.len(), meters[1].import_address()), (2, Some("17")));
}

#[test]
fn the_import_file_has_a_name_for_each_fabrication_number() {
    let [one, other] = ["-00000041", "-00000042"].map(|number| found("secondary", &format!("{ONE}{number}"), ONE, ""));
    let meters = merge(&[one, other], &RegisteredMeters::default());
    let rows = import_rows(&meters, "L1", |_| false);
    let shown: Vec<_> = rows.iter().map(|row| (row.name.as_str(), row.address.as_str())).collect();
    let expected =
        [("L1-12345678-00000041", "123456782C2D0104-00000041"), ("L1-12345678-00000042", "123456782C2D0104-00000042")];
    assert_eq!(shown, expected);
    assert!(found::table(&meters).matches("KAM").count() == 2);
}

#[test]
fn a_suggested_name_is_the_same_whichever_addresses_have_been_found() {
    let by_secondary = found("secondary", ONE, ONE, "");
    let by_primary = found("primary", "17", ONE, "");
    let both = [by_secondary, by_primary];
    for seen in [&both[..1], &both[1..], &both] {
        let rows = import_rows(&merge(seen, &RegisteredMeters::default()), "L1", |_| false);
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.name.as_str())), ["L1-12345678"]);
    }
}

#[test]
fn json_has_every_field_of_every_meter() {
    let meters = merge(&all(), &RegisteredMeters::default());
    let json = found::json("L1", &meters, 300, true);
    assert_eq!((&json["line"], &json["probes"], &json["complete"]), (&"L1".into(), &300.into(), &true.into()));
    let meter = &json["meters"][1];
    assert_eq!((&meter["address"], &meter["identity"]["manufacturer"]), (&"17".into(), &"KAM".into()));
    assert_eq!((&meter["methods"][0], &meter["methods"][1]), (&"secondary".into(), &"primary".into()));
    assert_eq!((&meter["profile"], &json["meters"][2]["profile"]), (&Value::Null, &"mbus-two".into()));
    assert_eq!((&json["meters"][0]["medium"], &json["meters"][3]["fault"]), (&"heat".into(), &"collision".into()));
}

#[test]
fn the_import_file_can_be_imported_and_has_only_new_meters_that_can_be_read() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let path = dir.path().join("meters.csv");
    let meters = merge(&all(), &RegisteredMeters::new(&[registered("old", "17")], "L1"));
    let rows = import_rows(&meters, "L1", |name| name == "L1-87654321");
    found::write_import_file(&path, &rows).expect("written");
    let read = std::fs::read_to_string(&path).expect("it is there");
    assert_eq!(
        read.lines().next(),
        Some("name,line,dialect,address,profile,disabled"),
        "a policy says when they are read"
    );
    assert_eq!(read.lines().nth(1), Some("L1-11110012345678,L1,cjt188,11110012345678,,false"));
    let shown: Vec<_> = rows.iter().map(|row| (row.name.as_str(), row.address.as_str(), row.disabled)).collect();
    assert_eq!(
        shown,
        [("L1-11110012345678", "11110012345678", false), ("L1-87654321-2", TWO, false), ("L1-3", "3", true)]
    );
    assert_eq!(rows.iter().map(|row| row.profile.as_str()).collect::<Vec<_>>(), ["", "mbus-two", ""]);
}

#[test]
fn progress_shows_questions_meters_and_the_time_left() {
    let report = api::ScanReport { probes: 100, left: 150, ..api::ScanReport::default() };
    let shown = progress::progress_text(&report, 4, std::time::Duration::from_secs(30));
    assert_eq!(shown, "100 of about 250 questions, 4 found, 45 s left");
}

#[test]
fn a_meter_that_is_registered_under_another_form_of_its_address_is_not_new() {
    let is_known =
        |address| merge(&all(), &RegisteredMeters::new(&[registered("old", address)], "L1"))[1].registered.is_some();
    assert!(is_known("12345678FFFFFFFF") && is_known("123456782C2DFF04") && is_known("123456782C2D0104-00000007"));
    assert!(!is_known("12345679FFFFFFFF") && !is_known("123456782C2EFFFF") && !is_known("12"));

    let by_secondary = &merge(&[found("secondary", ONE, ONE, "")], &RegisteredMeters::default())[0];
    let at = |address| RegisteredMeters::new(&[registered("old", address)], "L1");
    assert_eq!(at("17").possibly(by_secondary, |primary| primary < 10), Some("old"));
    assert_eq!(at("17").possibly(by_secondary, |_| true), None);
    assert_eq!(at("254").possibly(by_secondary, |_| true), Some("old"));
}
