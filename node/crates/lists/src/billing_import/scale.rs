//! The units of temperatures.

use billing::Decimal;
use message_codes::Message;

use crate::table::{fold_all, key};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scale {
    Celsius,
    Fahrenheit,
    Kelvin,
    /// Of a degree Celsius.
    Tenths,
}

impl Scale {
    pub(super) const ALL: [Self; 4] = [Self::Celsius, Self::Fahrenheit, Self::Kelvin, Self::Tenths];

    /// As a request names it; `None` for an empty text.
    pub fn given(text: &str) -> Result<Option<Self>, Message> {
        let [c, f, k, tenths] = Self::ALL.map(Some);
        let choices = [("", None), ("C", c), ("F", f), ("K", k), ("0.1C", tenths)];
        Self::named(text).map_or_else(|| billing::choice("temperature unit", text, &choices), |scale| Ok(Some(scale)))
    }

    /// As a heading or a cell names it.
    pub fn named(text: &str) -> Option<Self> {
        let whole = |text: &str| match text
            .trim_start_matches("degrees")
            .trim_start_matches("deg")
            .trim_start_matches("grad")
        {
            "c" | "celsius" | "℃" | "摄氏度" | "度" | "°" => Some(Self::Celsius),
            "f" | "fahrenheit" | "℉" | "华氏度" => Some(Self::Fahrenheit),
            "k" | "kelvin" => Some(Self::Kelvin),
            _ => None,
        };
        let word = key(&text.replace('℃', "c").replace('℉', "f"));
        match word.strip_prefix("01").or_else(|| word.strip_prefix("110")) {
            Some(rest) => (whole(rest) == Some(Self::Celsius)).then_some(Self::Tenths),
            None => whole(&word),
        }
    }

    /// The one other than °C that a title or a note speaks of.
    pub fn mentioned(text: &str) -> Option<Self> {
        let text = fold_all(text).to_lowercase();
        let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
        let is_degree = has(&["celsius", "°c", "℃", "degrees c", "degc", "grad c"]);
        let mentions = [
            (is_degree && has(&[" 0.1", "(0.1", "[0.1", " 0,1", "1/10", "tenth", "zehntel", "0.1℃"]), Self::Tenths),
            (has(&["fahrenheit", "°f", "℉", "degf", "华氏"]), Self::Fahrenheit),
            (has(&["kelvin"]), Self::Kelvin),
        ];
        mentions.into_iter().find(|(is_mentioned, _)| *is_mentioned).map(|(_, scale)| scale)
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Celsius => "°C",
            Self::Fahrenheit => "°F",
            Self::Kelvin => "K",
            Self::Tenths => "0.1 °C",
        }
    }

    pub(super) fn celsius(self, value: Decimal) -> Decimal {
        match self {
            Self::Celsius => value,
            Self::Fahrenheit => value.saturating_sub(32.into()) / Decimal::new(18, 1),
            Self::Kelvin => value.saturating_sub(Decimal::new(27_315, 2)),
            Self::Tenths => value / Decimal::TEN,
        }
    }
}
