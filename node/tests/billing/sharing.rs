//! The costs of a year, 2025, shared among three homes, with amounts that were worked out beforehand. B has a new user on 1 April.

use super::office::{Clerk, Office, items, pick};

const YEAR: &str = "--from 2025-01-01 --to 2026-01-01";
const METERS: [&str; 9] = [
    "main,Elm,3,,",
    "heater,Elm,3,,measures=hot-water",
    "a-1,Elm,3,A,room=<kitchen>",
    "a-2,Elm,3,A,rating_factor=2",
    "b-1,Elm,3,B,",
    "c-1,Elm,3,C,rating_factor=1.25",
    "a-water,Elm,3,A,measures=hot-water",
    "b-water,Elm,3,B,measures=hot-water",
    "c-water,Elm,3,C,measures=hot-water",
];
const HOUSEHOLDS: &str = "community,building,household,from,account,area
Elm,3,A,,A,50
Elm,3,B,,B1,70
Elm,3,B,2025-04-01,B2,
Elm,3,C,,C,80
";
/// Allocators are read at their due date, and begin again from zero after it.
const READINGS: &str = "meter,day,energy [kWh],volume [m3],allocator units
main,2025-01-01,100000,,
main,2026-01-01,160000,,
heater,2025-01-01,20000,,
heater,2026-01-01,35000,,
a-2,2024-12-31,,,450
a-2,2025-12-31,,,500
b-1,2025-04-01,,,1500
b-1,2025-12-31,,,3000
c-1,2024-12-31,,,4100
c-1,2025-12-31,,,4000
a-water,2025-01-01,,100,
a-water,2026-01-01,,120,
b-water,2025-01-01,,200,
b-water,2025-04-01,,210,
b-water,2026-01-01,,235,
c-water,2025-01-01,,300,
c-water,2026-01-01,,345,
";
const COSTS: &str =
    "Liegenschaft;Gebäude;Kostenart;von;bis;Betrag (€)\nElm;3;<b>Wartung;01.01.2025;31.12.2025;480,00\n";

/// The allocator a-1 is heard by radio, but not from 21 December to 9 January.
fn store_telegrams(office: &Office) {
    let heard = [
        ("2024-12-20", 880, 0, "2023"),
        ("2025-01-10", 60, 900, "2024"),
        ("2025-12-20", 950, 900, "2024"),
        ("2026-01-10", 55, 1_000, "2025"),
    ];
    for (day, units, due, year) in heard {
        let extra = format!(
            r#"{{"allocator_units":{units}000,"due_allocator_units":{},"due_date":"{year}-12-31"}}"#,
            due * 1_000
        );
        office.sql(&format!(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra) \
             SELECT meter_id, '{day} 10:00', 1, '{day} 10:03', 1, 1, 0, 0, 1, '71', '', '{extra}' FROM meter WHERE name = 'a-1'"
        ));
    }
    office.sql("REPLACE INTO reading_latest SELECT meter_id, MAX(slot), 1 FROM reading GROUP BY meter_id");
}

/// Of each statement of run 1: the amounts of its charges.
fn charges(clerk: &Clerk) -> Vec<String> {
    let amounts = |statement| Vec::from_iter(items(statement).iter().map(|charge| pick(charge, "amount"))).join(" ");
    items(&clerk.json("billing statements 1")["statements"])
        .iter()
        .map(|statement| amounts(&statement["charges"]))
        .collect()
}

fn withdraw_last_edit(clerk: &Clerk) {
    let last = clerk.list("billing edits --limit 1", "edits", "id").remove(0);
    clerk.run(&format!("billing withdraw {last} --yes --reason undone"));
}

