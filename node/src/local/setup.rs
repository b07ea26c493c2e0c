//! `hearth init`: makes the data directory of the first node of a new cluster.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use base::clock::wall_now;
use base::config::{Config, database_url, password_variable};
use base::identity::Identity;
use client::contexts::{Context, Contexts};
use client::random_id;
use cluster::founding::Founding;
use plant_state::access::{Authority, Secret};
use security::tls::authority::{self, Subject};
use security::tls::certificate::NodeName;
use security::tls::company_authority;
use security::tls::credentials::Credentials;
use security::token::Token;

use super::ownership::{hand_over, make_private};
use super::{database_password, first_config};

pub(super) const CLUSTER_NAME: &str = "hearth";
pub(super) const ADMIN: &str = "admin";
const DATABASE_VARIABLE: &str = "HEARTH_INIT_DATABASE";

#[derive(Debug, clap::Args)]
pub struct Init {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// The database, as mysql://USER@HOST:PORT/DATABASE; its password is asked for. It is created if necessary, checked, and written to
    /// the configuration file, which need not exist
    #[arg(long, value_name = "URL", env = DATABASE_VARIABLE, hide_env_values = true)]
    database: Option<String>,
    /// File with the password of the database; - is standard input
    #[arg(long, value_name = "FILE", requires = "database")]
    password_file: Option<PathBuf>,
    /// The address on which other nodes and clients reach this node, for the configuration file; by default only this machine does
    #[arg(long, value_name = "IP:PORT")]
    listen: Option<SocketAddr>,
    /// Display name of the cluster
    #[arg(long, default_value = CLUSTER_NAME)]
    cluster_name: String,
    #[command(flatten)]
    access: BootstrapArgs,
}

// The certificate authority and the administrator with which a cluster begins.
#[derive(Debug, clap::Args)]
pub(super) struct BootstrapArgs {
    /// Name of the first administrator, as whom you are logged in
    #[arg(long, value_name = "USER", default_value = ADMIN)]
    admin: String,
    /// PEM certificate of your own certificate authority (CA); by default the cluster creates one
    #[arg(long, value_name = "FILE", requires = "authority_key")]
    authority: Option<PathBuf>,
    /// PEM private key of that CA. Every node stores a copy
    #[arg(long, value_name = "FILE", requires = "authority")]
    authority_key: Option<PathBuf>,
}

impl Default for BootstrapArgs {
    fn default() -> Self {
        Self { admin: ADMIN.to_owned(), authority: None, authority_key: None }
    }
}

impl BootstrapArgs {
    /// With the administrator's first token.
    pub(super) fn create(&self, cluster_name: &str) -> anyhow::Result<(Founding, Token)> {
        let authority = match self.authority.as_ref().zip(self.authority_key.as_ref()) {
            Some((certificate, key)) => company_authority::read(&read(certificate)?, &read(key)?)?,
            None => authority::create(cluster_name, wall_now())?,
        };
        let token = Token::random()?;
        Ok((Founding::new(authority, &self.admin, &token), token))
    }
}

/// Writes `founding` into `dir`, and a certificate of the node that its authority has signed.
pub(super) fn write_keys(dir: &Path, config: &Config, identity: &Identity, founding: &Founding) -> anyhow::Result<()> {
    let name = NodeName { cluster: identity.cluster_id.clone(), node: identity.node_id() };
    let (authority, hosts, life) = (founding.authority(), config.hosts(), config.access.certificate_life);
    let own = authority::issue(&authority, &Subject { name: &name, hosts: &hosts, now: wall_now(), life })?;
    make_private(dir)?;
    Credentials::write(dir, &own, &authority.certificate, &authority.certificate)?;
    Ok(founding.write(dir)?)
}

impl Init {
    /// The URL `text` as the settings will have it.
    fn endpoint(&self, text: &str) -> anyhow::Result<String> {
        let url = database_url(text).map_err(|remedy| anyhow::anyhow!("--database: {remedy}"))?;
        if !std::env::var(DATABASE_VARIABLE).is_ok_and(|variable| variable == text) {
            database_password::warn_of_argument(&url);
        }
        let has_file = Config::load(&self.config).is_ok_and(|config| config.mysql.password_file.is_some());
        match database_password::read(&url, self.password_file.as_deref(), has_file || password_variable().is_some())? {
            Some(password) => Ok(database_password::endpoint(url, Some(&password))?),
            None => Ok(text.to_owned()),
        }
    }
}

pub async fn init(args: &Init) -> anyhow::Result<()> {
    if args.database.is_some() || args.listen.is_some() {
        let endpoint = args.database.as_deref().map(|url| args.endpoint(url)).transpose()?;
        first_config::write(&args.config, endpoint.as_deref(), args.listen).await?;
    } else if !args.config.exists() {
        bail!(
            "{} does not exist: have it written with --database URL, or name another file with --config. Without a database \
             server, use `hearth up`",
            args.config.display()
        );
    }
    let config = Config::load(&args.config)?;
    let data_dir = &config.node.data_dir;
    let (identity, founding, token) = create_cluster(&config, &args.access, &args.cluster_name)?;
    hand_over(data_dir)?;
    println!(
        "cluster {} ({}) has its first node in {}",
        identity.cluster_id,
        identity.cluster_name,
        data_dir.display()
    );
    keep_context(&args.access, &config, &identity, &founding.authority(), &token);
    eprintln!("next: hearth serve --config {}", args.config.display());
    Ok(())
}

/// Writes the data directory of its first node.
pub(super) fn create_cluster(
    config: &Config,
    access: &BootstrapArgs,
    name: &str,
) -> anyhow::Result<(Identity, Founding, Token)> {
    let data_dir = &config.node.data_dir;
    Identity::refuse_taken(data_dir)?;
    let (founding, token) = access.create(name)?;
    let identity = Identity { cluster_id: random_id()?, cluster_name: name.to_owned(), node: 1, founder: true };
    write_keys(data_dir, config, &identity, &founding)?;
    // The node exists from here on.
    identity.create(data_dir)?;
    Ok((identity, founding, token))
}

fn read(path: &Path) -> anyhow::Result<String> {
    base::encoding::read_file(path).with_context(|| path.display().to_string())
}

/// Logs in the person who typed the command. A cluster without that is complete, too.
pub(super) fn keep_context(
    args: &BootstrapArgs,
    config: &Config,
    identity: &Identity,
    authority: &Authority,
    token: &Token,
) {
    let context = Context {
        at: vec![config.local_address()],
        cluster: identity.cluster_id.clone(),
        user: args.admin.clone(),
        token: Secret(token.reveal()),
        authority: authority.certificate.clone(),
    };
    match Contexts::keep(&identity.cluster_name, context) {
        Ok(name) => eprintln!("you are logged in to it as {} (context {name})", args.admin),
        Err(error) => eprintln!(
            "you are not logged in to it ({error}): once the node runs, use `hearth login --node {}`",
            config.file.display()
        ),
    }
}
