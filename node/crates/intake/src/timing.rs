//! When the values of a message were true. A gateway may pass it on days later, so its own time counts where it has one.

use std::time::Duration;

use base::clock::millis;
use base::config::Config;
use base::timetable::Zone;
use meter_protocols::MissReason;
use meter_protocols::decoded::Values;
use meter_protocols::dialogue::LineFault;
use meter_protocols::heard::{Heard, Time};
use meter_protocols::pushed::Unread;

use crate::discards::Discard;
use crate::validate::meant;

/// A message may be so old, unless readings stay in the database for less.
const AGE_MAX: Duration = Duration::from_secs(62 * 24 * 3_600);
/// A gateway's clock may be ahead by so much, ms. Its messages then count from their arrival.
pub(crate) const AHEAD_MAX_MS: u64 = 10 * 60_000;

/// What dates the messages of a delivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimeSource {
    /// They arrive as they are heard, so the receiver's clock does not matter.
    Live,
    /// Their own time, or else their arrival.
    StatedOrArrival,
    /// They may have waited for long, so those without a time are refused.
    Stated,
}

/// The moment before which no message is taken, Unix ms.
pub fn oldest_taken(config: &Config, now: u64) -> u64 {
    let stay = config.mysql.readings_stay();
    now.saturating_sub(millis(if stay.is_zero() { AGE_MAX } else { stay.min(AGE_MAX) }))
}

/// Dates the messages of one delivery. Moments are Unix ms.
#[derive(Debug)]
pub(crate) struct Calendar {
    pub(crate) time_source: TimeSource,
    /// Of times that name none.
    pub(crate) zone: Zone,
    /// Whether the line names that zone, which is otherwise the plant's.
    pub(crate) is_zone_named: bool,
    pub(crate) arrived_at: u64,
    pub(crate) oldest: u64,
}

impl Calendar {
    fn time(&self, heard: &Heard) -> Time {
        match heard.measured_at {
            Time::Unknown if self.time_source != TimeSource::Live => heard.heard_at,
            measured => measured,
        }
    }

    const fn latest(&self) -> u64 {
        self.arrived_at.saturating_add(AHEAD_MAX_MS)
    }

    /// The moment that a message states, if that counts.
    pub(crate) fn stated(&self, heard: &Heard) -> Option<u64> {
        match self.time(heard) {
            Time::Unknown => None,
            Time::Utc(ms) => Some(u64::try_from(ms).unwrap_or_default()),
            Time::Local(shown) => {
                let [first, again] = meant(shown, &self.zone);
                Some(again.filter(|again| *again <= self.latest()).or(first).unwrap_or_default())
            }
        }
    }

    /// The same, if its distance from the arrival says something of its gateway's clock. Values that are measured on the hour are
    /// rightly reported hours later, so a zone that is named for them is believed, unless it puts them into the future.
    pub(crate) fn comparable(&self, heard: &Heard) -> Option<u64> {
        let is_believed = match heard.measured_at {
            Time::Unknown => false,
            Time::Local(_) => self.is_zone_named,
            Time::Utc(_) => true,
        };
        self.stated(heard).filter(|stated| !is_believed || *stated > self.latest())
    }

    /// How far its zone is ahead of UTC, ms.
    pub(crate) fn zone_ahead_ms(&self) -> i64 {
        self.zone.minutes_ahead(self.arrived_at) * 60_000
    }

    /// When a message was heard that has `stated` so.
    pub(crate) fn moment(&self, heard: &Heard, stated: Option<u64>) -> Result<u64, Discard> {
        if stated.is_none() && self.time_source == TimeSource::Stated {
            let why = "a message without a time may have waited at the broker: publish it with a time, or with QoS 0 and not retained";
            return Err(Discard::refused("time-missing", why.to_owned()));
        }
        let moment = stated.unwrap_or(self.arrived_at);
        let time = self.time(heard);
        if moment > self.latest() {
            let why = format!("its time {time} is in the future: set the gateway's clock, or the line's zone=");
            return Err(Discard::refused("time-ahead", why));
        }
        if moment < self.oldest {
            let days = self.arrived_at.saturating_sub(self.oldest) / 86_400_000;
            let why = format!("its time {time} is more than {days} days ago: set the gateway's clock");
            return Err(Discard::refused("time-too-old", why));
        }
        Ok(moment.min(self.arrived_at))
    }
}

/// When the `values` of a message were true, if they are dated and not those of the moment at which it was heard. `zone` is that
/// of the meter's clock.
pub(crate) fn measured_at(values: &Values, heard_at: u64, oldest: u64, zone: &Zone) -> Result<Option<u64>, Unread> {
    let Some(date) = values.measured_at else { return Ok(None) };
    let [moment, _] = meant(date, zone);
    let remedy = match moment {
        Some(moment) if moment < oldest => "which are too old to be stored: set the meter to send current ones",
        Some(moment) if moment <= heard_at.saturating_add(AHEAD_MAX_MS) => return Ok(Some(moment.min(heard_at))),
        _ => "which is after it was heard: set the meter's clock, or sanity.meter_zone",
    };
    let detail = format!("it has only the values of {date}, {remedy}");
    Err(Unread::missed(MissReason::Line(LineFault::NoMainRegister), detail))
}
