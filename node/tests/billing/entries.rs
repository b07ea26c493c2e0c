//! Ordinary entries that could be taken for something else than they mean. Each gives the right amount, or is stopped.

use metering_model::meter::Quality;

use super::case::{Case, YEAR, bands, import_heat, import_months, surcharge, used};
use super::office::{Office, Reading, daily};

const HEATED: [&str; 6] = ["bands", "halves", "zones", "return", "keep", "advances"];
const FIRST_HALF: &str = "--from 2025-01-01 --to 2025-07-01";
const SECOND_HALF: &str = "--from 2025-07-01 --to 2026-01-01";

#[tokio::test]
async fn prices_and_advances_mean_what_was_entered() {
    let Some(office) = Office::open(&HEATED.map(|name| format!("{name},Elm,{name},1,"))).await else { return };
    let clerk = &office.admin;
    import_heat(clerk, &HEATED);
    let case = |building| Case { clerk, building };
    for building in HEATED {
        case(building).set(&format!("household=1 --account {building} --area 90"));
    }

    for building in ["bands", "halves"] {
        case(building).set_list("2025-01-01", &bands(100));
        case(building).set_list("2025-07-01", &bands(120));
    }
    let year = case("bands").draft(YEAR);
    assert_eq!(case("bands").statements(&year, "amount"), ["1300.80"]);
    clerk.says(&format!("billing explain --account bands --run {year}"), &["6.96 MWh", "5.04 MWh", "1300.80"]);
    let halves = [FIRST_HALF, SECOND_HALF].map(|half| case("halves").statements(&case("halves").issue(half), "amount"));
    assert_eq!(halves.concat(), ["696.00", "604.80"]);
    // The year's 12 MWh choose the second band, which comes to 1,160 before July and to 1,392 after: 58 % and 42 % of these.
    for (from, first, amount, price) in [("2025-01-01", 100, 200, 80), ("2025-07-01", 120, 240, 96)] {
        let second = format!("{first} }}, {{ amount = {amount}, price = {price}");
        case("zones").set_list(from, &bands(0).replace("50", "10").replace("0 }, { price = 80", &second));
    }
    assert_eq!(case("zones").statements(&case("zones").draft(YEAR), "amount"), ["1257.44"]);
    case("return").set_list("2025-01-01", &surcharge(2));
    case("return").set_list("2025-07-01", &surcharge(3));
    assert_eq!(case("return").statements(&case("return").draft(YEAR), "amount"), ["145.20"]);

    one_named_price_is_changed(case("keep"));
    advances_end_with_their_tenancy(case("advances"));
    a_second_entry_names_the_first(case("advances"));
}

fn one_named_price_is_changed(case: Case<'_>) {
    let energy = "[[charge]]\nname = 'Energy' # as published\nbasis = 'heat'\nunit = 'kWh'\nprice = 0.10\n";
    case.set_list("2025-01-01", energy);
    case.issue("--month 2025-01");
    case.clerk
        .is_refused(&case.tariff_command("--from 2025-02-01 --heat-price 0.11 --keep"), "--price \"Energy=PRICE\"");
    case.clerk.is_refused(&case.tariff_command("--from 2025-02-01 --price Heat=0.11 --keep"), "it has: Energy");
    assert!(case.set_tariff("--from 2025-02-01 --price Energy=0.11 --keep").contains("price of Energy was 0.1"));
    case.clerk.says("tariff export keep", &["# as published", "price = 0.11"]);
    assert_eq!(case.statements(&case.issue("--month 2025-02"), "amount"), ["198.00"]);

    // Neither price rises by 1.75, but their sum does where both apply.
    let levy = |price: &str, months: &str| {
        format!("{}months = {months}\n", energy.replace("Energy", "Levy").replace("0.10", price))
    };
    case.set_list("2025-03-01", &(energy.to_owned() + &levy("0.09", "[7]")));
    let march = case.draft("--month 2025-03");
    case.clerk.run(&format!("billing confirm {march} --all --reason 'a new levy'"));
    case.issue_draft(march);
    case.set_list("2025-04-01", &(energy.to_owned() + &levy("0.09", "[4, 7]")));
    assert_eq!(case.doubts(&case.draft("--month 2025-04")), ["tariff keep charges 0.19 EUR per kWh, after 0.1"]);

    case.set_tariff("--from 2025-06-01 --currency EUR --fixed 8 --area-price 0.4");
    case.clerk.is_refused(
        &case.tariff_command("--from 2025-07-01 --per year --fixed 100 --keep"),
        "area price 0.4 is per month",
    );
}

