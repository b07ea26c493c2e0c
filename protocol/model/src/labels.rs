//! The labels that have a meaning, and selectors such as `station=S1,building=12*`.

use std::fmt;
use std::str::FromStr;

use message_codes::Message;
use message_codes::coded;

/// Labels that name a place, the widest first: each has a column in the tables.
pub const PLACES: [&str; 6] = ["region", "station", "community", "building", "unit", "household"];
/// Together these labels name one building.
pub const BUILDING_LABELS: &[&str] = PLACES.split_at(4).0;
/// The label that says what a device measures, where that is not heat.
pub const MEASURES: &str = "measures";
/// The value of [`MEASURES`] for hot water.
pub const HOT_WATER: &str = "hot-water";
/// The label that only allocators have.
pub const RATING_FACTOR: &str = "rating_factor";

/// Terms of one selector, at most.
const TERMS: usize = 16;

/// Which meters: those for which every term holds. A term names a label of the meter or its line, or else `name`, `line`,
/// `profile` or `dialect`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Selector {
    terms: Vec<(String, String)>,
}

/// Every term is a name and the value it has to have.
impl FromIterator<(String, String)> for Selector {
    fn from_iter<T: IntoIterator<Item = (String, String)>>(terms: T) -> Self {
        Self { terms: terms.into_iter().collect() }
    }
}

impl Selector {
    /// What a selector can name beside labels: no label may be called so.
    pub const METER_FIELDS: [&str; 4] = ["name", "line", "profile", "dialect"];

    /// Every name with the value it has to have; one that ends with `*` says how the value begins.
    pub fn terms(&self) -> impl Iterator<Item = (&str, &str)> {
        self.terms.iter().map(|(name, wanted)| (name.as_str(), wanted.as_str()))
    }

    /// The labels and other fields that its terms name.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.terms.iter().map(|(name, _)| name.as_str())
    }

    /// Whether a term names one meter, one line or one dialect.
    pub fn is_explicit(&self) -> bool {
        self.terms().any(|(name, wanted)| matches!(name, "name" | "line" | "dialect") && !wanted.ends_with('*'))
    }

    /// Whether something is among them that has these values, by the names of fields and labels.
    pub fn selects_by<'a>(&self, value: impl Fn(&str) -> Option<&'a str>) -> bool {
        self.selects_where(|_| true, value)
    }

    /// Whether these values meet the terms for whose names `counts` holds.
    pub fn selects_where<'a>(&self, counts: impl Fn(&str) -> bool, value: impl Fn(&str) -> Option<&'a str>) -> bool {
        let mut counting = self.terms().filter(|(name, _)| counts(name));
        counting.all(|(name, wanted)| value(name).is_some_and(|value| matches(wanted, value)))
    }
}

fn matches(wanted: &str, value: &str) -> bool {
    wanted.strip_suffix('*').map_or(value == wanted, |start| value.starts_with(start))
}

impl FromStr for Selector {
    type Err = Message;

    fn from_str(text: &str) -> Result<Self, Message> {
        let wrong = || {
            coded!(error::TextWrong {
                kind: "selector",
                text,
                expected: "terms such as station=S1,building=12*, at most 16, or name=*"
            })
        };
        let term = |term: &str| {
            let (name, value) = term.split_once('=').ok_or_else(wrong)?;
            let (name, value) = (name.trim(), value.trim());
            let possible = !name.is_empty() && !value.is_empty();
            possible.then(|| (name.to_owned(), value.to_owned())).ok_or_else(wrong)
        };
        let terms = text.split(',').map(term).collect::<Result<Vec<_>, _>>()?;
        if terms.len() > TERMS {
            return Err(wrong());
        }
        Ok(Self { terms })
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, (name, value)) in self.terms.iter().enumerate() {
            write!(f, "{}{name}={value}", if place == 0 { "" } else { "," })?;
        }
        Ok(())
    }
}
