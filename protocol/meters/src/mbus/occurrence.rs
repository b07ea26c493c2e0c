//! Numbers the records of an answer that have equal headers, as a profile's keys `telegram` and `occurrence` do.

use std::num::NonZeroU8;

use super::payload::Payload;
use super::record::Record;
use super::value::Value;
use super::vif::Note;
use crate::ambiguity;

/// One of several equal records. Both numbers count from 1.
#[derive(Debug, Clone, Copy)]
pub(super) struct Occurrence<'r, 'a> {
    pub(super) telegram: usize,
    /// Within its telegram.
    pub(super) number: usize,
    pub(super) record: &'r Record<'a>,
}

impl Occurrence<'_, '_> {
    /// Whether it is this very record, and not one that equals it.
    pub(super) fn is(&self, record: &Record<'_>) -> bool {
        std::ptr::addr_eq(self.record, record)
    }

    /// Whether it has the numbers that a profile gives; one that is absent may be any.
    pub(super) fn is_at(&self, telegram: Option<NonZeroU8>, number: Option<NonZeroU8>) -> bool {
        let fits = |given: Option<NonZeroU8>, own: usize| given.is_none_or(|given| usize::from(given.get()) == own);
        fits(telegram, self.telegram) && fits(number, self.number)
    }
}

/// The records of `telegrams` that `are_meant`.
pub(super) fn occurrences<'r, 'a>(
    telegrams: &'r [Payload<'a>],
    are_meant: impl Fn(&Record<'_>) -> bool + Copy,
) -> impl Iterator<Item = Occurrence<'r, 'a>> + Clone {
    (1..).zip(telegrams).flat_map(move |(telegram, payload)| {
        let meant = payload.records.iter().filter(move |record| are_meant(record));
        (1..).zip(meant).map(move |(number, record)| Occurrence { telegram, number, record })
    })
}

/// Whether two records that one column holds have equal headers. A total and its forward part do not: they may well differ.
pub(super) fn are_equal(one: &Record<'_>, other: &Record<'_>) -> bool {
    let is_forward = |record: &Record<'_>| record.notes.iter().any(Note::is_forward);
    one.extension == other.extension && is_forward(one) == is_forward(other)
}

/// Whether the first of `records` has an equal with another value. An invalid one differs from a valid one.
pub(super) fn differ<'r, 'a: 'r>(records: impl Iterator<Item = &'r Record<'a>>) -> bool {
    let agree = |one, other| match (one, other) {
        (Value::Number(one), Value::Number(other)) => ambiguity::agree(one, other),
        _ => one == other,
    };
    let mut records = records.filter(|record| record.value != Value::Nothing);
    records.next().is_some_and(|first| records.any(|other| are_equal(first, other) && !agree(first.value, other.value)))
}
