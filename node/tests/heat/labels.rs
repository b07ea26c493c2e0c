//! Selectors by a custom label, whose sums are stored for stations and regions.

use protocol::api::admin as api;

use super::town::{DAYS, Town};
use super::{heat, kwh};

const PROFILE: &str = "profile=mbus-generic";

/// The kWh of `pilot=yes`. Every answer must be the same once the stored sums cannot be found.
async fn total(town: &Town) -> String {
    town.until_analysed().await;
    let mut replies = [Vec::new(), Vec::new()];
    for replies in &mut replies {
        for selector in
            ["pilot=yes", "pilot=yes,region=R", "pilot=yes,station=N", "pilot=*", "pilot=no", "dialect=mbus", PROFILE]
        {
            replies.push(api::GetHeatReply { analysis: None, ..heat(&town.heat(), selector).await });
        }
        let page = api::GetHeatRequest {
            selector: "pilot=yes,region=R".to_owned(),
            days: 10,
            offset: 1,
            limit: 1,
            ..Default::default()
        };
        replies.push(api::GetHeatReply {
            analysis: None,
            ..town.heat().get_heat(page).await.expect("a page").into_inner()
        });
        town.server.sql("UPDATE heat_label_sum SET sum_id = ~sum_id").expect("they are hidden, or back");
    }
    assert_eq!(replies[0], replies[1]);
    kwh(&replies[0][1])
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sums_of_a_label_follow_readings_areas_moves_and_labels() {
    let Some(town) = Town::open(1, "").await else { return };
    town.run(&format!("meter set a1 {PROFILE}"));
    for (value, meters) in [("yes", ["a1", "a2", "a3", "b1", "b2"].as_slice()), ("no", &["main", "a4", "a5"])] {
        let rows = String::from_iter(meters.iter().map(|meter| format!("{meter},R,pilot={value}\n")));
        town.import("meter import", &format!("name,region,labels\n{rows}"));
    }
    town.until("SELECT COUNT(*) = 8 FROM meter WHERE region = 'R'").await;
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
    town.until("SELECT COUNT(*) FROM meter WHERE name = 'a4' AND labels LIKE '%yes%'").await;
    assert_eq!(total(&town).await, "1205 N=885 S=200 T=120");
    assert_eq!(kwh(&heat(&town.heat(), PROFILE).await), "305 R=305");
    town.until("SELECT COUNT(DISTINCT place_id) = 5 FROM heat_label_day").await;
    let of_dialect = kwh(&heat(&town.heat(), "dialect=mbus").await);

    // The plant is read from the sum of the region, and that from those of its stations.
    let marked = "UPDATE heat_label_day d JOIN heat_label_sum s ON s.sum_id = d.place_id JOIN heat_place p ON p.place_id = s.place_id \
                  SET energy_joule = (1 + p.depth) * energy_joule";
    town.server.sql(marked).expect("they are marked");
    assert_eq!(kwh(&heat(&town.heat(), "pilot=yes").await), "2290 R=2290");
    assert_eq!(kwh(&heat(&town.heat(), "pilot=yes,region=R").await), "3375 N=2655 S=600 T=120");
    assert_ne!(kwh(&heat(&town.heat(), "dialect=mbus").await), of_dialect);
    assert_eq!(kwh(&heat(&town.heat(), PROFILE).await), "915 R=915", "only its station has a sum");
}
