//! `hearth schedule`: when meters are read.
//!
//! ```text
//!   list, get, set, remove   policies: one schedule for many meters
//!   show METER               the schedule of a meter, where it comes from, and the next slots
//!   check SCHEDULE           what a schedule means, without a cluster
//! ```

use api_messages::admin as api;
use base::clock::wall_now;
use base::timetable::{self, Zone};
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::json;
use client::output::{List, Out, table};
use client::session::Session;
use plant_state::plant::schedule::Schedule;
use tonic::Response;

use super::completion;

const SCHEDULE_HELP: &str = "\
A schedule is one rule or several, separated by semicolons:
  every 15m              every 15 minutes; also 90s, 1h30m or 1d
  every 15m offset 5m    the same, 5 minutes later
  daily 00:00            every day at this time
  monthly 1 00:00        every month on this day; last is the last day
  cron 0 6 * * 1         minute, hour, day, month, weekday

Each rule can be followed by, in any order:
  in season, off season  only in, or outside, the heating season
  within 2h              the reading is on time if it comes within this
  priority high          read before other meters; low: after them

Example: every 15m in season; daily 00:00

Times are in the plant's time zone, see `hearth calendar show`.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the policies; where several select a meter, the first in the list applies
    List,
    /// Show a policy
    Get {
        /// Name of the policy
        name: String,
    },
    /// Create or replace a policy: one schedule for all meters it selects that have none of their own
    #[command(after_help = SCHEDULE_HELP)]
    Set(Set),
    /// Remove a policy; its meters follow the next policy or their line, or are read every 15 minutes
    Remove {
        /// Name of the policy
        name: String,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Show the schedule of a meter, where it comes from, and when the meter is read next
    Show {
        /// Name of the meter
        #[arg(add = completion::meters())]
        meter: String,
        /// How many of the next readings to show
        #[arg(long, default_value_t = 10)]
        slots: u32,
    },
    /// Check a schedule, and show when meters would be read by it; needs no cluster
    #[command(after_help = SCHEDULE_HELP)]
    Check(Check),
}

#[derive(Debug, clap::Args)]
pub struct Set {
    /// Name of the policy
    name: String,
    /// The schedule, such as "every 15m in season; daily 00:00"
    schedule: String,
    /// Which meters: station=S1,building=12* selects those that have both; by label, name, line, profile or dialect
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: String,
    /// Where several policies select a meter, the lowest rank applies
    #[arg(long, default_value_t = 100)]
    rank: u32,
    /// Change it without asking
    #[arg(long, short)]
    yes: bool,
}

#[derive(Debug, clap::Args)]
pub struct Check {
    /// The schedule, such as "every 15m in season; daily 00:00"
    schedule: String,
    /// Time zone of the plant, such as Asia/Shanghai
    #[arg(long, default_value = "UTC")]
    zone: String,
    /// First and last day of the heating season, such as 11-15..03-15; all year if absent
    #[arg(long, default_value = "", hide_default_value = true, value_name = "DAYS")]
    season: String,
    /// How many of the next readings to show
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    slots: u32,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::List => {
            let policies = list(session).await?;
            out.list(&List::of("policies", &policies), || policies_table(&policies))
        }
        Command::Get { name } => {
            let policies = list(session).await?;
            let missing = || Failure::Refused(format!("schedule policy {name} does not exist"));
            let policy = policies.into_iter().find(|policy| policy.name == name).ok_or_else(missing)?;
            out.show(|| json::message(&policy), || policies_table(std::slice::from_ref(&policy)))
        }
        Command::Set(set) => set_policy(set, session, out).await,
        Command::Remove { name, yes } => remove_policy(name, yes, session, out).await,
        Command::Show { meter, slots } => {
            let request = api::UpcomingRequest { meter: meter.clone(), after: 0, limit: slots };
            let reply = session.plant().upcoming(request).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| json::message(&reply), || upcoming_text(&format!("meter     {meter}\n"), &reply))
        }
        Command::Check(args) => check(&args, out),
    }
}

