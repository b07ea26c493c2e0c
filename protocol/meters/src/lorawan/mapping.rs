//! Values among the fields that a network server's codec has decoded, for devices without a byte layout.

use serde::Deserialize;

use super::Refusal;
use crate::decoded::Values;
use crate::found::Found;
use crate::json_text;
use crate::modbus::register::Named;
use crate::named::MOST_COLUMNS;
use crate::offsets::condition::with_error_word;
use crate::offsets::field::target;
use crate::target::Target;
use metering_model::amount::{Dimension, Fixed, Unit};
use metering_model::scale::Scale;

/// The longest path, bytes.
const MOST_PATH: usize = 128;

/// Where one value stands in the decoded object, and what it is.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mapping {
    /// Names of members and positions in lists, with dots between them.
    path: String,
    #[serde(deserialize_with = "target")]
    quantity: Target,
    #[serde(default)]
    unit: String,
    /// The number is multiplied by it.
    #[serde(default)]
    scale: Scale,
}

impl Mapping {
    /// Its unit, if that measures its quantity.
    fn unit(&self) -> Option<Named> {
        let measure = self.quantity.declaration().measure;
        if measure.dimension == Dimension::Plain {
            return (self.unit == measure.shown.symbol).then_some(Named(0, Unit::Plain));
        }
        Named::parse(&self.unit).filter(|Named(_, unit)| unit.dimension() == measure.dimension)
    }

    fn value(&self, json: &str) -> Option<Fixed> {
        let Named(exponent, unit) = self.unit()?;
        self.quantity.fixed(json_text::number(json)?.times(self.scale)?.scaled(exponent, unit))
    }
}

/// Why no object can be read by `mappings`.
pub(super) fn fault(mappings: &[Mapping]) -> Option<String> {
    if mappings.len() > MOST_COLUMNS {
        return Some(format!("{} [[field]] sections: write at most {MOST_COLUMNS}", mappings.len()));
    }
    mappings.iter().enumerate().find_map(|(before, mapping)| {
        let Mapping { path, quantity, unit, .. } = mapping;
        let text = if mappings.iter().take(before).any(|earlier| earlier.quantity == *quantity) {
            "a quantity stands once: remove one of the two".to_owned()
        } else if path.len() > MOST_PATH || path.split('.').any(str::is_empty) {
            format!("path {path:?} names no field: write one such as \"sensor.temperature\", up to {MOST_PATH} bytes")
        } else if mapping.unit().is_none() {
            format!("unit {unit:?} does not measure it: write the codec's unit, such as kWh, m3, kW, m3/h, °C, K or %")
        } else {
            return None;
        };
        Some(format!("field {}: {text}", quantity.name()))
    })
}

/// Reads the object in `json`. A field that is absent or null gives no value, and one that is no number is flagged.
pub(super) fn read(mappings: &[Mapping], profile: &str, json: &str) -> Result<Values, Refusal> {
    json_text::members(json).map_err(|_| Refusal::NoFields)?;
    let mut found = Found::default();
    for mapping in mappings {
        if let Some(text) = json_text::at(json, &mapping.path) {
            found.add(mapping.quantity, mapping.value(text));
        }
    }
    let reads = |quantity| mappings.iter().any(|mapping| mapping.quantity == Target::Meter(quantity));
    Ok(with_error_word(found.finish(profile, reads), None))
}
