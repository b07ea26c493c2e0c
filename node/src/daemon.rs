//! Starts the parts of a node in order, and stops them in order.
//!
//! ```text
//!   start                                              stop
//!   1  check settings and identity                     1  tell the leader, so that it gives this node no lines
//!   2  bind the ports, open the spool                  2  polling: end the exchanges, release the lines
//!   3  consensus                                       3  wait until the leader has emptied the spool, 5 s at most
//!   4  services for consoles and other nodes           4  duties of the leader; then another node takes the leadership
//!   5  heartbeats, calls of dial-in units              5  consensus
//!   6  duties of the leader, while this node leads     6  services, heartbeats, calls of dial-in units
//!   7  polling, while this node has a lease            7  spool
//! ```
//!
//! Consensus, heartbeats and the port have threads of their own (`urgent`): no import or export may delay them. When
//! the consensus or the spool fails, the node stops.

mod browser_login;
mod console;
mod gate;
mod http_api;
mod metrics_page;
mod openid_login;
mod quorum_alarm;
mod request_limits;
mod self_check;
mod server;
mod service_manager;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use base::config::Config;
use base::identity::{Identity, IdentityError};
use base::metrics::Metrics;
use base::open_files::{self, OpenFileLimit};
use base::profiles::{self, ProfilesError, ProfilesInForce};
use cluster::capacity::MeasuredReadTimes;
use cluster::certificate_renewal::{self, keep_certificate};
use cluster::consensus::{Consensus, StartError};
use cluster::founding::found;
use cluster::heartbeat_sender::{HeartbeatEnd, HeartbeatSender};
use cluster::heartbeat_table::keep_leadership_lease;
use cluster::peers::Peers;
use cluster::raft_transport::RaftTransport;
use cluster::upgrade::OlderNode;
use cluster::{Cluster, FencingReason, Leadership};
use control::leader::Leader;
use control::task_settings::with_settings;
use control::{backup, certificate_files, profile_folder, settings};
use intake::Intake;
use metering_model::meter::NodeId;
use plant_state::membership::NewNode;
use polling::Polling;
use polling::condition::Conditions;
use polling::dialin::{ConnectedUnits, DialInPorts, PresenceReporter};
use polling::handover::Handovers;
use polling::scan::ScanRequests;
use polling::trace::Traces;
use reading_store::SettingsError;
use security::openid::OpenId;
use security::tls::TlsError;
use security::tls::credentials::Credentials;
use security::tls::public_certificate::PublicCertificate;
use server::Listeners;
use spool::{Spool, SpoolError};
use status::leader_status::LeaderStatus;
use status::source::StatusSource;
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use writer::flush::FlushService;

