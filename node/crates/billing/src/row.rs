//! What one register of one device counted in a part of a period.

use api_messages::admin as api;
use message_codes::Message;
use vee::Status;

use crate::days::Days;
use crate::devices::Device;
use crate::place::{BUILDING, Labels, Place};
use crate::temperatures::Temperatures;
use crate::units::{Counter, Unit};

/// The verdict on a reading that counts.
pub const READING_USED: &str = "used";
/// The basis of a range that the meter's own volume gives.
pub const EXPECTED_BY_WATER: &str = "water";

/// What one register of one device counted in some days. Values are J or mL, and moments Unix ms; `admin.proto` describes each field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    pub meter_id: u64,
    pub meter: String,
    pub line: String,
    pub labels: Labels,
    pub account: String,
    pub removed: bool,
    pub counter: Counter,
    pub days: Days,
    /// 1 is the meter's first row.
    pub part: u32,
    pub identity: String,
    pub begin: Option<i64>,
    pub begin_at: u64,
    pub end: Option<i64>,
    pub end_at: u64,
    pub used: Option<i64>,
    pub status: Status,
    pub remarks: Vec<Message>,
    /// The lowest and the highest amount that a second calculation expects, and what it rests on.
    pub expected: Option<(i64, i64, String)>,
    pub register_unit: Option<Unit>,
    pub takes_share: bool,
    /// The mean temperatures of a heat meter's volume, where a tariff charges by them.
    pub temperatures: Option<Temperatures>,
}

/// A row as a run keeps it.
#[derive(Debug, Clone, PartialEq)]
pub struct RunRow {
    pub row: Row,
    /// The readings, as evidence: nothing is calculated from them.
    pub readings: Vec<api::BillReading>,
    /// Whether the corrected run had another amount or no such row, and that amount.
    pub changed: bool,
    pub previous_used: Option<i64>,
}

impl RunRow {
    /// What the register showed last before it broke off, and first after that. `None` unless it did so once.
    pub fn register_break(&self) -> Option<[i64; 2]> {
        let Row { begin_at, end_at, .. } = &self.row;
        let is_once = self.row.break_count() == 1;
        let is_within = |it: &&api::BillReading| it.verdict == READING_USED && (*begin_at..=*end_at).contains(&it.at);
        let readings = self.readings.iter().filter(|_| is_once).filter(is_within);
        // A fall, or else the steepest rise.
        let steepness = |(one, next): &(&api::BillReading, &api::BillReading)| {
            (next.value < one.value, next.value.abs_diff(one.value) / next.at.abs_diff(one.at).max(1))
        };
        readings.clone().zip(readings.skip(1)).max_by_key(steepness).map(|(one, next)| [one.value, next.value])
    }
}

impl Row {
    pub fn place(&self) -> Place {
        Place::of(&self.labels)
    }

    /// Whether a typed `amount` may be a slip: it is less than half or more than twice the row's. The expected range often
    /// begins at zero, so it excuses such an amount only if the row's own is missing, zero or outside the range.
    pub fn is_far_from(&self, amount: i64) -> bool {
        let is_expected = |value| self.expected.as_ref().is_some_and(|(low, high, _)| (*low..=*high).contains(&value));
        let Some(used) = self.used else {
            return self.expected.is_some() && !is_expected(amount);
        };
        let is_near = (used / 2..=used.saturating_mul(2)).contains(&amount);
        let is_used_plausible = used > 0 && is_expected(used);
        !is_near && (is_used_plausible || !is_expected(amount))
    }

    /// Whether it is the volume of a meter for hot water.
    pub fn is_hot_water(&self) -> bool {
        self.counter == Counter::Volume && Device::of(&self.labels) == Some(Device::HotWater)
    }

    /// What it measures, if it is a heat meter between the main meter and the homes.
    pub(crate) fn branch(&self) -> Option<Device> {
        Device::branch(&self.labels).filter(|_| self.counter == Counter::Energy)
    }

    /// Where it counts in sums. The main meter has counted the heat of a branch, so that is like a unit of its own.
    pub(crate) fn metered_place(&self) -> Place {
        let mut place = self.place();
        if let Some((unit, branch)) = place.0.get_mut(BUILDING).zip(self.branch()) {
            let name = if branch == Device::HotWater { "(hot water)" } else { "(group)" };
            name.clone_into(unit);
        }
        place
    }
}
