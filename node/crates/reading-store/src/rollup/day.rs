//! One day of one meter, from its readings: a row of `reading_day`.
//!
//! Counters are the first and the last the meter gave, in the order of slots, never a sum. A mean is the exact sum over
//! the count, rounded half away from zero. What no reading had is NULL. A broken sensor's temperature is left out, with the
//! difference and the power that the meter has calculated from it.

use std::collections::BTreeMap;

use billing::Counter;
use jiff::civil::Date;
use metering_model::meter::{is_of_broken_sensor, sound_temperature};
use mysql_async::{Row, Value};
use sql::connection::{NamedRow, OnDuplicate, Table, as_ms, cell, moment};
use sql::row;

use crate::rollup::counter_days::{self, Register, Sample};

pub const DAYS: Table = Table { name: "reading_day", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };

/// What a day needs of a reading.
#[derive(Debug, Clone, Default)]
pub struct ReadingSample {
    slot: u64,
    booked_at: u64,
    /// Energy, cooling energy, volume.
    counters: [Option<i64>; 3],
    /// Supply, return, difference, flow.
    averaged: [Option<i64>; 4],
    power: Option<i64>,
    quality: u32,
    identity: String,
    others: Sample,
}

impl ReadingSample {
    /// Selects the samples of `meters` between two moments, in the order of meters and slots.
    pub fn query(meters: &str) -> String {
        format!(
            "SELECT meter_id, {}, energy_joule, cooling_energy_joule, volume_millilitre, \
             supply_milli_celsius, return_milli_celsius, difference_millikelvin, flow_millilitre_per_hour, \
             power_milliwatt, quality, identity, {}, {} \
             FROM reading WHERE slot >= ? AND slot < ? AND meter_id IN ({meters}) ORDER BY meter_id, slot, kind",
            as_ms("slot"),
            as_ms("read_at"),
            counter_days::COLUMNS
        )
    }

    /// The meter and its sample.
    pub fn from_row(row: &Row) -> Option<(u64, Self)> {
        let supply: Option<i64> = cell(row, "supply_milli_celsius")?;
        let back: Option<i64> = cell(row, "return_milli_celsius")?;
        let has_broken_sensor = [supply, back].into_iter().flatten().any(is_of_broken_sensor);
        let calculated = |value: Option<i64>| value.filter(|_| !has_broken_sensor);
        let sample = Self {
            slot: cell(row, "slot_ms")?,
            booked_at: crate::rollup::late::booked(row)?,
            counters: [cell(row, "energy_joule")?, cell(row, "cooling_energy_joule")?, cell(row, "volume_millilitre")?],
            averaged: [
                sound_temperature(supply),
                sound_temperature(back),
                calculated(cell(row, "difference_millikelvin")?),
                cell(row, "flow_millilitre_per_hour")?,
            ],
            power: calculated(cell(row, "power_milliwatt")?),
            quality: cell(row, "quality")?,
            identity: cell(row, "identity")?,
            others: Sample::of(row)?,
        };
        Some((cell(row, "meter_id")?, sample))
    }
}

