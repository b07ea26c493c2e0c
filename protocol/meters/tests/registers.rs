//! The right register in the right column: by the standard, and by a profile where the standard leaves it open.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use meter_protocols::profile::Catalogue;
use meter_protocols::{cjt188, mbus, modbus, stored};
use metering_model::meter::Quantity::{
    CoolingEnergy, Energy, Flow, OperatingTime, ReturnTemp, SupplyTemp, TempDifference, Volume,
};
use metering_model::meter::{Dialect, Quality, Quantity, Reading};
use proptest::prelude::*;

use crate::common::bytes;

const KWH: i64 = 3_600_000;
/// 4711 kWh, and 815 kWh.
const HEAT: &str = "67120000";
const COLD: &str = "2F030000";

/// A telegram of the maker with this code.
pub(crate) fn telegram(maker: &str, version: u8, medium: u8, records: &str) -> Vec<u8> {
    let code = maker.bytes().fold(0_u16, |code, letter| code << 5 | u16::from(letter - b'@'));
    let header = [&[0x01, 0x00, 0x42, 0x26][..], &code.to_le_bytes(), &[version, medium, 1, 0, 0, 0]].concat();
    mbus::frame::Frame::Long { control: 8, address: 1, ci: 0x72, data: [header, bytes(records)].concat() }.encode()
}

fn read(maker: &str, version: u8, medium: u8, records: &str) -> Reading {
    stored::decode(Dialect::Mbus, &telegram(maker, version, medium, records), None, &Catalogue::builtin()).unwrap()
}

fn energies(reading: &Reading) -> [Option<i64>; 2] {
    [Energy, CoolingEnergy].map(|quantity| reading.value(quantity).map(|joule| joule / KWH))
}

#[test]
fn the_medium_says_whether_the_only_energy_is_heat_or_cooling() {
    for (medium, wanted) in
        [(0x04, [Some(4711), None]), (0x0C, [Some(4711), None]), (0x0A, [None, Some(4711)]), (0x0B, [None, Some(4711)])]
    {
        for maker in ["ZZZ", "KAM", "DME", "EFE"] {
            assert_eq!(energies(&read(maker, 0x40, medium, &format!("0406{HEAT}"))), wanted, "{maker} {medium:02X}");
        }
    }
}

#[test]
fn backward_energy_is_cooling_whichever_record_comes_first() {
    for records in
        [format!("0406{HEAT} 04863C{COLD}"), format!("04863C{COLD} 04863B{HEAT}"), format!("04863C{COLD} 0406{HEAT}")]
    {
        for medium in [0x04, 0x0D] {
            assert_eq!(energies(&read("ZZZ", 1, medium, &records)), [Some(4711), Some(815)], "{records}");
        }
    }
}

#[test]
fn a_tariff_or_subunit_is_cooling_only_where_a_profile_says_so() {
    let (tariff, subunit) = (format!("841006{COLD} 0406{HEAT}"), format!("844006{COLD} 0406{HEAT}"));
    for (maker, version, records, cooling) in [
        ("ZZZ", 1, &tariff, None),
        ("KAM", 0x40, &tariff, None),
        ("DME", 0x41, &tariff, Some(815)),
        ("EFE", 0, &tariff, Some(815)),
        ("ZRI", 0x88, &tariff, Some(815)),
        ("BMT", 0x1A, &tariff, Some(815)),
        ("APA", 0x42, &subunit, Some(815)),
        ("BMT", 0x0B, &format!("0406{HEAT} 0406{COLD}"), Some(815)),
        ("AXI", 0x0B, &format!("04863B{HEAT} 04863C{COLD}"), Some(815)),
    ] {
        assert_eq!(energies(&read(maker, version, 0x0D, records)), [Some(4711), cooling], "{maker} {version:02X}");
    }
    assert_eq!(energies(&read("DME", 0x41, 0x04, &tariff)), [Some(4711), None], "a heat meter's tariff is a tariff");
}

#[test]
fn the_cooling_of_every_multical_is_stored_and_no_other_makers_extension() {
    let records = format!("0486FF02{COLD} 0406{HEAT}");
    for version in [0x08, 0x19, 0x1C, 0x30, 0x34, 0x35, 0x39, 0x40] {
        for medium in [0x04, 0x0A, 0x0B, 0x0C, 0x0D] {
            let reading = read("KAM", version, medium, &records);
            assert_eq!(
                (energies(&reading), reading.quality),
                ([Some(4711), Some(815)], Quality(0)),
                "{}",
                reading.profile
            );
        }
    }
    for (maker, medium) in [("ZZZ", 0x0D), ("KAM", 0x02)] {
        let reading = read(maker, 1, medium, &records);
        assert_eq!((energies(&reading), reading.quality), ([Some(4711), None], Quality::UNREAD_REGISTER), "{maker}");
    }
}

