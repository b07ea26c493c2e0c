//! A schedule: which faults a run injects, and when. It is kept as TOML.
//!
//! ```text
//!   episode   |--kill leader--|                    the steps of an episode overlap; the next episode begins
//!                   |--database-freeze--| heal     when the cluster has healed
//! ```

use std::fmt;
use std::ops::RangeInclusive;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};

use super::fault::{Fault, Group, Need};
use super::plant;

/// Fewer than three do not survive the loss of one.
pub const NODES: RangeInclusive<u8> = 3..=9;
/// The ledger gives up on a silent node after an hour, and operators' steps wait for the faults beside them.
const STEP_MAX: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Schedule {
    /// Of the meters, the clients and the flipped bits.
    pub seed: u64,
    pub nodes: u8,
    /// Whether the nodes begin on the last release.
    #[serde(default)]
    pub mixed_versions: bool,
    #[serde(default, rename = "episode")]
    pub episodes: Vec<Episode>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Episode {
    pub steps: Vec<Step>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    pub fault: Fault,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Role>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<i64>,
    /// From the beginning of the episode.
    #[serde(
        default,
        with = "jiff::fmt::serde::unsigned_duration::friendly::compact::required",
        skip_serializing_if = "Duration::is_zero"
    )]
    pub after: Duration,
    #[serde(
        default,
        with = "jiff::fmt::serde::unsigned_duration::friendly::compact::required",
        skip_serializing_if = "Duration::is_zero"
    )]
    pub lasts: Duration,
}

/// A node, by what it is when the step begins. Elections are not repeatable, so a name would not mean the same in a replay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    Leader,
    /// The node after the leader, by number.
    Follower,
    /// The node before the leader.
    OtherFollower,
}

impl Schedule {
    pub fn load(path: &Path) -> Result<Self> {
        let read = || Self::parse(&std::fs::read_to_string(path)?);
        read().with_context(|| format!("schedule {}", path.display()))
    }

    pub fn parse(text: &str) -> Result<Self> {
        let schedule: Self = toml::from_str(text)?;
        schedule.check()?;
        Ok(schedule)
    }

    /// Refuses a schedule that cannot be played, and names the step.
    pub fn check(&self) -> Result<()> {
        let nodes = self.nodes;
        ensure!(NODES.contains(&nodes), "nodes = {nodes}: use {} to {}", NODES.start(), NODES.end());
        let mut is_mixed = self.mixed_versions;
        for (number, episode) in (1..).zip(&self.episodes) {
            for step in &episode.steps {
                step.check(is_mixed).with_context(|| format!("episode {number}, {}", step.fault))?;
            }
            if episode.steps.iter().any(|step| step.fault == Fault::FinishUpgrade) {
                let changes = episode.steps.iter().filter(|step| step.fault.need() == Some(Need::Release));
                ensure!(
                    changes.count() == 1,
                    "episode {number}: no version changes beside finish-upgrade: move that step"
                );
                is_mixed = false;
            }
        }
        Ok(())
    }

    pub fn save(&self, path: &Path) -> Result<()> {
        std::fs::write(path, self.to_string()).with_context(|| format!("schedule {}", path.display()))
    }

    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.episodes.iter().flat_map(|episode| &episode.steps)
    }

    /// The same with only the steps that `keep` accepts. It is given each step with its place among all steps.
    #[must_use]
    pub fn only(&self, keep: impl Fn(usize, &Step) -> bool) -> Self {
        let mut places = 0..;
        let mut kept = self.clone();
        for episode in &mut kept.episodes {
            episode.steps.retain(|step| places.next().is_some_and(|place| keep(place, step)));
        }
        kept.episodes.retain(|episode| !episode.steps.is_empty());
        kept
    }
}

