//! Random damage to values, times, units and labels: to one reading, to a stretch, or from some day on.

use super::{MONTH, Random, Truth};

/// Between units, and between the values of a pulse.
const FACTORS: [f64; 5] = [3.6, 10.0, 100.0, 277.78, 1_000.0];

/// The meter has never shown anything else.
pub(super) const UNIT_OF_ALL: &str = "unit of all";

pub(super) struct Damaged {
    /// Days and kWh.
    pub readings: Vec<(usize, f64)>,
    pub by_water: Vec<f64>,
    /// For the report only.
    pub kind: &'static str,
}

fn factor(random: &mut Random) -> f64 {
    let factor = FACTORS.get(random.below(FACTORS.len())).expect("a factor");
    if random.chance(0.5) { *factor } else { 1.0 / factor }
}

/// One digit is changed, doubled or dropped, or two change places.
fn mistyped(kwh: f64, random: &mut Random) -> f64 {
    let mut digits = format!("{:.0}", kwh.max(0.0)).into_bytes();
    let place = random.below(digits.len());
    let digit = digits.remove(place);
    match random.below(4) {
        0 => digits.insert(place, b'0' + random.below(10) as u8),
        1 => digits.splice(place..place, [digit; 2]).for_each(drop),
        2 => digits.insert(place.saturating_sub(1), digit),
        _ => {}
    }
    String::from_utf8_lossy(&digits).parse().unwrap_or(0.0)
}

impl Damaged {
    pub fn clean(truth: &Truth, today: usize, random: &mut Random) -> Self {
        Self { readings: truth.readings(today, random), by_water: truth.by_water.clone(), kind: "none" }
    }

    /// Once or several times, from two months before the row's `first` day until today.
    pub fn damaged(mut self, other: &Truth, (first, today): (usize, usize), random: &mut Random) -> Self {
        let times = if random.chance(0.6) { 1 } else { 2 + random.below(5) };
        let mut is_all_wrong = false;
        for _ in 0..times {
            let earliest = first.saturating_sub(if random.chance(0.3) { 2 * MONTH } else { 3 });
            self.damage(other, earliest + random.below(today - earliest), random);
            is_all_wrong |= self.kind == UNIT_OF_ALL;
        }
        if times > 1 {
            self.kind = if is_all_wrong { UNIT_OF_ALL } else { "several" };
        }
        self
    }

    fn damage(&mut self, other: &Truth, day: usize, random: &mut Random) {
        let Some(&(begin, shown)) = self.readings.iter().find(|(read, _)| *read >= day) else {
            return;
        };
        let length = [1, 2 + random.below(40), usize::MAX / 2].get(random.below(3)).copied().expect("a length");
        let is_hit = |day: usize| (begin..begin + length).contains(&day);
        let mut change = |new: &mut dyn FnMut(usize, f64) -> (usize, f64)| {
            let hit = self.readings.iter_mut().filter(|(read, _)| is_hit(*read));
            hit.for_each(|reading| *reading = new(reading.0, reading.1));
        };
        let (factor, sign) = (factor(random), if random.chance(0.7) { 1.0 } else { -1.0 });
        let (offset, shift) =
            (sign * 10_f64.powf(random.between(2.0, 6.0)), sign as isize * (1 + random.below(31)) as isize);
        self.kind = match random.below(20) {
            0..3 => {
                (change(&mut |day, kwh| (day, if day == begin { mistyped(kwh, random) } else { kwh })), "typing error")
            }
            3..6 => (change(&mut |day, kwh| (day, (kwh + offset).max(0.0))), "offset"),
            6 => (change(&mut |day, _| (day, 0.0)), "zeros"),
            7..9 => {
                change(&mut |day, _| (day, shown));
                // A gateway repeats the whole telegram, and a blocked flow sensor stops both registers.
                if random.chance(0.5) {
                    self.by_water.iter_mut().skip(begin).take(length).for_each(|kwh| *kwh = 0.0);
                }
                ((), "standstill")
            }
            9..11 => (self.readings.retain(|(day, _)| !is_hit(*day)), "gap"),
            11..13 => (change(&mut |day, kwh| (day.saturating_add_signed(shift), kwh)), "time"),
            13..16 => (change(&mut |day, kwh| (day, kwh * factor)), "unit"),
            16 => {
                let later = self.readings.iter_mut().filter(|(day, _)| *day >= begin);
                (later.for_each(|(_, kwh)| *kwh = (shown + (*kwh - shown) * factor).max(0.0)), "pulse value")
            }
            17 => (self.readings.iter_mut().for_each(|(_, kwh)| *kwh *= factor), UNIT_OF_ALL),
            _ => {
                change(&mut |day, kwh| (day, other.register.get(day).copied().unwrap_or(kwh)));
                let water = self.by_water.iter_mut().zip(&other.by_water).skip(begin).take(length);
                (water.for_each(|(own, other)| *own = *other), "label")
            }
        }
        .1;
    }
}
