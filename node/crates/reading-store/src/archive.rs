//! Closed days of `reading` move to the archive, and are read there.
//!
//! ```text
//!   partition of reading --exchanged--> reading_archiving --written, read back--> files, listed in archive_file
//! ```
//!
//! The exchange is atomic, and nothing writes to `reading_archiving`: what is verified is what is dropped. Readers look in the order
//! in which rows move, so they miss none. A late reading for an archived day lands in the first partition, and follows from there.

mod catalogue;
mod comparison;
mod faults;
mod mark;
mod moving;
mod query;
mod reading;
mod rows;
mod staging;
mod taking_back;
mod writing;

use archive::StoreError;
pub use comparison::{ArchiveComparison, compare_archive};
pub use faults::{Fault, FileFault, KnownFaults};
pub use mark::{give_up_files, mark_archive};
pub use moving::{ArchivedDay, archive_next_day};
pub use query::ArchiveQuery;
pub use reading::{archived, archived_days, merged};
pub use rows::{meter_time, quantities};
use sql::connection::{DatabaseError, Session};
use sql::schema::STAGING;
pub use taking_back::take_back_files;

/// Of the archive.
const FOLDER: &str = "readings";
const DAY_MS: u64 = 86_400_000;

fn unusable(session: &Session, error: &StoreError) -> DatabaseError {
    let remedy = "check the section [archive] of the settings, and run `hearth doctor`";
    DatabaseError::Refused { fault: session.fault(error.to_string()), remedy }
}
