//! `hearth backup restore`: makes this machine the first node of a backup's cluster, and loads its database.

use std::path::PathBuf;

use anyhow::Context as _;
use base::clock::wall_now;
use base::config::Config;
use base::identity::Identity;
use client::failure::Failure;
use client::format::utc_time;
use client::output::Out;
use control::backup::file::{self, Backup, Verified};
use control::backup::restore;
use message_codes::coded;
use reading_store::dump::{self, Occupancy};
use security::tls::authority::{self, Subject};
use security::tls::certificate::NodeName;
use security::tls::credentials::Credentials;

use super::key::Unlocked;
use super::settings;
use super::source::Source;
use crate::local::database_move::{rows_progress, warn_of_own_objects};
use crate::local::ownership::{hand_over, make_private};
use crate::local::saved_state::{self, Approval};
use crate::local::{builtin_restore, config_file, lost_history, serve};

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    source: Source,
    /// Configuration file of the node; its data directory must not belong to a node yet. If the file does not exist, it is written
    /// with the backup's settings and a built-in database
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// Restore only the database; the nodes then put back what is newer. With a built-in database, stop the node first
    #[arg(long, conflicts_with_all = ["keep_database", "replace_database"])]
    database_only: bool,
    /// Leave the database as it is, whatever it has
    #[arg(long, conflicts_with = "replace_database")]
    keep_database: bool,
    /// Replace what the database server has of this cluster, even if that is newer than the backup
    #[arg(long)]
    replace_database: bool,
    #[command(flatten)]
    approval: Approval,
}

/// What a restore does with the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DatabasePlan {
    Keep,
    /// A server's database has to be empty. A built-in one is set aside.
    Load,
    Replace,
}

pub async fn run(args: &Args, reason: &str, out: Out) -> Result<(), Failure> {
    if args.database_only {
        return restore_database(args, out).await;
    }
    let present = args.config.exists().then(|| Config::load(&args.config)).transpose().map_err(anyhow::Error::from)?;
    let in_this_folder = Config { node: node_beside(&args.config), ..Config::default() };
    let (file, verified) = args.source.verify(Some(present.as_ref().unwrap_or(&in_this_folder)))?;
    let Verified { backup, database, .. } = &verified;
    let (config, new_settings) = match present {
        Some(config) => (config, None),
        None if database.is_some() => {
            settings::of_new_plant(backup, &args.config).map(|(config, text)| (config, Some(text)))?
        }
        None => {
            let (file, remedy) = (args.config.display(), "write one that names the cluster's database server");
            return Err(Failure::Refused(format!("{file} does not exist, and this backup has no database: {remedy}")));
        }
    };
    restore::refuse_existing_store(&config)
        .context("a restore needs an empty data directory; --database-only restores just the database of a node")?;
    Identity::refuse_taken(&config.node.data_dir).map_err(anyhow::Error::from)?;
    args.approval.check_clock(backup.created_at)?;
    let plan = plan_database(args, &verified, &config).await?;
    if !args.approval.ask(backup, database.as_ref(), &config, None, out).await? {
        return Ok(());
    }
    load_database(&file, plan, &config).await?;
    make_private(&config.node.data_dir)?;
    if let Some(text) = new_settings {
        settings::write_new(&config, &text, verified.settings.as_ref())?;
    }
    let mut backup = verified.backup;
    let redo = lost_history::assume(&config, &mut backup.state, backup.created_at).await;
    let node = create_node(&config, &backup, reason)?;
    if backup.state.inventory.is_archive_marked {
        eprintln!(
            "the plant has an archive, which is in no backup: see that the node reaches it, or set archive.url to a copy of it"
        );
    }
    let data_dir = config.node.data_dir.display();
    eprintln!(
        "if a former data directory is left, move its spool.* into {data_dir} now: they have the newest readings"
    );
    redo.print();
    saved_state::say_next(node, &config);
    Ok(())
}

/// Returns the section `[node]` that a configuration `file` has if it names no data directory.
fn node_beside(file: &std::path::Path) -> base::config::Node {
    base::config::Node { data_dir: file.with_file_name(base::config::DATA_DIR), ..Default::default() }
}

