//! The tables of billing, through one connection for each call.
//!
//! ```text
//!   meters       which meters a bill is about, their labels over time, their neighbours
//!   registers    what they showed: polled and imported readings, and telegrams
//!   serials      which devices they have had
//!   edits        what people have said about them
//!   households   accounts and floor areas          tariffs   prices; weather: outdoor temperatures
//!   costs        the cost items of buildings       advances  what accounts have paid
//!   accounts     their contacts and links          erasure   of a former tenant's name
//!   holders      whose an account is               versions  of a statement, and which have reached its account
//!   issuers      of statements                     months    what each account used; rooms: how warm it is
//!   messages     those of a mailing                outbox    what waits, and what became of the others
//!   journal      what a change has written, to be kept outside the database
//!   runs         the states of billing runs        contents  their rows and statements
//!   changes      what was entered after a run was calculated
//!   renames      the places that were renamed      renamed_rows  what a rename changes in the other tables
//!   findings     those that hold a bill           analysis_requests   what an entry makes the heat analysis do again
//! ```
//!
//! Nothing here commits. Dropping the store rolls back what was begun.

mod accounts;
mod advances;
mod analysis_requests;
mod balances;
mod cells;
mod changes;
mod contents;
mod costs;
mod edits;
mod entry_groups;
mod erasure;
mod findings;
mod holders;
mod home_search;
mod household_lists;
mod households;
mod issuers;
mod journal;
mod messages;
mod meter_changes;
mod meters;
mod months;
mod outbox;
mod ranking;
mod registers;
mod renamed_rows;
mod renames;
mod rooms;
mod run_lists;
mod runs;
mod serials;
mod statement_numbers;
mod store;
mod stored;
mod tariffs;
mod versions;
mod water;
mod weather;

pub use accounts::ACCOUNT_COLUMNS;
pub use advances::{ADVANCE_COLUMNS, AdvanceSpan};
pub use changes::BuildingEntry;
pub use costs::COST_COLUMNS;
pub use edits::{Change, EDIT_COLUMNS, ImportedReading, StoredEdit};
pub use findings::MeterFault;
pub use home_search::SoughtWord;
pub use household_lists::{HOUSEHOLD_COLUMNS, HouseholdFilter};
pub use households::{classified_households, households_version, place};
pub use messages::{MESSAGE_COLUMNS, Messages};
pub use meters::MeterFacts;
pub use outbox::{Attempt, MailingRow, Queued};
pub use renames::StoredRename;
pub use rooms::RoomTemperature;
pub use run_lists::{
    BALANCE_COLUMNS, ROW_COLUMNS, RowFilter, RunColumn, RunPage, RunQuery, STATEMENT_COLUMNS, StatementFilter,
};
pub use statement_numbers::StatementNumber;
pub use store::{Author, BillingStore};
