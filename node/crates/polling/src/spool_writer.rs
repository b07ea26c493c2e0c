//! Writes a line's readings and missed slots into the spool. A line waits for that before it speaks again.
//!
//! ```text
//!   reading, missed slot --> record --> spool: Durable
//!                                         |
//!                                         +-- refused: tried again, and the line waits; but with spool.when_full =
//!                                             "slow-down" a reading for which there is no room is given up: its slot is
//!                                             read again, or missed with "spool-pressure"
//! ```

use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::{Content, Kind};
use base::config::WhenFull;
use intake::reading::missed;
use meter_protocols::MissReason;
use metering_model::meter::{CommandId, MeterId, Reading};
use plant_state::UnixMillis;
use plant_state::planted::Bug;
use spool::{Spool, SpoolError, spooled};
use tokio::sync::watch;

use super::HeldLine;
use super::history::EarlierReading;
use super::line_update::LineUpdate;
use super::miss_evidence::HeardInstead;
use super::schedule::{DueRead, MissedSlot};

/// Before a record that the spool refused is tried again.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// The origin of values that a meter kept itself.
const ORIGIN_METER_HISTORY: u32 = 1;

#[derive(Debug)]
pub(super) struct SpoolWriter {
    pub(super) spool: Spool,
    pub(super) held: HeldLine,
    pub(super) updates: watch::Receiver<LineUpdate>,
    pub(super) when_full: WhenFull,
}

/// What became of a record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StoreResult {
    Durable,
    /// The line was told to end before the spool took the record. It is not kept.
    LineEnded,
    /// There is no room for a reading. It is not kept.
    NoRoom(SpoolError),
}

/// A command that reads a meter now.
#[derive(Debug, Clone, Copy)]
pub(super) struct OnDemandRead {
    pub(super) meter: MeterId,
    pub(super) command: CommandId,
    pub(super) requested_at: UnixMillis,
    pub(super) attempts: u32,
}

impl SpoolWriter {
    /// Stores the reading of a slot.
    pub(super) async fn store_reading(&self, due: DueRead, reading: &Reading, at: UnixMillis) -> StoreResult {
        self.store(reading_record(self.held, due, reading, at)).await
    }

    /// Stores what the meter kept for an earlier slot.
    pub(super) async fn store_earlier(&self, meter: MeterId, earlier: &EarlierReading, at: UnixMillis) -> StoreResult {
        let record = self.held.record(Kind::Scheduled, at, Content::Reading(spooled(&earlier.reading)));
        self.store(SpoolRecord { meter: meter.0, slot: earlier.slot.0, origin: ORIGIN_METER_HISTORY, ..record }).await
    }

    /// Stores that a slot ended unread, with what was heard instead.
    pub(super) async fn store_miss(&self, miss: MissedSlot, heard: HeardInstead, at: UnixMillis) -> StoreResult {
        let miss = match miss.reason {
            MissReason::NoLease if Bug::MissedNotRecorded.is_planted() => return StoreResult::Durable,
            MissReason::NoLease if Bug::WrongReason.is_planted() => {
                MissedSlot { reason: MissReason::NO_ANSWER, ..miss }
            }
            _ => miss,
        };
        let HeardInstead { raw, identity, detail } = heard;
        let content = missed(miss.reason, if detail.is_empty() { miss.detail } else { detail }, raw, identity);
        let record = self.held.record(Kind::Scheduled, at, content);
        self.store(SpoolRecord { meter: miss.meter.0, slot: miss.slot.0, attempts: miss.attempts, ..record }).await
    }

    /// Stores the reading that a command asked for.
    pub(super) async fn store_on_demand(&self, asked: OnDemandRead, reading: &Reading, at: UnixMillis) -> StoreResult {
        let record = self.held.record(Kind::OnDemand, at, Content::Reading(spooled(reading)));
        let OnDemandRead { meter, command, requested_at, attempts } = asked;
        self.store(SpoolRecord { meter: meter.0, slot: requested_at.0, attempts, command: command.0, ..record }).await
    }

    async fn store(&self, record: SpoolRecord) -> StoreResult {
        let mut is_logged = false;
        loop {
            let Err(error) = self.spool.append(&record).await else { return StoreResult::Durable };
            if self.when_full == WhenFull::SlowDown && is_no_room(&error) && is_reading(&record) {
                return StoreResult::NoRoom(error);
            }
            // An ending line waits for none of its records, and a message for each could fill what is left of the disk.
            if !self.updates.borrow().must_end && !std::mem::replace(&mut is_logged, true) {
                tracing::error!(line = %self.held.line, %error, "a record cannot be made durable: the line waits");
            }
            let mut updates = self.updates.clone();
            tokio::select! {
                _ = updates.wait_for(|update| update.must_end) => return StoreResult::LineEnded,
                () = tokio::time::sleep(RETRY_PAUSE) => {}
            }
        }
    }
}

/// The record of the reading of a slot.
pub(super) fn reading_record(held: HeldLine, due: DueRead, reading: &Reading, at: UnixMillis) -> SpoolRecord {
    let record = held.record(Kind::Scheduled, at, Content::Reading(spooled(reading)));
    SpoolRecord { meter: due.meter.0, slot: due.slot.0, attempts: due.attempt, ..record }
}

const fn is_no_room(error: &SpoolError) -> bool {
    matches!(error, SpoolError::Full { .. } | SpoolError::NoReadings(_))
}

const fn is_reading(record: &SpoolRecord) -> bool {
    matches!(record.content, Some(Content::Reading(_)))
}
