//! Which quality flags spoil a value for which use. A new flag does not compile until it has a row here.

use super::Quality;

/// A use of a reading's values that some flags rule out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueUse {
    /// A register as the begin or end of a bill's row. Validation has accepted it, so a flag only adds a remark.
    Boundary,
    /// A day's heat as a peak, from which a tariff calculates the capacity.
    Peak,
    /// A volume with its temperatures, for the mean temperatures that a tariff charges by.
    MeanTemperature,
    /// The first and last register of a month in place of its days. With a flag, validation reads the days.
    MonthByEnds,
    /// Two registers, for the present power and flow.
    PresentRate,
    /// A register in the totals of Home Assistant, which cannot take a value back.
    RunningTotal,
    /// The absence of a value, as a sign that the device does not measure it.
    Absence,
}

/// For each flag of [`Quality::NAMED`], the uses that it spoils.
const SPOILED: [(Quality, &[ValueUse]); Quality::NAMED.len()] = {
    use ValueUse::{Absence, Boundary, MeanTemperature, MonthByEnds, Peak, PresentRate, RunningTotal};
    [
        (Quality::ROUNDED, &[]),
        (Quality::INVALID_VALUE, &[Absence]),
        (Quality::METER_ERROR, &[Peak, MeanTemperature, MonthByEnds, PresentRate, Absence]),
        (Quality::LOW_BATTERY, &[]),
        (Quality::OUT_OF_RANGE, &[MeanTemperature, RunningTotal, Absence]),
        (Quality::CLOCK_OFF, &[]),
        (Quality::INCOMPLETE, &[Absence]),
        (Quality::IMPLAUSIBLE, &[Boundary, Peak, MeanTemperature, PresentRate, RunningTotal]),
        // Each use compares the registers itself.
        (Quality::INDEX_BACK, &[]),
        (Quality::JUMP, &[Boundary, Peak]),
        (Quality::UNIT_CHANGED, &[Boundary, Peak, MonthByEnds]),
        // Each use compares the serial numbers itself.
        (Quality::METER_CHANGED, &[]),
        (Quality::BACKFILLED, &[RunningTotal]),
        (Quality::UNREAD_REGISTER, &[]),
        // Validation takes no ambiguous register, so none is a boundary or a peak.
        (Quality::AMBIGUOUS_ENERGY, &[MonthByEnds, PresentRate, RunningTotal]),
        (Quality::AMBIGUOUS_VOLUME, &[MeanTemperature, PresentRate, RunningTotal]),
        (Quality::AMBIGUOUS_VALUE, &[]),
        // The digits of the temperature tell it, also in readings that were stored before this flag existed.
        (Quality::BROKEN_SENSOR, &[]),
    ]
};

impl ValueUse {
    /// Returns the flags that spoil a value for this use.
    pub const fn spoiled_by(self) -> Quality {
        let mut flags = Quality(0);
        let mut rows = SPOILED.as_slice();
        while let [(flag, uses), further @ ..] = rows {
            if self.is_among(uses) {
                flags = flags.with(*flag);
            }
            rows = further;
        }
        flags
    }

    const fn is_among(self, uses: &[Self]) -> bool {
        match uses {
            [first, further @ ..] => *first as u8 == self as u8 || self.is_among(further),
            [] => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_flag_has_its_row_and_bills_keep_their_flags() {
        assert_eq!(SPOILED.map(|(flag, _)| flag), Quality::NAMED.map(|(flag, _)| flag));
        assert_eq!(ValueUse::Boundary.spoiled_by().words(), ["implausible", "jump", "unit-changed"]);
        assert_eq!(ValueUse::Peak.spoiled_by().words(), ["meter-error", "implausible", "jump", "unit-changed"]);
        assert_eq!(ValueUse::MonthByEnds.spoiled_by().words(), ["meter-error", "unit-changed", "ambiguous-energy"]);
        let of_temperatures = ["meter-error", "out-of-range", "implausible", "ambiguous-volume"];
        assert_eq!(ValueUse::MeanTemperature.spoiled_by().words(), of_temperatures);
    }
}
