//! The chaos suite: faults by a schedule, on real processes under a workload, and a checker for every promise.
//!
//! ```text
//!   seed --generate--> schedule --play--> history + the simulator's ledger --check--> verdicts --> report.html
//!                         ^                                                              |
//!                         +---------------------------- reduce --------------------------+
//! ```
//!
//! A schedule is played by a second process, which lives in namespaces of its own where the machine allows that. The history and the
//! ledger are files, so a run can be checked again. `docs/develop/chaos.md` is the manual.

mod acceptance_log;
mod alarm_rules;
pub mod bugs;
pub mod check;
pub mod fault;
pub mod generate;
pub mod history;
mod inject;
mod observe;
mod plant;
mod play;
mod radio_plant;
pub mod reduce;
pub mod report;
mod retry;
pub mod schedule;
mod testbed;
mod workload;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use tokio::process::Command;

pub use testbed::Programs;

use crate::ledger;
use crate::programs::network;
use check::Evidence;
use history::History;
use report::Summary;
use schedule::Schedule;

/// The files of a run.
pub const SCHEDULE: &str = "schedule.toml";
pub const REPORT: &str = "report.html";
const HISTORY: &str = "history.json";

/// How schedules are played and judged.
#[derive(Debug, Clone)]
pub struct Runner {
    pub programs: Programs,
    /// Use no namespaces, even as root.
    pub is_on_loopback: bool,
    pub is_safety_only: bool,
    /// For the nodes, beside the environment of this program.
    pub env: Vec<(&'static str, &'static str)>,
}

impl Runner {
    /// Plays a schedule in `dir`, which must be empty, and judges it.
    pub async fn run(&self, schedule: &Schedule, dir: &Path) -> Result<Summary> {
        let Programs { hearth, released } = &self.programs;
        ensure!(
            released.is_some() || !schedule.mixed_versions,
            "the schedule has mixed versions: name the last release's hearth by --released"
        );
        std::fs::create_dir_all(dir).with_context(|| format!("directory {}", dir.display()))?;
        let dir = dir.canonicalize()?;
        ensure!(dir.read_dir()?.next().is_none(), "directory {} is not empty: name another by --dir", dir.display());
        schedule.save(&dir.join(SCHEDULE))?;
        let mut player = if !self.is_on_loopback && testbed::can_isolate() {
            // When the first process of a PID namespace ends, the kernel kills all others.
            network::this_program_inside(&["--pid", "--fork", "--kill-child", "--mount-proc"]).await?
        } else {
            Command::new(std::env::current_exe().context("this program's own path")?)
        };
        player.arg("play").arg(&dir).arg(hearth).args(released).envs(self.env.iter().copied());
        let status = player.kill_on_drop(true).status().await.context("the process that plays the schedule")?;
        ensure!(status.success(), "the schedule could not be played; the logs are in {}", dir.display());
        // On the loopback, the data of the nodes and the database have outlived the run.
        let _ = std::fs::remove_dir_all(dir.join("volatile"));
        judge(&dir, self.is_safety_only)
    }
}

/// What the second process does.
pub async fn play(dir: &Path, programs: &Programs) -> Result<()> {
    play::play(&Schedule::load(&dir.join(SCHEDULE))?, programs, dir).await?.save(&dir.join(HISTORY))
}

/// Checks the run in `dir`, and writes its report there.
pub fn judge(dir: &Path, is_safety_only: bool) -> Result<Summary> {
    let (schedule, history) = (Schedule::load(&dir.join(SCHEDULE))?, History::load(&dir.join(HISTORY))?);
    let ledger = ledger::read(&dir.join("field").join(ledger::FILE_NAME))?;
    let evidence = Evidence::new(&history, &ledger);
    let released = if schedule.mixed_versions { " --released HEARTH" } else { "" };
    let replay = format!("chaos replay {}{released}", dir.join(SCHEDULE).display());
    let summary = Summary::of(&evidence, schedule.seed, is_safety_only, replay);
    let path: PathBuf = dir.join(REPORT);
    std::fs::write(&path, report::page(&summary, &evidence, &schedule)).with_context(|| path.display().to_string())?;
    Ok(summary)
}
