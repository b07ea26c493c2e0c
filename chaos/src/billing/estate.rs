//! Homes with five allocators each, whose buildings' costs for the last calendar year are known. The year before is issued first.
//!
//! An allocator is heard on every day. Only the days that a run reads are written: all of them where the user changes in the middle
//! of a month, and otherwise just the months that the leader would have made of them. If a run read more, it would hold their rows.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use api_messages::admin::{LineSpec, MeterSpec, Tariff};
use mysql_async::prelude::Queryable as _;

use super::plant::{Truth, connect, lines};

const ALLOCATORS: u32 = 5;
const HOMES_IN_A_BUILDING: u32 = 40;
const BUILDINGS_IN_A_COMMUNITY: u32 = 25;
/// Each building has a line, on which its main meter is the last.
const DEVICES_IN_A_BUILDING: u32 = ALLOCATORS * HOMES_IN_A_BUILDING + 1;
/// Of so many homes, one has a new user on 16 May.
const MOVING: u32 = 50;
const MAIN_KWH: u32 = 300_000;
/// Meters whose rows are written by one statement.
const METERS_AT_ONCE: u32 = 10_000;

#[derive(Debug, Clone)]
pub struct Estate {
    buildings: u32,
    /// The database's.
    url: String,
    year: i32,
}

fn building(number: u32) -> [String; 2] {
    [format!("C{}", number / BUILDINGS_IN_A_COMMUNITY), (number % BUILDINGS_IN_A_COMMUNITY + 1).to_string()]
}

impl Estate {
    /// With whole buildings. Its year has been over for a month at least.
    pub async fn new(homes: u32, url: String) -> Result<Self> {
        let year = connect(&url)
            .await?
            .query_first("SELECT YEAR(UTC_DATE() - INTERVAL 40 DAY) - 1")
            .await?
            .context("no year")?;
        Ok(Self { buildings: homes.div_ceil(HOMES_IN_A_BUILDING), url, year })
    }

    const fn homes(&self) -> u32 {
        self.buildings * HOMES_IN_A_BUILDING
    }

    pub fn period(&self) -> (String, String) {
        (format!("{}-01-01", self.year), format!("{}-01-01", self.year + 1))
    }

    pub fn earlier_period(&self) -> (String, String) {
        (format!("{}-01-01", self.year - 1), format!("{}-01-01", self.year))
    }

    pub fn lines(&self) -> Vec<LineSpec> {
        lines(self.buildings)
    }

    pub fn meters(&self) -> Vec<MeterSpec> {
        let meter = |number: u32| {
            let (line, nth) = (number / DEVICES_IN_A_BUILDING, number % DEVICES_IN_A_BUILDING);
            let (is_main, [community, building]) = (nth + 1 == DEVICES_IN_A_BUILDING, building(line));
            let (household, factor) = ((nth / ALLOCATORS + 1).to_string(), format!("1.{}", nth % ALLOCATORS));
            let labels =
                [("community", community), ("building", building), ("household", household), ("rating_factor", factor)];
            MeterSpec {
                name: if is_main { format!("m{line}") } else { format!("a{}", number - line) },
                line: format!("line-{line}"),
                dialect: "mbus".to_owned(),
                address: (nth + 1).to_string(),
                schedule: "daily 00:00".to_owned(),
                labels: labels
                    .into_iter()
                    .take(if is_main { 2 } else { 4 })
                    .map(|(name, value)| (name.to_owned(), value))
                    .collect(),
                ..MeterSpec::default()
            }
        };
        (0..self.buildings * DEVICES_IN_A_BUILDING).map(meter).collect()
    }

    /// The kind and the text of each.
    pub fn files(&self) -> Vec<(&'static str, String)> {
        let mut households = "community,building,household,from,account,name,area\n".to_owned();
        for home in 0..self.homes() {
            let place =
                format!("{},{}", building(home / HOMES_IN_A_BUILDING).join(","), home % HOMES_IN_A_BUILDING + 1);
            let _ = writeln!(households, "{place},,A-{home},Tenant 张 {home},{}", 50 + home % 70);
            if home % MOVING == 0 {
                let _ = writeln!(households, "{place},{}-05-16,B-{home},Newcomer {home},", self.year);
            }
        }
        let (from, to) = self.period();
        let days = [self.earlier_period().0, from, to];
        let rows = (0..self.buildings).flat_map(|number| {
            (0..).zip(&days).map(move |(years, day)| format!("m{number},{day},{}\n", 1_000 + years * MAIN_KWH))
        });
        vec![("households", households), ("readings", format!("meter,day,energy [kWh]\n{}", String::from_iter(rows)))]
    }

