//! What OpenStack's services answer: only the fields that hearth needs.

use plant_state::UnixMillis;
use serde::Deserialize;
use serde_json::Value;

use super::{Port, Server, ServerStatus};

/// How the tag for [`Server::unjoined`] begins.
pub(super) const UNJOINED: &str = "hearth-unjoined-";

/// The answer to a login.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct LoginAnswer {
    pub(super) token: TokenDetails,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct TokenDetails {
    #[serde(default)]
    pub(super) catalog: Vec<CatalogEntry>,
    pub(super) project: Option<Named>,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct CatalogEntry {
    #[serde(rename = "type")]
    pub(super) service: String,
    #[serde(default)]
    pub(super) endpoints: Vec<Endpoint>,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Endpoint {
    pub(super) interface: String,
    pub(super) region_id: Option<String>,
    pub(super) url: String,
}

/// A thing that is chosen by its name or id.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Named {
    pub(super) id: String,
    #[serde(default)]
    pub(super) name: Option<String>,
}

/// One page of a list, which every service calls otherwise.
#[derive(Debug, Deserialize)]
pub(super) struct Page<T> {
    #[serde(
        alias = "servers",
        alias = "ports",
        alias = "images",
        alias = "flavors",
        alias = "networks",
        alias = "security_groups",
        alias = "server_groups"
    )]
    pub(super) all: Vec<T>,
    #[serde(default, alias = "servers_links", alias = "ports_links", alias = "flavors_links")]
    #[serde(alias = "networks_links", alias = "security_groups_links")]
    links: Vec<Link>,
    /// The image service has this in place of links.
    next: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Link {
    rel: String,
    href: String,
}

impl<T> Page<T> {
    /// The query that asks for the next page. The rest of the link is not used: behind a proxy it may name another host.
    pub(super) fn next_query(&self) -> Option<&str> {
        let link = self.links.iter().find(|link| link.rel == "next").map(|link| &link.href).or(self.next.as_ref())?;
        Some(link.split_once('?').unwrap_or_default().1)
    }
}

#[derive(Debug, Deserialize)]
pub(super) struct ServerGroup {
    pub(super) server_group: Named,
}

#[derive(Debug, Deserialize)]
pub(super) struct Zones {
    #[serde(rename = "availabilityZoneInfo")]
    pub(super) zones: Vec<Zone>,
}

#[derive(Debug, Deserialize)]
pub(super) struct Zone {
    #[serde(rename = "zoneName")]
    pub(super) name: String,
    #[serde(rename = "zoneState")]
    pub(super) state: ZoneState,
}

#[derive(Debug, Deserialize)]
pub(super) struct ZoneState {
    pub(super) available: bool,
}

#[derive(Debug, Deserialize)]
pub(super) struct LimitsAnswer<T> {
    pub(super) limits: Limits<T>,
}

