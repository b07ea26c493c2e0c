//! The network now: main meters, stale meters, areas, alarms and the curve.

use api_messages::admin as api;
use api_messages::admin::heat_client::HeatClient;
use tonic::Code;

use super::answer;
use super::town::{KWH, Town};
use crate::harness::access::Console;
use crate::harness::eventually;

const COLUMNS: &str = "energy_joule, volume_millilitre, power_milliwatt, flow_millilitre_per_hour, supply_milli_celsius, \
                       return_milli_celsius, valve, extra";
/// They join those of the town, which are read daily.
const MORE_METERS: &str = "name,station,building,household,line,dialect,address,schedule\n\
                           loose,,,,nowhere,mbus,20,every 15m\n\
                           water,S,2,1,nowhere,mbus,21,every 15m\n\
                           room,S,2,2,nowhere,mbus,22,every 15m\n\
                           fast,W,3,1,nowhere,mbus,23,every 1m\n";

/// The [`COLUMNS`] of a meter that reports everything, and cools its water to 40 °C.
pub(super) fn reported(kilowatts: i64, litres: i64, supply: i64) -> String {
    format!("1, 1, {kilowatts}000000, {litres}000, {supply}000, 40000, 1, NULL")
}

fn registers(kwh: i64) -> String {
    format!("{}, NULL, NULL, NULL, NULL, NULL, NULL, NULL", kwh * KWH)
}

/// Stores readings, each with its meter, the minutes that have passed since, and its [`COLUMNS`].
pub(super) fn store(town: &Town, readings: &[(&str, i64, String)]) {
    let insert = |(meter, minutes, values): &(&str, i64, String)| {
        let at = format!("@now - INTERVAL {minutes} MINUTE");
        format!(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, {COLUMNS}) \
             SELECT meter_id, {at}, 1, {at}, 1, 1, 1, 0, 1, '', '', {values} FROM meter WHERE name = '{meter}';"
        )
    };
    let inserts = String::from_iter(readings.iter().map(insert));
    let latest = "REPLACE INTO reading_latest SELECT meter_id, MAX(slot), 1 FROM reading GROUP BY meter_id";
    town.server.sql(&format!("SET @now = UTC_TIMESTAMP(3); {inserts} {latest}")).expect("the readings are written");
}

async fn now(client: &HeatClient<Console>, selector: &str) -> Result<api::GetHeatNowReply, Code> {
    let request = api::GetHeatNowRequest { selector: selector.to_owned(), descend: true, ..Default::default() };
    answer(async || client.clone().get_heat_now(request.clone()).await).await
}

/// The total, then the places within: the state, the kW, and the meters that count of those that should.
async fn powers(client: &HeatClient<Console>, selector: &str) -> String {
    let reply = now(client, selector).await.expect("an answer");
    let text = |place: &api::PlaceNow| {
        let kilowatts = place.power_kw.map_or("-".to_owned(), |power| power.value.to_string());
        let meters = place.power_kw.map_or(0, |power| power.meters);
        format!("{} {} {kilowatts} {meters}/{}", place.name, place.state, meters + place.stale_meters)
    };
    Vec::from_iter(reply.total.iter().chain(&reply.places).map(text)).join(", ").trim().to_owned()
}

async fn curve(town: &Town, selector: &str) -> api::GetHeatCurveReply {
    let request = api::GetHeatCurveRequest { selector: selector.to_owned() };
    answer(async || town.heat().get_heat_curve(request.clone()).await).await.expect("a curve")
}

/// The kW in their order, each once for as long as it lasts.
fn course(points: &[api::HeatPoint]) -> Vec<Option<f64>> {
    let mut course = Vec::from_iter(points.iter().map(|point| point.power_kw));
    course.dedup();
    course
}

