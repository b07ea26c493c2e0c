//! Files of costs, allocators, valves, accounts and advances.

use super::*;

fn costs(file: &str) -> Vec<String> {
    lines(&costs::read(file.as_bytes(), &options(), &|_| None), |cost| {
        let it = cost.message();
        vec![[it.path, it.name, it.from, it.to, it.part, it.amount, it.currency].join(" ")]
    })
}

#[test]
fn costs_are_read_as_offices_write_them() {
    let expected = ["3 Pump 2026-01-01 2027-01-01 hot-water -1234.50 EUR"];
    for file in [
        "building,name,first day,last day,amount,currency,part\n3,Pump,2026-01-01,2026-12-31,-1234.5,eur,hot-water",
        "Gebäude;Kostenart;von;bis;Betrag (€);Zuordnung;Lieferant\n3;Pump;01.01.2026;31.12.2026;-1.234,50;Warmwasser;Meier",
        "building;name;from;to;amount;part;kind\n3;Pump;2026-01-01;2026-12-31;-1234,50 €;Hot water;invoice",
        "building;name;from;to;amount;part\n3;Pump;2026-01-01;2026-12-31;-1234,50 €;Hot water",
    ] {
        assert_eq!(costs(file), expected, "{file}");
    }
}

#[test]
fn a_cost_that_may_be_misread_stops_the_import() {
    let (head, row) = ("building,name,from,to,amount", "3,Pump,2026-01-01,2026-12-31,100");
    for (file, why) in [
        (format!("{head}\n{row}"), "currency-missing"),
        (format!("{head} [EUR],currency\n{row},CNY"), "units-differ"),
        (format!("{head} [EUR]\n{row}\n{row}"), "cost-twice"),
        (format!("{head} [EUR],part\n{row},lift"), "billing-value-wrong"),
        (format!("{head} [EUR],VAT amount\n{row},19"), "column"),
        (format!("{head} [EUR],flat\n{row},401"), "column"),
        ("building,name,from,amount [EUR]\n3,Pump,2026-01-01,100".to_owned(), "value-column-missing"),
    ] {
        let found = costs(&file);
        assert!(found.len() == 1 && found.iter().all(|error| error.contains(why)), "{file}: {found:?}");
    }
}

#[test]
fn allocators_need_no_unit_and_may_fall_and_open_time_needs_one() {
    let file = "meter,day,HCA\nM1,2023-12-31,900\nM1,2024-12-31,800.5\nM1,2025-12-31,700";
    assert_eq!(readings(file), ["1 12-30 23:00 900 units", "1 12-30 23:00 800.5 units", "1 12-30 23:00 700 units"]);
    assert_eq!(readings("meter,day,open time [h]\nM1,2026-01-01,12.5"), ["1 12-31 23:00 12.5 h"]);
    assert!(readings("meter,day,open time\nM1,2026-01-01,12.5").concat().ends_with("unit-missing"));
}

/// A has two homes, and B one since April.
fn known(_: &[&str]) -> std::collections::BTreeMap<String, billing::Account> {
    let entry = |flat: &str, from, account: &str| billing::HouseholdEntry {
        place: billing::Place::of([("building", "3"), ("household", flat)]),
        from,
        account: Some(account.to_owned()),
        ..Default::default()
    };
    let entries =
        vec![entry("1", None, "A"), entry("2", None, "A"), entry("3", Some(jiff::civil::date(2026, 4, 1)), "007")];
    let households = billing::households(entries);
    ["A", "007"]
        .map(|number| {
            (number.to_owned(), billing::Account::new(number, households.keys().cloned().collect(), &households))
        })
        .into()
}

#[test]
fn an_address_is_put_together_from_its_columns_and_a_wrong_row_stops_the_import() {
    let read = |file: &str| {
        lines(&accounts::read(file.as_bytes(), &options(), &known), |it| {
            vec![format!("{} {:?} {:?} {:?}", it.account, it.address, it.email, it.language)]
        })
    };
    let file = "Kundennummer;Name;Straße;Hausnummer;PLZ;Ort;E-Mail;Sprache\n007;Ada;Am Weg;3a;01234;Ulm;;Deutsch";
    assert_eq!(read(file), [r#"007 Some("Am Weg 3a\n01234 Ulm") None Some("de")"#]);
    assert_eq!(read("account,address\nA,\"Flat 1\nElm Road\""), [r#"A Some("Flat 1\nElm Road") None None"#]);
    for (rows, why) in [("7,a@b.c", "account-missing"), ("A,a@b", "email-wrong"), ("A,a@b.c\nA,d@b.c", "account-twice")]
    {
        assert!(read(&format!("account,email\n{rows}")).concat().ends_with(why), "{rows}");
    }
}

#[test]
fn an_advance_belongs_to_one_home_on_a_day_of_its_tenancy() {
    let read = |rows: &str| {
        let file = format!("account,household,day,amount [EUR]\n{rows}");
        lines(&advances::read(file.as_bytes(), &options(), &known), |it| {
            vec![format!("{} {}", it.place.path(), it.amount)]
        })
    };
    assert_eq!(read("A,2,2026-01-01,80\n007,,2026-04-01,90.5"), ["3 / 2 80.00", "3 / 3 90.50"]);
    let wrong = [
        ("A,,2026-01-01,80", "home-ambiguous"),
        ("007,,2026-03-31,80", "without-home"),
        ("A,1,2026-01-01,8\nA,1,2026-01-01,8", "twice"),
    ];
    for (rows, why) in wrong {
        assert!(read(rows).concat().ends_with(why), "{rows}: {:?}", read(rows));
    }
}
