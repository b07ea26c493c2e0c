//! A resident's call: the search, and the verdict on a home.

use api_messages::admin as api;
use api_messages::admin::homes_client::HomesClient;
use api_messages::admin::meters_client::MetersClient;
use tonic::Code;

use super::answer;
use super::now::{reported, store};
use super::town::Town;
use crate::harness::access::Console;
use crate::harness::eventually;

type Client = HomesClient<Console>;

const SENSORS: &str = "name,station,building,household,line,dialect,address,schedule\n\
                       r1,N,1,1,nowhere,mbus,21,every 1h\nr2,N,1,2,nowhere,mbus,22,every 1h\nr3,N,1,3,nowhere,mbus,23,every 1h\n\
                       valve,S,2,2,nowhere,cjt188,00000012345678,every 1h\n";
const HOUSEHOLDS: &str = "station,building,household,from,account,name\n\
                          N,1,1,,K-17,Jürgen Müller\nN,1,2,,K-170,Éva Horváth\nN,1,3,,K-3,Jan Mueller-Berg\nN,1,4,,K-4,Ana Petrović\n\
                          N,1,4,2020-05-01,K-5,Søren Weiß\nN,1,9,,K-9,王芳\nS,2,1,,K-21,Tom Muller\nS,2,2,,K-22,Lea Bergmann\n\
                          N,1,8,,K-8,Síle O’Brien–D'Arcy\n";

fn room(millidegrees: i64) -> String {
    format!("NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{{\"room_temp\":{millidegrees}}}'")
}

async fn home(client: &Client, selector: &str) -> Result<api::Home, Code> {
    answer(async || client.clone().get_home(api::GetHomeRequest { selector: selector.to_owned() }).await).await
}

/// The state and the codes of the verdicts.
async fn verdict(client: &Client, selector: &str) -> String {
    let home = home(client, selector).await.expect(selector);
    format!("{}: {}", home.state, Vec::from_iter(home.verdicts.into_iter().map(|it| it.code)).join(", "))
}

async fn first_sentence(client: &Client, selector: &str) -> String {
    home(client, selector).await.expect(selector).verdicts.remove(0).text
}

/// The accounts, or the paths of homes without one.
async fn found(client: &Client, search: &str) -> String {
    let request = api::FindHomesRequest { search: search.to_owned(), limit: 0 };
    let reply = answer(async || client.clone().find_homes(request.clone()).await).await.expect(search);
    assert_eq!(reply.database_error, "");
    Vec::from_iter(reply.homes.into_iter().map(|it| if it.account.is_empty() { it.path } else { it.account }))
        .join(", ")
}

