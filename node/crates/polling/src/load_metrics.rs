//! How heavily the lines of this node are loaded, for its metrics. A line's load is worked out when its meters change
//! and when its reads turn out to take another time.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use base::clock::cluster_now;
use base::metrics::Metrics;
use cluster::capacity::{MeasuredReadTimes, MeterGroup, ReadMethod, Shares, SpanCache, load};
use metering_model::meter::LineId;
use plant_state::registry::LineSpec;
use tokio::sync::watch;

use super::line_update::ScheduledMeter;

#[derive(Debug)]
struct LineLoad {
    spec: Arc<LineSpec>,
    groups: Vec<MeterGroup>,
    permille: u32,
}

/// The loads of all lines of this node.
#[derive(Debug)]
pub(super) struct LoadMetrics {
    shares: Shares,
    metrics: Metrics,
    measured: MeasuredReadTimes,
    news: watch::Receiver<u64>,
    /// The measurements were taken over up to this version.
    version: u64,
    spans: SpanCache,
    lines: BTreeMap<LineId, LineLoad>,
    /// How many lines have which load, in thousandths. So a report need not look at all lines.
    lines_by_load: BTreeMap<u32, usize>,
    overloaded: usize,
}

/// The load of a line that has no time left, in thousandths.
const FULL: u32 = 1_000;

impl LoadMetrics {
    pub(super) fn new(shares: Shares, metrics: Metrics, measured: MeasuredReadTimes) -> Self {
        let news = measured.watch();
        let (spans, lines, lines_by_load) = (SpanCache::default(), BTreeMap::new(), BTreeMap::new());
        Self { shares, metrics, measured, news, version: 0, spans, lines, lines_by_load, overloaded: 0 }
    }

    pub(super) fn set_shares(&mut self, shares: Shares) {
        self.shares = shares;
        Vec::from_iter(self.lines.keys().copied()).into_iter().for_each(|line| self.update(line));
        self.report();
    }

    /// The line has these meters from now on.
    pub(super) fn set(&mut self, line: LineId, spec: &Arc<LineSpec>, meters: &[ScheduledMeter]) {
        let load = LineLoad { spec: Arc::clone(spec), groups: groups(meters), permille: 0 };
        if let Some(before) = self.lines.insert(line, load) {
            self.uncount(before.permille);
        }
        self.count(0);
        self.update(line);
    }

    fn count(&mut self, permille: u32) {
        *self.lines_by_load.entry(permille).or_default() += 1;
        self.overloaded += usize::from(permille > FULL);
    }

    fn uncount(&mut self, permille: u32) {
        self.overloaded -= usize::from(permille > FULL);
        if let Entry::Occupied(mut lines) = self.lines_by_load.entry(permille) {
            *lines.get_mut() -= 1;
            if *lines.get() == 0 {
                lines.remove();
            }
        }
    }

    fn update(&mut self, line: LineId) {
        let Some(LineLoad { spec, groups, permille }) = self.lines.get_mut(&line) else { return };
        let read_ms =
            |method: ReadMethod| self.measured.read_ms(line, method).unwrap_or_else(|| method.estimated_ms(spec));
        let load = load(spec, groups, read_ms, self.shares, &mut self.spans, cluster_now().0);
        let new = load.map_or(0, |load| load.permille);
        let old = std::mem::replace(permille, new);
        self.uncount(old);
        self.count(new);
    }

    /// The line is not this node's any more.
    pub(super) fn forget(&mut self, line: LineId) {
        if let Some(load) = self.lines.remove(&line) {
            self.uncount(load.permille);
        }
        self.measured.forget(line);
    }

    /// Waits until reads take another time than before, and takes that over. Cancel-safe.
    pub(super) async fn follow(&mut self) {
        if self.news.changed().await.is_err() {
            return std::future::pending().await;
        }
        let (lines, version) = self.measured.changed_since(self.version);
        self.version = version;
        lines.into_iter().for_each(|line| self.update(line));
        self.report();
    }

    pub(super) fn report(&self) {
        let highest = self.lines_by_load.last_key_value().map_or(0, |(permille, _)| *permille);
        let busy: u64 = self.lines_by_load.iter().map(|(permille, lines)| u64::from(*permille) * *lines as u64).sum();
        self.metrics.lines_loaded(self.overloaded, highest, busy);
    }
}

/// Meters that are read in the same way at the same moments form a group.
fn groups(meters: &[ScheduledMeter]) -> Vec<MeterGroup> {
    let mut counted = HashMap::<(*const _, ReadMethod), MeterGroup>::new();
    for ScheduledMeter { meter, table, .. } in meters.iter().filter(|scheduled| scheduled.meter.enabled) {
        let method = ReadMethod::of(&meter.address);
        let fresh = || MeterGroup { table: Arc::clone(table), method, meters: 0 };
        counted.entry((Arc::as_ptr(table), method)).or_insert_with(fresh).meters += 1;
    }
    counted.into_values().collect()
}
