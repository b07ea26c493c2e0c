//! `hearth convert`: converts a stopped node of release 0.1.0, and gives its cluster the keys that it did not have.

use std::fs::File;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use base::config::{ClusterName, Config, Mysql};
use base::identity::{Identity, IdentityError};
use cluster::founding::Founding;
use security::tls::credentials::write_secret;
use serde::{Deserialize, Serialize};

use super::ownership::{give, make_private};
use super::setup::{BootstrapArgs, keep_context, write_keys};
use crate::format1::database::{Database, Tables};
use crate::format1::raft::OldStore;
use crate::format1::{folder, spool};

/// Convert the data directory, the spool and the database of release 0.1.0
///
/// Stop all nodes first. All ids stay the same, and the original files are kept in the folder format1 of the data directory. The
/// cluster gets a certificate authority and a first administrator, as with `hearth init`. After an interruption, run it again.
///
/// With several nodes: convert any one with --new-keys FILE, copy that file to the others, and convert those with --keys FILE.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// On the first of several nodes: write the cluster's new keys to this file. Keep it secret
    #[arg(long, value_name = "FILE")]
    new_keys: Option<PathBuf>,
    /// On every other node: the file that --new-keys wrote
    #[arg(long, value_name = "FILE", conflicts_with_all = ["new_keys", "BootstrapArgs"])]
    keys: Option<PathBuf>,
    /// Convert only the database: for a cluster whose data directories are lost
    #[arg(long, conflicts_with_all = ["new_keys", "keys", "BootstrapArgs"])]
    database_only: bool,
    #[command(flatten)]
    access: BootstrapArgs,
}

/// The file of `--new-keys`.
#[derive(Serialize, Deserialize)]
struct Keys {
    cluster_id: String,
    founding: Founding,
}

pub async fn run(args: &Args) -> Result<()> {
    let config = Config::load(&args.config)?;
    if args.database_only {
        let mut database = Database::open(&config.mysql).await?;
        convert_database(&mut database).await?;
        // No leader of that cluster will apply the migrations and record the owner.
        if let (Tables::Converted, Some(id)) = (database.tables, database.cluster) {
            let settings = Mysql { cluster: ClusterName { id, name: "hearth".to_owned() }, ..config.mysql };
            reading_store::migrate(&mut reading_store::connect(&settings, reading_store::SessionPurpose::Write).await?)
                .await?;
        }
        return Ok(());
    }
    let (dir, shown) = (&config.node.data_dir, config.node.data_dir.display());
    let lock = File::open(dir).with_context(|| format!("node.data_dir = {shown}"))?;
    lock.try_lock().with_context(|| format!("{shown} is being converted by another process: wait for its end"))?;
    let converted = match Identity::load(dir) {
        Err(IdentityError::Format1 { identity, .. }) => convert_node(args, &config, &identity).await,
        Err(IdentityError::Converting { .. }) => folder::exchange(dir),
        Err(IdentityError::Absent { path }) => {
            bail!("{} does not exist: name the data directory of the old node in node.data_dir", path.display())
        }
        Err(error) => return Err(error.into()),
        Ok(identity) => {
            println!("{shown} needs no conversion");
            let Some(mut database) = own_database(&config, &identity).await? else { return Ok(()) };
            return convert_database(&mut database).await;
        }
    };
    // Also after a failure: opening the old log may have added a file to it.
    converted.and(keep_owner(dir))?;
    println!("{shown} is converted; the original is in {}", dir.join(folder::ORIGINAL).display());
    if let Some(file) = &args.new_keys {
        eprintln!(
            "next, on every other node: hearth convert --config FILE --keys COPY, with a copy of {}",
            file.display()
        );
    }
    eprintln!("next: hearth serve --config {}", args.config.display());
    Ok(())
}

