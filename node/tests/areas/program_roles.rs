//! The roles readings and metrics see no tenant.

use api_messages::{Caller, callers};

use super::two_communities;
use crate::access::call;
use crate::billing::office::pick;
use crate::connect::{anonymous_curl, fetch};

/// Whoever adds a call here has made sure that it shows no tenant.
const OF_BOTH: [&str; 3] = ["Access/RemoveToken", "Access/WhoAmI", "Cluster/Status"];
const OF_READINGS: [&str; 8] = [
    "Database/Flush",
    "Plant/GetCalendar",
    "Readings/Export",
    "Readings/ExportParquet",
    "Readings/Feed",
    "Readings/List",
    "Readings/Watch",
    "Workbooks/Readings",
];
/// Of the homes, their tenants, and the label that somebody has used for a name.
const HIDDEN: [&str; 6] = ["Elm", "Oak", "Secret", "Olga", "E-1", "Ada"];

#[tokio::test(flavor = "multi_thread")]
async fn tokens_for_readings_and_for_metrics_show_no_tenant_by_any_call() {
    let Some(office) = two_communities().await else { return };
    let admin = &office.admin;
    admin.run("meter set elm-flat labels.tenant=Ada --yes");
    admin.run(&format!("line add cellar 127.0.0.1:{} community=Elm labels=caretaker=Ada", crate::field::serve([1])));
    admin.run("meter add live cellar 1 building=1 household=Olga --read");
    admin.run("meter remove oak-flat --yes");
    let erp = office.user("erp", "--role readings");
    office.user("prometheus", "--role metrics");
    let made = ["erp", "prometheus"].map(|user| admin.json(&format!("token create --for {user}")));
    let moment = |field| pick(&made[0]["details"], field).parse::<u64>().expect("a moment");
    assert!((moment("expires_at") - moment("created_at")).abs_diff(365 * 86_400_000) < 60_000, "a token lasts a year");
    assert_eq!(pick(&admin.json("token create --for erp --expires never"), "details/expires_at"), "0");
    let [readings, metrics] = made.map(|made| pick(&made, "token"));

    for (token, own) in [(&readings, OF_READINGS.as_slice()), (&metrics, &[])] {
        for (path, _) in callers().filter(|(_, needed)| *needed != Caller::Anyone) {
            let is_open = OF_BOTH.iter().chain(own).any(|name| path.ends_with(&format!(".{name}")));
            let refusal = call(office.node.console_with(token), path).await.err();
            let is_refused = refusal.is_some_and(|status| status.code() == tonic::Code::PermissionDenied);
            // An empty request asks for the leader's status.
            assert_eq!(is_refused, !is_open || path.ends_with("/Status"), "{path}");
        }
    }

    let get = |token: &str, path: &str| fetch(anonymous_curl(&office.node, path).args(["--oauth2-bearer", token]));
    erp.run("database flush");
    let rows = [
        erp.run("reading feed --cursor-file erp.cursor"),
        erp.run("reading export - --format csv --from 2025-01-01"),
        erp.run("reading list -o json"),
        get(&readings, "/api/v1/readings.csv?selector=building=1").1,
        get(&readings, "/api/v1/feed.csv").1,
    ];
    assert!(rows.iter().all(|text| text.contains("live")), "{rows:?}");
    assert!(rows[1].contains("oak-flat"), "a removed meter has its labels in the database");
    let others = [get(&metrics, "/metrics"), get(&metrics, "/api/v1/Cluster/Status?local=true")];
    assert!(others.iter().all(|(status, _)| *status == 200), "{others:?}");
    for text in rows.iter().chain(others.iter().map(|(_, text)| text)) {
        assert_eq!(HIDDEN.iter().find(|word| text.contains(**word)), None, "{text}");
    }
    let whole = admin.run("reading export - --format csv --from 2025-01-01");
    assert!(["Elm", "Oak", "Olga", "Ada"].iter().all(|word| whole.contains(word)), "others still see them");

    for selector in ["tenant=Ada", "household=Olga", "community=E*"] {
        for file in ["readings.csv", "feed.csv", "Readings/List"] {
            assert_eq!(get(&readings, &format!("/api/v1/{file}?selector={selector}")).0, 403, "{file} {selector}");
        }
    }
    assert_eq!(get(&readings, "/metrics").0, 403);
    assert_eq!(get(&metrics, "/api/v1/readings.csv").0, 403);

    admin.run("token create --for node --uses 1000 --expires 3650d");
    assert!(office.problem("join-token-lasting").await.contains("1000"));
}
