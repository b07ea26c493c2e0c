//! Problems of a single node.

use api_messages::admin::database_status::State as Database;
use api_messages::admin::{DatabaseStatus, Node, NodeHealth, NodeReport, Problem, StatusReply, UnknownUnit};
use base::open_files;
use message_codes::coded;
use message_codes::counted;

use super::{critical, exceeds, node_text, report, warning};
use crate::ClusterView;

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply, node: &Node) -> impl Iterator<Item = Problem> {
    let problems = [
        health(node),
        clock(view, node),
        open_files(reply, node),
        unknown_units(node),
        contested_units(node),
        spool_filling(view, reply, node),
        spool_backlog(view, reply, node),
        draining(node),
    ];
    problems.into_iter().flatten()
}

fn health(node: &Node) -> Option<Problem> {
    let name = node_text(node);
    let dead = || coded!(problem::NodeDead { node: node.id, name: node.name, lines: node.lines_held });
    let since = node.heard_ms_ago.map(|ms| format!(" (last heard of {})", ago(ms))).unwrap_or_default();
    match (node.health(), node.lines_held) {
        (NodeHealth::Dead, 0) => Some(warning(
            dead(),
            format!("{name} is dead{since}; its lines were moved"),
            format!("start it again, or remove it: `hearth node remove {}`", node.id),
        )),
        (NodeHealth::Dead, held) => Some(critical(
            dead(),
            format!("{name} is dead{since} and still holds {}", counted(held, "line")),
            "start it again; lines that other nodes may hold move within seconds by themselves",
        )),
        (NodeHealth::Suspect, _) => Some(warning(
            coded!(problem::NodeSuspect { node: node.id, name: node.name }),
            format!("{name} does not answer{since}"),
            "wait for its lease to end; if it stays silent, start it again",
        )),
        _ => None,
    }
}

fn ago(ms: u64) -> String {
    format!("{}.{} s ago", ms / 1000, ms % 1000 / 100)
}

fn clock(view: &ClusterView<'_>, node: &Node) -> Option<Problem> {
    let offset = report(node).clock_offset_ms;
    let what = format!("the clock of {} is off by {offset:+} ms", node_text(node));
    let remedy = "set it right there: `timedatectl set-ntp true`, or see `chronyc tracking`";
    if exceeds(offset, view.config.lease.clock_limit) {
        let coded = coded!(problem::ClockTooFarOff { node: node.id, name: node.name, offset_ms: offset });
        Some(critical(coded, what + ": its lines go to other nodes", remedy))
    } else {
        let coded = || coded!(problem::ClockOff { node: node.id, name: node.name, offset_ms: offset });
        exceeds(offset, view.config.lease.clock_warning).then(|| warning(coded(), what, remedy))
    }
}

/// The limit of open files is too low for the lines that the node may have to hold.
fn open_files(reply: &StatusReply, node: &Node) -> Option<Problem> {
    let NodeReport { open_files_max: files, lines_open_max: most, .. } = report(node);
    let lines = reply.lines.unwrap_or_default().total;
    let needed = open_files::lines_to_hold(lines, reply.nodes.len() as u64).max(node.lines_held.into());
    let what = format!("{} can have {most} lines open at once and may have to hold {needed}", node_text(node));
    let effect = ": they take turns, and slots may be missed";
    let code = coded!(problem::OpenFilesLow { node: node.id, name: node.name, files, most, lines: needed });
    (files > 0 && needed > most).then(|| warning(code, what + effect, open_files::remedy(needed, files)))
}

