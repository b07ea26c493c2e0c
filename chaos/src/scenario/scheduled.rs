//! Scenarios that are schedules of the chaos suite. They are played on the loopback, and judged by all its checkers, but not by limits on time.

use anyhow::Result;

use super::{Checks, Scenario, Setup};
use crate::suite::check::Outcome;
use crate::suite::schedule::Schedule;
use crate::suite::{Programs, Runner};

pub const LEADER_KILLED: Scenario = Scenario {
    name: "leader-killed",
    claim: "a leader killed while meters are read loses and doubles no reading, and no two nodes speak on one line",
    run: |setup, checks| Box::pin(run(include_str!("../../schedules/leader-killed.toml"), setup, checks)),
    own_network: false,
};

pub const CLOCK_AHEAD: Scenario = Scenario {
    name: "clock-ahead",
    claim: "a node whose clock runs a minute ahead for some seconds names no slot wrongly, and no meter is silent when the \
            clock is right again",
    run: |setup, checks| Box::pin(run(include_str!("../../schedules/clock-ahead.toml"), setup, checks)),
    own_network: false,
};

async fn run(schedule: &str, setup: &Setup, checks: &mut Checks) -> Result<()> {
    let programs = Programs { hearth: setup.hearth.clone(), released: None };
    let runner = Runner { programs, is_on_loopback: true, is_safety_only: true, env: Vec::new() };
    let summary = runner.run(&Schedule { seed: setup.seed, ..Schedule::parse(schedule)? }, &setup.dir).await?;
    for (fault, need) in &summary.not_injected {
        checks.add(format!("{fault} is injected"), false, format!("it needs {need}"));
    }
    for verdict in summary.verdicts.iter().filter(|verdict| matches!(verdict.outcome, Outcome::Kept | Outcome::Broken))
    {
        let first = verdict.findings.violations.first().map(|violation| violation.evidence.clone());
        checks.add(
            verdict.promise.claim,
            first.is_none(),
            first.unwrap_or_else(|| format!("{} checked", verdict.findings.checked)),
        );
    }
    Ok(())
}
