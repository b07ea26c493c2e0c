//! An engineer of Oak sends every call once for each of its fields that names something, with that field pointing into Elm.

use std::collections::HashMap;

use api_messages::names::{NamingField, naming_fields};
use tonic::Code;

use super::requests::{Api, send};
use super::two_communities;
use crate::billing::office::{Clerk, Office, pick};

/// Of Elm. An answer may have one only if the request had it.
const HIDDEN: [&str; 5] = ["secret", "elm-flat", "elm-line", "elm-radio", "e-1"];
const ELM_HOME: &str = "community=Elm,building=1,household=1";
const ELM_FILE: &str = "station,community,building,household,account,name\nsecret,Elm,1,1,O-1,Intruder\n";
/// What Elm's own engineer sees, and has to see unchanged.
const VIEWS: [&str; 17] = [
    "line export -",
    "meter export -",
    "schedule list -o json",
    "command list --open -o json",
    "command batches -o json",
    "alarm silences -o json",
    "alarm rule list -o json",
    "household list -o json",
    "account list E-1 -o json",
    "tariff list -o json",
    "issuer list -o json",
    "cost list -o json",
    "billing list -o json",
    "billing edits -o json",
    "mail list 1 -o json",
    "token list -o json",
    "radio token list -o json",
];

/// Gives Elm one of everything. Returns a name in Elm for each kind of `protocol/proto/names.toml`.
async fn things_of_elm(office: &Office, elm: &Clerk) -> HashMap<&'static str, String> {
    let admin = &office.admin;
    admin.write("key", &"ab".repeat(16));
    for command in [
        "line add elm-radio push:// community=Elm",
        "radio key add 12345678 --key-file key",
        "schedule set elm-policy 'daily 01:00' --for community=Elm --yes",
        "cost set 'secret cost' station=secret community=Elm building=1 --from 2025-01-01 --last-day 2025-12-31 --amount 6 --currency EUR",
        "reading enter elm-flat 5155 --time '2025-11-16 12:00' --reason secret",
        "billing draft --month 2025-11 --for community=Elm",
        "billing draft --month 2025-11 --for community=Oak",
        "alarm silence --for community=Elm --time 1d --reason secret",
        "alarm rule set elm-rule --for community=Elm,station=secret --quantity flow --above 999",
        // Its commands stay open, because no node may take the line.
        "line set elm-line requires=site=none --yes",
        "command submit --for community=Elm set-clock --deadline 1h --yes",
    ] {
        admin.run(command);
    }
    let command = pick(&admin.json("command list --open"), "commands/0/id");
    let given = [
        ("meter", "elm-flat"),
        ("meter_id", "2"),
        ("line", "elm-line"),
        ("account", "E-1"),
        ("run", "1"),
        ("mailing", "1"),
        ("issuer", "ElmWorks"),
        ("tariff", "elm"),
        ("place", ELM_HOME),
        ("selector", "community=Elm"),
        ("label_value", "Elm"),
        ("search", "elm"),
        ("policy", "elm-policy"),
        ("command", &command),
        ("batch", &command),
        ("alarm", "1"),
        ("silence", "1"),
        ("alarm_rule", "elm-rule"),
        ("edit", "1"),
        ("finding", "1"),
        ("user", "elm"),
        ("token", &pick(&elm.json("token list"), "tokens/0/id")),
        ("delivery_token", &pick(&admin.json("radio token create elm-radio secret"), "about/id")),
        ("serial_number", "12345678"),
        ("file", ELM_FILE),
    ];
    given.into_iter().map(|(kind, name)| (kind, name.to_owned())).collect()
}

