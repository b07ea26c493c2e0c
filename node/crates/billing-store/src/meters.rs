//! Which meters a bill is about, which labels they had when, and which meters are near them.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Counter, Days, Labels, Place};
use jiff::civil::Date;
use metering_model::meter::ExtraQuantity;
use metering_model::meter::Quality;
use mysql_async::Value;
use sql::connection::{DatabaseError, as_ms, cell, day_cell, day_value, only, optional_day};

use crate::store::BillingStore;
use reading_store::MeterCondition;
use reading_store::extra;
use reading_store::extra::json_cell;
use reading_store::meter_sets::list;
use reading_store::{MeterPlace, meter_places as places};

/// With fewer readings a day, their temperatures say little about the water between them.
const INTERVALS_MIN: u32 = 8;

/// What the whole past of a meter says.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MeterFacts {
    /// The registers that it ever sent or was given. Many heat meters send a cooling register that stays 0: that does not count.
    pub counters: BTreeSet<Counter>,
    /// The first month in which it sent another unit than before.
    pub unit_changed: Option<Date>,
    /// Its last reading has the values of an allocator, a room sensor, a valve or a controller.
    pub has_extra_values: bool,
}

impl BillingStore {
    /// The meters for which all conditions hold now; of the removed ones those that were there at `since`.
    pub async fn meter_ids(
        &mut self,
        conditions: &[MeterCondition],
        since: u64,
    ) -> Result<BTreeSet<u64>, DatabaseError> {
        let selected: String = conditions.iter().map(|condition| format!(" AND {}", condition.sql())).collect();
        let sql = format!(
            "SELECT m.meter_id FROM meter m LEFT JOIN line l ON l.line_id = m.line_id \
             WHERE (m.removed_at IS NULL OR m.removed_at >= ?){selected}"
        );
        let values =
            [self.session.moment(since)?].into_iter().chain(conditions.iter().flat_map(MeterCondition::values));
        Ok(self.select(&sql, values.collect(), only).await?.into_iter().collect())
    }

    /// The meters that had other labels than now on `day` or later.
    pub async fn relabelled_since(&mut self, day: Date) -> Result<Vec<u64>, DatabaseError> {
        let sql = "SELECT meter_id FROM meter_history WHERE to_day > ? \
                   UNION SELECT meter_id FROM billing_edit WHERE kind = 'assignment' AND to_day > ? AND withdrawn_at IS NULL";
        self.select_if_there(sql, vec![day_value(day); 2], only).await
    }

    /// Whether a meter had such a label in the past.
    pub async fn had_label(&mut self, name: &str) -> Result<bool, DatabaseError> {
        let condition = MeterCondition::new(name, "*");
        let sql = format!(
            "SELECT 1 FROM (SELECT labels FROM meter UNION ALL SELECT labels FROM meter_history \
                           UNION ALL SELECT labels FROM billing_edit) m WHERE {} LIMIT 1",
            condition.sql()
        );
        Ok(!self.select_if_there(&sql, condition.values(), |_| Some(())).await?.is_empty())
    }

    /// The buildings in which a meter is or was, and the places of meters that have no building.
    pub async fn metered_buildings(&mut self) -> Result<BTreeSet<billing::PlaceKey>, DatabaseError> {
        let sql = "SELECT DISTINCT region, station, community, building, IF(building = '', unit, '') AS unit, \
                   IF(building = '', household, '') AS household FROM meter";
        let mut keys = self.select(sql, Vec::new(), |row| Some(super::households::place(row)?.building_key())).await?;
        let sql =
            "SELECT labels FROM meter_history UNION ALL SELECT labels FROM billing_edit WHERE kind = 'assignment'";
        keys.extend(
            self.select(sql, Vec::new(), |row| Some(Place::of(&json_cell::<Labels>(row, "labels")?).building_key()))
                .await?,
        );
        Ok(keys.into_iter().collect())
    }

    /// Returns the meters that report one of `serials`, or were given it at an exchange, each with that number. Leading zeros and
    /// case do not count.
    pub async fn meters_with_serials(&mut self, serials: &[String]) -> Result<Vec<(u64, String)>, DatabaseError> {
        let reported = "SELECT l.meter_id, IF(CHAR_LENGTH(r.identity) = 16, LEFT(r.identity, 8), r.identity) AS serial FROM reading_latest l \
                        STRAIGHT_JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind";
        let recorded = "SELECT meter_id, JSON_UNQUOTE(JSON_EXTRACT(what_parameters, '$.serial')) AS serial FROM billing_edit \
                        WHERE kind = 'exchange' AND withdrawn_at IS NULL";
        let (places, values) = crate::cells::places_for(serials);
        let mut found = Vec::new();
        for numbers in [reported, recorded].into_iter().filter(|_| !serials.is_empty()) {
            let sql = format!("SELECT * FROM ({numbers}) n WHERE TRIM(LEADING '0' FROM UPPER(serial)) IN ({places})");
            found
                .extend(self.select(&sql, values.clone(), |row| cell(row, "meter_id").zip(cell(row, "serial"))).await?);
        }
        Ok(found)
    }

