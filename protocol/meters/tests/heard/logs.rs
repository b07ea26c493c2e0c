//! The lines of ESPHome, of FHEM and of the log of wmbusmeters, and what other receivers vary.

use meter_protocols::heard::{Content, Source, Time, parse_all, parse_each};
use meter_protocols::wmbus::Telegram;

use super::{ELVACO, ESPHOME, ESPHOME_JSON, FHEM, RTL_WMBUS, TELEGRAM_LOG, assert_refused, hear};
use crate::common::bytes;

const TELEGRAM: &str = "0F443A63010000900104780306A64700";

fn stripped(line: &str) -> Vec<u8> {
    let Content::Wmbus { bytes, framing } = hear(line).expect(line).content else { unreachable!("{line}") };
    Telegram::parse(&bytes, framing).expect(line).stripped()
}

#[test]
fn each_form_gives_the_telegram_and_its_signal_strength() {
    let lines = [
        (ESPHOME.to_owned(), Some(-78.0)),
        (ESPHOME.replace("T1", "c1"), Some(-78.0)),
        (ESPHOME.replace("-78", ""), None),
        (ESPHOME_JSON.to_owned(), Some(-78.0)),
        (FHEM.to_owned(), Some(-78.5)),
        (FHEM.replace("80::", "::"), Some(-78.5)),
        (format!("   CUL_0_RAWMSG {FHEM}"), Some(-78.5)),
        (format!("RAWMSG {}", FHEM.replace("::-78.5", "F7")), None),
        // The last byte of the CRC, 96, was taken for the RSSI.
        (FHEM.replace("9680::-78.5", "::-127"), None),
        ("bAMB10443A63010000900104780306A64700E0::-90".to_owned(), Some(-90.0)),
        (TELEGRAM_LOG.to_owned(), None),
        (TELEGRAM_LOG.replace('_', "|"), None),
        (format!("Nov 03 07:15:07 pi wmbusmeters[412]: {TELEGRAM_LOG}"), None),
    ];
    for (line, rssi_dbm) in lines {
        assert_eq!(stripped(&line), bytes(TELEGRAM), "{line}");
        assert_eq!(hear(&line).expect("sound").receptions.first().and_then(|by| by.rssi_dbm), rssi_dbm, "{line}");
    }
    assert_refused(FHEM, &[("A647", "A648", "CRC at byte"), ("-78.5", "loud", "the RSSI")]);
    assert_eq!(Source::of("telegram=|68030368_530550A816|"), None);
}

#[test]
fn a_line_is_dated_by_its_log_unless_the_clock_was_never_set() {
    let at = |line: &str| hear(line).expect(line).heard_at.to_string();
    assert_eq!(at(ESPHOME), "2026-11-03T06:15:07.000Z");
    assert_eq!(at(&ESPHOME.replace("2026-11-03", "1970-01-02")), Time::Unknown.to_string());
    let of_fhem = format!("2026.11.03 07:15:07 3: WMBUS Unknown device {}, please define it", FHEM.trim());
    assert_eq!(at(&of_fhem), "2026-11-03T07:15:07");
    assert_eq!(at(&format!("[2026-11-03_07:15:07] {TELEGRAM_LOG}")), "2026-11-03T07:15:07");
}

#[test]
fn two_telegrams_in_a_line_of_rtl_wmbus_share_its_time_and_its_checks() {
    let line = format!("{};0x{}", RTL_WMBUS.trim(), TELEGRAM.replace("6301", "6302"));
    let [first, second] =
        parse_all(&line).map(|heard| heard.expect("sound")).collect::<Vec<_>>().try_into().expect("two");
    assert!(second.sender.to_string().starts_with("90000002") && second.heard_at == first.heard_at);
    assert_eq!(Ok(first), hear(RTL_WMBUS));
    assert_eq!(parse_all(&line.replace("T1;1", "T1;0")).filter(Result::is_err).count(), 2);
}

#[test]
fn a_decoded_report_of_elvaco_is_refused_row_by_row_with_its_remedy() {
    let heading = "#serial-number;device-identification;created;value-data-count;energy,Wh,inst-value,0,0,0";
    let rows =
        ["0016900001;90000003;2026-11-03 06:00:00;00;18342,000", "0016900001;;7;90000003;2026-11-03 06:00:00;00;18;5"];
    let report = format!("{heading}\r\n{}", rows.join("\r\n"));
    let refused: Vec<_> = parse_each(&report, None).map(|(row, heard)| (row, heard.expect_err(row).code())).collect();
    assert_eq!(refused, rows.map(|row| (row, "decoded-only")));
    assert_eq!(hear(heading).expect_err("no row").code(), "no-payload");
    assert_eq!(
        parse_all(&format!("{heading}\n{}", ELVACO.replace('\n', ";\n").replace("\r;", ";"))).flatten().count(),
        2
    );
}
