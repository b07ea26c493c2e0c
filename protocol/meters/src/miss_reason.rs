//! Why a due slot has no reading.

use crate::dialogue::LineFault;

/// Its name is stored, and never changes. docs/reference/ledger.md has the remedies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissReason {
    /// The meter was asked in vain, or its line is down.
    Line(LineFault),
    /// The meter answered with an error.
    Refused,
    /// Another device transmits on the line.
    LineBusy,
    /// The line's owner was not allowed to transmit.
    NoLease,
    /// No node had the line.
    NoOwner,
    /// The line was busy with other meters.
    NoTime,
    /// The node did not run.
    NodeStalled,
    /// The meter has long been silent, and is asked only now and then.
    SilentBackoff,
    /// The node's spool is nearly full.
    SpoolPressure,
    /// The meter was switched off within the slot.
    Disabled,
    /// Its record was damaged in a spool.
    SpoolDamaged,
    /// A node that may have read it is gone.
    NodeLost,
    /// The meter's schedule ended within the slot.
    DutyEnded,
    /// The database lost its record, and no spool had it any more.
    DatabaseRollback,
    /// No message of a meter that pushes has arrived.
    NotHeard,
    /// Nor has anything from the gateways that hear it.
    GatewaySilent,
    /// Its telegram is encrypted, and it has no key.
    NoKey,
    /// None of its keys decrypts its telegram.
    WrongKey,
    /// Its compact frame has a format that no full frame has told.
    FormatUnknown,
    /// It has a key, and its telegram was not encrypted with one.
    ClearText,
    /// Its telegram has a message counter that was used before.
    Replayed,
    /// Messages that are or may be its own have arrived, and were refused.
    Unreadable,
}

impl MissReason {
    /// The meter was asked, and nothing was received.
    pub const NO_ANSWER: Self = Self::Line(LineFault::Silent);
    /// The line's channel is not open.
    pub const LINE_DOWN: Self = Self::Line(LineFault::LineDown);

    /// Those that a line's owner gives, each of which its node counts.
    pub const OF_POLLING: [Self; 20] = {
        use LineFault::*;
        [
            Self::Line(Silent),
            Self::Line(BadChecksum),
            Self::Line(Garbled),
            Self::Line(Collision),
            Self::Line(WrongMeter),
            Self::Line(Undecodable),
            Self::Line(Late),
            Self::Line(WrongTransaction),
            Self::Line(NoData),
            Self::Line(NoMainRegister),
            Self::Line(MeterError),
            Self::Line(LineDown),
            Self::Refused,
            Self::LineBusy,
            Self::NoLease,
            Self::NoOwner,
            Self::NoTime,
            Self::NodeStalled,
            Self::SilentBackoff,
            Self::SpoolPressure,
        ]
    };

    /// Their telegrams are decoded when a key or a format comes.
    pub const KEPT: [Self; 3] = [Self::NoKey, Self::WrongKey, Self::FormatUnknown];

    /// One of [`Self::OF_POLLING`], as another node reports it.
    pub fn reported(name: &str) -> Option<Self> {
        Self::OF_POLLING.into_iter().find(|reason| reason.name() == name)
    }

    /// As tables and messages have it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Line(fault) => fault.name(),
            Self::Refused => "refused",
            Self::LineBusy => "line-busy",
            Self::NoLease => "no-lease",
            Self::NoOwner => "no-owner",
            Self::NoTime => "no-time",
            Self::NodeStalled => "node-stalled",
            Self::SilentBackoff => "silent-backoff",
            Self::SpoolPressure => "spool-pressure",
            Self::Disabled => "disabled",
            Self::SpoolDamaged => "spool-damaged",
            Self::NodeLost => "node-lost",
            Self::DutyEnded => "duty-ended",
            Self::DatabaseRollback => "database-rollback",
            Self::NotHeard => "not-heard",
            Self::GatewaySilent => "gateway-silent",
            Self::NoKey => "no-key",
            Self::WrongKey => "wrong-key",
            Self::FormatUnknown => "format-unknown",
            Self::ClearText => "clear-text",
            Self::Replayed => "replayed",
            Self::Unreadable => "unreadable",
        }
    }

    /// The meter was not asked, for a reason that says nothing about it.
    pub const fn is_skipped(self) -> bool {
        matches!(self, Self::NoTime | Self::NoOwner | Self::NodeStalled | Self::SpoolPressure)
    }

    /// Something was received, but no valid frame.
    pub const fn is_garbled(self) -> bool {
        matches!(self, Self::Line(LineFault::Garbled | LineFault::BadChecksum | LineFault::Collision))
    }
}
