//! Backups that are missing, too old or unreadable, or that nobody could open or find after a loss (docs/operate/recovery.md).

use api_messages::admin::{BackupReport, Node, NodeHealth, NodeReport, Problem, StatusReply};
use message_codes::coded;
use message_codes::counted;

use super::{critical, node_text, warning};
use crate::ClusterView;
use crate::names::utc_text;

/// For a node to return with its backups, or else for the leader to write another.
const GRACE_MS: u64 = 900_000;

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply) -> impl Iterator<Item = Problem> {
    let of_cluster = [overdue(view, reply), key_unconfirmed(view), on_own_disk(reply)];
    let of_nodes = reply.nodes.iter().flat_map(|node| [failed(node), unreadable(node)]);
    of_cluster.into_iter().chain(of_nodes).flatten()
}

/// The reports of the nodes whose backups count.
pub(crate) fn living_reports(reply: &StatusReply) -> impl Iterator<Item = &NodeReport> + Clone {
    reply.nodes.iter().filter(|node| node.health() != NodeHealth::Dead).filter_map(|node| node.report.as_ref())
}

fn overdue(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    // Only the leader hears of all backups.
    view.leader_view?;
    let reports = living_reports(reply);
    let backups = reports.clone().filter_map(|report| report.backups.as_ref());
    let max_age = backups.clone().map(|backups| backups.max_age_ms).max().filter(|age| *age > 0)?;
    let is_off = |report: &NodeReport| report.backups.as_ref().is_some_and(|backups| backups.is_off);
    if reports.clone().all(is_off) {
        return Some(critical(
            coded!(problem::BackupMissing),
            "there is no backup, because backup.keep is 0",
            "remove that setting; or, if the whole plant is backed up by other means, set backup.external = true",
        ));
    }
    let is_failing = reports.clone().any(|report| !report.backup_error.is_empty());
    let is_unsettled = |node: &Node| may_soon_have_backup(node, reply, GRACE_MS.min(max_age));
    if !is_failing && reply.nodes.iter().any(is_unsettled) {
        return None;
    }
    let remedy = "mend what `hearth status` reports of backups or the database. If the database is too large, archive old readings, or \
                  back it up by other means and set backup.external = true";
    match reply.backup_at {
        0 => Some(critical(coded!(problem::BackupMissing), "no living node has a readable backup", remedy)),
        at if view.now.0.saturating_sub(at) > max_age => {
            let what = format!("the newest backup is of {}, and the next one is overdue", utc_text(at));
            Some(critical(coded!(problem::BackupTooOld { at }), what, remedy))
        }
        _ => None,
    }
}

/// Whether `node` has only just gone, or has only just started and is about to find or write a backup.
fn may_soon_have_backup(node: &Node, reply: &StatusReply, grace_ms: u64) -> bool {
    let Some(report) = node.report.as_ref().filter(|_| node.health() == NodeHealth::Alive) else {
        return node.heard_ms_ago.is_none_or(|ago| ago < grace_ms);
    };
    let is_busy = report.backups.as_ref().is_some_and(|backups| backups.is_busy);
    (is_busy || node.id == reply.leader) && reply.at.saturating_sub(report.started_at) < grace_ms
}

fn failed(node: &Node) -> Option<Problem> {
    let error = Some(&node.report.as_ref()?.backup_error).filter(|error| !error.is_empty())?;
    Some(warning(
        coded!(problem::BackupFailed { node: node.id, name: node.name, error }),
        format!("{} cannot write its backup: {error}", node_text(node)),
        "see that backup.dir is writable for the node and has space, and that the database answers; the node retries by itself",
    ))
}

fn unreadable(node: &Node) -> Option<Problem> {
    let BackupReport { unreadable: files @ 1.., unreadable_example: error, .. } =
        node.report.as_ref()?.backups.as_ref()?
    else {
        return None;
    };
    Some(warning(
        coded!(problem::BackupUnreadable { node: node.id, name: node.name, files, error }),
        format!("{} has {}: {error}", node_text(node), counted(u64::from(*files), "unreadable backup")),
        "check the disk of backup.dir, and then delete the damaged files",
    ))
}