fn advances_end_with_their_tenancy(case: Case<'_>) {
    case.set_tariff("--from 2025-01-01 --currency EUR --fixed 10 --heat-price 0.10");
    case.clerk.run("account advance advances --day 2025-01-01 --amount 100 --currency EUR --months 12");
    case.clerk.write("file.csv", "community,building,household,from,account\nElm,advances,1,2025-05-01,A-2\n");
    case.clerk.says("billing import households file.csv --dry-run", &["leave 8 advances outside a tenancy"]);
    let move_out = "household=1 --from 2025-05-01 --account A-2";
    let said = case.set(move_out);
    assert!(
        said.contains("100.00 EUR of account advances for 2025-12-01") && said.contains("--remove-advances"),
        "{said}"
    );
    let year = case.draft(YEAR);
    assert!(case.statements(&year, "problems").concat().starts_with("advance-outside-tenancy"));
    case.clerk.is_refused(&format!("billing issue {year} --yes"), "problem");
    case.set(&format!("{move_out} --remove-advances"));
    let statements = case.statements(&case.issue(YEAR), "account total advances balance");
    assert_eq!(statements, ["advances|676.00|400.00|276.00", "A-2|644.00||644.00"]);
}

fn a_second_entry_names_the_first(case: Case<'_>) {
    let clerk = case.clerk;
    let advance =
        |amount: u32| clerk.run(&format!("account advance A-2 --day 2026-01-01 --amount {amount} --currency EUR"));
    assert!(!advance(100).contains("replaces") && !advance(100).contains("replaces"));
    assert!(advance(40).contains("replaces 100.00 EUR by 40.00 EUR"));
    clerk.write("file.csv", "account,day,amount,currency\nA-2,2026-01-01,70,EUR\nA-2,2026-02-01,70,EUR\n");
    clerk.says("billing import advances file.csv --dry-run", &["replaced for 1 row", "40.00 EUR becomes 70.00 EUR"]);
    case.set_cost("Wartung", "--amount 300");
    assert!(case.set_cost("Wartung", "--amount 180").contains("replaces 300.00 EUR by 180.00 EUR"));
    clerk.write(
        "file.csv",
        "community,building,name,from,last day,amount,currency\nElm,advances,Wartung,2025-01-01,2025-12-31,90,EUR\n",
    );
    assert_eq!(clerk.json("billing import costs file.csv")["replaced"], 1);
    assert!(case.set("household=1 --from 2025-05-01 --account A-3").contains("replaces A-2 by A-3"));
    let enter = |value: u32| clerk.run(&format!("reading enter advances {value} --time 2026-01-15 --reason card"));
    enter(75_000);
    assert!(enter(75_100).contains("it replaces 75000 kWh"));
    case.set("household=1 --from 2025-05-01 --name Ada");
    assert!(case.set("household=1 --from 2025-05-01 --account A-4").contains("Ada by -"));
    let exchange = |time: &str, last: u32| {
        clerk.run(&format!("meter exchange advances --time {time} --final {last} --first 0 --reason due"))
    };
    let sound = exchange("2026-01-20", 75_250);
    assert!(!sound.contains("warning"), "{sound}");
    let mistyped = exchange("2026-02-20", 975_200);
    assert!(mistyped.contains("warning"), "{mistyped}");
    assert!(exchange("2025-03-20", 75_200).contains("does not fit the others"));
}

