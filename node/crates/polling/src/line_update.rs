//! What changes for a line: found between two states of the cluster, and told to the line's task while it runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use base::timetable::{Timetable, Timetables, replanned_lines};
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use metering_model::meter::LineId;
use plant_state::registry::Meter;
use plant_state::{State, UnixMillis};

/// What a line's task is told. Only the newest update counts; earlier ones may never be seen.
#[derive(Debug, Clone, Default)]
pub(super) struct LineUpdate {
    /// All meters of the line.
    pub(super) meters: Arc<Vec<ScheduledMeter>>,
    /// Finish the running exchange, close the channel, end.
    pub(super) must_end: bool,
    /// Grows when the task is to look around: at the commands in the applied state, the lease, the spool.
    pub(super) wake_ups: u64,
}

/// One meter, and when it is read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ScheduledMeter {
    pub(super) meter: Arc<Meter>,
    /// Shared by all meters of the same schedule.
    pub(super) table: Arc<Timetable>,
    /// Slots that began before are not asked for.
    pub(super) since: UnixMillis,
    /// Slots that began before are not due: nobody misses them.
    pub(super) due_since: UnixMillis,
}

impl ScheduledMeter {
    /// All meters of a line.
    pub(super) fn all_of(state: &State, line: LineId, timetables: &mut Timetables) -> Vec<Self> {
        let meters = state.registry.shared_meters_of(line);
        let mut all: Vec<_> = meters.map(|meter| Self::of(state, meter, timetables)).collect();
        all.shrink_to_fit();
        all
    }

    pub(super) fn of(state: &State, meter: &Arc<Meter>, timetables: &mut Timetables) -> Self {
        let table = timetables.of(state, meter);
        let due_since = state.plant.duties.current.get(&meter.id).map_or(UnixMillis(0), |duty| duty.since);
        // A meter that is read only daily would not be seen to answer before midnight. Its value is dated by when it was read.
        let open = table.at(due_since.0).filter(|_| meter.is_behind_head());
        let since = open.map_or_else(|| first_slot(due_since, &table), |slot| UnixMillis(slot.begin));
        Self { meter: Arc::clone(meter), since, due_since, table }
    }
}

/// The first slot that a meter is asked for. It is due from the next one on, but whoever registered it wants to see it
/// answer. So the slot that was open then is asked for as well, unless it is a freeze, whose moment is over.
pub(super) fn first_slot(due: UnixMillis, table: &Timetable) -> UnixMillis {
    let open = table.at(due.0).filter(|slot| slot.freeze.is_none());
    open.map_or(due, |slot| UnixMillis(slot.begin))
}

/// The lines that differ between two states. What both states share is not looked at, so that the cost follows the
/// change.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct ChangedLines {
    /// Lines whose ownership, channel, meters or schedules changed.
    pub(super) lines: BTreeSet<LineId>,
    /// Lines whose open commands changed, or the node where their unit is.
    pub(super) commands: BTreeSet<LineId>,
}

impl ChangedLines {
    pub(super) fn between(before: &State, after: &State) -> Self {
        let mut lines = keys(&before.assignment.lines, &after.assignment.lines);
        lines.extend(keys(&before.registry.lines, &after.registry.lines));
        lines.extend(replanned_lines(before, after));
        let mut commands = keys(&before.commands.open, &after.commands.open);
        commands.extend(keys(&before.presence.units, &after.presence.units));
        commands.extend(lines_of_changed_batches(before, after));
        Self { lines, commands }
    }
}

/// Lines with open commands of a batch that was paused or resumed.
fn lines_of_changed_batches(before: &State, after: &State) -> impl Iterator<Item = LineId> {
    let changed = before.commands.batches.diff(&after.commands.batches).filter_map(|item| match item {
        DiffItem::Update { old: (_, old), new: (first, new) } if old.paused_at != new.paused_at => Some(*first),
        _ => None,
    });
    let open = changed.flat_map(|first| after.commands.of_batch(first)).filter(|command| command.is_open());
    open.map(|command| command.line).collect::<BTreeSet<_>>().into_iter()
}

fn keys<V: PartialEq>(before: &OrdMap<LineId, V>, after: &OrdMap<LineId, V>) -> BTreeSet<LineId> {
    let changed = before.diff(after).map(|item| match item {
        DiffItem::Add(key, _) | DiffItem::Remove(key, _) => *key,
        DiffItem::Update { new, .. } => *new.0,
    });
    changed.collect()
}
