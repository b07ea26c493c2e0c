//! Histories with a known true use and one fault each: every bill is right, or held with the true reason.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use calamine::{Data, Reader as _, Xlsx, open_workbook};
use metering_model::meter::Quality;

use super::office::{Clerk, NOVEMBER, Office, Reading, daily, items, pick, reading};

/// From 1 October to 20 December.
const DAYS: RangeInclusive<i64> = -31..=49;
const NOON: i64 = 12 * 60;
const FLATS: [&str; 4] =
    ["elm-a,Elm,3,401,set=flats", "elm-b,Elm,3,401,set=flats", "elm-c,Elm,4,401,set=flats", "oak,Oak,3,401,set=flats"];

/// Every meter uses 40 kWh a day, so 1,200 in November.
const fn register(day: i64) -> i64 {
    7_000 + 40 * day
}

fn until(last: i64) -> Vec<Reading> {
    daily(*DAYS.start()..=last, register)
}

fn without(days: RangeInclusive<i64>) -> Vec<Reading> {
    daily(DAYS.filter(|day| !days.contains(day)), register)
}

/// Daily from `first` on, which the leader has marked.
fn from(first: i64, quality: Quality, kwh: impl Fn(i64) -> i64) -> Vec<Reading> {
    let mut readings = daily(first..=*DAYS.end(), kwh);
    readings[0].quality = quality;
    readings
}

fn once(day: i64, minutes: i64, kwh: i64, quality: Quality) -> Vec<Reading> {
    vec![Reading { minutes, quality, ..reading(day, kwh) }]
}

fn of(device: &'static str, readings: Vec<Reading>) -> Vec<Reading> {
    readings.into_iter().map(|reading| Reading { device, ..reading }).collect()
}

/// A register that shows `kwh` a quarter of an hour after midnight of the first day, and is read until the last.
fn put_in(days: RangeInclusive<i64>, kwh: i64, quality: Quality) -> Vec<Reading> {
    let (first, last) = days.into_inner();
    [once(first, 15, kwh, quality), daily(first + 1..=last, |day| kwh + 40 * (day - first))].concat()
}

fn exchanged_at_noon(day: i64) -> Vec<Reading> {
    let none = Quality::default();
    let new = [once(day, NOON + 20, 0, Quality::METER_CHANGED), from(day + 1, none, |later| 40 * (later - day) - 20)];
    [until(day), once(day, NOON, register(day) + 20, none), of("B", new.concat())].concat()
}

/// A meter's name, its readings, and its November as kWh, worst status and a remark that it must have; without one it has none.
type Case = (&'static str, Vec<Reading>, &'static str);

fn devices() -> Vec<Case> {
    let (changed, back, jump) = (Quality::METER_CHANGED, Quality::INDEX_BACK, Quality::JUMP);
    let loan = || [until(10), of("B", put_in(10..=20, 0, changed))].concat();
    let unread = of("B", from(17, changed, |day| 40 * (day - 14) - 20));
    let low = daily(-5..=10, |day| 200 + 40 * day);
    vec![
        ("exchange", exchanged_at_noon(14), "1200 measured exchanged"),
        ("exchange-last-day", exchanged_at_noon(29), "1200 measured exchanged"),
        ("exchange-twice", [loan(), of("C", put_in(20..=49, 0, changed))].concat(), "1200 measured exchanged"),
        ("loan", [loan(), put_in(20..=49, register(10), changed)].concat(), "1200 measured exchanged"),
        ("exchange-unread", [until(14), unread].concat(), "1200 estimated unmeasured"),
        ("nameless-from-zero", of("", [until(14), put_in(14..=49, 0, back)].concat()), "1200 measured register-reset"),
        ("nameless-higher", of("", [until(14), put_in(14..=49, 52_000, jump)].concat()), "1200 held register-jumped"),
        ("reset", [low, put_in(10..=49, 0, back)].concat(), "1200 measured register-reset"),
    ]
}

