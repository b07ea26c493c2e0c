//! A quantity that one answer has several times, with values that differ. Nothing tells which of them is meant: one maker sends heat
//! before cooling under the same header, and another behind it.
//!
//! A register that is billed keeps its first value, with a flag that holds its bill. Any other value is left out.

use crate::target::Target;
use metering_model::amount::Amount;
use metering_model::meter::{ExtraQuantity, Quality, Quantity, Reading};

/// A register may count on between two replies of one answer, by one step and one part in so many.
const DRIFT: u64 = 1000;

/// The flag of a reading in which `target` is ambiguous.
const fn quality(target: Target) -> Quality {
    match target {
        Target::Meter(Quantity::Energy | Quantity::CoolingEnergy)
        | Target::Extra(ExtraQuantity::AllocatorUnits | ExtraQuantity::DueAllocatorUnits) => Quality::AMBIGUOUS_ENERGY,
        Target::Meter(Quantity::Volume) => Quality::AMBIGUOUS_VOLUME,
        _ => Quality::AMBIGUOUS_VALUE,
    }
}

/// Whether `target` is a register that is billed.
pub(crate) fn is_billed(target: Target) -> bool {
    quality(target) != Quality::AMBIGUOUS_VALUE
}

/// Puts `target` in doubt in `reading`. Its earlier values go, since nothing tells which register they are of.
pub(crate) fn flag(reading: &mut Reading, target: Target) {
    reading.quality = reading.quality.with(quality(target));
    for kept in &mut reading.history {
        kept.measurements.retain(|one| Target::Meter(one.quantity) != target);
    }
    reading.history.retain(|kept| !kept.measurements.is_empty());
    if !is_billed(target) {
        reading.measurements.retain(|one| Target::Meter(one.quantity) != target);
        reading.extras.retain(|one| Target::Extra(one.quantity) != target);
        reading.lacks_main_register |= reading.measurements.is_empty() && reading.extras.is_empty();
    }
}

/// When two values of one answer were true.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moments {
    Same,
    /// They came in two replies: a register may have counted on a little, and a momentary value may be any other.
    Successive,
}

/// Whether two `amounts` of `target` differ. One that is invalid, `None`, differs from a valid one.
pub(crate) fn contradict(target: Target, amounts: [Option<Amount>; 2], moments: Moments) -> bool {
    match (amounts, moments) {
        (_, Moments::Successive) if !is_billed(target) => false,
        ([Some(one), Some(other)], Moments::Successive) => !may_have_counted_on(one, other),
        ([Some(one), Some(other)], Moments::Same) => !agree(one, other),
        ([one, other], _) => one != other,
    }
}

/// Whether both are one value, perhaps in two resolutions.
pub(crate) fn agree(one: Amount, other: Amount) -> bool {
    one == other || Distance::between(one, other).is_some_and(|it| it.difference < it.step.max(1))
}

/// Whether both may be one register, read moments apart.
pub(crate) fn may_have_counted_on(one: Amount, other: Amount) -> bool {
    one == other || Distance::between(one, other).is_some_and(|it| it.difference <= it.step + it.value / DRIFT)
}

/// How far two amounts are apart, in their fixed unit.
struct Distance {
    /// Of the first.
    value: u64,
    difference: u64,
    /// Of the coarser one.
    step: u64,
}

impl Distance {
    fn between(one: Amount, other: Amount) -> Option<Self> {
        let fixed = |amount: Amount| amount.fixed().map(|fixed| fixed.value);
        // The zero of a temperature scale is no part of its step.
        let step = |amount: Amount| {
            let of = |number| fixed(Amount::decimal(number, amount.exponent(), amount.unit()));
            Some(of(1)?.abs_diff(of(0)?))
        };
        let value = fixed(one)?;
        Some(Self {
            value: value.unsigned_abs(),
            difference: value.abs_diff(fixed(other)?),
            step: step(one)?.max(step(other)?),
        })
    }
}
