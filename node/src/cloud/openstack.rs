//! OpenStack as [`Cloud`]. What belongs to a cluster is known by a tag of its servers and by the description of its ports.
//! Both are checked on each object, because a service may ignore a filter.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use futures::future::join_all;
use raft_store::state::UnixMillis;
use serde_json::{Map, Value, json};
use url::form_urlencoded::byte_serialize;

use super::messages::{
    AbsoluteLimits, LimitsAnswer, Named, OnePort, OneServer, PortMessage, ServerGroup, UNJOINED, Zones,
};
use super::session::{Service, Session};
use super::{Cloud, CloudError, NewServer, Port, Seen, Server, ServerStatus};
use crate::config;

/// Servers of one group are spread over the physical machines as far as there are enough.
const SPREAD: &str = "soft-anti-affinity";

pub struct OpenStack {
    session: Session,
    settings: config::Cloud,
    cluster: String,
}

/// Whether new machines have what they need.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Check {
    pub findings: Vec<Finding>,
    /// How many servers the project may still have; `None`: as many as are wanted, or it is not known.
    pub servers_left: Option<u32>,
}

/// One thing that new machines need.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// Such as `image`.
    pub kind: &'static str,
    /// As the settings have it; empty for the servers.
    pub name: String,
    /// What was found, or what is wrong and what to do.
    pub result: Result<String, CloudError>,
}

impl OpenStack {
    /// `None`: the settings have no cloud.
    pub fn new(settings: &config::Cloud, cluster: &str) -> Option<Self> {
        let session = Session::new(settings.clouds_file.as_deref()?, &settings.name);
        Some(Self { session, settings: settings.clone(), cluster: cluster.to_owned() })
    }

    fn tag(&self) -> String {
        format!("hearth-{}", self.cluster)
    }

    fn description(&self) -> String {
        format!("hearth cluster {}", self.cluster)
    }

    pub async fn check(&self) -> Check {
        let config::Cloud { image, flavor, network, security_groups, key_pair, .. } = &self.settings;
        let quota = self.quota().await;
        let may_log_in = !matches!(quota, Err(CloudError::Login(_) | CloudError::Away(_) | CloudError::Settings(_)));
        let servers_left = quota.as_ref().ok().copied().flatten();
        let quota = quota.map(|left| match left {
            Some(left) => format!("{left} more may be started"),
            None => "as many as are wanted may be started".to_owned(),
        });
        let mut findings = vec![finding("servers", "", quota)];
        if !may_log_in {
            return Check { findings, servers_left };
        }
        findings.push(finding("image", image, self.image().await));
        findings.push(finding("flavor", flavor, self.flavor().await));
        findings.push(finding("network", network, self.network().await));
        for zone in &self.settings.zones {
            findings.push(finding("zone", zone, self.zone(zone).await));
        }
        for group in security_groups {
            findings.push(finding("security-group", group, self.security_group(group).await));
        }
        if let Some(key) = key_pair {
            let path = format!("/os-keypairs/{}", encoded(key));
            let found = self.session.get::<Value>(Service::Compute, &path).await.map(|_| key.clone());
            findings.push(finding("key-pair", key, found));
        }
        Check { findings, servers_left }
    }

    /// How many servers the project may still have; `None`: as many as are wanted.
    async fn quota(&self) -> Result<Option<u32>, CloudError> {
        let answer: LimitsAnswer = self.session.get(Service::Compute, "/limits").await?;
        let AbsoluteLimits { max_total_instances: most, total_instances_used: used } = answer.limits.absolute;
        match most - used {
            _ if most < 0 => Ok(None),
            ..=0 => Err(CloudError::Quota(format!(
                "the project has {used} servers, and may have no more: ask the cloud's administrators for a larger quota"
            ))),
            more => Ok(Some(u32::try_from(more).unwrap_or(u32::MAX))),
        }
    }

    /// The id of the one among `all` that has this name or id.
    fn id(all: &[Named], wanted: &str, setting: &str) -> Result<String, CloudError> {
        let is_wanted = |one: &&Named| one.id == wanted || one.name.as_deref() == Some(wanted);
        let found: Vec<_> = all.iter().filter(is_wanted).collect();
        match found.as_slice() {
            [one] => Ok(one.id.clone()),
            [] => Err(CloudError::Settings(format!("the cloud has no {setting} {wanted}: correct cloud.{setting}"))),
            _ => Err(CloudError::Settings(format!(
                "the cloud has {} of the name {wanted}: write the id into cloud.{setting}",
                found.len()
            ))),
        }
    }

