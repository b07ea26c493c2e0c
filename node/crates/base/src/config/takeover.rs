//! Merges the settings in a node's file into those of the cluster. Where they differ, it keeps what deletes least and tells most.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use toml::Value;

use super::sections::{SECTIONS, Section};
use super::values::PORTS;
use super::{ClusterValues, Key};

/// Which of two values is the cautious one.
#[derive(Debug, Clone, Copy)]
enum Caution {
    /// Zero stands for "for ever" or "never".
    Longest,
    Shortest,
    Largest,
    Is(&'static str),
    /// The items of both lists.
    Both,
}

const CAUTIONS: [(&str, Caution); 20] = [
    ("mysql.retention", Caution::Longest),
    ("mysql.missed_retention", Caution::Longest),
    ("mysql.audit_retention", Caution::Longest),
    ("mysql.feed_retention", Caution::Longest),
    ("mysql.raw_retention", Caution::Longest),
    ("ledger.keep", Caution::Longest),
    ("backup.keep", Caution::Largest),
    ("backup.every", Caution::Shortest),
    ("backup.external", Caution::Is("false")),
    ("backfill.days", Caution::Largest),
    ("commands.reason_to_close", Caution::Is("true")),
    ("commands.second_person_to_close", Caution::Is("true")),
    ("access.login_life", Caution::Shortest),
    ("access.password_length", Caution::Largest),
    ("alarms.open_after", Caution::Shortest),
    ("alarms.repeat_every", Caution::Shortest),
    ("alarms.webhook.severity", Caution::Is("warning")),
    ("alarms.email.severity", Caution::Is("warning")),
    ("alarms.mqtt.severity", Caution::Is("warning")),
    ("alarms.email.to", Caution::Both),
];

/// The settings of the cluster in the file of one node.
#[derive(Debug, Clone, Copy)]
pub struct Offer<'a> {
    pub node: &'a str,
    pub values: &'a ClusterValues,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Merged {
    pub values: ClusterValues,
    /// The keys in which the file differs, each with what both sides had.
    pub conflicts: BTreeMap<String, String>,
}

impl Offer<'_> {
    /// Returns the cluster's first values, if this is the first offer.
    pub fn alone(self) -> ClusterValues {
        let mut values = self.values.clone();
        values.0.retain(|key, _| !key.starts_with(PORTS));
        self.add_ports(&mut values);
        values
    }

    /// A section is taken as a whole from one side, since its keys depend on each other. Then each key with a cautious value gets it.
    pub fn merge_into(self, present: &ClusterValues) -> Merged {
        let mut merged = Merged { values: present.clone(), conflicts: BTreeMap::new() };
        for section in SECTIONS.iter().filter(|section| section.name() != PORTS) {
            let keys = keys_of(section.name(), section);
            let differing = Vec::from_iter(keys.iter().filter(|key| present.meaning(key) != self.values.meaning(key)));
            if differing.is_empty() {
                continue;
            }
            if self.prevails(present, section, &keys) {
                keys.iter().for_each(|key| copy(key, self.values, &mut merged.values));
            }
            // A side without the service has no opinion on it.
            let have_both = present.has_service(section) == self.values.has_service(section);
            for key in differing {
                if let Some(value) = cautious(key, present, self.values).filter(|_| have_both) {
                    merged.values.0.insert(key.clone(), value.to_string());
                }
                let had = format!(
                    "{} had {}, the others {}",
                    self.node,
                    described(key, self.values),
                    described(key, present)
                );
                merged.conflicts.insert(key.clone(), had);
            }
        }
        self.add_ports(&mut merged.values);
        merged
    }

    /// Whether the file names the section's service and the cluster does not, or sets keys of a section that the cluster leaves alone.
    fn prevails(self, present: &ClusterValues, section: &Section, keys: &[String]) -> bool {
        let is_default = |key: &String| present.meaning(key) == ClusterValues::default().meaning(key);
        !present.has_service(section) && (self.values.has_service(section) || keys.iter().all(is_default))
    }

    /// Opens the ports of the file on this node alone, as they were. A port that the cluster has on this node already stays as it is.
    pub fn add_ports(self, values: &mut ClusterValues) {
        for own in ports(self.values) {
            let is_same_address = |port: &String| address(values, port) == address(self.values, &own);
            let same_address = Vec::from_iter(ports(values).filter(is_same_address));
            if !is_open_on(self.values, &own, self.node)
                || same_address.iter().any(|port| is_open_on(values, port, self.node))
            {
                continue;
            }
            let port = same_address.into_iter().find(|port| are_alike((values, port), (self.values, &own)));
            let port = port.unwrap_or_else(|| values.next_port());
            let nodes = nodes_of(values, &port).into_iter().chain([self.node.to_owned()]);
            let nodes = Value::from(Vec::from_iter(nodes)).to_string();
            for (key, text) in &self.values.0 {
                if let Some(name) = key.strip_prefix(&own).and_then(|rest| rest.strip_prefix('.')) {
                    values.0.insert(format!("{port}.{name}"), text.clone());
                }
            }
            values.0.insert(format!("{port}.nodes"), nodes);
        }
    }

    /// Returns the first key, or port, that the file sets otherwise than `in_force` does.
    pub fn ignored(self, in_force: &ClusterValues) -> Option<String> {
        let mut keys = self.values.0.keys().filter(|key| !key.starts_with(PORTS));
        let key = keys.find(|key| self.values.meaning(key) != in_force.meaning(key)).cloned();
        let is_in_force = |own: &String| {
            ports(in_force)
                .any(|port| is_open_on(in_force, &port, self.node) && are_alike((in_force, &port), (self.values, own)))
        };
        key.or_else(|| ports(self.values).find(|own| is_open_on(self.values, own, self.node) && !is_in_force(own)))
    }
}

