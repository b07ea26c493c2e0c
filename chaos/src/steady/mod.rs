//! A load that goes on: how long a reading takes from the line to its committed row, and what that costs.
//!
//! ```text
//!   field (own process) <--polls-- three hearth processes --rows--> private MariaDB <--looks-- sampler
//!      |                                                                |                        |
//!      +-- notes: which reading, when                 all rows, once the load is over       first sight
//!      |                                                                |                        |
//!      +-------------------------------> check <------------------------+------------------------+
//! ```
//!
//! After a warm-up, time and memory of each process are taken for as long as it was asked for; then the field falls
//! silent, and when nothing more arrives in the database every row is held against the notes.
//!
//! Latency is an upper bound, by the time from look to look. A load that the machine does not carry is told as such.
//! Server and nodes are as durable as they come.

pub mod check;
pub mod field;
mod notes;
pub mod plant;
pub mod report;
pub mod rig;
mod sampler;
mod tables;
pub mod usage;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::time::{Instant, sleep};

use crate::clock::Stamp;
use crate::radio::Flood;
use plant::Plant;
use report::{Bounds, Rates, Report};
use rig::Rig;

/// What to measure, and on what.
#[derive(Debug, Clone, PartialEq)]
pub struct Options {
    /// The `hearth` program.
    pub hearth: PathBuf,
    /// The load.
    pub plant: Plant,
    /// How long it is measured.
    pub seconds: u64,
    /// How long it runs before that.
    pub warm_up: u64,
    /// Memory of the private server, MiB.
    pub pool_mib: u32,
    /// Whether a source of radio meters floods the nodes meanwhile.
    pub flood: bool,
    /// What must not be passed.
    pub bounds: Bounds,
}

impl Options {
    /// The same, with the binary's whole path. Refuses what cannot be measured.
    pub fn checked(self) -> Result<Self> {
        let Self { hearth, plant, seconds, .. } = &self;
        ensure!(hearth.is_file(), "hearth binary {}: no such file: build it, or name it by --hearth", hearth.display());
        ensure!(*seconds > 0, "--seconds 0 measures nothing: ask for at least 1");
        plant.check()?;
        let hearth = hearth.canonicalize().with_context(|| format!("hearth binary {}", hearth.display()))?;
        Ok(Self { hearth, ..self })
    }
}

/// Measures in `dir`, which must be empty.
pub async fn run(options: &Options, dir: &Path) -> Result<Report> {
    let mut rig = Rig::start(&options.hearth, options.plant, "", options.pool_mib, dir).await?;
    eprintln!("chaos: {} meters are read, {} s to warm up", options.plant.meters(), options.warm_up);
    sleep(Duration::from_secs(options.warm_up)).await;
    let leader = rig.leader().await?;
    let flood = if options.flood { Some(Flood::register(&rig.cluster).await?) } else { None };
    let (before, began, from) = (rig.database.count().await?, Instant::now(), Stamp::now());
    let watched = rig.watched()?;
    let usage = usage::watch(&watched, began + Duration::from_secs(options.seconds));
    let usage = if let Some(flood) = flood { flood.during(usage).await? } else { usage.await? };
    let (to, passed) = (Stamp::now(), began.elapsed());
    let committed = (rig.database.count().await? - before) as f64 / passed.as_secs_f64();
    let leaders = [leader, rig.leader().await?];
    // Until the last slots that have begun are read.
    sleep(Duration::from_secs(3)).await;
    let outcome = rig.finish(from.wall / 1000..to.wall / 1000).await?;
    let spans = [std::ops::Range { start: from, end: to }];
    let rates = Rates { due: options.plant.due(), answered: outcome.given(&spans) as f64 / usage.passed_s, committed };
    Ok(Report::new(options, rates, outcome.latency(&spans), outcome.counts, usage, leaders))
}
