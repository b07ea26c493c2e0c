//! The control plane: the leader starts its tasks and decides about lines and nodes, and every node keeps backups and its journal.
#![recursion_limit = "256"]

pub mod backup;
pub mod certificate_files;
pub mod derived;
pub mod journal;
pub mod leader;
pub mod profile_folder;
pub mod settings;
pub mod spool_losses;
pub mod task_settings;
pub mod valve_rules;
mod voting;
