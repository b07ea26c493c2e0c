//! Histories that pass validation and are wrong: their rows are put right, or held with the reason.

use super::office::{Clerk, Office, Reading, daily, pick, reading};

type History = Vec<(i64, i64)>;

fn days(kwh: impl Fn(i64) -> i64) -> History {
    (-61..=49).map(|day| (day, kwh(day))).collect()
}

/// So much a day, and these rises on these days.
fn with_rises(daily: i64, rises: &[(i64, i64)]) -> History {
    days(|day| 5_000 + daily * day + rises.iter().filter(|(on, _)| day > *on).map(|(_, kwh)| kwh).sum::<i64>())
}

/// Each with its row of November: kWh, status, and a remark that it has.
fn cases() -> Vec<(&'static str, History, &'static str)> {
    let million = [(10, 1_000_000), (11, 1_000_000), (12, 1_000_000)];
    let mut in_gap = with_rises(40, &[(12, 10_000)]);
    in_gap.retain(|(day, _)| !(9..=18).contains(day));
    let monthly = |values: [i64; 4]| [-61, -31, 0, 30].into_iter().zip(values).collect();
    vec![
        ("good-1", with_rises(20, &[]), "600|measured|"),
        ("good-2", with_rises(40, &[]), "1200|measured|"),
        ("good-3", with_rises(60, &[]), "1800|measured|"),
        ("alike", with_rises(40, &[(6, 5_000), (11, 5_000), (17, 5_000)]), "1200|held|rise-left-out"),
        ("unlike", with_rises(40, &[(6, 2_000), (11, 5_000), (17, 9_000)]), "1200|held|rise-left-out"),
        ("million", with_rises(45, &million), "1350|held|rise-left-out"),
        ("bit", with_rises(45, &[(28, 65_536), (34, 65_536), (40, 65_536)]), "1350|held|rise-left-out"),
        ("in-gap", in_gap, "1200|held|rise-left-out"),
        ("small", with_rises(15, &[(12, 1_100)]), "450|held|rise-left-out"),
        ("empty", with_rises(0, &[(12, 1_100)]), "0|held|rise-left-out"),
        ("tenfold", days(|day| (5_000 + 30 * day) * if day < 12 { 1 } else { 10 }), "900|held|unit-changed"),
        ("typo", monthly([20_100, 21_300, 22_500, 33_700]), "11200|held|outside-range"),
        ("last", monthly([2_700, 3_900, 5_140, 63_400]), "58260|held|outside-range"),
        ("new", days(|day| if day < 33 { 0 } else { 40 * (day - 20) }), "400|held|outliers-ignored"),
        ("woken", days(|day| if day < 4 { 0 } else { 40 * (day + 5) }), "1200|estimated|outliers-ignored"),
        ("stale", days(|day| 5_000 + 40 * if day < 35 { day.min(10) } else { day }), "1200|estimated|outliers-ignored"),
        ("frozen", days(|day| 5_000 + 40 * day.min(10)), "400|held|stands-still"),
        ("silent", days(|day| 5_000 + 40 * day).into_iter().take(66).collect(), "1200|estimated|by-neighbours"),
        ("back", days(|day| if day < 9 { 5_000 } else { 4_997 }), "-3|measured|register-back"),
        ("typed", vec![(-61, 20_500), (-31, 21_300), (0, 22_300)], ""),
    ]
}

#[track_caller]
fn check(clerk: &Clerk, period: &str, meter: &str, expected: &str) {
    let row =
        clerk.list(&format!("report bill {period} --for name={meter}"), "rows", "used_in_unit status remarks").concat();
    let (amount, remark) = expected.rsplit_once('|').expect("three fields");
    assert!(row.starts_with(&format!("{amount}|")) && row.contains(remark), "{meter}: {row}, not {expected}");
}

const MONTH: &str = "--month 2025-11";