    pub async fn last_meter(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT COALESCE(MAX(meter_id), 0) FROM meter", Vec::new()).await
    }

    /// By id.
    pub async fn meters(&mut self, meters: &[u64]) -> Result<Vec<MeterPlace>, DatabaseError> {
        places(&mut self.session, &list(meters)).await
    }

    /// Each change of labels with its meter, its day and the labels before it, in the order of time.
    pub async fn label_changes(&mut self, meters: &[u64]) -> Result<Vec<(u64, Date, Labels)>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, to_day, labels FROM meter_history WHERE meter_id IN ({}) ORDER BY meter_id, to_day",
            list(meters)
        );
        self.select_if_there(&sql, Vec::new(), |row| {
            Some((cell(row, "meter_id")?, day_cell(row, "to_day")?, json_cell(row, "labels")?))
        })
        .await
    }

    pub async fn meter_facts(&mut self, meters: &[u64]) -> Result<BTreeMap<u64, MeterFacts>, DatabaseError> {
        let meters = list(meters);
        let flag = Quality::UNIT_CHANGED.0;
        let months = format!(
            "SELECT meter_id, MAX(energy_last_joule) AS energy_joule, MAX(cooling_energy_last_joule) AS cooling_energy_joule, \
             MAX(volume_last_millilitre) AS volume_millilitre, MIN(CASE WHEN doubts & {flag} <> 0 THEN month END) AS unit_changed, NULL AS extra \
             FROM reading_month WHERE meter_id IN ({meters}) GROUP BY meter_id"
        );
        let latest = format!(
            "SELECT t.meter_id, r.energy_joule, r.cooling_energy_joule, r.volume_millilitre, NULL AS unit_changed, r.extra FROM reading_latest t \
             STRAIGHT_JOIN reading r ON r.meter_id = t.meter_id AND r.slot = t.slot AND r.kind = t.kind WHERE t.meter_id IN ({meters})"
        );
        let mut facts = BTreeMap::<u64, MeterFacts>::new();
        for sql in [months, latest] {
            let read = |row: &_| {
                Some((
                    cell::<u64>(row, "meter_id")?,
                    [
                        cell::<Option<i64>>(row, "energy_joule")?,
                        cell(row, "cooling_energy_joule")?,
                        cell(row, "volume_millilitre")?,
                    ],
                    optional_day(row, "unit_changed")?,
                    extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref()).unwrap_or_default(),
                ))
            };
            for (meter, values, unit_changed, extra) in self.select(&sql, Vec::new(), read).await? {
                let facts = facts.entry(meter).or_default();
                let counts = |(counter, value): &(Counter, Option<i64>)| {
                    value.is_some_and(|value| value > 0 || *counter != Counter::CoolingEnergy)
                };
                facts.counters.extend(Counter::ALL.into_iter().zip(values).filter(counts).map(|(counter, _)| counter));
                facts.unit_changed = facts.unit_changed.or(unit_changed);
                let has_units = extra.contains_key(ExtraQuantity::AllocatorUnits.name());
                facts.counters.extend(has_units.then_some(Counter::AllocatorUnits));
                facts.has_extra_values |= extra::has_values(&extra);
            }
        }
        let counters = Counter::ALL.map(|counter| format!("'{}'", counter.name())).join(", ");
        let given = format!(
            "SELECT meter_id, counter FROM imported_reading WHERE meter_id IN ({meters}) AND counter IN ({counters}) GROUP BY meter_id, counter \
             UNION SELECT meter_id, counter FROM billing_edit WHERE meter_id IN ({meters}) AND kind IN ('reading', 'exchange') AND withdrawn_at IS NULL"
        );
        let read =
            |row: &_| Some((cell::<u64>(row, "meter_id")?, Counter::named(&cell::<String>(row, "counter")?).ok()?));
        let rolled_up = format!(
            "SELECT meter_id, counter FROM counter_month WHERE meter_id IN ({meters}) GROUP BY meter_id, counter"
        );
        for sql in [given, rolled_up] {
            for (meter, counter) in self.select_if_there(&sql, Vec::new(), read).await? {
                facts.entry(meter).or_default().counters.insert(counter);
            }
        }
        Ok(facts)
    }

    /// When each meter was first due to be read, as far as the ledger goes back.
    pub async fn first_due(&mut self, meters: &[u64]) -> Result<BTreeMap<u64, u64>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, {} FROM duty WHERE meter_id IN ({}) GROUP BY meter_id",
            as_ms("MIN(due_from)"),
            list(meters)
        );
        Ok(self
            .select(&sql, Vec::new(), |row| Some((cell(row, "meter_id")?, cell(row, "due_from_ms")?)))
            .await?
            .into_iter()
            .collect())
    }

    /// At most `most` meters from all over `station`, or with `None` from all over the plant, in a fixed pseudo-random order.
    pub async fn sample_of_meters(&mut self, station: Option<&str>, most: usize) -> Result<Vec<u64>, DatabaseError> {
        let of_station = if station.is_some() { "station = ? AND" } else { "" };
        let sql = format!(
            "SELECT meter_id FROM meter WHERE {of_station} removed_at IS NULL ORDER BY CRC32(meter_id), meter_id LIMIT {most}"
        );
        self.select(&sql, Vec::from_iter(station.map(Into::into)), only).await
    }

    /// What flowed through each meter in `days`, if the heat analysis has measured all of them: mL, and the joules that this gave
    /// off by its temperatures, where those were read often enough.
    pub async fn water(
        &mut self,
        meters: &[u64],
        days: Days,
    ) -> Result<BTreeMap<u64, (f64, Option<f64>)>, DatabaseError> {
        let known = |column| {
            format!(
                "COALESCE(SUM(IF(implied_energy_joule IS NOT NULL AND intervals >= {INTERVALS_MIN}, {column}, 0)), 0)"
            )
        };
        let [counted, implied] = ["counted_volume_millilitre", "implied_energy_joule"].map(known);
        let sql = format!(
            "SELECT meter_id, SUM(volume_millilitre) AS volume, {counted} AS counted, {implied} AS implied \
             FROM heat_meter_day FORCE INDEX (PRIMARY) WHERE meter_id IN ({}) AND day >= ? AND day < ? GROUP BY meter_id \
             HAVING COUNT(volume_millilitre) = {} AND SUM(volume_millilitre) > 10 * SUM(estimated_volume_millilitre)",
            list(meters),
            days.count()
        );
        let read = |row: &_| {
            let [all, known, joules] =
                ["volume", "counted", "implied"].map(|name| cell::<String>(row, name)?.parse::<f64>().ok());
            let all = all?;
            let known = known?;
            let joules = joules?;
            Some((cell(row, "meter_id")?, (all, (known > all / 2.0).then(|| joules * all / known))))
        };
        let found = self.select_if_there(&sql, vec![day_value(days.from), day_value(days.to)], read).await?;
        Ok(found.into_iter().collect())
    }

    /// At most `most` meters from the building of `place`, then from ever wider places around it; none of the line `not_of_line`.
    /// They do not depend on what a bill selects.
    pub async fn meters_near(
        &mut self,
        place: &Place,
        not_of_line: Option<&str>,
        most: usize,
    ) -> Result<Vec<u64>, DatabaseError> {
        let [_, station, community, building, ..] = place.0.each_ref().map(Value::from);
        // Each order is that of an index.
        let circles = [
            (
                "m.station = ? AND m.building = ? AND m.community = ?",
                vec![station.clone(), building, community.clone()],
                "m.meter_id",
            ),
            ("m.community = ?", vec![community], "m.building, m.meter_id"),
            ("m.station = ?", vec![station], "m.building, m.meter_id"),
            ("TRUE", Vec::new(), "m.meter_id"),
        ];
        let mut near: Vec<u64> = Vec::new();
        for (circle, mut values, order) in circles {
            let sql = format!(
                "SELECT m.meter_id FROM meter m WHERE {circle} AND m.removed_at IS NULL \
                 AND m.line_id NOT IN (SELECT line_id FROM line WHERE name = ?) ORDER BY {order} LIMIT {most}"
            );
            values.push(not_of_line.into());
            for meter in self.select(&sql, values, only).await? {
                near.extend((near.len() < most && !near.contains(&meter)).then_some(meter));
            }
            if near.len() == most {
                break;
            }
        }
        Ok(near)
    }
}
