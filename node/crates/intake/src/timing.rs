//! When the values of a message were true. A gateway may pass it on days later, so its own time counts where it has one.

use std::time::Duration;

use base::clock::millis;
use base::config::Config;
use base::timetable::Zone;
use protocol::heard::{Heard, Time};

use crate::validate::meant;

/// A message may be so old, unless readings stay in the database for less.
const AGE_MAX: Duration = Duration::from_secs(62 * 24 * 3_600);
/// A gateway's clock may be ahead by so much, ms. Its messages then count from their arrival.
const AHEAD_MAX_MS: u64 = 10 * 60_000;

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

/// Why a message has no time: a code and its text.
pub(crate) type Undated = (&'static str, String);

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
    pub(crate) arrived_at: u64,
    pub(crate) oldest: u64,
}

impl Calendar {
    pub(crate) fn moment(&self, heard: &Heard) -> Result<u64, Undated> {
        let time = match heard.measured_at {
            Time::Unknown if self.time_source != TimeSource::Live => heard.heard_at,
            measured => measured,
        };
        let latest = self.arrived_at.saturating_add(AHEAD_MAX_MS);
        let moment = match time {
            Time::Unknown if self.time_source == TimeSource::Stated => {
                let text = "a message without a time may have waited at the broker: publish it with a time, or with QoS 0 and not retained";
                return Err(("time-missing", text.to_owned()));
            }
            Time::Unknown => self.arrived_at,
            Time::Utc(ms) => u64::try_from(ms).unwrap_or_default(),
            Time::Local(shown) => {
                let [first, again] = meant(shown, &self.zone);
                again.filter(|again| *again <= latest).or(first).unwrap_or_default()
            }
        };
        if moment > latest {
            return Err((
                "time-ahead",
                format!("its time {time} is in the future: set the gateway's clock, or the line's zone="),
            ));
        }
        if moment < self.oldest {
            let days = self.arrived_at.saturating_sub(self.oldest) / 86_400_000;
            return Err((
                "time-too-old",
                format!("its time {time} is more than {days} days ago: set the gateway's clock"),
            ));
        }
        Ok(moment.min(self.arrived_at))
    }
}