#[tokio::test(flavor = "multi_thread")]
async fn the_verdict_names_the_cause_of_a_cold_home() {
    let Some(town) = Town::open(1, "").await else { return };
    town.import("meter import", SENSORS);
    town.nodes[0].flush().await;
    let all = &HomesClient::new(town.nodes[0].channel());
    let north = |number: u32| format!("building=1,household={number}");
    assert_eq!(verdict(all, &north(5)).await, "unknown: meter-never-read");
    assert_eq!(home(all, "household=1").await.expect_err("two buildings have one"), Code::InvalidArgument);
    assert_eq!(home(all, &north(77)).await.expect_err("a typing error"), Code::NotFound);

    store(
        &town,
        &[
            ("a1", 30, reported(3, 100, 70)),
            ("a2", 30, reported(1, 30, 70)),
            ("a3", 30, reported(0, 0, 22)),
            ("a4", 3 * 24 * 60, reported(3, 100, 70)),
            ("a5", 30, "1, 1, 0, 0, 21000, 20000, 2, NULL".to_owned()),
            ("r1", 30, room(21_000)),
            ("r2", 30, room(15_200)),
            ("r3", 30, room(20_000)),
            ("b1", 600, reported(3, 100, 70)),
            ("b2", 600, reported(3, 100, 70)),
        ],
    );
    assert_eq!(verdict(all, &north(1)).await, "heated: heated");
    assert_eq!(
        first_sentence(all, &north(2)).await,
        "The room is cold, at 15.2 °C, and the neighbours' are not: 20.5 °C."
    );
    assert_eq!(verdict(all, &north(3)).await, "idle: idle, room-warm, place-heated");
    assert_eq!(verdict(all, &north(4)).await, "unknown: meter-silent, place-heated");
    assert_eq!(verdict(all, &north(5)).await, "cold: valve-closed-on-site");
    let meters = MetersClient::new(town.nodes[0].channel());
    for (meter, state) in [("a5", "closed"), ("r1", "")] {
        let valve = answer(async || meters.clone().get_valve(api::GetMeterRequest { name: meter.to_owned() }).await);
        assert_eq!(valve.await.expect(meter).state, state);
    }
    store(&town, &[("r1", 20, room(16_000)), ("r3", 20, room(17_000))]);
    assert_eq!(verdict(all, &north(2)).await, "cold: rooms-cold, heated");
    store(&town, &[("r1", 10, room(21_000)), ("main", 10, reported(0, 0, 60))]);
    assert_eq!(
        first_sentence(all, &north(1)).await,
        "No water flows in all of station N.",
        "the home's reading is older"
    );

    store(&town, &[("b1", 20, reported(0, 100, 41)), ("b2", 20, reported(0, 100, 41))]);
    assert_eq!(
        first_sentence(all, "building=2,household=1").await,
        "The supply of station S is cold: 41.0 °C, where it had 70.0 °C."
    );
    let caretaker = &HomesClient::new(town.console_of("caretaker", "--role clerk --area building=2"));
    assert!(first_sentence(caretaker, "household=1").await.starts_with("The supply of building 2 is cold"));
    assert_eq!(home(caretaker, "station=N,building=1,household=1").await.expect_err("it is outside"), Code::NotFound);
    store(&town, &[("b1", 10, reported(2, 100, 58)), ("b2", 10, reported(2, 100, 58))]);
    assert_eq!(verdict(caretaker, "household=1").await, "heated: heated");
    town.run("alarm rule set cold --for station=S --quantity supply_temp --below 60 --duration 0s");
    let is_alarmed = || async { home(all, "building=2,household=1").await.ok().filter(|home| !home.alarms.is_empty()) };
    assert_eq!(eventually("the station has an alarm", is_alarmed).await.verdicts[0].code, "supply-cold");
    town.run("alarm rule remove cold");

    // No node has its line, so the command is given its end here.
    town.run("command submit valve valve-close --yes --reason arrears");
    town.run("command cancel 1");
    town.nodes[0].flush().await;
    let closed = "building=2,household=2";
    let event = home(caretaker, closed).await.expect("a home").history.remove(0);
    assert_eq!((event.what.as_str(), event.reason.as_str()), ("valve-close on meter valve: cancelled", "arrears"));
    assert!(!verdict(caretaker, closed).await.contains("valve"), "a cancelled command has closed nothing");
}

