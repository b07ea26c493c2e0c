//! What has changed since a run was calculated, as far as it may concern that run.

use std::collections::BTreeSet;

use billing::{PlaceKey, Run, Tariff};
use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, cell, only};

use crate::cells::message_cell;
use crate::store::BillingStore;
use crate::weather::COUNTING_MEASURED_DAYS;
use reading_store::PlantZone;

/// A reading so far from the end of a period is still its value there, ms.
const BOUNDARY_MS: u64 = 3_600_000;
/// The weather of so many days before a run scales the history of its meters.
const WEATHER_DAYS: u32 = 400;
const EDIT_CHANGED: &str = "COALESCE(e.withdrawn_at, e.entered_at)";

/// Entries that people make for a building.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BuildingEntry {
    Household,
    /// Without names, which change no amount.
    Tenancy,
    Cost,
    Advance,
}

impl BillingStore {
    pub(crate) fn drafted(&self, run: &Run) -> Result<String, DatabaseError> {
        Ok(self.session.moment(run.drafted_at)?.as_sql(false))
    }

    /// The buildings of `run` that have such an entry for days before its end, each with a name for that entry.
    pub async fn buildings_entered_since(
        &mut self,
        run: &Run,
        kind: BuildingEntry,
    ) -> Result<Vec<(PlaceKey, String)>, DatabaseError> {
        let to = run.period.to;
        let of_household = format!("(from_day IS NULL OR from_day < '{to}')");
        let (table, name, concerns) = match kind {
            BuildingEntry::Household => ("household_entry", super::households::path(), of_household),
            BuildingEntry::Tenancy => {
                let changes_amounts = "(account IS NOT NULL OR area_m2 IS NOT NULL OR cancels OR facts IS NOT NULL)";
                ("household_entry", super::households::path(), format!("{of_household} AND {changes_amounts}"))
            }
            // The entry that it replaces may have had other days.
            BuildingEntry::Cost => {
                let same = "o.building_key = h.building_key AND o.name = h.name AND o.from_day = h.from_day";
                let meets =
                    format!("EXISTS (SELECT 1 FROM cost_entry o WHERE {same} AND o.to_day > '{}')", run.period.from);
                // A stock near its end counts, and so does every earlier delivery, which may be in its stocks.
                let has_stock =
                    "EXISTS (SELECT 1 FROM cost_entry s WHERE s.building_key = h.building_key AND s.kind = 'stock')";
                let is_stored =
                    format!(" OR details IS NOT NULL AND from_day < '{to}' + INTERVAL 1 MONTH AND {has_stock}");
                ("cost_entry", "name".to_owned(), format!("(from_day < '{to}' AND {meets}{is_stored})"))
            }
            BuildingEntry::Advance => ("advance_entry", "account".to_owned(), format!("day < '{to}'")),
        };
        let in_run = |table| {
            format!("EXISTS (SELECT 1 FROM {table} WHERE run_id = {} AND building_key = h.building_key)", run.id)
        };
        let sql = format!(
            "SELECT building_key, MIN({name}) AS entry FROM {table} h WHERE entered_at > {} AND {concerns} AND ({} OR {}) GROUP BY building_key",
            self.drafted(run)?,
            in_run("billing_row"),
            in_run("billing_statement")
        );
        self.select_if_there(&sql, Vec::new(), |row| cell(row, "building_key").zip(cell(row, "entry"))).await
    }

    /// Those that were set or removed since, and what they have replaced, if they have days of the run.
    pub async fn tariffs_entered_since(&mut self, run: &Run) -> Result<Vec<Tariff>, DatabaseError> {
        let sql = format!(
            "SELECT message FROM tariff_entry WHERE (name, from_day) IN (SELECT name, from_day FROM tariff_entry WHERE entered_at > {})",
            self.drafted(run)?
        );
        let mut tariffs =
            self.select(&sql, Vec::new(), |row| Tariff::parse(&message_cell(row, "message")?).ok()).await?;
        tariffs.retain(|tariff| tariff.days.meets(run.period));
        Ok(tariffs)
    }

    /// Returns the meters with a reading, an exchange, labels or a settlement of its days that was entered or withdrawn since.
    /// Edits of the days from `reach` on are left out.
    pub async fn meters_edited_since(
        &mut self,
        run: &Run,
        reach: Date,
        zone: &PlantZone,
    ) -> Result<BTreeSet<u64>, DatabaseError> {
        let sql = format!(
            "SELECT DISTINCT meter_id FROM billing_edit e WHERE kind <> 'import' AND {EDIT_CHANGED} > {} \
             AND COALESCE(DATE(from_at), from_day) < '{reach}' AND (kind <> 'settlement' OR from_day < '{}' AND to_day > '{}')",
            self.drafted(run)?,
            run.period.to,
            run.period.from
        );
        let mut meters: BTreeSet<u64> = self.select(&sql, Vec::new(), only).await?.into_iter().collect();
        let from = self.session.moment(zone.bounds(run.period.from).0.saturating_sub(BOUNDARY_MS))?.as_sql(false);
        let to = self.session.moment(zone.bounds(run.period.to).0 + BOUNDARY_MS)?.as_sql(false);
        // A plant that imports each month repeats the value with which the last one ended. An import before 0.5.0 has no times.
        let sql = format!(
            "SELECT DISTINCT i.meter_id FROM billing_edit e STRAIGHT_JOIN imported_reading i FORCE INDEX (by_edit) ON i.edit_id = e.edit_id \
             WHERE e.kind = 'import' AND {EDIT_CHANGED} > {} AND (e.from_at IS NULL OR e.from_at <= {to} AND e.to_at >= {from}) \
             AND i.at BETWEEN {from} AND {to} AND (e.withdrawn_at IS NOT NULL OR NOT EXISTS \
             (SELECT 1 FROM billing_row r WHERE r.run_id = {} AND r.meter_id = i.meter_id AND r.counter = i.counter AND r.end_value = i.value))",
            self.drafted(run)?,
            run.id
        );
        meters.extend(self.select::<u64>(&sql, Vec::new(), only).await?);
        meters.extend(self.meters_labelled_since(run).await?);
        Ok(meters)
    }

