//! A follower is cloned and rolled back; then all nodes get other addresses at once.

use anyhow::{Context, Result};

use super::operator::{Wait, copy, edit_config, hearth, node_at, refused, until_read};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::programs::Host;

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "nodes-moved",
    claim: "a clone is refused by name, a rolled-back follower catches up, and nodes at new addresses find one another",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

const METERS: u32 = 12;

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let mut site = Site::start(setup, &SitePlan { lines: 3, meters: METERS, ..SitePlan::default() }).await?;
    clone_and_roll_back(setup, &mut site, checks).await?;
    move_all(setup, &mut site, checks).await?;
    site.judged(checks).await.map(drop)
}

async fn clone_and_roll_back(setup: &Setup, site: &mut Site, checks: &mut Checks) -> Result<()> {
    let number = if site.cluster.status().await.context("no status")?.leader == 2 { 3 } else { 2 };
    let name = format!("node-{number}");
    let clone = node_at(setup, site, &setup.dir.join("clone"), number, Host::here(9)?)?;
    let follower = site.cluster.node(&name)?;
    follower.stop().await?;
    copy(&follower.data_dir(), &clone.data_dir()).await?;
    follower.start()?;
    until_caught_up(site, &name).await?;
    for user in 0..5 {
        hearth(setup, site, &format!("user set user-{user} --role viewer")).await?;
    }
    let words = format!("({name}) is already running at {}", site.cluster.node(&name)?.address);
    refused(checks, "the clone is refused by name", clone.command("serve", &[]).await, &words);
    until_read(site, METERS.into()).await?;

    let follower = site.cluster.node(&name)?;
    follower.stop().await?;
    copy(&clone.data_dir(), &follower.data_dir()).await?;
    follower.start_with(&["--accept-lost-entries"])?;
    until_caught_up(site, &name).await?;
    until_read(site, METERS.into()).await?;
    let ended = site.cluster.ended();
    checks.add(
        "the follower catches up, and no node stops",
        ended.is_none(),
        ended.as_deref().unwrap_or("3 nodes run"),
    );
    Ok(())
}

/// Until the node answers for the cluster, which needs the whole log, and holds a line.
async fn until_caught_up(site: &mut Site, name: &str) -> Result<()> {
    let (node, wait) = (site.cluster.node(name)?, Wait::until("the follower has caught up, and holds a line"));
    while !node
        .status(false)
        .await
        .unwrap_or_default()
        .nodes
        .iter()
        .any(|node| node.name == name && node.lines_held > 0)
    {
        wait.pause().await?;
    }
    Ok(())
}

/// Two nodes exchange their addresses, and the third gets a new one.
async fn move_all(setup: &Setup, site: &mut Site, checks: &mut Checks) -> Result<()> {
    site.cluster.kill_all().await?;
    let addresses =
        [site.cluster.node("node-2")?.address, site.cluster.node("node-1")?.address, Host::here(4)?.address];
    let wanted = addresses.map(|address| address.to_string());
    for (number, address) in (1..).zip(addresses) {
        let moved = node_at(setup, site, &setup.dir, number, Host { address, enter: Vec::new() })?;
        edit_config(&moved, "[node]", &format!("[node]\npeers = {wanted:?}"))?;
        *site.cluster.node(&format!("node-{number}"))? = moved;
    }
    site.cluster.start_all()?;
    let wait = Wait::until("all new addresses are registered");
    while !site.cluster.status().await.unwrap_or_default().nodes.iter().map(|node| &node.address).eq(&wanted) {
        wait.pause().await?;
    }
    until_read(site, METERS.into()).await?;
    let ended = site.cluster.ended();
    checks.add("all nodes run at their new addresses", ended.is_none(), ended.unwrap_or_else(|| wanted.join(", ")));
    Ok(())
}
