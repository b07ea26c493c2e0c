//! Which node writes the next automatic backup, and when. The nodes learn of one another's backups from their heartbeats, so a backup
//! counts only while its file can be read and its node lives.

use std::time::Duration;

use api_messages::admin::{BackupReport, NodeHealth};
use api_messages::peer::HeardNode;
use base::backoff::Backoff;
use metering_model::meter::NodeId;

use super::summary::Summary;

/// A change has ended when nothing has followed it for this long.
const SETTLED_MS: u64 = 15_000;
/// A backup does not wait longer for that.
const UNSETTLED_MAX_MS: u64 = 300_000;
/// The first pause between the backups of a plant that has just got its meters. It doubles until it is `backup.every`.
const YOUNG_PAUSE_MS: u64 = 60_000;
/// A backup that was due is followed by a pause of this many times its duration, so backups take a fifth of the time at most.
const PAUSE_FACTOR: u32 = 4;
/// A backup that a change brings forward waits for this many times the duration of the last one.
const EARLY_PAUSE_FACTOR: u32 = 20;
/// The pause after a failure doubles from the first to the longest, or to `backup.every`.
const RETRY_FIRST: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(60);

/// Why a backup is due. The more urgent reason is the greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    Change,
    Age,
}

/// A node's newest readable backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Newest {
    /// Unix ms.
    pub at: u64,
    pub is_outdated: bool,
}

pub(super) fn reason(newest: Option<Newest>, now: u64, every: Duration) -> Option<Reason> {
    match newest {
        Some(newest) if Duration::from_millis(now.saturating_sub(newest.at)) < every => {
            newest.is_outdated.then_some(Reason::Change)
        }
        _ => Some(Reason::Age),
    }
}

/// Tells when the plant has outgrown a backup.
#[derive(Debug, Default)]
pub(super) struct ChangeWatch {
    last: Summary,
    last_changed_at: u64,
    differs_since: Option<u64>,
}

impl ChangeWatch {
    /// `saved` is the summary in the backup of the moment `saved_at`.
    pub fn is_outdated(&mut self, present: &Summary, saved: &Summary, saved_at: u64, now: u64) -> bool {
        if *present != self.last {
            self.last = present.clone();
            self.last_changed_at = now;
        }
        self.differs_since = present.differs_much_from(saved).then(|| self.differs_since.unwrap_or(now));
        let is_settled = now.saturating_sub(self.last_changed_at) >= SETTLED_MS;
        let has_changed =
            self.differs_since.is_some_and(|since| is_settled || now.saturating_sub(since) >= UNSETTLED_MAX_MS);
        let covered = saved_at.saturating_sub(saved.meters_since).max(YOUNG_PAUSE_MS);
        let has_doubled = saved.meters > 0 && now.saturating_sub(saved_at) >= covered;
        has_changed || has_doubled
    }
}

/// The last attempt to write a backup.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Attempt {
    pub took: Duration,
    /// How many attempts in a row have failed.
    pub failures: u32,
}

impl Attempt {
    /// The least time from its end to the next attempt.
    pub fn pause(&self, reason: Reason, every: Duration) -> Duration {
        let factor = if reason == Reason::Change { EARLY_PAUSE_FACTOR } else { PAUSE_FACTOR };
        let backoff = Backoff::new(RETRY_FIRST, RETRY_MAX.min(every));
        let retry = self.failures.checked_sub(1).map(|earlier| backoff.pause_after(earlier));
        self.took.saturating_mul(factor).max(retry.unwrap_or_default())
    }
}

/// What the other nodes say of their backups with the database.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Others {
    pub newest: Option<Newest>,
    /// None of them comes before this node as the writer.
    pub leave_it_to_this_node: bool,
    /// One of them is absent or busy, and may have a newer backup.
    pub are_unsure: bool,
}

