//! What whoever reaches the port of a node can do without being let in: as good as nothing, and others do not notice.

use std::time::{Duration, Instant};

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::audit_client::AuditClient;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::{
    CreateJoinTokenRequest, CreateTokenRequest, ListActsRequest, LoginRequest, SetUserRequest, StatusRequest,
    WatchStatusRequest,
};
use api_messages::peer::cluster_client::ClusterClient as PeerClient;
use api_messages::peer::raft_client::RaftClient;
use api_messages::peer::{Ballot, HeartbeatRequest, JoinRequest, VoteRequest};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use prost::Message as _;
use rcgen::{CertificateParams, DnType, KeyPair};
use rustls::pki_types::CertificateSigningRequestDer;
use rustls::pki_types::pem::PemObject as _;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpSocket;
use tonic::{Code, Status};

use crate::harness::http2::Connection;
use crate::harness::{Node, access, cluster, complaint, eventually};

/// Where strangers call from.
const STRANGER: [u8; 4] = [127, 0, 0, 9];
/// The most CPU time that a node spends before it answers anybody else.
const CPU_OF_ANSWER: Duration = Duration::from_secs(3);
/// How long a stranger guesses passwords.
const GUESSING: Duration = Duration::from_secs(3);
/// What a node may need more while strangers do their worst, bytes.
const MEMORY: u64 = 100 << 20;
/// The same while they guess passwords: a thread that has checked one keeps its 19 MiB for the next.
const MEMORY_OF_LOGINS: u64 = 250 << 20;
const PASSWORD: &str = "a password of a test";

/// The token of a new user who may see everything and change nothing.
async fn viewer(node: &Node) -> String {
    let mut access = AccessClient::new(node.channel());
    let password = Some(PASSWORD.to_owned());
    let li = SetUserRequest { name: "li".to_owned(), role: "viewer".to_owned(), area: None, password };
    access.set_user(li).await.expect("a user");
    let request = CreateTokenRequest { user: "li".to_owned(), name: "test".to_owned(), valid_ms: 0 };
    access.create_token(request).await.expect("a token").into_inner().token
}

/// The number with this name and labels in what the node counts.
async fn counted(node: &Node, name: &str) -> Option<u64> {
    let headers = format!("Authorization: Bearer {}\r\n", access::token(&node.data_dir));
    let text = node.request("GET", "/metrics", &headers, "").await;
    text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok())
}

/// Waits until at least three refusals of `what` can be read in the record of who did what.
async fn recorded(node: &Node, what: &str) {
    let listed = || async {
        let refused = ListActsRequest { refused_only: true, contains: what.to_owned(), ..ListActsRequest::default() };
        let acts = AuditClient::new(node.channel()).list(refused).await.ok()?.into_inner().acts;
        (acts.iter().map(|act| act.times).sum::<u32>() >= 3).then_some(())
    };
    eventually("the refusals are on record", listed).await;
}

