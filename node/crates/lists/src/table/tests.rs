//! Tables of customers, in every form of file. `samples/make.py` has LibreOffice write the workbooks.

use std::io::{Cursor, Write as _};

use proptest::prelude::*;
use rust_xlsxwriter::{Format, Workbook, Worksheet};

use super::number_format::NumberFormat;
use super::*;
use crate::csv_writer::CsvWriter;

const COLUMNS: [Column; 3] = [
    Column::new("customer", &["用户", "Kunde"], &["name"]).needed(),
    Column::new("house", &["楼栋", "Gebäude"], &[]).needed(),
    Column::new("flat", &["户号", "Wohnung"], &[]),
];
const LIMITS: Limits = Limits { file_mib: 1, unpacked_mib: 2, rows: 100, cells: 10_000, text_mib: 1 };
const SAMPLES: [&[u8]; 3] = [
    include_bytes!("samples/customers.xlsx"),
    include_bytes!("samples/customers.xls"),
    include_bytes!("samples/customers.ods"),
];

/// Every message has a code; here it stands for the message.
fn code(message: &Message) -> String {
    assert!(!message.code.is_empty(), "{message}");
    message.code.clone()
}

/// A line for each row: its place, its cells, and the codes of its faults.
fn lines(table: &Table) -> Vec<String> {
    let line = |row: Row<'_>| {
        let cells = table.columns.iter().map(|column| row.cell(column).text().unwrap_or_else(|fault| code(&fault)));
        let misplaced = row.misplaced().into_iter().map(|(column, fault)| format!("{column}:{}", code(&fault)));
        format!("{} {}", crate::place(row.sheet(), row.number()), cells.chain(misplaced).collect::<Vec<_>>().join("|"))
    };
    table.rows().map(line).collect()
}

fn table_with(bytes: impl AsRef<[u8]>, choices: &Choices) -> Result<Table, String> {
    let table = read(bytes.as_ref(), &COLUMNS, choices, LIMITS).map_err(|refusal| code(&refusal.message))?;
    table.notes.iter().for_each(|note| drop(code(note)));
    Ok(table)
}

fn table(bytes: impl AsRef<[u8]>) -> Table {
    table_with(bytes, &Choices::default()).expect("a table")
}

fn refusal(bytes: impl AsRef<[u8]>) -> String {
    table_with(bytes, &Choices::default()).expect_err("no table")
}

fn mapped(pairs: &[(&str, &str)]) -> Choices {
    Choices { columns: pairs.iter().map(|(a, b)| ((*a).to_owned(), (*b).to_owned())).collect(), ..Choices::default() }
}

/// With the headings in its first row.
fn xlsx(fill: impl FnOnce(&mut Worksheet) -> Result<&mut Worksheet, rust_xlsxwriter::XlsxError>) -> Vec<u8> {
    let mut workbook = Workbook::new();
    workbook
        .add_worksheet()
        .set_name("S")
        .and_then(|sheet| sheet.write_row(0, 0, ["customer", "house", "flat"]))
        .and_then(fill)
        .expect("written");
    workbook.save_to_buffer().expect("saved")
}

fn zip(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in parts {
        zip.start_file(*name, zip::write::SimpleFileOptions::default()).expect("a part");
        zip.write_all(text.as_bytes()).expect("written");
    }
    zip.finish().expect("finished").into_inner()
}

/// `rows` follow the headings.
fn ods(rows: &str) -> Vec<u8> {
    let headings = ["customer", "house"].map(|text| format!("<table-cell><p>{text}</p></table-cell>")).concat();
    zip(&[("content.xml", &format!("<table name=\"S\"><table-row>{headings}</table-row>{rows}</table>"))])
}

#[test]
fn every_kind_of_workbook_gives_the_cells_as_they_are_displayed() {
    for sample in SAMPLES {
        let table = table(sample);
        let expected = [
            "一期!4 Ada & Co|3号楼|0401",
            "一期!5 李雷|3号楼|0402",
            "一期!6 Ben|3号楼|0403",
            "Two!4 Eve|1234|4.10",
            "Two!5 Error|11110059200991|cell-error",
            "Two!6 Date|cell-rounded|cell-date",
        ];
        assert_eq!(lines(&table), expected);
        let notes = [
            "hidden sheets are ignored: \"Old\"",
            "sheets without the headings of this list are ignored: \"Cover\"",
            "columns are ignored: \"Remark\"",
            "rows with totals or notes are ignored: 一期!7 \"Total\", Two!7 \"Total\"",
        ];
        assert_eq!(table.notes, notes);
        assert_eq!(table.rows().last().expect("a row").cell("flat").displayed(), "2026-04-01");
        let sheet = |name: &str| table_with(sample, &Choices { sheets: vec![name.to_owned()], ..Choices::default() });
        assert_eq!(sheet("old").map(|table| lines(&table)), Ok(vec!["Old!2 Nobody|9|901".to_owned()]));
        assert_eq!(sheet("New").err().as_deref(), Some("sheet-missing"));
    }
}

