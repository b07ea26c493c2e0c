//! The present state of a place, from that of its meters and of the places within.

use std::ops::{Add, AddAssign};

use super::meter::{Pace, Reading};
use super::values::{Value, Values};
use crate::rooms::{RoomDay, RoomSums};
use crate::sums::is_beside;

#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Tally {
    pub values: Values,
    /// Heat meters that would count, and have no present power.
    pub stale: u32,
    /// Main meters without a present power, in whose place those below count.
    pub stale_mains: u32,
    pub closed_valves: u32,
    /// Each home counts as one meter.
    pub room: Value,
    rooms: RoomSums,
}

/// Which meters give the power of a place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counted {
    Own,
    Below,
    Both,
}

impl Tally {
    /// Of a heat meter that has no reading.
    pub fn unread() -> Self {
        Self { stale: 1, ..Self::default() }
    }

    /// Of a meter, by its `last` reading and those before it.
    pub fn of_meter(last: &Reading, earlier: &[Reading], pace: Pace, now: u64) -> Self {
        let values = if last.is_present(pace, now) { last.values(earlier, pace) } else { Values::default() };
        let is_stale = last.is_of_heat_meter() && !values.power.is_known();
        Self { values, stale: is_stale.into(), closed_valves: last.is_closed().into(), ..Self::default() }
    }

    /// Of a room sensor in a home, by a reading that is present.
    pub fn of_room(last: &Reading, target: i32) -> Self {
        let Some(room) = RoomDay::of(last.room, target) else { return Self::default() };
        Self { room: Value::of(Some(room.mean.into()), 1.0, last.at()), rooms: RoomSums::of(room), ..Self::default() }
    }

    /// Of a place, from its `own` meters and the places directly `below` it. A quantity that the counted meters lack comes from the
    /// others.
    pub fn of_place(own: Self, below: Self) -> Self {
        let both = own.as_one_home() + below;
        match Counted::of(&own, &below) {
            Counted::Both => both,
            Counted::Own => Self { values: own.values.or(below.values), stale: own.stale, stale_mains: 0, ..both },
            Counted::Below => {
                let values = below.values.or(own.values);
                Self { values, stale: below.stale, stale_mains: below.stale_mains + own.stale, ..both }
            }
        }
    }

    /// Returns the mean target of the rooms, m°C.
    pub fn room_target(&self) -> Option<i64> {
        self.rooms.means().map(|(_, target)| target)
    }

    pub fn cold_homes(&self) -> u32 {
        let [cold, ..] = self.rooms.classes;
        cold as u32
    }

    /// Those that count, and those that would.
    pub const fn heat_meters(&self) -> u32 {
        self.values.power.meters + self.stale
    }

    fn as_one_home(self) -> Self {
        let mut room = Value::of(self.room.mean(), 1.0, self.room.newest);
        room.oldest = self.room.oldest;
        Self { room, rooms: self.rooms.as_one_home(), ..self }
    }
}

impl Counted {
    /// Where only some of several main meters are stale, either side lacks something, and the larger one is nearer to the truth.
    pub fn of(own: &Tally, below: &Tally) -> Self {
        if own.heat_meters() == 0 || below.heat_meters() == 0 {
            return Self::Both;
        }
        let power = |tally: &Tally| tally.values.power.total().map(|power| power as i64);
        match (power(own), power(below)) {
            (None, _) => Self::Below,
            (Some(main), Some(within)) if own.stale > 0 && main < within => Self::Below,
            (Some(main), Some(within)) if is_beside(main, within) => Self::Both,
            (Some(_), _) => Self::Own,
        }
    }
}

impl Add for Tally {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            values: self.values + other.values,
            stale: self.stale + other.stale,
            stale_mains: self.stale_mains + other.stale_mains,
            closed_valves: self.closed_valves + other.closed_valves,
            room: self.room + other.room,
            rooms: self.rooms + other.rooms,
        }
    }
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::HOUR;
    use crate::now::meter::tests::{HOURLY, reading};

    const NOW: u64 = 10 * HOUR;

    fn meter(kilowatts: i64, hours_ago: u64) -> Tally {
        Tally::of_meter(&reading(NOW - hours_ago * HOUR, kilowatts, 100, 70), &[], HOURLY, NOW)
    }

    /// kW, the meters behind them, stale meters, and stale main meters.
    fn counts(tally: Tally) -> (Option<f64>, u32, u32, u32) {
        let power = tally.values.power;
        (power.total().map(|power| power / 1e6), power.meters, tally.stale, tally.stale_mains)
    }

    #[test]
    fn a_main_meter_counts_instead_of_its_homes_unless_it_is_stale() {
        let homes = meter(4, 0) + meter(5, 2) + meter(7, 3);
        assert_eq!(counts(Tally::of_place(meter(17, 1), homes)), (Some(17.0), 1, 0, 0));
        assert_eq!(counts(Tally::of_place(meter(17, 3), homes)), (Some(9.0), 2, 1, 1));
        assert_eq!(counts(Tally::of_place(meter(8, 0) + meter(9, 3), homes)), (Some(9.0), 2, 1, 1));
        assert_eq!(counts(Tally::of_place(meter(3, 0), homes)), (Some(12.0), 3, 1, 0), "a flat without its label");
        assert_eq!(counts(Tally::of_place(meter(17, 3), Tally::default())), (None, 0, 1, 0), "stale is not zero");
    }

    #[test]
    fn a_home_is_cold_by_the_mean_of_its_sensors() {
        let sensor = |room| Tally::of_room(&Reading { room: Some(room), ..Reading::default() }, 20_000);
        let home = |sensors| Tally::of_place(sensors, Tally::default());
        let homes = home(sensor(15_000) + sensor(23_000)) + home(sensor(17_000));
        let building = Tally::of_place(Tally::default(), homes);
        assert_eq!((building.cold_homes(), building.room.meters, building.room.mean()), (1, 2, Some(18_000.0)));
    }
}
