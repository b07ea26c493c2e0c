//! Finds a gateway whose clock is behind, by a telegram that another gateway has delivered with a later time.
//!
//! ```text
//!   gateway A    06:15  100 kWh                08:15  telegram T, 120 kWh
//!   gateway B    06:14  telegram T, 120 kWh                                  -->  B is 2 h 1 min behind
//! ```
//!
//! An idle meter may repeat its bytes, so equal telegrams alone prove nothing. They are one transmission if the register was
//! still lower at the earlier time, or if they have a message counter and arrived together. The later time is then the true one:
//! a clock that is ahead shows itself by dating messages after their arrival.

use std::num::NonZeroU32;

use meter_protocols::decoded::Values;
use metering_model::meter::ExtraQuantity;
use metering_model::meter::Quantity;

/// Clocks that differ by no more than this agree, ms. A repeater delays a telegram by less.
pub(crate) const TOLERANCE_MS: u64 = 2 * 60_000;
/// The copies of one transmission arrive within this time, s.
const ARRIVAL_SPREAD_S: u32 = 60;

/// The main register of a message, in few bytes. Close values may be equal here, but their order is never reversed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Level {
    /// Which register it is, in which unit and by which profile.
    form: NonZeroU32,
    /// The bits of the value as `f32`, which rise with it.
    value: u32,
}

impl Level {
    pub(crate) fn of_meter(values: &Values) -> Option<Self> {
        let reading = &values.decoded.reading;
        let mut registers = (1..).zip([Quantity::Energy, Quantity::CoolingEnergy, Quantity::Volume]);
        registers.find_map(|(register, quantity)| {
            Self::new(reading.shape.0.wrapping_add(register), reading.value(quantity)?)
        })
    }

    pub(crate) fn of_allocator(values: &Values) -> Option<Self> {
        Self::new(u32::MAX, values.extra(ExtraQuantity::AllocatorUnits)?)
    }

    pub(crate) fn new(form: u32, value: i64) -> Option<Self> {
        let value = u64::try_from(value).ok()? as f32;
        Some(Self { form: NonZeroU32::new(form)?, value: value.to_bits() })
    }

    pub(crate) fn is_below(self, other: Self) -> bool {
        self.form == other.form && self.value < other.value
    }
}

/// One telegram at one gateway. Moments are Unix seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Sighting {
    /// The digest of its bytes.
    pub(crate) telegram: u32,
    pub(crate) gateway: u16,
    /// By the gateway's clock, without any correction.
    pub(crate) heard_at: u32,
    pub(crate) arrived_at: u32,
    /// Whether `heard_at` is by the gateway's clock, and not by the node's.
    pub(crate) has_clock: bool,
    pub(crate) has_counter: bool,
}

/// How far a comparison shows a gateway's clock to be behind; 0 if the clock is right.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ClockLag {
    pub(crate) gateway: u16,
    pub(crate) behind_ms: u64,
}

/// What is remembered of one meter.
#[derive(Debug, Clone, Default)]
pub(crate) struct Sightings {
    /// The last telegram with the highest register.
    newest: Option<(Sighting, Level)>,
    /// The latest time at which the register was lower, and by which gateway's clock.
    lower: Option<(u32, u16)>,
}

impl Sightings {
    /// The lags of the clocks of `seen` and of the gateway that has delivered the same telegram, if there is one.
    pub(crate) fn compare(&mut self, seen: Sighting) -> Vec<ClockLag> {
        let is_copy = |known: &Sighting| known.telegram == seen.telegram && known.gateway != seen.gateway;
        let Some((known, _)) = self.newest.as_mut().filter(|(known, _)| is_copy(known)) else { return Vec::new() };
        let (early, late) = if seen.heard_at < known.heard_at { (seen, *known) } else { (*known, seen) };
        *known = late;
        let behind_ms = u64::from(late.heard_at - early.heard_at) * 1_000;
        if behind_ms <= TOLERANCE_MS {
            let right = [early, late].into_iter().filter(|sighting| sighting.has_clock);
            return right.map(|sighting| ClockLag { gateway: sighting.gateway, behind_ms: 0 }).collect();
        }
        let was_lower = self.lower.is_some_and(|(at, gateway)| at >= early.heard_at && gateway != early.gateway);
        let arrived_together = seen.has_counter && early.arrived_at.abs_diff(late.arrived_at) <= ARRIVAL_SPREAD_S;
        let is_proven = early.has_clock && (was_lower || arrived_together);
        Vec::from_iter(is_proven.then_some(ClockLag { gateway: early.gateway, behind_ms }))
    }

