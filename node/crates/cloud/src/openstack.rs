//! OpenStack as [`Cloud`]. What belongs to a cluster is known by a tag of its servers and by the description of its ports.
//! Both are checked on each object, because a service may ignore a filter.

use std::collections::BTreeSet;

use base::config;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use futures::future::join_all;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use url::form_urlencoded::byte_serialize;

use super::capacity::{check_fit, compute_quotas, servers_left, volume_quotas};
use super::catalog::Service;
use super::messages::{
    AbsoluteLimits, Flavor, Image, LimitsAnswer, Named, OneFlavor, OnePort, OneServer, PortMessage, ServerGroup,
    UNJOINED, Zones,
};
use super::session::Session;
use super::{Cloud, CloudError, NewServer, Port, Seen, Server, ServerStatus, user_data};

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
        let session =
            Session::new(settings.clouds_file.as_deref()?, &settings.name, settings.authority_file.as_deref());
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
        let limits = self.limits(Service::Compute).await;
        if let Err(error @ (CloudError::Login(_) | CloudError::Away(_) | CloudError::Settings(_))) = limits {
            return Check { findings: vec![finding("servers", "", Err(error))], servers_left: None };
        }
        let (found_image, found_flavor) = (self.image_details().await, self.flavor_details().await);
        let quota = self.quota(limits, found_flavor.as_ref().ok().map(|(_, flavor)| flavor)).await;
        let servers_left = quota.as_ref().ok().copied().flatten();
        let quota = quota.map(|left| match left {
            Some(left) => format!("{left} more may be started"),
            None => "as many as are wanted may be started".to_owned(),
        });
        let needs = found_image.as_ref().ok().map(|(_, image)| image);
        let fit =
            found_flavor.and_then(|(id, flavor)| check_fit(&flavor, needs, self.settings.volume_gib).map(|()| id));
        let mut findings = vec![finding("servers", "", user_data::check(&self.settings).and(quota))];
        findings.push(finding("image", image, found_image.map(|(id, _)| id)));
        findings.push(finding("flavor", flavor, fit));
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

    async fn limits<T: DeserializeOwned>(&self, service: Service) -> Result<T, CloudError> {
        Ok(self.session.get::<LimitsAnswer<T>>(service, "/limits").await?.limits.absolute)
    }

    /// How many servers the project may still have; `None`: as many as are wanted.
    async fn quota(
        &self,
        limits: Result<AbsoluteLimits, CloudError>,
        flavor: Option<&Flavor>,
    ) -> Result<Option<u32>, CloudError> {
        let mut quotas = compute_quotas(&limits?, flavor);
        if self.settings.volume_gib > 0 {
            quotas.extend(volume_quotas(&self.limits(Service::Volume).await?, self.settings.volume_gib));
        }
        servers_left(&quotas)
    }

    async fn image_details(&self) -> Result<(String, Image), CloudError> {
        let id = self.image().await?;
        self.session.get(Service::Image, &format!("/images/{}", encoded(&id))).await.map(|image| (id, image))
    }

    async fn flavor_details(&self) -> Result<(String, Flavor), CloudError> {
        let id = self.flavor().await?;
        let OneFlavor { flavor } = self.session.get(Service::Compute, &format!("/flavors/{}", encoded(&id))).await?;
        Ok((id, flavor))
    }

    /// Removes the mark [`Server::unjoined`] from the server on the port of `machine`.
    pub async fn mark_joined(&self, machine: &str) -> Result<(), CloudError> {
        let mut ports = self.ports().await?;
        ports.retain(|port| port.name == machine && !port.server.is_empty());
        let unknown = || CloudError::Refused(format!("the cloud shows no server on a port called {machine}"));
        for Port { server: id, .. } in Some(ports).filter(|ports| !ports.is_empty()).ok_or_else(unknown)? {
            if let Some(launch) = self.server(&id).await?.ok_or_else(unknown)?.unjoined {
                self.session.delete(Service::Compute, &format!("/servers/{id}/tags/{UNJOINED}{}", launch.0)).await?;
            }
        }
        Ok(())
    }

    async fn ports(&self) -> Result<Vec<Port>, CloudError> {
        let path = format!("/ports?description={}", encoded(&self.description()));
        let ports = self.session.list(Service::Network, &path).await?;
        Ok(ports.into_iter().filter(|port| self.owns(port)).map(Into::into).collect())
    }

    /// The field of a new server that says what it boots from.
    async fn boot_source(&self) -> Result<(String, Value), CloudError> {
        let image = self.image().await?;
        if self.settings.volume_gib == 0 {
            return Ok(("imageRef".to_owned(), image.into()));
        }
        let volume = json!({
            "boot_index": 0, "source_type": "image", "uuid": image, "destination_type": "volume",
            "volume_size": self.settings.volume_gib, "delete_on_termination": true,
        });
        Ok(("block_device_mapping_v2".to_owned(), json!([volume])))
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
        let servers = self.session.list(Service::Compute, &servers).await?.into_iter();
        let servers = servers.map(|server| Server::of(server, &self.tag())).filter(|server| server.is_ours);
        let mut servers: Vec<Server> = servers.collect();
        let ports = self.ports().await?;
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
        let NewServer { machine, unjoined, port, zone, script } = wanted;
        let tags = [self.tag()].into_iter().chain(unjoined.map(|launch| format!("{UNJOINED}{}", launch.0)));
        let mut server = Map::from_iter([
            ("name".to_owned(), machine.into()),
            ("tags".to_owned(), tags.collect()),
            self.boot_source().await?,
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
