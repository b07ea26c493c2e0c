//! Rows of the database as the messages of exports and of the feed, with the names and places of their meters.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use api_messages::admin as api;
use api_messages::peer::spool_record::Kind;
use metering_model::meter::{LineId, MeterId, Quality, ValveState};
use plant_state::State;
use plant_state::registry::PLACES;
use reading_store::{DatabaseError, ExportedRow, MeterPlace, Reader};
use status::names::line_name;

/// Names and places of meters: from the replicated state, and of removed ones from the database.
pub struct MeterNames {
    state: Arc<State>,
    removed: HashMap<u64, MeterPlace>,
}

/// A meter as its rows show it.
struct ShownMeter {
    name: String,
    /// In the order of [`PLACES`].
    places: [String; PLACES.len()],
    /// All other labels.
    labels: String,
}

impl MeterNames {
    pub fn new(state: Arc<State>) -> Self {
        Self { state, removed: HashMap::new() }
    }

    /// Asks the database for the meters that are not registered.
    pub async fn messages(
        &mut self,
        reader: &Reader,
        rows: Vec<ExportedRow>,
    ) -> Result<Vec<api::ExportRow>, DatabaseError> {
        let unknown = self.unknown(&rows);
        if !unknown.is_empty() {
            self.add(&unknown, reader.places_of(&unknown).await?);
        }
        let meters = self.of_rows(&rows);
        Ok(rows.into_iter().map(|row| row_message(&self.state, &meters, row)).collect())
    }

    /// The meters of these rows that are neither registered nor looked up yet.
    fn unknown(&self, rows: &[ExportedRow]) -> BTreeSet<u64> {
        let is_known =
            |id: &u64| self.removed.contains_key(id) || self.state.registry.meters.contains_key(&MeterId(*id));
        rows.iter().map(|row| row.meter_id).filter(|id| !is_known(id)).collect()
    }

    /// Those that the database does not know either are shown as #ID.
    fn add(&mut self, looked_up: &BTreeSet<u64>, found: Vec<MeterPlace>) {
        self.removed.extend(found.into_iter().map(|place| (place.id, place)));
        for id in looked_up {
            let nameless = || MeterPlace { id: *id, name: format!("#{id}"), ..MeterPlace::default() };
            self.removed.entry(*id).or_insert_with(nameless);
        }
    }

    /// Each meter of these rows once.
    fn of_rows(&self, rows: &[ExportedRow]) -> HashMap<u64, ShownMeter> {
        let mut shown = HashMap::new();
        for row in rows {
            shown.entry(row.meter_id).or_insert_with(|| self.of(row.meter_id));
        }
        shown
    }

    fn of(&self, id: u64) -> ShownMeter {
        let registry = &self.state.registry;
        if let Some(meter) = registry.meters.get(&MeterId(id)) {
            return ShownMeter::new(&meter.name, registry.labels(meter));
        }
        match self.removed.get(&id) {
            Some(place) => ShownMeter::new(&place.name, place.labels.iter().map(|(name, value)| (&**name, &**value))),
            None => ShownMeter::new(&format!("#{id}"), std::iter::empty()),
        }
    }
}

impl ShownMeter {
    fn new<'a>(name: &str, labels: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        let labels: BTreeMap<&str, &str> = labels.collect();
        let others = labels.iter().filter(|(name, _)| !PLACES.contains(name));
        Self {
            name: name.to_owned(),
            places: PLACES.map(|place| labels.get(place).copied().unwrap_or_default().to_owned()),
            labels: others.map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(";"),
        }
    }
}

