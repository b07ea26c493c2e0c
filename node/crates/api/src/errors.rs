//! What went wrong, as the gRPC status of a call: the code is for programs, the text says what to do.

use cluster::ProposeError;
use message_codes::Message;
use message_codes::coded;
use plant_state::{Refused, Reply};
use reading_store::DatabaseError;
use tonic::{Code, Status};

/// A change or a read that the cluster did not carry out, or may not have.
pub fn cluster_error(error: ProposeError) -> Status {
    match error {
        ProposeError::Refused(refused) => refused.message().status(refused_code(&refused)),
        ProposeError::NoLeader(error) => coded!(error::NoLeader { error }).unavailable(),
        ProposeError::Unknown(error) => coded!(error::OutcomeUnknown { error }).status(Code::Unknown),
    }
}

/// An error about a span. Its text has times, and its parameters Unix ms.
pub fn span_error((from, to): (u64, u64), message: fn(String, String) -> Message) -> Status {
    let time = |ms: u64| {
        let time = i64::try_from(ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
        time.map_or_else(|| ms.to_string(), |time| time.to_string())
    };
    Message { text: message(time(from), time(to)).text, ..message(from.to_string(), to.to_string()) }.invalid_argument()
}

/// The ends of a span; 0 is an open one.
pub fn check_span(from: u64, to: u64) -> Result<(), Status> {
    if to > 0 && from > to {
        return Err(span_error((from, to), |from, to| coded!(error::SpanReversed { from, to })));
    }
    Ok(())
}

const fn refused_code(refused: &Refused) -> Code {
    match refused {
        Refused::Missing { .. } => Code::NotFound,
        Refused::Conflict(_) => Code::FailedPrecondition,
        Refused::Stale(_) => Code::Aborted,
    }
}

/// `kind` is line, meter, command ..
pub fn not_found(kind: &str, name: &str) -> Status {
    coded!(error::NotFound { kind, name }).not_found()
}

/// The cluster answered an entry with a reply that belongs to another kind of entry.
pub fn unexpected_reply(reply: &Reply) -> Status {
    tracing::error!(?reply, "an entry has a result that belongs to another kind of entry");
    Status::internal(
        "the change was made, but its result cannot be read: this is an error of hearth, see the node's log",
    )
}

pub fn node_stopping() -> Status {
    coded!(error::NodeStopping).unavailable()
}

#[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
pub fn database_error(error: DatabaseError) -> Status {
    let message = coded!(error::DatabaseFailed { error });
    match error {
        DatabaseError::Refused { .. } if !error.is_missing_table() => message.failed_precondition(),
        _ => message.unavailable(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_has_its_own_code() {
        let code = |error: ProposeError| cluster_error(error).code();
        assert_eq!(code(Refused::missing("line", "a").into()), Code::NotFound);
        assert_eq!(code(Refused::Conflict(Message::uncoded("x")).into()), Code::FailedPrecondition);
        assert_eq!(code(Refused::Stale("x".to_owned()).into()), Code::Aborted);
        assert_eq!(code(ProposeError::NoLeader("x".to_owned())), Code::Unavailable);
        assert_eq!(code(ProposeError::Unknown("x".to_owned())), Code::Unknown);
    }

    #[test]
    fn a_reversed_span_has_times_in_its_text_and_numbers_in_its_parameters() {
        let message = Message::from(&check_span(1_798_761_600_000, 60_000).expect_err("reversed"));
        assert_eq!(message, "from 2027-01-01T00:00:00Z is after to 1970-01-01T00:01:00Z: swap them");
        assert_eq!(message.parameter("to"), Some("60000"));
    }

    #[test]
    fn an_unknown_outcome_is_said_to_be_unknown() {
        let status = cluster_error(ProposeError::Unknown("no answer within 10s".to_owned()));
        assert!(status.message().contains("may or may not"), "{}", status.message());
    }
}
