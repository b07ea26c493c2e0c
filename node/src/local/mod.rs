//! The commands that run on a node's own machine: they use its configuration file, its data directory or its database.

pub mod archive;
pub mod backup;
pub mod bench;
mod builtin;
mod builtin_restore;
pub mod config_file;
pub mod convert;
pub mod database;
mod database_dump;
mod database_failure;
mod database_move;
mod database_password;
pub mod doctor;
mod first_config;
pub mod join;
mod lost_history;
mod ownership;
mod printed_password;
pub mod read;
pub mod recover;
mod saved_state;
pub mod serve;
pub mod setup;
pub mod up;
