//! How a cluster begins: `hearth init` writes the authority and the token of the first administrator into a file, and the first
//! start of the node writes them into the log. Then the file is removed.

use std::path::{Path, PathBuf};
use std::time::Duration;

use base::clock::{cluster_now, wall_now};
use base::identity::Identity;
use plant_state::access::{AccessChange, Authority, Secret, Token};
use plant_state::membership::NewNode;
use plant_state::{Entry, UnixMillis};
use security::tls::credentials::write_secret;
use security::tls::{TlsError, certificate};
use security::token;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use super::{Cluster, ProposeError};

const FILE: &str = "founding.toml";
/// After an entry that was not committed.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Founding {
    authority_certificate: String,
    authority_key: String,
    admin: String,
    /// Its number, hexadecimal.
    token: String,
    token_hash: String,
}

impl Founding {
    pub fn new(authority: Authority, admin: &str, token: &token::Token) -> Self {
        Self {
            authority_certificate: authority.certificate,
            authority_key: authority.key.0,
            admin: admin.to_owned(),
            token: format!("{:016x}", token.id),
            token_hash: certificate::hex(&token.hash()),
        }
    }

    pub fn authority(&self) -> Authority {
        Authority { certificate: self.authority_certificate.clone(), key: Secret(self.authority_key.clone()) }
    }

    pub fn write(&self, data_dir: &Path) -> Result<(), TlsError> {
        let path = data_dir.join(FILE);
        let text = toml::to_string(self).expect("texts and a number are valid TOML");
        write_secret(&path, &text).map_err(|source| TlsError::File { path, source })
    }

    fn read(path: &PathBuf) -> Option<Self> {
        toml::from_str(&std::fs::read_to_string(path).ok()?).ok()
    }

    fn change(self, at: UnixMillis) -> Option<AccessChange> {
        let hash = data_encoding::HEXLOWER_PERMISSIVE.decode(self.token_hash.as_bytes()).ok()?;
        let token = Token {
            hash: hash.try_into().ok()?,
            user: self.admin.clone(),
            name: "hearth init".to_owned(),
            is_login: false,
            created_at: at,
            expires_at: None,
        };
        let id = u64::from_str_radix(&self.token, 16).ok()?;
        Some(AccessChange::Create { authority: self.authority(), id, token })
    }
}

/// Writes the first entries of a new cluster's log: its name and its first node, its feature level, and who may use it. Where
/// several nodes have the file, the first that leads writes them.
pub async fn found(cluster: Cluster, identity: Identity, first: NewNode, data_dir: PathBuf, stop: CancellationToken) {
    let path = data_dir.join(FILE);
    if !identity.founder && !path.exists() {
        return;
    }
    let level = cluster.config.feature_level();
    loop {
        let state = cluster.state().state;
        let entry = if state.membership.cluster_id.is_empty() {
            let (cluster_id, cluster_name) = (identity.cluster_id.clone(), identity.cluster_name.clone());
            Entry::CreateCluster { at: cluster_now(), cluster_id, cluster_name, first: first.clone() }
        } else if state.access.authorities.is_empty()
            && state.level < level
            && state.membership.members.keys().eq([&cluster.node()])
        {
            // Before anybody can log in: the first import must not be refused for a level that is about to rise.
            Entry::RaiseLevel { level, nodes: vec![cluster.node()] }
        } else if state.access.authorities.is_empty() {
            let Some(change) = Founding::read(&path).and_then(|founding| founding.change(wall_now())) else {
                return tracing::error!(
                    "{} cannot be read, and nobody may use this cluster: remove the data directory, and run `hearth init` again",
                    path.display()
                );
            };
            Entry::ChangeAccess { at: cluster_now(), change }
        } else {
            break;
        };
        match cluster.consensus().propose(entry).await {
            Ok(_) | Err(ProposeError::Refused(_)) => continue,
            Err(error) => tracing::debug!(%error, "the cluster's first entries are not written yet"),
        }
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(RETRY_PAUSE) => {}
        }
    }
    match std::fs::remove_file(&path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            tracing::warn!(%error, "{} has the authority's key, and is not needed any more: remove it", path.display());
        }
        _ => {}
    }
}