/// Whoever has set a passphrase, or turned backups off, needs no key of hearth's.
fn key_unconfirmed(view: &ClusterView<'_>) -> Option<Problem> {
    let state = &view.applied.state;
    let settings = &view.config.backup;
    let is_used = settings.keep > 0 && settings.passphrase.get().is_none() && !state.access.authorities.is_empty();
    if !is_used || view.has_area || state.recovery_key.as_ref().is_some_and(|key| key.is_confirmed) {
        return None;
    }
    let remedy = if state.recovery_key.is_some() {
        "run `hearth backup key save FILE`, keep the key elsewhere, such as in a password manager, and run `hearth backup key confirm`"
    } else {
        "run `hearth backup key save FILE`, and keep the key elsewhere. It changes, and can be confirmed, once the upgrade is complete"
    };
    let what = "the recovery key is only on the nodes: if they are lost, no backup can be opened";
    Some(warning(coded!(problem::RecoveryKeyUnconfirmed), what, remedy))
}

/// A larger cluster writes a new backup when the node with the newest one is lost.
fn on_own_disk(reply: &StatusReply) -> Option<Problem> {
    let [node] = reply.nodes.as_slice() else { return None };
    let what = "all automatic backups are on the same disk as the node's data, and would be lost with it";
    let remedy = "set backup.dir to another disk or a network share, or copy the backups elsewhere every day";
    let is_so = node.report.as_ref()?.has_backups_on_own_disk;
    is_so.then(|| warning(coded!(problem::BackupsOnOwnDisk { node: node.id }), what, remedy))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{NOW, cluster_of_three, leader_view, status_of};

    /// Short enough for the clock of the test cluster.
    const MAX_AGE_MS: u64 = NOW.0 / 4;

    /// The problems of backups while all nodes report `backups`, and the second one was last heard with a new backup `age` ago.
    fn codes(backups: &BackupReport, age: Option<u64>, health: NodeHealth) -> Vec<String> {
        let mut view = leader_view();
        for heard in &mut view.nodes {
            let backup_at = age.filter(|_| heard.node == 2).map_or(0, |age| NOW.0 - age);
            heard.report = Some(NodeReport { backup_at, backups: Some(backups.clone()), ..NodeReport::default() });
            heard.heard_ms_ago = age.unwrap_or(0);
            heard.set_health(if heard.node == 2 { health } else { NodeHealth::Alive });
        }
        let problems = status_of(cluster_of_three(), Some(&view), Some(1)).problems;
        problems.into_iter().map(|problem| problem.code).filter(|code| code.starts_with("backup")).collect()
    }

    #[test]
    fn one_recent_backup_on_any_living_node_is_enough() {
        let report = BackupReport { max_age_ms: MAX_AGE_MS, ..BackupReport::default() };
        assert!(codes(&report, Some(MAX_AGE_MS), NodeHealth::Alive).is_empty());
        assert_eq!(codes(&report, Some(MAX_AGE_MS + 1), NodeHealth::Alive), ["backup-too-old"]);
        assert_eq!(codes(&report, Some(MAX_AGE_MS), NodeHealth::Dead), ["backup-missing"]);
        assert!(codes(&report, Some(1), NodeHealth::Dead).is_empty(), "it may only be restarting");
        assert_eq!(codes(&report, None, NodeHealth::Alive), ["backup-missing"]);
    }

    #[test]
    fn backups_that_are_off_are_missing_unless_there_are_others() {
        let off = |max_age_ms| BackupReport { is_off: true, max_age_ms, ..BackupReport::default() };
        assert_eq!(codes(&off(MAX_AGE_MS), None, NodeHealth::Alive), ["backup-missing"]);
        assert!(codes(&off(0), None, NodeHealth::Alive).is_empty());
    }
}
