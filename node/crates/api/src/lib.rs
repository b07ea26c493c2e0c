//! The console service: what an administrator may ask of the cluster, on every node.
//!
//! ```text
//!   request, from a caller who may make it --> a service: cluster, lines, meters, .. --> cluster: reads the state, proposes entries
//!                                                                                    --> mysql: reads readings and the ledger
//! ```
//!
//! A read shows every change that was answered before it. A change answers what became of it, or that nobody knows.
#![recursion_limit = "256"]

/// The calls of a service that [`Admin::with_timeout`] limits: `call(Request) -> Reply = method;`
macro_rules! calls {
    ($($call:ident($request:ty) -> $reply:ty = $method:ident;)+) => {$(
        async fn $call(&self, request: tonic::Request<$request>) -> Result<tonic::Response<$reply>, tonic::Status> {
            self.with_timeout(Self::$method(self, request.into_inner())).await
        }
    )+};
}

mod access;
mod alarms;
mod area;
mod audit;
mod backups;
mod billing;
mod client_stream;
mod cluster;
mod cluster_time;
mod commands;
mod conditions;
mod configured;
mod database;
mod day_report;
mod download;
mod errors;
mod explain;
mod exports;
mod feed;
mod fleet;
mod for_caller;
mod heat;
mod homes;
mod if_match;
mod import;
mod kept_answers;
mod ledger;
mod ledger_groups;
mod line_list;
mod line_owner;
mod line_streams;
mod lines;
mod lists;
mod meters;
mod names;
mod natural_order;
mod needs;
mod outlets;
mod page;
mod parquet_export;
mod place_index;
mod place_search;
mod places;
mod plant;
mod profiles;
mod radio;
mod readings;
mod recent_slots;
mod record;
mod redecode;
mod reports;
mod request_names;
mod scanned;
mod search;
mod selection;
mod series;
mod settings;
mod sorted_meters;
mod sorting;
mod valve;
mod verify;
mod without_tenants;
mod workbooks;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use ::cluster::capacity::LineLoads;
use ::cluster::{Applied, Cluster, ProposeError};
use ::feed::Feed;
use ::ledger::LedgerQuery;
use access::Logins;
use api_messages::admin as api;
use area::{Areas, refuse_outside, sees_whole_line};
use base::clock::cluster_now;
use base::config::Config;
use base::metrics::Metrics;
use base::profiles::ProfilesInForce;
use client_stream::{ClientStream, StreamSender};
use configured::Configured;
use errors::{cluster_error, node_stopping};
use for_caller::ForCaller;
pub use imports::checked_line;
use kept_answers::KeptAnswers;
pub use lists::UPLOAD_BYTES_MAX;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use metering_model::meter::LineId;
use place_index::{PlaceIndex, PlaceIndexes};
use plant_state::plant::Selector;
use plant_state::record::{Act, RecordedAct};
use plant_state::{Entry, Reply, State};
use reading_store::Reader;
use record::Audited;
use search::MeterSearch;
use security::caller::Caller;
use security::openid::OpenId;
use status::leader_status::LeaderStatus;
use status::source::StatusSource;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic::{Code, Response, Status};

/// The most watchers at once.
const WATCHERS_MAX: usize = 256;
/// How long one call may take.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a full queue waits for its watcher before it is cut off.
const WATCH_PATIENCE: Duration = Duration::from_secs(5);
/// Changes that wait for a slow watcher before it is cut off.
const WATCH_QUEUE: usize = 1_024;
/// How long a change waits for a leader: an election takes about a second.
const LEADER_TIMEOUT: Duration = Duration::from_secs(3);
const LEADER_CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// Somebody who goes through the pages of the silent meters sees the same list for this long.
const SILENT_METERS_LIFE: Duration = Duration::from_secs(2);

/// Clones share the same service.
#[derive(Debug, Clone)]
pub struct Admin {
    /// Who asks; nobody before a request came.
    caller: Caller,
    areas: Areas,
    cluster: Cluster,
    /// The next five are of the settings that were in force when the request came.
    config: Arc<Config>,
    reader: Reader,
    ledger: LedgerQuery,
    feed: Feed,
    openid: Option<OpenId>,
    configured: Arc<Mutex<Configured>>,
    profiles: ProfilesInForce,
    metrics: Metrics,
    stop: CancellationToken,
    logins: Logins,
    watcher_permits: Arc<Semaphore>,
    export_permits: Arc<Semaphore>,
    billing_permits: Arc<Semaphore>,
    leader_status: LeaderStatus,
    status: StatusSource,
    statuses: KeptAnswers<api::StatusReply>,
    silent_meters: KeptAnswers<Vec<status::silent_meters::ListedMeter>>,
    heat_surveys: KeptAnswers<analysis::now::Survey>,
    heat_curves: KeptAnswers<api::GetHeatCurveReply>,
    meter_search: MeterSearch,
    place_indexes: PlaceIndexes,
}

