//! What a database server is like, for `hearth doctor`: its settings, its speed, and whether its user may do what hearth does. It writes
//! only to a table of its own, which is gone afterwards.

use std::time::{Duration, Instant};

use base::clock::wall_now;
use mysql_async::Value;
use sql::connection::{DatabaseError, Session, cell};

/// The middle one of so many measurements counts.
const MEASUREMENTS: usize = 15;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerFacts {
    pub version: String,
    /// How far the server's clock is ahead of this machine's.
    pub clock_ahead_ms: i64,
    /// The longest statement it takes.
    pub packet_bytes: u64,
    /// Whether rows can go to it as files, which is fastest.
    pub takes_files: bool,
    /// Whether it keeps every commit when it loses its power.
    pub is_durable: bool,
    /// Its memory for tables.
    pub pool_bytes: u64,
    /// A question and its answer.
    pub round_trip: Duration,
    /// One row, committed.
    pub commit: Duration,
}

pub async fn examine(session: &mut Session) -> Result<ServerFacts, DatabaseError> {
    let table = format!("hearth_doctor_{}", std::process::id());
    let commit = try_rights(session, &table).await;
    // Whatever of it was made.
    session.execute(&format!("DROP VIEW IF EXISTS {table}_view")).await?;
    session.execute(&format!("DROP TABLE IF EXISTS {table}")).await?;
    let commit = commit?;
    let round_trip = measure(session, "DO 1").await?;
    let sql = "SELECT VERSION() AS version, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6)) DIV 1000 AS now_ms, \
               @@max_allowed_packet AS packet, CAST(@@local_infile AS UNSIGNED) AS takes_files, \
               CAST(@@innodb_flush_log_at_trx_commit AS UNSIGNED) AS flushes, @@innodb_buffer_pool_size AS pool";
    let rows = session.query(sql, Vec::<Value>::new()).await?;
    let now = wall_now().0;
    let facts = rows.first().and_then(|row| {
        Some(ServerFacts {
            version: cell(row, "version")?,
            clock_ahead_ms: cell::<u64>(row, "now_ms")?.cast_signed() - now.cast_signed(),
            packet_bytes: cell(row, "packet")?,
            takes_files: cell::<u64>(row, "takes_files")? != 0,
            is_durable: cell::<u64>(row, "flushes")? == 1,
            pool_bytes: cell(row, "pool")?,
            round_trip,
            commit,
        })
    });
    facts.ok_or_else(|| session.unexpected("answer", "to a question about its settings"))
}

/// Does what migrations and the writer do. Returns how long a commit takes.
async fn try_rights(session: &mut Session, table: &str) -> Result<Duration, DatabaseError> {
    session.execute(&format!("CREATE TABLE {table} (id BIGINT PRIMARY KEY, n BIGINT NOT NULL) ENGINE=InnoDB")).await?;
    session.execute(&format!("ALTER TABLE {table} ADD COLUMN text VARCHAR(10) NOT NULL DEFAULT ''")).await?;
    session.execute(&format!("CREATE VIEW {table}_view AS SELECT id FROM {table}")).await?;
    let commit = measure(session, &format!("REPLACE INTO {table} (id, n) VALUES (1, 1)")).await?;
    session.execute(&format!("DELETE FROM {table}")).await?;
    Ok(commit)
}

async fn measure(session: &mut Session, sql: &str) -> Result<Duration, DatabaseError> {
    let mut times = Vec::new();
    for _ in 0..MEASUREMENTS {
        let begun = Instant::now();
        session.execute(sql).await?;
        times.push(begun.elapsed());
    }
    times.sort_unstable();
    Ok(times.get(MEASUREMENTS / 2).copied().unwrap_or_default())
}
