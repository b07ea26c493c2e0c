//! Reads from the database how the slots of the last two days went, once, the newest first. A new leader does not know that.
//!
//! ```text
//!   two days ago  . . . . . . . <-- hour by hour, some meters at once --  elected: from now on the writer tells
//! ```

use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::cluster_now;
use base::config::Config;
use cluster::Cluster;
use ledger::{LedgerQuery, LedgerSlot};
use reading_store::DatabaseError;
use status::leader_status::LeaderStatus;
use status::leader_status::recent_slots::{EndedSlot, Outcome, QUARTER_MS, QUARTERS};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

const HOUR_MS: u64 = 3_600_000;
/// The number of meters whose slots of one hour are read at once.
const METERS: u64 = 50_000;
/// The pause after each query, as a multiple of the time that it took. It lets the database rest.
const REST: u32 = 4;
/// The pause before the database is asked again after an error, or looked at again while it is away.
const RETRY: Duration = Duration::from_secs(2);

pub(super) async fn run(cluster: Cluster, leader_status: LeaderStatus, ledger: LedgerQuery, stop: CancellationToken) {
    stop.run_until_cancelled(read_past(&cluster, &leader_status, &ledger)).await;
    stop.cancelled().await;
}

/// Returns a client for queries about the ledger; `None` if no database is configured.
pub(super) fn query(config: &Config) -> Option<LedgerQuery> {
    (!config.mysql.endpoints.is_empty()).then(|| LedgerQuery::new(&config.mysql, &config.ledger))
}

async fn read_past(cluster: &Cluster, leader_status: &LeaderStatus, ledger: &LedgerQuery) {
    let recent = leader_status.recent_slots();
    let first = cluster_now().0.saturating_sub(QUARTERS * QUARTER_MS);
    while recent.known_since() > first {
        let known_since = recent.known_since();
        // Whole hours, so that most queries are about as many slots.
        let from = (known_since - 1) / HOUR_MS * HOUR_MS;
        let read = async {
            // The writer makes the tables.
            if leader_status.database().state() != DatabaseState::Ok {
                return Ok(false);
            }
            read_hour(cluster, leader_status, ledger, (from, known_since)).await.map(|()| true)
        };
        match read.await {
            Ok(true) => recent.set_known_since(from),
            Ok(false) => sleep(RETRY).await,
            Err(error) => {
                tracing::debug!(%error, "the slots of the last days are not read: it is tried again");
                sleep(RETRY).await;
            }
        }
    }
}

async fn read_hour(
    cluster: &Cluster,
    leader_status: &LeaderStatus,
    ledger: &LedgerQuery,
    (from, to): (u64, u64),
) -> Result<(), DatabaseError> {
    let ranges = cluster.state().state.registry.meters.id_ranges(METERS);
    for meters in ranges {
        let began = Instant::now();
        let ended = ledger.ended_slots((from, to), (meters.start, meters.end)).await?;
        leader_status.recent_slots().add(ended.iter().filter_map(ended_slot), cluster_now().0);
        sleep(began.elapsed() * REST).await;
    }
    Ok(())
}

fn ended_slot(row: &LedgerSlot) -> Option<EndedSlot> {
    let outcome = match row.outcome.as_str() {
        "on-time" => Outcome::OnTime,
        "late" => Outcome::Late,
        "backfilled" => Outcome::Backfilled,
        "missed" => Outcome::Missed,
        _ => return None,
    };
    Some(EndedSlot { meter: row.meter, slot: row.slot, outcome })
}
