//! Meters that push, on real nodes with a database: as an engineer sets them up, and as gateways deliver.

mod broker;
mod deliveries;
mod keys;
mod losses;
pub mod network;
mod receivers;
mod slots;
mod spool_losses;
mod swaps;
