//! A plant whose bill is known: its meters and households, and their readings, which are written straight into the tables.
//!
//! ```text
//!   day -345 ... -15      0           15                      45             60
//!       |--- ... ---|-----|-----------|------ the month ------|--------------|
//!       a reading every   a reading at each midnight
//!       30 days
//! ```
//!
//! All meters follow the same uneven curve, each at its own scale. So only estimates from neighbours give the true total.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use api_messages::admin::{LineSpec, MeterSpec, Tariff};
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};

use crate::partitions::split_first_partition;

/// Each building has a line of its own.
const METERS_IN_A_BUILDING: u32 = 40;
const BUILDINGS_IN_A_COMMUNITY: u32 = 25;
/// Of the readings; the period has 30 days, whatever the calendar says.
const FIRST_DAY: u32 = 15;
const END_DAY: u32 = 45;
const LAST_DAY: u32 = 60;
/// Before day 0, so that the high/low check has a year to compare with.
const EARLIER_MONTHS: u32 = 13;
/// The number of runs, of 30 days each, before the timed one. The silent meters lack the reading at the end of every other one.
const EARLIER_RUNS: u32 = 12;
/// The register on day 0.
const FIRST_KWH: u32 = 50_000;
/// Of each hundred meters, one answers with a false zero once, and one is silent after `SILENT_AFTER_DAY`.
const WITH_ZERO: u32 = 3;
const SILENT: u32 = 7;
const SILENT_AFTER_DAY: u32 = 35;
/// Meters whose days are written by one statement.
const METERS_AT_ONCE: u32 = 2_000;
/// Of a common M-Bus telegram.
const TELEGRAM_BYTES: u32 = 100;

#[derive(Debug, Clone)]
pub struct Plant {
    meters: u32,
    /// The database's.
    url: String,
    /// The dates of the days from 0 on, up to the one after the last.
    dates: Vec<String>,
    /// The first days of the earlier runs, the oldest first.
    earlier_dates: Vec<String>,
}

/// What a run has to arrive at.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Truth {
    pub heat_kwh: u64,
    pub cents: u64,
    pub silent: u64,
    pub statements: u64,
}

const fn curve(day: u32) -> u32 {
    8 * day + day % 7
}

/// With the floor areas, no home is so far from the others that its row is held.
const fn scale(meter: u32) -> u32 {
    4 + meter % 9
}

/// m2
const fn area(meter: u32) -> u32 {
    50 + meter % 70
}

/// Community, building and household.
fn place(meter: u32) -> [String; 3] {
    let building = meter / METERS_IN_A_BUILDING;
    let community = format!("C{}", building / BUILDINGS_IN_A_COMMUNITY);
    [community, (building % BUILDINGS_IN_A_COMMUNITY + 1).to_string(), (meter % METERS_IN_A_BUILDING + 1).to_string()]
}

pub async fn connect(url: &str) -> Result<Conn> {
    Conn::new(Opts::from_url(url)?).await.context("the database")
}

/// They require a label that the node lacks, so it never connects to them.
pub fn lines(count: u32) -> Vec<LineSpec> {
    let line = |number: u32| {
        let [_, a, b, c] = (number + 1).to_be_bytes();
        LineSpec {
            name: format!("line-{number}"),
            endpoint: format!("tcp://127.{a}.{b}.{c}:1"),
            requires: [("site".to_owned(), "nowhere".to_owned())].into(),
            ..LineSpec::default()
        }
    };
    (0..count).map(line).collect()
}

impl Plant {
    /// Its last reading is three days old.
    pub async fn new(meters: u32, url: String) -> Result<Self> {
        let (days, first) = (LAST_DAY + 1, LAST_DAY + 3);
        let dates =
            format!("SELECT CAST(UTC_DATE() - INTERVAL ({first} - seq) DAY AS CHAR) FROM seq_0_to_{days} ORDER BY seq");
        let earlier_dates = format!(
            "SELECT CAST(UTC_DATE() - INTERVAL ({first} - {FIRST_DAY} + 30 * seq) DAY AS CHAR) FROM seq_1_to_{EARLIER_RUNS} ORDER BY seq DESC"
        );
        let mut conn = connect(&url).await?;
        let dates = conn.query(dates).await?;
        let earlier_dates = conn.query(earlier_dates).await?;
        Ok(Self { meters, url, dates, earlier_dates })
    }

