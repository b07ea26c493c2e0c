//! What residents read. No I/O and no clock.
//!
//! ```text
//!   statement, information, overview --> Document: blocks of text in one language --> pdf, html, text
//! ```
//!
//! Each says once what is written; the three writers know nothing of heat.

pub mod charges;
mod comparison;
mod disclosures;
mod document;
pub mod html;
pub mod information;
mod language;
pub mod logo;
pub mod overview;
pub mod pdf;
pub mod printed;
pub mod sharing;
pub mod statement;
#[cfg(test)]
mod tests;
pub mod text;
mod words;
mod year_change;

pub use document::{Document, Envelope};
pub use language::Language;
