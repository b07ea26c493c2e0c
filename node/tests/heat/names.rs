//! Selectors that name a unit or a home in many buildings.

use api_messages::admin as api;

use super::heat;
use super::town::{DAYS, KWH, Town};

const BUILDINGS: i64 = 202;

/// Of the last ten days: kWh, kWh per m2, and the number of places within. The places must give what the meters give, which
/// are added up one by one if the selector is also about a line.
async fn total(town: &Town, selector: &str) -> (f64, Option<f64>, u32) {
    town.until_analysed().await;
    let client = town.heat();
    let [stored, added] = [heat(&client, selector).await, heat(&client, &format!("{selector},line=nowhere")).await];
    let shown = |reply: &api::GetHeatReply| (reply.total.clone().map(|it| (it.figures, it.meters)), reply.days.clone());
    assert_eq!(shown(&stored), shown(&added), "{selector}");
    let figures = super::figures(&stored);
    (figures.energy(), figures.kwh_per_m2, stored.places_total)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_heat_of_a_common_name_follows_readings_areas_and_moves() {
    let Some(town) = Town::open(1, "").await else { return };
    let row = |n| format!("h{n},T,{n},A,left,nowhere,mbus,{},daily 00:00\n", 10 + n);
    let rows: String = (1..=BUILDINGS).map(row).collect();
    town.import("meter import", &format!("name,station,building,unit,household,line,dialect,address,schedule\n{rows}"));
    town.nodes[0].flush().await;
    // Each home takes 10 kWh a day. The last reading of h2 comes later.
    let days =
        (0..=DAYS).map(|day| format!("SELECT '{}' AS slot, {} AS joules", town.midnight(day), (100 + day) * 10 * KWH));
    let readings = format!(
        "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, quality, attempts, identity, raw) \
         SELECT meter_id, slot, 1, slot, 1, 1, 1, joules, 0, 1, CONCAT(70000000 + meter_id), '' FROM meter JOIN ({}) d \
         WHERE unit = 'A' AND NOT (name = 'h2' AND slot = '{}')",
        Vec::from_iter(days).join(" UNION "),
        town.midnight(DAYS)
    );
    town.server.sql(&readings).expect("the readings are written");
    town.store(|_, day| Some(day));
    // Each day that is rolled up would have all meters analysed again, at any point of the test.
    town.server.sql("UPDATE rollup_due SET marked_at = marked_at + INTERVAL 1 DAY").expect("they wait");
    town.analyse().await;
    assert_eq!(total(&town, "unit=A").await, (20_200.0, None, 202));
    assert_eq!(total(&town, "household=left").await, (20_200.0, None, 0));
    assert_eq!(total(&town, "household=*").await, (22_000.0, None, 0), "with the homes of other names");

    town.import("billing import households", "station,building,unit,household,area\nT,7,A,left,50\n");
    town.run(&format!("meter assign h1 unit=B household=right --from {} --reason moved", town.day(4)));
    town.import(
        "billing import readings --reason late",
        &format!("meter,time,energy kWh\nh2,{} 00:00,1215\n", town.day(0)),
    );
    assert_eq!(total(&town, "household=left").await, (20_165.0, Some(2.0), 0));
    assert_eq!(total(&town, "unit=A").await, (20_165.0, Some(2.0), 202));
    assert_eq!(total(&town, "unit=*").await, (20_205.0, Some(2.0), 203));

    town.run(&format!("meter assign h3 station=U --from {} --reason wrong", town.day(DAYS + 100)));
    town.until_analysed().await;
    for (selector, kwh) in [("household=left", 20_165.0), ("unit=A", 20_165.0), ("station=T,household=left", 20_065.0)]
    {
        assert_eq!(super::figures(&heat(&town.heat(), selector).await).energy(), kwh, "{selector}");
    }

    for meter in 4..=7 {
        town.run(&format!("meter set h{meter} household=right"));
        town.run(&format!("meter assign h{meter} household=right --from {} --reason wrong", town.day(DAYS + 100)));
    }
    town.nodes[0].flush().await;
    assert_eq!(total(&town, "household=left").await, (19_765.0, None, 0));
}
