//! Each joule has one payer or is known to have none, and the runs of a term add up.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn priced(allocation: &str) -> Building {
    Building::november(&[api::Tariff { heat_price: "1".into(), allocation: allocation.into(), ..tariff() }])
}

impl Building {
    fn entry(mut self, flat: &str, account: &str) -> Self {
        let place = if flat.is_empty() { place("3", "", "") } else { place("3", "1", flat) };
        self.entries.push(HouseholdEntry { place, account: Some(account.to_owned()), ..Default::default() });
        self
    }

    fn meter(mut self, flat: &str, kwh_a_day: i64) -> Self {
        self.meters.push((place("3", "1", flat), kwh_a_day * KWH));
        self
    }

    fn two_homes(self) -> Self {
        self.home("1", Some(50), Some(45)).home("2", Some(50), Some(45))
    }
}

fn number(text: &str) -> Decimal {
    text.parse().expect("a number")
}

#[test]
fn a_balance_has_losses_vacant_homes_and_what_nobody_pays() {
    let building = priced("").two_homes().main("", 120 * KWH).meter("3", 5).entry("3", "").meter("4", 10);
    assert_eq!(building.balance(), "3600 2700 450 150 300 m5");
    assert_eq!(building.billed()[2..], ["150 150.00", "300 300.00 home-unknown"]);
    assert_eq!(priced("area").two_homes().main("", 100 * KWH).balance(), "3000 3000 0 0 0");
    let alone = || priced("").main("", 39 * KWH);
    assert_eq!(
        (alone().billed(), alone().balance()),
        (vec!["0 meter-unpaid".to_owned()], "1170 0 0 0 1170 m1".to_owned())
    );
    assert_eq!(alone().entry("", "").billed(), [""; 0], "it was declared");
}

#[test]
fn heat_is_not_billed_to_both_landlord_and_tenants() {
    let both = priced("").two_homes().main("", 100 * KWH).entry("", "L");
    assert_eq!(both.billed(), ["L 3000 3000.00 heat-billed-twice", "A1 1350 1350.00", "A2 1350 1350.00"]);
    assert_eq!((both.balance(), both.charged().1[0].repeated_kwh.as_str()), ("3000 3000 0 0 0".to_owned(), "2700"));
    let landlord = priced("").meter("1", 45).meter("2", 45).main("", 100 * KWH).entry("", "L");
    assert_eq!(
        (landlord.billed(), landlord.balance()),
        (vec!["L 3000 3000.00".to_owned()], "3000 3000 0 0 0".to_owned())
    );
}

#[test]
fn a_flat_without_its_label_is_not_taken_for_the_main_meter() {
    for allocation in ["", "meters", "area"] {
        let alone = priced(allocation).two_homes().main("", 40 * KWH);
        assert_eq!(alone.billed(), ["0 homes-above-main", "A1 1350 1350.00", "A2 1350 1350.00"], "{allocation}");
        assert_eq!(alone.balance(), "3900 2700 0 0 1200 m3");
        assert_eq!(alone.main("", 200 * KWH).billed()[0], "0 main-meters-several");
    }
    assert_eq!(priced("meters").two_homes().main("", 1_000 * KWH).billed()[0], "0 main-above-homes");
}

#[test]
fn only_a_settlement_lets_a_shared_main_meter_be_far_above_its_homes() {
    let mut building = priced("meters").two_homes().main("", 1_000 * KWH);
    building.row.status = vee::Status::Manual;
    assert_eq!(building.billed()[0], "0 main-above-homes", "a reading was typed");
    building.row.remarks.push(message_codes::Message { code: "settled".into(), ..Default::default() });
    assert_eq!(building.billed(), ["A1 15000 15000.00", "A2 15000 15000.00"]);
}

#[test]
fn two_main_meters_are_noticed_in_a_run_of_one_day() {
    let mut building = priced("area").two_homes().main("", 100 * KWH).main("", 45 * KWH);
    building.period = days("2026-11-01", "2026-11-02");
    (building.row.begin_at, building.row.end_at) = (1_793_491_200_000, 1_793_577_600_000);
    assert_eq!(building.billed()[0], "0 main-meters-several");
}

