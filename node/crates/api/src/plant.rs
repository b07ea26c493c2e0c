//! When the plant's meters are read: its calendar, the schedule policies, and the next slots of a meter.
//!
//! Every change answers how many meters get other slots; a dry run answers only that.

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::plant_server::Plant;
use base::clock::cluster_now;
use base::timetable::{self, Zone};
use imports::{SOURCES, fields, schedule_source};
use message_codes::Message;
use message_codes::coded;
use plant_state::expected::Expected;
use plant_state::level::FeatureLevel;
use plant_state::plant::calendar::{Calendar, Date};
use plant_state::plant::{Policy, Selector};
use plant_state::registry::{Meter, MeterSchedule};
use plant_state::{Entry, LogPosition, Reply, State, UnixMillis, apply};
use tonic::Status;

use super::area::is_narrower;
use super::errors::{cluster_error, unexpected_reply};
use super::if_match::etag_of;
use super::names::find_meter;
use super::page::rows;
use super::selection::check_names;
use super::{Admin, run_blocking};

/// Meters with a schedule of their own that an answer names, at most.
const OWN_SCHEDULES_SHOWN: usize = 3;

impl Plant for Admin {
    calls! {
        get_calendar(api::GetCalendarRequest) -> api::Calendar = get_calendar;
        set_calendar(api::SetCalendarRequest) -> api::ScheduleEffect = set_calendar;
        list_policies(api::ListPoliciesRequest) -> api::ListPoliciesReply = list_policies;
        set_policy(api::SetPolicyRequest) -> api::ScheduleEffect = set_policy;
        remove_policy(api::RemovePolicyRequest) -> api::ScheduleEffect = remove_policy;
        upcoming(api::UpcomingRequest) -> api::UpcomingReply = list_upcoming;
    }
}

impl Admin {
    async fn get_calendar(&self, _: api::GetCalendarRequest) -> Result<api::Calendar, Status> {
        let state = self.read().await?.state;
        let etag = etag_of(&Expected::calendar(&state));
        Ok(api::Calendar { is_zone_default: state.has_default_zone(), etag, ..calendar_message(&state.plant.calendar) })
    }

    async fn set_calendar(&self, request: api::SetCalendarRequest) -> Result<api::ScheduleEffect, Status> {
        let api::SetCalendarRequest { calendar, dry_run, .. } = request;
        let message = calendar.unwrap_or_default();
        let calendar = calendar_from(&message).map_err(Message::invalid_argument)?;
        let state = self.read().await?.state;
        let is_choice = names_zone(&message) && state.level >= FeatureLevel::V9;
        let entry = |at| {
            let calendar = calendar.clone();
            if is_choice { Entry::ChooseCalendar { at, calendar } } else { Entry::SetCalendar { at, calendar } }
        };
        self.change_schedules(Expected::calendar(&state), state, dry_run, entry).await
    }

    async fn list_policies(&self, _: api::ListPoliciesRequest) -> Result<api::ListPoliciesReply, Status> {
        let state = self.read().await?.state;
        let area = self.area().cloned();
        run_blocking(move || Ok(api::ListPoliciesReply { policies: policies(&state, area.as_ref()) })).await
    }

    async fn set_policy(&self, request: api::SetPolicyRequest) -> Result<api::ScheduleEffect, Status> {
        let api::SetPolicyRequest { policy, dry_run, .. } = request;
        let policy = policy_from(policy.unwrap_or_default()).map_err(Message::invalid_argument)?;
        let state = self.read().await?.state;
        check_policy_limit(&state, &policy.name, self.config.admin.policies)?;
        check_names(&state, &policy.selector)?;
        let read = Expected::policy(&state, &policy.name);
        self.change_schedules(read, state, dry_run, |at| Entry::SetPolicy { at, policy: policy.clone() }).await
    }

    async fn remove_policy(&self, request: api::RemovePolicyRequest) -> Result<api::ScheduleEffect, Status> {
        let api::RemovePolicyRequest { name, dry_run, .. } = request;
        let state = self.read().await?.state;
        let read = Expected::policy(&state, &name);
        self.change_schedules(read, state, dry_run, |at| Entry::RemovePolicy { at, name: name.clone() }).await
    }

    async fn list_upcoming(&self, request: api::UpcomingRequest) -> Result<api::UpcomingReply, Status> {
        let api::UpcomingRequest { meter, after, limit } = request;
        let rows = rows(limit, &self.config.admin)?;
        let after = if after == 0 { cluster_now().0 } else { after };
        let state = self.read().await?.state;
        run_blocking(move || upcoming(&state, &meter, after, rows)).await
    }