/// For the leader to empty the spool of a stopping node.
const DRAIN_LIMIT: Duration = Duration::from_secs(5);
/// For the running exchanges of a node whose consensus has failed.
const FAILED_STOP_LIMIT: Duration = Duration::from_secs(1);
const CONSENSUS: &str = "the consensus";
/// For connections to end once the services stop.
const SERVER_STOP_LIMIT: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
pub enum DaemonError {
    #[error(transparent)]
    Identity(#[from] IdentityError),
    #[error("{setting} = {address}: {source}: choose a free port, or stop what holds this one")]
    Port { setting: &'static str, address: SocketAddr, source: std::io::Error },
    #[error(transparent)]
    Spool(#[from] SpoolError),
    #[error(transparent)]
    Database(#[from] SettingsError),
    #[error(transparent)]
    Profiles(#[from] ProfilesError),
    #[error(transparent)]
    Consensus(#[from] StartError),
    #[error("{0}: correct access.openid.authority_file")]
    OpenId(TlsError),
    #[error("{0}: restore the data directory from a backup, or remove it and join again as a new node")]
    Credentials(#[from] TlsError),
    #[error(
        "node {node} was removed from the cluster, and stops: to come back as a new node, move {data_dir} away, run \
         `hearth join` again, and carry over its spool (docs/operate/recovery.md)"
    )]
    Removed { node: NodeId, data_dir: String },
    #[error(
        "node {node} ({name}) is already running at {address}, and {data_dir} is a copy of its data directory: to add a node, \
         move the copy away and run `hearth join`"
    )]
    Duplicate { node: NodeId, name: String, address: String, data_dir: String },
    #[error(
        "node {node} is a former member: its database says that the cluster was recovered without this data directory. To come \
         back as a new node, move {data_dir} away and run `hearth join` (docs/operate/recovery.md)"
    )]
    Superseded { node: NodeId, data_dir: String },
    #[error(
        "node {node} lacks {entries} entries that it has acknowledged, so {data_dir} is an older copy or its disk has lost writes: \
         remove the node and join again, or start it once with --accept-lost-entries while all other voters run \
         (docs/operate/recovery.md)"
    )]
    LostEntries { node: NodeId, entries: u64, data_dir: String },
    #[error(transparent)]
    OlderNode(#[from] OlderNode),
    #[error("{part} failed: {reason}")]
    Failed { part: &'static str, reason: String },
}

impl DaemonError {
    fn expelled(why: FencingReason, shared: &Shared) -> Self {
        let (node, data_dir) = (shared.cluster.node(), shared.config.node.data_dir.display().to_string());
        match why {
            FencingReason::Removed => Self::Removed { node, data_dir },
            FencingReason::Superseded => Self::Superseded { node, data_dir },
            FencingReason::Duplicate { address } => {
                let member = shared.cluster.state().state.membership.members.get(&node).cloned();
                Self::Duplicate { node, name: member.map(|member| member.name).unwrap_or_default(), address, data_dir }
            }
        }
    }

    /// Whether this process must not act for its node any more, not even to release lines: they are not its own.
    pub const fn is_expelled(&self) -> bool {
        matches!(
            self,
            Self::Removed { .. } | Self::Duplicate { .. } | Self::Superseded { .. } | Self::LostEntries { .. }
        )
    }
}

/// Runs a node until `stop`, or until a part of it fails.
pub async fn run(config: Config, urgent: Handle, stop: CancellationToken) -> Result<(), DaemonError> {
    let node = Node::start(config, urgent.clone()).await?;
    service_manager::started();
    let watchdog = urgent.spawn(service_manager::keep_alive(node.shared.cluster.consensus()));
    let cause = node.wait(stop).await;
    service_manager::stopping();
    if !cause.as_ref().is_err_and(DaemonError::is_expelled) {
        node.stop(matches!(cause, Err(DaemonError::Failed { part: CONSENSUS, .. }))).await;
    }
    watchdog.abort();
    cause
}

/// What the parts of a node share.
#[derive(Clone)]
struct Shared {
    /// As they were at the start. Only the settings of the machine hold until the end.
    config: Arc<Config>,
    credentials: Credentials,
    public_certificate: Option<PublicCertificate>,
    metrics: Metrics,
    cluster: Cluster,
    leader_status: LeaderStatus,
    spool: Spool,
    intake: Intake,
    flushes: FlushService,
    profiles: ProfilesInForce,
    traces: Traces,
    scan_requests: ScanRequests,
    conditions: Conditions,
    connected_units: ConnectedUnits,
    read_times: MeasuredReadTimes,
    status: StatusSource,
    handovers: Handovers,
    open_files: OpenFileLimit,
}

/// A part that runs until it is told to stop.
struct RunningPart<T = ()> {
    stop: CancellationToken,
    task: JoinHandle<T>,
}

impl<T> RunningPart<T> {
    async fn stop(self, name: &str, limit: Duration) {
        self.stop.cancel();
        wait_for(name, limit, self.task).await;
    }
}

struct Node {
    shared: Shared,
    server: RunningPart,
    leader: RunningPart,
    polling: RunningPart,
    /// Heartbeats, calls of dial-in units, and what else runs until the end.
    background: Vec<JoinHandle<()>>,
    stop_background: CancellationToken,
    /// Cancelled when the cluster has told this node that it was removed.
    removed: CancellationToken,
}

/// Before the node answers the leader, which would catch it up.
async fn refuse_lost_entries(shared: &Shared) -> Result<(), DaemonError> {
    let (cluster, settings) = (&shared.cluster, &shared.config.node);
    let entries @ 1.. = cluster.lost_entries().await else { return Ok(()) };
    if settings.accepts_lost_entries {
        tracing::warn!(entries, "this node has lost entries that it had acknowledged: the leader sends them again");
        return Ok(());
    }
    // A clone lacks entries, too.
    cluster.check_identity().await.map_err(|why| DaemonError::expelled(why, shared))?;
    Err(DaemonError::LostEntries { node: cluster.node(), entries, data_dir: settings.data_dir.display().to_string() })
}

impl Node {
    async fn start(mut config: Config, urgent: Handle) -> Result<Self, DaemonError> {
        let address = config.node.listen;
        reading_store::check(&config.mysql)?;
        OpenId::new(&config.access.openid).map_err(DaemonError::OpenId)?;
        let identity = Identity::load(&config.node.data_dir)?;
        let credentials = Credentials::load(&config.node.data_dir)?;
        config.mysql.cluster = identity.cluster();
        let config = Arc::new(config);

        let public_certificate = config
            .node
            .certificate_file
            .as_deref()
            .map(|file| PublicCertificate::load(file, config.node.key_file.as_deref()));
        let listener = run_in(&urgent, TcpListener::bind(address)).await;
        let listeners = Listeners {
            node: listener.map_err(|source| DaemonError::Port { setting: "node.listen", address, source })?,
            residents: bind_if_set("node.residents_listen", config.node.residents_listen).await?,
            deliveries: bind_if_set("node.deliveries_listen", config.node.deliveries_listen).await?,
        };
        let metrics = Metrics::default();
        let open_files = OpenFileLimit::raise(!config.dialin.is_empty());
        metrics.open_files_allowed(open_files.files, open_files.lines_at_once());
        let connected_units = ConnectedUnits::new(config.units.clone(), metrics.clone());
        let spool = Spool::open(&config.node.data_dir, &config.spool, metrics.clone())?;

        let cluster = start_consensus(&config, &identity, &credentials, &urgent, metrics.clone()).await?;
        certificate_renewal::renew(&cluster, &credentials, &cluster.state().state.access.authorities)?;
        let profiles = profiles_in_force(&config, &cluster)?;
        let read_times = MeasuredReadTimes::default();
        let (node, applied) = (cluster.node(), cluster.applied());
        let shared = Shared {
            intake: Intake::new(
                node,
                applied,
                spool.clone(),
                profiles.clone(),
                cluster.settings().clone(),
                metrics.clone(),
            ),
            leader_status: LeaderStatus::new(&config),
            flushes: FlushService::new(cluster.clone()),
            spool,
            profiles,
            traces: Traces::new(&config.trace),
            scan_requests: ScanRequests::new(&config.survey),
            conditions: Conditions::new(metrics.clone()),
            connected_units,
            status: StatusSource::new(cluster.clone(), metrics.clone(), read_times.clone()),
            read_times,
            handovers: Handovers::load(&config.node.data_dir),
            open_files,
            credentials,
            public_certificate,
            cluster,
            metrics,
            config,
        };
        refuse_lost_entries(&shared).await?;
        let server = server::serve(listeners, &identity, &shared, &urgent);
        shared.cluster.check_identity().await.map_err(|why| DaemonError::expelled(why, &shared))?;
        if identity.founder {
            shared.cluster.consensus().found_cluster(&shared.config.advertise()).await?;
        }
        tracing::info!(node = identity.node, cluster = %identity.cluster_id, %address, "node started");
        log_open_file_limit(open_files, &shared.cluster);
        Ok(Self::run_parts(shared, server, identity, &urgent))
    }

    fn run_parts(shared: Shared, server: RunningPart, identity: Identity, urgent: &Handle) -> Self {
        let Shared { config, credentials, metrics, cluster, connected_units, status, .. } = shared.clone();
        let stop = CancellationToken::new();
        let heartbeats = HeartbeatSender::new(
            cluster.clone(),
            cluster.clone(),
            Arc::clone(&config),
            metrics.clone(),
            credentials.clone(),
        );
        let (removed, beats) = (CancellationToken::new(), heartbeats.run(stop.clone()));
        let notice = removed.clone();
        let heartbeats = async move {
            if beats.await == HeartbeatEnd::Removed {
                notice.cancel();
            }
        };
        // Also where no unit can call: what the state says of units at this node's earlier start is out of date.
        let presence = PresenceReporter::new(cluster.clone(), connected_units.clone(), Arc::clone(&config));
        let mut background = vec![
            urgent.spawn(keep_leadership_lease(cluster.clone(), stop.clone())),
            urgent.spawn(heartbeats),
            tokio::spawn(cluster.clone().follow_members(stop.clone())),
            spawn_until(&stop, settings::offer(cluster.clone(), Arc::clone(&config))),
            spawn_until(&stop, settings::follow(cluster.clone(), metrics.clone())),
            spawn_until(&stop, certificate_files::hand_over(cluster.clone())),
            spawn_until(&stop, settings::watch_file(cluster.clone(), metrics.clone())),
            spawn_until(&stop, once_upgraded(cluster.clone(), back_up(cluster.clone(), metrics.clone()))),
            spawn_until(
                &stop,
                once_upgraded(cluster.clone(), control::valve_rules::replicate(cluster.clone(), Arc::clone(&config))),
            ),
            spawn_until(
                &stop,
                once_upgraded(cluster.clone(), control::spool_losses::replicate(cluster.clone(), shared.spool.tally())),
            ),
            spawn_until(
                &stop,
                once_upgraded(cluster.clone(), control::journal::run(cluster.clone(), Arc::clone(&config))),
            ),
            spawn_until(&stop, self_check::run(cluster.clone(), Arc::clone(&config), metrics.clone())),
            spawn_until(&stop, watch_quorum(cluster.clone(), metrics.clone())),
            tokio::spawn(cluster.refusals().clone().record(cluster.clone(), stop.clone())),
            tokio::spawn(keep_certificate(cluster.clone(), credentials, stop.clone())),
            spawn_until(&stop, once_upgraded(cluster.clone(), shared.intake.clone().share_formats(cluster.clone()))),
            tokio::spawn(presence.run(stop.clone())),
        ];
        background
            .extend(shared.public_certificate.clone().map(|it| spawn_until(&stop, it.follow_files(metrics.clone()))));
        let offer = profile_folder::offer(cluster.clone(), shared.profiles.clone(), config.node.name.clone());
        background.push(spawn_until(&stop, offer));
        if let Some(folder) = config.node.profiles.clone() {
            background.push(spawn_until(&stop, profile_folder::watch(cluster.clone(), folder, metrics.clone())));
        }
        let dialin_ports = DialInPorts::new(cluster.clone(), connected_units, shared.open_files);
        background.push(tokio::spawn(dialin_ports.run(stop.clone())));
        let (name, address, labels) = (config.node.name.clone(), config.advertise(), config.node.labels.clone());
        let (first, data_dir) = (NewNode { name, address, labels }, config.node.data_dir.clone());
        background.push(tokio::spawn(found(cluster.clone(), identity, first, data_dir, stop.clone())));
        let (leader_status, intake) = (shared.leader_status.clone(), shared.intake.clone());
        let leader = Leader { cluster, leader_status, metrics, status, intake, flushes: shared.flushes.clone() };
        Self {
            leader: start_part(|stop| leader.run(stop)),
            polling: start_part(|stop| poll(shared.clone(), stop)),
            server,
            background,
            stop_background: stop,
            removed,
            shared,
        }
    }

    /// Waits for `stop`, or for a part that cannot go on.
    async fn wait(&self, stop: CancellationToken) -> Result<(), DaemonError> {
        let Shared { config, cluster, spool, .. } = &self.shared;
        let consensus = cluster.consensus();
        let expelled = |why| Err(DaemonError::expelled(why, &self.shared));
        let (part, reason) = tokio::select! {
            () = stop.cancelled() => return Ok(()),
            () = self.removed.cancelled() => return expelled(FencingReason::Removed),
            () = cluster.superseded().cancelled() => return expelled(FencingReason::Superseded),
            older = cluster.older_node() => return Err(older.into()),
            why = cluster.keep_in_touch() => return expelled(why),
            reason = consensus.wait_for_failure() => {
                let dir = config.node.data_dir.display();
                let remedy = format!(
                    "see that the disk of {dir} has room and is sound, then start the node again: what was agreed is kept"
                );
                (CONSENSUS, format!("{reason}: {remedy}"))
            }
            reason = spool.failed() => ("the spool", reason.to_string()),
        };
        Err(DaemonError::Failed { part, reason })
    }

    /// Without the consensus no line can be released. The others take them over only when this node has gone.
    async fn stop(self, has_consensus_failed: bool) {
        tracing::info!("stopping: lines are released");
        let Shared { config, cluster, spool, handovers, intake, .. } = self.shared;
        let limit = if has_consensus_failed { FAILED_STOP_LIMIT } else { config.polling.stop_limit };
        // Before the notice, whose count of the spool lets the node be removed.
        intake.close();
        if timeout(config.lease.heartbeat_timeout, cluster.shutdown_notice().send()).await.is_err() {
            tracing::warn!(
                "no leader knows that this node stops: it may give lines back to this node for some seconds"
            );
        }
        self.polling.stop("polling", limit).await;
        handovers.save(&config.node.data_dir);
        drain(&spool).await;
        self.leader.stop("the leader's duties", limit).await;
        hand_over_leadership(&cluster).await;
        self.stop_background.cancel();
        // The services cannot stop before the consensus: it holds streams to other nodes open.
        cluster.consensus().stop().await;
        self.server.stop("the services", SERVER_STOP_LIMIT).await;
        for task in self.background {
            wait_for("a background task", SERVER_STOP_LIMIT, task).await;
        }
        spool.close().await;
        tracing::info!("stopped");
    }
}

fn start_part<F: Future<Output = ()> + Send + 'static>(run: impl FnOnce(CancellationToken) -> F) -> RunningPart {
    let stop = CancellationToken::new();
    RunningPart { task: tokio::spawn(run(stop.clone())), stop }
}

