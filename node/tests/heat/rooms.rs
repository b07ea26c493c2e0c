//! Room temperatures, units across buildings, and what visits say of findings.

use api_messages::admin as api;
use jiff::ToSpan as _;

use super::town::{DAYS, Town};
use super::{figures, heat, kwh};

/// Name, place, and what it sends. Home 2 has two sensors and a thermostat on its radiator.
const SENSORS: [(&str, &str, &str); 6] = [
    ("r1", "N,1,1", r#"{"room_temp":20500}"#),
    ("r2a", "N,1,2", r#"{"room_temp":22000}"#),
    ("r2b", "N,1,2", r#"{"room_temp":24000}"#),
    ("r2c", "N,1,2", r#"{"room_temp":31000,"valve_percent":40000}"#),
    ("r5", "N,1,5", r#"{"room_temp":16000}"#),
    ("cellar", "N,1,", r#"{"room_temp":9000}"#),
];

pub(super) async fn add_sensors(town: &Town) {
    let row = |(address, (name, place, _))| format!("{name},{place},nowhere,mbus,{address},daily 00:00\n");
    let rows: String = (20..).zip(SENSORS).map(row).collect();
    town.import("meter import", &format!("name,station,building,household,line,dialect,address,schedule\n{rows}"));
    town.nodes[0].flush().await;
    let noon = |ago: i64| format!("SELECT '{}' AS slot", town.midnight(DAYS - ago) + 12.hours());
    let noons = Vec::from_iter((1..=DAYS).map(noon)).join(" UNION ");
    let of_sensor = |(name, _, extra)| {
        format!(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra) \
             SELECT meter_id, slot, 1, slot, 1, 1, 1, 0, 1, '', '', '{extra}' FROM meter, ({noons}) noons WHERE name = '{name}';"
        )
    };
    town.server.sql(&SENSORS.map(of_sensor).concat()).expect("the readings are written");
}

pub(super) async fn findings(town: &Town, state: &str, sort: &str) -> api::ListFindingsReply {
    let request = api::ListFindingsRequest { state: state.to_owned(), sort: sort.to_owned(), ..Default::default() };
    town.heat().list_findings(request).await.expect("findings").into_inner()
}

pub(super) fn meters(reply: &api::ListFindingsReply) -> String {
    Vec::from_iter(reply.findings.iter().map(|it| format!("{} {}", it.meter, it.kind))).join(", ")
}

#[tokio::test(flavor = "multi_thread")]
async fn homes_are_spread_around_their_target_and_a_dismissed_finding_stays_closed() {
    let Some(town) = Town::open(1, "").await else { return };
    add_sensors(&town).await;
    town.store(|meter, day| Some(if meter == "a4" { day.min(DAYS - 4) } else { day }));
    town.analyse().await;
    let station = heat(&town.heat(), "station=N").await;
    let spread = api::RoomFigures {
        home_days: 30,
        mean_celsius: 19.833,
        target_celsius: 20.0,
        cold: 10,
        on_target: 10,
        warm: 10,
        ..Default::default()
    };
    assert_eq!((kwh(&station).as_str(), figures(&station).rooms), ("1600 1=1600", Some(spread)));
    let homes = heat(&town.heat(), "station=N,building=1").await.homes;
    let mean = |home: &api::HeatOfPlace| Some(home.figures?.rooms?.mean_celsius);
    assert_eq!(Vec::from_iter(homes.iter().map(mean)), [Some(20.5), Some(23.0), None, None, Some(16.0)]);
    assert_eq!(figures(&heat(&town.heat(), "station=S").await).rooms, None);

    let found = findings(&town, "", "").await;
    assert_eq!(meters(&found), "r5 cold-home, a4 stuck-meter");
    assert_eq!(meters(&findings(&town, "", "place").await), "a4 stuck-meter, r5 cold-home");
    assert_eq!(meters(&findings(&town, "", "-place").await), "r5 cold-home, a4 stuck-meter");
    let [cold, stuck] = [0, 1].map(|rank| found.findings[rank].id);
    town.run(&format!("finding visit {cold} confirmed --note vented"));
    town.run(&format!("finding visit {stuck} dismissed --note away"));
    town.analyse().await;
    let all = findings(&town, "all", "").await;
    assert_eq!(
        [meters(&all), meters(&findings(&town, "closed", "").await)],
        ["r5 cold-home, a4 stuck-meter", "a4 stuck-meter"]
    );
    let counts = ["cold-home", "stuck-meter"].map(|kind| (all.visits[kind].confirmed, all.visits[kind].dismissed));
    assert_eq!((counts, all.findings[1].visits[0].note.as_str()), ([(1, 0), (0, 1)], "away"));
    town.run(&format!("finding visit {stuck} confirmed"));
    let reopened = findings(&town, "", "").await;
    assert_eq!((reopened.findings[1].id, reopened.visits["stuck-meter"].dismissed), (stuck, 0));
    assert!(town.run("finding export - --language de").contains("Durchflusssensor"));

    town.run("meter set r5 labels=target_room_temp=16.5");
    town.until("SELECT COUNT(*) = 1 FROM finding WHERE is_open").await;
    town.until_analysed().await;
    assert_eq!(figures(&heat(&town.heat(), "").await).rooms.map(|rooms| (rooms.cold, rooms.on_target)), Some((0, 20)));

    for meter in ["a1", "a2", "b1"] {
        town.run(&format!("meter set {meter} unit=1"));
    }
    super::until_kwh(&town, "unit=1", "400 1=100 2=200 1=100").await;
    for (offset, limit, expected) in
        [(0, 1, "400 1=100"), (1, 2, "400 2=200 1=100"), (2, 5, "400 1=100"), (3, 1, "400")]
    {
        let request =
            api::GetHeatRequest { selector: "unit=1".to_owned(), days: 10, offset, limit, ..Default::default() };
        let page = town.heat().get_heat(request).await.expect("a page").into_inner();
        assert_eq!((kwh(&page).as_str(), page.places_total), (expected, 3));
    }

    // Heat per m2 is that of the selected homes alone.
    town.import("billing import households", "station,building,unit,household,area\nN,1,1,1,50\nN,1,1,2,25\n");
    for (selector, expected) in
        [("household=1", ("200", Some(2.0))), ("household=1,name=a*", ("100", Some(2.0))), ("name=a3", ("300", None))]
    {
        let reply = heat(&town.heat(), selector).await;
        assert_eq!((figures(&reply).energy().to_string().as_str(), figures(&reply).kwh_per_m2), expected, "{selector}");
    }
}
