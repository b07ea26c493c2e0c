//! Two clusters are pointed at one database.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use api_messages::admin::Problem;
use mysql_async::prelude::Queryable as _;
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup, Site, SitePlan};

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "database-owner",
    claim: "a second cluster writes nothing into a database that has an owner, says whose it is, and takes it over only when told",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

/// The second cluster reads its meters for this long while it may not write.
const REFUSED_FOR: Duration = Duration::from_secs(2);
const ROWS: &str = "SELECT COUNT(*) FROM reading";
const FORMER: &str = "SELECT table_name FROM information_schema.tables \
                      WHERE table_schema = DATABASE() AND table_name LIKE 'reading\\_until\\_%'";

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let plan = SitePlan { nodes: vec![String::new()], lines: 2, meters: 8, ..SitePlan::default() };
    let mut first = Site::start(setup, &plan).await?;
    // Other meters, with the same names and numbers.
    let other = Setup { dir: setup.dir.join("second"), seed: setup.seed + 1, ..setup.clone() };
    let second = Site::start_at(&other, &plan, first.database_url.clone()).await?;
    second.import().await?;
    let owner = first.cluster.status().await.context("no node tells its status")?.cluster_id;
    let problem = until_refused(&second).await?;
    let is_named = problem.parameters.get("owner").is_some_and(|named| named.contains(&owner));
    checks.add("the second cluster says whose database it is", is_named, problem.what);
    first.cluster.kill_all().await?;
    let former = first.number(ROWS).await?.unwrap_or(0);
    sleep(REFUSED_FOR).await;
    let now = first.number(ROWS).await?.unwrap_or(0);
    checks.add(
        "it writes nothing, also when the first one is gone",
        now == former,
        format!("{former} rows, then {now}"),
    );

    let node = second.cluster.nodes().first().context("a node")?;
    let asked = node.command("database take-over", &[]).await;
    let said = asked.as_ref().map_or_else(|error| format!("{error:#}"), |_| "it was taken over".to_owned());
    checks.add("nothing is taken over without a yes", said.contains("add --yes"), said);
    node.command("database take-over", &["--yes"]).await?;
    second.until_stored(i64::from(plan.meters) * 2).await?;
    let table: String =
        first.database().await?.query_first(FORMER).await?.context("no table has the former readings")?;
    let kept = first.number(&format!("SELECT COUNT(*) FROM {table}")).await?.unwrap_or(0);
    checks.add("what the first one stored stays under another name", kept == former, format!("{kept} rows in {table}"));
    second.judged(checks).await?;
    Ok(())
}

/// The problem by which the status refuses the database.
async fn until_refused(site: &Site) -> Result<Problem> {
    let began = Instant::now();
    loop {
        let problems = site.cluster.status().await.unwrap_or_default().problems;
        if let Some(problem) = problems.into_iter().find(|problem| problem.code == "database-of-another-cluster") {
            return Ok(problem);
        }
        ensure!(began.elapsed() < PATIENCE, "the second cluster says nothing of its database for {PATIENCE:?}");
        sleep(LOOK_EVERY).await;
    }
}