/// Stores a command that ended so many minutes ago.
fn store_command(town: &Town, meter: &str, action: &str, state: &str, minutes: i64) {
    let at = format!("UTC_TIMESTAMP(3) - INTERVAL {minutes} MINUTE");
    let sql = format!(
        "INSERT INTO command (command_id, meter_id, line_id, action, idempotency_key, requested_at, deadline, ended_at, state, detail, \
         starts, asked_by) SELECT 1000 * meter_id + 999 - {minutes}, meter_id, 1, '{action}', '', {at}, {at}, {at}, '{state}', '', '[]', \
         'li' FROM meter WHERE name = '{meter}'"
    );
    town.server.sql(&sql).expect("the command is written");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reading_from_before_a_valve_was_opened_says_nothing_about_now() {
    let Some(town) = Town::open(1, "").await else { return };
    let all = &HomesClient::new(town.nodes[0].channel());
    let north = |number: u32| format!("building=1,household={number}");
    let closed = || "1, 1, 0, 0, 21000, 20000, 2, NULL".to_owned();
    let heated = || reported(3, 100, 70);
    store(&town, &[("a1", 30, closed()), ("a2", 50, heated()), ("a3", 30, heated()), ("a4", 30, closed())]);
    for meter in ["a1", "a2", "a4"] {
        store_command(&town, meter, "valve-close", "verified", 40);
    }
    for (meter, state) in [("a1", "verified"), ("a2", "verified"), ("a3", "verified"), ("a4", "unknown")] {
        store_command(&town, meter, "valve-open", state, 20);
    }
    assert_eq!(verdict(all, &north(1)).await, "unknown: not-read-since-opening");
    assert_eq!(home(all, &north(1)).await.expect("a home").now.expect("its state").power_kw, None);
    assert_eq!(verdict(all, &north(2)).await, "unknown: not-read-since-opening", "it was read before the closing");
    assert_eq!(verdict(all, &north(3)).await, "heated: heated", "its valve was never closed");
    assert_eq!(verdict(all, &north(4)).await, "cold: valve-told-to-open");
    store(&town, &[("a1", 15, heated()), ("a2", 15, reported(0, 0, 70))]);
    assert_eq!(verdict(all, &north(1)).await, "heated: heated");
    assert_eq!(verdict(all, &north(2)).await, "idle: idle, place-heated");

    let still = || "1, 1, 0, 100, 22000, 21000, 1, NULL".to_owned();
    store_command(&town, "main", "valve-close", "verified", 12);
    store(&town, &[("main", 10, closed()), ("a1", 10, still()), ("a2", 10, still()), ("a3", 10, still())]);
    assert!(verdict(all, &north(1)).await.starts_with("cold: main-valve-closed"));
    store_command(&town, "main", "valve-open", "verified", 5);
    assert_eq!(verdict(all, &north(1)).await, "unknown: not-read-since-opening");
    assert!(first_sentence(all, &north(1)).await.contains("meter a1 has not been read since"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_search_finds_what_a_caller_says() {
    let Some(town) = Town::open(1, "").await else { return };
    town.store(|_, day| Some(day));
    town.import("billing import households", HOUSEHOLDS);
    town.run("account set K-170 --address Königstraße\u{a0}12 --email eva@example.org");
    town.run("tariff set all --from 2020-01-01 --currency EUR --heat-price 0.1");
    town.run(&format!("billing draft --from {} --to {}", town.day(10), town.day(3)));
    let all = &HomesClient::new(town.nodes[0].channel());
    let second = home(all, "building=1,household=2").await.expect("a home");
    let number = &second.statements[0].statement.as_ref().expect("a statement").number;
    let serial = town.server.sql("SELECT 70000000 + meter_id FROM meter WHERE name = 'a5'").expect("its serial number");
    for (said, expected) in [
        ("Muller", "K-17, K-3, K-21"),
        ("MUELLER jurgen", "K-17"),
        ("müller, building 2", "K-21"),
        ("horvath", "K-170"),
        ("soeren weiss", "K-5"),
        ("Petrovic", "K-4"),
        ("berg", "K-3, K-22"),
        ("王芳", "K-9"),
        ("O'Brien", "K-8"),
        ("obrien", "K-8"),
        ("D’Arcy", "K-8"),
        ("O´Brien-Darcy", "K-8"),
        ("K-17", "K-17, K-170"),
        ("koenigstrasse 12", "K-170"),
        ("koenigstrasse 112", ""),
        ("eva@example", "K-170"),
        ("flat 5", "K-5, N / 1 / 5"),
        (number, "K-170"),
        ("9-000001", ""),
        (serial.trim(), "N / 1 / 5"),
        ("(a[%_\\'", ""),
    ] {
        assert_eq!(found(all, said).await, expected, "{said}");
    }
    let south = &HomesClient::new(town.console_of("south", "--role clerk --area station=S"));
    for (said, expected) in [("Muller", "K-21"), ("K-17", ""), (number, ""), (serial.trim(), "")] {
        assert_eq!(found(south, said).await, expected, "{said}");
    }
    assert!(town.run("household list Petrovic").contains("K-4") && town.run("account list Weiss").contains("K-5"));
    for list in ["household list O'Brien-DArcy", "account list OBrien"] {
        assert!(town.run(list).contains("K-8"), "{list}");
    }
    assert!(town.run("home find petrovic").contains("2020-05-01"), "she has left");
    let text = town.run("home show building=1 household=4");
    assert!(text.contains("Ana Petrović (account K-4) moved out") && text.contains("Søren Weiß"), "{text}");
    assert_eq!(verdict(all, "household=9").await, "unknown: not-measured, place-heated", "it has no meter");
}