fn values() -> Vec<Case> {
    let (back, jump, error) = (Quality::INDEX_BACK, Quality::JUMP, Quality::METER_ERROR);
    let zero = |day| [without(day..=day), once(day, 0, 0, back)].concat();
    let spike = |day: i64| {
        let after = once(day + 1, 0, register(day + 1), back.with(jump));
        [without(day..=day + 1), once(day, 0, 5_000_000, jump), after].concat()
    };
    let rollover = [daily(-31..=14, |day| 99_420 + 40 * day), from(15, back, |day| 40 * day - 580)];
    let frozen = daily(10..=49, |_| register(9)).into_iter().map(|reading| Reading { quality: error, ..reading });
    let tenfold = from(15, Quality::UNIT_CHANGED.with(jump), |day| 10 * register(day));
    let gigajoules = DAYS.map(|day| Reading { joules: (10_000 + 18 * day) * 10_000_000, ..reading(day, 0) });
    vec![
        ("plain", until(49), "1200 measured"),
        ("gigajoules", gigajoules.collect(), "1500 measured"),
        ("rollover", rollover.concat(), "1200 measured rolled-over"),
        ("back", [until(49), once(14, 15, register(14) - 1, back)].concat(), "1200 measured register-back"),
        ("zero", zero(14), "1200 measured outliers-ignored"),
        ("zero-at-end", zero(30), "1200 estimated outliers-ignored"),
        ("spike", spike(14), "1200 measured outliers-ignored"),
        ("spike-at-end", spike(30), "1200 estimated outliers-ignored"),
        ("jump", [until(14), from(15, jump, |day| 5_000_000 + register(day))].concat(), "1200 held register-jumped"),
        ("tenfold", [until(14), tenfold].concat(), "1200 held unit-changed"),
        ("frozen", [until(9), frozen.collect()].concat(), "1200 held register-frozen"),
    ]
}

fn gaps() -> Vec<Case> {
    let hourly = (0..24 * 64).map(|hour| Reading { minutes: 60 * hour, ..reading(-31, 500 + hour) });
    vec![
        ("day-missing", without(30..=30), "1200 estimated estimated"),
        ("week-missing", without(27..=33), "1200 estimated estimated"),
        ("monthly", daily([-31, 0, 30], register), "1200 measured"),
        ("hourly", hourly.collect(), "720 measured"),
        ("dead", until(9), "1200 estimated last-read"),
        ("long-dead", until(-5), "1200 held last-read"),
        ("late", until(24), "1200 estimated last-read"),
        ("never", Vec::new(), "0 held never-read"),
        ("tenant", until(49), "1200 measured"),
        ("moved", until(49), "1200 measured"),
        ("removed", until(49), "1200 measured"),
        ("removed-early", until(14), "560 measured last-read"),
        ("disabled", until(49), "1200 measured"),
    ]
}

/// By meter: kWh, worst status and the codes of all remarks.
fn bill(clerk: &Clerk, period: &str) -> BTreeMap<String, String> {
    let answer = clerk.json(&format!("report bill {period}"));
    let meters = items(&answer["rows"]).chunk_by(|one, next| one["meter"] == next["meter"]).map(|rows| {
        let kwh = rows.iter().filter_map(|row| row["used"].as_f64()).sum::<f64>() / 3.6e6 + 0.0;
        let statuses = ["held", "estimated", "manual", "measured"];
        let worst = statuses.into_iter().find(|status| rows.iter().any(|row| row["status"] == *status));
        let remarks = rows.iter().map(|row| pick(row, "remarks")).collect::<Vec<_>>().join(" ");
        (pick(&rows[0], "meter"), format!("{kwh} {} {remarks}", worst.expect("a status")).trim().to_owned())
    });
    meters.collect()
}

