//! Nodes on machines of the cloud, for administrators. What they want is proposed to the log; the leader does it.

use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::fleet_server::Fleet;
use base::clock::cluster_now;
use cloud::names::launches;
use cloud::{Finding, OpenStack};
use cluster::join::refuse_builtin_database;
use message_codes::Message;
use message_codes::coded;
use plant_state::expected::Expected;
use plant_state::fleet::{FleetChange, FleetRules, Machine};
use plant_state::{Entry, State};
use tonic::{Request, Response, Status};

use super::Admin;
use super::errors::cluster_error;
use crate::if_match::etag_of;

/// Machines launched by one request.
const LAUNCHED_MAX: u32 = 50;
/// How often, and with which pause, a launch asks a new leader for its first look at the cloud.
const FIRST_LOOK_ATTEMPTS: u32 = 50;
const FIRST_LOOK_PAUSE: Duration = Duration::from_millis(200);

impl Fleet for Admin {
    calls! {
        get(api::GetFleetRequest) -> api::FleetReply = fleet;
        set_rules(api::SetFleetRulesRequest) -> api::FleetReply = set_fleet_rules;
        launch(api::LaunchMachinesRequest) -> api::LaunchMachinesReply = launch_machines;
        retire(api::RetireMachineRequest) -> api::RetireMachineReply = retire_machine;
    }

    async fn check_cloud(&self, _: Request<api::CheckCloudRequest>) -> Result<Response<api::CheckCloudReply>, Status> {
        let cluster = self.read().await?.state.membership.cluster_id.clone();
        let cloud =
            OpenStack::new(&self.config.cloud, &cluster).ok_or_else(|| coded!(error::NoCloud).failed_precondition())?;
        // Each question to the cloud has a time limit of its own.
        let check = cloud.check().await;
        let findings = check.findings.into_iter().map(finding_message).collect();
        Ok(Response::new(api::CheckCloudReply { findings, servers_left: check.servers_left }))
    }
}

impl Admin {
    async fn set_fleet_rules(&self, request: api::SetFleetRulesRequest) -> Result<api::FleetReply, Status> {
        let rules = request.rules.map(|rules| {
            let api::FleetRules { min, max, target_percent, lines_at_once } = rules;
            FleetRules { min, max, target_percent, lines_at_once }
        });
        if rules.is_some() {
            self.require_cloud()?;
        }
        let read = Expected::fleet_rules(&self.read().await?.state);
        let changes = vec![FleetChange::SetRules(rules)];
        self.propose_if_unchanged(read, Entry::ChangeFleet { at: cluster_now(), term: None, changes }).await?;
        self.fleet(api::GetFleetRequest {}).await
    }

    async fn launch_machines(&self, request: api::LaunchMachinesRequest) -> Result<api::LaunchMachinesReply, Status> {
        let count = request.count;
        if !(1..=LAUNCHED_MAX).contains(&count) {
            return Err(coded!(error::LaunchCountWrong { most: LAUNCHED_MAX, count }).invalid_argument());
        }
        self.require_cloud()?;
        let unknown = self.unknown_servers().await?;
        let (machines, changes) = launches(&self.read().await?.state, &unknown, count as usize, &self.caller.name());
        self.change_fleet(changes).await?;
        Ok(api::LaunchMachinesReply { machines })
    }

    async fn retire_machine(&self, request: api::RetireMachineRequest) -> Result<api::RetireMachineReply, Status> {
        let name = request.machine;
        let state = self.read().await?.state;
        if !state.fleet.machines.contains_key(&name) {
            return Err(not_retirable(&state, &name).failed_precondition());
        }
        self.change_fleet(vec![FleetChange::Retire { name, by: self.caller.name() }]).await?;
        Ok(api::RetireMachineReply {})
    }

    fn require_cloud(&self) -> Result<(), Status> {
        refuse_builtin_database(&self.config)?;
        if self.config.cloud.is_on() { Ok(()) } else { Err(coded!(error::NoCloud).failed_precondition()) }
    }

    /// Empty if the cloud has not answered this leader yet. A machine that gets such a server's name then reports that.
    async fn unknown_servers(&self) -> Result<Vec<api::UnknownServer>, Status> {
        self.read().await?;
        for _ in 0..FIRST_LOOK_ATTEMPTS {
            if let Some(status) = self.cluster.leader_view().await.map_err(cluster_error)?.fleet {
                return Ok(status.unknown_servers);
            }
            tokio::time::sleep(FIRST_LOOK_PAUSE).await;
        }
        Ok(Vec::new())
    }

