//! Who spoke when on which line, as the simulated meters hear it; and whether the cluster is at rest, from which every run begins.
//!
//! ```text
//!   three alive, all vote, one leads -> every line held, none on its way, each node has its share
//!     -> every line was polled by the node that holds it, after all that came true
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use api_messages::admin::{LineCounts, NodeHealth, NodeRole, StatusReply};
use tokio::time::sleep;

use super::{NODES, SETTLE_LIMIT};
use crate::clock::Stamp;
use crate::field::Field;
use crate::ledger::Event;
use crate::programs::{Cluster, LOOK_EVERY};

/// A handle to what was heard; clones share it.
#[derive(Debug, Clone, Default)]
pub struct Observer {
    heard: Arc<Mutex<BTreeMap<String, Vec<Said>>>>,
}

/// A request.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Said {
    /// Its first byte, µs of the monotonic clock.
    at: i64,
    /// Who may have said it.
    by: BTreeSet<String>,
}

impl Observer {
    /// Hears everything said in `field` from now on.
    pub fn watch(field: &Field) -> Self {
        let observer = Self::default();
        let (mut events, own) = (field.follow(), observer.clone());
        // Ends with the field: its ledger is what sends.
        tokio::spawn(async move {
            while let Some(event) = events.recv().await {
                own.note(event);
            }
        });
        observer
    }

    fn note(&self, event: Event) {
        if let Event::Request(request) = event {
            let said = Said { at: request.first.mono, by: request.speaker.names() };
            self.heard().entry(request.line).or_default().push(said);
        }
    }

    fn heard(&self) -> MutexGuard<'_, BTreeMap<String, Vec<Said>>> {
        self.heard.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Forgets everything.
    pub fn forget(&self) {
        self.heard().clear();
    }

    /// When, at `since` or later, somebody who is none of `names` first spoke on `line`.
    pub fn first_of_others(&self, line: &str, names: &BTreeSet<String>, since: Stamp) -> Option<i64> {
        self.first(line, since, |by| !by.is_empty() && by.is_disjoint(names))
    }

    /// When, at `since` or later, one of `names` first spoke on `line`.
    pub fn first_of(&self, line: &str, names: &BTreeSet<String>, since: Stamp) -> Option<i64> {
        self.first(line, since, |by| !by.is_disjoint(names))
    }

    fn first(&self, line: &str, since: Stamp, is_meant: impl Fn(&BTreeSet<String>) -> bool) -> Option<i64> {
        let heard = self.heard();
        let said = heard.get(line)?.iter().filter(|said| said.at >= since.mono && is_meant(&said.by));
        said.map(|said| said.at).min()
    }
}

/// A node has its share with at least this many percent of what an even spread would give it: lines differ in weight.
const LEAST_SHARE_PERCENT: u64 = 50;

/// What is waited for.
#[derive(Debug)]
pub struct Settled<'a> {
    observer: &'a Observer,
    lines: u64,
}

impl<'a> Settled<'a> {
    /// A cluster that holds and polls so many lines.
    pub fn new(observer: &'a Observer, lines: u32) -> Self {
        Self { observer, lines: u64::from(lines) }
    }

    /// Waits until `cluster` is at rest.
    pub async fn wait(&self, cluster: &Cluster) -> Result<()> {
        let began = Instant::now();
        self.observer.forget();
        // Only what is polled after the lines came to rest counts.
        let mut quiet_since = None;
        loop {
            let missing = match self.look(cluster, &mut quiet_since).await {
                Ok(()) => return Ok(()),
                Err(missing) => missing,
            };
            if began.elapsed() > SETTLE_LIMIT {
                return Err(missing.context(format!("not at rest within {SETTLE_LIMIT:?}")));
            }
            sleep(LOOK_EVERY * 4).await;
        }
    }

    async fn look(&self, cluster: &Cluster, quiet_since: &mut Option<Stamp>) -> Result<()> {
        let status = cluster.status().await.context("no node tells the status")?;
        let quiet = all_vote(&status).and_then(|()| self.all_held(&status));
        if let Err(missing) = quiet {
            *quiet_since = None;
            return Err(missing);
        }
        let since = *quiet_since.get_or_insert_with(Stamp::now);
        self.all_polled(cluster, &status, since).await
    }

    fn all_held(&self, status: &StatusReply) -> Result<()> {
        let counts = status.lines.unwrap_or_default();
        let LineCounts { held, moving, orphaned, .. } = counts;
        ensure!(held == self.lines, "{held} of {} lines are held, {moving} move, {orphaned} have no node", self.lines);
        let least = (self.lines * LEAST_SHARE_PERCENT / 100 / u64::from(NODES)).max(1);
        let poor = status.nodes.iter().find(|node| u64::from(node.lines_held) < least);
        let poor = poor.map(|node| format!("{} holds {} lines", node.name, node.lines_held));
        ensure!(poor.is_none(), "{}: expected at least {least}", poor.unwrap_or_default());
        Ok(())
    }

    async fn all_polled(&self, cluster: &Cluster, status: &StatusReply, since: Stamp) -> Result<()> {
        let lines = cluster.lines().await.context("no node lists the lines")?;
        for line in lines {
            let name = line.spec.map(|spec| spec.name).unwrap_or_default();
            let owner = status.nodes.iter().find(|node| node.id == line.node).map(|node| &node.name);
            let owner = cluster.up().find(|node| Some(&node.name) == owner);
            let owner = owner.with_context(|| format!("line {name} is held by nobody who runs"))?;
            let polled = self.observer.first_of(&name, &owner.names(), since).is_some();
            ensure!(polled, "line {name} is not polled by node {}, which holds it", owner.name);
        }
        Ok(())
    }
}

fn all_vote(status: &StatusReply) -> Result<()> {
    let votes = |role| role == NodeRole::Leader as i32 || role == NodeRole::Voter as i32;
    let alive = |health| health == NodeHealth::Alive as i32;
    let fit = status.nodes.iter().filter(|node| votes(node.role) && alive(node.health)).count();
    ensure!(fit == usize::from(NODES), "{fit} of {NODES} nodes are alive and vote");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(names: &[&str]) -> BTreeSet<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    #[test]
    fn only_a_known_stranger_after_the_moment_counts_as_another() {
        let observer = Observer::default();
        let say = |at, by: &[&str]| Said { at, by: names(by) };
        let said = vec![say(5, &["b"]), say(10, &["a"]), say(11, &[]), say(12, &["a", "b"]), say(13, &["b"])];
        observer.heard().insert("north".to_owned(), said);
        let since = Stamp { mono: 10, wall: 0 };
        assert_eq!(observer.first_of_others("north", &names(&["a"]), since), Some(13));
        assert_eq!(observer.first_of("north", &names(&["b"]), since), Some(12));
        assert_eq!(observer.first_of_others("south", &names(&["a"]), since), None);
        observer.forget();
        assert_eq!(observer.first_of("north", &names(&["b"]), since), None);
    }
}
