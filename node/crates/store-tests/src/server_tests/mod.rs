#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing)]

mod analysis;
mod archive;
mod bills;
mod connection;
mod dump;
mod export;
mod feed;
mod flagged;
mod galera;
mod ledger;
mod ledger_open_hours;
mod ledger_packs;
mod ledger_pages;
mod ledger_query;
mod ledger_view;
mod long_history;
mod lookups;
mod pushed_order;
mod read;
mod recovery;
mod registry_tables;
mod rights;
mod rollup;
mod schema;
mod sites;
mod snapshots;
mod write;

use api_messages::peer::spool_record::{Content, Kind};
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading, SpooledValue};

use reading_store::{DatabaseError, RecordWriter, WriteResult, in_key_order};

/// 2026-11-23 09:00:00 UTC.
const NINE: u64 = 1_795_424_400_000;
const QUARTER: u64 = 15 * 60 * 1000;

fn reading(meter: u64, slot: u64, joule: i64) -> SpoolRecord {
    let reading = SpooledReading {
        values: vec![SpooledValue { quantity: 1, value: joule }, SpooledValue { quantity: 6, value: 65_123 }],
        meter_time: "2026-11-23T10:00:01".to_owned(),
        valve: 1,
        quality: 1,
        raw: vec![0x68, 0x00, 0xFF, 0x27],
        identity: "12345678".to_owned(),
        shape: 77,
        ..SpooledReading::default()
    };
    SpoolRecord {
        meter,
        line: 3,
        epoch: 2,
        node: 1,
        slot,
        kind: Kind::Scheduled.into(),
        at: slot + 1500,
        attempts: 1,
        origin: 0,
        content: Some(Content::Reading(reading)),
        command: 0,
        ..SpoolRecord::default()
    }
}

fn miss(meter: u64, slot: u64, reason: &str) -> SpoolRecord {
    let miss = SpooledMiss { reason: reason.to_owned(), detail: "three attempts".to_owned(), ..SpooledMiss::default() };
    SpoolRecord { content: Some(Content::Miss(miss)), ..reading(meter, slot, 0) }
}

trait WriteAll {
    /// Writes records in any order, as if none of them could be in the table yet.
    async fn write_all(&mut self, records: &[SpoolRecord]) -> Result<WriteResult, DatabaseError>;
}

impl WriteAll for RecordWriter {
    async fn write_all(&mut self, records: &[SpoolRecord]) -> Result<WriteResult, DatabaseError> {
        let mut records = records.to_vec();
        let records: Vec<_> = in_key_order(records.iter_mut()).into_iter().map(|record| &*record).collect();
        self.write(&records, |_| true).await
    }
}
