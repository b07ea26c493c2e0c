//! `hearth database verify` and `hearth database rebuild`.

use serde_json::Value;

use super::town::{DAYS, Town};
use super::{heat, kwh};
use crate::harness::{complaint, eventually};

const SETTLE: &str = "UPDATE rollup_due SET marked_at = '2026-01-01'";

/// The first table of each set that has entries of this kind.
fn tables_with(kind: &str, reply: &Value) -> Vec<String> {
    let all = reply["derived"].as_array().expect("a list").iter();
    all.filter(|it| it[kind] != 0).map(|it| it["tables"][0].as_str().expect("a name").to_owned()).collect()
}

async fn until_right(town: &Town) -> Value {
    let is_right = || async {
        town.server.sql(SETTLE)?;
        let waiting = town.server.sql("SELECT COUNT(*) FROM rollup_due")?;
        town.until_analysed().await;
        let reply: Value = serde_json::from_slice(&town.try_run("database verify -o json").stdout).expect("JSON");
        (waiting.trim() == "0" && reply["wrong"] == 0 && tables_with("outdated", &reply).is_empty()).then_some(reply)
    };
    eventually("all derived tables are right", is_right).await
}

#[tokio::test(flavor = "multi_thread")]
async fn tables_that_were_changed_by_sql_are_named_and_rebuilt() {
    let Some(town) = Town::open(1, "").await else { return };
    town.store(|_, day| Some(day));
    town.analyse().await;
    let compared = tables_with("entries", &until_right(&town).await);
    let damaged = ["reading_latest", "flag_bitmap", "reading_day", "reading_month", "heat_meter_day", "heat_place_day"];
    assert!(damaged.iter().skip(2).all(|table| compared.contains(&(*table).to_owned())), "{compared:?}");

    let day = town.day(5);
    let changes = format!(
        "UPDATE reading_latest SET slot = '{}' LIMIT 1; \
         UPDATE reading SET quality = 8 WHERE slot = '{}' LIMIT 1; \
         UPDATE keeper_progress SET day = '2020-01-01', after_meter = 0 WHERE duty LIKE '%-flags'; \
         DELETE FROM reading_day WHERE day = '{day}' LIMIT 2; \
         UPDATE reading_month SET readings = 0 ORDER BY meter_id DESC LIMIT 1; \
         UPDATE heat_meter_day SET energy_joule = 1 WHERE day = '{day}' LIMIT 1; \
         UPDATE heat_place_day SET energy_joule = 2 * energy_joule WHERE day = '{day}'",
        town.midnight(DAYS - 1),
        town.midnight(DAYS),
    );
    town.server.sql(&changes).expect("they are changed");
    assert_ne!(kwh(&heat(&town.heat(), "").await), "1900 N=1600 S=300");
    let refused = town.try_run("database verify -o json");
    assert_eq!(refused.status.code(), Some(1), "{}", complaint(&refused));
    let mut wrong = tables_with("wrong", &serde_json::from_slice(&refused.stdout).expect("JSON"));
    wrong.sort_by_key(|table| damaged.iter().position(|it| it == table));
    assert_eq!(wrong, damaged);
    assert!(complaint(&town.try_run("database verify --from yesterday")).contains("yesterday"));

    assert!(town.run("database rebuild").contains("the leader rebuilds them"));
    until_right(&town).await;
    assert_eq!(kwh(&heat(&town.heat(), "").await), "1900 N=1600 S=300");
}
