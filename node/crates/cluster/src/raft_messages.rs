//! The consensus library's types as messages of peer.proto, and back.

use api_messages::peer as messages;
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use plant_state::LogPosition;
use raft_store::codec::{CodecError, decode_payload, encode_payload};
use raft_store::types::{LogId, RaftEntry, TypeConfig, Vote, log_id, position};

/// A message that cannot be understood.
#[derive(Debug, thiserror::Error)]
pub enum MessageError {
    #[error("the message has no {0}")]
    Absent(&'static str),
    #[error("log entry: {0}")]
    Entry(#[from] CodecError),
}

pub fn ballot(vote: &Vote) -> messages::Ballot {
    messages::Ballot { term: vote.leader_id.term, node: vote.leader_id.voted_for, committed: vote.committed }
}

pub fn vote(ballot: Option<messages::Ballot>) -> Result<Vote, MessageError> {
    let messages::Ballot { term, node, committed } = ballot.ok_or(MessageError::Absent("ballot"))?;
    Ok(if committed { Vote::new_committed(term, node) } else { Vote::new(term, node) })
}

fn to_position(id: LogId) -> messages::LogPosition {
    let LogPosition { term, index } = position(id);
    messages::LogPosition { term, index }
}

fn from_position(position: messages::LogPosition) -> LogId {
    log_id(LogPosition { term: position.term, index: position.index })
}

pub fn append(request: AppendEntriesRequest<TypeConfig>) -> Result<messages::AppendRequest, MessageError> {
    let entry = |entry: RaftEntry| {
        let payload = encode_payload(&entry.payload)?;
        Ok::<_, MessageError>(messages::LogEntry { position: Some(to_position(entry.log_id)), payload })
    };
    Ok(messages::AppendRequest {
        ballot: Some(ballot(&request.vote)),
        previous: request.prev_log_id.map(to_position),
        entries: request.entries.into_iter().map(entry).collect::<Result<_, _>>()?,
        committed: request.leader_commit.map(to_position),
    })
}

pub fn read_append(message: messages::AppendRequest) -> Result<AppendEntriesRequest<TypeConfig>, MessageError> {
    let entry = |entry: messages::LogEntry| {
        let position = entry.position.ok_or(MessageError::Absent("position of an entry"))?;
        let payload = decode_payload(&entry.payload)?;
        Ok::<_, MessageError>(RaftEntry { log_id: from_position(position), payload })
    };
    Ok(AppendEntriesRequest {
        vote: vote(message.ballot)?,
        prev_log_id: message.previous.map(from_position),
        entries: message.entries.into_iter().map(entry).collect::<Result<_, _>>()?,
        leader_commit: message.committed.map(from_position),
    })
}

#[expect(clippy::needless_pass_by_value, reason = "it stands in map")]
pub fn append_reply(result: AppendResult<TypeConfig>) -> messages::AppendReply {
    use messages::append_reply::Result as Outcome;
    let outcome = match result {
        Ok(upto) => Outcome::Taken(messages::Taken { upto: upto.map(to_position) }),
        Err(AppendError::Conflict { log_id: at, hint: _ }) => Outcome::Conflict(to_position(at)),
        Err(AppendError::HigherVote(ref vote)) => Outcome::Higher(ballot(vote)),
    };
    messages::AppendReply { result: Some(outcome) }
}

pub fn read_append_reply(message: messages::AppendReply) -> Result<AppendResult<TypeConfig>, MessageError> {
    use messages::append_reply::Result as Outcome;
    Ok(match message.result.ok_or(MessageError::Absent("result"))? {
        Outcome::Taken(taken) => Ok(taken.upto.map(from_position)),
        Outcome::Conflict(at) => Err(AppendError::Conflict { log_id: from_position(at), hint: None }),
        Outcome::Higher(ballot) => Err(AppendError::HigherVote(vote(Some(ballot))?)),
    })
}

pub fn vote_request(request: &VoteRequest<TypeConfig>) -> messages::VoteRequest {
    messages::VoteRequest {
        ballot: Some(ballot(&request.vote)),
        last: request.last_log_id.map(to_position),
        leadership_transfer: request.leadership_transfer_from.is_some(),
    }
}

/// The leader that has asked for a transfer is that of the term before the candidate's. `own` is the receiver's vote, which names it.
pub fn read_vote_request(message: messages::VoteRequest, own: Vote) -> Result<VoteRequest<TypeConfig>, MessageError> {
    let mut request = VoteRequest::<TypeConfig>::new(vote(message.ballot)?, message.last.map(from_position));
    let is_its_leader = own.leader_id.term + 1 == request.vote.leader_id.term;
    request.leadership_transfer_from = (message.leadership_transfer && is_its_leader).then_some(own);
    Ok(request)
}

pub fn vote_reply(response: &VoteResponse<TypeConfig>) -> messages::VoteReply {
    messages::VoteReply {
        ballot: Some(ballot(&response.vote)),
        granted: response.vote_granted,
        last: response.last_log_id.map(to_position),
    }
}

pub fn read_vote_reply(message: messages::VoteReply) -> Result<VoteResponse<TypeConfig>, MessageError> {
    Ok(VoteResponse::new(vote(message.ballot)?, message.last.map(from_position), message.granted))
}

pub fn transfer(request: &TransferLeaderRequest<TypeConfig>) -> messages::TransferRequest {
    messages::TransferRequest {
        ballot: Some(ballot(request.from_leader())),
        to: *request.to_node_id(),
        last: request.last_log_id().copied().map(to_position),
    }
}

pub fn read_transfer(message: messages::TransferRequest) -> Result<TransferLeaderRequest<TypeConfig>, MessageError> {
    Ok(TransferLeaderRequest::new(vote(message.ballot)?, message.to, message.last.map(from_position)))
}
