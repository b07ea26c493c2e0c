//! Selectors by a custom label.

use super::town::{DAYS, Town};
use super::{heat, kwh};

const PROFILE: &str = "profile=mbus-generic";

/// The kWh of the region, by station.
async fn total(town: &Town) -> String {
    town.until_analysed().await;
    kwh(&heat(&town.heat(), "pilot=yes,region=R").await)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_heat_of_a_label_follows_readings_areas_moves_and_labels() {
    let Some(town) = Town::open(1, "").await else { return };
    town.run(&format!("meter set a1 {PROFILE}"));
    for (value, meters) in [("yes", ["a1", "a2", "a3", "b1", "b2"].as_slice()), ("no", &["main", "a4", "a5"])] {
        let rows = String::from_iter(meters.iter().map(|meter| format!("{meter},R,pilot={value}\n")));
        town.import("meter import", &format!("name,region,labels\n{rows}"));
    }
    town.nodes[0].flush().await;
    // Station S then has a whole building and a meter outside of any, and the region has a main meter.
    for (meter, place) in [("b2", "building= household="), ("a5", "station= building= household=")] {
        town.run(&format!("meter assign {meter} {place} --from {} --reason wrong", town.day(DAYS + 100)));
    }
    town.store(|meter, day| (meter != "a2" || day < DAYS).then_some(day));
    // Each day that is rolled up would have all meters analysed again, at any point of the test.
    town.server.sql("UPDATE rollup_due SET marked_at = marked_at + INTERVAL 1 DAY").expect("they wait");
    town.analyse().await;
    assert_eq!(total(&town).await, "800 N=600 S=200");

    town.import(
        "billing import households",
        "region,station,building,household,area\nR,N,1,1,50\nR,N,1,9,70\nR,S,2,1,30\n",
    );
    let late = format!("meter,time,energy kWh\na2,{} 00:00,2425\n", town.day(0));
    town.import("billing import readings --reason late", &late);
    assert_eq!(total(&town).await, "805 N=605 S=200");

    town.run(&format!("meter assign a3 station=T --from {} --reason moved", town.day(4)));
    town.run(&format!("meter set a2 {PROFILE}"));
    town.run("meter set a4 labels.pilot=yes");
    town.nodes[0].flush().await;
    assert_eq!(total(&town).await, "1205 N=885 S=200 T=120");
    assert_eq!(kwh(&heat(&town.heat(), PROFILE).await), "305 R=305");
    assert_eq!(kwh(&heat(&town.heat(), "pilot=yes").await), "1205 R=1205");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_past_heat_of_a_renamed_station_is_under_its_new_name() {
    let Some(town) = Town::open(1, "").await else { return };
    town.store(|_, day| Some(day));
    town.analyse().await;
    let before = kwh(&heat(&town.heat(), "").await);
    assert!(before.contains(" S="), "{before}");
    town.run("place rename station=S --to station=T --yes");
    town.nodes[0].flush().await;
    town.until_analysed().await;
    assert_eq!(kwh(&heat(&town.heat(), "").await), before.replace(" S=", " T="));
}
