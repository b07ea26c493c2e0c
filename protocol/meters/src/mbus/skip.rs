//! The records that a profile leaves out on purpose.

use std::borrow::Cow;
use std::num::NonZeroU8;

use serde::Deserialize;

use super::column::{function, function_name, instantaneous, meaning};
use super::occurrence::{Occurrence, occurrences};
use super::payload::Payload;
use super::record::{Function, Place, Record};
use super::value::Value;
use super::vif::{Extension, Meaning, Name};

/// Records that a profile leaves out on purpose. The keys are those of a [`Column`](super::column::Column).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Skip {
    #[serde(deserialize_with = "meaning")]
    record: Meaning,
    #[serde(default)]
    storage: u64,
    #[serde(default)]
    tariff: u32,
    #[serde(default)]
    subunit: u16,
    #[serde(default = "instantaneous", deserialize_with = "function")]
    function: Function,
    #[serde(default)]
    extension: Extension,
    /// Without these two, it leaves out those of such records that are not stored.
    telegram: Option<NonZeroU8>,
    occurrence: Option<NonZeroU8>,
}

impl Skip {
    /// The one that names `record` and its equals, which have this `meaning`.
    pub(super) const fn of(record: &Record<'_>, meaning: Meaning) -> Self {
        let Place { function, storage, tariff, subunit } = record.place;
        let extension = record.extension;
        Self { record: meaning, storage, tariff, subunit, function, extension, telegram: None, occurrence: None }
    }

    /// The one that names this record alone, in an answer of so many `telegrams`.
    pub(super) fn of_one(one: &Occurrence<'_, '_>, telegrams: usize) -> Self {
        let key = |number: usize| NonZeroU8::new(u8::try_from(number).ok()?);
        let telegram = key(one.telegram).filter(|_| telegrams > 1);
        Self { telegram, occurrence: key(one.number), ..Self::of(one.record, one.record.meaning) }
    }

    /// Its keys as a profile writes them, and the value of one of its records: `{ record = "energy", tariff = 1 } 815000 Wh`.
    pub(super) fn with_value(&self, record: &Record<'_>) -> String {
        let keys = [
            Some(format!("record = \"{}\"", self.record.name())),
            (self.storage != 0).then(|| format!("storage = {}", self.storage)),
            (self.tariff != 0).then(|| format!("tariff = {}", self.tariff)),
            (self.subunit != 0).then(|| format!("subunit = {}", self.subunit)),
            (self.function != instantaneous()).then(|| format!("function = \"{}\"", function_name(self.function))),
            (self.extension != Extension::NONE).then(|| format!("extension = \"{}\"", self.extension)),
            self.telegram.map(|telegram| format!("telegram = {telegram}")),
            self.occurrence.map(|occurrence| format!("occurrence = {occurrence}")),
        ];
        let keys = keys.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let unit = if let Name::Plain(text) = record.name { text.to_string() } else { record.unit.to_owned() };
        format!("{{ {keys} }} {} {unit}", record.value).trim_end().to_owned()
    }

    const fn is_numbered(&self) -> bool {
        self.telegram.is_some() || self.occurrence.is_some()
    }

    fn has_header_of(&self, record: &Record<'_>) -> bool {
        Self { telegram: None, occurrence: None, ..*self } == Self::of(record, record.meaning)
    }
}

/// `telegrams` without the values of the records that `skips` name by number. The records stay, so that all keep their numbers.
pub(super) fn applied<'t, 'a>(telegrams: &'t [Payload<'a>], skips: &[Skip]) -> Cow<'t, [Payload<'a>]> {
    if !skips.iter().any(Skip::is_numbered) {
        return Cow::Borrowed(telegrams);
    }
    let of_skip = |skip: Skip| {
        let equals = occurrences(telegrams, move |record| skip.has_header_of(record));
        equals.filter(move |it| skip.is_numbered() && it.is_at(skip.telegram, skip.occurrence))
    };
    let skipped = Vec::from_iter(skips.iter().copied().flat_map(of_skip));
    let emptied = |record: &Record<'a>| match skipped.iter().any(|it| it.is(record)) {
        true => Record { value: Value::Nothing, ..*record },
        false => *record,
    };
    telegrams
        .iter()
        .map(|telegram| Payload { records: telegram.records.iter().map(emptied).collect(), ..*telegram })
        .collect()
}
