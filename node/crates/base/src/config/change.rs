//! A person's change of the cluster's settings.

use std::collections::{BTreeMap, BTreeSet};

use message_codes::{Message, coded};

use super::values::declared_section;
use super::{ClusterValues, Key};

/// The most bytes of all values and files together.
const BYTES_MAX: usize = 1 << 20;

/// What a person asks for. It has no debug form, because of the secrets.
#[derive(Default)]
pub struct Change {
    /// By key, as a person writes them. An empty one unsets the key, or the section.
    pub values: BTreeMap<String, String>,
    /// By key, the texts of files.
    pub files: BTreeMap<String, String>,
    /// Unsets all other keys, except those that cannot be read back.
    pub unsets_others: bool,
}

/// The values after a change. They are not checked as a whole yet.
#[derive(Debug)]
pub struct Changed {
    pub values: ClusterValues,
    /// The secrets that were dropped, because their destinations have changed.
    pub forgotten: Vec<String>,
}

/// One key before and after a change, without a secret. Empty: not set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyChange {
    pub key: String,
    pub before: String,
    pub after: String,
}

impl std::fmt::Display for KeyChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { key, before, after } = self;
        match (before.as_str(), after.as_str()) {
            (_, "") => write!(f, "{key} unset (was {before})"),
            ("", _) => write!(f, "{key} = {after}"),
            _ if before == after => write!(f, "{key} replaced"),
            _ => write!(f, "{key} = {after} (was {before})"),
        }
    }
}

/// Returns the keys whose values differ, in their order.
pub fn changes_between(before: &ClusterValues, after: &ClusterValues) -> Vec<KeyChange> {
    let keys = BTreeSet::from_iter(before.0.keys().chain(after.0.keys()));
    let changed = keys.into_iter().filter(|key| before.0.get(*key) != after.0.get(*key));
    changed.map(|key| KeyChange { key: key.clone(), before: before.shown(key), after: after.shown(key) }).collect()
}

fn wrong(fault: &str) -> Message {
    coded!(error::SettingWrong { fault })
}

impl Change {
    /// Whether it sets or unsets `key`.
    pub fn names(&self, key: &str) -> bool {
        let section = key.rsplit_once('.').map_or(key, |(section, _)| section);
        self.values.contains_key(key) || self.values.contains_key(section) || self.files.contains_key(key)
    }

    pub fn apply_to(&self, before: &ClusterValues) -> Result<Changed, Message> {
        let mut values = before.clone();
        if self.unsets_others {
            values.0.retain(|key, _| before.is_hidden(key));
        }
        for (key, text) in &self.values {
            set(&mut values, key, text)?;
        }
        for (key, text) in &self.files {
            if !Key::parse(key)?.is_file() {
                return Err(wrong(&format!("{key} takes a value, and no file")));
            }
            if text.trim().is_empty() {
                return Err(wrong(&format!("the file for {key} is empty: choose another, or unset the key")));
            }
            values.0.insert(key.clone(), text.clone());
        }
        let is_misdirected = |key: &Key<'_>| {
            key.is_secret()
                && key.destinations().any(|destination| before.meaning(&destination) != values.meaning(&destination))
        };
        let kept = values.files().filter(|(key, _)| !self.files.contains_key(*key));
        let forgotten = kept.filter_map(|(key, _)| Key::parse(key).ok()).filter(is_misdirected);
        let forgotten = Vec::from_iter(forgotten.map(|key| key.text.to_owned()));
        values.0.retain(|key, _| !forgotten.contains(key));
        match values.0.iter().map(|(key, text)| key.len() + text.len()).sum() {
            0..=BYTES_MAX => Ok(Changed { values, forgotten }),
            bytes => Err(coded!(error::SettingsTooLarge { bytes, most: BYTES_MAX })),
        }
    }
}

