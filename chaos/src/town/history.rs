//! Writes the town's past into the tables `reading`, `reading_day` and `counter_day`, as the leader would have done day by day.
//!
//! The rows have node 0 and no telegram. Writing them again changes nothing.

use std::collections::{BTreeSet, HashMap};
use std::fmt::Write as _;
use std::sync::Arc;

use anyhow::{Context as _, Result};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};
use tokio::task::spawn_blocking;

use super::district::{Device, Kind, RESOLUTION};
use super::{DAY_S, Town, date, stamp};
use crate::field::calendar::Civil;
use crate::field::config::MeterConfig;
use crate::field::gauge::Gauge;
use crate::field::load::Load;
use crate::field::meter::Meter;
use crate::field::physics::Resolution;
use crate::partitions::split_first_partition;

/// Rows that one statement writes, about.
const ROWS_AT_ONCE: usize = 10_000;
const INSERT: &str = "INSERT IGNORE INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, \
     raw, identity, valve, energy_joule, volume_millilitre, power_milliwatt, flow_millilitre_per_hour, \
     supply_milli_celsius, return_milli_celsius, difference_millikelvin, operating_seconds) VALUES ";

/// The registers never fall, and the readings of a day are evenly spaced.
const ROLL_UP: &str = "REPLACE INTO reading_day SELECT meter_id, DATE(slot), COUNT(*), MIN(slot), MAX(slot), \
     MIN(energy_joule), MAX(energy_joule), MAX(slot), NULL, NULL, MIN(volume_millilitre), MAX(volume_millilitre), \
     MIN(supply_milli_celsius), MAX(supply_milli_celsius), AVG(supply_milli_celsius), \
     MIN(return_milli_celsius), MAX(return_milli_celsius), AVG(return_milli_celsius), \
     MIN(difference_millikelvin), MAX(difference_millikelvin), AVG(difference_millikelvin), \
     MIN(flow_millilitre_per_hour), MAX(flow_millilitre_per_hour), AVG(flow_millilitre_per_hour), MAX(power_milliwatt), \
     MIN(identity), MIN(identity), 0, 0, 86400 DIV GREATEST(COUNT(*), 1) FROM reading";

/// Meters by name: their id, and that of their line.
type Ids = HashMap<String, (u64, u64)>;

/// A connection to hearth's database, which knows all meters of the town.
#[derive(Debug)]
pub struct History {
    town: Arc<Town>,
    conn: Conn,
    ids: Arc<Ids>,
}

impl History {
    /// None while hearth has yet to make its tables, or to copy the meters into them.
    pub async fn open(town: &Arc<Town>, url: &str) -> Result<Option<Self>> {
        let mut conn = Conn::new(Opts::from_url(url)?).await.context("the database")?;
        let partitions = "SELECT COUNT(*) FROM information_schema.partitions \
                          WHERE table_schema = DATABASE() AND table_name = 'reading'";
        if conn.query_first(partitions).await?.unwrap_or(0) < 2 {
            return Ok(None);
        }
        let ids = conn.query_map("SELECT name, meter_id, line_id FROM meter", |(name, id, line)| (name, (id, line)));
        let ids: Ids = ids.await.context("table meter")?.into_iter().collect();
        let has_all = meters(town).all(|meter| ids.contains_key(meter.name()));
        Ok(has_all.then(|| Self { town: Arc::clone(town), conn, ids: Arc::new(ids) }))
    }

    /// Gives each day from `from` on a partition, as hearth would have done in time.
    pub async fn partition(&mut self, from: i64) -> Result<()> {
        let days = (from..self.town.today - 2 * DAY_S).step_by(DAY_S as usize);
        split_first_partition(&mut self.conn, days.map(|day| [day, day + DAY_S].map(date))).await
    }

    /// Writes what every meter showed at these rising moments.
    pub async fn write(&mut self, moments: &[i64]) -> Result<()> {
        let (Some(first), Some(last)) = (moments.first(), moments.last()) else { return Ok(()) };
        // So reading the table locks nothing that the leader's writer needs.
        self.conn.query_drop("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED").await?;
        let today = date(self.town.today);
        self.conn.query_drop(format!("REPLACE INTO keeper_progress VALUES ('rolled', '{today}', 0, 'UTC')")).await?;
        // The readings of days before its tables were made are searched for late ones, as after an upgrade.
        self.conn.query_drop("UPDATE hearth_migration SET changed_at = '2000-01-01' WHERE version > 0").await?;
        let (count, at_once) = (meters(&self.town).count(), (ROWS_AT_ONCE / moments.len()).max(1));
        for skipped in (0..count).step_by(at_once) {
            let (town, ids, moments) = (Arc::clone(&self.town), Arc::clone(&self.ids), moments.to_vec());
            // This thread also answers for the live meters.
            let (sql, ids) = spawn_blocking(move || insert(&town, &ids, skipped, at_once, &moments)).await??;
            self.conn.query_drop(sql).await.context("table reading")?;
            let days = format!("{ROLL_UP} WHERE meter_id IN ({}) AND slot < '{today}' GROUP BY 1, 2", ids.join(","));
            self.conn.query_drop(days).await.context("table reading_day")?;
        }
        self.write_allocators(moments).await?;
        self.write_rooms(moments).await?;
        self.set_latest(*last).await?;
        self.request_months(*first).await?;
        Ok(self.conn.query_drop("ANALYZE TABLE reading, reading_day").await?)
    }

