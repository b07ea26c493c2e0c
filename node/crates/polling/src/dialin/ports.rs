//! Opens and closes this node's ports for DTUs as the cluster's settings say. A port whose settings stay keeps its connections.

use std::collections::BTreeMap;
use std::time::Duration;

use base::config::{Config, DialIn};
use base::open_files::OpenFileLimit;
use cluster::Cluster;
use tokio::task::JoinHandle;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::{ConnectedUnits, DialInPort};

/// A port that is taken is tried again after this time.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// The open ports of a node.
#[derive(Debug)]
pub struct DialInPorts {
    cluster: Cluster,
    units: ConnectedUnits,
    limit: OpenFileLimit,
    /// By [`DialIn::identity`].
    open: BTreeMap<String, OpenPort>,
}

#[derive(Debug)]
struct OpenPort {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl DialInPorts {
    pub const fn new(cluster: Cluster, units: ConnectedUnits, limit: OpenFileLimit) -> Self {
        Self { cluster, units, limit, open: BTreeMap::new() }
    }

    /// Follows the settings until `stop`, and then ends all connections.
    pub async fn run(mut self, stop: CancellationToken) {
        while !stop.is_cancelled() {
            let config = self.cluster.settings().get();
            let error = self.follow(&config).await;
            let has_failed = error.is_some();
            self.units.metrics.settings_applied("dialin", error);
            tokio::select! {
                () = stop.cancelled() => {}
                _ = self.cluster.settings().changed(&config, &["dialin."]) => {}
                () = sleep(RETRY_AFTER), if has_failed => {}
            }
        }
        self.close_all_but(&[]).await;
    }

    /// Returns why a port is not open.
    async fn follow(&mut self, config: &Config) -> Option<String> {
        let wanted = Vec::from_iter(config.dialin.iter().filter(|port| port.is_open_on(&config.node.name)));
        self.close_all_but(&wanted).await;
        // Together the ports take no more units than the limit of open files leaves them.
        let units_max = usize::try_from(self.limit.for_units()).unwrap_or(usize::MAX) / wanted.len().max(1);
        let mut error = None;
        for port in wanted {
            if !self.open.contains_key(&port.identity())
                && let Err(why) = self.open(port, units_max).await
            {
                error = Some(format!(
                    "dialin.listen = {}: {why}: choose a free port, or stop what holds this one",
                    port.listen
                ));
            }
        }
        error
    }

    async fn open(&mut self, port: &DialIn, units_max: usize) -> std::io::Result<()> {
        let settings = DialIn { units_max: port.units_max.min(units_max), ..port.clone() };
        let bound = DialInPort::bind(settings, self.units.clone()).await?.in_cluster(self.cluster.clone());
        if units_max < port.units_max {
            let files = self.limit.files;
            tracing::warn!(port = %port.listen, files, "{units_max} units are taken, not dialin.units_max = {}: raise LimitNOFILE", port.units_max);
        }
        let stop = CancellationToken::new();
        self.open.insert(port.identity(), OpenPort { task: tokio::spawn(bound.run(stop.clone())), stop });
        Ok(())
    }

    async fn close_all_but(&mut self, wanted: &[&DialIn]) {
        let is_wanted = |identity: &String| wanted.iter().any(|port| port.identity() == *identity);
        let closed = Vec::from_iter(self.open.extract_if(.., |identity, _| !is_wanted(identity)));
        closed.iter().for_each(|(_, port)| port.stop.cancel());
        for (_, port) in closed {
            if let Err(error) = port.task.await {
                tracing::error!(%error, "a dial-in port ended with a panic");
            }
        }
    }
}
