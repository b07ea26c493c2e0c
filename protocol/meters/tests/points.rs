//! Named points of Modbus profiles, against slaves that refuse every address which they were not given.
#![allow(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    clippy::disallowed_methods,
    reason = "a test fails by panicking"
)]

use meter_protocols::exchange::{Answer, Exchange, Target};
use meter_protocols::modbus::frame::{Direction, Frame, Scanner};
use meter_protocols::modbus::payload::Table;
use meter_protocols::modbus::register::Order;
use meter_protocols::modbus::slave::Bank;
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use metering_model::meter::{Action, Address, Dialect, Quality, Quantity, Reading};
use proptest::prelude::*;
use serde_json::Value;

use crate::common::{converse, target};

const ECL: &str = "modbus-danfoss-ecl310";

fn profile(sections: &str) -> Result<Catalogue, String> {
    let text = format!("name = 'plc'\ndialect = 'modbus'\nsource = 's'\n{sections}");
    Catalogue::with([("plc.toml", text.as_str())]).map_err(|fault| fault.to_string())
}

/// A profile with one point at holding register 0, which has these further keys.
fn point(keys: &str) -> Result<Catalogue, String> {
    profile(&format!("[[point]]\nname = 'p'\ntable = 'holding'\naddress = 0\n{keys}"))
}

fn ask(catalogue: &Catalogue, name: &str, bank: &mut Bank, action: Action) -> Answer {
    let target =
        Target { profile: Some(name.to_owned()), catalogue: catalogue.clone(), ..target(Address::ModbusUnit(1), 0) };
    let answer = |request: &[u8]| {
        let mut scanner = Scanner::new(Direction::Requests);
        scanner.push(request);
        let pdu = scanner.next().unwrap().unwrap().pdu;
        assert!(pdu[0] <= 4, "nothing is written: {pdu:?}");
        Frame { unit: 1, pdu: bank.answer(&pdu) }.encode()
    };
    converse(&mut Exchange::perform(&target, action), answer).0
}

/// The reading, which its stored replies give again.
fn read(catalogue: &Catalogue, name: &str, bank: &mut Bank) -> Reading {
    let answer = ask(catalogue, name, bank, Action::ReadNow);
    let Answer::Reading(reading) = answer else { unreachable!("{answer:?}") };
    let again = stored::values(Dialect::Modbus, &reading.raw, Some(name), catalogue).unwrap();
    assert_eq!(again.decoded.reading.points, reading.points);
    reading
}

fn holding(registers: &[u16]) -> Bank {
    let mut bank = Bank::default();
    bank.put(Table::Holding, 0, registers);
    bank
}

fn value(keys: &str, registers: &[u16]) -> String {
    read(&point(keys).unwrap(), "plc", &mut holding(registers)).points[0].to_string()
}

#[test]
fn a_point_has_its_scale_its_sentinel_and_its_bit() {
    for (keys, registers, expected) in [
        ("type = 'i16'\nscale = '0.01'\nunit = '°C'", &[0xFD2B_u16][..], "p=-7.25 °C"),
        ("type = 'f32'\norder = 'CDAB'\nunit = 'MPa'", &[0x3333, 0x3EB3], "p=0.35 MPa"),
        ("type = 'f32'", &[0x4282, 0x999A], "p=65.3"),
        ("type = 'f32'\nunit = 'm'", &[0x7FC0, 0], "p="),
        ("type = 'f32'\nabsent = -999.9", &[0xC479, 0xF99A], "p="),
        ("type = 'f32'\nabsent = -1", &[0xBF80, 0], "p="),
        ("type = 'i16'\nabsent = -32768", &[0x8000], "p="),
        ("type = 'i16'\nabsent = 0x8000", &[0x8000], "p="),
        ("type = 'u64'", &[0xFFFF; 4], "p="),
        ("bit = 15\nstates = ['停止', '运行']", &[0x8000], "p=运行"),
        ("bit = 0", &[0xFFFE], "p=off"),
        ("bit = 0\nabsent = 0xFFFF", &[0xFFFF], "p="),
        ("bit = 16\ntype = 'u32'\norder = 'CDAB'", &[0, 1], "p=on"),
    ] {
        assert_eq!(value(keys, registers), expected, "{keys}");
    }
}

#[test]
fn a_point_that_cannot_be_honoured_is_refused_with_its_name_its_line_and_the_remedy() {
    for (keys, remedy) in [
        ("", "type is missing"),
        ("bit = 16", "write 0 to 15"),
        ("bit = 1\ntype = 'f32'", "only a binary integer"),
        ("bit = 1\nunit = 'Hz'", "no scale and no unit"),
        ("bit = 1\nstates = ['on']", "two words"),
        ("bit = 1\nstates = ['on', 'on']", "two different words"),
        ("type = 'u16'\nstates = ['off', 'on']", "write bit = 0"),
        ("type = 'i16'\nabsent = 192.0", "before the scale"),
        ("type = 'i16'\nabsent = 70000", "before the scale"),
        ("type = 'u16'\nunit = 'a;b'", "without ; and ="),
    ] {
        let fault = point(keys).unwrap_err();
        assert!(fault.starts_with("profile plc.toml, line 5: point \"p\": ") && fault.contains(remedy), "{fault}");
    }
    let named = |names: &[String]| {
        let section = |name: &String| format!("[[point]]\nname = '{name}'\ntable = 'coils'\naddress = 0\n");
        profile(&String::from_iter(names.iter().map(section))).err().unwrap_or_default()
    };
    let numbered = Vec::from_iter((0..65).map(|number| format!("一次 {number}#")));
    assert_eq!(named(&numbered[..64]), "");
    assert!(named(&numbered).contains("65 points: write at most 64"));
    assert!(named(&["a", "a"].map(str::to_owned)).contains("line 9: point \"a\" stands twice"));
    assert!(named(&["flow".to_owned()]).contains("write it as a [[column]]"));
    assert!(named(&["=1+1".to_owned()]).contains("begins with a letter or digit"));
    assert!(point("type = 'u16'\noptional = true").unwrap_err().contains("not optional"));
    assert!(point("type = 'u16'\nwrite = true").unwrap_err().contains("unknown field `write`"));
}