#[test]
fn an_ordinary_csv_file_gives_the_same_cells_as_a_clean_one() {
    let files = [
        "customer,house,flat\nAda,3,0401",
        "\u{feff}Customer ;HOUSE;Flat;\r\nAda;3;0401;\r\n;;;\r\n",
        "sep=|\r\ncustomer|house|flat\r\nAda|3|0401\r\n",
        "用户\t楼栋\t户号\rAda\t３\t'0401\r\u{1a}",
        "用户，楼栋，户号\nAda，3，０４０１\n",
        "Wohnung;Kunde;Gebaeude\n\"=\"\"0401\"\"\";\u{200b}Ada\u{a0};3",
        "customer, house, flat\n\"Ada\", \"3\" , =\"0401\"",
        "Customers, as of May; north\nName:,Li\n\nNo.,Customer*,House (old),户号/Flat\n1,Ada,3,0401\n2,,,\n合 计,1,,\n",
        ",customer,house,flat\n0,Ada,3,0401\n,customer,house,flat\n",
        "customer,place,\n,house,flat\nAda,3,0401\n\nChecked by Li\n",
        "用户,楼栋,户号\ncustomer,house,flat\nAda,3,0401\nTotal: 1 customer\nsigned",
        "customer,house,flat\n(text),(no.),(no.)\nAda,3,0401\nSumme Haus 3,,1",
        "customer,house,flat\n,-,m³\nAda,3,0401",
        "name,Kunde,house,flat\nx,Ada,3,0401",
    ];
    for file in files {
        let lines = lines(&table(file));
        assert_eq!(
            lines.iter().filter_map(|line| Some(line.split_once(' ')?.1)).collect::<Vec<_>>(),
            ["Ada|3|0401"],
            "{file}"
        );
    }
}

#[test]
fn rows_are_counted_as_a_spreadsheet_counts_them() {
    let table = table("\ncustomer,house\n\n\nAda,\"two\nlines\"\nBen,\n,\n\nEve,\"A\" wing");
    assert_eq!(lines(&table), ["5 Ada|two\nlines", "6 Ben|", "9 Eve|\"A\" wing"]);
}

#[test]
fn a_record_is_not_taken_for_totals_or_a_footnote() {
    let table = table("customer,house\nTotal,north\nSummer,3\n'Total,3\nAda\n\nBen,3\nEve\n");
    assert_eq!(lines(&table), ["2 Total|north", "3 Summer|3", "4 Total|3", "5 Ada|", "7 Ben|3", "8 Eve|"]);
}

#[test]
fn a_mapping_says_what_other_headings_mean() {
    let file = "Mieter;Objekt;flat\nAda;3;401";
    let refused = read(file.as_bytes(), &COLUMNS, &Choices::default(), LIMITS).expect_err("no customer");
    assert_eq!(refused.message, "has no column customer: its headings are \"Mieter\", \"Objekt\", \"flat\"");
    assert_eq!(refused.outline.headings.len(), 3);
    let table =
        table_with(file, &mapped(&[("mieter", "customer"), ("Objekt", "house"), ("flat", "")])).expect("a table");
    assert_eq!(
        (lines(&table), table.notes),
        (vec!["2 Ada|3".to_owned()], vec![coded!(file::ColumnsIgnored { columns: "\"flat\"" })])
    );
    assert_eq!(table_with(file, &mapped(&[("Mieterin", "customer")])).err().as_deref(), Some("heading-missing"));
    assert_eq!(table_with(file, &mapped(&[("Mieter", "tenant")])).err().as_deref(), Some("column-unknown"));
    assert!(table_with("Kunde,用户\na,b", &mapped(&[("用户", "customer")])).is_ok());
}

