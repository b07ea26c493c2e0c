use jiff::civil::date;

use super::{NINE, QUARTER, reading};
use crate::testing::TestDatabase;
use crate::{BillingStore, Request, Step};

#[tokio::test]
async fn samples_are_thinned_alike_however_many_pages_their_readings_fill() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    // The first page ends within meter 2.
    let seconds = [(1, 1_800), (2, 54_000), (3, 900)].map(|(meter, count)| (0..count).map(move |nth| (meter, nth)));
    let records: Vec<_> =
        seconds.into_iter().flatten().map(|(meter, nth)| reading(meter, NINE + nth * 1_000, 1)).collect();
    writer.write_all(&records).await.unwrap();
    let samples = BillingStore::from(writer.session).samples(&[1, 2, 3], (NINE, NINE + 96 * QUARTER)).await.unwrap();
    let quarters = |meter| Vec::from_iter(samples[&meter].iter().map(|sample| (sample.at - NINE) / QUARTER));
    assert_eq!([1, 2, 3].map(quarters), [2, 60, 1].map(|count| Vec::from_iter(0..count)));
}

#[tokio::test]
async fn a_request_that_comes_during_an_analysis_stays_and_a_deposed_leader_stores_nothing() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut store = BillingStore::from(db.migrated().await.session);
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
