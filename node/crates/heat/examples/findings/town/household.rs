//! What residents do: come and go, set the thermostat, open windows, draw hot water.

use std::ops::Range;

use super::random::Random;
use super::weather::{DAYS, Moment, STEP_HOURS, STEPS_PER_DAY, STEPS_PER_HOUR};

const END: usize = DAYS * STEPS_PER_DAY;

/// The residents' effect on their home during one step.
pub struct Use {
    pub setpoint: f64,
    /// Heat from people and appliances, W.
    pub gains: f64,
    /// Air change as a multiple of the usual.
    pub ventilation: f64,
    /// Hot water, W.
    pub tapping: f64,
}

/// People air more when the room is above their setpoint (by `excess` K), and hardly when they are cold.
pub fn urge_to_air(excess: f64) -> f64 {
    (1.0 + 0.5 * excess).clamp(0.1, 3.0)
}

/// What changes with the tenant.
struct Habits {
    people: f64,
    setpoint: f64,
    /// K off the setpoint at night and while out.
    setback: f64,
    goes_to_work: bool,
    rises: usize,
    airings_per_day: f64,
    trips_per_day: f64,
    /// How strongly the days differ.
    restlessness: f64,
}

impl Habits {
    fn new(random: &mut Random) -> Self {
        Self {
            people: random.between(1.0, 2.1).powi(2).floor(),
            setpoint: (21.0 + random.normal(0.9)).clamp(19.5, 23.0),
            setback: random.either(0.35, 1.0, 0.0) * random.between(1.0, 3.0),
            goes_to_work: random.chance(0.6),
            rises: random.within(5..9),
            airings_per_day: 1.5 * random.factor(0.7),
            trips_per_day: 0.012 * random.factor(0.8),
            restlessness: random.factor(0.35),
        }
    }
}

pub struct Household {
    /// The steps in which nobody lives here. A new tenant follows.
    pub vacant: Range<usize>,
    /// The steps in which the remote valve is closed.
    pub closed: Range<usize>,
    habits: Habits,
    trip: Range<usize>,
    /// The setpoints while vacant and during the trip.
    vacant_setpoint: f64,
    trip_setpoint: f64,
    guests_until: usize,
    /// The open window's extra air change, and the step in which it closes.
    window: (f64, usize),
    /// Slow departures from the habits: of the setpoint in K, and of air change and activity as logarithms.
    dial: f64,
    draught: f64,
    activity: f64,
    random: Random,
}

impl Household {
    pub fn new(has_remote_valve: bool, mut random: Random) -> Self {
        let start = random.within(0..END);
        let (vacant, closed) = if has_remote_valve && random.chance(0.055) {
            let span = random.either(0.65, 0, start)..random.either(0.85, END, start + 20 * STEPS_PER_DAY);
            (span.clone(), span)
        } else if random.chance(0.06) {
            (start..start + random.within(STEPS_PER_DAY..45 * STEPS_PER_DAY), 0..0)
        } else {
            (0..if random.chance(0.035) { random.either(0.6, END, start) } else { 0 }, 0..0)
        };
        Self {
            vacant,
            closed,
            habits: Habits::new(&mut random),
            trip: 0..0,
            vacant_setpoint: random.either(0.5, 7.0, 16.0) + random.between(-1.0, 3.0),
            trip_setpoint: 0.0,
            guests_until: 0,
            window: (0.0, 0),
            dial: 0.0,
            draught: 0.0,
            activity: 0.0,
            random,
        }
    }

    pub fn is_away(&self, step: usize) -> bool {
        self.vacant.contains(&step) || self.trip.contains(&step)
    }

    pub fn stays_from(&self, step: usize) -> bool {
        self.vacant.end <= step
    }

    pub fn stays_closed_from(&self, step: usize) -> bool {
        self.closed.contains(&step) && self.closed.end >= END
    }

    fn begin_day(&mut self, now: &Moment) {
        let Self { habits, random, .. } = self;
        self.dial = random.wander(self.dial, 0.7, 0.25 * habits.restlessness);
        self.draught = random.wander(self.draught, 0.6, 0.2 * habits.restlessness);
        self.activity = random.wander(self.activity, 0.3, 0.25 * habits.restlessness);
        if random.chance(0.02) {
            habits.setpoint = (habits.setpoint + random.normal(1.0)).clamp(19.5, 23.0);
        }
        let urge = 0.7 + f64::from(now.is_day_off) + 2.5 * f64::from(now.is_holiday);
        if now.step >= self.trip.end && random.chance(habits.trips_per_day * urge) {
            let days = random.either(0.7, 1..4, 4..18);
            let leaves = now.step + random.within(7..20) * STEPS_PER_HOUR;
            self.trip = leaves..leaves + random.within(days.start * STEPS_PER_DAY..days.end * STEPS_PER_DAY);
            let lowered = random.between(10.0, 18.5);
            self.trip_setpoint = random.either(0.55, lowered, habits.setpoint);
        }
        if random.chance(0.02 * urge) {
            self.guests_until = now.step + random.within(1..6) * STEPS_PER_DAY;
        }
    }

    pub fn live(&mut self, now: &Moment, room: f64) -> Use {
        if now.step == self.vacant.end {
            self.habits = Habits::new(&mut self.random);
        }
        if now.step.is_multiple_of(STEPS_PER_DAY) {
            self.begin_day(now);
        }
        if self.is_away(now.step) {
            let (setpoint, gains) =
                if self.vacant.contains(&now.step) { (self.vacant_setpoint, 0.0) } else { (self.trip_setpoint, 70.0) };
            return Use { setpoint, gains, ventilation: 0.6, tapping: 0.0 };
        }
        let Self { habits, random, .. } = self;
        let rises = habits.rises + 2 * usize::from(now.is_day_off);
        let is_asleep = now.hour < rises || now.hour >= 23;
        let is_out = habits.goes_to_work && !now.is_day_off && (rises + 1..17).contains(&now.hour);
        let is_up = !is_asleep && !is_out;
        let guests = f64::from(now.step < self.guests_until);
        let (people, activity) = (habits.people + 2.0 * guests, self.activity.exp());

        let urge = urge_to_air(room - habits.setpoint);
        if is_up && now.step >= self.window.1 && random.chance(habits.airings_per_day * urge * STEP_HOURS / 14.0) {
            let (extra, steps) = random.either(0.93, (6.0, 1..3), (1.8, 8..48));
            self.window = (extra * random.factor(0.4), now.step + random.within(steps));
        }
        let is_peak = now.hour == rises || (18..22).contains(&now.hour);
        let taps = is_up && random.chance(people * activity * if is_peak { 0.08 } else { 0.025 });
        Use {
            setpoint: habits.setpoint + self.dial + 0.5 * guests - if is_up { 0.0 } else { habits.setback },
            gains: 70.0 + if is_out { 0.0 } else { people * 60.0 } + if is_up { 220.0 * activity } else { 0.0 },
            ventilation: self.draught.exp() + if now.step < self.window.1 { self.window.0 } else { 0.0 },
            tapping: if taps { 2200.0 * random.factor(0.9) } else { 0.0 },
        }
    }
}