#[test]
fn a_file_that_is_no_table_or_is_ambiguous_is_refused_with_the_cause() {
    let files: [(&[u8], &str); 9] = [
        (b" \n,,\n", "file-empty"),
        ("Kunde,用户\na,b".as_bytes(), "headings-ambiguous"),
        (b"customer,remark\nAda,\"12 inch\nBen,\nEve,\"x\"\n", "quote-open"),
        (b"<html><table><tr><td>customer", "file-markup"),
        (b"%PDF-1.7", "file-format-unknown"),
        (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x01\0", "file-format-unknown"),
        (&zip(&[("photo.jpg", "")]), "file-format-unknown"),
        (&zip(&[("META-INF/manifest.xml", "<encryption-data/>")]), "file-encrypted"),
        (SAMPLES[0].split_at(2_000).0, "file-damaged"),
    ];
    for (file, code) in files {
        assert_eq!(refusal(file), code);
    }
    let mut workbook = Workbook::new();
    workbook
        .add_worksheet()
        .write_row_matrix(0, 0, [["customer", "house", "flat"], ["Ada", "3", "401"]])
        .expect("written");
    workbook.add_worksheet().write_row_matrix(0, 0, [["customer", "house"], ["Ben", "4"]]).expect("written");
    assert_eq!(refusal(workbook.save_to_buffer().expect("saved")), "sheets-differ");
}

#[test]
fn what_a_spreadsheet_has_damaged_is_refused_and_what_only_looks_like_it_is_not() {
    let text =
        |displayed| Cell { kind: grid::Kind::Untyped, displayed, value: "" }.text().map_err(|fault| code(&fault));
    let dates = [
        "4月1日",
        "2001年4月",
        "01. Apr",
        "1-Apr",
        "Apr-01",
        "Mrz 02",
        "3-Feb-01",
        "2026/4/1",
        "01.04.2026",
        "4/1/2026 0:00",
        "04/01/26",
    ];
    let damaged: [(&str, &[&str]); 5] = [
        ("cell-date", &dates),
        ("cell-exponent", &["1.11101E+13", "1,2E+13", "2.4E+03", "1e+15"]),
        ("cell-error", &["#N/A", "#BEZUG!", "#####", "Err:502"]),
        ("cell-garbled", &["????", "MÃ¼hle", "a\u{fffd}"]),
        ("cell-point", &["401.0"]),
    ];
    for (code, cells) in damaged {
        for cell in cells {
            assert_eq!(text(cell), Err(code.to_owned()), "{cell}");
        }
    }
    for cell in [
        "4-1",
        "3-2-401",
        "3-2-2001",
        "1.2.3",
        "4/1",
        "4.10",
        "12E10",
        "#3",
        "May Court",
        "明月3号",
        "花园（一期）",
        "'t Hof",
        "Müß",
    ] {
        assert_eq!(text(cell).as_deref(), Ok(cell));
    }
}

#[test]
fn whole_numbers_and_flags_are_read_as_people_write_them() {
    let cell = |displayed| Cell { kind: grid::Kind::Untyped, displayed, value: "" };
    for text in ["2400", "２４００", "2400.0", "2400,00", "2,400", "2.400", "2 400", "'2400", "2400 s", "2.400E+03"]
    {
        assert_eq!(cell(text).whole_number(&["s"]), Ok(Some(2_400)), "{text}");
    }
    for text in ["1.000", "2.4", "0.500", "-1", "24,00,0", "5 ms", "s", "fast", "5000000000"] {
        assert_eq!(
            cell(text).whole_number(&["s"]).map_err(|fault| code(&fault)),
            Err("number-wrong".to_owned()),
            "{text}"
        );
    }
    assert_eq!(
        ["是", "TRUE", "Ja", "否", "FALSCH", ""].map(|text| cell(text).flag()),
        [true, true, true, false, false, false].map(Ok)
    );
    assert_eq!(cell("maybe").flag().map_err(|fault| code(&fault)), Err("flag-wrong".to_owned()));
}

#[test]
fn a_number_format_adds_zeros_and_text_but_takes_no_digit_away() {
    let cases = [
        ("0000", 401.0, "0401"),
        ("00", 401.0, "401"),
        ("0\\-00", 401.0, "4-01"),
        ("\"B\"000;[Red]-0", 7.0, "B007"),
        ("General\"号\"", 3.0, "3号"),
        ("General", 0.1 + 0.2, "0.3"),
        ("0_);(0)", 17.0, "17"),
        ("0", 4.5, "4.5"),
        ("0.00E+00", 11_110_059_200_991.0, "11110059200991"),
        ("#,##0", 2_400.0, "2400"),
        ("@", 401.0, "401"),
        ("0000", -4.0, "-4"),
        ("0%", 0.7, "70%"),
        ("0.0\" W\"", 12.55, "12.55 W"),
        ("0.00E+00\" m3\"", 12.5, "12.5 m3"),
        ("#,##0.00\\ [$€-407]", -20.25, "-20.25 €"),
        ("[$CHF-807]\\ #,##0.00", 20.25, "CHF 20.25"),
    ];
    for (format, value, displayed) in cases {
        assert_eq!(NumberFormat::parse(format).content(value, false).displayed, displayed, "{format}");
    }
    assert_eq!(NumberFormat::parse("[$-804]m\"月\"d\"日\"").content(1.0, true).value, Some(1_463.0));
}

#[test]
fn cells_that_belong_to_no_single_column_are_faults() {
    let plain = Format::new();
    let file = xlsx(|sheet| {
        sheet
            .write(1, 0, "Ada")?
            .merge_range(1, 1, 1, 2, "3-401", &plain)?
            .merge_range(2, 0, 2, 2, "House 4", &plain)?;
        sheet.write_row(3, 0, ["Ben", "4"])?.write(1_048_575, 16_383, "x")
    });
    assert_eq!(
        lines(&table(file)),
        ["S!2 Ada|3-401|3-401|flat:cell-merged", "S!4 Ben|4|", "S!1048576 |||XFD:cell-stray"]
    );
    assert_eq!(lines(&table("customer,house\nSmith, John,3")), ["2 Smith|John|C:cell-surplus"]);
    let far = "<table-row number-rows-repeated=\"1048574\"><table-cell number-columns-repeated=\"16384\"/></table-row>\
               <table-row><table-cell number-columns-repeated=\"16383\"/><table-cell><p>x</p></table-cell></table-row>";
    assert_eq!(lines(&table(ods(far))), ["S!1048576 ||XFD:cell-stray"]);
    let formula = "<table-row><table-cell><p>Ada</p></table-cell><table-cell formula=\"of:=1+2\"/></table-row>";
    assert_eq!(lines(&table(ods(formula))), ["S!2 Ada|cell-uncalculated"]);
}

#[test]
fn limits_hold_whatever_a_small_file_stands_for() {
    assert_eq!(refusal(vec![b'a'; (1 << 20) + 1]), "limit-file");
    assert_eq!(refusal(format!("customer\n{}", "a\n".repeat(101))), "limit-rows");
    // The open quote is behind the last row that is read.
    assert_eq!(refusal(format!("customer\n{}\"", "a\n".repeat(2_000))), "limit-rows-unread");
    assert_eq!(refusal(format!("customer{}a", ",".repeat(16_384))), "columns-too-many");
    assert_eq!(refusal(zip(&[("content.xml", &" ".repeat(3 << 20))])), "limit-unpacked");
    assert_eq!(refusal(zip(&[("xl/sharedStrings.xml", "<sst uniqueCount=\"99999999999\"></sst>")])), "limit-cells");
    let filled = |rows: u32, text: &str| {
        let cell = format!("<table-cell number-columns-repeated=\"2\"><p>{text}</p></table-cell>");
        ods(&format!("<table-row number-rows-repeated=\"{rows}\">{cell}</table-row>"))
    };
    assert_eq!(refusal(filled(4_000_000_000, "x")), "limit-cells");
    assert_eq!(refusal(filled(90, &"x".repeat(10_000))), "limit-text");
    let spanned = "<table-row><table-cell number-rows-spanned=\"1048575\" number-columns-spanned=\"16384\"><p>x</p></table-cell></table-row>\
                   <table-row number-rows-repeated=\"999999\"/><table-row><table-cell><p>y</p></table-cell></table-row>";
    assert_eq!(refusal(ods(spanned)), "limit-cells");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn what_is_escaped_is_no_formula_and_is_read_back(text in "(['=+@\",;.#０a ；\n-]|1|Apr|E\\+|月|Total){1,6}") {
        let text = text.trim();
        let escaped = escape_for_import(text, false, true);
        prop_assert!(!escaped.starts_with(['=', '@']));
        let mut csv = CsvWriter::new(Vec::new());
        csv.row(["customer", "house"]).and_then(|()| csv.escaped_row(["Ada", &escaped])).expect("written");
        prop_assert_eq!(lines(&table(csv.finish().expect("written"))), [format!("2 Ada|{text}")]);
    }

    #[test]
    fn a_damaged_workbook_is_read_or_refused_with_a_code(sample in 0..3_usize, changes in prop::collection::vec(any::<(prop::sample::Index, u8)>(), 1..8)) {
        let mut bytes = SAMPLES.get(sample).expect("one of three").to_vec();
        for (at, byte) in changes {
            *at.get_mut(&mut bytes) = byte;
        }
        if let Ok(table) = table_with(bytes, &Choices::default()) {
            prop_assert_eq!(lines(&table).len(), table.len());
        }
    }
}
