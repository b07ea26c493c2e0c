//! Records of the spools into the tables `reading` and `missed`, each once.
//!
//! ```text
//!   records in key order -> a part for each connection, no meter in two parts -> batch_rows in a transaction:
//!                    rows -> transaction --- committed
//!                              ^         `-- a row was refused, or it was too much at once
//!                              `- halves <--'                 v
//!                                                a half of one row -> table rejected
//! ```
//!
//! Writing again what was written changes nothing, whether or not its answer arrived. One bad row keeps no other from
//! being written. Where a connection fails nothing is lost of what another wrote, and the whole batch may be written
//! again.

mod audit;
mod checkpoint;
mod last_readings;
mod load_file;
mod meter_history;
mod pushed_order;
mod registry_tables;
mod rows;
mod transaction;

use std::collections::BTreeSet;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
pub use audit::{ActRow, drop_old_acts};
use base::clock::cluster_now;
use base::config;
use bytes::Bytes;
pub use checkpoint::{CheckpointRows, count_new_commands, first_checkpoint};
use futures::future::join_all;
use jiff::civil::Date;
pub use last_readings::{LastReading, last_readings, update_last_readings};
use mysql_async::Value;
use prost::Message;
pub(crate) use registry_tables::parity_cell;
pub use registry_tables::{CommandRow, LineRow, MeterRow, RegistryChanges, registered_ids, update_registry};
pub use rows::QUANTITIES;
use rows::RecordRow;
use sql::connection;
use sql::connection::{DatabaseError, Session, SessionPurpose, moment};
pub use transaction::MISSED_BUT_READ;
#[cfg(feature = "testing")]
pub use {
    audit::write_acts,
    registry_tables::{PlantLabels, write_commands},
};

use super::flagged;
use super::rollup::{RollupSpan, days_over, request};
use crate::count_marks;
use crate::plant_zone::PlantZone;

/// What became of a batch.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WriteResult {
    /// Records that are in the tables now.
    pub rows: u64,
    /// The indices of those records in the batch that are in the table `rejected`.
    pub rejected: Vec<usize>,
}

/// Bytes of a spool that cannot be read as a record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreadableRecord {
    /// The node whose spool it was.
    pub node: u64,
    pub bytes: Bytes,
    pub why: String,
}

const INSERT_REJECTED: &str = "INSERT INTO rejected \
    (digest, rejected_at, meter_id, slot_ms, node_id, error_code, error, record) \
    VALUES (UNHEX(SHA2(?, 256)), ?, ?, ?, ?, ?, ?, ?) ON DUPLICATE KEY UPDATE digest = rejected.digest";
const ERROR_CHARS: usize = 512;
/// Fewer rows are not worth a transaction of a second connection.
const LEAST_ROWS: usize = 100;
/// The server's error number.
const DEADLOCK: u16 = 1213;

/// Why one record is no row.
struct Rejection {
    /// Its index in the batch.
    index: usize,
    code: u16,
    text: String,
}

type RecordKey = (u64, u64, i32);

fn key(record: &SpoolRecord) -> RecordKey {
    (record.meter, record.slot, record.kind)
}

/// Records in the order of their keys, and the older one first where two have the same key. A server takes many slots
/// of one meter with less work than one slot of many meters.
pub fn in_key_order<'r>(records: impl Iterator<Item = &'r mut SpoolRecord>) -> Vec<&'r mut SpoolRecord> {
    let mut records: Vec<_> = records.map(|record| ((key(record), record.read_at()), record)).collect();
    records.sort_by_key(|(order, _)| *order);
    records.into_iter().map(|(_, record)| record).collect()
}

/// Writes batches over several connections to one server.
#[derive(Debug)]
pub struct RecordWriter {
    /// The first connection, which is free for other work between batches.
    pub session: Session,
    others: Vec<Session>,
    zone: PlantZone,
}

impl RecordWriter {
    pub async fn connect(config: &config::Mysql) -> Result<Self, DatabaseError> {
        let session = connection::connect(config, SessionPurpose::Write).await?;
        let mut others = Vec::new();
        for _ in 1..config.connections {
            others.push(connection::connect_to(session.endpoint(), config, SessionPurpose::Write).await?);
        }
        Ok(Self { session, others, zone: PlantZone::utc() })
    }

    pub fn sessions(&mut self) -> impl Iterator<Item = &mut Session> {
        std::iter::once(&mut self.session).chain(&mut self.others)
    }

