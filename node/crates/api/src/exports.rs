//! Exports: all readings of a span of slots, from the database to the console.
//!
//! ```text
//!   database --> page --> parts of limited size --> [ queue ] --> the console
//! ```
//!
//! Each export has a database connection of its own, so that a slow console delays nobody else. Only the last part of a
//! complete export says how many rows there were.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use base::config;
use mysql::{Export, ExportQuery, ExportedRow, MeterPlace};
use prost::Message as _;
use protocol::api::admin as api;
use protocol::coded;
use protocol::meter::{LineId, MeterId};
use raft_store::state::State;
use raft_store::state::registry::PLACES;
use status::names::line_name;
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::readings::{kind, span, valve};
use super::selection::AskedMeters;

/// Parts of an export that wait for whoever asked for it; with this many, reading from the database pauses.
const EXPORT_QUEUE: usize = 4;

impl Admin {
    pub(super) async fn start_export(
        &self,
        request: api::ExportReadingsRequest,
    ) -> Result<ClientStream<api::ExportPart>, Status> {
        let export = self.reading_export(&request).await?;
        Ok(self.stream(None, EXPORT_QUEUE, self.config.admin.export_patience, move |sender| export.send(sender)))
    }

    pub(super) async fn reading_export(&self, request: &api::ExportReadingsRequest) -> Result<ReadingExport, Status> {
        let permit = self.export_permit()?;
        let state = self.read().await?.state;
        self.require_whole_database()?;
        let meters = self.asked_meters(&state, &AskedMeters::from(request)).await?;
        let export = self.reader.export(query(&state, request, meters)?).await.map_err(database_error)?;
        Ok(ReadingExport {
            admin: self.clone(),
            export,
            names: MeterNames { state, removed: HashMap::new() },
            _permit: permit,
        })
    }

    /// The right to a database connection of one's own.
    pub(super) fn export_permit(&self) -> Result<OwnedSemaphorePermit, Status> {
        Arc::clone(&self.export_permits).try_acquire_owned().map_err(|_| {
            let most = self.config.admin.exports;
            coded!(error::ExportsTooMany { most }).resource_exhausted()
        })
    }
}

pub(super) struct ReadingExport {
    admin: Admin,
    export: Export,
    names: MeterNames,
    /// Given back with the database connection, though the console may still have to read what is queued.
    _permit: OwnedSemaphorePermit,
}

impl ReadingExport {
    /// Of all its rows; no less than were returned.
    pub(super) fn low_estimate(&self) -> u64 {
        self.export.low_estimate()
    }

    /// The rows of the next page, in parts; `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<Vec<Vec<api::ExportRow>>>, Status> {
        let Some(rows) = self.export.next().await.map_err(database_error)? else { return Ok(None) };
        let unknown = self.names.unknown(&rows);
        if !unknown.is_empty() {
            self.names.add(&unknown, self.admin.reader.places_of(&unknown).await.map_err(database_error)?);
        }
        Ok(Some(parts(rows, &self.names, &self.admin.config.admin).collect()))
    }

    fn part(&self, rows: Vec<api::ExportRow>) -> api::ExportPart {
        api::ExportPart { about: self.export.about(), low_estimate: self.low_estimate(), rows, total: None }
    }

    async fn send(mut self, sender: Arc<StreamSender<api::ExportPart>>) -> Result<(), Status> {
        let mut sent = 0;
        if sender.send(self.part(Vec::new())).await.is_err() {
            return Ok(());
        }
        while let Some(parts) = self.next().await? {
            for rows in parts {
                sent += rows.len() as u64;
                if sender.send(self.part(rows)).await.is_err() {
                    return Ok(());
                }
            }
        }
        // Without this part the console takes the export for incomplete.
        let _ =
            sender.send(api::ExportPart { about: sent, low_estimate: sent, rows: Vec::new(), total: Some(sent) }).await;
        Ok(())
    }
}

fn query(state: &State, request: &api::ExportReadingsRequest, meters: Option<Vec<u64>>) -> Result<ExportQuery, Status> {
    let (from, to) = span(request.from, request.to)?;
    let registered = state.registry.meters.len() as u64;
    Ok(ExportQuery { meters, registered, from, to, missed: request.missed })
}

/// The rows as messages, in parts that keep the limits. A row that is over them by itself is a part of its own.
fn parts<'a>(
    rows: Vec<ExportedRow>,
    names: &'a MeterNames,
    settings: &'a config::Admin,
) -> impl Iterator<Item = Vec<api::ExportRow>> + 'a {
    let most = usize::try_from(settings.export_part_bytes.as_u64()).unwrap_or(usize::MAX);
    let meters = names.of_rows(&rows);
    let mut rows = rows.into_iter().map(move |row| row_message(&names.state, &meters, row)).peekable();
    std::iter::from_fn(move || {
        let mut part = vec![rows.next()?];
        let mut bytes = part.iter().map(api::ExportRow::encoded_len).sum::<usize>();
        while part.len() < settings.export_part_rows {
            let fits = |row: &api::ExportRow| bytes.saturating_add(row.encoded_len()) <= most;
            let Some(row) = rows.next_if(fits) else { break };
            bytes += row.encoded_len();
            part.push(row);
        }
        Some(part)
    })
}

