//! The sections of the file, what their settings do, and their defaults; and which settings of a file differ from them.

use super::{
    Access, Admin, Alarms, Archive, Assigner, Backfill, Backup, Cloud, Commands, Config, DialIn, Email, Kind, Lease,
    Ledger, Mail, Membership, Mqtt, Mysql, Node, OpenId, Polling, Raft, Sanity, Spool, Survey, Trace, Units, Webhook,
    without_passwords,
};

/// A setting for operators.
#[derive(Debug)]
pub struct Declared {
    /// The key, without its section.
    pub name: &'static str,
    pub about: &'static str,
    pub kind: Kind,
}

impl Declared {
    pub fn is_required(&self) -> bool {
        self.about.ends_with("Required.")
    }
}

/// Which settings of a section are the cluster's. The others describe a machine, and stand in its node's file.
#[derive(Debug)]
enum Scope {
    Only(&'static [&'static str]),
    AllBut(&'static [&'static str]),
}

const NODE: Scope = Scope::Only(&[]);
const CLUSTER: Scope = Scope::AllBut(&[]);

/// A section of the file.
#[derive(Debug)]
pub(super) struct Section {
    /// As it stands in the file: `[node]`, `[[dialin]]`.
    pub(super) header: &'static str,
    pub(super) about: &'static str,
    pub(super) settings: &'static [Declared],
    scope: Scope,
    /// The key that names its outside service, if it is about one.
    pub(super) service: Option<&'static str>,
    /// The keys that decide where its secrets are sent.
    pub(super) destinations: &'static [&'static str],
}

macro_rules! section {
    ($header:literal, $settings:ident, $scope:expr) => {
        section!($header, $settings, $scope, None, &[])
    };
    ($header:literal, $settings:ident, $scope:expr, $service:expr, $destinations:expr) => {
        Section {
            header: $header,
            about: $settings::ABOUT,
            settings: $settings::LISTED,
            scope: $scope,
            service: $service,
            destinations: $destinations,
        }
    };
}

const KEPT_BY_DATABASE: &[&str] = &[
    "disk_size",
    "retention",
    "missed_retention",
    "audit_retention",
    "feed_retention",
    "raw_retention",
    "rollup_grace",
];
const MAIL_DESTINATIONS: &[&str] = &["server", "encryption", "token_url"];

/// In the order of [`Config`]. Some have no settings for operators.
pub(super) static SECTIONS: &[Section] = &[
    section!("[node]", Node, NODE),
    section!("[mysql]", Mysql, Scope::Only(KEPT_BY_DATABASE)),
    section!("[spool]", Spool, NODE),
    section!("[backup]", Backup, Scope::AllBut(&["dir"])),
    section!("[archive]", Archive, CLUSTER, Some("url"), &["url", "endpoint"]),
    section!("[polling]", Polling, Scope::AllBut(&["source", "connect_timeout"])),
    section!("[backfill]", Backfill, CLUSTER),
    section!("[sanity]", Sanity, CLUSTER),
    section!("[[dialin]]", DialIn, CLUSTER),
    section!("[units]", Units, NODE),
    section!("[commands]", Commands, CLUSTER),
    section!("[survey]", Survey, NODE),
    section!("[trace]", Trace, NODE),
    section!("[admin]", Admin, Scope::AllBut(&["exports"])),
    section!("[access]", Access, CLUSTER),
    section!("[access.openid]", OpenId, CLUSTER, Some("issuer"), &["issuer"]),
    section!("[alarms]", Alarms, CLUSTER),
    section!("[alarms.webhook]", Webhook, CLUSTER, Some("url"), &["url"]),
    section!("[alarms.email]", Email, CLUSTER, Some("server"), MAIL_DESTINATIONS),
    section!("[alarms.mqtt]", Mqtt, CLUSTER, Some("broker"), &["broker"]),
    section!("[mail]", Mail, CLUSTER, Some("server"), MAIL_DESTINATIONS),
    section!("[ledger]", Ledger, CLUSTER),
    section!("[raft]", Raft, NODE),
    section!("[lease]", Lease, NODE),
    section!("[membership]", Membership, CLUSTER),
    section!("[assigner]", Assigner, CLUSTER),
    section!("[cloud]", Cloud, CLUSTER, Some("clouds_file"), &[]),
];

/// The files of lines and outlets. It is no section of a file, and has one key for each path.
pub(super) static CERTIFICATES: Section = Section {
    header: "[certificates]",
    about: "The CA files and client certificates of lines and outlets, each under the path by which these name it.",
    settings: &[],
    scope: CLUSTER,
    service: None,
    destinations: &[],
};

/// Each key of [`CERTIFICATES`].
pub(super) static CERTIFICATE: Declared = Declared {
    name: "certificate_file",
    about: "A PEM file with certificate authorities, or with a client certificate, its chain and its unencrypted key.",
    kind: Kind::File,
};

