//! `hearth login` and `hearth logout`.
//!
//! ```text
//!   with a password, or with an      the person says whether the cluster's fingerprint is right, once
//!   account of the company
//!   with the certificate of a node   for whoever may read it: the first administrator, or one who lost the password
//! ```

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use base::config::Config;
use base::identity::Identity;
use client::contexts::{Context, Contexts, Login};
use client::failure::Failure;
use client::format::utc_time;
use client::output::Out;
use client::session::Session;
use client::verified_node::{VerifiedNode, check_fingerprint};
use client::{Global, secret};
use plant_state::access::Secret;
use security::tls::certificate;
use security::tls::connector::{Trust, probe};
use security::tls::credentials::Credentials;
use security::token::Token;

use super::device_login;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// User name; with --node, a user that does not exist is created as an admin
    user: Option<String>,
    /// Log in by single sign-on: enter a code at your identity provider, on any device
    #[arg(long, conflicts_with_all = ["user", "password_file", "node"])]
    openid: bool,
    /// Read the password from this file; `-` is standard input
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Fingerprint of the cluster's certificate authority, from `hearth authority list`; without it you are asked to
    /// confirm
    #[arg(long, value_name = "HEX")]
    fingerprint: Option<String>,
    /// Log in without a password, by the certificate of the node with this configuration file. Requires root or the
    /// node's user
    #[arg(long, value_name = "FILE", conflicts_with_all = ["password_file", "fingerprint"])]
    node: Option<PathBuf>,
    /// Name of the context; by default that of the cluster
    #[arg(long, value_name = "CONTEXT")]
    name: Option<String>,
}

pub async fn run(args: Args, at: &[String], out: Out) -> Result<(), Failure> {
    let (context, cluster_name) = match &args.node {
        Some(config) => {
            let config = Config::load(config).map_err(anyhow::Error::from)?;
            by_node(&config, args.user.as_deref().unwrap_or("admin"), at).await?
        }
        None => by_person(&args, at).await?,
    };
    let user = context.user.clone();
    let name = match &args.name {
        Some(name) => Contexts::keep_as(name, context)?,
        None => Contexts::keep(&cluster_name, context)?,
    };
    out.show(
        || serde_json::json!({ "context": name, "user": user }),
        || format!("you are logged in as {user} (context {name})"),
    )
}

async fn by_person(args: &Args, at: &[String]) -> Result<(Context, String), Failure> {
    if args.user.is_none() && !args.openid {
        let text = "say who you are: `hearth login USER`, or `hearth login --openid` with an account of the company";
        return Err(Failure::Usage(text.to_owned()));
    }
    let at = if at.is_empty() { Login::find(None, &[])?.at } else { at.to_vec() };
    let first = at.first().cloned().unwrap_or_default();
    let answering = probe(&first)
        .await
        .map_err(|error| Failure::Unreachable(format!("{first}: {error}: name a running node with --at HOST:PORT")))?;
    check_fingerprint(args.fingerprint.as_deref(), &first, &answering)?;
    let node = VerifiedNode { first, answering };
    let reply = match &args.user {
        Some(user) => {
            let password = read_password(args.password_file.as_deref(), &format!("Password of {user}: "))?;
            let request = api::LoginRequest { user: user.clone(), password };
            node.connect().await?.access().login(request).await.map_err(Failure::of_change)?.into_inner()
        }
        None => device_login::log_in(&node).await?,
    };
    eprintln!("the login is valid until {}", utc_time(reply.expires_at));
    let (user, answering) = (reply.user.map(|user| user.name).unwrap_or_default(), node.answering);
    let (cluster, authority) = (answering.name.cluster, answering.authority);
    let context = Context { at, cluster, user, token: Secret(reply.token), authority };
    let login = Login::of(context.clone(), context.at.clone());
    let status = Session::open(&login).await?.status(true).await?;
    Ok((context, status.cluster_name))
}

pub fn read_password(file: Option<&Path>, question: &str) -> Result<String, Failure> {
    secret::read("the password", "--password-file", file, question)
}

