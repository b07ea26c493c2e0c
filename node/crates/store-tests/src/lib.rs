//! The tests of `sql`, `reading-store`, `ledger`, `billing-store` and `heat-store` on a real server. They share their plants and records.

#[cfg(test)]
mod server_tests;
