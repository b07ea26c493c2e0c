use heat::{DaySummary, Sums};
use jiff::civil::{Date, date};

use super::*;

const KWH: i64 = 3_600_000;
const TODAY: Date = date(2029, 6, 10);
const HOUR_MS: u64 = 3_600_000;

fn request(from: &str, to: &str, step: &str) -> api::CompareRequest {
    api::CompareRequest {
        subjects: vec![api::CompareSubject { meter: "m1".to_owned(), ..Default::default() }],
        quantity: if step == "hour" { "supply_temp" } else { "energy" }.to_owned(),
        from: from.to_owned(),
        to: to.to_owned(),
        step: step.to_owned(),
        year_before: true,
        ..Default::default()
    }
}

fn in_berlin(request: &api::CompareRequest) -> Comparison {
    let plan = Plan::new(request, TODAY, TODAY).expect("a plan");
    Comparison::new(plan, Unit::KWH, &PlantZone::new("Europe/Berlin"), u64::MAX)
}

/// The series of a meter that takes so many kWh on each day.
fn energy(request: &api::CompareRequest, kwh: impl Fn(Date) -> Option<i64>) -> api::ComparedSeries {
    let comparison = in_berlin(request);
    let of_day = |day: Date| Sums::of(&DaySummary { energy: kwh(day).map(|kwh| kwh * KWH), ..Default::default() });
    let of_year = |year: &Timeline| Values::of_days(year, year.period.each().map(of_day).collect());
    comparison.series(&Vec::from_iter(comparison.years().iter().map(of_year)))
}

fn numbers(values: &[api::ComparedValue]) -> Vec<Option<f64>> {
    values.iter().map(|value| value.value).collect()
}

#[test]
fn a_leap_day_has_no_counterpart_and_counts_in_its_month() {
    let day_of_month = |day: Date| Some(day.day().into());
    let leap = energy(&request("2028-02-28", "2028-03-02", "day"), day_of_month);
    assert_eq!(numbers(&leap.earlier_values), [Some(28.0), None, Some(1.0)]);
    let after = energy(&request("2029-02-28", "2029-03-02", "day"), day_of_month);
    assert_eq!(numbers(&after.earlier_values), [Some(28.0), Some(1.0)]);
    let alone = energy(&request("2028-02-29", "2028-03-01", "day"), day_of_month);
    assert_eq!(numbers(&alone.earlier_values), [None]);
    let months = energy(&request("2029-02-01", "2029-04-01", "month"), |_| Some(1));
    assert_eq!(numbers(&months.earlier_values), [Some(29.0), Some(31.0)]);
    assert_eq!(months.change, Some(0.0));
}

#[test]
fn a_gap_is_no_zero_and_no_saving() {
    let kwh = |day: Date| match (day.year(), day.month(), day.day()) {
        (2029, 1, 11..) | (2029, 2, _) => None,
        (2029, ..) => Some(15),
        _ => Some(10),
    };
    let series = energy(&request("2029-01-01", "2029-04-01", "month"), kwh);
    assert_eq!(numbers(&series.values), [Some(150.0), None, Some(465.0)]);
    assert_eq!(Vec::from_iter(series.values.iter().map(|month| month.is_partial)), [true, false, false]);
    assert!(series.total.is_some_and(|total| total.is_partial));
    assert_eq!(series.change, Some(0.5));
}

#[test]
fn hours_are_paired_by_the_clock_where_it_is_changed() {
    let steps = |from: &str, to: &str| in_berlin(&request(from, to, "hour")).steps();
    assert_eq!(steps("2028-03-26", "2028-03-27").len(), 23);
    let after_spring = steps("2029-03-26", "2029-03-27");
    assert_eq!(after_spring.iter().position(|hour| hour.earlier_begin == 0), Some(2));
    let autumn = steps("2028-10-29", "2028-10-30");
    assert_eq!(autumn.iter().position(|hour| hour.end - hour.begin == 2 * HOUR_MS), Some(2));
}

#[test]
fn the_step_follows_the_period_and_only_hours_include_today() {
    let chosen = |quantity: &str, days: u32| {
        let request = api::CompareRequest { quantity: quantity.to_owned(), days, ..request("", "", "") };
        let reply = in_berlin(&request).reply(Vec::new());
        format!("{} to {}", reply.step, reply.to)
    };
    assert_eq!(chosen("power", 7), "hour to 2029-06-11");
    assert_eq!(chosen("power", 8), "day to 2029-06-10");
    assert_eq!(chosen("energy", 7), "day to 2029-06-10");
    assert_eq!(chosen("energy", 365), "month to 2029-06-10");
}

#[test]
fn what_cannot_be_compared_is_refused() {
    let refusal = |request: api::CompareRequest| Plan::new(&request, TODAY, TODAY).expect_err("a refusal").code;
    let hours = request("", "", "hour");
    let plants = |count: usize| api::CompareRequest { subjects: vec![Default::default(); count], ..hours.clone() };
    assert_eq!(refusal(plants(0)), "compare-subjects-wrong");
    assert_eq!(refusal(plants(9)), "compare-subjects-wrong");
    assert_eq!(refusal(plants(8)), "compare-hours-of-place");
    assert_eq!(refusal(hours.clone()), "compare-hours-too-many");
    assert_eq!(refusal(api::CompareRequest { quantity: String::new(), ..hours }), "compare-hours-of-amount");
    assert_eq!(refusal(api::CompareRequest { days: u32::MAX, ..request("", "", "") }), "heat-period-too-long");
    assert_eq!(refusal(request("2029-01-02", "2029-01-01", "")), "bill-span-empty");
    assert_eq!(refusal(request("", "", "week")), "step-unknown");
}
