//! The time zone of the plant, which says where its days begin and end.

use std::ops::Range;

use base::timetable::Zone;
use jiff::civil::{Date, DateTime};
use plant_state::UnixMillis;

/// Every time zone is a number of these from UTC.
pub const QUARTER_MS: u64 = 15 * 60_000;

#[derive(Debug, Clone)]
pub struct PlantZone {
    zone: Zone,
    name: String,
}

impl PlantZone {
    /// The zone of an IANA name; UTC where this release does not know the name.
    pub fn new(name: &str) -> Self {
        Self { zone: Zone::or_utc(name), name: name.to_owned() }
    }

    pub fn utc() -> Self {
        Self::new("UTC")
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether its days begin and end when those of `other` do.
    pub fn has_days_of(&self, other: &Self) -> bool {
        self.zone == other.zone
    }

    /// The civil day of a moment.
    pub fn day_of(&self, moment: UnixMillis) -> Date {
        self.civil(moment).date()
    }

    /// What the plant's clocks show at a moment.
    pub fn civil(&self, moment: UnixMillis) -> DateTime {
        self.zone.civil(moment.0).unwrap_or(DateTime::MAX)
    }

    /// The time between two moments, cut where clocks are changed: from, to, and seconds ahead of UTC.
    pub fn stretches(&self, from: u64, to: u64) -> Vec<(u64, u64, i32)> {
        self.zone.stretches(from, to)
    }

    /// The first moment of a day and of the next one, Unix ms. They are 23 or 25 hours apart where clocks are changed.
    pub fn bounds(&self, day: Date) -> (u64, u64) {
        self.zone.day(day).unwrap_or_default()
    }

    /// The times of a day in which the clocks show the same hour, Unix ms.
    pub fn hours(&self, day: Date) -> Vec<Range<u64>> {
        let (begin, end) = self.bounds(day);
        let quarters = Vec::from_iter((begin..end).step_by(QUARTER_MS as usize));
        let hour = |at| self.civil(UnixMillis(at)).hour();
        let hours = quarters.chunk_by(|one, next| hour(*one) == hour(*next));
        hours.filter_map(|quarters| Some(*quarters.first()?..quarters.last()? + QUARTER_MS)).collect()
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn the_hours_fill_a_day_on_which_clocks_are_changed() {
        for (zone, day, count, third_minutes) in [
            ("Europe/Berlin", date(2026, 3, 29), 23, 60),
            ("Europe/Berlin", date(2026, 10, 25), 24, 120),
            ("Australia/Lord_Howe", date(2026, 10, 4), 24, 30),
        ] {
            let zone = PlantZone::new(zone);
            let hours = zone.hours(day);
            let third = hours.get(2).expect("three hours");
            assert_eq!((hours.len(), (third.end - third.start) / 60_000), (count, third_minutes));
            let (begin, end) = zone.bounds(day);
            assert_eq!(hours.iter().try_fold(begin, |at, hour| (at == hour.start).then_some(hour.end)), Some(end));
        }
    }
}
