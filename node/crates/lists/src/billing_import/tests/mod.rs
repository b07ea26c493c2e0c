//! Files of readings, households and weather, as other systems and people write them.

mod accounting;
mod series;
mod sharing;
mod units;

use billing::{Counter, HouseholdEntry, Unit};
use rust_xlsxwriter::{Format as CellFormat, Workbook};

use super::readings::Defaults;
use super::*;

fn berlin() -> TimeZone {
    TimeZone::get("Europe/Berlin").expect("known")
}

fn options() -> Options {
    let now = "2027-01-01T00:00Z".parse().expect("a time");
    Options { choices: Choices::default(), zone: berlin(), now, decimal_mark: None }
}

fn remarks(all: &[RowError]) -> Vec<String> {
    let line = |one: &RowError| format!("{} {} {}", crate::place(&one.sheet, one.row), one.column, one.code);
    all.iter().map(line).collect()
}

/// A line for each item, or else for each error.
fn lines<T>(import: &Import<T>, line: impl Fn(&T) -> Vec<String>) -> Vec<String> {
    import.items.iter().flat_map(line).chain(remarks(&import.report.0.errors)).collect()
}

/// The meters are M1 to M9.
fn import_with(file: impl AsRef<[u8]>, options: &Options, defaults: &Defaults) -> Import<readings::History> {
    let id = |name: &str| name.strip_prefix('M')?.parse().ok();
    let find = |name: &str| id(name).ok_or_else(|| coded!(error::NotFound { kind: "meter", name }));
    readings::read(file.as_ref(), options, defaults, &find)
}

fn import_readings(file: impl AsRef<[u8]>, defaults: &Defaults) -> Import<readings::History> {
    import_with(file, &options(), defaults)
}

fn values(import: &Import<readings::History>) -> Vec<String> {
    lines(import, |history| {
        let line = |value: &readings::Value| {
            let at = Timestamp::from_millisecond(value.at).expect("a time").strftime("%m-%d %H:%M");
            let (unit, serial) =
                (Unit::KWH.showing(value.counter), value.serial.as_deref().cloned().unwrap_or_default());
            let cooling = if value.counter == Counter::CoolingEnergy { " cooling" } else { "" };
            let (meter, amount) = (history.meter_id, unit.amount(value.value));
            format!("{meter} {at} {amount} {}{cooling} {serial}", unit.name()).trim().to_owned()
        };
        history.values.iter().map(line).collect()
    })
}

fn readings_with(file: impl AsRef<[u8]>, defaults: &Defaults) -> Vec<String> {
    values(&import_readings(file, defaults))
}

fn readings(file: impl AsRef<[u8]>) -> Vec<String> {
    readings_with(file, &Defaults::default())
}

fn of_m1() -> Defaults {
    Defaults::new("M1", "", "").expect("no units")
}

fn import_weather(file: &str, unit: &str) -> Import<weather::DayMean> {
    weather::read(file.as_bytes(), &options(), scale::Scale::given(unit).expect("a unit"), &berlin())
}

fn weather_in(file: &str, unit: &str) -> Vec<String> {
    lines(&import_weather(file, unit), |mean| vec![format!("{} {}", mean.day, mean.milli_celsius)])
}

fn weather(file: &str) -> Vec<String> {
    weather_in(file, "")
}

fn import_households(file: &str, stored: &[HouseholdEntry]) -> Import<HouseholdEntry> {
    let plant = households::Plant { fault: &|_| None, stored: &|_| billing::households(stored.to_vec()) };
    households::read(file.as_bytes(), &options(), &plant)
}

fn households(file: &str) -> Vec<String> {
    lines(&import_households(file, &[]), |HouseholdEntry { place, from, account, name, area, .. }| {
        vec![format!("{} {from:?} {account:?} {name:?} {area:?}", place.path()).replace('"', "")]
    })
}

