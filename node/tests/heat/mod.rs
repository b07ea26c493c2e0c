//! Heat figures and findings, on real nodes and a real database.

mod commands;
mod comparison;
mod derived;
mod homes;
mod labels;
mod names;
mod now;
mod rooms;
mod suspension;
pub mod town;

use api_messages::admin as api;
use api_messages::admin::alarms_client::AlarmsClient;
use api_messages::admin::heat_client::HeatClient;
use api_messages::admin::meters_client::MetersClient;
use futures::TryStreamExt as _;
use tonic::Code;
use town::{DAYS, KWH, Town};

use crate::alarms::receivers::Webhook;
use crate::harness::access::Console;
use crate::harness::{eventually, free_port};

/// Two nodes of three are without a leader for a moment whenever one of them is slow.
async fn answer<T>(call: impl AsyncFn() -> Result<tonic::Response<T>, tonic::Status>) -> Result<T, Code> {
    let ask = || async {
        Some(call().await.map_err(|error| error.code())).filter(|it| !matches!(it, Err(Code::Unavailable)))
    };
    eventually("a node answers", ask).await.map(tonic::Response::into_inner)
}

/// Of the last ten days.
async fn heat(client: &HeatClient<Console>, selector: &str) -> api::GetHeatReply {
    let request = api::GetHeatRequest { selector: selector.to_owned(), days: 10, ..Default::default() };
    answer(async || client.clone().get_heat(request.clone()).await).await.expect("figures")
}

fn figures(reply: &api::GetHeatReply) -> api::HeatFigures {
    reply.total.as_ref().and_then(|total| total.figures).expect("a total")
}

/// The total's kWh, then those of the places within.
fn kwh(reply: &api::GetHeatReply) -> String {
    let of_place = |place: &api::HeatOfPlace| format!(" {}={}", place.name, place.figures.unwrap_or_default().energy());
    figures(reply).energy().to_string() + &reply.places.iter().map(of_place).collect::<String>()
}

