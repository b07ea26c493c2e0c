//! A silent meter is estimated by the best method there is, and its row names it.

use super::office::{NOVEMBER, Office, daily};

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
    let meters = ["silent,Elm,1,1,", "left,Elm,1,2,", "right,Elm,1,3,", "above,Elm,1,4,"].map(str::to_owned);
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
}
