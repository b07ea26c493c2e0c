//! A day of a town's readings, with the telegrams of its simulated meters, moves to the archive: how large it is there and in the
//! database, and how long that takes.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use metering_model::meter::Address;
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Opts};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::field::calendar::Civil;
use crate::field::config::{Config, LineConfig, MeterConfig, Mix};
use crate::field::meter::{LineMeters, Meter};
use crate::field::reply::Reply;
use crate::field::request_scanner::RequestScanner;
use crate::ledger::{Speaker, Values};
use crate::partitions::split_first_partition;
use crate::programs::{Cluster, MariaDb};
use crate::random::mix;
use crate::town::{Climate, DAY_S, Town, date};

const METERS_IN_A_BUILDING: u32 = 40;
const DAYS_AGO: u32 = 20;
const INTERVAL_S: i64 = 900;
const LIMIT: Duration = Duration::from_secs(3_600);
const LOOK_EVERY: Duration = Duration::from_millis(200);
const INSERT: &str = "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, shape, \
     identity, raw, meter_time, energy_joule, volume_millilitre, power_milliwatt, flow_millilitre_per_hour, \
     supply_milli_celsius, return_milli_celsius, difference_millikelvin, operating_seconds) VALUES ";

#[derive(Debug, Clone, Copy, Args)]
pub struct Options {
    /// How many meters, each read every 15 minutes
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(40..))]
    pub meters: u32,
    /// Every meter speaks M-Bus instead of CJ/T 188
    #[arg(long)]
    pub mbus: bool,
}

#[derive(Debug, Serialize)]
pub struct Report {
    readings: u64,
    telegram_bytes: f64,
    database_bytes: u64,
    archive_bytes: u64,
    seconds: f64,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, seed: u64, dir: &Path) -> Result<Report> {
    let (server, folder) = (MariaDb::running(&dir.join("database"), 1024).await?, dir.join("archive"));
    std::fs::create_dir(&folder).context("the archive's folder")?;
    // The day is not rolled up, so it waits until it is said to be.
    let settings = format!(
        "\n[mysql]\nendpoints = [\"{}\"]\nrollup_grace = \"10000days\"\n[archive]\nurl = \"{}\"\nafter = \"7days\"\nevery = \"200ms\"\n",
        server.url(),
        folder.display()
    );
    let _cluster = Cluster::start_with(hearth, dir, &[settings]).await?;
    let mut conn = Conn::new(Opts::from_url(&server.url())?).await.context("the database")?;
    let has_days = "SELECT COUNT(*) > 1 FROM information_schema.partitions WHERE table_name = 'missed'";
    until(&mut conn, has_days).await?;
    let town = Town::settle(field(options, seed, dir)?, Climate::Winter, Stamp::now(), DAYS_AGO + 1, 1.0..2.0);
    let day = town.today - i64::from(DAYS_AGO) * DAY_S;
    split_first_partition(&mut conn, [[date(day), date(day + DAY_S)]].into_iter()).await?;
    write_day(&mut conn, &town, day).await?;
    conn.query_drop("ANALYZE TABLE reading").await?;
    let counted = conn.query_first("SELECT COUNT(*), AVG(LENGTH(raw)) + 0e0 FROM reading").await?;
    let (readings, telegram_bytes) = counted.context("no readings")?;
    let size = "SELECT data_length + index_length FROM information_schema.tables WHERE table_name = 'reading'";
    let database_bytes = conn.query_first(size).await?.context("no table")?;
    let began = Instant::now();
    conn.query_drop("REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, 'UTC')").await?;
    until(&mut conn, &format!("SELECT SUM(readings) <=> {readings} FROM archive_file WHERE is_verified")).await?;
    let seconds = began.elapsed().as_secs_f64();
    let archive_bytes = conn.query_first("SELECT SUM(bytes) FROM archive_file").await?.context("no files")?;
    Ok(Report { readings, telegram_bytes, database_bytes, archive_bytes, seconds })
}

