//! The check of the lease and the epoch that comes before every write to a line.

use std::time::Duration;

use base::clock::cluster_now;
use cluster::Applied;
use cluster::lease::NodeLease;
use plant_state::UnixMillis;
use tokio::sync::watch;

use super::{HeldLine, millis};

/// What is asked before every write: may this line speak now? The answer holds for that moment only. What no program
/// can prevent: the whole process may be paused between the answer and the write.
#[derive(Debug, Clone)]
pub struct Permit {
    pub lease: NodeLease,
    pub applied: watch::Receiver<Applied>,
    pub held: HeldLine,
    /// What a transmission may take beyond the time of its bytes.
    pub margin: Duration,
}

/// Why a line may not speak.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Denied {
    /// The lease ends before the transmission would.
    #[error("the node's lease does not last")]
    NoLease,
    #[error("the line has another owner")]
    NotOwner,
    /// Whatever asked for the transmission has a deadline, and that comes first.
    #[error("the deadline comes first")]
    TooLate,
}

impl Permit {
    /// Whether a transmission that takes `duration` may start now.
    pub fn check(&self, duration: Duration, deadline: Option<UnixMillis>) -> Result<(), Denied> {
        let HeldLine { node, line, epoch } = self.held;
        if !self.lease.covers(duration + self.margin) {
            return Err(Denied::NoLease);
        }
        if !self.applied.borrow().state.assignment.is_owned_by(line, node, epoch) {
            return Err(Denied::NotOwner);
        }
        match deadline {
            Some(deadline) if cluster_now().plus(millis(duration)) > deadline => Err(Denied::TooLate),
            _ => Ok(()),
        }
    }
}

/// What a dialogue asks before every write. On a node it is always a [`Permit`].
pub(crate) trait Permission: std::fmt::Debug + Sync {
    fn check(&self, duration: Duration, deadline: Option<UnixMillis>) -> Result<(), Denied>;
    /// What a transmission may take beyond the time of its bytes.
    fn margin(&self) -> Duration;
}

impl Permission for Permit {
    fn check(&self, duration: Duration, deadline: Option<UnixMillis>) -> Result<(), Denied> {
        Permit::check(self, duration, deadline)
    }

    fn margin(&self) -> Duration {
        self.margin
    }
}
