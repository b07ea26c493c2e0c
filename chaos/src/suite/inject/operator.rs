//! What an operator does, by the command line and as the manual says. Other faults are active meanwhile, so each command is
//! repeated until it succeeds.

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use super::Injection;
use crate::random::secret;
use crate::suite::fault::Fault;
use crate::suite::history::{ClusterStatus, now};
use crate::suite::retry::retry;
use crate::suite::schedule::Role;
use crate::suite::testbed::{Machine, Server, Testbed};

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    let bed = injection.bed;
    let _only = bed.one_operator.lock().await;
    injection.begin();
    match injection.step.fault {
        Fault::Drain => {
            let name = &injection.server()?.name;
            hearth(bed, &["node", "drain", name]).await?;
            injection.last().await;
            hearth(bed, &["node", "resume", name]).await
        }
        Fault::Join => {
            let server = bed.servers.last().context("a server that is free")?;
            join(bed, server, &mut *server.machine.lock().await, false).await?;
            injection.last().await;
            retire(bed, server, &mut *server.machine.lock().await).await
        }
        Fault::Remove => {
            // Of two voters, none may stop.
            until_all_vote(bed).await?;
            let server = injection.server()?;
            let mut machine = server.machine.lock().await;
            retire(bed, server, &mut machine).await?;
            injection.last().await;
            join(bed, server, &mut machine, false).await
        }
        Fault::TransferLeader => hearth(bed, &["node", "transfer-leader"]).await,
        Fault::RotateAuthority => {
            hearth(bed, &["authority", "replace", "--yes"]).await?;
            hearth(bed, &["authority", "remove-old", "--yes"]).await
        }
        Fault::Restore | Fault::RestorePlant | Fault::Recover => revert(injection).await,
        Fault::SwitchVersion => switch_version(injection).await,
        other => bail!("{other} is no action of an operator"),
    }
}

async fn hearth(bed: &Testbed, args: &[&str]) -> Result<()> {
    retry("the operator's command", async || bed.api.hearth(args).await).await.map(drop)
}

/// Waits for a status, asked for from now on, that has a leader and of which `holds`.
async fn until(bed: &Testbed, what: &str, holds: impl Fn(&ClusterStatus) -> bool) -> Result<ClusterStatus> {
    let since = now();
    retry(what, async || {
        let status = bed.recorder.with(|history| history.statuses.last().cloned()).unwrap_or_default();
        ensure!(status.at >= since && !status.leader.is_empty() && holds(&status), "the status is {status:?}");
        Ok(status)
    })
    .await
}

pub async fn until_all_vote(bed: &Testbed) -> Result<()> {
    let voters = |status: &ClusterStatus| status.members.iter().filter(|node| node.is_voter && node.is_alive).count();
    until(bed, "three voters are alive", |status| voters(status) >= 3).await.map(drop)
}

/// Drains a node, waits for its spool, and stops and removes it.
async fn retire(bed: &Testbed, server: &Server, machine: &mut Machine) -> Result<()> {
    hearth(bed, &["node", "drain", &server.name]).await?;
    // The node takes its replay window with it, so the database must not go back behind this moment.
    let _database = bed.database.servers.lock().await;
    let since = now();
    let is_idle = |status: &ClusterStatus| {
        let is_empty =
            status.members.iter().any(|node| node.name == server.name && node.lines == 0 && node.spooled == 0);
        let is_written = status.members.iter().all(|node| node.spooled == 0 || node.oldest_spooled > since);
        let is_replayed =
            status.problems.iter().all(|(code, _)| !code.starts_with("database-") || code == "database-rolled-back");
        is_empty && is_written && is_replayed
    };
    until(bed, "the node has no lines and an empty spool", is_idle).await?;
    machine.stop(&bed.recorder).await;
    // Gateways have delivered to it until it stopped.
    if remove(bed, server).await? {
        bed.recorder.with(|history| history.accepted_losses.push((now(), server.name.clone())));
    }
    Ok(())
}

/// Removes a node that does not run, if it is a member. Says whether that took `--accept-loss`.
pub async fn remove(bed: &Testbed, server: &Server) -> Result<bool> {
    bed.api.list(&server.name, false);
    let mut accepts_loss = false;
    retry("the removal", async || {
        if until(bed, "a status", |_| true).await?.members.iter().any(|node| node.name == server.name) {
            // Its spool is empty, or is carried over to its successor.
            let remove = ["node", "remove", &server.name, "--yes"];
            if bed.api.hearth(&remove).await.is_err() {
                accepts_loss = true;
                bed.api.hearth(&[&remove[..], &["--accept-loss"]].concat()).await?;
            }
        }
        Ok(accepts_loss)
    })
    .await
}

