//! The table `heat_unit_day`.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use billing::{Days, Place};
use heat::Sums;
use mysql_async::Value;
use sql::connection::{DatabaseError, OnDuplicate, Table, day_value};

use super::days::PlaceDay;
use super::days::SUMS;
use crate::store::HeatStore;
use reading_store::meter_sets::list;

const UNIT_DAYS: Table =
    Table { name: "heat_unit_day", on_duplicate: OnDuplicate::Replace { key_columns: KEY_COLUMNS } };
const KEY_COLUMNS: usize = 3;
/// So many units are looked up one by one. More are picked from all units with their names.
const FEW_UNITS: usize = 1_000;

static COLUMNS: LazyLock<Vec<&str>> = LazyLock::new(|| [&["unit", "place_id", "day"], SUMS.as_slice()].concat());

fn name(metering_model::place::PlacePath([_, _, _, _, unit, _]): &Place) -> &str {
    unit
}

impl HeatStore {
    pub async fn unit_days(&mut self, units: &[u64], period: Days) -> Result<Vec<PlaceDay>, DatabaseError> {
        self.sums_in(&UNIT_DAYS, units, period).await
    }

    /// For each day of the period. Each session takes a share of the days.
    pub async fn sum_of_units(&mut self, units: &[Place], period: Days) -> Result<Vec<Sums>, DatabaseError> {
        // Twice as fast as the sum of integers, which the server makes in decimals. Joules are exact up to 2,500 GWh a day.
        let sum = |column| format!("CAST(SUM({column} + 0E0) AS SIGNED) AS {column}");
        let sums = Vec::from_iter(SUMS.iter().map(sum)).join(", ");
        let ids = Vec::from_iter(units.iter().map(Place::id));
        let names = BTreeSet::from_iter(units.iter().map(name));
        let (selected, names) = if units.len() <= FEW_UNITS || names.len() > FEW_UNITS {
            ("FORCE INDEX (by_place) WHERE place_id".to_owned(), BTreeSet::new())
        } else {
            // The addition keeps the server from planning a range for each id.
            (
                format!("FORCE INDEX (PRIMARY) WHERE unit IN ({}) AND place_id + 0", vec!["?"; names.len()].join(", ")),
                names,
            )
        };
        let sql = format!(
            "SELECT 0 AS place_id, {sums}, DATEDIFF(day, ?) AS number FROM heat_unit_day {selected} IN ({}) \
             AND day BETWEEN ? AND ? GROUP BY day",
            list(&ids)
        );
        let days = Vec::from_iter(period.each().map(day_value));
        let statement = |days: &[Value]| {
            let values = [day_value(period.from)].into_iter().chain(names.iter().map(Value::from));
            (sql.clone(), values.chain(days.first().cloned()).chain(days.last().cloned()).collect())
        };
        let statements = days.chunks(self.share_of(days.len())).map(statement).collect();
        let mut all = vec![Sums::default(); days.len()];
        for PlaceDay { day, sums, .. } in self.select_at_once(statements, PlaceDay::of).await? {
            all.get_mut(day).into_iter().for_each(|slot| *slot = sums);
        }
        Ok(all)
    }

    pub async fn set_unit_days(&mut self, period: Days, days: &[(Place, PlaceDay)]) -> Result<(), DatabaseError> {
        let row = |(unit, day): &(Place, PlaceDay)| {
            (COLUMNS.as_slice(), [vec![name(unit).into()], day.values(period).1].concat())
        };
        UNIT_DAYS.insert(&mut self.session, days.iter().map(row).collect()).await
    }
}
