use std::collections::BTreeSet;

use api_messages::admin::{BillRemark, BillRow};
use jiff::tz::TimeZone;
use message_codes::coded;
use message_codes::{Message, finding};
use meter_protocols::miss_reason::MissReason;
use metering_model::meter::Quality;

use super::Language::{self, Chinese, English, German};
use crate::bill_report::BillReport;
use crate::billing_export::tables::RunTable;
use crate::command_export;
use crate::reading_export::columns::columns;

/// Of each sheet of each workbook.
fn headers(language: Language) -> Vec<Vec<String>> {
    let zone = TimeZone::get("Europe/Berlin").expect("known");
    let bill = BillReport { rows: &[], by: "building", groups: &[], unit: "GJ" }.tables(&zone, language);
    let tables = bill.into_iter().chain([command_export::table(&[], language)]).map(|table| table.header);
    let readings = columns(&zone).iter().map(|(name, _)| language.heading(name)).collect();
    tables.chain(RunTable::ALL.map(|(_, table)| table.header(language))).chain([readings]).collect()
}

#[test]
fn every_heading_is_translated_and_none_stands_twice_in_a_sheet() {
    for language in [Chinese, German] {
        for (header, english) in headers(language).iter().zip(headers(English)) {
            assert_eq!(header.iter().find(|heading| english.contains(heading)), None);
            assert_eq!(BTreeSet::from_iter(header).len(), english.len(), "{header:?}");
        }
    }
}

#[test]
fn codes_become_words_except_in_english_and_lose_no_value() {
    let said = |it: Language| {
        [it.action("valve-percent=40"), it.action("raw=00"), it.flags("low-battery+new", "+"), it.reason("no-time: 3")]
    };
    assert_eq!(said(English), ["valve-percent=40", "raw=00", "low-battery+new", "no-time: 3"]);
    assert_eq!(
        said(German),
        ["Ventil auf 40 % stellen", "Bytes senden: 00", "Batterie schwach, new", "Linie überlastet: 3"]
    );
    let flags = Quality::NAMED.map(|(_, flag)| Chinese.flags(flag, "+"));
    let reasons = MissReason::OF_POLLING.map(|reason| Chinese.reason(reason.name()));
    assert_eq!(flags.iter().chain(&reasons).find(|word| word.is_ascii()), None);
}

#[test]
fn the_labels_of_a_user_are_not_translated() {
    let rows = [BillRow { labels: [("price".to_owned(), "held".to_owned())].into(), ..BillRow::default() }];
    let tables = BillReport { rows: &rows, by: "price", groups: &[], unit: "GJ" }.tables(&TimeZone::UTC, German);
    assert_eq!(Vec::from_iter(tables.iter().map(|table| &table.name)), ["Verbrauch", "Je price", "Zu prüfen"]);
    let bill = tables.first().expect("a sheet");
    assert_eq!(bill.header.last().expect("a column"), "price");
    assert_eq!(bill.rows.concat().last().expect("a cell").text(), "held");
}

#[test]
fn a_remark_is_worded_as_in_the_console() {
    let german = |Message { code, parameters, text }| German.remarks(&[BillRemark { code, text, parameters }]);
    let (from, to) = ("2026-11-01", "2026-12-01");
    assert!(german(coded!(remark::NoTariff { from, to })).contains("von 01.11.2026 bis 30.11.2026"));
    assert_eq!(german(coded!(remark::Unmeasured { before: to, after: to })), "am 01.12.2026 zeitweise nicht gemessen");
    assert!(german(coded!(remark::Unmeasured { before: from, after: to })).starts_with("zwischen 01.11.2026 und"));
    assert!(german(coded!(remark::Doubtful { flags: "jump, low-battery" })).ends_with("gesprungen, Batterie schwach"));
    assert!(german(coded!(remark::FindingOpen { kind: "valve-leak", day: to })).starts_with("der Befund „"));
    assert_eq!(german(Message::uncoded("of a later release")), "of a later release");
}

#[test]
fn a_german_finding_has_german_days_and_decimals_and_leaves_names_alone() {
    let german = |Message { code, parameters, .. }| German.sentence(finding::ALL, &code, &parameters).expect("known");
    assert_eq!(
        german(coded!(finding::CalibrationDue { meter: "1-2-3", day: "2026-12-31" })),
        "Die Eichfrist des Zählers 1-2-3 läuft bis 31.12.2026"
    );
    assert_eq!(
        german(coded!(finding::ValveLeak { meter: "m.1", water: "0.25" })),
        "Zähler m.1 zählt 0,25 m³ pro Tag, obwohl sein Ventil geschlossen ist"
    );
}
