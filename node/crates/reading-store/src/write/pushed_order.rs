//! Which of two pushed readings of one slot is stored. Any node may take either, so the table decides.
//!
//! ```text
//!   1  one serial number under two device types:  the type with the higher precedence
//!   2  one device whose registers contradict the times, so that a gateway's clock is wrong:
//!        earlier but higher                        the stored reading stays
//!        later but lower, and flagged clock-off    the new reading
//!   3  otherwise                                   the earlier one
//! ```

use metering_model::meter::{DeviceType, Quality};

use super::last_readings::LastReading;

const REGISTERS: [&str; 3] = ["energy_joule", "cooling_energy_joule", "volume_millilitre"];

impl LastReading {
    /// Whether this pushed reading may take the slot of `stored` although it is not earlier.
    pub fn may_overrule(&self, stored: &Self) -> bool {
        let registers =
            [self.energy.zip(stored.energy), self.cooling.zip(stored.cooling), self.volume.zip(stored.volume)];
        let is_lower = registers.into_iter().flatten().any(|(new, stored)| new < stored);
        self.precedes(stored) || is_lower && Quality(self.quality).has(Quality::CLOCK_OFF)
    }

    /// Whether its device type has precedence over that of `other`.
    pub fn precedes(&self, other: &Self) -> bool {
        self.device.zip(other.device).is_some_and(|(device, other)| device.precedes(other))
    }
}

/// The condition in SQL under which a new pushed reading replaces the row of its slot.
pub(super) fn replaces() -> String {
    let any_register = |sign: char| {
        let comparisons = REGISTERS.map(|column| format!("{{new:{column}}} {sign} reading.{column}"));
        format!("({{new:identity}} = reading.identity AND ({})) IS TRUE", comparisons.join(" OR "))
    };
    let is_higher = any_register('>');
    let is_lower = any_register('<');
    let is_flagged = format!("{{new:quality}} & {}", Quality::CLOCK_OFF.0);
    // A spool that is replayed has the stored telegram with the values that it had before a redecode.
    let is_other = "({new:read_at} <> reading.read_at OR NOT ({new:raw} <=> reading.raw))";
    let by_time = format!(
        "NOT ({is_higher}) AND ({{new:read_at}} < reading.read_at OR {is_flagged} AND {is_lower} AND {is_other})"
    );
    let shares_number = "LENGTH({new:identity}) = 16 AND LENGTH(reading.identity) = 16 \
                         AND LEFT({new:identity}, 8) = LEFT(reading.identity, 8)";
    let new_type = precedence("{new:identity}");
    let stored_type = precedence("reading.identity");
    format!("IF({shares_number} AND {new_type} <> {stored_type}, {new_type} > {stored_type}, {by_time})")
}

/// [`DeviceType::precedence`] of an identity, in SQL.
fn precedence(identity: &str) -> String {
    let preferred = (0..=u8::MAX).map(DeviceType).filter(|device_type| device_type.precedence() > 0);
    let cases: String = preferred.map(|it| format!(" WHEN '{:02X}' THEN {}", it.0, it.precedence())).collect();
    format!("(CASE RIGHT({identity}, 2){cases} ELSE 0 END)")
}
