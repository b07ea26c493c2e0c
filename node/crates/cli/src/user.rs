//! `hearth user`: who may use the cluster.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::utc_time;
use client::output::{List, Out};
use client::session::Session;
use client::{json, output};

use super::login::read_password;

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum Role {
    /// Reads /metrics and nothing else, as Prometheus does
    Metrics,
    /// Reads readings, exports and the feed, without tenants, addresses or bills
    Readings,
    /// Reads everything and changes nothing
    Viewer,
    /// Also does all of billing, and sends nothing to meters
    Clerk,
    /// As a viewer, and sends commands and traces lines
    Operator,
    /// Also changes lines, meters and schedules
    Engineer,
    /// Also manages the cluster and its users
    Admin,
}

impl Role {
    const fn name(self) -> &'static str {
        match self {
            Self::Metrics => "metrics",
            Self::Readings => "readings",
            Self::Viewer => "viewer",
            Self::Clerk => "clerk",
            Self::Operator => "operator",
            Self::Engineer => "engineer",
            Self::Admin => "admin",
        }
    }
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the users, their roles and areas
    List,
    /// Show your user, role and area
    Me,
    /// Create or update a user; omitted options keep their values
    Set {
        name: String,
        #[arg(long)]
        role: Option<Role>,
        /// Only these lines and meters, for example station=S1,building=12*; "" is all
        #[arg(long, value_name = "SELECTOR")]
        area: Option<String>,
        /// Prompt for a password; programs use a token instead
        #[arg(long)]
        password: bool,
        /// Read this password from a file; `-` is standard input
        #[arg(long, value_name = "FILE", conflicts_with = "password")]
        password_file: Option<PathBuf>,
    },
    /// Remove a user with all tokens
    Remove {
        name: String,
        /// Remove without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Change your own password; this logs you out everywhere
    Password,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut access = session.access();
    match command {
        Command::List => {
            let reply = access.list_users(api::ListUsersRequest {}).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("users", &reply.users), || users_text(&reply.users))
        }
        Command::Me => {
            let user = access.who_am_i(api::WhoAmIRequest {}).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| json::message(&user), || users_text(std::slice::from_ref(&user)))
        }
        Command::Set { name, role, area, password, password_file } => {
            let password = match (password, password_file) {
                (false, None) => None,
                (_, file) => Some(new_password(file.as_deref(), &name)?),
            };
            let role = role.map_or("", Role::name).to_owned();
            let request = api::SetUserRequest { name, role, area, password };
            let user = access.set_user(request).await.map_err(Failure::of_change)?.into_inner();
            if !user.area.is_empty() {
                warn_if_empty(&user.area, session).await;
            }
            out.show(|| json::message(&user), || users_text(std::slice::from_ref(&user)))
        }
        Command::Remove { name, yes } => {
            confirm(&format!("user {name}"), "be removed with all tokens", yes)?;
            access.remove_user(api::RemoveUserRequest { name: name.clone() }).await.map_err(Failure::of_change)?;
            eprintln!("user {name} is removed");
            Ok(())
        }
        Command::Password => {
            let me = access.who_am_i(api::WhoAmIRequest {}).await.map_err(Failure::of_read)?.into_inner();
            let name = me.name;
            if me.is_openid {
                let text = format!("{name} has no password in hearth: change that of your account of the company");
                return Err(Failure::Refused(text));
            }
            if !me.has_password {
                let text =
                    format!("{name} has no password: an admin gives one with `hearth user set {name} --password`");
                return Err(Failure::Refused(text));
            }
            if !std::io::stdin().is_terminal() {
                let text =
                    format!("without a terminal an admin changes it: `hearth user set {name} --password-file FILE`");
                return Err(Failure::Usage(text));
            }
            let present = read_password(None, "Present password: ")?;
            let new = new_password(None, "you")?;
            let request = api::ChangePasswordRequest { present, new };
            access.change_password(request).await.map_err(Failure::of_change)?;
            eprintln!("your password is changed: log in again with `hearth login`");
            Ok(())
        }
    }
}

/// An area may be set before its lines are imported, but more often it is written wrong.
async fn warn_if_empty(area: &str, session: &Session) {
    let request = api::ListMetersRequest { selector: area.to_owned(), limit: 1, ..Default::default() };
    match session.meters().list(request).await {
        Ok(reply) if reply.get_ref().meters.is_empty() => eprintln!("warning: no meter is in the area {area} yet"),
        Err(status) => eprintln!("warning: area {area}: {}", status.message()),
        Ok(_) => {}
    }
}

fn new_password(file: Option<&Path>, name: &str) -> Result<String, Failure> {
    let password = read_password(file, &format!("New password of {name}: "))?;
    if file.is_none() && read_password(None, "The same again: ")? != password {
        return Err(Failure::Refused("the two passwords differ: nothing was changed".to_owned()));
    }
    Ok(password)
}

fn users_text(users: &[api::User]) -> String {
    let rows = users.iter().map(|user| {
        let api::User { name, role, area, has_password, created_at, tokens, is_openid, .. } = user;
        let area = if area.is_empty() { "everything" } else { area };
        let logs_in_with = match (is_openid, has_password) {
            (true, _) => "company account",
            (_, true) => "password",
            _ => "token",
        };
        [
            name.clone(),
            role.clone(),
            area.to_owned(),
            logs_in_with.to_owned(),
            tokens.to_string(),
            utc_time(*created_at),
        ]
    });
    output::table(["user", "role", "area", "logs in with", "tokens", "since (UTC)"], &["tokens"], rows)
}
