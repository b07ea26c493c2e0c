//! Plays a schedule on a testbed, and gives its history.
//!
//! ```text
//!   start --> healthy --> episode --> healed --> episode .. --> clients stop --> meters stop --> slots closed --> tables, bill
//! ```

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};
use futures::future::join_all;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::fault::Need;
use super::history::{History, Ms, PlayedEpisode, Span, now};
use super::radio_plant::{self, BACKLOG_METER, EAST, MAST, SCALED_METER, SOURCE};
use super::retry::retry;
use super::schedule::{Schedule, Step};
use super::testbed::{PATIENCE, Programs, Testbed};
use super::{acceptance_log, bugs, inject, observe, plant, workload};
use crate::field::Field;
use crate::judge;
use crate::programs::Disk;
use crate::radio::LATENCY_MS;

const LOOK_EVERY: Duration = Duration::from_millis(250);
/// A schedule without faults still has a workload.
const LENGTH_MIN: Duration = Duration::from_secs(10);
/// In the directory of the run.
const STOP_FILE: &str = "stop";

pub async fn play(schedule: &Schedule, programs: &Programs, dir: &Path) -> Result<History> {
    let lack = |step: &Step| step.fault.need().filter(|need| !programs.can_meet(*need));
    let not_injected = schedule.steps().filter_map(|step| Some((step.fault, lack(step)?.to_string()))).collect();
    let schedule = schedule.only(|_, step| lack(step).is_none());
    let (bed, field) = Testbed::start(&schedule, programs, dir).await?;
    tokio::select! {
        played = play_on(&bed, field, &schedule) => played?,
        () = observe::observe(&bed) => {}
    }
    Ok(History { not_injected, has_mixed_versions: schedule.mixed_versions, ..bed.recorder.finish() })
}

async fn play_on(bed: &Testbed, field: Field, schedule: &Schedule) -> Result<()> {
    // With a planted bug, a refusal to bill can be right.
    let has_planted_bug = std::env::var_os(bugs::VARIABLE).is_some();
    until_healed(bed, now(), false).await.context("the cluster does not come up")?;
    let prepared = workload::prepare(bed, &field).await?;
    if !has_planted_bug {
        workload::bill_first_day(bed).await?;
    }
    // A planted bug is to lose recent writes. One that loses the cluster's founding leaves nothing to judge.
    if has_planted_bug {
        for server in &bed.servers {
            server.machine.lock().await.disk().map_or(Ok(()), Disk::sync)?;
        }
    }
    let (began, stop) = (now(), CancellationToken::new());
    bed.recorder.with(|history| history.span.from = began);
    let faults = async {
        tokio::join!(play_episodes(bed, &field, schedule), sleep(LENGTH_MIN));
        stop.cancel();
    };
    tokio::join!(faults, workload::run(bed, schedule.steps().map(|step| step.lasts).sum(), &prepared, &stop));

    let note = |result: Result<()>| {
        bed.recorder.with(|history| history.unfinished.extend(result.err().map(|error| format!("{error:#}"))));
    };
    note(workload::ask_for_outcomes(bed).await);
    let _ports = field.close().await?;
    let ended = now();
    bed.recorder.with(|history| history.span.to = ended);
    note(until_closed(bed, ended).await);
    workload::read_broker_log(bed).await?;
    note(workload::until_all_archived(bed).await);
    read_tables(bed).await?;
    read_acceptance_logs(bed)?;
    note(workload::compare_counts(bed, prepared.past).await);
    note(workload::note_alarms(bed).await);
    note(workload::compare_feed(bed, &prepared.followers).await);
    if bed.recorder.with(|history| history.unfinished.is_empty()) {
        if !has_planted_bug {
            note(workload::bill_last_day(bed).await);
        }
        note(workload::issued_runs(bed).await);
        note(workload::names_at_end(bed).await);
        workload::export_at_end(bed).await;
        if bed.programs.can_meet(Need::Faketime) {
            note(workload::bill_the_run(bed).await);
        }
    }
    Ok(())
}

/// Ends early if the cluster does not heal, or [`STOP_FILE`] appears.
async fn play_episodes(bed: &Testbed, field: &Field, schedule: &Schedule) {
    for (place, episode) in schedule.episodes.iter().enumerate() {
        let faults: Vec<_> = episode.steps.iter().map(|step| step.fault.to_string()).collect();
        let began = now();
        join_all(episode.steps.iter().map(|step| inject::play(bed, field, place, step))).await;
        let span = Span::since(began);
        let healed = until_healed(bed, span.to, true).await;
        let remaining = healed.as_ref().err().map(|error| format!("{error:#}")).unwrap_or_default();
        let outcome = healed
            .as_ref()
            .map_or("NOT HEALED".to_owned(), |at| format!("healed after {:.1} s", (at - span.to) as f64 / 1e3));
        eprintln!("episode {} of {}: {}: {outcome}", place + 1, schedule.episodes.len(), faults.join(", "));
        let healed = healed.ok();
        bed.recorder.with(|history| history.episodes.push(PlayedEpisode { span, healed, remaining }));
        if healed.is_some()
            && episode.steps.iter().any(|step| step.fault.damages_spool())
            && let Err(error) = inject::acknowledge_spool_losses(bed, place).await
        {
            bed.recorder.with(|history| history.unfinished.push(format!("{error:#}")));
        }
        if healed.is_none() || bed.dir.join(STOP_FILE).exists() {
            return;
        }
    }
}

