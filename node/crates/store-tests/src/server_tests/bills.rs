use billing::{Counter, Days};
use jiff::civil::{Date, date};
use plant_state::UnixMillis;

use super::registry_tables::meter;
use super::{NINE, QUARTER, WriteAll as _, reading};
use billing_store::BillingStore;
use reading_store::testing::TestDatabase;
use reading_store::{PlantZone, Reader, RegistryChanges, Session, roll_up, update_registry};

async fn move_to(session: &mut Session, household: &str, today: Date) {
    let mut row = meter(1, "m1", 900);
    row.labels.places[5] = household.to_owned();
    update_registry(session, &RegistryChanges { meters: vec![row], today: Some(today), ..Default::default() })
        .await
        .unwrap();
}

#[tokio::test]
async fn a_meter_keeps_the_labels_that_it_had_before_each_day_of_a_move() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.migrated().await.session;
    for (household, day) in [("", 1), ("401", 2), ("401", 3), ("typo", 4), ("402", 4), ("403", 9)] {
        move_to(&mut session, household, date(2026, 11, day)).await;
    }
    let mut store = BillingStore::open(&Reader::new(db.config())).await.unwrap();
    let changes = store.label_changes(&[1]).await.unwrap();
    let shown: Vec<_> =
        changes.iter().map(|(_, day, labels)| format!("{day} {} {}", labels["household"], labels["riser"])).collect();
    assert_eq!(shown, ["2026-11-04 401 east", "2026-11-09 402 east"]);
    assert_eq!(store.relabelled_since(date(2026, 11, 8)).await.unwrap(), [1]);
    assert_eq!(store.relabelled_since(date(2026, 11, 9)).await.unwrap(), [0; 0]);
}

#[tokio::test]
async fn a_day_has_the_same_registers_before_and_after_its_rollup() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let records: Vec<_> = (0..100).map(|nth| reading(1, NINE + nth * QUARTER, 1_000 + nth as i64)).collect();
    writer.write_all(&records).await.unwrap();
    let zone = PlantZone::utc();
    let days = Days { from: date(2026, 11, 20), to: date(2026, 11, 30) };
    let mut store = BillingStore::open(&Reader::new(db.config())).await.unwrap();
    let before = store.registers(Counter::Energy, &[1], days, &zone).await.unwrap();
    assert_eq!(before.iter().map(|register| register.value).collect::<Vec<_>>(), [1_000, 1_059, 1_060, 1_099]);
    while roll_up(&mut writer.session, &zone, UnixMillis(base::clock::cluster_now().0.max(NINE) + 960 * QUARTER))
        .await
        .unwrap()
    {}
    db.sql("DELETE FROM reading").await;
    assert_eq!(store.registers(Counter::Energy, &[1], days, &zone).await.unwrap(), before);
}
