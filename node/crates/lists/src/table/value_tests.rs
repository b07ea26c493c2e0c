//! Cells as decimals and as times.

use billing::Decimal;
use jiff::SignedDuration;
use jiff::civil::date;
use proptest::prelude::*;

use super::*;

const COLUMNS: [Column; 3] = [Column::new("n", &[], &[]), Column::new("a", &[], &[]), Column::new("b", &[], &[])];

/// Each text is a row, and has the cells of `a` and `b` apart by a tab.
fn table(rows: &[&str]) -> Table {
    let text = format!("n\ta\tb\n{}", rows.iter().map(|row| format!("x\t{row}\n")).collect::<String>());
    read(text.as_bytes(), &COLUMNS, &Choices::default(), crate::FILE_LIMITS).expect("a table")
}

/// Of the column `a`; an error is its code.
fn numbers(rows: &[&str]) -> Vec<String> {
    let table = table(rows);
    let numbers = Numbers::new(&table, "a", Marks::Shown { others: &["b"], is_measured: |_| false });
    let shown = |read: Option<(Decimal, String)>| read.map(|(number, unit)| format!("{}{unit}", number.normalize()));
    table
        .rows()
        .map(|row| numbers.read(row.cell("a")).map_or_else(|error| Some(error.code), shown).unwrap_or_default())
        .collect()
}

fn times(rows: &[&str]) -> Vec<String> {
    let table = table(rows);
    let times = Times::new(&table, "a");
    let shown = |moment: Moment| {
        let local =
            moment.local().map_or_else(|| format!("{:#}", moment.clock.unwrap_or_default()), |time| time.to_string());
        local + &moment.offset.map(|offset| offset.to_string()).unwrap_or_default()
    };
    table
        .rows()
        .map(|row| {
            times.read(row.cell("a")).map_or_else(|error| error.code, |read| read.map(shown).unwrap_or_default())
        })
        .collect()
}

#[test]
fn a_decimal_is_read_in_every_spelling_that_has_one_meaning() {
    for text in [
        "1234.5",
        "1234,5",
        "1,234.5",
        "1.234,50",
        "1 234,5",
        "1\u{202F}234,5",
        "1'234.5",
        "１２３４．５",
        "+1234.5",
        "1.2345E+03",
    ] {
        assert_eq!(numbers(&[text]), ["1234.5"], "{text}");
    }
    let texts = ["0,123", "1.234.567", "−7,5", ".5", "1e-05", "0001.234", "12,5 m³", "NaN", "-", ""];
    assert_eq!(numbers(&texts), ["0.123", "1234567", "-7.5", "0.5", "0.00001", "1.234", "12.5m³", "", "", ""]);
    for wrong in ["1,23,4", "1.2.3", "12 34", "1,234,5", "1_000", "ten", "1e", "--1", "1.234 567", &"9".repeat(40)] {
        assert_eq!(numbers(&[wrong]), ["decimal-unreadable"], "{wrong}");
    }
    assert_eq!(numbers(&["1.23457E+08", "#N/A", "1-Apr"]), ["cell-exponent", "cell-error", "cell-date"]);
}

#[test]
fn an_ambiguous_decimal_is_decided_by_the_other_numbers_or_refused() {
    assert_eq!(numbers(&["1,234", "1.234", "7,5"]), ["1.234", "1234", "7.5"]);
    assert_eq!(numbers(&["1,234", "1.234", "1,000,000"]), ["1234", "1.234", "1000000"]);
    assert_eq!(numbers(&["1.234\t7,5"]), ["1234"]);
    assert_eq!(numbers(&["1.234\t7,5", "7.5"]), ["1.234", "7.5"]);
    assert_eq!(numbers(&["1.234", "987"]), ["decimal-ambiguous", "987"]);
    assert_eq!(numbers(&["1.234", "7,5", "7.5"]), ["decimal-ambiguous", "7.5", "7.5"]);
}

