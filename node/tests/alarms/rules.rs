//! Alarm rules on a real cluster, with pushed readings.

use std::fmt::Write as _;

use api_messages::admin::ListAlarmsRequest;
use api_messages::admin::alarms_client::AlarmsClient;
use serde_json::Value;
use test_support::wmbus::Record;

use super::receivers::Webhook;
use crate::billing::office::{Clerk, items, pick};
use crate::harness::{eventually, free_port};
use crate::radio::network::{HOUR, Network, heard, heat_meter, now};

pub const STEP: u64 = 10 * 60_000;
const COLD_SUPPLY: &str = "--quantity supply_temp --below 50 --clears-at 55 --duration 30m";

/// Stations with two buildings each. Their homes have the numbers from 1 on, and slots of ten minutes.
pub struct Town {
    pub network: Network,
    webhook: Webhook,
    /// The slot of step 0.
    pub start: u64,
}

impl Town {
    pub async fn start(nodes: usize, stations: &[u32], settings: &str) -> Option<Self> {
        let webhook = Webhook::listen(free_port());
        let settings = format!(
            "[alarms]\nevery = \"200ms\"\n{settings}\n[alarms.webhook]\nurl = \"http://127.0.0.1:{}/\"\n",
            webhook.port
        );
        let network = Network::start_with(nodes, "", &settings).await?;
        let mut meters = "name,line,dialect,address,interval_s,station,building,household\n".to_owned();
        let homes =
            (1..).zip(stations).flat_map(|(station, homes)| (0..*homes).map(move |home| (station, home % 2 + 1)));
        for (serial, (station, building)) in (1..).zip(homes) {
            writeln!(meters, "{serial},town,wmbus,{serial},600,S{station},{building},{serial}").expect("a text");
        }
        network.admin.write("meters.csv", &meters);
        network.admin.run("meter import meters.csv");
        network.begin_backlog(&["roof"]).await;
        Some(Self { start: network.hour - 12 * HOUR, network, webhook })
    }

    /// Delivers, for each of `meters`, one supply temperature a step from `first_step` on, and waits until they are stored.
    pub async fn send(&self, node: usize, meters: impl IntoIterator<Item = u32>, first_step: u64, celsius: &[f64]) {
        let mut messages = Vec::new();
        for serial in meters {
            for (step, celsius) in (first_step..).zip(celsius).filter(|(_, celsius)| !celsius.is_nan()) {
                let records = [Record::kwh(step as u32), Record::supply_temp((celsius * 100.0).round() as i16)];
                messages.push(heard(&heat_meter(serial).clear(&records), self.start + step * STEP + 5_000, "roof"));
            }
        }
        assert_eq!(self.network.post(node, &messages).await, format!("{}|0|0|0|0", messages.len()));
        self.network.nodes[node].flush_running_nodes().await;
    }

    /// Such as `meter 3: 0 3 -`: the steps of its start, its opening and its end.
    pub fn text(&self, alarm: &Value) -> String {
        let step = |field: &str| match alarm[field].as_u64().expect("a time") {
            0 => "-".to_owned(),
            at => ((at - self.start) as f64 / STEP as f64).to_string(),
        };
        let subject = pick(alarm, "parameters/level parameters/name").replace('|', " ");
        format!("{subject}: {} {} {}", step("since"), step("opened_at"), step("ended_at"))
    }

    /// Waits until `clerk` sees these alarms of rules, the oldest first, and returns them.
    async fn expect(&self, clerk: &Clerk, expected: &[&str]) -> Vec<Value> {
        let shown = std::cell::RefCell::new(Vec::new());
        let has_them = async || {
            let listed = clerk.command("alarm list --all --code rule-broken -o json").output().ok()?;
            let listed: Value = serde_json::from_slice(&listed.stdout).ok()?;
            let alarms = Vec::from_iter(listed["alarms"].as_array()?.iter().rev().cloned());
            let texts = Vec::from_iter(alarms.iter().map(|alarm| self.text(alarm)));
            if shown.replace(texts.clone()) != texts {
                println!("{texts:?}");
            }
            (texts == expected).then_some(alarms)
        };
        eventually(&format!("the alarms are {expected:?}"), has_them).await
    }

    /// Waits until the webhook has these events of rules, each counted once.
    async fn expect_events(&self, expected: &[&str]) {
        let events = || {
            let mut events = self.webhook.events();
            events.retain(|event| event["alarm"]["code"] == "rule-broken");
            events.sort_by_key(|event| event["event"].as_u64());
            events.dedup_by_key(|event| event["event"].clone());
            Vec::from_iter(events.iter().map(|event| pick(event, "kind alarm/parameters/name")))
        };
        eventually(&format!("{expected:?} are sent"), async || (events().len() >= expected.len()).then_some(())).await;
        assert_eq!(events(), expected);
    }