fn node_files(config: &Config) -> Result<(Identity, Credentials), Failure> {
    let identity = Identity::load(&config.node.data_dir).map_err(anyhow::Error::from)?;
    let credentials = Credentials::load(&config.node.data_dir).map_err(|error| {
        Failure::Refused(format!("{error}: only root and the node's own user can log in by the node's certificate"))
    })?;
    Ok((identity, credentials))
}

/// A connection to `at` that shows the certificate of the node with this configuration, and so may do everything.
pub async fn node_session(config: &Config, at: &str) -> Result<Session, Failure> {
    let (identity, credentials) = node_files(config)?;
    Session::connect(at, Trust::Node(credentials), certificate::cluster_name(&identity.cluster_id)).await
}

/// Makes the cluster of a node on this machine the current context. If no context has a valid token for it, logs in as `user`, who has
/// to exist. Returns the name of the context.
pub async fn use_local(config: &Config, user: &str) -> Result<String, Failure> {
    let (identity, _) = node_files(config)?;
    let local = config.local_address();
    if let Some((name, known)) = Contexts::load()?.of_cluster(&identity.cluster_id) {
        let at = if known.at.contains(&local) { known.at.clone() } else { vec![local.clone()] };
        let context = Context { at, ..known.clone() };
        if Session::open(&Login::of(context.clone(), vec![local.clone()])).await.is_ok() {
            return Contexts::keep_as(name, context);
        }
    }
    let users = node_session(config, &local).await?.access().list_users(api::ListUsersRequest {}).await;
    if !users.map_err(Failure::of_read)?.into_inner().users.iter().any(|known| known.name == user) {
        return Err(Failure::Refused(format!("use `hearth login USER --at {local}`")));
    }
    let (context, cluster_name) = by_node(config, user, &[]).await?;
    Contexts::keep(&cluster_name, context)
}

async fn by_node(config: &Config, user: &str, at: &[String]) -> Result<(Context, String), Failure> {
    let (identity, credentials) = node_files(config)?;
    let at = if at.is_empty() { vec![config.local_address()] } else { at.to_vec() };
    let authority = credentials.present().authorities.clone();
    let mut access = node_session(config, at.first().map_or("", String::as_str)).await?.access();
    let users = access.list_users(api::ListUsersRequest {}).await.map_err(Failure::of_read)?.into_inner().users;
    match users.iter().find(|known| known.name == user) {
        None => {
            let request = api::SetUserRequest { name: user.to_owned(), role: "admin".to_owned(), ..Default::default() };
            access.set_user(request).await.map_err(Failure::of_change)?;
            eprintln!("{user} is a new user with the role admin");
        }
        Some(known) if known.role == "admin" => {}
        Some(known) => eprintln!("{user} is no admin, but {}: log in under another name to be one", known.role),
    }
    let name = format!("by the certificate of {}", config.node.name);
    let request = api::CreateTokenRequest { user: user.to_owned(), name, valid_ms: 0 };
    let token = access.create_token(request).await.map_err(Failure::of_change)?.into_inner().token;
    let context = Context { at, cluster: identity.cluster_id, user: user.to_owned(), token: Secret(token), authority };
    Ok((context, identity.cluster_name))
}

/// The context is forgotten also if the cluster cannot be node; then the token stays valid until it ends.
pub async fn logout(global: &Global) -> Result<(), Failure> {
    let login = global.login()?;
    let ended = end_token(&login).await;
    let name = Contexts::forget(global.context.as_deref())?;
    match ended {
        Ok(()) => eprintln!("you are logged out (context {name})"),
        Err(error) => eprintln!("context {name} is forgotten; its token was not ended: {error}"),
    }
    Ok(())
}

async fn end_token(login: &Login) -> Result<(), Failure> {
    let token = Token::parse(login.token()).map_err(|error| Failure::Refused(error.to_string()))?;
    let request = api::RemoveTokenRequest { id: format!("{:016x}", token.id), ..Default::default() };
    let removed = Session::open(login).await?.access().remove_token(request).await;
    removed.map(|_| ()).map_err(Failure::of_change)
}
