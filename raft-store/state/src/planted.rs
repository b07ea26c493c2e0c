//! Bugs that can be switched on, to show that the chaos suite and the simulation find them.
//!
//! Only the test program `hearth-planted` switches one on: `hearth` has no switch. In a release build [`Bug::is_planted`] is a
//! constant `false`.

macro_rules! bugs {
    ($($(#[$doc:meta])* $bug:ident = $name:literal,)*) => {
        /// A mistake that the product can be told to make.
        #[derive(Clone, Copy, PartialEq, Eq)]
        pub enum Bug {
            $($(#[$doc])* $bug,)*
        }

        #[cfg(debug_assertions)]
        const NAMES: &[(&str, Bug)] = &[$(($name, Bug::$bug),)*];
    };
}

bugs! {
    /// A node transmits after its lease has expired.
    LeaseIgnored = "lease-ignored",
    /// The leader reassigns the lines of a silent node before its lease has ended.
    EarlyTakeover = "early-takeover",
    /// The spool accepts records without fsync.
    SpoolNotSynced = "spool-not-synced",
    /// The leader acknowledges spool records before the database has committed them, and the spool deletes them.
    AckBeforeCommit = "ack-before-commit",
    /// An M-Bus or CJ/T 188 response with a wrong checksum is taken.
    ChecksumIgnored = "checksum-ignored",
    /// A line forgets its unanswered requests, so that a late response counts for the next one.
    LateResponseAccepted = "late-response-accepted",
    /// Slots that passed without an owner or a lease get no record.
    MissedNotRecorded = "missed-not-recorded",
    /// Slots that passed without an owner or a lease are recorded as `no-answer`.
    WrongReason = "wrong-reason",
    /// A valve command is verified on the meter's acknowledgement.
    ValveNotReadBack = "valve-not-read-back",
    /// A valve command leaves the older ones of its meter in the queue.
    OlderValveCommandKept = "older-valve-command-kept",
    /// A command starts after its deadline.
    DeadlineIgnored = "deadline-ignored",
    /// The state machine accepts a command's start or outcome, or a release, with a stale epoch.
    OldEpochAccepted = "old-epoch-accepted",
    /// The Raft log acknowledges without fsync.
    LogNotSynced = "log-not-synced",
    /// A node answers reads from its own state without asking the leader.
    StaleRead = "stale-read",
    /// Idempotency keys are not remembered.
    KeyForgotten = "key-forgotten",
    /// The state machine stamps a line's new owner with the local wall clock.
    NondeterministicApply = "nondeterministic-apply",
    /// A restored cluster takes neither rows nor ids from the database.
    RestoreReusesIds = "restore-reuses-ids",
    /// A restored cluster numbers its billing runs on from its backup.
    RestoreReusesRuns = "restore-reuses-runs",
    /// A restored cluster accepts the residents' links of its backup.
    RestoreRevivesLinks = "restore-revives-links",
    /// Finished commands leave the replicated state at once, whether the database has them or not.
    EarlyDeletion = "early-deletion",
    /// A node keeps accepting a token that it has once accepted.
    RevocationCached = "revocation-cached",
    /// A node keeps the profiles that it has first taken from the cluster.
    ProfileChangeIgnored = "profile-change-ignored",
    /// A billing run is issued although it shares days with an issued one.
    BillOverlap = "bill-overlap",
    /// A run neither carries what an issued one has charged wrongly, nor asks for a correction.
    DifferenceDropped = "difference-dropped",
    /// A correction does not take back what later runs have carried for its days.
    DifferenceTwice = "difference-twice",
    /// An advance is deducted only by the run that has its day.
    LateAdvanceLost = "late-advance-lost",
    /// Days between two runs are not noticed.
    GapUnnoticed = "gap-unnoticed",
    /// A late record leaves the stored counts of slots as they are.
    CountsNotOutdated = "counts-not-outdated",
    /// The feed leaves out readings that may meet a stored row, such as late ones.
    FeedSkipsLate = "feed-skips-late",
    /// An outlet's cursor advances although its receiver has not acknowledged.
    OutletUnacknowledged = "outlet-unacknowledged",
    /// A new leader judges alarm rules only by the readings of its own term.
    RuleHistoryLost = "rule-history-lost",
    /// Changes of billing data are kept only in the database.
    JournalSkipped = "journal-skipped",
    /// A delivery is acknowledged while its records still wait in memory.
    PushAckBeforeSync = "push-ack-before-sync",
    /// An archive without a mark is taken for this cluster's.
    ArchiveMarkIgnored = "archive-mark-ignored",
    /// Consumption is counted from zero instead of from the register's first value.
    BillFromZero = "bill-from-zero",
    /// The status shows silent nodes as alive, and an unreachable database as working.
    StatusSilent = "status-silent",
    /// The writer does not connect again after it has lost the database.
    NeverReconnects = "never-reconnects",
    /// Slots and timestamps follow the node's own wall clock.
    WallClockSlots = "wall-clock-slots",
    /// The process aborts when an exchange ends with a garbled or damaged response.
    CrashOnGarbledReply = "crash-on-garbled-reply",
    /// The writer waits 40 s before it connects again after it has lost the database.
    SlowReconnect = "slow-reconnect",
}

#[cfg(debug_assertions)]
mod switch {
    use std::cell::Cell;
    use std::str::FromStr;
    use std::sync::OnceLock;

    use super::{Bug, NAMES};

    static OF_PROCESS: OnceLock<Bug> = OnceLock::new();

    thread_local! {
        static OF_THREAD: Cell<Option<Bug>> = const { Cell::new(None) };
    }

    impl FromStr for Bug {
        type Err = String;

        fn from_str(name: &str) -> Result<Self, String> {
            let bug = NAMES.iter().find(|(known, _)| *known == name).map(|(_, bug)| *bug);
            let names = Vec::from_iter(NAMES.iter().map(|(name, _)| *name));
            bug.ok_or_else(|| format!("no bug is called \"{name}\": use one of {}", names.join(", ")))
        }
    }

    impl Bug {
        /// Whether this bug is switched on.
        pub fn is_planted(self) -> bool {
            OF_PROCESS.get() == Some(&self) || OF_THREAD.get() == Some(self)
        }

        /// Switches this bug on for the whole process, unless it has one already.
        pub fn plant_in_this_process(self) {
            OF_PROCESS.get_or_init(|| self);
        }

        /// Switches this bug on for the calling thread, in place of the one before.
        pub fn plant_in_this_thread(self) {
            OF_THREAD.set(Some(self));
        }
    }
}

#[cfg(not(debug_assertions))]
impl Bug {
    /// A release build has no planted bugs.
    #[inline(always)]
    pub const fn is_planted(self) -> bool {
        false
    }
}

/// For [`Bug::NondeterministicApply`].
#[expect(clippy::disallowed_methods, reason = "a planted bug is meant to break the rules")]
pub(crate) fn local_time() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}
