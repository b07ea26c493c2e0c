use api_messages::peer::spool_record::Content;
use base::clock::cluster_now;
use base::config;

use super::{NINE, QUARTER, WriteAll as _, miss, reading};
use ledger::{DutyRow, GeneratedSlots, Ledger, LedgerError, ScheduleRow, SlotRow, SweepLimits};
use reading_store::testing::TestDatabase;
use reading_store::{DatabaseError, RecordWriter};

const LEDGER_PAGE: &str = include_str!("../../../../../docs/reference/ledger.md");
const OUTCOMES: &str = "SELECT outcome, COUNT(*) FROM slot_ledger GROUP BY outcome ORDER BY outcome";
const MISSED: &str = "SELECT meter_id, (TIMESTAMPDIFF(SECOND, '2026-11-23 09:00:00', slot)) DIV 900, reason FROM missed \
                     ORDER BY meter_id, slot";

/// The query of that name in docs/reference/ledger.md.
fn documented_query(name: &str) -> &'static str {
    let behind = LEDGER_PAGE.split_once(&format!("<!-- query: {name} -->\n```sql\n")).unwrap().1;
    behind.split_once("\n```").unwrap().0
}

async fn unaccounted(db: &TestDatabase) -> String {
    db.sql(documented_query("unaccounted")).await.concat()
}

pub fn settings() -> config::Ledger {
    config::Ledger::default()
}

async fn open_ledger(db: &TestDatabase, settings: &config::Ledger) -> Ledger {
    Ledger::open(&db.config(), settings, "plant", NINE).await.unwrap().0
}

pub fn duty(meter: u64, from: u64, until: Option<u64>) -> DutyRow {
    DutyRow { meter, from, until, schedule: 5, line: 3, model: "pulse".to_owned() }
}

fn quarters() -> ScheduleRow {
    ScheduleRow { id: 5, expression: "every 15m".to_owned(), calendar: String::new() }
}

pub fn slot(begin: u64) -> SlotRow {
    SlotRow { begin, end: begin + QUARTER, on_time_until: begin + 600_000, priority: 2, freeze: None }
}

/// A ledger with these duties, as of entry 7 of the log, and with a slot each quarter of an hour from nine on.
pub async fn plant(
    db: &TestDatabase,
    settings: &config::Ledger,
    duties: &[DutyRow],
    slots: u64,
) -> (RecordWriter, Ledger) {
    let writer = db.migrated().await;
    let mut ledger = open_ledger(db, settings).await;
    ledger.write_duties(0, 7, &[quarters()], duties).await.unwrap();
    let slot_rows: Vec<_> = (0..slots).map(|n| slot(NINE + n * QUARTER)).collect();
    ledger.write_slots(7, 5, (NINE, NINE + slots * QUARTER), &slot_rows).await.unwrap();
    (writer, ledger)
}

pub fn until(limit: u64) -> SweepLimits {
    SweepLimits { limit, ..SweepLimits::default() }
}

/// Sweeps as far as `limits` allow. Returns how many slots are missed from now on.
pub async fn sweep(ledger: &mut Ledger, limits: &SweepLimits) -> u64 {
    let mut missed = 0;
    loop {
        let swept = ledger.sweep(7, limits).await.unwrap();
        missed += swept.missed.len() as u64;
        if swept.horizon >= limits.limit {
            return missed;
        }
    }
}

#[tokio::test]
async fn every_due_slot_has_one_outcome_and_the_documented_query_finds_what_has_none() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties: Vec<_> = (1..=2).map(|meter| duty(meter, 0, None)).collect();
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 4).await;
    let now = cluster_now().0;
    ledger.write_slots(7, 5, (now - 60_000, now), &[slot(now - 60_000)]).await.unwrap();
    let mut late = reading(1, NINE + QUARTER, 6);
    late.at = NINE + QUARTER + 700_000;
    let mut filled = reading(1, NINE + 2 * QUARTER, 7);
    if let Some(Content::Reading(reading)) = &mut filled.content {
        reading.quality = 4096;
    }
    let failed = miss(1, NINE + 3 * QUARTER, "no-answer");
    writer.write_all(&[reading(1, NINE, 5), late, filled, failed]).await.unwrap();
    assert_eq!(db.sql(OUTCOMES).await.join(" "), "backfilled|1 late|1 missed|1 on-time|1 open|2 waiting|4");

    assert_eq!(sweep(&mut ledger, &until(NINE + 2 * QUARTER)).await, 2);
    assert_eq!(db.sql(OUTCOMES).await.join(" "), "backfilled|1 late|1 missed|3 on-time|1 open|2 waiting|2");
    assert_eq!(db.sql(MISSED).await, ["1|3|no-answer", "2|0|no-owner", "2|1|no-owner"]);
    assert_eq!(unaccounted(&db).await, "0");

    db.sql("DELETE FROM missed WHERE meter_id = 2").await;
    assert_eq!(unaccounted(&db).await, "2");
    assert_eq!(ledger.count_unaccounted(NINE, NINE + QUARTER).await.unwrap(), 1);
    for name in ["success by line and hour", "unread"] {
        db.sql(documented_query(name)).await;
    }
}