    /// 0.10 EUR per kWh of the main meter.
    pub fn tariff(&self) -> Tariff {
        let [name, currency, heat_price, preset, tax_percent] =
            ["bench", "EUR", "0.10", "germany", "19"].map(str::to_owned);
        let rules = [("hot_water_use_percent".to_owned(), String::new())].into();
        Tariff {
            name,
            from: self.earlier_period().0,
            currency,
            heat_price,
            preset,
            rules,
            tax_percent,
            ..Tariff::default()
        }
    }

    pub fn truth(&self) -> Truth {
        let (heat_kwh, statements) =
            (u64::from(self.buildings) * u64::from(MAIN_KWH), self.homes() + self.homes().div_ceil(MOVING));
        Truth { heat_kwh, cents: 10 * heat_kwh, silent: 0, statements: statements.into() }
    }

    /// Fills `counter_day`, `counter_month`, and `reading` with the telegrams of the ends of both years.
    pub async fn store_readings(&self) -> Result<()> {
        let mut conn = connect(&self.url).await?;
        conn.query_drop("REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, 'UTC')").await?;
        let last_id: u32 = conn.query_first("SELECT MAX(meter_id) FROM meter").await?.context("no meters")?;
        let december = format!("'{}-12-01'", self.year - 2);
        let (earlier, from) = self.earlier_period();
        let (_, to) = self.period();
        let units = |day: &str| format!("1000 * rate * (DAYOFYEAR({day}) - 1)");
        let due = |day: &str| format!("1000 * rate * DAYOFYEAR(MAKEDATE(YEAR({day}), 1) - INTERVAL 1 DAY)");
        let due_date = |day: &str| format!("CONCAT(YEAR({day}) - 1, '-12-31')");
        let end = |day: &str| format!("(TO_DAYS({day}) - TO_DAYS('1970-01-01')) * 86400000");
        let end = |day: &str| format!("{0}, {0}, {1}", end(day), units(day));
        for first in (0..=last_id).step_by(METERS_AT_ONCE as usize) {
            let allocators = format!(
                "(SELECT meter_id, line_id, n, 1 + n % 3 AS rate FROM (SELECT meter_id, line_id, CAST(SUBSTRING(name, 2) AS SIGNED) AS n \
                 FROM meter WHERE name LIKE 'a%' AND meter_id BETWEEN {first} AND {}) named) allocators",
                first + METERS_AT_ONCE - 1
            );
            let (day, month) =
                (format!("({december} + INTERVAL seq DAY)"), format!("({december} + INTERVAL seq MONTH)"));
            let months = format!(
                "INSERT INTO counter_month SELECT meter_id, 'allocator_units', {month}, {}, {}, {}, {}, 10000000 + n, 1000 * rate DIV 24 \
                 FROM {allocators}, seq_0_to_25 ORDER BY meter_id, seq",
                end(&month),
                end(&format!("LAST_DAY({month})")),
                due(&month),
                due_date(&month)
            );
            let days = format!(
                "INSERT INTO counter_day SELECT meter_id, 'allocator_units', {day}, {day}, {day}, {}, {}, {}, 10000000 + n, 0 \
                 FROM {allocators}, seq_365_to_792 WHERE n DIV {ALLOCATORS} % {MOVING} = 0 ORDER BY meter_id, seq",
                units(&day),
                due(&day),
                due_date(&day)
            );
            let telegrams = format!(
                "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra) \
                 SELECT meter_id, day, 1, day, 1, line_id, 1, 0, 1, 10000000 + n, REPEAT('h', 50), \
                 JSON_OBJECT('allocator_units', {}, 'due_allocator_units', {}, 'due_date', {}) \
                 FROM {allocators}, (SELECT DATE '{earlier}' AS day UNION SELECT DATE '{from}' UNION SELECT DATE '{to}') ends ORDER BY meter_id, day",
                units("day"),
                due("day"),
                due_date("day")
            );
            for insert in [months, days, telegrams] {
                conn.query_drop(insert).await.context("the allocators' readings")?;
            }
        }
        conn.query_drop(format!(
            "REPLACE INTO reading_latest SELECT meter_id, '{to}', 1 FROM meter WHERE name LIKE 'a%'"
        ))
        .await?;
        Ok(conn.query_drop("ANALYZE TABLE reading, counter_day, counter_month").await?)
    }
}
