//! The time of an uplink that several clocks have stamped. That of a gateway is often wrong.

use super::{Reception, Time};

/// The time of that one of the `servers` with which most clocks agree; of equals, the first. Without any, the time of the
/// majority of gateways, which is unknown if there is none.
pub(super) fn agreed(servers: &[Time], receptions: &[Reception]) -> Time {
    let gateways = || receptions.iter().map(|reception| reception.heard_at.if_set()).filter(Time::is_known);
    let votes =
        |time: &Time| servers.iter().copied().chain(gateways()).filter(|other| time.agrees_with(*other)).count();
    let of_servers = servers.iter().copied().filter(Time::is_known).rev().max_by_key(votes);
    let voters = gateways().count();
    of_servers.or_else(|| gateways().find(|time| 2 * votes(time) > voters)).unwrap_or_default()
}
