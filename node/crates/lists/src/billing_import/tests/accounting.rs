//! Every column and every row of a file is read, or harmless, or stops the import.

use api_messages::admin::ExportRow;
use proptest::prelude::*;

use super::*;
use crate::language::Language;
use crate::reading_export::xlsx::{SHEET_ROWS, XlsxWriter};

fn mapped(pairs: &[(&str, &str)]) -> Options {
    let columns = pairs.iter().map(|(heading, column)| ((*heading).to_owned(), (*column).to_owned())).collect();
    Options { choices: Choices { columns, ..Choices::default() }, ..options() }
}

fn readings_as(file: &str, options: &Options) -> Vec<String> {
    values(&import_with(file, options, &Defaults::default()))
}

#[test]
fn a_later_row_of_headings_has_its_own_units_order_and_columns() {
    let first = "meter;time_utc;energy [kWh];volume [m3]\nM1;2026-11-01;610;20,5\n";
    let seconds = [
        "meter;time_utc;energy [MWh];volume [L]\nM2;2026-11-01;0,9;30500",
        "\nZähler;Volumen (l);Bemerkung;Zeit [UTC];Wärme (GJ)\nM2;30500;neu;2026-11-01;3,24",
        "meter;time_utc;energy;volume\n;;MWh;m3\nM2;2026-11-01;0,9;30,5",
        "meter;time_utc;energy_kwh;volume_m3\nmeter;time_utc;energy_mwh;volume_l\nM2;2026-11-01;0,9;30500",
        "meter;time_utc;energy [Wh]\nM2;2026-11-01;900000\nHouse 2\nmeter;day [UTC];volume [L]\nM2;2026-11-01;30500",
    ];
    let expected = ["1 11-01 00:00 610 kWh", "1 11-01 00:00 20.5 m3", "2 11-01 00:00 900 kWh", "2 11-01 00:00 30.5 m3"];
    for second in seconds {
        assert_eq!(readings(format!("{first}{second}")), expected, "{second}");
    }
    let narrow_first = format!("meter;time_utc;energy [MWh]\nM3;2026-11-01;1\n{first}");
    assert_eq!(readings(narrow_first), ["3 11-01 00:00 1000 kWh", "1 11-01 00:00 610 kWh", "1 11-01 00:00 20.5 m3"]);
    let scales = "day,temperature (°C)\n2026-01-05,-5\nday,temperature (°F)\n2026-01-06,23";
    assert_eq!(weather(scales), ["2026-01-05 -5000", "2026-01-06 -5000"]);
    let homes = "building,household,account\n1,1,A\nhousehold,account\n2,B";
    assert_eq!(households(homes), ["0  blocks-differ"]);
}

#[test]
fn a_row_that_is_not_read_stops_the_import_unless_it_is_a_title_or_a_total() {
    let table = "meter,time_utc,energy_kwh\nM1,2026-11-01,1\n";
    assert_eq!(readings(format!("M2,2026-11-01,7\n{table}")), ["0  row-above-headings"]);
    assert_eq!(readings(format!("meter;time;energy_kwh\nM2;2026-11-01;7\n{table}")), ["0  row-unsplit"]);
    assert_eq!(readings(format!("{table}M2;2026-11-01;7,5")), ["3 A row-unsplit"]);
    assert_eq!(readings(format!("{table}In MWh from here on\nM2,2026-11-01,7")), ["3  title-between-rows"]);
    assert_eq!(readings(format!("Period,2026-11-01,2026-11-30\n{table}House 2\nM2,2026-11-01,7")).len(), 2);
    assert_eq!(readings(format!("{table}Cooling\nM2,2026-11-01,7")), ["3  title-between-rows"]);
    assert_eq!(readings(format!("Readings of cooling meters\n{table}")), ["0  heading-addition-unknown"]);
    let in_kwh = Defaults::new("M1", "kWh", "").expect("a unit");
    assert_eq!(readings_with("Values in MWh\nday,energy\n2026-11-01,1", &in_kwh), ["1 energy units-differ"]);
    let pages =
        |title| format!("Meter 1\ntime_utc,energy_kwh\n2026-11-01,1\n{title}\ntime_utc,energy_kwh\n2026-11-02,7\nEnd");
    assert_eq!(readings_with(pages("Meter 2"), &of_m1()), ["4  title-between-rows"]);
    assert_eq!(readings_with(pages("Meter 1"), &of_m1()).len(), 2);
}

