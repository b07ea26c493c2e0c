//! Has the telegrams of missed slots decoded again when their meter gets a key, or a format is learned.
//!
//! Such a telegram may still be in a spool at that moment. So each change is followed by a pass at once, and by another when the
//! ledger has closed that time. A new leader does not know how far the last one came, and begins with all. So does one whose database
//! went back, since the spools may no longer have what was decoded.

use std::sync::Arc;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::cluster_now;
use base::config::Config;
use cluster::Cluster;
use cluster::ticks::Ticks;
use intake::{DeliveryError, Intake, KeptTelegram, oldest_taken};
use metering_model::meter::{Address, LineId, MeterId};
use plant_state::State;
use plant_state::radio::Radio;
use plant_state::registry::Meter;
use reading_store::{DatabaseError, KeptRow, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

const METERS_AT_ONCE: usize = 200;
const ROWS_AT_ONCE: usize = 5_000;

#[derive(Debug, thiserror::Error)]
enum PassError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error(transparent)]
    Intake(#[from] DeliveryError),
}

#[derive(Debug)]
pub struct KeptTelegrams {
    pub cluster: Cluster,
    pub leader_status: LeaderStatus,
    pub config: Arc<Config>,
    pub intake: Intake,
}

impl KeptTelegrams {
    pub async fn run(self, stop: CancellationToken) {
        // What the first and the second pass have tried, and what waits for the second since when.
        let (mut tried, mut settled, mut unsettled) = (Radio::default(), Radio::default(), None);
        let mut replayed_rollback = 0;
        let mut ticks = Ticks::every(self.config.ledger.every);
        while ticks.next(&stop).await {
            let state = self.cluster.state().state;
            if self.leader_status.database().state() != DatabaseState::Ok {
                continue;
            }
            if let Some(rollback) = &state.database.rollback
                && rollback.number != replayed_rollback
                && rollback.awaited(&state.membership).next().is_none()
            {
                replayed_rollback = rollback.number;
                tried = Radio::default();
                settled = Radio::default();
                unsettled = None;
            }
            if has_changed(&tried, &state.radio) && self.pass(&tried, &state, &stop).await {
                tried = state.radio.clone();
            }
            if unsettled.is_none() && has_changed(&settled, &tried) {
                unsettled = Some((tried.clone(), cluster_now().0));
            }
            if let Some((radio, at)) = &unsettled
                && self.leader_status.ledger().horizon >= *at
                && self.pass(&settled, &state, &stop).await
            {
                (settled, unsettled) = (radio.clone(), None);
            }
        }
    }

    /// Tries the telegrams that `state` may open and `before` did not. Returns whether it came to the end.
    async fn pass(&self, before: &Radio, state: &State, stop: &CancellationToken) -> bool {
        let pass = async {
            let mut session = reading_store::connect(&self.config.mysql, SessionPurpose::Write).await?;
            let has_new_formats = before.formats != state.radio.formats;
            for source in state.registry.sources() {
                let is_concerned = |meter: &&Meter| has_new_formats || has_new_key(before, &state.radio, meter);
                let mut meters: Vec<u64> =
                    state.registry.meters_of(source.id).filter(is_concerned).map(|it| it.id.0).collect();
                meters.sort_unstable();
                for meters in meters.chunks(METERS_AT_ONCE) {
                    self.decode(&mut session, source.id, meters).await?;
                }
            }
            Ok::<_, PassError>(())
        };
        let result = stop.run_until_cancelled(pass).await;
        result.is_some_and(|it| {
            it.inspect_err(|error| tracing::warn!(%error, "kept telegrams are not decoded: it is tried again")).is_ok()
        })
    }

    async fn decode(&self, session: &mut Session, source: LineId, meters: &[u64]) -> Result<(), PassError> {
        let (since, mut after) = (oldest_taken(&self.config, cluster_now().0), None);
        loop {
            let rows = reading_store::kept_telegrams(session, meters, since, after, ROWS_AT_ONCE).await?;
            let Some(last) = rows.last() else { return Ok(()) };
            after = Some((last.meter, last.slot));
            let telegram = |KeptRow { meter, slot, heard_at, raw, lacks_format }| KeptTelegram {
                meter: MeterId(meter),
                slot,
                heard_at,
                raw,
                was_decrypted: lacks_format,
            };
            self.intake.decode_kept(source, rows.into_iter().map(telegram).collect()).await?;
        }
    }
}

fn has_changed(before: &Radio, now: &Radio) -> bool {
    before.last_key != now.last_key || before.formats != now.formats
}

fn has_new_key(before: &Radio, now: &Radio, meter: &Meter) -> bool {
    match meter.address {
        Address::MbusSecondary { id, manufacturer, .. } => {
            now.keys_of(meter.line, id, manufacturer).any(|key| key.number > before.last_key)
        }
        // Only its uplinks name the serial number that its key is stored under.
        Address::DevEui(_) => now.last_key > before.last_key,
        _ => false,
    }
}
