//! When meters are read: from a schedule and the plant's calendar to slots.
//!
//! ```text
//!   every 15m in season; daily 00:00      -->  in season     .. 23:45  00:00  00:15 ..
//!                                              off season    .. 00:00 (day before)  00:00 ..
//!   slot:  begin ---------- on time until ---------- end: the next slot begins, or the rule's length is over
//! ```
//!
//! All nodes of a release work out the same slots. Slots never overlap. When clocks are set forward, a civil time in
//! the hour that is left out is moved by that hour. When they are set back, the first of two equal times counts; both
//! count for rules through all hours.

mod calendar;
#[cfg(test)]
mod tests;

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Weak};

use api_messages::admin::UpcomingSlot;
use calendar::CivilMoments;
pub use calendar::{NoSuchZone, Zone, parse_calendar};
use imbl::ordmap::DiffItem;
use jiff::ToSpan;
use jiff::civil::Date;
use metering_model::meter::LineId;
use plant_state::State;
use plant_state::plant::calendar::{Calendar, Date as CalendarDate, MonthDay};
use plant_state::plant::duty::ZonedSchedule;
use plant_state::plant::schedule::{Freeze, Priority, Rule, Schedule, Season, Times};
use plant_state::registry::Meter;

/// The time in which one reading of a meter is due. All times are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Slot {
    /// Names the slot.
    pub begin: u64,
    pub end: u64,
    /// A later reading counts as late.
    pub on_time_until: u64,
    pub priority: Priority,
    /// The values at its beginning count for a day or a month.
    pub freeze: Option<Freeze>,
}

/// The slots of one schedule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Timetable {
    rules: Vec<RuleMoments>,
}

impl Timetable {
    /// `zone`: that of `calendar`.
    pub fn new(schedule: &Schedule, calendar: &Calendar, zone: &Zone) -> Self {
        let moments = |rule: &Rule| RuleMoments::new(rule.clone(), calendar.clone(), zone.clone());
        Self { rules: schedule.rules().iter().map(moments).collect() }
    }

    /// The slot that is open at `now`.
    pub fn at(&self, now: u64) -> Option<Slot> {
        let begin = self.rules.iter().filter_map(|rule| rule.last_until(now)).max()?;
        self.slot(begin).filter(|slot| slot.end > now)
    }

    /// The first slot that begins after `moment`; `None`: there is none for eight years.
    pub fn after(&self, moment: u64) -> Option<Slot> {
        self.slot(self.begin_after(moment)?)
    }

    /// `None`: the schedule is more than one interval, or its slots are on time for less than the whole interval.
    pub fn interval_ms(&self) -> Option<u64> {
        match self.rules.as_slice() {
            [one] => one.interval_ms(),
            _ => None,
        }
    }

    /// For each rule the begin of its first slot from `moment` on.
    pub fn firsts(&self, moment: u64) -> impl Iterator<Item = u64> + '_ {
        self.rules.iter().filter_map(move |rule| rule.first_after(moment.saturating_sub(1)))
    }

    /// The slots that begin from `from` on and before `to`, in order.
    pub fn between(&self, from: u64, to: u64) -> impl Iterator<Item = Slot> + '_ {
        let mut begin = match from.checked_sub(1) {
            Some(before) => self.begin_after(before),
            None => self.rules.iter().any(|rule| rule.names(0)).then_some(0).or_else(|| self.begin_after(0)),
        };
        std::iter::from_fn(move || {
            let slot = self.slot(begin.filter(|begin| *begin < to)?)?;
            begin = self.begin_after(slot.begin);
            Some(slot)
        })
    }

    fn begin_after(&self, moment: u64) -> Option<u64> {
        self.rules.iter().filter_map(|rule| rule.first_after(moment)).min()
    }

    /// The slot that begins at `begin`. Where several rules name this moment, the most generous counts.
    fn slot(&self, begin: u64) -> Option<Slot> {
        let named: Vec<&Rule> = self.rules.iter().filter(|rule| rule.names(begin)).map(|rule| &rule.rule).collect();
        let named = || named.iter().copied();
        let after = |seconds: u32| begin.saturating_add(u64::from(seconds) * 1_000);
        let length = named().map(Rule::length_s).max()?;
        let end = self.begin_after(begin).unwrap_or(u64::MAX).min(after(length));
        let within = named().map(Rule::within_s).max()?;
        let priority = named().map(|rule| rule.priority).max()?;
        let freeze = named().filter_map(Rule::freeze).max();
        Some(Slot { begin, end, on_time_until: after(within).min(end), priority, freeze })
    }
}

/// The next 29 February may be eight years away.
const DAYS_AHEAD: usize = 8 * 366 + 2;
/// A slot that begins at a civil time is at most a day long.
const DAYS_BACK: i64 = 2;
/// Seasons that are searched for the next moment of an interval.
const SEASONS_AHEAD: usize = 4;

