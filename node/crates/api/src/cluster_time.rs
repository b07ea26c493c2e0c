//! Dates the changes that users ask for.
//!
//! A node that has just started learns the cluster's time with its first heartbeat. Until then `cluster_now` is its own wall clock,
//! which may be wrong by any amount.

use std::time::Duration;

use api_messages::{Caller as Needed, caller_of};
use base::clock::{cluster_clock, cluster_now, cluster_time_known};
use message_codes::coded;
use plant_state::UnixMillis;
use tonic::Status;

/// How long a change waits for the cluster's time: for an election, and a heartbeat after it.
const TIME_TIMEOUT: Duration = Duration::from_secs(3);

/// Waits until this node knows the cluster's time, if the call at `path` needs more than the role viewer.
///
/// After [`TIME_TIMEOUT`] the call goes on without it: a cluster whose clocks disagree must remain manageable.
pub(crate) async fn wait_before(path: &str) {
    if cluster_clock().is_none() && !matches!(caller_of(path), Some(Needed::Anyone | Needed::Viewer)) {
        // The caller goes on in either case.
        let _ = tokio::time::timeout(TIME_TIMEOUT, cluster_time_known()).await;
    }
}

/// Returns the time at which a command is submitted. By a wall clock that is ahead, it could start long after the deadline that was asked for.
pub(crate) fn of_submission() -> Result<UnixMillis, Status> {
    match cluster_clock() {
        Some(_) => Ok(cluster_now()),
        None => Err(coded!(error::TimeUnknown).unavailable()),
    }
}
