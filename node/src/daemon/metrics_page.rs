//! Answers `/metrics`: what the node has counted, and how it and its cluster are at that moment.

use std::sync::{Mutex, PoisonError};

use api_messages::admin::database_status::State as DatabaseState;
use axum::http::header;
use axum::response::IntoResponse;
use base::clock::{Moment, cluster_now, wall_now};
use base::metrics::page::{ClusterFacts, NodeFacts};
use metering_model::meter::NodeId;
use plant_state::assignment::{Assignment, Phase};
use status::database_at;

use super::Shared;

/// The media type of Prometheus' text format.
const KIND: &str = "text/plain; version=0.0.4; charset=utf-8";

pub(super) struct MetricsPage {
    shared: Shared,
    started_at: u64,
    unowned: Mutex<UnownedLines>,
}

/// Counted again only after a line has got another owner.
#[derive(Default)]
struct UnownedLines {
    counted_in: Assignment,
    lines: usize,
}

impl UnownedLines {
    fn count(&mut self, now: &Assignment) -> usize {
        if !self.counted_in.lines.ptr_eq(&now.lines) {
            self.counted_in = now.clone();
            self.lines = now.lines.values().filter(|ownership| ownership.phase == Phase::Orphan).count();
        }
        self.lines
    }
}

impl MetricsPage {
    pub(super) fn new(shared: Shared) -> Self {
        Self { shared, started_at: wall_now().0, unowned: Mutex::default() }
    }

    pub(super) fn answer(&self) -> impl IntoResponse + use<> {
        ([(header::CONTENT_TYPE, KIND)], self.shared.metrics.exposition(&self.node()))
    }

    fn node(&self) -> NodeFacts {
        let Shared { cluster, conditions, credentials, .. } = &self.shared;
        let leader = cluster.present_leader();
        let ahead = i128::from(wall_now().0) - i128::from(cluster_now().0);
        NodeFacts {
            started_at: self.started_at,
            lines_held: conditions.lines(),
            lines_down: conditions.down_by_reason(),
            has_leader: leader.is_some(),
            term: cluster.leadership().borrow().term,
            certificate_ends_at: credentials.present().certificate.ends_at.0,
            clock_ahead_ms: i64::try_from(ahead).unwrap_or(i64::MAX),
            cluster: (leader == Some(cluster.node())).then(|| self.cluster()),
        }
    }

    fn cluster(&self) -> ClusterFacts {
        let cluster = &self.shared.cluster;
        let voters = cluster.consensus().votes().voters;
        let silences = cluster.heartbeats().silences(voters.iter().copied(), Moment::now());
        let dead_after = cluster.lease_settings().dead_after;
        let is_alive = |node: &&NodeId| {
            silences.as_ref().and_then(|(_, silences)| silences.get(node)).is_some_and(|heard| heard.span < dead_after)
        };
        let mut unowned = self.unowned.lock().unwrap_or_else(PoisonError::into_inner);
        let database = database_at(cluster_now(), self.shared.leader_status.database());
        ClusterFacts {
            voters: voters.len(),
            voters_alive: voters.iter().filter(is_alive).count(),
            lines_unowned: unowned.count(&cluster.state().state.assignment),
            is_database_up: database.state() == DatabaseState::Ok,
            ledger: self.shared.leader_status.ledger(),
            outlets: self.shared.leader_status.outlets(),
        }
    }
}
