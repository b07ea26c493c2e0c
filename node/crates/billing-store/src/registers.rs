//! What the registers of meters showed.
//!
//! ```text
//!   reading_day        the first and last value of each day, for ever
//!   counter_day        the first value of each day of an allocator or a valve
//!   counter_month      the first and the last of those in each month
//!   reading            the same for the days that are not summed up yet, and single readings as long as they are kept
//!   the archive        single readings of older days
//!   imported_reading   what another system has read
//! ```

use std::collections::BTreeMap;

use archive::Reading;
use billing::{Counter, Days};
use jiff::civil::Date;
use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, as_ms, cell, day_cell, day_value, millis};
use sql::schema::progress;

use crate::store::BillingStore;
use reading_store::archive::{ArchiveQuery, archived, merged};
use reading_store::meter_sets::list;
use reading_store::rollup::counter_days::{self, Register, Sample};
use reading_store::rollup::counter_months::{self, CounterMonth};
use reading_store::rollup::late;
use reading_store::{PlantZone, RollupSpan};

/// That of the columns of `counter`. `None`: [`counter_days`] has it.
const fn unit(counter: Counter) -> Option<&'static str> {
    match counter {
        Counter::Energy | Counter::CoolingEnergy => Some("joule"),
        Counter::Volume => Some("millilitre"),
        Counter::AllocatorUnits | Counter::OpenTime => None,
    }
}

/// The columns of `reading` that [`polled`] needs, and the condition that a row may have `counter`.
fn polled_columns(counter: Counter) -> (String, String) {
    let (value, has_it) = match unit(counter).map(|unit| format!("{}_{unit}", counter.name())) {
        Some(column) => (format!("{column} AS value"), format!("{column} IS NOT NULL")),
        None => (format!("0 AS value, {}", counter_days::COLUMNS), "volume_millilitre IS NULL".to_owned()),
    };
    (format!("meter_id, {}, {}, identity, quality, {value}", as_ms("slot"), as_ms("read_at")), has_it)
}

/// The meter is in the first column, and moment, value, identity and quality in these.
fn register(row: &Row, [at, value, identity]: [&str; 3]) -> Option<Register> {
    let meter = cell(row, "meter_id")?;
    let at = cell(row, at)?;
    let value = cell(row, value)?;
    Some(Register {
        meter,
        at,
        slot: at,
        value,
        identity: cell(row, identity)?,
        quality: cell(row, "quality")?,
        edit: 0,
        due: None,
    })
}

/// The same for a row of `reading`. The inner `None`: it lacks `counter`.
fn polled(row: &Row, counter: Counter) -> Option<Option<Register>> {
    let register = Register { at: late::booked(row)?, ..register(row, ["slot_ms", "value", "identity"])? };
    Some(if unit(counter).is_some() { Some(register) } else { Sample::of(row)?.register(counter, || register) })
}

fn archived_register(reading: &Reading, counter: Counter) -> Option<Register> {
    let (meter, slot, _) = reading.key();
    let quality = reading.unsigned("quality") as u32;
    let at = late::archived(reading);
    let identity = reading.text("identity");
    let register = Register { meter, at, slot, identity, quality, ..Register::default() };
    match unit(counter) {
        Some(unit) => Some(Register { value: reading.number(&format!("{}_{unit}", counter.name()))?, ..register }),
        None => Sample::archived(reading).register(counter, || register),
    }
}

impl BillingStore {
    /// The first and last polled value of each day, and all imported ones. Of several with one time, the first one counts.
    pub async fn registers(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
        zone: &PlantZone,
    ) -> Result<Vec<Register>, DatabaseError> {
        if meters.is_empty() || days.from >= days.to {
            return Ok(Vec::new());
        }
        // In this order no day is missed that is summed up meanwhile.
        let mut registers = self.days_not_summed_up(counter, meters, days, zone).await?;
        registers.extend(self.summed_up_days(counter, meters, days, zone).await?);
        registers.extend(self.imported(counter, meters, days, zone).await?);
        Ok(registers)
    }

    /// Of an allocator or a valve: the months that begin in `days`, and those values of [`Self::registers`] that are in none.
    pub async fn counter_months(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
        zone: &PlantZone,
    ) -> Result<(Vec<CounterMonth>, Vec<Register>), DatabaseError> {
        let mut others = self.days_not_summed_up(counter, meters, days, zone).await?;
        others.extend(self.imported(counter, meters, days, zone).await?);
        Ok((counter_months::load(&mut self.session, counter, meters, days).await?, others))
    }