#[test]
fn gigajoules_are_billed_to_the_cent() {
    let in_gj = |allocation: &str| api::Tariff {
        heat_price: "44.45".into(),
        unit: "GJ".into(),
        allocation: allocation.into(),
        ..tariff()
    };
    let mut building = Building::november(&[in_gj("")]).main("", 700_000_000).entry("", "L");
    building.period = days("2026-11-01", "2026-11-02");
    let charge =
        |building: &Building| building.statements().pop().map(|statement| statement.charges[0].clone()).expect("one");
    assert_eq!([charge(&building).quantity, charge(&building).amount], ["0.7", "31.12"]);
    let shared = Building::november(&[in_gj("area")]).home("1", Some(50), None).main("", 70_000_000);
    assert_eq!(charge(&shared).quantity, "2.1");
    let gcal =
        Building::november(&[api::Tariff { unit: "gcal".into(), ..in_gj("") }]).main("", 418_680_000).entry("", "L");
    assert_eq!([charge(&gcal).quantity, charge(&gcal).amount], ["3", "133.35"]);
}

/// The amounts of three monthly runs, issued in this order.
fn monthly(kwh_a_day: [i64; 3], order: [usize; 3]) -> [Decimal; 3] {
    let (from, to, per) = ("2026-09-01".into(), "2026-12-01".into(), "term".into());
    let season =
        api::Tariff { from, to, per, area_price: "12".into(), heat_price: "0.16".into(), cap: "24".into(), ..tariff() };
    let mut issued = Vec::new();
    for month in order {
        let mut building =
            Building::november(std::slice::from_ref(&season)).home("1", Some(50), Some(kwh_a_day[month]));
        building.period = days(&format!("2026-{:02}-01", 9 + month), &format!("2026-{:02}-01", 10 + month));
        building.issued.clone_from(&issued);
        issued.extend(building.statements());
    }
    [0, 1, 2].map(|nth| number(&issued[nth].amount))
}

#[test]
fn a_cap_counts_the_issued_runs_of_its_term() {
    assert_eq!(monthly([10, 30, 80], [0, 1, 2]).map(|amount| amount.to_string()), ["245.80", "353.20", "581.80"]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(3), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_runs_of_a_term_charge_what_one_run_would(used in [0..150_i64, 0..150, 0..150], order in Just([0, 1, 2]).prop_shuffle()) {
        let kwh = Decimal::from(30 * used[0] + 31 * used[1] + 30 * used[2]);
        let whole = (Decimal::from(600) + kwh * Decimal::new(16, 2)).min(1_200.into());
        prop_assert!((monthly(used, order).iter().sum::<Decimal>() - whole).abs() <= Decimal::new(1, 2));
    }

    #[test]
    fn without_a_problem_no_more_is_on_statements_than_was_metered(
        homes in proptest::collection::vec((proptest::option::of(0..90_i64), proptest::option::of("A?")), 0..5),
        mains in proptest::collection::vec(("1?", 0..400_i64), 0..3),
        landlord in proptest::option::of("L?"),
        allocation in "|meters|area",
    ) {
        let mut building = priced(&allocation);
        for (flat, (kwh, account)) in homes.iter().enumerate() {
            let flat = flat.to_string();
            building = if let Some(account) = account { building.home(&flat, Some(50), *kwh).entry(&flat, account) } else { building.meter(&flat, kwh.unwrap_or(0)) };
        }
        building = mains.iter().fold(building, |building, (unit, kwh)| building.main(unit, kwh * KWH));
        building = landlord.iter().fold(building, |building, account| building.entry("", account));
        let (statements, balances) = building.charged();
        if let Some(balance) = balances.first().filter(|_| statements.iter().all(|statement| statement.problems.is_empty())) {
            let stated: Decimal = statements.iter().map(|statement| number(&statement.heat_kwh)).sum();
            prop_assert_eq!(stated, number(&balance.billed_kwh) + number(&balance.vacant_kwh));
            prop_assert!(stated <= number(&balance.metered_kwh) * Decimal::new(111, 2) + Decimal::from(110), "{:?}", balance);
        }
    }
}