async fn until_kwh(town: &Town, selector: &str, expected: &str) {
    eventually(expected, || async { (kwh(&heat(&town.heat(), selector).await) == expected).then_some(()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn figures_count_each_kilowatt_hour_once_within_the_area_and_follow_every_change_of_the_past() {
    let Some(town) = Town::open(1, "").await else { return };
    // b2 falls silent five days ago, and in truth stands still from then on.
    town.store(|meter, day| (meter != "b2" || day <= DAYS - 5).then_some(day));
    town.analyse().await;
    let all = town.heat();
    let plant = heat(&all, "").await;
    assert_eq!(kwh(&plant), "1900 N=1600 S=300");
    let total = figures(&plant);
    assert_eq!((total.energy_joule, total.volume_m3, total.days), (Some(1_900 * KWH), Some(55.1), 10));
    assert_eq!(
        (total.supply_celsius, total.return_celsius, total.estimated_share),
        (Some(70.0), Some(40.0), 100.0 / 1_900.0)
    );
    assert_eq!((plant.days.len(), plant.to, plant.total.and_then(|total| total.change)), (10, town.day(0), Some(0.0)));
    let whole = api::GetHeatRequest { meter: "a1".to_owned(), ..Default::default() };
    assert_eq!(figures(town.heat().get_heat(whole).await.expect("figures").get_ref()).days, DAYS as u32);
    let building = heat(&all, "station=N,building=1").await;
    assert_eq!(kwh(&building), "1600 1=100 2=200 3=300 4=400 5=500");
    assert_eq!(
        (building.below.and_then(|below| below.energy), &building.homes[4].meters),
        (Some(1_500.0), &vec!["a5".to_owned()])
    );
    let bill = town.run(&format!("report bill --from {} --to {} --for station=S -o json", town.day(10), town.day(0)));
    let bill: serde_json::Value = serde_json::from_str(&bill).expect("JSON");
    assert_eq!([&bill["rows"][0]["used"], &bill["rows"][1]["used"]], [100 * KWH, 200 * KWH], "{bill:#}");

    let of_area = |name, area| HeatClient::new(town.console_of(name, &format!("--role engineer --area {area}")));
    let (mut south, homes) = (of_area("south", "station=S"), of_area("homes", "name=a*"));
    assert_eq!(kwh(&heat(&south, "").await), "300 S=300");
    assert_eq!(figures(&heat(&south, "station=N").await).energy, None);
    assert_eq!(kwh(&heat(&homes, "").await), "1500 N=1500");
    assert_eq!(kwh(&heat(&all, "line=nowhere").await), "1900 N=1600 S=300");
    let foreign = api::GetHeatRequest { meter: "a1".to_owned(), ..Default::default() };
    assert_eq!(south.get_heat(foreign).await.expect_err("not theirs").code(), Code::NotFound);
    let in_gj = api::HeatSettings { unit: "GJ".to_owned(), ..Default::default() };
    assert_eq!(south.set_heat_settings(in_gj.clone()).await.expect_err("for the plant").code(), Code::PermissionDenied);

    town.import("billing import households", "station,building,household,area\nS,2,1,50\nS,2,2,100\n");
    town.import("billing import weather", &format!("day,temperature\n{},-3.5\n", town.day(1)));
    town.import(
        "billing import readings --reason late",
        &format!("meter,time,energy kWh\nb2,{} 00:00,2320\n", town.day(0)),
    );
    town.until_analysed().await;
    let station = heat(&south, "station=S").await;
    assert_eq!((kwh(&station).as_str(), figures(&station).kwh_per_m2), ("200 2=200", Some(1.333)));
    assert_eq!(station.days[9].outdoor_celsius, Some(-3.5));
    town.run("meter set b1 community=Elm");
    until_kwh(&town, "station=S", "200 2=100 Elm=100").await;
    town.run(&format!("meter assign a5 station=S --from {} --reason moved", town.day(4)));
    until_kwh(&town, "", "2000 N=1600 S=400").await;
    // Through the rollup, as the writer has it.
    town.store(|meter, day| Some(if meter == "main" { day.min(DAYS - 1) } else { day }));
    town.server.sql("UPDATE rollup_due SET marked_at = '2026-01-01'").expect("they have settled");
    until_kwh(&town, "", "1940 N=1440 S=500").await;
    town.heat().set_heat_settings(in_gj).await.expect("the unit is set");
    assert_eq!(kwh(&heat(&all, "").await), "6.984 N=5.184 S=1.8");

    let refused = town.try_run("meter set a1 labels=calibration_due=soon");
    assert!(
        !refused.status.success() && String::from_utf8_lossy(&refused.stdout).contains("is not a day"),
        "{refused:?}"
    );
    let serial = town.server.sql("SELECT 70000000 + meter_id FROM meter WHERE name = 'a3'").expect("its number");
    let search = api::ListMetersRequest { search: serial, ..Default::default() };
    let found = MetersClient::new(town.nodes[0].channel()).list(search).await.expect("a search").into_inner();
    assert_eq!(Vec::from_iter(found.meters.into_iter().filter_map(|meter| Some(meter.spec?.name))), ["a3"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_finding_opens_is_told_is_acknowledged_and_closes_although_the_leader_dies() {
    let port = free_port();
    let webhook = Webhook::listen(port);
    let Some(mut town) = Town::open(3, &format!("[alarms.webhook]\nurl = \"http://127.0.0.1:{port}/\"\n")).await else {
        return;
    };
    let told = async |kind: &str| {
        let is_it = |event: &serde_json::Value| event["alarm"]["code"] == "stuck-meter" && event["kind"] == kind;
        eventually(kind, || async { webhook.events().into_iter().find(is_it) }).await
    };
    town.store(|meter, day| Some(if meter == "a4" { day.min(DAYS - 4) } else { day }));
    let request = api::AnalyseRequest { from: town.day(DAYS), ..Default::default() };
    town.heat().analyse(request).await.expect("it is requested");
    let leader = usize::try_from(town.nodes[0].ready().await.leader).expect("few nodes") - 1;
    town.nodes.remove(leader).kill();
    town.until_analysed().await;

    let opened = told("opened").await;
    assert_eq!(
        opened["text"],
        "warning: meter a4 counts 0 kWh a day where 40 kWh are usual: the pipes are as warm as when water flows, and no volume is counted"
    );
    let [north, south] =
        ["N", "S"].map(|area| town.console_of(area, &format!("--role operator --area station={area}")));
    let list = async |console: &Console, state: &str| {
        let request = api::ListFindingsRequest { state: state.to_owned(), ..Default::default() };
        answer(async || HeatClient::new(console.clone()).list_findings(request.clone()).await)
            .await
            .expect("a list")
            .findings
    };
    let [finding] = list(&north, "").await.try_into().expect("one finding");
    assert_eq!((finding.meter.as_str(), finding.since, finding.cost), ("a4", town.day(4), 40.0));
    assert_eq!(heat(&town.heat(), "").await.places[0].open_findings, 1);
    let alarms = answer(async || AlarmsClient::new(south.clone()).list(api::ListAlarmsRequest::default()).await)
        .await
        .expect("alarms");
    assert!(list(&south, "all").await.is_empty() && alarms.alarms.iter().all(|alarm| alarm.code != finding.kind));

    let acknowledge = async |console: &Console| {
        let request = api::AcknowledgeFindingRequest { id: finding.id, note: "Li drives there".to_owned() };
        answer(async || HeatClient::new(console.clone()).acknowledge_finding(request.clone()).await).await
    };
    assert_eq!(acknowledge(&south).await.expect_err("not theirs"), Code::NotFound);
    let evidence = acknowledge(&north).await.expect("theirs").evidence.expect("evidence");
    assert_eq!(evidence.days.last().map(|day| (day.value, day.expected)), Some((Some(0.0), Some(40.0))));
    assert_eq!(told("acknowledged").await["alarm"]["acknowledged_by"], "N");
    let request = api::ExportFindingsRequest { format: "csv".to_owned(), ..Default::default() };
    let parts = answer(async || town.heat().export_findings(request.clone()).await).await.expect("a work list");
    let csv = String::from_utf8(parts.map_ok(|part| part.data).try_concat().await.expect("all of it")).expect("text");
    assert!(csv.contains(",stuck-meter,open,N / 1 / 4,,a4,") && csv.ends_with(",N,Li drives there\r\n"), "{csv}");

    town.store(|_, day| Some(day));
    town.analyse().await;
    assert_eq!(told("ended").await["alarm"]["number"], opened["alarm"]["number"]);
    assert_eq!((list(&north, "open").await.len(), list(&north, "closed").await.len()), (0, 1));
    assert_eq!(acknowledge(&north).await.expect_err("it has closed"), Code::FailedPrecondition);

    town.run(&format!("meter set b1 labels=calibration_due={}", town.day(0)));
    eventually("a label is judged at once", || async { list(&south, "open").await.pop() }).await;
    town.run("meter remove b1 --yes");
    eventually("a removed meter's finding closes", || async { list(&south, "closed").await.pop() }).await;
}