/// Waits until the cluster works as before a fault that ended at `since`; gives that moment.
async fn until_healed(bed: &Testbed, since: Ms, has_radio: bool) -> Result<Ms> {
    let began = Instant::now();
    loop {
        match is_healed(bed, since, has_radio).await {
            Ok(()) => return Ok(now()),
            Err(error) if began.elapsed() > PATIENCE => return Err(error),
            Err(_) => sleep(LOOK_EVERY).await,
        }
    }
}

async fn is_healed(bed: &Testbed, since: Ms, has_radio: bool) -> Result<()> {
    let status = bed.recorder.with(|history| history.statuses.last().cloned());
    let status =
        status.filter(|status| status.at >= since && !status.leader.is_empty()).context("there is no leader")?;
    let alive = status.members.iter().filter(|node| node.is_alive).map(|node| node.name.as_str());
    ensure!(bed.founder_names() == alive.collect(), "not every node is alive: {:?}", status.members);
    let voters = status.members.iter().filter(|node| node.is_voter).count();
    ensure!(voters >= 3, "only {voters} nodes vote");
    if let Some(node) = status.members.iter().find(|node| node.spooled > 0 && node.oldest_spooled < since) {
        return Err(anyhow!("{} has {} records in its spool: {:?}", node.name, node.spooled, status.problems));
    }
    let sql = format!(
        "SELECT DISTINCT m.name FROM meter m JOIN reading r USING (meter_id) \
         WHERE r.kind = 1 AND r.slot >= '1970-01-01' + INTERVAL {} SECOND",
        since.div_euclid(1_000)
    );
    let read: Vec<String> = bed.database.query(&sql).await?;
    let unread: Vec<_> =
        plant::first_meters(&bed.config).map(|meter| &meter.name).filter(|name| !read.contains(name)).collect();
    ensure!(unread.is_empty(), "no new reading of {unread:?} is stored: {:?}", status.problems);
    if has_radio { is_receiving(bed, since).await } else { Ok(()) }
}

/// Something new is stored that can have come only by HTTP, and something that can have come only through the broker.
async fn is_receiving(bed: &Testbed, since: Ms) -> Result<()> {
    let sql = format!(
        "SELECT DISTINCT m.name FROM meter m JOIN reading r USING (meter_id) \
         WHERE r.slot >= '1970-01-01' + INTERVAL {} SECOND AND r.read_at >= '1970-01-01' + INTERVAL {} MICROSECOND",
        since / 1_000 - 60,
        (since - LATENCY_MS) * 1_000
    );
    let (read, meters): (Vec<String>, _) = (bed.database.query(&sql).await?, radio_plant::meters());
    for gateway in [EAST, MAST] {
        let is_read = meters.iter().any(|meter| meter.gateways == [gateway] && read.contains(&meter.name));
        ensure!(is_read, "no new telegram from the gateway {gateway} is stored");
    }
    Ok(())
}

async fn horizon(bed: &Testbed) -> Result<Ms> {
    let sql = "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', horizon) DIV 1000 FROM ledger_horizon";
    bed.database.query(sql).await?.pop().context("the ledger has no horizon")
}

/// The leader closes a slot only when no spool holds a record of its time.
async fn until_closed(bed: &Testbed, ended: Ms) -> Result<()> {
    retry("the slots of the run are closed", async || {
        let horizon = horizon(bed).await?;
        ensure!(horizon >= ended, "the ledger is {} s behind", (now() - horizon) / 1_000);
        Ok(())
    })
    .await
}

/// The meters that have a promise of their own.
const JUDGED_APART: [&str; 2] = [BACKLOG_METER, SCALED_METER];

fn read_acceptance_logs(bed: &Testbed) -> Result<()> {
    let names = bed.recorder.with(|history| history.meter_rows.iter().cloned().collect());
    for server in &bed.servers {
        let entries = acceptance_log::read(&bed.dir, server.number, &names)?;
        let entries = entries.into_iter().filter(|entry| !JUDGED_APART.contains(&entry.row.meter.as_str()));
        bed.recorder.with(|history| history.spooled.extend(entries));
    }
    Ok(())
}

async fn read_tables(bed: &Testbed) -> Result<()> {
    let database = &bed.database;
    let horizon = horizon(bed).await?;
    let mut tables = judge::database::read(&database.url().await).await?;
    let scaled = tables.rows.iter().filter(|row| row.meter == SCALED_METER).cloned().collect();
    tables.rows.retain(|row| !JUDGED_APART.contains(&row.meter.as_str()));
    tables.missed.retain(|row| !JUDGED_APART.contains(&row.meter.as_str()));
    tables.schedules.duties.retain(|meter, _| !JUDGED_APART.contains(&meter.as_str()));
    let meters = database.query("SELECT meter_id, name FROM meter").await?;
    let commands = database.query("SELECT command_id, idempotency_key FROM command").await?;
    let audit = database.query("SELECT what FROM audit WHERE is_done").await?;
    let closed = format!(
        "SELECT m.name, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', x.slot) DIV 1000, \
         TIMESTAMPDIFF(MICROSECOND, '1970-01-01', x.at) DIV 1000 \
         FROM missed x JOIN meter m USING (meter_id) WHERE m.name LIKE '{SOURCE}-%'"
    );
    let closed: Vec<(String, Ms, Ms)> = database.query(&closed).await?;
    bed.recorder.with(|history| {
        for (meter, slot, at) in closed {
            history.closed.entry(meter).or_default().insert(slot, at);
        }
        history.profiles.rows = scaled;
        (history.horizon, history.tables) = (horizon, tables);
        (history.meter_rows, history.command_rows, history.audit_rows) = (meters, commands, audit);
    });
    Ok(())
}