#[test]
fn the_manual_has_all_headings_and_none_has_two_meanings() {
    let manual = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/billing-files.md");
    let manual = std::fs::read_to_string(manual).expect("the manual");
    for columns in [columns::READINGS.as_slice(), &columns::HOUSEHOLDS, &columns::WEATHER] {
        let mut meanings = std::collections::HashMap::new();
        for Column { name, headings, fallbacks, .. } in columns {
            let row = format!("| `{name}` | {} | {} |", headings.join(", "), fallbacks.join(", ")).replace("  ", " ");
            let is_place = plant_state::registry::PLACES.contains(name);
            assert!(is_place || manual.contains(&row), "docs/reference/billing-files.md has to contain: {row}");
            for heading in headings.iter().chain(*fallbacks).chain([name]) {
                assert_eq!(*meanings.entry(table::key(heading)).or_insert(name), name, "{heading}");
            }
        }
    }
}

#[test]
fn readings_are_the_same_in_every_language_unit_and_layout() {
    let files = [
        "meter,time_utc,energy_kwh,volume_m3,serial\nM1,2026-11-01 13:00:00,1234.5,7.25,0042",
        "Zählerstände November\n\nZähler;Datum;Uhrzeit;Zählerstand in MWh;Volumen (l);Seriennummer\nM1;01.11.2026;14:00;1,2345;7.250;0042",
        "表号,抄表时间（北京时间）,累计热量GJ,累计流量(m³),出厂编号\nＭ１,2026年11月1日 21时,４．４４４２,7.25,'0042",
        "meter,time,energy,volume,serial\n,,kwh,m³,\nM1,2026-11-01T14:00+01:00,\"1,234.5\",7.25,0042",
        "meter,time,value,unit,volume,serial\nM1,2026-11-01T13:00Z,4444.2,mj,7.25 m3,0042\nM1,2026-11-01T14:00Z,,,,",
        "meter,slot [UTC],slot [Asia/Shanghai],read_at [UTC],read_at [Asia/Shanghai],energy [kWh],volume [m3],meter_time,station,unit,identity\n\
         M1,2026-11-01T12:00:00.000Z,2026-11-01 20:00:00.000,2026-11-01T13:00:00.000Z,2026-11-01 21:00:00.000,1234.5,7.250,x,S1,2,0042\n\
         M1,2026-11-01T14:00:00.000Z,2026-11-01 22:00:00.000,1970-01-01T00:00:00.000Z,1970-01-01 08:00:00.000,,,,S1,2,",
    ];
    for file in files {
        assert_eq!(readings(file), ["1 11-01 13:00 1234.5 kWh 0042", "1 11-01 13:00 7.25 m3 0042"], "{file}");
    }
    let cooling = import_readings("date,cooling energy [GJ]\n2026-11-01,2", &of_m1());
    let values: Vec<_> =
        cooling.items.iter().flat_map(|history| &history.values).map(|one| (one.counter, one.value)).collect();
    assert_eq!(values, [(Counter::CoolingEnergy, 2_000_000_000)]);
}

#[test]
fn each_sheet_of_a_workbook_has_its_own_units_and_a_date_cell_has_its_time_of_day() {
    let (mut workbook, time) = (Workbook::new(), CellFormat::new().set_num_format("dd/mm/yy"));
    for (heading, days, value) in [("energy [kWh]", 46_327.583_333_3, 1.234), ("energy [MWh]", 46_328.0, 0.002)] {
        let sheet = workbook.add_worksheet().write_row(0, 0, ["time", heading]).expect("written");
        sheet.write_with_format(1, 0, days, &time).and_then(|sheet| sheet.write(1, 1, value)).expect("written");
    }
    let file = workbook.save_to_buffer().expect("saved");
    assert_eq!(readings_with(file, &of_m1()), ["1 11-01 13:00 1.234 kWh", "1 11-01 23:00 2 kWh"]);
}

