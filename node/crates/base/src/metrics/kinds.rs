//! Counts by reason, and how long something took: the kinds of metrics that are more than one number.

use std::time::Duration;

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::Histogram;

/// One label and its value.
pub(super) type Label = [(&'static str, &'static str); 1];

/// A count for each reason.
#[derive(Debug, Clone, Default)]
pub(super) struct Reasons(pub(super) Family<Label, Counter>);

impl Reasons {
    /// All are shown from the start: Prometheus does not see that a count has grown before it was shown.
    pub(super) fn known(reasons: &[&'static str]) -> Self {
        let counts = Self::default();
        reasons.iter().for_each(|reason| drop(counts.0.get_or_create(&[("reason", reason)])));
        counts
    }

    pub(super) fn inc(&self, reason: &'static str) {
        let label = [("reason", reason)];
        debug_assert!(self.0.get(&label).is_some(), "{reason} is in no list of metrics.rs");
        self.0.get_or_create(&label).inc();
    }
}

/// How long something took, in seconds.
#[derive(Debug, Clone)]
pub(super) struct Durations(pub(super) Histogram);

impl Default for Durations {
    /// From a commit on a fast disk to a dialogue on a line of 300 bit/s.
    fn default() -> Self {
        Self(Histogram::new([0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0]))
    }
}

impl Durations {
    pub(super) fn add(&self, span: Duration) {
        self.0.observe(span.as_secs_f64());
    }
}
