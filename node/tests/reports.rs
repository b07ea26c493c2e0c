//! Reports by the program itself, from a real database.

use api_messages::admin::readings_client::ReadingsClient;
use api_messages::admin::reports_client::ReportsClient;
use api_messages::admin::{DayReportRequest, ExportReadingsRequest};
use calamine::{Data, Reader as _, Xlsx, open_workbook};
use serde_json::Value;

use crate::billing::workbooks::{downloaded, sheets, whole};
use crate::export::plant;
use crate::harness::{Node, complaint, eventually, run};

async fn json(node: &Node, args: &[&str]) -> Value {
    let output = run(&[args, &["-o", "json", "--at", &node.address()]].concat());
    assert!(output.status.success(), "{args:?}: {}", complaint(&output));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

/// Meter 1 was read at both ends. Meter 2 got another device. Meter 77 was removed, and had been read until the middle.
pub const FILL: &str = "SET time_zone = '+00:00'; \
    INSERT INTO meter (meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, building, household, removed_at) \
    VALUES (77, 'old', 1, 'mbus', '9', 900, 0, 1, '7', '701', NOW(3)); \
    INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, quality, attempts, identity, raw) \
    VALUES (1, '2025-01-01', 1, '2025-01-01', 1, 1, 1, 3600000000, 0, 1, 'a', ''), \
           (1, '2025-02-01', 1, '2025-02-01', 1, 1, 1, 5400000000, 0, 1, 'a', ''), \
           (2, '2025-01-01', 1, '2025-01-01', 1, 1, 1, 3600000000, 0, 1, 'b', ''), \
           (2, '2025-02-01', 1, '2025-02-01', 1, 1, 1, 360000000, 0, 1, 'c', ''), \
           (77, '2025-01-05', 1, '2025-01-05', 1, 1, 1, 14400000, 0, 1, '', ''); \
    INSERT INTO rollup_due SELECT 1, DATE(slot), meter_id, 1, slot FROM reading WHERE meter_id IN (1, 2); \
    INSERT INTO reading_day (meter_id, day, readings, first_slot, last_slot, energy_first_joule, energy_last_joule, identity_first, \
        identity_last, steps_back, doubts, worst_gap_s) \
    VALUES (2, '2025-01-20', 96, '2025-01-20 00:00', '2025-01-20 23:45', 3960000000, 3996000000, 'b', 'b', 0, 0, 900), \
           (2, '2025-01-21', 96, '2025-01-21 00:00', '2025-01-21 23:45', 0, 36000000, 'c', 'c', 0, 0, 900), \
           (77, '2025-01-01', 96, '2025-01-01 00:00', '2025-01-01 23:45', 0, 3600000, '', '', 0, 0, 900), \
           (77, '2025-01-11', 96, '2025-01-11 00:00', '2025-01-11 23:45', 7200000, 36000000, '', '', 0, 0, 900); \
    INSERT INTO reading_month (meter_id, month, days, readings, identity_before, identity_last, steps_back, doubts) \
    VALUES (2, '2025-01-01', 31, 96, 'b', 'c', 1, 0)";

const JANUARY: [&str; 4] = ["--from", "2025-01-01", "--to", "2025-02-01"];

#[tokio::test]
async fn a_bill_has_every_household_also_where_a_meter_was_exchanged_or_removed() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let are_copied = || async { (server.sql("SELECT COUNT(*) FROM meter")?.trim() == "2").then_some(()) };
    eventually("the meters are in the database", are_copied).await;
    server.sql(FILL).expect("the tables are filled");

    let bill = json(&nodes[0], &[&["report", "bill"][..], &JANUARY].concat()).await;
    let rows = bill["rows"].as_array().expect("rows");
    let seen: Vec<_> = rows
        .iter()
        .map(|row| {
            let remarks: Vec<_> =
                row["remarks"].as_array().expect("a list").iter().map(|remark| &remark["code"]).collect();
            (row["meter"].as_str().unwrap_or_default(), row["used"].as_i64(), format!("{remarks:?}"))
        })
        .collect();
    let exchanged = "[String(\"exchanged\")]".to_owned();
    let expected = [
        ("M0", Some(1_800_000_000), "[String(\"uncorroborated\")]".to_owned()),
        ("M1", Some(396_000_000), exchanged.clone()),
        ("M1", Some(360_000_000), exchanged),
        ("old", Some(36_000_000), "[String(\"last-read\"), String(\"uncorroborated\")]".to_owned()),
    ];
    assert_eq!(seen, expected, "{bill:#}");
    assert_eq!(rows.last().map(|row| &row["labels"]["household"]), Some(&Value::from("701")));

    let path = dir.path().join("bill.xlsx");
    let (file, at) = (path.to_str().expect("text"), nodes[0].address());
    let args = [&["report", "bill", file, "--by", "building", "--at", &at][..], &JANUARY].concat();
    let output = run(&args);
    assert!(
        output.status.success() && complaint(&output).contains("4 rows: 720 kWh used; 4 to check"),
        "{}",
        complaint(&output)
    );
    let mut book: Xlsx<_> = open_workbook(&path).expect("a workbook");
    assert_eq!(book.sheet_names(), ["bill", "by building", "to check"]);
    let sheet = book.worksheet_range("by building").expect("a sheet");
    let of_seven: Vec<_> = sheet.rows().filter(|row| row.first() == Some(&Data::String("7".to_owned()))).collect();
    assert_eq!(of_seven.first().and_then(|row| row.get(2)), Some(&Data::Float(10.0)));

    let only = json(&nodes[0], &[&["report", "bill", "--for", "building=7"][..], &JANUARY].concat()).await;
    assert_eq!(only["rows"].as_array().map(Vec::len), Some(1));
    let all = json(&nodes[0], &[&["report", "bill", "--for", "dialect=mbus"][..], &JANUARY].concat()).await;
    assert_eq!(all["rows"], bill["rows"], "every field of a selector counts, not only labels");
    let refused = run(&["report", "bill", "--from", "2025-01-01", "--to", "2999-01-01", "--at", &nodes[0].address()]);
    assert!(complaint(&refused).contains("not over"), "{}", complaint(&refused));
}

