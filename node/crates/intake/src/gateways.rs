//! What this node knows of the gateways of one source: when they deliver, whether it can be read, and whether their clocks are right.
//! Whoever makes a delivery counts as a gateway too, under the name of its token or line. Moments are Unix ms.

use std::collections::HashMap;

use api_messages::peer::{GatewayReport, UnreadableStreak};
use metering_model::meter::LineId;
use roaring::RoaringTreemap;

use crate::clocks::TOLERANCE_MS;
use crate::lag::{CLOCK_KNOWN_MS, Lag};

/// Gateways, at most. Further ones deliver, but are not listed.
const GATEWAYS_MAX: usize = 5_000;
/// A gateway that a network server names is regular after so many uplinks without a silence between them.
const REGULAR_UPLINKS: u32 = 24;
/// So many refused messages in a row are a problem.
const UNREADABLE_LASTING: u64 = 5;
/// Or so many damaged ones: every receiver hears some.
const DAMAGED_LASTING: u64 = 100;

#[derive(Debug, Default)]
pub(crate) struct Gateways {
    all: Vec<Gateway>,
    numbers: HashMap<String, u16>,
}

#[derive(Debug, Default)]
pub(crate) struct Gateway {
    pub(crate) name: String,
    /// When the last message that it has heard arrived.
    last_delivery: u64,
    /// The ids of the meters that it has heard.
    pub(crate) meters: RoaringTreemap,
    /// Of one that a network server names: its uplinks since its last silence.
    uplinks: Option<u32>,
    pub(crate) clock: Clock,
    pub(crate) lag: Lag,
    last_readable: u64,
    unreadable: Unreadable,
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Clock {
    checked_at: u64,
    /// 0 if it was right.
    ahead_ms: i64,
    /// Whether another gateway has shown that, so that its times are corrected.
    is_measured: bool,
}

/// Messages that were refused before they could be decoded.
#[derive(Debug, Clone, Default)]
pub(crate) struct Unreadable {
    malformed: u64,
    damaged: u64,
    /// Of the last one.
    code: &'static str,
    last_at: u64,
}

impl Gateways {
    /// Adds a gateway that is new; `None` if there is no room for it.
    pub(crate) fn number(&mut self, name: &str) -> Option<u16> {
        if let Some(number) = self.numbers.get(name) {
            return Some(*number);
        }
        let number = u16::try_from(self.all.len()).ok().filter(|_| self.all.len() < GATEWAYS_MAX)?;
        self.all.push(Gateway { name: name.to_owned(), ..Gateway::default() });
        self.numbers.insert(name.to_owned(), number);
        Some(number)
    }

    pub(crate) fn get(&self, number: u16) -> Option<&Gateway> {
        self.all.get(usize::from(number))
    }

    pub(crate) fn get_mut(&mut self, number: u16) -> Option<&mut Gateway> {
        self.all.get_mut(usize::from(number))
    }

    pub(crate) fn named(&mut self, name: &str) -> Option<&mut Gateway> {
        let number = self.number(name)?;
        self.get_mut(number)
    }

    pub(crate) fn reports(&self, source: LineId) -> impl Iterator<Item = GatewayReport> {
        self.all.iter().map(move |gateway| gateway.report(source))
    }
}

impl Gateway {
    pub(crate) fn heard(&mut self, arrived_at: u64) {
        self.last_delivery = self.last_delivery.max(arrived_at);
    }

    /// A network server names every gateway that has heard an uplink: also a stranger's, and a distant one by chance.
    pub(crate) fn heard_uplink(&mut self, arrived_at: u64, silent_after_ms: u64) {
        let was_silent = arrived_at.saturating_sub(self.last_delivery) > silent_after_ms;
        let before = self.uplinks.filter(|_| !was_silent).unwrap_or(0);
        self.uplinks = Some(before.saturating_add(1));
        self.heard(arrived_at);
    }

    pub(crate) fn delivered_readable(&mut self, arrived_at: u64) {
        self.last_readable = arrived_at;
        self.unreadable = Unreadable::default();
    }

    pub(crate) fn delivered_unreadable(&mut self, more: &Unreadable) {
        if more.malformed + more.damaged > 0 {
            let malformed = self.unreadable.malformed + more.malformed;
            let damaged = self.unreadable.damaged + more.damaged;
            self.unreadable = Unreadable { malformed, damaged, ..more.clone() };
        }
    }

    /// When its clock was last judged, and how far it is ahead. A comparison with another clock counts before its lag.
    fn clock_error(&self) -> (u64, i64) {
        let Clock { checked_at, ahead_ms, .. } = self.clock;
        if ahead_ms != 0 && self.lag.judged_at < checked_at + CLOCK_KNOWN_MS {
            (checked_at, ahead_ms)
        } else if self.lag.ahead_ms != 0 {
            (self.lag.judged_at, self.lag.ahead_ms)
        } else {
            (checked_at.max(self.lag.judged_at), 0)
        }
    }

