//! Query plans after an import, while the statistics are still those of the empty table.
//!
//! Each query has its own hint: `eq_range_index_dive_limit = 0` for the whole session slows down joins with `reading`.

use sql::connection::cell;

use billing_store::BillingStore;
use heat_store::{HeatStore, Members, PlaceDay, Places};
use reading_store::testing::{TestDatabase, numbers};
use reading_store::{MeterCondition, Reader};

const ROWS: u64 = 5_000;

async fn rows_read(store: &mut HeatStore) -> u64 {
    let rows = store.session.query_text("SHOW SESSION STATUS LIKE 'Handler_read%'".to_owned()).await.unwrap();
    rows.iter().map(|row| cell::<u64>(row, "Value").unwrap()).sum()
}

async fn scans<T>(store: &mut HeatStore, lookup: impl AsyncFnOnce(&mut HeatStore) -> T) -> bool {
    let before = rows_read(store).await;
    lookup(store).await;
    rows_read(store).await - before >= ROWS
}

#[tokio::test]
async fn batches_of_keys_are_looked_up_without_a_scan_whatever_the_statistics() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let ids = Vec::from_iter(ROWS + 1..=ROWS + 500);
    let keys = Vec::from_iter(ids.iter().map(|id| u128::from(*id).to_le_bytes()));
    for (table, columns, values) in [
        ("household_entry", "place_key, building_key", "n, n"),
        ("billing_edit", "meter_id, what_parameters", "n, '{}'"),
        ("heat_place", "place_id, parent_id, household", "n, n, n"),
        ("heat_meter", "meter_id, place_id, site_id", "n, n, n"),
        ("finding", "meter_id, is_open, evidence", "n, 1, '[]'"),
    ] {
        db.sql(&format!("ALTER TABLE {table} STATS_AUTO_RECALC = 0")).await;
        db.sql(&format!("INSERT IGNORE INTO {table} ({columns}) SELECT {values} FROM {} t", numbers(ROWS))).await;
        assert_eq!(db.sql(&format!("SELECT COUNT(*) FROM {table}")).await, [ROWS.to_string()], "{table}");
    }
    let store = &mut HeatStore::from(BillingStore::open(&Reader::new(db.config())).await.unwrap());
    let home = [MeterCondition::new("household", "7")];
    let lookups = [
        ("households", scans(store, async |it| it.households_at(&keys).await.unwrap()).await),
        ("buildings", scans(store, async |it| it.households_in(&keys).await.unwrap()).await),
        ("edits", scans(store, async |it| it.edits_in_effect(&ids).await.unwrap()).await),
        ("places", scans(store, async |it| it.heat_places(Places::Within(&ids)).await.unwrap()).await),
        ("homes", scans(store, async |it| it.heat_places(Places::Selected(6, &home)).await.unwrap()).await),
        ("sites", scans(store, async |it| it.members(Members::OfSites(&ids)).await.unwrap()).await),
        ("members", scans(store, async |it| it.members(Members::OfMeters(&ids)).await.unwrap()).await),
        ("findings", scans(store, async |it| it.open_findings_of(&ids).await.unwrap()).await),
    ];
    assert!(lookups.iter().all(|(_, scans)| !scans), "{lookups:?}");
}

#[tokio::test]
async fn one_day_of_many_meters_is_read_without_their_other_days() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let days = "n % 1200, '2026-01-01' + INTERVAL n DIV 1200 DAY";
    db.sql(&format!("INSERT IGNORE INTO heat_meter_day (meter_id, day) SELECT {days} FROM {} t", numbers(8 * ROWS)))
        .await;
    db.sql("ANALYZE TABLE heat_meter_day").await;
    let ids = Vec::from_iter(0..1_200);
    let day = billing::Days::parse("2026-01-09", "2026-01-10").unwrap();
    let store = &mut HeatStore::from(BillingStore::open(&Reader::new(db.config())).await.unwrap());
    assert!(!scans(store, async |it| assert_eq!(it.heat_days(&ids, day).await.unwrap().len(), 1_200)).await);
}

#[tokio::test]
async fn several_sessions_read_and_add_up_what_one_does() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let reader = Reader::new(db.config());
    let all_days = billing::Days::parse("2026-01-01", "2026-01-08").unwrap();
    let store = &mut HeatStore::from(BillingStore::open(&reader).await.unwrap());
    let unit = |n: usize| billing::Place::of([("building", (n / 3).to_string()), ("unit", (n % 3).to_string())]);
    let units = Vec::from_iter((0..1_800).map(unit));
    let energy = |day: usize| 4_000_000_000_001 + i64::try_from(day).unwrap();
    let sums = |day| heat::Sums { energy: energy(day), ..Default::default() };
    let days = units
        .iter()
        .flat_map(|it| (0..7).map(move |day| (it.clone(), PlaceDay { place: it.id(), day, sums: sums(day) })));
    store.set_unit_days(all_days, &Vec::from_iter(days)).await.unwrap();
    let days = billing::Days::parse("2026-01-02", "2026-01-07").unwrap();
    for (sessions, count) in [(0, 10), (3, 10), (3, 2), (3, 0), (0, 1_001), (3, 1_700)] {
        store.add_sessions(&reader, sessions).await;
        let units = &units[..count];
        let times = i64::try_from(count).unwrap();
        let sums = store.sum_of_units(units, days).await.unwrap();
        assert_eq!(Vec::from_iter(sums.iter().map(|sums| sums.energy)), [1, 2, 3, 4, 5].map(|day| energy(day) * times));
        let stored = store.unit_days(&Vec::from_iter(units.iter().map(billing::Place::id)), days).await.unwrap();
        assert_eq!((store.extra_sessions.len(), stored.len()), (sessions, 5 * count));
    }
}

#[tokio::test]
async fn each_sum_of_a_place_is_read_as_it_was_written() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let store = &mut HeatStore::from(BillingStore::open(&Reader::new(db.config())).await.unwrap());
    let unit = billing::Place::of([("unit", "1")]);
    let days = billing::Days::parse("2026-01-01", "2026-01-03").unwrap();
    let sums = heat::Sums {
        energy: 2,
        estimated_energy: 3,
        volume: 4,
        estimated_volume: 5,
        energy_with_volume: 6,
        energy_with_area: 7,
        weight: 8,
        weighted_supply: 9,
        weighted_return: 10,
        area_days: 11,
        meter_days: 12,
        rooms: heat::RoomSums { classes: [13, 14, 15, 16, 17], temperature: 18, target: 19 },
    };
    let day = PlaceDay { place: unit.id(), day: 1, sums };
    store.set_place_days(days, &[day]).await.unwrap();
    store.set_unit_days(days, &[(unit.clone(), day)]).await.unwrap();
    assert_eq!(store.place_days(&[unit.id()], days).await.unwrap(), [day]);
    assert_eq!(store.unit_days(&[unit.id()], days).await.unwrap(), [day]);
    assert_eq!(store.sum_of_units(&[unit], days).await.unwrap(), [heat::Sums::default(), sums]);
}
