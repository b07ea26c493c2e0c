//! Which rows of the tables `schedule` and `duty` differ from the replicated state. A duty is a span in which a meter is due
//! by one schedule.
//!
//! Every node makes the same rows and the same ids of schedules from the same state.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;
use std::sync::Arc;

use base::timetable::Slot;
use mysql::{DutyRow, ScheduleRow, SlotRow};
use protocol::meter::MeterId;
use raft_store::state::State;
use raft_store::state::plant::calendar::Calendar;
use raft_store::state::plant::duty::ZonedSchedule;
use raft_store::state::plant::schedule::{Freeze, Priority, Schedule};

/// What the database has.
#[derive(Debug)]
pub(super) struct StoredDuties {
    /// The entry of the log up to which duties were stored.
    applied: u64,
    /// Duties that have not ended, by meter.
    open: BTreeMap<u64, DutyRow>,
    /// The number behind the last ended duty that was stored.
    ended: u64,
    /// The state that was stored last.
    state: Option<State>,
}

/// What the database has to store, and what it has then.
#[derive(Debug)]
pub(super) struct DutyChanges {
    pub(super) schedules: Vec<ScheduleRow>,
    pub(super) duties: Vec<DutyRow>,
    open: BTreeMap<u64, DutyRow>,
    ended: u64,
    state: State,
}

impl StoredDuties {
    pub(super) fn new(applied: u64, open: Vec<DutyRow>) -> Self {
        Self { applied, open: open.into_iter().map(|row| (row.meter, row)).collect(), ended: 0, state: None }
    }

    pub(super) const fn applied(&self) -> u64 {
        self.applied
    }

    /// `None` where nothing changed since the last call of `stored`.
    pub(super) fn changes(&self, state: &State, now: u64) -> Option<DutyChanges> {
        if self.state.as_ref().is_some_and(|stored| has_same_duties(stored, state)) {
            return None;
        }
        let mut ids = ScheduleIds::default();
        let open = open_duties(state, &mut ids);
        let mut rows = BTreeMap::new();
        // Duties that are open in the database and not in the state any more, whatever became of them.
        for stale in self.open.values().filter(|row| open.get(&row.meter).is_none_or(|new| new.from != row.from)) {
            let since = state.plant.duties.current.get(&MeterId(stale.meter));
            let until = since.map_or(now, |standing| standing.since.0).max(stale.from);
            rows.insert((stale.meter, stale.from), DutyRow { until: Some(until), ..stale.clone() });
        }
        for (_, ended) in state.plant.duties.ended.range(self.ended..) {
            let row = DutyRow {
                meter: ended.meter.0,
                from: ended.since.0,
                until: Some(ended.until.0),
                schedule: ids.of_plan(&ended.schedule),
                line: ended.line.0,
                model: self.last_model(state, ended.meter),
            };
            rows.insert((row.meter, row.from), row);
        }
        let is_stored = |row: &&DutyRow| self.open.get(&row.meter) == Some(row);
        rows.extend(open.values().filter(|row| !is_stored(row)).map(|row| ((row.meter, row.from), row.clone())));
        let (schedules, duties) = (ids.rows, rows.into_values().collect());
        Some(DutyChanges { schedules, duties, open, ended: state.plant.duties.next_ended, state: state.clone() })
    }

    /// The database has `changes`, up to entry `applied` where it was given one.
    pub(super) fn stored(&mut self, changes: DutyChanges, applied: Option<u64>) {
        (self.open, self.ended, self.state) = (changes.open, changes.ended, Some(changes.state));
        self.applied = applied.unwrap_or(self.applied);
    }

    /// The model of a meter that may have been removed.
    fn last_model(&self, state: &State, meter: MeterId) -> String {
        let last = || self.open.get(&meter.0).map(|row| row.model.clone());
        model(state, meter).or_else(last).unwrap_or_default()
    }

    /// The number of the last ended duty in `state`, if it is stored.
    pub(super) fn last_ended(&self, state: &State) -> Option<u64> {
        state.plant.duties.ended.keys().next_back().copied().filter(|last| *last < self.ended)
    }
}

/// Compares without looking at any meter. Equal duties may count as changed.
fn has_same_duties(stored: &State, state: &State) -> bool {
    let ((a, b), (p, q)) = ((&stored.registry, &state.registry), (&stored.plant, &state.plant));
    a.meters.ptr_eq(&b.meters)
        && a.lines.ptr_eq(&b.lines)
        && p.policies.ptr_eq(&q.policies)
        && p.duties.current.ptr_eq(&q.duties.current)
        && p.duties.next_ended == q.duties.next_ended
        && p.calendar == q.calendar
}