#[test]
fn an_unread_column_stops_the_import_unless_it_is_harmless_or_dismissed() {
    let file = |heading: &str, [one, other]: [&str; 2]| {
        format!("meter,time_utc,{heading},energy_kwh\nM1,2026-11-01,{one},1\nM1,2026-11-02,{other},2")
    };
    let read = ["1 11-01 00:00 1 kWh", "1 11-02 00:00 2 kWh"];
    #[rustfmt::skip]
    let harmless = [
        ("Remark", ["", "door locked"]), ("Vorlauftemperatur (°C)", ["70", "71"]), ("No.", ["1", "2"]), ("", ["0", "1"]), ("Xyz", ["", "-"]),
        ("Status", ["OK", "ok"]), ("倍率", ["1", "1"]), ("operating time [h]", ["9", "33"]), ("Consumption [kWh]", ["", "1"]),
        ("Customer name", ["Ada", "Ben"]), ("阀门状态", ["开", "关"]), ("Power", ["3 kW", "0.5 kW"]),
    ];
    for (heading, cells) in harmless {
        assert_eq!(readings(file(heading, cells)), read, "{heading}");
    }
    #[rustfmt::skip]
    let telling = [
        ("Xyz", ["10", "10"]), ("Xyz", ["a", "b"]), ("", ["7", "7"]), ("倍率", ["1", "10"]), ("Tariff", ["1", "2"]), ("Status", ["OK", "estimated"]),
        ("Valid for", ["2026-10-01", "2026-10-02"]), ("Description", ["cooling", "cooling"]), ("Label", ["MWh", "MWh"]),
        ("Energy 2 [kWh]", ["5", "6"]), ("Consumption factor", ["2", "2"]), ("Zählernummer", ["7", "8"]),
        ("Remark", ["", "value in MWh"]), ("Tenant status", ["a", "b"]), ("Customer until", ["31.10.25", ""]), ("Rent until", ["10/2025", ""]),
    ];
    for (heading, cells) in telling {
        let (file, name) = (file(heading, cells), if heading.is_empty() { "C" } else { heading });
        let reply = import_readings(&file, &Defaults::default()).report.reply(0);
        let open: Vec<_> = reply.headings.iter().filter(|one| one.unexplained).map(|one| one.text.as_str()).collect();
        assert_eq!((remarks(&reply.errors), open), (vec!["0  columns-unexplained".to_owned()], vec![name]));
        assert_eq!(readings_as(&file, &mapped(&[(name, "")])), read, "{heading}");
        assert_eq!(readings_as(&file, &mapped(&[("*", "")])), read, "{heading}");
    }
    let two_homes = "address,time,energy_kwh\nElm 1,2026-11-01,1\nElm 2,2026-11-02,2";
    assert_eq!(readings_with(two_homes, &of_m1()), ["0  columns-unexplained"]);
    assert_eq!(households("household,account,Phone,Left on\n1,A,555,2026-10-31"), ["0  columns-unexplained"]);
    assert_eq!(weather("day,temperature,temperature 2\n2026-11-01,4,-9"), ["0  columns-unexplained"]);
    let turns = "day,TAVG,X\n2026-11-01,4,7\n2026-11-02,-9,8\n2026-11-03,4,7\n2026-11-04,-9,8";
    assert_eq!(weather(turns), ["0  columns-unexplained"]);
    assert_eq!(weather("day,TAVG,ELEMENT\n2026-11-01,4,TMAX"), ["0  columns-unexplained"]);
    assert_eq!(weather("STATION,NAME,DATE,PRCP,TAVG,TMAX,eor\n7,Elm,2026-11-01,0.2,4,9,eor"), ["2026-11-01 4000"]);
}

