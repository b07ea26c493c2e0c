//! Which rows of the tables `schedule` and `duty` differ from the replicated state. A duty is a span in which a meter is due
//! by one schedule.
//!
//! Every node makes the same rows and the same ids of schedules from the same state.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;
use std::sync::Arc;

use base::timetable::{Slot, replanned_lines};
use ledger::{DutyRow, Ledger, LedgerError, ScheduleRow, SlotRow};
use metering_model::meter::MeterId;
use plant_state::State;
use plant_state::plant::calendar::Calendar;
use plant_state::plant::duty::ZonedSchedule;
use plant_state::plant::schedule::{Freeze, Priority, Schedule};
use roaring::RoaringTreemap;

/// The open duties that the database has, kept as those of `state` but for `exceptions`. So they take no memory for each meter.
#[derive(Debug)]
pub(super) struct StoredDuties {
    /// The entry of the log up to which duties were stored.
    applied: u64,
    state: State,
    /// Open duties in the database that `state` does not have.
    exceptions: BTreeMap<u64, DutyRow>,
    /// Meters that are due in `state`, and have no open duty in the database.
    lacking: RoaringTreemap,
    /// The number behind the last ended duty that was stored; `None` before anything was.
    ended: Option<u64>,
}

/// What the database still has to store, and what it has then.
#[derive(Debug)]
pub(super) struct DutyChanges {
    state: State,
    now: u64,
    /// The number of the next ended duty to store.
    ended: u64,
    /// The meters whose open duties are still to be compared.
    meters: RoaringTreemap,
    /// Meters whose open duty in the database was among the ended ones.
    closed: RoaringTreemap,
}

/// One portion of the rows to store. A policy can change the duties of all meters, so their rows are made a portion at a time.
#[derive(Debug)]
pub(super) struct DutyPortion {
    pub(super) schedules: Vec<ScheduleRow>,
    pub(super) duties: Vec<DutyRow>,
}

impl StoredDuties {
    /// Assumes a database without open duties, until [`Self::learn`] says otherwise.
    pub(super) fn new(applied: u64, state: &State) -> Self {
        let due = state.plant.duties.current.iter().filter(|(_, duty)| duty.due);
        let lacking = due.map(|(meter, _)| meter.0).collect();
        Self { applied, state: state.clone(), exceptions: BTreeMap::new(), lacking, ended: None }
    }

    /// Compares the database with `state`, a page at a time.
    pub(super) async fn load(ledger: &mut Ledger, applied: u64, state: &State) -> Result<Self, LedgerError> {
        let (mut stored, mut after) = (Self::new(applied, state), 0);
        loop {
            let open = ledger.open_duties(after).await?;
            let Some(last) = open.last() else { return Ok(stored) };
            after = last.meter;
            stored.learn(open);
        }
    }

    pub(super) fn learn(&mut self, open: Vec<DutyRow>) {
        let mut ids = ScheduleIds::default();
        for row in open {
            self.lacking.remove(row.meter);
            if open_duty(&self.state, row.meter, &mut ids).as_ref() != Some(&row) {
                self.exceptions.insert(row.meter, row);
            }
        }
    }

    pub(super) const fn applied(&self) -> u64 {
        self.applied
    }

    /// Returns the changes that the database lacks of `state`; `None` if nothing changed since the last call of `stored`.
    pub(super) fn changes(&self, state: &State, now: u64) -> Option<DutyChanges> {
        if self.ended.is_some() && has_same_duties(&self.state, state) {
            return None;
        }
        let (ended, meters) = (self.ended.unwrap_or(0), self.meters_that_may_differ(state));
        Some(DutyChanges { state: state.clone(), now, ended, meters, closed: RoaringTreemap::new() })
    }

    /// Takes about `rows` rows out of `changes`: first the ended duties, then the open ones. `None`: none is left.
    pub(super) fn next_portion(&self, changes: &mut DutyChanges, rows: usize) -> Option<DutyPortion> {
        let DutyChanges { state, now, ended: next_ended, meters, closed } = changes;
        let (mut ids, mut former_ids, mut duties) = (ScheduleIds::default(), ScheduleIds::default(), Vec::new());
        for (number, ended) in state.plant.duties.ended.range(*next_ended..).take(rows) {
            *next_ended = number + 1;
            let was = self.open(ended.meter.0, &mut former_ids);
            closed.extend(was.as_ref().filter(|was| was.from == ended.since.0).map(|was| was.meter));
            duties.push(DutyRow {
                meter: ended.meter.0,
                from: ended.since.0,
                until: Some(ended.until.0),
                schedule: ids.of_plan(&ended.schedule),
                line: ended.line.0,
                model: model(state, ended.meter).or_else(|| Some(was?.model)).unwrap_or_default(),
            });
        }
        let mut behind = 0;
        for meter in &*meters {
            if duties.len() >= rows {
                break;
            }
            behind = meter + 1;
            let (was, is) = (self.open(meter, &mut former_ids), open_duty(state, meter, &mut ids));
            // Open in the database and not in the state any more, whatever became of it.
            let is_stale = |was: &&DutyRow| is.as_ref().is_none_or(|is| is.from != was.from) && !closed.contains(meter);
            if let Some(stale) = was.as_ref().filter(is_stale) {
                let since = state.plant.duties.current.get(&MeterId(meter));
                let until = Some(since.map_or(*now, |standing| standing.since.0).max(stale.from));
                duties.push(DutyRow { until, ..stale.clone() });
            }
            duties.extend(is.filter(|is| was.as_ref() != Some(is)));
        }
        meters.remove_range(..behind);
        duties.sort_by_key(|duty| (duty.meter, duty.from));
        (!duties.is_empty()).then_some(DutyPortion { schedules: ids.rows, duties })
    }

