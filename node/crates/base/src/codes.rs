//! The codes by which programs tell problems, causes of silence, reasons and events apart. Each has named parameters.
//!
//! The sentences are for people and may change. A code that was released keeps its name and its parameters.
//! docs/reference/codes.md contains these lists; a test compares them.

use std::collections::HashMap;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Code {
    pub name: &'static str,
    pub parameters: &'static [&'static str],
    pub means: &'static str,
}

/// A code with the values of its parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coded {
    pub code: String,
    /// By name.
    pub parameters: HashMap<String, String>,
}

impl Coded {
    /// The code has to be in one of the lists, with these parameters.
    pub fn new(code: &'static str, parameters: impl IntoIterator<Item = (&'static str, String)>) -> Self {
        let parameters: Vec<_> = parameters.into_iter().collect();
        debug_assert!(is_listed(code, &parameters), "code {code} with {parameters:?} is not in codes.rs");
        let parameters = parameters.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
        Self { code: code.to_owned(), parameters }
    }
}

/// `coded!("node-dead", node = 3, lines = 7)`: a code with the values of its parameters.
#[macro_export]
macro_rules! coded {
    ($code:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::codes::Coded::new($code, [$((stringify!($name), $value.to_string())),*])
    };
}
pub use crate::coded;

fn is_listed(code: &str, parameters: &[(&'static str, String)]) -> bool {
    let is_it =
        |known: &Code| known.name == code && known.parameters.iter().eq(parameters.iter().map(|(name, _)| name));
    [PROBLEMS, CAUSES, ALARMS, EVENTS].into_iter().flatten().any(is_it)
}

const fn code(name: &'static str, parameters: &'static [&'static str], means: &'static str) -> Code {
    Code { name, parameters, means }
}

/// Problems in the status.
pub const PROBLEMS: &[Code] = &[
    code("no-leader", &["node", "peers"], "the node knows no leader: it reads no meter, and nothing can be changed"),
    code("log-stalled", &["node", "seconds"], "the leader's Raft log commits nothing: nothing can be changed"),
    code("commands-held", &["commands"], "commands from before the cluster's start wait for the database"),
    code("disk-low", &["node", "name", "bytes"], "the file system of the node's data directory is nearly full"),
    code("backup-failed", &["node", "name", "error"], "the node cannot write its automatic backup"),
    code("feature-level-held", &["node", "name", "level"], "the node keeps the cluster's feature level from rising"),
    code("one-voter", &[], "the cluster has only one voter: if that node fails, nothing can be changed"),
    code("voters-none-to-spare", &["alive", "voters", "needed"], "no further voter may fail"),
    code("voters-too-few", &["alive", "voters", "needed"], "too few voters are alive: nothing can be changed"),
    code("database-none", &[], "no database is configured"),
    code("database-unreachable", &["endpoint", "error"], "the database cannot be reached"),
    code("database-refuses", &["endpoint", "error"], "the database refuses all rows until an operator acts"),
    code(
        "database-of-another-cluster",
        &["endpoint", "owner"],
        "the database belongs to another cluster: nothing is written",
    ),
    code(
        "database-stalled",
        &["endpoint", "seconds", "records"],
        "a write has been waiting for its commit for so many seconds",
    ),
    code("database-held", &["endpoint", "error"], "the database is empty or partly restored: nothing is written"),
    code(
        "database-replaying",
        &["to", "nodes"],
        "the database went back to this moment, and these nodes have not replayed their spools yet",
    ),
    code(
        "database-rolled-back",
        &["to", "replayed", "records", "slots", "audit_rows", "commands"],
        "the database went back to this moment; so many records were replayed, and the other numbers are what is lost",
    ),
    code(
        "database-clock-differs",
        &["ahead_ms"],
        "the database's clock and the cluster's time differ by more than ten minutes",
    ),
    code(
        "deletion-held",
        &["settings", "from", "before"],
        "these retention settings would delete more than a week of data at once, and wait for approval",
    ),
    code("rows-set-aside", &["rows"], "rows that the database never takes are in the table rejected"),
    code("slots-unaccounted", &["slots"], "slots have ended without a reading or a mark in the database"),
    code("accounts-stopped", &["error"], "the ledger of due slots cannot be carried on"),
    code(
        "accounts-behind",
        &["seconds", "node"],
        "the ledger of due slots is late because of this node; node 0: because of no node",
    ),
    code("lines-without-node", &["line", "lines", "requires"], "no node may hold these lines; one is named"),
    code("lines-unassigned", &["line", "lines"], "lines have no owner although a node could hold them"),
    code(
        "meter-clocks-in-other-zone",
        &["meters", "offset", "expected"],
        "the clocks of most meters show the time of another zone than expected; their readings are not marked for it",
    ),
    code("line-overloaded", &["line", "permille"], "a line cannot meet the schedules of its meters"),
    code("lines-overloaded", &["lines"], "so many further lines cannot meet the schedules of their meters"),
    code("node-dead", &["node", "name", "lines"], "the node is dead; it still owns so many lines"),
    code("node-suspect", &["node", "name"], "the node does not answer, and its lease may still run"),
    code("node-draining", &["node", "name", "lines"], "the node is being drained; it still owns so many lines"),
    code("time-unknown", &[], "the clocks of the nodes do not agree on the time: no meter is read"),
    code(
        "time-behind",
        &["behind_ms", "minutes"],
        "the cluster's time is being corrected: it agrees with the nodes' clocks in so many minutes",
    ),
    code(
        "logins-refused",
        &["node", "name", "refused"],
        "the node refused so many wrong passwords and tokens within 15 minutes",
    ),
    code("certificate-ends", &["node", "name", "ends_at"], "the node's certificate ends soon, and was not renewed"),
    code("authority-ends", &["ends_at"], "the authority that signs all certificates ends soon"),
    code("clock-off", &["node", "name", "offset_ms"], "the node's clock is off"),
    code(
        "clock-too-far-off",
        &["node", "name", "offset_ms"],
        "the node's clock is so far off that its lines go to others",
    ),
    code(
        "open-files-low",
        &["node", "name", "files", "most", "lines"],
        "the node can open fewer lines than it may have to hold",
    ),
    code(
        "unit-unknown",
        &["unit", "units", "node", "name"],
        "units without a line have connected; the newest is named",
    ),
    code(
        "unit-contested",
        &["unit", "units", "peer", "node", "name"],
        "a unit connects again and again while it is connected: two devices have its number; the newest of so many units is named",
    ),
    code(
        "spool-fills",
        &["node", "name", "percent", "bytes", "level"],
        "the spool fills up and accepts less, by its level 1 to 3",
    ),
    code("spool-damaged", &["node", "name", "records"], "records of the spool were damaged on the node's disk"),
    code("spool-backlog", &["node", "name", "records", "seconds"], "records wait in the spool, the oldest for so long"),
    code(
        "alarm-recipients-refused",
        &["channel", "refused"],
        "a channel of alarms reaches only some of its recipients",
    ),
    code(
        "alarms-not-sent",
        &["channel", "receiver", "error", "seconds", "events"],
        "alarms have not reached their receiver for so many seconds; so many events wait",
    ),
    code(
        "server-unknown",
        &["machine", "server"],
        "a server of the cloud belongs to no machine, and may have readings",
    ),
    code("cloud-away", &["error"], "the cloud on which nodes are started does not answer, or refuses the login"),
    code(
        "machine-stuck",
        &["machine", "fault", "detail"],
        "a machine of the cloud cannot go on: docs/operate/openstack.md lists the faults",
    ),
    code("alarm-settings-differ", &["nodes"], "these nodes have other settings of alarms than the leader"),
    code("versions-differ", &["versions"], "nodes run different versions"),
    code("commands-near-limit", &["open", "most"], "nearly as many commands are open as are allowed"),
    code("commands-at-limit", &["open", "most"], "as many commands are open as are allowed: new ones are refused"),
];

/// What silent meters have in common, and why lines are down.
pub const CAUSES: &[Code] = &[
    code("node-silent", &["node", "name", "reason", "meters", "lines", "since"], "the node reads none of these meters"),
    code(
        "lines-without-owner",
        &["line", "reason", "meters", "lines", "since"],
        "these lines have no owner; one is named",
    ),
    code("gateway-silent", &["gateway", "reason", "meters", "lines", "since"], "all lines of the gateway are down"),
    code("line-silent", &["line", "reason", "meters", "lines", "since"], "the line is down, or was until now"),
    code(
        "building-silent",
        &["station", "community", "building", "reason", "meters", "lines", "since"],
        "no meter of the building answers, and others on its lines do",
    ),
    code("meters-silent", &["meter", "reason", "meters", "lines", "since"], "single meters; one is named"),
    code(
        "model-undecodable",
        &["profile", "reason", "meters", "lines", "since"],
        "answers of this profile are not understood",
    ),
    code(
        "meters-not-listed",
        &["node", "name", "reason", "meters", "lines", "since"],
        "the node reported only how many meters are silent",
    ),
    code("causes-not-listed", &["reason", "meters", "lines", "since"], "all further causes together"),
];

/// Why a line is down or a meter is silent: in the condition of a line, and as parameter `reason` of a cause.
pub const REASONS: &[Code] = &[
    code("connection-refused", &[], "the connection is refused"),
    code("no-such-device", &[], "there is no such device or host"),
    code("permission-denied", &[], "the node may not open the device"),
    code("device-busy", &[], "another program has the device open"),
    code("unreachable", &[], "the gateway cannot be reached"),
    code("unit-not-connected", &[], "the unit is not connected"),
    code("channel-failed", &[], "the channel failed for another reason"),
    code("line-busy", &[], "another device transmits on the line"),
    code("waits-for-turn", &[], "as many lines are open as the node's limit of open files allows"),
    code("no-lease", &[], "the node has no lease"),
    code("no-owner", &[], "the line has no owner"),
    code("no-answer", &[], "there is no answer"),
    code("answers-garbled", &[], "what comes is no valid frame"),
    code("line-down", &[], "the line was down in the last slot, and is open again"),
    code("garbled", &[], "what comes is no frame"),
    code("bad-checksum", &[], "the checksum is wrong"),
    code("collision", &[], "several meters answer at once"),
    code("wrong-meter", &[], "another meter answers"),
    code("undecodable", &[], "the answer is not understood"),
    code("no-main-register", &[], "the answer lacks the meter's main register"),
    code("no-data", &[], "the meter acknowledges, and sends no data"),
    code("late-answer", &[], "answers come after the timeout"),
    code("wrong-transaction", &[], "the Modbus TCP server answers with another transaction identifier"),
    code("refused", &[], "the meter refuses"),
    code("silent-backoff", &[], "it is asked only now and then, since it did not answer"),
    code("node-dead", &[], "the node is dead"),
    code("node-without-lease", &[], "the node has no lease"),
    code("node-reads-nothing", &[], "the node reads none of its meters, and others read theirs"),
    code("not-listed", &[], "only the number of meters is known"),
];

/// Alarms that are neither a problem of the status nor a cause of silence.
pub const ALARMS: &[Code] = &[
    code(
        "meters-report-error",
        &["error", "line", "lines", "meters", "meter"],
        "the last readings of these meters have the mark meter-error or low-battery; one is named; line is empty where there are many",
    ),
    code(
        "readings-doubtful",
        &["mark", "line", "lines", "meters", "meter"],
        "the last readings of these meters have this mark; one is named; line is empty where there are many",
    ),
    code("alarms-not-listed", &["alarms"], "so many more things are wrong than can be listed"),
];

pub const EVENTS: &[Code] = &[
    code("leader-elected", &["node", "term"], "the node leads"),
    code("feature-level-raised", &["level"], "all nodes read the formats of this level, and the cluster writes them"),
    code(
        "state-restored",
        &["lines", "meters", "skipped"],
        "the cluster continues above the ids of its database, and adopted these lines and meters; so many rows could not be adopted",
    ),
    code("leader-clock-off", &["node", "to"], "the node hands its leadership over: its clock is off"),
    code("node-dead", &["node", "seconds"], "the node is dead: not heard from for so long"),
    code("node-alive", &["node"], "the node is alive again"),
    code("node-follows", &["node"], "the node follows the log"),
    code("nodes-vote", &["nodes"], "exactly these nodes vote"),
    code("node-forgotten", &["node"], "the node was removed from the cluster"),
    code(
        "spool-level",
        &["node", "percent", "level"],
        "the node's spool accepts more or less than before, by its level 0 to 3",
    ),
    code("lines-without-node", &["lines"], "so many lines have no node that may hold them"),
    code("lines-assigned", &["lines", "nodes", "cause"], "lines were given to these nodes"),
    code("lines-revoked", &["lines", "nodes", "cause"], "lines are being moved to these nodes"),
    code("database-away", &["error", "records"], "the database takes no rows; so many records wait"),
    code("database-back", &["seconds", "records"], "the database takes rows again, after so long"),
    code("records-set-aside", &["records"], "records that the database never takes are in the table rejected"),
    code("record-lost", &["error"], "a record could not even be written to the table rejected"),
    code("registry-not-copied", &["error"], "lines and meters cannot be copied to the database"),
    code("tables-not-kept", &["error"], "partitions, days or months cannot be written; it is tried again"),
    code("machine-wanted", &["machine"], "the rules of the fleet want this machine of the cloud"),
    code("machine-retired", &["machine"], "the rules of the fleet do not need this machine any more"),
    code("machine-gone", &["machine"], "nothing is left of the machine"),
    code("machine-orphan", &["machine", "server"], "an unused port, or a server that never ran, was deleted"),
];

/// `1 line`, `2 lines`.
pub fn counted(number: impl Into<u64>, singular: &str) -> String {
    match number.into() {
        1 => format!("1 {singular}"),
        number => format!("{number} {singular}s"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/codes.md");

    fn table(codes: &[Code]) -> String {
        let row = |code: &Code| format!("| `{}` | {} | {} |\n", code.name, code.parameters.join(", "), code.means);
        format!("| code | parameters | it says |\n|---|---|---|\n{}", codes.iter().map(row).collect::<String>())
    }

    #[test]
    fn the_document_lists_every_code_with_its_parameters() {
        let written = std::fs::read_to_string(DOCUMENT).expect("docs/reference/codes.md");
        for codes in [PROBLEMS, CAUSES, REASONS, ALARMS, EVENTS] {
            let table = table(codes);
            assert!(written.contains(&table), "docs/reference/codes.md has to contain this table:\n\n{table}");
        }
    }

    #[test]
    fn a_code_is_listed_once() {
        for codes in [PROBLEMS, CAUSES, REASONS, ALARMS, EVENTS] {
            let names: BTreeSet<_> = codes.iter().map(|code| code.name).collect();
            assert_eq!(names.len(), codes.len());
        }
    }
}
