//! The ledger of a plant that takes many statements. Work is measured in the rows that the server reads.

use super::WriteAll as _;
use base::config;
use sql::connection::cell;

use super::ledger::{duty, plant, settings, slot, sweep, until};
use super::{NINE, QUARTER, miss, reading};
use ledger::ROWS_PER_QUERY;
use ledger::count_slots;
use ledger::{DutyRow, Ledger, LedgerQuery};
use reading_store::testing::{TestDatabase, numbers};

const UNACCOUNTED: &str = "SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted'";

async fn counter(ledger: &mut Ledger, names: &str) -> u64 {
    let rows = ledger.session().query_text(format!("SHOW SESSION STATUS LIKE '{names}'")).await.unwrap();
    rows.iter().map(|row| cell::<u64>(row, "Value").unwrap()).sum()
}

fn duties(meters: u64) -> Vec<DutyRow> {
    (1..=meters).map(|meter| duty(meter, 0, None)).collect()
}

fn small_pages() -> config::Ledger {
    config::Ledger { batch_rows: 100, ..settings() }
}

#[tokio::test]
async fn closing_an_outage_reads_each_slot_once_and_returns_in_parts() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut ledger) = plant(&db, &small_pages(), &duties(1_000), 4).await;
    let limits = until(NINE + 4 * QUARTER);
    let before = counter(&mut ledger, "Handler_read%").await;
    let first = ledger.sweep(7, &limits).await.unwrap();
    let rest = sweep(&mut ledger, &limits).await;
    let reads = counter(&mut ledger, "Handler_read%").await - before;
    assert!(reads < 10 * 4_000, "{reads} rows were read for 4,000 slots");
    assert_eq!((first.horizon, first.missed.len(), rest), (NINE, 100, 3_900));
    assert_eq!(db.sql(UNACCOUNTED).await, ["0"]);
}

#[tokio::test]
async fn pages_of_any_size_leave_out_no_duty_of_any_schedule() {
    let changed = NINE + QUARTER;
    let mut duties = vec![duty(u64::MAX, 0, None)];
    for meter in [1, 2, 3, 1 << 40] {
        duties.extend([duty(meter, 0, Some(changed)), duty(meter, changed, None)]);
        duties.push(DutyRow { schedule: 6, ..duty(meter + 10, 0, None) });
    }
    for batch_rows in [1, 6, 18] {
        let Some(db) = TestDatabase::shared().await else { return };
        let (_, mut ledger) = plant(&db, &config::Ledger { batch_rows, ..settings() }, &duties, 2).await;
        ledger.write_slots(7, 6, (NINE, changed), &[slot(NINE)]).await.unwrap();
        assert_eq!(sweep(&mut ledger, &until(NINE + 2 * QUARTER)).await, 5 * 2 + 4);
        assert_eq!(db.sql(UNACCOUNTED).await, ["0"]);
    }
}

#[tokio::test]
async fn an_unfinished_sweep_keeps_to_a_limit_that_has_moved_back() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut ledger) = plant(&db, &small_pages(), &duties(200), 2).await;
    ledger.sweep(7, &until(NINE + 2 * QUARTER)).await.unwrap();
    sweep(&mut ledger, &until(NINE + QUARTER)).await;
    assert_eq!(db.sql("SELECT COUNT(*) FROM missed GROUP BY slot ORDER BY slot").await, ["200", "50"]);
    assert_eq!(db.sql(UNACCOUNTED).await, ["0"]);
}

#[tokio::test]
async fn a_page_that_failed_is_swept_again() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (_, mut ledger) = plant(&db, &small_pages(), &duties(300), 1).await;
    let limits = until(NINE + QUARTER);
    db.sql("ALTER TABLE missed ADD CONSTRAINT refusal CHECK (meter_id <> 150)").await;
    ledger.sweep(7, &limits).await.unwrap();
    ledger.sweep(7, &limits).await.unwrap_err();
    db.sql("ALTER TABLE missed DROP CONSTRAINT refusal").await;
    assert_eq!(sweep(&mut ledger, &limits).await, 200);
}

#[tokio::test]
async fn counts_of_more_slots_than_one_statement_takes_add_up() {
    let Some(db) = TestDatabase::shared().await else { return };
    let meters = ROWS_PER_QUERY as u64 / 50 + 10;
    let end = NINE + 50 * QUARTER;
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties(meters), 50).await;
    let first = [reading(1, NINE, 5), miss(2, NINE, "garbled")];
    let last = [reading(meters, NINE, 5), miss(meters - 1, NINE, "garbled")];
    writer.write_all(&[first, last].concat()).await.unwrap();
    assert_eq!(ledger.count_unaccounted(NINE, end).await.unwrap(), meters * 50 - 4);
    let totals = count_slots(ledger.session(), NINE..end, 0..=u64::MAX).await.unwrap();
    let counts: Vec<_> = totals.iter().map(|total| (total.reason.as_str(), total.counts)).collect();
    let of_nine = vec![("", [meters - 2, 2, 0, 0, 0]), ("garbled", [2, 0, 0, 0, 2])];
    assert_eq!(counts, [of_nine, vec![("", [meters, 0, 0, 0, 0]); 49]].concat());
    let query = LedgerQuery::new(&db.config(), &settings());
    let ended = query.ended_slots((NINE, end), (2, meters)).await.unwrap();
    assert_eq!(Vec::from_iter(ended.iter().map(|slot| slot.meter)), [2, meters - 1]);
}

#[tokio::test]
async fn a_schedule_is_needed_as_long_as_a_duty_on_any_page_lasts() {
    let Some(db) = TestDatabase::shared().await else { return };
    let last = ROWS_PER_QUERY as u64 + 1;
    let (_, mut ledger) = plant(&db, &settings(), &[duty(1, 0, Some(NINE + 999))], 1).await;
    db.sql(&format!("INSERT INTO duty SELECT n + 1, '2026-01-01', '2026-02-01', 5, 3, '' FROM {} t", numbers(last)))
        .await;
    let mut needed = async || Vec::from_iter(ledger.generated_slots().await.unwrap().iter().map(|it| it.needed_until));
    assert_eq!(needed().await, [Some(NINE + 999)]);
    db.sql(&format!("UPDATE duty SET due_until = NULL WHERE meter_id = {last}")).await;
    assert_eq!(needed().await, [None]);
}
