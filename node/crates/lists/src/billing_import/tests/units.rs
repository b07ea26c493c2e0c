//! A unit is converted or refused, wherever a file has it.

use proptest::prelude::*;

use super::*;

const COST: &str = "building;name;from;to;amount;currency";
const OIL: &str = "3;Oil;2026-03-04;2026-03-04;420,00;EUR";

/// Returns options that map `heading` to `column`, unless that is empty.
fn mapping(heading: &str, column: &str) -> Options {
    let columns = Vec::from_iter((!column.is_empty()).then(|| (heading.to_owned(), column.to_owned())));
    Options { choices: Choices { columns, ..Choices::default() }, ..options() }
}

/// Returns the first row of the preview `from` a column on, or else the code of the first error.
fn shown<T>(import: &Import<T>, from: usize) -> String {
    let reply = &import.report.0;
    reply.errors.first().map_or_else(
        || {
            let cells = &reply.preview.first().expect("a row").cells;
            assert_eq!(cells.len(), reply.preview_columns.len());
            cells.get(from..).expect("further cells").join("|")
        },
        |error| error.code.clone(),
    )
}

fn cost(headings: &str, cells: &str, column: &str) -> String {
    let file = format!("{COST};{headings}\n{OIL};{cells}");
    shown(&costs::read(file.as_bytes(), &mapping(headings, column), &|_| None), 8)
}

fn home(file: impl AsRef<[u8]>, options: &Options, from: usize) -> String {
    let plant = households::Plant { fault: &|_| None, stored: &|_| billing::households(Vec::new()) };
    shown(&households::read(file.as_ref(), options, &plant), from)
}

fn fact(heading: &str, cell: &str, column: &str) -> String {
    home(format!("building;account;{heading}\n3;A;{cell}"), &mapping(heading, column), 5)
}

#[test]
fn the_details_of_a_cost_are_converted_or_refused() {
    for (headings, cells, expected) in [
        ("labour (%)", "70", "294.00 EUR"),
        ("labour %", "70", "294.00 EUR"),
        ("Lohnanteil in Prozent", "70", "294.00 EUR"),
        ("labour", "70 %", "294.00 EUR"),
        ("labour (€)", "70", "70.00 EUR"),
        ("labour", "70,- €", "70.00 EUR"),
        ("labour (€)", "70 %", "units-differ"),
        ("labour", "70 CHF", "unit-unknown"),
        ("labour (h)", "3", "unit-unknown"),
        ("included taxes (%)", "19", "unit-unknown"),
        ("Brennstoffmenge (l)", "4000", "4000 l"),
        ("Brennstoffmenge", "4000 l", "4000 l"),
        ("Menge;Einheit", "4000;Liter", "4000 l"),
        ("fuel_quantity;fuel_unit", "5400;cbm", "5400 m3"),
        ("fuel_quantity;fuel_unit", "216,5;GJ", "60138.889 kWh"),
        ("Brennstoffmenge (l);fuel_unit", "4000;kg", "units-differ"),
        ("Brennstoffmenge", "4000 gal", "unit-unknown"),
        ("Menge (l);Heizwert", "4000;36", "calorific-value-implausible"),
        ("Menge (l);Heizwert (MJ/l)", "4000;36", "4000 l|10 kWh/l"),
        ("Menge (l);kwh_per_unit", "4000;9,8", "4000 l|9.8 kWh/l"),
        ("Menge (t);Heizwert", "4;4,9 kWh/kg", "4 t|4900 kWh/t"),
        ("Menge (t);Heizwert", "4;4,9", "calorific-value-implausible"),
        ("Menge (l);Heizwert (kWh/kg)", "4000;11,8", "units-differ"),
        ("CO2 (t);CO2-Kosten (EUR)", "18,139;100", "18139 kg|100.00 EUR"),
        ("CO₂ (kg);CO₂-Kosten (EUR)", "18139;100", "18139 kg|100.00 EUR"),
        ("CO²-Ausstoß (t);CO₂ costs", "18,139;100", "18139 kg|100.00 EUR"),
        ("CO₂-Menge (kg);CO₂ 费用", "18139;100", "18139 kg|100.00 EUR"),
        ("co2_kg;CO2-Kosten (€/t)", "500;55", "unit-unknown"),
        ("co2_kg;co2_cost", "0,2 kg/kWh;55", "unit-unknown"),
    ] {
        assert_eq!(cost(headings, cells, ""), expected, "{headings}: {cells}");
    }
    assert_eq!(cost("Anteil %", "70", "labour"), "294.00 EUR");
    assert_eq!(cost("Lohn in Cent", "70", "labour"), "unit-unknown");
}