impl Section {
    pub(super) fn is_of_cluster(&self, name: &str) -> bool {
        match self.scope {
            Scope::Only(names) => names.contains(&name),
            Scope::AllBut(names) => !names.contains(&name),
        }
    }

    pub(super) fn cluster_settings(&self) -> impl Iterator<Item = &'static Declared> {
        self.settings.iter().filter(|setting| self.is_of_cluster(setting.name))
    }

    pub(super) fn name(&self) -> &'static str {
        self.header.trim_matches(['[', ']'])
    }
}

/// All sections called `name`, such as `dialin` or `access.openid`.
pub(super) fn named<'a>(settings: &'a toml::Table, name: &str) -> Vec<&'a toml::Table> {
    let (outer, inner) = name.split_once('.').unwrap_or((name, ""));
    let found =
        settings.get(outer).map_or(&[][..], |found| found.as_array().map_or(std::slice::from_ref(found), |all| all));
    let found = found.iter().filter_map(|section| if inner.is_empty() { Some(section) } else { section.get(inner) });
    found.filter_map(toml::Value::as_table).collect()
}

/// The defaults of all sections.
pub(super) fn defaults() -> toml::Table {
    table(&Config { dialin: vec![DialIn::default()], ..Config::default() })
}

fn table(config: &Config) -> toml::Table {
    toml::Table::try_from(config).expect("settings can be written as TOML")
}

/// The default of a setting as one would write it into the file; `None` where it has none.
pub(super) fn default_value(defaults: &toml::Table, header: &str, key: &str) -> Option<String> {
    value_text(named(defaults, header.trim_matches(['[', ']'])).first()?.get(key)?)
}

/// `None` for an empty text.
fn value_text(value: &toml::Value) -> Option<String> {
    match value {
        toml::Value::String(text) if text.is_empty() => None,
        toml::Value::String(text) => Some(format!("\"{}\"", text.replace(".0 ", " "))),
        value => Some(value.to_string()),
    }
}

/// A setting of a file that is not as by default.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangedSetting {
    /// `section.key`
    pub key: String,
    /// As it stands in the file, without passwords.
    pub value: String,
    /// Empty where there is none.
    pub default: String,
    /// Whether it is for operators; the others may change with any release.
    pub is_listed: bool,
}

/// The settings of `config` that are not as by default, in the order of the sections.
pub fn changed_settings(config: &Config) -> Vec<ChangedSetting> {
    let (defaults, given) = (defaults(), table(config));
    let mut changed = Vec::new();
    for section in SECTIONS {
        let default = named(&defaults, section.name());
        for (key, value) in named(&given, section.name()).into_iter().flatten() {
            let default = default.first().and_then(|section| section.get(key));
            let key_in_file = format!("{}.{key}", section.name());
            let is_section = SECTIONS.iter().any(|section| section.name() == key_in_file);
            let is_derived = config.mysql.builtin && key_in_file == "mysql.endpoints";
            if default != Some(value) && !is_section && !is_derived {
                changed.push(ChangedSetting {
                    key: key_in_file,
                    value: without_passwords(&value_text(value).unwrap_or_default()),
                    default: default.and_then(value_text).unwrap_or_default(),
                    is_listed: section.settings.iter().any(|listed| listed.name == key),
                });
            }
        }
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_section_names_only_its_own_keys_and_every_choice_is_a_value() {
        for section in SECTIONS {
            let (Scope::Only(scoped) | Scope::AllBut(scoped)) = section.scope;
            for name in scoped.iter().chain(section.destinations).chain(&section.service) {
                assert!(section.settings.iter().any(|setting| setting.name == *name), "{}: {name}", section.header);
            }
            for setting in section.settings {
                for choice in setting.kind.choices() {
                    let text = format!("{}\n{} = '{choice}'", section.header, setting.name);
                    assert!(toml::from_str::<Config>(&text).is_ok(), "{text}");
                }
            }
        }
    }

    #[test]
    fn what_differs_from_the_defaults_is_listed_without_passwords() {
        let mut config = Config::default();
        assert_eq!(changed_settings(&config), []);
        config.mysql.endpoints = vec!["mysql://me:s3cret@db/x".to_owned()];
        config.dialin = vec![DialIn { units_max: 7, ..DialIn::default() }];
        config.access.openid.client_id = "hearth".to_owned();
        config.ledger.every = std::time::Duration::from_secs(1);
        let changed = changed_settings(&config);
        let keys: Vec<_> = changed.iter().map(|setting| (setting.key.as_str(), setting.is_listed)).collect();
        let openid = ("access.openid.client_id", true);
        assert_eq!(keys, [("mysql.endpoints", true), ("dialin.units_max", true), openid, ("ledger.every", false)]);
        assert!(!format!("{changed:?}").contains("s3cret"));
    }
}