async fn convert_node(args: &Args, config: &Config, identity: &Identity) -> Result<()> {
    let dir = &config.node.data_dir;
    let mut store = OldStore::open(dir)?;
    let is_begun = own_database(config, identity).await?.is_some_and(|database| database.tables == Tables::Converted);
    let new = folder::prepare(dir)?;
    let state = store.convert(&new).await?;
    let members = &state.membership.members;
    let is_alone = if members.is_empty() { identity.founder } else { members.keys().eq([&identity.node_id()]) };
    // A repeated command finds the file that it wrote, of which other nodes may have copies.
    let founding = match args.keys.as_ref().or(args.new_keys.as_ref().filter(|file| file.exists())) {
        Some(file) => read_keys(file, identity)?,
        None if !is_alone && is_begun => bail!(
            "another node of cluster {} has been converted, and all need the same keys: copy the file that --new-keys wrote \
             there, and name it with --keys FILE",
            identity.cluster_name
        ),
        None if !is_alone && args.new_keys.is_none() => bail!(
            "cluster {} has several nodes, which need the same keys: convert one with --new-keys FILE, and the others with \
             --keys and a copy of that file",
            identity.cluster_name
        ),
        None => create_keys(args, config, identity)?,
    };
    write_keys(&new, config, identity, &founding)?;
    let records = spool::convert(dir, &new).await?;
    identity.create(&new)?;
    let (lines, meters) = (state.registry.lines.len(), state.registry.meters.len());
    let Identity { node, cluster_name, .. } = identity;
    println!("node {node} of cluster {cluster_name}: {lines} lines, {meters} meters, {records} records in the spool");
    // A new connection: a large spool outlasts an idle one.
    if let Some(mut database) = own_database(config, identity).await? {
        convert_database(&mut database).await?;
    }
    make_private(dir)?;
    keep_owner(dir)?;
    folder::exchange(dir)
}

/// What root has written goes to the owner of the data directory.
fn keep_owner(data_dir: &Path) -> Result<()> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let given = data_dir.metadata().and_then(|owner| match owner.uid() {
        0 => Ok(()),
        user => give(data_dir, user, owner.gid()),
    });
    given.with_context(|| data_dir.display().to_string())
}

fn create_keys(args: &Args, config: &Config, identity: &Identity) -> Result<Founding> {
    let (founding, token) = args.access.create(&identity.cluster_name)?;
    // Before the file, which has only the token's hash.
    keep_context(&args.access, config, identity, &founding.authority(), &token);
    let keys = Keys { cluster_id: identity.cluster_id.clone(), founding };
    if let Some(file) = &args.new_keys {
        let written = write_secret(&std::path::absolute(file)?, &toml::to_string(&keys)?);
        written.with_context(|| format!("--new-keys {}", file.display()))?;
    }
    Ok(keys.founding)
}

fn read_keys(file: &Path, identity: &Identity) -> Result<Founding> {
    let shown = file.display();
    let text = base::encoding::read_file(file).with_context(|| shown.to_string())?;
    // The parser's error would show a line of the file.
    let keys = toml::from_str::<Keys>(&text).ok();
    let Keys { cluster_id, founding } =
        keys.with_context(|| format!("{shown} is not a file that --new-keys wrote: name another file"))?;
    let own = &identity.cluster_id;
    ensure!(
        cluster_id == *own,
        "{shown} has the keys of cluster {cluster_id}, and this node is of {own}: name another file"
    );
    Ok(founding)
}

/// `None` where the settings name no database.
async fn own_database(config: &Config, identity: &Identity) -> Result<Option<Database>> {
    if config.mysql.endpoints.is_empty() {
        return Ok(None);
    }
    let database = Database::open(&config.mysql).await?;
    match &database.cluster {
        Some(other) if *other != identity.cluster_id => bail!(
            "database {} belongs to cluster {other}, and this node to {}: correct mysql.endpoints, or use --database-only if that \
             cluster is gone",
            database.session.endpoint(),
            identity.cluster_id
        ),
        _ => Ok(Some(database)),
    }
}

async fn convert_database(database: &mut Database) -> Result<()> {
    let result = if database.convert().await? { "is converted" } else { "needs no conversion" };
    println!("database {} {result}", database.session.endpoint());
    Ok(())
}
