//! Hands the cluster's keys in this node's file over to the cluster, applies the cluster's settings, and reports keys in the file that
//! somebody may expect to have an effect.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use base::clock::cluster_now;
use base::config::{ClusterValues, Config, KeyChange, Offer, changes_between};
use base::metrics::Metrics;
use cluster::{Applied, Cluster};
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::record::{Act, shortened};
use plant_state::settings::{Settings, SettingsChange};
use plant_state::{Entry, State};
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

const OFFER_RETRY: Duration = Duration::from_millis(200);
const APPLY_RETRY: Duration = Duration::from_secs(5);
const COMPARE_EVERY: Duration = Duration::from_secs(5);
/// The longest text in the audit log, characters.
const ACT_TEXT_MAX: usize = 4_000;

/// Returns the changes as the audit log has them.
pub fn changes_text(changes: &[KeyChange]) -> String {
    Vec::from_iter(changes.iter().map(KeyChange::to_string)).join(", ")
}

/// Offers the settings that the node has started with, if the state asks for them. Of a node that joins later, only the ports of DTUs
/// are taken: their addresses may be those of its machine.
pub async fn offer(cluster: Cluster, config: Arc<Config>) {
    let node = cluster.node();
    let has_own_ports = !config.sources.is_of_cluster && !config.dialin.is_empty();
    let is_member = |state: &State| state.membership.members.contains_key(&node);
    let is_due = |Applied { state, .. }: &Applied| {
        state.wants_settings_of(node) || has_own_ports && is_member(state) && state.settings_in_force().is_some()
    };
    let mut applied = cluster.applied();
    while applied.wait_for(is_due).await.is_ok() {
        // A node that replays its log passes through older states.
        if let Some(newest) = cluster.read().await.ok().filter(is_due) {
            let Some(entry) = offer_entry(&newest.state, node, &config) else { return };
            match cluster.propose(entry).await {
                Ok(_) => return,
                Err(error) => tracing::debug!(%error, "the cluster has not taken over this node's settings: retrying"),
            }
        }
        sleep(OFFER_RETRY).await;
    }
}

/// Returns `None` if a node that has joined later has nothing to add.
fn offer_entry(state: &State, node: NodeId, config: &Config) -> Option<Entry> {
    let Settings { revision, values, conflicts, .. } = &state.settings;
    let before = ClusterValues::from(values);
    let offer = Offer { node: &config.node.name, values: &config.sources.cluster };
    let mut conflicts = conflicts.clone();
    let mut after = before.clone();
    if *revision == 0 {
        after = offer.alone();
    } else if state.wants_settings_of(node) {
        let merged = offer.merge_into(&before);
        after = merged.values;
        for (key, had) in merged.conflicts {
            conflicts.entry(key).and_modify(|earlier| *earlier += &format!("; {had}")).or_insert(had);
        }
    } else {
        offer.add_ports(&mut after);
        if after == before {
            return None;
        }
    }
    if state.awaited_settings().eq([node]) {
        after.share_common_ports(&BTreeSet::from_iter(
            state.membership.members.values().map(|member| member.name.clone()),
        ));
    }
    let change = SettingsChange { revision: *revision, values: after.into(), conflicts, offered_by: Some(node) };
    Some(takeover_entry(config, &before, change))
}

/// Returns the entry of a `change` that comes from this node's files, with what the audit log says of it.
pub(crate) fn takeover_entry(config: &Config, before: &ClusterValues, change: SettingsChange) -> Entry {
    let changes = changes_between(before, &(&change.values).into());
    let entry = Entry::ChangeSettings { change };
    if changes.is_empty() {
        return entry;
    }
    let what = shortened(coded!(act::SettingsTakenOver { changes: changes_text(&changes) }), ACT_TEXT_MAX);
    let act = Act { by: format!("configuration of {}", config.node.name), what, ..Act::default() };
    Entry::Recorded { at: cluster_now(), act, entry: Box::new(entry) }
}

/// Applies each revision of the cluster's settings to this node. Runs until the consensus ends.
pub async fn follow(cluster: Cluster, metrics: Metrics) {
    let mut applied = cluster.applied();
    let mut done = 0;
    loop {
        let is_new =
            |applied: &Applied| applied.state.settings_in_force().is_some_and(|settings| settings.revision != done);
        let Ok(settings) = applied.wait_for(is_new).await.map(|applied| applied.state.settings.clone()) else { return };
        let present = cluster.settings().get();
        let values = ClusterValues::from(&settings.values);
        let adopted = spawn_blocking(move || present.adopt(&values).map_err(|wrong| wrong.to_string())).await;
        let adopted = adopted.unwrap_or_else(|panic| Err(panic.to_string()));
        metrics.settings_applied("settings", adopted.as_ref().err().cloned());
        let has_failed = adopted.is_err();
        cluster.settings().publish(settings.revision, adopted.ok());
        if has_failed {
            let is_newer = |applied: &Applied| applied.state.settings.revision != settings.revision;
            // After the time, the same revision is tried again.
            let _ = timeout(APPLY_RETRY, applied.wait_for(is_newer)).await;
        } else {
            done = settings.revision;
        }
    }
}

/// Compares the node's file with the settings in force, for the status. Never ends.
pub async fn watch_file(cluster: Cluster, metrics: Metrics) {
    loop {
        let config = cluster.current_settings().await;
        let ignored = spawn_blocking(move || ignored_key(&config)).await.ok().flatten();
        metrics.setting_ignored(ignored.unwrap_or_default());
        sleep(COMPARE_EVERY).await;
    }
}

fn ignored_key(config: &Config) -> Option<String> {
    let in_file = config.sources.is_of_cluster.then(|| ClusterValues::read_present(&config.file))??;
    Offer { node: &config.node.name, values: &in_file }.ignored(&config.sources.cluster)
}
