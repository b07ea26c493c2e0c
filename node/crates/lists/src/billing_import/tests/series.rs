//! The rows of a file have to make sense together: as registers of devices, as tenancies, and as weather.

use proptest::prelude::*;

use super::*;

/// From 5 January on.
fn january(heading: &str, values: &[impl std::fmt::Display]) -> String {
    let rows = (5..).zip(values).map(|(day, value)| format!("2026-01-{day:02},{value}\n"));
    format!("day,{heading}\n{}", rows.collect::<String>())
}

fn first_error(file: &str) -> String {
    import_weather(file, "").report.0.errors.first().expect("an error").message.clone()
}

#[test]
fn the_spellings_of_a_serial_number_are_one_device() {
    let serials = |serials: &[&str]| {
        let rows = (1..).zip(serials).map(|(day, serial)| format!("M1,2026-11-0{day},{day},{serial}\n"));
        let import =
            import_readings(format!("meter,day,energy_kwh,serial\n{}", rows.collect::<String>()), &Defaults::default());
        let values = import.items.iter().flat_map(|history| &history.values);
        values.map(|value| value.serial.as_deref().cloned().unwrap_or_default()).collect::<Vec<_>>()
    };
    let spellings = ["01234567", "1234567", "0123 4567", "KAM-01234567", "6KAM0101234567", "012345672C2D3504"];
    assert_eq!(serials(&spellings), ["012345672C2D3504"; 6]);
    let others = ["7123456700000001", "7123456700000002", "A1", "B1", "71234568"];
    assert_eq!(serials(&others), others);
    assert_eq!(serials(&["0", "-"]), ["", ""]);
}

#[test]
fn the_serial_number_of_a_gateway_is_ignored_and_that_of_a_moved_device_is_not() {
    let shared = "serial;meter;time_utc;energy_kwh\n16000001;M1;2026-10-01;3000\n16000001;M2;2026-10-01;870";
    assert_eq!(readings(shared), ["1 10-01 00:00 3000 kWh", "2 10-01 00:00 870 kWh"]);
    assert_eq!(remarks(&import_readings(shared, &Defaults::default()).report.0.notes), ["0 serial serials-ignored"]);
    let preview = import_readings(shared, &Defaults::default()).report.0.preview;
    assert!(preview.len() == 2 && preview.iter().all(|row| !row.cells.join("|").contains("16000001")));
    assert_eq!(readings("#serial-number;meter;time_utc;energy_kwh\n16000001;M1;2026-10-01;3"), ["1 10-01 00:00 3 kWh"]);
    let moved = "serial;meter;time_utc;energy_kwh\n7;M1;2026-10-01;3\n7;M2;2026-10-02;4";
    assert_eq!(readings(moved), ["1 10-01 00:00 3 kWh 7", "2 10-02 00:00 4 kWh 7"]);
    let ignored = |rows: &str| {
        let file = format!("serial;meter;time_utc;energy_kwh\n{}", rows.replace(' ', "\n"));
        remarks(&import_readings(&file, &Defaults::default()).report.0.notes).concat().contains("serials-ignored")
    };
    assert!(!ignored("7;M1;2026-10-01;3 8;M2;2026-10-01;90 7;M2;2026-10-02;4 7;M1;2026-10-03;5"), "it came back");
    assert!(ignored("7;M1;2026-10-01;3 7;M2;2026-10-01;90 8;M1;2026-10-02;4 8;M2;2026-10-02;91"), "a new gateway");
}

#[test]
fn the_last_and_the_first_value_of_an_exchange_are_kept_however_the_file_is_sorted() {
    for (first, last) in [(3, 723), (52_000, 52_720)] {
        let mut rows = [(1, 15_000, 'B'), (13, 15_480, 'B'), (13, first, 'A'), (30, last, 'A')];
        let expected = rows.map(|(day, kwh, serial)| format!("1 11-{day:02} 00:00 {kwh} kWh {serial}"));
        for _ in 0..2 {
            let lines = rows.map(|(day, kwh, serial)| format!("2026-11-{day:02},{kwh},{serial}\n"));
            assert_eq!(readings_with(format!("time_utc,energy_kwh,serial\n{}", lines.concat()), &of_m1()), expected);
            rows.reverse();
        }
    }
}

