//! The plant's past, written by SQL. One meter in 100 is silent, and the others miss one slot in 1,000.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;

use super::Options;
use crate::partitions::split_first_partition_of;
use crate::town::{DAY_S, date};

pub const YEAR_DAYS: i64 = 365;
/// Each meter's counts are copied to so many days. Their key begins with the day, so older ones would not be read.
const TALLIED_DAYS: i64 = 8;
const ROWS_AT_ONCE: u32 = 100_000;
const WAIT_LIMIT: Duration = Duration::from_secs(3_600);
/// When the leader's last pass over the open hours began.
const PACKED_AT: &str =
    "(SELECT '1970-01-01' + INTERVAL after_meter DIV 1000 SECOND FROM keeper_progress WHERE duty = 'packed')";
const IS_MISSED: &str = "(meter_id % 100 = 0 OR CRC32(CONCAT(meter_id, slot)) % 1000 = 0)";
/// Half of the meters have one model, and two more are mixed in at random.
const MODEL: &str = "ELT(1 + CRC32(meter_id) % 4, 'mbus', 'mbus', 'mbus-diehl-sharky', 'mbus-itron-cf55')";
/// Every third meter is `rounded`, one in 100 has `low-battery`, and one reading in 10,000 is a `jump`.
const QUALITY: &str =
    "(meter_id % 3 = 0) + 8 * (meter_id % 100 = 1) + 512 * (CRC32(CONCAT(slot, meter_id)) % 10000 = 0)";

#[derive(Debug)]
pub struct Past {
    /// With the variables `@midnight` and `@today`.
    conn: Conn,
    options: Options,
    /// Unix seconds.
    midnight: i64,
}

impl Past {
    /// Waits until the database has the meters. The plant's clocks are so many hours `ahead`.
    pub async fn open(url: &str, options: &Options, midnight: i64, ahead: i64) -> Result<Self> {
        let mut past = Self { conn: Conn::from_url(url).await?, options: options.clone(), midnight };
        past.run(&format!(
            "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; SET @midnight = '1970-01-01' + INTERVAL {midnight} SECOND; \
             SET @today = DATE(@midnight + INTERVAL {ahead} HOUR)"
        ))
        .await?;
        past.until("EXISTS (SELECT 1 FROM information_schema.tables WHERE table_name = 'flag_bitmap')").await?;
        past.until(&format!("COUNT(*) = {} FROM meter, ledger_horizon", options.meters)).await?;
        Ok(past)
    }

    /// Yesterday and today, as if the ledger had begun with them. The node must not run.
    pub async fn write(&mut self, zone: &str) -> Result<()> {
        let Options { meters, slots, .. } = self.options;
        // The ledger is pruned up to the first partition.
        let earlier = [YEAR_DAYS + 1, 3].map(|days| date(self.midnight - days * DAY_S));
        for table in ["reading", "missed"] {
            split_first_partition_of(table, &mut self.conn, [earlier.clone()].into_iter()).await?;
        }
        let begin_of = |nth: &str| format!("@first + INTERVAL ({nth}) * {DAY_S} DIV {slots} SECOND");
        let (begin, end, last) = (begin_of("seq"), begin_of("seq + 1"), (YEAR_DAYS + 1) * i64::from(slots) - 1);
        self.run(&format!(
            "SET @first = @midnight - INTERVAL {YEAR_DAYS} DAY, @end = @midnight + INTERVAL 1 DAY, @begins = @midnight - INTERVAL 1 DAY; \
             INSERT INTO schedule VALUES (1, '{slots} a day', '', @first, @end); \
             INSERT INTO schedule_slot SELECT 1, {begin}, {end}, {end}, 2, NULL FROM seq_0_to_{last}; \
             INSERT INTO duty SELECT meter_id, @first, @end, 1, line_id, {MODEL} FROM meter ORDER BY meter_id; \
             INSERT INTO reading_latest SELECT meter_id, @midnight, 1 FROM meter ORDER BY meter_id; \
             UPDATE ledger_horizon SET begins = @begins; DELETE FROM slot_pack; DELETE FROM slot_total; \
             INSERT INTO slot_total SELECT DISTINCT @begins, meter_id DIV 10000, '', 1, 0, 0, 0, 0, 0 FROM meter; \
             UPDATE keeper_progress SET day = UTC_DATE() + INTERVAL 1 DAY, after_meter = 1 WHERE duty LIKE '%-flags'; \
             REPLACE INTO keeper_progress VALUES ('rolled', @today, 0, '{zone}'), ('tallied', @today - INTERVAL 1 DAY, 0, '{zone}')"
        ))
        .await?;
        let first: u32 = self.conn.query_first("SELECT MIN(meter_id) FROM meter").await?.context("no meters")?;
        let at_once = ROWS_AT_ONCE / slots / 2;
        for from in (first..first + meters).step_by(at_once as usize) {
            let slots = format!(
                "FROM duty d STRAIGHT_JOIN schedule_slot s FORCE INDEX (PRIMARY) ON s.schedule_id = 1 AND slot >= @begins \
                 WHERE meter_id >= {from} AND meter_id < {from} + {at_once}"
            );
            let (key, values) =
                ("meter_id, slot, kind, node_id, line_id, epoch, attempts", "meter_id, slot, 1, 1, line_id, 1, 1");
            self.run(&format!(
                "INSERT INTO reading ({key}, read_at, quality, identity, raw) SELECT {values}, slot, {QUALITY}, '', REPEAT('x', 60) {slots} \
                 AND NOT {IS_MISSED} ORDER BY 1, 2; \
                 INSERT INTO missed ({key}, at, reason, detail) SELECT {values}, slot, 'no-answer', '' {slots} AND {IS_MISSED} ORDER BY 1, 2"
            ))
            .await?;
        }
        Ok(())
    }

