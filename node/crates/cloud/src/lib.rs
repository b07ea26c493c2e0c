//! The cloud on which hearth starts nodes: its machines, and what can be done with them.
//!
//! ```text
//!   Cloud (trait)    what the leader needs: look, make a port, make a server, stop, start, delete
//!     OpenStack      by HTTP:   credentials --> session (token; catalog, rate_limit) --> compute, network, image, volumes
//!   capacity         whether the flavor, the image and the quotas allow another server
//!   names            what new machines are called
//!   user_data        the script that makes a new machine a node
//! ```

mod capacity;
mod catalog;
mod credentials;
mod messages;
pub mod names;
mod openstack;
mod rate_limit;
mod session;
pub mod user_data;

use std::collections::BTreeSet;

use message_codes::fault;
pub use openstack::{Finding, OpenStack};
use plant_state::UnixMillis;

/// What a cloud can do. Every call may fail although it was carried out: the caller looks before it repeats one.
pub trait Cloud {
    /// All servers and ports that were made for this cluster. Servers that are `recorded` or use one of the ports are asked
    /// for by id if the list leaves them out.
    fn look(&self, recorded: &[&str]) -> impl Future<Output = Result<Seen, CloudError>> + Send;
    /// Reserves an address for a machine.
    fn create_port(&self, machine: &str) -> impl Future<Output = Result<(), CloudError>> + Send;
    fn create_server(&self, server: NewServer<'_>) -> impl Future<Output = Result<(), CloudError>> + Send;
    /// Tells the machine to shut down.
    fn stop_server(&self, id: &str) -> impl Future<Output = Result<(), CloudError>> + Send;
    fn start_server(&self, id: &str) -> impl Future<Output = Result<(), CloudError>> + Send;
    /// Refuses a server that does not have the cluster's tag at this moment.
    fn delete_server(&self, id: &str) -> impl Future<Output = Result<(), CloudError>> + Send;
    /// Deletes what servers have in common, once there are none.
    fn tidy(&self) -> impl Future<Output = Result<(), CloudError>> + Send;
    /// Refuses a port that is in use, or does not have the cluster's description, at this moment.
    fn delete_port(&self, id: &str) -> impl Future<Output = Result<(), CloudError>> + Send;
}

#[derive(Debug, Clone, Copy)]
pub struct NewServer<'a> {
    pub machine: &'a str,
    /// See [`Server::unjoined`].
    pub unjoined: Option<UnixMillis>,
    /// The id of the port whose address it gets.
    pub port: &'a str,
    /// The availability zone; `None`: the cloud chooses.
    pub zone: Option<&'a str>,
    /// What it carries out when it starts.
    pub script: &'a str,
}

/// What the cloud has for this cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Seen {
    pub servers: Vec<Server>,
    pub ports: Vec<Port>,
    /// The ids of servers for which the cloud has answered 404.
    pub gone: BTreeSet<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Server {
    pub id: String,
    /// That of its machine, unless somebody has changed it.
    pub name: String,
    /// It has the cluster's tag.
    pub is_ours: bool,
    /// A mark that it has from its creation until just before its node is admitted: when its machine was launched.
    pub unjoined: Option<UnixMillis>,
    /// `false` only if the cloud says that it never booted.
    pub has_run: bool,
    pub status: ServerStatus,
    /// What the cloud says of an error; empty: nothing.
    pub fault: String,
    /// Its availability zone and its physical machine; empty until the cloud has chosen them.
    pub zone: String,
    pub host: String,
    pub created_at: UnixMillis,
    /// When the cloud last did something with it, or began to.
    pub changed_at: UnixMillis,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServerStatus {
    /// The cloud makes it.
    Building,
    Active,
    /// It is just being switched off.
    Stopping,
    Off,
    Failed,
    /// The cloud is just deleting it.
    Deleting,
    /// Something else that somebody did to it by hand, such as a rescue or a move.
    Other,
}

/// An address on the network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Port {
    pub id: String,
    /// That of its machine, unless somebody has changed it.
    pub name: String,
    pub address: String,
    /// The server that uses it; empty: none.
    pub server: String,
}

/// Why the cloud did not do something. `code` stands in docs/reference/codes.md.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CloudError {
    #[error("{0}")]
    Settings(String),
    #[error("{0}")]
    Login(String),
    /// It may have been done all the same.
    #[error("{0}")]
    Away(String),
    #[error("{0}")]
    Quota(String),
    #[error("{0}")]
    Refused(String),
}

impl CloudError {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Settings(_) => fault::CloudSettings::CODE,
            Self::Login(_) => fault::CloudLogin::CODE,
            Self::Away(_) => fault::CloudAway::CODE,
            Self::Quota(_) => fault::CloudQuota::CODE,
            Self::Refused(_) => fault::CloudRefused::CODE,
        }
    }
}
