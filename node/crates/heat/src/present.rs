//! The present values of a reading, such as its supply temperature, and which of them can be believed.

use std::ops::RangeInclusive;

use metering_model::meter::{self, Declaration, ExtraQuantity, Quality, ValueUse};

use crate::rooms::RoomDay;

/// The flags of a reading that may have lost a value which its meter has.
const MAY_LACK_VALUE: Quality = ValueUse::Absence.spoiled_by();

/// A present value that heating physics or known faults of sensors say more about than its declared range does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Quantity {
    SupplyTemp,
    ReturnTemp,
    TempDifference,
    Power,
    Flow,
    RoomTemp,
    RadiatorTemp,
    TargetTemp,
}

impl Quantity {
    const ALL: [Self; 8] = [
        Self::SupplyTemp,
        Self::ReturnTemp,
        Self::TempDifference,
        Self::Power,
        Self::Flow,
        Self::RoomTemp,
        Self::RadiatorTemp,
        Self::TargetTemp,
    ];

    const fn declaration(self) -> &'static Declaration {
        match self {
            Self::SupplyTemp => meter::Quantity::SupplyTemp.declaration(),
            Self::ReturnTemp => meter::Quantity::ReturnTemp.declaration(),
            Self::TempDifference => meter::Quantity::TempDifference.declaration(),
            Self::Power => meter::Quantity::Power.declaration(),
            Self::Flow => meter::Quantity::Flow.declaration(),
            Self::RoomTemp => ExtraQuantity::RoomTemp.declaration(),
            Self::RadiatorTemp => ExtraQuantity::RadiatorTemp.declaration(),
            Self::TargetTemp => ExtraQuantity::TargetTemp.declaration(),
        }
    }

    /// The one with this declaration; `None` for a quantity whose declared range is all that is checked.
    pub fn of(declaration: &Declaration) -> Option<Self> {
        Self::ALL.into_iter().find(|quantity| quantity.declaration().number == declaration.number)
    }

    /// Converts a value from the fixed unit to the one that is shown.
    pub fn shown(self, value: i64) -> f64 {
        value as f64 / f64::from(self.declaration().measure.shown.size)
    }

    /// The values that a sound sensor can give, in the fixed unit.
    pub fn range(self) -> RangeInclusive<i64> {
        match self {
            Self::RadiatorTemp => meter::Quantity::SupplyTemp.plausible(),
            Self::RoomTemp | Self::TargetTemp => RoomDay::PLAUSIBLE,
            _ => self.declaration().plausible.clone(),
        }
    }
}

/// The present values of one reading as they are stored, in fixed units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct PresentValues {
    pub supply: Option<i64>,
    pub return_: Option<i64>,
    pub difference: Option<i64>,
    pub power: Option<i64>,
    pub flow: Option<i64>,
    pub room: Option<i64>,
    pub radiator: Option<i64>,
    pub target: Option<i64>,
    pub valve_percent: Option<i64>,
    pub quality: Quality,
}

impl PresentValues {
    /// The value of `quantity`, unless it is absent, impossible or a broken sensor's. A meter calculates ΔT and power from its two
    /// temperatures, so they are invalid with either. The flag `meter-error` voids nothing: a cold supply can be its cause.
    pub fn valid(&self, quantity: Quantity) -> Option<i64> {
        let is_broken = |temperature: Option<i64>| temperature.is_some_and(meter::is_of_broken_sensor);
        let has_broken_sensor = match quantity {
            Quantity::SupplyTemp | Quantity::ReturnTemp | Quantity::RadiatorTemp => is_broken(self.sent(quantity)),
            Quantity::TempDifference | Quantity::Power => is_broken(self.supply) || is_broken(self.return_),
            Quantity::Flow | Quantity::RoomTemp | Quantity::TargetTemp => false,
        };
        self.sent(quantity).filter(|value| !has_broken_sensor && quantity.range().contains(value))
    }

    /// Whether the meter may measure `quantity`, though this reading has no valid value.
    pub fn may_measure(&self, quantity: Quantity) -> bool {
        self.sent(quantity).is_some() || self.may_lack_value()
    }

    /// Whether the reading may have lost a value that its meter has.
    pub const fn may_lack_value(&self) -> bool {
        self.quality.0 & MAY_LACK_VALUE.0 != 0
    }

    fn sent(&self, quantity: Quantity) -> Option<i64> {
        match quantity {
            Quantity::SupplyTemp => self.supply,
            Quantity::ReturnTemp => self.return_,
            Quantity::TempDifference => self.difference.or_else(|| self.supply?.checked_sub(self.return_?)),
            Quantity::Power => self.power,
            Quantity::Flow => self.flow,
            Quantity::RoomTemp => self.room,
            Quantity::RadiatorTemp => self.radiator,
            Quantity::TargetTemp => self.target,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_sensor_voids_its_temperature_and_what_is_calculated_from_it() {
        let sound = PresentValues {
            supply: Some(70_000),
            return_: Some(40_000),
            power: Some(3_000_000),
            flow: Some(90_000),
            quality: Quality::METER_ERROR,
            ..PresentValues::default()
        };
        let valid = |values: PresentValues| {
            [Quantity::SupplyTemp, Quantity::ReturnTemp, Quantity::TempDifference, Quantity::Power, Quantity::Flow]
                .map(|quantity| values.valid(quantity))
        };
        assert_eq!(valid(sound), [70_000, 40_000, 30_000, 3_000_000, 90_000].map(Some));
        for broken in [0, 99_980, 327_000, -60_000] {
            let values = PresentValues { supply: Some(broken), difference: Some(5_000), ..sound };
            assert_eq!(valid(values), [None, Some(40_000), None, None, Some(90_000)], "{broken}");
        }
        assert_eq!(PresentValues { room: Some(0), ..sound }.valid(Quantity::RoomTemp), None);
    }
}