/// By meter.
fn open_duties(state: &State, ids: &mut ScheduleIds) -> BTreeMap<u64, DutyRow> {
    let mut rows = BTreeMap::new();
    for (id, standing) in state.plant.duties.current.iter().filter(|(_, standing)| standing.due) {
        let Some(meter) = state.registry.meters.get(id) else { continue };
        let schedule = state.plant.schedule_of(&state.registry, meter).0;
        let row = DutyRow {
            meter: id.0,
            from: standing.since.0,
            until: None,
            schedule: ids.of(&schedule, &state.plant.calendar),
            line: meter.line.0,
            model: model(state, *id).unwrap_or_default(),
        };
        rows.insert(id.0, row);
    }
    rows
}

/// The meter's profile, or its dialect where it has no fixed profile.
fn model(state: &State, meter: MeterId) -> Option<String> {
    let meter = state.registry.meters.get(&meter)?;
    Some(meter.profile.clone().unwrap_or_else(|| meter.address.dialect().name().to_owned()))
}

/// The plans of all schedules in the state, by the schedule's id.
pub(super) fn plans(state: &State) -> BTreeMap<u64, Arc<ZonedSchedule>> {
    let mut ids = ScheduleIds::default();
    let mut plans = BTreeMap::new();
    for ended in state.plant.duties.ended.values() {
        plans.entry(ids.of_plan(&ended.schedule)).or_insert_with(|| Arc::clone(&ended.schedule));
    }
    for meter in state.registry.meters.values().filter(|meter| meter.enabled) {
        let schedule = state.plant.schedule_of(&state.registry, meter).0;
        let id = ids.of(&schedule, &state.plant.calendar);
        plans.entry(id).or_insert_with(|| Arc::new(state.plant.zoned_schedule_of(&state.registry, meter)));
    }
    plans
}

pub(super) const fn slot_row(slot: Slot) -> SlotRow {
    let priority = match slot.priority {
        Priority::Low => 1,
        Priority::Normal => 2,
        Priority::High => 3,
    };
    let freeze = match slot.freeze {
        None => None,
        Some(Freeze::Day) => Some(1),
        Some(Freeze::Month) => Some(2),
    };
    SlotRow { begin: slot.begin, end: slot.end, on_time_until: slot.on_time_until, priority, freeze }
}

/// Ids of schedules, each worked out once, and their rows.
#[derive(Default)]
struct ScheduleIds {
    /// Those that go by the plant's calendar of today.
    known: HashMap<Schedule, u64>,
    rows: Vec<ScheduleRow>,
}

impl ScheduleIds {
    fn of(&mut self, schedule: &Schedule, calendar: &Calendar) -> u64 {
        if let Some(id) = self.known.get(schedule) {
            return *id;
        }
        let id = self.add(schedule, schedule.needs_calendar().then_some(calendar));
        self.known.insert(schedule.clone(), id);
        id
    }

    /// An ended duty may go by an earlier calendar.
    fn of_plan(&mut self, plan: &ZonedSchedule) -> u64 {
        self.add(&plan.schedule, plan.calendar.as_ref())
    }

    fn add(&mut self, schedule: &Schedule, calendar: Option<&Calendar>) -> u64 {
        let (expression, calendar) = (schedule.to_string(), calendar.map(text_of).unwrap_or_default());
        let id = fingerprint(&format!("{expression}\n{calendar}"));
        if !self.rows.iter().any(|row| row.id == id) {
            self.rows.push(ScheduleRow { id, expression, calendar });
        }
        id
    }
}

/// `Asia/Shanghai; 11-15 to 03-15; 2026: 2026-11-01 to 2027-04-05`
fn text_of(calendar: &Calendar) -> String {
    let mut text = calendar.zone.clone();
    // Writing into a String cannot fail.
    if let Some((first, last)) = calendar.yearly {
        let _ = write!(text, "; {first} to {last}");
    }
    for (year, (first, last)) in &calendar.seasons {
        let _ = write!(text, "; {year}: {first} to {last}");
    }
    text
}

/// FNV-1a, cut to 63 bits so that every database client can hold it. It must not change: the tables keep these ids.
fn fingerprint(text: &str) -> u64 {
    let hash = text
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3));
    hash >> 1
}
