//! The command line. Each file is one command, such as `hearth line`, or a part of one; what they share is in `client`.
//!
//! Answers go to stdout, everything else to stderr. Commands reach a cluster only through its console service.

pub mod alarm;
pub mod audit;
pub mod authority;
pub mod billing;
pub mod calendar;
pub mod command;
pub mod completion;
pub mod context;
mod context_add;
pub mod cost;
pub mod database;
pub mod decode;
pub mod demo;
mod device_login;
mod export;
pub mod finding;
mod first_reading;
pub mod fleet;
pub mod heat;
pub mod household;
mod import;
pub mod ledger;
pub mod line;
pub mod login;
mod machines;
pub mod meter;
pub mod node;
pub mod profile;
pub mod radio;
pub mod read;
pub mod reading;
mod reading_text;
mod redecode;
pub mod report;
pub mod scan;
pub mod schedule;
mod series;
pub mod status;
pub mod tariff;
pub mod token;
pub mod top;
mod trace;
pub mod user;