#[test]
fn a_controller_is_read_as_far_as_it_serves_and_never_written() {
    let catalogue = Catalogue::builtin();
    let mut bank = Bank::default();
    bank.put(Table::Holding, 4005, &[0, 1, 0, 0, 0, 0]);
    let Answer::Refused(refusal) = ask(&catalogue, ECL, &mut bank, Action::ReadNow) else { unreachable!() };
    assert!(refusal.text.ends_with("illegal data address, for holding 10200 to 10205"), "{}", refusal.text);

    bank.put(Table::Holding, 10_200, &[19_200, 2_000, 19_200, 19_200, 19_200, 19_200]);
    let reading = read(&catalogue, ECL, &mut bank);
    let measured = |reading: &Reading| reading.points.iter().filter(|point| point.millionths.is_some()).count();
    assert_eq!((reading.points.len(), measured(&reading)), (23, 7));
    assert_eq!(
        (reading.value(Quantity::OutdoorTemp), reading.quality),
        (None, Quality(0)),
        "a missing sensor is no fault"
    );

    bank.put(Table::Holding, 10_206, &[1_000; 10]);
    assert_eq!(measured(&read(&catalogue, ECL, &mut bank)), 17);
    for action in [Action::ValveOpen, Action::ValveClose, Action::ValvePercent(5)] {
        assert!(matches!(ask(&catalogue, ECL, &mut bank, action), Answer::Refused(_)));
    }
}

#[test]
fn a_pressure_is_converted_and_a_broken_sensor_flags_nothing() {
    let column = |quantity, address, unit| {
        format!(
            "[[column]]\nquantity = '{quantity}'\ntable = 'holding'\naddress = {address}\ntype = 'i16'\nscale = '0.01'\nunit = '{unit}'\n"
        )
    };
    let catalogue =
        profile(&[column("supply_pressure", 0, "MPa"), column("return_pressure", 1, "bar")].concat()).unwrap();
    let values = |registers| {
        let reading = read(&catalogue, "plc", &mut holding(registers));
        (reading.value(Quantity::SupplyPressure), reading.value(Quantity::ReturnPressure), reading.quality)
    };
    assert_eq!(values(&[82, 430]), (Some(820_000), Some(430_000), Quality(0)));
    assert_eq!(values(&[0x7FFF, 430]), (None, Some(430_000), Quality(0)));
    assert!(profile(&column("supply_pressure", 0, "°C")).unwrap_err().contains("is no supply_pressure"));
}

proptest! {
    #[test]
    fn a_number_is_read_back_from_its_registers_in_every_order(
        hundredths in -9_999_999_i32..=9_999_999,
        order in prop::sample::select(&Order::ALL[..]),
    ) {
        let decimal = format!("{}", f64::from(hundredths) / 100.0);
        // Each order is its own inverse.
        let registers = |bits: u32| {
            let turned = order.number(&[(bits >> 16) as u16, bits as u16]);
            [(turned >> 16) as u16, turned as u16]
        };
        let order = order.name();
        let as_integer = value(&format!("type = 'i32'\nscale = '0.01'\norder = '{order}'"), &registers(hundredths.cast_unsigned()));
        let as_float = value(&format!("type = 'f32'\norder = '{order}'"), &registers(decimal.parse::<f32>().unwrap().to_bits()));
        prop_assert_eq!([as_integer, as_float], [(); 2].map(|()| format!("p={decimal}")));
    }
}

#[test]
#[ignore = "needs the corpus: make conformance"]
fn conformance_the_registers_of_real_controllers_give_their_published_values() {
    let folder = std::env::var("HEARTH_FRAMES").expect("HEARTH_FRAMES names the corpus");
    let text = std::fs::read_to_string(format!("{folder}/../monitoring/ecl310-registers.json")).unwrap();
    let images = serde_json::from_str::<Value>(&text).unwrap()["images"].as_array().unwrap().clone();
    assert!(images.len() >= 2);
    for image in images {
        let mut bank = Bank::default();
        for (address, number) in image["holding"].as_object().unwrap() {
            bank.put(Table::Holding, address.parse().unwrap(), &[number.as_u64().unwrap() as u16]);
        }
        let reading = read(&Catalogue::builtin(), ECL, &mut bank);
        let text = |name: &str| reading.points.iter().find(|point| point.name == name).unwrap().text();
        for (name, expected) in image["calculated"].as_object().unwrap() {
            let expected = match expected {
                Value::Bool(is_on) => if *is_on { "on" } else { "off" }.to_owned(),
                Value::Null => String::new(),
                number => number.to_string(),
            };
            assert_eq!(text(&name.replace("_celsius", "").replace("relay", "R")), expected, "{name}");
        }
        assert_eq!(
            text("supply_set_point"),
            image["published"].get("desired_flow").map(Value::to_string).unwrap_or_default()
        );
    }
}
