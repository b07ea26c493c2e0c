//! The tables `monthly_use` and `monthly_average`.

use billing::{Averages, ComparisonGroup, CostPart, Days, MonthlyUse, Place};
use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_cell, day_value};
use sql::row;

use super::households::place;
use crate::cells::{decimal_cell, key_list, places_for};
use crate::store::BillingStore;

const USES: Table = Table { name: "monthly_use", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };
const AVERAGES: Table = Table { name: "monthly_average", on_duplicate: OnDuplicate::Replace { key_columns: 4 } };

fn monthly_use(row: &Row) -> Option<MonthlyUse> {
    Some(MonthlyUse {
        place: place(row)?,
        account: cell(row, "account")?,
        name: cell(row, "name")?,
        days: Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? },
        area: decimal_cell(row, "area_m2")?,
        heating_kwh: decimal_cell(row, "heating_kwh")?,
        hot_water_kwh: decimal_cell(row, "hot_water_kwh")?,
        is_shared: cell(row, "is_shared")?,
        is_estimated: cell(row, "is_estimated")?,
        problem: cell(row, "problem")?,
    })
}

pub(super) fn use_sort_key(place: &Place, from: Date) -> Vec<u8> {
    [place.sort_key(), from.to_string().into()].concat()
}

impl BillingStore {
    pub async fn add_monthly_uses(&mut self, uses: &[MonthlyUse], version: u64) -> Result<(), DatabaseError> {
        let row = |used: &MonthlyUse| {
            let MonthlyUse { place, account, name, days, is_shared, is_estimated, problem, .. } = used;
            let [region, station, community, building, unit, household] = &place.0;
            let [area_m2, heating_kwh, hot_water_kwh] =
                [used.area, used.heating_kwh, used.hot_water_kwh].map(|number| number.map(|number| number.to_string()));
            row! {
                month: day_value(days.from.first_of_month()), statement_key: used.key(),
                sort_key: use_sort_key(place, days.from),
                region, station, community, building, unit, household, place: place.path(), account, name,
                from_day: day_value(days.from), to_day: day_value(days.to), area_m2, heating_kwh, hot_water_kwh,
                is_shared, is_estimated, problem, version,
            }
        };
        USES.insert(&mut self.session, uses.iter().map(row).collect()).await
    }

    /// Ends the calculation of a month with this `version`.
    pub async fn finish_month(&mut self, month: Date, version: u64, averages: &Averages) -> Result<(), DatabaseError> {
        self.session
            .execute_slow(&format!("DELETE FROM monthly_use WHERE month = '{month}' AND version <> {version}"))
            .await?;
        self.session.execute_slow(&format!("DELETE FROM monthly_average WHERE month = '{month}'")).await?;
        let row = |(ComparisonGroup { place, part, is_by_area }, kwh): (&ComparisonGroup, &billing::Decimal)| {
            row! { month: day_value(month), place_key: *place, part: part.name(), is_by_area, kwh: kwh.to_string() }
        };
        AVERAGES.insert(&mut self.session, averages.iter().map(row).collect()).await
    }

    /// Those with figures, the newest first. Without `months`, of all.
    pub async fn monthly_uses(&mut self, keys: &[String], months: &[Date]) -> Result<Vec<MonthlyUse>, DatabaseError> {
        let (places, values) = places_for(keys);
        let months = Vec::from_iter(months.iter().map(Date::to_string)).join("', '");
        let months = if months.is_empty() { months } else { format!(" AND month IN ('{months}')") };
        let sql = format!(
            "SELECT * FROM monthly_use WHERE statement_key IN ({places}){months} AND heating_kwh IS NOT NULL ORDER BY month DESC"
        );
        self.select(&sql, values, monthly_use).await
    }

    /// Those that `uses` of `month` may be compared with.
    pub async fn averages(&mut self, month: Date, uses: &[&MonthlyUse]) -> Result<Averages, DatabaseError> {
        let places = uses.iter().flat_map(|used| used.groups(CostPart::Heating)).map(|group| group.place);
        let places = key_list(std::collections::BTreeSet::from_iter(places));
        let sql = format!(
            "SELECT place_key, part, is_by_area, kwh FROM monthly_average WHERE month = ? AND place_key IN ({places})"
        );
        let read = |row: &Row| {
            let name: String = cell(row, "part")?;
            let part = CostPart::ALL.into_iter().find(|part| part.name() == name)?;
            Some((
                ComparisonGroup { place: cell(row, "place_key")?, part, is_by_area: cell(row, "is_by_area")? },
                decimal_cell(row, "kwh")??,
            ))
        };
        Ok(self.select(&sql, vec![day_value(month)], read).await?.into_iter().collect())
    }
}