fn row_message(state: &State, meters: &HashMap<u64, ShownMeter>, row: ExportedRow) -> api::ExportRow {
    let shown = meters.get(&row.meter_id);
    let name = shown.map_or_else(|| format!("#{}", row.meter_id), |meter| meter.name.clone());
    let [region, station, community, building, unit, household] =
        shown.map(|meter| meter.places.clone()).unwrap_or_default();
    let mut values = api::ExportRow::default();
    row.numbered_values().for_each(|it| values.set_value(it.quantity, Some(it.value)));
    api::ExportRow {
        meter_id: row.meter_id,
        meter: name,
        line: line_name(state, LineId(row.line_id)),
        slot: row.slot,
        kind: kind(row.kind.into()).to_owned(),
        read_at: row.at,
        meter_time: row.meter_time,
        valve: valve(row.valve.into()).to_owned(),
        quality: row.quality,
        missed: row.missed.unwrap_or_default(),
        region,
        station,
        community,
        building,
        unit,
        household,
        labels: shown.map(|meter| meter.labels.clone()).unwrap_or_default(),
        points: row.points.into_iter().map(Into::into).collect(),
        due_date: row.due_date,
        identity: row.identity,
        flags: Quality(row.quality.unwrap_or(0)).words(),
        ..values
    }
}

/// The number of a kind, which is the same in spool records and in the table `reading`.
pub fn kind(number: i32) -> &'static str {
    match Kind::try_from(number) {
        Ok(Kind::Scheduled) => "scheduled",
        Ok(Kind::OnDemand) => "on-demand",
        Ok(Kind::Unspecified) | Err(_) => "",
    }
}

/// The number of a valve's state, which is the same in spool records and in the table `reading`; 0: the meter has no valve.
pub const fn valve(number: u32) -> &'static str {
    match number {
        1 => ValveState::Open.name(),
        2 => ValveState::Closed.name(),
        3 => ValveState::Fault.name(),
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::Quantity;
    use status::testing;

    use super::*;

    #[test]
    fn every_quantity_has_its_own_field_and_names_come_from_the_registry() {
        let values = Quantity::ALL.map(|quantity| Some(quantity as i64 + 100));
        let row = ExportedRow { meter_id: 2, line_id: 1, kind: 2, valve: 1, values, ..ExportedRow::default() };
        let names = MeterNames::new(Arc::new(testing::cluster_of_three()));
        let shown = row_message(&names.state, &names.of_rows(std::slice::from_ref(&row)), row);
        assert_eq!((shown.meter.as_str(), shown.line.as_str(), shown.kind.as_str()), ("m2", "l1", "on-demand"));
        assert_eq!((shown.energy_joule, shown.error_flags), (Some(100), Some(110)));
        assert_eq!((shown.flow_millilitre_per_hour, shown.difference_millikelvin), (Some(104), Some(107)));
        assert_eq!(shown.valve, "open");
    }

    #[test]
    fn a_removed_meter_and_line_are_shown_by_id_and_absent_values_stay_absent() {
        let row = ExportedRow { meter_id: 70, line_id: 80, kind: 1, ..ExportedRow::default() };
        let names = MeterNames::new(Arc::new(testing::cluster_of_three()));
        let shown = row_message(&names.state, &names.of_rows(std::slice::from_ref(&row)), row);
        assert_eq!((shown.meter.as_str(), shown.line.as_str()), ("#70", "#80"));
        assert_eq!((shown.energy_joule, shown.quality, shown.valve.as_str()), (None, None, ""));
    }

    #[test]
    fn a_removed_meter_keeps_its_name_and_place() {
        let mut names = MeterNames::new(Arc::new(testing::cluster_of_three()));
        let row = |meter_id| ExportedRow { meter_id, ..ExportedRow::default() };
        let rows = [row(1), row(70), row(71)];
        let unknown = names.unknown(&rows);
        assert_eq!(unknown.iter().copied().collect::<Vec<_>>(), [70, 71]);
        let labels = [("building", "3"), ("riser", "east"), ("side", "left")];
        let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        names.add(&unknown, vec![MeterPlace { id: 70, name: "old".to_owned(), labels, ..MeterPlace::default() }]);
        assert!(names.unknown(&rows).is_empty());
        let shown = row_message(&names.state, &names.of_rows(&rows), row(70));
        let said = [shown.meter, shown.building, shown.household, shown.labels];
        assert_eq!(said, ["old", "3", "", "riser=east;side=left"]);
        assert_eq!(names.of(71).name, "#71");
    }
}
