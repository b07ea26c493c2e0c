//! A reading as Home Assistant's sensors: their configuration for MQTT discovery, and their state.

use api_messages::admin::{ExportRow, Point};
use lists::reading_export::columns::utc_text;
use metering_model::amount::Dimension;
use metering_model::meter::{Declaration, ExtraQuantity, POINT_ONE, Role, is_of_broken_sensor};
use serde_json::{Map, Value, json};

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

pub(super) fn state(row: &ExportRow) -> Value {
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

pub(super) fn configuration(id: &str, state_topic: &str, row: &ExportRow) -> Value {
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

    #[test]
    fn a_register_at_zero_and_the_temperature_of_a_broken_sensor_are_unknown() {
        let state = state(&ExportRow {
            energy_joule: Some(900 * 3_600_000),
            volume_millilitre: Some(0),
            supply_milli_celsius: Some(26_200),
            return_milli_celsius: Some(99_980),
            ..ExportRow::default()
        });
        let values = ["energy", "volume", "supply_temp", "return_temp"].map(|key| state.get(key)?.as_f64());
        assert_eq!(values, [Some(900.0), None, Some(26.2), None]);
    }
}
