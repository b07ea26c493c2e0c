//! Meters and places beside each other.

use api_messages::admin as api;
use api_messages::admin::heat_client::HeatClient;
use tonic::Code;

use super::town::{DAYS, Town};

/// A subject with `=` is a place.
fn request(subjects: &[&str], quantity: &str, days: u32) -> api::CompareRequest {
    let subject = |name: &&str| {
        if name.contains('=') {
            api::CompareSubject { selector: (*name).to_owned(), ..Default::default() }
        } else {
            api::CompareSubject { meter: (*name).to_owned(), ..Default::default() }
        }
    };
    let subjects = subjects.iter().map(subject).collect();
    api::CompareRequest { subjects, quantity: quantity.to_owned(), days, ..Default::default() }
}

fn totals(comparison: &api::CompareReply) -> Vec<Option<f64>> {
    comparison.series.iter().map(|series| series.total?.value).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn meters_and_places_are_compared_by_day_and_hour_with_their_gaps_and_within_the_area() {
    let Some(town) = Town::open(1, "").await else { return };
    town.store(|_, day| Some(day));
    town.analyse().await;
    let compare = async |request| town.heat().compare(request).await.map(tonic::Response::into_inner);

    let month = compare(request(&["station=N", "b2", ""], "", 30)).await.expect("energy");
    assert_eq!(totals(&month), [160.0, 20.0, 190.0].map(|kwh| Some(kwh * DAYS as f64)));
    let known = Vec::from_iter(month.series[1].values.iter().map(|day| day.value));
    assert_eq!(known, [vec![None; 30 - DAYS as usize], vec![Some(20.0); DAYS as usize]].concat());
    assert_eq!(month.series[1].place["household"], "2");

    let next_year = |ago: i64| town.day(ago).parse::<jiff::civil::Date>().expect("a day") + jiff::Span::new().years(1);
    let ahead = api::CompareRequest {
        from: next_year(10).to_string(),
        to: next_year(5).to_string(),
        year_before: true,
        unit: "GJ".to_owned(),
        ..request(&["station=S"], "energy", 0)
    };
    let ahead = compare(ahead).await.expect("the year before");
    assert_eq!(totals(&ahead), [None]);
    assert!(ahead.series[0].earlier_values.iter().any(|day| day.value == Some(0.108)), "{ahead:?}");

    let hours = compare(request(&["a1", "a2", "b1"], "temp_difference", 2)).await.expect("hours");
    assert_eq!(totals(&hours), [Some(30.0); 3]);
    let read = hours.series[0].values.iter().enumerate().filter(|(_, hour)| hour.value.is_some());
    assert_eq!(Vec::from_iter(read.map(|(number, _)| number)), [0, 24]);

    for unknown in ["a9", "station=W"] {
        let refusal = compare(request(&["a1", unknown], "", 0)).await.expect_err("it is unknown");
        assert_eq!(refusal.code(), Code::NotFound);
    }
    let mut south = HeatClient::new(town.console_of("south", "--role viewer --area station=S"));
    let seen = south.compare(request(&["", "station=N"], "", 10)).await.expect("their area").into_inner();
    assert_eq!(totals(&seen), [Some(300.0), None]);
    assert_eq!(south.compare(request(&["b1", "a1"], "power", 2)).await.expect_err("not theirs").code(), Code::NotFound);
}
