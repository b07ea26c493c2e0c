//! A year of three homes, with amounts that were worked out beforehand. B has a new user on 1 April.

use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::coded;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// Its home, its labels, its register, and what that counted from the first of each of its slices on.
type Meter = (&'static str, &'static str, Counter, Vec<Option<i64>>);

#[derive(Debug, Clone)]
struct House {
    tariffs: Vec<api::Tariff>,
    entries: Vec<HouseholdEntry>,
    meters: Vec<Meter>,
    costs: Vec<api::Cost>,
    advances: Vec<Advance>,
    /// By the position of the meter.
    remarks: Vec<(usize, message_codes::Message)>,
}

const YEAR: (&str, &str) = ("2026-01-01", "2027-01-01");

fn preset(name: &str, rules: &[(&str, &str)]) -> api::Tariff {
    let rules = rules.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    api::Tariff { heat_price: "0.15".into(), preset: name.into(), rules, ..tariff() }
}

fn cost(amount: &str, part: &str) -> api::Cost {
    let (place, from, to) = (place("3", "", "").labels(), YEAR.0.into(), YEAR.1.into());
    let (name, currency, amount, part) = (format!("{part} cost"), "EUR".into(), amount.into(), part.into());
    api::Cost { place, name, from, to, part, currency, amount, ..Default::default() }
}

fn entry(flat: &str, from: Option<Date>, account: &str, area: i64) -> HouseholdEntry {
    let (place, account, area) = (place("3", "", flat), Some(account.to_owned()), Some(area.into()));
    HouseholdEntry { place, from, account, area, ..Default::default() }
}

fn meter(flat: &'static str, labels: &'static str, counter: Counter, amounts: &[i64]) -> Meter {
    (flat, labels, counter, amounts.iter().copied().map(Some).collect())
}

fn house() -> House {
    let (units, water) = (Counter::AllocatorUnits, "measures=hot-water");
    House {
        tariffs: vec![preset("germany", &[])],
        entries: vec![
            entry("A", None, "A", 50),
            entry("B", None, "B1", 70),
            entry("B", Some(date(2026, 4, 1)), "B2", 70),
            entry("C", None, "C", 80),
        ],
        meters: vec![
            meter("", "", Counter::Energy, &[60_000]),
            meter("", water, Counter::Energy, &[15_000]),
            meter("A", "", units, &[1_000]),
            meter("A", "rating_factor=2", units, &[500]),
            meter("B", "", units, &[1_500, 1_500]),
            meter("C", "rating_factor=1.25", units, &[4_000]),
            meter("A", water, Counter::Volume, &[20]),
            meter("B", water, Counter::Volume, &[10, 25]),
            meter("C", water, Counter::Volume, &[45]),
        ],
        costs: vec![cost("600", "joint")],
        advances: Vec::new(),
        remarks: Vec::new(),
    }
}

impl House {
    fn with(mut self, change: impl FnOnce(&mut Self)) -> Self {
        change(&mut self);
        self
    }

    fn failing(self, meters: &[usize]) -> Self {
        self.with(|house| meters.iter().for_each(|meter| house.meters[*meter].3.fill(None)))
    }

