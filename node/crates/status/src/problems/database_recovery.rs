//! A database that went back, and deletions that wait for a person or for the archive (docs/operate/recovery.md).

use api_messages::admin::{Deletion, Problem, StatusReply};
use message_codes::coded;
use message_codes::counted;
use plant_state::State;
use plant_state::database::Losses;
use plant_state::inventory::Inventory;

use super::{critical, warning};
use crate::ClusterView;
use crate::names::utc_text;

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply) -> impl Iterator<Item = Problem> {
    let retention = reply.database.as_ref().and_then(|database| database.retention.clone()).unwrap_or_default();
    let of_retention = [clock(retention.clock_ahead_ms), held(&retention.held), archive(&retention.archive_error)];
    let without_archive = (retention.has_archived_days && view.config.archive.url.is_none()).then(archive_not_set);
    let state = &view.applied.state;
    [rollback(state), missing(&state.inventory), archive_faults(&state.inventory)]
        .into_iter()
        .chain(of_retention)
        .flatten()
        .chain(without_archive)
}

fn archive_not_set() -> Problem {
    warning(
        coded!(problem::ArchiveNotSet),
        "the database lists archived days, but archive.url is not set: they cannot be read, and no reading is archived or deleted",
        "name the archive again with `hearth config set archive.url=URL`",
    )
}

fn missing(inventory: &Inventory) -> Option<Problem> {
    let what = Some(inventory.missing_text()).filter(|what| !what.is_empty())?;
    let remedy = if inventory.missing.iter().any(|missing| missing.is_awaited) {
        "wait while the nodes put it back; start those that are down, or remove those that are gone for good"
    } else {
        "restore a newer dump, or mount the archive; if it is gone for good, run `hearth database accept-loss`, and repeat those changes"
    };
    Some(critical(
        coded!(problem::DataMissing { what }),
        format!("bills and exports are refused: the database lacks {what}"),
        remedy,
    ))
}

fn archive_faults(inventory: &Inventory) -> Option<Problem> {
    let files = Some(inventory.archive_faults.join("; ")).filter(|files| !files.is_empty())?;
    let remedy = "mount the archive, make the files readable, or restore them from a copy; `hearth archive verify` names all, and can give them up";
    Some(critical(coded!(problem::ArchiveDamaged { files }), format!("in the archive, {files}"), remedy))
}

fn rollback(state: &State) -> Option<Problem> {
    let rollback = state.database.unacknowledged_rollback()?;
    let (to, replayed) = (rollback.to.0, rollback.replayed);
    let happened = match (to, rollback.is_resumed) {
        (0, _) => "the database was resumed without a checkpoint".to_owned(),
        (_, true) => format!("the database was resumed at its checkpoint of {}", utc_text(to)),
        (_, false) => format!("the database went back to {}", utc_text(to)),
    };
    let nodes = rollback.awaited(&state.membership).map(|node| node.to_string()).collect::<Vec<_>>().join(", ");
    if !nodes.is_empty() {
        return Some(critical(
            coded!(problem::DatabaseReplaying { to, nodes }),
            format!("{happened}: readings are missing until the spool of node {nodes} is replayed"),
            "wait; start the nodes that are down, or remove those that are gone for good",
        ));
    }
    if state.awaits_comparison() {
        let what = format!("{happened}: it is being compared with the inventory");
        return Some(critical(coded!(problem::DatabaseComparing), what, "wait"));
    }
    let Losses { records, slots, audit_rows, commands } = rollback.lost;
    let coded = coded!(problem::DatabaseRolledBack { to, replayed, records, slots, audit_rows, commands });
    let what = format!("{happened}: {} replayed", counted(replayed, "record"));
    if rollback.lost == Losses::default() {
        let found = if state.inventory.missing.is_empty() { ", no loss found" } else { ", no reading lost" };
        return Some(warning(coded, what + found, "find out why, then run `hearth database acknowledge rollback`"));
    }
    let losses = [
        (records, format!("up to {} older than the replay window", counted(records, "record"))),
        (slots, format!("{} marked database-rollback", counted(slots, "slot"))),
        (audit_rows, counted(audit_rows, "audit row")),
        (commands, counted(commands, "ended command")),
    ];
    let losses: Vec<_> = losses.into_iter().filter(|(count, _)| *count > 0).map(|(_, text)| text).collect();
    let remedy = "copy the rows from the former server or a newer dump, if there is one; then run `hearth database acknowledge rollback`";
    Some(critical(coded, format!("{what}; lost: {}", losses.join(", ")), remedy))
}

fn clock(ahead_ms: i64) -> Option<Problem> {
    let (seconds, side) = (ahead_ms.unsigned_abs() / 1000, if ahead_ms > 0 { "ahead of" } else { "behind" });
    let what = format!(
        "the database's clock is {seconds} s {side} the cluster's time: retention, rollups and the ledger go by the earlier one"
    );
    let remedy = "set the clock that is wrong; if it is that of the nodes, stop all of them and start them again";
    (ahead_ms != 0).then(|| critical(coded!(problem::DatabaseClockDiffers { ahead_ms }), what, remedy))
}

fn held(deletions: &[Deletion]) -> Option<Problem> {
    let from = deletions.iter().map(|deletion| deletion.from).min()?;
    let before = deletions.iter().map(|deletion| deletion.before).max()?;
    let settings = deletions.iter().map(|deletion| deletion.setting.as_str()).collect::<Vec<_>>().join(", ");
    Some(warning(
        coded!(problem::DeletionHeld { settings, from, before }),
        format!(
            "an unusually large deletion waits: {settings} would delete data from {} to {}",
            utc_text(from),
            utc_text(before)
        ),
        "check the clocks and these settings; if they are right, run `hearth database approve-deletion`",
    ))
}

fn archive(error: &str) -> Option<Problem> {
    let what = format!("readings cannot be archived, so the database keeps growing: {error}");
    let remedy = "run `hearth doctor` on the leader; it is tried again";
    (!error.is_empty()).then(|| warning(coded!(problem::ArchiveFailing { error }), what, remedy))
}