    async fn list(&self, service: Service, path: &str) -> Result<Vec<Named>, CloudError> {
        self.session.list(service, path).await
    }

    /// A cloud may have very many images: they are not all listed.
    async fn image(&self) -> Result<String, CloudError> {
        let wanted = &self.settings.image;
        let mut found = self.list(Service::Image, &format!("/images?name={}", encoded(wanted))).await?;
        if found.is_empty() {
            found.extend(self.session.get::<Named>(Service::Image, &format!("/images/{}", encoded(wanted))).await.ok());
        }
        Self::id(&found, wanted, "image")
    }

    async fn flavor(&self) -> Result<String, CloudError> {
        Self::id(&self.list(Service::Compute, "/flavors").await?, &self.settings.flavor, "flavor")
    }

    async fn network(&self) -> Result<String, CloudError> {
        let networks = self.list(Service::Network, "/networks?fields=id&fields=name").await?;
        Self::id(&networks, &self.settings.network, "network")
    }

    async fn security_group(&self, wanted: &str) -> Result<String, CloudError> {
        let groups = self.list(Service::Network, "/security-groups?fields=id&fields=name").await?;
        Self::id(&groups, wanted, "security_groups")
    }

    async fn zone(&self, wanted: &str) -> Result<String, CloudError> {
        let Zones { zones } = self.session.get(Service::Compute, "/os-availability-zone").await?;
        let known = zones.iter().find(|zone| zone.name == wanted).ok_or_else(|| {
            CloudError::Settings(format!("the cloud has no availability zone {wanted}: correct cloud.zones"))
        })?;
        if known.state.available {
            Ok("open for servers".to_owned())
        } else {
            Err(CloudError::Refused("it takes no servers now".to_owned()))
        }
    }

    async fn known_server_group(&self) -> Result<Option<String>, CloudError> {
        let groups = self.list(Service::Compute, "/os-server-groups").await?;
        let ours = groups.into_iter().find(|group| group.name.as_deref() == Some(&self.tag()));
        Ok(ours.map(|group| group.id))
    }

    /// The group that spreads the cluster's servers; made when it is not there yet.
    async fn server_group(&self) -> Result<String, CloudError> {
        if let Some(group) = self.known_server_group().await? {
            return Ok(group);
        }
        let group = json!({ "server_group": { "name": self.tag(), "policies": [SPREAD] } });
        let made: ServerGroup = self.session.post(Service::Compute, "/os-server-groups", group).await?;
        Ok(made.server_group.id)
    }

    /// `None`: it is gone.
    async fn server(&self, id: &str) -> Result<Option<Server>, CloudError> {
        let found = self.session.find(Service::Compute, &format!("/servers/{}", encoded(id))).await?;
        Ok(found.map(|OneServer { server }| Server::of(server, &self.tag())))
    }

    fn owns(&self, port: &PortMessage) -> bool {
        port.description == Some(self.description())
    }

    async fn make(&self, service: Service, path: &str, what: Value) -> Result<(), CloudError> {
        self.session.post::<Value>(service, path, what).await.map(drop)
    }
}

impl Cloud for OpenStack {
    async fn look(&self, recorded: &[&str]) -> Result<Seen, CloudError> {
        let servers = format!("/servers/detail?tags={}", encoded(&self.tag()));
        let ports = format!("/ports?description={}", encoded(&self.description()));
        let servers = self.session.list(Service::Compute, &servers).await?.into_iter();
        let servers = servers.map(|server| Server::of(server, &self.tag())).filter(|server| server.is_ours);
        let mut servers: Vec<Server> = servers.collect();
        let ports = self.session.list(Service::Network, &ports).await?;
        let ports: Vec<Port> = ports.into_iter().filter(|port| self.owns(port)).map(Into::into).collect();
        // The list leaves out the servers of a cell that is down, and why a server found no host.
        let expected = recorded.iter().copied().chain(ports.iter().map(|port| port.server.as_str()));
        let unlisted = expected.filter(|id| !id.is_empty() && servers.iter().all(|server| server.id != *id));
        let failed = servers.iter().filter(|server| server.status == ServerStatus::Failed && server.fault.is_empty());
        let ids: BTreeSet<String> = unlisted.chain(failed.map(|server| server.id.as_str())).map(Into::into).collect();
        let answers = join_all(ids.iter().map(|id| self.server(id))).await;
        let mut gone = BTreeSet::new();
        for (id, answer) in ids.into_iter().zip(answers) {
            match answer {
                Ok(found) => {
                    servers.retain(|server| server.id != id);
                    gone.extend(found.is_none().then_some(id));
                    servers.extend(found);
                }
                Err(error) => tracing::debug!(%error, server = id, "the cloud does not show a server"),
            }
        }
        Ok(Seen { servers, ports, gone })
    }