    /// The newest import first.
    async fn imported(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
        zone: &PlantZone,
    ) -> Result<Vec<Register>, DatabaseError> {
        let sql = format!(
            "SELECT r.meter_id, {}, r.value, r.identity, 0 AS quality, r.edit_id FROM imported_reading r \
             STRAIGHT_JOIN billing_edit e ON e.edit_id = r.edit_id AND e.withdrawn_at IS NULL \
             WHERE r.meter_id IN ({}) AND r.counter = ? AND r.at >= ? AND r.at < ?",
            as_ms("r.at"),
            list(meters)
        );
        let [from, to] = [days.from, days.to].map(|day| self.session.moment(zone.bounds(day).0));
        let read = |row: &Row| {
            Some(Register { edit: cell(row, "edit_id")?, ..register(row, ["at_ms", "value", "identity"])? })
        };
        let mut imported = self.select_if_there(&sql, vec![counter.name().into(), from?, to?], read).await?;
        imported.sort_by_key(|register| std::cmp::Reverse(register.edit));
        Ok(imported)
    }

    async fn summed_up_days(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
        zone: &PlantZone,
    ) -> Result<Vec<Register>, DatabaseError> {
        let (name, Some(unit)) = (counter.name(), unit(counter)) else {
            return counter_days::load(&mut self.session, counter, meters, days).await;
        };
        let last_slot = if counter == Counter::Energy { "COALESCE(energy_last_slot, last_slot)" } else { "last_slot" };
        let sql = format!(
            "SELECT meter_id, {}, {name}_first_{unit} AS first_register, identity_first, doubts AS quality, \
             {} AS last_ms, {name}_last_{unit} AS last_register, identity_last, readings \
             FROM reading_day FORCE INDEX (PRIMARY) WHERE meter_id IN ({}) AND day >= ? AND day < ? AND {name}_last_{unit} IS NOT NULL",
            as_ms("first_slot"),
            millis(last_slot),
            list(meters)
        );
        let both = |row: &Row| {
            let first = register(row, ["first_slot_ms", "first_register", "identity_first"])?;
            let last = if cell::<u64>(row, "last_ms")? == first.at {
                None
            } else {
                Some(register(row, ["last_ms", "last_register", "identity_last"])?)
            };
            Some((first, last, cell::<u64>(row, "readings")? < late::HOURLY))
        };
        let found = self.select(&sql, vec![day_value(days.from), day_value(days.to)], both).await?;
        let mut sparse: Vec<u64> =
            found.iter().filter(|(.., is_sparse)| *is_sparse).map(|(first, ..)| first.meter).collect();
        sparse.dedup();
        let late =
            late::times(&mut self.session, meters, &sparse, (zone.bounds(days.from).0, zone.bounds(days.to).0)).await?;
        let booked =
            |read: Register| Register { at: late.get(&(read.meter, read.slot)).copied().unwrap_or(read.slot), ..read };
        Ok(found.into_iter().flat_map(|(first, last, _)| [Some(first), last]).flatten().map(booked).collect())
    }

    /// A value for each month that begins in `days`: the last polled one and the first imported one. Not in order.
    pub async fn monthly_registers(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
    ) -> Result<Vec<Register>, DatabaseError> {
        let name = counter.name();
        let meters = list(meters);
        let Some(column) = unit(counter).map(|unit| format!("{name}_last_{unit}")) else { return Ok(Vec::new()) };
        let at =
            if counter == Counter::Energy { "energy_last_slot" } else { "CAST(month + INTERVAL 1 MONTH AS DATETIME)" };
        let polled = format!(
            "SELECT meter_id, {} AS at_ms, {column} AS value, identity_last AS identity, 0 AS quality \
             FROM reading_month FORCE INDEX (PRIMARY) \
             WHERE meter_id IN ({meters}) AND month >= ? AND month < ? AND {column} IS NOT NULL AND {at} IS NOT NULL",
            millis(at)
        );
        let imported = format!(
            "SELECT r.meter_id, {}, r.value, r.identity, 0 AS quality \
             FROM (SELECT i.meter_id, MIN(i.at) AS at FROM imported_reading i \
             STRAIGHT_JOIN billing_edit e ON e.edit_id = i.edit_id AND e.withdrawn_at IS NULL \
             WHERE i.meter_id IN ({meters}) AND i.counter = '{name}' AND i.at >= ? AND i.at < ? \
             GROUP BY i.meter_id, EXTRACT(YEAR_MONTH FROM i.at)) f \
             STRAIGHT_JOIN imported_reading r ON r.meter_id = f.meter_id AND r.counter = '{name}' AND r.at = f.at \
             STRAIGHT_JOIN billing_edit e ON e.edit_id = r.edit_id AND e.withdrawn_at IS NULL ORDER BY r.edit_id DESC",
            as_ms("r.at")
        );
        let mut registers = Vec::new();
        for sql in [polled, imported] {
            let bounds = vec![day_value(days.from), day_value(days.to)];
            registers
                .extend(self.select_if_there(&sql, bounds, |row| register(row, ["at_ms", "value", "identity"])).await?);
        }
        Ok(registers)
    }

