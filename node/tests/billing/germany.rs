//! The complete German statement for 2025, with amounts that were worked out beforehand: an oil boiler, and a shop among flats.

use super::delivery::pdf_text;
use super::office::{Clerk, Office, items, pick};

const YEAR: &str = "--from 2025-01-01 --to 2026-01-01";
const METERS: [&str; 9] = [
    "a-heat,Elm,oil,A,rating_factor=1;due_date=none",
    "b-heat,Elm,oil,B,rating_factor=1;due_date=none",
    "a-water,Elm,oil,A,measures=hot-water",
    "b-water,Elm,oil,B,measures=hot-water",
    "main,Elm,mixed,,",
    "flats,Elm,mixed,,measures=allocator-group",
    "shop,Elm,mixed,S,",
    "c-heat,Elm,mixed,C,rating_factor=1;due_date=none",
    "d-heat,Elm,mixed,D,rating_factor=1;due_date=none",
];
const HOUSEHOLDS: &str = "community,building,household,account,area
Elm,oil,A,A,60
Elm,oil,B,B,140
Elm,mixed,S,S,100
Elm,mixed,C,C,50
Elm,mixed,D,D,150
";
/// The column of each meter, and what it counts in 2024 and in 2025.
const USE: [(&str, usize, [i64; 2]); 9] = [
    ("a-heat", 2, [1_000, 1_000]),
    ("b-heat", 2, [3_000, 3_000]),
    ("a-water", 1, [16, 16]),
    ("b-water", 1, [24, 24]),
    ("main", 0, [45_000, 42_000]),
    ("flats", 0, [30_000, 30_000]),
    ("shop", 0, [15_000, 10_000]),
    ("c-heat", 2, [1_000, 1_000]),
    ("d-heat", 2, [3_000, 3_000]),
];

