//! What a node logs: the filter of `HEARTH_LOG`, or the default.

use tracing_subscriber::EnvFilter;

/// `openraft::raft` holds only the calls into the consensus: their callers get every error, and it would log one for each message
/// that comes while the node stops.
pub const DEFAULT: &str = "info,openraft=error,openraft::raft=off,raft_log=warn,chunked_wal=warn";
/// For `hearth up`, whose link has to stay in view.
pub const QUIET: &str = "warn,openraft=error,openraft::raft=off";

pub fn from_environment(default: &str) -> EnvFilter {
    EnvFilter::try_from_env("HEARTH_LOG").unwrap_or_else(|_| EnvFilter::new(default))
}
