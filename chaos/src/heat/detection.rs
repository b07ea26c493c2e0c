//! Hearth's findings against the faults that were planted.

use std::collections::{BTreeMap, HashSet};
use std::fmt;

use anyhow::{Context as _, Result};
use api_messages::admin::ListFindingsRequest;
use api_messages::admin::heat_client::HeatClient;
use serde::Serialize;

use crate::programs::Console;
use crate::town::Town;
use crate::town::faults::Fault;

const PAGE: u32 = 1_000;

#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct Detection {
    /// By the kind of finding.
    kinds: BTreeMap<String, Counts>,
}

#[derive(Debug, Clone, Copy, Default, Serialize)]
struct Counts {
    planted: u32,
    /// As this kind, at the faulty meter.
    found: u32,
    /// Further findings at a faulty meter, or at the main meter above it.
    side_effects: u32,
    /// Findings at any other meter.
    false_alarms: u32,
}

impl Detection {
    pub(super) async fn of(heat: &mut HeatClient<Console>, town: &Town) -> Result<Self> {
        let (mut findings, planted, mut detection) = (open_findings(heat).await?, town.planted(), Self::default());
        for one in &planted {
            let counts = detection.kinds.entry(one.fault.finding().to_owned()).or_default();
            counts.planted += 1;
            counts.found += u32::from(findings.remove(&(one.meter.to_owned(), one.fault.finding().to_owned())));
        }
        let affected: HashSet<_> = planted.iter().flat_map(|one| [one.meter, one.main_meter]).collect();
        for (meter, kind) in findings {
            let counts = detection.kinds.entry(kind).or_default();
            *(if affected.contains(meter.as_str()) { &mut counts.side_effects } else { &mut counts.false_alarms }) += 1;
        }
        Ok(detection)
    }

    /// Of the faults of equipment.
    pub(super) fn found_percent(&self) -> f64 {
        let of_equipment = || self.kinds.iter().filter(|(kind, _)| *kind != Fault::OpenWindows.finding());
        let sum = |count: fn(&Counts) -> u32| f64::from(of_equipment().map(|(_, counts)| count(counts)).sum::<u32>());
        100.0 * sum(|counts| counts.found) / sum(|counts| counts.planted).max(1.0)
    }
}

/// Their meters and kinds.
async fn open_findings(heat: &mut HeatClient<Console>) -> Result<HashSet<(String, String)>> {
    let mut findings = HashSet::new();
    for offset in (0..).step_by(PAGE as usize) {
        let request = ListFindingsRequest { offset, limit: PAGE, ..ListFindingsRequest::default() };
        let page = heat.list_findings(request).await.context("findings")?.into_inner().findings;
        if page.is_empty() {
            break;
        }
        findings.extend(page.into_iter().map(|finding| (finding.meter, finding.kind)));
    }
    Ok(findings)
}

impl fmt::Display for Detection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "| finding | planted | found | side effects | false alarms |\n|---|---:|---:|---:|---:|")?;
        for (kind, Counts { planted, found, side_effects, false_alarms }) in &self.kinds {
            writeln!(f, "| {kind} | {planted} | {found} | {side_effects} | {false_alarms} |")?;
        }
        writeln!(f, "\n{:.1} % of the planted faults of equipment are found", self.found_percent())
    }
}
