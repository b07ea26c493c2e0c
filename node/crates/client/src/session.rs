//! The connection to a cluster: to the first node of --at that answers and knows a leader.

use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::access_client::AccessClient;
use api_messages::admin::alarms_client::AlarmsClient;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::database_client::DatabaseClient;
use api_messages::admin::delivery_client::DeliveryClient;
use api_messages::admin::fleet_client::FleetClient;
use api_messages::admin::heat_client::HeatClient;
use api_messages::admin::homes_client::HomesClient;
use api_messages::admin::ledger_client::LedgerClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::outlets_client::OutletsClient;
use api_messages::admin::plant_client::PlantClient;
use api_messages::admin::profiles_client::ProfilesClient;
use api_messages::admin::radio_client::RadioClient;
use api_messages::admin::readings_client::ReadingsClient;
use api_messages::admin::reports_client::ReportsClient;
use api_messages::admin::settings_client::SettingsClient;
use hyper_util::client::legacy::connect::HttpConnector;
use security::tls::connector::{Connector, Trust};
use security::tls::{certificate, credentials};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Status};

use super::contexts::{Context, Login};
use super::failure::{Failure, NoSession};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Longer than the 30 s after which a node gives up, so that its error arrives.
const CALL_TIMEOUT: Duration = Duration::from_secs(35);
/// How often an idle connection is checked, and how long an answer to that may take.
const KEEP_ALIVE: Duration = Duration::from_secs(5);
const ANSWER_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Rows of one page of a list.
pub const PAGE_ROWS: u32 = 1_000;

/// A connection to a node that answered.
#[derive(Debug, Clone)]
pub struct Session {
    channel: ApiChannel,
    /// To the same node, without a time limit for calls. It connects when it is first used.
    unlimited: ApiChannel,
}

/// A connection on which every request shows the person's token, and why he does it.
pub type ApiChannel = InterceptedService<Channel, ShowToken>;

#[derive(Debug, Clone)]
pub struct ShowToken {
    token: Option<MetadataValue<Ascii>>,
    reason: String,
}

impl Interceptor for ShowToken {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        if let Some(token) = &self.token {
            request.metadata_mut().insert("authorization", token.clone());
        }
        if !self.reason.is_empty() {
            let reason = MetadataValue::from_bytes(self.reason.as_bytes());
            request.metadata_mut().insert_bin("hearth-reason-bin", reason);
        }
        Ok(request)
    }
}

impl Session {
    /// Connects to the first node that answers and knows a leader; if none knows one, to the first that answers.
    pub async fn open(login: &Login) -> Result<Self, Failure> {
        Self::open_within(login, CONNECT_TIMEOUT * 2).await
    }

    /// `timeout` is for each address.
    async fn open_within(login: &Login, timeout: Duration) -> Result<Self, Failure> {
        let endpoints = login.at.iter().map(|at| endpoint(at)).collect::<Result<Vec<_>, _>>()?;
        let mut errors = Vec::new();
        let mut without_leader = None;
        for (at, endpoint) in login.at.iter().zip(endpoints) {
            match tokio::time::timeout(timeout, connect(at, &endpoint, login)).await {
                Ok(Ok((session, true))) => return Ok(session),
                Ok(Ok((session, false))) => without_leader = without_leader.or(Some(session)),
                Ok(Err(NoSession::Refused(why))) => return Err(Failure::Refused(why)),
                Ok(Err(NoSession::Unreachable(why))) => errors.push(format!("{at}: {why}")),
                Err(_) => errors.push(format!("{at}: no answer within {timeout:?}")),
            }
        }
        without_leader.ok_or_else(|| {
            let errors = errors.join("; ");
            Failure::Unreachable(format!("no node answers ({errors}): name a running node with --at or HEARTH_AT"))
        })
    }

    /// For what a node answers before anybody has logged in, or to another node. `trust` says who may answer.
    pub async fn connect(at: &str, trust: Trust, server: String) -> Result<Self, Failure> {
        let session = session(&endpoint(at)?, trust, server, ShowToken { token: None, reason: String::new() }).await;
        session.map_err(|why| Failure::Unreachable(format!("{at}: {why}: name a running node with --at")))
    }

    pub fn api_channel(&self) -> ApiChannel {
        self.channel.clone()
    }

    pub fn access(&self) -> AccessClient<ApiChannel> {
        AccessClient::new(self.channel.clone())
    }

