//! The report of a run: a summary for the terminal, and one HTML page.

mod page;
mod timeline;
mod upgrade;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde::Serialize;

pub use page::page;

use super::check::{Evidence, Excuse, Findings, JudgedPromise, Outcome, Promise, Violation, check};
use super::fault::Fault;
use super::history::Ms;

/// Violations of one promise that the terminal shows.
const SHOWN: usize = 3;

#[derive(Debug, Clone, Serialize)]
pub struct Summary {
    pub seed: u64,
    /// From the first fault until the meters stopped, Unix ms.
    pub from: Ms,
    pub to: Ms,
    pub faults: BTreeMap<Fault, usize>,
    /// With what each needs.
    pub not_injected: BTreeMap<Fault, String>,
    pub readings: usize,
    /// By reason.
    pub missed: BTreeMap<String, usize>,
    /// Of each episode, in rising order.
    pub heal_ms: Vec<Ms>,
    /// For how long the machine did not let the suite run.
    pub stalled_ms: Ms,
    /// How often each excuse was used.
    pub excuses: BTreeMap<Excuse, usize>,
    /// With mixed versions: sentences on what each version did before the feature level rose.
    pub upgrade: Vec<String>,
    pub verdicts: Vec<JudgedPromise>,
    /// The command that plays the same schedule.
    pub replay: String,
}

fn count<T: Ord>(things: impl Iterator<Item = T>) -> BTreeMap<T, usize> {
    things.fold(BTreeMap::new(), |mut counts, thing| {
        *counts.entry(thing).or_default() += 1;
        counts
    })
}

impl Summary {
    pub fn of(evidence: &Evidence, seed: u64, is_safety_only: bool, replay: String) -> Self {
        let history = evidence.history;
        let mut heal_ms: Vec<_> =
            history.episodes.iter().filter_map(|episode| Some(episode.healed? - episode.span.to)).collect();
        heal_ms.sort_unstable();
        let missed = history.tables.missed.iter().filter(|mark| history.span.widened(0, -5_000).has(mark.slot_ms));
        let verdicts = check(evidence, is_safety_only);
        let uses = |excuse| verdicts.iter().filter_map(|verdict| verdict.findings.excused.get(excuse)).sum();
        Self {
            seed,
            from: history.span.from,
            to: history.span.to,
            faults: count(history.faults.iter().map(|injected| injected.fault)),
            not_injected: history.not_injected.clone(),
            readings: history.tables.rows.len(),
            missed: count(missed.map(|mark| mark.reason.clone())),
            heal_ms,
            stalled_ms: history.stalls.iter().map(|stall| stall.to - stall.from).sum(),
            excuses: Excuse::all().iter().map(|excuse| (*excuse, uses(excuse))).collect(),
            upgrade: upgrade::facts(history),
            verdicts,
            replay,
        }
    }

    pub fn broken(&self) -> impl Iterator<Item = &JudgedPromise> {
        self.verdicts.iter().filter(|verdict| verdict.outcome == Outcome::Broken)
    }

    fn headline(&self) -> String {
        let broken = match self.broken().count() {
            0 => "No promise was broken".to_owned(),
            1 => "1 promise was broken".to_owned(),
            broken => format!("{broken} promises were broken"),
        };
        match self.verdicts.iter().filter(|verdict| verdict.outcome == Outcome::NotJudged).count() {
            0 => broken,
            open => format!("{broken}, and {open} could not be judged"),
        }
    }

    /// What the run was made of, sentence by sentence.
    fn facts(&self) -> Vec<String> {
        let (faults, seconds) = (self.faults.values().sum::<usize>(), (self.to - self.from) / 1_000);
        let missed: Vec<_> = self.missed.iter().map(|(reason, slots)| format!("{slots} {reason}")).collect();
        let missed = if missed.is_empty() { "none".to_owned() } else { missed.join(", ") };
        let excuses: Vec<_> = self.excuses.iter().map(|(excuse, uses)| format!("{uses} {excuse}")).collect();
        let mut facts = vec![
            format!(
                "Seed {}: {faults} faults of {} kinds in {seconds} s, {} readings.",
                self.seed,
                self.faults.len(),
                self.readings
            ),
            format!("Missed slots: {missed}."),
            format!("Excuses: {}.", excuses.join(", ")),
        ];
        facts.extend_from_slice(&self.upgrade);
        if let Some((median, most)) = self.heal_ms.get(self.heal_ms.len() / 2).zip(self.heal_ms.last()) {
            facts.push(format!(
                "Time to heal: median {:.1} s, longest {:.1} s.",
                *median as f64 / 1e3,
                *most as f64 / 1e3
            ));
        }
        if self.stalled_ms > 0 {
            facts.push(format!(
                "The machine stalled for {:.1} s; a promise that missed a limit on time there is not judged.",
                self.stalled_ms as f64 / 1e3
            ));
        }
        facts.extend(
            self.not_injected.iter().map(|(fault, need)| format!("Not injected: {fault}, which needs {need}.")),
        );
        facts
    }

    pub fn table(&self) -> String {
        let mut text = self.facts().join("\n") + "\n\n";
        for JudgedPromise { promise, outcome, findings } in &self.verdicts {
            let excused = Some(findings.excused_cases()).filter(|cases| *cases > 0);
            let excused = excused.map(|cases| format!(" ({cases} excused)")).unwrap_or_default();
            let Promise { name, claim, .. } = promise;
            let _ = writeln!(text, "  {:<14}{name:<18}{:>7}  {claim}{excused}", word(*outcome), findings.checked);
            let failures = failures(findings);
            for failure in failures.iter().take(SHOWN) {
                let _ = writeln!(text, "      at {:.1} s: {}", (failure.at - self.from) as f64 / 1e3, failure.evidence);
            }
            if failures.len() > SHOWN {
                let _ = writeln!(text, "      and {} more", failures.len() - SHOWN);
            }
        }
        text + &format!("\n{}. Replay: {}\n", self.headline(), self.replay)
    }
}

/// The cases that have decided a promise's outcome.
fn failures(findings: &Findings) -> &[Violation] {
    if findings.violations.is_empty() { &findings.not_judged } else { &findings.violations }
}

const fn word(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Kept => "kept",
        Outcome::Broken => "BROKEN",
        Outcome::NotExercised => "not exercised",
        Outcome::NotJudged => "not judged",
    }
}

/// Text as it stands in HTML.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
