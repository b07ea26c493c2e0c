//! Captures of real meters against the values that others have published for them.

use meter_protocols::kmp::{frame, register};
use meter_protocols::optical::Speed;
use metering_model::meter::{Address, Dialect, Quality, Quantity};

use super::en61107::{block, mode_b};
use super::{decoded, read, reading};
use crate::common::{bytes, millionths, telegrams, text};

/// A published value in its fixed unit.
fn fixed(value: &str, unit: &str) -> Option<i64> {
    let factor: i128 = match unit {
        "MWh" => 3_600_000_000,
        "GJ" => 1_000_000_000,
        "m3" | "kW" => 1_000_000,
        "C" | "K" | "L/h" => 1_000,
        "h" => 3_600,
        _ => return None,
    };
    i64::try_from(millionths(value) * factor / 1_000_000).ok()
}

#[test]
#[ignore = "needs the corpus: make conformance"]
fn multical_meters_give_their_published_values() {
    let mut stored = 0;
    for capture in telegrams("kmp_frames.json") {
        for wire in ["request", "response"].map(|key| bytes(text(&capture, key))).iter().filter(|wire| !wire.is_empty())
        {
            assert_eq!(&frame::parse(wire).expect("a sound frame").0.encode(), wire);
        }
        let wire = bytes(text(&capture, "response"));
        let registers = register::replied(&frame::parse(&wire).expect("a sound frame").0.data).expect("registers");
        let reading = decoded(Dialect::Kmp, &wire).reading;
        assert_eq!(reading.quality, Quality::default());
        let published = capture.get("registers").and_then(|list| list.as_array()).expect("a list");
        assert_eq!(registers.len(), published.len());
        for (register, published) in registers.iter().zip(published) {
            let value = text(published, "value");
            assert_eq!(millionths(&register.number().expect("a number").exact()), millionths(value));
            let quantity = match register.id {
                60 => Quantity::Energy,
                68 => Quantity::Volume,
                74 => Quantity::Flow,
                80 => Quantity::Power,
                86 => Quantity::SupplyTemp,
                87 => Quantity::ReturnTemp,
                89 => Quantity::TempDifference,
                1004 => Quantity::OnTime,
                _ => continue,
            };
            assert_eq!(reading.value(quantity), fixed(value, text(published, "unit")), "{capture}");
            stored += 1;
        }
    }
    assert!(stored >= 18, "{stored} values were compared");
}

#[test]
#[ignore = "needs the corpus: make conformance"]
fn ultraheat_meters_give_their_published_values() {
    for capture in telegrams("en61107_readouts.json") {
        let lines = capture.get("lines").and_then(|list| list.as_array()).expect("a list");
        let data = lines.iter().filter_map(|line| line.as_str()).filter(|line| line.contains('('));
        let data: String = data.map(|line| format!("{line}\r\n")).collect();
        let reading = reading(read(Address::En61107(0), Speed::OfDialect, mode_b(block(&data))).0);
        assert_eq!(reading.value(Quantity::Energy), fixed(text(&capture, "energy"), text(&capture, "energy_unit")));
        assert_eq!(reading.value(Quantity::Volume), fixed(text(&capture, "volume_m3"), "m3"));
        assert_eq!(reading.quality, Quality::default());
        assert!(reading.meter_time.is_some() && data.contains(&format!("9.20({})", reading.identity)));
    }
}