#[tokio::test]
async fn a_false_zero_is_not_billed_and_a_lasting_jump_is_held() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let are_copied = || async { (server.sql("SELECT COUNT(*) FROM meter")?.trim() == "2").then_some(()) };
    eventually("the meters are in the database", are_copied).await;
    // 40 kWh a day, from 22 December to 10 February.
    let day = |meter: i64, day: i64| {
        let (date, kwh) = (format!("'2025-01-01' + INTERVAL {day} DAY"), 7_000 + 40 * day);
        let shown = if meter == 1 { kwh * i64::from(day != 12) } else { kwh + 5_000_000 * i64::from(day > 19) };
        let joules = shown * 3_600_000;
        format!("({meter}, {date}, 1, {date}, {date}, {joules}, {joules}, 'a', 'a', 0, 0, 86400)")
    };
    let days: Vec<_> = (-10..=40).flat_map(|number| [day(1, number), day(2, number)]).collect();
    let columns = "meter_id, day, readings, first_slot, last_slot, energy_first_joule, energy_last_joule, identity_first, \
                   identity_last, steps_back, doubts, worst_gap_s";
    let fill = format!("SET time_zone = '+00:00'; INSERT INTO reading_day ({columns}) VALUES {}", days.join(", "));
    server.sql(&fill).expect("the table is filled");

    let bill = json(&nodes[0], &[&["report", "bill"][..], &JANUARY].concat()).await;
    let summary = |row: &Value| {
        let codes = row["remarks"].as_array().expect("a list").iter().filter_map(|remark| remark["code"].as_str());
        let kwh = row["used"].as_i64().expect("an amount") / 3_600_000;
        format!("{kwh} {}: {}", row["status"].as_str().expect("text"), codes.collect::<Vec<_>>().join(" "))
    };
    let rows: Vec<_> = bill["rows"].as_array().expect("rows").iter().map(summary).collect();
    assert_eq!(rows, ["1240 measured: outliers-ignored", "1240 held: held unmeasured register-jumped by-neighbours"]);
}

#[tokio::test]
async fn questions_about_the_past_find_removed_meters_and_refuse_names_that_nobody_had() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let are_copied = || async { (server.sql("SELECT COUNT(*) FROM meter")?.trim() == "2").then_some(()) };
    eventually("the meters are in the database", are_copied).await;
    server.sql(FILL).expect("the tables are filled");
    for asked in [&["old"][..], &["#77"], &["--for", "building=7*", "--from", "2025-01-01"]] {
        let found = json(&nodes[0], &[&["reading", "list"][..], asked].concat()).await;
        let meters: Vec<_> = found["readings"].as_array().expect("a list").iter().map(|row| &row["meter"]).collect();
        assert_eq!(meters, [&Value::from("old")], "{asked:?}");
    }
    assert_eq!(json(&nodes[0], &["meter", "show", "#1"]).await["name"], "M0");
    let none = json(&nodes[0], &["ledger", "--from", "2025-01-01", "--for", "building=7"]).await;
    assert_eq!(none["total"]["due"], 0, "{none:#}");
    assert_eq!(json(&nodes[0], &["ledger", "--for", "building=7"]).await["total"]["due"], 0);
    let at = nodes[0].address();
    for (asked, answer) in [
        (&["reading", "list", "nobody"][..], "meter nobody does not exist"),
        (&["ledger", "--from", "2h", "--region", "nroth"], "no meter has the region \"nroth\""),
        (&["ledger", "--from", "2h", "--line", "nowhere"], "line nowhere does not exist"),
        (&["ledger", "--from", "2h", "--for", "regoin=north"], "label \"regoin\""),
        (&["meter", "show", "#9"], "meter #9 does not exist"),
    ] {
        let refused = run(&[asked, &["--at", &at]].concat());
        assert_eq!(refused.status.code(), Some(1), "{asked:?}: {}", complaint(&refused));
        assert!(complaint(&refused).contains(answer), "{asked:?}: {}", complaint(&refused));
    }
}