/// Decides what becomes of the database, and says so. Data on a server are replaced only on request.
async fn plan_database(args: &Args, verified: &Verified, config: &Config) -> anyhow::Result<DatabasePlan> {
    let Some(saved) = verified.database.as_ref().filter(|_| !args.keep_database) else {
        anyhow::ensure!(!args.replace_database, "this backup has no database: leave out --replace-database");
        if config.mysql.builtin && !config.builtin_dir().exists() {
            eprintln!("warning: mysql.builtin is set, and no database is restored");
        }
        return Ok(DatabasePlan::Keep);
    };
    if config.mysql.builtin {
        if config.builtin_dir().exists() {
            eprintln!(
                "the built-in database is set aside for the one in the backup; --keep-database would go on with it"
            );
        }
        return Ok(DatabasePlan::Load);
    }
    anyhow::ensure!(
        !config.mysql.endpoints.is_empty(),
        "{} names no database for the one in the backup: set mysql.endpoints or mysql.builtin, or add --keep-database",
        config.file.display()
    );
    let occupancy = dump::occupancy(&config.mysql, &verified.backup.state.membership.cluster_id).await;
    match occupancy.context("the backup's database cannot be restored, and --keep-database would leave it out")? {
        Occupancy::Free => {
            eprintln!("the database is empty, and gets the readings and bills of the backup");
            Ok(DatabasePlan::Load)
        }
        _ if args.replace_database => {
            eprintln!("the database is replaced by that of the backup: whatever is newer in it is lost");
            Ok(DatabasePlan::Replace)
        }
        Occupancy::Whole { checkpoint } if checkpoint >= saved.checkpoint => {
            eprintln!(
                "the database is not older than the backup, and stays as it is; --replace-database would replace it"
            );
            Ok(DatabasePlan::Keep)
        }
        Occupancy::Whole { .. } | Occupancy::Partial => anyhow::bail!(
            "the database has data of this cluster, but not all that the backup has: add --replace-database to replace them, or \
             --keep-database to go on with them"
        ),
    }
}

async fn load_database(file: &Unlocked, plan: DatabasePlan, config: &Config) -> anyhow::Result<()> {
    if plan == DatabasePlan::Keep {
        return Ok(());
    }
    let name = || file.path.display().to_string();
    let part = file::read(file.open()?).with_context(name)?.dump;
    let mut part = part.with_context(|| format!("{} has changed meanwhile", name()))?;
    if config.mysql.builtin {
        return builtin_restore::load(config, part).await;
    }
    eprintln!("loading the database");
    let contents = match plan {
        DatabasePlan::Replace => dump::restore(&mut part, &config.mysql, &rows_progress()).await?,
        _ => dump::load(&mut part, &config.mysql, &rows_progress()).await?,
    };
    warn_of_own_objects(&contents);
    part.finish().with_context(name)
}

async fn restore_database(args: &Args, out: Out) -> Result<(), Failure> {
    let config = config_file::load_of_member(&args.config)?;
    let refused = |text: String| Err(Failure::Refused(text));
    if config.mysql.endpoints.is_empty() {
        return refused(format!("{} names no database: set mysql.endpoints", args.config.display()));
    }
    let (file, verified) = args.source.verify(Some(&config))?;
    let name = file.path.display();
    let cluster = &verified.backup.state.membership.cluster_id;
    if verified.database.is_none() {
        return refused(format!("{name} has no database: use another backup, or a dump"));
    }
    if *cluster != config.mysql.cluster.id {
        return refused(format!(
            "{name} is of cluster {cluster}, and this is {}: use another backup",
            config.mysql.cluster.id
        ));
    }
    let data_dir = config.node.data_dir.display();
    let lock = config.mysql.builtin.then(|| serve::lock_identity(&config.node.data_dir));
    let lock = lock.transpose().with_context(|| data_dir.to_string())?;
    if matches!(lock, Some(None)) {
        return refused(format!("the node of {data_dir} is running: stop it first"));
    }
    super::show(&verified, out)?;
    let fate = if config.mysql.builtin { "set aside for" } else { "replaced by" };
    let effect = format!("be {fate} the one in the backup; the nodes then put back newer readings and billing data");
    if args.approval.confirm("the database", &effect)? {
        load_database(&file, DatabasePlan::Replace, &config).await?;
        eprintln!("next: start the nodes that are stopped. `hearth status` says when they have replayed their spools");
    }
    Ok(())
}

fn create_node(config: &Config, backup: &Backup, reason: &str) -> anyhow::Result<u64> {
    let (data_dir, state) = (&config.node.data_dir, &backup.state);
    let signing =
        state.access.signing_authority().context("the backup has no certificate authority: use a later one")?;
    let act = saved_state::act(
        config,
        coded!(act::BackupRestored { time: format!("{} UTC", utc_time(backup.created_at.0)) }),
        reason,
    );
    let name =
        NodeName { cluster: state.membership.cluster_id.clone(), node: restore::install(config, backup, None, act)? };
    let subject =
        Subject { name: &name, hosts: &config.hosts(), now: wall_now(), life: config.access.certificate_life };
    Credentials::write(data_dir, &authority::issue(signing, &subject)?, &signing.certificate, &state.access.trusted())?;
    let (cluster_name, node) = (state.membership.cluster_name.clone(), name.node.0);
    Identity { cluster_id: name.cluster, cluster_name, node, founder: false }.create(data_dir)?;
    hand_over(data_dir)?;
    Ok(node)
}
