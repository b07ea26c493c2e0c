//! Finds the meters that share their id with another device (docs/operate/upgrade.md#two-devices-with-one-id).
//!
//! Up to release 0.4.0, a restore skipped a fixed number of ids, so two restores of one backup gave the same ones. The other device shows by
//! its readings from before the meter was added, or by its name in a dump that is restored later. That name is about to be overwritten, so
//! the audit log keeps it.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use api_messages::peer::SharedId;
use base::clock::cluster_now;
use base::config::Config;
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, MeterId};
use plant_state::record::{Act, RecordedAct};
use plant_state::{Entry, State};
use reading_store::recovery::shared_ids::{EarlierDevice, audited, earlier_devices, stored_names};
use reading_store::{DatabaseError, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// The ids that such restores gave. Those that continue from the clock are higher.
const FIXED_GAP_IDS: RangeInclusive<MeterId> = MeterId(1_000_001)..=MeterId(1_000_000_000_000);
const METERS_AT_ONCE: usize = 200;
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Returns the ids of the registered meters that may be shared, in ranges for one query each.
fn suspects(state: &State) -> Vec<RangeInclusive<u64>> {
    let was_restored = state.recovery.generation > 0 || state.restores.last.is_some();
    if !was_restored {
        return Vec::new();
    }
    let ids: Vec<u64> = state.registry.meters.range(FIXED_GAP_IDS).map(|(id, _)| id.0).collect();
    ids.chunks(METERS_AT_ONCE).filter_map(|ids| Some(*ids.first()?..=*ids.last()?)).collect()
}

/// Records each meter whose id has another name in the database. It runs before the meters are copied there.
pub(super) async fn record_other_names(cluster: &Cluster, session: &mut Session) -> Result<(), DatabaseError> {
    let state = cluster.state().state;
    for meters in suspects(&state) {
        let shared = |(id, other): (u64, String)| {
            let meter = state.registry.meter(MeterId(id)).filter(|meter| meter.name != other)?;
            let what = coded!(act::MeterIdShared { meter: meter.name, id, other });
            let act = Act { by: format!("node {}", cluster.node()), what, ..Act::default() };
            Some(RecordedAct::done(cluster_now(), act, Message::default()))
        };
        let acts: Vec<_> = stored_names(session, meters).await?.into_iter().filter_map(shared).collect();
        if !acts.is_empty() {
            let recorded = cluster.propose(Entry::RecordActs { acts }).await;
            recorded.map_err(|error| {
                DatabaseError::Retry(session.fault(format!("a shared id is not recorded: {error}")))
            })?;
        }
    }
    Ok(())
}

/// The parts of the state whose change can bring older readings into the database.
#[derive(Debug, PartialEq, Eq)]
struct Sources {
    next_node: u64,
    last_rollback: u64,
}

impl Sources {
    fn of(state: &State) -> Self {
        let last_rollback = state.database.rollback.as_ref().map_or(0, |rollback| rollback.number);
        Self { next_node: state.membership.next_node, last_rollback }
    }
}

/// Looks for shared ids when the leadership begins, after a node has joined or the database went back, and every `mysql.compare_every`.
pub(super) async fn run(cluster: Cluster, status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    status.set_shared_ids(Vec::new());
    let mut ticks = Ticks::every(LOOK_EVERY);
    let mut seen = None;
    let mut due = Instant::now();
    while ticks.next(&stop).await {
        let sources = Some(Sources::of(&cluster.state().state));
        if config.mysql.endpoints.is_empty() || sources == seen && Instant::now() < due {
            continue;
        }
        match stop.run_until_cancelled(look(&cluster, &status, &config)).await {
            Some(Ok(true)) => {
                seen = sources;
                due = Instant::now() + config.mysql.compare_every;
            }
            Some(Err(error)) => tracing::debug!(%error, "shared ids were not looked for: retrying"),
            Some(Ok(false)) | None => {}
        }
    }
}

/// Looks for shared ids, and puts them in the status. Returns whether it has looked: it does not before the database has what the running
/// nodes have accepted.
async fn look(cluster: &Cluster, status: &LeaderStatus, config: &Config) -> Result<bool, DatabaseError> {
    // A new leader may not have applied its whole log yet.
    let Ok(Applied { state, .. }) = cluster.read().await else { return Ok(false) };
    let suspects = suspects(&state);
    if suspects.is_empty() {
        return Ok(true);
    }
    if cluster.flush().await.is_err() {
        return Ok(false);
    }
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Maintain).await?;
    let mut others = BTreeMap::from_iter(audited(&mut session).await?);
    for meters in suspects {
        let devices = earlier_devices(&mut session, meters).await?.into_iter();
        others.extend(devices.filter(|device| is_other(&state, device)).map(|device| (device.meter, device.identity)));
    }
    status.set_shared_ids(others.into_iter().map(|(meter, other)| SharedId { meter, other }).collect());
    Ok(true)
}

/// Returns whether `device` is not the meter itself, whose gateway may have delivered a backlog.
fn is_other(state: &State, device: &EarlierDevice) -> bool {
    let has_other_serial_number = match state.registry.meter(MeterId(device.meter)).map(|meter| meter.address) {
        Some(Address::MbusSecondary { id, .. }) => !device.identity.starts_with(&format!("{id:08X}")),
        _ => false,
    };
    device.has_successor || has_other_serial_number
}
