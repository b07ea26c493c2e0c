//! Settings of what the nodes agree on: the log, who votes, who holds which line.

use std::time::Duration;

use bytesize::ByteSize;
use serde::{Deserialize, Serialize};

settings! {
    /// The replicated log (Raft). The defaults suit one site; nodes in several cities need longer times.
    pub struct Raft {
        /// The interval of the leader's heartbeats.
        heartbeat: Duration as "crate::durations" = Duration::from_millis(100),
        /// A follower that has not heard the leader for `election_max` waits for a random time of at least this long, and
        /// then calls an election. At least three heartbeats.
        election_min: Duration as "crate::durations" = Duration::from_millis(300),
        /// The longest of these random times. Longer than `election_min`.
        election_max: Duration as "crate::durations" = Duration::from_millis(500),
    }
    unlisted {
        /// A snapshot of the state is taken after this many entries.
        snapshot_every: u64 = 10_000,
        /// How long a proposal may take to be committed before its proposer is told that the outcome is unknown.
        propose_timeout: Duration as "crate::durations" = Duration::from_secs(10),
    }
    fixed {
        /// How long connecting to another node may take. After a short cut of the network a new attempt has to begin soon.
        connect_timeout: Duration = Duration::from_millis(250),
        /// The largest message between nodes.
        message_bytes: ByteSize = ByteSize::mib(32),
    }
}

settings! {
    /// The right to use lines (docs/reference/guarantees.md, "Owning a line").
    pub struct Lease {}
    unlisted {
        /// A node whose wall clock is off by more than this is a problem in the status.
        clock_warning: Duration as "crate::durations" = Duration::from_secs(2),
        /// A node whose wall clock is off by more than this gets no lines.
        clock_limit: Duration as "crate::durations" = Duration::from_secs(30),
    }
    fixed {
        /// How often a node sends a heartbeat to the leader.
        heartbeat: Duration = Duration::from_millis(500),
        /// How long an answered heartbeat lets a node use its lines, counted from when it was sent.
        length: Duration = Duration::from_secs(4),
        /// The leader gives a node's lines to others this long after the node's last heartbeat.
        dead_after: Duration = Duration::from_secs(5),
        /// How long the answer to a heartbeat may take.
        heartbeat_timeout: Duration = Duration::from_millis(1000),
    }
}

impl Lease {
    /// How long after its lease ended a node still owns its lines. After that the leader may have given them to others.
    pub fn given_away_after(&self) -> Duration {
        self.dead_after.saturating_sub(self.length)
    }
}

settings! {
    /// Which nodes vote.
    pub struct Membership {
        /// The most voters; an odd number. A majority of them is a quorum. Further nodes are learners.
        voters: usize = 5,
    }
    unlisted {
        /// A node gets a vote after it has followed the log and answered for this long.
        stable_for: Duration as "crate::durations" = Duration::from_secs(10),
    }
    fixed {
        /// A node follows the log if it lacks at most this many entries.
        caught_up_entries: u64 = 100,
    }
}

settings! {
    /// How lines are spread over the nodes.
    pub struct Assigner {
        /// Lines move to another node only if the fullest node has this many percent more bus time than the emptiest.
        imbalance_percent: u32 = 20,
    }
    unlisted {
        /// And only if that was so for this long.
        imbalance_for: Duration as "crate::durations" = Duration::from_secs(3),
        /// How often the leader asks the nodes for the bus time of their lines.
        measure_every: Duration as "crate::durations" = Duration::from_secs(60),
    }
}