#[test]
fn consumption_is_not_taken_for_a_register_and_a_few_false_values_are_kept() {
    let read = |values: &[u32]| readings_with(january("energy_kwh", values), &of_m1());
    assert_eq!(read(&[41, 38, 44, 40, 45, 39, 42]), ["3 energy register-unsteady"]);
    assert_eq!(read(&[100, 0, 180, 99_999, 260, 0, 340]).len(), 7);
}

#[test]
fn the_preview_and_the_ranges_are_in_the_units_of_hearth() {
    let file = "meter,day,energy [MWh]\nM1,2026-10-01,1.25\nM1,2026-10-11,1.65\nM2,2026-10-01,7\nM2,2026-10-02,7.1";
    let reply = import_readings(file, &Defaults::default()).report.reply(4);
    let first = reply.preview.first().expect("a row").cells.join("|");
    assert_eq!(first, "M1|2026-10-01 00:00:00+02:00|energy|1250|kWh||1.25 MWh");
    let ranges = |reply: ImportFileReply| reply.ranges.into_iter().map(|range| range.message).collect::<Vec<_>>();
    let expected = [
        "energy: 4 values of 2 meters from 2026-10-01 to 2026-10-11, 1250 to 7100 kWh",
        "energy: from 40 kWh a day (M1) to 100 kWh a day (M2)",
    ];
    assert_eq!(ranges(reply), expected);
    let reply = import_weather(&january("TAVG", &[23, 41]), "F").report.reply(2);
    assert_eq!(ranges(reply), ["2 days from 2026-01-05 to 2026-01-06, with means from -5 to 5 °C"]);
}

