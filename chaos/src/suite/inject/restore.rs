//! An operator restores the cluster or the whole plant, or recovers the cluster, as docs/operate/recovery.md says.
//!
//! ```text
//!   backup, dump --> redecode --> restore --> import a meter --> restore the same again --> the others join --> keep the links
//! ```

use anyhow::{Context, Result, ensure};
use tokio::sync::MutexGuard;

use super::Injection;
use super::operator::{hearth, join, until};
use crate::random::secret;
use crate::suite::fault::Fault;
use crate::suite::history::{Ms, now};
use crate::suite::plant::{DOUBLING_PROFILE, REDECODED_LINE};
use crate::suite::retry::retry;
use crate::suite::testbed::{Machine, Server, Testbed};
use crate::suite::workload;

/// The files that a restore needs.
struct Saved {
    backup: String,
    /// Only an encrypted backup has the keys of the radio meters.
    passphrase: String,
    /// For the whole plant.
    dump: Option<Dump>,
}

struct Dump {
    file: String,
    /// It has every change that was answered before.
    began: Ms,
}

/// Kills all nodes, and makes a new cluster of one, which the others join with their spools.
pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    let bed = injection.bed;
    let _only = bed.one_operator.lock().await;
    injection.begin();
    let survivor = injection.server()?;
    let saved = if injection.step.fault == Fault::Recover { None } else { Some(save(injection).await?) };
    let dump = saved.as_ref().and_then(|saved| saved.dump.as_ref());
    if dump.is_some() {
        // The restore takes these wrong values back, and those who follow the feed have to be told.
        let selector = format!("line={REDECODED_LINE}");
        hearth(bed, &["reading", "redecode", "--for", &selector, "--profile", DOUBLING_PROFILE, "--yes"]).await?;
    }
    injection.last().await;
    // The manual says to check the clock first, and a restore refuses one that is behind.
    let _right_clocks = bed.one_wrong_clock.lock().await;
    let mut machines = kill_all(bed, survivor).await?;
    injection.revert();
    let ((_, first), others) = machines.split_first_mut().context("a cluster without nodes")?;
    if let Some(saved) = &saved {
        restore(bed, first, saved).await?;
        // The operator makes a mistake while entering the lost changes, and starts again.
        workload::import_between_restores(bed).await?;
        first.kill(&bed.recorder).await?;
        injection.revert();
        restore(bed, first, saved).await?;
    } else {
        first.node.command("recover", &["--yes"]).await?;
        start(bed, first).await?;
    }
    if let Some(dump) = dump {
        workload::repeat_withdrawals(bed, dump.began).await?;
    }
    for (server, machine) in others {
        join(bed, server, machine, true).await?;
    }
    keep_links(bed).await
}

async fn save(injection: &Injection<'_>) -> Result<Saved> {
    let bed = injection.bed;
    let backup = bed.dir.join(format!("{}.backup", now())).display().to_string();
    let passphrase = bed.dir.join("passphrase").display().to_string();
    std::fs::write(&passphrase, secret()?).with_context(|| passphrase.clone())?;
    injection.begin_copy();
    hearth(bed, &["backup", "create", &backup, "--passphrase-file", &passphrase, "--without-database"]).await?;
    let dump =
        (injection.step.fault == Fault::RestorePlant).then(|| Dump { file: format!("{backup}.dump"), began: now() });
    if let Some(dump) = &dump {
        let machine = injection.server()?.machine.lock().await;
        retry("the dump", async || machine.node.command("database dump", &[&dump.file]).await).await?;
    }
    Ok(Saved { backup, passphrase, dump })
}

/// Returns the founders with their machines, the `survivor` first.
async fn kill_all<'a>(bed: &'a Testbed, survivor: &Server) -> Result<Vec<(&'a Server, MutexGuard<'a, Machine>)>> {
    let mut machines = Vec::new();
    for server in bed.founders() {
        machines.push((server, server.machine.lock().await));
    }
    for (server, machine) in &mut machines {
        machine.kill(&bed.recorder).await?;
        bed.api.list(&server.name, server.number == survivor.number);
    }
    machines.sort_by_key(|(server, _)| server.number != survivor.number);
    Ok(machines)
}

/// Returns once the restored node leads.
async fn restore(bed: &Testbed, machine: &mut Machine, saved: &Saved) -> Result<()> {
    if let Some(dump) = &saved.dump {
        let _servers = bed.database.servers.lock().await;
        retry("the restore", async || machine.node.command("database restore", &[&dump.file, "--yes"]).await).await?;
    }
    machine.wipe(true)?;
    machine.node.command("backup restore", &[&saved.backup, "--passphrase-file", &saved.passphrase, "--yes"]).await?;
    machine.take_spool_back()?;
    start(bed, machine).await
}

async fn start(bed: &Testbed, machine: &mut Machine) -> Result<()> {
    machine.start(&bed.recorder)?;
    until(bed, "the survivor leads", |_| true).await.map(drop)
}

/// The database has every revocation by now.
async fn keep_links(bed: &Testbed) -> Result<()> {
    retry("the acknowledgement", async || {
        let answer = bed.api.hearth(&["database", "acknowledge", "--keep-links"]).await;
        // An attempt that got no answer may have done it.
        let status = until(bed, "a status", |_| true).await?;
        ensure!(status.problems.iter().all(|(code, _)| code != "cluster-restored"), "{answer:?}");
        Ok(())
    })
    .await
}
