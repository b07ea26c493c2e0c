//! A home whose heating is suspended is not reported as cold, but is reported if it draws heat.

use serde_json::Value;

use super::now::{reported, store};
use super::rooms::{add_sensors, findings, meters};
use super::town::{DAYS, Town};
use crate::harness::eventually;

fn json(town: &Town, line: &str) -> Value {
    serde_json::from_str(&town.run(&format!("{line} -o json"))).expect("JSON")
}

fn room(millidegrees: i64) -> String {
    format!("NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{{\"room_temp\":{millidegrees}}}'")
}

async fn until_rules_with_alarms(town: &Town, expected: &str) {
    let rules = || {
        let listed = json(town, "alarm list");
        let open = listed["alarms"].as_array().expect("a list").iter().filter(|alarm| alarm["state"] == "open");
        Vec::from_iter(open.filter_map(|alarm| alarm["parameters"]["rule"].as_str())).join(" ")
    };
    eventually(expected, || async { (rules() == expected).then_some(()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_home_may_be_cold_and_may_not_draw_heat() {
    let Some(town) = Town::open(1, "").await else { return };
    add_sensors(&town).await;
    town.store(|meter, day| Some(if meter == "a4" { day.min(DAYS - 4) } else { day }));
    town.analyse().await;
    assert_eq!(meters(&findings(&town, "", "").await), "r5 cold-home, a4 stuck-meter");
    store(&town, &[("r5", 5, room(12_000)), ("a4", 5, reported(0, 0, 22)), ("a5", 5, reported(2, 60, 70))]);
    let cold_homes = || json(&town, "heat now --for station=N")["total"]["cold_homes"].clone();
    assert_eq!(cold_homes(), 1);
    town.run("alarm rule set cold --quantity room_temp --below 17 --severity warning --for name=r5");
    until_rules_with_alarms(&town, "cold").await;

    let since = town.day(4);
    town.import(
        "billing import households",
        &format!("station,building,household,from,类别\nN,1,4,{since},停暖\nN,1,5,{since},停暖\n"),
    );
    town.until_analysed().await;
    assert_eq!(meters(&findings(&town, "", "").await), "a5 heat-while-suspended");
    assert_eq!(cold_homes(), 0);
    let verdict = |number: u32| town.run(&format!("home show building=1 household={number}"));
    assert!(verdict(4).contains(&format!("idle\nThe heating of this home has been suspended since {since}")));
    assert!(verdict(5).contains("heated\n") && verdict(5).contains("entered as suspended"), "{}", verdict(5));
    store(&town, &[("r5", 1, room(2_000))]);
    // A rule that is set reads the stored readings, while one that is in force follows the feed, which `store` does not write.
    town.run("alarm rule set cold --quantity room_temp --below 16.5 --severity warning --for name=r5");
    town.run("alarm rule set frost --quantity room_temp --below 5 --severity warning --for name=r5");
    until_rules_with_alarms(&town, "frost").await;
    assert_eq!(cold_homes(), 1);
}
