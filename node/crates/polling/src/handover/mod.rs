//! How far a line's owner has come, told before the line gets its next owner. That one reads no meter again in its slot, and
//! does read a slot that was due by a schedule which has changed since.
//!
//! ```text
//!   owner of epoch n --tells every node: line, epoch, progress-----> owner of epoch n + 1 takes it, others forget it
//!      |
//!      +-- then releases the line
//! ```
//!
//! A node that stops keeps what it knows in the file `handover` for its next start. Whatever is lost here means that a
//! meter is read twice in a slot, or misses the last slot of its former schedule.

mod broadcast;
mod message;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use api_messages::peer::handover_client::HandoverClient;
use api_messages::peer::handover_server::Handover as HandoverApi;
use api_messages::peer::{HandoverReply, HandoverRequest};
use base::timetable::Slot;
use broadcast::Broadcast;
use cluster::Cluster;
use message::{from_message, to_message};
use metering_model::meter::{Epoch, LineId, MeterId, NodeId};
use plant_state::UnixMillis;
use plant_state::assignment::Phase;
use prost::Message as _;
use tonic::{Request, Response, Status};

/// Lines remembered, at most. The meters of further lines are read again.
const LINES_KEPT: usize = 500_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LineProgress {
    /// The meters that were read, each with the beginning of its slot.
    pub read: Vec<(MeterId, UnixMillis)>,
    /// The first due slot in which each meter was not read. It need not have begun.
    pub unread: Vec<(MeterId, Slot)>,
}

/// What an owner tells when it releases a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handover {
    pub line: LineId,
    /// Of the ownership that ends.
    pub epoch: Epoch,
    pub progress: LineProgress,
}

/// What this node was told; clones share it.
#[derive(Debug, Clone, Default)]
pub struct Handovers {
    kept: Arc<Mutex<BTreeMap<LineId, (Epoch, LineProgress)>>>,
    broadcast: Broadcast,
}

impl Handovers {
    fn kept(&self) -> MutexGuard<'_, BTreeMap<LineId, (Epoch, LineProgress)>> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps for each line what the latest ownership told.
    pub fn keep(&self, handovers: Vec<Handover>) {
        let mut kept = self.kept();
        for Handover { line, epoch, progress } in handovers {
            let is_newer = kept.get(&line).map_or(kept.len() < LINES_KEPT, |(known, _)| *known <= epoch);
            if is_newer {
                kept.insert(line, (epoch, progress));
            }
        }
    }

    /// What the owner just before `epoch` has read. Entries of `epoch` and later stay: a node that has just started
    /// applies old ownerships from the log.
    pub fn take(&self, line: LineId, epoch: Epoch) -> Option<LineProgress> {
        let mut kept = self.kept();
        kept.get(&line).filter(|(known, _)| *known < epoch)?;
        let (told_by, progress) = kept.remove(&line)?;
        (told_by.0 + 1 == epoch.0).then_some(progress)
    }

    /// Another node owns `line` under `epoch`: what earlier owners told is of no use here.
    pub fn forget(&self, line: LineId, epoch: Epoch) {
        let mut kept = self.kept();
        if kept.get(&line).is_some_and(|(known, _)| *known < epoch) {
            kept.remove(&line);
        }
    }

    /// Tells every node, since the next owners are not always known yet. Keeps it here too.
    pub async fn tell(&self, cluster: &Cluster, handovers: Vec<Handover>) {
        let state = cluster.state().state;
        let next_owner = |handover: &Handover| match state.assignment.lines.get(&handover.line)?.phase {
            Phase::Revoking { to, .. } => to,
            Phase::Held { .. } | Phase::Orphan => None,
        };
        let next_owners = handovers.iter().filter_map(next_owner).collect();
        let request = to_message(&handovers);
        self.keep(handovers);
        let others = state.membership.members.keys().copied().filter(|node| *node != cluster.node());
        let calls = others.map(|node| (node, tell_node(cluster.clone(), node, request.clone())));
        self.broadcast.send(calls.collect(), &next_owners).await;
    }
}

async fn tell_node(cluster: Cluster, node: NodeId, request: HandoverRequest) {
    let Ok(peer) = cluster.peer(node) else { return };
    let mut client = HandoverClient::new(peer);
    // The first attempt may find the connection to a process that has been restarted since.
    for _ in 0..2 {
        match client.tell(request.clone()).await {
            Ok(_) => return,
            Err(status) => tracing::debug!(%node, %status, "not told which meters were read"),
        }
    }
}

/// Takes what other nodes tell.
#[derive(Debug, Clone)]
pub struct HandoverService {
    handovers: Handovers,
}

impl HandoverService {
    pub const fn new(handovers: Handovers) -> Self {
        Self { handovers }
    }
}

impl HandoverApi for HandoverService {
    async fn tell(&self, request: Request<HandoverRequest>) -> Result<Response<HandoverReply>, Status> {
        self.handovers.keep(from_message(request.into_inner()));
        Ok(Response::new(HandoverReply {}))
    }
}

/// The file that a stopping node writes into its data directory:
/// ```text
///   `hhov`   version u32   crc32c u32 of the payload   payload: HandoverRequest of peer.proto        little-endian
/// ```
/// A file that is damaged or of a later release is ignored.
const FILE_NAME: &str = "handover";
const MAGIC: [u8; 4] = *b"hhov";
const VERSION: u32 = 1;