    /// The days that have not been requested for a rollup yet, and those that wait for one: the same values as afterwards.
    async fn days_not_summed_up(
        &mut self,
        counter: Counter,
        meters: &[u64],
        days: Days,
        zone: &PlantZone,
    ) -> Result<Vec<Register>, DatabaseError> {
        let rolled = progress(&mut self.session, "rolled").await?.filter(|rolled| rolled.zone == zone.name());
        let open = rolled.map_or(days.from, |rolled| rolled.day.clamp(days.from, days.to));
        let sql = format!(
            "SELECT meter_id, day FROM rollup_due WHERE span = {} AND day >= ? AND day < ? AND meter_id IN ({})",
            RollupSpan::Day as u8,
            list(meters)
        );
        let read = |row: &Row| Some((cell::<u64>(row, "meter_id")?, day_cell(row, "day")?));
        let waiting = self.select(&sql, vec![day_value(days.from), day_value(open)], read).await?;
        let mut readings = self.readings_of_days(counter, waiting, zone).await?;
        if open < days.to {
            readings.extend(self.readings(counter, meters, (zone.bounds(open).0, zone.bounds(days.to).0)).await?);
        }
        let day = |register: &Register| (register.meter, zone.day_of(UnixMillis(register.slot)));
        let ends = readings.chunk_by(|one, next| day(one) == day(next)).flat_map(|day| {
            let quality = day.iter().fold(0, |flags, register| flags | register.quality);
            [day.first(), day.last().filter(|_| unit(counter).is_some())]
                .into_iter()
                .flatten()
                .map(move |register| Register { quality, ..register.clone() })
        });
        Ok(ends.collect())
    }

    /// Every polled reading of these meters and days.
    pub async fn readings_of_days(
        &mut self,
        counter: Counter,
        wanted: Vec<(u64, Date)>,
        zone: &PlantZone,
    ) -> Result<Vec<Register>, DatabaseError> {
        let mut by_day = BTreeMap::<Date, Vec<u64>>::new();
        wanted.into_iter().for_each(|(meter, day)| by_day.entry(day).or_default().push(meter));
        let mut readings = Vec::new();
        for (day, meters) in by_day {
            readings.extend(self.readings(counter, &meters, zone.bounds(day)).await?);
        }
        Ok(readings)
    }

    /// Every polled reading with a slot from the first moment up to before the second, by meter and slot.
    pub async fn readings(
        &mut self,
        counter: Counter,
        meters: &[u64],
        (from, to): (u64, u64),
    ) -> Result<Vec<Register>, DatabaseError> {
        let (columns, has_it) = polled_columns(counter);
        let sql = format!(
            "SELECT {columns} FROM reading FORCE INDEX (PRIMARY) \
             WHERE meter_id IN ({}) AND slot >= ? AND slot < ? AND {has_it} ORDER BY meter_id, slot, kind",
            list(meters)
        );
        let bounds = vec![self.session.moment(from)?, self.session.moment(to)?];
        let stored = self.select(&sql, bounds, |row| polled(row, counter)).await?.into_iter().flatten().collect();
        let archived = archived(&mut self.session, &ArchiveQuery::of(meters, (from, to))).await?;
        let archived = archived.iter().filter_map(|reading| archived_register(reading, counter)).collect();
        Ok(merged(archived, stored, |register| (register.meter, register.slot)))
    }

    /// The readings of these meters and slots that are still kept, each with its telegram.
    pub async fn telegrams(
        &mut self,
        counter: Counter,
        wanted: &[(u64, u64)],
    ) -> Result<Vec<(Register, Vec<u8>)>, DatabaseError> {
        let mut by_slot = BTreeMap::<u64, Vec<u64>>::new();
        wanted.iter().for_each(|(meter, slot)| by_slot.entry(*slot).or_default().push(*meter));
        let (columns, has_it) = polled_columns(counter);
        let mut found = Vec::new();
        // One slot at a time, so that each query looks into one partition.
        for (slot, meters) in by_slot {
            let sql = format!(
                "SELECT {columns}, raw FROM reading FORCE INDEX (PRIMARY) WHERE meter_id IN ({}) AND slot = {} AND {has_it}",
                list(&meters),
                self.session.moment(slot)?.as_sql(false)
            );
            let rows = self.session.query_text(sql).await?;
            let read = |row: &Row| Some(cell::<Option<Vec<u8>>>(row, "raw")?.zip(polled(row, counter)?));
            let stored = self.session.read_all("reading", &rows, read)?.into_iter().flatten();
            let stored = stored.map(|(raw, register)| (register, raw)).collect();
            let archived = archived(&mut self.session, &ArchiveQuery::of(&meters, (slot, slot + 1))).await?;
            let telegram = |it: &Reading| Some((archived_register(it, counter)?, it.bytes("raw").to_vec()));
            found
                .extend(merged(archived.iter().filter_map(telegram).collect(), stored, |(register, _)| register.meter));
        }
        Ok(found)
    }
}
