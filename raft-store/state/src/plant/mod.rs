//! When meters are read: the plant's calendar, schedules for many meters at once, and since when each meter is due.
//!
//! ```text
//!   the schedule of a meter:  its own, else that of the first policy that selects it, else its line's, else every 15 minutes
//!
//!   selector of a policy      station=S1,building=12*      every term has to hold; * at the end stands for anything
//! ```
//!
//! Every read through an optical head costs the meter's battery. Such a meter is read daily by default, and follows only a policy
//! that names it, its line or its dialect.
//!
//! Which moments a schedule names is not worked out here: the rules of time zones change with releases, and the state must
//! not.

pub mod calendar;
mod cron;
pub mod duty;
pub mod schedule;
mod selector;

use std::borrow::Cow;

use imbl::OrdMap;
use metering_model::meter::MeterId;

use super::registry::{Meter, MeterSchedule, Registry};
use super::{Refused, Reply, State, UnixMillis};
use calendar::Calendar;
use duty::{Duties, ZonedSchedule};
pub use metering_model::labels::Selector;
use schedule::Schedule;

/// When meters are read.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plant {
    /// The plant's time zone and heating seasons.
    pub calendar: Calendar,
    /// Schedules for many meters at once, by name.
    pub policies: OrdMap<String, Policy>,
    /// Since when each meter is due.
    pub duties: Duties,
}

/// A schedule for all meters that a selector names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Policy {
    /// Its name for people; unique.
    pub name: String,
    /// Of several policies that select a meter the one of the lowest rank counts, then the first by name.
    pub rank: u32,
    /// Which meters.
    pub selector: Selector,
    /// When they are read.
    pub schedule: Schedule,
}

impl State {
    /// Whether the plant's zone is UTC only because nobody has chosen one.
    pub fn has_default_zone(&self) -> bool {
        !self.is_zone_named && self.plant.calendar.zone == Calendar::default().zone
    }

    pub(super) fn set_calendar(&mut self, at: UnixMillis, calendar: &Calendar) -> Reply {
        self.change_schedules(at, None, |plant| {
            plant.calendar = calendar.clone();
            Ok(Reply::Done)
        })
    }

    pub(super) fn choose_calendar(&mut self, at: UnixMillis, calendar: &Calendar) -> Reply {
        let reply = self.set_calendar(at, calendar);
        self.is_zone_named |= reply == Reply::Done;
        reply
    }
}

impl Plant {
    /// By what a meter is read, and who said so: `meter`, `line`, `default`, or a policy's name.
    pub fn schedule_of<'a>(&'a self, registry: &'a Registry, meter: &'a Meter) -> (Cow<'a, Schedule>, &'a str) {
        match &meter.schedule {
            MeterSchedule::Interval { interval_s, offset_s } => {
                (Cow::Owned(Schedule::every(*interval_s, *offset_s).unwrap_or_default()), "meter")
            }
            MeterSchedule::Rules(schedule) => (Cow::Borrowed(schedule), "meter"),
            MeterSchedule::Inherited => self.inherited(registry, meter),
        }
    }

    fn inherited<'a>(&'a self, registry: &'a Registry, meter: &Meter) -> (Cow<'a, Schedule>, &'a str) {
        let is_optical = meter.address.dialect().is_optical();
        let counting = self.policies.values().filter(|policy| !is_optical || policy.selector.is_explicit());
        let selecting = counting.filter(|policy| registry.is_selected(meter, &policy.selector));
        if let Some(policy) = selecting.min_by_key(|policy| policy.rank) {
            return (Cow::Borrowed(&policy.schedule), &policy.name);
        }
        match registry.lines.get(&meter.line).and_then(|line| line.spec.schedule.as_ref()) {
            Some(schedule) => (Cow::Borrowed(schedule), "line"),
            None if is_optical => (Cow::Owned(Schedule::daily()), "default"),
            None => (Cow::Owned(Schedule::default()), "default"),
        }
    }

    /// The schedule of a meter, with the calendar where its slots depend on it.
    pub fn zoned_schedule_of(&self, registry: &Registry, meter: &Meter) -> ZonedSchedule {
        ZonedSchedule::new(self.schedule_of(registry, meter).0.into_owned(), &self.calendar)
    }

    pub(super) fn set_policy(&mut self, policy: &Policy) -> Result<Reply, Refused> {
        self.policies.insert(policy.name.clone(), policy.clone());
        Ok(Reply::Done)
    }

    pub(super) fn remove_policy(&mut self, name: &str) -> Result<Reply, Refused> {
        let removed = self.policies.remove(name);
        removed.map(|_| Reply::Done).ok_or_else(|| Refused::missing("schedule policy", name))
    }

    /// Ends the duties of those `meters` that were due otherwise `before`, and begins their next ones.
    pub(super) fn update_duties(
        &mut self,
        at: UnixMillis,
        before: (&Registry, &Self),
        registry: &Registry,
        meters: impl Iterator<Item = MeterId>,
    ) {
        let mut duties = std::mem::take(&mut self.duties);
        for id in meters {
            let (was, is) = (before.0.meter(id), registry.meter(id));
            let schedule_before = |was| before.1.zoned_schedule_of(before.0, was);
            match (was, is) {
                (Some(was), Some(is)) if self.is_due_alike(registry, is, before, was) => {}
                (Some(was), Some(is)) => duties.change(at, was, is.enabled, || schedule_before(was)),
                (None, Some(is)) => duties.change(at, is, is.enabled, || self.zoned_schedule_of(registry, is)),
                (Some(was), None) => duties.forget_meter(at, was, || schedule_before(was)),
                (None, None) => {}
            }
        }
        self.duties = duties;
    }

    fn is_due_alike(&self, registry: &Registry, is: &Meter, before: (&Registry, &Self), was: &Meter) -> bool {
        let alike = || {
            let (old, new) = (before.1.schedule_of(before.0, was).0, self.schedule_of(registry, is).0);
            old == new && (!new.needs_calendar() || self.calendar == before.1.calendar)
        };
        was.enabled == is.enabled && (!is.enabled || was.line == is.line && alike())
    }

    pub(super) fn check(&self, registry: &Registry) -> Result<(), String> {
        if let Some((name, policy)) = self.policies.iter().find(|(name, policy)| **name != policy.name) {
            return Err(format!("policy {} is filed as {name}", policy.name));
        }
        self.duties.check(registry)
    }
}
