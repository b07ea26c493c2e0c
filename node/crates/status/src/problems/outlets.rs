//! Outlets whose receivers do not get the feed (docs/guide/connect.md).

use api_messages::admin::database_status::State as Database;
use api_messages::admin::{Problem, StatusReply};
use message_codes::coded;
use plant_state::outlets::Outlet;

use super::warning;
use crate::ClusterView;
use crate::names::utc_text;

/// None while the database is away: that is the cause, and a problem of its own.
pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let has_database = reply.database.as_ref().is_some_and(|database| database.state() == Database::Ok);
    let Some(leader_view) = view.leader_view.filter(|_| has_database && !view.has_area) else { return Vec::new() };
    let limit = view.config.alarms.failing_after.as_millis();
    let has_lasted =
        |since: u64, allowed_ms: u64| since > 0 && u128::from(view.now.0.saturating_sub(since + allowed_ms)) >= limit;
    let behind = |(name, outlet): (&String, &Outlet)| {
        let progress = leader_view.outlets.get(name)?;
        let since = if has_lasted(progress.waiting_since, u64::from(outlet.settings.interval_s) * 1_000) {
            progress.waiting_since
        } else if has_lasted(progress.failing_since, 0) {
            progress.failing_since
        } else {
            return None;
        };
        let backlog = progress.backlog;
        let error = if progress.error.is_empty() { "it has not caught up yet" } else { &progress.error };
        Some(warning(
            coded!(problem::OutletBehind { outlet: name, since, backlog, error }),
            format!("outlet {name} is behind since {}: {error}", utc_text(since)),
            "repair the receiver, or correct the outlet with `hearth outlet set`; the readings wait in the feed",
        ))
    };
    view.applied.state.outlets.all.iter().filter_map(behind).collect()
}
