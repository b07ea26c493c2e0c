//! What `hearth up` does once the node answers: completes a new cluster, logs the command line in, and prints the link.
//!
//! It is a client like any other, and logs in by the node's certificate.

use std::io::Write as _;
use std::time::Duration;

use anyhow::Context as _;
use base::config::Config;
use cli::login;
use client::failure::Failure;
use client::session::Session;
use control::backup::rotation;
use protocol::api::admin as api;
use protocol::api::admin::database_status::State;
use security::tls::credentials::write_secret;
use security::token::Token;
use tonic::Code;

use super::zone;
use crate::local::setup::ADMIN;

/// In the data directory: the password in the link, until the administrator chooses another.
const PASSWORD_FILE: &str = "admin-password";
/// Its name until the new cluster has its time zone and that password.
const PENDING_FILE: &str = "admin-password.new";
/// From look to look at a node that starts.
const LOOK: Duration = Duration::from_millis(100);
/// For the tables to be made or migrated. The link is printed after that in any case.
const DATABASE_LIMIT: Duration = Duration::from_secs(60);

/// For a cluster that is about to be created. Its first welcome sets the password.
pub(super) fn choose_password(config: &Config) -> anyhow::Result<()> {
    let file = config.node.data_dir.join(PENDING_FILE);
    write_secret(&file, &client::random_id()?).with_context(|| file.display().to_string())
}

/// Waits for the node as long as it takes. `state` is the first sentence of what it says.
pub(super) async fn run(config: &Config, state: &str) -> Result<(), Failure> {
    let (session, login, zone) = loop {
        let attempt = async {
            // A login fails while another `hearth up` sets the password.
            let turn = folder_of(&config.file)?;
            turn.try_lock().map_err(|error| Failure::Unreachable(error.to_string()))?;
            let session = login::node_session(config, &config.local_address()).await?;
            complete_cluster(config, &session).await?;
            let (login, zone) = (link_login(config, &session).await?, calendar(&session).await?.zone);
            Ok((session, login, zone))
        };
        match attempt.await {
            Err(Failure::Unreachable(_) | Failure::Unknown(_)) => tokio::time::sleep(LOOK).await,
            done => break done?,
        }
    };
    // A database that is still busy after this is reported by the console.
    let _ = tokio::time::timeout(DATABASE_LIMIT, await_database(&session)).await;
    let commands = match login::use_local(config, ADMIN).await {
        Ok(context) => format!("Commands such as `hearth status` now go to this cluster (context {context})."),
        Err(error) => format!("Commands such as `hearth status` are not logged in: {error}"),
    };
    let (address, fragment) = (config.local_address(), login.as_deref().unwrap_or_default());
    let opens = if login.is_some() { "This link logs you in to the console:" } else { "Log in to the console at:" };
    eprintln!("\n{state} The plant's time zone is {zone}. {opens}\n");
    // Nobody may be reading, and the node goes on.
    let _ = writeln!(std::io::stdout(), "https://{address}/{fragment}");
    eprintln!("\nThe browser warns of the certificate, because the cluster has signed it itself.\n{commands}");
    if config.mysql.builtin && rotation::are_on_own_disk(config) {
        eprintln!("The automatic backups are on the same disk as the data: set backup.dir, or copy them elsewhere.");
    }
    if login.is_none() {
        eprintln!("If you have no password, set one with `hearth user set {ADMIN} --password`.");
    }
    Ok(())
}

/// Gives a new cluster its time zone and its administrator's password.
async fn complete_cluster(config: &Config, session: &Session) -> Result<(), Failure> {
    let users =
        session.access().list_users(api::ListUsersRequest {}).await.map_err(Failure::of_read)?.into_inner().users;
    if users.is_empty() {
        return Err(Failure::Unreachable("the cluster is being created".to_owned()));
    }
    let pending = config.node.data_dir.join(PENDING_FILE);
    let Ok(password) = std::fs::read_to_string(&pending) else { return Ok(()) };
    set_zone(session).await?;
    if users.iter().any(|user| user.name == ADMIN && !user.has_password) {
        let request = api::SetUserRequest { name: ADMIN.to_owned(), password: Some(password), ..Default::default() };
        session.access().set_user(request).await.map_err(Failure::of_change)?;
    }
    let renamed = std::fs::rename(&pending, pending.with_file_name(PASSWORD_FILE));
    Ok(renamed.with_context(|| pending.display().to_string())?)
}

/// The part of the link that logs in, if the password in the file is still the administrator's.
async fn link_login(config: &Config, session: &Session) -> Result<Option<String>, Failure> {
    let file = config.node.data_dir.join(PASSWORD_FILE);
    let Ok(password) = std::fs::read_to_string(&file) else { return Ok(None) };
    if is_valid(session, &password).await? {
        return Ok(Some(format!("#{ADMIN}:{password}")));
    }
    // Trying it at every start would look like somebody who guesses.
    std::fs::remove_file(&file).with_context(|| file.display().to_string())?;
    Ok(None)
}

async fn is_valid(session: &Session, password: &str) -> Result<bool, Failure> {
    let request = api::LoginRequest { user: ADMIN.to_owned(), password: password.to_owned() };
    let token = match session.access().login(request).await {
        Ok(reply) => Token::parse(&reply.into_inner().token).map_err(anyhow::Error::from)?,
        Err(status) if status.code() == Code::Unauthenticated => return Ok(false),
        // Logins are slowed down after wrong ones, which says nothing about this password.
        Err(status) if status.code() == Code::ResourceExhausted => return Ok(true),
        Err(status) => return Err(Failure::of_change(status)),
    };
    let request = api::RemoveTokenRequest { id: format!("{:016x}", token.id), ..Default::default() };
    session.access().remove_token(request).await.map_err(Failure::of_change)?;
    Ok(true)
}

async fn calendar(session: &Session) -> Result<api::Calendar, Failure> {
    Ok(session.plant().get_calendar(api::GetCalendarRequest {}).await.map_err(Failure::of_read)?.into_inner())
}

/// Never for a plant that has meters or a zone: its days would change.
async fn set_zone(session: &Session) -> Result<(), Failure> {
    let present = calendar(session).await?;
    if present.zone != "UTC" || session.status(true).await?.meters > 0 {
        return Ok(());
    }
    let Some(zone) = zone::of_machine() else {
        eprintln!("warning: this machine names no time zone: set the plant's with `hearth calendar set --zone ZONE`");
        return Ok(());
    };
    if zone == present.zone {
        return Ok(());
    }
    let calendar = Some(api::Calendar { zone, ..present });
    let request = api::SetCalendarRequest { calendar, dry_run: false, key: String::new() };
    session.plant().set_calendar(request).await.map(drop).map_err(Failure::of_change)
}

async fn await_database(session: &Session) {
    loop {
        let state =
            session.status(false).await.ok().and_then(|status| status.database).map(|database| database.state());
        if !matches!(state, None | Some(State::Unspecified | State::Connecting)) {
            return;
        }
        tokio::time::sleep(LOOK).await;
    }
}

/// Several `hearth up` with one configuration file take turns by the lock of this folder.
pub(super) fn folder_of(file: &std::path::Path) -> anyhow::Result<std::fs::File> {
    let folder = std::path::absolute(file).with_context(|| file.display().to_string())?.with_file_name("");
    std::fs::File::open(&folder).with_context(|| folder.display().to_string())
}