/// TOML, with one line for each step.
impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "seed = {}\nnodes = {}", self.seed, self.nodes)?;
        if self.mixed_versions {
            writeln!(f, "mixed_versions = true")?;
        }
        for episode in &self.episodes {
            writeln!(f, "\n[[episode]]\nsteps = [")?;
            for step in &episode.steps {
                let mut table = String::new();
                step.serialize(toml::ser::ValueSerializer::new(&mut table)).map_err(|_| fmt::Error)?;
                writeln!(f, "    {table},")?;
            }
            writeln!(f, "]")?;
        }
        Ok(())
    }
}

impl Step {
    fn check(&self, is_mixed: bool) -> Result<()> {
        let Self { fault, node, line, amount, after, lasts } = self;
        let lines = plant::lines_for(*fault);
        match (fault.has_node(), node) {
            (true, None) => bail!("it needs a node: add node = \"leader\", \"follower\" or \"other-follower\""),
            (false, Some(_)) => bail!("it strikes no single node: leave `node` out"),
            _ => {}
        }
        match (fault.group() == Group::Meters, line) {
            (true, Some(line)) if lines.contains(&line.as_str()) => {}
            (true, line) => bail!("line = {:?}: use one of {}", line.as_deref().unwrap_or_default(), lines.join(", ")),
            (false, Some(_)) => bail!("it strikes no line: leave `line` out"),
            (false, None) => {}
        }
        match (fault.amounts().first(), amount) {
            (Some(usual), None) => bail!("it needs an amount, such as amount = {usual}"),
            (None, Some(_)) => bail!("it takes no amount: leave `amount` out"),
            (_, Some(amount)) if *amount < 1 && *fault != Fault::ClockJump => bail!("amount = {amount}: use 1 or more"),
            _ => {}
        }
        ensure!(
            *after.max(lasts) <= STEP_MAX,
            "after = {after:?}, lasts = {lasts:?}: use at most {STEP_MAX:?} for each"
        );
        ensure!(
            is_mixed || fault.need() != Some(Need::Release),
            "it needs mixed_versions = true, and no finish-upgrade before it"
        );
        ensure!(!(is_mixed && fault.removes_founder()), "it can raise the feature level: put it after finish-upgrade");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_step_is_refused_with_its_place_and_the_remedy() {
        for (step, words) in [
            (r#"fault = "kill""#, "episode 1, kill: it needs a node"),
            (r#"fault = "join", node = "leader""#, "leave `node` out"),
            (r#"fault = "redial", line = "mbus-tcp""#, "line = \"mbus-tcp\": use one of mbus-dtu, cjt188-dtu"),
            (r#"fault = "slow-link", node = "leader""#, "such as amount = 64"),
            (r#"fault = "slow-link", node = "leader", amount = 0"#, "amount = 0: use 1 or more"),
            (r#"fault = "database-kill", lasts = "2h""#, "use at most 60s"),
            (r#"fault = "switch-version", node = "leader""#, "mixed_versions = true"),
            (r#"fault = "earthquake""#, "expected one of `kill`"),
        ] {
            let error =
                Schedule::parse(&format!("seed = 1\nnodes = 3\n[[episode]]\nsteps = [{{ {step} }}]")).expect_err(step);
            assert!(format!("{error:#}").contains(words), "{error:#}");
        }
    }

    #[test]
    fn versions_are_switched_only_before_the_upgrade_is_finished_and_founders_are_removed_only_after_it() {
        let finish = r#"{ fault = "finish-upgrade" }"#;
        let switch = r#"{ fault = "switch-version", node = "leader" }"#;
        let remove = r#"{ fault = "remove", node = "leader" }"#;
        let is_valid = |episodes: &[&str]| {
            let episodes = episodes.join("]\n[[episode]]\nsteps = [");
            let text = format!("seed = 1\nnodes = 3\nmixed_versions = true\n[[episode]]\nsteps = [{episodes}]");
            Schedule::parse(&text).is_ok()
        };
        assert!(is_valid(&[switch, finish, remove]));
        assert!(!is_valid(&[finish, switch]));
        assert!(!is_valid(&[remove, finish]));
        assert!(!is_valid(&[&format!("{finish}, {switch}")]));
    }
}
