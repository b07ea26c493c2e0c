//! The settings that a task starts with, and keeps until it is started anew.

use std::sync::Arc;

use base::config::Config;
use cluster::{Applied, Cluster};

/// The settings of one run of a task.
#[derive(Debug)]
pub struct TaskSettings {
    /// The settings in force. Where a person may have changed them since, they delete nothing: on a node that cannot apply the
    /// newest, and after a restore, until that is acknowledged.
    pub config: Arc<Config>,
    is_restored: bool,
}

impl TaskSettings {
    pub async fn current(cluster: &Cluster) -> Self {
        let applied = cluster.state();
        let config = cluster.settings().of(&applied.state).await;
        let is_restored = is_restored(&applied);
        let is_in_doubt = is_restored || config.sources.is_outdated;
        Self { config: if is_in_doubt { Arc::new(config.keeping_everything()) } else { config }, is_restored }
    }

    /// Returns when the task has to start anew. It uses the settings whose keys begin with one of `prefixes`.
    pub async fn changed(&self, cluster: &Cluster, prefixes: &[&str]) {
        let mut applied = cluster.applied();
        tokio::select! {
            _ = cluster.settings().changed(&self.config, prefixes) => {}
            true = async { applied.wait_for(|applied| is_restored(applied) != self.is_restored).await.is_ok() } => {}
        }
    }
}

fn is_restored(applied: &Applied) -> bool {
    applied.state.restores.unacknowledged().is_some()
}

/// Runs `task`, and starts it anew whenever a setting changes whose key begins with one of `prefixes`.
pub async fn with_settings<F: Future>(cluster: &Cluster, prefixes: &[&str], task: impl Fn(Arc<Config>) -> F) {
    loop {
        let settings = TaskSettings::current(cluster).await;
        let changed = settings.changed(cluster, prefixes);
        tokio::pin!(changed);
        tokio::select! {
            () = &mut changed => {}
            // The settings may have left it nothing to do.
            _ = task(Arc::clone(&settings.config)) => changed.await,
        }
    }
}
