//! The HTML page. It has no script, and loads nothing.

use super::{Summary, escape, failures, timeline, word};
use crate::suite::check::{Evidence, JudgedPromise, Outcome};
use crate::suite::schedule::Schedule;

/// Violations of one promise that the page shows.
const SHOWN: usize = 50;

pub fn page(summary: &Summary, evidence: &Evidence, schedule: &Schedule) -> String {
    let facts: String = summary.facts().iter().map(|fact| format!("<li>{}</li>", escape(fact))).collect();
    let verdicts: String = summary.verdicts.iter().map(|verdict| row(verdict, evidence)).collect();
    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Chaos run, seed {seed}</title>
<style>{style}</style>
<h1 class="{class}">{headline}</h1>
<ul>{facts}</ul>
<p>Replay: <code>{replay}</code></p>
<h2>Timeline</h2>
{timeline}
<h2>Promises</h2>
<table><tr><th>Verdict<th>Promise<th>Claim<th class="number">Checked<th class="number">Excused</tr>{verdicts}</table>
<details><summary>The schedule</summary><pre>{schedule}</pre></details>
</html>
"#,
        seed = summary.seed,
        style = include_str!("style.css"),
        class = if summary.broken().next().is_some() { "broken" } else { "kept" },
        headline = summary.headline(),
        replay = escape(&summary.replay),
        timeline = timeline::draw(summary, evidence),
        schedule = escape(&schedule.to_string()),
    )
}

fn row(JudgedPromise { promise, outcome, findings }: &JudgedPromise, evidence: &Evidence) -> String {
    let class = match outcome {
        Outcome::Kept => "kept",
        Outcome::Broken => "broken",
        Outcome::NotExercised | Outcome::NotJudged => "open",
    };
    let failures = failures(findings);
    let items = failures.iter().take(SHOWN);
    let mut list: String =
        items.map(|one| format!("<li>At {}: {}</li>", evidence.time(one.at), escape(&one.evidence))).collect();
    if failures.len() > SHOWN {
        list += &format!("<li>And {} more</li>", failures.len() - SHOWN);
    }
    format!(
        r#"<tr><td class="{class}">{}<td><code>{}</code><td>{}<ul class="evidence">{list}</ul><td class="number">{}<td class="number">{}</tr>"#,
        word(*outcome),
        promise.name,
        promise.claim,
        findings.checked,
        findings.excused_cases()
    )
}