/// Lets a server that is no member join as a new node.
pub async fn join(bed: &Testbed, server: &Server, machine: &mut Machine, keeps_spool: bool) -> Result<()> {
    let mut is_first_attempt = true;
    retry("the join", async || {
        // An attempt whose answer was lost may have left a member of this name.
        if !std::mem::take(&mut is_first_attempt) {
            remove(bed, server).await?;
        }
        machine.wipe(keeps_spool)?;
        let created: Value =
            serde_json::from_str(&bed.api.hearth(&["token", "create", "--for", "node", "-o", "json"]).await?)?;
        let token = created.get("token").and_then(Value::as_str).context("no token")?;
        let peer = bed.server(Role::Leader)?.address.to_string();
        machine.node.command("join", &["--peer", &peer, "--token", token]).await
    })
    .await?;
    machine.take_spool_back()?;
    machine.start(&bed.recorder)?;
    bed.api.list(&server.name, true);
    Ok(())
}

/// Kills all nodes, and makes a new cluster of one, which the others join with their spools.
async fn revert(injection: &Injection<'_>) -> Result<()> {
    let (bed, survivor) = (injection.bed, injection.server()?);
    let backup = bed.dir.join(format!("{}.backup", now())).display().to_string();
    let is_restore = injection.step.fault != Fault::Recover;
    let dump = (injection.step.fault == Fault::RestorePlant).then(|| format!("{backup}.dump"));
    // Only an encrypted backup has the keys of the radio meters.
    let passphrase = bed.dir.join("passphrase").display().to_string();
    if is_restore {
        std::fs::write(&passphrase, secret()?).with_context(|| passphrase.clone())?;
        hearth(bed, &["backup", "create", &backup, "--passphrase-file", &passphrase]).await?;
    }
    if let Some(dump) = &dump {
        let machine = survivor.machine.lock().await;
        retry("the dump", async || machine.node.command("database dump", &[dump]).await).await?;
    }
    injection.last().await;
    let mut machines = Vec::new();
    for server in bed.founders() {
        machines.push((server, server.machine.lock().await));
    }
    for (server, machine) in &mut machines {
        machine.kill(&bed.recorder).await?;
        bed.api.list(&server.name, server.number == survivor.number);
    }
    injection.reverted_at.set(Some(now()));
    machines.sort_by_key(|(server, _)| server.number != survivor.number);
    let ((_, first), others) = machines.split_first_mut().context("a cluster without nodes")?;
    if let Some(dump) = &dump {
        let _servers = bed.database.servers.lock().await;
        retry("the restore", async || first.node.command("database restore", &[dump, "--yes"]).await).await?;
    }
    if is_restore {
        first.wipe(true)?;
        first.node.command("backup restore", &[&backup, "--passphrase-file", &passphrase, "--yes"]).await?;
        first.take_spool_back()?;
    } else {
        first.node.command("recover", &["--yes"]).await?;
    }
    first.start(&bed.recorder)?;
    until(bed, "the survivor leads", |_| true).await?;
    for (server, machine) in others {
        join(bed, server, machine, true).await?;
    }
    acknowledge_restore(bed).await
}

/// This operator does not know which links were revoked since, and so revokes all.
async fn acknowledge_restore(bed: &Testbed) -> Result<()> {
    retry("the acknowledgement", async || {
        let answer = bed.api.hearth(&["database", "acknowledge", "--revoke-links"]).await;
        // An attempt that got no answer may have done it.
        let status = until(bed, "a status", |_| true).await?;
        ensure!(status.problems.iter().all(|(code, _)| code != "cluster-restored"), "{answer:?}");
        Ok(())
    })
    .await
}

/// The first server stays on the last release: once no node does, the feature level rises, and there is no way back.
async fn switch_version(injection: &Injection<'_>) -> Result<()> {
    let (bed, server) = (injection.bed, injection.server()?);
    let released = bed.programs.released.as_ref().context("this run has no earlier release")?;
    let mut machine = server.machine.lock().await;
    machine.stop(&bed.recorder).await;
    let is_upgrade = machine.node.hearth == *released && server.number > 1;
    machine.node.hearth.clone_from(if is_upgrade { &bed.programs.hearth } else { released });
    machine.start(&bed.recorder)
}