impl ClusterValues {
    /// Opens a port on later nodes, too, if all `members` have it on all their addresses.
    pub fn share_common_ports(&mut self, members: &BTreeSet<String>) {
        for port in Vec::from_iter(ports(self)) {
            if address(self, &port).is_some_and(|address| address.ip().is_unspecified())
                && members.is_subset(&nodes_of(self, &port))
            {
                self.0.remove(&format!("{port}.nodes"));
            }
        }
    }
}

fn keys_of(name: &str, section: &Section) -> Vec<String> {
    section.cluster_settings().map(|setting| format!("{name}.{}", setting.name)).collect()
}

fn copy(key: &str, from: &ClusterValues, to: &mut ClusterValues) {
    match from.0.get(key) {
        Some(text) => to.0.insert(key.to_owned(), text.clone()),
        None => to.0.remove(key),
    };
}

fn described(key: &str, values: &ClusterValues) -> String {
    let default = Key::parse(key).map(Key::default_text).unwrap_or_default();
    [values.shown(key), default].into_iter().find(|text| !text.is_empty()).unwrap_or_else(|| "nothing".to_owned())
}

/// Returns the cautious one of both values of `key`, if there is such a thing.
fn cautious(key: &str, one: &ClusterValues, other: &ClusterValues) -> Option<Value> {
    let (_, caution) = CAUTIONS.iter().find(|(known, _)| *known == key)?;
    let both = [one.meaning(key)?, other.meaning(key)?];
    let length = |value: &Value| {
        let length = value.as_str().and_then(|text| crate::durations::parse(text).ok());
        // An alarm that opens after 0s opens at once.
        length.filter(|length| !length.is_zero() || key == "alarms.open_after").unwrap_or(Duration::MAX)
    };
    match caution {
        Caution::Longest => both.into_iter().max_by_key(length),
        Caution::Shortest => both.into_iter().min_by_key(length),
        Caution::Largest => both.into_iter().max_by_key(Value::as_integer),
        Caution::Is(wanted) => both.into_iter().find(|value| super::kinds::plain(value) == *wanted),
        Caution::Both => {
            let items = both.iter().filter_map(Value::as_array).flatten().filter_map(Value::as_str);
            Some(Vec::from_iter(BTreeSet::from_iter(items)).into())
        }
    }
}

/// Returns the names of the ports' sections.
fn ports(values: &ClusterValues) -> impl Iterator<Item = String> + use<> {
    values.ports().into_iter().map(|number| format!("{PORTS}.{number}"))
}

fn address(values: &ClusterValues, port: &str) -> Option<SocketAddr> {
    values.value(&format!("{port}.listen"))?.as_str()?.parse().ok()
}

fn nodes_of(values: &ClusterValues, port: &str) -> BTreeSet<String> {
    values.value(&format!("{port}.nodes")).and_then(|nodes| nodes.try_into().ok()).unwrap_or_default()
}

fn is_open_on(values: &ClusterValues, port: &str, node: &str) -> bool {
    let nodes = nodes_of(values, port);
    nodes.is_empty() || nodes.contains(node)
}

