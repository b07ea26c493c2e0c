//! The port of a node: the web console, the API by gRPC and as JSON, calls of other nodes, deliveries, the resident's page, health,
//! reflection, metrics. Further ports may have the resident's page alone, and deliveries alone.
//!
//! ```text
//!   threads of the consensus:   connections --> gate; calls of the consensus, heartbeats, proposals
//!                                    |  all other requests    ^  frames of the answer [ queue ]
//!   threads of the node:             +-----> service ---------+
//! ```

use std::sync::Arc;
use std::time::Duration;

use api::Admin;
use api_messages::DESCRIPTORS;
use api_messages::peer::cluster_server::ClusterServer;
use api_messages::peer::conditions_server::ConditionsServer;
use api_messages::peer::dtus_server::DtusServer;
use api_messages::peer::flusher_server::FlusherServer;
use api_messages::peer::handover_server::HandoverServer;
use api_messages::peer::history_server::HistoryServer;
use api_messages::peer::journal_server::JournalServer;
use api_messages::peer::raft_server::RaftServer;
use api_messages::peer::reception_server::ReceptionServer;
use api_messages::peer::spool_server::SpoolServer;
use api_messages::peer::survey_server::SurveyServer;
use api_messages::peer::trace_server::TraceServer;
use axum::Router;
use axum::body::{Body, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use base::identity::Identity;
use cluster::service::ClusterService;
use control::journal::{JournalFiles, JournalService};
use futures::stream;
use http_body_util::{BodyExt as _, StreamBody};
use metering_model::meter::NodeId;
use polling::condition::ConditionsService;
use polling::handover::HandoverService;
use polling::scan::service::ScanService;
use polling::trace::TraceService;
use security::tls::handshake::Clients;
use security::tls::port::Port;
use spool::service::SpoolService;
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;
use tonic::service::Routes;
use tonic_health::ServingStatus;
use writer::missing_freezes::MissingFreezeService;

use super::gate::{self, Gate};
use super::metrics_page::MetricsPage;
use super::{RunningPart, Shared, browser_login, console, http_api, openid_login, request_limits};

/// From look to look whether the node is ready.
const HEALTH_INTERVAL: Duration = Duration::from_millis(500);
/// Frames of one answer that wait for their connection, at most.
const ANSWER_FRAMES: usize = 4;

pub(super) struct Listeners {
    pub node: TcpListener,
    pub residents: Option<TcpListener>,
    pub deliveries: Option<TcpListener>,
}

/// Serves everything of this node.
pub(super) fn serve(listeners: Listeners, identity: &Identity, shared: &Shared, urgent: &Handle) -> RunningPart {
    let node_threads = Handle::current();
    let _urgent = urgent.enter();
    let stop = CancellationToken::new();
    let (health_reporter, health) = tonic_health::server::health_reporter();
    let admin = admin(shared, stop.clone());
    let mut routes = admin.clone().routes().add_service(health);
    // Clients of some languages know only the older version of reflection.
    if let (Ok(reflection), Ok(older)) = (reflection().build_v1(), reflection().build_v1alpha()) {
        routes = routes.add_service(reflection).add_service(older);
    }
    let metrics_page = Arc::new(MetricsPage::new(shared.clone()));
    let (readyz, cluster) = (shared.cluster.clone(), shared.cluster.clone());
    let deliveries = intake::http::routes(shared.intake.clone(), shared.cluster.clone());
    let deliveries = deliveries.layer(from_fn_with_state(node_threads.clone(), answer_on));
    let pages =
        delivery::page::routes(delivery::Plant { cluster: shared.cluster.clone(), config: Arc::clone(&shared.config) });
    let guarded = add_node_services(routes, identity, shared)
        .into_axum_router()
        .reset_fallback()
        .layer(from_fn(request_limits::check))
        .merge(browser_routes(admin))
        .route("/metrics", get(move || async move { metrics_page.answer() }))
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(move || async move { readiness(readyz.present_leader()) }))
        .layer(from_fn_with_state(node_threads.clone(), answer_on))
        .merge(urgent_services(shared).into_axum_router().reset_fallback())
        .fallback(unknown)
        .layer(from_fn_with_state(Gate::new(identity, shared), gate::check));
    let json = http_api::routes(guarded.clone(), shared.cluster.clone());
    let app = guarded
        .layer(from_fn(console::translate))
        .merge(json.layer(from_fn_with_state(node_threads.clone(), answer_on)))
        .merge(deliveries.clone())
        .merge(pages.clone().layer(from_fn_with_state(node_threads.clone(), answer_on)))
        .merge(console::files());
    // The gRPC way to ask the same as /readyz.
    let ended = stop.clone();
    tokio::spawn(async move {
        while !ended.is_cancelled() {
            let is_ready = cluster.present_leader().is_some();
            let status = if is_ready { ServingStatus::Serving } else { ServingStatus::NotServing };
            health_reporter.set_service_status("", status).await;
            tokio::time::sleep(HEALTH_INTERVAL).await;
        }
    });
    let port = Port {
        credentials: shared.credentials.clone(),
        public_certificate: shared.public_certificate.clone(),
        clients: Clients::Any,
        app,
        metrics: shared.metrics.clone(),
        unread_limit: shared.config.admin.export_patience,
        stop: stop.clone(),
    };
    if let Some(listener) = listeners.residents {
        let app = pages.fallback(async || delivery::page::not_found());
        node_threads.spawn(Port { app, ..port.clone() }.serve(listener));
    }
    if let Some(listener) = listeners.deliveries {
        let app = deliveries.fallback(async || (StatusCode::NOT_FOUND, "this port has only /push\n"));
        node_threads.spawn(Port { app, clients: Clients::Gateways, ..port.clone() }.serve(listener));
    }
    let task = tokio::spawn(port.serve(listeners.node));
    RunningPart { stop, task }
}

