//! What is listed of a profile, whether it is of a wired meter or of a LoRaWAN device.

use super::{Catalogue, Entry, LorawanEntry, lorawan};

/// What is listed of a profile.
#[derive(Debug, Clone)]
pub struct Summary<'a> {
    /// Its name.
    pub name: &'a str,
    /// Its `dialect`, as its file has it.
    pub dialect: &'static str,
    /// Who makes the model.
    pub maker: &'a str,
    /// The model, as its maker calls it.
    pub model: &'a str,
    /// Where its facts are from.
    pub source: &'a str,
    /// By what an unnamed meter is known as its model, in words; `None`: by nothing.
    pub recognised_by: Option<String>,
    /// Whether it stands for every meter of its dialect that no other profile knows.
    pub is_generic: bool,
    /// How many test telegrams it has.
    pub golden: usize,
    /// The file of the user; `None`: built in.
    pub path: Option<&'a str>,
    /// Its text.
    pub text: &'a str,
}

impl Catalogue {
    /// All profiles: those of wired meters, then those of LoRaWAN devices.
    pub fn summaries(&self) -> impl Iterator<Item = Summary<'_>> {
        self.entries().map(Entry::summary).chain(self.lorawan_entries().map(LorawanEntry::summary))
    }
}

impl Entry {
    fn summary(&self) -> Summary<'_> {
        Summary {
            name: &self.about.name,
            dialect: self.about.dialect.name(),
            maker: &self.about.maker,
            model: &self.about.model,
            source: &self.about.source,
            recognised_by: self.recognised_by(),
            is_generic: self.is_generic(),
            golden: self.about.golden.len(),
            path: self.path.as_deref(),
            text: &self.text,
        }
    }
}

impl LorawanEntry {
    fn summary(&self) -> Summary<'_> {
        Summary {
            name: self.profile.name(),
            dialect: lorawan::DIALECT,
            maker: &self.maker,
            model: &self.model,
            source: &self.source,
            recognised_by: None,
            is_generic: false,
            golden: self.golden.len(),
            path: self.path.as_deref(),
            text: &self.text,
        }
    }
}
