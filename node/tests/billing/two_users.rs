//! Two users who have read the same object: the second save is refused, in every call that writes a whole one.

use serde_json::{Value, json};

use super::office::{Office, daily, pick};
use crate::harness::access;

const BUILDING: &str = r#"{"community": "Elm", "building": "3"}"#;

/// Makes a call as the administrator, over HTTP. Returns its reply or its error.
async fn call(office: &Office, name: &str, request: &Value, etag: Option<&str>) -> Value {
    let authorities = office.node.data_dir.join("certificates/authorities.pem");
    let tls = security::tls::to_services(Some(&authorities)).expect("the authorities");
    let client = reqwest::Client::builder().tls_backend_preconfigured(tls).no_proxy().build().expect("a client");
    let mut post = client.post(format!("https://{}/api/v1/{name}", office.node.address())).body(request.to_string());
    if let Some(etag) = etag {
        post = post.header("hearth-if-match", etag);
    }
    let post = post.header("hearth-reason", "a test").bearer_auth(access::token(&office.node.data_dir));
    serde_json::from_str(&post.send().await.expect("a response").text().await.expect("a body")).expect("JSON")
}

/// Returns the code of an error, or of the first row's; empty for a save that succeeded.
fn refusal(reply: &Value) -> String {
    let code = reply.get("error").map_or_else(|| reply.pointer("/errors/0/code"), |_| reply.get("code"));
    code.and_then(Value::as_str).unwrap_or_default().to_owned()
}

