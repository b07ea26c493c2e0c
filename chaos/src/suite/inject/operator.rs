//! What an operator does, by the command line and as the manual says. Other faults are active meanwhile, so each command is
//! repeated until it succeeds.

use anyhow::{Context, Result, bail, ensure};
use api_messages::admin::StatusRequest;
use api_messages::admin::cluster_client::ClusterClient;
use serde_json::Value;

use super::Injection;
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
        Fault::SwitchVersion => switch_version(injection).await,
        Fault::FinishUpgrade => finish_upgrade(bed).await,
        other => bail!("{other} is no action of an operator"),
    }
}

pub(super) async fn hearth(bed: &Testbed, args: &[&str]) -> Result<()> {
    retry("the operator's command", async || bed.api.hearth(args).await).await.map(drop)
}

/// Waits for a status, asked for from now on, that has a leader and of which `holds`.
pub(super) async fn until(bed: &Testbed, what: &str, holds: impl Fn(&ClusterStatus) -> bool) -> Result<ClusterStatus> {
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
        // The testbed's servers have no certificate.
        let is_lasting = |code: &str| ["database-rolled-back", "database-clear-text"].contains(&code);
        let is_replayed = status.problems.iter().all(|(code, _)| !code.starts_with("database-") || is_lasting(code));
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
        machine.node.join(&peer, token).await
    })
    .await?;
    machine.take_spool_back()?;
    machine.start(&bed.recorder)?;
    bed.api.list(&server.name, true);
    Ok(())
}

/// The first server stays on the last release until [`finish_upgrade`]: once no node does, the feature level rises, and there is no way back.
async fn switch_version(injection: &Injection<'_>) -> Result<()> {
    let (bed, server) = (injection.bed, injection.server()?);
    let released = bed.programs.released.as_ref().context("this run has no earlier release")?;
    let mut machine = server.machine.lock().await;
    machine.stop(&bed.recorder).await;
    let is_upgrade = machine.node.hearth == *released && server.number > 1;
    machine.node.hearth.clone_from(if is_upgrade { &bed.programs.hearth } else { released });
    machine.start(&bed.recorder)
}

/// Upgrades the remaining nodes one by one, and records when the feature level has risen.
async fn finish_upgrade(bed: &Testbed) -> Result<()> {
    for server in bed.founders() {
        let mut machine = server.machine.lock().await;
        if machine.node.hearth != bed.programs.hearth {
            machine.stop(&bed.recorder).await;
            machine.node.hearth.clone_from(&bed.programs.hearth);
            machine.start(&bed.recorder)?;
            drop(machine);
            until_answers(bed, server).await?;
        }
    }
    let has_risen =
        |status: &ClusterStatus| status.members.iter().all(|node| node.feature_level == status.feature_level);
    until(bed, "the feature level is that of every node", has_risen).await?;
    bed.recorder.with(|history| history.upgraded_at = Some(now()));
    Ok(())
}

/// Waits until a node that has been started answers, and knows a leader.
async fn until_answers(bed: &Testbed, server: &Server) -> Result<()> {
    retry("the node answers", async || {
        let ask = async |console| ClusterClient::new(console).status(StatusRequest::default()).await;
        let status = bed.api.call(&server.name, ask).await?;
        ensure!(status.leader != 0, "{} knows no leader", server.name);
        Ok(())
    })
    .await
}
