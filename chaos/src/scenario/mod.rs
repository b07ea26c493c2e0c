//! Named scenarios: a real cluster, one fault, and what has to hold.
//!
//! ```text
//!   chaos scenario run NAME --> Setup --> run --> Checks --> report, exit code
//!                                          |
//!                                          +-- Site: private MariaDB, hearth processes, simulated meters, judge
//! ```
//!
//! A scenario is one file with one `SCENARIO`; [`ALL`] lists them.
//!
//! Processes, sockets and the database are real. A check that did not hold tells what was seen instead.

mod checks;
mod damaged_spool;
mod database_moved;
mod database_owner;
mod few_descriptors;
mod leader_clock_off;
mod many_lines;
mod nodes_moved;
mod only_database_left;
mod operator;
mod quorum_lost;
mod repaired_line;
mod restored;
mod rolling_restart;
mod scheduled;
mod short_cuts;
mod silent_meters;
mod site;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use futures::future::BoxFuture;

pub use checks::{Check, Checks};
pub use site::{Site, SitePlan};

use crate::programs::network;

/// All scenarios, in the order in which they are listed.
pub const ALL: &[Scenario] = &[
    scheduled::LEADER_KILLED,
    short_cuts::SCENARIO,
    scheduled::CLOCK_AHEAD,
    leader_clock_off::SCENARIO,
    silent_meters::SCENARIO,
    damaged_spool::SCENARIO,
    database_owner::SCENARIO,
    database_moved::SCENARIO,
    quorum_lost::SCENARIO,
    restored::FROM_BACKUP,
    restored::FROM_COPY,
    only_database_left::SCENARIO,
    nodes_moved::SCENARIO,
    repaired_line::SCENARIO,
    rolling_restart::SCENARIO,
    few_descriptors::SCENARIO,
    many_lines::SCENARIO,
];

/// One fault, and what has to hold.
#[derive(Debug, Clone, Copy)]
pub struct Scenario {
    /// How it is called: words joined by `-`.
    pub name: &'static str,
    /// What has to hold, in one sentence.
    pub claim: &'static str,
    /// Plays it. An error means that it could not be played to its end.
    pub run: for<'a> fn(&'a Setup, &'a mut Checks) -> BoxFuture<'a, Result<()>>,
    /// Whether it cuts links, and so needs a network of its own.
    pub own_network: bool,
}

/// What every scenario is given.
#[derive(Debug, Clone)]
pub struct Setup {
    /// The `hearth` program.
    pub hearth: PathBuf,
    /// An empty folder for all files.
    pub dir: PathBuf,
    /// The seed of the simulated meters.
    pub seed: u64,
}

impl Setup {
    /// Files go to `dir`. Refuses a binary that is not there.
    pub fn new(hearth: &Path, dir: &Path, seed: u64) -> Result<Self> {
        ensure!(hearth.is_file(), "hearth binary {}: no such file: build it, or name it by --hearth", hearth.display());
        let hearth = hearth.canonicalize().with_context(|| format!("hearth binary {}", hearth.display()))?;
        Ok(Self { hearth, dir: dir.to_owned(), seed })
    }
}

/// The scenario of this name.
pub fn find(name: &str) -> Result<&'static Scenario> {
    let found = ALL.iter().find(|scenario| scenario.name == name);
    found.with_context(|| format!("no scenario is called \"{name}\": see `chaos scenario list`"))
}

impl Scenario {
    /// Plays it and tells what held. Whatever kept it from its end is a check that did not hold.
    pub async fn play(&self, setup: &Setup) -> Checks {
        let mut checks = Checks::new(self.name);
        let played = if self.own_network && !network::is_own() {
            self.play_inside(setup).await.map(|inside| checks = inside)
        } else {
            (self.run)(setup, &mut checks).await
        };
        if let Err(error) = played {
            checks.add("it is played to its end", false, format!("{error:#}"));
        }
        checks
    }

    /// Plays it in a program of its own, in a namespace of its own.
    async fn play_inside(&self, setup: &Setup) -> Result<Checks> {
        #[derive(serde::Deserialize)]
        struct Played {
            checks: Vec<Check>,
        }
        let mut inside = network::this_program_inside(&["--user", "--map-root-user"]).await?;
        inside.args(["scenario", "run", self.name, "--json", "--seed", &setup.seed.to_string(), "--hearth"]);
        let output = inside.arg(&setup.hearth).arg("--dir").arg(&setup.dir).output().await.context("unshare")?;
        let said = String::from_utf8_lossy(&output.stderr);
        let played: Vec<Played> = serde_json::from_slice(&output.stdout)
            .with_context(|| format!("user namespaces have to be allowed (unshare --user --net): {}", said.trim()))?;
        Ok(Checks { scenario: self.name, checks: played.into_iter().flat_map(|played| played.checks).collect() })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::ALL;

    #[test]
    fn every_scenario_has_a_name_of_its_own_that_is_easy_to_type() {
        let names: BTreeSet<_> = ALL.iter().map(|scenario| scenario.name).collect();
        assert_eq!(names.len(), ALL.len());
        for name in names {
            assert!(name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-'), "{name}");
        }
    }
}