#[tokio::test]
async fn a_sweep_repeated_or_beside_another_changes_nothing_more() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties: Vec<_> = (1..=300).map(|meter| duty(meter, 0, None)).collect();
    let settings = config::Ledger { batch_rows: 100, moments_per_sweep: 1, ..settings() };
    let (_, mut one) = plant(&db, &settings, &duties, 3).await;
    let mut two = open_ledger(&db, &settings).await;
    let limits = until(NINE + 3 * QUARTER);
    let (first, second) = tokio::join!(sweep(&mut one, &limits), sweep(&mut two, &limits));
    assert_eq!(first + second, 900);
    assert_eq!(sweep(&mut one, &limits).await, 0);
    assert_eq!(db.sql("SELECT COUNT(*) FROM missed").await, ["900"]);
    assert_eq!(unaccounted(&db).await, "0");
    assert_eq!(sweep(&mut one, &until(NINE)).await, 0);
    assert_eq!(db.sql("SELECT horizon = '2026-11-23 09:45:00' FROM ledger_horizon").await, ["1"]);
}

#[tokio::test]
async fn readings_written_during_a_sweep_replace_missed_slots_and_no_slot_is_left_out() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties: Vec<_> = (1..=2_000).map(|meter| duty(meter, 0, None)).collect();
    let settings = config::Ledger { batch_rows: 200, ..settings() };
    let (mut writer, mut ledger) = plant(&db, &settings, &duties, 2).await;
    let write = async {
        let all: Vec<_> = (1..=2_000).map(|meter| reading(meter, NINE, 5)).collect();
        for part in all.chunks(250) {
            while let Err(DatabaseError::Retry(_)) = writer.write_all(part).await {}
        }
    };
    let limits = until(NINE + QUARTER);
    let close = async {
        loop {
            match ledger.sweep(7, &limits).await {
                Ok(swept) if swept.horizon >= limits.limit => return,
                Ok(_) | Err(LedgerError::Database(DatabaseError::Retry(_))) => {}
                Err(error) => panic!("{error}"),
            }
        }
    };
    tokio::join!(write, close);
    assert_eq!(db.sql(OUTCOMES).await, ["on-time|2000", "waiting|2000"]);
    let beside = "SELECT COUNT(*) FROM missed m JOIN reading r ON r.meter_id = m.meter_id AND r.slot = m.slot";
    assert_eq!(db.sql(beside).await, ["0"]);
}

#[tokio::test]
async fn a_late_reading_replaces_the_missed_slot_of_a_sweep() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (mut writer, mut ledger) = plant(&db, &settings(), &[duty(1, 0, None)], 1).await;
    assert_eq!(sweep(&mut ledger, &until(NINE + QUARTER)).await, 1);
    let mark = "SELECT reason, node_id, line_id, attempts, epoch, kind FROM missed";
    assert_eq!(db.sql(mark).await, ["no-owner|0|3|0|0|1"]);
    let mut late = reading(1, NINE, 5);
    late.at = NINE + 8 * QUARTER;
    writer.write_all(&[late]).await.unwrap();
    assert_eq!(db.sql(OUTCOMES).await, ["late|1"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM missed").await, ["0"]);
}

#[tokio::test]
async fn a_duty_that_ended_during_a_slot_has_that_slot_and_not_the_next() {
    let Some(db) = TestDatabase::shared().await else { return };
    let middle = NINE + QUARTER + 60_000;
    let moved = DutyRow { line: 4, ..duty(1, middle, None) };
    let rows = [duty(1, 0, Some(middle)), moved, duty(2, 0, Some(NINE + QUARTER))];
    let (_, mut ledger) = plant(&db, &settings(), &rows, 3).await;
    sweep(&mut ledger, &until(NINE + 3 * QUARTER)).await;
    assert_eq!(db.sql(MISSED).await, ["1|0|no-owner", "1|1|duty-ended", "1|2|no-owner", "2|0|no-owner"]);
    assert_eq!(db.sql("SELECT line_id FROM missed WHERE meter_id = 1 ORDER BY slot").await, ["3", "3", "4"]);
    assert_eq!(unaccounted(&db).await, "0");
}

#[tokio::test]
async fn slots_that_a_lost_node_may_have_read_have_that_reason() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut ledger) = plant(&db, &settings(), &[duty(1, 0, None)], 3).await;
    let limits = SweepLimits { lost: vec![NINE + QUARTER + 30_000], grace: 20_000, ..until(NINE + 3 * QUARTER) };
    sweep(&mut ledger, &limits).await;
    assert_eq!(db.sql(MISSED).await, ["1|0|no-owner", "1|1|node-lost", "1|2|no-owner"]);
}

