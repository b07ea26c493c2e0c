//! Looks at every request before anything else does: who makes it, and whether he may.
//!
//! ```text
//!   certificate of a node, or token --> Caller --> the call's rule in the proto files --> the service
//!                                          |                |  he may not: refused
//!                                          +-- checked again while the answer lasts: removed nodes and tokens end it
//! ```

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use api_messages::etag::IF_MATCH;
use api_messages::{Caller as Needed, caller_of, further_roles};
use axum::body::{Body, Bytes, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::header::{AUTHORIZATION, CONTENT_TYPE};
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use base::clock::cluster_now;
use base::identity::Identity;
use base::metrics::Metrics;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use cluster::Cluster;
use futures::stream;
use http_body_util::{BodyExt as _, Limited, StreamBody};
use hyper::body::Frame;
use message_codes::Message;
use message_codes::coded;
use plant_state::State as ReplicatedState;
use plant_state::planted::Bug;
use security::caller::{Caller, KnownUser, Who};
use security::tls::port::Connection;
use security::token::Token;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep_until, timeout};
use tonic::Status;

use super::{Shared, browser_login};

/// How often it is checked whether a caller whose answer still goes on is still let in.
const CHECK_EVERY: Duration = Duration::from_millis(500);

/// How long a request waits for the data of an old release to be brought up.
const UPGRADE_WAIT: Duration = Duration::from_secs(5);

/// Tokens that this node does not know are looked up by so many requests at once; the others are refused.
const UNKNOWN_TOKENS: usize = 32;

/// The longest request of somebody who is not known: mostly a new node that wants to join.
const UNKNOWN_BYTES_MAX: usize = 2 << 20;

/// The metadata with the reason of a change.
const REASON: &str = "hearth-reason-bin";
/// The longest reason that is recorded, characters.
const REASON_MAX: usize = 1_000;

#[derive(Clone)]
pub(super) struct Gate {
    cluster: Cluster,
    cluster_id: String,
    metrics: Metrics,
    unknown_tokens: Arc<Semaphore>,
}

pub(super) async fn check(State(gate): State<Gate>, mut request: Request, next: Next) -> Response {
    let is_grpc = is_grpc(request.headers());
    let refuse = |status: Status| if is_grpc { status.into_http() } else { refuse_browser(&status) };
    let Some(connection) = request.extensions().get::<Connection>().cloned() else {
        return refuse(Status::internal("a request without a connection"));
    };
    let (needed, further) = rule(request.uri().path());
    let caller = match gate.identify(&connection, request.headers()).await {
        Ok(caller) => caller,
        // Whoever has an old token must be able to get a new one.
        Err(_) if needed == Needed::Anyone => {
            Caller { who: Who::Unknown, address: Some(connection.address), ..Caller::default() }
        }
        Err(status) => return refuse(status),
    };
    if let Err(status) = caller.check_or(needed, further) {
        let call = Message::uncoded(request.uri().path().trim_start_matches('/'));
        gate.cluster.refusals().note(&caller, &call, &Message::from(&status));
        return refuse(status);
    }
    if let Err(status) = gate.await_upgrade(&caller).await {
        return refuse(status);
    }
    request.extensions_mut().insert(caller.clone());
    if matches!(caller.who, Who::Unknown) {
        let Some(place) = connection.place_for_unknown() else {
            return refuse(coded!(error::RequestsTooMany).resource_exhausted());
        };
        let request = request.map(|body| Body::new(Limited::new(body, UNKNOWN_BYTES_MAX)));
        return next.run(request).await.map(|body| keep_place(body, place));
    }
    connection.is_known();
    gate.while_let_in(caller, next.run(request).await)
}

/// Gives the place back when the answer has ended.
fn keep_place(body: Body, place: OwnedSemaphorePermit) -> Body {
    Body::new(body.map_frame(move |frame| {
        let _ = &place;
        frame
    }))
}

/// What the caller has to be, and the further roles that will do. Paths that do not exist are answered as such.
fn rule(path: &str) -> (Needed, &'static [&'static str]) {
    match path {
        "/metrics" => (Needed::Viewer, &["metrics"]),
        path if path.starts_with("/grpc.reflection.") => (Needed::Viewer, &["readings"]),
        path => (caller_of(path).unwrap_or(Needed::Anyone), further_roles(path)),
    }
}

fn is_grpc(headers: &HeaderMap) -> bool {
    let kind = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok());
    kind.is_some_and(|kind| kind.starts_with("application/grpc"))
}

/// Why the caller does it, if he says so: text in base64, as gRPC has it.
fn reason(headers: &HeaderMap) -> String {
    let text = headers.get(REASON).and_then(|value| STANDARD_NO_PAD.decode(value.as_bytes().trim_ascii_end()).ok());
    let text = String::from_utf8(text.unwrap_or_default()).unwrap_or_default();
    text.chars().filter(|letter| !letter.is_control()).take(REASON_MAX).collect()
}

fn refuse_browser(status: &Status) -> Response {
    let code = match status.code() {
        tonic::Code::Unauthenticated => StatusCode::UNAUTHORIZED,
        tonic::Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        tonic::Code::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::FORBIDDEN,
    };
    (code, [("www-authenticate", "Bearer")], format!("{}\n", status.message())).into_response()
}

/// What a gRPC answer ends with.
fn ending(status: &Status) -> Frame<Bytes> {
    let mut trailers = HeaderMap::new();
    // A text without control characters is always a valid header.
    let _ = status.add_header(&mut trailers);
    Frame::trailers(trailers)
}

