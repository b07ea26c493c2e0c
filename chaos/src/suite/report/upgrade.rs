//! What each version did in a run with mixed versions. It shows whether the run has tested both.

use std::collections::BTreeMap;

use crate::suite::history::{ClusterStatus, History, Ms, Origin, Span};

#[derive(Debug, Default)]
struct Work {
    led_ms: Ms,
    polled: usize,
    pushed: usize,
}

/// Describes the time from the first fault until the feature level rose. Empty for a run of one version.
pub fn facts(history: &History) -> Vec<String> {
    if !history.has_mixed_versions {
        return Vec::new();
    }
    let mixed = Span::new(history.span.from, history.upgraded_at.unwrap_or(history.span.to));
    let seconds = (mixed.to - mixed.from) / 1_000;
    let runs = history.bills.seen_at.values().filter(|at| mixed.has(**at)).count();
    let end =
        if history.upgraded_at.is_some() { "Then the feature level rose" } else { "The upgrade was not finished" };
    let mut facts = vec![format!("Versions were mixed for {seconds} s, with {runs} billing runs issued. {end}.")];
    for (version, Work { led_ms, polled, pushed }) in work_by_version(history, mixed) {
        let led = led_ms / 1_000;
        facts.push(format!(
            "Meanwhile {version} led for {led} s, and accepted {polled} polled and {pushed} pushed readings."
        ));
    }
    facts
}

/// Goes by the statuses, which show a restart a moment late.
fn work_by_version(history: &History, span: Span) -> BTreeMap<&str, Work> {
    let statuses = Vec::from_iter(history.statuses.iter().filter(|status| span.has(status.at)));
    let mut work = BTreeMap::<&str, Work>::new();
    for (status, next) in statuses.iter().zip(statuses.iter().skip(1)) {
        if let Some(version) = version_of(status, &status.leader) {
            work.entry(version).or_default().led_ms += next.at - status.at;
        }
    }
    for entry in history.accepted_readings().filter(|entry| span.has(entry.at)) {
        let next = statuses.get(statuses.partition_point(|status| status.at < entry.at)).copied();
        if let Some(version) = next.and_then(|status| version_of(status, &entry.node)) {
            let work = work.entry(version).or_default();
            work.polled += usize::from(entry.origin == Origin::Polled);
            work.pushed += usize::from(entry.origin == Origin::Pushed);
        }
    }
    work
}

fn version_of<'a>(status: &'a ClusterStatus, node: &str) -> Option<&'a str> {
    let member = status.members.iter().find(|member| member.name == node)?;
    Some(member.version.as_str()).filter(|version| !version.is_empty())
}
