//! Copies lines and meters to the tables `line` and `meter`, a portion at a time: readings are written between two portions.
//!
//! A change costs what changed; a change of a policy costs one look at every meter. A new connection does not know what the tables
//! have, and copies everything: first what they lack, and after all changes the rest.

use base::clock::cluster_now;
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use message_codes::coded;
use metering_model::meter::{LineId, MeterId};
use plant_state::State;
use plant_state::plant::Plant;
use plant_state::plant::duty::Duties;
use plant_state::registry::{Meter, Registry};
use reading_store::{DatabaseError, LineRow, MeterRow, PlantZone, RegistryChanges, Session};
use roaring::RoaringTreemap;

use super::database_report::DatabaseReport;
use super::retries::tolerate_refused_rows;

/// The most lines and meters in one portion, which takes about a tenth of a second.
const PORTION: usize = 1_000;

#[derive(Debug, Default)]
pub(super) struct RegistrySync {
    /// The rows that are left to copy; `None` until the tables were asked what they have.
    backlog: Option<Backlog>,
}

/// The ids whose rows may differ from `wanted`.
#[derive(Debug)]
struct Backlog {
    wanted: WantedRegistry,
    changed: Ids,
    /// The ids of rows from an earlier connection, which are most likely right.
    unverified: Ids,
}

#[derive(Debug, Default)]
struct Ids {
    lines: RoaringTreemap,
    meters: RoaringTreemap,
}

/// The part of the replicated state that rows are made from.
#[derive(Debug)]
struct WantedRegistry {
    registry: Registry,
    plant: Plant,
}

impl WantedRegistry {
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

    /// Returns the rows of `ids`, and those of the ids that are gone.
    fn rows(&self, ids: &Ids) -> RegistryChanges {
        let mut changes = RegistryChanges::default();
        for id in &ids.lines {
            match self.registry.lines.get(&LineId(id)) {
                Some(line) => changes.lines.push(LineRow::of(line)),
                None => drop(changes.lines_gone.insert(id)),
            }
        }
        for id in &ids.meters {
            match self.registry.meter(MeterId(id)) {
                Some(meter) => changes.meters.push(MeterRow::of(&self.plant, &self.registry, meter)),
                None => drop(changes.meters_gone.insert(id)),
            }
        }
        changes
    }
}

impl Ids {
    fn is_empty(&self) -> bool {
        self.lines.is_empty() && self.meters.is_empty()
    }

    /// Returns the first ids, up to `PORTION`. Lines come before their meters.
    fn portion(&self) -> Self {
        let lines: RoaringTreemap = self.lines.iter().take(PORTION).collect();
        Self { meters: self.meters.iter().take(PORTION - lines.len() as usize).collect(), lines }
    }

    fn remove(&mut self, other: &Self) {
        self.lines -= &other.lines;
        self.meters -= &other.meters;
    }
}

impl Backlog {
    fn new(state: &State, stored: Ids) -> Self {
        let lines: RoaringTreemap = state.registry.lines.keys().map(|line| line.0).collect();
        let meters: RoaringTreemap = state.registry.meters.keys().map(|meter| meter.0).collect();
        let changed = Ids { lines: lines ^ &stored.lines, meters: meters ^ &stored.meters };
        Self { wanted: WantedRegistry::of(state), changed, unverified: stored }
    }

    fn follow(&mut self, state: &State) {
        let before = std::mem::replace(&mut self.wanted, WantedRegistry::of(state));
        let (next, Ids { lines, meters }) = (&self.wanted, &mut self.changed);
        if before.is_same(next) {
            return;
        }
        for line in changed(&before.registry.lines, &next.registry.lines) {
            lines.insert(line.0);
            // They inherit its labels and schedule.
            meters.extend(next.registry.meters_of(line).map(|meter| meter.id.0));
        }
        meters.extend(before.registry.meters.diff(&next.registry.meters).map(|meter| meter.id.0));
        if !before.plant.policies.ptr_eq(&next.plant.policies) {
            let rescheduled = next.registry.meters.values().filter(|meter| !before.has_same_schedule(next, meter));
            meters.extend(rescheduled.map(|meter| meter.id.0));
        }
    }

    fn is_empty(&self) -> bool {
        self.changed.is_empty() && self.unverified.is_empty()
    }

    /// Takes the next portion out of the backlog, changed rows first. Returns `None` if everything is copied.
    fn take_portion(&mut self) -> Option<RegistryChanges> {
        let ids = [&self.changed, &self.unverified].into_iter().find(|ids| !ids.is_empty())?.portion();
        self.changed.remove(&ids);
        self.unverified.remove(&ids);
        Some(self.wanted.rows(&ids))
    }
}

impl RegistrySync {
    /// Copies the next portion. Where the tables refuse it, readings are written all the same.
    pub(super) async fn copy(
        &mut self,
        session: &mut Session,
        state: &State,
        report: &mut DatabaseReport,
    ) -> Result<(), DatabaseError> {
        let backlog = match &mut self.backlog {
            Some(backlog) => backlog,
            unknown => {
                let lines = reading_store::registered_ids(session, "line").await?;
                let meters = reading_store::registered_ids(session, "meter").await?;
                unknown.insert(Backlog::new(state, Ids { lines, meters }))
            }
        };
        backlog.follow(state);
        let Some(changes) = backlog.take_portion() else { return Ok(()) };
        let today = PlantZone::new(&state.plant.calendar.zone).day_of(cluster_now());
        let changes = RegistryChanges { today: Some(today), ..changes };
        report.write_begins();
        if let Some(error) = tolerate_refused_rows(reading_store::update_registry(session, &changes).await)? {
            let text = format!("lines and meters cannot be copied to the database: {error}");
            report.event(coded!(event::RegistryNotCopied { error }), text);
        }
        Ok(())
    }