#[test]
fn non_metric_units_are_converted() {
    let values = |records: &str| {
        let reading = read("ZZZ", 1, 4, records);
        assert_eq!(reading.quality, Quality::ROUNDED, "{records}");
        [Energy, CoolingEnergy, Volume, Flow, SupplyTemp, ReturnTemp, TempDifference]
            .map(|quantity| reading.value(quantity))
    };
    // 1000 gal, 10 gal/min, 158 °F, 104 °F and their difference.
    let old = values("04FB23E8030000 01FB250A 02FB5A2C06 02FB5E1004 01FB6336");
    assert_eq!(old, [None, None, Some(3_785_412), Some(2_271_247), Some(70_000), Some(40_000), Some(30_000)]);
    // 2 MMBtu of heat, 1 kBtu of cooling.
    let new = values("01863D02 0183BC3D01 04933DE8030000 02DA3D2C06 02DE3D1004 01E33D36");
    assert_eq!(
        new,
        [Some(2_110_111_705), Some(1_055_056), Some(3_785_412), None, Some(70_000), Some(40_000), Some(30_000)]
    );
}

#[test]
fn calories_are_stored_as_joules() {
    // 2500 Mcal, and 2500 x 100 Mcal.
    assert_eq!(read("ZZZ", 1, 4, "04FB0DC4090000").value(Energy), Some(10_467_000_000));
    assert_eq!(read("ZZZ", 1, 4, "04FB0FC4090000").value(Energy), Some(1_046_700_000_000));
}

#[test]
fn a_reply_lacks_its_main_register_by_what_the_meter_measures() {
    let lacks = |medium, records: &str| read("ZZZ", 1, medium, records).lacks_main_register;
    assert!(
        lacks(0x04, "041310020900")
            && lacks(0x04, &format!("4406{HEAT}"))
            && lacks(0x04, "")
            && lacks(0x07, "025B1400")
    );
    assert!(!lacks(0x07, "041310020900") && !lacks(0x0D, &format!("04863C{COLD}")) && !lacks(0x04, "040600000000"));
}

#[test]
fn hours_in_error_are_no_invalid_operating_time_of_the_model_that_sends_them() {
    let reading = read("DME", 0x41, 0x04, &format!("0406{HEAT} 0AA6180300"));
    assert_eq!((reading.quality, reading.value(OperatingTime)), (Quality::default(), None));
}

#[test]
fn stored_telegrams_are_joined_and_an_unreadable_later_one_leaves_the_first() {
    let first = telegram("ZZZ", 1, 4, &format!("0406{HEAT} 1F"));
    let own = mbus::frame::Frame::Long { control: 8, address: 1, ci: 0xB7, data: vec![9; 6] }.encode();
    let joined = |second: Vec<u8>| {
        let reading =
            stored::decode(Dialect::Mbus, &[first.clone(), second].concat(), None, &Catalogue::builtin()).unwrap();
        (reading.value(Energy), reading.value(Volume), reading.quality)
    };
    assert_eq!(joined(telegram("ZZZ", 1, 4, "041305000000")), (Some(4711 * KWH), Some(5_000), Quality::default()));
    assert_eq!(joined(own), (Some(4711 * KWH), None, Quality::INCOMPLETE));
}

const MENU: &str = r#"
name = "menu"
dialect = "modbus"
source = "invented"
gap = 10
[[column]]
quantity = "energy"
table = "holding"
address = 0
type = "u32"
fraction = 2
scale_register = { address = 4, codes = { 0 = "0.1", 1 = "10" } }
unit_register = { address = 5, codes = { 0 = "GJ", 1 = "kcal", 2 = "1055.05585262 J" } }
"#;

