//! Faults of the database server and the archive.

use std::cell::Cell;
use std::time::Instant;

use anyhow::{Context as _, Result, bail, ensure};

use super::Injection;
use crate::suite::fault::Fault;
use crate::suite::history::now;
use crate::suite::retry::retry;
use crate::suite::testbed::{Database, PATIENCE};

/// The server's words for error 1412, which a transaction gets from a partition that is newer than its snapshot.
const DEFINITION_CHANGED: &str = "Table definition has changed";

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    match injection.step.fault {
        Fault::DatabaseDump => restore_dump(injection).await,
        Fault::DumpWhilePartitioning => dump_while_partitioning(injection).await,
        Fault::ArchiveUnmounted => unmount_archive(injection).await,
        _ => strike_server(injection).await,
    }
}

async fn strike_server(injection: &Injection<'_>) -> Result<()> {
    let mut servers = injection.bed.database.servers.lock().await;
    let [primary, replica] = &mut *servers;
    injection.begin();
    match injection.step.fault {
        Fault::DatabaseKill => {
            primary.kill();
            injection.last().await;
            primary.start().await
        }
        Fault::DatabaseFreeze => {
            primary.freeze(true);
            injection.last().await;
            primary.freeze(false);
            Ok(())
        }
        Fault::DatabaseReadOnly => {
            // The switch waits for every running write, which may wait for a lock of a node that has lost power. It blocks all new
            // writes meanwhile, and so gives way.
            let switch = "SET STATEMENT lock_wait_timeout = 1 FOR SET GLOBAL read_only = ON";
            retry("read-only mode", async || Database::administer(primary, switch).await).await?;
            injection.begin();
            injection.last().await;
            Database::administer(primary, "SET GLOBAL read_only = OFF").await
        }
        // A copy is what a replica has that stopped replicating at that moment.
        Fault::DatabaseReplica => {
            injection.begin_copy();
            primary.copy_to(replica)?;
            injection.last().await;
            primary.kill();
            std::mem::swap(primary, replica);
            primary.start().await
        }
        other => bail!("{other} is no fault of the database"),
    }
}

/// On the machine of the first node, as the manual says.
async fn restore_dump(injection: &Injection<'_>) -> Result<()> {
    let bed = injection.bed;
    // Every fault that takes both takes the machine first.
    let machine = bed.servers.first().context("a cluster without nodes")?.machine.lock().await;
    let _servers = bed.database.servers.lock().await;
    let file = bed.dir.join("database.dump").display().to_string();
    injection.begin();
    injection.begin_copy();
    retry("the dump", async || machine.node.command("database dump", &[&file]).await).await?;
    injection.last().await;
    retry("the restore", async || machine.node.command("database restore", &[&file, "--yes"]).await).await.map(drop)
}

/// A dump may fail by another fault, and is then repeated. The step fails if one has met a newer partition, even if it began again.
/// It lasts until a partition has been changed, which the open transaction of a node that has lost power can delay.
async fn dump_while_partitioning(injection: &Injection<'_>) -> Result<()> {
    let bed = injection.bed;
    let machine = bed.servers.first().context("a cluster without nodes")?.machine.lock().await;
    let [primary, _] = &*bed.database.servers.lock().await;
    let file = bed.dir.join("partitioning.dump").display().to_string();
    injection.begin();
    let logged_before = std::fs::read(machine.node.log())?.len();
    let is_over = Cell::new(false);
    let has_changed = Cell::new(false);
    let dumps = async {
        let began = Instant::now();
        let done = loop {
            let done = retry("the dump", async || machine.node.command("database dump", &[&file]).await).await;
            let lasts = if has_changed.get() { injection.step.lasts } else { PATIENCE };
            if done.is_err() || began.elapsed() >= lasts {
                break done;
            }
        };
        is_over.set(true);
        done
    };
    let changes = async {
        for table in ["reading", "missed"].iter().cycle().take_while(|_| !is_over.get()) {
            // Like hearth's own changes, it gives way to a dump that has its locks.
            let statement = format!(
                "SET STATEMENT lock_wait_timeout = 1 FOR ALTER TABLE hearth.{table} \
                 REORGANIZE PARTITION p_future INTO (PARTITION p_future VALUES LESS THAN (MAXVALUE))"
            );
            if Database::administer(primary, &statement).await.is_ok() {
                has_changed.set(true);
            }
        }
    };
    let (dumped, ()) = tokio::join!(dumps, changes);
    let log = std::fs::read(machine.node.log())?;
    let logged = String::from_utf8_lossy(log.get(logged_before..).unwrap_or_default());
    let met = logged.lines().find(|line| line.contains(DEFINITION_CHANGED));
    ensure!(met.is_none(), "a snapshot has met a newer partition: {}", met.unwrap_or_default());
    dumped?;
    ensure!(has_changed.get(), "no partition was changed");
    Ok(())
}

/// What is written to the mount point meanwhile is hidden afterwards.
async fn unmount_archive(injection: &Injection<'_>) -> Result<()> {
    let archive = injection.bed.archive.lock().await;
    let (share, hidden) = (archive.with_extension("share"), archive.with_extension(format!("hidden-{}", now())));
    injection.begin();
    std::fs::rename(&*archive, &share)?;
    std::fs::create_dir_all(&*archive)?;
    injection.last().await;
    std::fs::rename(&*archive, hidden)?;
    Ok(std::fs::rename(share, &*archive)?)
}