#[track_caller]
fn assert_billed(clerk: &Clerk, period: &str, expected: &[(&str, &str)]) {
    let found = bill(clerk, period);
    let is_right = |found: &String, expected: &str| {
        let [found, expected] = [found, expected].map(|text| text.split(' ').collect::<Vec<_>>());
        found[..2] == expected[..2] && expected.get(2).map_or(found.len() == 2, |remark| found[2..].contains(remark))
    };
    let wrong = expected.iter().filter(|(name, right)| !found.get(*name).is_some_and(|found| is_right(found, right)));
    let wrong: Vec<_> = wrong.map(|(name, right)| format!("{name}: {:?}, not {right}", found.get(*name))).collect();
    assert!(wrong.is_empty(), "{period}: {wrong:#?}");
}

#[tokio::test]
async fn every_faulty_history_is_billed_rightly_or_held_with_its_reason_and_can_be_resolved() {
    let cases = [devices(), values(), gaps()].concat();
    let labels = |name| if name == "tenant" { "tenant=Ada" } else { "" };
    let meters = cases.iter().map(|(name, ..)| format!("{name},Cases,9,{name},{}", labels(*name)));
    let meters =
        meters.chain(FLATS.map(str::to_owned)).chain(["new", "just-new"].map(|name| format!("{name},Cases,9,{name},")));
    let Some(office) = Office::open(&meters.collect::<Vec<_>>()).await else { return };
    let clerk = &office.admin;
    office.store(&cases.iter().map(|(name, readings, _)| (*name, readings.clone())).collect::<Vec<_>>());
    office.store(&["elm-a", "elm-b", "elm-c", "oak"].map(|name| (name, until(49))));
    office
        .store(&[("new", daily(40..=49, register)), ("just-new", vec![Reading { minutes: 20, ..reading(30, 7_000) }])]);
    for change in ["remove removed --yes", "remove removed-early --yes", "disable disabled"] {
        clerk.run(&format!("meter {change}"));
    }
    office.node.flush().await;

    let expected: Vec<_> = cases.iter().map(|(name, _, expected)| (*name, *expected)).collect();
    assert_billed(clerk, NOVEMBER, &expected);
    let before = bill(clerk, NOVEMBER);
    assert_eq!(before.get("new"), None, "a meter that was put in later has no row");
    assert_eq!(before.get("just-new"), None, "nor has one that was first read 20 minutes after the end");
    assert_billed(clerk, "--from 2025-12-01 --to 2025-12-11", &[("zero-at-end", "400 estimated estimated")]);
    assert_billed(clerk, "--from 2025-10-26 --to 2025-10-27", &[("hourly", "25 measured")]);
    assert_billed(clerk, "--from 2025-10-01 --to 2025-11-01", &[("hourly", "745 measured")]);

    office.roll_up().await;
    assert_eq!(bill(clerk, NOVEMBER), before, "the rollup changes nothing");
    series_agree_with_the_bill(clerk);
    groups_go_by_the_whole_place_in_every_format(clerk);
    labels_and_accounts_have_dates(&office).await;
    edits_resolve_what_no_program_can_know(&office);
}

fn series_agree_with_the_bill(clerk: &Clerk) {
    let november = "--by month --from 2025-10-31T23:00:00Z --to 2025-11-02";
    for (meter, status) in [("zero", "measured"), ("monthly", "measured"), ("jump", "held")] {
        let used =
            clerk.list(&format!("reading series {meter} {november}"), "steps", "counters/0/used counters/0/status");
        assert_eq!(used, [format!("4320000000|{status}")], "{meter}");
    }
    let gap = "reading series week-missing --from 2025-11-29T12:00:00Z --to 2025-11-30T12:00:00Z";
    assert_eq!(clerk.list(gap, "steps", "readings counters/0/used counters/0/status"), ["0|144000000|estimated"; 2]);
    clerk.says(gap, &["energy=40.000 kWh", "estimated"]);
}