fn known_user(state: &ReplicatedState, token: &Token) -> Option<KnownUser> {
    let cached = Bug::RevocationCached.is_planted().then(|| first_state_with(token, state));
    let (known, user) = cached.as_ref().unwrap_or(state).access.valid_token(token.id, cluster_now())?;
    let (name, area) = (known.user.clone(), user.area.clone());
    token.has_hash(&known.hash).then_some(KnownUser { name, role: user.role, area, token: token.id })
}

/// For [`Bug::RevocationCached`]: the state in which this node first saw `token`.
fn first_state_with(token: &Token, now: &ReplicatedState) -> ReplicatedState {
    static CACHE: Mutex<BTreeMap<u64, ReplicatedState>> = Mutex::new(BTreeMap::new());
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if now.access.valid_token(token.id, cluster_now()).is_some() {
        cache.entry(token.id).or_insert_with(|| now.clone());
    }
    cache.get(&token.id).unwrap_or(now).clone()
}

impl Gate {
    pub(super) fn new(identity: &Identity, shared: &Shared) -> Self {
        let (cluster, metrics) = (shared.cluster.clone(), shared.metrics.clone());
        let unknown_tokens = Arc::new(Semaphore::new(UNKNOWN_TOKENS));
        Self { cluster, cluster_id: identity.cluster_id.clone(), metrics, unknown_tokens }
    }

    async fn identify(&self, connection: &Connection, headers: &HeaderMap) -> Result<Caller, Status> {
        let who = match &connection.node {
            Some(name) if name.cluster != self.cluster_id => {
                let text = format!("this is cluster {}, the caller is of cluster {}", self.cluster_id, name.cluster);
                return Err(Status::permission_denied(text));
            }
            Some(name) if self.cluster.is_removed(name.node) => {
                return Err(Status::not_found(format!("node {} was removed from this cluster", name.node)));
            }
            Some(name) => Who::Node(name.node),
            None => match headers.get(AUTHORIZATION) {
                Some(value) => {
                    let token = value.to_str().ok().and_then(|value| value.strip_prefix("Bearer "));
                    self.user(token.unwrap_or_default()).await?
                }
                None => match browser_login::token(headers) {
                    Some(token) => self.user(token).await?,
                    None => Who::Unknown,
                },
            },
        };
        let if_match = headers.get(IF_MATCH).map(|tag| String::from_utf8_lossy(tag.as_bytes()).into_owned());
        Ok(Caller { who, address: Some(connection.address), reason: reason(headers), if_match })
    }

    async fn user(&self, token: &str) -> Result<Who, Status> {
        let refused = || {
            self.metrics.login_refused();
            coded!(error::TokenInvalid).unauthenticated()
        };
        let token = Token::parse(token).map_err(|_| refused())?;
        if let Some(user) = known_user(&self.cluster.state().state, &token) {
            return Ok(Who::User(user.into()));
        }
        // It may have been made a moment ago, on another node.
        let _turn = self.unknown_tokens.try_acquire().map_err(|_| refused())?;
        let newest = self.cluster.read().await;
        let newest = newest.map_err(|error| coded!(error::CallerUnverified { error }).unavailable())?;
        if newest.state.access.authorities.is_empty() {
            return Err(coded!(error::ClusterBeingCreated).unavailable());
        }
        known_user(&newest.state, &token).map(|user| Who::User(user.into())).ok_or_else(refused)
    }

    /// Holds a request while the data of an old release is brought up. Nodes pass, since they do that; so does all on an empty node.
    async fn await_upgrade(&self, caller: &Caller) -> Result<(), Status> {
        if matches!(caller.who, Who::Node(_))
            || self.cluster.is_upgraded()
            || self.cluster.state().state.access.authorities.is_empty()
        {
            return Ok(());
        }
        timeout(UPGRADE_WAIT, self.cluster.upgraded()).await.map_err(|_| coded!(error::DataNotUpgraded).unavailable())
    }

    fn is_let_in(&self, caller: &Caller) -> bool {
        match &caller.who {
            Who::Unknown => true,
            Who::Node(node) => !self.cluster.is_removed(*node),
            Who::User(user) => {
                let applied = self.cluster.state();
                let known = applied.state.access.valid_token(user.token, cluster_now());
                known.is_some_and(|(_, known)| known.role == user.role && known.area == user.area)
            }
        }
    }

    /// Ends an answer that lasts when its caller is not let in any more.
    fn while_let_in(self, caller: Caller, response: Response) -> Response {
        // A gRPC error is a single HEADERS frame that ends the stream. With a body after it, gRPC's C core reports UNKNOWN.
        if response.body().is_end_stream() {
            return response;
        }
        let (parts, body) = response.into_parts();
        let answer = LastingAnswer { gate: self, caller, body, next_check: Instant::now() + CHECK_EVERY };
        let frames = stream::unfold(answer, |mut answer| async move { Some((answer.next().await?, answer)) });
        Response::from_parts(parts, Body::new(StreamBody::new(frames)))
    }
}

struct LastingAnswer {
    gate: Gate,
    caller: Caller,
    body: Body,
    next_check: Instant,
}

impl LastingAnswer {
    async fn next(&mut self) -> Option<Result<Frame<Bytes>, axum::Error>> {
        loop {
            tokio::select! {
                biased;
                () = sleep_until(self.next_check) => {}
                frame = self.body.frame() => return frame,
            }
            if !self.gate.is_let_in(&self.caller) {
                tracing::info!(caller = %self.caller, "an answer was cut off: the caller is not let in any more");
                self.body = Body::empty();
                let status = coded!(error::AccessEnded).unauthenticated();
                return Some(Ok(ending(&status)));
            }
            self.next_check = Instant::now() + CHECK_EVERY;
        }
    }
}
