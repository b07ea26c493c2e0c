//! The queries of every table. Nothing above this crate knows SQL; sessions, migrations and dumps are those of the crate `sql`.
//!
//! ```text
//!   analysis     day summaries of meters, sums of places and findings; what has to be analysed
//!   bills        edits, households, tariffs, billing runs and the outbox; the registers that bills are made from
//!   examine      what a server is like, for people who set it up
//!   recovery     what a restored cluster learns from its database
//!   redecode     stored telegrams, and the rows that change when they are decoded again
//!   retention    which deletions are too large to be made without a person
//!   clocks       the database's clock beside the cluster's time; repairs after a clock that was ahead
//!   read         lists of readings for the console, exports, freezes that nobody read
//!   archive      closed days of readings move to Parquet files, and are read there
//!   ledger       which slots were due, and what became of each
//!   write        records of the spools, the last reading of each meter, copies of lines, meters and commands
//!   flagged      the index by which flagged readings are found
//!   kept         the telegrams of missed slots that wait for a key or a format
//!   rollup       days and months of each meter; the slots of past days, counted
//!   selection    which meters a question is about
//!   begun_slots  due slots with their outcomes, page by page
//!   duty_pages   ranges of meters that bound a statement about due slots
//! ```
//!
//! Functions take a [`Session`]: one connection, with the settings it was opened
//! with. Every statement has a time limit, and writing something again changes nothing.

mod analysis;
mod archive;
mod begun_slots;
mod bills;
mod clocks;
mod counter_days;
mod counter_months;
mod duty_pages;
mod examine;
mod extra;
mod flagged;
mod growing_spans;
pub mod inventory;
mod kept;
mod late;
mod ledger;
mod meter_sets;
mod read;
pub mod recovery;
mod redecode;
mod retention;
mod rollup;
mod selection;
#[cfg(test)]
mod server_tests;
mod slot_key;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
mod write;

pub use analysis::{
    AnalysedDays, FINDING_COLUMNS, FindingFilter, HeatDay, LabelDay, LabelSum, Member, Members, PlaceDay, PlaceName,
    Places, Request, Requests, SelectedSite, Step, StoredFinding, VisitResult,
};
pub use bills::{
    ACCOUNT_COLUMNS, ADVANCE_COLUMNS, AdvanceSpan, Attempt, Author, BALANCE_COLUMNS, BillingStore, BuildingEntry,
    COST_COLUMNS, Change, Columns, EDIT_COLUMNS, HOUSEHOLD_COLUMNS, HouseholdFilter, ImportedReading, MESSAGE_COLUMNS,
    MailingRow, Messages, MeterFacts, Order, Page, Queued, ROW_COLUMNS, RoomTemperature, RowFilter, RunColumn, RunPage,
    RunQuery, STATEMENT_COLUMNS, StatementFilter, StoredEdit,
};
pub use clocks::{CLOCK_TOLERANCE_MS, Clocks, repair_duties, repair_latest, repair_progress};
pub use counter_days::Register;
pub use counter_months::CounterMonth;
pub use examine::{Growth, ServerFacts, examine, growth};
pub use flagged::{forget_old_flags, index_older_flags};
pub use kept::{KeptRow, kept_telegrams};
pub use ledger::{
    DutyRow, GROUPS, GatewayCoverage, GeneratedSlots, Group, Ledger, LedgerError, LedgerQuery, LedgerSlot, LedgerState,
    LedgerSummary, PackRepair, RecentCount, ScheduleRow, SlotCounts, SlotFilter, SlotRow, SourceCoverage, SweepLimits,
    UNREAD_COLUMNS, UnreadMeters, UnreadPage, UnreadQuery, UnreadRow, count_open_slots,
};
pub use read::{
    ActQuery, CommandColumn, CommandCount, CommandQuery, Export, ExportQuery, ExportedRow, MarkedMeter, MarkedMeters,
    MeterDay, MeterPlace, MissedFreeze, MissingFreezes, Reader, ReadingQuery, ReadingRow, StoredCommand,
};
pub use redecode::{Correction, SlotSpan, StoredRecord, TelegramStore};
pub use retention::Retention;
pub use rollup::{PlantZone, roll_up};
pub use selection::MeterCondition;
pub use sql::connection::checkpoint::{
    LoadWatch, SampleRow, SpoolPosition, StoredCheckpoint, inspect, require_checkpoint,
};
pub use sql::connection::{
    DatabaseError, ExpectedCheckpoint, InsertMethod, OTHER_CLUSTER, Owner, Session, SessionPurpose, SettingsError,
    check, connect, create_database, fence_former_members, owner,
};
pub use sql::dump;
pub use sql::schema::{
    TakeOverResult, create_checkpoint_tables, drop_old_days, empty_old_frames, has_views, make_partitions, make_views,
    migrate, migrate_for, take_over,
};
pub use write::{
    ActRow, CheckpointRows, CommandRow, LastReading, LineRow, MeterRow, RecordWriter, RegistryChanges,
    UnreadableRecord, WriteResult, drop_old_acts, first_checkpoint, in_key_order, last_readings, registered_ids,
    reject_unreadable, update_registry,
};
#[cfg(test)]
pub use write::{update_last_readings, write_acts, write_commands};

pub use self::archive::{
    ArchiveComparison, ArchivedDay, FileFault, archive_next_day, compare_archive, give_up_files, mark_archive,
    take_back_files,
};