fn spawn_until(stop: &CancellationToken, task: impl Future<Output = ()> + Send + 'static) -> JoinHandle<()> {
    let task = stop.clone().run_until_cancelled_owned(task);
    tokio::spawn(async { task.await.unwrap_or_default() })
}

async fn once_upgraded(cluster: Cluster, task: impl Future<Output = ()>) {
    cluster.upgraded().await;
    task.await;
}

async fn back_up(cluster: Cluster, metrics: Metrics) {
    let keep_key = |config| backup::recovery_key::run(cluster.clone(), config);
    let write = |config| backup::automatic::run(cluster.clone(), config, metrics.clone());
    tokio::join!(
        with_settings(&cluster, &["backup."], keep_key),
        with_settings(&cluster, &["backup.", "archive."], write)
    );
}

async fn watch_quorum(cluster: Cluster, metrics: Metrics) {
    with_settings(&cluster, &["alarms."], |config| quorum_alarm::run(cluster.clone(), config, metrics.clone())).await;
}

async fn poll(shared: Shared, stop: CancellationToken) {
    if stop.run_until_cancelled(shared.cluster.upgraded()).await.is_some() {
        polling(shared).run(stop).await;
    }
}

fn polling(shared: Shared) -> Polling {
    Polling {
        descriptors: shared.open_files.lines,
        cluster: shared.cluster,
        spool: shared.spool,
        intake: shared.intake,
        profiles: shared.profiles,
        metrics: shared.metrics,
        traces: shared.traces,
        scan_requests: shared.scan_requests,
        conditions: shared.conditions,
        units: shared.connected_units,
        measured: shared.read_times,
        handovers: shared.handovers,
    }
}

