//! The present values of a reading, such as its supply temperature, and which of them can be believed.

use std::ops::RangeInclusive;

use protocol::coded;
use protocol::codes::Message;
use protocol::meter::{self, ExtraQuantity, Quality};

use crate::rooms::RoomDay;

/// What meters send in place of a water temperature when the sensor is shorted or cut off, m°C.
const BROKEN_SENSOR: [i64; 2] = [0, 99_980];
/// The flags of a reading that may have lost a value which its meter has.
const MAY_LACK_VALUE: Quality =
    Quality::INVALID_VALUE.with(Quality::OUT_OF_RANGE).with(Quality::INCOMPLETE).with(Quality::METER_ERROR);

/// What a reading tells about its own moment, unlike a register.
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
    Humidity,
    ValvePercent,
}

/// A unit that people write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Unit {
    symbol: &'static str,
    /// How many of the quantity's fixed unit it is.
    size: u32,
}

const fn unit(symbol: &'static str, size: u32) -> Unit {
    Unit { symbol, size }
}

impl Quantity {
    pub const ALL: [Self; 10] = [
        Self::SupplyTemp,
        Self::ReturnTemp,
        Self::TempDifference,
        Self::Power,
        Self::Flow,
        Self::RoomTemp,
        Self::RadiatorTemp,
        Self::TargetTemp,
        Self::Humidity,
        Self::ValvePercent,
    ];

    /// Its name in profiles and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::SupplyTemp => meter::Quantity::SupplyTemp.name(),
            Self::ReturnTemp => meter::Quantity::ReturnTemp.name(),
            Self::TempDifference => meter::Quantity::TempDifference.name(),
            Self::Power => meter::Quantity::Power.name(),
            Self::Flow => meter::Quantity::Flow.name(),
            Self::RoomTemp => ExtraQuantity::RoomTemp.name(),
            Self::RadiatorTemp => ExtraQuantity::RadiatorTemp.name(),
            Self::TargetTemp => ExtraQuantity::TargetTemp.name(),
            Self::Humidity => ExtraQuantity::Humidity.name(),
            Self::ValvePercent => ExtraQuantity::ValvePercent.name(),
        }
    }

    pub fn named(name: &str) -> Result<Self, Message> {
        Self::ALL.into_iter().find(|quantity| quantity.name() == name).ok_or_else(|| {
            coded!(error::QuantityNotPresent { quantity: name, quantities: Self::ALL.map(Self::name).join(", ") })
        })
    }

    /// The unit in which it is shown, and the others that may be written.
    const fn units(self) -> (Unit, &'static [Unit]) {
        match self {
            Self::SupplyTemp | Self::ReturnTemp | Self::RoomTemp | Self::RadiatorTemp | Self::TargetTemp => {
                const { (unit("°C", 1_000), &[unit("C", 1_000), unit("℃", 1_000)]) }
            }
            Self::TempDifference => const { (unit("K", 1_000), &[unit("°C", 1_000)]) },
            Self::Power => const { (unit("kW", 1_000_000), &[unit("W", 1_000), unit("MW", 1_000_000_000)]) },
            Self::Flow => {
                const { (unit("m³/h", 1_000_000), &[unit("m3/h", 1_000_000), unit("L/h", 1_000), unit("l/h", 1_000)]) }
            }
            Self::Humidity => (unit("%", 1_000), &[]),
            Self::ValvePercent => (unit("%", 1), &[]),
        }
    }

    /// The symbol of the unit in which it is shown.
    pub const fn unit(self) -> &'static str {
        self.units().0.symbol
    }

    /// Converts a value from the fixed unit to [`Self::unit`].
    pub fn shown(self, value: i64) -> f64 {
        value as f64 / f64::from(self.units().0.size)
    }

    /// The values that a sound sensor can give, in the fixed unit.
    const fn range(self) -> RangeInclusive<i64> {
        match self {
            Self::SupplyTemp | Self::ReturnTemp | Self::RadiatorTemp => meter::Quantity::SupplyTemp.plausible(),
            Self::TempDifference => meter::Quantity::TempDifference.plausible(),
            Self::Power => meter::Quantity::Power.plausible(),
            Self::Flow => meter::Quantity::Flow.plausible(),
            Self::RoomTemp | Self::TargetTemp => RoomDay::PLAUSIBLE,
            Self::Humidity => 0..=100_000,
            Self::ValvePercent => 0..=100,
        }
    }

    /// Reads a value such as `50.5` or `10 L/h` into the fixed unit. Without a unit, it is in [`Self::unit`].
    pub fn parse(self, text: &str) -> Result<i64, Message> {
        self.parse_number(text.trim()).filter(|value| self.range().contains(value)).ok_or_else(|| {
            let least = self.shown(*self.range().start());
            let most = self.shown(*self.range().end());
            coded!(error::LimitWrong { text, quantity: self.name(), least, most, unit: self.unit() })
        })
    }

    fn parse_number(self, text: &str) -> Option<i64> {
        let symbol = text.trim_start_matches(|it: char| it.is_ascii_digit() || matches!(it, '.' | '-' | '+'));
        let number: f64 = text.strip_suffix(symbol)?.parse().ok()?;
        let (shown, others) = self.units();
        let unit = match symbol.trim() {
            "" => shown,
            symbol => *others.iter().chain([&shown]).find(|unit| unit.symbol == symbol)?,
        };
        let value = number * f64::from(unit.size);
        let is_whole = (value - value.round()).abs() < 0.001;
        is_whole.then_some(value.round() as i64)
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
    pub humidity: Option<i64>,
    pub valve_percent: Option<i64>,
    pub quality: Quality,
}

