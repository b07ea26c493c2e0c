use heat::{DaySummary, RoomDay, RoomSums, Sums};
use jiff::civil::date;

use super::{NINE, QUARTER, WriteAll as _, reading};
use billing_store::BillingStore;
use heat_store::{HeatDay, HeatStore, PlaceDay};
use reading_store::heat_requests::{Request, Step};
use reading_store::testing::TestDatabase;

#[tokio::test]
async fn samples_are_thinned_alike_however_many_pages_their_readings_fill() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    // The first page ends within meter 2.
    let seconds = [(1, 1_800), (2, 54_000), (3, 900)].map(|(meter, count)| (0..count).map(move |nth| (meter, nth)));
    let records: Vec<_> =
        seconds.into_iter().flatten().map(|(meter, nth)| reading(meter, NINE + nth * 1_000, 1)).collect();
    writer.write_all(&records).await.unwrap();
    let samples = HeatStore::from(BillingStore::from(writer.session))
        .samples(&[1, 2, 3], (NINE, NINE + 96 * QUARTER))
        .await
        .unwrap();
    let quarters = |meter| Vec::from_iter(samples[&meter].iter().map(|sample| (sample.at - NINE) / QUARTER));
    assert_eq!([1, 2, 3].map(quarters), [2, 60, 1].map(|count| Vec::from_iter(0..count)));
}

#[tokio::test]
async fn a_request_that_comes_during_an_analysis_stays_and_a_deposed_leader_stores_nothing() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut store = HeatStore::from(BillingStore::from(db.migrated().await.session));
    let [first, second] = [1, 2].map(|day| Some(date(2026, 11, day)));
    for request in [Request::meter(7, second), Request::meter(7, first), Request::meter(8, None)] {
        store.request_analysis(vec![request]).await.unwrap();
    }
    let taken = store.next_requests(Step::Meter, 0, 1).await.unwrap();
    assert_eq!(taken.subjects, [(7, first)].into());
    store.request_analysis(vec![Request::meter(7, second)]).await.unwrap();
    store.finish_requests(&taken, Vec::new()).await.unwrap();
    assert_eq!(store.next_requests(Step::Meter, 0, 9).await.unwrap().subjects, [(7, second), (8, None)].into());
    assert!(!store.begin_results(&taken).await.unwrap());
}

#[tokio::test]
async fn days_are_read_as_they_were_written() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut store = HeatStore::from(BillingStore::from(db.migrated().await.session));
    let period = billing::Days::parse("2026-01-01", "2026-01-08").unwrap();
    let summary = DaySummary {
        energy: Some(1_000),
        estimated_energy: 2,
        volume: Some(3_000),
        estimated_volume: 4,
        supply: Some(50),
        return_: Some(6),
        still_supply: Some(7),
        still_return: Some(8),
        base_flow: Some(32),
        counted_energy: Some(9),
        counted_volume: Some(10),
        implied_energy: Some(11),
        closed_volume: 12,
        intervals: 13,
        observed_minutes: 14,
        flow_minutes: 15,
        reversed_minutes: 16,
        closed_minutes: 17,
        room: Some(RoomDay { mean: 18, target: 19 }),
    };
    let rooms = RoomSums { classes: [20, 21, 22, 23, 24], temperature: 25, target: 26 };
    let sums = Sums { energy_with_volume: 27, energy_with_area: 28, area_days: 29, rooms, ..Sums::of(&summary) };
    let meter = HeatDay { meter: 30, day: 5, place: 31, summary };
    let place = PlaceDay { place: 31, day: 5, sums };
    store.set_heat_days(period, &[meter]).await.unwrap();
    store.set_place_days(period, &[place]).await.unwrap();
    assert_eq!(store.heat_days(&[30], period).await.unwrap(), [meter]);
    assert_eq!(Sums::of(&store.heat_days_to_add(&[30], period).await.unwrap()[0].summary), Sums::of(&summary));
    assert_eq!(store.place_days(&[31], period).await.unwrap(), [place]);
}
