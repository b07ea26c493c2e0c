//! Where tests get whole telegrams: from the built-in profiles, or from a corpus outside the project.

use std::path::Path;

use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, Dialect};
use serde_json::{Value, json};

/// Longer golden telegrams add time, which grows with the square of their length, and no other kind of record.
const GOLDEN_BYTES_MAX: usize = 110;

#[derive(Debug, Clone, Copy)]
pub(crate) enum Source {
    Profiles,
    Corpus,
}

impl Source {
    /// In the form of the corpus, each with `name`, `hex` and `checksum_ok`.
    pub(crate) fn telegrams(self, dialect: Dialect) -> Vec<Value> {
        let found = match self {
            Self::Profiles => golden_replies(dialect),
            Self::Corpus => telegrams(if dialect == Dialect::Mbus { "mbus.json" } else { "cjt188.json" }),
        };
        assert!(found.len() >= 4, "{self:?}: {} telegrams of {dialect:?}", found.len());
        found
    }
}

/// A file of the corpus.
pub(crate) fn corpus(name: &str) -> Value {
    let folder = std::env::var_os("HEARTH_FRAMES").expect("HEARTH_FRAMES names the corpus: run `make conformance`");
    let path = Path::new(&folder).join(name);
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    serde_json::from_str(&text).expect("the telegrams are JSON")
}

/// The telegrams in a file of the corpus.
pub(crate) fn telegrams(name: &str) -> Vec<Value> {
    let parsed = corpus(name);
    let list = parsed.get("telegrams").unwrap_or(&parsed).as_array().filter(|list| !list.is_empty());
    list.expect("a list of telegrams").clone()
}

/// Of the readings that take one telegram.
fn golden_replies(dialect: Dialect) -> Vec<Value> {
    let mut found = Vec::new();
    for entry in Catalogue::builtin().entries().filter(|entry| entry.about.dialect == dialect) {
        for golden in entry.about.golden.iter().filter(|golden| golden.action == Action::ReadNow) {
            let replies: Vec<_> =
                golden.telegrams.iter().map(|[_, reply]| &reply.0).filter(|reply| reply.len() > 1).collect();
            if let [reply] = replies.as_slice()
                && reply.len() <= GOLDEN_BYTES_MAX
            {
                let hex: String = reply.iter().map(|byte| format!("{byte:02X}")).collect();
                found.push(json!({ "name": entry.about.name, "hex": hex, "checksum_ok": true }));
            }
        }
    }
    found
}

/// Makes two tests of each function that takes a [`Source`].
macro_rules! on_both_sources {
    ($($test:ident),+ $(,)?) => {
        mod on_profiles {
            $(#[test] fn $test() { super::$test(super::Source::Profiles); })+
        }
        mod conformance {
            $(#[test] #[ignore = "needs the corpus: make conformance"] fn $test() { super::$test(super::Source::Corpus); })+
        }
    };
}
pub(crate) use on_both_sources;
