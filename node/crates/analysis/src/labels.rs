//! The labels by which a meter or its line tells the rules something.

use billing::{Decimal, Labels};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

const CALIBRATION_DUE: &str = "calibration_due";
const TARGET_COOLING: &str = "target_cooling";
pub(crate) const TARGET_ROOM: &str = "target_room_temp";
/// °C
const ROOM_RANGE: (u64, u64) = (5, 30);
/// K
const COOLING_MAX: u64 = 100;

pub fn calibration_due(labels: &Labels) -> Option<Date> {
    day(labels.get(CALIBRATION_DUE)?)
}

/// mK
pub fn target_cooling(labels: &Labels) -> Option<i32> {
    millikelvin(labels.get(TARGET_COOLING)?)
}

/// m°C
pub fn target_room(labels: &Labels) -> i32 {
    target_room_of(labels.get(TARGET_ROOM).map(String::as_str))
}

/// Returns a room's target temperature in m°C from the value of its label, or the usual one.
pub(crate) fn target_room_of(text: Option<&str>) -> i32 {
    text.and_then(|text| thousandths(text, ROOM_RANGE)).unwrap_or(heat::RoomDay::USUAL_TARGET)
}

/// Refuses a value that the rules would ignore.
pub fn check(label: &str, text: &str) -> Result<(), Message> {
    match label {
        CALIBRATION_DUE if day(text).is_none() => Err(coded!(row::LabelDayWrong { label, text })),
        TARGET_COOLING if millikelvin(text).is_none() => {
            Err(coded!(row::LabelKelvinWrong { label, text, most: COOLING_MAX }))
        }
        TARGET_ROOM if thousandths(text, ROOM_RANGE).is_none() => {
            Err(coded!(row::LabelCelsiusWrong { label, text, least: ROOM_RANGE.0, most: ROOM_RANGE.1 }))
        }
        _ => Ok(()),
    }
}

fn day(text: &str) -> Option<Date> {
    billing::day(CALIBRATION_DUE, text).ok()
}

fn millikelvin(text: &str) -> Option<i32> {
    thousandths(text, (1, COOLING_MAX))
}

fn thousandths(text: &str, (least, most): (u64, u64)) -> Option<i32> {
    let value = billing::decimal("", text, most, 3).ok().filter(|value| *value >= least.into())?;
    i32::try_from(value * Decimal::ONE_THOUSAND).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_the_rules_would_ignore_is_refused() {
        assert_eq!(target_cooling(&[(TARGET_COOLING.to_owned(), "12.5".to_owned())].into()), Some(12_500));
        for (label, text) in
            [(TARGET_COOLING, "30 K"), (TARGET_COOLING, "0"), (TARGET_ROOM, "68"), (CALIBRATION_DUE, "2027-02-30")]
        {
            assert!(check(label, text).is_err_and(|error| error.contains(text)), "{label}={text}");
        }
        assert_eq!([check(CALIBRATION_DUE, "2027-12-31"), check("floor", "30 K")], [Ok(()), Ok(())]);
    }
}