#[tokio::test]
async fn the_report_of_a_day_is_a_page_and_a_workbook() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((_server, nodes)) = plant(dir.path(), "").await else { return };
    let folder = dir.path().join("reports");
    std::fs::create_dir(&folder).expect("a folder");
    for _ in 0..2 {
        let output =
            run(&["report", "readings", "--folder", folder.to_str().expect("text"), "--at", &nodes[0].address()]);
        assert!(output.status.success(), "{}", complaint(&output));
    }
    let mut names: Vec<_> = std::fs::read_dir(&folder)
        .expect("a folder")
        .map(|file| file.expect("a file").file_name().into_string())
        .collect();
    names.sort();
    assert!(
        names.len() == 2 && names.iter().all(|name| name.as_ref().is_ok_and(|name| name.starts_with("readings-20"))),
        "{names:?}"
    );
    let report = json(&nodes[0], &["report", "readings"]).await;
    assert!(report["total"]["due"].is_u64() && report["by"]["region"].is_array(), "{report:#}");

    let (mut reports, day) = (ReportsClient::new(nodes[0].channel()), report["day"].as_str().expect("a day"));
    let request =
        |day: &str, format: &str| DayReportRequest { day: day.into(), format: format.into(), ..Default::default() };
    let written = |ending: &str| std::fs::read(folder.join(format!("readings-{day}.{ending}"))).expect("written");
    assert_eq!(whole(reports.day(request(day, "html")).await).await, written("html"));
    assert_eq!(downloaded(reports.day(request(day, "")).await).await, sheets(written("xlsx")));
    for (day, format, remedy) in [
        (day, "pdf", "xlsx, html"),
        ("2026-02-30", "", "YYYY-MM-DD"),
        ("1969-01-01", "", "after 1970"),
        ("2999-01-01", "", "today at the latest"),
    ] {
        let refused = reports.day(request(day, format)).await.expect_err("no report");
        assert!(refused.message().contains(remedy), "{refused}");
    }
}

#[tokio::test]
async fn the_low_estimate_of_an_old_day_leaves_out_the_rest_of_the_history() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let fill = "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw) \
        SELECT 1, '2025-01-01' + INTERVAL seq HOUR, 1, '2025-01-01', 1, 1, 1, 0, 1, '', '' FROM seq_0_to_1999; \
        ANALYZE TABLE reading";
    server.sql(fill).expect("the table is filled");
    let first_day = ExportReadingsRequest { from: 1_735_689_600_000, to: 1_735_776_000_000, ..Default::default() };
    let mut parts = ReadingsClient::new(nodes[0].channel()).export(first_day).await.expect("it begins").into_inner();
    let first = parts.message().await.expect("sound").expect("a part");
    assert!(first.about > 1_000 && first.low_estimate == 0, "{first:?}");
    let next = parts.message().await.expect("sound").expect("a part");
    assert_eq!((next.rows.len(), next.low_estimate), (24, 24));
}

/// Slots of the last day that the cluster counts from its memory, by what became of them.
async fn recent(node: &Node, more: &[&str]) -> Value {
    json(node, &[&["ledger", "--recent"][..], more].concat()).await
}

fn sum(counts: &Value, name: &str) -> u64 {
    counts[name].as_array().into_iter().flatten().filter_map(Value::as_u64).sum()
}

#[tokio::test]
async fn the_last_hours_are_counted_from_memory_also_by_a_leader_that_has_only_just_started() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, mut nodes)) = plant(dir.path(), "[ledger]\nevery = \"500ms\"\n").await else { return };
    // Nobody answers: each slot is over after a second, and marked.
    let file = dir.path().join("meters.csv");
    std::fs::write(&file, "name,interval_s\nM0,1\n").expect("written");
    json(&nodes[0], &["meter", "import", file.to_str().expect("text")]).await;
    let seen = || async { (sum(&recent(&nodes[0], &[]).await["all"], "missed") >= 3).then_some(()) };
    eventually("missed slots are counted", seen).await;
    assert_eq!(sum(&recent(&nodes[0], &["--meter", "M1"]).await["meters"][0], "missed"), 0);
    let refused = run(&["ledger", "--recent", "--line", "nowhere", "--at", &nodes[0].address()]);
    assert!(complaint(&refused).contains("line nowhere does not exist"), "{}", complaint(&refused));

    nodes[0].stop();
    let stored = server.sql("SELECT COUNT(*) FROM missed").expect("a number");
    let stored: u64 = stored.trim().parse().expect("a number");
    nodes[0].start();
    nodes[0].ready().await;
    let known = || async {
        let reply = recent(&nodes[0], &[]).await;
        let is_known = reply["known_since"].as_u64() <= reply["begins"].as_u64();
        (is_known && sum(&reply["all"], "missed") >= stored).then_some(())
    };
    eventually("the new leader has read the past", known).await;
}
