//! What a meter is, whatever dialect it speaks: what it measures, its clock and its valve. Moments are arguments.
//!
//! ```text
//!   Open <--travel--> Moving <--travel--> Closed        a new order while moving starts a new travel
//! ```

use std::time::Duration;

use super::calendar::Civil;
use super::gauge::Gauge;
use super::physics::{Physics, Resolution};
use crate::clock::{MICROS_PER_SECOND, Stamp, micros};
use crate::ledger::{Values, ValveIs};

/// How many steps an index falls back at once.
const FALL_STEPS: i64 = 1000;

/// Where a meter's values come from.
#[derive(Debug)]
pub enum Source {
    /// A load of its own kind.
    Physics(Physics),
    /// A part of a town.
    Gauge(Gauge),
}

/// What a meter is, whatever dialect it speaks.
#[derive(Debug)]
pub struct Instrument {
    source: Source,
    resolution: Resolution,
    clock_off_s: i64,
    steps_back_every: u64,
    samples: u64,
    falls: i64,
    pub valve: Option<Valve>,
}

impl Instrument {
    pub const fn new(source: Source, resolution: Resolution, valve: Option<Valve>) -> Self {
        Self { source, resolution, clock_off_s: 0, steps_back_every: 0, samples: 0, falls: 0, valve }
    }

    /// The same with a clock that goes ahead, and indexes that fall back with every so many samples (0 never).
    #[must_use]
    pub fn with_faults(self, clock_off_s: i64, steps_back_every: u64) -> Self {
        Self { clock_off_s, steps_back_every, ..self }
    }

    /// What it shows at `now`.
    pub fn sample(&mut self, now: Stamp) -> Values {
        self.samples += 1;
        self.falls += i64::from(self.steps_back_every > 0 && self.samples.is_multiple_of(self.steps_back_every));
        let valve = self.valve.as_ref().map(|valve| valve.state(now));
        let shown = match &mut self.source {
            Source::Physics(physics) if valve == Some(ValveIs::Closed) => {
                Values { flow_millilitre_per_hour: Some(0), ..physics.sample(now) }
            }
            Source::Physics(physics) => physics.sample(now),
            Source::Gauge(gauge) => gauge.sample(now, valve == Some(ValveIs::Closed)),
        };
        let fallen = |value: Option<i64>, step: i64| value.map(|value| (value - self.falls * FALL_STEPS * step).max(0));
        Values {
            valve,
            energy_joule: fallen(shown.energy_joule, self.resolution.energy),
            volume_millilitre: fallen(shown.volume_millilitre, self.resolution.volume),
            ..shown
        }
    }

    /// What its clock shows at `now`.
    pub fn clock(&self, now: Stamp) -> Civil {
        Civil::of(Stamp { wall: now.wall.saturating_add(self.clock_off_s.saturating_mul(MICROS_PER_SECOND)), ..now })
    }

    /// Energy and volume when its clock, as it goes now, showed `shown`.
    pub fn indexes(&self, shown: Civil) -> (i64, i64) {
        let then = shown.unix_s().saturating_sub(self.clock_off_s);
        let then = Stamp { mono: 0, wall: then.saturating_mul(MICROS_PER_SECOND) };
        match &self.source {
            Source::Physics(physics) => physics.indexes(then),
            Source::Gauge(gauge) => gauge.indexes(then),
        }
    }

    /// Sets its clock, `now`, to so many seconds of Unix time.
    pub fn set_clock(&mut self, now: Stamp, unix_s: i64) {
        self.clock_off_s = unix_s.saturating_sub(now.wall.div_euclid(MICROS_PER_SECOND));
    }

    /// Orders the valve; `None` where there is none, else whether it moves.
    pub fn order(&mut self, target: ValveIs, now: Stamp) -> Option<bool> {
        self.valve.as_mut().map(|valve| valve.order(target, now))
    }
}

/// A motor valve.
#[derive(Debug, Clone)]
pub struct Valve {
    target: ValveIs,
    /// Monotonic µs at which it arrives.
    arrives: i64,
    travel: Duration,
    is_jammed: bool,
}

impl Valve {
    /// An open valve.
    pub fn open(travel: Duration) -> Self {
        Self { target: ValveIs::Open, arrives: i64::MIN, travel, is_jammed: false }
    }

    /// The same, but closed.
    #[must_use]
    pub const fn closed(self) -> Self {
        Self { target: ValveIs::Closed, ..self }
    }

    /// The same, but it never arrives anywhere: after its travel it reports a fault.
    #[must_use]
    pub fn jammed(self) -> Self {
        Self { is_jammed: true, ..self }
    }

    /// What it is doing at `now`.
    pub fn state(&self, now: Stamp) -> ValveIs {
        match now.mono < self.arrives {
            true => ValveIs::Moving,
            false if self.is_jammed && self.arrives > i64::MIN => ValveIs::Fault,
            false => self.target,
        }
    }

    /// Orders it somewhere; true where it began to move.
    pub fn order(&mut self, target: ValveIs, now: Stamp) -> bool {
        let moves = self.target != target;
        if moves {
            self.target = target;
            self.arrives = now.mono.saturating_add(micros(self.travel));
        }
        moves
    }

    /// How long it travels.
    pub fn travel(&self) -> Duration {
        self.travel
    }
}