/// Names and places of meters: from the replicated state, and of removed ones from the database.
struct MeterNames {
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
    // In the order of `Quantity::ALL`.
    let [energy, cooling, volume, power, flow, supply, back, difference, operating, on, flags] = row.values;
    api::ExportRow {
        meter_id: row.meter_id,
        meter: name,
        line: line_name(state, LineId(row.line_id)),
        slot: row.slot,
        kind: kind(row.kind.into()).to_owned(),
        read_at: row.at,
        energy_joule: energy,
        cooling_energy_joule: cooling,
        volume_millilitre: volume,
        power_milliwatt: power,
        flow_millilitre_per_hour: flow,
        supply_milli_celsius: supply,
        return_milli_celsius: back,
        difference_millikelvin: difference,
        operating_seconds: operating,
        on_seconds: on,
        error_flags: flags,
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
    }
}

#[cfg(test)]
mod tests {
    use bytesize::ByteSize;
    use protocol::meter::Quantity;
    use status::testing;

    use super::*;

    #[test]
    fn a_span_that_ends_before_it_begins_is_refused() {
        let end_first = api::ExportReadingsRequest { from: 6, to: 5, ..Default::default() };
        let refused = query(&testing::cluster_of_three(), &end_first, None).expect_err("the end is first");
        assert!(refused.message().contains("swap them"));
    }

    #[test]
    fn parts_are_bounded_in_rows_and_in_bytes_and_lose_nothing() {
        let names = MeterNames { state: Arc::new(testing::cluster_of_three()), removed: HashMap::new() };
        let rows = |count: u64| (1..=count).map(|slot| ExportedRow { slot, ..ExportedRow::default() }).collect();
        let sizes = |count, export_part_rows, bytes| {
            let export_part_bytes = ByteSize::b(bytes);
            let settings = config::Admin { export_part_rows, export_part_bytes, ..config::Admin::default() };
            let parts: Vec<_> = parts(rows(count), &names, &settings).collect();
            let slots: Vec<_> = parts.iter().flatten().map(|row| row.slot).collect();
            assert_eq!(slots, (1..=count).collect::<Vec<_>>());
            parts.iter().map(Vec::len).collect::<Vec<_>>()
        };
        assert_eq!(sizes(7, 3, 1 << 20), [3, 3, 1]);
        assert_eq!(sizes(3, 3, 1), [1, 1, 1]);
        assert_eq!(sizes(0, 3, 1), [0; 0]);
    }

    #[test]
    fn every_quantity_has_its_own_field_and_names_come_from_the_registry() {
        let values = Quantity::ALL.map(|quantity| Some(quantity as i64 + 100));
        let row = ExportedRow { meter_id: 2, line_id: 1, kind: 2, valve: 1, values, ..ExportedRow::default() };
        let names = MeterNames { state: Arc::new(testing::cluster_of_three()), removed: HashMap::new() };
        let shown = row_message(&names.state, &names.of_rows(std::slice::from_ref(&row)), row);
        assert_eq!((shown.meter.as_str(), shown.line.as_str(), shown.kind.as_str()), ("m2", "l1", "on-demand"));
        assert_eq!((shown.energy_joule, shown.error_flags), (Some(100), Some(110)));
        assert_eq!((shown.flow_millilitre_per_hour, shown.difference_millikelvin), (Some(104), Some(107)));
        assert_eq!(shown.valve, "open");
    }

    #[test]
    fn a_removed_meter_and_line_are_shown_by_id_and_absent_values_stay_absent() {
        let row = ExportedRow { meter_id: 70, line_id: 80, kind: 1, ..ExportedRow::default() };
        let names = MeterNames { state: Arc::new(testing::cluster_of_three()), removed: HashMap::new() };
        let shown = row_message(&names.state, &names.of_rows(std::slice::from_ref(&row)), row);
        assert_eq!((shown.meter.as_str(), shown.line.as_str()), ("#70", "#80"));
        assert_eq!((shown.energy_joule, shown.quality, shown.valve.as_str()), (None, None, ""));
    }

    #[test]
    fn a_removed_meter_keeps_its_name_and_place() {
        let mut names = MeterNames { state: Arc::new(testing::cluster_of_three()), removed: HashMap::new() };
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
