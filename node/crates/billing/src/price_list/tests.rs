use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

const HEAD: &str = "name = \"city\"\nfrom = 2026-01-01\ncurrency = \"DKK\"\n";
const LIST: &str = r#"name = "city"
from = 2026-01-01
currency = "DKK"
tax = 25
fixed = 8.50

[[charge]] # as on page 2
name = "Capacity"
basis = "capacity"
per = "year"
bands = [
  { up_to = 40, amount = 900, price = 310 },
  { amount = 2100, price = 280.5 },
]

[information]
energy_sources = "Straw 80 %, \"gas\" 20 %"

[[charge]]
name = "Cooling"
basis = "temperature-difference"
per = "year"
unit = "MWh"
constant = 860
reference = 30
surcharge = { price = 6.5 }
"#;

#[test]
fn a_price_list_is_written_as_it_was_read() {
    let tariff = read_price_list(LIST).expect("a price list");
    let written = write_price_list(&tariff.message);
    assert!(written.contains("fixed = 8.5\n") && written.contains("[[charge]] # as on page 2\n"), "{written}");
    assert_eq!(read_price_list(&written), Ok(tariff.clone()));
    assert_eq!(read_price_list(&LIST.replace('\n', "\r\n")), Ok(tariff));
}

#[test]
fn a_mistake_is_named_with_its_line_or_its_charge() {
    let mistakes = [
        (
            "basis = \"heat\"\nunit = \"MWh\"\nprise = 5",
            "line 8 of the price list is not understood: unknown field `prise`",
        ),
        ("basis = \"heat\"\nunit = \"MWh\"\nprice = 5,5", "line 8 of the price list"),
        ("basis = \"heat\"\nprice = 5", "charge \"A\": unit is missing"),
        ("basis = \"time\"\nprice = 5", "per is missing"),
        ("basis = \"time\"\nper = \"term\"\nprice = 5", "need the end of the term"),
        ("basis = \"time\"\nper = \"year\"\nprice = 0.123456789", "price \"0.123456789\" is not understood"),
        ("basis = \"water\"\nprice = 5\nmonths = [0]", "months \"0\""),
        ("basis = \"water\"\nprice = 5\nreference = 30", "a charge by water has no reference"),
        ("basis = \"area\"\nper = \"year\"\nbands = [{ up_to = 9, price = 1 }]", "do not cover every quantity"),
        ("basis = \"area\"\nper = \"year\"\nbands = [{ up_to = 9 }, { up_to = 9 }, {}]", "do not cover every quantity"),
        (
            "basis = \"return-temperature\"\nper = \"year\"\nreference = 35\nbonus = { percent = 1 }",
            "that the tariff lacks",
        ),
        (
            "basis = \"return-temperature\"\nper = \"year\"\nreference = 35\nbonus = { percent = 1, neutral = 2 }",
            "counted_from is missing",
        ),
        ("basis = \"temperature-difference\"\nper = \"year\"\nunit = \"GJ\"\nconstant = 860", "about 239"),
    ];
    for (keys, expected) in mistakes {
        let error = read_price_list(&format!("{HEAD}[[charge]]\nname = \"A\"\n{keys}\n")).expect_err(keys);
        assert!(error.text.contains(expected), "{keys}: {}", error.text);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(3), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_list_is_refused_or_reads_back_the_same(at in 0..LIST.len(), removed in 0_usize..12, added in "[0-9a-z\"=,.\\[\\]{}\n -]{0,3}") {
        let mut text = LIST.to_owned();
        text.replace_range(at..(at + removed).min(LIST.len()), &added);
        if let Ok(tariff) = read_price_list(&text) {
            let again = read_price_list(&write_price_list(&tariff.message));
            prop_assert_eq!(again.map(|again| again.charges), Ok(tariff.charges));
        }
    }
}