    /// They have only the values of midnight.
    async fn write_allocators(&mut self, moments: &[i64]) -> Result<()> {
        let mut rows = Vec::new();
        for device in self.town.allocators() {
            let (id, _) = self.ids.get(&device.name).context("an allocator without an id")?;
            for at in moments.iter().filter(|at| *at % DAY_S == 0) {
                let (extra, day, identity) =
                    (device.transmit(0, at * 1_000).0.extra, date(*at), device.transmitter.address());
                let [units, due, due_date] = ["allocator_units", "due_allocator_units", "due_date"]
                    .map(|key| extra.get(key).cloned().unwrap_or_default());
                rows.push(format!(
                    "({id},'allocator_units','{day}','{day}','{day}',{units},{due},{due_date},'{identity}',0)"
                ));
            }
        }
        if !rows.is_empty() {
            self.conn
                .query_drop(format!("INSERT IGNORE INTO counter_day VALUES {}", rows.join(",")))
                .await
                .context("table counter_day")?;
        }
        Ok(())
    }

    async fn write_rooms(&mut self, moments: &[i64]) -> Result<()> {
        for device in self.town.registered().filter(|device| device.kind == Kind::RoomSensor) {
            let (id, line) = self.ids.get(&device.name).context("a room sensor without an id")?;
            let row = |at: &i64| {
                let (slot, extra) = (Civil::of(stamp(*at)), serde_json::json!(device.transmit(0, at * 1_000).0.extra));
                format!("({id},'{slot}',1,'{slot}',0,{line},0,0,1,'','{}','{extra}')", device.transmitter.address())
            };
            let sql = format!(
                "INSERT IGNORE INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, raw, identity, extra) \
                 VALUES {}",
                Vec::from_iter(moments.iter().map(row)).join(",")
            );
            self.conn.query_drop(sql).await.context("table reading")?;
        }
        Ok(())
    }

    async fn set_latest(&mut self, at: i64) -> Result<()> {
        let latest = format!(
            "INSERT INTO reading_latest (meter_id, slot, kind) SELECT meter_id, '{0}', 1 FROM meter m \
             WHERE EXISTS (SELECT 1 FROM reading r WHERE r.meter_id = m.meter_id AND r.slot = '{0}') \
             ON DUPLICATE KEY UPDATE slot = GREATEST(slot, VALUES(slot))",
            Civil::of(stamp(at))
        );
        self.conn.query_drop(latest).await.context("table reading_latest")
    }

    /// The leader makes `reading_month`.
    async fn request_months(&mut self, from: i64) -> Result<()> {
        let month = |at: i64| at - i64::from(Civil::of(stamp(at)).day - 1) * DAY_S;
        let months: BTreeSet<_> = (from..=self.town.today).step_by(DAY_S as usize).map(month).collect();
        for month in months.into_iter().map(date) {
            let request = format!(
                "REPLACE INTO rollup_due (span, day, meter_id, mark, marked_at) \
                 SELECT 2, '{month}', meter_id, FLOOR(RAND() * 1e15), '{month}' FROM meter"
            );
            self.conn.query_drop(request).await.context("table rollup_due")?;
        }
        Ok(())
    }
}

#[derive(Clone, Copy)]
enum HeatMeter<'a> {
    Polled(&'a MeterConfig),
    Radio(&'a Device),
}

fn meters(town: &Town) -> impl Iterator<Item = HeatMeter<'_>> {
    let polled = town.config.lines.iter().flat_map(|line| &line.named).map(HeatMeter::Polled);
    polled.chain(town.radio_heat_meters().map(HeatMeter::Radio))
}

impl<'a> HeatMeter<'a> {
    fn name(self) -> &'a str {
        match self {
            Self::Polled(config) => &config.name,
            Self::Radio(device) => &device.name,
        }
    }

    fn has_valve(self) -> bool {
        matches!(self, Self::Polled(config) if config.valve)
    }

    /// What it measures, in which steps, and its identity.
    fn instrument(self, town: &Town) -> Result<(&'a Arc<Load>, Resolution, String)> {
        let config = match self {
            Self::Polled(config) => config,
            Self::Radio(device) => return Ok((&device.load, RESOLUTION, device.transmitter.address())),
        };
        let meter = Meter::new(&town.config, config)?;
        let identity = meter.identity().map(|address| address.to_string()).unwrap_or_default();
        Ok((config.load.as_ref().context("a meter without a load")?, meter.resolution(), identity))
    }
}

/// The statement for `count` meters, and their ids.
fn insert(town: &Town, ids: &Ids, skipped: usize, count: usize, moments: &[i64]) -> Result<(String, Vec<String>)> {
    let slots: Vec<_> = moments.iter().map(|at| (*at, Civil::of(stamp(*at)).to_string())).collect();
    let (mut sql, mut written) = (INSERT.to_owned(), Vec::new());
    for meter in meters(town).skip(skipped).take(count) {
        let (load, resolution, identity) = meter.instrument(town)?;
        let (id, line) = ids.get(meter.name()).context("a meter without an id")?;
        written.push(id.to_string());
        let mut gauge = Gauge::new(Arc::clone(load), resolution);
        for (at, slot) in &slots {
            let valve = match (meter.has_valve(), load.is_closed(*at as f64)) {
                (false, _) => "NULL",
                (true, false) => "1",
                (true, true) => "2",
            };
            write!(sql, "({id},'{slot}',1,'{slot}',0,{line},0,0,1,'','{identity}',{valve}")?;
            let shown = gauge.sample(stamp(*at), false);
            let registers = [shown.energy_joule, shown.volume_millilitre];
            let rates = [shown.power_milliwatt, shown.flow_millilitre_per_hour];
            let temperatures = [shown.supply_milli_celsius, shown.return_milli_celsius, shown.difference_millikelvin];
            for value in registers.into_iter().chain(rates).chain(temperatures).chain([shown.operating_seconds]) {
                write!(sql, ",{}", value.unwrap_or_default())?;
            }
            sql.push_str("),");
        }
    }
    sql.pop();
    Ok((sql, written))
}