#[tokio::test]
async fn a_buildings_costs_are_shared_to_the_cent() {
    let Some(office) = Office::open(&METERS.map(str::to_owned)).await else { return };
    let clerk = &office.admin;
    store_telegrams(&office);
    for (kind, text) in [("households", HOUSEHOLDS), ("readings", READINGS), ("costs", COSTS)] {
        clerk.write("file.csv", text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    clerk.is_refused(&format!("cost set power community=Elm building=4 {YEAR} --amount 120 --currency EUR"), "Elm / 4");
    clerk.run(&format!("cost set power community=Elm building=3 {YEAR} --amount 12 --currency EUR"));
    clerk.run("tariff set shared --from 2025-01-01 --currency EUR --heat-price 0.15 --preset germany");

    clerk.run(&format!("billing draft {YEAR}"));
    let held = clerk.list("billing rows 1 --status held", "rows", "row/meter row/remarks");
    let unknown: Vec<_> = held.iter().filter(|row| row.contains("due-date-unknown")).map(|row| &row[..3]).collect();
    assert_eq!(unknown, ["a-2", "b-1", "c-1"], "{held:?}");
    for meter in ["a-2", "b-1", "c-1"] {
        clerk.run(&format!("meter set {meter} labels.due_date=12-31"));
    }
    office.node.flush().await;
    clerk.run("billing draft 1");
    clerk.run(&format!("cost set power community=Elm building=3 {YEAR} --amount 120 --currency EUR"));
    assert_eq!(clerk.list("cost list Elm", "costs", "name amount"), ["<b>Wartung|480.00", "power|120.00"]);
    clerk.is_refused("billing issue 1 --yes", "draft it again");
    clerk.run("billing draft 1");
    let worked = [
        "1008.00 540.00 336.00 180.00",
        "756.00 340.20 168.00 62.14",
        "756.00 415.80 420.00 189.86",
        "2520.00 864.00 756.00 288.00",
    ];
    assert_eq!(charges(clerk), worked, "{}", clerk.run("billing rows 1"));

    // The days of the allocator outlast its readings.
    office.roll_up().await;
    office.sql("DELETE FROM reading");
    clerk.run("billing draft 1");
    assert_eq!(charges(clerk), worked, "{}", clerk.run("billing rows 1"));
    clerk.says(
        "billing explain --account A --run 1",
        &["9,600.00 × 15,000 kWh ÷ 60,000 kWh", "factor 2: 1000 units", "due-date"],
    );
    clerk.says(&format!("report bill {YEAR} --of allocator_units"), &["a-1", "1000"]);

    failed_devices_are_estimated(clerk);
    clerk.run("billing draft 1");
    clerk.run("meter set b-1 labels.rating_factor=1");
    office.node.flush().await;
    clerk.is_refused("billing issue 1 --yes", "draft it again");
    clerk.run("billing draft 1");
    clerk.is_refused("billing issue 1 --yes", "give a-1 the label rating_factor");
    clerk.run("meter set a-1 labels.rating_factor=1");
    office.node.flush().await;
    clerk.run("billing draft 1");
    clerk.run("billing issue 1 --yes");
    assert_eq!(pick(&clerk.json("billing show 1"), "totals/amounts/EUR totals/heat_kwh"), "9600.00|60000");
    clerk.run("billing export 1 b.html --account B1");
    let page = clerk.read("b.html");
    let shown = [
        "2,160.00 EUR × 70 m² × 450/1000 ÷ 200 m²",
        "5,040.00 EUR × 1,500 units ÷ 10,000 units",
        "&lt;b&gt;Wartung",
        "1,326.34 EUR",
    ];
    assert!(shown.iter().all(|part| page.contains(part)) && !page.contains("a-1"), "{page}");

    clerk.run("meter assign heater building=4 --reason 'it was next door'");
    clerk.run("billing correct 1");
    let parts = "sharing/hot_water_kwh sharing/parts/1/amount sharing/parts/0/amount";
    assert_eq!(clerk.list("billing statements 2 B1", "statements", parts), ["10869.565|1739.13|7860.87"]);
}

fn failed_devices_are_estimated(clerk: &Clerk) {
    let first = |clerk| {
        charges(clerk).iter().map(|all| all.split(' ').next().expect("a charge").to_owned()).collect::<Vec<_>>()
    };
    clerk.is_refused("billing settle 1 main --failed --reason broken", "settle it with an amount");
    clerk.run("billing settle 1 c-1 --failed --reason broken");
    assert_eq!(first(clerk), ["1800.00", "1134.00", "1386.00", "2880.00"]);
    withdraw_last_edit(clerk);
    clerk.run("billing settle 1 c-1 --recalculate");
    for meter in ["a-1", "a-2"] {
        clerk.run(&format!("billing settle 1 {meter} --failed --reason broken"));
    }
    assert_eq!(first(clerk), ["1260.00", "708.75", "708.75", "2362.50"]);
    clerk.run("billing export 1 a.html --account A");
    assert!(clerk.read("a.html").contains("mean per m²: ≈ 53.33 units/m² × 50 m²"));
    for edit in clerk.list("billing edits --limit 2", "edits", "id") {
        clerk.run(&format!("billing withdraw {edit} --yes --reason undone"));
    }
}

#[tokio::test]
async fn valves_share_a_buildings_heat_by_open_time_and_area() {
    let valves = ["A", "B", "C"].map(|flat| format!("{flat},Elm,3,{flat},measures=open-time"));
    let Some(office) = Office::open(&[&[METERS[0].to_owned()], &valves[..]].concat()).await else { return };
    let clerk = &office.admin;
    let readings = "meter,day,energy [kWh],开启时间 [h]\nmain,2025-01-01,500,\nmain,2026-01-01,1500,\n\
        A,2025-01-01,,10\nA,2026-01-01,,110\nB,2025-01-01,,0\nB,2026-01-01,,50\nC,2025-01-01,,7\nC,2026-01-01,,32\n";
    for (kind, text) in [("households", &*HOUSEHOLDS.replace("Elm,3,B,2025-04-01,B2,\n", "")), ("readings", readings)] {
        clerk.write("file.csv", text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    clerk.run(
        "tariff set all --from 2025-01-01 --currency CNY --heat-price 0.21 --area-price 12 --per year --preset china",
    );
    clerk.run(&format!("billing draft {YEAR}"));
    assert_eq!(charges(clerk), ["100.00 600.00", "70.00 840.00", "40.00 960.00"], "{}", clerk.run("billing rows 1"));
}

/// A run takes an allocator by its months, and a report by its days.
#[tokio::test]
async fn the_months_of_an_allocator_give_the_same_rows_as_its_days() {
    let names = ["even", "spike", "jump", "silent"];
    let Some(office) = Office::open(&names.map(|name| format!("{name},Elm,3,{name},"))).await else { return };
    for name in names {
        let reading = |nth: i64| {
            let day = jiff::civil::date(2025, 10, 1) + jiff::Span::new().days(nth);
            let more = if name == "spike" && nth == 45 || name == "jump" && nth >= 45 { 5_000_000 } else { 0 };
            let units = 100_000 + 3_000 * nth + 500 * (nth % 5) + more;
            format!("SELECT '{day} 10:00' AS at, '{{\"allocator_units\":{units}}}' AS extra")
        };
        let days = (0..if name == "silent" { 55 } else { 80 }).filter(|nth| nth % 3 == 0 || [31, 61].contains(nth));
        office.sql(&format!(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra) \
             SELECT meter_id, at, 1, at, 1, 1, 0, 0, 1, '71', '', extra FROM meter, ({}) days WHERE name = '{name}'",
            Vec::from_iter(days.map(reading)).join(" UNION ALL ")
        ));
    }
    office.roll_up().await;
    let clerk = &office.admin;
    clerk.run("tariff set shared --from 2025-01-01 --currency EUR --fixed 100 --preset china");
    let fields = ["meter", "begin", "end", "used", "status", "remarks"];
    let by_days = clerk.list("report bill --month 2025-11 --of allocator_units", "rows", &fields.join(" "));
    let of_run = || clerk.list("billing rows 1", "rows", &fields.map(|field| format!("row/{field}")).join(" "));
    // Without its days, an allocator that is not taken by its months has no amount.
    office.sql("DELETE FROM counter_day WHERE meter_id IN (SELECT meter_id FROM meter WHERE name = 'even')");
    clerk.run("billing draft --month 2025-11");
    let sorted = |rows: Vec<String>| std::collections::BTreeSet::from_iter(rows);
    assert_eq!((by_days.len(), sorted(of_run())), (4, sorted(by_days)));
}