    pub fn dry_run(&self, rule: &str) -> Vec<String> {
        let reply = self.network.admin.json(&format!("alarm rule set tried {rule} --dry-run"));
        items(&reply["trial"]["alarms"]).iter().rev().map(|alarm| self.text(alarm)).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_station_that_goes_cold_is_one_alarm_though_the_leader_dies_within_the_duration() {
    let Some(mut town) = Town::start(3, &[40, 6], "").await else { return };
    town.network.admin.run(&format!("alarm rule set cold-supply {COLD_SUPPLY} --severity critical"));
    town.send(0, 1..=46, 0, &[70.0, 70.0]).await;
    town.send(0, 1..=40, 2, &[30.0, 30.0]).await;
    let leader = town.network.nodes[0].ready().await.leader as usize - 1;
    let other = (leader + 1) % 3;
    town.network.nodes[leader].kill();
    let admin = Clerk::admin(town.network.dir.path(), &town.network.nodes[other]);

    town.send(other, 1..=40, 4, &[30.0, 30.0]).await;
    let alarm = town.expect(&admin, &["station S1: 2 5 -"]).await.remove(0);
    let what = "station S1: supply temperature below 50 °C at 40 of 40 meters, about 30 °C (rule cold-supply)";
    assert_eq!(pick(&alarm, "severity what place/station"), format!("critical|{what}|S1"));
    town.expect_events(&["opened|S1"]).await;

    // The next leader finds the alarm again, although the newest readings are within the dead band.
    town.send(other, 1..=40, 6, &[52.0]).await;
    town.network.nodes[leader].start();
    town.network.nodes[leader].ready().await;
    let second = town.network.nodes[leader].ready().await.leader as usize - 1;
    town.network.nodes[second].kill();
    let admin = Clerk::admin(town.network.dir.path(), &town.network.nodes[leader]);
    // Home 40 stays cold. The homes from 26 on are read later than the others, and get no alarm meanwhile.
    town.send(leader, [40], 7, &[30.0]).await;
    town.send(leader, 1..=25, 7, &[70.0]).await;
    town.expect(&admin, &["station S1: 2 5 7", "meter 40: 2 5 -"]).await;
    town.send(leader, 26..=39, 7, &[70.0]).await;
    town.send(leader, [40], 8, &[70.0]).await;
    town.expect(&admin, &["station S1: 2 5 7", "meter 40: 2 5 8"]).await;
    town.expect_events(&["opened|S1", "ended|S1", "opened|40", "ended|40"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_alarms_follow_the_stored_readings_and_a_backlog_notifies_only_of_what_still_holds() {
    let Some(town) = Town::start(1, &[12], "").await else { return };
    let admin = &town.network.admin;
    let gap = f64::NAN;
    admin.run(&format!("alarm rule set cold-supply {COLD_SUPPLY}"));
    // Over by the time it arrives; a broken sensor; too short; and one that holds across a gap and a broken sensor.
    town.send(0, [1], 0, &[40.0, 40.0, 40.0, 40.0, 52.0, 55.0]).await;
    town.expect(admin, &["meter 1: 0 3 5"]).await;
    town.send(0, [2], 0, &[70.0, 0.0, 0.0, 0.0, 0.0, 0.0]).await;
    town.send(0, [3], 0, &[40.0, 40.0, 40.0, 50.0, 40.0, 40.0]).await;
    town.send(0, [4], 0, &[70.0, gap, 40.0, gap, 99.98, 40.0, 99.98]).await;
    town.expect(admin, &["meter 1: 0 3 5", "meter 4: 2 5 -"]).await;
    assert_eq!(town.dry_run(COLD_SUPPLY), ["meter 1: 0 3 5", "meter 4: 2 5 -"]);

    // Late readings move the alarm's start, and then show that there was none.
    town.send(0, [4], 1, &[40.0]).await;
    town.expect(admin, &["meter 1: 0 3 5", "meter 4: 1 5 -"]).await;
    town.send(0, [4], 3, &[70.0]).await;
    town.expect(admin, &["meter 1: 0 3 5", "meter 4: 1 5 6"]).await;

    // A second event is a second alarm, also where one delivery has the end of the first.
    town.send(0, [3], 6, &[40.0, 40.0]).await;
    town.expect(admin, &["meter 1: 0 3 5", "meter 4: 1 5 6", "meter 3: 4 7 -"]).await;
    town.send(0, [3], 8, &[60.0, 60.0, 40.0, 40.0, 40.0, 40.0]).await;
    let alarms = town.expect(admin, &["meter 1: 0 3 5", "meter 4: 1 5 6", "meter 3: 4 7 8", "meter 3: 10 13 -"]).await;
    town.expect_events(&["opened|4", "ended|4", "opened|3", "ended|3", "opened|3"]).await;

    let request = format!(r#"{{"number": {}}}"#, alarms[2]["number"]);
    let mut curl = crate::connect::curl(&town.network.nodes[0], "/api/v1/Alarms/GetCurve");
    let curve = crate::connect::json(&crate::connect::fetch(curl.args(["--data", &request])).1);
    assert_eq!((curve["limit"].as_f64(), curve["clears_at"].as_f64()), (Some(50.0), Some(55.0)));
    let values = Vec::from_iter(items(&curve["points"]).iter().filter_map(|point| point["value"].as_f64()));
    assert_eq!(values, [40, 40, 40, 50, 40, 40, 40, 40, 60, 60, 40, 40, 40, 40].map(f64::from));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failure_that_was_over_when_its_readings_arrived_is_listed_as_one_alarm_and_not_sent() {
    let Some(town) = Town::start(1, &[6, 6], "").await else { return };
    let admin = &town.network.admin;
    admin.run(&format!("alarm rule set cold-supply {COLD_SUPPLY}"));
    // The newest readings overtake the backlog.
    town.send(0, 1..=6, 8, &[70.0]).await;
    town.send(0, 1..=6, 0, &[70.0, 30.0, 30.0, 30.0, 30.0, 30.0, 70.0]).await;
    town.expect(admin, &["station S1: 1 4 6"]).await;
    town.send(0, 7..=12, 0, &[30.0; 4]).await;
    town.expect(admin, &["station S1: 1 4 6", "station S2: 0 3 -"]).await;
    town.expect_events(&["opened|S2"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_critical_alarm_is_sent_again_until_it_is_acknowledged_and_ends_with_its_rule() {
    let Some(town) = Town::start(1, &[4, 4], "repeat_every = \"1s\"\nconsole = \"https://localhost\"").await else {
        return;
    };
    let admin = &town.network.admin;
    // The readings are there before the rule.
    town.send(0, 1..=8, 0, &[30.0; 4]).await;
    admin.run("alarm silence --for rule=cold,station=S2 --time 1h");
    admin.says(&format!("alarm rule set cold --for station=S2 {COLD_SUPPLY}"), &["for 30m, clears at 55 °C", "4"]);
    town.expect(admin, &["station S2: 0 3 -"]).await;
    admin.says(&format!("alarm rule set cold --for station=S1 {COLD_SUPPLY} --severity critical"), &["replaces"]);
    let sent = |kind: &str| {
        let events = town.webhook.events().into_iter();
        Vec::from_iter(events.filter(|event| event["kind"] == kind && event["alarm"]["code"] == "rule-broken"))
    };
    let reminder = eventually("it is sent again", async || sent("reminder").into_iter().nth(1)).await;
    assert!(pick(&reminder, "text").starts_with("still critical, not acknowledged: station S1"), "{reminder}");
    assert_eq!(pick(&reminder, "link"), format!("https://localhost/alarms/{}", reminder["alarm"]["number"]));
    assert_eq!(sent("opened").len(), 1, "the silenced alarm was sent");

    admin.run(&format!("alarm rule set later --for station=S2 {COLD_SUPPLY}"));
    let first_by = async |sort: &str| {
        let code = "rule-broken".to_owned();
        let request = ListAlarmsRequest { code, sort: sort.to_owned(), ..Default::default() };
        let listed = AlarmsClient::new(town.network.nodes[0].channel()).list(request).await.expect("a list");
        listed.into_inner().alarms.remove(0).severity
    };
    eventually("a newer warning opens", async || (first_by("").await == "warning").then_some(())).await;
    assert_eq!(first_by("severity").await, "critical");
    admin.run("alarm rule remove later");

    admin.run(&format!("alarm acknowledge {}", reminder["alarm"]["number"]));
    assert_eq!(admin.list("alarm rule list", "rules", "name below unit open_alarms"), ["cold|50|°C|1"]);
    admin.run("alarm rule remove cold");
    eventually("its end is sent", async || sent("ended").pop()).await;
    let number = |event: &Value| event["event"].as_u64();
    assert!(sent("reminder").iter().all(|reminder| number(reminder) < number(&sent("acknowledged")[0])));
    admin.says(
        "audit",
        &["set alarm rule cold: supply temperature below 50 °C", "replace alarm rule", "remove alarm rule"],
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rule_is_checked_and_stays_within_the_role_and_area_of_its_user() {
    let Some(town) = Town::start(1, &[4, 4], "").await else { return };
    let admin = &town.network.admin;
    for (options, why) in [
        (
            "--quantity energy --above 5",
            "is no present value, and no point of the selected devices: write one of power",
        ),
        ("--quantity supply_temp --below 122F", "from -50 to 250 °C"),
        ("--quantity supply_temp --below 50 --clears-at 45", "cannot clear at 45 °C"),
        ("--quantity flow --above 1 --duration 4d", "at most 72 hours"),
        ("--quantity flow --above 1 --in-season", "no heating season"),
        ("--quantity flow --above 1 --for statoin=S1", "statoin"),
    ] {
        admin.is_refused(&format!("alarm rule set wrong {options}"), why);
    }
    admin.is_refused("alarm rule remove wrong", "alarm rule");
    let user = |name: &str, options: &str| admin.user(&town.network.nodes[0], name, options);
    user("op", "--role operator").is_refused(&format!("alarm rule set own {COLD_SUPPLY}"), "engineer");

    town.send(0, 1..=8, 0, &[30.0; 4]).await;
    let north = user("north", "--role engineer --area station=S1,building=1");
    let south = user("south", "--role engineer --area station=S2");
    north.run(&format!("alarm rule set own {COLD_SUPPLY}"));
    let alarm = town.expect(&north, &["building 1: 0 3 -"]).await.remove(0);
    north.run(&format!("alarm acknowledge {}", alarm["number"]));
    admin.run(&format!("alarm rule set whole --for station=S1 {COLD_SUPPLY}"));
    let alarm = town.expect(&north, &["building 1: 0 3 -", "station S1: 0 3 -"]).await.remove(1);
    north.is_refused(&format!("alarm acknowledge {}", alarm["number"]), "area");
    assert_eq!(north.list("alarm rule list", "rules", "name selector"), ["own|station=S1,building=1"]);
    town.expect(&south, &[]).await;
    south.is_refused(&format!("alarm rule set other --for station=S1 {COLD_SUPPLY}"), "area");
    south.is_refused("alarm rule remove own", "area");
    south.is_refused(&format!("alarm rule set own {COLD_SUPPLY}"), "area");

    // The readings are of today and yesterday, and the season is half a year away.
    let month =
        jiff::Timestamp::from_millisecond((now() + 180 * 24 * HOUR).cast_signed()).expect("a moment").strftime("%m");
    admin.run(&format!("calendar set --season {month}-01..{month}-28 --yes"));
    assert_eq!(town.dry_run(COLD_SUPPLY), ["plant : 0 3 -"]);
    assert_eq!(town.dry_run(&format!("{COLD_SUPPLY} --in-season")), [""; 0]);
    // These meters send no flow, volume or power.
    admin
        .says(&format!("alarm rule set tried {COLD_SUPPLY} --while-flowing --dry-run"), &["0 alarms", "0 of 8 meters"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_alarm_of_a_renamed_station_stays_open_with_its_acknowledgement() {
    let Some(town) = Town::start(1, &[8, 4], "").await else { return };
    let admin = &town.network.admin;
    admin.run(&format!("alarm rule set cold-supply {COLD_SUPPLY}"));
    town.send(0, 1..=12, 0, &[70.0, 70.0]).await;
    town.send(0, 1..=8, 2, &[30.0, 30.0, 30.0, 30.0]).await;
    let number = pick(&town.expect(admin, &["station S1: 2 5 -"]).await[0], "number");
    admin.run(&format!("alarm acknowledge {number} --note 'on my way'"));

    admin.run("place rename station=S1 --to station=Harbour --yes");
    town.send(0, 1..=8, 6, &[30.0]).await;
    let is_reworded =
        async || pick(&admin.json(&format!("alarm show {number}")), "what").contains("station Harbour").then_some(());
    eventually("the alarm names the new station", is_reworded).await;
    town.send(0, 1..=8, 7, &[70.0]).await;
    let alarms = town.expect(admin, &["station Harbour: 2 5 7"]).await;
    assert_eq!(pick(&alarms[0], "number note"), format!("{number}|on my way"));
    town.expect_events(&["opened|S1", "acknowledged|S1", "ended|Harbour"]).await;
}