async fn open() -> Option<Office> {
    let office = Office::open(&METERS.map(str::to_owned)).await?;
    let mut readings = "meter,day,energy [kWh],volume [m3],allocator units\n".to_owned();
    for (meter, column, [first, second]) in USE {
        for (year, value) in [(2024, 500), (2025, 500 + first), (2026, 500 + first + second)] {
            readings += &format!("{meter},{year}-01-01,{}{value}{}\n", ",".repeat(column), ",".repeat(2 - column));
        }
    }
    for (kind, text) in [("households", HOUSEHOLDS), ("readings", &readings)] {
        office.admin.write("file.csv", text);
        office.admin.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    Some(office)
}

fn statements(clerk: &Clerk, fields: &str) -> Vec<String> {
    clerk.run("billing draft 1");
    clerk.list("billing statements 1", "statements", fields)
}

fn doubts(clerk: &Clerk) -> Vec<String> {
    let mut codes = Vec::from_iter(
        items(&clerk.json("billing draft 1")["totals"]["doubts"]).iter().map(|it| pick(it, "what/code")),
    );
    codes.sort();
    codes
}

fn has_printed(clerk: &Clerk, account: &str, texts: &[&str]) {
    clerk.run(&format!("billing export 1 {account}.pdf --account {account} --language de --force"));
    let text = Vec::from_iter(pdf_text(clerk, &format!("{account}.pdf")).split_whitespace()).join(" ");
    for expected in texts {
        assert!(text.contains(expected), "{expected} is not in {text}");
    }
}

#[tokio::test]
async fn an_oil_boiler_is_billed_by_its_stocks_with_the_landlords_part_of_co2_taken_off() {
    let Some(office) = open().await else { return };
    let clerk = &office.admin;
    let cost = |rest: &str| clerk.run(&format!("cost set {rest} community=Elm building=oil --currency EUR"));
    let building = |rest: &str| clerk.run(&format!("household set community=Elm building=oil {rest}"));
    clerk.run("tariff set house --from 2025-01-01 --currency EUR --preset germany-2023");
    cost("tank --kind stock --from 2024-12-31 --quantity 1000 --unit l --amount 800 --co2-kg 2600 --co2-cost 100");
    cost("oil --from 2025-03-01 --quantity 2000 --unit l --amount 2200 --co2-kg 5200 --co2-cost 340 --taxes 400");
    cost(&format!("service {YEAR} --amount 468 --labour 200"));
    clerk.run(&format!("billing draft {YEAR} --for building=oil"));
    assert_eq!(statements(clerk, "problems/0/code")[0], "stock-missing");
    cost("tank --kind stock --from 2025-12-31 --quantity 500 --unit l");
    assert_eq!(statements(clerk, "problems/0/code")[0], "heat-source-missing");
    clerk.is_refused("household set community=Elm building=oil household=A --heated-by oil", "a fact of a building");
    building("--heated-by oil");

    // 2,500 l cost 2,450, with 6,500 kg for 355. That is 32.5 kg/m2, so the landlord pays half. Hot water has 5,000 of 25,000 kWh.
    let co2 = "sharing/co2/kg_per_m2 sharing/co2/step sharing/co2/landlord sharing/total sharing/hot_water_kwh sharing/fuel_kwh";
    assert_eq!(statements(clerk, co2)[0], "32.5|6|177.50|2918.00|5000|25000");
    assert_eq!(
        statements(clerk, "amount information/co2_cost information/labour"),
        ["783.79|50.77|57.20", "1956.71|126.73|142.80"]
    );
    assert_eq!(
        doubts(clerk),
        [
            "hot-water-by-formula",
            "information-missing",
            "information-missing",
            "metering-costs-missing",
            "weather-unknown"
        ]
    );
    clerk.is_refused("billing issue 1 --yes", "confirm");
    cost(&format!("billing {YEAR} --amount 0"));
    building("--from 2025-01-01 --fact climate_factor=1.1");
    clerk.run("tariff set house --from 2025-01-01 --keep --information average_kwh_per_m2=130 --information dispute_resolution=Kehl");
    assert_eq!(doubts(clerk), ["hot-water-by-formula"]);
    building("--fact 'building_address=Ulmenweg 3'");
    clerk.run("billing draft 1");
    has_printed(
        clerk,
        "A",
        &["Liegenschaft Ulmenweg 3", "Zu verteilende Kosten 2.740,50 EUR", "Stufe 6 von 10", "0,26 kg/kWh"],
    );
    // Heating has 5,000 kWh, and hot water 2,000.
    has_printed(
        clerk,
        "A",
        &["32,5 kg/m²", "50,77 EUR", "100 % Heizöl", "Kehl", "7.800 kWh", "Witterungsbereinigt", "7.500 kWh"],
    );

    for (fact, landlord) in
        [("co2_restrictions=1", "88.75"), ("building_use=other", "88.75"), ("co2_landlord_percent=0", "0.00")]
    {
        building(&format!("--fact {fact}"));
        assert_eq!(statements(clerk, "sharing/co2/landlord")[0], landlord, "{fact}");
    }
    clerk.run("billing confirm 1 --all --reason 'a meter would cost too much'");
    clerk.run("billing issue 1 --yes");
    cost("tank --kind stock --from 2025-12-31 --quantity 600 --unit l");
    clerk.says("billing list", &["out of date"]);
}

#[tokio::test]
async fn a_shop_with_a_heat_meter_and_flats_with_allocators_are_shared_as_groups() {
    let Some(office) = open().await else { return };
    let clerk = &office.admin;
    let rules = "--preset germany-2023 --rule hot_water_use_percent= --rule group_use_percent=50";
    let co2 = "--information co2_kg_per_kwh=0.1 --information co2_price=50";
    clerk.run(&format!("tariff set house --from 2025-01-01 --currency EUR --heat-price 0.1 {rules} {co2}"));
    for (year, factor) in [(2024, "1.2"), (2025, "1.0")] {
        clerk.run(&format!("household set community=Elm building=mixed --from {year}-01-01 --heated-by district-heat --fact climate_factor={factor}"));
    }
    clerk.run(&format!("billing draft {YEAR} --for building=mixed"));
    // 14 kg/m2, so the landlord pays 21 of 4,200. The shop has a quarter of the heat and a third of the area: 1,218.875.
    assert_eq!(statements(clerk, "account amount heat_kwh"), ["C|740.03|7875", "D|2220.10|23625", "S|1218.87|10500"]);
    // The year before was never billed. Its readings give the shop 15,000 kWh.
    has_printed(clerk, "S", &["Nutzer mit Wärmezählern", "15.000 kWh", "18.000 kWh"]);
}
