//! Nodes with wall clocks of their own, which a scenario sets while they run. The machine's clock stays as it is, and so do those
//! that nobody can set.
//!
//! ```text
//!   set_ahead(60) --> file: "+60" --> libfaketime, loaded into the process --> what it is told of the time of day
//! ```

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use protocol::api::admin::{Node, StatusReply};
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Setup, Site, SitePlan};

const FUTURE: &str = "SELECT COUNT(*) FROM (SELECT slot FROM reading UNION ALL SELECT slot FROM missed) every \
                      WHERE slot > UTC_TIMESTAMP(3) + INTERVAL 1 SECOND";

/// The clock of each node, by its name.
pub type Clocks = BTreeMap<String, WallClock>;

/// A site whose nodes have wall clocks of their own.
pub async fn start(setup: &Setup) -> Result<(Site, Clocks)> {
    let plan = SitePlan::default();
    let names = (1..=plan.nodes.len()).map(|number| format!("node-{number}"));
    let clock = |name: String| Ok((name.clone(), WallClock::new(setup.dir.join(format!("clock-of-{name}")))?));
    let clocks = names.map(clock).collect::<Result<Clocks>>()?;
    let enter = clocks.values().map(WallClock::enter).collect();
    Ok((Site::start(setup, &SitePlan { enter, ..plan }).await?, clocks))
}

/// Sets the wall clock of `node` so many seconds ahead.
pub fn set_ahead(clocks: &Clocks, node: &Node, seconds: i64) -> Result<()> {
    clocks.get(&node.name).with_context(|| format!("{} has no clock of its own", node.name))?.set_ahead(seconds)
}

/// Waits for a status in which `holds`.
pub async fn until(site: &Site, wanted: &str, holds: impl Fn(&StatusReply) -> bool) -> Result<StatusReply> {
    let began = Instant::now();
    loop {
        if let Some(status) = site.cluster.status().await.filter(&holds) {
            return Ok(status);
        }
        ensure!(began.elapsed() < PATIENCE, "{wanted}: not so within {PATIENCE:?}");
        sleep(LOOK_EVERY).await;
    }
}

/// How many lines a node holds.
pub fn lines_of(status: &StatusReply, node: u64) -> u32 {
    status.nodes.iter().filter(|one| one.id == node).map(|one| one.lines_held).sum()
}

/// The nodes whose clocks the status calls wrong.
fn blamed(status: &StatusReply) -> Vec<&str> {
    let clocks = status.problems.iter().filter(|problem| problem.code.starts_with("clock-"));
    clocks.filter_map(|problem| problem.parameters.get("name")).map(String::as_str).collect()
}

/// The status names the clock of `node`, and no other. A leader that was just elected has to hear of clocks first.
pub async fn check_blame(checks: &mut Checks, site: &Site, node: &Node) -> Result<()> {
    let status = until(site, "a clock is called wrong", |status| !blamed(status).is_empty()).await?;
    let blamed = blamed(&status);
    checks.add(
        format!("status names the clock of {} and no other", node.name),
        blamed == [&node.name],
        blamed.join(", "),
    );
    Ok(())
}

/// No reading and no mark is of a slot that has not begun, by the clock of the database.
pub async fn check_future(checks: &mut Checks, site: &Site) -> Result<()> {
    let slots = site.number(FUTURE).await?.context("the tables of readings")?;
    checks.add("no slot of the future is in the tables", slots == 0, slots);
    Ok(())
}

/// Every meter is read again in a slot that begins from now on, and soon.
pub async fn check_all_read(checks: &mut Checks, site: &Site, when: &str) -> Result<()> {
    /// A healthy site takes a few seconds; a line that waits for a slot a minute ahead takes longer.
    const SOON_S: u64 = 30;
    let began = Instant::now();
    let now = site.number("SELECT TIMESTAMPDIFF(SECOND, '1970-01-01', UTC_TIMESTAMP)").await?.context("the time")?;
    let silent = format!(
        "SELECT COUNT(*) FROM meter m WHERE NOT EXISTS (SELECT 1 FROM reading r WHERE r.meter_id = m.meter_id \
         AND r.slot BETWEEN '1970-01-01' + INTERVAL {now} SECOND AND UTC_TIMESTAMP(3))"
    );
    let mut left = site.number(&silent).await?;
    while left != Some(0) && began.elapsed().as_secs() < SOON_S {
        sleep(LOOK_EVERY).await;
        left = site.number(&silent).await?;
    }
    let seen = format!("{} silent after {:.1} s", left.unwrap_or(-1), began.elapsed().as_secs_f64());
    checks.add(format!("every meter is read {when}"), left == Some(0), seen);
    Ok(())
}

/// Where the library is kept, below a folder of /usr/lib.
const LIBRARY: &str = "faketime/libfaketimeMT.so.1";

/// See the module.
#[derive(Debug)]
pub struct WallClock {
    library: PathBuf,
    file: PathBuf,
}

impl WallClock {
    /// A clock that is right and is kept in `file`.
    pub fn new(file: PathBuf) -> Result<Self> {
        let library = library().context("libfaketime is missing: `bash .ci/need faketime` installs it")?;
        let clock = Self { library, file };
        clock.set_ahead(0)?;
        Ok(clock)
    }

    /// Sets it so many seconds ahead of the machine's, or behind it.
    pub fn set_ahead(&self, seconds: i64) -> Result<()> {
        let next = self.file.with_extension("next");
        let written = std::fs::write(&next, format!("{seconds:+}\n"));
        // Renamed: the process may read it at any moment.
        let named = written.and_then(|()| std::fs::rename(&next, &self.file));
        named.with_context(|| format!("{}", self.file.display()))
    }

    /// The command that runs a program by this clock.
    pub fn enter(&self) -> Vec<String> {
        let (library, file) = (self.library.display(), self.file.display());
        vec![
            "env".to_owned(),
            format!("LD_PRELOAD={library}"),
            format!("FAKETIME_TIMESTAMP_FILE={file}"),
            "FAKETIME_NO_CACHE=1".to_owned(),
            "DONT_FAKE_MONOTONIC=1".to_owned(),
            "FAKETIME_DONT_FAKE_MONOTONIC=1".to_owned(),
        ]
    }
}

/// Whether libfaketime is installed.
pub fn has_faketime() -> bool {
    library().is_some()
}

fn library() -> Option<PathBuf> {
    let folders = std::fs::read_dir("/usr/lib").ok()?.flatten();
    folders.map(|folder| folder.path().join(LIBRARY)).find(|path| path.is_file())
}