#[test]
fn the_date_and_time_cells_of_an_ods_file_are_read_by_their_values() {
    let cell = |kind: &str, value: &str, shown: &str| {
        format!(r#"<table-cell value-type="{kind}" {kind}-value="{value}"><p>{shown}</p></table-cell>"#)
    };
    let texts = |texts: &[&str]| texts.iter().map(|text| cell("string", text, text)).collect::<String>();
    let rows = [
        texts(&["date", "time", "energy_kwh"]),
        cell("date", "2026-11-01", "11/01/26") + &cell("time", "PT14H30M00S", "02:30 PM") + &texts(&["5"]),
        cell("date", "2026-11-02T06:00:00", "11/02/26") + &texts(&["", "6"]),
    ];
    let content = format!(r#"<table name="a"><table-row>{}</table-row></table>"#, rows.join("</table-row><table-row>"));
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    zip.start_file("content.xml", zip::write::SimpleFileOptions::default()).expect("begun");
    std::io::Write::write_all(&mut zip, content.as_bytes()).expect("written");
    let file = zip.finish().expect("finished").into_inner();
    assert_eq!(readings_with(file, &of_m1()), ["1 11-01 13:30 5 kWh", "1 11-02 05:00 6 kWh"]);
}

#[test]
fn a_unit_is_never_guessed() {
    let in_mwh = Defaults::new("M1", "MWh", "").expect("a unit");
    let read =
        |heading: &str, cell: &str, defaults| readings_with(format!("time_utc,{heading}\n2026-11-01,{cell}"), defaults);
    assert_eq!(read("energy", "2", &in_mwh), ["1 11-01 00:00 2000 kWh"]);
    assert_eq!(read("energy_kwh", "2", &in_mwh), ["1 11-01 00:00 2 kWh"]);
    assert_eq!(read("energy (kWh) total", "2", &in_mwh), ["1 11-01 00:00 2 kWh"]);
    for heading in ["energy_btu", "energy [10 kWh]", "energy (kWh/d)", "Zählerstand [m3]"] {
        assert_eq!(read(heading, "2", &in_mwh), ["0  unit-unknown"], "{heading}");
    }
    assert_eq!(read("energy_kwh,unit", "2,GJ", &in_mwh), ["2 energy units-differ"]);
    assert_eq!(read("energy_kwh,unit", "2,Gcal", &in_mwh), ["2 energy units-differ"]);
    assert_eq!(read("energy_kwh,unit", "2,x10 kWh", &in_mwh), ["2 energy unit-unknown"]);
    assert_eq!(read("energy_kwh,unit", "2,BTU", &in_mwh), ["2 energy unit-unknown"]);
    assert_eq!(read("energy,unit", "2,therm", &in_mwh), ["2 energy unit-unknown"]);
    let in_gcal = Defaults::new("M1", "gcal", "").expect("a unit");
    for (heading, defaults) in [("energy [Gcal]", &in_mwh), ("energy", &in_gcal)] {
        assert_eq!(read(heading, "12.5", defaults), read("energy [GJ]", "52.3350", defaults));
    }
    assert_eq!(read("energy [Mcal]", "1000", &in_mwh), ["1 11-01 00:00 1163 kWh"]);
    assert_eq!(readings_with("time,energy\n2026-11-01,2\n2026-11-02,3", &of_m1()), ["0  unit-missing"]);
}

#[test]
fn zeros_are_kept_empty_values_are_skipped_and_a_repeated_row_counts_once() {
    let file = "station,time_utc,energy_kwh\nM2,2026-11-02,0.0\nM1,2026-11-01,\nM2,2026-11-01,5\nＭ2,2026-11-01,5.0\nTotal,,10";
    assert_eq!(readings(file), ["2 11-01 00:00 5 kWh", "2 11-02 00:00 0 kWh"]);
    assert_eq!(
        remarks(&import_readings(file, &Defaults::default()).report.0.notes),
        ["0  rows-ignored", "3  rows-without-values"]
    );
}

#[test]
fn every_wrong_reading_is_named_and_nothing_is_imported() {
    let file = "meter,time,energy_kwh\nM1,2026-11-01,1\nX,2026-11-01,1\nX,2026-11-02,1\n,2026-11-01,1\nM1,,1\nM1,2062-11-01,1\n\
                M1,01/11/2026,1\nM1,2026-11-03,-1\nM1,2026-11-04,1,5\nM1,2026-11-01,2\nM1,14:30,1";
    #[rustfmt::skip]
    let expected = [
        "3 meter not-found", "5 meter cell-missing", "6 time cell-missing", "7 time time-not-past", "8 time date-ambiguous",
        "9 energy register-out-of-range", "10 D cell-surplus", "12 time time-unreadable", "11 energy reading-twice",
    ];
    assert_eq!(readings(file), expected);
    let twice = import_readings(file, &Defaults::default()).report.0.errors.pop().expect("an error").message;
    assert!(
        twice.starts_with("meter M1 has 2 kWh at 2026-11-01 00:00:00 here, and 1 kWh in row 2: keep one"),
        "{twice}"
    );
    assert_eq!(readings("time,energy_kwh\n2026-11-01,1"), ["0  meter-column-missing"]);
    assert_eq!(readings("meter,time,consumption\nM1,2026-11-01,1"), ["0  value-column-missing"]);
    assert_eq!(readings("meter,time,energy_kwh\n"), ["0  values-missing"]);
    assert_eq!(readings("meter,time [Europe/Berln],energy_kwh\nM1,2026-11-01,1"), ["0  heading-zone-unknown"]);
    assert_eq!(readings_with("meter,time,energy_kwh\nM2,2026-11-01,1", &of_m1()), ["2 meter meter-differs"]);
    let many = import_readings(format!("time,energy_kwh\n{}", "x,1\n".repeat(150)), &of_m1()).report.reply(1);
    assert_eq!((many.errors.len(), many.error_count, many.stored), (100, 150, 0));
}

#[test]
fn the_hour_that_occurs_twice_keeps_both_readings_however_the_file_is_sorted() {
    let file = |rows: &[(&str, u32)]| {
        rows.iter()
            .fold("time,energy_kwh\n".to_owned(), |file, (time, value)| file + &format!("2026-10-25 {time},{value}\n"))
    };
    let mut rows = [("02:00", 1), ("02:30", 2), ("02:00", 3), ("02:30", 4), ("03:00", 5)];
    let expected = ["00:00 1", "00:30 2", "01:00 3", "01:30 4", "02:00 5"].map(|text| format!("1 10-25 {text} kWh"));
    assert_eq!(readings_with(file(&rows), &of_m1()), expected);
    rows.reverse();
    assert_eq!(readings_with(file(&rows), &of_m1()), expected);
    assert_eq!(readings_with(file(&[rows, rows].concat()), &of_m1()), expected);
    assert_eq!(readings_with(file(&[("02:00", 1)]), &of_m1()), ["1 10-25 00:00 1 kWh"]);
    assert_eq!(readings_with(file(&[("02:00", 1); 2]), &of_m1()), ["1 10-25 00:00 1 kWh", "1 10-25 01:00 1 kWh"]);
    assert_eq!(readings_with(file(&[("02:00", 1), ("02:00", 2), ("02:00", 3)]), &of_m1()), ["3 energy reading-twice"]);
}

#[test]
fn the_hour_that_does_not_exist_is_moved_forward_and_never_replaces_a_reading() {
    let file = "time,energy_kwh\n2026-03-29 02:00,1\n2026-03-29 02:30,4\n2026-03-29 03:00,3";
    assert_eq!(readings_with(file, &of_m1()), ["1 03-29 01:00 3 kWh", "1 03-29 01:30 4 kWh"]);
    let note = import_readings(file, &of_m1()).report.0.notes.pop().expect("a note").message;
    assert!(note.contains("moved forward (1 value), or ignored where that time has a value (1 value)"), "{note}");
}

#[test]
fn households_are_the_same_in_every_language_and_an_empty_cell_changes_nothing() {
    let files = [
        "building,household,from,account,name,area_m2\n3,0401,2026-11-15,007,Li,85.5\n3,0402,,vacant,,\n3,0403,,,,",
        "楼栋,房号,入住日期,用户编号,姓名,采暖面积（㎡）\n３,0401,2026年11月15日,007,Li,85.50\n3,0402,,空置,,",
        "Gebäude;Wohnung;Einzug;Kundennummer;Mieter;Wohnfläche\n3;0401;15.11.2026;007;Li;85,5 m²\n3;0402;;Leerstand;;\n3;0402;;leer;;",
    ];
    let expected = ["3 / 0401 Some(2026-11-15) Some(007) Some(Li) Some(85.5)", "3 / 0402 None Some() None None"];
    for file in files {
        assert_eq!(households(file), expected, "{file}");
    }
    let wrong = "household,from,account,area\n1,,a,\n1,,b,\n,,c,\n2,soon,1.2E+15,big\n3,,,900 sqft";
    #[rustfmt::skip]
    let expected = [
        "4 household household-place-missing", "5 account cell-exponent", "5 from time-unreadable",
        "5 area decimal-unreadable", "6 area unit-unknown", "3 from household-twice",
    ];
    assert_eq!(households(wrong), expected);
    assert_eq!(households("household,area (ft2)\n1,900"), ["0  unit-unknown"]);
}

#[test]
fn flats_are_read_as_a_spreadsheet_copies_them() {
    let read = |text: &str| {
        lines(&flats::read(text.as_bytes(), &options()), |it| {
            vec![format!(
                "{} {}|{}|{}|{}|{}|{}",
                it.row,
                it.household,
                it.area,
                it.name(),
                it.account(),
                it.meter,
                it.by_hand
            )]
        })
    };
    for headings in [
        "Flat\tArea (m²)\tResident\tAccount\tMeter\tRead by hand",
        "Nr.\tWohnfläche\tMieter\tKonto\tZählernummer\tvon Hand",
        "房号\t面积\t户主\t账号\t表号\t人工抄表",
    ] {
        let text = format!("{headings}\r\n01\t72,5\tMüller, Ada\t007\t01234567\t\r\n\r\n2\t60\t\t\tW 2\tja\r\n");
        assert_eq!(read(&text), ["2 01|72.5|Müller, Ada|007|01234567|false", "4 2|60|||W 2|true"], "{headings}");
    }
    assert_eq!(read("building,flat,area\n1,1,50\n2,2,60"), ["0  flats-of-two-buildings"]);
    assert_eq!(read("flat,area\n1,big"), ["2 area decimal-unreadable"]);
    assert_eq!(read("1\t72,5\tAda\r\n"), ["0  key-column-missing"]);
}

#[test]
fn the_temperatures_of_a_day_of_the_plant_are_averaged() {
    assert_eq!(
        weather("Datum;Außentemperatur (°C)\n01.11.2026;-3,5\n02.11.2026;\n03.11.2026;4\nSumme;-0,5"),
        ["2026-11-01 -3500", "2026-11-03 4000"]
    );
    assert_eq!(
        weather("time_utc,气温℃\n2026-11-01 11:00,1\n2026-11-01 23:00,2\n2026-11-02 11:00,2.5"),
        ["2026-11-01 1000", "2026-11-02 2250"]
    );
    assert_eq!(weather("day [Asia/Shanghai],temperature\n2026-11-01,1"), ["2026-11-01 1000"]);
}

#[test]
fn a_rare_implausible_temperature_and_a_begun_day_are_left_out_and_a_wrong_unit_is_refused() {
    let row =
        |hour: u32| format!("2026-11-{:02} {}:00,{}\n", 1 + hour / 24, hour % 24, if hour == 30 { 112 } else { 5 });
    let file = format!("time,outdoor_c\n{}", (0..=72).map(row).collect::<String>());
    assert_eq!(weather(&file), ["2026-11-01 5000", "2026-11-02 5000", "2026-11-03 5000"]);
    let notes = import_weather(&file, "").report.0.notes;
    assert_eq!(remarks(&notes), ["0  times-local", "32 temperature temperatures-ignored", "0  days-incomplete"]);
    assert_eq!(weather("day,temperature\n2026-11-01,2000"), ["2 temperature temperature-implausible"]);
    assert_eq!(weather("day,temperature [°R]\n2026-11-01,41"), ["0  unit-unknown"]);
    assert_eq!(weather("day,temperature\n2026-11-01,41 %"), ["2 temperature unit-unknown"]);
}