async fn list(session: &Session) -> Result<Vec<api::SchedulePolicy>, Failure> {
    let reply = session.plant().list_policies(api::ListPoliciesRequest {}).await;
    reply.map(|reply| reply.into_inner().policies).map_err(Failure::of_read)
}

async fn set_policy(set: Set, session: &Session, out: Out) -> Result<(), Failure> {
    let Set { name, schedule, selector, rank, yes } = set;
    let policy = api::SchedulePolicy { name: name.clone(), rank, selector, schedule, ..Default::default() };
    let request = async |dry_run| {
        let request = api::SetPolicyRequest { policy: Some(policy.clone()), dry_run, key: String::new() };
        session.plant().set_policy(request).await.map(Response::into_inner)
    };
    let effect = request(true).await.map_err(Failure::of_read)?;
    if effect.own_schedule > 0 {
        eprintln!("{}", own_schedules_text(&effect, &policy.selector));
    }
    confirm_effect(&format!("policy {name}"), "be set", &effect, yes)?;
    let effect = request(false).await.map_err(Failure::of_change)?;
    out.show(|| json::message(&effect), || effect_text(&effect))
}

async fn remove_policy(name: String, yes: bool, session: &Session, out: Out) -> Result<(), Failure> {
    let request = async |dry_run| {
        let request = api::RemovePolicyRequest { name: name.clone(), dry_run, key: String::new() };
        session.plant().remove_policy(request).await.map(Response::into_inner)
    };
    let effect = request(true).await.map_err(Failure::of_read)?;
    let change = format!("be removed: {}", effect_text(&effect));
    confirm(&format!("policy {name}"), &change, yes)?;
    let effect = request(false).await.map_err(Failure::of_change)?;
    out.show(|| json::message(&effect), || effect_text(&effect))
}

pub(super) fn effect_text(effect: &api::ScheduleEffect) -> String {
    let [changed, all] = [effect.meters_changed, effect.meters].map(|meters| count(meters.into()));
    format!("{changed} of {all} enabled meters are read at other times")
}

/// Which of the selected meters a policy does not reach, and how it would.
fn own_schedules_text(effect: &api::ScheduleEffect, selector: &str) -> String {
    let names = effect.own_schedule_examples.join(", ");
    let more = if effect.own_schedule as usize > effect.own_schedule_examples.len() { " .." } else { "" };
    format!(
        "{} of the selected meters keep a schedule of their own: {names}{more}; `hearth meter set --for {selector} schedule=` \
         lets them follow policies",
        count(effect.own_schedule.into())
    )
}

/// Asks before a change, unless it affects no meter.
pub(super) fn confirm_effect(
    subject: &str,
    change: &str,
    effect: &api::ScheduleEffect,
    yes: bool,
) -> Result<(), Failure> {
    confirm(subject, &format!("{change}: {}", effect_text(effect)), yes || effect.meters_changed == 0)
}

pub fn check(args: &Check, out: Out) -> Result<(), Failure> {
    let reply = upcoming(args, wall_now().0)?;
    out.show(|| json::message(&reply), || upcoming_text("", &reply))
}

fn upcoming(args: &Check, now: u64) -> Result<api::UpcomingReply, Failure> {
    let schedule: Schedule = args.schedule.parse().map_err(|error| Failure::Refused(format!("{error}")))?;
    let (calendar, zone) =
        timetable::parse_calendar(&args.zone, &args.season, []).map_err(|error| Failure::Refused(error.text))?;
    Ok(api::UpcomingReply {
        schedule: schedule.to_string(),
        schedule_by: String::new(),
        zone: args.zone.clone(),
        disabled: false,
        slots: timetable::upcoming_slots(&schedule, &calendar, &zone, now, args.slots as usize),
    })
}

fn policies_table(policies: &[api::SchedulePolicy]) -> String {
    let row = |policy: &api::SchedulePolicy| {
        let api::SchedulePolicy { name, rank, selector, schedule, selected, following, .. } = policy.clone();
        [rank.to_string(), name, selector, selected.to_string(), following.to_string(), schedule]
    };
    let header = ["RANK", "NAME", "FOR", "SELECTS", "FOLLOWED BY", "SCHEDULE"];
    table(header, &["RANK", "SELECTS", "FOLLOWED BY"], policies.iter().map(row))
}