/// How browsers log in and out.
fn browser_routes(admin: Admin) -> Router {
    let session = get(openid_login::ways).post(browser_login::log_in).delete(browser_login::log_out);
    Router::new()
        .route("/session", session)
        .route("/session/openid", get(openid_login::begin))
        .route("/session/openid/done", get(openid_login::finish))
        .with_state(admin)
}

/// Tells clients which services there are, and what their messages look like.
fn reflection() -> tonic_reflection::server::Builder<'static> {
    tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

fn admin(shared: &Shared, stop: CancellationToken) -> Admin {
    let Shared { metrics, cluster, leader_status, profiles, status, .. } = shared.clone();
    Admin::new(cluster, leader_status, profiles, metrics, status, stop)
}

fn message_limit(shared: &Shared) -> usize {
    usize::try_from(shared.config.raft.message_bytes.as_u64()).unwrap_or(usize::MAX)
}

/// What is answered on the threads of the consensus.
fn urgent_services(shared: &Shared) -> Routes {
    let limit = message_limit(shared);
    let raft = RaftServer::new(shared.cluster.consensus().service());
    let leader = Arc::new(shared.leader_status.clone());
    let cluster = ClusterServer::new(ClusterService::new(shared.cluster.clone(), leader, shared.metrics.clone()));
    Routes::new(raft.max_decoding_message_size(limit).max_encoding_message_size(limit))
        .add_service(cluster.max_decoding_message_size(limit).max_encoding_message_size(limit))
}

/// What other nodes ask about the lines, the spool and the database of this one.
fn add_node_services(routes: Routes, identity: &Identity, shared: &Shared) -> Routes {
    let Shared { config, cluster, spool, profiles, traces, scan_requests, conditions, handovers, .. } = shared.clone();
    let (node, limit) = (identity.node_id(), message_limit(shared));
    let spool = SpoolServer::new(SpoolService::new(spool, &config.spool));
    let scans = ScanService::new(cluster.clone(), scan_requests, config.survey.probes, profiles);
    let handovers = HandoverServer::new(HandoverService::new(handovers)).max_decoding_message_size(limit);
    let journal = JournalService { cluster: cluster.clone(), files: JournalFiles::of(&config) };
    let missing_freezes = MissingFreezeService::new(cluster, shared.leader_status.clone(), &config);
    routes
        .add_service(spool.max_decoding_message_size(limit).max_encoding_message_size(limit))
        .add_service(TraceServer::new(TraceService::new(node, traces)))
        .add_service(SurveyServer::new(scans))
        .add_service(ConditionsServer::new(ConditionsService::new(conditions)))
        .add_service(HistoryServer::new(missing_freezes))
        .add_service(ReceptionServer::new(shared.intake.clone()))
        .add_service(JournalServer::new(journal))
        .add_service(FlusherServer::new(shared.flushes.clone()))
        .add_service(DtusServer::new(shared.connected_units.clone()))
        .add_service(handovers)
}

/// A node that reaches no leader can change nothing, and answers only from its own copy.
fn readiness(leader: Option<NodeId>) -> (StatusCode, String) {
    match leader {
        Some(leader) => (StatusCode::OK, format!("ok: node {leader} leads\n")),
        None => (StatusCode::SERVICE_UNAVAILABLE, "this node reaches no leader\n".to_owned()),
    }
}

/// A gRPC caller gets a gRPC status, a browser the console, and all others an HTTP status.
async fn unknown(method: Method, headers: HeaderMap) -> Response {
    let kind = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or("");
    if kind.starts_with("application/grpc") {
        return tonic::Status::unimplemented("no such service or method").into_http::<axum::body::Body>();
    }
    let page = console::page(&method, &headers);
    page.unwrap_or_else(|| (StatusCode::NOT_FOUND, "there is no such page\n").into_response())
}

/// Has `next` answer on the threads of `runtime`. The work is aborted when the caller goes away.
async fn answer_on(State(runtime): State<Handle>, request: Request, next: Next) -> Response {
    let (head, answered) = oneshot::channel();
    let (frames, body) = mpsc::channel(ANSWER_FRAMES);
    let task = runtime.spawn(async move {
        let (parts, mut body) = next.run(request).await.into_parts();
        if head.send((parts, body.is_end_stream())).is_err() {
            return;
        }
        while let Some(frame) = body.frame().await {
            if frames.send(frame).await.is_err() {
                return;
            }
        }
    });
    let task = AbortOnDropHandle::new(task);
    let Ok((parts, is_empty)) = answered.await else {
        let text = "the request failed: see this node's log\n";
        return (StatusCode::INTERNAL_SERVER_ERROR, text).into_response();
    };
    // The headers of a gRPC error have to end the stream.
    if is_empty {
        return Response::from_parts(parts, Body::empty());
    }
    // `task` is kept beside the body: dropped with it, it aborts the work.
    let frames = stream::unfold((body, task), |(mut body, task)| async move {
        let frame = body.recv().await?;
        Some((frame, (body, task)))
    });
    Response::from_parts(parts, Body::new(StreamBody::new(frames)))
}
