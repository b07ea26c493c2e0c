//! What a rule is about: a present quantity, or a named point.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use message_codes::Message;
use message_codes::coded;
use meter_protocols::modbus::register::Named;
use metering_model::meter::{Declaration, POINT_ONE, PointValue, Role};

use crate::present::{PresentValues, Quantity};

/// The greatest limit for a point, in its unit. Up to it, every limit is written and read back exactly.
const POINT_LIMIT_MAX: i64 = 1_000_000_000;

/// The values of a reading that rules can judge.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct JudgedValues {
    pub present: PresentValues,
    /// The values that have no column, by the numbers of their quantities.
    pub extra: BTreeMap<u32, i64>,
    pub points: Vec<PointValue>,
}

/// What a rule is about. Its values are in the quantity's fixed unit, or in millionths of the point's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    Quantity(&'static Declaration),
    Point {
        name: String,
        unit: String,
    },
    /// Its value is one while the point is in this state, and else zero.
    State {
        name: String,
        state: String,
    },
}

impl Subject {
    /// The quantities that a rule can name.
    pub fn quantities() -> impl Iterator<Item = &'static Declaration> {
        Declaration::all().filter(|quantity| quantity.role == Role::Present)
    }

    /// The subject with this name. No point has the name of a quantity, so `unit` and `state` matter only for other names.
    pub fn new(name: &str, unit: &str, state: &str) -> Self {
        match Self::quantities().find(|quantity| quantity.name == name) {
            Some(quantity) => Self::Quantity(quantity),
            None if state.is_empty() => Self::Point { name: name.to_owned(), unit: unit.to_owned() },
            None => Self::State { name: name.to_owned(), state: state.to_owned() },
        }
    }

    pub fn name(&self) -> &str {
        match self {
            Self::Quantity(quantity) => quantity.name,
            Self::Point { name, .. } | Self::State { name, .. } => name,
        }
    }

    /// The symbol of the unit in which it is shown.
    pub fn unit(&self) -> &str {
        match self {
            Self::Quantity(quantity) => quantity.measure.shown.symbol,
            Self::Point { unit, .. } => unit,
            Self::State { .. } => "",
        }
    }

    /// The word for its state, or nothing.
    pub fn state(&self) -> &str {
        if let Self::State { state, .. } = self { state } else { "" }
    }

    /// Converts a value to [`Self::unit`].
    pub fn shown(&self, value: i64) -> f64 {
        value as f64 / self.size_of(self.unit()).unwrap_or(1.0)
    }

    /// Its value in a reading, unless that is absent, impossible or a broken sensor's.
    pub fn value(&self, values: &JudgedValues) -> Option<i64> {
        match self {
            Self::Quantity(quantity) => match Quantity::of(quantity) {
                Some(quantity) => values.present.valid(quantity),
                None => values.extra.get(&quantity.number).copied().filter(|it| quantity.plausible.contains(it)),
            },
            Self::Point { name, unit } => {
                let point = values.points.iter().find(|point| point.name == *name && point.state.is_empty())?;
                let millionths = point.millionths?;
                if point.unit == *unit {
                    Some(millionths)
                } else {
                    Some((millionths as f64 * factor(&point.unit, unit)?).round() as i64)
                }
            }
            Self::State { name, state } => {
                let point = values.points.iter().find(|point| point.name == *name && !point.state.is_empty())?;
                Some(if point.state == *state { POINT_ONE } else { 0 })
            }
        }
    }

    /// Whether the device of a reading may measure it, even if that reading has no valid value.
    pub fn may_be_measured(&self, values: &JudgedValues) -> bool {
        match self {
            Self::Quantity(quantity) => match Quantity::of(quantity) {
                Some(quantity) => values.present.may_measure(quantity),
                None => values.extra.contains_key(&quantity.number) || values.present.may_lack_value(),
            },
            Self::Point { name, .. } | Self::State { name, .. } => {
                values.points.iter().any(|point| point.name == *name)
            }
        }
    }

    /// Reads a value such as `50.5` or `10 L/h`. Without a unit, it is in [`Self::unit`].
    pub fn parse(&self, text: &str) -> Result<i64, Message> {
        self.parse_number(text.trim()).filter(|value| self.range().contains(value)).ok_or_else(|| {
            let least = self.shown(*self.range().start());
            let most = self.shown(*self.range().end());
            coded!(error::LimitWrong { text, quantity: self.name(), least, most, unit: self.unit() })
        })
    }

    fn parse_number(&self, text: &str) -> Option<i64> {
        let symbol = text.trim_start_matches(|it: char| it.is_ascii_digit() || matches!(it, '.' | '-' | '+'));
        let number: f64 = text.strip_suffix(symbol)?.parse().ok()?;
        let symbol = Some(symbol.trim()).filter(|symbol| !symbol.is_empty()).unwrap_or_else(|| self.unit());
        let value = number * self.size_of(symbol)?;
        let is_whole = (value - value.round()).abs() < 0.001_f64.max(value.abs() * f64::EPSILON);
        is_whole.then_some(value.round() as i64)
    }

    /// How many of its integers one of the unit `symbol` is; `None` if that does not measure it.
    fn size_of(&self, symbol: &str) -> Option<f64> {
        let Self::Quantity(quantity) = self else { return Some(POINT_ONE as f64 * factor(symbol, self.unit())?) };
        let mut units = [&quantity.measure.shown].into_iter().chain(quantity.measure.others);
        units.find(|unit| unit.symbol == symbol).map(|unit| unit.size.into())
    }

    fn range(&self) -> RangeInclusive<i64> {
        match self {
            Self::Quantity(quantity) => {
                Quantity::of(quantity).map_or_else(|| quantity.plausible.clone(), Quantity::range)
            }
            Self::Point { .. } | Self::State { .. } => -POINT_LIMIT_MAX * POINT_ONE..=POINT_LIMIT_MAX * POINT_ONE,
        }
    }
}

