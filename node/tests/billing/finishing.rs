//! Years that need more than one plain run: after a final bill, with a late reading under a surcharge, and in buildings without a
//! main meter.

use super::case::{Case, YEAR, bands, import_heat, import_months, surcharge, used};
use super::office::{Office, items, pick};

const FOUR_MONTHS: &str = "--from 2025-01-01 --to 2025-05-01";

#[tokio::test]
async fn a_run_leaves_out_the_days_that_are_issued() {
    let places = ["final,1", "final,2", "middle,1", "late,1", "shared,", "shared,1", "shared,2"];
    let names = places.map(|place| place.replace(',', "-") + "m");
    let meters = Vec::from_iter(names.iter().zip(places).map(|(name, place)| format!("{name},Elm,{place},")));
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    import_heat(clerk, &Vec::from_iter(names.iter().map(String::as_str).filter(|name| *name != "shared-m")));
    import_months(clerk, "energy [kWh]", &["shared-m"], |month| (90_000 + 2 * used(month)).to_string());
    let case = |building| Case { clerk, building };
    for (building, home) in places.iter().filter_map(|place| place.split_once(',')).filter(|(_, home)| !home.is_empty())
    {
        case(building).set(&format!("household={home} --account {building}-{home} --area 90"));
    }
    after_a_final_bill(case("final"));
    around_an_interim_bill(case("middle"));
    after_a_bill_of_a_shared_building(case("shared"));
    a_late_reading_is_carried_under_a_surcharge(case("late"));
    assert!(!clerk.run("billing list").contains("out of date"));
}

fn after_a_final_bill(case: Case<'_>) {
    let clerk = case.clerk;
    case.set_tariff("--from 2025-01-01 --currency EUR --fixed 10 --heat-price 0.10");
    clerk.run("account advance final-1 --day 2025-01-01 --amount 100 --currency EUR --months 4");
    case.set("household=1 --from 2025-05-01 --account next");
    let early = case.draft(YEAR);
    let last = case.issue_draft(case.draft_of(FOUR_MONTHS, ",household=1"));
    assert_eq!(case.statements(&last, "total balance"), ["676.00|276.00"]);
    clerk.is_refused(&format!("billing issue {early} --yes"), "calculated again");
    clerk.says(&format!("billing draft {early}"), &[&format!("2025-01-01 to 2025-05-01 where run {last} has billed")]);
    let year = case.issue_draft(early);
    let expected = ["next|2025-05-01|644.00|", "final-2|2025-01-01|1320.00|"];
    assert_eq!(case.statements(&year, "account from total advances"), expected);

    // Each keeps its days when it is corrected.
    for run in [last, year] {
        let correction = case.issue_draft(pick(&clerk.json(&format!("billing correct {run}")), "id"));
        assert!(case.statements(&correction, "changed").iter().all(|changed| changed == "false"));
    }
    clerk.is_refused(&format!("billing issue {} --yes", case.draft(YEAR)), "is billed already");
}

fn around_an_interim_bill(case: Case<'_>) {
    case.set_list("2025-01-01", &bands(100).replace("50", "10"));
    case.clerk.run("account advance middle-1 --day 2025-03-01 --amount 50 --currency EUR --months 4");
    let interim = case.issue("--from 2025-03-01 --to 2025-05-01");
    assert_eq!(case.statements(&interim, "amount advances"), ["252.00|100.00"]);
    // All 12 MWh are in the band at 80.
    assert_eq!(case.statements(&case.issue(YEAR), "days heat_kwh amount advances"), ["304|9480|708.00|100.00"]);
    let correction = case.issue_draft(pick(&case.clerk.json(&format!("billing correct {interim}")), "id"));
    assert_eq!(case.statements(&correction, "amount advances"), ["252.00|100.00"]);
}

fn after_a_bill_of_a_shared_building(case: Case<'_>) {
    case.set_tariff(
        "--from 2025-01-01 --currency EUR --heat-price 0.10 --preset germany --rule hot_water_use_percent=",
    );
    case.set_cost("Wartung", "--amount 730");
    assert_eq!(case.statements(&case.issue(FOUR_MONTHS), "amount"), ["756.00"; 2]);
    assert_eq!(case.statements(&case.draft(YEAR), "from amount"), ["2025-05-01|809.00"; 2]);
    let july = case.draft("--month 2025-07");
    case.clerk.run(&format!("billing confirm {july} --all --reason 'May and June follow'"));
    case.issue_draft(july);
    assert_eq!(case.statements(&case.draft(YEAR), "problems"), ["shared-days-issued"; 2]);
}

/// The reading of 1 July is 60 kWh too low, and that of 1 January 2026 40 kWh. The surcharge is 10 for a MWh, or 0.01 for a kWh.
fn a_late_reading_is_carried_under_a_surcharge(case: Case<'_>) {
    let correct = |day: &str, month: usize, by: i64| {
        case.clerk.run(&format!("reading correct late-1m {} --time {day} --reason photo", 50_000 + used(month) + by));
    };
    case.set_list("2025-01-01", &(bands(100) + &surcharge(2)));
    let first = case.issue("--from 2025-01-01 --to 2025-07-01");
    correct("2025-07-01", 18, 60);
    case.clerk.says("billing list", &["out of date (1 statement, 6.60 EUR too little)"]);
    let second = case.issue("--from 2025-07-01 --to 2026-01-01");
    correct("2026-01-01", 24, 40);
    let third = case.issue("--month 2026-01");
    let amounts = [&first, &second, &third].map(|run| case.statements(run, "amount").concat());
    assert_eq!(amounts, ["765.60", "554.40", "224.40"]);
    assert_eq!(case.statements(&third, "charges/3/item charges/3/amount"), ["bonus-difference|0.40"]);
    case.clerk.run(&format!("billing export {third} late.pdf"));
    // A correction calculates its days whole, and takes back what was carried for them.
    for run in [first, second] {
        let correction = case.issue_draft(pick(&case.clerk.json(&format!("billing correct {run}")), "id"));
        assert_eq!(case.statements(&correction, "difference"), ["0.00"]);
    }
}