    /// The zone of the plant, in whose days readings are rolled up.
    pub fn set_zone(&mut self, name: &str) {
        if self.zone.name() != name {
            self.zone = PlantZone::new(name);
        }
    }

    /// Writes `records`, which are [`in_key_order`]. `is_new` says of which of them the table can have no row yet;
    /// where it is wrong, writing only takes longer.
    pub async fn write(
        &mut self,
        records: &[&SpoolRecord],
        is_new: impl Fn(&SpoolRecord) -> bool,
    ) -> Result<WriteResult, DatabaseError> {
        debug_assert!(
            records.is_sorted_by_key(|record| (key(record), record.read_at())),
            "records have to be in key order"
        );
        // Before the rows, so that no summary uses counts of slots that are about to change.
        self.outdate_day_counts(records).await?;
        flagged::note(&mut self.session, records).await?;
        let rejections = self.write_by_all_connections(records, is_new).await?;
        for rejection in &rejections {
            if let Some(record) = records.get(rejection.index) {
                insert_rejected(&mut self.session, record, record.encode_to_vec(), rejection).await?;
            }
        }
        // After the rows: the spools keep their records until this is written, too, and send them again otherwise.
        let readings = records.iter().copied().filter(|record| matches!(record.content, Some(Content::Reading(_))));
        let days = past_days(&self.zone, readings);
        request(&mut self.session, RollupSpan::Day, days, cluster_now()).await?;
        self.outdate_day_counts(records).await?;
        // A pushed reading may have replaced one whose bits a correction has cleared meanwhile.
        let pushed = Vec::from_iter(records.iter().copied().filter(|record| record.heard_at > 0));
        flagged::note(&mut self.session, &pushed).await?;
        let slots = records.iter().map(|record| (record.meter, record.slot));
        count_marks::outdate_quarters(&mut self.session, slots, cluster_now()).await?;
        let rejected: Vec<_> = rejections.into_iter().map(|rejection| rejection.index).collect();
        Ok(WriteResult { rows: records.len().saturating_sub(rejected.len()) as u64, rejected })
    }

    async fn write_by_all_connections(
        &mut self,
        records: &[&SpoolRecord],
        is_new: impl Fn(&SpoolRecord) -> bool,
    ) -> Result<Vec<Rejection>, DatabaseError> {
        let mut batch = Vec::with_capacity(records.len());
        let mut before = None;
        for (index, record) in records.iter().enumerate() {
            let is_first = before.replace(key(record)) != Some(key(record));
            batch.push(BatchRecord { index, record, is_new: is_first && is_new(record) });
        }
        let parts = parts(&batch, 1 + self.others.len());
        let written = self.sessions().zip(&parts).map(|(session, part)| write_by_one_connection(session, part));
        let mut results = join_all(written).await;
        // While a day has few missed slots, MariaDB scans them in spite of the hint. The parts then lock each other's rows, and would
        // do so again whenever they are retried together.
        for ((session, part), result) in self.sessions().zip(parts).zip(&mut results) {
            if result.as_ref().is_err_and(|error| error.fault().code == DEADLOCK) {
                *result = write_by_one_connection(session, part).await;
            }
        }
        all_rejections(results)
    }

    async fn outdate_day_counts(&mut self, records: &[&SpoolRecord]) -> Result<(), DatabaseError> {
        let days = past_days(&self.zone, records.iter().copied());
        count_marks::outdate_days(&mut self.session, &self.zone, &days, cluster_now()).await
    }
}

/// The days of `records` that are over, with their meters.
fn past_days<'r>(zone: &PlantZone, records: impl Iterator<Item = &'r SpoolRecord>) -> BTreeSet<(Date, u64)> {
    days_over(zone, cluster_now(), records.map(|record| (record.meter, record.slot)))
}

#[derive(Debug, Clone, Copy)]
struct BatchRecord<'r> {
    index: usize,
    record: &'r SpoolRecord,
    /// Whether its row can meet no other, neither in the table nor of this batch.
    is_new: bool,
}

/// `batch` in at most `count` parts of about the same size. No meter is in two parts.
fn parts<'p, 'r>(batch: &'p [BatchRecord<'r>], count: usize) -> Vec<&'p [BatchRecord<'r>]> {
    let count = count.min(batch.len() / LEAST_ROWS).max(1);
    let mut parts = Vec::with_capacity(count);
    let mut rest = batch;
    for left in (1..=count).rev() {
        let size = rest.len() / left;
        let last_meter = rest.get(size.saturating_sub(1)).map(|last| last.record.meter);
        let end = rest.partition_point(|next| Some(next.record.meter) <= last_meter);
        let (part, others) = rest.split_at(end);
        parts.push(part);
        rest = others;
    }
    parts
}

