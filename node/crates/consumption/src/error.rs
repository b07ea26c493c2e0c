//! Why a run or a month was not calculated.

use message_codes::Message;
use reading_store::DatabaseError;

#[derive(Debug, thiserror::Error)]
pub enum RunError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error("somebody else has changed run {0}")]
    Changed(u64),
    #[error("{0}")]
    Refused(Message),
}
