//! Connections to the other nodes: one for each, made when it is first used, and made anew when it breaks or when the
//! node has got another address. Both sides show their certificates, so each knows which node the other is.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use hyper_util::client::legacy::connect::HttpConnector;
use message_codes::coded;
use metering_model::meter::NodeId;
use security::tls::certificate::NodeName;
use security::tls::connector::{Connector, Trust};
use security::tls::credentials::Credentials;
use tokio::runtime::Handle;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};

/// A connection to another node.
pub type Peer = Channel;

#[derive(Debug, Clone, thiserror::Error)]
#[error("address \"{address}\" of node {node} is not host:port")]
pub struct AddressError {
    node: NodeId,
    address: String,
}

/// Clones share the connections.
#[derive(Debug, Clone)]
pub struct Peers {
    cluster_id: Arc<str>,
    credentials: Credentials,
    connect_timeout: Duration,
    runtime: Handle,
    /// By node: the address, and the connection to it.
    channels: Arc<Mutex<HashMap<NodeId, (String, Channel)>>>,
    /// By the replicated state.
    addresses: Arc<Mutex<HashMap<NodeId, String>>>,
    /// By node: a registered address that is out of date, and where the node was found instead.
    redirects: Arc<Mutex<HashMap<NodeId, (String, String)>>>,
}

/// A connection is given up when the other machine has acknowledged nothing for so long. The operating system would
/// repeat lost packets at longer and longer intervals, and use a network that is whole again only after seconds.
const UNACKNOWLEDGED_LIMIT: Duration = Duration::from_secs(1);
/// How often a silent connection is probed.
const KEEP_ALIVE: Duration = Duration::from_secs(2);
/// It is given up when a probe is not answered for so long.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(4);

impl Peers {
    /// The connections are served by the threads of `runtime`.
    pub fn new(cluster_id: &str, credentials: Credentials, connect_timeout: Duration, runtime: Handle) -> Self {
        let (channels, addresses, redirects) = Default::default();
        Self {
            cluster_id: Arc::from(cluster_id),
            credentials,
            connect_timeout,
            runtime,
            channels,
            addresses,
            redirects,
        }
    }

    pub fn cluster_id(&self) -> &str {
        &self.cluster_id
    }

    pub fn channel(&self, node: NodeId, address: &str) -> Result<Peer, AddressError> {
        let redirect = self.redirects.lock().unwrap_or_else(PoisonError::into_inner).get(&node).cloned();
        let address = redirect.as_ref().filter(|(from, _)| from == address).map_or(address, |(_, to)| to);
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, channel)) = channels.get(&node).filter(|(known, _)| known == address) {
            return Ok(channel.clone());
        }
        let channel = self.connect(node, address)?;
        channels.insert(node, (address.to_owned(), channel.clone()));
        Ok(channel)
    }

    /// A connection of its own to `node` at exactly this address.
    pub fn connect(&self, node: NodeId, address: &str) -> Result<Peer, AddressError> {
        let _serving_threads = self.runtime.enter();
        let server = NodeName { cluster: self.cluster_id.to_string(), node }.server_name();
        connect_lazily(address, self.connect_timeout, Trust::Node(self.credentials.clone()), server)
            .ok_or_else(|| AddressError { node, address: address.to_owned() })
    }

    /// Reaches `node` at `found` for as long as it is registered at `registered`.
    pub fn redirect(&self, node: NodeId, registered: String, found: String) {
        self.redirects.lock().unwrap_or_else(PoisonError::into_inner).insert(node, (registered, found));
    }

    /// The channel to `node` at its present address; at `fallback` while the replicated state is not known here.
    pub fn channel_or(&self, node: NodeId, fallback: &str) -> Result<Peer, AddressError> {
        let known = self.addresses.lock().unwrap_or_else(PoisonError::into_inner).get(&node).cloned();
        self.channel(node, known.as_deref().unwrap_or(fallback))
    }

    /// Sets the members of the cluster and their addresses; forgets all others.
    pub fn set_members(&self, members: impl Iterator<Item = (NodeId, String)>) {
        let members: HashMap<NodeId, String> = members.collect();
        let is_member = |node: &NodeId| members.contains_key(node);
        self.channels.lock().unwrap_or_else(PoisonError::into_inner).retain(|node, _| is_member(node));
        self.redirects
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .retain(|node, (from, _)| members.get(node) == Some(from));
        *self.addresses.lock().unwrap_or_else(PoisonError::into_inner) = members;
    }
}

/// An error of `node`, which was asked because it owns a line. One that cannot be reached is named.
pub fn owner_error(status: Status, node: NodeId) -> Status {
    match status.code() {
        Code::Unavailable | Code::Unknown | Code::Cancelled | Code::Internal => {
            coded!(error::OwnerUnreachable { node, error: status.message() }).unavailable()
        }
        _ => status,
    }
}

/// A connection to the node at `address` whose certificate has the name `server`. `None`: `address` is not `host:port`.
pub fn connect_lazily(address: &str, connect_timeout: Duration, trust: Trust, server: String) -> Option<Channel> {
    let endpoint = Endpoint::from_shared(format!("http://{address}")).ok()?;
    endpoint.uri().port_u16()?;
    let endpoint = endpoint
        .http2_keep_alive_interval(KEEP_ALIVE)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
        .keep_alive_while_idle(true);
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(connect_timeout));
    tcp.set_tcp_user_timeout(Some(UNACKNOWLEDGED_LIMIT));
    Some(endpoint.connect_with_connector_lazy(Connector::new(tcp, trust, server)))
}