    fn calculated<T>(&self, calculate: fn(Terms<'_>, &[Row], &Households) -> T) -> T {
        let parsed = |given| Tariff::parse(&Tariff::parse(given).expect("a tariff").message).expect("as it is stored");
        let (period, tariffs) = (days(YEAR.0, YEAR.1), Tariffs::new(self.tariffs.iter().map(parsed).collect()));
        let (households, mut rows) = (households(self.entries.clone()), Vec::new());
        for (nth, (flat, label, counter, amounts)) in self.meters.iter().enumerate() {
            let (place, unit) = (place("3", "", flat), Unit::KWH.showing(*counter));
            let label = label.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
            let slices = tariffs.slices(period, &place, households.get(&place));
            assert_eq!(slices.len(), amounts.len(), "meter {nth}");
            rows.extend(slices.into_iter().zip(amounts).map(|(days, amount)| Row {
                meter_id: nth as u64,
                meter: format!("m{nth}"),
                labels: place.labels().into_iter().chain(label.clone()).collect(),
                counter: *counter,
                days,
                used: amount.and_then(|amount| unit.value(amount.into())),
                status: if amount.is_some() { vee::Status::Measured } else { vee::Status::Estimated },
                remarks: self.remarks.iter().filter(|(of, _)| *of == nth).map(|(_, it)| it.clone()).collect(),
                ..row()
            }));
        }
        let costs: Vec<_> = self.costs.iter().map(|cost| Cost::parse(cost).expect("a cost")).collect();
        calculate(
            Terms { costs: &costs, advances: &self.advances, ..Terms::new(period, &tariffs, true) },
            &rows,
            &households,
        )
    }

    fn charged(&self) -> (Vec<api::Statement>, Vec<Balance>) {
        let (statements, balances) = self.calculated(statements);
        (stored(&statements), balances)
    }

    /// The amounts of each statement's charges.
    fn amounts(&self) -> Vec<String> {
        let shown = |statement: &api::Statement| {
            assert_eq!(statement.problems, []);
            Vec::from_iter(statement.charges.iter().map(|charge| charge.amount.as_str())).join(" ")
        };
        self.charged().0.iter().map(shown).collect()
    }

    /// The one that holds all its homes.
    fn problem(&self) -> String {
        let statements = self.charged().0;
        assert!(statements.iter().all(|it| it.charges.is_empty() && !it.problems.is_empty()), "{statements:#?}");
        let problem = statements.last().expect("a statement").problems[0].clone();
        format!("{}: {}", problem.code, problem.text)
    }
}

#[test]
fn heating_and_hot_water_go_by_use_and_by_area() {
    let expected = [
        "1008.00 540.00 336.00 180.00",
        "756.00 340.20 168.00 62.14",
        "756.00 415.80 420.00 189.86",
        "2520.00 864.00 756.00 288.00",
    ];
    assert_eq!(house().amounts(), expected);
    let (statements, balances) = house().charged();
    assert_eq!(
        statements.iter().map(|it| it.heat_kwh.as_str()).collect::<Vec<_>>(),
        ["12000", "8250", "10500", "29250"]
    );
    assert_eq!([balances[0].metered, balances[0].billed], [Decimal::from(60_000); 2]);
}

#[test]
fn tax_goes_by_the_rate_of_each_day_and_advances_are_deducted() {
    let advance = |account: &str, day, currency: &str| {
        let (account, currency) = (account.to_owned(), currency.to_owned());
        Advance { place: place("3", "", "A"), account, day, currency, amount: 1_200.into() }
    };
    let taxed = house().with(|house| {
        house.tariffs[0].tax_percent = "7".into();
        house.tariffs.push(api::Tariff {
            from: "2026-04-01".into(),
            tax_percent: "19".into(),
            ..house.tariffs[0].clone()
        });
        house.meters.iter_mut().filter(|meter| meter.0.is_empty()).for_each(|meter| meter.3.push(Some(0)));
        house.advances = [2025, 2026, 2026]
            .into_iter()
            .zip(1..)
            .map(|(year, month)| advance("A", date(year, month, 1), "EUR"))
            .collect();
    });
    let shown = |it: &api::Statement| {
        let taxes = it.taxes.iter().map(|tax| format!("{} x {} = {}, ", tax.net, tax.percent, tax.tax));
        format!("{}{} - {} = {}", String::from_iter(taxes), it.total, it.advances, it.balance)
    };
    // 45 % of A's 1,548.00 for heating, and 90 days of its 336.00 and 180.00 for hot water, are before April.
    let expected = [
        "823.83 x 7 = 57.67, 1240.17 x 19 = 235.63, 2357.30 - 2400.00 = -42.70",
        "1326.34 x 7 = 92.84, 1419.18 -  = 1419.18",
    ];
    assert_eq!(Vec::from_iter(taxed.charged().0.iter().take(2).map(shown)), expected);
    let included =
        house().with(|house| (house.tariffs[0].tax_percent, house.tariffs[0].is_tax_included) = ("20".into(), true));
    assert_eq!(shown(&included.charged().0[0]), "1720.00 x 20 = 344.00, 2064.00 -  = 2064.00");
    for (account, currency, code) in [("B1", "EUR", "advance-unmatched"), ("A", "CNY", "advance-currency-differs")] {
        let statements =
            house().with(|house| house.advances.push(advance(account, date(2026, 5, 1), currency))).charged().0;
        assert_eq!(statements[0].problems[0].code, code);
    }
}

#[test]
fn information_has_the_heat_of_a_statement_and_needs_no_money() {
    let informed = |house: House| {
        let shown = |it: &MonthlyUse| format!("{:?} {:?} {}", it.heating_kwh, it.hot_water_kwh, it.is_estimated);
        shown(
            &house
                .with(|house| (house.tariffs[0].heat_price, house.costs) = Default::default())
                .calculated(monthly_uses)[0],
        )
    };
    assert_eq!(informed(house()), "Some(9000) Some(3000) false");
    assert_eq!(informed(house().failing(&[2, 3])), "Some(11250) Some(3000) true");
    assert_eq!(informed(house().failing(&[5])), "Some(11250) Some(3000) true", "by area alone");
    assert_eq!(informed(house().with(|house| drop(house.meters.remove(0)))), "None None false");
}

#[test]
fn a_meter_that_counted_only_a_few_days_gives_no_information() {
    const DAY: u64 = 86_400_000;
    let informed = |counted: &[(u64, u64)]| {
        let (home, november) = (place("3", "", "A"), row().days);
        let rows = counted.iter().zip(1..).map(|((begin, end), meter_id)| Row {
            meter_id,
            labels: home.labels().into_iter().collect(),
            begin: Some(0),
            used: Unit::KWH.value(100.into()),
            begin_at: begin * DAY,
            end_at: end * DAY,
            remarks: vec![coded!(remark::FirstRead { day: begin })],
            ..row()
        });
        let (rows, homes) = (Vec::from_iter(rows), households(vec![entry("A", None, "A", 50)]));
        let used = monthly_uses(Terms::new(november, &Tariffs::new(Vec::new()), true), &rows, &homes).remove(0);
        used.heating_kwh.map_or(used.problem, |kwh| kwh.to_string())
    };
    assert_eq!([informed(&[(3, 30)]), informed(&[(4, 30)])], ["100", "first read on 4"]);
    assert_eq!(informed(&[(0, 20), (20, 30)]), "200", "one took over from the other");
}

#[test]
fn a_failed_device_gets_the_mean_unless_more_than_a_quarter_of_the_area_has_failed() {
    let by_area = ["1800.00 336.00 180.00", "1134.00 168.00 62.14", "1386.00 420.00 189.86", "2880.00 756.00 288.00"];
    assert_eq!(house().failing(&[5]).amounts(), by_area);
    let by_use = |house: House| house.charged().0.iter().map(|it| it.charges[0].amount.clone()).collect::<Vec<_>>();
    assert_eq!(by_use(house().failing(&[2, 3])), ["1260.00", "708.75", "708.75", "2362.50"]);
    let statement = house().failing(&[3]).charged().0.remove(0);
    assert_eq!((statement.charges[0].quantity.as_str(), statement.status.as_str()), ("2333.333", "estimated"));
    assert!(statement.charges[0].remarks[0].text.ends_with("adds 53.333333 × 25"));
}

#[test]
fn without_a_heat_meter_hot_water_follows_from_its_volume_or_the_area() {
    let parts = |house: House| {
        let sharing = house.charged().0.remove(0).sharing.expect("it is shared");
        [sharing.hot_water_kwh, sharing.parts[1].amount.clone(), sharing.parts[0].amount.clone()]
    };
    let unmetered = || house().with(|house| drop(house.meters.remove(1)));
    assert_eq!(parts(unmetered()), ["10869.565", "1739.13", "7860.87"]);
    let by_area = unmetered().with(|house| {
        house.meters.truncate(5);
        house.tariffs = vec![preset("germany", &[("hot_water_use_percent", "0")])];
    });
    assert_eq!(parts(by_area), ["5565.217", "890.43", "8709.57"]);
}

#[test]
fn without_a_reading_at_a_change_of_user_degree_days_divide_the_use() {
    let unread = |before: &str| {
        let remark = coded!(remark::Estimated { before, after: "2027-01-01" });
        house().with(|house| house.remarks.push((4, remark))).charged().0.remove(1).charges.remove(0)
    };
    assert_eq!([unread("2026-03-17").amount, unread("2026-03-18").amount], ["680.40", "756.00"]);
    assert!(unread("2026-03-17").remarks[0].text.ends_with(": 3000 × 0.45"));
}

#[test]
fn valves_share_the_heat_price_by_open_time_and_area() {
    let valve = |flat, hours| meter(flat, "measures=open-time", Counter::OpenTime, &[hours]);
    let house = house().with(|house| {
        house.entries.remove(2);
        house.costs.clear();
        house.tariffs = vec![api::Tariff { area_price: "12".into(), per: "year".into(), ..preset("china", &[]) }];
        house.meters = vec![meter("", "", Counter::Energy, &[1_000]), valve("A", 100), valve("B", 50), valve("C", 0)];
    });
    assert_eq!(house.amounts(), ["88.24 600.00", "61.76 840.00", "0.00 960.00"]);
    assert_eq!(house.charged().0.iter().map(|it| it.heat_kwh.clone()).collect::<Vec<_>>(), ["588.235", "411.765", "0"]);
}

#[test]
fn a_building_without_a_main_meter_shares_its_cost_items_and_homes_keep_their_own_heat() {
    let house = house().with(|house| {
        house.entries.remove(2);
        house.tariffs =
            vec![api::Tariff { heat_price: String::new(), ..preset("germany", &[("hot_water_use_percent", "")]) }];
        house.meters =
            [("A", 100), ("B", 200), ("C", 300)].map(|(flat, kwh)| meter(flat, "", Counter::Energy, &[kwh])).into();
    });
    assert_eq!(house.amounts(), ["70.00 45.00", "140.00 63.00", "210.00 72.00"]);
    let (statements, balances) = house.charged();
    assert_eq!((statements[1].heat_kwh.as_str(), balances[0].billed), ("200", Decimal::from(600)));
}

#[test]
fn a_new_price_changes_the_costs_and_not_the_shares() {
    let house = house().with(|house| {
        house.tariffs.push(api::Tariff {
            from: "2026-07-01".into(),
            heat_price: "0.2".into(),
            ..preset("germany", &[])
        });
        house.meters[1].3.push(Some(0));
        house.meters[0].3 = vec![Some(36_000), Some(24_000)];
    });
    assert_eq!(house.amounts()[0], "1134.00 607.50 378.00 202.50");
}

#[test]
fn a_cost_is_taken_by_its_days_and_goes_to_its_part() {
    let credit = api::Cost { from: "2025-01-01".into(), ..cost("-200", "hot-water") };
    let sharing = house().with(|house| house.costs.push(credit)).charged().0.remove(0).sharing.expect("it is shared");
    assert_eq!([&sharing.total, &sharing.parts[0].amount, &sharing.parts[1].amount], ["9500.00", "7200.00", "2300.00"]);
}

#[test]
fn what_cannot_be_shared_holds_the_whole_building_with_the_reason() {
    type Change = fn(&mut House);
    let cases: [(Change, &str); 15] = [
        (
            |it| it.meters[5].2 = Counter::Energy,
            "devices-mixed: the homes have devices of several kinds (meters, allocators)",
        ),
        (|it| drop(it.meters.remove(5)), "home-device-missing: Elm / 3 / C "),
        (|it| drop(it.meters.remove(6)), "home-water-meter-missing: Elm / 3 / A "),
        (|it| it.entries[0].area = None, "home-area-unknown"),
        (|it| drop(it.meters.remove(0)), "building-meter-missing"),
        (|it| it.meters[1].3 = vec![Some(61_000)], "hot-water-above-main"),
        (|it| it.meters[3].1 = "rating_factor=1,25", "rating-factor-wrong: the label rating_factor \"1,25\" of m3"),
        (|it| it.meters[5].3 = vec![Some(40_000)], "use-far-above: m5 counted 15 times"),
        (|it| it.remarks.push((2, coded!(remark::FirstRead { day: "2026-11-01" }))), "device-partial: m2 "),
        (|it| it.costs[0].currency = "CNY".into(), "cost-currency-differs"),
        (|it| it.tariffs = vec![preset("germany", &[("hot_water_use_percent", "")])], "hot-water-unshared"),
        (|it| it.tariffs.push(api::Tariff { selector: "household=A".into(), ..tariff() }), "sharing-not-for-all"),
        (|it| it.meters[6..].iter_mut().for_each(|meter| meter.3.fill(Some(0))), "nothing-to-share-by"),
        (|it| it.meters[2].0 = "", "meter-unpaid: nobody pays for m2"),
        (|it| it.tariffs = vec![tariff()], "cost-unshared"),
    ];
    for (change, expected) in cases {
        let problem = house().with(change).problem();
        assert!(problem.starts_with(expected), "{problem}");
    }
}

#[test]
fn wrong_rules_and_costs_are_refused_with_the_remedy() {
    for (name, rule, value, why) in [
        ("bavaria", "reading_days", "1", "china, germany"),
        ("germany", "heating_percent", "60", "heating_use_percent"),
        ("germany", "heating_use_percent", "170", "from 0 to 100"),
        ("germany", "hot_water_celsius", "10", "above 10"),
        ("germany", "degree_days", "1 2 3", "twelve numbers"),
        ("china", "hot_water_use_percent", "70", "cold_water_celsius is missing"),
    ] {
        let error = Tariff::parse(&preset(name, &[(rule, value)])).expect_err("wrong");
        assert!(error.contains(why), "{error}");
    }
    assert!(Tariff::parse(&api::Tariff { cap: "1".into(), ..preset("china", &[]) }).is_err());
    assert!(Cost::parse(&cost("1.005", "")).expect_err("wrong").contains("at most 2 decimals"));
    let of_home = api::Cost { place: place("3", "", "A").labels(), ..cost("1", "") };
    assert!(Cost::parse(&of_home).expect_err("wrong").contains("is no building"));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(50), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn shares_add_up_to_the_costs_and_a_change_of_user_changes_no_other_home(
        cents in -100_000..10_000_000_i64,
        areas in proptest::array::uniform3(70..100_i64),
        uses in proptest::array::uniform7(1_300..2_000_i64),
        (day, percent, failed) in (1..365_i64, 0..=100_i64, proptest::option::of(2..9_usize)),
    ) {
        let whole = house().with(|house| {
            house.costs = vec![cost(&Decimal::new(cents, 2).to_string(), "joint"), cost("33.33", "heating")];
            house.entries = ["A", "B", "C"].into_iter().zip(areas).map(|(flat, area)| entry(flat, None, flat, area)).collect();
            house.meters[2..].iter_mut().zip(uses).for_each(|(meter, used)| meter.3 = vec![Some(used)]);
        }).failing(&Vec::from_iter(failed));
        let split = whole.clone().with(|house| {
            house.entries.push(entry("B", Some(date(2026, 1, 1) + day.days()), "", areas[1]));
            for (.., amounts) in house.meters.iter_mut().filter(|meter| meter.0 == "B") {
                *amounts = vec![amounts[0].map(|all| all * percent / 100), amounts[0].map(|all| all - all * percent / 100)];
            }
        });
        let amounts = |house: &House| -> Vec<(String, Decimal)> {
            house.charged().0.into_iter().map(|it| (it.account, it.amount.parse().expect("an amount"))).collect()
        };
        let (whole, split) = (amounts(&whole), amounts(&split));
        for all in [&whole, &split] {
            prop_assert_eq!(all.iter().map(|(_, amount)| amount).sum::<Decimal>(), Decimal::new(cents + 903_333, 2));
        }
        for other in whole.iter().filter(|(account, _)| account != "B") {
            prop_assert!(split.contains(other), "{other:?} {split:?}");
        }
    }
}
