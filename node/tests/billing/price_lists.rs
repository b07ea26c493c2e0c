//! A utility's price list, from its file to issued bills, with amounts that were worked out beforehand.

use std::fmt::Write as _;

use jiff::ToSpan as _;
use jiff::civil::date;

use super::office::{Clerk, Office, items, pick};

const LIST: &str = r#"name = "town"
from = 2025-01-01
currency = "DKK"

[[charge]]
name = "Winter"
basis = "heat"
unit = "MWh"
price = 600
months = [1, 2, 3, 11, 12]

[[charge]]
name = "Summer"
basis = "heat"
unit = "MWh"
price = 300
months = [4, 5, 6, 7, 8, 9, 10]

[[charge]]
name = "Water"
basis = "water"
price = 2
months = [1, 2]

[[charge]]
name = "Capacity"
basis = "capacity"
per = "year"
twelfths = true
bands = [{ up_to = 5, amount = 240, price = 120 }, { amount = 600, price = 96 }]
peak = { days = 2, months = 2, renewed = "year" }

[[charge]]
name = "Return"
basis = "return-temperature"
per = "year"
reference_by_supply = { 60 = 40, 70 = 36 }
interpolate = true
counted_from = "edge"
bonus = { percent = 2, neutral = 1, limit = 10 }
surcharge = { percent = 1, neutral = 1 }
"#;
const FOUR_MONTHS: &str = "--from 2025-01-01 --to 2025-05-01";

/// Each takes 100 kWh and 2 m3 a day at a supply of 65 °C, and 120 and 108 kWh on two days of December. The return of `a` and `b` is 30 °C
/// in January, and then 38 °C. `c` has no temperatures.
fn readings() -> String {
    let mut csv =
        "meter,day,energy [kWh],volume [m3],mean supply temperature [°C],mean return temperature\n".to_owned();
    for meter in ["a", "b", "c"] {
        let mut kwh = 50_000;
        for (nth, day) in date(2024, 10, 1).series(1.day()).take(225).enumerate() {
            let back = if (date(2025, 1, 2)..=date(2025, 2, 1)).contains(&day) { 30 } else { 38 };
            let temperatures = if meter == "c" { ",".to_owned() } else { format!("65,{back}") };
            let _ = writeln!(csv, "{meter},{day},{kwh},{},{temperatures}", 900 + 2 * nth);
            kwh += [(date(2024, 12, 3), 120), (date(2024, 12, 9), 108)]
                .iter()
                .find(|(peak, _)| *peak == day)
                .map_or(100, |it| it.1);
        }
    }
    csv
}

fn charges(clerk: &Clerk, run: &str) -> Vec<String> {
    let statements = clerk.json(&format!("billing statements {run}"));
    items(&items(&statements["statements"])[0]["charges"]).iter().map(|charge| pick(charge, "name amount")).collect()
}

fn draft(clerk: &Clerk, period: &str, building: &str) -> String {
    pick(&clerk.json(&format!("billing draft {period} --for building={building}")), "id")
}