#[tokio::test]
async fn a_building_without_a_main_meter_is_billed_and_informed() {
    let allocators = ["flat", "shop"].map(|home| format!("{home},Elm,house,{home},rating_factor=1;due_date=none"));
    let water = "water,Elm,house,flat,measures=hot-water".to_owned();
    let Some(office) = Office::open(&[allocators.as_slice(), &[water]].concat()).await else { return };
    let case = Case { clerk: &office.admin, building: "house" };
    let clerk = case.clerk;
    import_months(clerk, "allocator units", &["flat", "shop"], |month| (500 + used(month) / 10).to_string());
    import_months(clerk, "volume [m3]", &["water"], |month| (100 + 4 * month).to_string());
    for home in ["flat", "shop"] {
        case.set(&format!("household={home} --account {home} --area 100"));
    }
    case.set_tariff("--from 2025-01-01 --currency EUR --preset germany-2023 --information required=");
    let amounts = || case.statements(&case.draft(YEAR), "amount problems");
    case.set_cost("Heizung", "--amount 2000 --part heating");
    case.set_cost("Warmwasser", "--amount 600 --part hot-water");
    assert_eq!(amounts(), ["0.00|home-water-meter-missing"; 2]);
    case.set("household=shop --fact hot_water_area=0");
    assert_eq!(amounts(), ["1600.00|", "1000.00|"], "no cost is joint");
    for name in ["Heizung", "Warmwasser"] {
        clerk.run(&format!("cost remove {name} community=Elm building=house --from 2025-01-01 --yes"));
    }

    // 48 m3 take 6,000 kWh, which count as 5,217.391 of the supplier's 50,000.
    case.set("--heated-by district-heat");
    case.set_cost("Energie", "--amount 5000 --kind fuel --quantity 50000 --unit kWh --co2-kg 2000 --co2-cost 100");
    assert_eq!(amounts(), ["2760.87|", "2239.13|"]);

    // With gas they count as 6,660, and so heating has 43,340 kWh for 2,400 units.
    case.set("--heated-by gas");
    case.set_cost("Energie", "--amount 4700 --kind fuel --quantity 50000 --unit kWh --co2-kg 9070 --co2-cost 500");
    case.set("--fact co2_landlord_percent=0");
    case.set_cost("Gas Grundpreis", "--amount 300");
    let informed = || {
        clerk.run("mail calculate 2026-01");
        office.sql(
            "SELECT ROUND(heating_kwh), ROUND(hot_water_kwh), is_estimated, problem FROM monthly_use WHERE month = '2026-01-01' ORDER BY sort_key",
        )
    };
    assert!(informed().contains("give the building the fact kwh_per_unit"));
    case.set("--fact kwh_per_unit=10");
    assert_eq!(informed(), "2040\t500\t1\t\n2040\tNULL\t1");
    assert_eq!(case.statements(&case.issue(YEAR), "amount"), ["2833.00", "2167.00"]);
    assert_eq!(informed(), "3684\t500\t1\t\n3684\tNULL\t1");
}

#[tokio::test]
async fn the_table_of_runs_checks_the_newest_and_says_so() {
    let Some(office) = Office::open(&["m1,Elm,1,1,".to_owned()]).await else { return };
    let clerk = &office.admin;
    let readings = (1..=30).map(|day| format!("m1,2025-11-{day:02},{}\n", 1_000 + 30 * day));
    clerk.write("readings.csv", &format!("meter,time,energy [kWh]\n{}", String::from_iter(readings)));
    clerk.run("billing import readings readings.csv --reason 'the former system'");
    clerk.write("tariff.toml", "name = 'heat'\nfrom = 2025-01-01\ncurrency = 'EUR'\nheat_price = 0.1");
    clerk.run("tariff import tariff.toml --yes");
    clerk.run("household set community=Elm building=1 household=1 --account A1 --area 80");
    for day in 1..=25 {
        clerk.run(&format!("billing draft --from 2025-11-{day:02} --to 2025-11-{:02}", day + 1));
        clerk.run(&format!("billing issue {day} --yes"));
    }
    clerk.run("reading correct m1 1035 --time 2025-11-01 --reason photo");
    clerk.run("reading correct m1 1785 --time 2025-11-26 --reason photo");
    let table = clerk.run("billing list");
    assert!(table.contains("1 older run may be out of date without a mark"), "{table}");
    assert_eq!(table.matches("out of date").count(), 2, "{table}");
    let wide = clerk.run("billing list -o wide");
    assert!(!wide.contains("older run") && wide.matches("out of date").count() == 2, "{wide}");
    let list = clerk.json("billing list");
    let outdated = items(&list["runs"]).iter().filter(|run| run["outdated"].is_object());
    assert_eq!(Vec::from_iter(outdated.map(|run| pick(run, "id"))), ["25", "1"]);
}