fn unknown_units(node: &Node) -> Option<Problem> {
    let units = report(node).unknown_units;
    let newest = units.first()?;
    let more = match units.len() - 1 {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let what = format!("unit {}{more} called {} and has no line", newest.unit, node_text(node));
    let remedy = format!("import a line with endpoint dialin://{}; `hearth line unregistered` lists all", newest.unit);
    let (unit, units) = (&newest.unit, units.len());
    Some(warning(coded!(problem::UnitUnknown { unit, units, node: node.id, name: node.name }), what, remedy))
}

fn contested_units(node: &Node) -> Option<Problem> {
    let units = report(node).contested_units;
    let UnknownUnit { unit, peer, calls, .. } = units.first()?;
    let what = format!(
        "unit {unit} connected {calls} times while it was connected already, the last time {} closed its connection from {peer}",
        node_text(node)
    );
    let remedy = "find the other device with this number, and give it another one: whichever connects first is taken for the unit";
    let (units, id, name) = (units.len(), node.id, &node.name);
    Some(warning(coded!(problem::UnitContested { unit, units, peer, node: id, name }), what, remedy))
}

fn spool_filling(view: &ClusterView<'_>, reply: &StatusReply, node: &Node) -> Option<Problem> {
    let NodeReport { spool_level: level, spool_percent: percent, spool_bytes: bytes, .. } = report(node);
    let what = format!("the spool of {} is {percent} % full ({bytes} bytes)", node_text(node));
    let state = reply.database.as_ref().map_or(Database::Unspecified, DatabaseStatus::state);
    let is_disk_low = report(node).disk_free_bytes.is_some_and(|free| free < base::disk::LOW.as_u64());
    let first = match state {
        Database::Ok if is_disk_low => "free some space in the file system of node.data_dir",
        Database::Ok => "the database is too slow: see its load",
        Database::None => "set mysql.endpoints in the configuration of every node",
        _ => "bring the database back",
    };
    let remedy = format!("{first}; or raise spool.max_bytes and spool.max_age where the disk has room");
    let (id, name) = (node.id, &node.name);
    let coded = || coded!(problem::SpoolFills { node: id, name, percent, bytes, level });
    match level {
        0 => None,
        1 => Some(warning(coded(), what + ": reads that people ask for are not done", remedy)),
        2 => {
            let every = view.config.spool.slow_every;
            Some(critical(coded(), format!("{what}: its meters are read in one of {every} slots"), remedy))
        }
        _ => Some(critical(coded(), what + ": it accepts no readings", remedy)),
    }
}

/// Records that have waited for long. Not reported where no database is configured, which explains it.
fn spool_backlog(view: &ClusterView<'_>, reply: &StatusReply, node: &Node) -> Option<Problem> {
    let state = reply.database.as_ref().map_or(Database::Unspecified, DatabaseStatus::state);
    let NodeReport { oldest_spooled_at: oldest, spool_records: records, .. } = report(node);
    let age_ms = view.now.0.saturating_sub(oldest);
    let old = oldest > 0 && u128::from(age_ms) > view.config.admin.spool_age_warning.as_millis();
    let what =
        format!("{records} records wait in the spool of {}, the oldest for {} s", node_text(node), age_ms / 1000);
    let remedy = match state {
        Database::Unreachable | Database::Refused | Database::Stalled => {
            "repair the database: the spool drains by itself"
        }
        _ => "wait while the number falls; if it grows, the database is too slow: see its load",
    };
    let (id, name, seconds) = (node.id, &node.name, age_ms / 1000);
    let coded = || coded!(problem::SpoolBacklog { node: id, name, records, seconds });
    (old && state != Database::None).then(|| warning(coded(), what, remedy))
}

fn draining(node: &Node) -> Option<Problem> {
    let name = node_text(node);
    let remedy = match node.lines_held {
        0 if report(node).spool_records > 0 => "let it run until the database has the records of its spool".to_owned(),
        0 => format!("stop it, or let it hold lines again: `hearth node resume {}`", node.id),
        _ => format!("wait for its lines to move, or stop draining it: `hearth node resume {}`", node.id),
    };
    let coded = || coded!(problem::NodeDraining { node: node.id, name: node.name, lines: node.lines_held });
    node.draining
        .then(|| warning(coded(), format!("{name} is draining: {} left", counted(node.lines_held, "line")), remedy))
}
