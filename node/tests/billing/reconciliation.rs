//! A run adds up, building by building and in total, and its registers keep their unit.

use super::office::{Office, Reading, daily, pick, reading};

/// Name, place, and kWh a day.
const METERS: [(&str, &str, i64); 7] = [
    ("supply", "Elm,,", 250),
    ("main", "Elm,1,", 100),
    ("flat-1", "Elm,1,1", 45),
    ("flat-2", "Elm,1,2", 45),
    ("house", "Elm,2,1", 44),
    ("lost", ",,", 39),
    ("gj", "Oak,1,1", 0),
];
const BALANCE: &str = "metered_kwh billed_kwh losses_kwh vacant_kwh not_billed_kwh";

#[tokio::test]
async fn a_run_is_issued_once_each_meter_has_one_payer() {
    let Some(office) = Office::open(&METERS.map(|(name, place, _)| format!("{name},{place},"))).await else { return };
    let clerk = &office.admin;
    let mut histories = METERS.map(|(name, _, kwh)| (name, daily(-45..=33, |day| 20_000 + kwh * day)));
    histories[6].1 =
        (-45..=33).map(|day| Reading { joules: 12_340_000_000 + 70_000_000 * day, ..reading(day, 0) }).collect();
    office.store(&histories);
    let homes = "Elm,1,,L,\nElm,1,1,A-1,50\nElm,1,2,A-2,50\nOak,1,1,G,50\n";
    clerk.write("households.csv", &format!("community,building,household,account,area\n{homes}"));
    clerk.run("billing import households households.csv");
    let tariff = "--from 2025-10-01 --currency EUR --heat-price";
    assert_eq!(pick(&clerk.json(&format!("tariff set all {tariff} 0.12")), "homes"), "5");
    clerk.says(&format!("tariff set typo {tariff} 1 --for community=Elmm"), &["selects no home"]);
    let season = "--unit GJ --for community=Oak --to 2025-12-01 --per term --cap 3.6";
    clerk.run(&format!("tariff set gj {tariff} 44.45 {season}"));

    let sums = clerk.json("report bill --month 2025-11 --by building --for community=Elm");
    assert_eq!(pick(&sums, "groups/1/name groups/1/used_in_unit sum/used_in_unit"), "Elm / 1|3000|7500");
    clerk.run("billing draft --month 2025-11");
    let problems = || clerk.list("billing statements 1 --only problems", "statements", "path problems");
    assert_eq!(problems(), ["|meter-unpaid", "Elm / 1|heat-billed-twice", "Elm / 2 / 1|home-unknown"]);
    clerk.is_refused("billing issue 1 --yes", "3 statements with a problem");
    clerk.says("billing balance 1", &["lost", "house"]);

    clerk.run("household set community=Elm,building=1 --account ''");
    clerk.run("household set community=Elm,building=2,household=1 --account ''");
    clerk.run("meter assign lost community=Elm building=3 --to 2025-12-01 --reason 'found'");
    clerk.run("household set community=Elm,building=3 --account B");
    clerk.is_refused("household set community=Elm --account C", "household");
    clerk.run("billing draft 1");
    assert_eq!(problems(), [""; 0]);
    let balances = clerk.list("billing balance 1 Elm", "balances", BALANCE);
    assert_eq!(balances, ["2010|0|2010|0|0", "3000|2700|300|0|0", "1320|0|0|1320|0", "1170|1170|0|0|0"]);
    let exported = clerk.run("billing export 1 - --table balances");
    assert!(
        exported.contains("1,draft,,Elm / 1,2025-11-01,2025-11-30,energy,3000,2700,300,0,0,,,Elm,1,,"),
        "{exported}"
    );
    clerk
        .says("billing show 1", &["8083.333 kWh of heat = 4453.333 billed + 2310 losses + 1320 vacant + 0 not billed"]);

    // 2.17 and 2.1 GJ would cost 96.46 and 93.35, and the term's cap is 180.
    clerk.run("billing draft --month 2025-10 --for community=Oak");
    clerk.says("billing issue 2 --yes", &["91.48 EUR"]);
    clerk.is_refused("billing issue 1 --yes", "draft it again");
    clerk.run("billing draft 1");
    assert_eq!(
        clerk.list("billing statements 1 Oak", "statements", "charges/0/quantity charges/0/amount amount"),
        ["2.1|93.35|88.52"]
    );
    clerk.run("billing issue 1 --yes");
    clerk.run("billing export 1 run.html");
    assert!([">12.34<", ">14.44<", "2.1 GJ"].iter().all(|text| clerk.read("run.html").contains(text)));
}
