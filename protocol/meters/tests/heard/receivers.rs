//! The lines of wireless M-Bus receivers and of Elvaco's gateways.

use meter_protocols::heard::{Content, Reception, Source, Time, split};
use meter_protocols::wmbus::Framing;

use super::{CUL, ELVACO, RTL_433, RTL_WMBUS, assert_refused, hear};
use crate::common::bytes;

/// A telegram without CRCs, from its C field on. Its length byte is 0F.
const SHORT: &str = "443A63010000900104780306A64700";

#[test]
fn three_receivers_tell_the_same_sender_and_what_each_knows_besides() {
    let [wmbus, rtl_433, cul] = [RTL_WMBUS, RTL_433, CUL].map(|line| hear(line).expect(line));
    assert_eq!(wmbus.content, rtl_433.content);
    assert!(wmbus.sender == cul.sender && cul.sender.to_string().starts_with("90000001"));
    assert!(matches!(wmbus.heard_at, Time::Local(time) if time.to_string() == "2026-11-03T07:15:07"));
    assert_eq!((rtl_433.heard_at, cul.heard_at, wmbus.measured_at), (wmbus.heard_at, Time::Unknown, Time::Unknown));
    assert_eq!(wmbus.receptions, [Reception { level: Some(97.0), heard_at: wmbus.heard_at, ..Reception::default() }]);
    assert_eq!(cul.receptions, [Reception { rssi_dbm: Some(-78.0), ..Reception::default() }]);
    assert_eq!(hear(&format!("t2a;{RTL_WMBUS}")), Ok(wmbus));
    assert_eq!(hear(&CUL.replace("80F8\n", "\r\n")).expect("without a signal").content, cul.content);
}

#[test]
fn every_release_of_rtl_433_gives_the_telegram_or_is_refused() {
    let line = |data: &str| format!(r#"{{"time":"@0.25s","model":"Wireless-MBus","mic":"CRC","data":"{data}"}}"#);
    let sent = Content::Wmbus { bytes: bytes(&format!("0F{SHORT}")), framing: Framing::Stripped };
    for data in [format!("0D{SHORT}1B96"), format!("0F{SHORT}"), format!("11{SHORT}")] {
        assert_eq!(hear(&line(&data)).map(|heard| heard.content), Ok(sent.clone()), "{data}");
    }
    for data in [format!("13{SHORT}"), format!("0D{SHORT}1B97"), format!("90{SHORT}{}", "2F".repeat(127))] {
        assert!(hear(&line(&data)).is_err(), "{data}");
    }
    for time in ["1793686507.25", "2026-11-03T07:15:07.250000+0100"] {
        let heard = hear(&RTL_433.replace("2026-11-03 07:15:07", time)).expect(time);
        assert_eq!(heard.heard_at, Time::Utc(1_793_686_507_250));
    }
}

#[test]
fn a_cul_line_of_format_b_is_checked_as_such() {
    let line = "bY2A443A630100009001047A2A000000040667120000041340E20100426C3F3C4406A00F000002598F199010807F";
    assert!(matches!(hear(line).expect("sound").content, Content::Wmbus { framing: Framing::B, .. }));
    assert_refused(line, &[("6712", "6713", "CRC at byte"), ("9010807F", "", "cut off"), ("807F", "807", "pairs")]);
}

#[test]
fn a_failed_check_or_a_damaged_line_is_refused() {
    let changes = [
        ("T1;1;1", "T1;0;1", "failed CRC check"),
        ("T1;1;1", "T1;1;0", "failed 3-of-6 check"),
        ("a807", "", "cut off"),
        ("a807", "a807;0x2e44", "8 columns"),
        ("11-03", "11-31", "the time is \"2026-11-31"),
    ];
    assert_refused(RTL_WMBUS, &changes);
    assert_refused(CUL, &[("D14A", "D14B", "CRC at byte")]);
}

#[test]
fn an_elvaco_row_has_a_wired_reply_and_the_time_of_its_readout_without_a_zone() {
    let report = format!("gateway;meter;time;number;data\r\n{ELVACO}");
    let [row, _] = split(&report).try_into().expect("two rows");
    let heard = hear(row).expect("sound");
    assert!(matches!(heard.content, Content::Mbus(_)) && heard.heard_at == Time::Unknown);
    assert!(matches!(heard.measured_at, Time::Local(time) if time.hour == 6));
    assert_refused(row, &[(";90000003;", ";90000004;", "the id in the telegram"), ("0016", "\x1B[", "the gateway")]);
}

#[test]
fn hex_digits_and_captures_are_no_messages() {
    let logged = "gw;5;2026-11-03 06:00:00;RX;680303685305500816";
    for text in ["b0443a63010000900104780306a64700", "68 03 03 68", logged, r#"{"rx":"E5"}"#, "b", ""] {
        assert_eq!(Source::of(text), None, "{text}");
    }
    assert_eq!(split("{\n \"rx\": \"E5\"\n\n}\nE5"), ["{", " \"rx\": \"E5\"", "}", "E5"]);
}
