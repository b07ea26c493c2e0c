//! MQTT discovery for Home Assistant. Both messages are retained:
//!
//! ```text
//!   homeassistant/device/hearth_CLUSTER_METER_ID/config   a device with a sensor for each quantity and point that the meter has
//!   TOPIC/state/METER_ID                                  its newest plausible reading
//! ```
//!
//! A state counts when it arrives, and a register that falls is taken for a new meter, whose whole value is then booked as consumption.
//! So no older reading is published, no doubtful one, and no register at zero.

use std::collections::{BTreeMap, BTreeSet};

use lists::reading_export::columns::utc_text;
use mqtt::Message;
use protocol::amount::Dimension;
use protocol::api::admin::{ExportRow, Point};
use protocol::meter::{Declaration, ExtraQuantity, POINT_ONE, Quality, Role, is_of_broken_sensor};
use raft_store::state::plant::Selector;
use serde_json::{Map, Value, json};

use super::delivery::Delivery;
use crate::{Feed, FeedError};

const UNFIT: Quality = Quality::OUT_OF_RANGE
    .with(Quality::IMPLAUSIBLE)
    .with(Quality::INDEX_BACK)
    .with(Quality::JUMP)
    .with(Quality::UNIT_CHANGED)
    .with(Quality::AMBIGUOUS_ENERGY)
    .with(Quality::AMBIGUOUS_VOLUME)
    .with(Quality::BACKFILLED);
/// A register that stays lower for this long was reset.
const RESET_AFTER_MS: u64 = 86_400_000;
const REGISTER: &str = "total_increasing";
const MEASUREMENT: &str = "measurement";

/// The quantities that `row` has and that are sensors, each with its value.
fn sensors(row: &ExportRow) -> impl Iterator<Item = (&'static Declaration, i64)> {
    let shown = Declaration::all().filter(|quantity| matches!(quantity.role, Role::Register | Role::Present));
    shown.filter_map(|quantity| Some((quantity, row.value(quantity.number)?)))
}

fn device_class(quantity: &Declaration, row: &ExportRow) -> Option<&'static str> {
    Some(match quantity.measure.dimension {
        Dimension::Energy => "energy",
        // What flows through a heat meter is no water that the home has used.
        Dimension::Volume if row.energy_joule.or(row.cooling_energy_joule).is_some() => "volume",
        Dimension::Volume => "water",
        Dimension::Power => "power",
        Dimension::Flow => "volume_flow_rate",
        Dimension::Temperature => "temperature",
        Dimension::Difference => "temperature_delta",
        Dimension::Pressure => "pressure",
        Dimension::Plain if quantity.number == ExtraQuantity::Humidity.number() => "humidity",
        Dimension::Plain | Dimension::Duration => return None,
    })
}

/// The key of a point in the state. Home Assistant's keys are ASCII, so every other byte of its name is written in hexadecimal.
fn point_key(point: &Point) -> String {
    let written =
        |byte: u8| if byte.is_ascii_alphanumeric() { char::from(byte).to_string() } else { format!("_{byte:02x}") };
    format!("point_{}", String::from_iter(point.name.bytes().map(written)))
}

pub(super) struct HomeAssistant {
    feed: Feed,
    selector: Selector,
    topic: String,
    has_started: bool,
    /// The reading that each meter's state shows.
    states: BTreeMap<u64, ExportRow>,
    /// The configuration that each meter was announced with.
    announced: BTreeMap<u64, String>,
}

impl HomeAssistant {
    pub(super) fn new(feed: Feed, selector: Selector, topic: &str) -> Self {
        Self {
            feed,
            selector,
            topic: topic.to_owned(),
            has_started: false,
            states: BTreeMap::new(),
            announced: BTreeMap::new(),
        }
    }

    /// Those for the meters of `delivery`. A new connection gets all meters.
    pub(super) async fn messages(
        &mut self,
        delivery: &Delivery<'_>,
        is_new_connection: bool,
    ) -> Result<Vec<Message>, FeedError> {
        let mut changed = BTreeSet::new();
        if !self.has_started {
            let newest = self.feed.newest_rows(&self.selector).await?;
            self.states.extend(newest.into_iter().filter(|row| follows(None, row)).map(|row| (row.meter_id, row)));
            self.has_started = true;
        }
        let meters = Vec::from_iter(BTreeSet::from_iter(delivery.readings.iter().map(|row| row.meter_id)));
        let newest_slots =
            BTreeMap::from_iter(self.feed.newest_keys(&meters).await?.iter().map(|key| (key.meter, key.slot)));
        for row in delivery.readings {
            let is_newest = newest_slots.get(&row.meter_id).is_none_or(|newest| row.slot >= *newest);
            if is_newest && follows(self.states.get(&row.meter_id), row) {
                self.states.insert(row.meter_id, row.clone());
                changed.insert(row.meter_id);
            }
        }
        if is_new_connection {
            self.announced.clear();
        }
        let mut messages = Vec::new();
        for (meter, row) in self.states.iter().filter(|(meter, _)| is_new_connection || changed.contains(meter)) {
            let id = format!("hearth_{}_{meter}", delivery.cluster);
            let state_topic = format!("{}/state/{meter}", self.topic);
            let configuration = configuration(&id, &state_topic, row).to_string();
            if self.announced.insert(*meter, configuration.clone()).as_ref() != Some(&configuration) {
                messages.push(Message {
                    topic: format!("homeassistant/device/{id}/config"),
                    is_retained: true,
                    payload: configuration,
                });
            }
            messages.push(Message { topic: state_topic, is_retained: true, payload: state(row).to_string() });
        }
        Ok(messages)
    }
}