    fn date(&self, day: u32) -> &str {
        self.dates.get(day as usize).expect("every day has a date")
    }

    /// The first day, and the one after the last.
    pub fn period(&self) -> (String, String) {
        (self.date(FIRST_DAY).to_owned(), self.date(END_DAY).to_owned())
    }

    /// Returns the periods of the runs before it, the oldest first.
    pub fn earlier_periods(&self) -> impl Iterator<Item = (String, String)> {
        let ends = self.earlier_dates.iter().skip(1).cloned().chain([self.date(FIRST_DAY).to_owned()]);
        self.earlier_dates.iter().cloned().zip(ends)
    }

    pub fn lines(&self) -> Vec<LineSpec> {
        lines(self.meters.div_ceil(METERS_IN_A_BUILDING))
    }

    pub fn meters(&self) -> Vec<MeterSpec> {
        let meter = |number: u32| MeterSpec {
            name: format!("m{number}"),
            line: format!("line-{}", number / METERS_IN_A_BUILDING),
            dialect: "mbus".to_owned(),
            address: (number % METERS_IN_A_BUILDING + 1).to_string(),
            schedule: "daily 00:00".to_owned(),
            labels: ["community", "building", "household"].map(str::to_owned).into_iter().zip(place(number)).collect(),
            ..MeterSpec::default()
        };
        (0..self.meters).map(meter).collect()
    }

    pub fn households_csv(&self) -> String {
        (0..self.meters).fold("community,building,household,account,name,area\n".to_owned(), |mut csv, number| {
            let _ = writeln!(csv, "{},A-{number},Tenant {number},{}", place(number).join(","), area(number));
            csv
        })
    }

    /// 0.10 EUR per kWh, and in the period also 1 EUR per m2.
    pub fn tariffs(&self) -> Vec<Tariff> {
        let (from, to) = self.period();
        let [name, currency, per, area_price, heat_price] = ["bench", "EUR", "term", "1", "0.10"].map(str::to_owned);
        let tariff = Tariff { name, from, to, currency, per, area_price, heat_price, ..Tariff::default() };
        let first_day = self.earlier_dates.first().cloned().unwrap_or_default();
        let earlier = Tariff { from: first_day, to: tariff.from.clone(), area_price: String::new(), ..tariff.clone() };
        vec![earlier, tariff]
    }

    pub fn truth(&self) -> Truth {
        let sum = |each: fn(u32) -> u32| (0..self.meters).map(each).map(u64::from).sum::<u64>();
        let heat_kwh = sum(|meter| scale(meter) * (curve(END_DAY) - curve(FIRST_DAY)));
        let silent = sum(|meter| (meter % 100 == SILENT).into());
        Truth { heat_kwh, cents: 100 * sum(area) + 10 * heat_kwh, silent, statements: self.meters.into() }
    }

    /// Fills `reading` and the rollups as the leader would have, with a partition for each day.
    pub async fn store_readings(&self) -> Result<()> {
        let mut conn = connect(&self.url).await?;
        conn.query_drop("REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, 'UTC')").await?;
        // As if this release had rolled them up.
        conn.query_drop("UPDATE hearth_migration SET changed_at = '2000-01-01'").await?;
        let days = (0..=LAST_DAY).map(|day| [day, day + 1].map(|day| self.date(day).to_owned()));
        split_first_partition(&mut conn, days).await?;
        tokio::try_join!(self.store_days(), self.store_telegrams())?;
        conn.query_drop(
            "REPLACE INTO reading_latest SELECT meter_id, MAX(last_slot), 1 FROM reading_day GROUP BY meter_id",
        )
        .await?;
        Ok(conn.query_drop("ANALYZE TABLE reading, reading_day").await?)
    }

