//! One register of a readout.
//!
//! ```text
//!   6.8(0012.345*MWh)      code(value*unit)
//!   6.8*01(0011.002*MWh)   the same register at the last due date
//!   9.4(088*C&061*C)       several values
//! ```

use std::fmt;

use metering_model::amount::{Amount, Unit};

/// A register's code and what stands in its brackets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataSet {
    /// Empty for a further value of the register before.
    pub code: String,
    /// As sent.
    pub content: String,
    /// Where it begins in its message.
    pub offset: usize,
}

impl DataSet {
    /// Its bytes, with the brackets.
    pub const fn length(&self) -> usize {
        self.code.len() + self.content.len() + 2
    }

    /// Its value with its unit; `None` if it is no number, or no quantity has such a unit.
    pub fn amount(&self) -> Option<Amount> {
        let (digits, symbol) = self.content.split_once('*')?;
        let (unit, exponent) = unit(symbol)?;
        Some(decimal(digits)?.scaled(exponent, unit))
    }

    /// Whether it has no value, or counts nothing.
    pub fn is_blank(&self) -> bool {
        let digits = self.content.split_once('*').map_or(self.content.as_str(), |(digits, _)| digits);
        self.content.is_empty() || decimal(digits).is_some_and(|number| number.is_zero())
    }
}

impl fmt::Display for DataSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}({})", self.code, self.content)
    }
}

/// A number with a point or a comma.
fn decimal(text: &str) -> Option<Amount> {
    let text = text.trim();
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let is_digits = fraction.bytes().all(|byte| byte.is_ascii_digit());
    let mantissa = format!("{whole}{fraction}").parse().ok().filter(|_| is_digits)?;
    Some(Amount::decimal(mantissa, -i32::try_from(fraction.len()).ok()?, Unit::Plain))
}

/// Ten to which power of which unit a symbol is.
fn unit(symbol: &str) -> Option<(Unit, i32)> {
    Some(match symbol {
        "Wh" => (Unit::WattHour, 0),
        "kWh" => (Unit::WattHour, 3),
        "MWh" => (Unit::WattHour, 6),
        "MJ" => (Unit::Joule, 6),
        "GJ" => (Unit::Joule, 9),
        "Gcal" => (Unit::Calorie, 9),
        "l" => (Unit::CubicMetre, -3),
        "m3" => (Unit::CubicMetre, 0),
        "h" => (Unit::Hour, 0),
        "d" | "D" => (Unit::Day, 0),
        _ => return None,
    })
}
