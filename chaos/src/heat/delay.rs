//! How long readings take from the reply to a visible row, while something else goes on.

use std::collections::HashMap;
use std::fmt;
use std::pin::pin;
use std::time::Duration;

use anyhow::{Context as _, Result};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};
use serde::Serialize;
use tokio::time::timeout;

/// A delay seems longer by up to this.
const LOOK_EVERY: Duration = Duration::from_millis(200);
/// Recent rows, and the milliseconds since their reply.
const AGES: &str = "SELECT meter_id, CAST(slot AS CHAR), TIMESTAMPDIFF(MICROSECOND, read_at, UTC_TIMESTAMP(3)) DIV 1000 \
                    FROM reading WHERE slot >= ? - INTERVAL 10 SECOND AND slot > UTC_TIMESTAMP() - INTERVAL 1 MINUTE \
                    AND read_at >= ?";

#[derive(Debug, Clone, Serialize)]
pub(super) struct Delay {
    readings: usize,
    median_ms: i64,
    longest_ms: i64,
    pub(super) missed_slots: u64,
}

impl Delay {
    pub(super) async fn during<T>(url: &str, work: impl Future<Output = T>) -> Result<(Self, T)> {
        let mut conn = Conn::new(Opts::from_url(url)?).await.context("the database")?;
        let began: String = conn.query_first("SELECT CAST(UTC_TIMESTAMP(3) AS CHAR)").await?.context("no time")?;
        let (mut work, mut first_seen) = (pin!(work), HashMap::new());
        let done = loop {
            let done = timeout(LOOK_EVERY, &mut work).await;
            for (meter, slot, age) in conn.exec::<(u64, String, i64), _, _>(AGES, (&began, &began)).await? {
                first_seen.entry((meter, slot)).or_insert(age);
            }
            if let Ok(done) = done {
                break done;
            }
        };
        let missed_slots =
            conn.exec_first("SELECT COUNT(*) FROM missed WHERE slot >= ?", (&began,)).await?.unwrap_or(0);
        let mut ages: Vec<_> = first_seen.into_values().collect();
        ages.sort_unstable();
        let [median_ms, longest_ms] = [ages.get(ages.len() / 2), ages.last()].map(|age| age.copied().unwrap_or(0));
        Ok((Self { readings: ages.len(), median_ms, longest_ms, missed_slots }, done))
    }
}

impl fmt::Display for Delay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { readings, median_ms, longest_ms, missed_slots } = self;
        write!(
            f,
            "{readings}, from reply to row median {median_ms} ms, longest {longest_ms} ms; {missed_slots} slots missed"
        )
    }
}