    /// A table of `meter_id, line_id, identity, slot, joules, millilitres, quality`, for the days whose number `day` meets `days`. It
    /// repeats `scale` and `curve`.
    fn readings(&self, days: &str, meters: &str) -> String {
        let begin = self.date(0);
        let is_zero = format!("(n % 100 = {WITH_ZERO} AND day = {FIRST_DAY} + 1 + n DIV 100 % 28)");
        let kwh = format!("IF({is_zero}, 0, {FIRST_KWH} + (4 + n % 9) * (8 * day + GREATEST(day, 0) % 7))");
        let all_days = format!(
            "SELECT CAST(seq AS SIGNED) AS day FROM seq_0_to_{LAST_DAY} \
             UNION SELECT {FIRST_DAY} - 30 * CAST(seq AS SIGNED) FROM seq_1_to_{EARLIER_RUNS}"
        );
        let is_silent =
            format!("n % 100 = {SILENT} AND (day > {SILENT_AFTER_DAY} OR day < 0 AND ({FIRST_DAY} - day) % 60 = 30)");
        format!(
            "(SELECT meter_id, line_id, CAST(10000000 + n AS CHAR) AS identity, '{begin}' + INTERVAL day DAY AS slot, \
             {kwh} * 3600000 AS joules, {kwh} * 40000 AS millilitres, 256 * {is_zero} AS quality \
             FROM (SELECT meter_id, line_id, CAST(SUBSTRING(name, 2) AS SIGNED) AS n FROM meter WHERE {meters}) meters, \
             ({all_days}) days WHERE {days} AND NOT ({is_silent})) readings"
        )
    }

    async fn store_telegrams(&self) -> Result<()> {
        let mut conn = connect(&self.url).await?;
        for day in 0..=LAST_DAY {
            let readings =
                self.readings(&if day == 0 { "day <= 0".to_owned() } else { format!("day = {day}") }, "TRUE");
            let insert = format!(
                "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, volume_millilitre, \
                 quality, attempts, identity, raw) \
                 SELECT meter_id, slot, 1, slot + INTERVAL 3 SECOND, 1, line_id, 1, joules, millilitres, quality, 1, identity, \
                 REPEAT('h', {TELEGRAM_BYTES}) FROM {readings} ORDER BY meter_id"
            );
            conn.query_drop(insert).await.context("table reading")?;
            if day % 10 == 0 {
                eprintln!("  readings of {} of {} days are stored", day + 1, LAST_DAY + 1);
            }
        }
        Ok(())
    }

    fn insert_months(&self, meters: &str) -> String {
        let begin = self.date(0);
        let kwh = format!("({FIRST_KWH} + (4 + n % 9) * 8 * DATEDIFF(last, '{begin}'))");
        format!(
            "INSERT INTO reading_month (meter_id, month, days, readings, energy_last_joule, energy_last_slot, \
             volume_last_millilitre, identity_before, identity_last, steps_back, doubts) \
             SELECT meter_id, DATE_FORMAT(last, '%Y-%m-01'), DAY(last), DAY(last), {kwh} * 3600000, last, {kwh} * 40000, \
             10000000 + n, 10000000 + n, 0, 0 \
             FROM (SELECT meter_id, CAST(SUBSTRING(name, 2) AS SIGNED) AS n FROM meter WHERE {meters}) meters, \
             (SELECT LAST_DAY('{begin}' - INTERVAL seq MONTH) AS last FROM seq_1_to_{EARLIER_MONTHS}) months \
             ORDER BY meter_id, last"
        )
    }

    async fn store_days(&self) -> Result<()> {
        let mut conn = connect(&self.url).await?;
        let last_id: u32 = conn.query_first("SELECT MAX(meter_id) FROM meter").await?.context("no meters")?;
        for first in (0..=last_id).step_by(METERS_AT_ONCE as usize) {
            let meters = format!("meter_id BETWEEN {first} AND {}", first + METERS_AT_ONCE - 1);
            let insert = format!(
                "INSERT INTO reading_day (meter_id, day, readings, first_slot, last_slot, energy_first_joule, \
                 energy_last_joule, energy_last_slot, volume_first_millilitre, volume_last_millilitre, identity_first, \
                 identity_last, steps_back, doubts, worst_gap_s) \
                 SELECT meter_id, slot, 1, slot, slot, joules, joules, slot, millilitres, millilitres, identity, identity, \
                 0, quality, 86400 FROM {} ORDER BY meter_id, slot",
                self.readings("TRUE", &meters)
            );
            conn.query_drop(insert).await.context("table reading_day")?;
            conn.query_drop(self.insert_months(&meters)).await.context("table reading_month")?;
        }
        Ok(())
    }
}
