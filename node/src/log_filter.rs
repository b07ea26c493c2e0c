//! What a node logs: the filter of `HEARTH_LOG`, or the default.

use tracing_subscriber::EnvFilter;

/// `openraft::raft` holds only the calls into the consensus: their callers get every error, and it would log one for each message
/// that comes while the node stops.
pub const DEFAULT: &str = "info,openraft=error,openraft::raft=off,raft_log=warn,chunked_wal=warn";
/// For `hearth up`, whose link has to stay in view.
pub const QUIET: &str = "warn,openraft=error,openraft::raft=off";
const CRATES: [&str; 11] =
    ["base", "security", "lists", "cluster", "mysql", "sql", "polling", "control", "writer", "status", "alarms"];
/// Targets of earlier releases, and what they are called now.
const MOVED: [(&str, &str); 23] = [
    ("cluster::cloud", "cloud"),
    ("cluster::spool", "spool"),
    ("consumption::analysis", "analysis"),
    ("consumption::heat_analyser", "analysis::analyser"),
    ("control::admin", "api"),
    ("control::analysis", "analysis"),
    ("control::bills", "consumption::bills"),
    ("control::leader", "writer"),
    ("control::leader::alarms", "alarms"),
    ("control::leader::fleet", "fleet"),
    ("control::leader::heat_analyser", "analysis::analyser"),
    ("control::leader::ledger", "writer::slot_ledger"),
    ("control::leader::writer", "writer::pipeline"),
    ("control::leader_status", "status::leader_status"),
    ("control::notify", "alarms::notify"),
    ("control::status", "status"),
    ("corroboration", "high_low"),
    ("mariadb", "builtin_database"),
    ("mysql", "reading_store"),
    ("mysql::connection", "sql::connection"),
    ("mysql::dump", "sql::dump"),
    ("mysql::ledger", "ledger"),
    ("mysql::schema", "sql::schema"),
];

pub fn from_environment(default: &str) -> EnvFilter {
    let given = std::env::var("HEARTH_LOG").ok().and_then(|filter| EnvFilter::try_new(with_crates(&filter)).ok());
    given.unwrap_or_else(|| EnvFilter::new(default))
}

/// `hearth::MODULE` names that module in whichever crate it is: the target of `hearth::lease` is `hearth_cluster::lease`.
fn with_crates(filter: &str) -> String {
    let mut directives = vec![filter.to_owned()];
    for module in filter.split(',').filter_map(|directive| directive.trim().strip_prefix("hearth::")) {
        directives.push(format!("hearth_{module}"));
        directives.extend(CRATES.map(|name| format!("hearth_{name}::{module}")));
    }
    let given = directives.join(",");
    let moved = given.split(',').filter_map(|directive| directive.trim().strip_prefix("hearth_")).flat_map(moved);
    // Of two directives for one target the later counts.
    moved.chain([given.clone()]).collect::<Vec<_>>().join(",")
}

/// The directives for what was within the target of `directive`, or had it within.
fn moved(directive: &str) -> impl Iterator<Item = String> {
    let (target, level) = directive.split_once('=').unwrap_or((directive, "trace"));
    MOVED.into_iter().filter_map(move |(was, is)| {
        let rest = target.strip_prefix(was).or(was.starts_with(target).then_some(""))?;
        Some(format!("hearth_{is}{rest}={level}"))
    })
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
            assert!(enabled!(target: "hearth_spool::store", Level::TRACE));
            assert!(!enabled!(target: "hearth_polling::dialogue", Level::INFO));
            assert!(!enabled!(target: "hearth_cluster::lease", Level::INFO));
        });
    }

    #[test]
    fn a_released_target_still_names_what_has_moved() {
        let filter = "warn,hearth_control=info,hearth_cluster::spool::store=debug,hearth::leader::writer=trace,hearth_api=error,hearth_mysql=debug,hearth_mariadb=info,hearth::rollup=trace";
        let filter = EnvFilter::new(with_crates(filter));
        tracing::subscriber::with_default(tracing_subscriber::fmt().with_env_filter(filter).finish(), || {
            assert!(enabled!(target: "hearth_fleet::steps", Level::INFO));
            assert!(enabled!(target: "hearth_spool::store", Level::DEBUG));
            assert!(enabled!(target: "hearth_writer::pipeline::replay", Level::TRACE));
            assert!(enabled!(target: "hearth_reading_store::archive", Level::DEBUG));
            assert!(enabled!(target: "hearth_reading_store::rollup", Level::TRACE));
            assert!(enabled!(target: "hearth_builtin_database::server", Level::INFO));
            assert!(!enabled!(target: "hearth_spool::window", Level::INFO));
            assert!(!enabled!(target: "hearth_api::meters", Level::WARN));
        });
    }
}