    pub fn alarms(&self) -> AlarmsClient<ApiChannel> {
        AlarmsClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    /// Its calls take as long as the file or the run needs. A node that is gone is noticed by the keep-alive.
    pub fn billing(&self) -> BillingClient<ApiChannel> {
        BillingClient::new(self.unlimited.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    /// A comparison of all tables takes as long as it needs.
    pub fn database(&self) -> DatabaseClient<ApiChannel> {
        DatabaseClient::new(self.unlimited.clone())
    }

    pub fn delivery(&self) -> DeliveryClient<ApiChannel> {
        DeliveryClient::new(self.unlimited.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    /// As with billing, a file takes as long as it needs.
    pub fn heat(&self) -> HeatClient<ApiChannel> {
        HeatClient::new(self.unlimited.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn homes(&self) -> HomesClient<ApiChannel> {
        HomesClient::new(self.api_channel()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn profiles(&self) -> ProfilesClient<ApiChannel> {
        ProfilesClient::new(self.channel.clone())
    }

    pub fn settings(&self) -> SettingsClient<ApiChannel> {
        SettingsClient::new(self.channel.clone())
    }

    pub fn radio(&self) -> RadioClient<ApiChannel> {
        RadioClient::new(self.api_channel())
    }

    pub fn outlets(&self) -> OutletsClient<ApiChannel> {
        OutletsClient::new(self.api_channel())
    }

    pub fn fleet(&self) -> FleetClient<ApiChannel> {
        FleetClient::new(self.channel.clone())
    }

    pub fn cluster(&self) -> ClusterClient<ApiChannel> {
        ClusterClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn lines(&self) -> LinesClient<ApiChannel> {
        LinesClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn meters(&self) -> MetersClient<ApiChannel> {
        MetersClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn plant(&self) -> PlantClient<ApiChannel> {
        PlantClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn readings(&self) -> ReadingsClient<ApiChannel> {
        ReadingsClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn ledger(&self) -> LedgerClient<ApiChannel> {
        LedgerClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn reports(&self) -> ReportsClient<ApiChannel> {
        ReportsClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    pub fn commands(&self) -> CommandsClient<ApiChannel> {
        CommandsClient::new(self.channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX)
    }

    /// The status as the leader knows it; `local`: as this node does, which needs no leader.
    pub async fn status(&self, local: bool) -> Result<api::StatusReply, Failure> {
        let reply = self.cluster().status(api::StatusRequest { local, digest: false }).await;
        reply.map(tonic::Response::into_inner).map_err(Failure::of_read)
    }
}

fn endpoint(at: &str) -> Result<Endpoint, Failure> {
    let wrong = || Failure::Usage(format!("\"{at}\" is not the address of a node: write HOST:PORT"));
    let endpoint = Endpoint::from_shared(format!("http://{at}")).map_err(|_| wrong())?;
    endpoint.uri().port_u16().ok_or_else(wrong)?;
    Ok(endpoint.http2_keep_alive_interval(KEEP_ALIVE).keep_alive_timeout(KEEP_ALIVE))
}

async fn session(endpoint: &Endpoint, trust: Trust, server: String, token: ShowToken) -> Result<Session, String> {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(CONNECT_TIMEOUT));
    let connector = Connector::new(tcp, trust, server);
    let unlimited = InterceptedService::new(endpoint.connect_with_connector_lazy(connector.clone()), token.clone());
    let channel = endpoint.clone().timeout(CALL_TIMEOUT).connect_with_connector(connector).await;
    Ok(Session { channel: InterceptedService::new(channel.map_err(|error| innermost(&error))?, token), unlimited })
}

/// Also asks the node whether it knows a leader: a process that is stopped still accepts connections.
async fn connect(at: &str, endpoint: &Endpoint, login: &Login) -> Result<(Session, bool), NoSession> {
    let context = login.context(at).await?;
    let Context { cluster, token, authority, .. } = &context;
    let config = credentials::client(authority, None).map_err(|error| NoSession::Refused(error.to_string()))?;
    let token = format!("Bearer {}", token.0).parse().ok().filter(|_| !token.0.is_empty());
    let token = ShowToken { token, reason: login.reason.clone() };
    let session = session(endpoint, Trust::Console(config), certificate::cluster_name(cluster), token).await;
    let session = session.map_err(NoSession::Unreachable)?;
    match session.cluster().status(api::StatusRequest { local: true, digest: false }).await {
        Ok(status) => {
            let status = status.into_inner();
            login.learn(&context.cluster, &status);
            Ok((session, status.leader > 0))
        }
        Err(status) if status.code() == Code::Unauthenticated => Err(NoSession::Refused(status.message().to_owned())),
        Err(status) => Err(NoSession::Unreachable(status.message().to_owned())),
    }
}

/// Returns a request that is refused unless its object still has `etag`.
pub fn if_match<T>(message: T, etag: Option<&str>) -> tonic::Request<T> {
    let mut request = tonic::Request::new(message);
    if let Some(etag) = etag.and_then(|etag| etag.parse().ok()) {
        request.metadata_mut().insert(api_messages::etag::IF_MATCH, etag);
    }
    request
}

/// The last cause of an error says what happened; the others only where.
pub fn innermost(error: &dyn std::error::Error) -> String {
    let mut error = error;
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}

/// The rows of all pages. `page` gets the token of a page, and returns its rows and the token of the next; empty: the last.
pub async fn all_pages<T>(
    mut page: impl AsyncFnMut(String) -> Result<(Vec<T>, String), Failure>,
) -> Result<Vec<T>, Failure> {
    let mut all = Vec::new();
    let mut token = String::new();
    loop {
        let (rows, next) = page(token).await?;
        all.extend(rows);
        if next.is_empty() {
            return Ok(all);
        }
        token = next;
    }
}

/// The rows of all pages, or the first `most`. `page` gets an offset, and returns the rows from there on and the number of all.
pub async fn all_offsets<T>(
    most: Option<usize>,
    what: &str,
    mut page: impl AsyncFnMut(u32) -> Result<(Vec<T>, u64), Failure>,
) -> Result<Vec<T>, Failure> {
    let mut all = Vec::new();
    let most = most.unwrap_or(usize::MAX);
    loop {
        let (rows, total) = page(u32::try_from(all.len()).unwrap_or(u32::MAX)).await?;
        let is_empty = rows.is_empty();
        all.extend(rows);
        if is_empty || all.len() as u64 >= total || all.len() >= most {
            if (most as u64) < total {
                eprintln!("hearth: the first {most} of {total} {what} are shown");
            }
            all.truncate(most);
            return Ok(all);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fake_node::{self, FakeNode};

    #[tokio::test]
    async fn a_wrong_address_is_an_error_of_the_command_line_that_names_it() {
        for bad in ["nowhere", "a b:1", "", "host:"] {
            let failure = Session::open(&fake_node::login([bad.to_owned()])).await.expect_err("no address");
            assert_eq!(failure.exit_code(), 2, "{bad}: {failure}");
            assert!(failure.to_string().contains("HOST:PORT"));
        }
    }

    #[tokio::test]
    async fn a_node_that_accepts_connections_but_does_not_answer_is_skipped() {
        let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let stopped = silent.local_addr().expect("it is bound").to_string();
        let answering = FakeNode::default().serve().await;
        let limit = Duration::from_millis(300);
        let session = Session::open(&fake_node::login([stopped.clone(), answering])).await.expect("one answers");
        assert_eq!(session.status(false).await.expect("a status").cluster_name, "demo");
        let failure =
            Session::open_within(&fake_node::login([stopped.clone()]), limit).await.expect_err("none answers");
        assert!(failure.exit_code() == 3 && failure.to_string().contains("no answer within 300ms"), "{failure}");
    }

    #[tokio::test]
    async fn a_node_without_a_leader_is_used_only_if_no_other_answers() {
        let cut_off = FakeNode { has_no_leader: true, ..FakeNode::default() }.serve().await;
        let leader_of = async |addresses: &[String]| {
            let session = Session::open(&fake_node::login(addresses.iter().cloned())).await.expect("one answers");
            session.status(true).await.expect("a status").leader
        };
        assert_eq!(leader_of(&[cut_off.clone(), FakeNode::default().serve().await]).await, 1);
        assert_eq!(leader_of(&[cut_off]).await, 0);
    }

    #[tokio::test]
    async fn if_no_node_answers_all_are_named_and_the_exit_code_is_three() {
        let closed = || {
            let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
            listener.local_addr().expect("it is bound").to_string()
        };
        let addresses = [closed(), closed()];
        let failure = Session::open(&fake_node::login(addresses.clone())).await.expect_err("nobody listens");
        assert_eq!(failure.exit_code(), 3);
        assert!(addresses.iter().all(|at| failure.to_string().contains(at)), "{failure}");
    }

    #[tokio::test]
    async fn offsets_are_asked_for_until_the_total_or_the_limit() {
        for (most, rows, offsets) in [(None, 5, &[0, 2, 4][..]), (Some(3), 3, &[0, 2]), (Some(9), 5, &[0, 2, 4])] {
            let mut asked = Vec::new();
            let found = all_offsets(most, "rows", async |offset| {
                asked.push(offset);
                Ok(((offset..5).take(2).collect(), 5))
            });
            assert_eq!(found.await.expect("rows"), (0..rows).collect::<Vec<u32>>());
            assert_eq!(asked, offsets);
        }
    }

    #[tokio::test]
    async fn all_pages_are_asked_for_one_after_the_other() {
        let mut asked = Vec::new();
        let rows = all_pages(async |token: String| {
            asked.push(token.clone());
            Ok(if token.is_empty() { (vec![1, 2], "third".to_owned()) } else { (vec![3], String::new()) })
        });
        assert_eq!(rows.await.expect("two pages"), [1, 2, 3]);
        assert_eq!(asked, ["", "third"]);
    }
}