impl PresentValues {
    /// The value of `quantity`, unless it is absent, impossible or a broken sensor's. A meter calculates ΔT and power from its two
    /// temperatures, so they are invalid with either. The flag `meter-error` voids nothing: a cold supply can be its cause.
    pub fn valid(&self, quantity: Quantity) -> Option<i64> {
        let is_broken = |temperature: Option<i64>| {
            temperature.is_some_and(|it| BROKEN_SENSOR.contains(&it) || !Quantity::SupplyTemp.range().contains(&it))
        };
        let has_broken_sensor = match quantity {
            Quantity::SupplyTemp | Quantity::ReturnTemp | Quantity::RadiatorTemp => is_broken(self.sent(quantity)),
            Quantity::TempDifference | Quantity::Power => is_broken(self.supply) || is_broken(self.return_),
            Quantity::Flow
            | Quantity::RoomTemp
            | Quantity::TargetTemp
            | Quantity::Humidity
            | Quantity::ValvePercent => false,
        };
        self.sent(quantity).filter(|value| !has_broken_sensor && quantity.range().contains(value))
    }

    /// Whether the meter may measure `quantity`, though this reading has no valid value.
    pub fn may_measure(&self, quantity: Quantity) -> bool {
        self.sent(quantity).is_some() || self.quality.0 & MAY_LACK_VALUE.0 != 0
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
            Quantity::Humidity => self.humidity,
            Quantity::ValvePercent => self.valve_percent,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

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

    #[test]
    fn a_unit_is_converted_or_refused() {
        for (text, value) in [("0.01", 10_000), ("10 L/h", 10_000), (" 1.5m3/h ", 1_500_000), ("-0.2", -200_000)] {
            assert_eq!(Quantity::Flow.parse(text), Ok(value), "{text}");
        }
        for text in ["", "cold", "50,5", "122 °F", "50 K", "1e2", "NaN", "251", "50.0001", "5-0"] {
            let error = Quantity::SupplyTemp.parse(text).expect_err(text).to_string();
            assert!(error.contains("-50 to 250 °C"), "{error}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_value_is_read_as_it_is_shown(quantity in prop::sample::select(&Quantity::ALL[..]), share in 0.0..1.0, text in ".{0,8}") {
            let range = quantity.range();
            let value = range.start() + ((range.end() - range.start()) as f64 * share) as i64;
            prop_assert_eq!(quantity.parse(&format!("{} {}", quantity.shown(value), quantity.unit())), Ok(value));
            prop_assert!(quantity.parse(&text).ok().is_none_or(|value| range.contains(&value)));
        }
    }
}