impl Others {
    /// The writer is the leader. If that writes no backups, or runs an earlier release, it is the lowest node that does.
    pub fn of(this: NodeId, leader: NodeId, members: usize, heard: &[HeardNode]) -> Self {
        let rank = |node: u64| (node != leader.0, node);
        let living = heard.iter().filter(|heard| heard.node != this.0 && heard.health() == NodeHealth::Alive);
        let reports: Vec<_> = living.filter_map(|heard| Some((heard.node, heard.report.as_ref()?))).collect();
        let mut others = Self { newest: None, leave_it_to_this_node: true, are_unsure: reports.len() + 1 < members };
        for (node, report) in reports {
            let Some(BackupReport { has_database, is_outdated, is_busy, is_off, .. }) = report.backups else {
                continue;
            };
            let newest = has_database.then_some(Newest { at: report.backup_at, is_outdated });
            others.newest = others.newest.max(newest);
            others.leave_it_to_this_node &= is_off || rank(this.0) < rank(node);
            others.are_unsure |= is_busy;
        }
        others
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    const MINUTE: u64 = 60_000;
    const DAY: u64 = 1_440 * MINUTE;

    fn heard(node: u64, backup_at: u64, backups: Option<BackupReport>) -> HeardNode {
        let report = Some(NodeReport { backup_at, backups, ..NodeReport::default() });
        HeardNode { node, health: NodeHealth::Alive.into(), report, ..HeardNode::default() }
    }

    fn whole() -> Option<BackupReport> {
        Some(BackupReport { has_database: true, ..BackupReport::default() })
    }

    #[test]
    fn exactly_one_node_writes_whichever_leads() {
        let off = Some(BackupReport { is_off: true, ..BackupReport::default() });
        for (of_leader, expected) in [(whole(), 3), (off, 1), (None, 1)] {
            let can_write = of_leader == whole();
            let all = [heard(1, 0, whole()), heard(2, 0, whole()), heard(3, 0, of_leader)];
            let writes = |node: &u64| Others::of(NodeId(*node), NodeId(3), 3, &all).leave_it_to_this_node;
            let writers: Vec<u64> = (1..=3).filter(|node| *node < 3 || can_write).filter(writes).collect();
            assert_eq!(writers, [expected]);
        }
    }

    #[test]
    fn a_backup_counts_only_with_the_database_and_on_a_living_node() {
        let dead = HeardNode { health: NodeHealth::Dead.into(), ..heard(4, 9, whole()) };
        let others = Others::of(NodeId(1), NodeId(1), 4, &[heard(2, 5, whole()), heard(3, 7, None), dead]);
        let newest = Some(Newest { at: 5, is_outdated: false });
        assert_eq!(others, Others { newest, leave_it_to_this_node: true, are_unsure: true });
    }

    #[test]
    fn a_young_plant_is_backed_up_whenever_its_age_has_doubled_and_then_daily() {
        let mut summary = Summary::default();
        summary.meters = 20;
        let mut watch = ChangeWatch::default();
        let mut written = vec![0];
        for now in (0..4 * DAY).step_by(MINUTE as usize) {
            let at = written.last().copied().unwrap_or(0);
            let newest = Newest { at, is_outdated: watch.is_outdated(&summary, &summary, at, now) };
            written.extend(reason(Some(newest), now, Duration::from_millis(DAY)).map(|_| now));
        }
        let minutes: Vec<u64> = written.iter().map(|at| at / MINUTE).collect();
        assert_eq!(minutes, [0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_048, 3_488, 4_928]);
    }

    #[test]
    fn a_slow_backup_or_a_failure_is_followed_by_a_pause() {
        let pause = |seconds, failures, reason| {
            Attempt { took: Duration::from_secs(seconds), failures }.pause(reason, Duration::MAX)
        };
        let pauses = [
            pause(60, 0, Reason::Age),
            pause(60, 0, Reason::Change),
            pause(0, 3, Reason::Age),
            pause(0, 99, Reason::Age),
        ];
        assert_eq!(pauses.map(|pause| pause.as_secs()), [240, 1_200, 4, 60]);
    }
}