impl Handovers {
    /// What this node knew when it stopped.
    pub fn load(data_dir: &Path) -> Self {
        let (path, handovers) = (data_dir.join(FILE_NAME), Self::default());
        match std::fs::read(&path).map(|bytes| decode(&bytes)) {
            Ok(Some(kept)) => handovers.keep(kept),
            Ok(None) => {
                tracing::warn!(path = %path.display(), "a damaged file is ignored: meters may be read again");
            }
            // The node starts for the first time, or did not stop in good order.
            Err(error) => tracing::debug!(path = %path.display(), %error, "no handovers from before the start"),
        }
        handovers
    }

    pub fn save(&self, data_dir: &Path) {
        let (path, written) = (data_dir.join(FILE_NAME), data_dir.join("handover.tmp"));
        let handover = |(line, (epoch, progress)): (&LineId, &(Epoch, LineProgress))| Handover {
            line: *line,
            epoch: *epoch,
            progress: progress.clone(),
        };
        let kept: Vec<Handover> = self.kept().iter().map(handover).collect();
        let saved = std::fs::write(&written, encode(&kept)).and_then(|()| std::fs::rename(&written, &path));
        if let Err(error) = saved {
            tracing::warn!(path = %path.display(), %error, "not written: meters may be read again after the next start");
        }
    }
}

fn encode(handovers: &[Handover]) -> Vec<u8> {
    let payload = to_message(handovers).encode_to_vec();
    let header = [MAGIC, VERSION.to_le_bytes(), crc32c::crc32c(&payload).to_le_bytes()];
    header.into_iter().flatten().chain(payload).collect()
}

fn decode(bytes: &[u8]) -> Option<Vec<Handover>> {
    let (magic, rest) = bytes.split_first_chunk::<4>()?;
    let (version, rest) = rest.split_first_chunk::<4>()?;
    let (checksum, payload) = rest.split_first_chunk::<4>()?;
    let is_ours = *magic == MAGIC && u32::from_le_bytes(*version) == VERSION;
    let is_whole = is_ours && u32::from_le_bytes(*checksum) == crc32c::crc32c(payload);
    is_whole.then(|| HandoverRequest::decode(payload).ok().map(from_message))?
}

#[cfg(test)]
#[allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]
mod tests {
    use plant_state::plant::schedule::{Freeze, Priority};

    use super::*;

    fn handover(line: u64, epoch: u64, meters: &[u64]) -> Handover {
        let read = meters.iter().map(|meter| (MeterId(*meter), UnixMillis(900_000))).collect();
        Handover { line: LineId(line), epoch: Epoch(epoch), progress: LineProgress { read, unread: Vec::new() } }
    }

    #[test]
    fn only_the_very_next_owner_gets_what_was_read() {
        let handovers = Handovers::default();
        handovers.keep(vec![handover(1, 4, &[7]), handover(2, 4, &[8])]);
        // What an older ownership told comes late, and changes nothing.
        handovers.keep(vec![handover(1, 3, &[9])]);
        assert_eq!(handovers.take(LineId(1), Epoch(4)), None, "the log is applied again after a start");
        assert_eq!(handovers.take(LineId(1), Epoch(5)), Some(handover(1, 4, &[7]).progress));
        assert_eq!(handovers.take(LineId(1), Epoch(5)), None, "it can be taken once");
        assert_eq!(handovers.take(LineId(2), Epoch(6)), None, "there was another owner between them");
    }

    #[test]
    fn a_line_is_forgotten_only_when_a_later_ownership_begins_elsewhere() {
        let handovers = Handovers::default();
        handovers.keep(vec![handover(1, 4, &[7])]);
        handovers.forget(LineId(1), Epoch(4));
        assert_eq!(handovers.kept().len(), 1);
        handovers.forget(LineId(1), Epoch(5));
        assert_eq!(handovers.kept().len(), 0);
    }

    /// Version 1: line 1, epoch 4, slot 900,000, meters 7 and 300.
    const GOLDEN: &str = "68686f760100000013a58afb0a0f080110041a0908a0f736120307ac02";

    #[test]
    fn unread_slots_keep_their_times_priority_and_freeze() {
        let slot =
            Slot { begin: 10, end: 30, on_time_until: 20, priority: Priority::High, freeze: Some(Freeze::Month) };
        let mut told = vec![handover(1, 4, &[])];
        told[0].progress.unread = vec![(MeterId(7), slot), (MeterId(8), slot)];
        let hex: String = encode(&told)[12..].iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(hex, "0a1408011004220e080a101e18142003280232020708");
        told[0].progress.unread.push((MeterId(9), Slot { priority: Priority::Low, freeze: None, ..slot }));
        assert_eq!(decode(&encode(&told)), Some(told));
    }

    #[test]
    fn what_was_saved_is_loaded_and_a_damaged_file_is_ignored() {
        let dir = tempfile::tempdir().unwrap();
        let before = Handovers::default();
        before.keep(vec![handover(1, 4, &[7, 300])]);
        before.save(dir.path());
        let path = dir.path().join("handover");
        let mut bytes = std::fs::read(&path).unwrap();
        let hex: String = data_encoding::HEXLOWER.encode(&bytes);
        assert_eq!(hex, GOLDEN);
        assert_eq!(Handovers::load(dir.path()).take(LineId(1), Epoch(5)), Some(handover(1, 4, &[7, 300]).progress));
        for at in 0..bytes.len() {
            bytes[at] ^= 4;
            assert_eq!(decode(&bytes), None, "byte {at}");
            bytes[at] ^= 4;
        }
        assert_eq!(decode(&encode(&[])), Some(vec![]));
    }
}