/// The node has no backlog of work ahead of the answer.
async fn answers_cheaply(node: &Node) {
    let before = node.cpu_time();
    let status = ClusterClient::new(node.channel()).status(StatusRequest::default()).await;
    let spent = node.cpu_time() - before;
    assert!(status.is_ok() && spent < CPU_OF_ANSWER, "{status:?} after {spent:?} of CPU time");
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_that_are_given_up_at_once_by_the_thousand_cost_a_node_little() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    viewer(&nodes[0]).await;
    let (before, address) = (nodes[0].resident_bytes(), nodes[0].address());
    let connect = async || Connection::open(STRANGER, &nodes[0].data_dir, &address, 1 << 16).await.expect("encrypted");
    // All at once: the node ends the connection.
    let mut flood = connect().await;
    let frames: Vec<u8> = (0..10_000).flat_map(|_| [flood.call("/healthz", "", &[]), flood.reset()].concat()).collect();
    // The rest of it may not be taken any more.
    let _ = flood.send(&frames).await;
    tokio::time::timeout(crate::harness::PATIENCE, flood.closed()).await.expect("the node goes on serving it");
    // One after the other, each when the node has begun to look at the password.
    let login = LoginRequest { user: "li".to_owned(), password: "wrong".to_owned() }.encode_to_vec();
    let mut guesser = connect().await;
    let until = Instant::now() + GUESSING;
    while Instant::now() < until {
        let call = guesser.call("/hearth.admin.v1.Access/Login", "", &login);
        let sent = guesser.send(&call).await;
        tokio::time::sleep(Duration::from_millis(3)).await;
        // A busy node has not even begun, sees another flood, and ends the connection.
        if sent.is_err() || guesser.send(&guesser.reset()).await.is_err() {
            guesser = connect().await;
        }
    }
    answers_cheaply(&nodes[0]).await;
    let right = LoginRequest { user: "li".to_owned(), password: PASSWORD.to_owned() };
    let cpu_before = nodes[0].cpu_time();
    AccessClient::new(nodes[0].console_with("")).login(right).await.expect("li can log in");
    let spent = nodes[0].cpu_time() - cpu_before;
    assert!(spent < CPU_OF_ANSWER, "a login came after {spent:?} of CPU time");
    let grown = nodes[0].resident_bytes().saturating_sub(before);
    assert!(grown < MEMORY_OF_LOGINS, "{} MiB more", grown >> 20);
    assert!(counted(&nodes[0], "hearth_connections_refused_total{reason=\"http\"}").await > Some(0));
    assert!(counted(&nodes[0], "hearth_logins_refused_total").await > Some(4), "guesses are not counted");
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_that_nobody_reads_take_a_bounded_memory_and_no_place_for_long() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "[admin]\nexport_patience = \"2s\"\n").await;
    let (token, address) = (viewer(&nodes[0]).await, nodes[0].address());
    let before = nodes[0].resident_bytes();
    let connect =
        async |window| Connection::open(STRANGER, &nodes[0].data_dir, &address, window).await.expect("encrypted");
    // More than there are places for.
    let mut open = [connect(0).await, connect(0).await];
    for connection in &mut open {
        let watch = "/hearth.admin.v1.Cluster/WatchStatus";
        let calls: Vec<u8> = (0..150).flat_map(|_| connection.call(watch, &token, &[])).collect();
        connection.send(&calls).await.expect("sent");
    }
    // Its client takes a part of each answer.
    let mut slow = connect(100).await;
    let calls: Vec<u8> = (0..150).flat_map(|_| slow.call("/hearth.admin.v1.Cluster/Status", &token, &[])).collect();
    slow.send(&calls).await.expect("sent");
    let mut open = Vec::from(open);
    // Somebody unknown, as often as one address may: health is all that he can watch.
    for _ in 0..100 {
        let mut connection = connect(0).await;
        let calls: Vec<u8> = (0..150).flat_map(|_| connection.call("/grpc.health.v1.Health/Watch", "", &[])).collect();
        connection.send(&calls).await.expect("sent");
        open.push(connection);
    }
    answers_cheaply(&nodes[0]).await;
    let grown = nodes[0].resident_bytes().saturating_sub(before);
    assert!(grown < MEMORY, "{} MiB more", grown >> 20);
    for connection in open {
        tokio::time::timeout(Duration::from_secs(10), connection.closed()).await.expect("it keeps its place");
    }
    let unread = counted(&nodes[0], "hearth_connections_refused_total{reason=\"unread\"}").await;
    assert_eq!(unread, Some(102));
    drop(slow);
    let watching = ClusterClient::new(nodes[0].channel()).watch_status(WatchStatusRequest::default()).await;
    watching.expect("there is a place for others");
}

/// A request to join with the key pair of a newcomer who claims to be node 1.
fn request(node: &Node, token: &str, key: &str) -> (JoinRequest, KeyPair) {
    let pair = KeyPair::generate().expect("a key");
    let cluster_id = access::cluster_id(&node.data_dir);
    let mut claims = CertificateParams::new([format!("node-1.{cluster_id}.hearth.internal")]).expect("a name");
    claims.distinguished_name.push(DnType::CommonName, "hearth node 1");
    let request = claims.serialize_request(&pair).and_then(|request| request.pem()).expect("a request");
    let request = JoinRequest {
        cluster_id,
        name: format!("new-{key}"),
        address: format!("127.0.0.1:{}", 1 + key.len()),
        key: key.to_owned(),
        token: token.to_owned(),
        certificate_request: request,
        feature_level: plant_state::level::FeatureLevel::NEWEST.0,
        ..JoinRequest::default()
    };
    (request, pair)
}

/// The token with another byte at `place`: 8 to 31 are its secret, the last 32 the fingerprint of the authority.
fn changed(token: &str, place: usize) -> String {
    let (kind, text) = token.split_once('_').expect("a token");
    let mut bytes = URL_SAFE_NO_PAD.decode(text).expect("base64");
    bytes[place] ^= 1;
    format!("{kind}_{}", URL_SAFE_NO_PAD.encode(bytes))
}

/// The same request for a certificate with another signature.
fn badly_signed(request: &str) -> String {
    let der = CertificateSigningRequestDer::from_pem_slice(request.as_bytes()).expect("a request");
    let mut bytes = der.to_vec();
    *bytes.last_mut().expect("a signature") ^= 1;
    let text = STANDARD.encode(bytes);
    format!("-----BEGIN CERTIFICATE REQUEST-----\n{text}\n-----END CERTIFICATE REQUEST-----\n")
}

async fn join_token(node: &Node) -> String {
    let request = CreateJoinTokenRequest { uses: 1, valid_ms: 0 };
    AccessClient::new(node.channel()).create_join_token(request).await.expect("a token").into_inner().token
}

