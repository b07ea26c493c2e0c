//! The parts of the API that are made from the settings, and made anew when these change.

use std::sync::Arc;

use ::cluster::Cluster;
use ::feed::Feed;
use ::ledger::LedgerQuery;
use base::config::Config;
use base::metrics::Metrics;
use reading_store::{ExpectedCheckpoint, Reader};
use security::openid::OpenId;

#[derive(Debug, Clone)]
pub(crate) struct Configured {
    pub config: Arc<Config>,
    pub reader: Reader,
    pub ledger: LedgerQuery,
    pub feed: Feed,
    pub openid: Option<OpenId>,
}

impl Configured {
    pub fn new(cluster: &Cluster, metrics: &Metrics) -> Self {
        let config = cluster.settings().get();
        let openid = openid(&config, metrics);
        Self::with(cluster, config, openid)
    }

    /// The provider is kept while its settings stay, with the keys that it has published.
    pub fn follow(&mut self, cluster: &Cluster, metrics: &Metrics) {
        let config = cluster.settings().get();
        if !Arc::ptr_eq(&config, &self.config) {
            let is_other = config.differs_in(&self.config, &["access.openid."]);
            let openid = if is_other { openid(&config, metrics) } else { self.openid.take() };
            *self = Self::with(cluster, config, openid);
        }
    }

    fn with(cluster: &Cluster, config: Arc<Config>, openid: Option<OpenId>) -> Self {
        let applied = cluster.applied();
        let expected = ExpectedCheckpoint(Arc::new(move || applied.borrow().state.readable_checkpoint()));
        Self {
            reader: Reader::new(config.mysql.clone()).expecting(expected.clone()),
            ledger: LedgerQuery::new(&config.mysql, &config.ledger).expecting(expected),
            feed: Feed::new(cluster.clone(), &config),
            openid,
            config,
        }
    }
}

fn openid(config: &Config, metrics: &Metrics) -> Option<OpenId> {
    let openid = OpenId::new(&config.access.openid);
    metrics.settings_applied(
        "openid",
        openid.as_ref().err().map(|error| format!("access.openid.authority_file: {error}")),
    );
    openid.ok().flatten()
}
