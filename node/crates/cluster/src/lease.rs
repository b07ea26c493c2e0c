//! The lease: a node's right to transmit on its lines, and why no two nodes ever transmit on one line.
//!
//! Every node sends the leader a heartbeat twice a second. An answer gives the node a lease of `lease.length` for all
//! its lines, counted from the moment the heartbeat was **sent**. Before each write the node checks that the write ends
//! before the lease does. The leader gives the lines of a silent node to another one only after `lease.dead_after`,
//! counted from the moment the last heartbeat was **received**. (Both times are fixed, in `config/cluster.rs`.)
//!
//! ```text
//!     0 s      node A sends its last heartbeat, the leader receives and answers it; then A is cut off
//!     4 s      A's lease ends (lease.length): A transmits nothing more, without having to be told
//!     5 s      the leader declares A dead (lease.dead_after) and gives its lines to node B, each with its next epoch
//!     5 s ..   B listens until the line is quiet, then transmits
//! ```
//!
//! What could break this, and what prevents it:
//!
//! - **A clock is set.** All of these times are measured by a clock that nobody can set and that runs on while the
//!   machine sleeps ([`Moment`]). The cluster's time only names slots; it guards nothing.
//! - **Clocks run at different rates.** `QUORUM_FRESH + lease.length` on a slow clock is still less than `lease.dead_after`
//!   on a fast one, as long as each is within [`DRIFT_PPM`] of the true rate.
//! - **The leader was replaced and does not know it yet.** It could still answer A while its successor gives A's lines
//!   away. So a leader answers heartbeats only while its leadership lease runs: for `QUORUM_FRESH` after it asked
//!   a majority whether it still leads. A new leader waits `lease.dead_after` for every node, and
//!   `QUORUM_FRESH + lease.length` is less than `lease.dead_after` ([`super::heartbeat_table`]).
//! - **A comes back while its lines are being given away.** A node that was declared dead gets no answer until the new
//!   owners stand in the log ([`super::heartbeat_table`]).
//! - **A comes back and still believes that it owns its old lines.** Every answer names a log index. A's lease counts
//!   only once A has applied the log up to there, and so has seen the new owners ([`super::heartbeat_sender`]).
//! - **A goes on with work that it began as the owner.** Each ownership of a line has a number, its epoch. Before each
//!   write A checks that its epoch is still the line's (`polling::dialogue`); with an older epoch it can neither start a command
//!   nor release the line (`plant_state`).
//! - **A's program hangs while bytes wait in a send queue.** A thread of its own, the watchdog, throws them away and
//!   closes the channels once the lease has ended (`polling::watchdog`).
//! - **A line moves by plan, while A is alive.** A stops, and says in the log that it has released the line. Only then
//!   the line gets its next owner (`plant_state::assignment`).
//!
//! One gap remains: the machine may pause the whole process between the last check and the write, for longer than the
//! rest of the lease. No program on the sending side can close it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use base::clock::Moment;
use plant_state::planted::Bug;

/// How much faster or slower than the true time a node's [`Moment`] may run, parts per million: 2 %.
pub const DRIFT_PPM: u64 = 20_000;

/// This node's lease; clones share it.
#[derive(Debug, Clone, Default)]
pub struct NodeLease {
    /// [`Moment::as_nanos`] of its end.
    end: Arc<AtomicU64>,
}

impl NodeLease {
    /// The leader answered a heartbeat that was sent at `sent`. A late answer to an older heartbeat shortens nothing.
    pub fn renew(&self, sent: Moment, length: Duration) {
        self.end.fetch_max((sent + length).as_nanos(), Ordering::SeqCst);
    }

    /// Zero once it has ended.
    pub fn remaining(&self) -> Duration {
        Moment::from_nanos(self.end.load(Ordering::SeqCst)).since(Moment::now())
    }

    /// How long ago it ended; zero while it runs.
    pub fn ended_for(&self) -> Duration {
        Moment::now().since(Moment::from_nanos(self.end.load(Ordering::SeqCst)))
    }

    /// Whether a transmission that takes `span` ends before the lease does.
    pub fn covers(&self, span: Duration) -> bool {
        self.remaining() > span || Bug::LeaseIgnored.is_planted()
    }
}