    /// Proposes `entry`, made for the moment it is given; a dry run only counts the meters that would get other slots.
    async fn change_schedules(
        &self,
        read: Expected,
        state: Arc<State>,
        dry_run: bool,
        entry: impl Fn(UnixMillis) -> Entry,
    ) -> Result<api::ScheduleEffect, Status> {
        // A duty that began after the entry's moment would not be changed by it: none began after the last moment there is.
        let trial = entry(UnixMillis(u64::MAX));
        let effect = run_blocking(move || effect(&state, &trial)).await?;
        if !dry_run {
            self.propose_if_unchanged(read, entry(cluster_now())).await?;
        }
        Ok(effect)
    }
}

fn check_policy_limit(state: &State, name: &str, most: usize) -> Result<(), Status> {
    if state.plant.policies.contains_key(name) || state.plant.policies.len() < most {
        return Ok(());
    }
    Err(coded!(error::PoliciesTooMany { most }).failed_precondition())
}

/// How many meters would get other slots by `entry`, found by applying it to a copy of the state.
fn effect(state: &State, entry: &Entry) -> Result<api::ScheduleEffect, Status> {
    let mut after = state.clone();
    match apply(&mut after, LogPosition { term: 0, index: 0 }, entry) {
        Reply::Refused(refused) => return Err(cluster_error(refused.into())),
        Reply::Done => {}
        other => return Err(unexpected_reply(&other)),
    }
    let changed = state.plant.duties.current.diff(&after.plant.duties.current).count();
    let enabled: Vec<&Meter> = state.registry.all_meters().filter(|meter| meter.enabled).collect();
    let own: Vec<&Meter> = match entry {
        Entry::SetPolicy { policy, .. } => {
            enabled.iter().copied().filter(|meter| keeps_own_schedule(state, policy, meter)).collect()
        }
        _ => Vec::new(),
    };
    Ok(api::ScheduleEffect {
        meters_changed: to_u32(changed),
        meters: to_u32(enabled.len()),
        own_schedule: to_u32(own.len()),
        own_schedule_examples: own.iter().take(OWN_SCHEDULES_SHOWN).map(|meter| meter.name.clone()).collect(),
    })
}

/// Whether the policy selects a meter and changes nothing for it, because the meter has a schedule of its own.
fn keeps_own_schedule(state: &State, policy: &Policy, meter: &Meter) -> bool {
    meter.schedule != MeterSchedule::Inherited && state.registry.is_selected(meter, &policy.selector)
}

fn to_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// In the order in which they count, with how many meters each selects and how many follow it. With an `area`, only those that
/// concern it.
fn policies(state: &State, area: Option<&Selector>) -> Vec<api::SchedulePolicy> {
    let mut policies: Vec<&Policy> = state.plant.policies.values().collect();
    policies.sort_by_key(|policy| (policy.rank, &policy.name));
    let meters = || state.registry.all_meters();
    let message = |policy: &Policy| {
        let selects = |meter: &&Meter| state.registry.is_selected(meter, &policy.selector);
        let follows = |meter: &&Meter| state.plant.schedule_of(&state.registry, meter).1 == policy.name;
        let selected: Vec<&Meter> = meters().filter(selects).collect();
        let following = selected.iter().copied().filter(follows).count();
        let is_shown = !selected.is_empty() || area.is_none_or(|area| is_narrower(Some(&policy.selector), area));
        is_shown.then(|| api::SchedulePolicy {
            name: policy.name.clone(),
            rank: policy.rank,
            selector: policy.selector.to_string(),
            schedule: policy.schedule.to_string(),
            selected: to_u32(selected.len()),
            following: to_u32(following),
            etag: etag_of(&Expected::policy(state, &policy.name)),
        })
    };
    policies.into_iter().filter_map(message).collect()
}

fn upcoming(state: &State, name: &str, after: u64, rows: u32) -> Result<api::UpcomingReply, Status> {
    let meter = find_meter(state, name)?;
    let (schedule, source) = state.plant.schedule_of(&state.registry, meter);
    let calendar = &state.plant.calendar;
    let zone = Zone::named(&calendar.zone)
        .map_err(|error| coded!(error::ZoneOfOtherRelease { error }).failed_precondition())?;
    Ok(api::UpcomingReply {
        schedule: schedule.to_string(),
        schedule_by: schedule_source(source),
        zone: calendar.zone.clone(),
        disabled: !meter.enabled,
        slots: timetable::upcoming_slots(&schedule, calendar, &zone, after, rows as usize),
    })
}

