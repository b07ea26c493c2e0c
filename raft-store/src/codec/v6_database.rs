//! What the cluster has written to its database, as states have it since version 6. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use plant_state::database;

layout_struct!(Database = database::Database {
    checkpoint: Checkpoint,
    rollback: Option<Rollback>,
    resumed_at: Option<u64>,
    approved_deletions: List<(String, u64)>,
});

layout_struct!(Checkpoint = database::Checkpoint { number: u64, at: u64, audit_rows: u64, command_rows: u64 });

layout_struct!(Rollback = database::Rollback {
    number: u64,
    to: u64,
    until: u64,
    is_resumed: bool,
    not_rewound: List<u64>,
    not_replayed: List<u64>,
    replayed: u64,
    lost: Losses,
    has_lost_records: bool,
    is_acknowledged: bool,
});

layout_struct!(Losses = database::Losses { records: u64, slots: u64, audit_rows: u64, commands: u64 });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] DatabaseChange = database::DatabaseChange {
    Checkpoint(checkpoint: Checkpoint),
    RolledBack { found: Checkpoint, until: u64, nodes: List<u64>, is_resumed: bool },
    Rewound { rollback: u64, node: u64, records: u64, lost: u64, is_spool_gone: bool },
    Replayed { rollback: u64, node: u64 },
    SlotsLost(slots: u64),
    Resume,
    Acknowledge { rollback: u64 },
    ApproveDeletions(approvals: List<(String, u64)>),
});
