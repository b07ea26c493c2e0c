//! Which alarms concern a home.

use message_codes::{alarm, problem};
use metering_model::meter::LineId;
use plant_state::alarms::Trouble;
use plant_state::registry::Meter;

use super::building::Building;
use crate::now::alarms::{place_of, whole_place};

/// Whether `trouble` is about the lines of the `own` meters of the home or a flag of their last readings, or breaks a rule at a place
/// that the home is supplied through. The alarms of findings do not count.
pub fn concerns(trouble: &Trouble, building: &Building, own: &[&Meter]) -> bool {
    let home = &building.home;
    if trouble.rule().is_some() {
        let place = place_of(trouble);
        return whole_place(trouble).is_some_and(|whole| whole.depth() == 0)
            || place == *home
            || home.is_within(&place);
    }
    if let Some(flag) = flag_of(trouble) {
        // An alarm of very many lines names none.
        let is_of_all_lines = trouble.parameters.get("line").is_some_and(String::is_empty);
        let mut covered = own.iter().filter(|meter| is_of_all_lines || trouble.lines.contains(&meter.line));
        return covered.any(|meter| building.has_flag(meter.id, flag));
    }
    let is_own_line = |line: &LineId| own.iter().any(|meter| meter.line == *line);
    !trouble.is_of_findings() && trouble.lines.iter().any(is_own_line)
}

/// Returns the quality flag, if `trouble` is about the meters whose last readings have one.
fn flag_of(trouble: &Trouble) -> Option<&str> {
    match trouble.code.as_str() {
        alarm::MetersReportError::CODE => trouble.thing.get("error").map(String::as_str),
        alarm::ReadingsDoubtful::CODE => trouble.thing.get("mark").map(String::as_str),
        problem::RadioGatewayClockOff::CODE => Some("clock-off"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use heat::now::Reading;
    use metering_model::meter::Quality;
    use plant_state::UnixMillis;
    use plant_state::alarms::Severity;
    use status::testing;

    use super::*;
    use crate::now::home::building::Device;

    #[test]
    fn the_low_battery_of_a_neighbour_on_the_same_line_is_no_alarm_of_the_home() {
        let state = testing::cluster_of_three();
        let meter = state.registry.meter_named("m1").expect("a meter");
        let trouble = Trouble {
            code: alarm::MetersReportError::CODE.to_owned(),
            thing: [("error".to_owned(), "low-battery".to_owned())].into(),
            severity: Severity::Warning,
            parameters: Default::default(),
            what: String::new(),
            remedy: String::new(),
            since: UnixMillis(1),
            lines: vec![meter.line],
            place: Default::default(),
        };
        for (quality, expected) in [(Quality(0), false), (Quality::METER_ERROR, false), (Quality::LOW_BATTERY, true)] {
            let device =
                Device { id: meter.id.0, last: Some(Reading { quality, ..Reading::default() }), ..Device::default() };
            let building = Building { devices: vec![device], ..Building::default() };
            assert_eq!(concerns(&trouble, &building, &[meter]), expected, "{quality:?}");
        }
    }
}
