//! The tables `heat_meter_day` and `heat_place_day`.

use billing::Days;
use heat::{DaySummary, Sums};
use mysql_async::{Row, Value};

use crate::bills::{BillingStore, day_value};
use crate::connection::{DatabaseError, Delete, Insert, OnDuplicate, cell};
use crate::read::places::list;

const METER_DAYS: Insert = Insert {
    table: "heat_meter_day",
    columns: &[
        "meter_id",
        "day",
        "place_id",
        "energy_joule",
        "volume_millilitre",
        "estimated_energy_joule",
        "estimated_volume_millilitre",
        "supply_milli_celsius",
        "return_milli_celsius",
        "counted_energy_joule",
        "counted_volume_millilitre",
        "implied_energy_joule",
        "closed_volume_millilitre",
        "intervals",
        "observed_minutes",
        "flow_minutes",
        "reversed_minutes",
        "closed_minutes",
    ],
    on_duplicate: OnDuplicate::Replace { key_columns: 2 },
};
const PLACE_DAYS: Insert = Insert {
    table: "heat_place_day",
    columns: &[
        "place_id",
        "day",
        "energy_joule",
        "estimated_energy_joule",
        "volume_millilitre",
        "estimated_volume_millilitre",
        "energy_with_volume_joule",
        "weight",
        "weighted_supply",
        "weighted_return",
        "energy_with_area_joule",
        "area_days",
        "meter_days",
    ],
    on_duplicate: OnDuplicate::Replace { key_columns: 2 },
};
const METER_DAY: Delete = Delete { table: "heat_meter_day", key: &["meter_id", "day"], condition: "" };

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

impl HeatDay {
    fn of(row: &Row) -> Option<Self> {
        let summary = DaySummary {
            energy: cell(row, 3)?,
            volume: cell(row, 4)?,
            estimated_energy: cell(row, 5)?,
            estimated_volume: cell(row, 6)?,
            supply: cell(row, 7)?,
            return_: cell(row, 8)?,
            counted_energy: cell(row, 9)?,
            counted_volume: cell(row, 10)?,
            implied_energy: cell(row, 11)?,
            closed_volume: cell(row, 12)?,
            intervals: cell(row, 13)?,
            observed_minutes: cell(row, 14)?,
            flow_minutes: cell(row, 15)?,
            reversed_minutes: cell(row, 16)?,
            closed_minutes: cell(row, 17)?,
        };
        Some(Self { meter: cell(row, 0)?, day: cell(row, 1)?, place: cell(row, 2)?, summary })
    }

    fn values(&self, period: Days) -> Vec<Value> {
        let it = &self.summary;
        let mut values = vec![self.meter.into(), day_value(period.day(self.day)), self.place.into()];
        values.extend([it.energy, it.volume, Some(it.estimated_energy), Some(it.estimated_volume)].map(Value::from));
        values.extend([it.supply, it.return_].map(Value::from));
        values
            .extend([it.counted_energy, it.counted_volume, it.implied_energy, Some(it.closed_volume)].map(Value::from));
        let counts = [it.intervals, it.observed_minutes, it.flow_minutes, it.reversed_minutes, it.closed_minutes];
        values.extend(counts.map(Value::from));
        values
    }
}

impl PlaceDay {
    fn of(row: &Row) -> Option<Self> {
        let sums = Sums {
            energy: cell(row, 2)?,
            estimated_energy: cell(row, 3)?,
            volume: cell(row, 4)?,
            estimated_volume: cell(row, 5)?,
            energy_with_volume: cell(row, 6)?,
            weight: cell(row, 7)?,
            weighted_supply: cell(row, 8)?,
            weighted_return: cell(row, 9)?,
            energy_with_area: cell(row, 10)?,
            area_days: cell(row, 11)?,
            meter_days: cell(row, 12)?,
        };
        Some(Self { place: cell(row, 0)?, day: cell(row, 1)?, sums })
    }

    fn values(&self, period: Days) -> Vec<Value> {
        let it = &self.sums;
        let mut values = vec![self.place.into(), day_value(period.day(self.day))];
        values.extend([it.energy, it.estimated_energy, it.volume, it.estimated_volume].map(Value::from));
        values.extend([it.energy_with_volume, it.weight, it.weighted_supply, it.weighted_return].map(Value::from));
        values.extend([it.energy_with_area, it.area_days, it.meter_days].map(Value::from));
        values
    }
}

impl BillingStore {
    pub async fn heat_days(&mut self, meters: &[u64], period: Days) -> Result<Vec<HeatDay>, DatabaseError> {
        self.days_of(&METER_DAYS, meters, period, HeatDay::of).await
    }

    pub async fn place_days(&mut self, places: &[u64], period: Days) -> Result<Vec<PlaceDay>, DatabaseError> {
        self.days_of(&PLACE_DAYS, places, period, PlaceDay::of).await
    }

    /// The columns of `table`, with the number of the day in place of its date.
    async fn days_of<T>(
        &mut self,
        table: &Insert,
        ids: &[u64],
        period: Days,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        let Insert { table, columns: [id, _, rest @ ..], .. } = table else { return Ok(Vec::new()) };
        let sql = format!(
            "SELECT {id}, DATEDIFF(day, ?), {} FROM {table} WHERE {id} IN ({}) AND day >= ? AND day < ?",
            rest.join(", "),
            list(ids)
        );
        self.select(&sql, [period.from, period.from, period.to].map(day_value).to_vec(), read).await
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
