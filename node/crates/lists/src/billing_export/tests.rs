//! A correction of one statement, in every form.

use jiff::tz::TimeZone;
use protocol::api::admin::{BillRemark, BillRow, Charge, Run, RunRow, Share, Statement};

use super::pages::{END, Earlier, Pages, Printed};
use super::tables::{self, RunTable};
use super::words::REMARKS;
use super::*;
use crate::csv_writer::CsvWriter;
use crate::sheet::Cell;

/// Sets fields of text.
macro_rules! with {
    ($value:expr, $($field:ident: $text:expr),+ $(,)?) => {{
        let mut value = $value;
        $(value.$field.replace_range(.., $text);)+
        value
    }};
}

fn run(state: &str) -> Run {
    let run = Run { id: 8, corrects: 7, drafted_at: 1_796_166_000_000, issued_at: 1_796_252_400_000, ..Run::default() };
    with!(run, from: "2026-11-01", to: "2026-12-01", state: state)
}

fn printed() -> Printed {
    let (from, to, path) = ("2026-11-01", "2026-12-01", "Elm / 3 / 0401");
    let charge = with!(Charge::default(), tariff: "City", from: from, to: to);
    let charges = vec![
        with!(charge.clone(), item: "area", quantity: "90", unit: "m2", price: "12", periods: "0.25", per: "term", amount: "270.00"),
        with!(charge.clone(), item: "heat", quantity: "6000", unit: "kWh", price: "0.16", amount: "960.00"),
        with!(charge, item: "cap", quantity: "90", unit: "m2", price: "48", periods: "0.25", per: "term", amount: "-150.00"),
    ];
    let share = with!(Share::default(), counter: "energy", from: from, to: to, by: "meters", building_kwh: "120000", weight: "5500.5", all_weights: "110010", share_kwh: "6000");
    let place = [("community", "Elm"), ("building", "3"), ("household", "0401")]
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let statement = with!(
        Statement { days: 30, changed: true, charges, shares: vec![share], place: place.clone().into(), ..Statement::default() },
        key: "ab12", path: path, account: "=A1", name: "<b>Li</b> & \"Sohn\"", from: from, to: to, area: "90", heat_kwh: "6000",
        cooling_kwh: "0", status: "estimated", currency: "CNY", amount: "1080.00", previous_heat_kwh: "6100",
        heat_difference_kwh: "-100", previous_amount: "1096.00", difference: "-16.00",
    );
    let remark = |code: &str, text: &str| with!(BillRemark::default(), code: code, text: text);
    let remarks = vec![remark("by-neighbours", "estimated from neighbours"), remark("settled", "internal")];
    let own = with!(
        BillRow { meter_id: 5, part: 1, begin_at: 1_793_462_400_000, labels: place.into(), remarks, ..BillRow::default() },
        meter: "M<1>", identity: "0042", counter: "energy", account: "=A1", path: path, from: from, to: to, unit: "kWh",
        begin_in_unit: "1000", end_in_unit: "6500.5", used_in_unit: "5500.5", status: "estimated",
    );
    let building = BillRow { remarks: Vec::new(), ..own.clone() };
    let building = with!(building, meter: "B3", path: "Elm / 3", end_in_unit: "121000", used_in_unit: "120000", status: "measured");
    let before = with!(Earlier { heat_kwh: 3_000.into(), ..Earlier::default() }, from: "2026-10-01", to: from);
    Printed {
        statement,
        rows: vec![own, building],
        period_before: Some(before),
        year_before: None,
        average_kwh: Some(4_500.into()),
    }
}

fn csv(table: RunTable, rows: impl IntoIterator<Item = Vec<Cell>>) -> Vec<String> {
    let mut csv = CsvWriter::with_line_feeds(Vec::new());
    csv.row(table.header()).expect("written");
    rows.into_iter().try_for_each(|row| csv.cells(&row)).expect("written");
    String::from_utf8(csv.finish().expect("written")).expect("text").lines().map(str::to_owned).collect()
}

fn html(state: &str, language: Language, printed: &Printed) -> String {
    let pages = Pages { run: run(state), language, zone: TimeZone::get("Asia/Shanghai").expect("known") };
    pages.begin() + &pages.page(printed) + END
}

/// What a reader sees, with `|` between the elements.
fn visible(html: &str) -> String {
    let body = html.split_once("<body>").expect("a body").1;
    let texts = body.split('<').filter_map(|part| Some(part.split_once('>')?.1.trim()));
    texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join("|")
}

