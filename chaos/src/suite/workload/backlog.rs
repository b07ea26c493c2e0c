//! A radio meter whose telegrams of yesterday and today arrive late, when the leader has counted their slots as missed.
//!
//! A run is too short for a quarter of an hour to close, so the meter's past is written by SQL. Only `true-counts` judges this meter.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use test_support::wmbus::Record;
use tokio::time::sleep;

use super::Client;
use super::billing::accept_loss;
use crate::radio::{Uplink, message};
use crate::suite::history::{ComparedTables, DAY, Ms, now};
use crate::suite::radio_plant::{BACKLOG_INTERVAL_S, BACKLOG_METER, EAST, backlog_transmitter};
use crate::suite::retry::retry;
use crate::suite::testbed::{PATIENCE, Testbed};

const SLOT: Ms = BACKLOG_INTERVAL_S as Ms * 1_000;
const HOUR: Ms = 3_600_000;
/// So far back are the slots counted by quarter and packed by hour. Yesterday's are counted by day.
const COUNTED_HOURS: Ms = 3;
const TELEGRAMS_MAX: u32 = 60;
const PAUSE: Duration = Duration::from_secs(1);
const POST_LIMIT: Duration = Duration::from_secs(3);

/// The past begins with yesterday, and ends with the last whole hour. Unix ms.
#[derive(Debug, Clone, Copy)]
pub struct Past {
    from: Ms,
    to: Ms,
}

#[derive(serde::Deserialize)]
struct Verified {
    derived: Vec<ComparedTables>,
}

fn moment(ms: Ms) -> String {
    format!("('1970-01-01' + INTERVAL {} SECOND)", ms / 1_000)
}

/// Gives the meter a past in which it has missed every slot.
pub async fn prepare(bed: &Testbed) -> Result<Past> {
    let began = now();
    let past = Past { from: (began / DAY - 1) * DAY, to: began / HOUR * HOUR };
    let find =
        format!("SELECT meter_id, m.line_id FROM meter m JOIN duty USING (meter_id) WHERE name = '{BACKLOG_METER}'");
    let stored = async || bed.database.query::<(u64, u64)>(&find).await?.pop().context("it has no duty");
    let (meter, line) = retry("the meter with a backlog is stored", stored).await?;
    let from = moment(past.from);
    let to = moment(past.to);
    let slot = format!("{from} + INTERVAL seq * {BACKLOG_INTERVAL_S} SECOND");
    let end = format!("{slot} + INTERVAL {BACKLOG_INTERVAL_S} SECOND");
    let last = (past.to - past.from) / SLOT - 1;
    let statements = [
        format!("INSERT INTO schedule VALUES (1, 'the past', '', {from}, {to})"),
        format!("INSERT INTO schedule_slot SELECT 1, {slot}, {end}, {end}, 2, NULL FROM seq_0_to_{last}"),
        format!("INSERT INTO duty VALUES ({meter}, {from}, {to}, 1, {line}, 'wmbus')"),
        format!(
            "INSERT INTO missed (meter_id, slot, kind, reason, detail, attempts, at, node_id, line_id, epoch) \
             SELECT {meter}, slot, 1, 'not-heard', '', 0, ends, 1, {line}, 1 FROM schedule_slot WHERE schedule_id = 1"
        ),
        format!("UPDATE ledger_horizon SET begins = {from}"),
        "DELETE FROM slot_total".to_owned(),
        format!("INSERT INTO slot_total VALUES ({}, 0, '', 1, 0, 0, 0, 0, 0)", moment(past.to - COUNTED_HOURS * HOUR)),
        format!("REPLACE INTO keeper_progress VALUES ('tallied', DATE({from}), 0, 'UTC')"),
    ];
    for sql in statements {
        bed.database.query::<u8>(&sql).await?;
    }
    Ok(past)
}

/// Posts telegrams of random slots, half of them in the counted hours. `length` is about that of the run.
pub async fn run(mut client: Client<'_>, past: Past, token: &str, length: Duration) {
    let bed = client.bed;
    let uplink = Uplink::new(bed.api.contexts(), token, POST_LIMIT);
    let transmitter = backlog_transmitter(bed.seed);
    let slots = (past.to - past.from) / SLOT;
    while client.pause(PAUSE.max(length / TELEGRAMS_MAX)).await {
        let choices = if client.is_one_in(2) { slots } else { COUNTED_HOURS * HOUR / SLOT };
        let number = slots - (client.random.number() % choices as u64) as Ms;
        let telegram = transmitter.telegram(number as u32, &[Record::watt_hours(20 * number as u32)]);
        let heard_at = past.from + number * SLOT - SLOT / 2;
        if let Ok(node) = bed.api.address(&client.any_node()) {
            // The counts have to be right whether or not the telegram arrives.
            let _ = uplink.post(node, EAST, message(&telegram, heard_at, -80)).await;
        }
    }
}

/// Records what `hearth database verify` finds, once an entry is wrong or none is outdated, or after [`PATIENCE`].
pub async fn compare_counts(bed: &Testbed, past: Past) -> Result<()> {
    let day =
        bed.database.query::<String>(&format!("SELECT CAST(DATE({}) AS CHAR)", moment(past.from))).await?.concat();
    let verify = async || {
        // Hearth verifies nothing while it misses data, and a run that ends here leaves the bills unjudged.
        accept_loss(bed, 1).await;
        // The exit code is 1 if a table is wrong.
        let output = bed.api.hearth_output(&["database", "verify", "--from", &day, "-o", "json"]).await?;
        let complaint = || String::from_utf8_lossy(&output.stderr).into_owned();
        let reply: Verified = serde_json::from_slice(&output.stdout).with_context(complaint)?;
        Ok(reply.derived)
    };
    let began = Instant::now();
    loop {
        let compared = retry("the derived tables are compared", &verify).await?;
        let is_wrong = compared.iter().any(|tables| tables.wrong > 0);
        let is_rebuilt = compared.iter().all(|tables| tables.outdated == 0);
        if is_wrong || is_rebuilt || began.elapsed() > PATIENCE {
            bed.recorder.with(|history| history.derived = compared);
            return Ok(());
        }
        sleep(PAUSE).await;
    }
}
