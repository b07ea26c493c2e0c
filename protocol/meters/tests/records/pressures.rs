//! Pressures and the outdoor temperature.

use metering_model::meter::{ExtraQuantity, Quality, Quantity};

use super::{HEAT, header, values, values_by};

const ENERGY: &str = "04 06 01000000";
const PRESSURE_SENSOR: u8 = 0x18;
const ROOM_SENSOR: u8 = 0x1B;

#[test]
fn the_plain_pressure_is_that_of_the_supply_unless_a_profile_says_otherwise() {
    let meter = header(*b"ABC", 1, HEAT);
    let records = format!("{ENERGY} 02 69 3403  82 40 68 CC10");
    let pressures = |lines| {
        let values = values_by(lines, meter, &records).decoded.reading;
        assert_eq!(values.quality, Quality(0));
        [Quantity::SupplyPressure, Quantity::ReturnPressure].map(|quantity| values.value(quantity))
    };
    let column =
        |quantity, subunit| format!("[[column]]\nquantity = '{quantity}'\nrecord = 'pressure'\nsubunit = {subunit}\n");
    let both = column("supply_pressure", 0) + &column("return_pressure", 1);
    let only_return = column("return_pressure", 0);
    assert_eq!(pressures(""), [Some(820_000), None]);
    assert_eq!(pressures(&both), [Some(820_000), Some(430_000)]);
    assert_eq!(pressures(&only_return), [None, Some(820_000)]);
}

#[test]
fn no_pressure_touches_the_registers_of_its_meter() {
    for records in ["02 6B FF7F", "32 69 3403", "0A 69 FFFF"] {
        let values = values(header(*b"ABC", 1, HEAT), &format!("{ENERGY} {records}")).decoded.reading;
        assert_eq!((values.value(Quantity::SupplyPressure), values.quality), (None, Quality(0)), "{records}");
    }
    let two = values(header(*b"ABC", 1, HEAT), &format!("{ENERGY} 02 69 3403  02 69 AE01")).decoded.reading;
    assert_eq!((two.value(Quantity::SupplyPressure), two.quality), (None, Quality::AMBIGUOUS_VALUE));
}

#[test]
fn a_pressure_sensor_is_read_by_its_present_value_and_not_its_extremes() {
    let values = values(header(*b"KAM", 1, PRESSURE_SENSOR), "22 69 6400  12 69 6700  02 69 6600").decoded.reading;
    assert_eq!((values.value(Quantity::SupplyPressure), values.lacks_main_register), (Some(102_000), false));
}

#[test]
fn an_external_temperature_is_outdoors_only_by_a_profile_and_is_then_no_room() {
    let sensor = header(*b"ABC", 1, ROOM_SENSOR);
    let outdoors = values_by("[[column]]\nquantity = 'outdoor_temp'\nrecord = 'external_temp'", sensor, "02 65 2BFD")
        .decoded
        .reading;
    assert_eq!((outdoors.value(Quantity::OutdoorTemp), outdoors.extra(ExtraQuantity::RoomTemp)), (Some(-7_250), None));
    assert!(!outdoors.lacks_main_register);
    assert_eq!(values(sensor, "02 65 2BFD").decoded.reading.value(Quantity::OutdoorTemp), None);
}
