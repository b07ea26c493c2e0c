//! The inventory, as states have it since version 9. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use super::v12_spools::{SpoolLoss, SpoolTally};
use plant_state::{inventory, mail};

layout_struct!(Inventory = inventory::Inventory {
    journal: List<(u64, JournalEntry)>,
    last_change: u64,
    last_run: u64,
    runs: List<(u64, IssuedRun)>,
    counts: List<(String, Count)>,
    undelivered: List<(u64, Undelivered)>,
    compared_rollback: u64,
    missing: List<Missing>,
    is_archive_marked: bool,
    archive_faults: List<String>,
    mail: Mail,
});

layout_struct!(Mail = mail::Mail { is_on: bool, information_from: String, sent: List<(String, u64)>, restored_at: u64 });

layout_struct!(
    JournalEntry = inventory::JournalEntry { at: u64, node: u64, file: u64, what: String, run: u64, is_lost: bool }
);

layout_struct!(
    IssuedRun = inventory::IssuedRun { from: String, to: String, rows: u64, statements: u64, is_lost: bool }
);

layout_struct!(Count = inventory::Count { upto: u64, rows: u64 });

layout_struct!(Undelivered = inventory::Undelivered { records: u64, since: u64 });

layout_struct!(Missing = inventory::Missing { what: String, run: u64, is_awaited: bool });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] InventoryChange = inventory::InventoryChange {
    Journal { number: u64, entry: JournalEntry, run: Option<IssuedRun> },
    NumberRun { above: u64 },
    Lost { number: u64 },
    Compared { rollback: u64, missing: List<Missing>, runs: List<(u64, IssuedRun)>, counts: List<(String, Count)> },
    ArchiveCompared { is_marked: bool, faults: List<String> },
    Undelivered { node: u64, records: Option<Undelivered> },
    AcceptLoss(missing: List<Missing>),
    SwitchMail { is_on: bool, information_from: String },
    MailSent { mailing: String, sent: u64 },
    SuspendLinks { at: u64 },
    DecideLinks { keeps: bool },
    AcknowledgeRestore,
    TallySpool { node: u64, tally: SpoolTally },
    AcknowledgeSpoolLosses(seen: List<(u64, SpoolLoss)>),
    Adopt { first: u64, entries: List<JournalEntry>, last_change: u64 },
});