#[test]
fn a_heading_with_an_unknown_addition_and_a_second_day_are_asked_about() {
    for heading in ["energy (last year) [kWh]", "energy/month [kWh]"] {
        let file = format!("meter,time_utc,{heading}\nM1,2026-11-01,1");
        assert_eq!(readings(&file), ["0  heading-addition-unknown"], "{heading}");
        assert_eq!(readings_as(&file, &mapped(&[(heading, "energy")])), ["1 11-01 00:00 1 kWh"]);
    }
    assert_eq!(readings(",,Cooling\nmeter,day,value [kWh]\nM1,2026-11-01,1"), ["0  heading-addition-unknown"]);
    assert_eq!(readings("热表/Meter (required),day (yyyy-mm-dd),energy [kWh]\nM1,2026-11-01,1").len(), 1);
    assert_eq!(households("household,account,Date (notice)\n1,A,2026-10-31"), ["0  heading-addition-unknown"]);
    assert_eq!(
        readings("meter,Stichtag,Ablesezeit,energy_kwh\nM1,31.10.2026,15.11.2026 9:00,1"),
        ["2 day days-differ"]
    );
}

#[test]
fn a_column_of_units_belongs_to_the_value_on_its_left() {
    let file = "Meter number;time_utc;Heat energy;Unit;Power;Unit;Cooling;Unit;Volume;Unit\nM1;2026-11-12;12,04;MWh;3;kW;7;kWh;301,25;m³";
    assert_eq!(readings(file), ["1 11-12 00:00 12040 kWh", "1 11-12 00:00 7 kWh cooling", "1 11-12 00:00 301.25 m3"]);
    let in_m3 = Defaults::new("M1", "", "m3").expect("a unit");
    assert_eq!(readings_with("time_utc,unit,volume\n2026-11-12,L,500", &in_m3), ["1 11-12 00:00 0.5 m3"]);
    assert_eq!(
        weather("day,temperature,unit\n2026-01-05,23,°F\n2026-01-06,41,°F"),
        ["2026-01-05 -5000", "2026-01-06 5000"]
    );
}

#[test]
fn a_column_of_quantities_says_which_register_a_value_is() {
    let file = "meter,time_utc,quantity,value,unit\nM1,2026-11-01,cooling energy,610,kWh\nM1,2026-11-01,Wärme,2,MWh\n\
                M1,2026-11-01,volume,7,m3\nM1,2026-11-01,flow temperature,70,°C";
    assert_eq!(readings(file), ["1 11-01 00:00 2000 kWh", "1 11-01 00:00 610 kWh cooling", "1 11-01 00:00 7 m3"]);
    assert_eq!(remarks(&import_readings(file, &Defaults::default()).report.0.notes), ["5 quantity quantities-ignored"]);
    assert_eq!(readings(format!("{file}\nM1,2026-11-01,electricity,5,kWh")), ["6 quantity quantity-unknown"]);
}

#[test]
fn the_decimal_mark_is_given_or_shown_by_other_measurements() {
    let file = |other: &str, cell: &str| format!("meter;time_utc;energy [MWh];{other}\nM1;2026-10-01;4,138;{cell}");
    assert_eq!(readings(file("supply", "54,4")), ["1 10-01 00:00 4138 kWh"]);
    assert_eq!(readings(file("version", "1.2")), ["2 energy decimal-ambiguous"]);
    let given = |mark| Options { decimal_mark: decimal_mark(mark).expect("a mark"), ..options() };
    assert_eq!(readings_as(&file("version", "1.2"), &given("comma")), ["1 10-01 00:00 4138 kWh"]);
    assert_eq!(readings_as(&file("version", "1.2"), &given("point")), ["1 10-01 00:00 4138000 kWh"]);
    assert_eq!(readings_as(&file("volume [m3]", "1,2"), &given("point")), ["2 volume decimal-mark-differs"]);
}

#[test]
fn letters_of_a_zone_words_for_no_value_and_full_width_names_are_read() {
    let file = "meter,time,energy_kwh\nＭ１,2026-10-13 00:00:00 CEST,1\nM1,2026-11-01,unavailable\nM1,2026-11-02,unknown\nM1,2026-11-13 00:00 CET,2";
    assert_eq!(readings(file), ["1 10-12 22:00 1 kWh", "1 11-12 23:00 2 kWh"]);
    let file = "meter,time,energy_kwh\nM1,2026-11-01 08:00 CST,1";
    assert_eq!(readings(file), ["2 time time-zone-unknown"]);
    let in_china = Options { zone: TimeZone::get("Asia/Shanghai").expect("known"), ..options() };
    assert_eq!(readings_as(file, &in_china), ["1 11-01 00:00 1 kWh"]);
}

