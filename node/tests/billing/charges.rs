//! Tariffs and the allocation of a building's meter, with amounts that were worked out beforehand.

use super::office::{Clerk, Office, daily, items, pick};

/// Name, place, and kWh in November.
const METERS: [(&str, &str, i64); 11] = [
    ("term-1", "Term,1,1", 6_000),
    ("term-2", "Term,1,2", 9_000),
    ("heat-main", "Heat,1,", 1_000),
    ("heat-1", "Heat,1,1", 300),
    ("heat-2", "Heat,1,2", 300),
    ("heat-3", "Heat,1,3", 300),
    ("area-main", "Area,1,", 1_000),
    ("plain", "Plain,1,1", 600),
    ("other-1", "Other,1,1", 30),
    ("other-2", "Other,1,2", 60),
    ("other-3", "Other,2,1", 90),
];

const HOUSEHOLDS: &str = "community,building,household,from,account,name,area
Term,1,1,,T-1,=Ada,90
Term,1,2,,T-2,Ben,
Heat,1,1,,H-1,,50
Heat,1,2,,H-2,,50
Heat,1,3,,H-3,,50
Area,1,1,,A-1,,30
Area,1,2,,A-2,,60
Area,1,3,,A-3,,120
Plain,1,1,,P-1,,80
Plain,1,1,2025-11-11,P-2,,
";

/// The number of a new draft of one community.
fn draft(clerk: &Clerk, community: &str) -> String {
    pick(&clerk.json(&format!("billing draft --month 2025-11 --for community={community}")), "id")
}

fn statements(clerk: &Clerk, run: &str, fields: &str) -> Vec<String> {
    clerk.list(&format!("billing statements {run}"), "statements", fields)
}

#[tokio::test]
async fn charges_follow_the_tariff_and_shares_add_up_exactly() {
    let Some(office) = Office::open(&METERS.map(|(name, place, _)| format!("{name},{place},"))).await else { return };
    let clerk = &office.admin;
    office.store(&METERS.map(|(name, _, kwh)| (name, daily(-3..=33, |day| 20_000 + kwh * day / 30))));
    clerk.write("households.csv", HOUSEHOLDS);
    clerk.says("billing import households households.csv --dry-run", &["T-1", "would be stored"]);
    assert!(clerk.list("household list T-1", "households", "path").is_empty());
    clerk.run("billing import households households.csv");
    clerk.says("household list --for community=Plain -o csv", &["P-1", "P-2", "2025-11-11"]);
    for tariff in [
        "term --to 2025-12-01 --for community=Term --currency CNY --per term --area-price 12 --heat-price 0.16 --cap 24",
        "heat --for community=Heat --currency EUR --heat-price 100 --unit MWh --allocation meters",
        "area --for community=Area --currency EUR --heat-price 0.10 --allocation area",
        "plain --for community=Plain --currency EUR --fixed 9 --heat-price 0.10",
    ] {
        clerk.run(&format!("tariff set {tariff} --from 2025-11-01"));
    }
    clerk.is_refused("tariff set comma --from 2025-11-01 --currency EUR --heat-price 0,16", "with a point");
    clerk.is_refused("tariff set open --from 2025-11-01 --currency CNY --per term --area-price 12", "end of the term");

    a_two_part_tariff_has_a_cap_and_needs_the_area(clerk);
    shares_add_up_to_the_meter_of_the_building(clerk);
    charges_split_at_a_move_and_at_a_new_price(clerk);
    let run = draft(clerk, "Other");
    assert_eq!(
        statements(clerk, &run, "heat_kwh problems"),
        [30, 60, 90].map(|kwh| format!("{kwh}|home-unknown no-tariff"))
    );
    clerk.says(&format!("billing rows {run} --limit 2"), &["other-2", "the first 2 of 3 rows"]);
}

fn a_two_part_tariff_has_a_cap_and_needs_the_area(clerk: &Clerk) {
    let run = draft(clerk, "Term");
    assert_eq!(statements(clerk, &format!("{run} --only problems"), "account problems"), ["T-2|area-unknown"]);
    clerk.is_refused(&format!("billing issue {run} --yes"), "1 statement with a problem");
    clerk.run("household set community=Term,building=1,household=2 --area 90");
    clerk.run(&format!("billing draft {run}"));
    // A whole term's heat in one month is far above that of the other homes.
    for meter in ["term-1", "term-2"] {
        clerk.run(&format!("billing settle {run} {meter} --accept --reason 'a short term'"));
    }
    // 90 m2 at 12 and 6,000 kWh at 0.16. The other would pay 2,520, and 90 m2 at 24 are less.
    assert_eq!(statements(clerk, &run, "account amount currency"), ["T-1|2040.00|CNY", "T-2|2160.00|CNY"]);
    let explained = clerk.json(&format!("billing explain --account T-2 --run {run}"));
    let charges = items(&explained["statements"][0]["charges"]).iter().map(|charge| pick(charge, "item amount"));
    assert_eq!(charges.collect::<Vec<_>>(), ["area|1080.00", "heat|1440.00", "cap|-360.00"]);
    clerk.says(&format!("billing issue {run} --yes"), &["4200.00 CNY"]);

    clerk.run("tariff remove term --from 2025-11-01 --yes");
    assert_eq!(clerk.list("tariff list", "tariffs", "name").len(), 3);
    for (file, options, expected) in
        [("run.csv", "", "'=Ada"), ("charges.csv", "--table charges", "-360"), ("run.html", "--language zh", "2160.00")]
    {
        clerk.run(&format!("billing export {run} {file} {options}"));
        let text = clerk.read(file).replace("2,160", "2160");
        assert!(text.contains(expected), "{file}: {text}");
    }
    clerk.is_refused(&format!("billing export {run} run.csv"), "--force");
    clerk.is_refused(&format!("billing export {run} run.docx"), ".xlsx, .csv, .pdf, .zip or .html");
}

fn shares_add_up_to_the_meter_of_the_building(clerk: &Clerk) {
    let by_meters = draft(clerk, "Heat");
    let expected = ["H-1|333.334|33.33", "H-2|333.333|33.33", "H-3|333.333|33.33"];
    assert_eq!(statements(clerk, &by_meters, "account heat_kwh amount"), expected);
    let by_area = draft(clerk, "Area");
    let expected = ["A-1|142.857|14.29", "A-2|285.714|28.57", "A-3|571.429|57.14"];
    assert_eq!(statements(clerk, &by_area, "account heat_kwh amount"), expected);
    for run in [&by_meters, &by_area] {
        assert_eq!(pick(&clerk.json(&format!("billing show {run}")), "totals/heat_kwh"), "1000");
    }
    let explain = format!("billing explain --account A-3 --run {by_area}");
    clerk.says(&explain, &["1000 kWh x 3600 / 6300 = 571.429 kWh", "Meter area-main"]);
}

fn charges_split_at_a_move_and_at_a_new_price(clerk: &Clerk) {
    clerk.run("tariff set plain --from 2025-11-21 --for community=Plain --currency EUR --fixed 12 --heat-price 0.20");
    let run = draft(clerk, "Plain");
    // Ten days are 200 kWh and a third of the month: 3 + 20 at the old prices, and 4 + 40 at the new ones.
    assert_eq!(statements(clerk, &run, "account days heat_kwh amount"), ["P-1|10|200|23.00", "P-2|20|400|67.00"]);
}