fn upcoming_text(title: &str, reply: &api::UpcomingReply) -> String {
    let source = if reply.schedule_by.is_empty() { String::new() } else { format!(" (from: {})", reply.schedule_by) };
    let mut text = format!("{title}schedule  {}{source}\nzone      {}", reply.schedule, reply.zone);
    if reply.disabled {
        text.push_str("\nthe meter is disabled: it is not read at these times");
    }
    if reply.slots.is_empty() {
        text.push_str("\nno reading is due in the next years");
        return text;
    }
    format!("{text}\n{}", slots_table(reply))
}

/// In the plant's time zone, and the beginning also in UTC.
fn slots_table(reply: &api::UpcomingReply) -> String {
    let zone = Zone::named(&reply.zone).ok();
    let local = |at: u64| {
        let time = zone.as_ref().and_then(|zone| zone.civil(at));
        time.map(|time| time.strftime("%Y-%m-%d %H:%M:%S").to_string()).unwrap_or_default()
    };
    let row = |slot: &api::UpcomingSlot| {
        let (begin, begin_utc) = (local(slot.begin), utc_time(slot.begin));
        let (on_time_until, end) = (local(slot.on_time_until), local(slot.end));
        [begin, begin_utc, on_time_until, end, slot.priority.clone(), slot.freeze.clone()]
    };
    let header = ["BEGINS", "BEGINS (UTC)", "ON TIME UNTIL", "ENDS", "PRIORITY", "FREEZE"];
    table(header, &[], reply.slots.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn args(schedule: &str, zone: &str, season: &str) -> Check {
        Check { schedule: schedule.to_owned(), zone: zone.to_owned(), season: season.to_owned(), slots: 2 }
    }

    #[test]
    fn a_schedule_is_shown_with_its_next_slots_in_the_plants_zone() {
        let reply = upcoming(&args("daily  00:00", "Asia/Shanghai", ""), 1_795_424_400_123).expect("valid words");
        let text = upcoming_text("", &reply);
        assert!(text.contains("schedule  daily 00:00\nzone      Asia/Shanghai"), "{text}");
        assert!(text.contains("2026-11-24 00:00:00  2026-11-23 16:00:00  2026-11-24 01:00:00"), "{text}");
        assert_eq!(reply.slots.len(), 2);
    }

    #[test]
    fn a_rule_for_the_season_has_slots_only_then() {
        let off = upcoming(&args("every 15m off season", "UTC", "11-15..03-15"), 1_795_424_400_123).expect("valid");
        // 2027-03-16 00:00 UTC
        assert_eq!(off.slots.first().map(|slot| slot.begin), Some(1_805_155_200_000));
        let never = upcoming(&args("every 15m off season", "UTC", ""), 0).expect("valid");
        assert!(upcoming_text("", &never).contains("no reading is due"));
    }

    #[test]
    fn a_wrong_schedule_zone_or_season_is_refused_with_an_example() {
        let refusal = |args: &Check| upcoming(args, 0).expect_err("refused").to_string();
        assert!(refusal(&args("hourly", "UTC", "")).contains("every 15m"));
        assert!(refusal(&args("every 15m", "Asia/Peking", "")).contains("Asia/Shanghai"));
        assert!(refusal(&args("every 15m", "UTC", "winter")).contains("11-15..03-15"));
    }

    #[test]
    fn policies_show_how_many_meters_follow_them() {
        let policy = api::SchedulePolicy {
            name: "bills".to_owned(),
            rank: 5,
            selector: "station=S1".to_owned(),
            schedule: "daily 00:00".to_owned(),
            selected: 12,
            following: 10,
            ..Default::default()
        };
        let text = policies_table(&[policy]);
        assert!(text.contains("5  bills  station=S1       12           10  daily 00:00"), "{text}");
    }
}
