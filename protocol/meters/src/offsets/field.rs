//! Numbers at fixed offsets, and the values that they give.
//!
//! ```text
//!   (bytes & mask) x factor / divisor + offset  -->  the quantity's fixed unit
//! ```

use std::num::NonZeroU32;

use serde::{Deserialize, Deserializer};

use super::coding::Coding;
use super::condition::{Condition, beyond};
use crate::found::Found;
use crate::named::{MOST_COLUMNS, word};
use crate::target::Target;
use metering_model::amount::Fixed;
use metering_model::meter::Quantity;

/// One number of a payload or of an item.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Field {
    #[serde(deserialize_with = "target")]
    quantity: Target,
    #[serde(default)]
    pub(crate) at: u8,
    #[serde(rename = "type")]
    pub(crate) coding: Coding,
    mask: Option<u32>,
    factor: Option<i64>,
    divisor: Option<NonZeroU32>,
    #[serde(default)]
    offset: i64,
    /// The value is rounded to a multiple of it.
    step: Option<NonZeroU32>,
    /// Unless it holds, the device marks the value as invalid.
    valid: Option<Condition>,
    /// The number by which the device says that it has no such sensor.
    absent: Option<i64>,
}

pub(crate) fn target<'de, D: Deserializer<'de>>(from: D) -> Result<Target, D::Error> {
    word(from, "quantity", &Target::all(), Target::name)
}

/// Why `fields` cannot be read from `length` bytes.
pub(crate) fn fault(fields: &[Field], length: u8) -> Option<String> {
    if fields.len() > MOST_COLUMNS {
        return Some(format!("{} fields: write at most {MOST_COLUMNS}", fields.len()));
    }
    fields.iter().enumerate().find_map(|(before, field)| {
        let last = usize::from(field.at) + field.coding.length() - 1;
        let last = field.valid.as_ref().map_or(last, |valid| last.max(valid.at.into()));
        let text = if fields.iter().take(before).any(|earlier| earlier.quantity == field.quantity) {
            "a quantity stands once: remove one of the two".to_owned()
        } else if let Some(text) = beyond(last, length) {
            text
        } else if let Some(text) = field.coding.absent_fault(field.absent) {
            text
        } else if field.mask.is_some() && field.coding.is_decimal() {
            "a mask has no meaning for decimal digits: remove it".to_owned()
        } else if field.factor == Some(0) || field.mask == Some(0) {
            "a factor or mask of 0 leaves no value: correct it".to_owned()
        } else if field.mask.is_some() && field.coding.is_signed() {
            "a mask drops the sign: write a type without one".to_owned()
        } else {
            field.valid.as_ref()?.fault()?
        };
        Some(format!("field {}: {text}", field.quantity.name()))
    })
}

impl Field {
    /// Adds its value in `bytes`.
    pub(crate) fn read(&self, bytes: &[u8], found: &mut Found) {
        if self.absent.is_none() || self.absent != self.coding.number(bytes, self.at) {
            found.add(self.quantity, self.value(bytes));
        }
    }

    /// Notes that it is ambiguous, if it has different values in `one` and `other`.
    pub(crate) fn compare(&self, one: &[u8], other: &[u8], found: &mut Found) {
        if self.value(one) != self.value(other) {
            found.note_ambiguous(self.quantity);
        }
    }

    /// The name of its quantity.
    pub(crate) const fn name(&self) -> &'static str {
        self.quantity.name()
    }

    pub(crate) fn is_of(&self, quantity: Quantity) -> bool {
        self.quantity == Target::Meter(quantity)
    }

    /// The nearest value in the fixed unit; `None` if it is invalid or too large.
    fn value(&self, bytes: &[u8]) -> Option<Fixed> {
        if self.valid.as_ref().is_some_and(|valid| !valid.holds(bytes)) {
            return None;
        }
        let number = self.coding.number(bytes, self.at)? & self.mask.map_or(-1, i64::from);
        let [divisor, step] = [self.divisor, self.step].map(|given| given.map_or(1, |given| i128::from(given.get())));
        let top = i128::from(number) * i128::from(self.factor.unwrap_or(1)) + i128::from(self.offset) * divisor;
        let bottom = divisor * step;
        let value = (2 * top + bottom).div_euclid(2 * bottom) * step;
        Some(Fixed { value: value.try_into().ok()?, rounded: top % bottom != 0 })
    }
}
