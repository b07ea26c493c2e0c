//! `hearth init`: makes the data directory of the first node of a new cluster.

use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use protocol::meter::NodeId;
use raft_store::state::access::{Authority, Secret};

use super::contexts::{Context, Contexts};
use super::random_id;
use crate::clock::wall_now;
use crate::cluster::founding::Founding;
use crate::cluster::identity::Identity;
use crate::config::Config;
use crate::tls::authority::{self, Subject};
use crate::tls::certificate::NodeName;
use crate::tls::company_authority;
use crate::tls::credentials::Credentials;
use crate::token::Token;

#[derive(Debug, clap::Args)]
pub struct Init {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Name of the cluster, for people
    #[arg(long, default_value = "hearth")]
    cluster_name: String,
    /// Name of the first user, who may do everything: you
    #[arg(long, value_name = "USER", default_value = "admin")]
    admin: String,
    /// The certificate of your company's authority, PEM, to sign the nodes' certificates; without it the cluster makes its own
    #[arg(long, value_name = "FILE", requires = "authority_key")]
    authority: Option<PathBuf>,
    /// The key of that authority, PEM. The cluster keeps it, and every node has it
    #[arg(long, value_name = "FILE", requires = "authority")]
    authority_key: Option<PathBuf>,
}

pub fn init(args: &Init) -> anyhow::Result<()> {
    let config = Config::load(&args.config)?;
    let data_dir = &config.node.data_dir;
    Identity::refuse_taken(data_dir)?;
    let authority = match args.authority.as_ref().zip(args.authority_key.as_ref()) {
        Some((certificate, key)) => company_authority::read(&read(certificate)?, &read(key)?)?,
        None => authority::create(&args.cluster_name, wall_now())?,
    };
    let identity =
        Identity { cluster_id: random_id()?, cluster_name: args.cluster_name.clone(), node: 1, founder: true };
    let name = NodeName { cluster: identity.cluster_id.clone(), node: NodeId(1) };
    let (hosts, life) = (config.hosts(), config.access.certificate_life);
    let own = authority::issue(&authority, &Subject { name: &name, hosts: &hosts, now: wall_now(), life })?;
    let token = Token::random()?;
    make_private(data_dir)?;
    Credentials::write(data_dir, &own, &authority.certificate, &authority.certificate)?;
    Founding::new(authority.clone(), &args.admin, &token).write(data_dir)?;
    // The node exists from here on.
    identity.create(data_dir)?;
    hand_over(data_dir)?;
    println!(
        "cluster {} ({}) has its first node in {}",
        identity.cluster_id,
        identity.cluster_name,
        data_dir.display()
    );
    keep_context(args, &config, &identity, &authority, &token);
    eprintln!("next: hearth serve --config {}", args.config.display());
    Ok(())
}

fn read(path: &Path) -> anyhow::Result<String> {
    std::fs::read_to_string(path).with_context(|| path.display().to_string())
}

/// Logs in the person who typed the command. A cluster without that is complete, too.
fn keep_context(args: &Init, config: &Config, identity: &Identity, authority: &Authority, token: &Token) {
    let listen = config.node.listen;
    let local = if listen.ip().is_unspecified() { format!("127.0.0.1:{}", listen.port()) } else { listen.to_string() };
    let context = Context {
        at: vec![local],
        cluster: identity.cluster_id.clone(),
        user: args.admin.clone(),
        token: Secret(token.reveal()),
        authority: authority.certificate.clone(),
    };
    match Contexts::keep(&identity.cluster_name, context) {
        Ok(name) => eprintln!("you are logged in to it as {} (context {name})", args.admin),
        Err(error) => eprintln!(
            "you are not logged in to it ({error}): once the node runs, use `hearth login --node {}`",
            args.config.display()
        ),
    }
}

/// The replicated state has the authority's key: only the node's own user reads what is in `dir`.
pub(super) fn make_private(dir: &Path) -> anyhow::Result<()> {
    let made = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(dir);
    let private = made.and_then(|()| std::fs::set_permissions(dir, std::fs::Permissions::from_mode(0o700)));
    private.with_context(|| dir.display().to_string())
}

/// Run by root, the node's files go to whoever owns the folder around them: the package's service has a user of its own.
pub(super) fn hand_over(data_dir: &Path) -> anyhow::Result<()> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let absolute = data_dir.canonicalize().with_context(|| data_dir.display().to_string())?;
    let Some(around) = absolute.parent().and_then(|parent| parent.metadata().ok()).filter(|owner| owner.uid() != 0)
    else {
        return Ok(());
    };
    give(&absolute, around.uid(), around.gid()).with_context(|| absolute.display().to_string())
}

pub(super) fn give(path: &Path, user: u32, group: u32) -> std::io::Result<()> {
    std::os::unix::fs::lchown(path, Some(user), Some(group))?;
    if path.is_dir() {
        for entry in path.read_dir()? {
            give(&entry?.path(), user, group)?;
        }
    }
    Ok(())
}
