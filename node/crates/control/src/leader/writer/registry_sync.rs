//! Copies lines and meters to the tables `line` and `meter`. A change costs what changed; a change of a policy costs one look at
//! every meter.

use std::collections::BTreeSet;

use base::clock::cluster_now;
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use mysql::{DatabaseError, LineRow, MeterRow, PlantZone, RegistryChanges, Session};
use protocol::coded;
use protocol::meter::MeterId;
use raft_store::state::State;
use raft_store::state::plant::Plant;
use raft_store::state::plant::duty::Duties;
use raft_store::state::registry::{Meter, Registry};

use super::database_report::DatabaseReport;
use super::retries::tolerate_refused_rows;

#[derive(Debug, Default)]
pub(super) struct RegistrySync {
    /// What the tables have; `None` where that is unknown.
    copied: Option<CopiedRegistry>,
}

/// The part of the replicated state that rows are made from.
#[derive(Debug)]
struct CopiedRegistry {
    registry: Registry,
    plant: Plant,
}

impl CopiedRegistry {
    fn of(state: &State) -> Self {
        // Duties change often, and are in neither table.
        let plant = Plant { duties: Duties::default(), ..state.plant.clone() };
        Self { registry: state.registry.clone(), plant }
    }

    fn is_same(&self, other: &Self) -> bool {
        self.registry.lines.ptr_eq(&other.registry.lines)
            && self.registry.meters.ptr_eq(&other.registry.meters)
            && self.plant.policies.ptr_eq(&other.plant.policies)
    }

    fn has_same_schedule(&self, other: &Self, meter: &Meter) -> bool {
        self.plant.schedule_of(&self.registry, meter).0 == other.plant.schedule_of(&other.registry, meter).0
    }

    fn line_rows(&self) -> impl Iterator<Item = LineRow> {
        self.registry.lines.values().map(LineRow::of)
    }

    fn meter_rows(&self) -> impl Iterator<Item = MeterRow> {
        self.registry.meters.values().map(|meter| MeterRow::of(&self.plant, &self.registry, meter))
    }
}

impl RegistrySync {
    /// Copies what changed. Where the tables refuse it, readings are written all the same.
    pub(super) async fn copy(
        &mut self,
        session: &mut Session,
        state: &State,
        report: &mut DatabaseReport,
    ) -> Result<(), DatabaseError> {
        let Some((changes, copied)) = self.changes(state) else { return Ok(()) };
        let today = PlantZone::new(&state.plant.calendar.zone).day_of(cluster_now());
        let changes = RegistryChanges { today: Some(today), ..changes };
        report.write_begins();
        if let Some(error) = tolerate_refused_rows(mysql::update_registry(session, &changes).await)? {
            let text = format!("lines and meters cannot be copied to the database: {error}");
            report.event(coded!(event::RegistryNotCopied { error }), text);
        }
        self.copied(copied);
        Ok(())
    }

    /// What has to be copied of `state`, to be passed to `copied` afterwards; `None` if nothing changed.
    fn changes(&self, state: &State) -> Option<(RegistryChanges, CopiedRegistry)> {
        let next = CopiedRegistry::of(state);
        match &self.copied {
            None => Some((complete(&next), next)),
            Some(copied) if copied.is_same(&next) => None,
            Some(copied) => Some((changes(copied, &next), next)),
        }
    }

    fn copied(&mut self, copied: CopiedRegistry) {
        self.copied = Some(copied);
    }

    /// Has everything copied again.
    pub(super) fn forget(&mut self) {
        self.copied = None;
    }
}

fn complete(next: &CopiedRegistry) -> RegistryChanges {
    RegistryChanges {
        complete: true,
        lines: next.line_rows().collect(),
        meters: next.meter_rows().collect(),
        ..RegistryChanges::default()
    }
}

fn changes(before: &CopiedRegistry, next: &CopiedRegistry) -> RegistryChanges {
    let (lines, lines_gone) = changed_and_gone(&before.registry.lines, &next.registry.lines);
    let (mut meters, meters_gone) = changed_and_gone(&before.registry.meters, &next.registry.meters);
    // Its meters inherit a line's labels and schedule.
    meters.extend(lines.iter().flat_map(|line| next.registry.meters_of(*line)).map(|meter| meter.id));
    meters.extend(rescheduled(before, next));
    let lines = lines.iter().filter_map(|line| next.registry.lines.get(line));
    let meters = meters.iter().filter_map(|meter| next.registry.meters.get(meter));
    RegistryChanges {
        complete: false,
        lines: lines.map(LineRow::of).collect(),
        meters: meters.map(|meter| MeterRow::of(&next.plant, &next.registry, meter)).collect(),
        lines_gone: lines_gone.into_iter().map(|line| line.0).collect(),
        meters_gone: meters_gone.into_iter().map(|meter| meter.0).collect(),
        today: None,
    }
}

/// Meters whose schedule changed with a policy.
fn rescheduled(before: &CopiedRegistry, next: &CopiedRegistry) -> BTreeSet<MeterId> {
    if before.plant.policies.ptr_eq(&next.plant.policies) {
        return BTreeSet::new();
    }
    let changed = next.registry.meters.values().filter(|meter| !before.has_same_schedule(next, meter));
    changed.map(|meter| meter.id).collect()
}

/// Keys that are new or changed, and keys that are gone.
fn changed_and_gone<K: Ord + Copy, V: PartialEq>(
    before: &OrdMap<K, V>,
    after: &OrdMap<K, V>,
) -> (BTreeSet<K>, BTreeSet<K>) {
    changed(before, after).partition(|key| after.contains_key(key))
}

