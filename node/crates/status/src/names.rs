//! Lines, meters and nodes as people call them.

use base::timetable::Zone;
use metering_model::meter::{LineId, MeterId, NodeId};
use plant_state::{State, UnixMillis};

/// A meter that was removed is shown as #ID.
pub fn meter_name(state: &State, meter: MeterId) -> String {
    state.registry.meters.get(&meter).map_or_else(|| format!("#{meter}"), |meter| meter.name.clone())
}

/// A line that was removed is shown as #ID.
pub fn line_name(state: &State, line: LineId) -> String {
    state.registry.lines.get(&line).map_or_else(|| format!("#{line}"), |line| line.spec.name.clone())
}

/// A node that was removed is shown as #ID.
pub fn member_name(state: &State, node: NodeId) -> String {
    state.membership.members.get(&node).map_or_else(|| format!("#{node}"), |member| member.name.clone())
}

/// `2026-11-23 09:00:00 UTC`
pub fn utc_text(unix_ms: u64) -> String {
    let stamp = i64::try_from(unix_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    stamp.unwrap_or_default().strftime("%Y-%m-%d %H:%M:%S UTC").to_string()
}

/// `2026-11-23 17:00 Asia/Shanghai`
pub fn plant_time(moment: UnixMillis, zone: &str) -> String {
    let (zone, name) = Zone::named(zone).map_or_else(|_| (Zone::or_utc("UTC"), "UTC"), |known| (known, zone));
    zone.civil(moment.0).map(|time| format!("{} {name}", time.strftime("%F %H:%M"))).unwrap_or_default()
}
