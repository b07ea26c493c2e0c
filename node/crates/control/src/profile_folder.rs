//! Hands the folder `node.profiles` over to the cluster, and afterwards reports files in it that somebody may expect to have an effect.

use std::path::{Path, PathBuf};
use std::time::Duration;

use base::clock::cluster_now;
use base::metrics::Metrics;
use base::profiles::{self, ProfilesInForce};
use cluster::{Applied, Cluster};
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::profiles::{ProfileChange, is_same_text};
use plant_state::record::{Act, shortened};
use plant_state::{Entry, State};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

const RETRY_AFTER: Duration = Duration::from_millis(200);
const COMPARE_EVERY: Duration = Duration::from_secs(5);
/// The longest text in the audit log, characters.
const ACT_TEXT_MAX: usize = 1_000;

/// Offers the folder when the state asks for it. Runs until the consensus ends.
pub async fn offer(cluster: Cluster, profiles: ProfilesInForce, node_name: String) {
    let node = cluster.node();
    let mut applied = cluster.applied();
    let is_wanted = |Applied { state, .. }: &Applied| state.wants_profiles_of(node);
    while applied.wait_for(is_wanted).await.is_ok() {
        // A node that replays its log passes through older states.
        if cluster.read().await.is_ok_and(|newest| is_wanted(&newest))
            && let Err(error) = cluster.propose(offer_entry(node, &node_name, profiles.folder_texts())).await
        {
            tracing::warn!(%error, "the cluster has not taken over this node's profiles: retrying");
        }
        sleep(RETRY_AFTER).await;
    }
}

/// An empty folder is not worth a row of the audit log.
fn offer_entry(node: NodeId, node_name: &str, texts: Vec<(String, String)>) -> Entry {
    let at = cluster_now();
    let names = Vec::from_iter(texts.iter().map(|(name, _)| name.as_str())).join(", ");
    let entry = Entry::ChangeProfiles { at, change: ProfileChange::Offer { node, texts } };
    if names.is_empty() {
        return entry;
    }
    let what = shortened(coded!(act::ProfilesTakenOver { names }), ACT_TEXT_MAX);
    let act = Act { by: format!("configuration of {node_name}"), what, ..Act::default() };
    Entry::Recorded { at, act, entry: Box::new(entry) }
}

/// Compares the files of `folder` with the profiles in force, for the status. Never ends.
pub async fn watch(cluster: Cluster, folder: PathBuf, metrics: Metrics) {
    loop {
        let state = cluster.state().state;
        let node = cluster.node();
        let folder = folder.clone();
        let ignored = spawn_blocking(move || ignored_file(&folder, &state, node)).await.ok().flatten();
        metrics.profile_file_ignored(ignored.map(|file| file.display().to_string()).unwrap_or_default());
        sleep(COMPARE_EVERY).await;
    }
}

fn ignored_file(folder: &Path, state: &State, node: NodeId) -> Option<PathBuf> {
    if state.profiles.awaits(node) {
        return None;
    }
    let is_in_force = |text: &str| state.profiles.texts_on(node).any(|(_, known)| is_same_text(known, text));
    profiles::files(folder).ok()?.into_iter().find(|file| !profiles::read(file).is_ok_and(|text| is_in_force(&text)))
}
