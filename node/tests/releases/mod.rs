//! What a release stored opens whole, and what it offered is still there. README.md says how the fixtures are made.

mod data;
mod fixture;
mod interface;
