//! The tables `heat_meter_day` and `heat_place_day`.

use std::sync::LazyLock;

use billing::Days;
use heat::{DaySummary, RoomDay, RoomSums, Sums};
use jiff::civil::Date;
use mysql_async::Row;
use mysql_async::prelude::FromValue;
use sql::connection::{DatabaseError, Delete, NamedRow, OnDuplicate, Table, day_value};
use sql::row;

use crate::store::HeatStore;
use reading_store::meter_sets::list;

const METER_DAYS: Table = Table { name: "heat_meter_day", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };
const PLACE_DAYS: Table = Table { name: "heat_place_day", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };
const METER_DAY: Delete = Delete { table: "heat_meter_day", key: &["meter_id", "day"], condition: "" };
/// The columns of a meter's day that are added up.
const TO_ADD: &str = "meter_id, place_id, energy_joule, estimated_energy_joule, volume_millilitre, estimated_volume_millilitre, \
    supply_milli_celsius, return_milli_celsius, room_milli_celsius, room_target_milli_celsius";
/// The further columns that the rules judge.
const TO_JUDGE: &str = "counted_energy_joule, counted_volume_millilitre, implied_energy_joule, closed_volume_millilitre, intervals, \
    observed_minutes, flow_minutes, reversed_minutes, closed_minutes, still_supply_milli_celsius, still_return_milli_celsius, \
    base_flow_millilitre_per_hour";

/// The columns of a place's day, after its key.
pub(super) static SUMS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let any_period = Days { from: Date::ZERO, to: Date::MAX };
    PlaceDay { place: 0, day: 0, sums: Sums::default() }.values(any_period).0.iter().skip(2).copied().collect()
});

/// One day of one meter.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct HeatDay {
    pub meter: u64,
    /// Its number in the period, from 0.
    pub day: usize,
    /// The id of the place where it was.
    pub place: u64,
    pub summary: DaySummary,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct PlaceDay {
    pub place: u64,
    /// Its number in the period, from 0.
    pub day: usize,
    pub sums: Sums,
}

/// A page may read a million rows, and to find their columns by name takes a third of that time.
pub(super) fn at<T: FromValue>(row: &Row, position: usize) -> Option<T> {
    row.get_opt(position)?.ok()
}

impl HeatDay {
    /// Of the columns [`TO_ADD`], [`TO_JUDGE`] and the day's number.
    fn of(row: &Row) -> Option<Self> {
        let day = Self::to_add(row)?;
        let summary = DaySummary {
            counted_energy: at(row, 10)?,
            counted_volume: at(row, 11)?,
            implied_energy: at(row, 12)?,
            closed_volume: at(row, 13)?,
            intervals: at(row, 14)?,
            observed_minutes: at(row, 15)?,
            flow_minutes: at(row, 16)?,
            reversed_minutes: at(row, 17)?,
            closed_minutes: at(row, 18)?,
            still_supply: at(row, 19)?,
            still_return: at(row, 20)?,
            base_flow: at(row, 21)?,
            ..day.summary
        };
        Some(Self { summary, ..day })
    }

    /// Of a row that begins with the columns [`TO_ADD`], and ends with the day's number.
    fn to_add(row: &Row) -> Option<Self> {
        let (room, target): (Option<i32>, Option<i32>) = (at(row, 8)?, at(row, 9)?);
        let summary = DaySummary {
            energy: at(row, 2)?,
            estimated_energy: at(row, 3)?,
            volume: at(row, 4)?,
            estimated_volume: at(row, 5)?,
            supply: at(row, 6)?,
            return_: at(row, 7)?,
            room: room.zip(target).map(|(mean, target)| RoomDay { mean, target }),
            ..DaySummary::default()
        };
        Some(Self { meter: at(row, 0)?, place: at(row, 1)?, day: at(row, row.len().checked_sub(1)?)?, summary })
    }

    fn values(&self, period: Days) -> NamedRow {
        let it = &self.summary;
        row! {
            meter_id: self.meter, day: day_value(period.day(self.day)), place_id: self.place,
            energy_joule: it.energy, estimated_energy_joule: it.estimated_energy,
            volume_millilitre: it.volume, estimated_volume_millilitre: it.estimated_volume,
            supply_milli_celsius: it.supply, return_milli_celsius: it.return_,
            counted_energy_joule: it.counted_energy, counted_volume_millilitre: it.counted_volume,
            implied_energy_joule: it.implied_energy, closed_volume_millilitre: it.closed_volume,
            intervals: it.intervals, observed_minutes: it.observed_minutes, flow_minutes: it.flow_minutes,
            reversed_minutes: it.reversed_minutes, closed_minutes: it.closed_minutes,
            still_supply_milli_celsius: it.still_supply, still_return_milli_celsius: it.still_return,
            room_milli_celsius: it.room.map(|room| room.mean), room_target_milli_celsius: it.room.map(|room| room.target),
            base_flow_millilitre_per_hour: it.base_flow,
        }
    }
}