#[tokio::test]
async fn a_token_lets_one_newcomer_in_under_its_own_number_and_nobody_who_repeats_what_it_said() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let token = join_token(&nodes[0]).await;
    let mut peer = PeerClient::new(nodes[0].console_with(""));
    let mut join =
        async |request: &JoinRequest| -> Result<_, Status> { Ok(peer.join(request.clone()).await?.into_inner()) };

    let (wrong_secret, _) = request(&nodes[0], &changed(&token, 20), "a");
    assert_eq!(join(&wrong_secret).await.expect_err("let in").code(), Code::Unauthenticated);
    // Whoever does not have the private key cannot sign the request for its certificate.
    let (sound, pair) = request(&nodes[0], &token, "bb");
    eventually("the level has risen", || async {
        nodes[0].status(false).await.filter(|status| status.feature_level > 2)
    })
    .await;
    let older =
        join(&JoinRequest { feature_level: 0, ..sound.clone() }).await.expect_err("an earlier release was let in");
    assert!(older.message().contains("reads feature level 2"), "{older}");
    let broken = JoinRequest { certificate_request: badly_signed(&sound.certificate_request), ..sound.clone() };
    assert_eq!(join(&broken).await.expect_err("let in").code(), Code::InvalidArgument);
    assert_eq!(nodes[0].ready().await.nodes.len(), 1, "a newcomer without a certificate is a member");

    let admitted = join(&sound).await.expect("the token is still good");
    let repeated = join(&sound).await.expect("its answer may have been lost");
    assert_eq!((admitted.node, repeated.node), (2, 2));
    // Whoever saw all of it, and has a key of his own.
    let (other_key, _) = request(&nodes[0], &token, "bb");
    let refused = join(&other_key).await.expect_err("somebody else has a certificate of node 2");
    assert!(refused.message().contains("as often as it may be"), "{refused}");
    let (again, _) = request(&nodes[0], &token, "ccc");
    join(&again).await.expect_err("the token is used up");
    assert_eq!(nodes[0].ready().await.nodes.len(), 2);

    // It is node 2, whatever its request said.
    let certificates = dir.path().join("new/certificates");
    std::fs::create_dir_all(&certificates).expect("a folder");
    std::fs::write(certificates.join("node.pem"), admitted.certificate + &pair.serialize_pem()).expect("written");
    std::fs::write(certificates.join("authorities.pem"), admitted.authorities).expect("written");
    std::fs::copy(nodes[0].data_dir.join("identity.toml"), dir.path().join("new/identity.toml")).expect("copied");
    let mut newcomer = PeerClient::new(access::as_node(&dir.path().join("new"), &nodes[0].address()));
    let heartbeat = HeartbeatRequest { node: 1, ..HeartbeatRequest::default() };
    let refused = newcomer.heartbeat(heartbeat).await.expect_err("it is node 1");
    assert!(refused.message().contains("node 2 cannot speak for node 1"), "{refused}");

    recorded(&nodes[0], "join").await;
}

#[tokio::test]
async fn a_newcomer_does_not_join_a_cluster_that_only_pretends_to_be_the_one_of_its_token() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let new = Node::new(dir.path(), "new", "");
    let token = changed(&join_token(&nodes[0]).await, 79);
    let refused = new.join_with(&nodes[0], &token);
    assert!(!refused.status.success() && complaint(&refused).contains("not trusted"), "{}", complaint(&refused));
    assert!(!new.data_dir.join("identity.toml").exists());
}

#[tokio::test]
async fn nobody_without_the_certificate_of_a_node_can_take_part_in_elections() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 3, "").await;
    let term = nodes[0].ready().await.term;
    let ballot = Some(Ballot { term: 1_000_000, node: 2, committed: false });
    for token in ["", &viewer(&nodes[0]).await, &access::token(&nodes[0].data_dir)] {
        for node in &nodes {
            let vote = VoteRequest { ballot, ..VoteRequest::default() };
            let refused = RaftClient::new(node.console_with(token)).vote(vote).await.expect_err("it voted");
            assert!(matches!(refused.code(), Code::Unauthenticated | Code::PermissionDenied), "{refused}");
        }
    }
    assert_eq!(nodes[0].ready().await.term, term);
    recorded(&nodes[0], "Raft/Vote").await;
}

#[tokio::test]
async fn strangers_take_no_place_from_those_who_can_log_in() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let address: std::net::SocketAddr = nodes[0].address().parse().expect("an address");
    let connect = async |host: u8| {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.bind(([127, 0, 0, host], 0).into()).expect("an address");
        socket.connect(address).await.expect("a connection")
    };
    let mut idle = Vec::new();
    for _ in 0..300 {
        idle.push(connect(9).await);
    }
    // The later ones are closed at once.
    let closed = idle.last_mut().expect("many").read_u8().await;
    assert!(closed.is_err(), "{closed:?}");
    let mut noise = connect(8).await;
    noise.write_all(&[0x16; 100_000]).await.ok();
    assert!(noise.read_to_end(&mut Vec::new()).await.is_err() || noise.read_u8().await.is_err());
    assert!(nodes[0].status(false).await.is_some(), "strangers keep an administrator out");
    let large = LoginRequest { user: "x".repeat(1 << 20), password: String::new() };
    let refused = AccessClient::new(nodes[0].console_with("")).login(large).await.expect_err("it was read");
    assert!(matches!(refused.code(), Code::OutOfRange | Code::ResourceExhausted), "{refused}");
}