    async fn create_port(&self, machine: &str) -> Result<(), CloudError> {
        let mut groups = Vec::new();
        for group in &self.settings.security_groups {
            groups.push(self.security_group(group).await?);
        }
        let mut port = Map::from_iter([
            ("name".to_owned(), machine.into()),
            ("description".to_owned(), self.description().into()),
            ("network_id".to_owned(), self.network().await?.into()),
        ]);
        if !groups.is_empty() {
            port.insert("security_groups".to_owned(), groups.into());
        }
        self.make(Service::Network, "/ports", json!({ "port": port })).await
    }

    async fn create_server(&self, wanted: NewServer<'_>) -> Result<(), CloudError> {
        let NewServer { machine, launch, port, zone, script } = wanted;
        let mut server = Map::from_iter([
            ("name".to_owned(), machine.into()),
            ("tags".to_owned(), json!([self.tag(), format!("{UNJOINED}{}", launch.0)])),
            ("imageRef".to_owned(), self.image().await?.into()),
            ("flavorRef".to_owned(), self.flavor().await?.into()),
            ("networks".to_owned(), json!([{ "port": port }])),
            ("user_data".to_owned(), BASE64_STANDARD.encode(script).into()),
        ]);
        if let Some(key) = &self.settings.key_pair {
            server.insert("key_name".to_owned(), key.as_str().into());
        }
        if let Some(zone) = zone {
            server.insert("availability_zone".to_owned(), zone.into());
        }
        let spread = json!({ "server": server, "os:scheduler_hints": { "group": self.server_group().await? } });
        match self.make(Service::Compute, "/servers", spread).await {
            // A group may have fewer members than the project may have servers.
            Err(CloudError::Quota(text)) if text.contains("group") => {
                self.make(Service::Compute, "/servers", json!({ "server": server })).await
            }
            made => made,
        }
    }

    async fn stop_server(&self, id: &str) -> Result<(), CloudError> {
        self.session.act(id, json!({ "os-stop": null })).await
    }

    async fn start_server(&self, id: &str) -> Result<(), CloudError> {
        self.session.act(id, json!({ "os-start": null })).await
    }

    async fn mark_joined(&self, id: &str, launch: UnixMillis) -> Result<(), CloudError> {
        self.session.delete(Service::Compute, &format!("/servers/{id}/tags/{UNJOINED}{}", launch.0)).await
    }

    async fn delete_server(&self, id: &str) -> Result<(), CloudError> {
        match self.server(id).await? {
            None => Ok(()),
            Some(server) if server.is_ours => self.session.delete(Service::Compute, &format!("/servers/{id}")).await,
            Some(_) => Err(CloudError::Refused(format!("server {id} is not deleted: it has no tag {}", self.tag()))),
        }
    }

    async fn tidy(&self) -> Result<(), CloudError> {
        match self.known_server_group().await? {
            Some(group) => self.session.delete(Service::Compute, &format!("/os-server-groups/{group}")).await,
            None => Ok(()),
        }
    }

    async fn delete_port(&self, id: &str) -> Result<(), CloudError> {
        let path = format!("/ports/{id}");
        let Some(OnePort { port }) = self.session.find(Service::Network, &path).await? else { return Ok(()) };
        // Nova deletes a server even if it cannot unbind the port.
        let is_free = port.device_id.is_empty()
            || (port.device_owner.starts_with("compute:") && self.server(&port.device_id).await?.is_none());
        if !is_free || !self.owns(&port) {
            return Err(CloudError::Refused(format!("port {id} is not deleted: it is in use, or not this cluster's")));
        }
        self.session.delete(Service::Network, &path).await
    }
}

fn finding(kind: &'static str, name: &str, result: Result<String, CloudError>) -> Finding {
    Finding { kind, name: name.to_owned(), result }
}

fn encoded(text: &str) -> String {
    byte_serialize(text.as_bytes()).collect::<String>().replace('+', "%20")
}