/// What a number in the unit `from` is multiplied by to be in `to`; `None` unless they differ only by a prefix, as bar and MPa do.
pub fn factor(from: &str, to: &str) -> Option<f64> {
    if from == to {
        return Some(1.0);
    }
    let named = |symbol: &str| Named::parse(&symbol.replace('³', "3").replace('℃', "°C"));
    let Named(from_exponent, from_unit) = named(from)?;
    let Named(to_exponent, to_unit) = named(to)?;
    (from_unit == to_unit).then(|| 10_f64.powi(from_exponent - to_exponent))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn a_unit_is_converted_or_refused() {
        let flow = Subject::new("flow", "", "");
        for (text, value) in [("0.01", 10_000), ("10 L/h", 10_000), (" 1.5m3/h ", 1_500_000), ("-0.2", -200_000)] {
            assert_eq!(flow.parse(text), Ok(value), "{text}");
        }
        for text in ["", "cold", "50,5", "122 °F", "50 K", "1e2", "NaN", "251", "50.0001", "5-0"] {
            let error = Subject::new("supply_temp", "", "").parse(text).expect_err(text).to_string();
            assert!(error.contains("-50 to 250 °C"), "{error}");
        }
        assert_eq!(Subject::new("supply_pressure", "", "").parse("0.25 MPa"), Ok(250_000));
        assert_eq!(Subject::new("p2", "MPa", "").parse("2.5 bar"), Ok(250_000));
        assert!(Subject::new("p2", "MPa", "").parse("2.5 m").is_err());
    }

    #[test]
    fn a_point_is_judged_in_the_unit_of_its_rule_and_a_state_by_its_word() {
        let point = |name: &str, millionths, unit: &str, state: &str| PointValue {
            name: name.to_owned(),
            millionths,
            unit: unit.to_owned(),
            state: state.to_owned(),
        };
        let points = vec![
            point("p", Some(3_500_000), "bar", ""),
            point("pump", Some(0), "", "stopped"),
            point("t", None, "°C", ""),
        ];
        let values = JudgedValues { points, ..JudgedValues::default() };
        let value = |name, unit, state| Subject::new(name, unit, state).value(&values);
        assert_eq!(
            [value("p", "bar", ""), value("p", "MPa", ""), value("p", "m", "")],
            [Some(3_500_000), Some(350_000), None]
        );
        assert_eq!(
            [value("pump", "", "stopped"), value("pump", "", "running"), value("pump", "", "")],
            [Some(POINT_ONE), Some(0), None]
        );
        assert_eq!([value("t", "°C", ""), value("other", "°C", "")], [None, None]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_value_is_read_as_it_is_shown(
            name in prop::sample::select(Vec::from_iter(Subject::quantities().map(|it| it.name).chain(["a point"]))),
            share in 0.0..1.0,
            text in ".{0,8}",
        ) {
            let subject = Subject::new(name, "t/h", "");
            let range = subject.range();
            let value = range.start() + ((range.end() - range.start()) as f64 * share) as i64;
            prop_assert_eq!(subject.parse(&format!("{} {}", subject.shown(value), subject.unit())), Ok(value));
            prop_assert!(subject.parse(&text).ok().is_none_or(|value| range.contains(&value)));
        }
    }
}