    pub(super) fn has_more(&self) -> bool {
        self.backlog.as_ref().is_some_and(|backlog| !backlog.is_empty())
    }

    /// Returns whether the tables are known to lack a change.
    pub(super) fn has_changes(&self) -> bool {
        self.backlog.as_ref().is_some_and(|backlog| !backlog.changed.is_empty())
    }

    /// Forgets the backlog, so that everything is copied again. It has to be called after `copy` failed, whose portion is lost then.
    pub(super) fn forget(&mut self) {
        self.backlog = None;
    }
}

/// Returns the keys that are new, changed or gone.
fn changed<K: Ord + Copy, V: PartialEq>(before: &OrdMap<K, V>, after: &OrdMap<K, V>) -> impl Iterator<Item = K> {
    before.diff(after).map(|change| match change {
        DiffItem::Add(key, _) | DiffItem::Update { new: (key, _), .. } | DiffItem::Remove(key, _) => *key,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use metering_model::meter::Address;
    use plant_state::plant::Policy;
    use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
    use plant_state::{Entry, LogPosition, Reply, UnixMillis, apply};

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
            stop_bits: StopBits::One,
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

    /// Returns a state and a backlog that has copied all of it. The state has two lines of station S1 and a meter on each; only the first
    /// meter inherits its schedule.
    fn copied() -> (State, Backlog) {
        let mut state = State::default();
        commit(&mut state, &lines("S1", &["l1", "l2"]));
        let interval = MeterSchedule::Interval { interval_s: 900, offset_s: 0 };
        commit(&mut state, &meters(&[("m1", "l1", MeterSchedule::Inherited), ("m2", "l2", interval)]));
        let mut backlog = Backlog::new(&state, Ids::default());
        assert_eq!(names(&next(&mut backlog, &state)), ["l1", "l2", "m1", "m2"]);
        (state, backlog)
    }

    fn next(backlog: &mut Backlog, state: &State) -> RegistryChanges {
        backlog.follow(state);
        backlog.take_portion().unwrap_or_default()
    }

    fn names(changes: &RegistryChanges) -> Vec<&str> {
        let lines = changes.lines.iter().map(|line| line.name.as_str());
        lines.chain(changes.meters.iter().map(|meter| meter.name.as_str())).collect()
    }

    #[test]
    fn nothing_is_copied_twice_not_even_after_a_change_of_the_calendar() {
        let (mut state, mut backlog) = copied();
        let calendar =
            plant_state::plant::calendar::Calendar { zone: "Asia/Shanghai".to_owned(), ..Default::default() };
        commit(&mut state, &Entry::SetCalendar { at: AT, calendar });
        assert_eq!(next(&mut backlog, &state), RegistryChanges::default(), "the calendar is in neither table");
    }

    #[test]
    fn a_label_of_a_line_is_copied_to_its_meters_and_to_no_others() {
        let (mut state, mut backlog) = copied();
        commit(&mut state, &lines("S2", &["l1"]));
        let changes = next(&mut backlog, &state);
        assert_eq!(names(&changes), ["l1", "m1"]);
        let row = changes.meters.first().expect("one meter");
        assert_eq!(row.labels.places, ["", "S2", "", "3", "", ""].map(str::to_owned));
        assert_eq!(row.labels.others.as_deref(), Some(r#"{"riser":"east"}"#));
    }

    #[test]
    fn a_policy_changes_the_rows_of_the_meters_that_follow_it() {
        let (mut state, mut backlog) = copied();
        let policy = Policy {
            name: "bills".to_owned(),
            rank: 1,
            selector: "station=S1".parse().expect("a selector"),
            schedule: "daily 00:00".parse().expect("a schedule"),
        };
        commit(&mut state, &Entry::SetPolicy { at: AT, policy });
        let changes = next(&mut backlog, &state);
        assert_eq!(names(&changes), ["m1"]);
        let row = changes.meters.first().expect("one meter");
        assert_eq!((row.schedule.as_str(), row.interval_s), ("daily 00:00", 0));
    }

    #[test]
    fn a_meter_that_was_removed_is_removed_from_the_table() {
        let (mut state, mut backlog) = copied();
        commit(&mut state, &Entry::RemoveMeter { at: AT, name: "m1".to_owned() });
        let changes = next(&mut backlog, &state);
        assert!(changes.meters.is_empty() && changes.meters_gone == BTreeSet::from([1]), "{changes:?}");
    }

    #[test]
    fn a_new_connection_copies_in_portions_what_the_tables_lack_or_have_too_much_and_then_the_rest() {
        let (state, _) = copied();
        let too_many = 3..=PORTION as u64 + 2;
        let stored = Ids { lines: [1, 2].into(), meters: too_many.clone().chain([1]).collect() };
        let mut backlog = Backlog::new(&state, stored);
        let portions: Vec<_> = std::iter::from_fn(|| backlog.take_portion()).collect();
        assert_eq!(portions.iter().map(names).collect::<Vec<_>>(), [vec!["m2"], vec![], vec!["l1", "l2", "m1"]]);
        assert!(portions.iter().flat_map(|portion| &portion.meters_gone).copied().eq(too_many));
    }
}
