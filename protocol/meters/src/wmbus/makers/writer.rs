//! Standard records, written from the fields of a maker's layout.

use crate::mbus::history::at;
use crate::mbus::record::{Function, Place};
use metering_model::meter::TimePoint;

/// The storage numbers of the current value and of the due date.
pub(super) const NOW: u64 = 0;
pub(super) const DUE: u64 = 1;

const NO_DATES: [[u8; 2]; 2] = [[0x00, 0x00], [0xFF, 0xFF]];

/// The VIFs that makers' layouts stand for.
pub(super) mod vif {
    pub const KILOWATT_HOURS: u8 = 0x06;
    pub const MEGAJOULES: u8 = 0x0E;
    pub const LITRES: u8 = 0x13;
    pub const HECTOLITRES: u8 = 0x15;
    /// In 0.01 °C.
    pub const FLOW_TEMP: u8 = 0x59;
    /// In 0.01 °C.
    pub const EXTERNAL_TEMP: u8 = 0x65;
    pub const DATE: u8 = 0x6C;
    pub const ALLOCATOR_UNITS: u8 = 0x6E;
    pub const ERROR_FLAGS: [u8; 2] = [0xFD, 0x17];
}

/// A list of records in the making.
#[derive(Debug, Default)]
pub(super) struct Writer(Vec<u8>);

impl Writer {
    /// Adds an integer. It takes six bytes, so that 32 bits without sign fit.
    pub(super) fn number(self, storage: u64, vif: u8, number: impl Into<i64>) -> Self {
        let [bytes @ .., _, _] = number.into().to_le_bytes();
        self.record(at(storage), 0x6, &[vif], &bytes)
    }

    /// Adds eight BCD digits.
    pub(super) fn bcd(self, storage: u64, vif: u8, digits: [u8; 4]) -> Self {
        self.record(at(storage), 0xC, &[vif], &digits)
    }

    /// Adds a date of type G.
    pub(super) fn date(self, storage: u64, date: [u8; 2]) -> Self {
        self.record(at(storage), 0x2, &[vif::DATE], &date)
    }

    /// Adds the error flags, unless none is set.
    pub(super) fn errors(self, word: u32) -> Self {
        if word == 0 { self } else { self.record(at(NOW), 0x4, &vif::ERROR_FLAGS, &word.to_le_bytes()) }
    }

    /// Adds the date of type G on which an error began, if there is one.
    pub(super) fn error_date(self, date: [u8; 2]) -> Self {
        let place = Place { function: Function::DuringError, ..at(NOW) };
        if NO_DATES.contains(&date) { self } else { self.record(place, 0x2, &[vif::DATE], &date) }
    }

    fn record(mut self, place: Place, coding: u8, vif: &[u8], value: &[u8]) -> Self {
        self.0.extend(place.encode(coding));
        self.0.extend_from_slice(vif);
        self.0.extend_from_slice(value);
        self
    }

    pub(super) fn finish(self) -> Vec<u8> {
        self.0
    }
}

/// Whether two bytes are a date of type G, or one of the ways to say that there is none.
pub(super) fn is_date_or_none(date: [u8; 2]) -> bool {
    let is_date = TimePoint::decode(&date).is_some_and(|date| date.month.and(date.day).is_some());
    is_date || NO_DATES.contains(&date)
}

/// A date with the day in bits 0-4, the month in 5-8 and the year in 9-14, as type G. What is no date shows that the layout is
/// another.
pub(super) fn packed_date(bytes: [u8; 2]) -> Option<[u8; 2]> {
    let bits = u16::from_le_bytes(bytes);
    let day = (bits & 0x1F) as u8;
    let month = (bits >> 5 & 0x0F) as u8;
    let year = (bits >> 9 & 0x3F) as u8;
    Some([day | (year & 0b111) << 5, month | (year >> 3) << 4]).filter(|date| is_date_or_none(*date))
}
