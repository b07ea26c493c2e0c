//! The cluster is lost without a backup.

use anyhow::{Context, Result};
use mysql_async::prelude::Queryable as _;

use super::operator::{Wait, hearth, list, move_away, refused, until_read};
use super::{Checks, Scenario, Setup, Site, SitePlan};

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "only-database-left",
    claim: "a cluster that is rebuilt from its database has the same lines, meters and schedules, and a bill spans the loss",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

const RECOVER: &str = "recover --from-database --config node-1/config.toml --yes";
const METERS: u32 = 12;
/// Everything that a line or meter can have, on a line that no node may hold.
const LINES: &str = "name,endpoint,baud,parity,extra_answer_ms,repeats,requires,schedule,station,stop_bits\n\
                     一号,modbus-tcp://[::1]:1,300,odd,70,5,site=none,daily 00:00,S1,2\n\
                     telnet,rfc2217://[::1]:2,2400,even,0,2,site=none,,S1,1\n\
                     udp,udp://127.0.0.1:3,2400,even,0,2,site=none,,S1,1\n";
const SPECIAL: &str = "name,line,dialect,address,profile,schedule,identity,station,household\n\
                       inherits,一号,modbus,1,modbus-tuf-2000m,,,,0401\n\
                       own,一号,modbus,2,modbus-tuf-2000m,daily 06:00,77,S2,\n\
                       removed,一号,modbus,3,modbus-tuf-2000m,,,,\n";

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let plan = SitePlan { nodes: vec![String::new()], lines: 3, meters: METERS, ..SitePlan::default() };
    let mut site = Site::start(setup, &plan).await?;
    std::fs::write(setup.dir.join("lines.csv"), LINES)?;
    std::fs::write(setup.dir.join("meters.csv"), SPECIAL)?;
    hearth(setup, &site, "line import lines.csv").await?;
    hearth(setup, &site, "meter import meters.csv").await?;
    let wait = Wait::until("the database has the meter that is then removed");
    while site.number("SELECT COUNT(*) FROM meter WHERE name = 'removed'").await.ok().flatten() != Some(1) {
        wait.pause().await?;
    }
    for line in [
        "meter remove removed --yes",
        "meter disable own",
        "calendar set --zone Africa/Abidjan --season 11-15..03-15 --yes",
        "schedule set winter every~30m~in~season --for station=S1 --yes",
    ] {
        hearth(setup, &site, line).await?;
    }
    let before = exports(setup, &site).await?;
    std::fs::write(
        setup.dir.join("other.toml"),
        format!("node = {{ name = 'x', data_dir = 'x' }}\nmysql.endpoints = ['{}']", site.database_url),
    )?;
    let early = hearth(setup, &site, "recover --from-database --config other.toml --yes").await;
    refused(checks, "the database of a running cluster is refused", early, "is running");
    until_read(&site, METERS.into()).await?;

    let node = site.cluster.node("node-1")?;
    node.stop().await?;
    move_away(node)?;
    hearth(setup, &site, RECOVER).await?;
    site.cluster.node("node-1")?.start()?;
    until_read(&site, METERS.into()).await?;
    let after = exports(setup, &site).await?;
    let differing = before.lines().zip(after.lines()).find(|(before, after)| before != after);
    let seen = differing.map_or_else(
        || format!("{} rows", after.lines().count()),
        |(before, after)| format!("{before} became {after}"),
    );
    checks.add("lines, meters, schedules and calendar are the same", after == before, seen);
    let rows = site.number("SELECT COUNT(*) FROM meter").await?.unwrap_or(0);
    checks.add("the meters have their ids", rows == i64::from(METERS) + 3, format!("{rows} rows"));

    check_bill(setup, &site, checks).await?;
    site.judged(checks).await.map(drop)
}

/// A bill needs whole days. So a reading of the lost node and one of the new node are copied to the two ends of a past day.
async fn check_bill(setup: &Setup, site: &Site, checks: &mut Checks) -> Result<()> {
    let mut database = site.database().await?;
    let days = "SELECT name, CAST(UTC_DATE() - INTERVAL 3 DAY AS CHAR), CAST(UTC_DATE() - INTERVAL 2 DAY AS CHAR) \
                FROM meter WHERE meter_id = 1";
    let (meter, from, to): (String, String, String) = database.query_first(days).await?.context("meter 1")?;
    for (day, joule, node) in [(&from, 3_600_000, "= 1"), (&to, 10_800_000, "> 1")] {
        let same = "meter_id, kind, node_id, line_id, epoch, quality, attempts, identity, raw";
        let copy = format!(
            "INSERT INTO reading (slot, read_at, energy_joule, {same}) SELECT '{day}', '{day}', {joule}, {same} FROM reading \
             WHERE node_id {node} AND meter_id IN (SELECT meter_id FROM meter WHERE name = '{meter}') LIMIT 1"
        );
        database.query_drop(copy).await?;
    }
    let bill = list(setup, site, &format!("report bill --for name={meter} --from {from} --to {to}"), "rows").await?;
    let used: Vec<_> = bill.iter().filter_map(|row| row.get("used")?.as_i64()).collect();
    checks.add("one row of a bill spans the loss", used == [7_200_000], format!("{used:?} J"));
    Ok(database.query_drop(format!("DELETE FROM reading WHERE slot <= '{to}'")).await?)
}

async fn exports(setup: &Setup, site: &Site) -> Result<String> {
    let mut all = String::new();
    for line in ["line export -", "meter export -", "schedule list -o csv", "calendar show -o csv"] {
        all += &hearth(setup, site, line).await?;
    }
    Ok(all)
}
