//! The clock, the calendar and the weather of a temperate to continental winter.

use std::f64::consts::{PI, TAU};

use super::random::Random;

pub const STEPS_PER_HOUR: usize = 4;
pub const STEPS_PER_DAY: usize = 24 * STEPS_PER_HOUR;
pub const STEP_HOURS: f64 = 1.0 / STEPS_PER_HOUR as f64;
/// Days simulated before the first reading, for the buildings' masses to settle.
pub const WARM_UP: usize = 6;
/// Days simulated, with the warm-up.
pub const DAYS: usize = WARM_UP + 90;
/// 1 January 2026, in days since 1970.
const NEW_YEAR: u64 = 20_454;

/// One time step. Steps and days count from the start of the warm-up.
#[derive(Clone, Copy, Default)]
pub struct Moment {
    pub step: usize,
    /// Unix seconds at the step's start.
    pub at: u64,
    pub hour: usize,
    pub outdoor: f64,
    /// W/m² on a south-facing wall.
    pub sun: f64,
    /// m/s.
    pub wind: f64,
    pub is_day_off: bool,
    pub is_holiday: bool,
}

pub struct Weather {
    pub first_day: u64,
    /// The outdoor temperature for which heating is sized, °C.
    pub design: f64,
    pub moments: Vec<Moment>,
}

impl Weather {
    pub fn new(random: &mut Random) -> Self {
        let first_day = NEW_YEAR - random.within(0..66) as u64;
        let midwinter = random.between(-6.0, 2.0);
        let local_holiday = first_day + random.within(0..90) as u64;
        let (mut spell, mut front, mut sky, mut gust) = (random.normal(3.0), 0.0, 0.0, 0.0);
        let mut moments = Vec::new();
        for step in 0..DAYS * STEPS_PER_DAY {
            let day = first_day - WARM_UP as u64 + (step / STEPS_PER_DAY) as u64;
            let clock = (step % STEPS_PER_DAY) as f64 * STEP_HOURS;
            // Spells last about four days, and arrive over some hours.
            spell = random.wander(spell, 0.9975, 3.6);
            front += (spell - front) * 0.05;
            sky = random.wander(sky, 0.992, 1.0);
            gust = random.wander(gust, 0.99, 0.5);
            let clear = (0.35 + 0.4 * sky - 0.03 * front).clamp(0.05, 1.0);
            let season = 1.0 - (TAU * (day as f64 - NEW_YEAR as f64 - 20.0) / 365.0).cos();
            let daylight = 11.0 - 3.0 * (TAU * (day as f64 - NEW_YEAR as f64 + 10.0) / 365.0).cos().max(0.0);
            let swing = (1.0 + 3.5 * clear) * (TAU * (clock - 14.5) / 24.0).cos();
            let is_holiday = (NEW_YEAR - 8..=NEW_YEAR).contains(&day) || day == local_holiday;
            moments.push(Moment {
                step,
                at: day * 86_400 + (clock * 3600.0) as u64,
                hour: clock as usize,
                outdoor: midwinter + 9.0 * season + front + swing,
                sun: 550.0 * clear * (PI * ((clock - 12.0) / daylight).clamp(-0.5, 0.5)).cos(),
                wind: 3.5 * gust.exp(),
                is_day_off: is_holiday || matches!(day % 7, 2 | 3),
                is_holiday,
            });
        }
        Self { first_day, design: midwinter - 15.0, moments }
    }

    pub fn daily_means(&self) -> Vec<f64> {
        self.moments.chunks(STEPS_PER_DAY).skip(WARM_UP).map(|day| mean(day.iter().map(|now| now.outdoor))).collect()
    }

    /// The mean weather of the two weeks from a step on.
    pub fn outlook(&self, step: usize) -> Moment {
        let of = |part: fn(&Moment) -> f64| mean(self.moments.iter().skip(step).take(14 * STEPS_PER_DAY).map(part));
        Moment { outdoor: of(|now| now.outdoor), sun: of(|now| now.sun), wind: of(|now| now.wind), ..Moment::default() }
    }
}

pub fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    sum / f64::max(count, 1.0)
}