/// The next slots that begin after a moment, as the console and `hearth schedule check` show them.
pub fn upcoming_slots(
    schedule: &Schedule,
    calendar: &Calendar,
    zone: &Zone,
    after: u64,
    most: usize,
) -> Vec<UpcomingSlot> {
    let timetable = Timetable::new(schedule, calendar, zone);
    let slots = std::iter::successors(timetable.after(after), |slot| timetable.after(slot.begin));
    slots.take(most).map(slot_message).collect()
}

fn slot_message(slot: Slot) -> UpcomingSlot {
    let priority = match slot.priority {
        Priority::Low => "low",
        Priority::Normal => "normal",
        Priority::High => "high",
    };
    let freeze = match slot.freeze {
        Some(Freeze::Day) => "day",
        Some(Freeze::Month) => "month",
        None => "",
    };
    let (priority, freeze) = (priority.to_owned(), freeze.to_owned());
    UpcomingSlot { begin: slot.begin, end: slot.end, on_time_until: slot.on_time_until, priority, freeze }
}

/// The moments that one rule of a schedule names.
#[derive(Debug, Clone, PartialEq, Eq)]
struct RuleMoments {
    rule: Rule,
    calendar: Calendar,
    zone: Zone,
}

impl RuleMoments {
    const fn new(rule: Rule, calendar: Calendar, zone: Zone) -> Self {
        Self { rule, calendar, zone }
    }

    fn names(&self, moment: u64) -> bool {
        self.last_until(moment) == Some(moment)
    }

    /// `None`: not an interval, or its slots are on time for less than the whole interval.
    fn interval_ms(&self) -> Option<u64> {
        match self.rule.times {
            Times::Every { interval_s, .. } if self.rule.within_s() == interval_s => {
                Some(u64::from(interval_s) * 1_000)
            }
            _ => None,
        }
    }

    fn first_after(&self, moment: u64) -> Option<u64> {
        match self.rule.times {
            Times::Every { interval_s, offset_s } => self.next_multiple(interval_s, offset_s, moment),
            _ => {
                let day = self.zone.civil(moment)?.date().checked_sub(1.day()).ok()?;
                let mut days = day.series(1.day()).take(DAYS_AHEAD);
                days.find_map(|day| self.on(day).into_iter().find(|begin| *begin > moment))
            }
        }
    }

    /// The last moment up to `moment`, if its slot may still be open.
    fn last_until(&self, moment: u64) -> Option<u64> {
        match self.rule.times {
            Times::Every { interval_s, offset_s } => {
                multiple_until(interval_s, offset_s, moment).filter(|begin| self.is_in_season(*begin))
            }
            _ => {
                let today = self.zone.civil(moment)?.date();
                let mut days = (0..=DAYS_BACK).filter_map(|back| today.checked_sub(back.days()).ok());
                days.find_map(|day| self.on(day).into_iter().rfind(|begin| *begin <= moment))
            }
        }
    }

    fn next_multiple(&self, interval_s: u32, offset_s: u32, moment: u64) -> Option<u64> {
        let mut after = moment;
        for _ in 0..SEASONS_AHEAD {
            let begin = match multiple_until(interval_s, offset_s, after) {
                Some(last) => last.checked_add(u64::from(interval_s) * 1_000)?,
                None => u64::from(offset_s) * 1_000,
            };
            if self.is_in_season(begin) {
                return Some(begin);
            }
            // An interval of many days may skip a whole season.
            after = self.season_begins(begin)?.checked_sub(1)?.max(after);
        }
        None
    }

    /// The beginning of the first day of the season after the day of `moment`.
    fn season_begins(&self, moment: u64) -> Option<u64> {
        let day = self.zone.civil(moment)?.date();
        let mut days = day.series(1.day()).take(DAYS_AHEAD).skip(1);
        self.zone.day_begins(days.find(|day| self.has_season(*day))?)
    }

    fn is_in_season(&self, moment: u64) -> bool {
        self.rule.season == Season::Always || self.zone.civil(moment).is_some_and(|time| self.has_season(time.date()))
    }

    fn has_season(&self, day: Date) -> bool {
        match self.rule.season {
            Season::Always => true,
            Season::Heating => is_heated(&self.calendar, day),
            Season::Idle => !is_heated(&self.calendar, day),
        }
    }

    /// The moments on a civil day, in order. None for an interval: those do not depend on days.
    fn on(&self, day: Date) -> Vec<u64> {
        if !self.has_season(day) {
            return Vec::new();
        }
        let mut moments = match &self.rule.times {
            Times::Every { .. } => Vec::new(),
            Times::Daily { minute } => self.at(day, [*minute].into_iter(), false),
            Times::Monthly { day: wanted, minute } => {
                let wanted = wanted.map_or(day.days_in_month(), |wanted| i8::try_from(wanted).unwrap_or(i8::MAX));
                if day.day() == wanted { self.at(day, [*minute].into_iter(), false) } else { Vec::new() }
            }
            Times::Cron(cron) => {
                let (month, of_month) = (day.month().unsigned_abs(), day.day().unsigned_abs());
                let of_week = day.weekday().to_sunday_zero_offset().unsigned_abs();
                let counts = cron.has_day(month, of_month, of_week);
                if counts { self.at(day, cron.minutes_of_day(), cron.is_every_hour()) } else { Vec::new() }
            }
        };
        moments.sort_unstable();
        moments.dedup();
        moments
    }