#[tokio::test]
async fn a_leader_with_an_older_entry_of_the_log_writes_and_closes_nothing() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut old) = plant(&db, &settings(), &[duty(1, 0, None)], 2).await;
    let (mut new, state) = Ledger::open(&db.config(), &settings(), "plant", NINE + 1).await.unwrap();
    assert_eq!((state.applied, state.begins), (7, NINE));
    assert_eq!(new.open_duties(0).await.unwrap(), [duty(1, 0, None)]);
    new.write_duties(7, 9, &[], &[duty(1, 0, Some(NINE + QUARTER))]).await.unwrap();
    let overtaken = |done: Result<(), LedgerError>| matches!(done, Err(LedgerError::Overtaken { .. }));
    assert!(overtaken(old.write_duties(7, 8, &[], &[duty(1, 0, None)]).await));
    assert!(overtaken(old.sweep(7, &until(NINE + QUARTER)).await.map(drop)));
    assert!(overtaken(old.write_slots(7, 5, (NINE, NINE), &[]).await));
    assert!(overtaken(new.write_duties(9, 8, &[], &[duty(1, 0, None)]).await));
    assert_eq!(db.sql("SELECT COUNT(*) FROM duty WHERE due_until IS NULL").await, ["0"]);
    assert_eq!(new.sweep(9, &until(NINE + QUARTER)).await.unwrap().missed.len(), 1);
}

#[tokio::test]
async fn the_ledger_of_another_cluster_is_begun_anew() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut old) = plant(&db, &settings(), &[duty(1, 0, None)], 1).await;
    let (_, state) = Ledger::open(&db.config(), &settings(), "other", NINE + QUARTER).await.unwrap();
    assert_eq!((state.applied, state.begins, state.horizon), (0, NINE + QUARTER, NINE + QUARTER));
    assert!(matches!(old.sweep(7, &until(NINE + QUARTER)).await, Err(LedgerError::Overtaken { .. })));
}

#[tokio::test]
async fn slots_are_generated_from_the_horizon_on_as_long_as_some_meter_is_due() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let mut ledger = open_ledger(&db, &settings()).await;
    let other = ScheduleRow { id: 6, ..quarters() };
    let past = DutyRow { schedule: 6, ..duty(2, 0, Some(NINE + 5)) };
    ledger.write_duties(0, 7, &[quarters(), other], &[duty(1, 0, None), past]).await.unwrap();
    let values = |slots: &GeneratedSlots| (slots.schedule, slots.to, slots.needed_until);
    let all = ledger.generated_slots().await.unwrap();
    assert_eq!(all.iter().map(values).collect::<Vec<_>>(), [(5, NINE, None), (6, NINE, Some(NINE + 5))]);
    ledger.write_slots(7, 5, (NINE, NINE + QUARTER), &[slot(NINE)]).await.unwrap();
    assert_eq!(ledger.generated_slots().await.unwrap().first().map(values), Some((5, NINE + QUARTER, None)));
}

#[tokio::test]
async fn old_slots_are_pruned_with_the_days_of_their_readings_and_are_not_unaccounted_for() {
    let Some(db) = TestDatabase::shared().await else { return };
    let rows = [duty(1, 0, None), duty(2, 0, Some(NINE + 1))];
    let (_, mut ledger) = plant(&db, &settings(), &rows, 2).await;
    ledger.prune(7, NINE + QUARTER).await.unwrap();
    assert_eq!(db.sql("SELECT COUNT(*) FROM schedule_slot").await, ["2"], "they are not closed");
    sweep(&mut ledger, &until(cluster_now().0)).await;
    // The readings of that day are gone: its partition never was.
    ledger.prune(7, 0).await.unwrap();
    assert_eq!(db.sql("SELECT COUNT(*) FROM schedule_slot").await, ["0"]);
    assert_eq!(db.sql("SELECT meter_id FROM duty").await, ["1"]);
    assert_eq!(unaccounted(&db).await, "0");
    assert_eq!(db.sql("SELECT begins > '2026-11-24' FROM ledger_horizon").await, ["1"]);
}
