//! A silent meter is estimated by the best method there is, and its row names it.

use metering_model::meter::Quality;

use super::office::{NOVEMBER, Office, Reading, daily, reading};

/// 3 °C, and -12 °C from 21 November on.
const fn is_cold(day: i64) -> bool {
    day >= 20
}

/// Of a home that uses `mild` kWh a day, and twice as much in the cold.
fn register(mild: i64) -> impl Fn(i64) -> i64 {
    move |day| (-31..day).map(|day| if is_cold(day) { 2 * mild } else { mild }).sum::<i64>() + 5_000
}

#[tokio::test]
async fn an_estimate_comes_from_neighbours_else_from_degree_days_else_is_linear() {
    let meters = [
        "silent,Elm,1,1,",
        "left,Elm,1,2,",
        "right,Elm,1,3,",
        "above,Elm,1,4,",
        "gap,Oak,1,1,",
        "hourly,Oak,1,2,",
        "tenfold,Oak,1,3,",
    ]
    .map(str::to_owned);
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    office.store(&[("silent", daily(-31..=20, register(30)))]);
    // By itself: what is not selected is a neighbour all the same.
    let bill = format!("report bill {NOVEMBER} --for name=silent");
    let row = || clerk.list(&bill, "rows", "used_in_unit status remarks").concat();
    assert_eq!(row(), "900|estimated|last-read linear");

    let line = |day: i64| {
        let date = jiff::civil::date(2025, 11, 1) + jiff::Span::new().days(day);
        format!("{date},{}\n", if is_cold(day) { -12 } else { 3 })
    };
    clerk.write("weather.csv", &("day,temperature\n".to_owned() + &(-31..50).map(line).collect::<String>()));
    clerk.says("billing import weather weather.csv", &["81 days stored"]);
    let by_weather = row();
    let (kwh, rest) = by_weather.split_once('|').expect("fields");
    assert_eq!(rest, "estimated|last-read by-degree-days");
    // The true use is 1,200, but a part of it is taken for a base load that does not follow the weather.
    assert!((1_100.0..=1_250.0).contains(&kwh.parse::<f64>().expect("a number")), "{by_weather}");

    office.store(
        &[("left", 10), ("right", 55), ("above", 20)].map(|(name, mild)| (name, daily(-31..=49, register(mild)))),
    );
    assert_eq!(row(), "1200|estimated|last-read by-neighbours");

    the_next_run_says_that_an_issued_estimate_was_off(&office);
    a_gap_of_hours_follows_the_hours_of_a_neighbour(&office);
    a_change_of_unit_long_ago_still_holds_the_row(&office).await;
}

fn the_next_run_says_that_an_issued_estimate_was_off(office: &Office) {
    let clerk = &office.admin;
    clerk.run(&format!("billing draft {NOVEMBER} --for name=silent"));
    office.store(&[("silent", daily(21..=49, |day| register(30)(day) + day - 20))]);
    clerk.is_refused("billing settle 1 silent --accept --reason fine", "draft it again");
    clerk.run("billing issue 1 --yes");
    clerk.run("billing draft --from 2025-12-01 --to 2025-12-11 --for name=silent");
    clerk.says("billing rows 2", &["610 kWh", "issued run 1 ended with another value"]);
    clerk.run("billing correct 1");
    clerk.run("billing issue 3 --yes");
    clerk.run("billing draft 2");
    assert!(!clerk.run("billing rows 2").contains("ended with another value"));
}

/// 1 kWh an hour until noon, then 4. The meter is not read from noon of 1 January to noon of the next day.
fn a_gap_of_hours_follows_the_hours_of_a_neighbour(office: &Office) {
    let at = |hour: i64| {
        let kwh = 9_000 + hour / 24 * 60 + hour % 24 + 3 * (hour % 24 - 12).max(0);
        Reading { minutes: hour % 24 * 60, ..reading(60 + hour / 24, kwh) }
    };
    let around_gap = (0..96).filter(|hour| !(37..60).contains(hour));
    office.store(&[("gap", around_gap.map(at).collect()), ("hourly", (0..96).map(at).collect())]);
    let rows = office.admin.list(
        "report bill --from 2026-01-01 --to 2026-01-02 --for name=gap",
        "rows",
        "used_in_unit remarks",
    );
    assert_eq!(rows, ["60|estimated by-neighbours uncorroborated"], "42 kWh would be linear");

    // 10:00 to 14:30 of the next day in the plant's zone, with a false zero at 13:00.
    office.sql("UPDATE reading SET energy_joule = 0 WHERE slot = '2026-01-02 12:00:00'");
    let series = "reading series gap --by hour --from 2026-01-01T09:00:00Z --to 2026-01-02T13:30:00Z";
    let hours = office.admin.list(series, "steps", "counters/0/used counters/0/status");
    assert_eq!(hours, [1_i64, 1, 60, 8].map(|kwh| format!("{}|measured", kwh * 3_600_000)));
}

async fn a_change_of_unit_long_ago_still_holds_the_row(office: &Office) {
    let mut readings = daily(-60..=49, |day| (20_000 + 100 * day) * if day < -40 { 1 } else { 10 });
    readings
        .iter_mut()
        .filter(|reading| reading.day == -40)
        .for_each(|reading| reading.quality = Quality::UNIT_CHANGED);
    office.store(&[("tenfold", readings)]);
    office.roll_up().await;
    // Months would wait for `mysql.rollup_settle`.
    office.sql("UPDATE rollup_due SET marked_at = '2026-01-01'");
    office.until("SELECT COUNT(*) = 0 FROM rollup_due WHERE span = 2").await;
    let rows = office.admin.list(&format!("report bill {NOVEMBER} --for name=tenfold"), "rows", "used_in_unit remarks");
    assert_eq!(rows, ["3000|held unit-changed"]);
}
