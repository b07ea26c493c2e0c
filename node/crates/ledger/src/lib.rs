//! The ledger of slots: which were due, and what became of each (docs/reference/ledger.md).
//!
//! ```text
//!   connection       the leader writes duties and slots, and closes the slots that are over
//!   day_counts       stored counts: of each meter and closed day, in the table slot_tally
//!   quarter_counts   of each block of meters and quarter of an hour, in slot_total
//!   packs            of each meter and hour or day, with a block in one row, in slot_pack
//!   verify           compares these three with the slots
//!   summary, unread  what people ask
//! ```

mod begun_slots;
mod clock;
mod connection;
mod count_statement;
mod counted_days;
mod counting;
mod coverage;
mod day_counts;
mod duty_pages;
mod duty_row;
mod hour_slots;
mod narrowing;
mod open_hours;
mod outcome_counts;
mod packed_days;
mod packing;
mod packs;
mod past_duties;
mod plant_counts;
mod quarter_counts;
mod query;
mod slot_outcome;
mod summary;
mod unaccounted;
mod unread;
mod unread_slots;
pub mod verify;

pub use connection::{GeneratedSlots, Ledger, LedgerError, LedgerState, ScheduleRow, SlotRow, SweepLimits};
pub use counting::count_closed_slots;
pub use coverage::{GatewayCoverage, SourceCoverage};
pub use duty_pages::ROWS_PER_QUERY;
pub use duty_row::DutyRow;
pub use outcome_counts::SlotCounts;
pub use packing::Packing;
pub use quarter_counts::{count_outdated as count_outdated_quarters, count_slots};
pub use query::{GROUPS, Group, LedgerQuery, LedgerSlot, SlotFilter};
pub use summary::LedgerSummary;
pub use unread::{UNREAD_COLUMNS, UnreadPage, UnreadQuery, UnreadRow};
