//! A meter's validated history.

use crate::{DAY, HOUR};

/// What a register showed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Reading {
    pub at: u64,
    pub value: i64,
    /// The serial number of the device; empty if it sent none.
    pub device: String,
    /// The meter reported an error of its own.
    pub has_error: bool,
    /// The meter sent another unit than before.
    pub unit_changed: bool,
    /// The meter sent this register twice with two values, and this is one of them.
    pub is_ambiguous: bool,
    pub source: Source,
}

/// Of several readings with one time, the first kind counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Source {
    /// The first value of a new device, entered by hand.
    Installed,
    Manual,
    /// What an allocator stored at its due date, and the zero that follows it.
    DueDate,
    Restart,
    #[default]
    Polled,
    Imported,
}

impl Source {
    pub const fn is_manual(self) -> bool {
        matches!(self, Self::Installed | Self::Manual)
    }

    /// Whether it follows from the other readings.
    pub const fn is_derived(self) -> bool {
        matches!(self, Self::DueDate | Self::Restart)
    }
}

/// Why the register's difference between two readings is not the consumption.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Event {
    /// The register passed its largest value, and went on from zero.
    Rollover,
    /// Another serial number answered.
    Exchange,
    /// The register began again from zero, without another serial number.
    Reset,
    /// An allocator began its next year.
    DueDate,
    /// The register went on in another unit. Nothing says which of the two is right.
    UnitChange,
    /// The register rose or fell by an implausible amount, and went on from there.
    Jump,
    /// The register stood still while the meter reported an error.
    Frozen,
    /// For a while another register counted, under the same serial number or none.
    OtherRegister,
    /// A second calculation found the rise too large for this meter.
    Excess,
}

/// A good reading.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Point {
    pub reading: Reading,
    /// What happened since the point before.
    pub event: Option<Event>,
    /// The consumption since the point before; at least this much if `is_known` is false.
    pub step: i64,
    pub is_known: bool,
    /// The sum of all steps up to here.
    pub counted: i64,
    /// How many steps up to here are not known.
    pub unknown_steps: u32,
}

/// Made by [`History::validate`].
#[derive(Debug, Clone, PartialEq, Default)]
pub struct History {
    pub(crate) points: Vec<Point>,
    /// When the false zeros and spikes were read.
    pub(crate) outliers: Vec<u64>,
    /// Those of them that were entered by hand.
    pub(crate) unfit: Vec<u64>,
    /// When the readings were taken that somebody has voided.
    pub(crate) voided: Vec<u64>,
    /// From these times on, the device may count in a wrong unit.
    pub(crate) unit_changes: Vec<u64>,
    /// After the readings of these times, a device sent values that did not fit, until it was exchanged.
    pub(crate) unconfirmed: Vec<u64>,
    /// When the ambiguous readings were taken, in order.
    pub(crate) ambiguous: Vec<u64>,
    /// Why the newest readings are no points.
    pub(crate) tail: Option<Tail>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tail {
    /// They do not fit the earlier ones, and no later one says whether they last.
    Unconfirmed,
    Frozen,
}

/// Between two readings that are at most this far apart, consumption counts as steady. The longest day has 25 hours.
pub(crate) const STEADY: u64 = DAY + 2 * HOUR;

impl History {
    /// Whether every reading continues the one before it, or a due date.
    pub fn is_regular(&self) -> bool {
        let is_regular = |point: &Point| point.is_known && matches!(point.event, None | Some(Event::DueDate));
        self.outliers.is_empty()
            && self.unconfirmed.is_empty()
            && self.ambiguous.is_empty()
            && self.tail.is_none()
            && self.points.iter().all(is_regular)
    }

    /// The first and the last good reading.
    pub fn ends(&self) -> Option<(&Reading, &Reading)> {
        Some((&self.points.first()?.reading, &self.points.last()?.reading))
    }

    /// The good readings from `at` on.
    pub fn readings_from(&self, at: u64) -> impl Iterator<Item = &Reading> {
        self.points.iter().skip(self.points.partition_point(|point| point.reading.at < at)).map(|point| &point.reading)
    }

    /// The good reading of this time.
    pub fn reading_at(&self, at: u64) -> Option<&Reading> {
        Some(&self.points.get(self.after(at).checked_sub(1)?)?.reading).filter(|reading| reading.at == at)
    }

    /// Whether the reading of this time is good, and continues the one before it and is continued by the next.
    pub fn fits(&self, at: u64) -> bool {
        let steps = self.points.iter().skip(self.after(at).saturating_sub(1)).take(2);
        let mut events = steps.filter_map(|point| point.event);
        self.reading_at(at).is_some()
            && !events.any(|event| matches!(event, Event::Jump | Event::UnitChange | Event::Reset | Event::Excess))
    }

    /// The place of the first point after `at`.
    pub(crate) fn after(&self, at: u64) -> usize {
        self.points.partition_point(|point| point.reading.at <= at)
    }

    /// The running total at `at` if there are readings close around it, with the number of unknown steps before it.
    pub(crate) fn measured_at(&self, at: u64) -> Option<(f64, u32)> {
        let next = self.after(at);
        let before = self.points.get(next.checked_sub(1)?)?;
        if before.reading.at == at {
            return Some((before.counted as f64, before.unknown_steps));
        }
        let after = self.points.get(next).filter(|after| after.is_known)?;
        let span = after.reading.at - before.reading.at;
        let share = (at - before.reading.at) as f64 / span as f64;
        (span <= STEADY).then_some((before.counted as f64 + after.step as f64 * share, before.unknown_steps))
    }
}
