//! Copies the records of a spool of format 1, which have no checksums of their own, into a new spool.

use std::panic::AssertUnwindSafe;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use api_messages::peer::SpoolRecord;
use base::config;
use base::metrics::Metrics;
use bytesize::ByteSize;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _, stream};
use prost::Message as _;
use redb::{Database, ReadableDatabase as _, ReadableTable as _, TableDefinition};
use spool::{Spool, SpoolError};

const FILE: &str = "spool.redb";
const RECORDS: TableDefinition<u64, &[u8]> = TableDefinition::new("records");
const RECORDS_PER_COMMIT: usize = 10_000;
const CACHE_BYTES: usize = 32 << 20;

/// Makes the spool of the data directory `to` from that of `from`. Returns the number of records.
pub async fn convert(from: &Path, to: &Path) -> Result<u64> {
    let path = from.join(FILE);
    if !path.try_exists()? {
        return Ok(0);
    }
    // What was accepted once is kept, however old it is and whatever the limits are now.
    let unlimited = config::Spool {
        max_bytes: ByteSize::pib(1),
        max_age: Duration::from_secs(u32::MAX.into()),
        batch_records: RECORDS_PER_COMMIT,
        queue: RECORDS_PER_COMMIT,
        ..config::Spool::default()
    };
    let new = Spool::open(to, &unlimited, Metrics::default())?;
    // redb may panic over a damaged file. Unconstrained, no append yields before it is queued: the order is kept.
    let copied = AssertUnwindSafe(tokio::task::unconstrained(copy(&path, &new))).catch_unwind().await;
    new.close().await;
    match copied.unwrap_or_else(|_| Err(anyhow!("it is damaged"))) {
        Err(error) if !error.is::<SpoolError>() => Err(anyhow!(
            "{} cannot be read: {error:#}: restore it, or move it away to convert without its readings",
            path.display()
        )),
        copied => copied,
    }
}

async fn copy(path: &Path, new: &Spool) -> Result<u64> {
    let old = Database::builder().set_cache_size(CACHE_BYTES).set_check_integrity_on_open(true).open(path)?;
    let records = old.begin_read()?.open_table(RECORDS)?;
    let appends = stream::iter(records.iter()?).map(|row| async {
        let (sequence, bytes) = row?;
        let record = SpoolRecord::decode(bytes.value()).with_context(|| format!("record {}", sequence.value()))?;
        Ok(new.append(&record).await?)
    });
    appends.buffered(RECORDS_PER_COMMIT).try_fold(0, async |count, _| Ok(count + 1)).await
}
