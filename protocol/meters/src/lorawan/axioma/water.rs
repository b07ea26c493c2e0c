//! The Qalcosonic W1 and F1. Volumes are litres.
//!
//! ```text
//!   short      clock status volume 2 bytes?                                                     9 or 11 bytes
//!   basic      clock status volume | 6 earlier volumes | period                                 37
//!   extended   clock status volume temperature(2)? | logged time, volume | differences(2) ..    usually 47 or 48
//!   enhanced   01 clock status | volume at 01:00 of yesterday | 23 differences of 14 bits       51 or 52
//! ```

use std::ops::RangeInclusive;

use super::{DAY, LITRE, LOG_AGES, Message, Numbers, PERIODS};
use crate::decoded::Values;
use crate::lorawan::refusal::Refusal;
use metering_model::meter::{Quality, Quantity};

/// The display has nine digits.
const VOLUMES: RangeInclusive<i64> = 0..=999_999_999;
/// The years 2015 to 2069. Only a payload without a second time needs a clock that has been set.
const CLOCKS: RangeInclusive<i64> = 1_420_070_400..=3_155_759_999;
/// The most litres between the end of the log and now: two of its differences.
const MOST_UNLOGGED: i64 = 2 * 0xFFFF;
/// Bits of the status that the meter never sets.
const UNUSED_STATUS: u8 = 0x03;
/// Where the log begins without and with a temperature.
const LOG: usize = 9;
const LOG_BEHIND_TEMPERATURE: usize = 11;
/// Bytes of its time and volume.
const LOG_HEAD: usize = 8;

pub(in crate::lorawan) fn read(profile: &str, payload: &[u8]) -> Result<Values, Refusal> {
    let numbers = Numbers(payload);
    let message = match payload.len() {
        9 | 11 => short(numbers),
        37 => basic(numbers).or_else(|_| extended(numbers)),
        51 | 52 => enhanced(numbers).or_else(|refusal| extended(numbers).map_err(|_| refusal)),
        17.. => extended(numbers),
        length => Err(Refusal::Length(length, vec![11, 37, 47, 51])),
    };
    Ok(message?.finish(profile))
}

fn message(clock: i64, status_at: usize, litres: i64, numbers: Numbers<'_>) -> Result<Message, Refusal> {
    if !VOLUMES.contains(&litres) {
        return Err(Refusal::Corrupt("its volume has more digits than the meter"));
    }
    let values = vec![(Quantity::Volume, litres * LITRE)];
    Ok(Message { clock, status: Some(numbers.status(status_at)), values, ..Message::default() })
}

/// The part that all formats but the enhanced one begin with.
fn current(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    message(numbers.long(0), 4, numbers.long(5), numbers)
}

/// `message`, if it is believable without a log to compare it with.
fn by_itself(message: Message) -> Result<Message, Refusal> {
    let has_sound_status = message.status.is_some_and(|status| status.0 & UNUSED_STATUS == 0);
    let is_sound = has_sound_status && CLOCKS.contains(&message.clock);
    if is_sound { Ok(message) } else { Err(Refusal::Corrupt("its time or its status is none of this meter")) }
}

fn short(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    by_itself(current(numbers)?)
}

fn basic(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    if !PERIODS.contains(&numbers.long(33)) {
        return Err(Refusal::Corrupt("its log has no period"));
    }
    Ok(Message { doubts: against_log(numbers.long(5), numbers.long(9))?, ..current(numbers)? })
}

fn extended(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    let has_log =
        |at: &usize| at + LOG_HEAD <= numbers.0.len() && LOG_AGES.contains(&(numbers.long(0) - numbers.long(*at)));
    let mut logs = [LOG, LOG_BEHIND_TEMPERATURE].into_iter().filter(has_log);
    let first = logs.next().ok_or(Refusal::Corrupt("the time of its log does not fit its clock"))?;
    // A temperature and half of a time can look like a time. The volumes decide then.
    with_log(numbers, first).or_else(|refusal| with_log(numbers, logs.next().ok_or(refusal)?))
}

fn with_log(numbers: Numbers<'_>, log: usize) -> Result<Message, Refusal> {
    let differences = (log + LOG_HEAD..numbers.0.len() - 1).step_by(2).map(|at| numbers.unsigned(at, 2));
    let logged = numbers.long(log + 4) + differences.sum::<i64>();
    let mut message = Message { doubts: against_log(numbers.long(5), logged)?, ..current(numbers)? };
    if log == LOG_BEHIND_TEMPERATURE {
        message.values.push((Quantity::SupplyTemp, numbers.temperature(LOG)));
    }
    Ok(message)
}

/// The doubt about a `current` volume, by the last `logged` one. Water that ran backwards can leave it a little lower.
fn against_log(current: i64, logged: i64) -> Result<Quality, Refusal> {
    if (current - logged).abs() > MOST_UNLOGGED {
        return Err(Refusal::Corrupt("its volume does not continue its log"));
    }
    Ok(if current < logged { Quality::IMPLAUSIBLE } else { Quality::default() })
}

/// The volume at the midnight that began the day of its clock.
fn enhanced(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    const DIFFERENCES: usize = 23;
    const BITS: usize = 14;
    const FIRST: usize = 10;
    const LAST: usize = 50;
    let version = numbers.unsigned(0, 1) as u8;
    if version != 1 {
        return Err(Refusal::Kind(0, version));
    }
    // The six bits behind the differences scale them, in a way that is not published.
    let last = numbers.unsigned(LAST, 1) as u8;
    if last >> 2 != 0 {
        return Err(Refusal::Kind(LAST, last));
    }
    let difference = |nth: usize| numbers.unsigned(FIRST + nth * BITS / 8, 3) >> (nth * BITS % 8) & ((1 << BITS) - 1);
    let litres = numbers.long(6) + (0..DIFFERENCES).map(difference).sum::<i64>();
    let clock = numbers.long(1);
    by_itself(Message { logged_at: Some(clock - clock % DAY), ..message(clock, 5, litres, numbers)? })
}
