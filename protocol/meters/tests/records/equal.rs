//! Equal records that differ: none is picked as sound, unless a profile knows their order.

use meter_protocols::decoded::Decoded;
use meter_protocols::exchange::LineFault;
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use metering_model::meter::{Dialect, ExtraQuantity, Quality, Quantity};

use super::{ALLOCATOR, HEAT, KWH, header, reply, values, values_by};
use crate::common::bytes;

const COMBINED: u8 = 0x0D;
/// 5 kWh, 4711 kWh, and a volume.
const TWO_ENERGIES: &str = "0406 05000000 0406 67120000 0413 01000000";

fn decoded(medium: u8, records: &str, lines: &str) -> Decoded {
    values_by(lines, header(*b"MTH", 1, medium), records).decoded
}

/// Of an answer of two telegrams.
fn of_two(first: &str, second: &str, lines: &str) -> Decoded {
    let frame = |records: &str| reply(header(*b"MTH", 1, HEAT), &bytes(records)).encode();
    let raw = [frame(&format!("{first} 1F")), frame(second)].concat();
    let text = format!("name = 'p'\ndialect = 'mbus'\nsource = 's'\nstandard = true\n{lines}");
    stored::account(Dialect::Mbus, &raw, Some("p"), &Catalogue::with([("p", text.as_str())]).unwrap()).unwrap()
}

#[test]
fn each_quantity_has_its_flag_and_equal_values_have_none() {
    for (medium, records, quality) in [
        (COMBINED, TWO_ENERGIES, Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 67120000 0406 68120000", Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 00000000 0406 67120000", Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 67120000 0406 00000000", Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 67120000 0C06 EEEEEEEE", Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 01000000 04863C 01000000 04863C 02000000", Quality::AMBIGUOUS_ENERGY),
        (HEAT, "0406 01000000 0413 01000000 0413 02000000", Quality::AMBIGUOUS_VOLUME),
        (HEAT, "0406 01000000 025A 0102 025A 0202", Quality::AMBIGUOUS_VALUE),
        (HEAT, "0406 09000000 426C 3F3C 4406 01000000 4406 02000000", Quality::AMBIGUOUS_VALUE),
        (HEAT, "0406 01000000 01FD17 00 01FD17 04", Quality::AMBIGUOUS_VALUE.with(Quality::METER_ERROR)),
        (ALLOCATOR, "026E 0100 026E 0200", Quality::AMBIGUOUS_ENERGY),
        (ALLOCATOR, "026E 0100 426C 3F3C 426E 0500 426E 0600", Quality::AMBIGUOUS_ENERGY),
        (ALLOCATOR, "026E 0100 426C 3F3C 426C 3E36 426E 0500", Quality::AMBIGUOUS_ENERGY),
        (0x1B, "0265 3708 0265 3709 02FB1A 0102", Quality::AMBIGUOUS_VALUE),
        (HEAT, "426C 3F3C 4406 01000000 4406 02000000", Quality::AMBIGUOUS_ENERGY),
        (COMBINED, "0406 67120000 0406 67120000", Quality(0)),
        (COMBINED, "0406 67120000 0403 4CE44700", Quality(0)),
        (0x07, "0413 00220000 04933B 00000000", Quality(0)),
        (HEAT, "0406 01000000 015B 46 0259 8A1B", Quality(0)),
    ] {
        assert_eq!(decoded(medium, records, "").reading.quality, quality, "{records}");
    }
}

#[test]
fn a_value_that_is_not_billed_is_left_out_and_so_is_the_past_of_an_ambiguous_register() {
    let temperatures = decoded(HEAT, "0406 01000000 025A 0102 025A 0202", "");
    assert_eq!(temperatures.reading.value(Quantity::SupplyTemp), None);
    assert_eq!(temperatures.unread.len(), 2);
    for records in [format!("{TWO_ENERGIES} 4406 01000000"), "0406 09000000 4406 01000000 4406 02000000".to_owned()] {
        let reading = decoded(COMBINED, &format!("{records} 426C 3F3C"), "set_day = 'ends'").reading;
        assert_eq!((reading.extra(ExtraQuantity::DueEnergy), reading.history.len()), (None, 0), "{records}");
    }
}

#[test]
fn the_keys_that_are_shown_settle_it_as_a_column_or_as_a_skip() {
    assert_eq!(decoded(COMBINED, TWO_ENERGIES, "").unread, [r#"{ record = "energy", occurrence = 2 } 4711000 Wh"#]);
    let columns = "column = [{ quantity = 'energy', record = 'energy', occurrence = 2 }, \
                   { quantity = 'cooling_energy', record = 'energy', occurrence = 1 }]";
    for (lines, heat, cooling) in [
        (columns, 4711, Some(5 * KWH)),
        ("skip = [{ record = 'energy', occurrence = 1 }]", 4711, None),
        ("skip = [{ record = 'energy', occurrence = 2 }]", 5, None),
        ("skip = [{ record = 'energy' }]", 5, None),
    ] {
        let reading = decoded(COMBINED, TWO_ENERGIES, lines).reading;
        assert_eq!(reading.quality, Quality(0), "{lines}");
        assert_eq!(reading.value(Quantity::Energy), Some(heat * KWH), "{lines}");
        assert_eq!(reading.value(Quantity::CoolingEnergy), cooling, "{lines}");
    }
    let skip = "skip = [{ record = 'allocator_units', storage = 1, occurrence = 1 }]";
    let allocator = decoded(ALLOCATOR, "026E 0100 426C 3F3C 426E 0500 426E 0600", skip).reading;
    assert_eq!((allocator.quality, allocator.extra(ExtraQuantity::DueAllocatorUnits)), (Quality(0), Some(6_000)));
}

#[test]
fn between_two_telegrams_a_register_may_count_on_but_be_no_other() {
    assert_eq!(of_two("0406 05000000 022B 0100", "0406 06000000 022B 0900", "").reading.quality, Quality(0));
    let other = |lines| of_two("0406 05000000", "0406 67120000", lines);
    assert_eq!(other("").reading.quality, Quality::AMBIGUOUS_ENERGY);
    assert_eq!(other("").unread, [r#"{ record = "energy", telegram = 2, occurrence = 1 } 4711000 Wh"#]);
    let second =
        other("skip = [{ record = 'energy' }]\ncolumn = [{ quantity = 'energy', record = 'energy', telegram = 2 }]");
    assert_eq!((second.reading.quality, second.reading.value(Quantity::Energy)), (Quality(0), Some(4711 * KWH)));
}

#[test]
fn a_meter_that_has_its_register_only_during_an_error_reports_an_error() {
    let fault = |records| LineFault::of_reading(&values(header(*b"LUG", 1, HEAT), records).decoded.reading);
    assert_eq!(fault("3C0F 00500100 0A5A 2504"), Some(LineFault::MeterError));
    assert_eq!(fault("0A5A 2504"), Some(LineFault::NoMainRegister));
}

#[test]
fn a_wake_up_or_leave_to_send_clear_text_keeps_the_detection_of_the_model() {
    let raw = reply(header(*b"EFE", 0, COMBINED), &bytes("0406 88130000 841006 2C010000")).encode();
    for name in ["mbus-optical", "mbus-sends-clear-text"] {
        let reading = stored::decode(Dialect::Mbus, &raw, Some(name), &Catalogue::builtin()).unwrap();
        assert_eq!((reading.quality, reading.value(Quantity::CoolingEnergy)), (Quality(0), Some(300 * KWH)), "{name}");
    }
}
