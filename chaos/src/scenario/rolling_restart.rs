//! Three nodes are stopped and started again one after the other, while meters are read.

use std::collections::{BTreeMap, HashMap};
use std::time::Instant;

use anyhow::{Result, ensure};
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::clock::Stamp;
use crate::judge::{self, facts::Facts};
use crate::ledger::{self, AnswerKind, Event};

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "rolling-restart",
    claim: "a rolling restart of three nodes misses no slot and reads no meter twice in one",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

/// Long enough for lines to move, and to move back, after their meters were read.
const INTERVAL_S: u32 = 10;
/// A request that arrives this soon after an unread slot has ended was sent for that slot.
const TRANSIT_MS: i64 = 1_000;

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let balanced = "\n[assigner]\nimbalance_for = \"500ms\"\n".to_owned();
    let plan = SitePlan { nodes: vec![balanced; 3], interval_s: INTERVAL_S, ..SitePlan::default() };
    let mut site = Site::start(setup, &plan).await?;
    // The slot in which the meters were imported may have ended before they could be read.
    let began = Stamp::now().wall / 1_000;
    let ledger = site.field.dir().join(ledger::FILE_NAME);
    let names: Vec<_> = site.cluster.nodes().iter().map(|node| node.name.clone()).collect();
    for name in &names {
        until_all_hold_lines(&site).await?;
        let node = site.cluster.node(name)?;
        node.stop().await?;
        node.start()?;
        site.cluster.until_all_vote(PATIENCE).await?;
    }
    until_all_hold_lines(&site).await?;
    site.until_stored(i64::from(plan.meters)).await?;
    let tables = judge::database::read(&site.database_url).await?;
    let missed = tables.missed.iter().filter(|mark| mark.slot_ms > began).count();
    let report = site.judged(checks).await?;
    let seen = format!("{missed} slots missed, {} unaccounted", report.unaccounted);
    checks.add("no slot is missed", missed + report.unaccounted == 0, seen);
    let (reads, again) = reads(&ledger::read(&ledger)?);
    let seen = format!("{reads} reads, {again} of them of a slot that was read already");
    checks.add("every meter is read once in a slot", again == 0, seen);
    Ok(())
}

async fn until_all_hold_lines(site: &Site) -> Result<()> {
    let began = Instant::now();
    loop {
        let nodes = site.cluster.status().await.unwrap_or_default().nodes;
        if !nodes.is_empty() && nodes.iter().all(|node| node.lines_held > 0) {
            return Ok(());
        }
        ensure!(began.elapsed() < PATIENCE, "a node without lines for {PATIENCE:?}: see the nodes' logs");
        sleep(LOOK_EVERY).await;
    }
}

/// How often meters were read, and how often of it in a slot in which they had been read.
fn reads(events: &[Event]) -> (usize, usize) {
    let facts = Facts::of(events);
    let mut asked = HashMap::new();
    let mut slots = BTreeMap::<_, usize>::new();
    for event in events {
        match event {
            Event::Request(request) => drop(asked.insert(request.id, request.at.wall / 1_000)),
            Event::Answer(answer) if answer.kind == AnswerKind::Reading && !answer.repeat => {
                let at = asked.get(&answer.request).copied().unwrap_or_default();
                let slot_at = |moment| (&answer.meter, facts.slot(&answer.meter, moment).begin);
                let sent_in = Some(slot_at(at - TRANSIT_MS)).filter(|slot| !slots.contains_key(slot));
                *slots.entry(sent_in.unwrap_or_else(|| slot_at(at))).or_default() += 1;
            }
            _ => {}
        }
    }
    let reads: usize = slots.values().sum();
    (reads, reads - slots.len())
}