impl PlaceDay {
    /// Of a row that begins with the place's id and the [`SUMS`], and ends with the day's number.
    pub(super) fn of(row: &Row) -> Option<Self> {
        let sums = Sums {
            energy: at(row, 1)?,
            estimated_energy: at(row, 2)?,
            volume: at(row, 3)?,
            estimated_volume: at(row, 4)?,
            energy_with_volume: at(row, 5)?,
            energy_with_area: at(row, 6)?,
            weight: at(row, 7)?,
            weighted_supply: at(row, 8)?,
            weighted_return: at(row, 9)?,
            area_days: at(row, 10)?,
            meter_days: at(row, 11)?,
            rooms: RoomSums {
                classes: [at(row, 12)?, at(row, 13)?, at(row, 14)?, at(row, 15)?, at(row, 16)?],
                temperature: at(row, 17)?,
                target: at(row, 18)?,
            },
        };
        Some(Self { place: at(row, 0)?, day: at(row, row.len().checked_sub(1)?)?, sums })
    }

    pub(super) fn values(&self, period: Days) -> NamedRow {
        let it = &self.sums;
        let [cold_homes, cool_homes, on_target_homes, warm_homes, hot_homes] = it.rooms.classes;
        row! {
            place_id: self.place, day: day_value(period.day(self.day)),
            energy_joule: it.energy, estimated_energy_joule: it.estimated_energy,
            volume_millilitre: it.volume, estimated_volume_millilitre: it.estimated_volume,
            energy_with_volume_joule: it.energy_with_volume, energy_with_area_joule: it.energy_with_area,
            weight: it.weight, weighted_supply: it.weighted_supply, weighted_return: it.weighted_return,
            area_days: it.area_days, meter_days: it.meter_days,
            cold_homes, cool_homes, on_target_homes, warm_homes, hot_homes,
            room_sum: it.rooms.temperature, room_target_sum: it.rooms.target,
        }
    }
}

impl HeatStore {
    pub async fn heat_days(&mut self, meters: &[u64], period: Days) -> Result<Vec<HeatDay>, DatabaseError> {
        let columns = format!("{TO_ADD}, {TO_JUDGE}");
        self.days_of(&columns, METER_DAYS.name, "meter_id", meters, period, HeatDay::of).await
    }

    /// Only with what [`Sums::of`] needs, which is read in half the time.
    pub async fn heat_days_to_add(&mut self, meters: &[u64], period: Days) -> Result<Vec<HeatDay>, DatabaseError> {
        self.days_of(TO_ADD, METER_DAYS.name, "meter_id", meters, period, HeatDay::to_add).await
    }

    pub async fn place_days(&mut self, places: &[u64], period: Days) -> Result<Vec<PlaceDay>, DatabaseError> {
        self.sums_in(&PLACE_DAYS, places, period).await
    }

    pub(super) async fn sums_in(
        &mut self,
        table: &Table,
        ids: &[u64],
        period: Days,
    ) -> Result<Vec<PlaceDay>, DatabaseError> {
        self.days_of(&format!("place_id, {}", SUMS.join(", ")), table.name, "place_id", ids, period, PlaceDay::of).await
    }

    /// Each session takes a share of `ids`.
    pub(super) async fn days_of<T: Send + 'static>(
        &mut self,
        columns: &str,
        table: &str,
        id: &str,
        ids: &[u64],
        period: Days,
        read: fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        let statement = |ids: &[u64]| {
            let sql = format!(
                "SELECT {columns}, DATEDIFF(day, ?) AS number FROM {table} WHERE {id} IN ({}) AND day >= ? AND day < ?",
                list(ids)
            );
            (sql, [period.from, period.from, period.to].map(day_value).to_vec())
        };
        let statements = ids.chunks(self.share_of(ids.len())).map(statement).collect();
        self.select_at_once(statements, read).await
    }

    pub async fn set_heat_days(&mut self, period: Days, days: &[HeatDay]) -> Result<(), DatabaseError> {
        METER_DAYS.insert(&mut self.session, days.iter().map(|day| day.values(period)).collect()).await
    }

    pub async fn remove_heat_days(&mut self, period: Days, days: &[HeatDay]) -> Result<(), DatabaseError> {
        let key = |day: &HeatDay| vec![day.meter.into(), day_value(period.day(day.day))];
        METER_DAY.delete(&mut self.session, days.iter().map(key).collect()).await
    }

    pub async fn set_place_days(&mut self, period: Days, days: &[PlaceDay]) -> Result<(), DatabaseError> {
        PLACE_DAYS.insert(&mut self.session, days.iter().map(|day| day.values(period)).collect()).await
    }
}
