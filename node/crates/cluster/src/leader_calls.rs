//! What a node asks the leader: to commit an entry, up to where a read has to wait, what only the leader knows.

use api_messages::peer as messages;
use api_messages::peer::cluster_client::ClusterClient;
use api_messages::peer::history_client::HistoryClient;
use message_codes::Message;
use metering_model::meter::{MeterId, NodeId};
use plant_state::plant::schedule::Freeze;
use plant_state::{Entry, Refused, Reply, UnixMillis};
use raft_store::codec::decode_reply;
use roaring::RoaringTreemap;
use tokio::time::timeout;

use super::peers::Peer;
use super::{Cluster, ProposeError, encoded};

/// A freeze of which the database has no reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingFreeze {
    pub meter: MeterId,
    pub slot: UnixMillis,
    pub freeze: Freeze,
}

#[derive(Debug, thiserror::Error)]
pub enum MissingFreezeError {
    #[error(transparent)]
    NoLeader(#[from] ProposeError),
    #[error("the leader does not say which freezes of {meters} meters are missing: {reason}")]
    NoAnswer { meters: usize, reason: String },
}

impl Cluster {
    pub(super) fn leader(&self) -> Result<NodeId, ProposeError> {
        let leader = self.leadership.borrow().leader;
        leader.ok_or_else(|| ProposeError::NoLeader("none is elected".to_owned()))
    }

    fn message_limit(&self) -> usize {
        usize::try_from(self.config.raft.message_bytes.as_u64()).unwrap_or(usize::MAX)
    }

    fn client(&self, node: NodeId) -> Result<ClusterClient<Peer>, ProposeError> {
        let (client, limit) = (ClusterClient::new(self.peer(node)?), self.message_limit());
        Ok(client.max_decoding_message_size(limit).max_encoding_message_size(limit))
    }

    /// Commits `entry` through `node`, which does so only if it leads. Returns the result of applying it, and its
    /// index.
    pub(super) async fn propose_to(&self, node: NodeId, entry: Entry) -> Result<(Reply, u64), ProposeError> {
        let record = encoded(&entry)?;
        let mut client = self.client(node)?;
        let request = messages::ProposeRequest { entry_record: record };
        let limit = self.config.raft.propose_timeout + self.config.raft.connect_timeout;
        let answer = timeout(limit, client.propose(request)).await;
        let answer =
            answer.map_err(|_| ProposeError::Unknown(format!("the leader did not answer within {limit:?}")))?;
        let messages::ProposeReply { reply_record, index, codes } =
            answer.map_err(|status| propose_error(&status))?.into_inner();
        let mut reply = decode_reply(&reply_record).map_err(|error| ProposeError::Unknown(error.to_string()))?;
        restore_codes(&mut reply, codes);
        Ok((reply, index))
    }

    /// See [`super::consensus::Consensus::confirm_leadership`].
    pub(super) async fn ask_read_index(&self) -> Result<u64, ProposeError> {
        let mut client = self.client(self.leader()?)?;
        let reply = self.ask(client.read_index(messages::ReadIndexRequest {})).await?;
        Ok(reply.index)
    }

    /// What only the leader knows: when it heard from which node, the database, events.
    pub async fn leader_view(&self) -> Result<messages::LeaderViewReply, ProposeError> {
        let mut client = self.client(self.leader()?)?;
        self.ask(client.leader_view(messages::LeaderViewRequest {})).await
    }

    /// How the slots of the last two days went, of each set of meters; `None` is all meters.
    pub async fn recent_slots(
        &self,
        sets: &[Option<RoaringTreemap>],
    ) -> Result<messages::RecentSlotsReply, ProposeError> {
        let set = |set: &Option<RoaringTreemap>| {
            let mut meters = set.as_ref().map(|set| Vec::with_capacity(set.serialized_size()));
            if let (Some(set), Some(bytes)) = (set, &mut meters) {
                set.serialize_into(bytes).map_err(|error| ProposeError::NoLeader(error.to_string()))?;
            }
            Ok(messages::MeterSet { meters })
        };
        let sets = sets.iter().map(set).collect::<Result<_, ProposeError>>()?;
        let mut client = self.client(self.leader()?)?;
        self.ask(client.recent_slots(messages::RecentSlotsRequest { sets })).await
    }

    /// Waits for an answer that changes nothing.
    async fn ask<T>(
        &self,
        call: impl Future<Output = Result<tonic::Response<T>, tonic::Status>>,
    ) -> Result<T, ProposeError> {
        let limit = self.config.raft.propose_timeout;
        let answer = timeout(limit, call).await;
        let answer = answer.map_err(|_| ProposeError::NoLeader(format!("no answer within {limit:?}")))?;
        answer.map(tonic::Response::into_inner).map_err(|status| ProposeError::NoLeader(status.message().to_owned()))
    }

    /// Asks the leader to hand its leadership to `to`, or to the voter that has most of the log. Returns who leads
    /// then.
    pub async fn ask_to_transfer_leadership(&self, to: Option<NodeId>) -> Result<NodeId, ProposeError> {
        let mut client = self.client(self.leader()?)?;
        let request = messages::TransferLeadershipRequest { to: to.map_or(0, |node| node.0) };
        let limit = self.config.raft.propose_timeout;
        let answer = timeout(limit, client.transfer(request)).await;
        let answer = answer.map_err(|_| ProposeError::Unknown(format!("no answer within {limit:?}")))?;
        answer.map(|reply| NodeId(reply.into_inner().leader)).map_err(|status| propose_error(&status))
    }

