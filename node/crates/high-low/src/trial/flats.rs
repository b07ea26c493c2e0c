//! Made-up flats under one sky, for two and a half years: with weekends, holidays, vacancies, new tenants and hand readings.

use std::f64::consts::TAU;

use super::{MONTH, Plant, Random, Truth, at};
use crate::Premises;

const DAYS: usize = 900;
const FLATS: usize = 40;

/// How a tenant lives.
struct Habits {
    /// kWh a day for each degree below `limit`.
    heating: f64,
    limit: f64,
    hot_water: f64,
    weekend: f64,
    /// What is left of the heating during a holiday.
    away: f64,
}

impl Habits {
    fn new(area: f64, has_hot_water: bool, random: &mut Random) -> Self {
        Self {
            heating: area * 0.035 * random.noise(0.4),
            limit: random.between(13.0, 18.0),
            hot_water: if has_hot_water { 5.0 * random.noise(0.4) } else { 0.0 },
            weekend: random.between(0.5, 1.5),
            away: if random.chance(0.3) { 0.0 } else { random.between(0.2, 0.8) },
        }
    }
}

fn flat(temperatures: &[(u64, f64)], has_hot_water: bool, random: &mut Random) -> Truth {
    let area = random.between(30.0, 140.0);
    let mut habits = Habits::new(area, has_hot_water, random);
    let (mut moves, mut used, mut away_until, mut vacant_until, mut mood) = (Vec::new(), Vec::new(), 0, None, 1.0_f64);
    for (day, (_, temperature)) in temperatures.iter().enumerate() {
        if vacant_until == Some(day) {
            (habits, vacant_until) = (Habits::new(area, has_hot_water, random), None);
            moves.push((day, false));
        } else if vacant_until.is_none() && random.chance(0.1 / 365.0) {
            vacant_until = Some(day + 1 + random.below(120));
            moves.push((day, true));
        } else if day >= away_until && random.chance(2.5 / 365.0) {
            away_until = day + 3 + random.below(15);
        }
        mood = mood.powf(0.95) * random.noise(0.03);
        let heating = habits.heating * (habits.limit - temperature).max(0.0);
        let kwh = if vacant_until.is_some() || day < away_until {
            heating * habits.away * if vacant_until.is_some() { 0.5 } else { 1.0 }
        } else {
            (heating * mood + habits.hot_water) * if day % 7 < 2 { habits.weekend } else { 1.0 }
        };
        used.push(kwh * random.noise(0.15));
    }
    let register =
        used.iter().scan(random.between(500.0, 60_000.0), |total, kwh| Some(std::mem::replace(total, *total + kwh)));
    let register = register.collect();
    let by_hand = random.chance(0.25).then(|| random.below(2) * 4);
    let (has_water, bias) = (by_hand.is_none() && random.chance(0.6), random.noise(0.08));
    Truth {
        register,
        by_water: used.iter().filter(|_| has_water).map(|kwh| kwh * bias * random.noise(0.15)).collect(),
        premises: Premises::Home(random.chance(0.8).then_some(area)),
        moves,
        by_hand,
        resolution: if random.chance(0.1) { 10.0 } else { 1.0 },
    }
}

pub(super) fn plant(random: &mut Random) -> Plant {
    let (mean, first_day, mut spell) = (random.between(7.0, 12.0), random.between(0.0, 365.0), 0.0);
    let mut temperature = |day: usize| {
        spell = 0.85 * spell + random.between(-3.0, 3.0);
        (at(day), mean - 10.0 * ((day as f64 + first_day) / 365.0 * TAU).cos() + spell)
    };
    let temperatures: Vec<_> = (0..DAYS).map(&mut temperature).collect();
    let has_hot_water = random.chance(0.6);
    let meters = (0..FLATS).map(|_| flat(&temperatures, has_hot_water, random)).collect();
    Plant { meters, temperatures, months: (MONTH..DAYS - 2 * MONTH).step_by(MONTH).collect() }
}
