//! How a new node gets its place in the cluster.
//!
//! ```text
//!   newcomer                                             any node
//!     token: whom to trust, and a secret  ------------>  is the secret right?
//!     public key, signed with its own     ------------>  the log gives a number never given before, and counts the use
//!     certificate, authorities            <------------  signs the key for this number
//! ```

use api_messages::peer as messages;
use base::clock::{cluster_now, wall_now};
use base::config::{CommonSettings, Config};
use message_codes::coded;
use plant_state::access::{self, AccessChange};
use plant_state::level::FeatureLevel;
use plant_state::membership::NewNode;
use plant_state::{Entry, Reply, State};
use security::tls::TlsError;
use security::tls::authority::{self, Subject};
use security::tls::certificate::{self, NodeName};
use security::tls::certificate_request::CertificateRequest;
use security::token::{self, JoinToken, Token};
use tonic::Status;

use super::Cluster;
use super::join_marks::JoinMarks;
use super::leader_calls::status;

/// Longer values are refused before anything is done with them, bytes.
const TEXT_MAX: usize = 8_192;
/// The most labels of a node.
const LABELS_MAX: usize = 100;

pub(super) async fn admit(
    cluster: &Cluster,
    marks: &JoinMarks,
    request: messages::JoinRequest,
) -> Result<messages::JoinReply, Status> {
    let messages::JoinRequest {
        cluster_id,
        name,
        address,
        labels,
        key,
        token,
        certificate_request,
        wants_settings,
        feature_level,
    } = request;
    let texts = [&cluster_id, &name, &address, &key, &token, &certificate_request].into_iter();
    let longest = texts.chain(labels.keys()).chain(labels.values()).map(String::len).max().unwrap_or(0);
    if longest > TEXT_MAX || labels.len() > LABELS_MAX {
        return Err(Status::invalid_argument(format!(
            "the request to join has {} labels and a value of {longest} bytes: at most {LABELS_MAX} and {TEXT_MAX} are taken",
            labels.len()
        )));
    }
    let token = JoinToken::parse(&token).map_err(|error| Status::unauthenticated(error.to_string()))?.token;
    let applied = cluster.read().await.map_err(status)?;
    let state = &applied.state;
    if state.access.authorities.is_empty() {
        return Err(Status::unavailable("the cluster is just being created: ask again"));
    }
    let token = known_token(state, &token)?;
    refuse_builtin_database(&cluster.config)?;
    refuse_older(state, &name, feature_level)?;
    refuse_unsettled(state)?;
    let invalid = |error: TlsError| Status::invalid_argument(error.to_string());
    let request = CertificateRequest::parse(&certificate_request).map_err(invalid)?;
    // Who repeats a join gets the same number, but only with the same key pair.
    let key = if key.is_empty() { key } else { format!("{key} {}", certificate::hex(&request.fingerprint())) };
    let newcomer = NewNode { name: name.clone(), address: address.clone(), labels: labels.into_iter().collect() };
    let settings = if wants_settings { Some(settings(cluster)?) } else { None };
    marks.mark(state, &cluster.current_settings().await.cloud, token).await?;
    let entry = Entry::AdmitNode { at: cluster_now(), newcomer, key, token };
    let Reply::NodeAdded(node) = cluster.propose(entry).await.map_err(status)? else {
        return Err(Status::internal("the join has an unexpected result"));
    };
    // The level may have risen just before the node became a member.
    if let Err(refused) = refuse_older(&cluster.state().state, &name, feature_level) {
        cluster.propose(Entry::RemoveNode { node }).await.map_err(status)?;
        return Err(refused);
    }
    let ours = &state.membership;
    let signing = state.access.signing_authority().ok_or_else(|| Status::internal("there is no authority"))?;
    let host = address.rsplit_once(':').map_or(address.as_str(), |(host, _)| host).trim_matches(['[', ']']).to_owned();
    let subject = Subject {
        name: &NodeName { cluster: ours.cluster_id.clone(), node },
        hosts: &[host],
        now: wall_now(),
        life: cluster.access_settings().certificate_life,
    };
    let certificate = authority::answer(signing, &subject, &request).map_err(invalid)?;
    tracing::info!(%node, address, "a new node was admitted");
    Ok(messages::JoinReply {
        cluster_id: ours.cluster_id.clone(),
        cluster_name: ours.cluster_name.clone(),
        node: node.0,
        peers: ours.members.iter().map(|(id, member)| peer(id.0, &member.address)).collect(),
        certificate: certificate + &signing.certificate,
        authorities: state.access.trusted(),
        settings,
    })
}

/// For every way by which a cluster gets another node.
pub fn refuse_builtin_database(config: &Config) -> Result<(), Status> {
    if config.mysql.uses_builtin() { Err(coded!(error::DatabaseBuiltIn).failed_precondition()) } else { Ok(()) }
}

/// A new node works by the cluster's settings and profiles, so these have to be known.
fn refuse_unsettled(state: &State) -> Result<(), Status> {
    if state.level >= FeatureLevel::V9 && (!state.profiles.is_taken_over || state.settings.revision == 0) {
        return Err(Status::unavailable("the cluster is just taking over its settings and profiles: ask again"));
    }
    match state.profiles.conflicts().next() {
        Some((profile, _)) => Err(coded!(error::JoinDuringProfileConflict { profile }).failed_precondition()),
        None => Ok(()),
    }
}

fn refuse_older(state: &State, name: &str, reported: u32) -> Result<(), Status> {
    let (theirs, ours) = (FeatureLevel::reported(reported), state.level);
    if theirs >= ours {
        return Ok(());
    }
    Err(Status::failed_precondition(format!(
        "node {name} reads feature level {theirs}, and the cluster is at level {ours}: upgrade hearth on it, then join again"
    )))
}

/// A new node may lead one day, and needs the database then: whoever may join may have the passwords.
fn settings(cluster: &Cluster) -> Result<messages::CommonSettings, Status> {
    let has_own = cluster.state().state.settings_in_force().is_some();
    let own = CommonSettings::read(cluster.settings_file(), has_own).map_err(|error| {
        Status::failed_precondition(format!("node {} cannot give its settings: {error}", cluster.node()))
    })?;
    let CommonSettings { text, files } = own.for_other_machine();
    Ok(messages::CommonSettings { text, files: files.into_iter().collect() })
}

fn peer(node: u64, address: &str) -> messages::Peer {
    messages::Peer { node, address: address.to_owned() }
}

/// The number of the token, if the cluster knows it and the secret is right.
fn known_token(state: &State, token: &Token) -> Result<u64, Status> {
    let refused = "the token is not known to this cluster: make a new one with `hearth token create --for node`";
    let known = state.access.join_tokens.get(&token.id).filter(|known| token.has_hash(&known.hash));
    known.map(|_| token.id).ok_or_else(|| Status::unauthenticated(refused))
}

/// A new token for nodes, as they get it, and the change that makes the cluster know it.
pub fn new_join_token(
    state: &State,
    known: impl FnOnce([u8; 32]) -> access::JoinToken,
) -> Result<(JoinToken, AccessChange), String> {
    let signing = state.access.signing_authority().and_then(authority::facts);
    let (_, authority) = signing.ok_or("the cluster is just being created")?;
    let cluster = token::cluster_id_bytes(&state.membership.cluster_id).ok_or("the cluster's id is not hexadecimal")?;
    let token = Token::random().map_err(|error| format!("the system gives no random numbers: {error}"))?;
    let change = AccessChange::AddJoinToken { id: token.id, token: known(token.hash()) };
    Ok((JoinToken { token, cluster, authority }, change))
}
