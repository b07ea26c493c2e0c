//! The figures of `chaos push`.

use std::collections::BTreeMap;

use serde::Serialize;

use super::Options;
use super::check::Rows;
use super::feed::Figures;
use super::load::Load;
use crate::aim::{self, Aim};

/// The aim for the time to the acknowledgement.
const P99_MS_MAX: f64 = 250.0;

#[derive(Debug, Serialize)]
pub struct Report {
    meters: u32,
    seconds: f64,
    due_per_second: u32,
    /// Acknowledged; each was delivered `copies` times.
    telegrams_per_second: f64,
    copies: u32,
    requests: usize,
    repeats: u64,
    /// From when a batch was due until it was acknowledged.
    p50_ms: f64,
    p99_ms: f64,
    max_ms: f64,
    readings: Rows,
    /// From the last acknowledgement until the spools were seen empty.
    drain_s: f64,
    /// During the load.
    cpu_s: BTreeMap<String, f64>,
    /// The CPU time of all nodes for one copy of a telegram.
    cpu_us_per_message: f64,
    /// Since each node started, so with the import.
    peak_mb: BTreeMap<String, u64>,
    feed: Option<Figures>,
    failures: Vec<String>,
}

impl Report {
    pub(super) fn new(
        options: &Options,
        load: &Load,
        readings: Rows,
        drain_s: f64,
        cpu_s: BTreeMap<String, f64>,
        peak_mb: BTreeMap<String, u64>,
    ) -> Self {
        let (requests, seconds) = (load.times.len(), load.took.as_secs_f64());
        let [p50_ms, p99_ms, max_ms] = [50, 99, 100].map(|percent| {
            let rank = (requests * percent).div_ceil(100);
            load.times.get(rank.saturating_sub(1)).map_or(0.0, |time| time.as_secs_f64() * 1e3)
        });
        let failures = [
            (readings.lost + readings.wrong > 0).then(|| "readings are lost or wrong".to_owned()),
            options.p99_ms.filter(|bound| p99_ms >= *bound).map(|bound| format!("p99 is not under {bound} ms")),
            options
                .mb_max
                .filter(|bound| peak_mb.values().any(|mb| mb > bound))
                .map(|bound| format!("a node took over {bound} MB")),
        ];
        let of_nodes = cpu_s.iter().filter(|(name, _)| peak_mb.contains_key(*name)).map(|(_, seconds)| seconds);
        let messages = f64::from(options.rate) * f64::from(options.seconds) * f64::from(options.copies);
        let cpu_us_per_message = of_nodes.sum::<f64>() * 1e6 / messages;
        Self {
            meters: options.meters,
            seconds,
            due_per_second: options.rate,
            telegrams_per_second: f64::from(options.rate) * f64::from(options.seconds) / seconds,
            copies: options.copies,
            requests,
            repeats: load.repeats,
            p50_ms,
            p99_ms,
            max_ms,
            readings,
            drain_s,
            cpu_s,
            cpu_us_per_message,
            peak_mb,
            feed: None,
            failures: failures.into_iter().flatten().collect(),
        }
    }

    pub(super) fn with_feed(mut self, feed: Option<Figures>) -> Self {
        self.failures.extend(feed.as_ref().and_then(|feed| feed.failure(self.readings.expected)));
        Self { feed, ..self }
    }

    pub const fn is_kept(&self) -> bool {
        self.failures.is_empty()
    }

    /// For people.
    pub fn table(&self) -> String {
        let Self {
            meters,
            seconds,
            telegrams_per_second: rate,
            copies,
            requests,
            repeats,
            p50_ms,
            p99_ms,
            max_ms,
            drain_s,
            cpu_us_per_message,
            ..
        } = self;
        let (Rows { expected, lost, wrong }, messages) = (self.readings, rate * f64::from(*copies));
        let cores: String =
            self.cpu_s.iter().map(|(name, cpu_s)| format!("   {name} {:.2}", cpu_s / seconds)).collect();
        let peaks: String = self.peak_mb.iter().map(|(name, mb)| format!("   {name} {mb}")).collect();
        let failures: String = self.failures.iter().map(|text| format!("FAILED: {text}\n")).collect();
        let feed = self.feed.as_ref().map(Figures::lines).unwrap_or_default();
        let aims = [
            Aim::carried(*rate, f64::from(self.due_per_second)),
            Aim::at_most("p99 of the acknowledgement", *p99_ms, P99_MS_MAX, "ms"),
        ];
        let aims = aim::lines(aims.into_iter().chain(self.feed.iter().flat_map(Figures::aims)));
        format!(
            "{meters} meters for {seconds:.1} s: {rate:.0} telegrams a second, in {messages:.0} messages\n\
             requests       {requests}   repeated {repeats}\n\
             acknowledged   p50 {p50_ms:.1} ms   p99 {p99_ms:.1} ms   longest {max_ms:.1} ms\n\
             readings       {expected}   lost {lost}   wrong {wrong}   spools empty after {drain_s:.1} s\n\
             cores       {cores}   nodes {cpu_us_per_message:.1} us a message\n\
             peak MB     {peaks}\n{feed}{aims}{failures}"
        )
    }
}
