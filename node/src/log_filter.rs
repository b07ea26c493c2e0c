//! What a node logs: the filter of `HEARTH_LOG`, or the default.

use tracing_subscriber::EnvFilter;

/// `openraft::raft` holds only the calls into the consensus: their callers get every error, and it would log one for each message
/// that comes while the node stops.
pub const DEFAULT: &str = "info,openraft=error,openraft::raft=off,raft_log=warn,chunked_wal=warn";
/// For `hearth up`, whose link has to stay in view.
pub const QUIET: &str = "warn,openraft=error,openraft::raft=off";
const CRATES: [&str; 7] = ["base", "security", "lists", "cluster", "mysql", "polling", "control"];

pub fn from_environment(default: &str) -> EnvFilter {
    let given = std::env::var("HEARTH_LOG").ok().and_then(|filter| EnvFilter::try_new(with_crates(&filter)).ok());
    given.unwrap_or_else(|| EnvFilter::new(default))
}

/// `hearth::MODULE` names that module in whichever crate it is: the target of `hearth::spool` is `hearth_cluster::spool`.
fn with_crates(filter: &str) -> String {
    let mut directives = vec![filter.to_owned()];
    for module in filter.split(',').filter_map(|directive| directive.trim().strip_prefix("hearth::")) {
        directives.push(format!("hearth_{module}"));
        directives.extend(CRATES.map(|name| format!("hearth_{name}::{module}")));
    }
    directives.join(",")
}

#[cfg(test)]
mod tests {
    use tracing::{Level, enabled};

    use super::*;

    #[test]
    fn a_module_is_found_in_its_crate() {
        let filter = EnvFilter::new(with_crates("warn,hearth::polling::line=debug, hearth::spool=trace"));
        tracing::subscriber::with_default(tracing_subscriber::fmt().with_env_filter(filter).finish(), || {
            assert!(enabled!(target: "hearth_polling::line::tasks", Level::DEBUG));
            assert!(enabled!(target: "hearth_cluster::spool::store", Level::TRACE));
            assert!(!enabled!(target: "hearth_polling::dialogue", Level::INFO));
            assert!(!enabled!(target: "hearth_cluster::lease", Level::INFO));
        });
    }
}
