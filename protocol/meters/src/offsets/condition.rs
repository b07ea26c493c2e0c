//! Conditions on single bytes, and the flags that a device's status sets by them.

use serde::Deserialize;

use crate::decoded::Values;
use crate::golden::Telegram;
use crate::mbus::error_word::ErrorBits;
use metering_model::meter::{Quality, Quantity};

/// That some bits of a byte have one of some values, are below a limit, or else are not all zero.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Condition {
    pub(crate) at: u8,
    mask: Option<u8>,
    is: Option<Vec<u8>>,
    below: Option<u8>,
}

impl Condition {
    pub(crate) fn holds(&self, bytes: &[u8]) -> bool {
        let Some(byte) = bytes.get(usize::from(self.at)) else { return false };
        let bits = byte & self.mask.unwrap_or(u8::MAX);
        match (&self.is, self.below) {
            (Some(values), _) => values.contains(&bits),
            (None, Some(limit)) => bits < limit,
            (None, None) => bits != 0,
        }
    }

    /// Why it can never hold of `length` bytes.
    pub(crate) fn fault_within(&self, length: u8) -> Option<String> {
        beyond(self.at.into(), length).or_else(|| self.fault())
    }

    pub(crate) fn fault(&self) -> Option<String> {
        let values = self.is.as_ref()?;
        if self.below.is_some() {
            return Some(format!("byte {} has both is and below: remove one", self.at));
        }
        let outside = !self.mask.unwrap_or(u8::MAX);
        let is_sound = !values.is_empty() && values.iter().all(|value| value & outside == 0);
        (!is_sound).then(|| format!("byte {} is = {values:?}: write one value or more, within the mask", self.at))
    }
}

/// Says so if byte `at` lies beyond `length` bytes.
pub(crate) fn beyond(at: usize, length: u8) -> Option<String> {
    (at >= length.into())
        .then(|| format!("it needs byte {at}, but the length is {length}: correct at, which counts from 0"))
}

/// A state that a device reports of itself.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct State {
    flag: Flag,
    /// The VIF and VIFEs of the record whose value `when` looks at; absent: it looks at the payload or the item.
    record: Option<Telegram>,
    when: Condition,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Flag {
    MeterError,
    LowBattery,
}

/// The flags of the `states` that `bytes` report: the value of the record with this `vif`, or else a payload or an item.
pub(crate) fn quality(states: &[State], vif: Option<&[u8]>, bytes: &[u8]) -> Quality {
    let is_meant = |state: &&State| state.record.as_ref().map(|record| record.0.as_slice()) == vif;
    let reported = states.iter().filter(is_meant).filter(|state| state.when.holds(bytes));
    reported.fold(Quality::default(), |all, state| match state.flag {
        Flag::MeterError => all.with(Quality::METER_ERROR),
        Flag::LowBattery => all.with(Quality::LOW_BATTERY),
    })
}

/// `values`, flagged as the `bits` of their `error_flags` say. Without them, each bit is an error.
pub(crate) fn with_error_word(mut values: Values, bits: Option<ErrorBits>) -> Values {
    let reading = &mut values.decoded.reading;
    let word = reading.value(Quantity::ErrorFlags).unwrap_or_default();
    reading.quality = reading.quality.with(bits.unwrap_or_default().quality(word.cast_unsigned()));
    values
}

/// Why `states` cannot be read from `length` bytes, where that is known, with or without records in them.
pub(crate) fn fault(states: &[State], length: Option<u8>, has_records: bool) -> Option<String> {
    let text = states.iter().find_map(|State { record, when, .. }| match (record, length) {
        (Some(_), _) if !has_records => Some("record has no meaning without records: remove it".to_owned()),
        (None, Some(length)) => when.fault_within(length),
        _ => when.fault(),
    })?;
    Some(format!("status: {text}"))
}
