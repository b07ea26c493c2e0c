//! Nodes on machines of the company's cloud: started, stopped and replaced.
//!
//! ```text
//!   replicated state: what is wanted --+
//!   cloud: what is there --------------+--> steps: one step for each machine --> cloud, replicated state
//!   nodes: who is alive, how busy -----+--> size: one machine more or less ----> replicated state: what is wanted
//! ```
//!
//! The next leader can go on from any step. While the cloud does not answer, nothing is decided.
#![recursion_limit = "256"]

mod inventory;
mod join_tokens;
mod size;
mod steps;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin as api;
use base::backoff::Backoff;
use base::clock::{Moment, cluster_now, wall_now};
use base::config::Config;
use cloud::names::launches;
use cloud::user_data::NewMachine;
use cloud::{Cloud, CloudError, NewServer, OpenStack, Seen, user_data};
use cluster::join::new_join_token;
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster, ProposeError};
use inventory::{Inventory, Orphan, Resources, ServerLookup};
use message_codes::coded;
use message_codes::fault;
use metering_model::meter::NodeId;
use plant_state::access::JoinToken;
use plant_state::fleet::{FleetChange, Machine};
use plant_state::servers::ServerChange;
use plant_state::{Entry, State};
use size::{Advice, Why, advise, load_percent};
use status::leader_status::LeaderStatus;
use steps::{NodeFacts, Phase, Step, next_step, next_zone};
use tokio_util::sync::CancellationToken;

/// The pause between two servers for a machine grows to this many times `cloud.retry_after`.
const PAUSE_FACTOR_MAX: u32 = 32;

pub struct FleetKeeper<C> {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    cloud: C,
    /// Machines that have to wait before the next server is made for them.
    not_before: BTreeMap<String, Moment>,
    /// How many requests for a port or a server have failed in a row, by machine.
    refusals: BTreeMap<String, u32>,

    /// Since when each orphan has been seen without a break.
    orphans: BTreeMap<Orphan, Moment>,
    /// As of the cloud's last answer.
    unknown: Vec<api::UnknownServer>,
    /// What the rules say, and since when.
    advice: Option<(Advice, Moment)>,
}