    pub async fn until_counted(&mut self) -> Result<()> {
        self.until(&format!(
            "(SELECT day = @today FROM keeper_progress WHERE duty = 'tallied') AND NOT EXISTS (SELECT 1 FROM rollup_due) \
             AND (SELECT MAX(after_meter) = 0 FROM keeper_progress WHERE duty LIKE '%-flags') \
             AND (SELECT MAX(begins) > UTC_TIMESTAMP() - INTERVAL 35 MINUTE FROM slot_total) \
             AND (SELECT COUNT(*) > 0 AND MIN(is_final) FROM slot_pack WHERE ends > @begins AND ends <= @midnight) \
             AND {PACKED_AT} > UTC_TIMESTAMP() - INTERVAL 10 MINUTE"
        ))
        .await
    }

    /// Every earlier day of the year gets yesterday's counts.
    pub async fn lengthen(&mut self) -> Result<()> {
        self.run(
            "UPDATE ledger_horizon SET begins = @first; \
             CREATE TEMPORARY TABLE packs SELECT * FROM slot_pack WHERE ends > @begins AND ends <= @midnight",
        )
        .await?;
        for days in (1..YEAR_DAYS).rev() {
            self.run(&format!(
                "REPLACE INTO slot_pack SELECT ends - INTERVAL {days} DAY, minutes, block, 1, counts FROM packs"
            ))
            .await?;
        }
        for days in 1..TALLIED_DAYS {
            // Each day, other meters miss a slot. The silent ones stay the same.
            let (ago, all) = (format!("INTERVAL {days} DAY"), self.options.meters);
            self.run(&format!(
                "SET @lowest = (SELECT MIN(meter_id) FROM meter); \
                 INSERT INTO slot_tally SELECT @lowest + (meter_id - @lowest + {days} * 100) % {all}, due_from, day - {ago}, node_id, \
                 reason, on_time, late, backfilled, missed, first_slot - {ago}, last_slot - {ago} FROM slot_tally \
                 WHERE day = @today - INTERVAL 1 DAY"
            ))
            .await?;
        }
        Ok(())
    }

    async fn run(&mut self, statements: &str) -> Result<()> {
        for statement in statements.split("; ") {
            self.conn.query_drop(statement).await.with_context(|| statement.to_owned())?;
        }
        Ok(())
    }

    async fn until(&mut self, condition: &str) -> Result<()> {
        let began = Instant::now();
        while self.conn.query_first(format!("SELECT {condition}")).await? != Some(Some(true)) {
            ensure!(began.elapsed() < WAIT_LIMIT, "not within {WAIT_LIMIT:?}: {condition}");
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
        Ok(())
    }
}
