//! Disks that are nearly full, or will be: those of the nodes, and that of the database.

use api_messages::admin::problem::Severity;
use api_messages::admin::{Node, Problem, RetentionStatus, StatusReply};
use base::disk::{CRITICAL_DAYS, LOW, WARNING_DAYS, days_until_full};
use bytesize::ByteSize;
use message_codes::coded;
use message_codes::counted;

use super::{critical, node_text, problem, warning};
use crate::ClusterView;

/// One file of the Raft log.
const DISK_CRITICAL: ByteSize = ByteSize::mib(64);
/// What to do about a database that outgrows its disk.
pub const DATABASE_REMEDY: &str = "move old readings to the archive (archive.url, or a shorter archive.after: see \
                                   docs/operate/archive.md), or enlarge the disk; only mysql.retention deletes readings";
/// What to do if its free space is not known.
pub const UNKNOWN_REMEDY: &str = "name the space that the database may take: `hearth config set mysql.disk_size=SIZE`";

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let database = reply.database.as_ref().and_then(|database| database.retention.as_ref()).and_then(of_database);
    // A built-in database is on its node's disk.
    let is_explained = database.is_some() && view.config.mysql.uses_builtin();
    let of_node = |node| low(node).or_else(|| fills(node).filter(|_| !is_explained));
    database.into_iter().chain(reply.nodes.iter().filter_map(of_node)).collect()
}

/// The days that a disk has left, if these are few, and how grave that is.
fn deadline(free_bytes: u64, daily_bytes: u64) -> Option<(u64, Severity)> {
    let days = days_until_full(free_bytes, daily_bytes).filter(|days| *days <= WARNING_DAYS)?;
    Some((days, if days <= CRITICAL_DAYS { Severity::Critical } else { Severity::Warning }))
}

fn outlook(days: u64, free_bytes: u64, daily_bytes: u64) -> String {
    let when = if days == 0 { "within a day".to_owned() } else { format!("in {}", counted(days, "day")) };
    format!("is full {when}: {} are free, and it loses {} a day", ByteSize(free_bytes), ByteSize(daily_bytes))
}

fn of_database(status: &RetentionStatus) -> Option<Problem> {
    let daily = Some(status.daily_bytes).filter(|daily| *daily > 0)?;
    let Some(free) = status.free_bytes else {
        let what = format!(
            "the database grows by {} a day, and its free space is not known: nothing warns before its disk is full",
            ByteSize(daily)
        );
        return Some(warning(coded!(problem::DatabaseDiskUnknown { bytes: daily }), what, UNKNOWN_REMEDY));
    };
    let (days, severity) = deadline(free, daily)?;
    let what = format!("the disk of the database {}", outlook(days, free, daily));
    Some(problem(severity, coded!(problem::DatabaseDiskFills { days, bytes: free }), what, DATABASE_REMEDY.to_owned()))
}

fn fills(node: &Node) -> Option<Problem> {
    let report = node.report.as_ref()?;
    let free = report.disk_free_bytes?;
    let (days, severity) = deadline(free, report.disk_daily_bytes)?;
    let coded = coded!(problem::DiskFills { node: node.id, name: node.name, days, bytes: free });
    let what = format!("the disk of {} {}", node_text(node), outlook(days, free, report.disk_daily_bytes));
    let remedy = "free some space in the file system of node.data_dir, or enlarge it; if readings fill it, move old ones to the \
                  archive: see docs/operate/archive.md";
    Some(problem(severity, coded, what, remedy.to_owned()))
}

fn low(node: &Node) -> Option<Problem> {
    let free = node.report.as_ref()?.disk_free_bytes.map(ByteSize).filter(|free| *free < LOW)?;
    let coded = coded!(problem::DiskLow { node: node.id, name: node.name, bytes: free.as_u64() });
    let what = format!("{} has {free} of disk space left: it stops when the disk is full", node_text(node));
    let remedy = "free some space in the file system of node.data_dir, or enlarge it";
    Some(if free < DISK_CRITICAL { critical(coded, what, remedy) } else { warning(coded, what, remedy) })
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    fn node(disk_free_bytes: Option<u64>, disk_daily_bytes: u64) -> Node {
        Node { report: Some(NodeReport { disk_free_bytes, disk_daily_bytes, ..Default::default() }), ..Node::default() }
    }

    #[test]
    fn a_disk_that_is_nearly_full_is_a_warning_and_then_critical() {
        let with = |free| low(&node(free, 0)).as_ref().map(Problem::severity);
        let found = [None, Some(2 << 30), Some(500 << 20), Some(144 << 10)].map(with);
        assert_eq!(found, [None, None, Some(Severity::Warning), Some(Severity::Critical)]);
    }

    #[test]
    fn a_disk_that_fills_is_a_warning_two_months_ahead_and_critical_in_the_last_week() {
        let of_node = |days: u64| fills(&node(Some(days << 30), 1 << 30));
        let of_server = |days: u64| {
            of_database(&RetentionStatus { daily_bytes: 1 << 30, free_bytes: Some(days << 30), ..Default::default() })
        };
        let expected = [None, Some(Severity::Warning), Some(Severity::Warning), Some(Severity::Critical)];
        for found in [[61, 60, 8, 7].map(of_node), [61, 60, 8, 7].map(of_server)] {
            assert_eq!(found.each_ref().map(|problem| problem.as_ref().map(Problem::severity)), expected);
            assert!(found.iter().flatten().all(|problem| problem.remedy.contains("archive")));
        }
    }

    #[test]
    fn unknown_free_space_is_told_only_of_a_database_that_grows() {
        let code = |daily_bytes| Some(of_database(&RetentionStatus { daily_bytes, ..Default::default() })?.code);
        assert_eq!([0, 1].map(code), [None, Some("database-disk-unknown".to_owned())]);
    }
}
