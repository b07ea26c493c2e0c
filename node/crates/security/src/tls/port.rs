//! The encrypted port of a node: accepts connections, and has an application answer their requests.
//!
//! ```text
//!   accepted --> encrypted --> known: a request was let in --> served until either side ends it
//!      |             |  too slow, or nobody known after a while: closed      a node's: also when its authority is not trusted any more
//!      |             |                                                       others: also when their client does not read the answers
//!      +--> too many unknown connections: from one address: closed at once; in all: the oldest is closed
//! ```
//!
//! So whoever cannot log in takes a bounded amount of memory, and no place from those who can.

use std::collections::{BTreeMap, HashMap};
use std::error::Error;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::http::Request;
use base::metrics::Metrics;
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower::ServiceExt as _;

use super::certificate::{self, NodeName};
use super::credentials::Credentials;
use super::handshake::{self, Clients};
use super::public_certificate::PublicCertificate;
use super::unread_answers::UnreadAnswers;

/// For the two sides to agree on a connection.
const HANDSHAKE_LIMIT: Duration = Duration::from_secs(10);
/// A connection is closed if no request was let in on it for so long.
const UNKNOWN_LIMIT: Duration = Duration::from_secs(30);
/// The most requests at once on a connection whose callers are not known.
const UNKNOWN_REQUESTS: usize = 16;
/// The most connections on which no request was let in yet.
const UNKNOWN_MAX: usize = 2_000;
/// How often it is checked whether a node's authority is still trusted, and whether others read their answers.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// The most of them from one address.
const UNKNOWN_PER_ADDRESS: usize = 200;
/// For the head of an HTTP/1 request to arrive.
const HEADER_LIMIT: Duration = Duration::from_secs(10);
/// How often a silent HTTP/2 connection is probed, and how long the answer may take.
const KEEP_ALIVE: Duration = Duration::from_secs(20);
/// After a connection that could not be accepted, mostly for want of descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The other end of a connection; every request has it among its extensions.
#[derive(Debug, Clone)]
pub struct Connection {
    pub address: SocketAddr,
    /// The node that its certificate names. Whether it is still a member is another question.
    pub node: Option<NodeName>,
    known: CancellationToken,
    unknown_requests: Arc<Semaphore>,
}

impl Connection {
    /// A place for a request of somebody unknown, until its answer has ended; `None`: he has too many.
    pub fn place_for_unknown(&self) -> Option<OwnedSemaphorePermit> {
        Arc::clone(&self.unknown_requests).try_acquire_owned().ok()
    }

    /// Says that a request was let in.
    pub fn is_known(&self) {
        self.known.cancel();
    }
}

/// What every connection is served with.
#[derive(Clone)]
pub struct Port {
    pub credentials: Credentials,
    pub public_certificate: Option<PublicCertificate>,
    pub clients: Clients,
    pub app: Router,
    pub metrics: Metrics,
    /// A connection is closed if its client takes nothing of an answer for so long.
    pub unread_limit: Duration,
    pub stop: CancellationToken,
}

/// Why a connection is closed that the other side would have kept.
#[derive(Debug, Clone, Copy, thiserror::Error)]
enum Refusal {
    #[error("there are too many connections on which nobody has logged in")]
    TooMany,
    #[error("no encrypted connection")]
    NotEncrypted,
    #[error("nobody has logged in")]
    NobodyKnown,
    #[error("its client does not read the answers")]
    Unread,
    #[error("its client does not keep to HTTP")]
    Http,
}

impl Refusal {
    /// As the metric names it.
    const fn name(self) -> &'static str {
        match self {
            Self::TooMany => "too-many",
            Self::NotEncrypted => "not-encrypted",
            Self::NobodyKnown => "nobody-known",
            Self::Unread => "unread",
            Self::Http => "http",
        }
    }
}