#[tokio::test]
async fn a_wrong_row_is_put_right_or_held_and_feeds_no_estimate() {
    let cases = cases();
    let meters = (1..).zip(&cases).map(|(flat, (name, ..))| format!("{name},Elm,1,{flat},"));
    // It uses nothing, which a home would have to explain.
    let meters: Vec<_> =
        meters.map(|meter| if meter.starts_with("back") { "back,Elm,2,,".to_owned() } else { meter }).collect();
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    let line = |name: &str, (day, kwh): &(i64, i64)| {
        format!("{name},{},{kwh}\n", jiff::civil::date(2025, 11, 1) + jiff::Span::new().days(*day))
    };
    let lines: String =
        cases.iter().flat_map(|(name, history, _)| history.iter().map(|read| line(name, read))).collect();
    clerk.write("history.csv", &format!("meter,time,energy [kWh]\n{lines}"));
    clerk.run("billing import readings history.csv --reason 'the former system'");
    let rows = clerk.list(&format!("report bill {MONTH}"), "rows", "meter used_in_unit status remarks");
    let is_right = |(name, _, expected): &&(&str, History, &str)| {
        let (amount, remark) = expected.rsplit_once('|').unwrap_or_default();
        rows.iter().any(|row| row.starts_with(&format!("{name}|{amount}")) && row.contains(remark))
    };
    let wrong: Vec<_> = cases.iter().filter(|case| !is_right(case)).map(|(name, ..)| name).collect();
    assert!(wrong.is_empty(), "{wrong:?} in {rows:#?}");
    check(clerk, "--from 2025-12-01 --to 2025-12-20", "tenfold", "570|held|unit-changed");

    clerk
        .says("reading enter typed 32500 --time 2025-12-01 --reason 'on site'", &["10200 kWh is outside the expected"]);
    check(clerk, MONTH, "typed", "10200|held|outside-range");

    let early = pick(&clerk.json(&format!("billing draft {MONTH} --for name=good-1")), "id");
    office.sql(
        "INSERT INTO finding (meter_id, kind, is_open, since_day, last_day, cost_joule, water_millilitre, value, expected, opened_at, evidence) \
         SELECT meter_id, 'stuck-meter', 1, '2025-11-24', UTC_DATE(), 0, 0, 0, 0, UTC_TIMESTAMP(), '[]' FROM meter WHERE name = 'good-1'",
    );
    check(clerk, MONTH, "good-1", "600|held|finding-open");
    check(clerk, "--month 2025-10", "good-1", "620|measured|");
    clerk.is_refused(&format!("billing issue {early} --yes"), "draft it again");

    let run = pick(&clerk.json(&format!("billing draft {MONTH} --for name=typed")), "id");
    clerk.run(&format!("billing settle {run} typed --amount 1200 --reason 'a typing error'"));
    check(clerk, MONTH, "typed", "1200|manual|settled");
    clerk.run("reading enter typed 27300 --time 2025-12-01 --reason 'read again'");
    check(clerk, MONTH, "typed", "5000|held|outside-range");

    let run = pick(&clerk.json(&format!("billing draft {MONTH} --for name=typo")), "id");
    clerk.is_refused(&format!("billing issue {run} --yes"), "1 held row");
    clerk.run(&format!("billing settle {run} typo --amount 1200 --reason 'a typing error'"));
    clerk.says(&format!("billing issue {run} --yes"), &["1200 kWh"]);
}

#[tokio::test]
async fn a_late_reading_is_dated_by_when_it_was_read() {
    let Some(office) = Office::open(&["late,Elm,1,1,".to_owned(), "first,Elm,1,2,".to_owned()]).await else { return };
    let clerk = &office.admin;
    let mut readings = daily(-20..=30, |day| 5_000 + 96 * day);
    readings[30] = Reading { joules: reading(10, 5_000 + 96 * 10 + 92).joules, ..readings[30] };
    // The former system has the number that is printed on the device.
    let first =
        daily(3..=10, |day| 100 + 10 * day).into_iter().map(|read| Reading { device: "712345672C2D3504", ..read });
    office.store(&[("late", readings), ("first", first.collect())]);
    clerk.write("history.csv", "meter,time,energy [kWh],serial\nfirst,2025-11-01,100,71234567\n");
    clerk.run("billing import readings history.csv --reason 'the former system'");
    office.sql(
        "UPDATE reading SET read_at = slot + INTERVAL 23 HOUR WHERE slot = '2025-11-10 23:00' AND energy_joule > 1e10",
    );
    let period = "--from 2025-11-01 --to 2025-11-11";
    check(clerk, period, "late", "960|estimated|estimated");
    check(clerk, period, "first", "100|measured|uncorroborated");
    clerk.says("reading list late --from 2025-11-10 --to 2025-11-12", &["read late, at 2025-11-11 22:00"]);
    clerk.says(&format!("billing explain late {period}"), &["2025-11-11 23:00"]);

    office.roll_up().await;
    check(clerk, period, "late", "960|estimated|estimated");
    // As a release without that table has left its days.
    office.sql("CREATE TABLE noted AS SELECT * FROM late_reading; DELETE FROM late_reading");
    check(clerk, period, "late", "960|estimated|estimated");
    office.sql(
        "INSERT INTO late_reading SELECT * FROM noted; DROP TABLE noted; DELETE FROM reading WHERE slot < '2025-12-05'",
    );
    check(clerk, period, "late", "960|estimated|estimated");
}

#[tokio::test]
async fn a_meter_without_a_past_is_compared_with_its_volume_and_temperatures() {
    let Some(office) = Office::open(&["right,Elm,1,1,".to_owned(), "tripled,Elm,1,2,".to_owned()]).await else {
        return;
    };
    let clerk = &office.admin;
    let every_two_hours = |kwh: i64| {
        let read = |step: i64| Reading { minutes: step % 12 * 120, ..reading(step / 12, 5_000 + kwh * step) };
        (0..=31 * 12).map(read).collect()
    };
    office.store(&[("right", every_two_hours(2)), ("tripled", every_two_hours(6))]);
    // 29 litres an hour that cool by 30 K give off 1 kW.
    office.sql(
        "UPDATE reading SET volume_millilitre = 1e8 + 29000 * TIMESTAMPDIFF(HOUR, '2025-10-01', slot), \
         flow_millilitre_per_hour = 29000, supply_milli_celsius = 70000, return_milli_celsius = 40000",
    );
    office.roll_up().await;
    clerk.run("heat analyse --from 2025-11-01 --wait");
    let rows = clerk.list(&format!("report bill {MONTH}"), "rows", "meter used_in_unit status expected_by");
    assert_eq!(rows, ["right|720|measured|water", "tripled|2160|held|water"]);
}
