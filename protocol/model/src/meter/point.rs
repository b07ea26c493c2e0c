//! Named points: the values of a controller that its profile names itself, such as a secondary pressure or a pump. They are never
//! billed.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Declaration;
use crate::amount::{Amount, Unit};

/// The most points of a profile.
pub const MOST_POINTS: usize = 64;
/// The value 1, in the millionths that a point is stored in.
pub const POINT_ONE: i64 = 1_000_000;
/// The most characters of a name, and of a unit or the word for a state.
const NAME_CHARS: usize = 48;
const WORD_CHARS: usize = 24;
/// These set points apart in one cell of an export.
const SEPARATORS: [char; 2] = [';', '='];

/// What a profile says of a point, apart from where the device has it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct PointDescription {
    /// Unique in its profile.
    pub name: String,
    /// Any text; empty for a point with states.
    pub unit: String,
    /// The words for 0 and 1, if it is one bit.
    pub states: Option<[String; 2]>,
}

impl PointDescription {
    /// Why no point can be described so, with the remedy.
    pub fn fault(&self) -> Option<String> {
        let Self { name, unit, states } = self;
        let may_stand = |it: char| it.is_alphanumeric() || "_-. #".contains(it);
        let is_name = name.starts_with(char::is_alphanumeric) && !name.ends_with(' ') && name.chars().all(may_stand);
        let is_word = |word: &String| {
            let has_bad_character = word.contains(|it: char| it.is_control() || SEPARATORS.contains(&it));
            word.trim() == word && word.chars().count() <= WORD_CHARS && !has_bad_character
        };
        if !is_name || name.chars().count() > NAME_CHARS {
            return Some(format!(
                "write a name of up to {NAME_CHARS} letters, digits, spaces, _, -, . and #, which begins with a letter or digit"
            ));
        }
        if Declaration::named(name).is_some() {
            return Some("this is the name of a quantity: write it as a [[column]], or choose another name".to_owned());
        }
        if let Some(word) = states.iter().flatten().chain([unit]).find(|word| !is_word(word)) {
            return Some(format!(
                "{word:?}: write up to {WORD_CHARS} characters, without ; and = or spaces around them"
            ));
        }
        let is_unclear = states.as_ref().is_some_and(|[zero, one]| zero == one || zero.is_empty() || one.is_empty());
        is_unclear.then(|| "states: write two different words, for 0 and for 1".to_owned())
    }

    /// The point in a reading in which it has this number, or none. The number of a point with states is 0 or 1.
    pub fn with(&self, number: Option<Amount>) -> PointValue {
        let millionths = number.and_then(|number| number.scaled(6, Unit::Plain).fixed()).map(|fixed| fixed.value);
        let state =
            self.states.as_ref().zip(millionths).map(|([zero, one], value)| if value == 0 { zero } else { one });
        PointValue {
            name: self.name.clone(),
            millionths,
            unit: self.unit.clone(),
            state: state.cloned().unwrap_or_default(),
        }
    }
}

/// A point in one reading. Its JSON is stored in the column `extra`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct PointValue {
    /// As its profile names it.
    pub name: String,
    /// Its value in millionths of `unit`; `None` where the device has no sensor or no number there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub millionths: Option<i64>,
    /// As its profile writes it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub unit: String,
    /// The word for its value, if it is one bit.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub state: String,
}

impl PointValue {
    /// The word for its state, or its exact decimal. Empty without a value.
    pub fn text(&self) -> String {
        match self.millionths {
            Some(millionths) if self.state.is_empty() => Amount::decimal(millionths, -6, Unit::Plain).exact(),
            _ => self.state.clone(),
        }
    }
}

/// `s1=10.52 °C`, `pump=running`, or `s2=` without a value.
impl fmt::Display for PointValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.name, self.text())?;
        if self.millionths.is_some() && !self.unit.is_empty() { write!(f, " {}", self.unit) } else { Ok(()) }
    }
}