/// The accounts of the home after each file was imported, or the errors of one.
fn tenancies(files: &[&str]) -> String {
    let mut stored = Vec::new();
    for rows in files {
        let rows: String = rows.split(' ').map(|row| format!("1,{row}\n")).collect();
        let import = import_households(&format!("household,account,move-in,move-out\n{rows}"), &stored);
        if import.report.has_errors() {
            return remarks(&import.report.0.errors).join(", ");
        }
        stored.extend(import.items);
    }
    let all = billing::households(stored);
    let tenancies = all.iter().flat_map(|(place, household)| household.message(place).tenancies);
    tenancies.map(|tenancy| format!("{}:{}", tenancy.from, tenancy.account)).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_move_out_ends_a_tenancy_and_never_that_of_somebody_else() {
    let (ada, ada_leaves) = ("A,2024-01-01,", "A,2024-01-01,2025-10-31");
    let vacant = "2024-01-01:A 2025-11-01:";
    let cases: [(&[&str], &str); 14] = [
        (&["B,2025-12-01,9999-12-31 A,2024-01-01,2025-10-31"], "2024-01-01:A 2025-11-01: 2025-12-01:B"),
        (&["A,2024-01-01,2025-10-31 B,2025-11-01,-"], "2024-01-01:A 2025-11-01:B"),
        (&["A,2024-01-01,2025-10-31 B,2025-10-31,"], "2024-01-01:A 2025-10-31:B"),
        (&["A,2024-01-01,2025-10-31 A,2025-11-01,"], "2024-01-01:A 2025-11-01:A"),
        (&["A,,2025-10-31"], ":A 2025-11-01:"),
        (&[ada_leaves, ada_leaves], vacant),
        (&[ada, "A,,2025-10-31"], vacant),
        (&[ada, ",,2025-10-31"], vacant),
        (&["B,2025-11-01,", ada_leaves], "2024-01-01:A 2025-11-01:B"),
        (&["B,2025-06-01,", ada_leaves], "2 to move-out-overlaps"),
        (&[ada_leaves, "A,2024-01-01,2025-11-30"], "2 to move-out-overlaps"),
        (&[ada, "B,,2025-10-31"], "2 to move-out-unclear"),
        (&[",,2025-10-31"], "2 to move-out-unclear"),
        (&["A,2025-11-01,2025-10-31"], "2 to move-out-early"),
    ];
    for (files, expected) in cases {
        assert_eq!(tenancies(files), expected, "{files:?}");
    }
    let ended = households("household,account,Date (move-out)\n2,A,2025-10-31");
    assert_eq!(ended, ["2 None Some(A) None None", "2 Some(2025-11-01) Some() None None"]);
}

#[test]
fn temperatures_that_are_no_weather_in_celsius_are_refused_with_the_unit_that_fits() {
    let fahrenheit = january("TAVG", &[23, 14, 32, 50, 41, 19, 46]);
    assert!(first_error(&fahrenheit).starts_with("2026-01-08 would have a mean of 50 °C"));
    assert!(first_error(&fahrenheit).contains("would fit °F"));
    assert!(first_error(&january("temperature [°C]", &[19, 21, 18, 20, 17])).contains("would fit °F"));
    assert!(first_error(&january("TAVG", &[270.5, 272.5])).contains("would fit K"));
    assert!(first_error(&january("TAVG", &[35, 12, -8, -21, 4, 47, 95])).contains("would fit 0.1 °C:"));
    assert_eq!(weather_in(&january("TAVG", &[23, 41]), "F"), ["2026-01-05 -5000", "2026-01-06 5000"]);
    assert_eq!(weather_in(&january("TAVG", &[25]), "C"), ["2026-01-05 25000"]);
    assert_eq!(weather_in(&january("temperature_c", &[25]), "F"), ["0  units-differ"]);
    let tenths = format!("# in 0.1 degrees Celsius\n{}", january("TAVG", &[12, -8]));
    assert_eq!(weather(&tenths), ["1  temperature-unit-mentioned"]);
    for read in [weather_in(&tenths, "0.1C"), weather(&january("temperature [0.1 °C]", &[12, -8]))] {
        assert_eq!(read, ["2026-01-05 1200", "2026-01-06 -800"]);
    }
    let sydney = TimeZone::get("Australia/Sydney").expect("known");
    assert_eq!(weather::read(january("TAVG", &[28, 31]).as_bytes(), &options(), None, &sydney).items.len(), 2);
}

#[test]
fn a_file_of_weather_has_one_series_and_may_lack_values() {
    assert_eq!(weather("STATION,DATE,TAVG\nlow,2026-01-05,4\nhigh,2026-01-06,-10"), ["3 station stations-differ"]);
    assert_eq!(weather("day,temperature\n2026-01-05,4\n2026-01-05,-10"), ["3 temperature temperature-twice"]);
    assert_eq!(weather(&january("TAVG", &["-999", "1.5", "9999.9", "-99.9"])), ["2026-01-06 1500"]);
}

#[test]
fn the_mean_of_a_day_is_one_over_time() {
    let busy: String = (0..48).map(|step| format!("2026-01-05 {}:{:02},10\n", 10 + step / 12, step % 12 * 5)).collect();
    assert_eq!(weather(&format!("time,temperature\n2026-01-05 00:00,-2\n{busy}2026-01-05 14:00,-2")), ["2026-01-05 0"]);
    let hours: String = (0..24).map(|hour| format!("20261101{hour:02};{}\n", f64::from(hour) / 4.0 - 2.0)).collect();
    assert_eq!(weather(&format!("time;temperature\n{hours}")), ["2026-11-01 875"]);
    let long_day: String =
        (0..24).chain([2]).map(|hour| format!("2026-10-25 {hour}:00,{}\n", if hour == 2 { 25 } else { 0 })).collect();
    assert_eq!(weather(&format!("time,temperature\n{long_day}")), ["2026-10-25 2000"]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_value_that_is_logged_again_does_not_change_the_mean(
        hours in prop::collection::vec(-10..10_i32, 24),
        repeats in prop::collection::vec((1..23_usize, 1..60_u32), 0..80),
    ) {
        let times = (0..24).map(|hour| (hour, 0)).chain(repeats);
        let rows = times.filter_map(|(hour, minute)| Some(format!("2026-01-05 {hour}:{minute:02},{}\n", hours.get(hour)?)));
        let mean = (f64::from(hours.iter().sum::<i32>()) * 1_000.0 / 24.0).round() as i32;
        prop_assert_eq!(weather(&format!("time,temperature\n{}", rows.collect::<String>())), [format!("2026-01-05 {mean}")]);
    }
}
