//! The programs that demo, measurements, scenarios and tests start on this machine: `hearth` nodes, MariaDB and Mosquitto,
//! with the networks, disks and clocks that they run on.
//!
//! ```text
//!   Cluster --> Node ----+
//!               MariaDb -+--> Program --start--> Process     ends with this program, however that ends
//! ```

mod access;
mod address;
mod cluster;
mod damage;
mod disk;
mod mariadb;
mod mosquitto;
pub mod network;
mod node;
mod process;
mod wall_clock;

pub use access::{Access, CONTEXTS_VARIABLE, Console};
pub use address::free_address;
pub use cluster::{Cluster, LOOK_EVERY};
pub(crate) use cluster::{IMPORT_ROWS, whole};
pub use damage::{empty_spool, flip_log_bits, flip_spool_bits};
pub use disk::Disk;
pub use mariadb::MariaDb;
pub use mosquitto::Mosquitto;
pub use node::{Host, Node, PROFILES, node_address};
pub use process::{Process, Program, cpu_time, find, peak_bytes, resident_bytes, run_tool};
pub use wall_clock::{WallClock, has_faketime};
