//! What the rules are given.

use std::ops::Range;

use jiff::civil::Date;
use metering_model::place::PlaceRef;

use crate::finding::{Finding, Kind};
use crate::summary::DaySummary;

/// The days that rules look at.
pub const WINDOW_DAYS: usize = 28;

/// What all meters have in common.
#[derive(Debug, Clone, Copy)]
pub struct Period<'a> {
    /// The newest day of the window.
    pub last: Date,
    /// The mean of each day in m°C, ending with `last`. It may be shorter than the window.
    pub outdoor: &'a [Option<i32>],
}

#[derive(Debug, Clone, Copy, Default)]
pub struct Meter<'a> {
    pub place: PlaceRef<'a>,
    /// [`WINDOW_DAYS`] days, the oldest first.
    pub days: &'a [Option<DaySummary>],
    pub calibration_due: Option<Date>,
    /// mK. `None`: the median of its neighbours.
    pub target_cooling: Option<i32>,
    /// Its home is entered as having no account, or one. Neither holds for a home that is not entered.
    pub is_vacant: bool,
    pub has_account: bool,
    /// The spans in which the heating of its home is suspended.
    pub suspensions: &'a [Range<Date>],
    /// The last day of its last closed finding that [upsets its past](Kind::upsets_past).
    pub faulty_until: Option<Date>,
    /// What held before. The evidence is not needed.
    pub open: &'a [Finding],
}

impl Meter<'_> {
    pub(crate) fn day(&self, day: usize) -> Option<&DaySummary> {
        self.days.get(day)?.as_ref()
    }

    pub(crate) fn is_suspended(&self, day: Date) -> bool {
        self.suspensions.iter().any(|days| days.contains(&day))
    }

    pub(crate) fn is_of_home(&self) -> bool {
        self.place.is_home()
    }

    /// Also one that has fallen silent, and keeps its finding.
    pub(crate) fn is_room_sensor(&self) -> bool {
        let is_of_rooms = |finding: &Finding| finding.kind == Kind::ColdHome || finding.kind.is_of_building();
        self.days.iter().flatten().any(|day| day.room.is_some()) || self.open.iter().any(is_of_rooms)
    }

    pub(crate) fn has_energy(&self) -> bool {
        self.days.iter().flatten().any(|day| day.energy.is_some())
    }
}