/// Rows are made for one transaction at a time, which bounds the memory they take.
async fn write_by_one_connection(
    session: &mut Session,
    part: &[BatchRecord<'_>],
) -> Result<Vec<Rejection>, DatabaseError> {
    let mut rejections = Vec::new();
    for chunk in part.chunks(session.settings.batch_rows) {
        let mut rows = Vec::with_capacity(chunk.len());
        for BatchRecord { index, record, is_new } in chunk {
            match RecordRow::new(*index, record, *is_new) {
                Ok(row) => rows.push(row),
                Err(text) => rejections.push(Rejection { index: *index, code: 0, text }),
            }
        }
        rejections.extend(commit_or_reject(session, &rows).await?);
    }
    Ok(rejections)
}

/// Halves what is refused until it is a single row.
async fn commit_or_reject(session: &mut Session, rows: &[RecordRow<'_>]) -> Result<Vec<Rejection>, DatabaseError> {
    let mut waiting = vec![rows];
    let mut rejections = Vec::new();
    while let Some(part) = waiting.pop() {
        match (transaction::commit(session, part).await, part) {
            (Ok(()), _) => {}
            (Err(DatabaseError::BadRow(fault) | DatabaseError::TooLarge(fault)), [row]) => {
                rejections.push(Rejection { index: row.index, code: fault.code, text: fault.text });
            }
            (Err(DatabaseError::BadRow(_) | DatabaseError::TooLarge(_)), _) => {
                let (first, second) = part.split_at(part.len() / 2);
                waiting.extend([second, first]);
            }
            (Err(error), _) => return Err(error),
        }
    }
    Ok(rejections)
}

/// What every connection rejected. Where one failed, an error after which to connect anew comes before one after which
/// to try again.
fn all_rejections(results: Vec<Result<Vec<Rejection>, DatabaseError>>) -> Result<Vec<Rejection>, DatabaseError> {
    let mut rejections = Vec::new();
    let mut worst = None;
    for result in results {
        match result {
            Ok(more) => rejections.extend(more),
            Err(error @ DatabaseError::Retry(_)) => worst = worst.or(Some(error)),
            Err(error) => worst = Some(error),
        }
    }
    worst.map_or(Ok(rejections), Err)
}

/// Puts `unreadable` into the table `rejected`, once however often it is called. Its meter and slot are 0: nobody can
/// tell them.
pub async fn reject_unreadable(session: &mut Session, unreadable: &UnreadableRecord) -> Result<(), DatabaseError> {
    let UnreadableRecord { node, bytes, why } = unreadable;
    let record = SpoolRecord { node: *node, ..SpoolRecord::default() };
    let rejection = Rejection { index: 0, code: 0, text: why.clone() };
    insert_rejected(session, &record, bytes.to_vec(), &rejection).await
}

async fn insert_rejected(
    session: &mut Session,
    record: &SpoolRecord,
    bytes: Vec<u8>,
    rejection: &Rejection,
) -> Result<(), DatabaseError> {
    let text: String = rejection.text.chars().take(ERROR_CHARS).collect();
    let values = vec![
        bytes.clone().into(),
        moment("now", cluster_now().0).unwrap_or(Value::NULL),
        record.meter.into(),
        record.slot.into(),
        record.node.into(),
        rejection.code.into(),
        text.into(),
        bytes.into(),
    ];
    session.execute_with(INSERT_REJECTED, values).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(meter: u64, slot: u64, at: u64) -> SpoolRecord {
        SpoolRecord { meter, slot, at, ..SpoolRecord::default() }
    }

    #[test]
    fn records_are_sorted_by_meter_then_slot_then_age() {
        let mut records = [record(2, 1, 1), record(1, 2, 1), record(1, 1, 9), record(1, 1, 3)];
        let sorted = in_key_order(records.iter_mut());
        let sorted: Vec<_> = sorted.iter().map(|record| (record.meter, record.slot, record.at)).collect();
        assert_eq!(sorted, [(1, 1, 3), (1, 1, 9), (1, 2, 1), (2, 1, 1)]);
    }
}