#[test]
fn a_time_is_read_in_every_spelling_that_has_one_meaning() {
    #[rustfmt::skip]
    let days = [
        "2026-11-01", "2026/11/1", "2026.11.1", "2026年11月1日", "２０２６／１１／０１", "01.11.2026", "1. 11. 2026", "20261101", "1 Nov 2026",
        "01-Nov-2026", "November 1, 2026", "1. November 2026", "31.10.2026 24:00", "2026-11-01 12:00 AM", "'2026-11-01", "2026110100",
    ];
    for text in days {
        assert_eq!(times(&[text]), ["2026-11-01T00:00:00"], "{text}");
    }
    #[rustfmt::skip]
    let afternoons = [
        "2026-11-01T14:30", "2026-11-01 14:30:00.000", "01.11.2026, 14:30 Uhr", "2026年11月1日 14时30分", "2026/11/1 下午2:30",
        "Nov 1, 2026 2:30:00 PM", "202611011430", "20261101T143000", "2026-11-01 14：30",
    ];
    for text in afternoons {
        assert_eq!(times(&[text]), ["2026-11-01T14:30:00"], "{text}");
    }
    let offsets = ["Z", " UTC", "+01:00", " -0330", " GMT+8", "+01:00[Europe/Berlin]"]
        .map(|end| format!("2026-11-01T14:30:05.25{end}"));
    let expected = ["+00", "+00", "+01", "-03:30", "+08", "+01"].map(|end| format!("2026-11-01T14:30:05.25{end}"));
    assert_eq!(times(&offsets.each_ref().map(String::as_str)), expected);
    assert_eq!(times(&["14:30", ""]), ["14h 30m", ""]);
    #[rustfmt::skip]
    let wrong = [
        "2026-11-31", "2026-11", "01.11.26", "11.13.2026", "46327", "1793491200", "2026-11-01 24:01", "2026-11-01 14:60", "2026-11-01 14",
        "2026-11-01 14:30 or so", "1701010100", "2026-11-01 13:00 PM", "2026-11-01 14:30+25:00", "2026-11/01",
    ];
    for text in wrong {
        assert_eq!(times(&[text]), ["time-unreadable"], "{text}");
    }
}

#[test]
fn an_ambiguous_day_is_decided_by_the_other_days_or_refused() {
    assert_eq!(times(&["01/11/2026", "13/11/2026"]), ["2026-11-01T00:00:00", "2026-11-13T00:00:00"]);
    assert_eq!(times(&["01/11/2026", "1/13/2026"]), ["2026-01-11T00:00:00", "2026-01-13T00:00:00"]);
    assert_eq!(times(&["01/11/2026", "11/11/2026"]), ["date-ambiguous", "2026-11-11T00:00:00"]);
    assert_eq!(times(&["01/11/2026", "13/11/2026", "11/13/2026"]).first().expect("a row"), "date-ambiguous");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_column_of_decimals_is_read_as_it_was_meant_or_refused_as_ambiguous(
        values in prop::collection::vec((prop_oneof![-2_000..2_000_i64, -10_000_000_000..10_000_000_000_i64], 0..5_u32), 1..4),
        (mark, group) in prop::sample::select(vec![(".", ""), (".", ","), (".", "'"), (",", ""), (",", "."), (",", " ")]),
    ) {
        let values: Vec<_> = values.into_iter().map(|(units, scale)| Decimal::new(units, scale)).collect();
        let written = |value: &Decimal| {
            let mut text = value.to_string().replace('.', mark);
            let digits = value.abs().trunc().to_string().len();
            for behind in (3..digits).step_by(3) {
                text.insert_str(usize::from(value.is_sign_negative()) + digits - behind, group);
            }
            text
        };
        let texts: Vec<_> = values.iter().map(written).collect();
        let is_told = values.iter().any(|value| !matches!(value.scale(), 0 | 3));
        for (read, value) in numbers(&texts.iter().map(String::as_str).collect::<Vec<_>>()).iter().zip(&values) {
            prop_assert!(*read == value.normalize().to_string() || read == "decimal-ambiguous" && !is_told, "{texts:?}: {read}");
        }
    }

    #[test]
    fn a_time_is_read_as_it_was_meant_or_refused_as_ambiguous(
        seconds in 0..3_000_000_000_i64,
        day in prop::sample::select(vec!["%Y-%m-%d", "%Y/%-m/%-d", "%Y年%-m月%-d日", "%d.%m.%Y", "%d/%m/%Y", "%-m/%-d/%Y", "%d-%b-%Y", "%B %-d, %Y", "%Y%m%d"]),
        clock in prop::sample::select(vec!["T%H:%M:%S", " %-H:%M:%S", " %-I:%M:%S %p", " %H时%M分%S秒", " %H%M%S"]),
    ) {
        let time = date(1971, 1, 1).at(0, 0, 0, 0) + SignedDuration::from_secs(seconds);
        let text = time.strftime(&format!("{day}{clock}")).to_string();
        let is_ambiguous = day.ends_with("/%Y") && time.day() <= 12 && time.day() != time.month();
        prop_assert_eq!(times(&[&text]), [if is_ambiguous { "date-ambiguous".to_owned() } else { time.to_string() }], "{}", text);
    }

    #[test]
    fn a_number_keeps_all_its_digits_and_a_time_of_day_is_within_a_day(text in "([-+.,:/ 'TZ年月时]|[0-9]{1,4}|2026|Nov|PM|ä){1,6}") {
        let digits = |text: &str| text.chars().filter(char::is_ascii_digit).skip_while(|c| *c == '0').collect::<String>();
        if let Some(decimal::Written::Sure(plain, _)) = decimal::parse(&text) {
            prop_assert_eq!(digits(&plain), digits(&text));
        }
        prop_assert!(time::parse(&text).and_then(|time| time.clock).is_none_or(|clock| clock.as_hours() <= 24));
    }
}