    /// The freezes of `meters` since then of which the database has no reading.
    pub async fn missing_freezes(
        &self,
        meters: &[MeterId],
        since: UnixMillis,
    ) -> Result<Vec<MissingFreeze>, MissingFreezeError> {
        let client = HistoryClient::new(self.peer(self.leader()?)?);
        let mut client = client.max_decoding_message_size(self.message_limit());
        let no_answer = |reason| MissingFreezeError::NoAnswer { meters: meters.len(), reason };
        let request = messages::MissingRequest { meters: meters.iter().map(|meter| meter.0).collect(), since: since.0 };
        let limit = self.config.backfill.statement_timeout + self.config.raft.propose_timeout;
        let answer = timeout(limit, client.missing(request)).await;
        let answer = answer.map_err(|_| no_answer(format!("no answer within {limit:?}")))?;
        let reply = answer.map_err(|status| no_answer(status.message().to_owned()))?.into_inner();
        Ok(reply.freezes.iter().filter_map(missing_freeze).collect())
    }
}

/// `None`: a kind of freeze that only a later release knows.
fn missing_freeze(freeze: &messages::MissingFreeze) -> Option<MissingFreeze> {
    let messages::MissingFreeze { meter, slot, freeze } = *freeze;
    let freeze = match freeze {
        1 => Freeze::Day,
        2 => Freeze::Month,
        _ => return None,
    };
    Some(MissingFreeze { meter: MeterId(meter), slot: UnixMillis(slot), freeze })
}

/// The codes that the record of a reply does not keep.
pub(super) fn codes_of(mut reply: Reply) -> Vec<messages::Coded> {
    let coded = |message: &mut Message| {
        let Message { code, parameters, .. } = std::mem::take(message);
        messages::Coded { code, parameters }
    };
    reply.messages_mut().into_iter().map(coded).collect()
}

/// Undoes [`codes_of`].
fn restore_codes(reply: &mut Reply, codes: Vec<messages::Coded>) {
    for (message, messages::Coded { code, parameters }) in reply.messages_mut().into_iter().zip(codes) {
        message.code = code;
        message.parameters = parameters;
    }
}

/// What the leader answers to a proposal that failed.
pub(super) fn status(error: ProposeError) -> tonic::Status {
    match error {
        ProposeError::Refused(refused) => refused.message().failed_precondition(),
        ProposeError::NoLeader(text) => tonic::Status::aborted(text),
        ProposeError::Unknown(text) => tonic::Status::unknown(text),
    }
}

/// What the leader's status says about the proposal; [`status`] makes it.
fn propose_error(status: &tonic::Status) -> ProposeError {
    let text = status.message().to_owned();
    match status.code() {
        tonic::Code::FailedPrecondition | tonic::Code::InvalidArgument => {
            Refused::Conflict(Message::from(status)).into()
        }
        tonic::Code::Aborted | tonic::Code::PermissionDenied => ProposeError::NoLeader(text),
        _ if was_never_sent(status) => ProposeError::NoLeader(text),
        _ => ProposeError::Unknown(text),
    }
}

/// There was no connection to send the request on.
fn was_never_sent(status: &tonic::Status) -> bool {
    let mut cause = std::error::Error::source(status);
    while let Some(error) = cause {
        if error.downcast_ref::<std::io::Error>().is_some_and(|e| e.kind() == std::io::ErrorKind::ConnectionRefused) {
            return true;
        }
        cause = error.source();
    }
    false
}

#[cfg(test)]
mod tests {
    use message_codes::coded;
    use plant_state::registry::RowFault;
    use raft_store::codec::encode_reply;

    use super::*;

    fn forwarded(reply: &Reply, codes: Vec<messages::Coded>) -> Reply {
        let mut received = decode_reply(&encode_reply(reply).expect("it is encoded")).expect("it is decoded");
        restore_codes(&mut received, codes);
        received
    }

    fn replies(meter: &str) -> [Reply; 2] {
        let fault = |row, message| RowFault { row, column: "address".to_owned(), message };
        let faults = vec![
            fault(1, coded!(row::LineMissing { line: "l9" })),
            fault(2, coded!(row::AddressTaken { address: 5, meter, line: "l1" })),
        ];
        let refusal = coded!(error::HasOpenCommand { kind: "meter", name: meter, command: 7 });
        [Reply::Rows(faults), Reply::Refused(Refused::Conflict(refusal))]
    }

    #[test]
    fn a_forwarded_reply_keeps_its_parameters_although_a_name_reads_like_the_sentence() {
        for reply in replies("m on line 2 has an open command 1") {
            assert_eq!(forwarded(&reply, codes_of(reply.clone())), reply);
        }
    }

    #[test]
    fn a_refusal_before_the_log_keeps_its_code() {
        let message = coded!(error::IdsUnverified);
        let sent = status(Refused::Conflict(message.clone()).into());
        assert!(matches!(propose_error(&sent), ProposeError::Refused(refused) if refused.message() == message));
    }
}