impl Admin {
    /// `stop` ends all streams.
    pub fn new(
        cluster: Cluster,
        leader_status: LeaderStatus,
        profiles: ProfilesInForce,
        metrics: Metrics,
        status: StatusSource,
        stop: CancellationToken,
    ) -> Self {
        let configured = Configured::new(&cluster, &metrics);
        let Configured { config, reader, ledger, feed, openid } = configured.clone();
        Self {
            caller: Caller::default(),
            areas: Areas::default(),
            configured: Arc::new(Mutex::new(configured)),
            feed,
            cluster,
            leader_status,
            reader,
            ledger,
            profiles,
            metrics,
            stop,
            logins: Logins::default(),
            openid,
            watcher_permits: Arc::new(Semaphore::new(WATCHERS_MAX)),
            export_permits: Arc::new(Semaphore::new(config.admin.exports)),
            billing_permits: Arc::new(Semaphore::new(billing::CONNECTIONS_MAX)),
            status,
            statuses: KeptAnswers::new(Duration::ZERO),
            silent_meters: KeptAnswers::new(SILENT_METERS_LIFE),
            heat_surveys: KeptAnswers::new(Duration::ZERO),
            heat_curves: KeptAnswers::new(Duration::ZERO),
            meter_search: MeterSearch::default(),
            place_indexes: PlaceIndexes::default(),
            config,
        }
    }

    /// The node checks the limit of each call before a request gets here.
    pub fn routes(self) -> Routes {
        macro_rules! routes {
            ($($server:ty),+ $(,)?) => {
                Routes::default()$(.add_service(ForCaller::new(self.clone(), |admin| <$server>::new(admin).max_decoding_message_size(UPLOAD_BYTES_MAX))))+
            };
        }
        routes! {
            api::lists_server::ListsServer<_>, api::billing_server::BillingServer<_>, api::radio_server::RadioServer<_>,
            api::cluster_server::ClusterServer<_>, api::lines_server::LinesServer<_>, api::meters_server::MetersServer<_>,
            api::plant_server::PlantServer<_>, api::readings_server::ReadingsServer<_>, api::ledger_server::LedgerServer<_>,
            api::reports_server::ReportsServer<_>, api::commands_server::CommandsServer<_>,
            api::workbooks_server::WorkbooksServer<_>, api::heat_server::HeatServer<_>, api::delivery_server::DeliveryServer<_>,
            api::homes_server::HomesServer<_>, api::access_server::AccessServer<_>, api::backups_server::BackupsServer<_>,
            api::alarms_server::AlarmsServer<_>, api::database_server::DatabaseServer<_>, api::fleet_server::FleetServer<_>,
            api::audit_server::AuditServer<_>, api::outlets_server::OutletsServer<_>, api::needs_server::NeedsServer<_>,
            api::profiles_server::ProfilesServer<_>, api::settings_server::SettingsServer<_>,
        }
    }

    /// The same, asked by `caller`, and with the present settings.
    pub fn for_caller(&self, caller: Caller) -> Self {
        let mut configured = self.configured.lock().unwrap_or_else(PoisonError::into_inner);
        configured.follow(&self.cluster, &self.metrics);
        let Configured { config, reader, ledger, feed, openid } = configured.clone();
        Self { caller, config, reader, ledger, feed, openid, ..self.clone() }
    }

    pub fn login_life(&self) -> Duration {
        self.cluster.settings().get().access.login_life
    }

    /// What the caller sees of the replicated state, at least as new as every change answered before.
    async fn read(&self) -> Result<Applied, Status> {
        let applied = self.cluster.read().await.map_err(cluster_error)?;
        Ok(self.visible(applied))
    }

    /// What the caller sees of this node's copy of the state.
    fn state(&self) -> Arc<State> {
        self.visible(self.cluster.state()).state
    }

    /// The profiles of this node's copy of the state.
    fn catalogue(&self) -> Catalogue {
        self.profiles.of(&self.cluster.state().state)
    }

    fn visible(&self, applied: Applied) -> Applied {
        match self.area() {
            Some(area) => Applied { state: Arc::new(self.areas.visible(&applied.state, area)), ..applied },
            None => applied,
        }
    }

    /// The only lines and meters that the caller may see and use.
    fn area(&self) -> Option<&Selector> {
        self.caller.user().and_then(|user| user.area.as_ref())
    }

    /// Commits what the caller wants, records it, and answers what became of it. Waits while a leader is elected.
    async fn propose(&self, entry: Entry) -> Result<Reply, Status> {
        if let Some(area) = self.area() {
            let state = self.cluster.state().state;
            let visible = self.areas.visible(&state, area);
            refuse_outside(&visible, &state, area, &entry).map_err(|why| self.refused(&entry, why))?;
        }
        let act = record::act(&self.caller, &self.cluster.state().state, &entry);
        let entry = match act {
            Audited::As(act) => Entry::Recorded { at: cluster_now(), act, entry: Box::new(entry) },
            Audited::Elsewhere => entry,
            Audited::NotForUsers => {
                return Err(Status::internal("the audit log cannot describe this change: it was not made"));
            }
        };
        let deadline = Instant::now() + LEADER_TIMEOUT;
        loop {
            match self.cluster.propose(entry.clone()).await {
                // Nothing was changed, so that it can be proposed again.
                Err(ProposeError::NoLeader(_)) if Instant::now() < deadline => {
                    tokio::time::sleep(LEADER_CHECK_INTERVAL).await;
                }
                result => return result.map_err(cluster_error),
            }
        }
    }