impl Port {
    /// Serves connections of `listener` until `stop`, and then until the last answer is given.
    pub async fn serve(self, listener: TcpListener) {
        let (connections, unknown) = (TaskTracker::new(), Arc::new(Unknown::default()));
        loop {
            let accepted = tokio::select! {
                () = self.stop.cancelled() => break,
                accepted = listener.accept() => accepted,
            };
            let Ok((stream, address)) = accepted else {
                sleep(ACCEPT_PAUSE).await;
                continue;
            };
            let Some(place) = Unknown::enter(&unknown, address.ip()) else {
                self.closed(address, Refusal::TooMany);
                continue;
            };
            let port = self.clone();
            connections.spawn(async move {
                if let Err(refusal) = port.serve_connection(stream, address, place).await {
                    port.closed(address, refusal);
                }
            });
        }
        connections.close();
        connections.wait().await;
    }

    fn closed(&self, address: SocketAddr, why: Refusal) {
        tracing::debug!(%address, %why, "a connection is closed");
        self.metrics.connection_refused(why.name());
    }

    async fn serve_connection(&self, stream: TcpStream, address: SocketAddr, place: Place) -> Result<(), Refusal> {
        // By default a short answer waits for the acknowledgement of the one before, up to 40 ms: so would every commit.
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(%error, "answers on a connection may come late: TCP_NODELAY cannot be set");
        }
        let (accepted_with, closed) = (self.credentials.present(), place.closed.clone());
        let accepted = handshake::accept(stream, self.clients, &accepted_with, self.public_certificate.as_ref());
        let stream = tokio::select! {
            () = self.stop.cancelled() => return Ok(()),
            () = closed.cancelled() => return Err(Refusal::TooMany),
            stream = timeout(HANDSHAKE_LIMIT, accepted) => stream,
        };
        let stream = stream.ok().and_then(Result::ok).ok_or(Refusal::NotEncrypted)?;
        let certificate = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
        let node = certificate.and_then(certificate::read).and_then(|facts| facts.node);
        let (is_node, known, unread) = (node.is_some(), CancellationToken::new(), UnreadAnswers::default());
        let unknown_requests = Arc::new(Semaphore::new(UNKNOWN_REQUESTS));
        let connection = Connection { address, node, known: known.clone(), unknown_requests };
        let answers = unread.clone();
        let app = self.app.clone().map_request(move |mut request: Request<Incoming>| {
            request.extensions_mut().insert(connection.clone());
            request.map(Body::new)
        });
        let service = TowerToHyperService::new(app.map_response(move |response| answers.watch(response)));
        let mut builder = Builder::new(TokioExecutor::new());
        builder.http1().timer(TokioTimer::new()).header_read_timeout(HEADER_LIMIT);
        builder.http2().timer(TokioTimer::new()).keep_alive_interval(KEEP_ALIVE).keep_alive_timeout(KEEP_ALIVE);
        let mut served = pin!(builder.serve_connection(TokioIo::new(stream), service));
        let (mut place, mut is_stopping, unknown_until) = (Some(place), false, Instant::now() + UNKNOWN_LIMIT);
        let check_every = CHECK_EVERY.min(self.unread_limit / 2);
        let mut next_check = Instant::now() + check_every;
        loop {
            tokio::select! {
                ended = served.as_mut() => return ended.map_or_else(|error| reason(address, error.as_ref()), Ok),
                () = self.stop.cancelled(), if !is_stopping => {
                    served.as_mut().graceful_shutdown();
                    is_stopping = true;
                }
                () = known.cancelled(), if place.is_some() => place = None,
                () = closed.cancelled(), if place.is_some() => return Err(Refusal::TooMany),
                () = sleep_until(unknown_until), if place.is_some() => return Err(Refusal::NobodyKnown),
                () = sleep_until(next_check) => {
                    if is_node && !self.credentials.present().trusts_all_of(&accepted_with) {
                        tracing::debug!(%address, "closed: an authority was removed, the node has to show its certificate again");
                        return Ok(());
                    }
                    // A node may be busy for long, and calls again at once.
                    if !is_node && unread.longest_wait() > self.unread_limit {
                        return Err(Refusal::Unread);
                    }
                    next_check = Instant::now() + check_every;
                }
            }
        }
    }
}