/// Whether somebody has named its zone, and has not only passed the default back.
fn names_zone(message: &api::Calendar) -> bool {
    let is_default = message.zone.is_empty() || message.is_zone_default && message.zone == Calendar::default().zone;
    !is_default
}

fn calendar_from(message: &api::Calendar) -> Result<Calendar, Message> {
    let zone = if message.zone.is_empty() { "UTC" } else { message.zone.as_str() };
    let seasons = message.seasons.iter().map(|season| (season.year, season.days.as_str()));
    timetable::parse_calendar(zone, &message.season, seasons).map(|(calendar, _)| calendar)
}

/// Written so that [`calendar_from`] reads it back.
fn calendar_message(calendar: &Calendar) -> api::Calendar {
    let season = calendar.yearly.map(|(first, last)| format!("{first}..{last}")).unwrap_or_default();
    let of_year = |(year, (first, last)): (&u16, &(Date, Date))| api::SeasonOf {
        year: u32::from(*year),
        days: format!("{first}..{last}"),
    };
    let seasons = calendar.seasons.iter().map(of_year).collect();
    api::Calendar { zone: calendar.zone.clone(), season, seasons, ..api::Calendar::default() }
}

fn policy_from(message: api::SchedulePolicy) -> Result<Policy, Message> {
    let name = fields::name(message.name).map_err(|fault| Message { text: format!("policy name {fault}"), ..fault })?;
    if SOURCES.contains(&name.as_str()) {
        return Err(coded!(error::PolicyNameReserved { name }));
    }
    let selector = fields::selector(&message.selector)?.ok_or_else(|| coded!(error::SelectorEmpty))?;
    Ok(Policy { name, rank: message.rank, selector, schedule: fields::schedule(&message.schedule)? })
}

#[cfg(test)]
mod tests {
    use plant_state::registry::{LineSpec, MeterSchedule, MeterSpec};
    use status::testing;

    use super::*;

    const AT: UnixMillis = UnixMillis(10_000);

    fn policy(name: &str, rank: u32, selector: &str, schedule: &str) -> Entry {
        let message = api::SchedulePolicy {
            name: name.to_owned(),
            rank,
            selector: selector.to_owned(),
            schedule: schedule.to_owned(),
            ..Default::default()
        };
        Entry::SetPolicy { at: AT, policy: policy_from(message).expect("a valid policy") }
    }

    /// m1 and m2 on l1 (station S1) inherit, m2 is in building 2; m3 has an interval of its own.
    fn plant() -> State {
        let mut state = testing::cluster_of_three();
        let labels = |name: &str, value: &str| [(name.to_owned(), value.to_owned())].into();
        let line = LineSpec { labels: labels("station", "S1"), ..testing::line("l1", [].into()) };
        let inheriting =
            |name, address| MeterSpec { schedule: MeterSchedule::Inherited, ..testing::meter(name, "l1", address) };
        let placed = MeterSpec { labels: labels("building", "2"), ..inheriting("m2", 2) };
        let entries = vec![
            Entry::ImportLines { at: AT, lines: vec![line] },
            Entry::ImportMeters { at: AT, meters: vec![inheriting("m1", 1), placed] },
        ];
        testing::applied(&mut state, entries);
        state
    }

    #[test]
    fn the_effect_of_a_change_is_counted_without_changing_the_state() {
        let state = plant();
        let before = state.clone();
        let changed = |entry: &Entry| effect(&state, entry).map(|effect| (effect.meters_changed, effect.meters));
        assert_eq!(changed(&policy("a", 1, "station=S1", "daily 00:00")).expect("possible"), (2, 3));
        assert_eq!(changed(&policy("a", 1, "building=2", "daily 00:00")).expect("possible"), (1, 3));
        let all = effect(&state, &policy("a", 1, "name=*", "daily 00:00")).expect("possible");
        assert_eq!((all.meters_changed, all.own_schedule, all.own_schedule_examples), (2, 1, vec!["m3".to_owned()]));
        assert_eq!(
            changed(&policy("a", 1, "station=S1", "every 15m")).expect("possible"),
            (0, 3),
            "they have this already"
        );
        let missing = Entry::RemovePolicy { at: AT, name: "b".to_owned() };
        assert_eq!(changed(&missing).expect_err("there is none").code(), tonic::Code::NotFound);
        assert_eq!(state, before);
    }