#[test]
fn a_modbus_total_takes_its_unit_and_multiplier_from_other_registers() {
    let catalogue = Catalogue::with([("menu.toml", MENU)]).unwrap();
    let energy = |scale: u8, unit: u8| {
        // 1000 and 0.5.
        let pdu = [bytes("03 0C 000003E8 3F000000"), vec![0, scale, 0, unit]].concat();
        let raw = modbus::frame::Frame { unit: 1, pdu }.encode();
        let reading = stored::decode(Dialect::Modbus, &raw, Some("menu"), &catalogue).unwrap();
        (reading.value(Energy), reading.lacks_main_register)
    };
    assert_eq!(energy(0, 0), (Some(100_050_000_000), false));
    assert_eq!(energy(1, 1), (Some(41_888_934), false));
    assert_eq!(energy(1, 2), (Some(10_555_834), false));
    assert_eq!([energy(2, 0), energy(0, 3)], [(None, true); 2], "a code that the profile lacks is not guessed");
}

/// The energy by a column with these keys, of a meter with these registers from address 0 on.
fn total(keys: &str, registers: &[u8]) -> Result<(Option<i64>, Quality), String> {
    let column = format!("quantity = 'energy', table = 'holding', address = 0, {keys}");
    let text = format!("name = 'p'\ndialect = 'modbus'\nsource = 's'\ncolumn = [{{ {column} }}]");
    let catalogue = Catalogue::with([("p.toml", text.as_str())]).map_err(|fault| fault.text)?;
    let raw = modbus::frame::Frame { unit: 1, pdu: [&[3, registers.len() as u8], registers].concat() }.encode();
    stored::decode(Dialect::Modbus, &raw, Some("p"), &catalogue).map(|reading| (reading.value(Energy), reading.quality))
}

#[test]
fn a_modbus_total_is_the_sum_of_its_parts_or_absent() {
    let real = "unit = 'kWh', type = 'u16', scale = '1000', plus = [{ address = 1, type = 'f32' }]";
    assert_eq!(total(real, &bytes("0004 4431E000")), Ok((Some(16_961_400_000), Quality(0))));
    assert_eq!(total(real, &bytes("0004 00000000")), Ok((Some(4000 * KWH), Quality(0))));
    assert_eq!(total(real, &bytes("0004 7FC00000")), Ok((None, Quality::INVALID_VALUE)));
    assert_eq!(total(real, &bytes("0004 7F7FFFFF")), Ok((None, Quality::OUT_OF_RANGE)));
    let shared = total("unit = 'kWh', type = 'u32', plus = [{ address = 1, type = 'u16' }]", &[]);
    assert!(shared.unwrap_err().contains("share a register"));
}

proptest! {
    #[test]
    fn a_modbus_total_is_the_same_however_it_is_written(wh in 0..1_000_000_000_000_u64) {
        let parts = |divisor: u64| [wh / divisor / divisor, wh / divisor % divisor, wh % divisor].map(|part| (part as u16).to_be_bytes());
        let three = |high, middle| format!("unit = 'Wh', type = 'u16', scale = '{high}', \
            plus = [{{ address = 1, type = 'u16', scale = '{middle}' }}, {{ address = 2, type = 'u16' }}]");
        let thousandths = "unit = 'kWh', type = 'u32', plus = [{ address = 2, type = 'u16', scale = '0.001' }]";
        for (keys, registers) in [
            (three(100_000_000_u64, 10_000), parts(10_000).concat()),
            (three(1 << 32, 1 << 16), parts(1 << 16).concat()),
            (thousandths.to_owned(), [&((wh / 1000) as u32).to_be_bytes()[..], &((wh % 1000) as u16).to_be_bytes()].concat()),
            ("unit = 'Wh', type = 'f64', order = 'DCBA'".to_owned(), (wh as f64).to_le_bytes().to_vec()),
        ] {
            prop_assert_eq!(total(&keys, &registers), Ok((Some(wh as i64 * 3600), Quality(0))), "{}", keys);
        }
    }
}

#[test]
fn a_water_meter_is_read_without_a_valid_clock_and_from_a_short_reply() {
    let water = |data: &str| {
        let frame =
            cjt188::frame::Frame { meter_type: 0x10, address: [0, 0, 0, 0, 0, 0, 7], control: 0x81, data: bytes(data) };
        let reading = stored::decode(Dialect::Cjt188, &frame.encode(), None, &Catalogue::builtin()).unwrap();
        (reading.value(Quantity::Volume), reading.quality.has(Quality::CLOCK_OFF))
    };
    for clock in ["00000000000000", "FFFFFFFFFFFFFF", "99209900000000"] {
        assert_eq!(water(&format!("901F01 754200002C 000000002C {clock} 0000")), (Some(42_750_000), true), "{clock}");
    }
    assert_eq!(water("901F01 75420000 0000"), (Some(42_750_000), false));
}