#[tokio::test]
async fn the_figures_of_a_building_are_held_against_each_other() {
    let flats = ["1", "2", "3", "4"];
    let factors = ["1.1", "2.6", "1.3", "0.9"];
    let meters = flats
        .into_iter()
        .zip(factors)
        .map(|(flat, factor)| format!("a{flat},Elm,gas,{flat},rating_factor={factor};due_date=none"));
    let Some(office) = Office::open(&Vec::from_iter(meters)).await else { return };
    let case = Case { clerk: &office.admin, building: "gas" };
    import_months(case.clerk, "allocator units", &["a1", "a2", "a3", "a4"], |month| {
        (500 + used(month) / 10).to_string()
    });
    for flat in flats {
        case.set(&format!("household={flat} --account G-{flat} --area 150"));
    }
    case.set("--heated-by gas");
    case.set_tariff(
        "--from 2025-01-01 --currency EUR --preset germany-2023 --rule hot_water_use_percent= --information required=",
    );
    let doubts_with = |values: &str| {
        case.set_cost("Gas", &format!("--amount 11000 {values}"));
        case.doubts(&case.draft(YEAR)).join("; ")
    };
    for (values, doubt) in [
        ("--quantity 100000 --unit kWh --co2-kg 18.139 --co2-cost 1295.12", "18.139 kg of CO2 for 100000 kWh"),
        ("--co2-kg 18.139 --co2-cost 1295.12", "a tonne of CO2 costs 71400 EUR"),
        ("--quantity 100000 --unit kWh --co2-kg 18139 --co2-cost 1.29", "a tonne of CO2 costs 0 EUR"),
        ("--quantity 100.000 --unit kWh --co2-kg 18139 --co2-cost 1295.12", "which is 110 per kWh"),
        ("--quantity 9000 --unit m3 --kwh-per-unit 40 --co2-kg 18139 --co2-cost 1295.12", "40 kWh per m3"),
    ] {
        let doubts = doubts_with(values);
        assert!(doubts.contains(doubt), "{values}: {doubts}");
    }
    assert_eq!(doubts_with("--quantity 100000 --unit kWh --co2-kg 18139 --co2-cost 1295.12"), "");
    assert_eq!(case.statements(&case.draft(YEAR), "sharing/co2/landlord")[0], "518.05");

    for (label, doubt) in
        [("rating_factor=0.26", "a2 has the rating factor 0.26"), ("rating_factor=", "give a2 the label")]
    {
        case.clerk.run(&format!("meter assign a2 {label} --reason slip"));
        let doubts = case.doubts(&case.draft(YEAR)).join("; ");
        assert!(doubts.contains(doubt), "{label}: {doubts}");
    }
}

#[tokio::test]
async fn a_register_that_breaks_off_or_catches_up_is_billed_for_what_was_used() {
    let names = ["cooled", "error", "still"];
    let Some(office) = Office::open(&names.map(|name| format!("{name},Elm,{name},1,"))).await else { return };
    let clerk = &office.admin;
    let case = |building| Case { clerk, building };
    for building in names {
        case(building).set(&format!("household=1 --account {building} --area 90"));
    }
    clerk.run("tariff set all --from 2025-01-01 --currency EUR --heat-price 0.10 --cooling-price 0.20");

    // The new device begins with 0 kWh of heat on 1 July, and with 150 kWh more cooling than the old one ended with.
    let cells = |month: usize| {
        let heat = if month <= 18 { 50_000 + used(month) } else { used(month) - used(18) };
        format!("{heat},{}", 100 * month + if month <= 18 { 100 } else { 250 })
    };
    import_months(clerk, "energy [kWh],cooling energy [kWh]", &["cooled"], cells);
    let exchange = "meter exchange cooled --time '2025-07-01 10:00' --reason due";
    clerk.says(&format!("{exchange} --final {} --first 0", 50_000 + used(18)), &["record them for cooling_energy too"]);
    let year = case("cooled").draft(YEAR);
    assert_eq!(clerk.list(&format!("billing rows {year} --status held"), "rows", "row/counter"), ["cooling_energy"]);
    clerk.run(&format!("{exchange} --of cooling_energy --final 1900 --first 2050"));
    assert_eq!(case("cooled").statements(&case("cooled").issue(YEAR), "cooling_kwh amount"), ["1200|1440.00"]);

    // Both stand still from 11 November until 20 December, and then show all that was used meanwhile: 39 kWh a day, after 40.
    let register = |day: i64| 20_000 + if day < 49 { 40 * day.min(10) } else { 400 + 39 * (day - 10) };
    for (building, flag) in [("error", Quality::METER_ERROR), ("still", Quality::default())] {
        let case = case(building);
        let flagged =
            |it: Reading| Reading { quality: if (11..49).contains(&it.day) { flag } else { it.quality }, ..it };
        let store = |days| office.store(&[(building, daily(days, register).into_iter().map(flagged).collect())]);
        store(-90..=31);
        let november = case.draft("--month 2025-11");
        clerk.run(&format!("billing settle {november} {building} --amount 1150 --reason 'as agreed'"));
        let november = case.issue_draft(november);
        store(32..=70);
        let amounts = [november, case.issue("--month 2025-12")].map(|run| case.statements(&run, "amount").concat());
        // The register has 2,389 kWh for both months.
        assert_eq!(amounts, ["115.00", "123.90"], "{building}");
    }
}
