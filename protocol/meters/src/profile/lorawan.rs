//! The files of LoRaWAN profiles, and their test uplinks.
//!
//! Such a device is never polled, so they are no [`Entry`](super::Entry).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::de::DeTable;

use super::builtin;
use super::file::{self, MOST_GOLDEN, MOST_TEXT, ProfileFault};
use crate::difference::{Difference, differs};
use crate::golden::Telegram;
use crate::lorawan::{Layout, Mapping, Profile, Valve};

/// What such a file has as its `dialect`.
pub(super) const DIALECT: &str = "lorawan";

pub(super) static BUILTIN: LazyLock<Vec<LorawanEntry>> = LazyLock::new(|| {
    let entries: Result<_, _> = builtin::LORAWAN.iter().map(|(name, text)| read(name, text)).collect();
    entries.expect("a test reads every built-in profile")
});

/// A LoRaWAN profile, with where it is from.
#[derive(Debug, Clone)]
pub struct LorawanEntry {
    /// How uplinks are read.
    pub profile: Profile,
    /// The file of the user; `None`: built in.
    pub path: Option<String>,
    /// What devices of the model send.
    pub golden: Vec<GoldenUplink>,
    /// Who makes the model.
    pub maker: String,
    /// The model, as its maker calls it.
    pub model: String,
    pub(super) source: String,
    pub(super) text: String,
}

/// An uplink, recorded or built from a manual.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GoldenUplink {
    /// Its port.
    #[serde(default)]
    pub port: u8,
    /// Its payload.
    #[serde(default)]
    pub payload: Telegram,
    /// In place of both: the object that the network server has decoded, as JSON.
    #[serde(default)]
    fields: String,
    /// All its values, in fixed units.
    values: BTreeMap<String, i64>,
    /// The meter's id, if the payload has one.
    #[serde(default)]
    id: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(deserialize_with = "file::name")]
    name: String,
    #[serde(rename = "dialect")]
    _dialect: IgnoredAny,
    source: String,
    #[serde(default)]
    maker: String,
    #[serde(default)]
    model: String,
    #[serde(default)]
    layout: Vec<Layout>,
    #[serde(default)]
    field: Vec<Mapping>,
    valve: Option<Valve>,
    #[serde(default)]
    golden: Vec<GoldenUplink>,
}

/// Whether `text` is meant as a LoRaWAN profile, and is not too long for one.
pub(super) fn is_one(text: &str) -> bool {
    let names_it = |table: &DeTable<'_>| table.get("dialect").is_some_and(|it| it.get_ref().as_str() == Some(DIALECT));
    text.len() <= MOST_TEXT && text.contains(DIALECT) && DeTable::parse(text).is_ok_and(|it| names_it(it.get_ref()))
}

/// The profile in `text`, which stands in `path`.
pub(super) fn read(path: &str, text: &str) -> Result<LorawanEntry, ProfileFault> {
    let File { name, source, maker, model, layout, field, valve, golden, .. } =
        toml::from_str(text).map_err(|error| file::at_line(path, text, &error, error.message()))?;
    if golden.len() > MOST_GOLDEN {
        let text = format!("{} golden uplinks: write at most {MOST_GOLDEN}", golden.len());
        return Err(ProfileFault::new(path, None, text));
    }
    let profile = Profile::new(name, layout, field, valve).map_err(|text| ProfileFault::new(path, None, text))?;
    Ok(LorawanEntry { profile, path: None, golden, maker, model, source, text: text.to_owned() })
}

impl LorawanEntry {
    /// What differs in each golden uplink, in their order.
    pub fn check(&self) -> Vec<Vec<Difference>> {
        self.golden.iter().map(|golden| self.differences(golden)).collect()
    }

    fn differences(&self, golden: &GoldenUplink) -> Vec<Difference> {
        let decoded = if self.profile.maps_fields() {
            self.profile.decode_fields(&golden.fields)
        } else {
            self.profile.decode(golden.port, &golden.payload.0).map(|uplink| uplink.values)
        };
        let values = match decoded {
            Ok(values) => values,
            Err(refusal) => return Vec::from_iter(differs("answer", "a reading", &format!("refused: {refusal}"))),
        };
        let got: BTreeMap<_, _> = values.named().collect();
        let names: BTreeSet<_> = golden.values.keys().map(String::as_str).chain(got.keys().copied()).collect();
        let number = |value: Option<&i64>| value.map_or_else(|| "nothing".to_owned(), ToString::to_string);
        let of_value = |name| differs(name, &number(golden.values.get(name)), &number(got.get(name)));
        let of_id = differs("id", &format!("{:?}", golden.id), &format!("{:?}", values.decoded.reading.identity));
        names.into_iter().filter_map(of_value).chain(of_id).collect()
    }
}
