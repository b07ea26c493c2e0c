//! How many devices a stay has, for the costs that are shared per device.

use std::collections::BTreeMap;

use rust_decimal::Decimal;
use vee::Status;

use super::stays::Stay;
use crate::costs::CostPart;
use crate::days::{Days, day_of};
use crate::row::Row;
use crate::units::Counter;

/// Returns the days of `row` on which its meter was there.
fn days_in_service(row: &Row) -> i32 {
    let from = if row.is_first_read() { day_of(row.begin_at) } else { row.days.from };
    let to = if row.is_last_read() { day_of(row.end_at) } else { row.days.to };
    row.days.shared_with(Days { from, to }).map_or(0, Days::count)
}

/// Returns the sum of the days of all devices in `stay` that measure `part`. An exchanged device and its successor count as one.
pub(super) fn device_days(stay: &Stay<'_>, part: CostPart) -> Decimal {
    let is_of_part = |row: &&&Row| match part {
        CostPart::Joint => true,
        CostPart::Heating => !row.is_hot_water(),
        CostPart::HotWater => row.is_hot_water(),
    };
    let was_there = |row: &&&Row| row.used.is_some() || row.status != Status::Measured;
    let mut by_meter = BTreeMap::<(u64, Days), i32>::new();
    for row in stay.rows.iter().filter(is_of_part).filter(was_there).filter(|row| row.counter != Counter::CoolingEnergy)
    {
        let days = by_meter.entry((row.meter_id, row.days)).or_default();
        *days = row.days.count().min(*days + days_in_service(row));
    }
    by_meter.values().sum::<i32>().into()
}
