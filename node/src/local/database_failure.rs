//! The exit code of a command whose database fails.

use client::failure::Failure;
use reading_store::DatabaseError;

#[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
pub(super) fn refused(error: DatabaseError) -> Failure {
    match error {
        DatabaseError::Lost(_) => Failure::Unreachable(error.to_string()),
        _ => Failure::Refused(error.to_string()),
    }
}
