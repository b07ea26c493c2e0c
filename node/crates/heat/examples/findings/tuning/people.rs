//! What the people of a home ask of its heating.

use super::{Moment, STEP_HOURS, STEPS_A_DAY, STEPS_AN_HOUR, maybe};
use crate::town::Random;

const WAKING_STEPS: f64 = 17.0 / STEP_HOURS;

/// Of all homes of a building.
#[derive(Clone, Copy)]
pub struct Customs {
    /// The shares of homes that lower the heating at night, and on working days.
    setbacks: (f64, f64),
    /// Chances of each day: to leave, to want another temperature, and to heat other rooms.
    leaving: f64,
    resetting: f64,
    closing: f64,
    /// The scatter of the heat loss from day to day and from hour to hour, and that of the wanted temperature in K.
    airing: (f64, f64),
    whim: f64,
    /// kWh of hot water a day, and the draws that take it.
    taps: f64,
    draws: f64,
}

impl Customs {
    pub fn new(random: &mut Random) -> Self {
        Self {
            setbacks: (random.between(0.15, 0.6), maybe(random, 0.7, 0.4)),
            leaving: random.between(0.01, 0.035),
            resetting: random.between(0.003, 0.025),
            closing: maybe(random, 0.5, 0.012),
            airing: (random.between(0.03, 0.17), maybe(random, 0.6, 0.3)),
            whim: maybe(random, 0.6, 0.6),
            taps: if random.chance(0.45) { random.between(2.0, 7.0) } else { 0.0 },
            draws: random.between(3.0, 12.0),
        }
    }
}

pub struct Demand {
    /// °C, now and when at home by day.
    pub wanted: f64,
    pub comfort: f64,
    /// A multiple of the heat loss, and the share of the radiators that are open.
    pub airing: f64,
    pub radiators: f64,
    /// kW.
    pub gains: f64,
    pub taps: f64,
}

pub struct People {
    customs: Customs,
    usual: f64,
    comfort: f64,
    /// K.
    setbacks: (f64, f64),
    whim: f64,
    airing: (f64, f64),
    radiators: f64,
    /// Until this step, with the heating at so many °C.
    away: (usize, f64),
    guests_until: usize,
}

impl People {
    pub fn new(customs: Customs, random: &mut Random) -> Self {
        let mut setback = |share| if random.chance(share) { random.between(1.0, 4.0) } else { 0.0 };
        let setbacks = (setback(customs.setbacks.0), setback(customs.setbacks.1));
        let (usual, unruliness) = (20.9 + random.normal(1.05), random.factor(0.35));
        Self {
            customs: Customs { airing: (customs.airing.0 * unruliness, customs.airing.1), ..customs },
            usual,
            comfort: usual,
            setbacks,
            whim: 0.0,
            airing: (0.0, 0.0),
            radiators: 1.0,
            away: (0, 0.0),
            guests_until: 0,
        }
    }

    pub const fn are_away(&self, now: Moment) -> bool {
        now.step < self.away.0
    }

    pub fn demand(&mut self, now: Moment, random: &mut Random) -> Demand {
        if now.begins(STEPS_A_DAY) {
            self.airing.0 = random.wander(self.airing.0, 0.5, self.customs.airing.0);
            self.whim = random.wander(self.whim, 0.6, self.customs.whim);
        }
        if now.begins(STEPS_AN_HOUR) {
            self.airing.1 = random.wander(self.airing.1, 0.5, self.customs.airing.1);
            self.change_habits(now, random);
        }
        let (comfort, radiators) = (self.usual, self.radiators);
        if self.are_away(now) {
            let airing = (0.5 * self.airing.0 - 0.1).exp();
            return Demand { wanted: self.away.1, comfort, airing, radiators, gains: 0.05, taps: 0.0 };
        }
        let is_at_work = now.day() % 7 < 5 && (8.0..16.0).contains(&now.hour());
        let setback = self.setbacks.0 * f64::from(now.is_night()) + self.setbacks.1 * f64::from(is_at_work);
        let guests = f64::from(now.step < self.guests_until);
        let draws = !now.is_night() && random.chance(self.customs.draws / WAKING_STEPS * (1.0 + guests));
        Demand {
            wanted: self.comfort + self.whim - setback + guests,
            comfort,
            airing: (self.airing.0 + self.airing.1 + 0.15 * guests).exp(),
            radiators: radiators.max(guests),
            gains: if is_at_work { 0.15 } else { 0.3 },
            taps: if draws { self.customs.taps / self.customs.draws / STEP_HOURS * random.factor(0.5) } else { 0.0 },
        }
    }

    fn change_habits(&mut self, now: Moment, random: &mut Random) {
        let after = |days: f64| now.step + (days * STEPS_A_DAY as f64) as usize;
        if !self.are_away(now) && random.chance(self.customs.leaving / 24.0) {
            let days = match random.within(0..20) {
                0..10 => random.between(1.5, 3.5),
                10..19 => random.between(3.5, 16.0),
                _ => random.between(16.0, 60.0),
            };
            let wanted = match random.within(0..10) {
                0..3 => self.comfort,
                3 => 6.0,
                4..7 => self.comfort - random.between(2.0, 6.0),
                _ => random.between(12.0, 18.0),
            };
            self.away = (after(days), wanted);
        }
        if random.chance(self.customs.resetting / 24.0) {
            self.comfort = self.usual + random.normal(1.1);
        }
        if random.chance(self.customs.closing / 24.0) {
            self.radiators = 1.0 - maybe(random, 0.7, 0.35);
        }
        if random.chance(0.015 / 24.0) {
            self.guests_until = after(random.between(1.0, 7.0));
        }
    }
}