fn groups_go_by_the_whole_place_in_every_format(clerk: &Clerk) {
    let flats = format!("{NOVEMBER} --for set=flats");
    let groups = |options| clerk.list(&format!("report bill {flats} {options}"), "groups", "name used_in_unit unit");
    assert_eq!(
        groups("--by household"),
        ["Elm / 3 / 401|2400|kWh", "Elm / 4 / 401|1200|kWh", "Oak / 3 / 401|1200|kWh"]
    );
    assert_eq!(groups("--by building --unit GJ"), ["Elm / 3|8.64|GJ", "Elm / 4|4.32|GJ", "Oak / 3|4.32|GJ"]);
    clerk.says(
        &format!("report bill {flats} --by community --unit MWh"),
        &["USED (MWh)", "3.6", "4 rows: 4.8 MWh used"],
    );
    clerk.says(&format!("report bill {NOVEMBER}"), &["1 without a value, 6 held"]);
    clerk.is_refused(&format!("report bill {flats} --by houshold"), "household");
    clerk.is_refused(&format!("report bill {flats} --by community,building"), "nothing named");

    let first_row = |csv: &str, columns: &[&str]| {
        let rows = csv::Reader::from_reader(csv.as_bytes()).into_deserialize::<BTreeMap<String, String>>();
        let row = rows.flatten().next().expect("a row");
        columns.iter().map(|column| row[*column].as_str()).collect::<Vec<_>>().join("|")
    };
    let options = format!("{flats} --by building --unit GJ");
    let columns = ["used", "used_in_unit", "unit", "group", "group_used_in_unit"];
    assert_eq!(
        first_row(&clerk.run(&format!("report bill {options} -o csv")), &columns),
        "4320000000|4.32|GJ|Elm / 3|8.64"
    );
    clerk.run(&format!("report bill bill.csv {options}"));
    let columns = ["used [GJ]", "group", "group total [GJ]", "status", "from", "to", "set"];
    assert_eq!(first_row(&clerk.read("bill.csv"), &columns), "4.32|Elm / 3|8.64|measured|2025-11-01|2025-12-01|flats");
    clerk.run(&format!("report bill bill.xlsx {options}"));
    let mut book: Xlsx<_> = open_workbook(clerk.path("bill.xlsx")).expect("a workbook");
    let [rows, sums] = ["bill", "by building"].map(|sheet| book.worksheet_range(sheet).expect("a sheet"));
    let dates = (0..rows.width()).filter(|column| matches!(rows[(1, *column)], Data::DateTime(_)));
    let dates: Vec<_> = dates.map(|column| rows[(0, column)].to_string()).collect();
    assert_eq!(dates, ["begin read [Europe/Berlin]", "end read [Europe/Berlin]", "from", "to"]);
    assert_eq!(sums[(1, 2)], Data::Float(8.64));
}

async fn labels_and_accounts_have_dates(office: &Office) {
    let clerk = &office.admin;
    clerk.run("meter set moved household=999 --yes");
    clerk.run("meter set tenant labels=tenant=Ben --yes");
    office.node.flush().await;
    let groups = |meter: &str, by: &str| {
        clerk.list(&format!("report bill {NOVEMBER} --for name={meter} --by {by}"), "groups", "name used_in_unit")
    };
    assert_eq!(groups("moved", "household"), ["Cases / 9 / moved|1200"]);
    assert_eq!(groups("tenant", "tenant"), ["Ada|1200"]);
    clerk.run("meter assign moved household=999 --from 2025-11-21 --reason 'entered late'");
    assert_eq!(groups("moved", "household"), ["Cases / 9 / 999|400", "Cases / 9 / moved|800"]);

    let home = "household set community=Cases building=9 household=tenant";
    clerk.run(&format!("{home} --account A-1 --name Ada --area 70"));
    clerk.says(&format!("{home} --from 2025-11-11 --account A-2 --name Ben"), &["Ada", "Ben"]);
    assert_eq!(groups("tenant", "account"), ["A-1|400", "A-2|800"]);
    let explained = clerk.json("billing explain --account A-2 --month 2025-11");
    let rows = items(&explained["meters"][0]["rows"]).iter().map(|row| pick(row, "row/from row/used_in_unit"));
    assert_eq!(rows.collect::<Vec<_>>(), ["2025-11-11|800"]);
    clerk.run(&format!("{home} --from 2025-11-11 --cancel"));
    assert_eq!(groups("tenant", "account"), ["A-1|1200"]);
    clerk.is_refused("household set building=9 household=tenant --account A-3", "give the whole path");
    clerk.is_refused(home, "--account");
}

