//! Billing as a clerk does it: with the command line, on a real node and database. The month is November 2025 in Berlin.

mod archive;
mod buildings;
mod charges;
mod continuity;
mod corroboration;
mod delivery;
mod doubts;
mod estimates;
mod faults;
mod galera;
mod germany;
mod golden;
mod imports;
mod journal;
mod lists;
mod lost_history;
pub mod office;
mod price_lists;
mod reconciliation;
mod restore;
mod runs;
mod sharing;
mod statements;
pub mod workbooks;
mod years;
