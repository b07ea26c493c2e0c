//! What `hearth up` does once the node answers: completes a new cluster, logs the command line in, and prints the link.
//!
//! It is a client like any other, and logs in by the node's certificate.

use std::io::Write as _;
use std::time::Duration;

use anyhow::Context as _;
use api_messages::admin as api;
use api_messages::admin::database_status::State;
use base::config::Config;
use cli::login;
use client::failure::Failure;
use client::session::Session;
use control::backup::automatic;
use security::tls::credentials::write_secret;

use super::zone;
use crate::local::printed_password;
use crate::local::setup::ADMIN;

/// In the data directory, until a new cluster has its time zone.
const PENDING_FILE: &str = "first-start";
/// The problem that asks for a copy of the recovery key.
const KEY_UNCONFIRMED: &str = "recovery-key-unconfirmed";
/// From look to look at a node that starts.
const LOOK: Duration = Duration::from_millis(100);
/// For the tables to be made or migrated. The link is printed after that in any case.
const DATABASE_LIMIT: Duration = Duration::from_secs(60);

/// When a welcome prints a login link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Link {
    /// A person has asked a running node for one.
    Always,
    /// For a start, which may be unattended and have its output in a log.
    UnlessPassword,
}

/// For a cluster that is about to be created. Its first welcome completes it.
pub(super) fn mark_new_cluster(config: &Config) -> anyhow::Result<()> {
    let file = config.node.data_dir.join(PENDING_FILE);
    write_secret(&file, "").with_context(|| file.display().to_string())
}

/// Waits for the node as long as it takes. `state` is the first sentence of what it says.
pub(super) async fn run(config: &Config, state: &str, link: Link) -> Result<(), Failure> {
    let (session, zone) = until_answered(|| async {
        let turn = folder_of(&config.file)?;
        turn.try_lock().map_err(|error| Failure::Unreachable(error.to_string()))?;
        let session = login::node_session(config, &config.local_address()).await?;
        complete_cluster(config, &session).await?;
        printed_password::revoke(config, &session).await?;
        let zone = calendar(&session).await?.zone;
        Ok((session, zone))
    })
    .await?;
    // A database that is still busy after this is reported by the console.
    let _ = tokio::time::timeout(DATABASE_LIMIT, await_database(&session)).await;
    let commands = match login::use_local(config, ADMIN).await {
        Ok(context) => format!("Commands such as `hearth status` now go to this cluster (context {context})."),
        Err(error) => format!("Commands such as `hearth status` are not logged in: {error}"),
    };
    let code = until_answered(|| link_code(&session, link)).await?;
    let address = config.local_address();
    let fragment = code.as_ref().map(|code| format!("#{code}")).unwrap_or_default();
    let opens = match code {
        Some(_) => format!(
            "This link opens the console, where you choose the password of {ADMIN}. It works once, for ten minutes:"
        ),
        None => "Log in to the console at:".to_owned(),
    };
    eprintln!("\n{state} The plant's time zone is {zone}. {opens}\n");
    // Nobody may be reading, and the node goes on.
    let _ = writeln!(std::io::stdout(), "https://{address}/{fragment}");
    eprintln!("\nFor a new link, or if you forget the password, run `hearth up` again while hearth runs.");
    eprintln!("The browser warns of the certificate until you import that of `hearth authority browser-certificate`.");
    eprintln!("{commands}");
    if config.mysql.builtin && automatic::are_on_own_disk(config) {
        eprintln!("The automatic backups are on the same disk as the data: set backup.dir, or copy them elsewhere.");
    }
    if session.status(false).await.is_ok_and(|status| status.problems.iter().any(|it| it.code == KEY_UNCONFIRMED)) {
        eprintln!("Backups are encrypted. Keep their recovery key elsewhere: `hearth backup key save FILE`.");
    }
    Ok(())
}

/// Repeats `attempt` while the node starts or has no leader.
async fn until_answered<T, F: Future<Output = Result<T, Failure>>>(attempt: impl Fn() -> F) -> Result<T, Failure> {
    loop {
        match attempt().await {
            Err(Failure::Unreachable(_) | Failure::Unknown(_)) => tokio::time::sleep(LOOK).await,
            done => return done,
        }
    }
}

async fn users(session: &Session) -> Result<Vec<api::User>, Failure> {
    Ok(session.access().list_users(api::ListUsersRequest {}).await.map_err(Failure::of_read)?.into_inner().users)
}

/// Gives a new cluster its time zone.
async fn complete_cluster(config: &Config, session: &Session) -> Result<(), Failure> {
    if users(session).await?.is_empty() {
        return Err(Failure::Unreachable("the cluster is being created".to_owned()));
    }
    let pending = config.node.data_dir.join(PENDING_FILE);
    if !pending.exists() {
        return Ok(());
    }
    set_zone(session).await?;
    Ok(std::fs::remove_file(&pending).with_context(|| pending.display().to_string())?)
}

/// The code of a new login link of the administrator, if one is to be printed.
async fn link_code(session: &Session, link: Link) -> Result<Option<String>, Failure> {
    let is_wanted = |user: &api::User| user.name == ADMIN && (link == Link::Always || !user.has_password);
    if !users(session).await?.iter().any(is_wanted) {
        return Ok(None);
    }
    let reply = session.access().create_login_link(api::CreateLoginLinkRequest { user: ADMIN.to_owned() }).await;
    Ok(Some(reply.map_err(Failure::of_change)?.into_inner().code))
}

async fn calendar(session: &Session) -> Result<api::Calendar, Failure> {
    Ok(session.plant().get_calendar(api::GetCalendarRequest {}).await.map_err(Failure::of_read)?.into_inner())
}

/// Never for a plant that has meters or a zone: its days would change.
async fn set_zone(session: &Session) -> Result<(), Failure> {
    let present = calendar(session).await?;
    if !present.is_zone_default || session.status(true).await?.meters > 0 {
        return Ok(());
    }
    let Some(zone) = zone::of_machine().filter(|zone| *zone != present.zone) else {
        eprintln!("This machine has no time zone but UTC: choose the plant's with `hearth calendar set --zone ZONE`.");
        return Ok(());
    };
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