/// Whether two ports differ in their nodes at most.
fn are_alike((one, one_port): (&ClusterValues, &str), (other, other_port): (&ClusterValues, &str)) -> bool {
    let declared = SECTIONS.iter().filter(|section| section.name() == PORTS).flat_map(Section::cluster_settings);
    let mut names = declared.map(|setting| setting.name).filter(|name| *name != "nodes");
    names.all(|name| one.meaning(&format!("{one_port}.{name}")) == other.meaning(&format!("{other_port}.{name}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::change::tests::values;

    fn merged(first: &[&str], second: &[&str]) -> Merged {
        let first = Offer { node: "n1", values: &values(first) }.alone();
        Offer { node: "n2", values: &values(second) }.merge_into(&first)
    }

    #[test]
    fn every_cautious_key_is_a_setting_of_the_cluster() {
        assert!(CAUTIONS.iter().all(|(key, _)| Key::parse(key).is_ok()));
    }

    #[test]
    fn files_that_mean_the_same_are_no_conflict() {
        let merged = merged(
            &["mysql.retention=2w", "backup.keep=7", "mail.password_file=a\n"],
            &["mysql.retention=14days", "mail.password_file=a"],
        );
        assert_eq!(merged.conflicts, BTreeMap::new());
    }

    #[test]
    fn what_deletes_least_and_tells_most_is_kept_in_either_order() {
        let email = ["alarms.email.server=localhost:25", "alarms.email.to=a@b.c", "alarms.email.severity=critical"];
        for (one, other, key, kept) in [
            (&["mysql.retention=30days"][..], &[][..], "mysql.retention", "0s"),
            (&["mysql.raw_retention=30days"], &["mysql.raw_retention=1000days"], "mysql.raw_retention", "1000days"),
            (&["backup.keep=0", "backup.external=true"], &[], "backup.keep", "7"),
            (&["backup.keep=0", "backup.external=true"], &[], "backup.external", "false"),
            (&["alarms.repeat_every=0s"], &["alarms.repeat_every=1h"], "alarms.repeat_every", "1h"),
            (&["alarms.open_after=0s"], &[], "alarms.open_after", "0s"),
            (&["alarms.webhook.url=https://localhost/a"], &[], "alarms.webhook.url", "https://localhost/***"),
            (&["archive.url=/a"], &["archive.after=30days"], "archive.url", "/a"),
            (&["sanity.meter_zone=UTC"], &[], "sanity.meter_zone", "UTC"),
            (&email, &[], "alarms.email.severity", "critical"),
            (&email, &["alarms.email.server=localhost:25", "alarms.email.to=d@b.c"], "alarms.email.to", "a@b.c, d@b.c"),
            (
                &email,
                &["alarms.email.server=localhost:25", "alarms.email.to=d@b.c"],
                "alarms.email.severity",
                "warning",
            ),
        ] {
            for merged in [merged(one, other), merged(other, one)] {
                assert_eq!(merged.values.shown(key), kept, "{one:?} and {other:?}");
                assert!(merged.conflicts.get(key).is_some_and(|had| had.starts_with("n2 had ")), "{key}");
            }
        }
    }

    #[test]
    fn a_secret_stays_with_its_own_server_and_no_conflict_shows_it() {
        let merged = merged(&["mail.server=localhost:1"], &["mail.server=localhost:2", "mail.password_file=s3cret"]);
        assert_eq!((merged.values.shown("mail.server").as_str(), merged.values.files().count()), ("localhost:1", 0));
        assert!(!format!("{:?}", merged.conflicts).contains("s3cret"));
    }

    #[test]
    fn each_node_keeps_its_ports_and_only_one_that_all_have_opens_on_later_nodes() {
        let common = "dialin.1.listen=0.0.0.0:7500";
        let first = [common, "dialin.2.listen=0.0.0.0:7501", "dialin.2.wrapper=7b"];
        let second = [common, "dialin.2.listen=0.0.0.0:7501", "dialin.3.listen=127.0.0.2:7502"];
        let mut all = merged(&first, &second).values;
        all.share_common_ports(&["n1".to_owned(), "n2".to_owned()].into());
        assert_eq!(Vec::from_iter(ports(&all).map(|port| all.shown(&format!("{port}.nodes")))), ["", "n1", "n2", "n2"]);
        assert_eq!(Offer { node: "n1", values: &values(&first) }.ignored(&all), None);
        assert_eq!(Offer { node: "n3", values: &values(&first) }.ignored(&all).as_deref(), Some("dialin.2"));
    }
}