    pub(crate) fn add(&mut self, seen: Sighting, level: Level) {
        let Some((known, known_level)) = self.newest.filter(|(_, known)| known.form == level.form) else {
            return self.restart(seen, level);
        };
        let has_fallen = level.is_below(known_level) && seen.gateway == known.gateway && seen.heard_at > known.heard_at;
        if has_fallen {
            self.restart(seen, level);
        } else if level.is_below(known_level) {
            self.lower = self.lower.max(Some((seen.heard_at, seen.gateway)));
        } else if known_level.is_below(level) {
            self.lower = self.lower.max(Some((known.heard_at, known.gateway)));
            self.newest = Some((seen, level));
        } else if seen.telegram != known.telegram {
            self.newest = Some((seen, level));
        }
    }

    fn restart(&mut self, seen: Sighting, level: Level) {
        *self = Self { newest: Some((seen, level)), lower: None };
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const HOUR: u32 = 3_600;

    /// A telegram whose bytes follow from its register alone.
    #[derive(Debug, Clone, Copy)]
    struct Delivered {
        gateway: u16,
        heard_at: u32,
        kwh: u32,
    }

    fn slow_gateways(deliveries: &[Delivered]) -> Vec<ClockLag> {
        let mut sightings = Sightings::default();
        let mut lags = Vec::new();
        for &Delivered { gateway, heard_at, kwh } in deliveries {
            let seen =
                Sighting { telegram: kwh, gateway, heard_at, arrived_at: 0, has_clock: true, has_counter: false };
            lags.extend(sightings.compare(seen).into_iter().filter(|lag| lag.behind_ms > 0));
            sightings.add(seen, Level::new(1, kwh.into()).expect("a register"));
        }
        lags
    }

    #[test]
    fn a_slow_gateway_is_found_whichever_copy_comes_first() {
        let before = Delivered { gateway: 0, heard_at: 6 * HOUR + 60, kwh: 100 };
        let right = Delivered { gateway: 0, heard_at: 8 * HOUR, kwh: 120 };
        let slow = Delivered { gateway: 1, heard_at: 6 * HOUR, kwh: 120 };
        for order in [[before, right, slow], [before, slow, right], [slow, before, right], [right, before, slow]] {
            assert_eq!(slow_gateways(&order), [ClockLag { gateway: 1, behind_ms: 7_200_000 }], "{order:?}");
        }
    }

    #[test]
    fn a_message_counter_proves_one_transmission_only_if_its_copies_arrive_together() {
        let first = Sighting {
            telegram: 7,
            gateway: 0,
            heard_at: HOUR,
            arrived_at: 2 * HOUR,
            has_clock: true,
            has_counter: true,
        };
        let lags = |arrived_at| {
            let mut sightings = Sightings::default();
            sightings.add(first, Level::new(1, 100).expect("a register"));
            sightings.compare(Sighting { gateway: 1, heard_at: arrived_at, arrived_at, ..first })
        };
        assert_eq!(lags(2 * HOUR), [ClockLag { gateway: 0, behind_ms: 3_600_000 }]);
        assert_eq!(lags(3 * HOUR), [], "a replay blames no clock");
    }

    proptest! {
        #[test]
        fn right_clocks_are_never_blamed_however_idle_the_meter_and_late_the_deliveries(
            rises in prop::collection::vec(0_u32..2, 12),
            heard in prop::collection::vec((0_u16..3, 0_usize..12), 0..40),
        ) {
            let delivered = |(gateway, hour): (u16, usize)| {
                Delivered { gateway, heard_at: hour as u32 * HOUR, kwh: rises.iter().take(hour).sum() }
            };
            prop_assert_eq!(slow_gateways(&heard.into_iter().map(delivered).collect::<Vec<_>>()), []);
        }
    }
}
