//! Every register of an answer is stored, skipped by its profile, or flagged.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use meter_protocols::decoded::Decoded;
use meter_protocols::mbus::record::Place;
use meter_protocols::profile::Catalogue;
use meter_protocols::{cjt188, stored};
use metering_model::meter::Quantity::{CoolingEnergy, Energy};
use metering_model::meter::{Action, Dialect, Quality};
use proptest::collection::btree_set;
use proptest::prelude::*;

use crate::common::bytes;
use crate::registers::telegram;

/// 4711 kWh.
const HEAT: &str = "0406 67120000";

/// By a profile with these lines.
fn account(dialect: Dialect, raw: &[u8], lines: &str) -> Decoded {
    let text = format!("name = 'p'\ndialect = '{dialect}'\nsource = 's'\n{lines}");
    let decoded = stored::account(dialect, raw, Some("p"), &Catalogue::with([("p", text.as_str())]).unwrap()).unwrap();
    assert_eq!(
        decoded.reading.quality.has_any(Quality::UNREAD_REGISTER.with(Quality::AMBIGUITIES)),
        !decoded.unread.is_empty()
    );
    decoded
}

fn beside_heat(records: &str, lines: &str) -> Decoded {
    account(Dialect::Mbus, &telegram("ZZZ", 1, 4, &format!("{HEAT} {records}")), &format!("standard = true\n{lines}"))
}

#[test]
fn a_register_without_a_column_is_named_by_the_keys_that_skip_it() {
    for (record, keys, value) in [
        ("841006 2F030000", r#"record = "energy", tariff = 1"#, "815000 Wh"),
        ("84804013 05000000", r#"record = "volume", subunit = 2"#, "0.005 m3"),
        ("0486FF02 2F030000", r#"record = "energy", extension = "FF02""#, "815000 Wh"),
        ("04933C 05000000", r#"record = "volume", extension = "3C""#, "0.005 m3"),
        ("3413 05000000", r#"record = "volume", function = "error""#, "0.005 m3"),
        ("047C03555442 05000000", r#"record = "energy""#, "5 BTU"),
        ("0D13 023231", r#"record = "volume""#, "12 m3"),
        ("02AB3D 0500", r#"record = "power", extension = "3D""#, "5"),
    ] {
        assert_eq!(beside_heat(record, "").unread, [format!("{{ {keys} }} {value}")]);
        let skipped = beside_heat(record, &format!("skip = [{{ {keys} }}]"));
        assert_eq!((skipped.unread.len(), skipped.reading.value(Energy)), (0, Some(16_959_600_000)), "{keys}");
    }
}

#[test]
fn nothing_is_lost_with_a_zero_a_past_value_a_repetition_or_what_is_said_about_a_register() {
    for record in [
        "841006 00000000",
        "8C1006 EEEEEEEE",
        "4406 2F030000",
        "1406 2F030000",
        "0406 67120000",
        "0403 4CE44700",
        "049028 08000000",
        "04867E 2F030000",
        "04FF07 2F030000",
        "027C03485225 0500",
    ] {
        assert_eq!(beside_heat(record, "").unread, [""; 0], "{record}");
    }
}

#[test]
fn a_column_reads_a_record_by_its_extension() {
    let column = |keys: &str| format!("column = [{{ quantity = 'cooling_energy', record = 'energy', {keys} }}]");
    let decoded = beside_heat("0486FF03 01000000 0486FF82 01 02000000", &column("extension = 'FF 82 01'"));
    assert_eq!(decoded.reading.value(CoolingEnergy), Some(7_200_000));
    assert_eq!(decoded.unread, [r#"{ record = "energy", extension = "FF03" } 1000 Wh"#]);
    assert_eq!(
        beside_heat("048650 01000000", &column("extension = '50'")).reading.value(CoolingEnergy),
        None,
        "seconds"
    );
    for (keys, words) in [
        ("extension = 'F'", "1 to 8 bytes in hex"),
        ("extension = '7F', backward = true", "both backward and extension"),
    ] {
        let text = format!("name = 'p'\ndialect = 'mbus'\nsource = 's'\n{}", column(keys));
        assert!(Catalogue::with([("p", text.as_str())]).unwrap_err().text.contains(words), "{keys}");
    }
}

#[test]
fn the_cooling_of_a_combined_cjt188_meter_is_a_register_and_the_settled_heat_of_others_is_none() {
    let unread = |meter_type, lines: &str| {
        let data = bytes(
            "901F01 0015080005 0011470005 0000000017 0000000035 000000002C 007000 004000 010000 00000001012620 0000",
        );
        let raw = cjt188::frame::Frame { meter_type, address: [0, 0, 0, 0, 0, 0, 7], control: 0x81, data }.encode();
        let own = "meter_type = 0x20\nread_di = [0x1F, 0x90]\nvalve_di = [0xA0, 0x17]\nlayout = 'A'\n\
                   column = [{ quantity = 'energy', field = 'energy', decimals = 2 }]";
        account(Dialect::Cjt188, &raw, &format!("{own}\n{lines}")).unread
    };
    assert_eq!(unread(0x22, ""), [r#"{ field = "cooling" } 815000 Wh"#]);
    assert!(unread(0x20, "").is_empty() && unread(0x22, "skip = [{ field = 'cooling' }]").is_empty());
}

#[test]
fn every_builtin_profile_accounts_for_its_golden_telegrams() {
    let catalogue = Catalogue::builtin();
    for about in catalogue.entries().map(|entry| &entry.about).filter(|about| about.dialect != Dialect::Modbus) {
        for golden in about.golden.iter().filter(|golden| golden.action == Action::ReadNow) {
            let raw: Vec<u8> = golden.telegrams.iter().flat_map(|[_, reply]| reply.0.clone()).collect();
            let decoded = stored::account(about.dialect, &raw, Some(&about.name), &catalogue).unwrap();
            assert_eq!(decoded.unread, [""; 0], "{}", about.name);
        }
    }
}

proptest! {
    #[test]
    fn each_of_any_registers_is_either_stored_or_named(
        registers in btree_set((0..4_usize, 0..3_u32, 0..3_u16, 0..6_usize), 1..12),
        maker in prop::sample::select(&["ZZZ", "KAM"][..]),
        medium in prop::sample::select(&[0x02_u8, 0x04, 0x07, 0x0A, 0x0D][..]),
    ) {
        let (vifs, vifes) = (["86", "83", "93", "FBA3"], ["00", "3B", "3C", "3A", "FF02", "7F"]);
        let mut records = String::new();
        // In every unit, no two values are near each other.
        for (value, (vif, tariff, subunit, vife)) in (0..).map(|nth| 1_000 * 3_u32.pow(nth)).zip(&registers) {
            let dif = Place { tariff: *tariff, subunit: *subunit, ..Place::CURRENT }.encode(4);
            records.extend(dif.iter().map(|byte| format!("{byte:02X}")));
            records += &format!("{}{}{:08X}", vifs.get(*vif).unwrap(), vifes.get(*vife).unwrap(), value.swap_bytes());
        }
        let decoded = account(Dialect::Mbus, &telegram(maker, 1, medium, &records), "standard = true");
        prop_assert_eq!(decoded.reading.measurements.len() + decoded.unread.len(), registers.len());
    }
}