/// The row for a day from `begin` to `end`. `samples` are in the order of their slots, and not empty.
pub fn row(meter: u64, day: Date, (begin, end): (u64, u64), samples: &[ReadingSample]) -> NamedRow {
    let slot = |sample: Option<&ReadingSample>| {
        sample.and_then(|sample| moment("slot", sample.slot).ok()).unwrap_or(Value::NULL)
    };
    let [energy, cooling, volume] = [0, 1, 2].map(|index| present(samples, |it| *it.counters.get(index)?));
    let [supply, back, difference, flow] = [0, 1, 2, 3].map(|index| present(samples, |it| *it.averaged.get(index)?));
    let mut identities = samples.iter().map(|sample| sample.identity.as_str()).filter(|identity| !identity.is_empty());
    let identity_first = identities.next().unwrap_or_default();
    row! {
        meter_id: meter, day: day.to_string(), readings: samples.len(),
        first_slot: slot(samples.first()), last_slot: slot(samples.last()), energy_last_slot: slot(last_with_energy(samples)),
        energy_first_joule: energy.first(), energy_last_joule: energy.last(),
        cooling_energy_first_joule: cooling.first(), cooling_energy_last_joule: cooling.last(),
        volume_first_millilitre: volume.first(), volume_last_millilitre: volume.last(),
        supply_min_milli_celsius: supply.iter().min(), supply_max_milli_celsius: supply.iter().max(),
        return_min_milli_celsius: back.iter().min(), return_max_milli_celsius: back.iter().max(),
        difference_min_millikelvin: difference.iter().min(), difference_max_millikelvin: difference.iter().max(),
        flow_min_millilitre_per_hour: flow.iter().min(), flow_max_millilitre_per_hour: flow.iter().max(),
        supply_mean_milli_celsius: mean(&supply), return_mean_milli_celsius: mean(&back),
        difference_mean_millikelvin: mean(&difference), flow_mean_millilitre_per_hour: mean(&flow),
        power_max_milliwatt: samples.iter().filter_map(|sample| sample.power).max(),
        identity_first, identity_last: identities.next_back().unwrap_or(identity_first),
        steps_back: steps_back(&energy) + steps_back(&cooling) + steps_back(&volume),
        doubts: samples.iter().fold(0, |doubts, sample| doubts | sample.quality),
        worst_gap_s: longest_gap(begin, end, samples) / 1000,
    }
}

/// The day's rows of `counter_day`.
pub fn first_counters(meter: u64, samples: &[ReadingSample]) -> impl Iterator<Item = (Counter, Register)> {
    let quality = samples.iter().fold(0, |doubts, sample| doubts | sample.quality);
    counter_days::COUNTERS.into_iter().filter_map(move |counter| {
        let first = samples.iter().find_map(|ReadingSample { slot, booked_at, identity, others, .. }| {
            let (at, slot) = (*booked_at, *slot);
            others.register(counter, || Register {
                meter,
                at,
                slot,
                identity: identity.clone(),
                quality,
                ..Register::default()
            })
        });
        Some((counter, first?))
    })
}

fn last_with_energy(samples: &[ReadingSample]) -> Option<&ReadingSample> {
    samples.iter().rev().find(|sample| matches!(sample.counters, [Some(_), ..]))
}

/// Those of the slots in the day's row that were read late, each with its true time.
pub fn late_slots(samples: &[ReadingSample]) -> BTreeMap<u64, u64> {
    let named = [samples.first(), last_with_energy(samples), samples.last()].into_iter().flatten();
    named.filter(|sample| sample.booked_at != sample.slot).map(|sample| (sample.slot, sample.booked_at)).collect()
}

/// The time at which the reading of `slot` is booked.
pub fn booked_at(samples: &[ReadingSample], slot: u64) -> Option<u64> {
    samples.iter().find(|sample| sample.slot == slot).map(|sample| sample.booked_at)
}

fn present(samples: &[ReadingSample], value: impl Fn(&ReadingSample) -> Option<i64>) -> Vec<i64> {
    samples.iter().filter_map(value).collect()
}

/// How often a value is less than the one before it.
fn steps_back(values: &[i64]) -> usize {
    values.iter().zip(values.iter().skip(1)).filter(|(one, next)| next < one).count()
}

/// Rounded half away from zero.
fn mean(values: &[i64]) -> Option<i64> {
    let count = i128::try_from(values.len()).ok().filter(|count| *count > 0)?;
    let sum: i128 = values.iter().map(|value| i128::from(*value)).sum();
    i64::try_from((2 * sum + sum.signum() * count) / (2 * count)).ok()
}

/// The longest time of the day without a slot that was read, ms.
fn longest_gap(begin: u64, end: u64, samples: &[ReadingSample]) -> u64 {
    let slots = samples.iter().map(|sample| sample.slot);
    let from = std::iter::once(begin).chain(slots.clone());
    from.zip(slots.chain([end])).map(|(from, to)| to.saturating_sub(from)).max().unwrap_or(0)
}
