//! What a change of the settings would delete.

use std::ops::Range;
use std::time::Duration;

use api_messages::admin as api;
use base::clock::{cluster_now, millis};
use base::config::{Backup, Config};
use plant_state::database::DatabaseChange;
use plant_state::{Entry, UnixMillis};
use reading_store::Retention;
use tokio::time::timeout;
use tonic::Status;

use crate::Admin;

/// The counting of one table stops at so many rows, or after this time.
const ROWS_MAX: u64 = 10_000_000;
const COUNT_LIMIT: Duration = Duration::from_secs(5);

impl Admin {
    /// Returns what `after` deletes and `before` keeps. What the database cannot count may be there.
    pub(super) async fn deletions(&self, before: &Config, after: &Config) -> Vec<api::SettingDeletion> {
        let now = cluster_now();
        let mut deletions = Vec::from_iter(fewer_backups(&before.backup, &after.backup));
        for retention in Retention::ALL.into_iter().filter(|_| !before.mysql.endpoints.is_empty()) {
            let cutoff = first_kept(retention, after, now);
            let kept_before = first_kept(retention, before, now);
            if cutoff <= kept_before {
                continue;
            }
            let count = self.count_rows(retention, kept_before..cutoff).await;
            if count != Some(0) {
                let key = retention.setting().to_owned();
                deletions.push(api::SettingDeletion { key, before: cutoff, count, is_more: count == Some(ROWS_MAX) });
            }
        }
        deletions
    }

    async fn count_rows(&self, retention: Retention, within: Range<u64>) -> Option<u64> {
        let count = async { retention.count(&mut self.reader.connect().await?, within, ROWS_MAX).await };
        timeout(COUNT_LIMIT, count).await.ok()?.ok()
    }

    /// Spares a person who has confirmed `deletions` the approval that the leader would ask for.
    pub(super) async fn approve_deletions(&self, deletions: &[api::SettingDeletion]) -> Result<(), Status> {
        let of_rows = deletions.iter().filter(|deletion| deletion.before > 0);
        let approvals = Vec::from_iter(of_rows.map(|deletion| (deletion.key.clone(), UnixMillis(deletion.before))));
        if !approvals.is_empty() {
            let change = DatabaseChange::ApproveDeletions(approvals);
            self.propose(Entry::ChangeDatabase { at: cluster_now(), term: None, change }).await?;
        }
        Ok(())
    }
}

/// Returns the oldest moment whose data `config` keeps at `now`; 0 if it keeps all.
fn first_kept(retention: Retention, config: &Config, now: UnixMillis) -> u64 {
    let kept = retention.kept(&config.mysql, &config.ledger);
    if kept.is_zero() { 0 } else { now.0.saturating_sub(millis(kept)) }
}

/// Counts the backups that lie beyond the shorter reach of `after`. With `backup.keep = 0` none is written, and none is deleted.
fn fewer_backups(before: &Backup, after: &Backup) -> Option<api::SettingDeletion> {
    let reach = millis(after.every).saturating_mul(after.keep as u64);
    let kept = (reach / millis(before.every).max(1)).min(after.keep as u64);
    let fewer = (before.keep as u64).saturating_sub(kept);
    let key = if after.keep < before.keep { "backup.keep" } else { "backup.every" };
    let deletion = api::SettingDeletion { key: key.to_owned(), before: 0, count: Some(fewer), is_more: false };
    (fewer > 0 && after.keep > 0).then_some(deletion)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fewer_or_more_frequent_backups_displace_older_ones() {
        let backup = |keep, hours| Backup { keep, every: Duration::from_hours(hours), ..Backup::default() };
        let lost = |keep, hours| fewer_backups(&backup(7, 24), &backup(keep, hours)).and_then(|it| it.count);
        assert_eq!([lost(7, 24), lost(9, 24), lost(7, 48), lost(168, 1), lost(0, 24)], [None; 5]);
        assert_eq!([lost(5, 24), lost(5, 96), lost(7, 12), lost(7, 1)], [2, 2, 4, 7].map(Some));
    }
}
