//! What a city's run has measured. It is *kept* if every slot was read, once, and those of the outage are recorded.
//! The aims of speed and memory are only told.

use std::collections::BTreeMap;

use serde::Serialize;

use super::now::Now;
use super::outage::Outage;
use crate::pages::Times;
use crate::steady::check::Counts;
use crate::steady::report::Latency;

const MB: u64 = 1_000_000;

#[derive(Debug, Serialize)]
pub struct Report {
    pub(super) meters: u32,
    pub(super) lines: u32,
    pub(super) counts: Counts,
    pub(super) latency: Latency,
    /// Of all nodes for one reading, here and under the dense load.
    pub(super) cpu_us: f64,
    pub(super) dense_us: Option<f64>,
    pub(super) row_bytes: u64,
    /// Bytes of memory, by node.
    pub(super) peaks: BTreeMap<String, u64>,
    pub(super) failover: Failover,
    pub(super) pages: Times,
    pub(super) now: Option<Now>,
    pub(super) silence: Option<Silence>,
    pub(super) outage: Option<Result<Outage, String>>,
}

/// Seconds from the kill until others hold all lines, from the restart until the node knows all meters, and from the kill until the
/// cluster has caught up.
#[derive(Debug, Serialize)]
pub(super) struct Failover {
    pub(super) taken_over_s: f64,
    pub(super) restart_s: f64,
    pub(super) calm_s: f64,
}

#[derive(Debug, Serialize)]
pub(super) struct Silence {
    /// For a policy that changes the schedule of every meter.
    pub(super) policy_s: f64,
    pub(super) pages: Times,
    pub(super) peak: u64,
}

impl Report {
    fn failures(&self) -> Vec<String> {
        let unmeasured = (self.latency.samples == 0).then(|| "the latency has no samples".to_owned());
        let outage = self.outage.as_ref().and_then(|outage| match outage {
            Ok(Outage { due, recorded, .. }) => {
                (recorded != due).then(|| format!("the outage had {due} slots, and {recorded} are recorded"))
            }
            Err(error) => Some(format!("the outage: {error}")),
        });
        let silence = self.silence.is_none().then(|| "the run with silent meters failed: see above".to_owned());
        let station = self.now.as_ref().and_then(|now| now.station.failure());
        self.counts
            .faults_and_misses()
            .into_iter()
            .chain(unmeasured)
            .chain(station)
            .chain(silence)
            .chain(outage)
            .collect()
    }

    pub fn is_kept(&self) -> bool {
        self.failures().is_empty()
    }

    /// Each with whether it was reached; `None`: it was not measured.
    fn aims(&self) -> [(String, Option<bool>); 5] {
        let most_mb = if self.meters <= 200_000 { 250 } else { 900 };
        let is_quick = |pages: &Times, page| pages.longest(page).is_some_and(|ms| ms <= 1_000);
        let most_ms = if self.meters <= 100_000 { 1_000 } else { 3_000 };
        let is_silence_quick = |silence: &Silence| silence.pages.slower_than(most_ms).count() == 0;
        [
            (format!("at most {most_mb} MB a node"), Some(self.peaks.values().all(|peak| *peak <= most_mb * MB))),
            ("at most twice the CPU of the dense load".into(), self.dense_us.map(|dense| self.cpu_us <= 2.0 * dense)),
            ("restart within 10 s".into(), Some(self.failover.restart_s <= 10.0)),
            ("the plant's ledger within 1 s".into(), Some(is_quick(&self.pages, "ledger of the plant"))),
            (format!("every page within {most_ms} ms, all silent"), self.silence.as_ref().map(is_silence_quick)),
        ]
    }

    /// For people.
    pub fn table(&self) -> String {
        let Failover { taken_over_s, restart_s, calm_s } = self.failover;
        let peaks: Vec<_> = self.peaks.iter().map(|(node, bytes)| format!("{node} {}", bytes / MB)).collect();
        let dense = self.dense_us.map(|us| format!(", dense {us:.0}")).unwrap_or_default();
        let mut lines = vec![
            format!("{} meters on {} lines", self.meters, self.lines),
            self.counts.table(),
            format!("{}   of {} samples", self.latency.table(), self.latency.samples),
            format!("CPU us       {:.0} a reading{dense}", self.cpu_us),
            format!("peak MB      {}", peaks.join("   ")),
            format!("database     {} bytes a reading", self.row_bytes),
            format!("failover s   lines held {taken_over_s:.1}   restart {restart_s:.1}   caught up {calm_s:.0}"),
        ];
        lines.extend(self.pages.table());
        lines.extend(self.now.iter().flat_map(Now::table));
        if let Some(Silence { policy_s, pages, peak }) = &self.silence {
            lines.push(format!("all silent   a policy for all took {policy_s:.1} s; peak {} MB", peak / MB));
            lines.extend(pages.table());
        }
        if let Some(Ok(Outage { due, recorded, closed_s })) = &self.outage {
            lines.push(format!(
                "outage       {recorded} of {due} slots recorded as missed, {closed_s:.0} s after the start"
            ));
        }
        let verdict =
            |is_reached: Option<bool>| is_reached.map_or("not measured", |it| if it { "reached" } else { "MISSED" });
        let aims = self.aims().into_iter().chain(self.now.iter().flat_map(|now| now.aims(self.meters)));
        lines.extend(aims.map(|(aim, is_reached)| format!("{:<12} {aim}", verdict(is_reached))));
        lines.push(self.latency.aim().to_string());
        lines.extend(self.failures());
        lines.join("\n") + if self.is_kept() { "\nkept\n" } else { "\nbroken\n" }
    }
}