#[test]
fn the_columns_of_the_tables_stay_as_billing_systems_and_the_manual_know_them() {
    let (run, Printed { statement, rows, .. }) = (run("draft"), printed());
    let owner = r#"8,draft,7,ab12,'=A1,"<b>Li</b> & ""Sohn""",Elm / 3 / 0401,2026-11-01,2026-11-30"#;
    let expected = [
        "run,state,corrects,statement,account,name,place,first_day,last_day,days,area_m2,heat_kwh,cooling_kwh,status,currency,amount,\
         changed,previous_heat_kwh,heat_difference_kwh,previous_amount,difference,problems,region,station,community,building,unit,household",
        &format!("{owner},30,90,6000,0,estimated,CNY,1080.00,true,6100,-100,1096.00,-16.00,,,,Elm,3,,0401"),
    ];
    assert_eq!(csv(RunTable::Statements, [tables::statement(&run, &statement)]), expected);
    let expected = [
        "run,state,corrects,statement,account,name,place,first_day,last_day,item,tariff,quantity,quantity_unit,price,periods,per,currency,amount,\
         pool,all_quantity",
        &format!("{owner},area,City,90,m2,12,0.25,term,CNY,270.00,,"),
    ];
    assert_eq!(csv(RunTable::Charges, tables::charges(&run, &statement).take(1)), expected);
    let row =
        with!(RunRow { row: rows.first().cloned(), changed: true, ..RunRow::default() }, previous_used_in_unit: "5600");
    let expected = [
        "run,state,corrects,meter_id,meter,counter,part,identity,account,place,first_day,last_day,begin_at,end_at,value_unit,begin,end,used,\
         status,changed,previous_used,used_difference,remarks,remark_codes,region,station,community,building,unit,household,\
         rating_factor,rated_units",
        "8,draft,7,5,M<1>,energy,1,0042,'=A1,Elm / 3 / 0401,2026-11-01,2026-11-30,2026-11-01 00:00:00,,kWh,1000,6500.5,5500.5,\
         estimated,true,5600,-99.5,estimated from neighbours; internal,by-neighbours; settled,,,Elm,3,,0401,,",
    ];
    assert_eq!(
        csv(RunTable::Rows, [tables::row(&run, &row, &TimeZone::get("Asia/Shanghai").expect("known"))]),
        expected
    );
    let manual = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/billing-files.md");
    let manual = std::fs::read_to_string(manual).expect("the manual");
    for name in RunTable::ALL.iter().flat_map(|(_, table)| table.header()) {
        assert!(manual.contains(&format!("`{name}`")), "docs/reference/billing-files.md lacks `{name}`");
    }
}

#[test]
fn a_statement_shows_how_its_amount_comes_about() {
    let text = visible(&html("issued", Language::English, &printed()));
    let parts = [
        "Home|Elm / 3 / 0401|Floor area|90 m²|Period|2026-11-01 to 2026-11-30 (30 days)|This statement corrects billing run 7.",
        "1,000|6,500.5|5,500.5 kWh|estimated|estimated from the use of neighbours|the amount was set after a review|B3|Heat · whole building",
        "120,000 kWh|5,500.5|110,010|6,000 kWh",
        "90 m² × 12 × 0.25 terms|270.00",
        "6,000 kWh × 0.16|960.00",
        "at most 90 m² × 48 × 0.25 terms|-150.00|Total|1,080.00 CNY|Billed before|1,096.00 CNY|Difference, in your favour|-16.00 CNY",
        "Period before|2026-10-01 to 2026-10-31|3,000 kWh|Same period last year|not known|Average home|in as many days|4,500 kWh",
        "issued on 2026-12-03",
    ];
    for part in parts {
        assert!(text.contains(part), "{part} is not in {text}");
    }
    assert!(!text.contains("DRAFT") && !text.contains("internal"), "{text}");
}

#[test]
fn a_correction_says_who_owes_the_difference() {
    for (difference, expected) in [("0.01", "Difference, to be paid|0.01"), ("0.00", "Difference|0.00")] {
        let printed = Printed { statement: with!(printed().statement, difference: difference), ..printed() };
        assert!(visible(&html("issued", Language::English, &printed)).contains(expected), "{expected}");
    }
}

#[test]
fn a_draft_is_marked_and_a_chinese_statement_has_no_english() {
    assert!(visible(&html("draft", Language::English, &printed())).contains("DRAFT"));
    assert!(tables::page_header(&run("draft")).starts_with("DRAFT"));
    let text = visible(&html("draft", Language::Chinese, &printed()));
    assert!(text.contains("草稿") && text.contains("差额（应退）|-16.00 CNY"), "{text}");
    let given = ["Sohn", "quot", "amp", "Elm", "City", "CNY", "kWh"];
    let mut words = text.split(|c: char| !c.is_ascii_alphabetic()).filter(|word| word.len() > 2);
    assert_eq!(words.find(|word| !given.contains(word)), None);
}

#[test]
fn no_text_of_a_user_becomes_markup() {
    let (mut printed, text) = (printed(), "<script>\n<script>");
    printed.statement =
        with!(printed.statement, key: text, path: text, account: text, name: text, currency: text, amount: text);
    printed.statement.charges = vec![with!(Charge::default(), item: text, tariff: text, unit: text, quantity: "1")];
    printed.rows = vec![with!(BillRow::default(), meter: text, identity: text, status: text)];
    let html = html("issued", Language::English, &printed);
    assert!(!html.contains("<script") && html.contains("&lt;script&gt;"), "{html}");
}

#[test]
fn the_remarks_that_are_printed_are_in_the_catalogue() {
    for (code, ..) in REMARKS {
        assert!(protocol::codes::remark::ALL.iter().any(|known| known.code == *code), "{code}");
    }
}
