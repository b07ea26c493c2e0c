//! `hearth decode` tells real telegrams exactly, and what is wrong with others.

#![allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "tests read files and run the binary")]

use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;

/// Itron BM plus m, a cold water meter; recorded by the authors of libmbus.
const WATER: &str = "683C3C680808727803491177040E160A0000000C7878034911041331D40000426C0000441300000000046D0B0BCD130227\
                     000009FD0E0209FD0F060F00017513D316";
/// A heat meter's answer as its maker published it.
const HEAT: &str = "FEFEFEFEFEFEFEFEFEFEFE6820FFFFF130156920812E1F900100000000056040050005000000001700000000358319000\
                    02C1419001519002800000315170503042000084D16";

fn decode(args: &[&str]) -> (Option<i32>, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_hearth")).args(["decode", "-o", "json"]).args(args).output();
    let output = output.expect("the binary runs");
    (output.status.code(), String::from_utf8(output.stdout).expect("text"))
}

#[test]
fn a_water_meter_and_a_heat_meter_are_told_digit_for_digit() {
    let (code, water) = decode(&[WATER]);
    assert_eq!(code, Some(0), "{water}");
    assert!(water.contains(r#""quantity":"volume","unit":"m3","value":54.321,"raw":"041331D40000""#), "{water}");
    assert!(water.contains(r#""value":"2014-03-13T11:11""#), "{water}");
    let (code, heat) = decode(&[HEAT]);
    assert_eq!(code, Some(0), "{heat}");
    for part in [r#""energy":{"value":540.6,"unit":"kWh"}"#, r#""operating_hours":{"value":28,"#, r#""layout":"A""#] {
        assert!(heat.contains(part), "{part}: {heat}");
    }
}

#[test]
fn a_guessed_layout_is_flagged_until_it_is_named_and_what_is_stored_follows_it() {
    // 123.45 m3, high byte first: without a clock, and as a short reply.
    for data in ["161F9001000123452C000100002C000000000000000000", "091F9001000123450000"] {
        let frame = summed(&format!("68104500002600000081{data}"));
        let stored = |options: &[&str]| {
            let told: Value = serde_json::from_str(&decode(&[options, &[frame.as_str()]].concat()).1).expect("JSON");
            let is_flagged = told["stored"]["doubts"].to_string().contains("ambiguous-volume");
            (told["stored"]["values"][0]["value"].as_i64(), is_flagged)
        };
        assert_eq!(stored(&[]), (Some(452_301_000_000), true));
        assert_eq!(stored(&["--layout", "c"]), (Some(123_450_000), false));
        assert_eq!(stored(&["--profile", "cjt188-water-layout-c"]), (Some(123_450_000), false));
        assert_eq!(stored(&["--profile", "cjt188-water-layout-a"]), (Some(452_301_000_000), false));
    }
}

#[test]
fn modbus_requests_replies_and_exceptions_are_told_by_themselves_and_with_every_byte_explained() {
    // The manual of the TUF-2000F: registers 1 to 10; the standard's example of a reply (V1.1b3 clause 6.3).
    let (code, request) = decode(&["--explain", "01030000000AC5CD"]);
    assert_eq!(code, Some(0), "{request}");
    assert!(
        request.contains(r#""direction":"request","function":3,"table":"holding","address":0,"count":10"#),
        "{request}"
    );
    let (code, reply) = decode(&["--protocol", "modbus", "--explain", "11 03 06 02 2B 00 00 00 64 C8 BA"]);
    assert_eq!(code, Some(0), "{reply}");
    assert!(reply.contains(r#""unit":17,"direction":"reply","function":3"#), "{reply}");
    assert!(reply.contains(r#""registers":[555,0,100],"raw":"022B00000064""#), "{reply}");
    assert!(reply.contains(r#""hex":"022B","what":"register 0 of these""#), "{reply}");
    for (hex, told) in
        [("0183020F10", "bad-checksum"), ("018302C0F1", "refused"), ("0103", "truncated"), ("FF", "no-frame")]
    {
        let (code, text) = decode(&["--protocol", "modbus", hex]);
        let json: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!((code, json.pointer("/error/code").and_then(Value::as_str)), (Some(1), Some(told)), "{hex}: {text}");
    }
}

#[test]
fn a_compact_frame_is_told_by_the_format_that_came_before_it_and_refused_without() {
    // Kamstrup Multical 21, id 76348799: a full frame, its format, and a compact frame of the same values.
    let full = "681A1A6808057802FF207100041308190000441308190000615B7F616713DD16";
    let format = "681111680805690DEDA802FF2004134413615B61672B16";
    let compact = "68131368080579EDA86AB6710008190000081900007F138016";
    for before in [full, format] {
        let (code, text) = decode(&[&[before, compact].concat()]);
        assert_eq!(code, Some(0), "{text}");
        let told = text.lines().last().unwrap_or_default();
        assert!(told.contains(r#""quantity":"volume","unit":"m3","value":6.408"#), "{text}");
    }
    let (code, text) = decode(&[compact]);
    assert!(code == Some(1) && text.contains("compact frame of format A8ED"), "{text}");
}

#[test]
fn a_capture_is_decoded_as_it_is() {
    // A unit registers with its name, and sends that again before its first telegram.
    let prefix = "43524C3A52323031";
    for (line, telegrams) in [
        (format!("{prefix}{HEAT}"), 1),
        (format!("{HEAT}{prefix}{WATER}0D0A"), 2),
        (format!("2026-12-19 10:00:01.250 RX <- {} (62 bytes)", WATER.replace("68", "68 ")), 1),
    ] {
        let (code, text) = decode(&[&line]);
        assert_eq!((code, text.lines().count()), (Some(0), telegrams), "{line}: {text}");
    }
    let damaged = WATER.replace("D316", "D216");
    let (code, text) = decode(&[&format!("{damaged}{HEAT}")]);
    assert_eq!((code, text.lines().count()), (Some(1), 2), "the damaged one does not hide the other: {text}");
}

#[test]
fn a_wrong_checksum_half_a_telegram_noise_and_nothing_are_told_apart() {
    let wrong = WATER.replace("D316", "D216");
    for (hex, told, offset) in [
        (wrong.as_str(), "bad-checksum", 64),
        ("683C3C680808", "truncated", 6),
        ("0102", "no-frame", 0),
        ("", "empty", 0),
    ] {
        let (code, text) = decode(&[hex]);
        let json: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(code, Some(1), "{text}");
        assert_eq!(json.pointer("/error/code").and_then(Value::as_str), Some(told));
        assert_eq!(json.pointer("/error/offset").and_then(Value::as_u64), Some(offset), "{text}");
    }
}

/// A telegram with its checksum.
fn summed(hex: &str) -> String {
    let digits: Vec<u8> = hex.chars().filter_map(|c| c.to_digit(16)).map(|digit| digit as u8).collect();
    let bytes: Vec<u8> = digits.chunks(2).map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit)).collect();
    let sum = bytes.iter().fold(0_u8, |sum, byte| sum.wrapping_add(*byte));
    format!("{hex}{sum:02X}16")
}

fn text<'a>(value: &'a Value, pointer: &str) -> &'a str {
    value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// The telegrams in a file of the corpus.
fn telegrams(name: &str) -> Vec<Value> {
    let folder = std::env::var_os("HEARTH_FRAMES").expect("HEARTH_FRAMES names the corpus: run `make conformance`");
    let text = std::fs::read_to_string(PathBuf::from(folder).join(name)).expect(name);
    let held: Value = serde_json::from_str(&text).expect("JSON");
    held.get("telegrams").and_then(Value::as_array).filter(|list| !list.is_empty()).expect("telegrams").clone()
}

/// What the makers give for a telegram stands in what was told.
fn agrees(told: &Value, telegram: &Value) {
    let expect = telegram.get("expect").and_then(Value::as_object);
    for (key, value) in expect.into_iter().flatten().filter(|(key, _)| !key.ends_with("_unit")) {
        let unit = expect.and_then(|expect| expect.get(&format!("{key}_unit"))).and_then(Value::as_str);
        match key.as_str() {
            "meter_time" => assert_eq!(text(told, "/meter_time").replace('T', " "), value.as_str().expect("text")),
            "status" => assert_eq!(told.get("status"), Some(value)),
            key => {
                let shown = told.pointer(&format!("/quantities/{key}/value")).and_then(Value::as_f64);
                assert_eq!(shown, value.as_f64(), "{key}: {told}");
                let shown = text(told, &format!("/quantities/{key}/unit"));
                assert!(unit.is_none_or(|unit| unit == shown), "{key}: {told}");
            }
        }
    }
}

/// Digits in the form of `format!("{:.6}")`, as the established decoder prints them.
fn six_places(value: &Value) -> Option<String> {
    value.as_f64().map(|number| format!("{number:.6}"))
}

#[test]
fn cjt188_requests_settings_months_water_and_refusals_are_told_by_name() {
    let meter = "682078563412001111";
    for (args, parts) in [
        (vec![summed(&format!("{meter}0404A0170155"))], vec![r#""di":"A017""#, r#""order":"open""#]),
        (vec![summed(&format!("{meter}0404A0170199"))], vec![r#""order":"close""#]),
        (vec![summed(&format!("{meter}8405A017010100"))], vec![r#""valve":"closed","battery_low":false"#]),
        (vec![summed(&format!("{meter}0303810A01"))], vec![r#""what":"request, read address: address""#]),
        (vec![summed(&format!("{meter}8303810A01"))], vec![r#""address":"11110012345678","control":"83","di":"810A""#]),
        (vec![summed(&format!("{meter}0103D12501"))], vec![r#""di":"D125""#, r#""month":6"#]),
        (
            vec!["--layout".to_owned(), "a".to_owned(), summed(&format!("{meter}8108D120013412000005"))],
            vec![r#""layout":"A""#, r#""month":1,"quantities":{"energy":{"value":12.34,"unit":"kWh"}}"#],
        ),
        (vec![summed(&format!("{meter}8104038101 25").replace(' ', ""))], vec![r#""di":"8103""#, r#""day":25"#]),
        (vec![summed(&format!("{meter}890481060107"))], vec![r#""key_version":7"#]),
        (
            // The bytes a maker of cold water meters publishes, with the checksum they should have.
            vec![summed("68104433221100337881161F9000007766552C007766552C31012211051520 2184").replace(' ', "")],
            vec![
                r#""type":"10","address":"78330011223344""#,
                r#""quantities":{"volume":{"value":556677,"unit":"m3"},"settlement_volume":{"value":556677,"unit":"m3"}}"#,
                r#""meter_time":"2015-05-11T22:01:31","valve":"closed","battery_low":false,"status":"2184""#,
            ],
        ),
    ] {
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        let (code, told) = decode(&args);
        assert_eq!(code, Some(0), "{told}");
        for part in parts {
            assert!(told.contains(part), "{part}: {told}");
        }
    }
}

#[test]
fn what_cjt188_data_do_not_say_clearly_is_refused_with_the_reason() {
    let meter = "682078563412001111";
    for (hex, code, words) in [
        (format!("{meter}C103010301"), "refused", "read data: SER 01, status 0301"),
        (format!("{meter}8108D120013412000005"), "ambiguous", "layout A from C"),
        (format!("{meter}8104911F0100"), "unsupported", "911F"),
        (format!("{meter}8104D3010100"), "unsupported", "D301"),
        (format!("{meter}8107901F0112345678"), "undecodable", "secured (2018)"),
        (format!("{meter}8116901F01{}", "AB".repeat(19)), "undecodable", "(D)"),
    ] {
        let (exit, told) = decode(&[&summed(&hex)]);
        let json: Value = serde_json::from_str(&told).expect("JSON");
        assert_eq!((exit, text(&json, "/error/code")), (Some(1), code), "{told}");
        assert!(text(&json, "/error/message").contains(words), "{told}");
        assert!(json.pointer("/error/offset").is_some_and(Value::is_u64));
    }
}

#[test]
fn a_reply_is_told_with_its_profile_and_with_what_would_be_stored() {
    let last = |args: &[&str]| {
        let (code, told) = decode(args);
        assert_eq!(code, Some(0), "{told}");
        let told: Value = serde_json::from_str(told.lines().last().expect("a line")).expect("JSON");
        let values = told.pointer("/stored/values").and_then(Value::as_array).expect("values").iter();
        let values: Vec<_> =
            values.map(|value| format!("{}={}", value["quantity"], value["value"]).replace('"', "")).collect();
        (told["profile"].clone(), values.join(" "), told.pointer("/stored/missed").cloned().unwrap_or_default())
    };
    let frame = |records: &[u8]| {
        let data = [&[1, 0, 0x42, 0x26, 0xA5, 0x11, 0x41, 0x0D, 1, 0, 0, 0], records].concat();
        let frame = meter_protocols::mbus::frame::Frame::Long { control: 8, address: 1, ci: 0x72, data }.encode();
        frame.iter().map(|byte| format!("{byte:02X}")).collect::<String>()
    };
    let (heat, cooling, volume) = (frame(&[1, 6, 2, 0x1F]), frame(&[0x81, 0x10, 6, 1]), frame(&[1, 0x13, 5]));
    let both = ("mbus-diehl-sharky-combined".into(), "energy=7200000 cooling_energy=3600000".to_owned(), Value::Null);
    assert_eq!(last(&[&heat, &cooling]), both);
    assert_eq!(last(&["--profile", "mbus-generic", &heat, &cooling]).1, "energy=7200000");
    let (_, told) = decode(&["--profile", "mbus-generic", &frame(&[1, 6, 2, 0x81, 0x10, 6, 1])]);
    let told: Value = serde_json::from_str(&told).expect("JSON");
    assert_eq!(text(&told, "/stored/doubts/0"), "unread-register");
    assert_eq!(text(&told, "/stored/unread/0"), r#"{ record = "energy", tariff = 1 } 1000 Wh"#);
    assert_eq!(last(&[&volume]).2, "no-main-register");
    assert_eq!(decode(&["--profile", "theirs", &heat]), (Some(1), String::new()));
}

mod conformance {
    use super::*;

    #[test]
    #[ignore = "needs the corpus: make conformance"]
    fn every_record_of_every_real_mbus_telegram_is_told_and_its_maker_s_data_as_hex() {
        let telegrams = telegrams("mbus.json");
        let (mut numbers, mut blocks) = (0, 0);
        for telegram in &telegrams {
            let (code, told) = decode(&["--protocol", "mbus", text(telegram, "/hex")]);
            let told: Value = serde_json::from_str(&told).expect("JSON");
            assert_eq!(code, Some(0), "{told}");
            let list = |held: &Value| held.get("records").and_then(Value::as_array).cloned().unwrap_or_default();
            let (ours, theirs) = (list(&told), list(telegram));
            assert_eq!(ours.len(), theirs.len(), "{}", text(telegram, "/name"));
            for (ours, theirs) in ours.iter().zip(&theirs) {
                let value = text(theirs, "/value");
                if matches!(text(theirs, "/function"), "Manufacturer specific" | "More records follow") {
                    assert_eq!(text(ours, "/quantity"), "manufacturer_specific");
                    assert_eq!(text(ours, "/value"), value.replace(' ', ""));
                    blocks += 1;
                } else if six_places(ours.get("value").unwrap_or(&Value::Null)).as_deref() == Some(value) {
                    numbers += 1;
                }
                let is_null = ours.get("value") == Some(&Value::Null);
                assert!(!is_null || ours.get("error") != Some(&Value::Null), "{ours}");
            }
        }
        // The others are times, texts and where the standard decides otherwise: compared one by one below the command line.
        assert_eq!((numbers, blocks), (350, 24));
    }

    #[test]
    #[ignore = "needs the corpus: make conformance"]
    fn every_real_cjt188_telegram_is_told_as_its_maker_tells_it() {
        let telegrams = telegrams("cjt188.json");
        let file = tempfile::NamedTempFile::new().expect("a scratch file");
        let lines: Vec<&str> = telegrams.iter().map(|telegram| text(telegram, "/hex")).collect();
        std::fs::write(file.path(), lines.join("\n")).expect("written");
        for protocol in ["cjt188", "auto"] {
            let path = file.path().to_str().expect("text");
            let (code, told) = decode(&["--protocol", protocol, "--file", path]);
            assert_eq!(code, Some(1), "some of them are bad");
            let told: Vec<Value> = told.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
            assert_eq!(told.len(), telegrams.len());
            for (told, telegram) in told.iter().zip(&telegrams) {
                if telegram.get("checksum_ok") == Some(&Value::Bool(false)) {
                    assert_eq!(text(told, "/error/code"), "bad-checksum", "{told}");
                } else if text(telegram, "/layout") == "D" {
                    assert_eq!(text(told, "/error/code"), "undecodable");
                    assert!(text(told, "/error/message").contains("(D)"), "{told}");
                } else {
                    for key in ["type", "control"] {
                        assert_eq!(told.get(key), telegram.get(key));
                    }
                    assert_eq!(text(told, "/protocol"), "cjt188");
                    assert_eq!(text(told, "/layout"), text(telegram, "/layout"));
                    assert!(!text(told, "/what").is_empty(), "{told}");
                    agrees(told, telegram);
                }
            }
        }
    }

    #[test]
    #[ignore = "needs the corpus: make conformance"]
    fn the_explanation_of_every_real_telegram_holds_every_byte_once() {
        for name in ["mbus.json", "cjt188.json"] {
            for telegram in telegrams(name) {
                let hex = telegram.get("hex").and_then(Value::as_str).expect("hex");
                let (_, told) = decode(&["--explain", hex]);
                let parts = told.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
                let again: String = parts
                    .flat_map(|line| line.get("explain").and_then(Value::as_array).cloned().unwrap_or_default())
                    .filter_map(|part| Some(part.get("hex")?.as_str()?.to_owned()))
                    .collect();
                assert_eq!(again, hex.to_ascii_uppercase());
            }
        }
    }
}

#[test]
fn wireless_telegrams_are_decrypted_and_a_compact_one_is_read_by_the_full_one_before_it() {
    // An invented meter and key, encrypted in the link layer.
    let full = "2D443A630100009001048D202A01020320BA9E14A9952C340E91911463B16406C8242F54335FFAACC562B595CC97";
    let compact = "27443A630100009001048D202A010203206BD01537C397576983950763B16406B574B0677759D5BA";
    let (code, text) = decode(&["--protocol", "wmbus", "--key", "616E20696E76656E746564206B65792E", full, compact]);
    assert_eq!((code, text.lines().count()), (Some(0), 2), "{text}");
    for part in [r#""protection":"encrypted""#, r#"{"quantity":"due_energy","value":14400000000,"unit":"J"}"#] {
        assert!(text.lines().all(|line| line.contains(part)), "{part}: {text}");
    }
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, format!("{}\r\n\r\n616E20696E76656E746564206B65792E\r\n", "ab".repeat(16))).expect("written");
    let by_file = decode(&["--protocol", "wmbus", "--key-file", file.path().to_str().expect("text"), full, compact]);
    assert_eq!(by_file, (code, text));
    let (code, text) = decode(&["--protocol", "wmbus", full]);
    assert!(code == Some(1) && text.contains(r#""code":"no-key""#), "{text}");
}

#[test]
fn a_lorawan_payload_is_read_by_its_profile_and_port() {
    let on =
        |port| decode(&["--protocol", "lorawan", "--profile", "lorawan-milesight-am100", "--port", port, "0367D700"]);
    let (code, text) = on("85");
    assert!(code == Some(0) && text.contains(r#"{"quantity":"room_temp","value":21500,"#), "{text}");
    let (code, text) = on("86");
    assert!(code == Some(1) && text.contains(r#""code":"wrong-port""#), "{text}");
}

#[test]
fn the_message_of_a_receiver_stands_in_place_of_hex_digits() {
    let (code, text) = decode(&["b0F443A63010000900104A46A780306A647001B9680F8"]);
    assert!(code == Some(0) && text.contains(r#""source":"cul""#) && text.contains(r#""rssi_dbm":-78,"#), "{text}");
}

#[test]
fn a_wireless_telegram_that_is_taken_for_a_wired_one_is_refused_with_the_option() {
    let (code, told) = decode(&["0F443A63010000900104780306A64700"]);
    assert!(code == Some(1) && told.contains("add --protocol wmbus"), "{told}");
}