/// Each call that saves, with the call that reads its object, the path of the tag, and a request in which `@` is a digit.
const SAVES: [[&str; 5]; 16] = [
    [
        "Lines/Import",
        "Lines/Get",
        r#"{"name": "nowhere"}"#,
        "etag",
        r#"{"lines": [{"name": "nowhere", "repeats": @}], "options": {"columns": ["name", "repeats"]}}"#,
    ],
    [
        "Meters/Import",
        "Meters/Get",
        r#"{"name": "one"}"#,
        "etag",
        r#"{"meters": [{"name": "one", "labels": {"floor": "@"}}], "options": {"columns": ["name", "labels.floor"]}}"#,
    ],
    [
        "Billing/AssignMeter",
        "Meters/Get",
        r#"{"name": "one"}"#,
        "etag",
        r#"{"meter": "one", "labels": {"room": "@"}, "also_from_today": true}"#,
    ],
    [
        "Plant/SetCalendar",
        "Plant/GetCalendar",
        "{}",
        "etag",
        r#"{"calendar": {"zone": "Europe/Berlin", "season": "10-0@..04-30"}}"#,
    ],
    [
        "Plant/SetPolicy",
        "Plant/ListPolicies",
        "{}",
        "policies/0/etag",
        r#"{"policy": {"name": "p", "selector": "name=*", "schedule": "daily 0@:00"}}"#,
    ],
    ["Alarms/SetRule", "Alarms/ListRules", "{}", "rules/0/etag", r#"{"name": "r", "quantity": "flow", "above": "9@"}"#],
    [
        "Access/SetUser",
        "Access/ListUsers",
        "{}",
        "users/1/etag",
        r#"{"name": "zoe", "role": "viewer", "area": "building=@"}"#,
    ],
    ["Outlets/Change", "Outlets/List", "{}", "outlets/0/etag", r#"{"name": "erp", "settings": {"interval_s": 6@}}"#],
    [
        "Billing/SetHousehold",
        "Billing/ListHouseholds",
        "{}",
        "households/0/etag",
        r#"{"place": {"community": "Elm", "building": "3", "household": "1"}, "account": "A", "area": "5@"}"#,
    ],
    [
        "Billing/SetBuilding",
        "Billing/GetBuilding",
        r#"{"place": #}"#,
        "etag",
        r#"{"place": #, "flats": [{"household": "1", "area": "6@", "meter": "one"}]}"#,
    ],
    [
        "Billing/SetTariff",
        "Billing/ListTariffs",
        "{}",
        "tariffs/0/etag",
        r#"{"name": "t", "from": "2025-01-01", "currency": "EUR", "heat_price": "0.@", "preset": "germany"}"#,
    ],
    [
        "Billing/SetCost",
        "Billing/ListCosts",
        "{}",
        "costs/0/etag",
        r#"{"place": #, "name": "gas", "from": "2025-01-01", "to": "2026-01-01", "currency": "EUR", "amount": "@"}"#,
    ],
    [
        "Billing/SetAdvance",
        "Billing/ListAdvances",
        "{}",
        "advances/0/etag",
        r#"{"account": "A", "day": "2025-01-01", "currency": "EUR", "amount": "@"}"#,
    ],
    [
        "Delivery/SetIssuer",
        "Delivery/ListIssuers",
        "{}",
        "issuers/0/etag",
        r#"{"name": "Works", "address": "Mill Lane @"}"#,
    ],
    [
        "Delivery/SetAccount",
        "Delivery/ListAccounts",
        "{}",
        "accounts/0/etag",
        r#"{"account": "A", "address": "Elm Road @"}"#,
    ],
    ["Commands/SetValveRules", "Commands/GetValveRules", "{}", "etag", r#"{"reason_to_close": @ is even}"#],
];

fn request(template: &str, digit: u8) -> Value {
    let text = template.replace("@ is even", &digit.is_multiple_of(2).to_string());
    serde_json::from_str(&text.replace('@', &digit.to_string()).replace('#', BUILDING)).expect("JSON")
}

#[tokio::test]
async fn of_two_saves_that_have_read_the_same_object_one_is_refused() {
    let Some(office) = Office::open(&["one,Elm,3,1,".to_owned()]).await else { return };
    office.admin.run("outlet add erp http://127.0.0.1:1/");
    for [save, read, query, path, template] in SAVES {
        let etag = async || pick(&call(&office, read, &request(query, 0), None).await, path);
        let saved =
            async |digit, etag: &str| refusal(&call(&office, save, &request(template, digit), Some(etag)).await);
        assert_eq!(refusal(&call(&office, save, &request(template, 1), None).await), "", "{save} without a tag");
        let opened = etag().await;
        assert_eq!(saved(2, &opened).await, "", "{save}");
        let present = etag().await;
        assert_eq!(saved(3, &opened).await, "changed-meanwhile", "{save}");
        assert_eq!(saved(3, "none").await, "exists-already", "{save}");
        assert_eq!(etag().await, present, "{save} was refused, and has changed something");

        let (one, other) = tokio::join!(saved(3, &present), saved(5, &present));
        let refusals = [one, other].into_iter().filter(|code| !code.is_empty()).count();
        assert_eq!(refusals, 1, "{save}, twice at once");
    }
    let stale = call(&office, "Fleet/SetRules", &json!({}), Some("0123")).await;
    assert_eq!(refusal(&stale), "changed-meanwhile");
    let removal = call(&office, "Alarms/RemoveRule", &json!({"name": "r"}), Some("0123")).await;
    assert_eq!(refusal(&removal), "if-match-not-taken");
}

/// Saves the table of Elm 3 as its form does, after `edit` has changed it.
async fn save_table(office: &Office, edit: impl FnOnce(&mut Value)) -> Value {
    let place = request(BUILDING, 0);
    let shown = call(office, "Billing/GetBuilding", &json!({"place": place}), None).await;
    let mut table = json!({"place": place, "flats": shown["flats"], "main_meter": shown["main_meter"]});
    edit(&mut table);
    call(office, "Billing/SetBuilding", &table, Some(&pick(&shown, "etag"))).await
}

#[tokio::test]
async fn every_cell_of_a_saved_table_holds_and_meters_are_swapped_from_the_day_of_the_move() {
    let meters = ["main,Elm,3,,", "one,Elm,3,1,", "two,Elm,3,2,", "spare,,,,"].map(str::to_owned);
    let Some(office) = Office::open(&meters).await else { return };
    let admin = &office.admin;
    let used = |daily_kwh: i64| daily(-10..=40, move |day| 5_000 + daily_kwh * day);
    let exchanged = used(0).into_iter().map(|reading| super::office::Reading { device: "70012345ABCD0104", ..reading });
    office.store(&[("one", used(10)), ("two", used(12)), ("spare", exchanged.collect())]);
    admin.run("household set community=Elm building=3 household=1 --account A --name Ada --area 50");
    admin.run("household set community=Elm building=3 household=2 --account B --area 60");
    let flats = || admin.list("household flats community=Elm building=3", "flats", "household area name meter");

    assert_eq!(refusal(&save_table(&office, |table| table["flats"][0]["area"] = json!("")).await), "flat-area-emptied");
    let tenfold = save_table(&office, |table| {
        table["flats"][0]["area"] = json!("500");
        table["dry_run"] = json!(true);
    });
    assert_eq!(pick(&tenfold.await, "warnings"), "flat-area-unusual");
    let emptied = save_table(&office, |table| {
        table["main_meter"] = json!("");
        table["flats"][0]["name"] = json!("");
        table["from"] = json!("");
    });
    assert_eq!(pick(&emptied.await, "errors warnings"), "|flat-meter-leaves");
    assert_eq!(
        pick(&call(&office, "Billing/GetBuilding", &request(r#"{"place": #}"#, 0), None).await, "main_meter"),
        ""
    );
    assert_eq!(flats(), ["1|50||one", "2|60||two"]);

    let swap = |from: &'static str| {
        move |table: &mut Value| {
            table["flats"][0]["meter"] = json!("two");
            table["flats"][1]["meter"] = json!("one");
            table["from"] = json!(from);
        }
    };
    assert_eq!(refusal(&save_table(&office, swap("2199-01-01")).await), "flat-meter-moves-later");
    assert_eq!(
        pick(&save_table(&office, swap("2025-11-11")).await, "errors warnings"),
        "|flat-meter-moves-on flat-meter-moves-on"
    );
    office.node.flush().await;
    admin.run("billing draft --month 2025-11 --for household=*");
    assert_eq!(admin.list("billing statements 1", "statements", "account heat_kwh"), ["A|340", "B|320"]);

    // Only the meter's readings have this serial number.
    let by_serial = save_table(&office, |table| table["flats"][1]["meter"] = json!("70012345")).await;
    assert_eq!(refusal(&by_serial), "");
    assert_eq!(flats(), ["1|50||two", "2|60||spare"]);
}
