//! A heating network on this machine: a private MariaDB, `hearth` processes that are one cluster, simulated meters.
//!
//! Everything listens on the loopback only and ends with this.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};
use tokio::time::sleep;

use super::{Checks, Setup};
use crate::field::Field;
use crate::field::config::Config;
use crate::field::generate::{self, Numbers};
use crate::judge::{self, Options, Report};
use crate::ledger;
use crate::programs::{Cluster, Host, MariaDb};

/// For something that a healthy cluster does in a few seconds; a busy machine is given more.
pub const PATIENCE: Duration = Duration::from_secs(60);
/// From look to look.
pub const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Memory of the private database server, MiB.
pub const POOL_MIB: u32 = 64;

/// What a site is made of.
#[derive(Debug, Clone)]
pub struct SitePlan {
    /// One node for each; more lines of its settings, those of `[polling]` first.
    pub nodes: Vec<String>,
    /// How many TCP lines.
    pub lines: u32,
    /// How many meters in all.
    pub meters: u32,
    /// Seconds between the slots of each meter.
    pub interval_s: u32,
    /// How many of the meters never answer.
    pub silent: u32,
    /// The command that runs the program of each node; where none is named, it runs by itself.
    pub enter: Vec<Vec<String>>,
}

impl Default for SitePlan {
    fn default() -> Self {
        Self { nodes: vec![String::new(); 3], lines: 9, meters: 36, interval_s: 2, silent: 0, enter: Vec::new() }
    }
}

/// A running site.
pub struct Site {
    /// Where hearth's tables are.
    pub database_url: String,
    /// The server they are on, where it is this site's own.
    mariadb: Option<MariaDb>,
    /// The nodes.
    pub cluster: Cluster,
    /// The simulated meters.
    pub field: Field,
    /// What they are.
    pub config: Config,
}

impl Site {
    /// Starts everything, and waits until all nodes vote, every line has an owner and readings arrive in the database.
    pub async fn start(setup: &Setup, plan: &SitePlan) -> Result<Self> {
        let site = Self::start_without_meters(setup, plan).await?;
        site.import().await?;
        site.until_stored(1).await?;
        Ok(site)
    }

    /// Tells the cluster of all lines and meters, and waits until every line has an owner.
    pub async fn import(&self) -> Result<()> {
        self.cluster.until_all_vote(PATIENCE).await?;
        self.cluster.import(&self.config, self.field.endpoints()).await?;
        self.cluster.until_held(PATIENCE).await
    }

    /// The same, but for the lines and meters: nobody has told the cluster of them.
    pub async fn start_without_meters(setup: &Setup, plan: &SitePlan) -> Result<Self> {
        let mariadb = MariaDb::running(&setup.dir.join("database"), POOL_MIB).await?;
        let site = Self::start_at(setup, plan, mariadb.url()).await?;
        Ok(Self { mariadb: Some(mariadb), ..site })
    }

    /// The same, with a database that is there already.
    pub async fn start_at(setup: &Setup, plan: &SitePlan, database_url: String) -> Result<Self> {
        let setting = format!("endpoints = [\"{database_url}\"]");
        Self::start_storing(setup, plan, database_url, &setting).await
    }

    /// Like [`Self::start`], for one node with its built-in database.
    pub async fn start_builtin(setup: &Setup, plan: &SitePlan) -> Result<Self> {
        let socket = std::path::absolute(setup.dir.join("node-1/data/database/mariadb.sock"))?;
        let url = format!("mysql://root@localhost/hearth?socket={}", socket.display());
        let site = Self::start_storing(setup, plan, url, "builtin = true").await?;
        site.import().await?;
        site.until_stored(1).await?;
        Ok(site)
    }

    /// `setting` is the line of `[mysql]` that names the database.
    async fn start_storing(setup: &Setup, plan: &SitePlan, database_url: String, setting: &str) -> Result<Self> {
        let field = setup.dir.join("field");
        let SitePlan { lines, meters, interval_s, silent, .. } = *plan;
        let numbers = Numbers {
            dir: field,
            lines,
            meters,
            serial: 0,
            dialin: 0,
            call: Vec::new(),
            silent,
            baud: 9600,
            interval_s,
            seed: setup.seed,
        };
        let config = generate::config(&numbers)?;
        let field = Field::open(&config).await?;
        let settings: Vec<String> = plan.nodes.iter().map(|more| format!("{more}\n[mysql]\n{setting}\n")).collect();
        let enters = plan.enter.iter().cloned().chain(std::iter::repeat(Vec::new()));
        let host = |((number, _), enter)| Ok(Host { enter, ..Host::here(number)? });
        let hosts = (1..).zip(&settings).zip(enters).map(host).collect::<Result<_>>()?;
        let cluster = Cluster::start_on(&setup.hearth, &setup.dir, hosts, &settings).await?;
        Ok(Self { database_url, mariadb: None, cluster, field, config })
    }

    /// A connection to hearth's tables.
    pub async fn database(&self) -> Result<Conn> {
        let url = self.mariadb.as_ref().map_or_else(|| self.database_url.clone(), MariaDb::observer_url);
        Conn::new(Opts::from_url(&url)?).await.context("the database")
    }

    /// A connection to the site's own server, for what only an administrator may do.
    pub async fn administrator(&self) -> Result<Conn> {
        let mariadb = self.mariadb.as_ref().context("the database server is another site's")?;
        Conn::new(Opts::from_url(&mariadb.root_url())?).await.context("the database server")
    }

    /// One number that the tables tell; none while there is no such table.
    pub async fn number(&self, sql: &str) -> Result<Option<i64>> {
        let mut conn = self.database().await?;
        Ok(conn.query_first::<Option<i64>, _>(sql).await.ok().flatten().flatten())
    }

    /// Waits until `more` further rows are in the table of readings.
    pub async fn until_stored(&self, more: i64) -> Result<()> {
        const COUNT: &str = "SELECT COUNT(*) FROM reading";
        let began = Instant::now();
        let before = self.number(COUNT).await?.unwrap_or(0);
        while self.number(COUNT).await?.unwrap_or(0) < before + more {
            ensure!(began.elapsed() < PATIENCE, "no {more} readings within {PATIENCE:?}: see the nodes' logs");
            sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    /// Ends the simulated meters, waits until what the nodes had accepted is in the tables, and holds the tables against
    /// what the meters said.
    pub async fn judged(self, checks: &mut Checks) -> Result<Report> {
        let report = self.compared(PATIENCE).await?;
        let Report { stored, missing, doubled, wrong, overlaps, .. } = report;
        let seen = format!("stored {stored}, missing {missing}, doubled {doubled}, wrong {wrong}, overlaps {overlaps}");
        checks.add("the tables hold what the meters said, once", report.is_kept(), seen);
        for example in report.examples.iter().filter(|_| !report.is_kept()) {
            eprintln!("  {} {}: {}", example.kind, example.subject, example.text);
        }
        Ok(report)
    }

    /// Ends the simulated meters, and holds the tables against what they said, once nothing is missing or `limit` is over.
    pub async fn compared(self, limit: Duration) -> Result<Report> {
        let Self { database_url: url, mariadb, cluster, field, .. } = self;
        let path = field.dir().join(ledger::FILE_NAME);
        let _ports = field.close().await?;
        let events = ledger::read(&path)?;
        let began = Instant::now();
        let report = loop {
            let report = judge::judge(&events, &judge::database::read(&url).await?, Options::default());
            if report.missing == 0 || began.elapsed() > limit {
                break report;
            }
            sleep(LOOK_EVERY).await;
        };
        drop((cluster, mariadb));
        Ok(report)
    }
}
