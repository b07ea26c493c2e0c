//! Pulls and acknowledgements of the leader, over gRPC.
//!
//! A node does not ask whether the caller leads: two leaders at once pull the same records, and the database's key makes them
//! one row.

use std::time::Duration;

use api_messages::peer::spool_server::Spool as SpoolApi;
use api_messages::peer::{
    AcknowledgeReply, AcknowledgeRequest, NumberedRecord, PullReply, PullRequest, RewindReply, RewindRequest, SortedKey,
};
use base::config;
use bytes::Bytes;
use tonic::{Request, Response, Status};

use super::{ChunkCursor, Keep, Pulled, SortKey, Spool, SpoolError, checksum};

/// The longest that a pull waits for the first record.
const PULL_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long a pull waits for a chunk to be sorted. The leader has fresh records to pull meanwhile.
const SORTING_WAIT: Duration = Duration::from_millis(250);

#[derive(Debug, Clone)]
pub struct SpoolService {
    spool: Spool,
    max_records: u32,
    max_bytes: u64,
    sorts: bool,
}

impl SpoolService {
    pub fn new(spool: Spool, config: &config::Spool) -> Self {
        Self {
            spool,
            max_records: config.pull_records,
            max_bytes: config.pull_bytes.as_u64(),
            sorts: config.sorted_bytes.as_u64() > 0,
        }
    }

    /// This node's own bounds hold whatever was asked. A cursor of another spool counts as none.
    async fn pull_within_bounds(&self, asked: &PullRequest) -> Result<Pulled, SpoolError> {
        let after = if asked.spool == self.spool.id() { asked.after } else { 0 };
        let records = usize::try_from(asked.max_records.min(self.max_records)).unwrap_or(usize::MAX);
        let bytes = u64::from(asked.max_bytes).min(self.max_bytes);
        if self.sorts && asked.sorted_upto > 0 && asked.spool == self.spool.id() {
            let given = asked.behind.map(|SortedKey { meter, slot, sequence }| SortKey { meter, slot, sequence });
            let cursor = ChunkCursor { after, upto: asked.sorted_upto, given };
            return self.spool.pull_chunk(cursor, records, bytes, SORTING_WAIT).await;
        }
        let wait = Duration::from_millis(u64::from(asked.wait_ms)).min(PULL_WAIT_MAX);
        self.spool.pull(after, records, bytes, wait).await
    }
}

impl SpoolApi for SpoolService {
    async fn pull(&self, request: Request<PullRequest>) -> Result<Response<PullReply>, Status> {
        let pulled = self.pull_within_bounds(request.get_ref()).await?;
        Ok(Response::new(reply(pulled)))
    }

    async fn acknowledge(&self, request: Request<AcknowledgeRequest>) -> Result<Response<AcknowledgeReply>, Status> {
        let AcknowledgeRequest { spool, upto, generation, agreed_time } = request.into_inner();
        if generation == 0 {
            self.spool.acknowledge(spool, upto).await?;
        } else {
            let keep = Keep { generation, agreed_time: (agreed_time > 0).then_some(agreed_time) };
            self.spool.acknowledge_and_keep(spool, upto, keep).await?;
        }
        Ok(Response::new(AcknowledgeReply {}))
    }

    async fn rewind(&self, request: Request<RewindRequest>) -> Result<Response<RewindReply>, Status> {
        let RewindRequest { spool, after, generation } = request.into_inner();
        let after = if spool == self.spool.id() { after } else { 0 };
        Ok(Response::new(self.spool.rewind(after, generation).await?))
    }
}

fn reply(pulled: Pulled) -> PullReply {
    let Pulled { spool_id, records, damaged, last, backlog_records, backlog_bytes, chunk } = pulled;
    let wire = |(sequence, record): (u64, Bytes)| {
        let checksum = Some(checksum(sequence, &record));
        NumberedRecord { sequence, record, checksum }
    };
    let (records, damaged) = (records.into_iter().map(wire).collect(), damaged.into_iter().map(wire).collect());
    let key = |SortKey { meter, slot, sequence }| SortedKey { meter, slot, sequence };
    PullReply {
        spool: spool_id,
        records,
        damaged,
        backlog_records,
        backlog_bytes,
        last,
        sorted_upto: chunk.map_or(0, |chunk| chunk.upto),
        sorted_left: chunk.is_some_and(|chunk| chunk.has_more),
        sorted_last: chunk.and_then(|chunk| chunk.given).map(key),
    }
}

impl From<SpoolError> for Status {
    fn from(error: SpoolError) -> Self {
        let text = error.to_string();
        match error {
            SpoolError::WrongSpool { .. } | SpoolError::NeverStored { .. } => Self::failed_precondition(text),
            SpoolError::Full { .. } | SpoolError::NoReadings(_) | SpoolError::TooLarge { .. } => {
                Self::resource_exhausted(text)
            }
            SpoolError::Superseded { .. } => Self::aborted(text),
            SpoolError::Closed => Self::unavailable(text),
            SpoolError::Broken { .. }
            | SpoolError::Damaged { .. }
            | SpoolError::InUse { .. }
            | SpoolError::Unusable { .. } => Self::internal(text),
        }
    }
}
