//! A plant with a built-in database moves it to a server, and then grows.

use std::fs::File;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};

use super::operator::{Wait, hearth, refused, until_read, until_true};
use super::site::{PATIENCE, POOL_MIB};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::programs::{Host, MariaDb, Process, Program};

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "database-moved",
    claim: "the built-in database moves to a server while meters are read, and nothing is lost or doubled though the command, the \
            node and the server are killed on the way",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

const NODE: &str = "node-1";
const METERS: u32 = 8;
const WAITING: &str = "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'";

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let plan = SitePlan { nodes: vec![String::new()], lines: 2, meters: METERS, ..SitePlan::default() };
    let (site, server) = (Site::start_builtin(setup, &plan), setup.dir.join("server"));
    let (mut site, mut server) = tokio::try_join!(site, MariaDb::running(&server, POOL_MIB))?;
    let token = hearth(setup, &site, "token create --for node").await;
    refused(checks, "a second node is refused, with the remedy", token, "hearth database move");

    let command = Move::new(setup, &mut site, &server, "killed-early")?.program.start()?;
    until_has_tables(&server).await?;
    command.kill().await?;

    let paused = Move::new(setup, &mut site, &server, "killed-in-pause")?.until_paused(&server).await?;
    let waiting = until_spooled(&site).await?;
    checks.add("meters are read while the database is paused", waiting > 0, format!("{waiting} records in the spool"));
    paused.command.kill().await?;
    drop(paused.blocker);
    until_read(&site, METERS.into()).await.context("the built-in database after the command was killed")?;

    let mut paused = Move::new(setup, &mut site, &server, "server-killed")?.until_paused(&server).await?;
    server.kill();
    paused.has_to_fail(checks, "without its server the move fails, and says how to go on").await?;
    server.start().await?;

    let mut paused = Move::new(setup, &mut site, &server, "node-killed")?.until_paused(&server).await?;
    site.cluster.node(NODE)?.kill().await?;
    until_builtin_runs(&site, false).await?;
    paused.blocker.query_drop("UNLOCK TABLES").await?;
    paused.has_to_fail(checks, "without its node the move fails, and says how to go on").await?;
    site.cluster.node(NODE)?.start()?;
    until_builtin_runs(&site, true).await?;
    until_read(&site, METERS.into()).await.context("the built-in database after the node was killed")?;

    Move::new(setup, &mut site, &server, "complete")?.program.run(PATIENCE).await?;
    checks.add("the built-in database has stopped", site.database().await.is_err(), "its socket");
    site.database_url = server.url();
    until_read(&site, METERS.into()).await.context("the server after the move")?;
    let status = site.cluster.status().await.context("no node tells its status")?;
    let problems: Vec<_> =
        status.problems.iter().map(|it| it.code.as_str()).filter(|it| it.starts_with("database")).collect();
    checks.add(
        "the node follows without a restart, and sees no rollback",
        problems.is_empty(),
        format!("{problems:?}"),
    );

    site.cluster.grow(Host::here(2)?, &format!("\n[mysql]\nendpoints = [\"{}\"]\n", server.url())).await?;
    until_true(&site, "SELECT COUNT(DISTINCT node_id) = 2 FROM reading").await?;
    site.judged(checks).await.map(drop)
}

/// One run of `hearth database move`.
struct Move {
    program: Program,
    pause_file: PathBuf,
}

/// It is in its last step, and waits for a table of the server.
struct Paused {
    command: Process,
    blocker: Conn,
}

impl Move {
    fn new(setup: &Setup, site: &mut Site, server: &MariaDb, name: &str) -> Result<Self> {
        let node = site.cluster.node(NODE)?;
        let program = Program {
            log: setup.dir.join(format!("move-{name}.log")),
            ..node.program("database move", &[&server.url()])
        };
        Ok(Self { program, pause_file: node.data_dir().join("database/pause.lock") })
    }

    /// Holds the command back between its two passes by the lock of docs/develop/formats.md, to lock a table behind the first.
    async fn until_paused(self, server: &MariaDb) -> Result<Paused> {
        let pause = File::options().create(true).append(true).open(&self.pause_file)?;
        pause.lock_shared()?;
        let mut command = self.program.start()?;
        let wait = Wait::until("the move begins its last step");
        while !std::fs::read_to_string(&self.program.log)?.contains("the database is paused") {
            ensure!(command.ended().is_none(), "the move ended early{}", command.log_tail());
            wait.pause().await?;
        }
        let mut blocker = connect(server).await?;
        blocker.query_drop("LOCK TABLES zz_checkpoint WRITE").await?;
        pause.unlock()?;
        let wait = Wait::until("the move waits for the locked table");
        while blocker.query_first::<u64, _>(WAITING).await?.is_none() {
            ensure!(command.ended().is_none(), "the move ended early{}", command.log_tail());
            wait.pause().await?;
        }
        Ok(Paused { command, blocker })
    }
}

impl Paused {
    async fn has_to_fail(&mut self, checks: &mut Checks, claim: &str) -> Result<()> {
        let (status, said) = (self.command.end().await?, self.command.log_tail());
        checks.add(claim, !status.success() && said.contains("repeat the command"), status);
        Ok(())
    }
}

async fn connect(server: &MariaDb) -> Result<Conn> {
    Conn::new(Opts::from_url(&server.url())?).await.context("the server")
}

async fn until_has_tables(server: &MariaDb) -> Result<()> {
    let (mut conn, wait) = (connect(server).await?, Wait::until("the move creates tables"));
    while conn.query::<String, _>("SHOW TABLES").await?.len() < 3 {
        wait.pause().await?;
    }
    Ok(conn.disconnect().await?)
}

/// Until the spool has grown by a reading of each meter. Returns its records.
async fn until_spooled(site: &Site) -> Result<u64> {
    let records = async || Some(site.cluster.status().await?.nodes.first()?.report.as_ref()?.spool_records);
    let (before, wait) = (records().await.unwrap_or(0), Wait::until("readings wait in the spool"));
    loop {
        match records().await {
            Some(now) if now >= before + u64::from(METERS) => return Ok(now),
            _ => wait.pause().await?,
        }
    }
}

async fn until_builtin_runs(site: &Site, runs: bool) -> Result<()> {
    let wait = Wait::until("the built-in database starts and ends with its node");
    while site.database().await.is_ok() != runs {
        wait.pause().await?;
    }
    Ok(())
}