    /// `twice`: minutes that come twice, when clocks are set back, count twice.
    fn at(&self, day: Date, minutes: impl Iterator<Item = u16>, twice: bool) -> Vec<u64> {
        let moments = |minute: u16| {
            let (hour, minute) = (i8::try_from(minute / 60).ok()?, i8::try_from(minute % 60).ok()?);
            self.zone.moments(day.at(hour, minute, 0, 0))
        };
        let both = |(first, second): CivilMoments| [Some(first), second.filter(|_| twice)];
        minutes.filter_map(moments).flat_map(both).flatten().collect()
    }
}

/// The last multiple of the interval, plus the offset, up to `moment`; `None` before the first.
fn multiple_until(interval_s: u32, offset_s: u32, moment: u64) -> Option<u64> {
    let (interval, offset) = (u64::from(interval_s) * 1_000, u64::from(offset_s) * 1_000);
    let since = moment.checked_sub(offset)?;
    Some(since.checked_div(interval)? * interval + offset)
}

/// Whether `day` is in the heating season of `calendar`.
pub fn is_heated(calendar: &Calendar, day: Date) -> bool {
    let of_year = MonthDay { month: day.month().unsigned_abs(), day: day.day().unsigned_abs() };
    calendar.is_heated(CalendarDate { year: day.year().unsigned_abs(), day: of_year })
}

/// With fewer entries it is not worth looking for unused ones.
const CLEAN_UP_FROM: usize = 64;

/// A timetable with its calendar, while somebody uses it.
type SharedTimetable = (Option<Calendar>, Weak<Timetable>);

/// Timetables that many meters share: there is one for each schedule and calendar, as long as somebody uses it.
#[derive(Debug)]
pub struct Timetables {
    shared: HashMap<Schedule, Vec<SharedTimetable>>,
    /// With so many schedules unused ones are looked for.
    clean_up_at: usize,
}

impl Default for Timetables {
    fn default() -> Self {
        Self { shared: HashMap::new(), clean_up_at: CLEAN_UP_FROM }
    }
}

impl Timetables {
    /// The timetable by which `meter` is read.
    pub fn of(&mut self, state: &State, meter: &Meter) -> Arc<Timetable> {
        let ZonedSchedule { schedule, calendar } = state.plant.zoned_schedule_of(&state.registry, meter);
        let same = |(other, table): &SharedTimetable| table.upgrade().filter(|_| *other == calendar);
        if let Some(table) = self.shared.get(&schedule).and_then(|tables| tables.iter().find_map(same)) {
            return table;
        }
        let table = Arc::new(new_timetable(&schedule, calendar.as_ref()));
        self.clean_up();
        let tables = self.shared.entry(schedule).or_default();
        tables.retain(|(_, table)| table.strong_count() > 0);
        tables.push((calendar, Arc::downgrade(&table)));
        table
    }

    #[cfg(test)]
    fn len(&self) -> usize {
        self.shared.len()
    }

    fn clean_up(&mut self) {
        if self.shared.len() >= self.clean_up_at {
            self.shared.retain(|_, tables| tables.iter().any(|(_, table)| table.strong_count() > 0));
            self.clean_up_at = CLEAN_UP_FROM.max(self.shared.len() * 2);
        }
    }
}

fn new_timetable(schedule: &Schedule, calendar: Option<&Calendar>) -> Timetable {
    let Some(calendar) = calendar else { return Timetable::new(schedule, &Calendar::default(), &Zone::utc()) };
    let zone = Zone::named(&calendar.zone).unwrap_or_else(|error| {
        // The node that accepted this calendar is of another release, and knows more zones.
        tracing::error!(%error, "schedules are read in UTC");
        Zone::utc()
    });
    Timetable::new(schedule, calendar, &zone)
}

/// The lines whose meters, or their schedules, may differ between two states. The cost grows with the changes only.
pub fn replanned_lines(before: &State, after: &State) -> BTreeSet<LineId> {
    let (old, new) = (&before.plant, &after.plant);
    if old.policies != new.policies || old.calendar != new.calendar {
        return [before, after].into_iter().flat_map(|state| state.registry.lines.keys().copied()).collect();
    }
    let mut lines: BTreeSet<LineId> = BTreeSet::new();
    for item in before.registry.lines.diff(&after.registry.lines) {
        if let DiffItem::Update { old: (id, old), new: (_, new) } = item
            && (&old.spec.labels, &old.spec.schedule) != (&new.spec.labels, &new.spec.schedule)
        {
            lines.insert(*id);
        }
    }
    let meters = before.registry.meters.diff(&after.registry.meters);
    lines.extend(meters.flat_map(|meter| [meter.old, meter.new]).flatten().map(|meter| meter.line));
    let duties = old.duties.current.diff(&new.duties.current);
    lines.extend(duties.filter_map(|duty| after.registry.meter(duty.id)).map(|meter| meter.line));
    lines
}
