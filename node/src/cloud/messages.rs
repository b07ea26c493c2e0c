//! What OpenStack's services answer: only the fields that hearth needs.

use raft_store::state::UnixMillis;
use serde::Deserialize;

use super::{Port, Server, ServerStatus};

/// The answer to a login.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct LoginAnswer {
    pub(super) token: TokenDetails,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct TokenDetails {
    #[serde(default)]
    pub(super) catalog: Vec<CatalogEntry>,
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

/// A list of them, which every service calls otherwise.
#[derive(Debug, Deserialize)]
pub(super) struct NamedList {
    #[serde(
        alias = "images",
        alias = "flavors",
        alias = "networks",
        alias = "security_groups",
        alias = "server_groups"
    )]
    pub(super) all: Vec<Named>,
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
pub(super) struct LimitsAnswer {
    pub(super) limits: Limits,
}

#[derive(Debug, Deserialize)]
pub(super) struct Limits {
    pub(super) absolute: AbsoluteLimits,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct AbsoluteLimits {
    /// Negative: there is no limit.
    pub(super) max_total_instances: i64,
    #[serde(default)]
    pub(super) total_instances_used: i64,
}

#[derive(Debug, Deserialize)]
pub(super) struct Servers {
    pub(super) servers: Vec<ServerMessage>,
}

#[derive(Debug, Deserialize)]
pub(super) struct OneServer {
    pub(super) server: ServerMessage,
}

#[derive(Debug, Deserialize)]
pub(super) struct ServerMessage {
    id: String,
    name: String,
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

impl From<ServerMessage> for Server {
    fn from(message: ServerMessage) -> Self {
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
            machine: message.name,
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
pub(super) struct Ports {
    pub(super) ports: Vec<PortMessage>,
}

#[derive(Debug, Deserialize)]
pub(super) struct PortMessage {
    id: String,
    name: String,
    #[serde(default)]
    fixed_ips: Vec<FixedAddress>,
    #[serde(default)]
    device_id: String,
    created_at: Option<String>,
}

#[derive(Debug, Deserialize)]
struct FixedAddress {
    ip_address: String,
}

impl From<PortMessage> for Port {
    fn from(message: PortMessage) -> Self {
        Self {
            id: message.id,
            machine: message.name,
            address: message.fixed_ips.into_iter().next().map(|fixed| fixed.ip_address).unwrap_or_default(),
            server: message.device_id,
            created_at: message.created_at.map_or(UnixMillis(0), |created| moment(&created)),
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
        let servers: Servers = serde_json::from_str(&text).expect("an answer");
        servers.servers.into_iter().next().expect("a server").into()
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
