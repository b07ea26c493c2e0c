//! Settings of how lines are used and readings judged.

use std::net::IpAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::{WrongSetting, at_least_one};
use super::days;
use crate::timetable::{NoSuchZone, Zone};

settings! {
    /// Reading the meters on this node's lines.
    pub struct Polling {
        /// The local address from which this node connects to gateways; absent: the system chooses.
        source: Option<IpAddr> = None,
        /// How long connecting to a gateway may take.
        connect_timeout: Duration as "crate::durations" = Duration::from_secs(3),
        /// Attempts to read a meter in one slot, including retries, before the slot is missed.
        attempts_per_slot: u32 = 3,
        /// A meter that did not answer in this many slots in a row is silent, and is polled with backoff.
        silent_after: u32 = 3,
        /// A silent meter is still asked in one of this many slots.
        silent_probe_slots: u32 = 16,
        /// The share of a line's time that its silent meters may take together, percent.
        silent_share_percent: u32 = 20,
        /// The share of a line's time that is kept free for commands, percent. Load is calculated with the rest.
        command_share_percent: u32 = 5,
        /// Meters that are due at the same moment are read one after the other within this share of the time in which they are on time, percent.
        spread_percent: u32 = 2,
        /// But within this time at most.
        spread_max: Duration as "crate::durations" = Duration::from_secs(10),
    }
    unlisted {
        /// The longest pause before a line that is down is opened again.
        reconnect_max: Duration as "crate::durations" = Duration::from_secs(30),
        /// Lines that a node gets at once are opened within this time.
        start_spread: Duration as "crate::durations" = Duration::from_secs(3),
    }
    fixed {
        /// How long a line may take to stop.
        stop_limit: Duration = Duration::from_secs(10),
        /// How often a line without a lease asks for it.
        lease_look: Duration = Duration::from_millis(100),
        /// Added to the time that a transmission takes when the lease is asked whether there is time for it.
        speak_margin: Duration = Duration::from_millis(20),
        /// Added to the pause that ends a frame on a serial port, because adapters deliver bytes in pieces.
        gap_allowance: Duration = Duration::from_millis(50),
        /// A gateway that acknowledges no packet for this long is down, and what was not sent by then never is. A
        /// transmission to a gateway therefore needs a lease that lasts this much longer.
        unacked_limit: Duration = Duration::from_secs(1),
        /// Pause before a release is proposed again.
        release_retry: Duration = Duration::from_millis(500),
    }
}

settings! {
    /// DTUs (dial-in gateways), on all ports.
    pub struct Units {
        /// A DTU that acknowledges no packet for this long is disconnected. Must stay well below the lease of 4 s.
        unacked_limit: Duration as "crate::durations" = Duration::from_millis(2_500),
    }
    fixed {
        /// The most pieces of a unit's answer that wait for its line; further ones are dropped, and the meter is asked again.
        pieces: usize = 64,
    }
}

settings! {
    /// Past daily and monthly values that the database lacks, taken from the meters' own memory.
    pub struct Backfill {
        /// How many days back values are asked for, but never further than `mysql.retention`. 0 switches backfill off.
        days: u32 = 400,
        /// The most past values taken from one ordinary answer. The rest comes with later ones, monthly values first.
        per_answer: u32 = 2,
        /// The share of a line's time that asking for past values may take, percent.
        share_percent: u32 = 10,
        /// How often one value is asked for without success before it is given up.
        attempts: u32 = 3,
    }
    unlisted {
        /// How often a node asks the leader which values its meters lack.
        ask_every: Duration as "crate::durations" = Duration::from_secs(600),
    }
    fixed {
        /// The most meters in one question to the leader.
        meters_per_ask: usize = 500,
        /// The most values in one answer of the leader: monthly before daily, the newest first.
        freezes_per_ask: u32 = 2_000,
        /// How long the leader's statement may take.
        statement_timeout: Duration = Duration::from_secs(10),
    }
}

settings! {
    /// Thresholds of the quality flags (docs/reference/quality-flags.md). A flagged reading is still stored.
    pub struct Sanity {
        /// A meter's clock may be off by this much.
        clock_limit: Duration as "crate::durations" = Duration::from_secs(10 * 60),
        /// The time zone of the meters' clocks, for example `Asia/Shanghai`; absent: the plant's. Meters that keep winter time
        /// all year need a fixed one: `Etc/GMT-1` is an hour ahead of UTC.
        meter_zone: Option<String> = None,
        /// The most heat or cold that any connection takes, kW. A register that grew faster has jumped.
        power_max_kw: u32 = 100_000,
        /// The most water that any connection takes, m3/h.
        flow_max_m3h: u32 = 5_000,
        /// A register has also jumped if it grew this many times faster than the meter's own power or flow within a day.
        own_factor: u32 = 20,
        /// That comparison is made only above this power, kW.
        own_power_floor_kw: u32 = 1_000,
        /// And only above this flow, m3/h.
        own_flow_floor_m3h: u32 = 50,
    }
}

impl Polling {
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        let kept = self.silent_share_percent.saturating_add(self.command_share_percent);
        if kept >= 100 {
            let remedy = "with polling.silent_share_percent has to be less than 100: readings need the rest";
            return Err(WrongSetting::new("polling.command_share_percent", self.command_share_percent, remedy));
        }
        at_least_one("polling.attempts_per_slot", self.attempts_per_slot)
    }
}

impl Backfill {
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.ask_every.is_zero() {
            return Err(WrongSetting::new("backfill.ask_every", "0s", "has to be longer"));
        }
        if !(1..=100).contains(&self.share_percent) {
            let remedy = "has to be 1 to 100; backfill.days = 0 switches it off";
            return Err(WrongSetting::new("backfill.share_percent", self.share_percent, remedy));
        }
        at_least_one("backfill.per_answer", self.per_answer)?;
        at_least_one("backfill.attempts", self.attempts)
    }

    /// The same settings, but for days that `retention` keeps: older rows are dropped. A retention of 0 keeps all.
    pub fn within(&self, retention: Duration) -> Self {
        let kept = u32::try_from(retention.as_secs() / days(1).as_secs()).unwrap_or(u32::MAX);
        let days = if retention.is_zero() { self.days } else { self.days.min(kept) };
        Self { days, ..self.clone() }
    }

    /// How far back values are asked for.
    pub fn reach(&self) -> Duration {
        days(self.days.into())
    }
}

impl Sanity {
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if let Some(Err(NoSuchZone(name))) = self.meter_zone.as_deref().map(Zone::named) {
            let remedy = "is no time zone: name one such as Asia/Shanghai, Europe/Berlin or UTC";
            return Err(WrongSetting::new("sanity.meter_zone", format!("{name:?}"), remedy));
        }
        at_least_one("sanity.own_factor", self.own_factor)?;
        let bounds = [
            ("sanity.own_power_floor_kw", self.own_power_floor_kw, "sanity.power_max_kw", self.power_max_kw),
            ("sanity.own_flow_floor_m3h", self.own_flow_floor_m3h, "sanity.flow_max_m3h", self.flow_max_m3h),
        ];
        for (key, floor, bound_key, bound) in bounds {
            at_least_one(bound_key, bound)?;
            at_least_one(key, floor)?;
            if floor > bound {
                return Err(WrongSetting::new(key, floor, format!("has to be at most {bound_key} = {bound}")));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_older_than_the_database_keeps_are_not_asked_for() {
        let reach = |retention| Backfill::default().within(days(retention)).reach();
        assert_eq!([reach(401), reach(30)], [days(400), days(30)]);
        assert_eq!(reach(0), days(400), "a retention of 0 keeps everything");
    }
}