/// A value of Oak for another field of the request, with which the call gets as far as it can.
fn own_value(tried: &NamingField, path: &str, is_text: bool) -> Option<&'static str> {
    let method = tried.call.rsplit('/').next()?;
    Some(match (method, path.rsplit('.').next()?) {
        ("DraftRun", "from" | "to") if tried.kind == "run" => return None,
        ("DraftRun", "run") => return None,
        (_, "run" | "mailing") => "2",
        ("SetCost" | "RemoveCost" | "GetBuilding" | "SetBuilding" | "RenamePlace", "place") => {
            "community=Oak,building=1"
        }
        ("RenamePlace", "labels") => "building=9",
        ("SetHousehold" | "SetAdvance", "place") => "community=Oak,building=1,household=1",
        ("SetHousehold" | "SetAdvance" | "PreviewMessage", "account") => "O-1",
        ("SetBuilding", "household") => "2",
        ("AssignMeter" | "Submit", "meter") => "oak-flat",
        (
            "SetTariff" | "SetIssuer" | "SetPolicy" | "SetCost" | "RemoveCost" | "Import" | "CreateDeliveryToken",
            "name",
        ) => "own",
        ("SetTariff" | "SetIssuer" | "SetPolicy", "selector") => "community=Oak",
        ("Import", "labels") => "community=Oak",
        ("Import", "line") => "nowhere",
        ("Import", "endpoint") => "tcp://127.0.0.1:3",
        ("Import", "dialect") => "mbus",
        ("Import", "address") => "9",
        ("SetIssuer" | "SetAccount", "address") => "Intruder Lane",
        ("Submit" | "SubmitBatch", "action") => "read-now",
        ("ControlBatch", "action") => "cancel",
        ("ImportFile", "kind") => "households",
        ("ExportRun", "format") => "html",
        ("SetPolicy" | "Import", "schedule") => "daily 02:00",
        ("SetRule", "name") => "own",
        ("SetRule", "quantity") => "flow",
        ("SetRule", "above") => "999",
        ("Silence", "valid_ms") => "60000",
        (_, "from" | "day") if is_text => "2025-11-01",
        (_, "to") if is_text => "2025-12-01",
        (_, "from") => "1761951600000",
        (_, "to") => "1764543600000",
        (_, "currency") => "EUR",
        (_, "amount" | "heat_price") => "1",
        _ => return None,
    })
}

#[tokio::test]
async fn no_call_reads_changes_or_blocks_what_a_field_names_in_another_area() {
    let Some(office) = two_communities().await else { return };
    let elm = office.user("elm", "--role engineer --area community=Elm");
    let outside = things_of_elm(&office, &elm).await;
    office.admin.run("user set oak --role engineer --area community=Oak");
    let oak = office.node.console_with(&pick(&office.admin.json("token create --for oak"), "token"));
    let seen_by_elm = || VIEWS.map(|view| elm.run(view));
    let keys = office.admin.json("radio key list");
    let before = seen_by_elm();

    let api = Api::new();
    let mut faults = Vec::new();
    for field in naming_fields() {
        let name = &outside[field.kind];
        let value = |path: &str, is_text| {
            if path == field.path { Some(name.clone()) } else { own_value(field, path, is_text).map(str::to_owned) }
        };
        let answer = send(oak.clone(), field.call, api.request(field.call, &value)).await;
        let is_refused =
            answer.as_ref().is_err_and(|status| matches!(status.code(), Code::NotFound | Code::PermissionDenied));
        let told = answer.unwrap_or_else(|status| status.message().to_owned()).to_lowercase();
        let reveals = HIDDEN.iter().any(|word| told.contains(word) && !name.to_lowercase().contains(word));
        if reveals || field.is_checked_before && !is_refused {
            faults.push(format!("{} with {} = {name}: {told}", field.call, field.path));
        }
    }
    assert_eq!(faults, [""; 0]);
    assert!(naming_fields().len() > 150);
    seen_by_elm().into_iter().zip(before).for_each(|(after, before)| assert_eq!(after, before));
    assert_eq!(office.admin.json("radio key list"), keys);
    for command in [
        "account set E-1 --address 'New Lane'",
        "tariff set elm --for community=Elm --from 2025-11-01 --currency EUR --heat-price 0.3",
        "issuer set ElmWorks --for community=Elm --address 'New Street'",
        "cost remove 'secret cost' station=secret community=Elm building=1 --from 2025-01-01 --yes",
        "billing draft 1",
        "billing issue 1 --yes",
    ] {
        elm.run(command);
    }
}
