//! The settings by which a node works now, as they follow the replicated state.

use std::sync::Arc;

use plant_state::State;
use tokio::sync::watch;

use super::Config;

/// Clones share the settings.
#[derive(Debug, Clone)]
pub struct SettingsInForce(watch::Sender<Applied>);

#[derive(Debug)]
struct Applied {
    /// The revision of the cluster's settings that the node has last tried to apply.
    revision: u64,
    config: Arc<Config>,
}

impl SettingsInForce {
    /// `config` is what the node has started with.
    pub fn new(config: Arc<Config>) -> Self {
        Self(watch::Sender::new(Applied { revision: 0, config }))
    }

    /// Returns the same `Arc` until a setting changes.
    pub fn get(&self) -> Arc<Config> {
        Arc::clone(&self.0.borrow().config)
    }

    /// Returns settings that are not older than those of `state`.
    pub async fn of(&self, state: &State) -> Arc<Config> {
        let revision = state.settings_in_force().map_or(0, |settings| settings.revision);
        self.when(|applied| applied.revision >= revision).await
    }

    /// Returns the settings once they differ from `config` in a key that begins with one of `prefixes`.
    pub async fn changed(&self, config: &Arc<Config>, prefixes: &[&str]) -> Arc<Config> {
        self.when(|applied| applied.config.differs_in(config, prefixes)).await
    }

    /// Notes that the node has dealt with `revision`. `config` is `None` if it could not apply it.
    pub fn publish(&self, revision: u64, config: Option<Config>) {
        self.0.send_modify(|applied| {
            applied.revision = revision;
            match config {
                Some(config) => applied.config = Arc::new(config),
                None if applied.config.sources.is_outdated => {}
                None => {
                    let mut former = Config::clone(&applied.config);
                    former.sources.is_outdated = true;
                    applied.config = Arc::new(former);
                }
            }
        });
    }

    async fn when(&self, holds: impl FnMut(&Applied) -> bool) -> Arc<Config> {
        let mut receiver = self.0.subscribe();
        let applied = receiver.wait_for(holds).await.expect("this is the sender");
        Arc::clone(&applied.config)
    }
}
