//! Revokes the password that `hearth up` of releases up to 0.5.0 printed at every start, and that logs may still have.

use std::io::ErrorKind;
use std::time::Duration;

use anyhow::Context as _;
use api_messages::admin as api;
use base::config::Config;
use cli::login;
use client::failure::Failure;
use client::session::Session;
use tonic::metadata::MetadataValue;
use tonic::{Code, Request};

use super::setup::ADMIN;

/// In the data directory.
const FILE: &str = "admin-password";
/// From attempt to attempt while the node starts.
const RETRY_EVERY: Duration = Duration::from_millis(200);
/// For the audit log.
const REASON: &str = "an earlier release has printed this password";

/// Runs beside a node that starts, and waits for it as long as it takes.
pub(super) async fn revoke_once_running(config: Config) {
    while config.node.data_dir.join(FILE).exists() {
        let attempt = async { revoke(&config, &login::node_session(&config, &config.local_address()).await?).await };
        match attempt.await {
            Ok(()) => return,
            Err(Failure::Unreachable(_) | Failure::Unknown(_)) => tokio::time::sleep(RETRY_EVERY).await,
            Err(error) => {
                return tracing::error!(
                    "{REASON}, and it is not revoked ({error}): run `hearth user set {ADMIN} --password`"
                );
            }
        }
    }
}

/// Takes the printed password and its logins from the administrator, if it is still in force, and deletes its file.
pub(super) async fn revoke(config: &Config, session: &Session) -> Result<(), Failure> {
    let file = config.node.data_dir.join(FILE);
    let password = match std::fs::read_to_string(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        read => read.with_context(|| file.display().to_string())?,
    };
    // Until the node has applied its log, it would compare with an earlier password.
    session.access().list_users(api::ListUsersRequest {}).await.map_err(Failure::of_read)?;
    if is_in_force(session, password).await? {
        let user = api::SetUserRequest { name: ADMIN.to_owned(), password: Some(String::new()), ..Default::default() };
        let mut request = Request::new(user);
        request.metadata_mut().insert_bin("hearth-reason-bin", MetadataValue::from_bytes(REASON.as_bytes()));
        session.access().set_user(request).await.map_err(Failure::of_change)?;
        eprintln!(
            "warning: the password of {ADMIN} is revoked, because an earlier release has printed it at every start. Choose a new one by \
             the link of `hearth up`, or with `hearth user set {ADMIN} --password`"
        );
    }
    match std::fs::remove_file(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => Ok(removed.with_context(|| file.display().to_string())?),
    }
}

async fn is_in_force(session: &Session, password: String) -> Result<bool, Failure> {
    match session.access().login(api::LoginRequest { user: ADMIN.to_owned(), password }).await {
        Ok(_) => Ok(true),
        Err(status) if status.code() == Code::Unauthenticated => Ok(false),
        // Logins are slowed down after wrong ones, which says nothing about this password.
        Err(status) if status.code() == Code::ResourceExhausted => {
            Err(Failure::Unreachable(status.message().to_owned()))
        }
        Err(status) => Err(Failure::of_change(status)),
    }
}
