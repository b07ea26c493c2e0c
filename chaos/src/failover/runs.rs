//! One run without a leader, and one without a follower.
//!
//! ```text
//!   leader killed   --> the survivors are asked for one command, again and again --> it is taken
//!   follower killed --> its lines                                                --> others poll them
//! ```

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::{NodeRole, SubmitCommandRequest};
use futures::future::{join, select_ok};
use tokio::time::{sleep, timeout};

use super::RUN_LIMIT;
use super::observer::Observer;
use crate::clock::Stamp;
use crate::programs::{Cluster, Console, Node};
use crate::random::Random;

/// For one attempt at a command; doubled with every attempt that gets no answer: on a slow machine none would get one.
const ATTEMPT_LIMIT: Duration = Duration::from_millis(200);
/// The pause after an attempt that was refused.
const ATTEMPT_PAUSE: Duration = Duration::from_millis(5);
/// From look to look for a new leader.
const LOOK_EVERY: Duration = Duration::from_millis(10);
/// Nobody waits for the command longer than this, ms.
const DEADLINE_MS: u64 = 60_000;

/// How long it took, from the kill; or what did not come about.
#[derive(Debug)]
pub struct LeaderRun {
    /// Until a command was taken.
    pub command: Result<Duration>,
    /// Until a survivor knew a new leader.
    pub elected: Result<Duration>,
}

/// Kills the leader, measures, and starts it again.
pub async fn without_leader(cluster: &mut Cluster, meter: &str, key: &str) -> Result<LeaderRun> {
    let status = cluster.status().await.context("no node tells the status")?;
    let leader = status.nodes.iter().find(|node| node.role == NodeRole::Leader as i32).context("nobody leads")?;
    let began = Instant::now();
    cluster.node(&leader.name)?.kill().await?;
    let request = SubmitCommandRequest {
        meter: meter.into(),
        action: "read-now".into(),
        deadline_ms: DEADLINE_MS,
        key: key.into(),
        ..Default::default()
    };
    let taken = select_ok(cluster.up().map(|node| Box::pin(submit(node.commands(), request.clone(), began))));
    let elected = select_ok(cluster.up().map(|node| Box::pin(follows_another(node, leader.id, began))));
    let (command, elected) = join(taken, elected).await;
    let run = LeaderRun { command: command.map(|(time, _)| time), elected: elected.map(|(time, _)| time) };
    cluster.node(&leader.name)?.start()?;
    Ok(run)
}

async fn submit(mut node: CommandsClient<Console>, request: SubmitCommandRequest, began: Instant) -> Result<Duration> {
    let mut limit = ATTEMPT_LIMIT;
    loop {
        let refused = match timeout(limit, node.submit(request.clone())).await {
            Ok(Ok(_)) => return Ok(began.elapsed()),
            Ok(Err(status)) => status.message().to_owned(),
            Err(_) => {
                limit *= 2;
                "no answer".to_owned()
            }
        };
        ensure!(began.elapsed() < RUN_LIMIT, "no command was taken within {RUN_LIMIT:?}: {refused}");
        sleep(ATTEMPT_PAUSE).await;
    }
}

async fn follows_another(node: &Node, dead: u64, began: Instant) -> Result<Duration> {
    loop {
        let leader = node.status(true).await.map_or(0, |status| status.leader);
        if leader != 0 && leader != dead {
            return Ok(began.elapsed());
        }
        ensure!(began.elapsed() < RUN_LIMIT, "no new leader was seen within {RUN_LIMIT:?}");
        sleep(LOOK_EVERY).await;
    }
}

/// How long it took, from the kill.
#[derive(Debug, Clone, Copy)]
pub struct Taken {
    /// Until another node polled the first of its lines.
    pub first: Duration,
    /// Until another node had polled the last of them.
    pub last: Duration,
}

/// What became of a run.
#[derive(Debug)]
pub struct NodeRun {
    /// How many lines lost their node.
    pub lines: usize,
    /// How long it took; or what did not come about.
    pub taken: Result<Taken>,
}

/// Kills a follower that holds lines, measures, and starts it again.
pub async fn without_follower(cluster: &mut Cluster, observer: &Observer, random: &mut Random) -> Result<NodeRun> {
    let status = cluster.status().await.context("no node tells the status")?;
    let is_meant = |role| role == NodeRole::Voter as i32;
    let fit: Vec<_> = status.nodes.iter().filter(|node| is_meant(node.role) && node.lines_held > 0).collect();
    let victim = *random.pick(&fit).context("no follower holds lines")?;
    let lines = cluster.lines().await.context("no node lists the lines")?;
    let lines = lines.into_iter().filter(|line| line.node == victim.id).filter_map(|line| Some(line.spec?.name));
    let lines: Vec<String> = lines.collect();
    ensure!(!lines.is_empty(), "{} lost its lines before it was killed", victim.name);
    observer.forget();
    let process = cluster.node(&victim.name)?;
    let names = process.names();
    let killed = process.kill().await?;
    let taken = taken_over(observer, &lines, &names, killed).await;
    cluster.node(&victim.name)?.start()?;
    Ok(NodeRun { lines: lines.len(), taken })
}

async fn taken_over(observer: &Observer, lines: &[String], dead: &BTreeSet<String>, killed: Stamp) -> Result<Taken> {
    loop {
        let polled = lines.iter().filter_map(|line| observer.first_of_others(line, dead, killed));
        let after = |moment: i64| Duration::from_micros(u64::try_from(moment - killed.mono).unwrap_or(0));
        let polled: Vec<Duration> = polled.map(after).collect();
        match (polled.iter().min(), polled.iter().max()) {
            (Some(first), Some(last)) if polled.len() == lines.len() => {
                return Ok(Taken { first: *first, last: *last });
            }
            _ => {}
        }
        let (done, all) = (polled.len(), lines.len());
        ensure!(killed.elapsed() < RUN_LIMIT, "{done} of {all} lines are polled by others within {RUN_LIMIT:?}");
        sleep(LOOK_EVERY).await;
    }
}
