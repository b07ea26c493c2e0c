//! A reading is compared with the last one of its meter, and marked where it does not fit:
//!
//! ```text
//!   last reading    12 345 kWh   18:00   unit A   meter 11110059
//!   new reading      9 876 kWh   18:15   unit B   meter 22220000   -->  unit-changed, meter-changed
//!                      |           |       |        `- another meter: its counters are not compared
//!                      |           |       `- another unit, or another profile
//!                      |           `- the time in which the counter moved; an hour at least, because displays move in steps
//!                      `- lower: index-back; more than such a connection carries in that time: jump
//! ```
//!
//! A counter that went round from 99 999 999 to 0 is marked `index-back`, too: only a person knows how many digits it has.
//!
//! Readings are ordered by the moment of their values: when they were accepted, or their slot where they come from the meter's
//! history. An earlier one than the last is compared the other way round, and never counts as changed. Nothing is
//! dropped or corrected.

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledReading};
use base::change_limits::ChangeLimits;
use metering_model::meter::{Device, Quality, Quantity, Shape, true_at};
use reading_store::LastReading;

/// Sets the change marks of `record` by comparing it with the `last` reading of its meter. Its earlier change marks are replaced.
pub fn mark_changes(last: Option<&LastReading>, record: &mut SpoolRecord, limits: &ChangeLimits) {
    let marks = changes(last, record, limits);
    if let Some(Content::Reading(reading)) = &mut record.content {
        reading.quality = reading.quality & !Quality::CHANGES.0 | marks.0;
    }
}

/// Returns the change marks of `record`, compared with the `last` reading of its meter.
pub fn changes(last: Option<&LastReading>, record: &SpoolRecord, limits: &ChangeLimits) -> Quality {
    let (Some(last), Some(Content::Reading(reading))) = (last, &record.content) else { return Quality::default() };
    // The same record again keeps its marks.
    if (last.slot, i32::from(last.kind)) == (record.slot, record.kind) {
        return Quality(last.quality & Quality::CHANGES.0);
    }
    let elapsed =
        moment(reading.quality, record.slot, record.read_at()) - moment(last.quality, last.slot, last.read_at);
    let is_other_identity =
        last.identity.zip(LastReading::digest(&reading.identity)).is_some_and(|(was, is)| was != is);
    let devices =
        last.device.filter(|_| is_other_identity).and_then(|was| Some((was, Device::of_identity(&reading.identity)?)));
    // Neither an exchange, nor the same registers.
    if record.heard_at != 0 && devices.is_some_and(|(was, is)| was.is_other_kind_than(is)) {
        return Quality::default();
    }
    // Each of a meter's device types may have a profile of its own.
    let is_other_type = devices.is_some_and(|(was, is)| was.is_same(is) && was.device_type != is.device_type);
    let is_other_meter = is_other_identity && !devices.is_some_and(|(was, is)| was.is_same(is));
    let is_other_unit = !is_other_type && Shape(last.shape).differs_from(Shape(reading.shape));
    let mut marks = if is_other_meter { Quality::default() } else { counter_changes(last, reading, elapsed, limits) };
    if elapsed >= 0 && is_other_meter {
        marks = marks.with(Quality::METER_CHANGED);
    } else if elapsed >= 0 && is_other_unit {
        marks = marks.with(Quality::UNIT_CHANGED);
    }
    marks
}

/// Returns the marks for counters that went back or jumped between `last` and `reading`. `elapsed` is the time between the two in ms, and
/// negative if `reading` is the earlier one.
fn counter_changes(last: &LastReading, reading: &SpooledReading, elapsed: i128, limits: &ChangeLimits) -> Quality {
    let counters = [
        (last.energy, Quantity::Energy, Quantity::Power),
        (last.cooling, Quantity::CoolingEnergy, Quantity::Power),
        (last.volume, Quantity::Volume, Quantity::Flow),
    ];
    counters.into_iter().fold(Quality::default(), |marks, (before, quantity, rate)| {
        let (Some(before), Some(now)) = (before, value(reading, quantity)) else { return marks };
        let moved = i128::from(now) - i128::from(before);
        let rise = if elapsed < 0 { -moved } else { moved };
        let rate = value(reading, rate);
        marks.with(match quantity {
            Quantity::Volume => limits.volume_change(rise, elapsed.abs(), rate),
            _ => limits.energy_change(rise, elapsed.abs(), rate),
        })
    })
}

fn value(reading: &SpooledReading, wanted: Quantity) -> Option<i64> {
    reading.values.iter().find(|value| value.quantity == wanted.number()).map(|value| value.value)
}

/// Returns when the counters showed a reading's values, in Unix ms.
fn moment(quality: u32, slot: u64, read_at: u64) -> i128 {
    true_at(Quality(quality), slot, read_at).into()
}
