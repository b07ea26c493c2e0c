//! Makes the town's past a year long, by copies of the days that were analysed. Analysing a year would take an hour.
//!
//! The copies have figures, days and closed findings, but no readings: as if these had moved to the archive.

use anyhow::{Context as _, Result};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};

const YEAR_DAYS: u32 = 365;
/// Each with the column by which its rows are copied in parts, and the table that lists its values.
const TABLES: [(&str, &str, &str); 4] = [
    ("heat_meter_day", "meter_id", "meter"),
    ("reading_day", "meter_id", "meter"),
    ("heat_place_day", "place_id", "heat_place"),
    ("heat_unit_day", "place_id", "heat_place"),
];
const IDS_AT_ONCE: usize = 500;

/// `days` before today are there.
pub async fn lengthen(url: &str, days: u32) -> Result<()> {
    let mut conn = Conn::new(Opts::from_url(url)?).await.context("the database")?;
    let shifts = Vec::from_iter((1..YEAR_DAYS.div_ceil(days)).map(|copy| format!("SELECT {} AS shift", copy * days)));
    if shifts.is_empty() {
        return Ok(());
    }
    let shifts = format!("({}) shifts", shifts.join(" UNION ALL "));
    conn.query_drop("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED").await?;
    for (table, key, list) in TABLES {
        let (columns, values) = shifted_columns(&mut conn, table).await?;
        let ids: Vec<String> = conn.query(format!("SELECT CAST({key} AS CHAR) FROM {list} ORDER BY {key}")).await?;
        for ids in ids.chunks(IDS_AT_ONCE) {
            let sql = format!(
                "INSERT IGNORE INTO {table} ({columns}) SELECT {values} FROM {table} t JOIN {shifts} WHERE t.{key} IN ({}) \
                 AND t.day >= UTC_DATE() - INTERVAL {days} DAY AND t.day - INTERVAL shift DAY >= UTC_DATE() - INTERVAL {YEAR_DAYS} DAY \
                 ORDER BY t.{key}, t.day - INTERVAL shift DAY",
                ids.join(",")
            );
            conn.query_drop(sql).await.with_context(|| format!("table {table}"))?;
        }
    }
    // As many findings as are open now have closed in each week.
    let (columns, values) = shifted_columns(&mut conn, "finding").await?;
    let values =
        values.replace("t.is_open", "NULL").replace("t.closed_at", "t.opened_at").replace("t.finding_id", "NULL");
    let weeks = Vec::from_iter((1..52).map(|week| format!("SELECT {} AS shift", week * 7))).join(" UNION ALL ");
    conn.query_drop(format!("INSERT INTO finding ({columns}) SELECT {values} FROM finding t JOIN ({weeks}) weeks"))
        .await?;
    Ok(conn.query_drop(format!("UPDATE heat_analysis SET from_day = UTC_DATE() - INTERVAL {YEAR_DAYS} DAY")).await?)
}

/// Their names, and their values in a row `t`, with each day and moment `shift` days earlier.
async fn shifted_columns(conn: &mut Conn, table: &str) -> Result<(String, String)> {
    let sql = "SELECT column_name, data_type LIKE 'date%' FROM information_schema.columns \
               WHERE table_schema = DATABASE() AND table_name = ? ORDER BY ordinal_position";
    let columns: Vec<(String, bool)> = conn.exec(sql, (table,)).await?;
    let value =
        |(name, is_time): &(String, bool)| format!("t.{name}{}", if *is_time { " - INTERVAL shift DAY" } else { "" });
    let names = Vec::from_iter(columns.iter().map(|(name, _)| name.as_str())).join(", ");
    Ok((names, Vec::from_iter(columns.iter().map(value)).join(", ")))
}
