//! The options of a source that say where the parts of a message stand in JSON of any form.

use std::collections::BTreeMap;
use std::str::FromStr;

/// The longest path, bytes.
const MOST_PATH: usize = 128;

/// Where the parts of a message stand, each as a path such as `gws.0.id`.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Paths(BTreeMap<&'static str, String>);

/// Why options are no [`Paths`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PathsError {
    /// No option has this name.
    #[error("there is no option {0:?}: give one of {names}", names = Paths::OPTIONS.join(", "))]
    Unknown(String),
    /// It stands twice.
    #[error("{0}= is given twice: leave one out")]
    Repeated(&'static str),
    /// Its value is wrong.
    #[error("{name}= is {value:?}: it must be {expected}")]
    Value {
        /// The option.
        name: &'static str,
        /// What was given.
        value: String,
        /// What may stand there.
        expected: &'static str,
    },
    /// The first cannot work without the second.
    #[error("{0}= needs {1}=: add it, or leave {0}= out")]
    Needs(&'static str, &'static str),
}

impl Paths {
    /// The names of the options. All but `encoding` are paths.
    pub const OPTIONS: [&str; 9] =
        ["payload", "encoding", "port", "sender", "counter", "fields", "time", "gateway", "rssi"];

    /// Sets an option that is not yet set.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), PathsError> {
        let known = Self::OPTIONS.into_iter().find(|known| *known == name);
        let name = known.ok_or_else(|| PathsError::Unknown(name.to_owned()))?;
        let (is_sound, expected) = match name {
            "encoding" => (matches!(value, "hex" | "base64"), "hex or base64"),
            _ => (is_path(value), "a path such as data.0.hex, of at most 128 letters, digits and signs of _-@$:"),
        };
        if !is_sound {
            return Err(PathsError::Value { name, value: value.to_owned(), expected });
        }
        if self.0.contains_key(name) {
            return Err(PathsError::Repeated(name));
        }
        self.0.insert(name, value.to_owned());
        Ok(())
    }

    /// The name and the value of each option that is set, in the order of [`Self::OPTIONS`].
    pub fn options(&self) -> impl Iterator<Item = (&'static str, &str)> {
        Self::OPTIONS.into_iter().filter_map(|name| Some((name, self.get(name)?)))
    }

    /// Whether no option is set.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Refuses options that cannot work together. None at all are sound.
    pub fn check(&self) -> Result<(), PathsError> {
        let of_all = self.options().map(|(name, _)| (name, "payload"));
        let of_uplinks = [("port", "sender"), ("sender", "port"), ("counter", "port"), ("fields", "port")];
        let is_unmet = |(name, needed): &(&str, &str)| self.get(name).is_some() && self.get(needed).is_none();
        of_all.chain(of_uplinks).find(is_unmet).map_or(Ok(()), |(name, needed)| Err(PathsError::Needs(name, needed)))
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }
}

/// Of options as an endpoint has them: `payload=data&time=ts`.
impl FromStr for Paths {
    type Err = PathsError;

    fn from_str(options: &str) -> Result<Self, PathsError> {
        let mut paths = Self::default();
        for option in options.split('&') {
            let (name, value) = option.split_once('=').unwrap_or((option, ""));
            paths.set(name, value)?;
        }
        paths.check().map(|()| paths)
    }
}

fn is_path(path: &str) -> bool {
    let is_allowed = |sign: char| sign.is_alphanumeric() || "_-@$:".contains(sign);
    path.len() <= MOST_PATH && path.split('.').all(|name| !name.is_empty() && name.chars().all(is_allowed))
}