    /// Records that the caller may not do what `entry` would, and says so.
    fn refused(&self, entry: &Entry, why: Message) -> Status {
        let what = match record::act(&self.caller, &self.cluster.state().state, entry) {
            Audited::As(act) => act.what,
            Audited::Elsewhere | Audited::NotForUsers => Message::default(),
        };
        self.cluster.refusals().note(&self.caller, &what, &why);
        why.permission_denied()
    }

    /// Whether the caller may do what concerns a whole line, such as `what`.
    fn check_whole_line(&self, line: LineId, what: &Message) -> Result<(), Status> {
        let state = self.cluster.state().state;
        match self.area() {
            Some(area) if !sees_whole_line(&self.areas.visible(&state, area), &state, line) => {
                let why = coded!(error::LineOutsideArea { area });
                self.cluster.refusals().note(&self.caller, what, &why);
                Err(why.permission_denied())
            }
            _ => Ok(()),
        }
    }

    /// Whether the caller may do `act`, which concerns the whole plant.
    fn check_whole_plant(&self, act: &Message) -> Result<(), Status> {
        let Some(area) = self.area() else { return Ok(()) };
        let why = coded!(error::PlantOutsideArea { area });
        self.cluster.refusals().note(&self.caller, act, &why);
        Err(why.permission_denied())
    }

    fn act(&self, what: Message) -> Act {
        let (by, from) = (self.caller.name(), self.caller.address.map(|address| address.ip().to_string()));
        Act { by, from: from.unwrap_or_default(), what, reason: self.caller.reason.clone() }
    }

    /// Records something that was done without an entry.
    async fn record(&self, what: Message, result: Option<Message>) -> Result<(), Status> {
        let act = RecordedAct::done(cluster_now(), self.act(what), result.unwrap_or_default());
        self.propose(Entry::RecordActs { acts: vec![act] }).await.map(|_| ())
    }

    /// How busy all lines are.
    fn line_loads(&self) -> MutexGuard<'_, LineLoads> {
        self.status.line_loads()
    }

    /// `state` is what the caller sees. The first call goes through all its meters.
    fn place_index(&self, state: &State) -> Arc<PlaceIndex> {
        self.place_indexes.of(self.area_text(), &state.registry)
    }

    /// Ends `work` with an error if it takes too long.
    async fn with_timeout<T>(&self, work: impl Future<Output = Result<T, Status>>) -> Result<Response<T>, Status> {
        let late = |_| coded!(error::CallTimedOut { time: format!("{CALL_TIMEOUT:?}") }).status(Code::DeadlineExceeded);
        tokio::time::timeout(CALL_TIMEOUT, work).await.map_err(late)?.map(Response::new)
    }

    /// A stream to a watcher, which `task` feeds until either is done or the node stops. Watchers are limited in number.
    fn watch_stream<T, F>(&self, task: impl FnOnce(Arc<StreamSender<T>>) -> F) -> Result<ClientStream<T>, Status>
    where
        T: Send + 'static,
        F: Future<Output = Result<(), Status>> + Send + 'static,
    {
        let permit = Arc::clone(&self.watcher_permits)
            .try_acquire_owned()
            .map_err(|_| coded!(error::WatchersTooMany { most: WATCHERS_MAX }).resource_exhausted())?;
        Ok(self.stream(Some(permit), WATCH_QUEUE, WATCH_PATIENCE, task))
    }

    /// A stream to a client, which `task` feeds. `permit` is given back when the client is gone.
    fn stream<T, F>(
        &self,
        permit: Option<OwnedSemaphorePermit>,
        queue_length: usize,
        timeout: Duration,
        task: impl FnOnce(Arc<StreamSender<T>>) -> F,
    ) -> ClientStream<T>
    where
        T: Send + 'static,
        F: Future<Output = Result<(), Status>> + Send + 'static,
    {
        let (sender, stream) = client_stream::client_stream(queue_length, timeout, permit);
        let sender = Arc::new(sender);
        tokio::spawn(run_stream(Arc::clone(&sender), task(sender), self.stop.clone()));
        stream
    }
}

/// For work that looks at every meter: other calls do not wait for it.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(|error| Status::internal(format!("the answer was not worked out: {error}")))?
}

/// Runs the task that feeds a stream. Its error ends the stream.
async fn run_stream<T>(
    sender: Arc<StreamSender<T>>,
    task: impl Future<Output = Result<(), Status>>,
    stop: CancellationToken,
) {
    tokio::select! {
        () = sender.closed() => {}
        () = stop.cancelled() => sender.end_with(node_stopping()),
        result = task => if let Err(status) = result { sender.end_with(status) },
    }
}