#[test]
fn a_mapped_heading_keeps_its_unit() {
    for (heading, expected) in [
        ("capacity (W)", "12.5 kW"),
        ("Last W", "12.5 kW"),
        ("load_w", "12.5 kW"),
        ("Last in Watt", "12.5 kW"),
        ("Watt laut Vertrag", "12.5 kW"),
        ("负荷瓦", "12.5 kW"),
        ("Last", "12500 kW"),
        ("Last (required)", "12500 kW"),
        ("Last (kcal/h)", "unit-unknown"),
        ("Last kcal/h", "unit-unknown"),
        ("Last in PS", "unit-unknown"),
        ("Last in 100 W", "unit-unknown"),
        ("Last x1000 [W]", "unit-unknown"),
        ("Last W/m²", "unit-unknown"),
        ("kWh", "unit-unknown"),
    ] {
        assert_eq!(fact(heading, "12500", "capacity"), expected, "{heading}");
    }
    for heading in ["Größe sqft", "Fläche %", "Miete (€/m²)", "Miete €/m²"] {
        assert_eq!(fact(heading, "80", "area"), "unit-unknown", "{heading}");
        let file = format!("flat;{heading}\n1;80");
        assert_eq!(shown(&flats::read(file.as_bytes(), &mapping(heading, "area")), 0), "unit-unknown", "{heading}");
    }
    for heading in ["Summe in Tsd. EUR", "Summe CHF", "金额万元"] {
        let file = format!("building;name;from;to;{heading};currency\n{OIL}");
        assert_eq!(shown(&costs::read(file.as_bytes(), &mapping(heading, "amount"), &|_| None), 0), "units-differ");
    }
    let in_kwh = Defaults::new("M1", "kWh", "").expect("a unit");
    let read =
        |heading| values(&import_with(format!("day,{heading}\n2026-01-01,2"), &mapping(heading, "energy"), &in_kwh));
    assert_eq!([read("MWh"), read("MWh total")], [["1 12-31 23:00 2000 kWh"]; 2]);
}

#[test]
fn the_facts_of_a_household_are_read_as_offices_write_them() {
    assert_eq!(fact("Vertragsleistung", "12,5", ""), "12.5 kW");
    assert_eq!(fact("contracted flow (l/h)", "450", ""), "0.45 m3/h");
    assert_eq!(fact("heated_by", "Fernwärme", ""), "district-heat");
    assert_eq!(fact("from;Klimafaktor", "2026-01-01;105 %", ""), "1.05");
    assert_eq!(fact("Heizleistung", "12,5", ""), "columns-unexplained");
    assert_eq!(home("building;account;capacity\n;;W\n3;A;12500", &options(), 5), "12.5 kW");
}

#[test]
fn a_stock_is_known_by_its_name() {
    for (name, kind) in [("Anfangsbestand Heizöl", "stock"), ("Closing stock", "stock"), ("Heizöl", "fuel")] {
        let file = format!("{COST};Menge\n3;{name};2026-01-01;2026-01-01;1800;EUR;2000 l");
        assert_eq!(shown(&costs::read(file.as_bytes(), &options(), &|_| None), 7), format!("{kind}|2000 l"));
    }
}

/// A workbook of one row, whose last cell is a number with a format.
fn workbook(headings: &str, cells: &str, number: f64, format: &str) -> Vec<u8> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let last = cells.split(';').count() as u16;
    sheet
        .write_row(0, 0, headings.split(';'))
        .and_then(|sheet| sheet.write_row(1, 0, cells.split(';')))
        .expect("cells");
    sheet.write_number_with_format(1, last, number, &CellFormat::new().set_num_format(format)).expect("a cell");
    workbook.save_to_buffer().expect("a file")
}

#[test]
fn the_format_of_a_cell_keeps_its_unit() {
    for (number, format, expected) in [
        (0.7, "0%", "294.00 EUR"),
        (0.705, "0%", "296.10 EUR"),
        (70.0, "0\" %\"", "294.00 EUR"),
        (70.0, "#,##0.00\\ [$€-407]", "70.00 EUR"),
        (70.0, "[$CHF-807]\\ #,##0.00", "unit-unknown"),
        (70.0, "\"$\"#,##0.00", "unit-unknown"),
    ] {
        let file = workbook(&format!("{COST};labour"), OIL, number, format);
        assert_eq!(shown(&costs::read(&file, &options(), &|_| None), 8), expected, "{format}");
    }
    let in_yuan =
        workbook("building;name;from;to;currency;amount", "3;Pump;2026-01-01;2026-01-31;CNY", 70.0, "\"¥\"0.00");
    assert_eq!(shown(&costs::read(&in_yuan, &options(), &|_| None), 5), "70.00|CNY|other");
    for (number, format, expected) in
        [(12_500.4, "0\" W\"", "12.5 kW"), (12_500.0, "\"W \"0", "12.5 kW"), (12_500.0, "0.0,\" kW\"", "unit-unknown")]
    {
        assert_eq!(
            home(workbook("building;account;capacity", "3;A", number, format), &options(), 5),
            expected,
            "{format}"
        );
    }
    let rounded = workbook("meter;day;energy [kWh]", "M1;2026-01-01", 12.55, "0.0\" MWh\"");
    assert_eq!(readings(rounded), ["Sheet1!2 energy units-differ"]);
}

#[test]
fn the_preview_has_last_days_and_temperatures() {
    assert_eq!(home("building;household;from;to;account\n3;1;2026-01-01;2026-04-30;A", &options(), 5), "2026-04-30");
    let file = "meter,day,volume [m3],mean_return (°C),E8\nM1,2026-01-01,10,41.5,700 m³·°C";
    assert_eq!(shown(&import_readings(file, &Defaults::default()), 7), "41.5 °C|700 m3·°C");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_capacity_is_the_same_in_any_unit_at_any_place(
        kw in 1..900_u32,
        (unit, factor) in prop::sample::select(vec![("W", 1_000), ("kW", 1), ("Watt", 1_000), ("千瓦", 1)]),
        (heading, cell) in prop::sample::select(vec![("X (#)", ""), ("X [#]", ""), ("X in #", ""), ("X_#", ""), ("X / #", ""), ("X", " #")]),
    ) {
        let cell = format!("{}{}", kw * factor, cell.replace('#', unit));
        prop_assert_eq!(fact(&heading.replace('X', "Load").replace('#', unit), &cell, "capacity"), format!("{kw} kW"));
    }
}
