//! The tables of readings, and what the other stores share. Sessions, migrations and dumps are those of the crate `sql`.
//!
//! ```text
//!   write        records of the spools, the last reading of each meter, copies of lines, meters and commands
//!   read         lists of readings for the console, exports, freezes that nobody read
//!   feed         which readings were stored or changed, in the order of their commits
//!   present_values   what alarm rules judge
//!   redecode     stored telegrams, and the rows that change when they are decoded again; kept: those that wait for a key
//!   rollup       days and months of each meter
//!   flagged      the index by which flagged readings are found
//!   archive      closed days of readings move to Parquet files, and are read there
//!
//!   derived      how a derived table is compared with its source
//!   count_marks, heat_requests   what a change makes out of date in the ledger and in the heat analysis
//!
//!   examine      what a server is like, for people who set it up
//!   recovery     what a restored cluster learns from its database
//!   retention    which deletions are too large to be made without a person
//!   clocks       the database's clock beside the cluster's time; repairs after a clock that was ahead
//! ```
//!
//! Functions take a [`Session`]: one connection, with the settings it was opened with. Every statement has a time limit, and writing
//! something again changes nothing.

pub mod archive;
mod clocks;
pub mod count_marks;
pub mod derived;
mod examine;
pub mod extra;
pub mod feed;
mod flagged;
mod growing_spans;
mod growth;
pub mod heat_requests;
pub mod inventory;
mod kept;
pub mod meter_sets;
mod order;
mod plant_zone;
mod present_values;
mod read;
pub mod recovery;
mod redecode;
mod retention;
pub mod rollup;
pub mod selection;
mod slot_key;
#[cfg(feature = "testing")]
pub mod testing;
mod write;

pub use clocks::{CLOCK_TOLERANCE_MS, Clocks, repair_duties, repair_latest, repair_progress};
pub use examine::{ServerFacts, examine};
pub use feed::expire_feed;
pub use flagged::verify as flag_index;
pub use flagged::{forget_old_flags, index_older_flags};
pub use growth::{Growth, growth};
pub use kept::{KeptRow, kept_telegrams};
pub use order::{Columns, Order, Page};
pub use plant_zone::{PlantZone, QUARTER_MS};
pub use present_values::{PresentPages, PresentRow, present_rows_with, present_values};
pub use read::places::places as meter_places;
pub use read::{
    ActQuery, CommandColumn, CommandCount, CommandQuery, Export, ExportQuery, ExportedRow, MarkedMeter, MarkedMeters,
    MeterDay, MeterPlace, MissedFreeze, MissingFreezes, Reader, ReadingQuery, ReadingRow, StoredCommand,
};
pub use redecode::{Correction, SlotSpan, StoredRecord, TelegramStore};
pub use retention::{Retention, has_archived_days};
pub use rollup::counter_days::Register;
pub use rollup::counter_months::CounterMonth;
pub use rollup::{RollupSpan, roll_up};
pub use selection::MeterCondition;
pub use slot_key::SlotKey;
pub use sql::connection::checkpoint::{
    LoadWatch, SampleRow, SpoolPosition, StoredCheckpoint, inspect, require_checkpoint,
};
pub use sql::connection::{
    DatabaseError, ExpectedCheckpoint, InsertMethod, OTHER_CLUSTER, Owner, Session, SessionPurpose, SettingsError,
    Transport, check, connect, create_database, owner,
};
pub use sql::dump;
pub use sql::schema::{
    TakeOverResult, create_checkpoint_tables, drop_old_days, empty_old_frames, has_views, make_partitions, make_views,
    migrate, migrate_for, take_over,
};
pub use write::{
    ActRow, CheckpointRows, CommandRow, LastReading, LineRow, MISSED_BUT_READ, MeterRow, RecordWriter, RegistryChanges,
    UnreadableRecord, WriteResult, count_new_commands, drop_old_acts, first_checkpoint, in_key_order, last_readings,
    registered_ids, reject_unreadable, update_registry,
};
#[cfg(feature = "testing")]
pub use write::{PlantLabels, update_last_readings, write_acts, write_commands};

pub use self::archive::{
    ArchiveComparison, ArchivedDay, FileFault, KnownFaults, archive_next_day, compare_archive, give_up_files,
    mark_archive, take_back_files,
};
