//! Partitions for days that passed before hearth made the table.

use anyhow::{Context as _, Result};
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;

/// Each of `days` is its date and the next one. They must end before the first partition does.
pub async fn split_first_partition(conn: &mut Conn, days: impl Iterator<Item = [String; 2]>) -> Result<()> {
    split_first_partition_of("reading", conn, days).await
}

/// The same for another table than `reading`.
pub async fn split_first_partition_of(
    table: &str,
    conn: &mut Conn,
    days: impl Iterator<Item = [String; 2]>,
) -> Result<()> {
    let partition =
        |[day, end]: [String; 2]| format!("PARTITION p{} VALUES LESS THAN ('{end} 00:00:00'), ", day.replace('-', ""));
    let days: String = days.map(partition).collect();
    let first = "SELECT partition_name, partition_description FROM information_schema.partitions \
                 WHERE table_schema = DATABASE() AND table_name = ? AND partition_ordinal_position = 1";
    let (name, end): (String, String) =
        conn.exec_first(first, (table,)).await?.with_context(|| format!("{table} has no partitions"))?;
    let rest = format!("PARTITION {name} VALUES LESS THAN ({end})");
    Ok(conn.query_drop(format!("ALTER TABLE {table} REORGANIZE PARTITION {name} INTO ({days}{rest})")).await?)
}