fn set(values: &mut ClusterValues, key: &str, text: &str) -> Result<(), Message> {
    let is_unset = text.trim().is_empty();
    if is_unset && declared_section(key).is_some_and(|section| section.cluster_settings().next().is_some()) {
        values.0.retain(|other, _| other.rsplit_once('.').is_none_or(|(section, _)| section != key));
        return Ok(());
    }
    let parsed = Key::parse(key)?;
    if is_unset {
        values.0.remove(key);
    } else if parsed.is_file() {
        return Err(wrong(&format!("{key} takes the content of a file, and no path")));
    } else if values.is_hidden(key) && values.shown(key) == text.trim() {
        return Err(wrong(&format!("{key} = {text} is only how its value is shown: give the whole value")));
    } else {
        values.0.insert(key.to_owned(), parsed.value_of(text).map_err(|fault| wrong(&fault))?.to_string());
    }
    Ok(())
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Applies `key=value` pairs, in which the value of a file is its text.
    pub fn changed(before: &ClusterValues, pairs: &[&str]) -> Result<Changed, Message> {
        let pairs = pairs.iter().map(|pair| pair.split_once('=').expect("a pair"));
        let pairs = pairs.map(|(key, text)| (key.to_owned(), text.to_owned()));
        let (files, values) = pairs.partition(|(key, text)| key.ends_with("_file") && !text.is_empty());
        Change { values, files, unsets_others: false }.apply_to(before)
    }

    pub fn values(pairs: &[&str]) -> ClusterValues {
        changed(&ClusterValues::default(), pairs).expect("valid").values
    }

    const MAIL: [&str; 5] = [
        "mail.server=localhost:587",
        "mail.user=hearth",
        "mail.password_file=s3cret",
        "mail.authority_file=PEM",
        "alarms.webhook.url=https://localhost/send?key=s3cret",
    ];

    #[test]
    fn a_wrong_key_or_value_is_refused_with_the_remedy() {
        for (pair, remedy) in [
            ("mysql.retenton=1y", "is no setting"),
            ("dialin.listen=0.0.0.0:1", "is no setting"),
            ("dialin.01.listen=0.0.0.0:1", "is no setting"),
            ("ledger.every=1s", "is no setting"),
            ("node.name=a", "describes one machine"),
            ("mysql.retention=long", "is no duration"),
            ("backup.keep=many", "whole number"),
            ("backup.keep=-1", "backup.keep = -1"),
            ("backup.external=yes", "true or false"),
            ("mail.encryption=ssl", "starttls"),
            ("dialin.1.listen=7500", "socket address"),
        ] {
            let refused = changed(&ClusterValues::default(), &[pair]).expect_err(pair).text;
            assert!(refused.contains(remedy), "{pair}: {refused}");
        }
    }

    #[test]
    fn a_secret_is_forgotten_when_its_destination_changes_unless_it_is_given_again() {
        let forgotten = |pairs: &[&str]| changed(&values(&MAIL), pairs).expect("valid").forgotten;
        for destination in ["mail.server=localhost:25", "mail.server=", "mail.encryption=none"] {
            assert_eq!(forgotten(&[destination]), ["mail.password_file"], "{destination}");
        }
        assert_eq!(forgotten(&["mail.server=localhost:25", "mail.password_file=new"]), [""; 0]);
        assert_eq!(forgotten(&["mail.server=localhost:587", "mail.encryption=starttls", "mail.from=a@b.c"]), [""; 0]);
    }

    #[test]
    fn no_export_change_or_debug_form_has_a_secret_and_an_export_applies_without_a_change() {
        let ports =
            ["dialin.2.listen=0.0.0.0:2", "dialin.1.listen=0.0.0.0:1", "dialin.1.register='#' {id:6a}, {id:8d}"];
        let set = values(&[&MAIL[..], &ports, &["access.openid.roles={ a = \"admin\" }"]].concat());
        let changes = changes_between(&ClusterValues::default(), &set);
        assert!(!format!("{} {changes:?} {set:?}", set.export()).contains("s3cret"));

        let read = ClusterValues::take(&mut set.export().parse().expect("TOML")).expect("no files");
        let values = read.plain_values().map(|(key, text)| (key.clone(), text)).collect();
        let applied = Change { values, files: BTreeMap::new(), unsets_others: true }.apply_to(&set).expect("valid");
        assert_eq!(changes_between(&set, &applied.values), []);
    }

    #[test]
    fn a_section_is_unset_without_those_within_it() {
        let set =
            values(&["alarms.open_after=1m", "alarms.mqtt.topic=t", "dialin.1.units_max=1", "dialin.10.units_max=1"]);
        let left = changed(&set, &["alarms=", "dialin.1="]).expect("valid").values;
        assert_eq!(Vec::from_iter(left.0.keys()), ["alarms.mqtt.topic", "dialin.10.units_max"]);
    }
}