    fn meters_that_may_differ(&self, state: &State) -> RoaringTreemap {
        let lines = replanned_lines(&self.state, state);
        let of_line = |line| self.state.registry.meters_of(line).chain(state.registry.meters_of(line));
        let replanned = lines.into_iter().flat_map(of_line).map(|meter| meter.id.0);
        replanned.chain(self.exceptions.keys().copied()).chain(&self.lacking).collect()
    }

    /// Returns the duty of `meter` that is open in the database.
    fn open(&self, meter: u64, ids: &mut ScheduleIds) -> Option<DutyRow> {
        let of_state = || open_duty(&self.state, meter, ids).filter(|_| !self.lacking.contains(meter));
        self.exceptions.get(&meter).cloned().or_else(of_state)
    }

    /// Notes that the database has `changes`, up to entry `applied` if it was given one.
    pub(super) fn stored(&mut self, changes: DutyChanges, applied: Option<u64>) {
        (self.ended, self.state) = (Some(changes.state.plant.duties.next_ended), changes.state);
        (self.exceptions, self.lacking) = Default::default();
        self.applied = applied.unwrap_or(self.applied);
    }

    /// Returns the number up to which the ended duties of `state` are stored, and were over before `before`, Unix ms.
    pub(super) fn last_ended(&self, state: &State, before: u64) -> Option<u64> {
        let ended = state.plant.duties.ended.iter();
        let old = ended.take_while(|(number, duty)| Some(**number) < self.ended && duty.until.0 < before);
        old.last().map(|(number, _)| *number)
    }
}

/// Returns whether two states certainly have the same duties, without looking at any meter. Equal duties may count as changed.
fn has_same_duties(stored: &State, state: &State) -> bool {
    let ((a, b), (p, q)) = ((&stored.registry, &state.registry), (&stored.plant, &state.plant));
    a.meters.ptr_eq(&b.meters)
        && a.lines.ptr_eq(&b.lines)
        && p.policies.ptr_eq(&q.policies)
        && p.duties.current.ptr_eq(&q.duties.current)
        && p.duties.next_ended == q.duties.next_ended
        && p.calendar == q.calendar
}

fn open_duty(state: &State, meter: u64, ids: &mut ScheduleIds) -> Option<DutyRow> {
    let standing = state.plant.duties.current.get(&MeterId(meter)).filter(|standing| standing.due)?;
    let meter = state.registry.meter(MeterId(meter))?;
    let schedule = state.plant.schedule_of(&state.registry, meter).0;
    Some(DutyRow {
        meter: meter.id.0,
        from: standing.since.0,
        until: None,
        schedule: ids.of(&schedule, &state.plant.calendar),
        line: meter.line.0,
        model: model(state, meter.id).unwrap_or_default(),
    })
}

/// Returns the meter's profile, or its dialect where it has no fixed profile.
fn model(state: &State, meter: MeterId) -> Option<String> {
    let meter = state.registry.meters.get(&meter)?;
    Some(meter.profile.clone().unwrap_or_else(|| meter.address.dialect().name().to_owned()))
}

/// Returns the plans of all schedules in the state, by the schedule's id.
pub(super) fn plans(state: &State) -> BTreeMap<u64, Arc<ZonedSchedule>> {
    let mut ids = ScheduleIds::default();
    let mut plans = BTreeMap::new();
    // The duties that one change has ended share their plan.
    let mut ended: Vec<_> = state.plant.duties.ended.values().map(|duty| &duty.schedule).collect();
    ended.dedup_by(|plan, other| Arc::ptr_eq(plan, other));
    for plan in ended {
        plans.entry(ids.of_plan(plan)).or_insert_with(|| Arc::clone(plan));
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
    /// The ids of the schedules that follow the plant's present calendar.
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

    /// Returns the id of the schedule of `plan`, with the plan's own calendar: an ended duty may follow an earlier one.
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

/// Formats `calendar` as text, such as `Asia/Shanghai; 11-15 to 03-15; 2026: 2026-11-01 to 2027-04-05`.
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

/// Returns the FNV-1a hash of `text`, cut to 63 bits so that every database client can hold it. It must not change: the tables keep these
/// ids.
fn fingerprint(text: &str) -> u64 {
    let hash = text
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3));
    hash >> 1
}
