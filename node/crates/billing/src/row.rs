//! What one register of one device counted in a part of a period.

use protocol::api::admin as api;
use protocol::codes::Message;
use vee::Status;

use crate::days::Days;
use crate::devices::Device;
use crate::place::{BUILDING, Labels, Place};
use crate::units::{Counter, Unit};

/// Values are J or mL, and moments Unix ms; `admin.proto` describes each field.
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
}

/// A row as a run keeps it.
#[derive(Debug, Clone, PartialEq)]
pub struct RunRow {
    pub row: Row,
    /// Evidence: nothing is calculated from it.
    pub readings: Vec<api::BillReading>,
    /// In a correction: whether the corrected run had another amount or no such row, and that amount.
    pub changed: bool,
    pub previous_used: Option<i64>,
}

impl Row {
    pub fn place(&self) -> Place {
        Place::of(&self.labels)
    }

    pub(crate) fn is_water_heater(&self) -> bool {
        self.counter == Counter::Energy && Device::is_water_heater(&self.labels)
    }

    /// Where it counts in sums. The main meter has counted the heat of a water heater, so that is like a unit of its own.
    pub(crate) fn metered_place(&self) -> Place {
        let mut place = self.place();
        if let Some(unit) = place.0.get_mut(BUILDING).filter(|_| self.is_water_heater()) {
            "(hot water)".clone_into(unit);
        }
        place
    }

    pub fn has_remark(&self, code: &str) -> bool {
        self.remarks.iter().any(|remark| remark.code == code)
    }
}