fn edits_resolve_what_no_program_can_know(office: &Office) {
    let clerk = &office.admin;
    let stored = || office.sql("SELECT COUNT(*), SUM(energy_joule) FROM reading");
    let original = stored();
    clerk.is_refused("reading enter dead 8150 --time 2025-12-01", "--reason");
    clerk.is_refused("reading enter dead 8150,5 --time 2025-12-01 --reason card", "with a point");
    clerk.is_refused("reading enter dead 8150 --time 2999-12-01 --reason card", "not in the past");
    clerk.is_refused("reading correct dead 8150 --time 2025-12-01 --reason card", "no such reading");
    let typo = clerk.json("reading enter dead 815000 --time 2025-12-01 --reason card");
    assert!(!items(&typo["warnings"]).is_empty(), "{typo:#}");
    assert!(bill(clerk, NOVEMBER)["dead"].contains(" held "));
    clerk.run(&format!("billing withdraw {} --yes --reason typo", typo["edit"]["id"]));
    assert_billed(clerk, NOVEMBER, &[("dead", "1200 estimated last-read")]);

    clerk.write("old.csv", "Device,time,energy [MWh]\nnever,2025-11-01,3\nnever,2025-11-16,0\nnever,2025-12-01,4.2\n");
    let import = "billing import readings old.csv --column Device=meter";
    clerk.says(&format!("{import} --dry-run"), &["never", "3 register values would be stored"]);
    assert_billed(clerk, NOVEMBER, &[("never", "0 held never-read")]);
    clerk.write("bad.csv", "meter,time,energy [MWh]\nnever,2025-10-01,2\nnobody,2025-11-01,3\n");
    clerk.is_refused("billing import readings bad.csv --reason old", "nobody");
    let exchange = "meter exchange exchange-unread --time '2025-11-15 12:00' --final 7580 --first 0";
    let typo = clerk.json(&format!("{exchange} --serial 8 --reason typo"));
    assert!(typo["warnings"].to_string().contains("serial number B after the exchange, not 8"), "{typo}");
    clerk.run(&format!("billing withdraw {} --yes --reason typo", typo["edit"]["id"]));
    for edit in [
        import,
        "reading enter dead 8150 --time 2025-12-01",
        "reading correct zero-at-end 8.2 --unit MWh --time 2025-12-01",
        "reading void spike --time 2025-11-15",
        "reading void frozen --time 2025-11-11 --until 2025-12-31",
        "meter exchange nameless-higher --time '2025-11-15 00:10' --final 7560 --first 52000",
        &format!("{exchange} --serial B"),
    ] {
        clerk.run(&format!("{edit} --reason 'checked on site'"));
    }
    office.store(&[("late", daily(25..=49, |day| register(day) + 10))]);
    let resolved = [
        ("never", "1200 measured outliers-ignored"),
        ("dead", "1150 manual manual-reading"),
        ("zero-at-end", "1200 manual manual-reading"),
        ("spike", "1200 measured readings-voided"),
        ("frozen", "1200 estimated last-read"),
        ("nameless-higher", "1200 manual exchange-recorded"),
        ("exchange-unread", "1200 manual exchange-recorded"),
        ("late", "1210 measured"),
    ];
    assert_billed(clerk, NOVEMBER, &resolved);
    office.sql(
        "DELETE reading FROM reading JOIN meter USING (meter_id) WHERE name = 'late' AND slot > '2025-11-25 12:00'",
    );
    assert_eq!(stored(), original, "no edit touches what the meters sent");
    let explained = clerk.json("billing explain zero-at-end --month 2025-11");
    let curve: Vec<_> =
        items(&explained["meters"][0]["curve"]).iter().map(|at| pick(at, "value_in_unit verdict")).collect();
    assert!(curve.contains(&"0|replaced".to_owned()) && curve.contains(&"8200|used".to_owned()), "{curve:?}");
}