    #[test]
    fn policies_are_listed_by_rank_with_how_many_meters_follow_them() {
        let mut state = plant();
        let entries = vec![policy("all", 9, "name=*", "every 1h"), policy("two", 1, "building=2", "daily 00:00")];
        testing::applied(&mut state, entries);
        let listed = policies(&state, None);
        let listed: Vec<_> = listed.iter().map(|p| (p.name.as_str(), p.selected, p.following)).collect();
        assert_eq!(listed, [("two", 1, 1), ("all", 3, 1)]);
    }

    #[test]
    fn the_next_slots_of_a_meter_come_with_its_schedule_and_where_that_is_from() {
        let mut state = plant();
        let calendar = calendar_from(&api::Calendar { zone: "Asia/Shanghai".to_owned(), ..Default::default() });
        let calendar = Entry::SetCalendar { at: AT, calendar: calendar.expect("a valid calendar") };
        let bills = policy("bills", 1, "building=2", "monthly 1 00:00 within 2h priority high");
        testing::applied(&mut state, vec![calendar, bills]);
        let reply = upcoming(&state, "m2", 1_795_424_400_123, 2).expect("it exists");
        assert_eq!((reply.schedule_by.as_str(), reply.zone.as_str()), ("policy bills", "Asia/Shanghai"));
        let [first, second] = reply.slots.as_slice() else { unreachable!("two were asked for: {reply:?}") };
        // 2026-12-01 00:00 in Shanghai.
        assert_eq!((first.begin, first.on_time_until - first.begin), (1_796_054_400_000, 7_200_000));
        assert_eq!((first.priority.as_str(), first.freeze.as_str()), ("high", "month"));
        assert_eq!(second.begin - first.begin, 31 * 86_400_000);
        let reply = upcoming(&state, "m1", 0, 1).expect("it exists");
        assert_eq!((reply.schedule.as_str(), reply.schedule_by.as_str()), ("every 15m", "default"));
        assert_eq!(upcoming(&state, "m9", 0, 1).expect_err("there is none").code(), tonic::Code::NotFound);
    }

    #[test]
    fn a_calendar_is_shown_as_it_was_set() {
        let seasons = vec![api::SeasonOf { year: 2026, days: "2026-11-01..2027-04-05".to_owned() }];
        let message = api::Calendar {
            zone: "Asia/Shanghai".to_owned(),
            season: "11-15..03-15".to_owned(),
            seasons,
            ..Default::default()
        };
        assert_eq!(calendar_from(&message).map(|calendar| calendar_message(&calendar)), Ok(message));
        let default = calendar_message(&calendar_from(&api::Calendar::default()).expect("the default"));
        assert_eq!((default.zone.as_str(), default.season.as_str()), ("UTC", ""));
    }

    #[test]
    fn a_wrong_calendar_is_refused_by_the_value_that_is_wrong() {
        let with = |zone: &str, season: &str, year, days: &str| {
            let seasons = if days.is_empty() { vec![] } else { vec![api::SeasonOf { year, days: days.to_owned() }] };
            calendar_from(&api::Calendar {
                zone: zone.to_owned(),
                season: season.to_owned(),
                seasons,
                ..Default::default()
            })
            .expect_err("refused")
        };
        assert!(with("Asia/Peking", "", 0, "").contains("Asia/Peking"));
        assert!(with("", "11-15", 0, "").contains("11-15..03-15"));
        assert!(with("", "13-15..03-15", 0, "").contains("13-15"));
        assert!(with("", "", 2026, "2027-04-05..2026-11-01").contains("season of 2026"));
        assert!(with("", "", 2026, "2028-11-01..2029-04-05").contains("season of 2026"));
        assert!(with("", "", 2026, "2026-11-01..2028-04-05").contains("season of 2026"));
    }

    #[test]
    fn a_policy_needs_a_selector_a_schedule_and_a_name_that_means_nothing_else() {
        let with = |name: &str, selector: &str, schedule: &str| {
            policy_from(api::SchedulePolicy {
                name: name.to_owned(),
                selector: selector.to_owned(),
                schedule: schedule.to_owned(),
                ..Default::default()
            })
        };
        assert!(with("bills", "station=S1", "daily 00:00").is_ok());
        assert!(with("line", "station=S1", "daily 00:00").is_err_and(|f| f.contains("choose another name")));
        assert!(with("bills", "", "daily 00:00").is_err_and(|f| f.contains("name=*")));
        assert!(with("bills", "station=S1", "hourly").is_err_and(|f| f.contains("hourly")));
    }
}
