//! A building of eight flats whose costs are shared, with two years of monthly readings. In the second, 2025, the allocators of flat 1
//! and the hot-water meter of flat 2 stand still, a rating factor of flat 3 is mistyped, and an allocator of flat 4 falls silent.

use std::fmt::Write as _;

use jiff::ToSpan as _;

use super::office::{Clerk, Office, items, pick};

const YEAR: &str = "--from 2025-01-01 --to 2026-01-01";
const BUILDING: &str = "community=Elm building=3";
/// Thousandths of a year's heating.
const MONTHS: [i64; 12] = [170, 150, 130, 80, 40, 13, 13, 14, 30, 80, 120, 160];
const ROOMS: [&str; 3] = ["a", "b", "c"];

fn meters() -> Vec<String> {
    let mut meters = vec!["main,Elm,3,,".to_owned()];
    for flat in 1..=8 {
        meters.push(format!("{flat}-water,Elm,3,{flat},measures=hot-water"));
        for room in ROOMS {
            let factor = if (flat, room) == (3, "a") { "11.7" } else { "1.17" };
            meters.push(format!("{flat}-{room},Elm,3,{flat},rating_factor={factor};due_date=none"));
        }
    }
    meters
}

fn readings() -> String {
    let heating = |months: usize| MONTHS.iter().cycle().take(months).sum::<i64>();
    let mut text = "meter,day,energy [kWh],volume [m3],allocator units\n".to_owned();
    for month in 0..=24 {
        let day = jiff::civil::date(2024, 1, 1) + (month as i64).months();
        let _ = writeln!(text, "main,{day},{},,", 100_001 + 60 * heating(month) + 1_000 * month as i64);
        for flat in 1..=8 {
            let until = |stuck: i64, last: usize| if flat == stuck { month.min(last) } else { month };
            let _ = writeln!(text, "{flat}-water,{day},,{},", 100 + 2 * until(2, 14));
            for room in ROOMS.into_iter().filter(|room| (flat, *room) != (4, "a") || month <= 21) {
                let _ = writeln!(text, "{flat}-{room},{day},,,{}", 500 + heating(until(1, 13)) * (10 + flat) / 10);
            }
        }
    }
    text
}

fn doubts(clerk: &Clerk) -> Vec<String> {
    let mut doubts: Vec<String> =
        items(&clerk.json("billing draft 1")["totals"]["doubts"]).iter().map(|it| pick(it, "what/text")).collect();
    doubts.sort();
    doubts
}

#[tokio::test]
async fn the_costs_and_devices_of_a_building_are_held_against_each_other_and_the_year_before() {
    let Some(office) = Office::open(&meters()).await else { return };
    let clerk = &office.user("carla", "--role clerk");
    let homes: String =
        (1..=8).map(|flat| format!("Elm,3,{flat},A-{flat},{}\n", if flat == 8 { 750 } else { 75 })).collect();
    for (kind, text) in
        [("households", format!("community,building,household,account,area\n{homes}")), ("readings", readings())]
    {
        clerk.write("file.csv", &text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    clerk.run("tariff set shared --from 2024-01-01 --currency EUR --preset germany");
    let cost = |name: &str, values: &str| clerk.run(&format!("cost set {name} {BUILDING} --currency EUR {values}"));
    cost("Gas", "--from 2024-07-01 --last-day 2025-03-31 --amount 8361");
    cost("supplier", "--from 2025-03-01 --last-day 2025-09-30 --amount 2000 --kind fuel");
    cost("repair", "--from 2025-02-03 --last-day 2025-02-03 --amount 300");
    clerk.run(&format!("billing draft {YEAR}"));
    clerk.run("billing settle 1 4-a --failed --reason battery");

    let expected = [
        "3-a has the rating factor 11.7, where the usual one of its building is 1.17",
        "Elm / 3 / 8 has 750 m², where the usual home of its building has 75 m²",
        "no invoice for fuel of Elm / 3 covers the days from 2025-10-01 until 2026-01-01: enter it",
        "the invoices \"Gas\" and \"supplier\" for fuel of Elm / 3 both cover the days from 2025-03-01 until 2025-04-01",
        "the share of Elm / 3 / 1 in its building is 17 % of that a year earlier: check 1-a, 1-b, 1-c",
        "the share of Elm / 3 / 2 in its building is 17 % of that a year earlier: check 2-water",
    ];
    assert_eq!(doubts(clerk), expected);
    clerk.is_refused("billing issue 1 --yes", "has 6 doubts");
    // 30,000 of its 61,020 kWh.
    let gas = clerk.list("billing statements 1", "statements", "sharing/costs/2/name sharing/costs/2/amount");
    assert_eq!(gas.first().map(String::as_str), Some("Gas|4110.62"));

    clerk.is_refused("meter assign 3-a rating_factor=x --also-from-today --reason typo", "rating_factor");
    clerk.is_refused("meter assign 3-a household=4 --also-from-today --reason typo", "only the labels");
    clerk.run("meter assign 3-a household=4 --to 2023-02-01 --reason 'it was moved'");
    clerk.run("meter assign 3-a rating_factor=1.17 --also-from-today --reason typo");
    clerk.says("billing edits 3-a", &["household=4, rating_factor=1.17", "household=3, rating_factor=1.17"]);
    office.node.flush().await;
    clerk.write("file.csv", "community,building,household,area\nElm,3,8,75\n");
    clerk.run("billing import households file.csv");
    clerk.run(&format!("cost remove supplier {BUILDING} --from 2025-03-01 --yes"));
    cost("supplier", "--from 2025-04-01 --last-day 2025-12-31 --amount 5000 --kind fuel");
    for meter in ["1-a", "1-b", "1-c", "2-water"] {
        clerk.run(&format!(
            "billing settle 1 {meter} --failed --reason 'it stands still' {}",
            if meter == "2-water" { "--of volume" } else { "" }
        ));
    }
    assert_eq!(doubts(clerk), [""; 0]);
    clerk.run("billing issue 1 --yes");

    // Shared costs are never carried.
    cost("repair", "--from 2025-02-03 --last-day 2025-02-03 --amount 400");
    clerk.says("billing show 1", &["out of date (8 statements, 100.00 EUR too little)", "hearth billing correct 1"]);

    cost("repair", "--from 2026-01-05 --last-day 2026-01-05 --amount 30000");
    clerk.says("billing draft --month 2026-01", &["30000.00 EUR"]);
    assert!(clerk.list("billing statements 2", "statements", "doubts").iter().any(|it| it.contains("costs-changed")));

    clerk.run("mail calculate 2025-12");
    let messages = clerk.list("mail list 2025-12", "messages", "account state answer");
    assert!(messages.iter().all(|message| message.contains("|no-address|")) && messages.len() == 8, "{messages:?}");
    assert_eq!(
        messages.get(3).map(String::as_str),
        Some("A-4|no-address|held for review, and estimated from the building's mean: 4-a")
    );
}
