//! Two of three nodes are lost, and come back after the third was recovered.

use anyhow::{Result, anyhow};
use mysql_async::prelude::Queryable as _;

use super::operator::{Wait, hearth, refused, rejoin_others, until_read};
use super::{Checks, Scenario, Setup, Site, SitePlan};

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "quorum-lost",
    claim: "one survivor becomes a working cluster, former members are refused, and their spools are not lost",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

const RECOVER: &str = "recover --config node-1/config.toml";
const METERS: u32 = 12;

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let mut site = Site::start(setup, &SitePlan { lines: 3, meters: METERS, ..SitePlan::default() }).await?;
    let meters = hearth(setup, &site, "meter export -").await?;
    let confirmed = format!("{RECOVER} --yes");
    refused(checks, "a running node is not recovered", hearth(setup, &site, &confirmed).await, "in use by process");
    kill_two_with_full_spools(&mut site).await?;
    site.cluster.node("node-1")?.kill().await?;
    site.cluster.node("node-2")?.start()?;
    let wait = Wait::until("node-2 answers");
    while site.cluster.node("node-2")?.status(true).await.is_none() {
        wait.pause().await?;
    }
    refused(checks, "the status says what is at stake", hearth(setup, &site, "status").await, "no meter is being read");
    refused(checks, "another running member prevents it", hearth(setup, &site, &confirmed).await, "stop it first");
    site.cluster.kill_all().await?;
    refused(checks, "it needs a confirmation", hearth(setup, &site, RECOVER).await, "add --yes");
    let preview = hearth(setup, &site, &format!("{RECOVER} --dry-run")).await?;
    checks.add("the preview shows the state", preview.contains("3 lines, 12 meters"), preview.replace('\n', "; "));

    hearth(setup, &site, &confirmed).await?;
    site.cluster.node("node-1")?.start()?;
    until_read(&site, METERS.into()).await?;
    checks.add("the survivor has all meters", hearth(setup, &site, "meter export -").await? == meters, METERS);
    let returned = site.cluster.node("node-2")?.command("serve", &[]).await;
    refused(checks, "the survivor refuses a former member", returned, "was removed from the cluster");
    site.cluster.node("node-1")?.stop().await?;
    refused(checks, "the database refuses a quorum of them", former_quorum(&mut site).await, "is a former member");

    site.cluster.node("node-1")?.start()?;
    until_read(&site, METERS.into()).await?;
    rejoin_others(setup, &mut site).await?;
    site.judged(checks).await.map(drop)
}

async fn kill_two_with_full_spools(site: &mut Site) -> Result<()> {
    let mut blocker = site.administrator().await?;
    blocker.query_drop("FLUSH TABLES WITH READ LOCK").await?;
    let wait = Wait::until("readings wait in the spools");
    loop {
        let reports = site.cluster.status().await.unwrap_or_default().nodes.into_iter().filter_map(|node| node.report);
        if reports.map(|report| report.spool_records).sum::<u64>() >= u64::from(METERS) * 2 {
            break;
        }
        wait.pause().await?;
    }
    for name in ["node-2", "node-3"] {
        site.cluster.node(name)?.kill().await?;
    }
    Ok(blocker.disconnect().await?)
}

/// Starts both former members. The error is what the first to stop has said.
async fn former_quorum(site: &mut Site) -> Result<()> {
    for name in ["node-2", "node-3"] {
        site.cluster.node(name)?.start()?;
    }
    let wait = Wait::until("their leader stops");
    loop {
        if let Some(said) = site.cluster.ended() {
            site.cluster.kill_all().await?;
            return Err(anyhow!(said));
        }
        wait.pause().await?;
    }
}
