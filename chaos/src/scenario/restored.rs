//! A cluster goes back in time while its database does not: by a backup, or by a copy of a data directory.

use anyhow::{Context, Result};
use api_messages::admin::{LineSpec, MeterSpec};
use serde_json::Value;

use super::operator::{
    Wait, copy, edit_config, hearth, import_line, list, move_away, refused, rejoin_others, take_spool, until_read,
    until_true,
};
use super::site::PATIENCE;
use super::{Checks, Scenario, Setup, Site, SitePlan};

/// See the claim.
pub const FROM_BACKUP: Scenario = Scenario {
    name: "backup-restored",
    claim: "three lost nodes come back from an older backup, reuse no id, and run no old command",
    own_network: false,
    run: |setup, checks| Box::pin(from_backup(setup, checks)),
};

/// See the claim.
pub const FROM_COPY: Scenario = Scenario {
    name: "folder-restored",
    claim: "a node on an older copy of its data directory reuses no id and runs no old command, even with the database away",
    own_network: false,
    run: |setup, checks| Box::pin(from_copy(setup, checks)),
};

/// Each of the three lines has four meters.
fn plan(nodes: usize) -> SitePlan {
    SitePlan { nodes: vec![String::new(); nodes], lines: 3, meters: 12, ..SitePlan::default() }
}

async fn from_backup(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let mut site = Site::start_without_meters(setup, &plan(3)).await?;
    before_saving(setup, &site).await?;
    hearth(setup, &site, "backup create saved.backup").await?;
    after_saving(setup, &site).await?;
    site.cluster.kill_all().await?;
    let restore = "backup restore saved.backup --config node-1/config.toml --yes";
    refused(checks, "no data directory is overwritten", hearth(setup, &site, restore).await, "move it away");
    let former = move_away(site.cluster.node("node-1")?)?;
    hearth(setup, &site, restore).await?;
    take_spool(site.cluster.node("node-1")?, &former)?;
    site.cluster.node("node-1")?.start()?;
    until_read(&site, 8).await?;
    rejoin_others(setup, &mut site).await?;
    change_after_restore(setup, &site, checks).await?;
    check_restored(setup, site, checks).await
}

async fn from_copy(setup: &Setup, checks: &mut Checks) -> Result<()> {
    const NOWHERE: &str = "mysql://hearth@127.0.0.1:1/hearth";
    let mut site = Site::start_without_meters(setup, &plan(1)).await?;
    let (saved, url) = (setup.dir.join("copy"), site.database_url.clone());
    before_saving(setup, &site).await?;
    let node = site.cluster.node("node-1")?;
    node.stop().await?;
    copy(&node.data_dir(), &saved).await?;
    node.start()?;
    until_read(&site, 4).await?;
    let state = first_command(setup, &site).await?;
    checks.add("an ordinary restart keeps an open command", state == "queued", state);
    after_saving(setup, &site).await?;

    let node = site.cluster.node("node-1")?;
    node.stop().await?;
    copy(&saved, &node.data_dir()).await?;
    edit_config(node, &url, NOWHERE)?;
    node.start()?;
    let wait = Wait::until("the status says that the old command is held");
    while !site
        .cluster
        .status()
        .await
        .unwrap_or_default()
        .problems
        .iter()
        .any(|problem| problem.code == "commands-held")
    {
        wait.pause().await?;
    }
    refused(checks, "without the database no line is added", import_line(&site, 2).await, "which ids are free");
    change_after_restore(setup, &site, checks).await?;
    let node = site.cluster.node("node-1")?;
    node.kill().await?;
    edit_config(node, NOWHERE, &url)?;
    node.start()?;
    until_read(&site, 8).await?;
    check_restored(setup, site, checks).await
}

/// One line is read, and a valve command waits on a line that no node may hold.
async fn before_saving(setup: &Setup, site: &Site) -> Result<()> {
    site.cluster.until_all_vote(PATIENCE).await?;
    import_line(site, 0).await?;
    let [name, endpoint, dialect, address] =
        ["valve", "tcp://127.0.0.1:1", "cjt188", "00000000000001"].map(str::to_owned);
    let requires = [("site".to_owned(), "none".to_owned())].into();
    site.cluster.import_lines(vec![LineSpec { name: name.clone(), endpoint, requires, ..LineSpec::default() }]).await?;
    site.cluster
        .import_meters(vec![MeterSpec { line: name.clone(), name, dialect, address, ..MeterSpec::default() }])
        .await?;
    hearth(setup, site, "command submit valve valve-close --deadline 1h --yes").await?;
    until_read(site, 4).await
}

/// What the restore takes back: a line with its meters, the end of the command, a second command, a schedule and a user.
async fn after_saving(setup: &Setup, site: &Site) -> Result<()> {
    import_line(site, 1).await?;
    for line in [
        "command cancel 1",
        "command submit valve valve-open --yes",
        "meter set valve schedule=every~1h --yes",
        "user set lost --role viewer",
    ] {
        hearth(setup, site, line).await?;
    }
    hearth(setup, site, "database flush").await?;
    until_true(site, "SELECT COUNT(*) FROM duty WHERE due_until IS NOT NULL").await?;
    until_read(site, 8).await
}

async fn change_after_restore(setup: &Setup, site: &Site, checks: &mut Checks) -> Result<()> {
    hearth(setup, site, "user set later --role admin").await?;
    hearth(setup, site, "command submit valve valve-open --yes").await?;
    let open = list(setup, site, "command list --open", "commands").await?;
    let newest = open.iter().filter_map(|command| command.get("id")?.as_u64()).max().unwrap_or(0);
    checks.add("no command id is reused", newest > 2, newest);
    Ok(())
}

async fn first_command(setup: &Setup, site: &Site) -> Result<String> {
    let shown: Value = serde_json::from_str(&hearth(setup, site, "command show 1 -o json").await?)?;
    shown.get("state").and_then(Value::as_str).map(str::to_owned).with_context(|| format!("no state in {shown}"))
}

async fn check_restored(setup: &Setup, site: Site, checks: &mut Checks) -> Result<()> {
    import_line(&site, 2).await?;
    until_read(&site, 12).await?;
    let state = first_command(setup, &site).await?;
    checks.add("the old valve command has ended", state == "unknown", state);
    hearth(setup, &site, "database flush").await?;
    until_true(&site, "SELECT COUNT(DISTINCT meter_id) = 13 FROM duty WHERE due_until IS NULL").await?;
    for (claim, sql, expected) in [
        ("every meter has an id of its own", "SELECT COUNT(*) FROM meter WHERE removed_at IS NULL", 13),
        ("so has every line", "SELECT COUNT(*) FROM line WHERE removed_at IS NULL", 4),
        ("the audit log has both histories, once", "SELECT COUNT(*) FROM audit WHERE what LIKE 'set user%'", 2),
        ("the ledger keeps the schedule that was taken back", "SELECT COUNT(*) FROM duty WHERE meter_id = 5", 3),
    ] {
        let rows = site.number(sql).await?.unwrap_or(0);
        checks.add(claim, rows == expected, format!("{rows} rows"));
    }
    site.judged(checks).await.map(drop)
}
