//! The manual's recipe for Grafana, with its macro expanded as Grafana's MySQL data source does.

use crate::export::{fill, plant};

const MANUAL: &str = include_str!("../../../docs/guide/connect.md");
/// The first ten minutes of 2020, in UTC.
const TIME_FILTER: &str = "slot BETWEEN FROM_UNIXTIME(1577836800) AND FROM_UNIXTIME(1577837340)";

#[tokio::test]
async fn the_query_for_grafana_gives_a_series_for_each_meter_of_a_building() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    nodes[0].flush().await;
    fill(&server, 20);
    let query = MANUAL.split_once("## Grafana").and_then(|(_, recipe)| recipe.split("```").nth(1)?.strip_prefix("sql"));
    let query = query.expect("a query").replace("$__timeFilter(slot)", TIME_FILTER);
    let rows =
        server.sql(&format!("UPDATE meter SET building = '12' WHERE name = 'M0'; SET time_zone = '+00:00'; {query}"));
    let rows = rows.expect("it runs");
    assert_eq!(rows.lines().count(), 10, "{rows}");
    assert!(rows.starts_with("2020-01-01 00:00:00") && rows.trim_end().ends_with("M0\t10.000000"), "{rows}");
}