/// Whether `row` may replace the state `before`.
fn follows(before: Option<&ExportRow>, row: &ExportRow) -> bool {
    let is_plausible = row.quality.unwrap_or(0) & UNFIT.0 == 0;
    let Some(before) = before else { return is_plausible };
    // Only the first of several false readings is flagged, since each is compared with the one before.
    let registers = |row: &ExportRow| [row.energy_joule, row.cooling_energy_joule, row.volume_millilitre];
    let has_fallen = registers(row).into_iter().zip(registers(before)).any(|(new, old)| new.is_some() && new < old);
    let may_fall = row.identity != before.identity || row.slot >= before.slot + RESET_AFTER_MS;
    is_plausible && row.slot >= before.slot && (!has_fallen || may_fall)
}

fn state(row: &ExportRow) -> Value {
    let mut fields = Map::new();
    for (quantity, value) in sensors(row) {
        let is_known = (quantity.role != Role::Register || value > 0) && !rests_on_broken_sensor(quantity.name, row);
        let shown = value as f64 / f64::from(quantity.measure.shown.size);
        fields.insert(quantity.export_name().to_owned(), is_known.then_some(shown).into());
    }
    for point in &row.points {
        let number = point.millionths.map(|millionths| millionths as f64 / POINT_ONE as f64);
        fields
            .insert(point_key(point), if point.state.is_empty() { number.into() } else { point.state.clone().into() });
    }
    fields.insert("read_at".to_owned(), utc_text(row.read_at).into());
    fields.into()
}

/// Whether the quantity of this name is a broken sensor's temperature, or is calculated from one.
fn rests_on_broken_sensor(name: &str, row: &ExportRow) -> bool {
    let [supply, back] =
        [row.supply_milli_celsius, row.return_milli_celsius].map(|it| it.is_some_and(is_of_broken_sensor));
    match name {
        "supply_temp" => supply,
        "return_temp" => back,
        "temp_difference" | "power" => supply || back,
        _ => false,
    }
}

fn configuration(id: &str, state_topic: &str, row: &ExportRow) -> Value {
    let component = |key: &str, name: &str, more: Value| {
        let mut component = json!({
            "platform": "sensor",
            "name": name,
            "unique_id": format!("{id}_{key}"),
            // An absent value is None, which makes the sensor unknown.
            "value_template": format!("{{{{ value_json.get('{key}') }}}}"),
        });
        if let (Some(fields), Value::Object(more)) = (component.as_object_mut(), more) {
            fields.extend(more.into_iter().filter(|(_, value)| !value.is_null()));
        }
        (key.to_owned(), component)
    };
    let sensor = |(quantity, _): (&Declaration, i64)| {
        let unit = Some(quantity.measure.shown.symbol).filter(|symbol| !symbol.is_empty()).unwrap_or("units");
        let state_class = if quantity.role == Role::Register { REGISTER } else { MEASUREMENT };
        let more = json!({ "device_class": device_class(quantity, row), "unit_of_measurement": unit, "state_class": state_class });
        let [name, ..] = quantity.labels;
        component(quantity.export_name(), name, more)
    };
    let point = |point: &Point| {
        let unit = Some(&point.unit).filter(|unit| !unit.is_empty());
        let more = json!({ "unit_of_measurement": unit, "state_class": point.state.is_empty().then_some(MEASUREMENT) });
        component(&point_key(point), &point.name, more)
    };
    let measured = row.points.iter().filter(|point| point.millionths.is_some());
    let mut components: Map<_, _> = sensors(row).map(sensor).chain(measured.map(point)).collect();
    components.extend([component(
        "read_at",
        "Read at",
        json!({ "device_class": "timestamp", "entity_category": "diagnostic" }),
    )]);
    json!({
        "device": { "identifiers": [id], "name": row.meter, "serial_number": row.identity },
        "origin": { "name": "hearth", "sw_version": env!("CARGO_PKG_VERSION") },
        "state_topic": state_topic,
        "qos": 1,
        "components": components,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;

    fn row(hour: u64, kwh: i64, quality: Quality) -> ExportRow {
        let energy_joule = Some(kwh * 3_600_000);
        ExportRow {
            slot: hour * HOUR,
            energy_joule,
            quality: Some(quality.0),
            identity: "a".to_owned(),
            ..Default::default()
        }
    }

    #[test]
    fn false_zeros_and_older_readings_never_become_the_state() {
        let sound = Quality::default();
        let before = row(10, 900, sound);
        assert!(follows(Some(&before), &row(11, 901, Quality::LOW_BATTERY)));
        for unfit in [
            row(11, 0, Quality::INDEX_BACK),
            row(12, 0, sound),
            row(11, 9_000, Quality::JUMP),
            row(9, 900, sound),
            row(11, 901, Quality::BACKFILLED),
        ] {
            assert!(!follows(Some(&before), &unfit), "{unfit:?}");
        }
        assert_eq!(state(&row(12, 0, sound)).get("energy"), Some(&Value::Null));
    }

    #[test]
    fn the_temperature_of_a_broken_sensor_is_unknown() {
        let sent = row(10, 900, Quality::default());
        let state =
            state(&ExportRow { supply_milli_celsius: Some(26_200), return_milli_celsius: Some(99_980), ..sent });
        let values = ["energy", "supply_temp", "return_temp"].map(|key| state.get(key).and_then(Value::as_f64));
        assert_eq!(values, [Some(900.0), Some(26.2), None]);
    }

    #[test]
    fn a_register_falls_with_another_device_or_after_a_day() {
        let before = row(10, 900, Quality::default());
        assert!(follows(Some(&before), &ExportRow { identity: "b".to_owned(), ..row(11, 2, Quality::METER_CHANGED) }));
        assert!(follows(Some(&before), &row(34, 2, Quality::default())));
    }
}