async fn start_consensus(
    config: &Arc<Config>,
    identity: &Identity,
    credentials: &Credentials,
    urgent: &Handle,
    metrics: Metrics,
) -> Result<Cluster, DaemonError> {
    let node = identity.node_id();
    let peers = Peers::new(&identity.cluster_id, credentials.clone(), config.raft.connect_timeout, urgent.clone());
    let message_bytes = usize::try_from(config.raft.message_bytes.as_u64()).unwrap_or(usize::MAX);
    let transport = RaftTransport::new(peers.clone(), message_bytes);
    let (cluster_id, settings) = (identity.cluster_id.clone(), Arc::clone(config));
    let (consensus, machine) = run_in(urgent, async move {
        Consensus::start(node, &cluster_id, &settings.node.data_dir, transport, &settings.raft).await
    })
    .await?;
    let (publisher, leadership) = watch::channel(Leadership::default());
    let published = consensus.clone();
    // Ends with the consensus.
    urgent.spawn(async move { published.publish_leadership(publisher).await });
    Ok(Cluster::new(node, Arc::clone(config), consensus, machine, leadership, peers, metrics))
}

/// Reads the node's folder only if the cluster has yet to take it over. Afterwards it may be missing or invalid.
fn profiles_in_force(config: &Config, cluster: &Cluster) -> Result<ProfilesInForce, ProfilesError> {
    let is_awaited = cluster.state().state.profiles.awaits(cluster.node());
    let folder = profiles::load(config.node.profiles.as_deref().filter(|_| is_awaited))?;
    Ok(ProfilesInForce::new(cluster.node(), folder))
}