#[tokio::test]
async fn monthly_runs_add_up_to_one_with_seasons_water_a_peak_and_a_bonus() {
    let Some(office) = Office::open(&["a", "b", "c"].map(|meter| format!("{meter},Elm,{meter},1,"))).await else {
        return;
    };
    let clerk = &office.admin;
    clerk.write("file.csv", &readings());
    clerk.run("billing import readings file.csv --reason 'previous system'");
    clerk.write(
        "file.csv",
        "community,building,household,from,account,capacity [kW]\nElm,a,1,,A,\nElm,b,1,,B,\nElm,c,1,2025-01-01,C,7\n",
    );
    clerk.run("billing import households file.csv");
    clerk.write("list.toml", &LIST.replace("price = 300", "prise = 300"));
    clerk.is_refused("tariff import list.toml --yes", "line 16 of the price list");
    clerk.write("list.toml", &format!("\u{feff}{}", LIST.replace('\n', "\r\n")));
    clerk.says("tariff import list.toml --dry-run", &["WOULD PAY", "Elm / a / 1"]);
    assert!(clerk.list("tariff list", "tariffs", "name").is_empty());
    clerk.run("tariff import list.toml --yes");
    assert_eq!(clerk.run("tariff export town"), LIST);

    // 4.75 kW for a third of a year. The mean return is 35.9333 °C against 38 °C, so 1.0667 K count, at 2 % of 6,300.
    let whole = draft(clerk, FOUR_MONTHS, "a");
    assert_eq!(
        charges(clerk, &whole),
        ["Winter|5400.00", "Summer|900.00", "Water|236.00", "Capacity|270.00", "Return|-134.40"]
    );
    clerk.says(
        &format!("billing explain --account A --run {whole}"),
        &["3 Dec 2024 (5 kW), 9 Dec 2024 (4.5 kW)", "mean return 35.93 °C"],
    );
    let mut bonuses = Vec::new();
    for month in 1..=4 {
        let run = draft(clerk, &format!("--month 2025-0{month}"), "b");
        bonuses.extend(charges(clerk, &run).pop());
        clerk.run(&format!("billing issue {run} --yes"));
    }
    // January alone is at the limit of 10 %.
    assert_eq!(bonuses, ["Return|-186.00", "Return|-40.80", "Return|37.20", "Return|55.20"]);
    assert!(!clerk.run("billing list").contains("out of date"));

    // The trial stands beside what was paid: 3 MWh of April would cost 30 more.
    clerk.write(
        "list.toml",
        &LIST.replace("price = 300", "price = 310").replace("currency", "for = \"building=b\"\ncurrency"),
    );
    assert_eq!(clerk.list("tariff import list.toml --dry-run", "homes", "paid difference"), ["6671.60|29.36"]);

    // A new customer has the capacity that was entered, and water without temperatures stops the run that ends its term.
    let unknown = draft(clerk, FOUR_MONTHS, "c");
    assert_eq!(charges(clerk, &unknown)[3..], ["Capacity|424.00", "Return|0.00"]);
    clerk.says(&format!("billing rows {unknown}"), &["0 % of the water has temperatures"]);
    clerk.says(&format!("billing show {unknown}"), &["make it final"]);
    clerk.run("household set community=Elm building=c household=1 --from 2025-05-01 --account D");
    clerk.is_refused(
        &format!("billing issue {} --yes", draft(clerk, FOUR_MONTHS, "c")),
        "0 % of the water of Elm / c / 1",
    );

    clerk.write(
        "list.toml",
        &LIST.replace("from = 2025-01-01", "from = 2025-05-01").replace("price = 300", "price = 3000"),
    );
    clerk.says("tariff import list.toml --yes", &["price of Summer was 300, and is 3000"]);
    let mistyped = draft(clerk, "--from 2025-05-01 --to 2025-05-10", "b");
    clerk.is_refused(&format!("billing issue {mistyped} --yes"), "a price of charge \"Summer\"");
}

/// 60 a day until the end of February and then 30, against a cap of 40 a day for 100 m².
const CAPPED: &str = r#"name = "capped"
for = "building=c"
from = 2025-01-01
currency = "DKK"
per = "year"
cap = 146

[[charge]]
name = "Winter"
basis = "heat"
unit = "MWh"
price = 600
months = [1, 2, 11, 12]

[[charge]]
name = "Summer"
basis = "heat"
unit = "MWh"
price = 300
months = [3, 4, 5, 6, 7, 8, 9, 10]
"#;

#[tokio::test]
async fn a_correction_settles_a_term_without_the_later_days_that_the_account_has_lost() {
    let Some(office) = Office::open(&["a", "b", "c"].map(|meter| format!("{meter},Elm,{meter},1,"))).await else {
        return;
    };
    let clerk = &office.admin;
    clerk.write("file.csv", &readings());
    clerk.run("billing import readings file.csv --reason 'previous system'");
    clerk.write("file.csv", "community,building,household,account,area\nElm,a,1,A,100\nElm,b,1,B,100\nElm,c,1,C,100\n");
    clerk.run("billing import households file.csv");
    let shops = "name = 'shops'\nfor = 'class=shop'\nfrom = 2025-01-01\ncurrency = 'DKK'\nheat_price = 0.6";
    for list in [LIST, CAPPED, shops] {
        clerk.write("list.toml", list);
        clerk.run("tariff import list.toml --yes");
    }
    for month in 1..=4 {
        clerk.run(&format!("billing draft --month 2025-0{month}"));
        clerk.run(&format!("billing issue {month} --yes"));
    }
    for (building, change) in [("a", "--account A2"), ("b", "--class shop"), ("c", "--account C2")] {
        clerk.run(&format!("household set community=Elm building={building} household=1 --from 2025-02-15 {change}"));
    }

    clerk.run("billing correct 2");
    let statements = clerk.json("billing statements 5");
    let amounts = |account: &str, field: &str, value: &str| {
        let own = items(&statements["statements"]).iter().filter(|it| pick(it, "account") == account);
        let lines = own.flat_map(|it| items(&it["charges"])).filter(|line| pick(line, field) == value);
        Vec::from_iter(lines.map(|line| pick(line, "amount")))
    };
    // The 45 days have a mean return of 32.4889 °C, so 4.5111 K count, at 2 % of 2,700. Of these 243.60, January has 186.
    assert_eq!(amounts("A", "name", "Return"), ["-57.60"]);
    assert_eq!(amounts("B", "name", "Return"), ["-57.60"]);
    // Each of the 14 days is 20 above the cap.
    assert_eq!(amounts("C", "item", "cap"), ["-280.00"]);
}

/// Returns a tariff with bands of heat for a whole year. A month of `readings` has about 3 MWh.
fn banded(head: &str, price: u32) -> String {
    format!(
        "{head}\ncurrency = 'DKK'\n[[charge]]\nname = 'Network'\nbasis = 'heat'\nunit = 'MWh'\nper = 'year'\n\
         bands = [{{ up_to = 100, price = {price} }}, {{ price = 1 }}]"
    )
}

