//! Most meters' clocks show the time of another zone than is expected of them.

use std::collections::BTreeMap;

use api_messages::admin::{Problem, StatusReply};
use base::timetable::Zone;
use message_codes::coded;

use super::{report, warning};
use crate::ClusterView;

const MONTH_MS: u64 = 31 * 24 * 3600 * 1000;

pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    let mut clocks = BTreeMap::<i64, u64>::new();
    for report in reply.nodes.iter().map(report).filter(|report| report.clocks_alike > 0) {
        *clocks.entry(report.clocks_ahead_minutes).or_default() += report.clocks_alike;
    }
    let (ahead, meters) = clocks.into_iter().max_by_key(|(_, meters)| *meters)?;
    let plant = &view.applied.state.plant.calendar.zone;
    let expected = view.config.sanity.meter_zone.as_ref().unwrap_or(plant);
    let zone = Zone::or_utc(expected);
    // Some meters were read last before clocks were changed.
    if [0, MONTH_MS].iter().any(|ago| zone.minutes_ahead(view.now.0.saturating_sub(*ago)) == ahead) {
        return None;
    }
    let offset = offset_text(ahead);
    let what = format!("the clocks of {meters} meters show the time of {offset}, not of {expected}");
    let remedy = format!(
        "if that is the plant's zone, name it with `hearth calendar set --zone ZONE`; if only the clocks have it, set \
         sanity.meter_zone {}",
        fixed_zone(ahead)
    );
    Some(warning(coded!(problem::MeterClocksInOtherZone { meters, offset, expected }), what, remedy))
}

/// `UTC+08:00`
fn offset_text(ahead_minutes: i64) -> String {
    let sign = if ahead_minutes < 0 { '-' } else { '+' };
    let minutes = ahead_minutes.abs();
    format!("UTC{sign}{:02}:{:02}", minutes / 60, minutes % 60)
}

/// What the setting has to be: a zone that is always ahead by so much. There are only such of whole hours, and their names have the
/// other sign.
fn fixed_zone(ahead_minutes: i64) -> String {
    match (ahead_minutes / 60, ahead_minutes % 60) {
        (0, 0) => "= \"UTC\"".to_owned(),
        (hours, 0) => format!("= \"Etc/GMT{:+}\"", -hours),
        _ => "to a zone with this offset".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fixed_zone_is_as_far_ahead_as_the_clocks() {
        for ahead in [-720, -60, 0, 60, 480, 840] {
            let name = fixed_zone(ahead);
            let zone = Zone::named(name.trim_matches(['=', ' ', '"'])).expect("a zone");
            assert_eq!(zone.minutes_ahead(1_767_225_600_000), ahead);
        }
        assert_eq!([-210, 0, 480].map(offset_text), ["UTC-03:30", "UTC+00:00", "UTC+08:00"]);
    }
}
