//! Gives the leader old days to archive, and exports them.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use api_messages::admin::ExportReadingsRequest;
use api_messages::admin::readings_client::ReadingsClient;
use mysql_async::Conn;
use tonic::{Response, Status};

use super::Client;

use crate::partitions::split_first_partition;
use crate::programs::Console;
use crate::random::Random;
use crate::suite::history::{ArchiveExport, DAY, Ms, READINGS_A_DAY, Span, now};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

/// Days since the newest of them: no bill of the run looks back so far.
const AGE: Ms = 400;
const DAYS_MAX: u32 = 100;
const PAUSE: Duration = Duration::from_secs(3);
/// Its readings have no values.
const METER: u64 = 1;

/// Waits until the first day is archived, and so the archive is marked.
pub async fn prepare(bed: &Testbed) -> Result<()> {
    let database = &bed.database;
    let dates = "SELECT CAST(UTC_DATE() - INTERVAL 10 DAY AS CHAR), CAST(UTC_DATE() - INTERVAL 9 DAY AS CHAR)";
    let days: Vec<(String, String)> = database.query(dates).await?;
    split_first_partition(&mut Conn::from_url(database.url().await).await?, days.into_iter().map(Into::into)).await?;
    database.query::<u8>("REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, 'UTC')").await?;
    retry("the first day is stored", async || store_day(bed, now() / DAY - AGE).await).await?;
    until_all_archived(bed).await
}

/// `length` is about that of the run.
pub async fn run(mut client: Client<'_>, length: Duration) {
    let bed = client.bed;
    let Some(mut day) = bed.recorder.with(|history| history.archive.days.keys().next().copied()) else { return };
    while client.pause(PAUSE.max(length / DAYS_MAX)).await {
        day -= 1;
        // A day counts only once the database has listed it, and a refusal is no violation.
        let work = async {
            let _ = store_day(bed, day).await;
            let _ = note_archived(bed).await;
            let _ = export(bed, &bed.api.any_node(&mut client.random)).await;
        };
        client.stop.run_until_cancelled(work).await;
    }
}

/// As late readings, and not while a dump is being loaded.
async fn store_day(bed: &Testbed, day: Ms) -> Result<()> {
    let slot = format!("'1970-01-01' + INTERVAL {day} DAY + INTERVAL seq HOUR");
    let insert = format!(
        "INSERT IGNORE INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw) \
         SELECT {METER}, {slot}, 2, {slot}, 1, 1, 1, 0, 1, '', '' \
         FROM seq_1_to_{READINGS_A_DAY}, aa_checkpoint JOIN zz_checkpoint USING (number)"
    );
    bed.database.query_at_once::<u8>(&insert).await.map(drop)
}

async fn note_archived(bed: &Testbed) -> Result<()> {
    let sql = "SELECT DATEDIFF(day, '1970-01-01') FROM archive_file WHERE is_verified = 1";
    for day in bed.database.query_at_once::<Ms>(sql).await? {
        bed.recorder.with(|history| {
            history.archive.days.entry(day).or_insert_with(now);
        });
    }
    Ok(())
}

/// The other checkers would take these readings for invented.
pub async fn until_all_archived(bed: &Testbed) -> Result<()> {
    retry("the old days are archived", async || {
        let sql = format!("SELECT 1 FROM reading WHERE slot < UTC_DATE() - INTERVAL {} DAY LIMIT 1", AGE / 2);
        ensure!(bed.database.query::<u8>(&sql).await?.is_empty(), "the database still has some");
        note_archived(bed).await?;
        ensure!(bed.recorder.with(|history| !history.archive.days.is_empty()), "none is listed");
        Ok(())
    })
    .await
}

/// After the last fault, an export has to succeed.
pub async fn export_at_end(bed: &Testbed) {
    let mut random = Random::new(bed.seed);
    let exported = retry("the export", async || Ok(export(bed, &bed.api.any_node(&mut random)).await?)).await;
    bed.recorder.with(|history| history.archive.error_at_end = exported.err().map(|error| format!("{error:#}")));
}

async fn export(bed: &Testbed, node: &str) -> Result<(), Status> {
    let began = now();
    let rows = bed.api.call_patiently(node, rows_by_day).await?;
    bed.recorder.with(|history| history.archive.exports.push(ArchiveExport { span: Span::since(began), rows }));
    Ok(())
}

async fn rows_by_day(console: Console) -> Result<Response<BTreeMap<Ms, u32>>, Status> {
    let to = (now() - AGE / 2 * DAY) as u64;
    let request = ExportReadingsRequest { meters: vec![format!("#{METER}")], to, ..Default::default() };
    let (mut parts, mut rows) = (ReadingsClient::new(console).export(request).await?.into_inner(), BTreeMap::new());
    while let Some(part) = parts.message().await? {
        part.rows.iter().for_each(|row| *rows.entry(row.slot as Ms / DAY).or_default() += 1);
        if part.total.is_some() {
            return Ok(Response::new(rows));
        }
    }
    Err(Status::aborted("the export has no last part"))
}
