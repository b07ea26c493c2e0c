//! Reads the lines that this node holds.
//!
//! ```text
//!   applied state --> LineSupervisor --LineUpdate--> LineTask (one for each line) --> spool
//!                        |                              |
//!                        +------- Proposer <------------+     releases, starts and ends of commands --> replicated log
//!                                 Watchdog                    a thread beside the runtime: cuts lines if that stands still
//!                                 ListeningTask               in place of a LineTask, where the meters push --> intake
//! ```
//!
//! A line is spoken on only while this node holds it and has a lease. A reading is durable before its line speaks
//! again. Every slot of a held line ends: read, or missed with a reason.

mod channel_permits;
mod command_queue;
pub mod condition;
pub mod dialin;
mod dialogue;
mod exchanges;
pub mod handover;
mod history;
mod late_replies;
mod line;
mod line_supervisor;
mod line_update;
mod listening;
mod load_metrics;
mod meter_clocks;
mod miss_evidence;
mod missing_freezes;
mod open_commands;
pub mod permit;
mod planted;
mod proposer;
mod pushed;
mod release;
mod running_command;
pub mod scan;
mod schedule;
mod spool_writer;
mod stalls;
pub mod standalone;
#[cfg(test)]
mod tests;
pub mod trace;
mod transport;
mod wake_ups;
mod watchdog;

use std::sync::Arc;
use std::time::Duration;

use base::clock::{cluster_time_known, millis};
use base::config::{Config, SettingsInForce};
use base::metrics::Metrics;
use base::profiles::ProfilesInForce;
use cluster::capacity::MeasuredReadTimes;
use cluster::lease::NodeLease;
use cluster::{Applied, Cluster};
use intake::Intake;
pub use intake::reading::HeldLine;
use line_supervisor::LineSupervisor;
use meter_clocks::MeterClocks;
use meter_protocols::profile::Catalogue;
use metering_model::meter::NodeId;
use missing_freezes::{MissingFreezePoller, WantedFreezes};
use proposer::Proposer;
use pushed::{PushReceiver, PushedSlots};
use spool::Spool;
use stalls::Stalls;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use watchdog::{OpenChannels, Watchdog};

use crate::condition::Conditions;
use crate::dialin::ConnectedUnits;
use crate::handover::Handovers;
use crate::scan::ScanRequests;
use crate::trace::Traces;

/// The most proposals of this node's lines under way at once.
const PROPOSALS_UNDER_WAY: usize = 64;
/// The most proposals that wait for their turn; further ones wait at their line.
const PROPOSALS_QUEUE: usize = 1_024;
/// How often the watchdog looks whether the lease has ended while the runtime stands still; then it closes all lines.
const WATCHDOG_EVERY: Duration = Duration::from_millis(100);

/// What the tasks of all lines work with; clones share it.
#[derive(Debug, Clone)]
struct LineContext {
    node: NodeId,
    applied: watch::Receiver<Applied>,
    lease: NodeLease,
    proposer: Proposer,
    spool: Spool,
    intake: Intake,
    profiles: ProfilesInForce,
    /// A line's task has the settings that it last took from `settings`.
    config: Arc<Config>,
    settings: SettingsInForce,
    metrics: Metrics,
    open_channels: OpenChannels,
    traces: Traces,
    scan_requests: ScanRequests,
    conditions: Conditions,
    units: ConnectedUnits,
    measured: MeasuredReadTimes,
    meter_clocks: MeterClocks,
    wanted_freezes: WantedFreezes,
    pushed: PushedSlots,
    stalls: Stalls,
    handovers: Handovers,
}

impl LineContext {
    /// The profiles that are in force now.
    fn catalogue(&self) -> Catalogue {
        self.profiles.of(&self.applied.borrow().state)
    }
}

/// The polling of this node's lines, not started yet.
#[derive(Debug)]
pub struct Polling {
    /// How many file descriptors the lines may have open together.
    pub descriptors: u64,
    pub cluster: Cluster,
    pub spool: Spool,
    pub intake: Intake,
    pub profiles: ProfilesInForce,
    pub metrics: Metrics,
    pub traces: Traces,
    pub scan_requests: ScanRequests,
    pub conditions: Conditions,
    /// The units that called this node.
    pub units: ConnectedUnits,
    /// How long reads took.
    pub measured: MeasuredReadTimes,
    /// What was read already on lines that change hands.
    pub handovers: Handovers,
}

impl Polling {
    /// Reads the lines of this node until `stop`. Then the running exchanges are finished and every line is released,
    /// within `polling.stop_limit`.
    pub async fn run(self, stop: CancellationToken) {
        // Slots are named by the cluster's time.
        tokio::select! {
            () = stop.cancelled() => return,
            _ = async { tokio::join!(cluster_time_known(), self.cluster.current_settings()) } => {}
        }
        let (proposer, proposals) = Proposer::new(PROPOSALS_QUEUE);
        let open_channels = OpenChannels::new(self.descriptors);
        let watchdog = match Watchdog::start(self.cluster.lease(), open_channels.clone(), WATCHDOG_EVERY) {
            Ok(watchdog) => watchdog,
            Err(error) => return tracing::error!(%error, "the line watchdog cannot be started: no line is served"),
        };
        let wanted_freezes = WantedFreezes::default();
        let missing_freezes = MissingFreezePoller {
            cluster: self.cluster.clone(),
            profiles: self.profiles.clone(),
            wanted: wanted_freezes.clone(),
        };
        let (cluster, handovers) = (self.cluster.clone(), self.handovers.clone());
        let context = self.context(proposer, open_channels, wanted_freezes);
        let stalls = context.stalls.clone();
        let (pushes, supervisor) = (PushReceiver::new(context.clone()), LineSupervisor::new(context));
        tokio::select! {
            () = supervisor.run(stop) => {}
            // None of the others ends before the supervisor does.
            () = proposer::forward(cluster, handovers, proposals, PROPOSALS_UNDER_WAY) => {}
            () = watchdog.beat(WATCHDOG_EVERY) => {}
            () = stalls.watch() => {}
            () = missing_freezes.run() => {}
            () = pushes.run() => {}
        }
    }

    fn context(self, proposer: Proposer, open_channels: OpenChannels, wanted_freezes: WantedFreezes) -> LineContext {
        let meter_clocks = MeterClocks::new(self.metrics.clone());
        LineContext {
            node: self.cluster.node(),
            applied: self.cluster.applied(),
            lease: self.cluster.lease(),
            proposer,
            spool: self.spool,
            intake: self.intake,
            profiles: self.profiles,
            config: self.cluster.settings().get(),
            settings: self.cluster.settings().clone(),
            metrics: self.metrics,
            open_channels,
            traces: self.traces,
            scan_requests: self.scan_requests,
            conditions: self.conditions,
            units: self.units,
            measured: self.measured,
            meter_clocks,
            wanted_freezes,
            pushed: PushedSlots::default(),
            stalls: Stalls::default(),
            handovers: self.handovers,
        }
    }
}
