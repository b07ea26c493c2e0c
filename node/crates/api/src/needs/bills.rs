//! What waits for those who bill.

use api_messages::admin as api;
use api_messages::admin::billing_server::Billing;
use api_messages::admin::delivery_server::Delivery;
use api_messages::admin::plant_server::Plant;
use api_messages::admin::readings_server::Readings;
use billing::{Days, RunState};
use jiff::ToSpan as _;
use jiff::civil::Date;
use tonic::Status;

use super::{ROUTINE, WARNING, counted, need};
use crate::Admin;

const MONTH_DAYS_MAX: i32 = 31;

/// Returns the first thing that a new plant lacks for its first bill. Once a run can be drafted, [`unfinished`] goes on from there.
pub(super) async fn first_bill(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let step = |code: &str| Some(need(code, ROUTINE));
    let runs = ask!(Billing::list_runs, admin, api::ListRunsRequest {}).runs;
    if runs.iter().any(|run| run.state == RunState::Issued.name()) {
        return Ok(None);
    }
    if ask!(Plant::get_calendar, admin, api::GetCalendarRequest::default()).is_zone_default {
        return Ok(step("zone-missing"));
    }
    if count_homes(admin, "").await? == 0 {
        return Ok(step("flats-missing"));
    }
    if ask!(Billing::list_tariffs, admin, api::ListTariffsRequest {}).tariffs.is_empty() {
        return Ok(step("tariff-missing"));
    }
    if runs.iter().any(is_draft) || has_earlier_readings(admin).await? {
        return Ok(None);
    }
    Ok(step("readings-missing"))
}

/// Whether readings were entered or imported, or meters were read before this month.
async fn has_earlier_readings(admin: &Admin) -> Result<bool, Status> {
    let edits = ask!(Billing::list_edits, admin, api::ListEditsRequest::default()).edits;
    if edits.iter().any(|edit| ["import", "reading"].contains(&edit.kind.as_str()) && edit.withdrawn_at == 0) {
        return Ok(true);
    }
    let (month_began, _) = admin.zone().bounds(admin.today().first_of_month());
    let request = api::ListReadingsRequest { to: month_began, limit: 1, ..Default::default() };
    let earlier = ask!(Readings::list, admin, request);
    Ok(!earlier.readings.is_empty())
}

/// Returns the drafts, the month that has none, the unsent mail and the homes without an entry. Only a clerk is told to begin billing.
pub(super) async fn unfinished(admin: &Admin) -> Result<Vec<api::Need>, Status> {
    let runs = ask!(Billing::list_runs, admin, api::ListRunsRequest {}).runs;
    let mut needs = Vec::new();
    if !admin.caller.is_clerk() && runs.is_empty() && count_homes(admin, "").await? == 0 {
        return Ok(needs);
    }
    let undrafted = undrafted_month(&runs, admin.today());
    for run in runs {
        if is_draft(&run) {
            needs.push(of_draft(admin, run).await?);
        }
    }
    needs.extend(undrafted.map(|month| api::Need { month, ..need("month-undrafted", ROUTINE) }));
    let outbox = ask!(Delivery::get_outbox, admin, api::GetOutboxRequest {});
    let not_entered = count_homes(admin, "not-entered").await?;
    needs.extend(outbox.mailings.into_iter().filter_map(of_mailing));
    needs.extend(counted("homes-not-entered", WARNING, not_entered));
    Ok(needs)
}

pub(super) async fn outdated(admin: &Admin) -> Result<Vec<api::Need>, Status> {
    let runs = ask!(Billing::list_outdated_runs, admin, api::ListOutdatedRunsRequest::default()).runs;
    Ok(runs.into_iter().map(of_outdated).collect())
}

/// Counts the homes that the filter `only` of `ListHouseholds` takes.
async fn count_homes(admin: &Admin, only: &str) -> Result<u64, Status> {
    let request = api::ListHouseholdsRequest { only: only.to_owned(), limit: 1, ..Default::default() };
    let homes = ask!(Billing::list_households, admin, request);
    Ok(homes.total)
}

fn is_draft(run: &api::Run) -> bool {
    run.state == RunState::Draft.name()
}

async fn of_draft(admin: &Admin, run: api::Run) -> Result<api::Need, Status> {
    let check = api::RunRequest { run: run.id, bill_again: true, ..Default::default() };
    let found = if run.totals.as_ref().is_some_and(|totals| totals.held + totals.problems > 0) {
        need("draft-to-review", WARNING)
    } else if ask!(Billing::check_run, admin, check).refusal.is_some() {
        need("draft-refused", WARNING)
    } else {
        need("draft-ready", ROUTINE)
    };
    Ok(api::Need { run: Some(run), ..found })
}

fn of_outdated(run: api::Run) -> api::Need {
    let needs_correction = run.outdated.as_ref().is_some_and(|outdated| outdated.needs_correction);
    let severity = if needs_correction { WARNING } else { ROUTINE };
    api::Need { run: Some(run), ..need("run-outdated", severity) }
}

fn of_mailing(mailing: api::MailingSummary) -> Option<api::Need> {
    let count = |state: &str| mailing.counts.get(state).copied().unwrap_or_default();
    let severity = match (count("waiting"), count("refused")) {
        (0, 0) => return None,
        (_, 0) => ROUTINE,
        _ => WARNING,
    };
    Some(api::Need { mailing: Some(mailing), ..need("mail-unsent", severity) })
}

/// Returns last month if no run reaches its end. A plant whose newest run is longer than a month does not bill by the month.
fn undrafted_month(runs: &[api::Run], today: Date) -> Option<String> {
    let this_month = today.first_of_month();
    let kept = runs.iter().filter(|run| run.state != RunState::Discarded.name());
    let periods = kept.filter_map(|run| Days::parse(&run.from, &run.to).ok());
    // Runs are listed the newest first. Of those that end together, the newest counts.
    let newest = periods.rev().max_by_key(|period| period.to);
    let is_due = newest.is_none_or(|period| period.to < this_month && period.count() <= MONTH_DAYS_MAX);
    is_due.then(|| this_month.saturating_sub(1.month()).strftime("%Y-%m").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(from: &str, to: &str, state: &str) -> api::Run {
        api::Run { from: from.to_owned(), to: to.to_owned(), state: state.to_owned(), ..Default::default() }
    }

    fn undrafted(runs: &[api::Run]) -> Option<String> {
        undrafted_month(runs, jiff::civil::date(2026, 12, 17))
    }

    #[test]
    fn last_month_waits_until_a_run_reaches_its_end() {
        let with_november = |state| [run("2026-11-01", "2026-12-01", state), run("2026-10-01", "2026-11-01", "issued")];
        assert_eq!(undrafted(&[]).as_deref(), Some("2026-11"));
        assert_eq!(undrafted(&with_november("discarded")).as_deref(), Some("2026-11"));
        assert_eq!(undrafted(&with_november("draft")), None);
    }

    #[test]
    fn a_plant_that_bills_by_the_year_is_not_reminded_of_months() {
        assert_eq!(undrafted(&[run("2025-01-01", "2026-01-01", "issued")]), None);
    }
}
