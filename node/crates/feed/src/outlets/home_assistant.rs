//! MQTT discovery for Home Assistant. Both messages are retained:
//!
//! ```text
//!   homeassistant/device/hearth_CLUSTER_METER_ID/config   a device with a sensor for each quantity that the meter has
//!   TOPIC/state/METER_ID                                  its newest plausible reading
//! ```
//!
//! A state counts when it arrives, and a register that falls is taken for a new meter, whose whole value is then booked as consumption.
//! So no older reading is published, no doubtful one, and no register at zero.

use std::collections::{BTreeMap, BTreeSet};

use lists::reading_export::columns::utc_text;
use mqtt::Message;
use protocol::api::admin::ExportRow;
use protocol::meter::Quality;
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

struct Sensor {
    key: &'static str,
    name: &'static str,
    device_class: Option<&'static str>,
    unit: &'static str,
    state_class: &'static str,
    value: fn(&ExportRow) -> Option<i64>,
    /// Of the stored integer in one `unit`.
    per_unit: f64,
}

macro_rules! sensors {
    ($($key:literal, $name:literal: $class:expr, $unit:literal, $state:ident = $field:ident / $per_unit:literal;)+) => {
        &[$(Sensor {
            key: $key, name: $name, device_class: $class, unit: $unit, state_class: $state, value: |row| row.$field, per_unit: $per_unit,
        }),+]
    };
}

const SENSORS: &[Sensor] = sensors! {
    "energy", "Energy": Some("energy"), "kWh", REGISTER = energy_joule / 3.6e6;
    "cooling_energy", "Cooling energy": Some("energy"), "kWh", REGISTER = cooling_energy_joule / 3.6e6;
    "volume", "Volume": Some("water"), "m³", REGISTER = volume_millilitre / 1e6;
    "allocator_units", "Allocator units": None, "units", REGISTER = allocator_milli_units / 1e3;
    "power", "Power": Some("power"), "kW", MEASUREMENT = power_milliwatt / 1e6;
    "flow", "Flow": Some("volume_flow_rate"), "m³/h", MEASUREMENT = flow_millilitre_per_hour / 1e6;
    "supply_temp", "Supply temperature": Some("temperature"), "°C", MEASUREMENT = supply_milli_celsius / 1e3;
    "return_temp", "Return temperature": Some("temperature"), "°C", MEASUREMENT = return_milli_celsius / 1e3;
    "temp_difference", "Temperature difference": Some("temperature_delta"), "K", MEASUREMENT = difference_millikelvin / 1e3;
    "room_temp", "Room temperature": Some("temperature"), "°C", MEASUREMENT = room_milli_celsius / 1e3;
    "radiator_temp", "Radiator temperature": Some("temperature"), "°C", MEASUREMENT = radiator_milli_celsius / 1e3;
    "humidity", "Humidity": Some("humidity"), "%", MEASUREMENT = humidity_milli_percent / 1e3;
    "target_temp", "Target temperature": Some("temperature"), "°C", MEASUREMENT = target_milli_celsius / 1e3;
    "valve_position", "Valve position": None, "%", MEASUREMENT = valve_percent / 1.0;
};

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
    for sensor in SENSORS {
        let Some(value) = (sensor.value)(row) else { continue };
        let is_known = sensor.state_class != REGISTER || value > 0;
        fields.insert(sensor.key.to_owned(), is_known.then(|| value as f64 / sensor.per_unit).into());
    }
    fields.insert("read_at".to_owned(), utc_text(row.read_at).into());
    fields.into()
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
    let sensor = |sensor: &Sensor| {
        // What flows through a heat meter is no water that the home has used.
        let is_circulating = sensor.key == "volume" && row.energy_joule.or(row.cooling_energy_joule).is_some();
        let device_class = if is_circulating { Some("volume") } else { sensor.device_class };
        let more = json!({ "device_class": device_class, "unit_of_measurement": sensor.unit, "state_class": sensor.state_class });
        component(sensor.key, sensor.name, more)
    };
    let mut components: Map<_, _> = SENSORS.iter().filter(|sensor| (sensor.value)(row).is_some()).map(sensor).collect();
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
    fn a_register_falls_with_another_device_or_after_a_day() {
        let before = row(10, 900, Quality::default());
        assert!(follows(Some(&before), &ExportRow { identity: "b".to_owned(), ..row(11, 2, Quality::METER_CHANGED) }));
        assert!(follows(Some(&before), &row(34, 2, Quality::default())));
    }
}