/// Keys that are new, changed or gone.
fn changed<K: Ord + Copy, V: PartialEq>(before: &OrdMap<K, V>, after: &OrdMap<K, V>) -> impl Iterator<Item = K> {
    before.diff(after).map(|change| match change {
        DiffItem::Add(key, _) | DiffItem::Update { new: (key, _), .. } | DiffItem::Remove(key, _) => *key,
    })
}

#[cfg(test)]
mod tests {
    use protocol::meter::Address;
    use raft_store::state::plant::Policy;
    use raft_store::state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity};
    use raft_store::state::{Entry, LogPosition, Reply, UnixMillis, apply};

    use super::*;

    const AT: UnixMillis = UnixMillis(1_000);

    fn commit(state: &mut State, entry: &Entry) {
        let reply = apply(state, LogPosition { term: 1, index: 1 }, entry);
        assert!(!matches!(reply, Reply::Refused(_) | Reply::Rows(_)), "{entry:?}: {reply:?}");
    }

    fn lines(station: &str, names: &[&str]) -> Entry {
        let row = |name: &&str| LineSpec {
            name: (*name).to_owned(),
            endpoint: Endpoint::Tcp { host: format!("gw-{name}"), port: 4001 },
            baud: 2400,
            parity: Parity::Even,
            extra_answer_ms: 0,
            repeats: 2,
            requires: [].into(),
            labels: [("station".to_owned(), station.to_owned())].into(),
            schedule: None,
        };
        Entry::ImportLines { at: AT, lines: names.iter().map(row).collect() }
    }

    fn meters(rows: &[(&str, &str, MeterSchedule)]) -> Entry {
        let row = |(name, line, schedule): &(&str, &str, MeterSchedule)| MeterSpec {
            name: (*name).to_owned(),
            line: (*line).to_owned(),
            address: Address::MbusPrimary(1),
            profile: None,
            schedule: schedule.clone(),
            enabled: true,
            labels: [("building".to_owned(), "3".to_owned()), ("riser".to_owned(), "east".to_owned())].into(),
            identity: None,
        };
        Entry::ImportMeters { at: AT, meters: rows.iter().map(row).collect() }
    }

    /// Two lines of station S1, each with one meter; only the first inherits its schedule. All of it is copied.
    fn copied() -> (State, RegistrySync) {
        let mut state = State::default();
        commit(&mut state, &lines("S1", &["l1", "l2"]));
        let interval = MeterSchedule::Interval { interval_s: 900, offset_s: 0 };
        commit(&mut state, &meters(&[("m1", "l1", MeterSchedule::Inherited), ("m2", "l2", interval)]));
        let mut sync = RegistrySync::default();
        let (changes, copied) = sync.changes(&state).expect("nothing is copied yet");
        assert!(changes.complete && changes.lines.len() == 2 && changes.meters.len() == 2);
        sync.copied(copied);
        (state, sync)
    }

    fn names(state: &State, sync: &RegistrySync) -> (Vec<String>, Vec<String>) {
        let (changes, _) = sync.changes(state).expect("something changed");
        assert!(!changes.complete);
        let lines = changes.lines.into_iter().map(|line| line.name);
        (lines.collect(), changes.meters.into_iter().map(|meter| meter.name).collect())
    }

    #[test]
    fn nothing_is_copied_twice_not_even_after_a_change_of_the_calendar() {
        let (mut state, sync) = copied();
        assert!(sync.changes(&state).is_none());
        let calendar =
            raft_store::state::plant::calendar::Calendar { zone: "Asia/Shanghai".to_owned(), ..Default::default() };
        commit(&mut state, &Entry::SetCalendar { at: AT, calendar });
        assert!(sync.changes(&state).is_none(), "the calendar is in neither table");
    }

    #[test]
    fn a_label_of_a_line_is_copied_to_its_meters_and_to_no_others() {
        let (mut state, sync) = copied();
        commit(&mut state, &lines("S2", &["l1"]));
        assert_eq!(names(&state, &sync), (vec!["l1".to_owned()], vec!["m1".to_owned()]));
        let (changes, _) = sync.changes(&state).expect("something changed");
        let row = changes.meters.first().expect("one meter");
        assert_eq!(row.labels.places, ["", "S2", "", "3", "", ""].map(str::to_owned));
        assert_eq!(row.labels.others.as_deref(), Some(r#"{"riser":"east"}"#));
    }

    #[test]
    fn a_policy_changes_the_rows_of_the_meters_that_follow_it() {
        let (mut state, sync) = copied();
        let policy = Policy {
            name: "bills".to_owned(),
            rank: 1,
            selector: "station=S1".parse().expect("a selector"),
            schedule: "daily 00:00".parse().expect("a schedule"),
        };
        commit(&mut state, &Entry::SetPolicy { at: AT, policy });
        assert_eq!(names(&state, &sync), (vec![], vec!["m1".to_owned()]));
        let (changes, _) = sync.changes(&state).expect("something changed");
        let row = changes.meters.first().expect("one meter");
        assert_eq!((row.schedule.as_str(), row.interval_s), ("daily 00:00", 0));
    }

    #[test]
    fn a_meter_that_was_removed_is_removed_from_the_table() {
        let (mut state, sync) = copied();
        commit(&mut state, &Entry::RemoveMeter { at: AT, name: "m1".to_owned() });
        let (changes, _) = sync.changes(&state).expect("something changed");
        assert!(changes.meters.is_empty() && changes.meters_gone == BTreeSet::from([1]), "{changes:?}");
    }
}