#[test]
fn an_export_is_imported_whatever_its_other_columns_have() {
    let row = |day: usize, kwh| {
        format!("M1,L,2026-11-0{day}T00:00:00.000Z,poll,2026-11-0{day}T00:00:03.000Z,{kwh},1.500,jump,L,a=b\n")
    };
    let rows: String = (1..).zip([9, 1, 9, 1, 9, 1]).map(|(day, kwh)| row(day, kwh)).collect();
    let file =
        format!("meter,line,slot [UTC],kind,read_at [UTC],energy [kWh],volume [m3],quality_words,unit,labels\n{rows}");
    let read = readings(file);
    assert_eq!((read.len(), read.last().map(String::as_str)), (12, Some("1 11-06 00:00 1.5 m3")));
    let saved_again = "meter;read_at [UTC];volume [m3]\nM1;2026-11-01;1,5\nM1;2026-11-02;1,625";
    assert_eq!(readings(saved_again), ["1 11-01 00:00 1.5 m3", "1 11-02 00:00 1.625 m3"]);
}

#[test]
fn an_exported_workbook_is_imported_in_every_language() {
    let row = ExportRow {
        meter: "M1".to_owned(),
        kind: "scheduled".to_owned(),
        slot: 1_793_491_200_000,
        read_at: 1_793_491_260_000,
        energy_joule: Some(7_200_000),
        cooling_energy_joule: Some(3_600_000),
        volume_millilitre: Some(1_500_000),
        flow_millilitre_per_hour: Some(7),
        meter_time: "2026-11-01T05:00:00".to_owned(),
        station: "M2".to_owned(),
        unit: "1".to_owned(),
        ..ExportRow::default()
    };
    for (code, language) in Language::ALL {
        let mut xlsx = XlsxWriter::new(&std::env::temp_dir(), &berlin(), language, SHEET_ROWS).expect("a workbook");
        let mut file = std::io::Cursor::new(Vec::new());
        xlsx.rows(std::slice::from_ref(&row)).and_then(|()| xlsx.finish(&mut file)).expect("written");
        let expected = ["1 11-01 00:01 2 kWh", "1 11-01 00:01 1 kWh cooling", "1 11-01 00:01 1.5 m3"];
        assert_eq!(readings(file.into_inner()), expected, "{code}");
    }
    let foreign = readings("Zähler,Ablesezeit [UTC],Energie [kWh],Faktor\nM1,2026-11-01 00:00,2,10");
    assert!(foreign.concat().contains("columns-unexplained"), "{foreign:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn blocks_in_any_order_of_columns_and_any_unit_give_the_same_values(
        blocks in prop::collection::vec((Just(vec![0, 1, 2, 3]).prop_shuffle(), 0..3_usize, 0..3_usize, 1..900_u32), 1..5),
    ) {
        let (mut file, mut expected) = (String::new(), Vec::new());
        for (meter, (order, unit, style, mwh)) in (1..).zip(blocks) {
            let (name, factor) = [("MWh", 1), ("kWh", 1_000), ("MJ", 3_600)].get(unit).copied().expect("one of three");
            let value = mwh * factor;
            let energy = [
                [format!("energy [{name}]"), value.to_string()],
                ["energy;unit".to_owned(), format!("{value};{name}")],
                ["energy".to_owned(), format!("{value} {name}")],
            ];
            let columns = [
                ["meter".to_owned(), format!("M{meter}")],
                ["time_utc", "2026-11-01"].map(str::to_owned),
                energy.get(style).cloned().expect("one of three"),
                ["remark", "new"].map(str::to_owned),
            ];
            for row in 0..2 {
                let cells: Vec<_> = order.iter().filter_map(|at: &usize| columns.get(*at)?.get(row).cloned()).collect();
                file += &(cells.join(";") + "\n");
            }
            expected.push(format!("{meter} 11-01 00:00 {} kWh", mwh * 1_000));
        }
        prop_assert_eq!(readings(&file), expected, "{}", file);
    }
}