#[tokio::test(flavor = "multi_thread")]
async fn the_network_now_counts_each_kilowatt_once_and_no_stale_meter_as_zero() {
    let Some(town) = Town::open(1, "").await else { return };
    town.import("meter import", MORE_METERS);
    town.nodes[0].flush().await;
    let all = &town.heat();
    assert_eq!(powers(all, "station=S,building=2").await, "2 stale - 0/4, 1 stale - 0/2, 2 stale - 0/2");
    assert_eq!(course(&curve(&town, "").await.points), [None]);

    let day = 24 * 60;
    store(
        &town,
        &[
            ("main", 2 * day, reported(50, 1_000, 80)),
            ("a1", 5, reported(9, 300, 70)),
            ("a2", 60, reported(3, 100, 66)),
            ("a3", 5, "1, 1, 0, 0, 21000, 20000, 2, NULL".to_owned()),
            ("a4", 2 * day, reported(7, 100, 70)),
            ("a5", day + 10, registers(100)),
            ("a5", 10, registers(148)),
            ("b1", 5, reported(5, 100, 70)),
            ("b2", 5, reported(6, 100, 70)),
            ("water", 5, "NULL, 1, NULL, 900000, 55000, NULL, NULL, NULL".to_owned()),
            ("room", 5, r#"NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"room_temp":16500}'"#.to_owned()),
            ("loose", 600, registers(0)),
            ("loose", 0, registers(10)),
            ("fast", 10, reported(4, 100, 70)),
        ],
    );
    let plant = powers(all, "").await;
    assert!(plant.ends_with(" 26 7/9, W stale - 0/1, S warning 11 2/2, N warning 14 4/5"), "{plant}");
    let unplaced = now(all, "").await.expect("the plant").unplaced;
    assert_eq!(unplaced.and_then(|it| it.power_kw).map(|power| power.value), Some(1.0));
    let north = now(all, "station=N").await.expect("a station");
    let total = north.total.expect("its total");
    let supply = total.supply_celsius.expect("water flows");
    assert_eq!((supply.value, supply.meters, supply.newest_at - supply.oldest_at), (69.0, 2, 55 * 60_000));
    assert_eq!((total.stale_main_meters, total.closed_valves, total.cold_homes), (1, 1, 0));
    assert_eq!(north.places[0].selector, "station=N,building=1,household=4", "the stale home of the only building");
    let text = town.run("heat now --for station=N");
    assert!(text.contains("building 1  warning") && text.contains("a main meter is stale"), "{text}");

    let south = &HeatClient::new(town.console_of("south", "--role viewer --area station=S"));
    let area = now(south, "").await.expect("the area").total.expect("its total");
    assert_eq!([area.power_kw, area.flow_m3_per_hour].map(|it| it.map(|it| it.value)), [Some(11.0), Some(0.2)]);
    assert_eq!((area.cold_homes, area.room_celsius.map(|room| room.value)), (1, Some(16.5)));
    assert_eq!(powers(south, "station=N").await, "none - 0/0");
    assert_eq!(now(all, "station=X").await.expect_err("a typing error"), Code::NotFound);

    store(&town, &[("main", 600, reported(16, 500, 72)), ("main", 0, reported(15, 500, 72))]);
    assert_eq!(powers(all, "station=N,name=*").await.split(',').next(), Some("N ok 15 1/1"));
    let station = curve(&town, "station=N").await;
    assert_eq!(course(&station.points), [Some(50.0), None, Some(16.0), Some(15.0)]);
    assert_eq!((course(&station.previous_points).pop(), station.meters), (Some(Some(50.0)), 1));

    store(&town, &[("b1", 0, reported(0, 100, 0))]);
    assert_eq!(powers(south, "household=1").await, "1 stale - 0/1", "a supply of 0.00 °C is a broken sensor's");

    let each_minute = (60..120).map(|minutes| ("fast", minutes, reported(2, 100, 70)));
    store(&town, &Vec::from_iter(each_minute.chain([("fast", 0, reported(4, 100, 70))])));
    assert_eq!(course(&curve(&town, "station=W").await.points), [None, Some(2.0), Some(4.0)]);
    assert!(town.run("heat now --for station=W --by time -o csv").lines().count() > 2 * 96);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_alarm_of_a_station_puts_it_first_and_shows_on_every_place_in_it() {
    let Some(town) = Town::open(1, "").await else { return };
    let warm = ["main", "a1", "a2", "a3", "a4", "a5"].map(|meter| (meter, 5, reported(3, 100, 70)));
    let cold = ["b1", "b2"].map(|meter| (meter, 5, reported(0, 100, 30)));
    store(&town, &[&warm[..], &cold[..]].concat());
    town.run("alarm rule set cold --quantity supply_temp --below 50 --duration 0s --severity critical");
    let all = &town.heat();
    let is_raised = || async { now(all, "station=S").await.ok()?.alarms.pop() };
    assert_eq!(eventually("the station has an alarm", is_raised).await.severity, "critical");
    let plant = now(all, "").await.expect("the plant");
    let states = Vec::from_iter(plant.places.iter().map(|it| (it.name.as_str(), it.state.as_str(), it.open_alarms)));
    assert_eq!(states, [("S", "critical", 1), ("N", "ok", 0)]);
    assert_eq!(powers(all, "station=S,building=2").await, "2 critical 0 2/2, 1 critical 0 1/1, 2 critical 0 1/1");
    for home in 1..=5 {
        town.run(&format!("meter set a{home} unit=1"));
    }
    assert_eq!(now(all, "station=N").await.expect("a station").places_total, 5, "the only unit is skipped too");
    let north = HeatClient::new(town.console_of("north", "--role viewer --area station=N"));
    let alarms = now(&north, "").await.expect("the area").alarms;
    assert!(alarms.iter().all(|alarm| !alarm.parameters.contains_key("rule")), "{alarms:?}");
}
