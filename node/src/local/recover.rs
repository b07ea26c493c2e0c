//! `hearth recover`: makes this machine a working cluster after the quorum was lost for good.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, bail};
use base::clock::wall_now;
use base::config::Config;
use base::identity::{Identity, IdentityError};
use client::failure::Failure;
use client::output::Out;
use control::backup::file::Backup;
use control::backup::restore;
use message_codes::coded;
use message_codes::counted;
use plant_state::{Entry, LogPosition, State, UnixMillis, apply};
use reading_store::recovery::{self, Inventory, MARKS_EVERY};
use reading_store::{Owner, SessionPurpose};
use serde_json::json;

use super::lost_history;
use super::ownership::{hand_over, make_private};
use super::saved_state::{self, Approval};
use super::setup::{BootstrapArgs, keep_context, write_keys};

/// Recover a cluster from this node after a permanent loss of quorum
///
/// Stop all nodes first, and run it on one of them only. The others are refused from then on, and join again as new nodes. If no node
/// is left, use `hearth backup restore`; without a backup, --from-database.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Only the database is left: adopt its lines and meters with their ids, in an empty data directory. Users and the certificate
    /// authority are new, as with `hearth init`
    #[arg(long)]
    from_database: bool,
    #[command(flatten)]
    approval: Approval,
    #[command(flatten, next_help_heading = "With --from-database")]
    access: BootstrapArgs,
}

pub async fn run(args: &Args, reason: &str, out: Out) -> Result<(), Failure> {
    let config = Config::load(&args.config).map_err(anyhow::Error::from)?;
    if args.from_database {
        let _database = super::builtin::ensure_running(&config)?;
        return from_database(args, &config, reason, out).await;
    }
    let node = match Identity::load(&config.node.data_dir) {
        Err(IdentityError::Absent { path }) => {
            let remedy = "use a node that is left, `hearth backup restore`, or --from-database";
            return Err(Failure::Refused(format!("{} does not exist, so this is no node: {remedy}", path.display())));
        }
        loaded => loaded.map_err(anyhow::Error::from)?.node_id(),
    };
    let mut saved = restore::read_own(&config).map_err(anyhow::Error::from)?;
    let saved_at = saved.state.database.checkpoint.at;
    args.approval.check_clock(saved_at.max(saved.state.membership.created_at))?;
    if !args.approval.ask(&saved, None, &config, Some(node), out).await? {
        return Ok(());
    }
    let original = restore::keep_original(&config).map_err(anyhow::Error::from)?;
    let redo = lost_history::assume(&config, &mut saved.state, saved_at).await;
    let act = saved_state::act(&config, coded!(act::ClusterRecovered { node }), reason);
    restore::install(&config, &saved, Some(node), act).map_err(anyhow::Error::from)?;
    hand_over(&config.node.data_dir)?;
    eprintln!("the former Raft log is kept in {}", original.display());
    redo.print();
    saved_state::say_next(node.0, &config);
    Ok(())
}

async fn from_database(args: &Args, config: &Config, reason: &str, out: Out) -> Result<(), Failure> {
    restore::refuse_existing_store(config).context("--from-database needs an empty data directory")?;
    Identity::refuse_taken(&config.node.data_dir).map_err(anyhow::Error::from)?;
    let (owner, inventory) = examine(config).await?;
    args.approval.check_clock(inventory.checkpoint_at)?;
    let Inventory { lines, meters, plant, .. } = &inventory;
    let (zone, schedules) = (&plant.calendar.zone, plant.policies.len() as u64);
    let contents =
        [(*lines, "line"), (*meters, "meter"), (schedules, "schedule")].map(|(n, noun)| counted(n, noun)).join(", ");
    out.show(
        || json!({ "cluster_id": owner.cluster, "cluster_name": owner.name, "lines": lines, "meters": meters, "schedules": schedules, "zone": zone }),
        || format!("cluster   {} ({})\ncontents  {contents}, time zone {zone}", owner.name, owner.cluster),
    )?;
    if inventory.idle.is_none() {
        eprintln!(
            "an earlier release wrote this database: set the calendar, and each line's repeats, extra_answer_ms and requires, again"
        );
    }
    eprintln!("{}", saved_state::FORMER_MEMBERS);
    let effect = "become the only node of this cluster, with new users and a new certificate authority, and refuse all former members";
    if args.approval.confirm(&format!("{} at {}", config.node.name, config.advertise()), effect)? {
        create_node(args, config, owner, inventory, reason).await?;
    }
    Ok(())
}

async fn examine(config: &Config) -> anyhow::Result<(Owner, Inventory)> {
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Write).await?;
    let endpoint = session.endpoint().to_owned();
    let Some(owner) = reading_store::owner(&mut session).await? else {
        bail!("database {endpoint} belongs to no cluster: correct mysql.endpoints, or begin anew with `hearth init`");
    };
    // A leader that lives writes its marks again within this time.
    let quiet = MARKS_EVERY + Duration::from_secs(2);
    let idle = recovery::inventory(&mut session).await?.idle.unwrap_or(quiet);
    tokio::time::sleep(quiet.saturating_sub(idle)).await;
    let inventory = recovery::inventory(&mut session).await?;
    if inventory.idle.is_some_and(|idle| idle < MARKS_EVERY + Duration::from_secs(1)) {
        bail!("{owner} is running and writes to database {endpoint}: join it with `hearth join`, or stop it first");
    }
    Ok((owner, inventory))
}

/// The state is that of the same cluster before its first line. The leader adopts the rest, as after any restore.
async fn create_node(
    args: &Args,
    config: &Config,
    owner: Owner,
    inventory: Inventory,
    reason: &str,
) -> anyhow::Result<()> {
    let (cluster_id, cluster_name, at, position) = (owner.cluster, owner.name, wall_now(), LogPosition::default());
    let (founding, token) = args.access.create(&cluster_name)?;
    let mut state = State { plant: inventory.plant, ..State::default() };
    let first = restore::this_node(config);
    apply(
        &mut state,
        position,
        &Entry::CreateCluster { at, cluster_id: cluster_id.clone(), cluster_name: cluster_name.clone(), first },
    );
    state.membership.next_node = inventory.last_node + 1;
    make_private(&config.node.data_dir)?;
    let redo = lost_history::assume(config, &mut state, UnixMillis(0)).await;
    let act = saved_state::act(config, coded!(act::ClusterRebuilt), reason);
    let node = restore::install(config, &Backup { created_at: at, position, state }, None, act)?.0;
    let identity = Identity { cluster_id, cluster_name, node, founder: true };
    write_keys(&config.node.data_dir, config, &identity, &founding)?;
    identity.create(&config.node.data_dir)?;
    hand_over(&config.node.data_dir)?;
    keep_context(&args.access, config, &identity, &founding.authority(), &token);
    redo.print();
    saved_state::say_next(node, config);
    Ok(())
}
