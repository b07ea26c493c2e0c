//! Copies of the journal's files on other nodes. One is made before a change takes effect. Afterwards the first members fetch whatever
//! they lack, so that the copies outlast the replacement of every node.

use std::time::Duration;

use api_messages::peer::journal_client::JournalClient;
use api_messages::peer::journal_server::Journal;
use api_messages::peer::{JournalCopied, JournalFile, JournalPart};
use bytesize::MIB;
use cluster::Cluster;
use futures::future::{FutureExt as _, select_ok};
use futures::stream::{self, BoxStream, StreamExt as _};
use metering_model::meter::NodeId;
use plant_state::State;
use plant_state::inventory::JournalEntry;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};
use tonic::{Code, Request, Response, Status};

use super::files::{JournalFiles, is_sound};
use crate::voting::only_reads;

/// Members that keep every file.
const KEEPERS: usize = 3;
/// Nodes that are asked for the first copy at once, so that one which is down delays nothing.
const ASKED_AT_ONCE: usize = 2;
const PART_BYTES: usize = 1 << 20;
/// For each part of a file. A whole copy gets a second more for each MiB.
const ANSWER_LIMIT: Duration = Duration::from_secs(10);
const RETRY_EVERY: Duration = Duration::from_secs(5);

#[derive(Debug, Clone)]
pub struct JournalService {
    pub cluster: Cluster,
    pub files: JournalFiles,
}

impl Journal for JournalService {
    type ReadStream = BoxStream<'static, Result<JournalPart, Status>>;

    async fn read(&self, request: Request<JournalFile>) -> Result<Response<Self::ReadStream>, Status> {
        let change = self.files.read(request.get_ref().file).await.map_err(disk_failed)?.ok_or_else(no_file)?;
        let parts: Vec<JournalPart> =
            change.chunks(PART_BYTES).map(|data| JournalPart { data: data.to_vec() }).collect();
        Ok(Response::new(stream::iter(parts).map(Ok).boxed()))
    }

    async fn copy(&self, request: Request<JournalFile>) -> Result<Response<JournalCopied>, Status> {
        let JournalFile { file, node } = request.into_inner();
        let change = read_from(&self.cluster, NodeId(node), file).await?.ok_or_else(no_file)?;
        self.files.write(file, change).await.map_err(disk_failed)?;
        Ok(Response::new(JournalCopied {}))
    }
}

fn no_file() -> Status {
    Status::not_found("the journal has no such file")
}

#[expect(clippy::needless_pass_by_value, reason = "for map_err")]
fn disk_failed(error: std::io::Error) -> Status {
    Status::internal(format!("its journal fails: {error}"))
}

fn of_node(node: NodeId, error: &Status) -> Status {
    Status::unavailable(format!("node {node}: {}", error.message()))
}

async fn within<T>(limit: Duration, call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    timeout(limit, call).await.unwrap_or_else(|_| Err(Status::deadline_exceeded(format!("no answer within {limit:?}"))))
}

fn client(cluster: &Cluster, node: NodeId) -> Result<JournalClient<cluster::peers::Peer>, Status> {
    cluster.peer(node).map(JournalClient::new).map_err(|error| Status::unavailable(error.to_string()))
}

/// The keepers first. A node that only reads meters may stand in a cellar, behind a slow link.
fn members(state: &State) -> Vec<NodeId> {
    let mut members: Vec<NodeId> = state.membership.members.keys().copied().collect();
    members.sort_by_key(|node| only_reads(state, *node));
    members
}

fn other_members(cluster: &Cluster) -> Vec<NodeId> {
    members(&cluster.state().state).into_iter().filter(|node| *node != cluster.node()).collect()
}

/// Returns once a second node has this node's `file` on its disk; at once if the cluster has no other.
pub async fn copy_to_another_node(cluster: &Cluster, file: u64, length: usize) -> Result<(), Status> {
    let limit = ANSWER_LIMIT + Duration::from_secs(length as u64 / MIB);
    let request = JournalFile { file, node: cluster.node().0 };
    let ask = async |node: NodeId| {
        let copied = within(limit, async { client(cluster, node)?.copy(request).await }).await;
        copied.map(drop).map_err(|error| of_node(node, &error))
    };
    let mut outcome = Ok(());
    for nodes in other_members(cluster).chunks(ASKED_AT_ONCE) {
        let calls: Vec<_> = nodes.iter().map(|node| ask(*node).boxed()).collect();
        outcome = select_ok(calls).await.map(drop);
        if outcome.is_ok() {
            break;
        }
    }
    outcome
}

/// `None`: the node does not have it.
async fn read_from(cluster: &Cluster, node: NodeId, file: u64) -> Result<Option<Vec<u8>>, Status> {
    let request = JournalFile { file, node: node.0 };
    let mut parts = match within(ANSWER_LIMIT, client(cluster, node)?.read(request)).await {
        Err(error) if error.code() == Code::NotFound => return Ok(None),
        answer => answer?.into_inner(),
    };
    let mut change = Vec::new();
    while let Some(part) = within(ANSWER_LIMIT, parts.message()).await? {
        change.extend(part.data);
    }
    let checked = spawn_blocking(move || is_sound(&change).then_some(change)).await.ok().flatten();
    checked.map(Some).ok_or_else(|| Status::data_loss("the file arrived damaged"))
}

/// The file of `entry`, from whichever other member has it. `None` only if all of them say that they do not.
pub(super) async fn fetch(cluster: &Cluster, entry: &JournalEntry) -> Result<Option<Vec<u8>>, Status> {
    if !entry.has_file() {
        return Ok(None);
    }
    let mut nodes = other_members(cluster);
    nodes.sort_by_key(|node| *node != entry.node);
    let mut outcome = Ok(None);
    for node in nodes {
        match read_from(cluster, node, entry.file).await {
            Ok(Some(change)) => return Ok(Some(change)),
            Ok(None) => {}
            Err(error) => outcome = Err(of_node(node, &error)),
        }
    }
    outcome
}

/// While this node is a keeper, it fetches each file that it lacks.
pub(super) async fn keep(cluster: &Cluster, files: &JournalFiles) {
    let mut applied = cluster.applied();
    let mut known_members = Vec::new();
    let mut checked = 0;
    loop {
        let state = applied.borrow_and_update().state.clone();
        let members = members(&state);
        // A new member may have what no other had.
        if members != known_members {
            known_members = members;
            checked = 0;
        }
        if known_members.iter().take(KEEPERS).any(|node| *node == cluster.node()) {
            for (number, entry) in state.inventory.journal.range(checked + 1..) {
                if let Err(error) = complete(cluster, files, entry).await {
                    tracing::debug!(error = error.message(), "a file of the journal is not copied: retrying");
                    sleep(RETRY_EVERY).await;
                    applied.mark_changed();
                    break;
                }
                checked = *number;
            }
        }
        if applied.changed().await.is_err() {
            return;
        }
    }
}

async fn complete(cluster: &Cluster, files: &JournalFiles, entry: &JournalEntry) -> Result<(), Status> {
    if entry.is_lost || files.has(entry.file) {
        return Ok(());
    }
    let Some(change) = fetch(cluster, entry).await? else { return Ok(()) };
    files.write(entry.file, change).await.map_err(disk_failed)
}
