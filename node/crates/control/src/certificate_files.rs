//! Hands the CA files and client certificates that lines and outlets name over to the cluster, from any node that has them.
//!
//! The newest file counts, so a certificate that is renewed at its path on one node reaches all.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use base::config::{Change, ClusterValues, certificate_key};
use cluster::Cluster;
use plant_state::State;
use plant_state::settings::SettingsChange;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::settings::takeover_entry;

const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Looks at this machine's files, and never ends.
pub async fn hand_over(cluster: Cluster) {
    // When each file was last changed, as far as that change has been dealt with.
    let mut handled = BTreeMap::new();
    loop {
        for path in named_paths(&cluster.state().state) {
            let known = handled.get(&path).copied();
            if let Some(at) = changed_at(&path).await.filter(|at| Some(*at) != known)
                && offer(&cluster, &path, known.is_none().then_some(at)).await.is_some()
            {
                handled.insert(path, at);
            }
        }
        sleep(LOOK_EVERY).await;
    }
}

/// Returns none until the cluster has its own settings.
fn named_paths(state: &State) -> BTreeSet<PathBuf> {
    if state.settings_in_force().is_none() {
        return BTreeSet::new();
    }
    let listeners = state.registry.lines.values().filter_map(|line| line.spec.endpoint.listener());
    let of_lines = listeners.flat_map(|listener| [&listener.authority, &listener.certificate]).flatten();
    let of_outlets = state.outlets.all.values().flat_map(|outlet| feed::outlets::settings::files(&outlet.settings));
    of_lines.map(PathBuf::from).chain(of_outlets).collect()
}

/// Returns `None` unless `path` is an ordinary file.
async fn changed_at(path: &Path) -> Option<SystemTime> {
    tokio::fs::metadata(path).await.ok().filter(std::fs::Metadata::is_file)?.modified().ok()
}

/// Gives the cluster the file at `path`, if that is usable and new. A file that this node sees for the first time has `found_from`, the
/// time of its last change, and is new only if the cluster's copy came before. Returns `None` if it has to be tried again.
async fn offer(cluster: &Cluster, path: &Path, found_from: Option<SystemTime>) -> Option<()> {
    let state = cluster.read().await.ok()?.state;
    let settings = state.settings_in_force()?;
    let config = Some(cluster.settings().of(&state).await).filter(|config| !config.sources.is_outdated)?;
    if let Some((copy, found_from)) = config.certificate_copy(path).zip(found_from)
        && changed_at(&copy).await? >= found_from
    {
        return Some(());
    }
    let before = ClusterValues::from(&settings.values);
    let changed = spawn_blocking({
        let path = path.to_owned();
        let before = before.clone();
        move || with_file(&before, &path)
    });
    let after = match changed.await.ok()? {
        Ok(after) if after == before => return Some(()),
        Ok(after) => after,
        Err(error) => {
            tracing::warn!(path = %path.display(), error, "the file is not handed over to the cluster");
            return Some(());
        }
    };
    let conflicts = settings.conflicts.clone();
    let change = SettingsChange { revision: settings.revision, values: after.into(), conflicts, offered_by: None };
    cluster.propose(takeover_entry(&config, &before, change)).await.ok().map(drop)
}

fn with_file(values: &ClusterValues, path: &Path) -> Result<ClusterValues, String> {
    let text = base::encoding::read_file(path).map_err(|error| error.to_string())?;
    security::tls::to_services(Some(path)).map_err(|error| error.to_string())?;
    let change = Change { files: [(certificate_key(path), text)].into(), ..Change::default() };
    change.apply_to(values).map(|changed| changed.values).map_err(|refusal| refusal.text)
}