    async fn change_fleet(&self, changes: Vec<FleetChange>) -> Result<(), Status> {
        self.propose(Entry::ChangeFleet { at: cluster_now(), term: None, changes }).await.map(drop)
    }

    async fn fleet(&self, _: api::GetFleetRequest) -> Result<api::FleetReply, Status> {
        let state = self.read().await?.state;
        let status = self.cluster.leader_view().await.map_err(cluster_error)?.fleet;
        let phases = status.as_ref().map_or(&[][..], |status| &status.phases);
        let machines = state.fleet.machines.iter().map(|(name, machine)| {
            let phase = phases.iter().find(|phase| phase.machine == *name);
            message(&state, name, machine, phase)
        });
        let rules = state.fleet.rules.as_ref().map(|rules| {
            let FleetRules { min, max, target_percent, lines_at_once } = *rules;
            api::FleetRules { min, max, target_percent, lines_at_once }
        });
        let etag = etag_of(&Expected::fleet_rules(&state));
        Ok(api::FleetReply { has_cloud: self.config.cloud.is_on(), rules, machines: machines.collect(), status, etag })
    }
}

fn finding_message(Finding { kind, name, result }: Finding) -> api::CloudFinding {
    let (found, error, code) = match result {
        Ok(found) => (found, String::new(), String::new()),
        Err(error) => (String::new(), error.to_string(), error.code().to_owned()),
    };
    let thing = format!("{} {name}", kind.replace('-', " ")).trim_end().to_owned();
    api::CloudFinding { thing, found, error, kind: kind.to_owned(), name, code }
}

fn not_retirable(state: &State, name: &str) -> Message {
    let node = state.membership.members.iter().find(|(_, member)| member.name == name);
    match node {
        Some((id, _)) => coded!(error::NodeNotOnCloud { node: id, name }),
        None => coded!(error::MachineNotFound { machine: name }),
    }
}

fn message(state: &State, name: &str, machine: &Machine, phase: Option<&api::MachinePhase>) -> api::Machine {
    let Machine { wanted_by, wanted_at, retiring_since, failures, fault } = machine.clone();
    let node = state.membership.members.iter().find(|(_, member)| member.name == name);
    // A new leader has not looked yet, or the cloud does not answer.
    let likely = match (retiring_since, node) {
        (Some(_), _) => "draining",
        (None, Some(_)) => "running",
        (None, None) => "wanted",
    };
    let phase = phase.cloned().unwrap_or_else(|| api::MachinePhase { phase: likely.to_owned(), ..Default::default() });
    // The leader's last look may be from before the machine was retired.
    let is_outdated = retiring_since.is_some() && phase.phase == "running";
    let fault = fault.map(|fault| (fault.code, fault.detail, fault.since.0)).unwrap_or_default();
    api::Machine {
        name: name.to_owned(),
        phase: if is_outdated { likely.to_owned() } else { phase.phase },
        wanted_by,
        wanted_at: wanted_at.0,
        retiring_since: retiring_since.map_or(0, |since| since.0),
        failures,
        fault: fault.0,
        fault_detail: fault.1,
        fault_since: fault.2,
        node: node.map_or(0, |(id, _)| id.0),
        server: phase.server,
        address: phase.address,
    }
}

/// What the record says of a change.
pub fn act(state: &State, changes: &[FleetChange]) -> Message {
    let rules_text = |rules: &Option<FleetRules>| match rules {
        Some(FleetRules { min, max, target_percent, lines_at_once }) => {
            format!("{min} to {max} nodes, {target_percent} % of {lines_at_once} lines at once")
        }
        None => "none".to_owned(),
    };
    let names = changes.iter().filter_map(|change| match change {
        FleetChange::Launch { name, .. } | FleetChange::Retire { name, .. } => Some(name.as_str()),
        _ => None,
    });
    let is_skipped = |name: &str| changes.contains(&FleetChange::Forget(name.to_owned()));
    let names = names.filter(|name| !is_skipped(name)).collect::<Vec<_>>().join(", ");
    match changes.first() {
        Some(FleetChange::SetRules(rules)) => {
            coded!(act::FleetRulesSet { before: rules_text(&state.fleet.rules), after: rules_text(rules) })
        }
        Some(FleetChange::Launch { .. }) => coded!(act::MachinesLaunched { machines: names }),
        Some(FleetChange::Retire { .. }) => coded!(act::MachinesRetired { machines: names }),
        _ => coded!(act::FleetChanged),
    }
}