#[tokio::test]
async fn a_late_price_of_a_term_is_charged_by_the_correction_of_each_run_that_has_its_days() {
    let Some(office) = Office::open(&["a", "b", "c"].map(|meter| format!("{meter},Elm,{meter},1,"))).await else {
        return;
    };
    let clerk = &office.admin;
    clerk.write("file.csv", &readings());
    clerk.run("billing import readings file.csv --reason 'previous system'");
    clerk.write("file.csv", "community,building,household,account\nElm,a,1,A\nElm,b,1,B\nElm,c,1,C\n");
    clerk.run("billing import households file.csv");
    let import = |head: &str, price: u32| {
        clerk.write("list.toml", &banded(head, price));
        clerk.run("tariff import list.toml --yes");
    };
    import("name = 'town'\nfrom = 2025-01-01", 100);
    import("name = 'shops'\nfor = 'class=shop'\nfrom = 2025-01-01", 110);
    import("name = 'own'\nfor = 'building=c'\nfrom = 2025-03-01", 100);
    for month in 1..=4 {
        clerk.run(&format!("billing draft --month 2025-0{month}"));
        clerk.run(&format!("billing issue {month} --yes"));
    }
    // From March on, A has a new price, B another class, and C's price is replaced.
    import("name = 'town'\nfrom = 2025-03-01", 105);
    clerk.run("household set community=Elm building=b household=1 --from 2025-03-01 --class shop");
    import("name = 'own'\nfor = 'building=c'\nfrom = 2025-03-01", 90);

    let correct = |run: u32| {
        let draft = clerk.json(&format!("billing correct {run}"));
        let id = pick(&draft, "id");
        let doubts = Vec::from_iter(items(&draft["totals"]["doubts"]).iter().map(|it| pick(it, "what/code")));
        assert!(!doubts.contains(&"correction-needed".to_owned()), "run {run}: {draft}");
        if !doubts.is_empty() {
            clerk.run(&format!("billing confirm {id} --all --reason 'as the contract says'"));
        }
        clerk.run(&format!("billing issue {id} --yes"));
        clerk.list(&format!("billing statements {id}"), "statements", "account total")
    };
    assert_eq!(correct(2), ["A|280.00", "B|280.00", "C|280.00"]);
    assert_eq!(correct(3), ["A|325.50", "B|341.00", "C|279.00"]);
    assert_eq!(correct(4), ["A|315.00", "B|330.00", "C|270.00"]);
    assert!(!clerk.run("billing list").contains("out of date"));
}

#[tokio::test]
async fn a_mean_is_weighted_by_volume_and_taken_from_the_meters_registers_where_it_has_them() {
    let Some(office) = Office::open(&["sampled", "summed"].map(|meter| format!("{meter},Elm,{meter},1,"))).await else {
        return;
    };
    let clerk = &office.admin;
    // Water flows in the first half of each day, and returns at 30 °C. What stands in the pipe shows 50 °C. The registers say 34 °C.
    let mut rows = Vec::new();
    for hour in 0..=24 * 5 {
        let litres = 100_000 + 100 * (hour / 24 * 12 + (hour % 24).min(12));
        let back = if hour % 24 <= 12 { 30_000 } else { 50_000 };
        let slot = format!("'2024-12-29 23:00' + INTERVAL {hour} HOUR");
        for (meter, extra) in [(1, "NULL".to_owned()), (2, format!("'{{\"return_temp_volume\":{}}}'", litres * 34))] {
            rows.push(format!("({meter}, {slot}, 1, {slot}, 1, 1, 0, 0, 1, '7{meter}', '', {litres} * 144000, {litres}000, {back}, {extra})"));
        }
    }
    office.sql(&format!(
        "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, energy_joule, \
         volume_millilitre, return_milli_celsius, extra) VALUES {}",
        rows.join(", ")
    ));
    office.sql("REPLACE INTO reading_latest SELECT meter_id, MAX(slot), 1 FROM reading GROUP BY meter_id");
    let charge = "name = 'Return'\nbasis = 'return-temperature'\nper = 'month'\nunit = 'kWh'\nreference = 32";
    let sides = "bonus = { price = 0.01 }\nsurcharge = { price = 0.01 }";
    clerk.write(
        "list.toml",
        &format!("name = 'town'\nfrom = 2025-01-01\ncurrency = 'SEK'\n[[charge]]\n{charge}\n{sides}"),
    );
    clerk.run("tariff import list.toml --yes");
    clerk.run("billing draft --from 2025-01-01 --to 2025-01-03");
    let fields = "charges/0/term/figure charges/0/term/own/temperatures/basis amount";
    assert_eq!(clerk.list("billing statements 1", "statements", fields), ["30|readings|-1.92", "34|registers|1.92"]);
}