/// Why a step was not taken.
#[derive(Debug, thiserror::Error)]
enum StepError {
    #[error(transparent)]
    Cloud(#[from] CloudError),
    #[error(transparent)]
    Cluster(#[from] ProposeError),
    #[error("{0}")]
    Token(String),
}

/// Runs until `stop`. Without a cloud in the settings there is nothing to do.
pub async fn run(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    // A new cluster has no id at first, and what belongs to it in the cloud is known by that.
    let mut applied = cluster.applied();
    let cluster_id = tokio::select! {
        () = stop.cancelled() => return,
        founded = applied.wait_for(|applied| !applied.state.membership.cluster_id.is_empty()) => match founded {
            Ok(applied) => applied.state.membership.cluster_id.clone(),
            Err(_) => return,
        },
    };
    match OpenStack::new(&config.cloud, &cluster_id) {
        Some(cloud) => FleetKeeper::new(cluster, leader_status, config, cloud).run(stop).await,
        None => stop.cancelled().await,
    }
}

impl<C: Cloud> FleetKeeper<C> {
    fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>, cloud: C) -> Self {
        let (not_before, refusals, orphans, unknown) = Default::default();
        Self { cluster, leader_status, config, cloud, not_before, refusals, orphans, unknown, advice: None }
    }

    async fn run(mut self, stop: CancellationToken) {
        let mut ticks = Ticks::every(self.config.cloud.every);
        while ticks.next(&stop).await {
            tokio::select! {
                () = stop.cancelled() => return,
                () = self.look() => {}
            }
        }
    }

    async fn look(&mut self) {
        let applied = self.cluster.state();
        let Some(nodes) = self.nodes(&applied) else { return };
        let records = applied.state.servers.clone();
        let recorded: Vec<&str> = records.ids.values().map(String::as_str).collect();
        let seen = match self.cloud.look(&recorded).await {
            Ok(seen) => seen,
            Err(error) => {
                // What the nodes need does not change by that, and the reason has to last from now on again.
                self.advice = None;
                let status =
                    api::FleetStatus { error: error.to_string(), ..self.status(&applied.state, &nodes, Vec::new()) };
                return self.leader_status.set_fleet(Some(status));
            }
        };
        let Inventory { machines, orphans, unknown } = Inventory::new(&applied.state.fleet, &records, &seen);
        self.unknown = unknown;
        let mut phases = Vec::new();
        for (name, has) in machines {
            let (phase, step) = next_step(name, &has, nodes.get(name), wall_now(), &self.config.cloud);
            phases.push(phase_message(name, phase, &has));
            self.take(name, has.machine, step, &applied.state, &seen).await;
        }
        self.delete_orphans(orphans).await;
        self.follow_rules(&applied, &nodes).await;
        let status = self.status(&applied.state, &nodes, phases);
        self.leader_status.set_fleet(Some(status));
    }

    /// The nodes by name; `None` while the state may be older than this leadership.
    fn nodes(&self, applied: &Applied) -> Option<BTreeMap<String, NodeFacts>> {
        let members = &applied.state.membership.members;
        let (term, silences) = self.cluster.heartbeats().silences(members.keys().copied(), Moment::now())?;
        if applied.term != term {
            return None;
        }
        let votes = self.cluster.consensus().votes();
        let dead_after = self.config.lease.dead_after;
        let is_alive = |node: &NodeId| silences.get(node).is_some_and(|silence| silence.span < dead_after);
        let mut lines = BTreeMap::<NodeId, usize>::new();
        for owner in applied.state.assignment.lines.values().filter_map(|line| line.phase.owner()) {
            *lines.entry(owner).or_default() += 1;
        }
        let facts = members.iter().map(|(id, member)| {
            let report = silences.get(id).and_then(|silence| silence.report.as_ref());
            let facts = NodeFacts {
                id: *id,
                is_alive: is_alive(id),
                is_lost: silences.get(id).is_some_and(|silence| silence.span >= self.config.cloud.replace_after),
                leads: *id == self.cluster.node(),
                votes: votes.voters.contains(id),
                is_draining: member.draining,
                lines: lines.get(id).copied().unwrap_or(0),
                is_empty: report.is_some_and(is_empty),
                busy_permille: report.map_or(0, |report| report.lines_busy_permille),
            };
            (member.name.clone(), facts)
        });
        Some(facts.collect())
    }

    async fn take(&mut self, name: &str, machine: &Machine, step: Step, state: &State, seen: &Seen) {
        let zone = next_zone(&self.config.cloud.zones, machine, seen).map(str::to_owned);
        let makes_server = matches!(step, Step::CreateServer(_) | Step::CreatePort);
        if makes_server && self.not_before.get(name).is_some_and(|moment| Moment::now() < *moment) {
            return;
        }
        // Until a node has joined, people still want to know why the last server failed.
        let ends_fault = has_node(state, name) && matches!(step, Step::Wait | Step::RemoveNode(_));
        match self.carry_out(name, machine, step, state, zone.as_deref()).await {
            Ok(()) if makes_server => drop(self.refusals.remove(name)),
            Ok(()) if ends_fault => self.set_fault(name, machine, None).await,
            Ok(()) => {}
            Err(error) => {
                let code = if let StepError::Cloud(error) = &error { error.code() } else { fault::CloudStep::CODE };
                let refusals = self.refusals.get(name).copied().unwrap_or(0);
                self.refusals.insert(name.to_owned(), refusals + u32::from(makes_server));
                self.pause(name, refusals);
                self.set_fault(name, machine, Some((code, &error.to_string()))).await;
            }
        }
    }

    /// Writes to the log only what is new.
    async fn set_fault(&self, name: &str, machine: &Machine, fault: Option<(&str, &str)>) {
        if machine.fault.as_ref().map(|known| (known.code.as_str(), known.detail.as_str())) != fault {
            self.report(name, machine.failures, fault.map(|(code, detail)| (code.to_owned(), detail.to_owned()))).await;
        }
    }

    fn pause(&mut self, name: &str, failures: u32) {
        let first = self.config.cloud.retry_after;
        let pause = Backoff::new(first, first * PAUSE_FACTOR_MAX).pause_after(failures);
        self.not_before.insert(name.to_owned(), Moment::now() + pause);
    }

    async fn carry_out(
        &mut self,
        name: &str,
        machine: &Machine,
        step: Step,
        state: &State,
        zone: Option<&str>,
    ) -> Result<(), StepError> {
        match step {
            Step::Wait => {}
            Step::Report { code, detail } => self.set_fault(name, machine, Some((code, detail))).await,
            Step::ChangeRecord(change) => self.change_record(change).await?,
            Step::CreatePort => self.cloud.create_port(name).await?,
            Step::CreateServer(port) => self.create_server(name, machine, &port, zone).await?,
            Step::StartServer(id) => self.cloud.start_server(&id).await?,
            Step::StopServer(id) => self.cloud.stop_server(&id).await?,
            Step::RestartServer(id) => {
                self.cloud.stop_server(&id).await?;
                self.set_fault(name, machine, Some((fault::CloudNodeDead::CODE, "its server is restarted"))).await;
            }
            Step::DeleteServer(id) => {
                if self.shut_out(name).await? {
                    self.cloud.delete_server(&id).await?;
                }
            }
            Step::GiveUpServer { id, code, detail } => {
                if !self.shut_out(name).await? {
                    return Ok(());
                }
                let failures = machine.failures + 1;
                self.pause(name, failures - 1);
                self.report(name, failures, Some((code.to_owned(), detail))).await;
                self.cloud.delete_server(&id).await?;
            }
            Step::DeletePort(id) => self.cloud.delete_port(&id).await?,
            Step::HandOverLeadership => self.hand_over_leadership(),
            Step::Drain(node) => drop(self.cluster.propose(Entry::SetDraining { node, draining: true }).await?),
            Step::RemoveNode(node) => drop(self.cluster.propose(Entry::RemoveNode { node }).await?),
            Step::Forget => {
                self.shut_out(name).await?;
                self.not_before.remove(name);
                self.refusals.remove(name);
                if state.fleet.machines.len() == 1 {
                    self.cloud.tidy().await?;
                }
                self.change(vec![FleetChange::Forget(name.to_owned())]).await?;
                self.event(
                    coded!(event::MachineGone { machine: name }),
                    format!("machine {name} of the cloud is gone"),
                );
            }
        }
        Ok(())
    }

    /// The machine is let in once, by a token that nobody else knows.
    async fn create_server(
        &self,
        name: &str,
        machine: &Machine,
        port: &str,
        zone: Option<&str>,
    ) -> Result<(), StepError> {
        let state = &self.cluster.state().state;
        let unjoined = Some(machine.wanted_at);
        let (at, life) = (cluster_now(), self.config.cloud.join_limit * 2);
        let expires_at = at.plus(u64::try_from(life.as_millis()).unwrap_or(u64::MAX));
        let known = |hash| JoinToken::for_machine(name, hash, at, expires_at);
        let (token, change) = new_join_token(state, known).map_err(StepError::Token)?;
        let peers: Vec<String> = state.membership.members.values().map(|member| member.address.clone()).collect();
        let machine = NewMachine { name, zone, join_token: &token.reveal(), peers: &peers };
        let script = user_data::script(&machine, &self.config.cloud)?;
        join_tokens::remove(&self.cluster, join_tokens::obsolete(state, name, at)).await?;
        self.cluster.propose(Entry::ChangeAccess { at, change }).await?;
        let made = self.cloud.create_server(NewServer { machine: name, unjoined, port, zone, script: &script }).await;
        if !matches!(made, Ok(()) | Err(CloudError::Away(_))) {
            join_tokens::remove(&self.cluster, vec![token.token.id]).await?;
        }
        Ok(made?)
    }

    /// Revokes the machine's tokens, and says whether it is still without a node. The cloud may have taken long to answer, and
    /// may take long to delete: a node that has joined meanwhile keeps its server, and none can join afterwards.
    async fn shut_out(&self, machine: &str) -> Result<bool, ProposeError> {
        let unused = join_tokens::unused(&self.cluster.read().await?.state, machine);
        join_tokens::remove(&self.cluster, unused).await?;
        Ok(!has_node(&self.cluster.read().await?.state, machine))
    }

    async fn change_record(&self, change: ServerChange) -> Result<(), ProposeError> {
        let term = Some(self.cluster.leadership().borrow().term);
        self.cluster.propose(Entry::ChangeServers { at: cluster_now(), term, change }).await.map(drop)
    }

    /// In a task of its own, because this one is stopped as soon as the leadership ends.
    fn hand_over_leadership(&self) {
        let cluster = self.cluster.clone();
        tokio::spawn(async move {
            if let Err(error) = cluster.hand_over_leadership(None).await {
                tracing::warn!(%error, "leadership not handed over: it is tried again");
            }
        });
    }

    async fn delete_orphans(&mut self, orphans: Vec<Orphan>) {
        let (now, before) = (Moment::now(), std::mem::take(&mut self.orphans));
        for orphan in orphans {
            let since = before.get(&orphan).copied().unwrap_or(now);
            if now.since(since) <= self.config.cloud.orphan_grace {
                self.orphans.insert(orphan, since);
                continue;
            }
            let (machine, id, deleted) = match orphan {
                Orphan::Server { machine, id } => (machine, id.clone(), self.cloud.delete_server(&id).await),
                Orphan::Port { machine, id } => (machine, id.clone(), self.cloud.delete_port(&id).await),
            };
            if deleted.is_ok() {
                let text = format!("{id} of the cloud, called {machine}, belongs to no machine: deleted");
                self.event(coded!(event::MachineOrphan { machine, server: id }), text);
            }
        }
    }

    /// A reason has to last before it changes anything, and one change follows another only after a pause.
    async fn follow_rules(&mut self, applied: &Applied, nodes: &BTreeMap<String, NodeFacts>) {
        let fleet = &applied.state.fleet;
        let Some(rules) = &fleet.rules else {
            self.advice = None;
            return;
        };
        let settled = applied.state.assignment.lines.values().all(|line| line.phase.owner().is_some());
        let (advice, now) = (advise(fleet, rules, nodes, settled), Moment::now());
        let since = self.advice.take().filter(|(before, _)| *before == advice).map_or(now, |(_, since)| since);
        self.advice = Some((advice.clone(), since));
        let settle_time = self.config.cloud.settle_time;
        let paused = Duration::from_millis(cluster_now().0.saturating_sub(fleet.changed_at.0));
        // Too few nodes are too few now; everything else can wait.
        let may_act =
            advice == Advice::Grow(Why::BelowMin) || (now.since(since) >= settle_time && paused >= settle_time);
        let (changes, coded, text) = match advice {
            _ if !may_act => return,
            Advice::Stay(_) => return,
            Advice::Grow(_) => {
                let (names, changes) = launches(&applied.state, &self.unknown, 1, "");
                let name = names.concat();
                (
                    changes,
                    coded!(event::MachineWanted { machine: name }),
                    format!("machine {name} of the cloud is wanted"),
                )
            }
            Advice::Shrink(name, _) => (
                vec![FleetChange::Retire { name: name.clone(), by: String::new() }],
                coded!(event::MachineRetired { machine: name }),
                format!("machine {name} of the cloud is not needed any more"),
            ),
        };
        match self.change(changes).await {
            Ok(()) => self.event(coded, text),
            Err(error) => tracing::warn!(%error, "the fleet is not changed: it is tried again"),
        }
    }

    async fn change(&self, changes: Vec<FleetChange>) -> Result<(), ProposeError> {
        let term = Some(self.cluster.leadership().borrow().term);
        self.cluster.propose(Entry::ChangeFleet { at: cluster_now(), term, changes }).await.map(drop)
    }

    async fn report(&self, name: &str, failures: u32, fault: Option<(String, String)>) {
        if let Some((code, detail)) = &fault {
            tracing::warn!(machine = name, code, detail, "a machine of the cloud cannot go on");
        }
        let report = FleetChange::Report { name: name.to_owned(), failures, fault };
        if let Err(error) = self.change(vec![report]).await {
            tracing::warn!(%error, machine = name, "what is wrong with a machine of the cloud is not recorded");
        }
    }

    fn event(&self, coded: message_codes::Coded, text: String) {
        self.leader_status.event(coded, text);
    }

    fn status(
        &self,
        state: &State,
        nodes: &BTreeMap<String, NodeFacts>,
        phases: Vec<api::MachinePhase>,
    ) -> api::FleetStatus {
        let staying = nodes.values().filter(|node| node.is_alive && !node.is_draining);
        let (count, busy) = staying.fold((0, 0), |(count, busy), node| (count + 1, busy + node.busy_permille));
        let load = state.fleet.rules.as_ref().map(|rules| load_percent(busy, count, rules));
        let (advice, since) = self.advice.clone().unzip();
        let (action, why) = match &advice {
            Some(Advice::Grow(why)) => ("grow", why.code()),
            Some(Advice::Shrink(_, why)) => ("shrink", why.code()),
            Some(Advice::Stay(why)) => ("stay", why.code()),
            None => ("", ""),
        };
        let lasts = since.map_or(Duration::ZERO, |since| Moment::now().since(since));
        api::FleetStatus {
            nodes: count,
            lines_busy_permille: busy,
            load_percent: load.unwrap_or(0),
            action: action.to_owned(),
            why: why.to_owned(),
            why_for_ms: u64::try_from(lasts.as_millis()).unwrap_or(0),
            phases,
            unknown_servers: self.unknown.clone(),
            error: String::new(),
        }
    }
}

fn has_node(state: &State, name: &str) -> bool {
    state.membership.members.values().any(|node| node.name == name)
}

/// A node that still reads meters has new readings a moment later.
fn is_empty(report: &api::NodeReport) -> bool {
    report.spool_records == 0 && report.meters.is_none_or(|meters| meters.known == 0)
}

fn phase_message(name: &str, phase: Phase, has: &Resources<'_>) -> api::MachinePhase {
    api::MachinePhase {
        machine: name.to_owned(),
        phase: phase.name().to_owned(),
        server: has.server.id().unwrap_or_default().to_owned(),
        address: has.ports.first().map(|port| port.address.clone()).unwrap_or_default(),
        host: if let ServerLookup::Server(server) = has.server { server.host.clone() } else { String::new() },
    }
}