/// Warns if fewer lines can be open at once than this node may have to hold.
fn log_open_file_limit(limit: OpenFileLimit, cluster: &Cluster) {
    let (files, lines_at_once) = (limit.files, limit.lines_at_once());
    let state = cluster.state().state;
    let (lines, nodes) = (state.registry.lines.len() as u64, state.membership.members.len() as u64);
    let lines_to_hold = open_files::lines_to_hold(lines, nodes);
    if lines_to_hold > lines_at_once {
        let remedy = open_files::remedy(lines_to_hold, files);
        return tracing::warn!(files, lines_at_once, lines_to_hold, "lines will take turns: {remedy}");
    }
    tracing::info!(files, lines_at_once, "limit of open files");
}

/// Runs `work` on the threads of `runtime`.
async fn run_in<T: Send + 'static>(runtime: &Handle, work: impl Future<Output = T> + Send + 'static) -> T {
    match runtime.spawn(work).await {
        Ok(done) => done,
        Err(error) => std::panic::resume_unwind(error.into_panic()),
    }
}

async fn bind_if_set(setting: &'static str, address: Option<SocketAddr>) -> Result<Option<TcpListener>, DaemonError> {
    let Some(address) = address else { return Ok(None) };
    TcpListener::bind(address).await.map(Some).map_err(|source| DaemonError::Port { setting, address, source })
}

/// Waits until the leader has taken what is in the spool. What remains is delivered after the next start.
async fn drain(spool: &Spool) {
    if spool.is_broken() {
        return;
    }
    if timeout(DRAIN_LIMIT, spool.until_empty()).await.is_err() {
        let records = spool.pressure().records;
        tracing::warn!(records, "readings stay in the spool: they are delivered after the next start");
    }
}

async fn hand_over_leadership(cluster: &Cluster) {
    if !cluster.leadership().borrow().mine || cluster.consensus().votes().voters.len() < 2 {
        return;
    }
    match cluster.hand_over_leadership(None).await {
        Ok(leader) => tracing::info!(%leader, "leadership handed over"),
        Err(error) => tracing::warn!(%error, "leadership not handed over: the others will elect a leader"),
    }
}

async fn wait_for<T>(part: &str, limit: Duration, task: JoinHandle<T>) {
    let abort = task.abort_handle();
    match timeout(limit, task).await {
        Ok(Ok(_)) => {}
        Ok(Err(error)) => tracing::error!(part, %error, "a part ended with a panic"),
        Err(_) => {
            tracing::warn!(part, ?limit, "a part did not stop in time and is aborted");
            abort.abort();
        }
    }
}
