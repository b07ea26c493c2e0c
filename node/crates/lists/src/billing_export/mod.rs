//! Writes a billing run as [`tables`] for a spreadsheet or a billing system (docs/reference/billing-files.md).

pub mod tables;
#[cfg(test)]
mod tests;

use jiff::civil::Date;

/// A period of the API ends with the day after its last. Files have the last day, which nobody misreads.
fn last_day(to: &str) -> String {
    to.parse().and_then(Date::yesterday).map(|day| day.to_string()).unwrap_or_default()
}

fn is_draft(run: &api_messages::admin::Run) -> bool {
    run.state != billing::RunState::Issued.name()
}
