//! Writes a billing run: as [`tables`] for a spreadsheet or a billing system, and as printable [`pages`]
//! (docs/reference/billing-files.md).

mod numbers;
pub mod pages;
pub mod sharing;
pub mod tables;
#[cfg(test)]
mod tests;
mod words;

use jiff::civil::Date;
pub use words::Language;

/// A period of the API ends with the day after its last. Files have the last day, which nobody misreads.
fn last_day(to: &str) -> String {
    to.parse().and_then(Date::yesterday).map(|day| day.to_string()).unwrap_or_default()
}

fn is_draft(run: &protocol::api::admin::Run) -> bool {
    run.state != billing::RunState::Issued.name()
}
