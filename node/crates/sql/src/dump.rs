//! Takes a whole database to a file or to another server, with the documented grants, between MariaDB and MySQL.
//!
//! ```text
//!   source --> snapshot --> layout, batches of rows --+--> file --> load --+--> target: migrations, partitions, rows, verification
//!                                                     `--> mirror ---------'
//! ```
//!
//! The target gets its tables and views from the migrations and not from the source, whose definitions suit only its own kind of
//! server and name its own users.

mod excerpt;
mod file;
mod layout;
mod mirror;
mod own_tables;
mod requirements;
mod rows;
mod snapshot;
mod target;

pub use excerpt::{excerpt, write_excerpt};
pub use file::{Dump, DumpError, is_dump, load, restore, verify};
pub use mirror::Mirror;
pub use target::{Occupancy, occupancy, remove_copy_marker};

/// What a dump or a copy has.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Contents {
    pub tables: u64,
    pub rows: u64,
    /// The number of the checkpoint in it.
    pub checkpoint: u64,
    /// For each view of the user's own that the target refused: its name and the error.
    pub refused_views: Vec<String>,
    /// What became of tables of the user's own that do not suit the target, one sentence each.
    pub warnings: Vec<String>,
}

/// Is told the table and the number of rows of each batch.
pub type Progress<'p> = &'p (dyn Fn(&str, u64) + Sync);

/// The table that marks a database as a copy that no cluster has used yet.
const MARKER: &str = "hearth_copy";
/// Exists for a moment, while a definition is tried out.
const PROBE: &str = "hearth_probe";

fn quoted(name: &str) -> String {
    format!("`{}`", name.replace('`', "``"))
}