    /// The meters that have gained a label of their place or their device since.
    async fn meters_labelled_since(&mut self, run: &Run) -> Result<Vec<u64>, DatabaseError> {
        let sql = format!("SELECT meter_id FROM label_addition WHERE added_at > {}", self.drafted(run)?);
        self.select_if_there(&sql, Vec::new(), only).await
    }

    /// The meters of all imports, assignments and added labels that were made or withdrawn since, whatever their times.
    pub async fn meters_imported_or_assigned_since(&mut self, run: &Run) -> Result<Vec<u64>, DatabaseError> {
        let is_newer = format!("{EDIT_CHANGED} > {}", self.drafted(run)?);
        let sql = format!(
            "SELECT meter_id FROM billing_edit e WHERE kind = 'assignment' AND {is_newer} UNION SELECT i.meter_id FROM billing_edit e \
             STRAIGHT_JOIN imported_reading i FORCE INDEX (by_edit) ON i.edit_id = e.edit_id WHERE e.kind = 'import' AND {is_newer} ORDER BY 1"
        );
        let mut meters = self.select(&sql, Vec::new(), only).await?;
        meters.extend(self.meters_labelled_since(run).await?);
        Ok(meters)
    }

    /// The name of a meter of a draft that was edited after its rows were calculated.
    pub async fn row_edited_since(&mut self, run: &Run) -> Result<Option<String>, DatabaseError> {
        let sql = format!(
            "SELECT r.meter FROM billing_edit e STRAIGHT_JOIN billing_row r ON r.run_id = ? AND r.meter_id = e.meter_id \
             WHERE {EDIT_CHANGED} > r.calculated_at AND (e.kind <> 'settlement' OR e.from_day < r.to_day) LIMIT 1"
        );
        Ok(self.select(&sql, vec![run.id.into()], only).await?.pop())
    }

    /// The name of a meter of a draft whose row an open finding would hold now.
    pub async fn row_with_new_finding(&mut self, run: &Run) -> Result<Option<String>, DatabaseError> {
        let holds_bill = crate::findings::holds_bill();
        let sql = format!(
            "SELECT r.meter FROM finding f STRAIGHT_JOIN billing_row r ON r.run_id = ? AND r.meter_id = f.meter_id \
             WHERE {holds_bill} AND f.since_day < r.to_day AND r.status <> 'held' \
             AND (r.status <> 'manual' OR f.opened_at > r.calculated_at) LIMIT 1"
        );
        Ok(self.select(&sql, vec![run.id.into()], only).await?.pop())
    }

    /// A day whose outdoor temperature was imported or measured since.
    pub async fn weather_entered_since(&mut self, run: &Run) -> Result<Option<String>, DatabaseError> {
        let condition = format!(
            "entered_at > {} AND day < '{}' AND day >= '{}' - INTERVAL {WEATHER_DAYS} DAY",
            self.drafted(run)?,
            run.period.to,
            run.period.from
        );
        let sql = |days: &str| format!("SELECT CAST(day AS CHAR) FROM {days} WHERE {condition} LIMIT 1");
        let imported = self.select(&sql("outdoor_day"), Vec::new(), only).await?.pop();
        let measured =
            self.select_if_there(&sql(&format!("({COUNTING_MEASURED_DAYS}) d")), Vec::new(), only).await?.pop();
        Ok(imported.or(measured))
    }

    /// The meters of the rows that were not measured, with their buildings.
    pub async fn unmeasured_meters(&mut self, run: u64) -> Result<Vec<(PlaceKey, u64)>, DatabaseError> {
        let sql = "SELECT building_key, meter_id FROM billing_row FORCE INDEX (by_status) WHERE run_id = ? AND status IN ('estimated', 'manual')";
        self.select(sql, vec![run.into()], building_and_meter).await
    }

    /// Those of `meters` that `run` has rows of, with their buildings.
    pub async fn buildings_of_meters(
        &mut self,
        run: u64,
        meters: &[u64],
    ) -> Result<Vec<(PlaceKey, u64)>, DatabaseError> {
        let meters = reading_store::meter_sets::list(meters);
        let sql = format!(
            "SELECT DISTINCT building_key, meter_id FROM billing_row WHERE run_id = ? AND meter_id IN ({meters})"
        );
        self.select(&sql, vec![run.into()], building_and_meter).await
    }

    /// Whether two runs have statements in the same building.
    pub async fn share_a_building(&mut self, run: u64, other: u64) -> Result<bool, DatabaseError> {
        let sql = "SELECT 1 FROM billing_statement a FORCE INDEX (by_building) WHERE a.run_id = ? \
                   AND EXISTS (SELECT 1 FROM billing_statement b WHERE b.run_id = ? AND b.building_key = a.building_key) LIMIT 1";
        Ok(self.number(sql, vec![run.into(), other.into()]).await? == 1)
    }
}

fn building_and_meter(row: &Row) -> Option<(PlaceKey, u64)> {
    cell(row, "building_key").zip(cell(row, "meter_id"))
}
