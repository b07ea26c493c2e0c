//! The time zone of the plant, which says where its days begin and end.

use base::timetable::Zone;
use jiff::civil::{Date, DateTime};
use raft_store::state::UnixMillis;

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
}