async fn until(conn: &mut Conn, condition: &str) -> Result<()> {
    let began = Instant::now();
    while conn.query_first(condition).await? != Some(true) {
        ensure!(began.elapsed() < LIMIT, "not within {LIMIT:?}: {condition}");
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

fn field(options: &Options, seed: u64, dir: &Path) -> Result<Config> {
    let dialect = if options.mbus { Mix::Mbus } else { Mix::Cjt188 };
    let line = |number| LineConfig {
        name: format!("l{number}"),
        dialect,
        meters: METERS_IN_A_BUILDING,
        ..LineConfig::default()
    };
    let lines = (0..options.meters / METERS_IN_A_BUILDING).map(line).collect();
    let (offset_s, extra_answer_ms, repeats, valve_travel_ms) = Default::default();
    Config { dir: dir.to_owned(), seed, interval_s: 900, offset_s, extra_answer_ms, repeats, valve_travel_ms, lines }
        .completed()
}

/// Slot after slot, as the writer does: that decides how full the pages of the table are.
async fn write_day(conn: &mut Conn, town: &Town, day: i64) -> Result<()> {
    let configs: Vec<&MeterConfig> = town.config.lines.iter().flat_map(|line| &line.named).collect();
    let alone = |config: &&MeterConfig| Ok(LineMeters::new(vec![Meter::new(&town.config, config)?], false));
    let mut meters = configs.iter().map(alone).collect::<Result<Vec<_>>>()?;
    for slot in (day..day + DAY_S).step_by(INTERVAL_S as usize) {
        let mut rows = Vec::new();
        for ((id, config), meter) in (1_u64..).zip(&configs).zip(&mut meters) {
            // Its turn on the line, and the jitter of the exchanges before it.
            let after_ms = mix(id) % 60_000 + mix(id ^ slot.cast_unsigned()) % 500;
            let at = slot * MICROS_PER_SECOND + after_ms.cast_signed() * 1_000;
            let reply =
                ask(meter, config.parsed_address()?, Stamp { mono: at, wall: at }).context("a meter is silent")?;
            rows.push(row(id, slot, at, &reply, &config.address)?);
        }
        for rows in rows.chunks(5_000) {
            conn.query_drop(format!("{INSERT}{}", rows.join(","))).await.context("table reading")?;
        }
    }
    Ok(())
}

fn ask(meter: &mut LineMeters, address: Address, at: Stamp) -> Option<Reply> {
    let sum = |bytes: &[u8]| bytes.iter().fold(0_u8, |sum, byte| sum.wrapping_add(*byte));
    let request = match address {
        Address::Cjt188(mut digits) => {
            digits.reverse();
            let frame = [&[0x68, 0x20], &digits[..], &[0x01, 0x03, 0x1F, 0x90, 0x00]].concat();
            [&frame[..], &[sum(&frame), 0x16]].concat()
        }
        // SND_NKE and REQ_UD2, to whoever is there.
        _ => [0x40, 0x7B].map(|control| [0x10, control, 0xFE, sum(&[control, 0xFE]), 0x16]).concat(),
    };
    let speaker = Speaker::Tcp { peer: ([127, 0, 0, 1], 0).into(), connection: 0 };
    let frames =
        RequestScanner::new(meter.dialects()).push(&request, at, &speaker).into_iter().filter_map(|it| it.frame);
    frames.flat_map(|frame| meter.handle(&frame, at)).last()?.reply
}

fn row(id: u64, slot: i64, at: i64, reply: &Reply, identity: &str) -> Result<String> {
    let [slot, second] = [slot * MICROS_PER_SECOND, at].map(|wall| Civil::of(Stamp { mono: 0, wall }));
    let (line, ms) = (id / u64::from(METERS_IN_A_BUILDING), at / 1_000 % 1_000);
    let mut row = format!("({id},'{slot}',1,'{second}.{ms:03}',{},{line},1,0,1,1,'{identity}',x'", line % 3 + 1);
    data_encoding::HEXLOWER.encode_append(&reply.bytes, &mut row);
    write!(row, "','{second}'")?;
    let it: &Values = reply.values.as_ref().context("an answer without values")?;
    let temperatures = [it.supply_milli_celsius, it.return_milli_celsius, it.difference_millikelvin];
    let values = [it.energy_joule, it.volume_millilitre, it.power_milliwatt, it.flow_millilitre_per_hour];
    for value in values.into_iter().chain(temperatures).chain([it.operating_seconds]) {
        write!(row, ",{}", value.map_or_else(|| "NULL".to_owned(), |value| value.to_string()))?;
    }
    Ok(row + ")")
}

impl Report {
    /// Whether the archive takes a tenth of the bytes, or less.
    pub const fn is_kept(&self) -> bool {
        self.archive_bytes * 10 <= self.database_bytes
    }

    /// For people.
    pub fn table(&self) -> String {
        let Self { readings, telegram_bytes, seconds, .. } = self;
        let [database, archive] =
            [self.database_bytes, self.archive_bytes].map(|bytes| bytes as f64 / *readings as f64);
        format!(
            "{readings} readings with telegrams of {telegram_bytes:.0} bytes\n\
             bytes each   database {database:.0}   archive {archive:.1}   1 : {:.1}\n\
             archived in  {seconds:.1} s: {:.0} readings a second\n",
            database / archive,
            *readings as f64 / seconds
        )
    }
}
