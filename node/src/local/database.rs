//! `hearth database`: decisions about the database. Dumping, restoring, moving and taking it over run on the machine of a node.

use std::path::PathBuf;

use base::clock::wall_now;
use base::config::{ClusterName, Config};
use base::identity::Identity;
use client::confirm::confirm;
use client::failure::Failure;
use reading_store::{Owner, SessionPurpose, TakeOverResult};

use super::database_failure::refused;
use super::{builtin, database_dump, database_move};

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Wait until the database has all that the cluster has accepted so far; exit code 3 if it does not
    ///
    /// Readings, lines, meters and audit entries are written at once. A script runs this before it queries or exports what it has just
    /// sent. Backups, dumps and drafts do it by themselves.
    Flush(cli::database_flush::Args),
    /// Write the whole database to a file, while the cluster runs
    ///
    /// An earlier dump of that name is replaced only when the new one is whole. The file is encrypted with the recovery key.
    Dump(database_dump::Args),
    /// Replace the database by a dump of `hearth database dump`; the nodes may run, and put back what is newer
    ///
    /// If it is interrupted, the nodes wait, and the same command begins again.
    Restore(database_dump::Restore),
    /// Move the built-in database to a MySQL or MariaDB server, while meters are read
    ///
    /// Run it on the node's machine. It copies and verifies everything, and then changes the configuration file; the running node
    /// follows. If it is interrupted, the node keeps its built-in database, and the same command continues the move.
    Move(database_move::Args),
    /// Use the database of a cluster that is gone for good; its tables are renamed and kept
    ///
    /// A new cluster numbers its meters from 1 again. So that readings of two meters are never mixed, the new cluster begins
    /// with empty tables, and those of the old cluster get other names. To keep the meters and their history, use
    /// `hearth recover --from-database` instead.
    TakeOver(TakeOver),
    #[command(flatten)]
    Decide(cli::database::Decision),
    #[command(flatten)]
    Derived(cli::database_verify::Command),
}

#[derive(Debug, clap::Args)]
pub struct TakeOver {
    /// Configuration file of a node of the new cluster
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Take it over without asking
    #[arg(long)]
    yes: bool,
}

pub fn run(command: Command, global: &client::Global, out: client::output::Out) -> Result<(), Failure> {
    match command {
        Command::Flush(args) => {
            client::with_session(global, async |session| cli::database_flush::run(args, session, out).await)
        }
        Command::Dump(args) => client::with_runtime(database_dump::dump(args, out)),
        Command::Restore(args) => client::with_runtime(database_dump::restore(args, out)),
        Command::Move(args) => client::with_runtime(database_move::run(&args, out)),
        Command::TakeOver(args) => client::with_runtime(take_over(args)),
        Command::Derived(command) => {
            client::with_session(global, async |session| cli::database_verify::run(command, session, out).await)
        }
        Command::Decide(decision) => {
            client::with_session(global, async |session| cli::database::run(decision, session, out).await)
        }
    }
}

async fn take_over(TakeOver { config, yes }: TakeOver) -> Result<(), Failure> {
    let config = Config::load(&config).map_err(|error| Failure::Refused(format!("{error:#}")))?;
    let identity = Identity::load(&config.node.data_dir).map_err(|error| Failure::Refused(error.to_string()))?;
    if config.mysql.endpoints.is_empty() {
        return Err(Failure::Refused("mysql.endpoints is empty: there is no database to take over".to_owned()));
    }
    let ClusterName { id: cluster, name } = identity.cluster();
    let this = Owner { cluster, name };
    let _database = builtin::ensure_running(&config)?;
    // Connects without saying which cluster this is: a database that belongs to another one would refuse that.
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Write).await.map_err(refused)?;
    let endpoint = session.endpoint().to_owned();
    match reading_store::owner(&mut session).await.map_err(refused)? {
        Some(owner) if owner.cluster == this.cluster => {
            println!("database {endpoint} belongs to {this} already");
            return Ok(());
        }
        owner => {
            let owner = owner.map_or("an unknown cluster".to_owned(), |owner| owner.to_string());
            let effect = format!(
                "be renamed and kept, for {this} to begin with empty ones, and all other connections be closed"
            );
            confirm(&format!("database {endpoint} belongs to {owner}: its tables"), &effect, yes)?;
        }
    }
    let TakeOverResult { suffix, tables } =
        reading_store::take_over(&mut session, &this, &suffix()).await.map_err(refused)?;
    println!("database {endpoint} belongs to {this}; {tables} old tables now have names that end with {suffix}");
    Ok(())
}

/// `_until_20261217_165233`, in UTC.
fn suffix() -> String {
    let now = i64::try_from(wall_now().0).ok().and_then(|now| jiff::Timestamp::from_millisecond(now).ok());
    now.unwrap_or_default().strftime("_until_%Y%m%d_%H%M%S").to_string()
}