#[derive(Debug, Deserialize)]
pub(super) struct Limits<T> {
    pub(super) absolute: T,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct AbsoluteLimits {
    /// Negative: there is no limit.
    pub(super) max_total_instances: i64,
    #[serde(default)]
    pub(super) total_instances_used: i64,
    pub(super) max_total_cores: Option<i64>,
    #[serde(default)]
    pub(super) total_cores_used: i64,
    /// MiB.
    #[serde(rename = "maxTotalRAMSize")]
    pub(super) max_total_ram: Option<i64>,
    #[serde(default, rename = "totalRAMUsed")]
    pub(super) total_ram_used: i64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct VolumeLimits {
    pub(super) max_total_volumes: Option<i64>,
    pub(super) total_volumes_used: i64,
    pub(super) max_total_volume_gigabytes: Option<i64>,
    pub(super) total_gigabytes_used: i64,
}

#[derive(Debug, Deserialize)]
pub(super) struct OneFlavor {
    pub(super) flavor: Flavor,
}

#[derive(Debug, Deserialize)]
pub(super) struct Flavor {
    pub(super) vcpus: u32,
    /// MiB.
    pub(super) ram: u32,
    /// GiB.
    pub(super) disk: u32,
}

#[derive(Debug, Deserialize)]
pub(super) struct Image {
    /// Bytes of its file, and of the disk in it.
    pub(super) size: Option<u64>,
    pub(super) virtual_size: Option<u64>,
    /// GiB.
    pub(super) min_disk: Option<u64>,
    /// MiB.
    pub(super) min_ram: Option<u64>,
}

#[derive(Debug, Deserialize)]
pub(super) struct OneServer {
    pub(super) server: ServerMessage,
}

#[derive(Debug, Deserialize)]
pub(super) struct ServerMessage {
    id: String,
    name: String,
    #[serde(default)]
    tags: Vec<String>,
    /// Null until its first boot.
    #[serde(rename = "OS-SRV-USG:launched_at", default = "not_shown")]
    launched: Value,
    status: String,
    #[serde(rename = "OS-EXT-STS:task_state")]
    task: Option<String>,
    #[serde(rename = "OS-EXT-AZ:availability_zone")]
    zone: Option<String>,
    /// Not its name, but the same for all servers of this project on it.
    #[serde(rename = "hostId")]
    host: Option<String>,
    fault: Option<Fault>,
    created: String,
    updated: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Fault {
    #[serde(default)]
    message: String,
}

fn not_shown() -> Value {
    Value::from("not shown")
}

impl Server {
    /// `tag` is the cluster's.
    pub(super) fn of(message: ServerMessage, tag: &str) -> Self {
        let status = match (message.status.as_str(), message.task.as_deref()) {
            (_, Some("deleting" | "soft-deleting")) | ("DELETED" | "SOFT_DELETED", _) => ServerStatus::Deleting,
            (_, Some("powering-off")) => ServerStatus::Stopping,
            (_, Some("powering-on")) => ServerStatus::Other,
            ("BUILD", _) => ServerStatus::Building,
            ("ACTIVE", _) => ServerStatus::Active,
            ("SHUTOFF", _) => ServerStatus::Off,
            ("ERROR", _) => ServerStatus::Failed,
            _ => ServerStatus::Other,
        };
        Self {
            id: message.id,
            name: message.name,
            is_ours: message.tags.iter().any(|own| own == tag),
            unjoined: message.tags.iter().find_map(|tag| tag.strip_prefix(UNJOINED)?.parse().ok()).map(UnixMillis),
            has_run: !message.launched.is_null(),
            status,
            fault: message.fault.map(|fault| fault.message).unwrap_or_default(),
            zone: message.zone.unwrap_or_default(),
            host: message.host.unwrap_or_default(),
            created_at: moment(&message.created),
            changed_at: moment(message.updated.as_ref().unwrap_or(&message.created)),
        }
    }
}

#[derive(Debug, Deserialize)]
pub(super) struct OnePort {
    pub(super) port: PortMessage,
}

#[derive(Debug, Deserialize)]
pub(super) struct PortMessage {
    id: String,
    name: String,
    #[serde(default)]
    fixed_ips: Vec<FixedAddress>,
    #[serde(default)]
    pub(super) device_id: String,
    #[serde(default)]
    pub(super) device_owner: String,
    pub(super) description: Option<String>,
}

#[derive(Debug, Deserialize)]
struct FixedAddress {
    ip_address: String,
}

impl From<PortMessage> for Port {
    fn from(message: PortMessage) -> Self {
        Self {
            id: message.id,
            name: message.name,
            address: message.fixed_ips.into_iter().next().map(|fixed| fixed.ip_address).unwrap_or_default(),
            server: message.device_id,
        }
    }
}

fn moment(text: &str) -> UnixMillis {
    let moment = text.parse::<jiff::Timestamp>().ok();
    UnixMillis(moment.map_or(0, |moment| u64::try_from(moment.as_millisecond()).unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// As the compute service of the release Epoxy writes it, shortened.
    fn server(status: &str, task: &str, fault: &str) -> Server {
        let text = format!(
            r#"{{"servers": [{{"id": "b55c", "name": "north-1", "status": "{status}", "OS-EXT-STS:task_state": {task}, {fault}
                "metadata": {{}}, "hostId": "0d5e", "created": "2026-12-20T07:51:53Z", "OS-EXT-STS:power_state": 1}}]}}"#
        );
        let servers: Page<ServerMessage> = serde_json::from_str(&text).expect("an answer");
        Server::of(servers.all.into_iter().next().expect("a server"), "hearth-1")
    }

    #[test]
    fn what_an_answer_leaves_out_is_no_reason_to_delete() {
        let silent = server("ERROR", "null", "");
        assert_eq!((silent.is_ours, silent.unjoined, silent.has_run), (false, None, true));
        let new =
            server("ERROR", "null", r#""tags": ["hearth-1", "hearth-unjoined-7"], "OS-SRV-USG:launched_at": null,"#);
        assert_eq!((new.is_ours, new.unjoined, new.has_run), (true, Some(UnixMillis(7)), false));
    }

    #[test]
    fn a_server_is_what_it_is_on_its_way_to() {
        let status = |status, task| server(status, task, "").status;
        assert_eq!(status("BUILD", "\"spawning\""), ServerStatus::Building);
        assert_eq!(status("ACTIVE", "null"), ServerStatus::Active);
        assert_eq!(status("ACTIVE", "\"powering-off\""), ServerStatus::Stopping);
        assert_eq!(status("ERROR", "\"deleting\""), ServerStatus::Deleting);
        assert_eq!(status("RESCUE", "null"), ServerStatus::Other);
        let failed = server("ERROR", "null", r#""fault": {"code": 500, "message": "No valid host was found. "},"#);
        assert_eq!((failed.status, failed.fault.as_str()), (ServerStatus::Failed, "No valid host was found. "));
        assert_eq!((failed.created_at, failed.host.as_str()), (UnixMillis(1_797_753_113_000), "0d5e"));
    }
}