    fn report(&self, source: LineId) -> GatewayReport {
        let (clock_checked_at, clock_ahead_ms) = self.clock_error();
        GatewayReport {
            line: source.0,
            name: self.name.clone(),
            last_delivery: self.last_delivery,
            meters: serialized(&self.meters),
            is_irregular: self.uplinks.is_some_and(|uplinks| uplinks < REGULAR_UPLINKS),
            clock_checked_at,
            clock_ahead_ms,
            last_readable: self.last_readable,
            unreadable: self.unreadable.streak(),
        }
    }
}

pub(crate) fn serialized(meters: &RoaringTreemap) -> Vec<u8> {
    let mut bytes = Vec::new();
    meters.serialize_into(&mut bytes).expect("writing into a Vec cannot fail");
    bytes
}

impl Unreadable {
    pub(crate) const fn add(&mut self, code: &'static str, is_damaged: bool, arrived_at: u64) {
        if is_damaged {
            self.damaged += 1;
        } else {
            self.malformed += 1;
        }
        self.code = code;
        self.last_at = arrived_at;
    }

    /// A few damaged telegrams are noise, and none.
    fn streak(&self) -> Option<UnreadableStreak> {
        let is_lasting = self.malformed >= UNREADABLE_LASTING || self.damaged >= DAMAGED_LASTING;
        let messages = self.malformed + self.damaged;
        let streak = UnreadableStreak { messages, is_lasting, last_at: self.last_at, code: self.code.to_owned() };
        (is_lasting || self.malformed > 0).then_some(streak)
    }
}

impl Clock {
    /// By a message that it has `stated` a time for, of which the network server knows the `true_time`.
    pub(crate) fn compare(&mut self, stated: i64, true_time: i64, now: u64) {
        let ahead_ms = stated.saturating_sub(true_time);
        let ahead_ms = if ahead_ms.unsigned_abs() > TOLERANCE_MS { ahead_ms } else { 0 };
        *self = Self { checked_at: now, ahead_ms, is_measured: false };
    }

    /// By a message that it has `stated` a time for. An earlier time than the arrival says nothing: the message may have waited.
    pub(crate) fn compare_with_arrival(&mut self, stated: u64, arrived_at: u64) {
        let latest = arrived_at + TOLERANCE_MS;
        if stated > latest {
            let ahead_ms = (stated - arrived_at).cast_signed();
            *self = Self { checked_at: arrived_at, ahead_ms, is_measured: false };
            return;
        }
        let was_ahead = self.ahead_ms > 0 && self.checked_at < arrived_at;
        let has_caught_up = stated + self.correction(arrived_at) > latest;
        if was_ahead || has_caught_up {
            *self = Self { checked_at: arrived_at, ..Self::default() };
        }
    }

    /// By another gateway's copy of a telegram.
    pub(crate) const fn measure(&mut self, behind_ms: u64, now: u64) {
        *self = Self { checked_at: now, ahead_ms: -behind_ms.cast_signed(), is_measured: true };
    }

    /// What has to be added to its times, ms.
    pub(crate) const fn correction(&self, now: u64) -> u64 {
        if self.is_measured && now < self.checked_at + CLOCK_KNOWN_MS { self.ahead_ms.unsigned_abs() } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;
    const NOW: u64 = 1_000 * HOUR;

    #[test]
    fn a_slow_clock_is_corrected_until_it_has_caught_up_or_a_day_has_passed() {
        let mut clock = Clock::default();
        clock.measure(2 * HOUR, NOW);
        clock.compare_with_arrival(NOW - HOUR, NOW + HOUR);
        assert_eq!([NOW + HOUR, NOW + CLOCK_KNOWN_MS].map(|now| clock.correction(now)), [2 * HOUR, 0]);
        clock.compare_with_arrival(NOW + 2 * HOUR, NOW + 2 * HOUR);
        assert_eq!((clock.correction(NOW + 2 * HOUR), clock.ahead_ms), (0, 0));
    }

    #[test]
    fn a_fast_clock_is_named_until_a_later_delivery_has_no_time_in_the_future() {
        let mut clock = Clock::default();
        clock.compare_with_arrival(NOW + HOUR, NOW);
        clock.compare_with_arrival(NOW - HOUR, NOW);
        assert_eq!((clock.ahead_ms, clock.correction(NOW)), (3_600_000, 0));
        clock.compare_with_arrival(NOW, NOW + 1);
        assert_eq!(clock.ahead_ms, 0);
    }

    #[test]
    fn a_lorawan_gateway_is_regular_after_many_uplinks_and_irregular_again_after_a_silence() {
        let mut gateway = Gateway::default();
        let mut is_irregular_after = |hour: u64| {
            gateway.heard_uplink(NOW + hour * HOUR, 3 * HOUR);
            gateway.report(LineId(1)).is_irregular
        };
        assert_eq!((0..30).filter(|hour| is_irregular_after(*hour)).count(), 23);
        assert!(is_irregular_after(34));
    }

    #[test]
    fn damaged_telegrams_are_noise_until_nothing_else_comes_for_long() {
        let mut unreadable = Unreadable::default();
        (1..DAMAGED_LASTING).for_each(|_| unreadable.add("bad-checksum", true, NOW));
        assert_eq!(unreadable.streak(), None);
        unreadable.add("bad-checksum", true, NOW);
        assert!(unreadable.streak().is_some_and(|streak| streak.is_lasting));
    }
}
