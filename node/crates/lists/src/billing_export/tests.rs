//! A correction of one statement, as tables.

use api_messages::admin::{BillRemark, BillRow, Charge, Run, RunRow, Statement};
use jiff::tz::TimeZone;

use super::tables::{self, RunTable};
use crate::csv_writer::CsvWriter;
use crate::language::Language::{English, German};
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

fn corrected() -> (Statement, BillRow) {
    let (from, to, path) = ("2026-11-01", "2026-12-01", "Elm / 3 / 0401");
    let charge = with!(Charge::default(), tariff: "City", from: from, to: to);
    let charges = vec![
        with!(charge, item: "area", quantity: "90", unit: "m2", price: "12", periods: "0.25", per: "term", amount: "270.00"),
    ];
    let place = [("community", "Elm"), ("building", "3"), ("household", "0401")]
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let statement = with!(
        Statement { days: 30, changed: true, charges, place: place.clone().into(), ..Statement::default() },
        key: "ab12", path: path, account: "=A1", name: "<b>Li</b> & \"Sohn\"", from: from, to: to, area: "90", heat_kwh: "6000",
        cooling_kwh: "0", status: "estimated", currency: "CNY", amount: "1080.00", previous_heat_kwh: "6100",
        heat_difference_kwh: "-100", previous_amount: "1096.00", difference: "-16.00", number: "8-000001", total: "1080.00",
        advances: "80.00", balance: "1000.00", previous_balance: "1016.00", balance_difference: "-16.00",
    );
    let remark = |code: &str, text: &str| with!(BillRemark::default(), code: code, text: text);
    let remarks = vec![remark("by-neighbours", "estimated from neighbours"), remark("settled", "internal")];
    let own = with!(
        BillRow { meter_id: 5, part: 1, begin_at: 1_793_462_400_000, labels: place.into(), remarks, ..BillRow::default() },
        meter: "M<1>", identity: "0042", counter: "energy", account: "=A1", path: path, from: from, to: to, unit: "kWh",
        begin_in_unit: "1000", end_in_unit: "6500.5", used_in_unit: "5500.5", status: "estimated",
    );
    (statement, own)
}

fn csv(table: RunTable, rows: impl IntoIterator<Item = Vec<Cell>>) -> Vec<String> {
    let mut csv = CsvWriter::with_line_feeds(Vec::new());
    csv.row(table.header(English)).expect("written");
    rows.into_iter().try_for_each(|row| csv.cells(&row)).expect("written");
    String::from_utf8(csv.finish().expect("written")).expect("text").lines().map(str::to_owned).collect()
}

#[test]
fn the_columns_of_the_tables_stay_as_billing_systems_and_the_manual_know_them() {
    let (run, (statement, row)) = (run("draft"), corrected());
    assert!(tables::page_header(&run, English).starts_with("DRAFT"));
    let owner = r#"8,draft,7,ab12,'=A1,"<b>Li</b> & ""Sohn""",Elm / 3 / 0401,2026-11-01,2026-11-30"#;
    let expected = [
        "run,state,corrects,statement,account,name,place,first_day,last_day,days,area_m2,heat_kwh,cooling_kwh,status,currency,amount,\
         changed,previous_heat_kwh,heat_difference_kwh,previous_amount,difference,problems,region,station,community,building,unit,household,\
         number,tax,total,advances,balance,balance_difference,co2_cost,labour,building_co2_landlord",
        &format!(
            "{owner},30,90,6000,0,estimated,CNY,1080.00,true,6100,-100,1096.00,-16.00,,,,Elm,3,,0401,8-000001,,1080.00,80.00,1000.00,-16.00,,,"
        ),
    ];
    assert_eq!(csv(RunTable::Statements, [tables::statement(&run, &statement, English)]), expected);
    let expected = [
        "run,state,corrects,statement,account,name,place,first_day,last_day,item,tariff,quantity,quantity_unit,price,periods,per,currency,amount,\
         pool,all_quantity,charge,band_amount",
        &format!("{owner},area,City,90,m2,12,0.25,term,CNY,270.00,,,,"),
    ];
    assert_eq!(csv(RunTable::Charges, tables::charges(&run, &statement, English).take(1)), expected);
    let row = with!(RunRow { row: Some(row), changed: true, ..RunRow::default() }, previous_used_in_unit: "5600");
    let expected = [
        "run,state,corrects,meter_id,meter,counter,part,identity,account,place,first_day,last_day,begin_at,end_at,value_unit,begin,end,used,\
         status,changed,previous_used,used_difference,remarks,remark_codes,region,station,community,building,unit,household,\
         rating_factor,rated_units",
        "8,draft,7,5,M<1>,energy,1,0042,'=A1,Elm / 3 / 0401,2026-11-01,2026-11-30,2026-11-01 00:00:00,,kWh,1000,6500.5,5500.5,\
         estimated,true,5600,-99.5,estimated from neighbours; internal,by-neighbours; settled,,,Elm,3,,0401,,",
    ];
    assert_eq!(
        csv(RunTable::Rows, [tables::row(&run, &row, &TimeZone::get("Asia/Shanghai").expect("known"), English)]),
        expected
    );
    let manual = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/billing-files.md");
    let manual = std::fs::read_to_string(manual).expect("the manual");
    for name in RunTable::ALL.iter().flat_map(|(_, table)| table.header(English)) {
        assert!(manual.contains(&format!("`{name}`")), "docs/reference/billing-files.md lacks `{name}`");
    }
}

#[test]
fn a_german_table_has_words_for_codes_and_leaves_names_and_numbers_alone() {
    let (run, (statement, row)) = (run("draft"), corrected());
    let line = |cells: Vec<Cell>| Vec::from_iter(cells.iter().map(Cell::text)).join("|");
    let charge = line(tables::charges(&run, &with!(statement, name: "draft"), German).next().expect("a charge"));
    assert!(charge.starts_with("8|Entwurf|7|ab12|=A1|draft|"), "{charge}");
    assert!(charge.contains("|Flächenpreis|City|90|m²|12|0.25|Heizperiode|CNY|270.00"), "{charge}");
    let row = line(tables::row(&run, &RunRow { row: Some(row), ..RunRow::default() }, &TimeZone::UTC, German));
    assert!(row.contains("|geschätzt|nein||5500.5|nach dem Verbrauch der Nachbarn geschätzt; "), "{row}");
    assert!(row.contains("|by-neighbours; settled|"), "{row}");
}
