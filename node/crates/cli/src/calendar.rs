//! `hearth calendar`: the plant's time zone and heating seasons.

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::json;
use client::output::Out;
use client::session::Session;
use tonic::Response;
use tonic::metadata::AsciiMetadataValue;

use super::schedule::{confirm_effect, effect_text};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show the plant's time zone and heating seasons
    Show,
    /// Change the time zone or the heating seasons; what is not given stays as it is
    #[command(after_help = "Example: hearth calendar set --zone Asia/Shanghai --season 11-15..03-15 \
                            --season-of 2026=2026-11-01..2027-04-05")]
    Set(Set),
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = true, id = "changes", args = ["zone", "season", "season_of"])]
pub struct Set {
    /// Time zone, such as Asia/Shanghai
    #[arg(long)]
    zone: Option<String>,
    /// First and last day of the heating season, such as 11-15..03-15; always: all year
    #[arg(long, value_name = "DAYS")]
    season: Option<String>,
    /// Another season for one year, by the year it begins in: 2026=2026-11-01..2027-04-05; 2026=yearly removes it again
    #[arg(long, value_name = "YEAR=DAYS")]
    season_of: Vec<String>,
    /// Change it without asking
    #[arg(long, short)]
    yes: bool,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let calendar = session.plant().get_calendar(api::GetCalendarRequest {}).await;
    let calendar = calendar.map(Response::into_inner).map_err(Failure::of_read)?;
    match command {
        Command::Show => out.show(|| json::message(&calendar), || calendar_text(&calendar)),
        Command::Set(set) => {
            let calendar = changed(calendar, &set)?;
            let request = |dry_run| {
                let calendar = Some(calendar.clone());
                set_calendar(session, api::SetCalendarRequest { calendar, dry_run, key: String::new() })
            };
            let effect = request(true).await.map_err(Failure::of_read)?;
            confirm_effect("the calendar", "be changed", &effect, set.yes)?;
            let effect = request(false).await.map_err(Failure::of_change)?;
            let text = || format!("{}\n{}", calendar_text(&calendar), effect_text(&effect));
            out.show(|| json::message(&effect), text)
        }
    }
}

async fn set_calendar(
    session: &Session,
    request: api::SetCalendarRequest,
) -> Result<api::ScheduleEffect, tonic::Status> {
    let etag = request.calendar.as_ref().and_then(|calendar| calendar.etag.parse().ok());
    let mut request = tonic::Request::new(request);
    // The calendar is read, changed here and written whole. A node of release 0.5.0 gives no tag.
    if let Some(etag) = etag.filter(|etag: &AsciiMetadataValue| !etag.is_empty()) {
        request.metadata_mut().insert(api_messages::etag::IF_MATCH, etag);
    }
    session.plant().set_calendar(request).await.map(Response::into_inner)
}

fn changed(mut calendar: api::Calendar, set: &Set) -> Result<api::Calendar, Failure> {
    if let Some(zone) = &set.zone {
        calendar.zone.clone_from(zone);
        calendar.is_zone_default = false;
    }
    match set.season.as_deref() {
        None => {}
        Some("always") => calendar.season.clear(),
        Some(days) => days.clone_into(&mut calendar.season),
    }
    for text in &set.season_of {
        let wrong =
            || Failure::Usage(format!("--season-of {text}: write YEAR=DAYS such as 2026=2026-11-01..2027-04-05"));
        let (year, days) = text.split_once('=').ok_or_else(wrong)?;
        let year: u32 = year.parse().map_err(|_| wrong())?;
        calendar.seasons.retain(|season| season.year != year);
        if days != "yearly" {
            calendar.seasons.push(api::SeasonOf { year, days: days.to_owned() });
        }
    }
    calendar.seasons.sort_by_key(|season| season.year);
    Ok(calendar)
}

fn calendar_text(calendar: &api::Calendar) -> String {
    let season = if calendar.season.is_empty() { "all year" } else { calendar.season.as_str() };
    let remark = if calendar.is_zone_default { " (not chosen yet)" } else { "" };
    let mut rows = vec![format!("zone    {}{remark}", calendar.zone), format!("season  {season}")];
    rows.extend(calendar.seasons.iter().map(|season| format!("{}    {}", season.year, season.days)));
    rows.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(zone: Option<&str>, season: Option<&str>, season_of: &[&str]) -> Set {
        let season_of = season_of.iter().map(|text| (*text).to_owned()).collect();
        Set { zone: zone.map(str::to_owned), season: season.map(str::to_owned), season_of, yes: false }
    }

    #[test]
    fn what_is_not_given_stays_as_it_is() {
        let own = |year, days: &str| api::SeasonOf { year, days: days.to_owned() };
        let before = api::Calendar {
            zone: "Asia/Shanghai".to_owned(),
            season: "11-15..03-15".to_owned(),
            seasons: vec![own(2025, "a"), own(2026, "b")],
            ..Default::default()
        };
        let after = changed(before.clone(), &set(None, None, &["2026=yearly", "2024=c"])).expect("valid");
        assert_eq!(after, api::Calendar { seasons: vec![own(2024, "c"), own(2025, "a")], ..before.clone() });
        let after = changed(before.clone(), &set(Some("UTC"), Some("always"), &[])).expect("valid");
        assert_eq!(after, api::Calendar { zone: "UTC".to_owned(), season: String::new(), ..before });
    }

    #[test]
    fn a_season_without_its_year_is_an_error_of_the_command_line() {
        for bad in ["2026-11-01..2027-04-05", "x=2026-11-01..2027-04-05"] {
            let failure = changed(api::Calendar::default(), &set(None, None, &[bad])).expect_err("no year");
            assert_eq!(failure.exit_code(), 2);
        }
    }
}
