//! Tests of the `hearth` program: real processes, real sockets, a real MariaDB.
//!
//! One binary, because each further one links everything once more.

#![allow(clippy::indexing_slicing, reason = "tests know how many nodes and rows they made, and fail by panicking")]

mod access;
mod alarms;
mod areas;
mod backfill;
mod backup;
mod bad_input;
mod billing;
mod certificates;
mod chinese_valves;
mod cloud;
mod cluster;
mod cluster_time;
mod codes;
mod command_history;
mod connect;
mod controllers;
mod database_recovery;
mod decode;
mod dialin;
mod disk_full;
mod export;
mod feature_level;
mod field;
mod flush;
mod growth;
mod harness;
mod heat;
mod interop;
mod layers;
mod libreoffice;
mod line_tools;
mod lists;
mod make_run;
mod monitoring;
mod openid;
mod optical;
mod places;
mod profiles;
mod profiles_in_cluster;
mod radio;
mod read;
mod readmes;
mod releases;
mod reports;
mod restored_ids;
mod server;
mod settings;
mod strangers;
mod tutorial;
mod up;
mod valve_rules;
mod whole_plant;

use test_support::skip;
