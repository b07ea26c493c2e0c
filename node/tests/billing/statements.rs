//! What a statement shows beside its charges: the issuer's letterhead, the year before, and the statement that it corrects.

use super::delivery::pdf_text;
use super::office::{Clerk, Office, items, pick};

const READINGS: &str = "meter,day,energy [kWh]
a,2024-01-01,1000
a,2025-01-01,11000
a,2026-01-01,23000
b,2024-01-01,1000
b,2024-04-16,5000
b,2025-01-01,11000
b,2025-04-16,15500
b,2026-01-01,22000
";
const HOUSEHOLDS: &str = "community,building,household,from,account,area
Elm,1,A,,A,90
Elm,1,B,,B,90
Elm,1,B,2025-04-16,C,
";

fn printed(clerk: &Clerk, run: u32, account: &str) -> String {
    let file = format!("{run}-{account}.pdf");
    clerk.run(&format!("billing export {run} {file} --account {account} --language de"));
    Vec::from_iter(pdf_text(clerk, &file).split_whitespace()).join(" ")
}

fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is not in {text}");
    }
}

fn issue(clerk: &Clerk, run: u32, draft: &str) {
    if !items(&clerk.json(&format!("billing draft {draft}"))["totals"]["doubts"]).is_empty() {
        clerk.run(&format!("billing confirm {run} --all --reason checked"));
    }
    clerk.run(&format!("billing issue {run} --yes"));
}

#[tokio::test]
async fn a_statement_has_its_letterhead_and_says_why_it_differs_from_last_years() {
    let Some(office) = Office::open(&["a,Elm,1,A,", "b,Elm,1,B,"].map(str::to_owned)).await else { return };
    let clerk = &office.admin;
    for (kind, text) in [("households", HOUSEHOLDS), ("readings", READINGS)] {
        clerk.write("file.csv", text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    let issuer = "issuer set Werke --address Weg --note Bitte-zahlen --credit-note Wir-erstatten --due-days 30";
    clerk.is_refused(&format!("{issuer} --logo file.csv"), "no whole PNG or JPEG");
    clerk.run(&format!("{issuer} --logo {}/tests/billing/logo.jpg", env!("CARGO_MANIFEST_DIR")));
    clerk.run("tariff set town --from 2024-01-01 --currency EUR --fixed 10 --heat-price 0.10 --tax 10");
    clerk.run("tariff set town --from 2025-01-01 --keep --per year --fixed 132 --heat-price 0.12");
    clerk.run("account advance B --day 2025-01-01 --amount 900 --currency EUR");
    issue(clerk, 1, "--from 2024-01-01 --to 2025-01-01");
    issue(clerk, 2, "--from 2025-01-01 --to 2026-01-01");

    // 2,000 kWh more at 0.10; 12,000 kWh at 0.02 more, and 12.00 more for the year; and a tenth of both as tax.
    let explanation = clerk.json("billing explain --run 2 --account A");
    let parts = "year_changes/0/earlier_total year_changes/0/by_use year_changes/0/by_price year_changes/0/rest";
    assert_eq!(pick(&explanation, parts), "1232.00|200.00|252.00|45.20");
    clerk.says("billing explain --run 2 --account A", &["change +497.20 EUR: by use +200.00, by price +252.00"]);
    let stayed = printed(clerk, 2, "A");
    assert_has(&stayed, &["Wärmeabrechnung", "Fällig am", "Bitte-zahlen", "Geänderte Preise +252,00"]);
    let left = printed(clerk, 2, "B");
    assert_has(&left, &["Wir-erstatten", "01.01.2024 bis 15.04.2024", "4.000 kWh"]);
    assert!(!["Fällig am", "Bitte-zahlen", "Geänderte Preise"].iter().any(|text| left.contains(text)), "{left}");
    clerk.run("billing export 2 all.html");
    let html = clerk.read("all.html");
    assert_eq!([html.matches("data:image/jpeg").count(), html.matches("class=\"logo\"").count()], [1, 3]);

    clerk.run("billing export 2 print-shop.pdf");
    clerk.run("tariff set town --from 2025-01-01 --keep --heat-price 0.11");
    clerk.run("billing correct 2");
    assert_has(&printed(clerk, 3, "A"), &["ersetzt die Abrechnung 2-000001 vom"]);
}