/// How a connection ended: its client went away, or it did what HTTP does not allow, such as to open and end thousands of
/// requests at once.
fn reason(address: SocketAddr, error: &(dyn Error + Send + Sync + 'static)) -> Result<(), Refusal> {
    tracing::debug!(%address, %error, "a connection ended with an error");
    let first: &(dyn Error + 'static) = error;
    let mut causes = std::iter::successors(Some(first), |error| (**error).source());
    let went_away = |cause: &(dyn Error + 'static)| {
        let is_incomplete = |error: &hyper::Error| error.is_incomplete_message() || error.is_closed();
        cause.is::<std::io::Error>() || cause.downcast_ref().is_some_and(is_incomplete)
    };
    if causes.any(went_away) { Ok(()) } else { Err(Refusal::Http) }
}

/// The connections on which nobody is known yet.
#[derive(Debug, Default)]
struct Unknown {
    all: Mutex<UnknownConnections>,
}

#[derive(Debug, Default)]
struct UnknownConnections {
    by_source: HashMap<IpAddr, usize>,
    /// In the order in which they came; closes them.
    open: BTreeMap<u64, CancellationToken>,
    next: u64,
}

/// One of them; given back when it is dropped.
struct Place {
    unknown: Arc<Unknown>,
    source: IpAddr,
    number: u64,
    /// Another connection needs the place.
    closed: CancellationToken,
}

/// One customer of a provider has 2^64 addresses of IPv6: they count as one.
pub fn source(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        address @ IpAddr::V4(_) => address,
        IpAddr::V6(address) => Ipv6Addr::from(u128::from(address) >> 64 << 64).into(),
    }
}

impl Unknown {
    fn enter(unknown: &Arc<Self>, address: IpAddr) -> Option<Place> {
        let mut all = unknown.all.lock().unwrap_or_else(PoisonError::into_inner);
        let (source, closed) = (source(address), CancellationToken::new());
        let here = all.by_source.get(&source).copied().unwrap_or(0);
        if here >= UNKNOWN_PER_ADDRESS {
            return None;
        }
        if all.open.len() >= UNKNOWN_MAX
            && let Some((_, oldest)) = all.open.pop_first()
        {
            oldest.cancel();
        }
        let number = all.next;
        all.next += 1;
        all.open.insert(number, closed.clone());
        all.by_source.insert(source, here + 1);
        Some(Place { unknown: Arc::clone(unknown), source, number, closed })
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut all = self.unknown.all.lock().unwrap_or_else(PoisonError::into_inner);
        all.open.remove(&self.number);
        if let Some(count) = all.by_source.get_mut(&self.source) {
            *count -= 1;
            if *count == 0 {
                all.by_source.remove(&self.source);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn one_address_cannot_take_the_places_of_the_others() {
        let (unknown, [greedy, other]) =
            (Arc::new(Unknown::default()), [[10, 0, 0, 1], [10, 0, 0, 2]].map(IpAddr::from));
        let places: Vec<_> = std::iter::from_fn(|| Unknown::enter(&unknown, greedy)).collect();
        assert_eq!(places.len(), UNKNOWN_PER_ADDRESS);
        assert!(Unknown::enter(&unknown, other).is_some());
        drop(places);
        let _again = Unknown::enter(&unknown, greedy).expect("its places are free");
        assert_eq!(
            unknown.all.lock().expect("free").by_source.len(),
            1,
            "an address without connections is remembered"
        );
    }

    #[test]
    fn connections_from_everywhere_cannot_keep_a_newcomer_out() {
        let unknown = Arc::new(Unknown::default());
        let enter = |host: usize| {
            let host = u32::try_from(host / UNKNOWN_PER_ADDRESS).expect("a small number");
            Unknown::enter(&unknown, Ipv4Addr::from(0x0A00_0000 + host).into()).expect("a place")
        };
        let places: Vec<_> = (0..UNKNOWN_MAX).map(enter).collect();
        let newcomer = Unknown::enter(&unknown, [10, 9, 9, 9].into()).expect("the oldest makes room");
        let closed = places.iter().take_while(|place| place.closed.is_cancelled()).count();
        assert_eq!((closed, newcomer.closed.is_cancelled()), (1, false));
        assert_eq!(source("2001:db8::1".parse().expect("an address")), source("2001:db8::2:1".parse().expect("one")));
    }
}
