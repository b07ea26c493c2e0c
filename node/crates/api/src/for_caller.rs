//! Each request is answered by a service of its own, which knows who asks: so no method can forget the caller's area, or to record
//! what he does.

use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use api_messages::names::has_names;
use api_messages::{Caller as Needed, caller_of};
use axum::http::{Request, Response};
use message_codes::Message;
use security::caller::Caller;
use tonic::body::Body;
use tonic::codegen::Service;
use tonic::server::NamedService;
use tonic::{Code, Status};

use super::lists::UPLOAD_BYTES_MAX;
use super::names::{find_line, find_meter};
use super::request_names::FRAME_HEAD_BYTES;
use super::{Admin, cluster_time};

/// These calls write their own audit entry, which has the action.
const SUBMITS: &str = "/hearth.admin.v1.Commands/Submit";

#[derive(Clone)]
pub struct ForCaller<S> {
    admin: Admin,
    service: fn(Admin) -> S,
}

impl<S> ForCaller<S> {
    pub const fn new(admin: Admin, service: fn(Admin) -> S) -> Self {
        Self { admin, service }
    }
}

impl<S> Service<Request<Body>> for ForCaller<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + 'static,
    S::Future: Send + 'static,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Response<Body>, Infallible>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        // The generated services are always ready.
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let caller = request.extensions().get::<Caller>().cloned().unwrap_or_default();
        let admin = self.admin.clone();
        let service = self.service;
        Box::pin(async move {
            admin.cluster.current_settings().await;
            let admin = admin.for_caller(caller);
            let path = request.uri().path().to_owned();
            if let Err(refusal) = admin.check_call_takes_etag(&path) {
                return Ok(refusal.into_http());
            }
            cluster_time::wait_before(&path).await;
            if admin.area().is_none() {
                let answer = service(admin).call(request);
                return answer.await;
            }
            let answer = match admin.with_checked_names(request).await {
                Ok(request) => {
                    let answer = service(admin.clone()).call(request);
                    answer.await?
                }
                Err(refusal) => refusal.into_http(),
            };
            if let Some(status) = Status::from_header_map(answer.headers())
                && !path.starts_with(SUBMITS)
                && (caller_of(&path) != Some(Needed::Viewer) || admin.names_hidden(&status))
            {
                admin.audit_not_found(&Message::uncoded(path.trim_start_matches('/')), &status);
            }
            Ok(answer)
        })
    }
}

impl Admin {
    /// The same request, unless it names something outside the area.
    async fn with_checked_names(&self, request: Request<Body>) -> Result<Request<Body>, Status> {
        if !has_names(request.uri().path()) {
            return Ok(request);
        }
        let (head, body) = request.into_parts();
        let bytes = axum::body::to_bytes(axum::body::Body::new(body), FRAME_HEAD_BYTES + UPLOAD_BYTES_MAX).await;
        let bytes = bytes.map_err(|error| Status::out_of_range(format!("the request cannot be read: {error}")))?;
        self.check_names(head.uri.path(), &bytes).await?;
        Ok(Request::from_parts(head, Body::new(axum::body::Body::from(bytes))))
    }

    /// A user is told that what is outside the area does not exist. For the audit log that is a refusal.
    pub(super) fn audit_not_found(&self, what: &Message, status: &Status) {
        if let Some(area) = self.area().filter(|_| status.code() == Code::NotFound) {
            let why = Message::uncoded(format!("in the area {area}: {}", status.message()));
            self.cluster.refusals().note(&self.caller, what, &why);
        }
    }

    /// Whether an error is about a line or meter that exists. Clients look one up before they change it, and stop there.
    fn names_hidden(&self, status: &Status) -> bool {
        let (state, message) = (self.cluster.state().state, Message::from(status));
        match (message.parameter("kind"), message.parameter("name")) {
            (Some("meter"), Some(name)) => find_meter(&state, name).is_ok(),
            (Some("line"), Some(name)) => find_line(&state, name).is_ok(),
            _ => false,
        }
    }
}

impl<S: NamedService> NamedService for ForCaller<S> {
    const NAME: &'static str = S::NAME;
}
