//! The sections of the file, what their settings do, and their defaults; and which settings of a file differ from them.

use super::{
    Access, Admin, Alarms, Archive, Assigner, Backfill, Backup, Cloud, Commands, Config, DialIn, Email, Lease, Ledger,
    Mail, Membership, Mqtt, Mysql, Node, OpenId, Polling, Raft, Sanity, Spool, Survey, Trace, Units, Webhook,
    without_passwords,
};

/// A section of the file.
pub(super) struct Section {
    /// As it stands in the file: `[node]`, `[[dialin]]`.
    pub(super) header: &'static str,
    pub(super) about: &'static str,
    /// The settings for operators, each with what it does.
    pub(super) settings: &'static [(&'static str, &'static str)],
}

macro_rules! section {
    ($header:literal, $settings:ident) => {
        Section { header: $header, about: $settings::ABOUT, settings: $settings::LISTED }
    };
}

/// In the order of [`Config`]. Some have no settings for operators.
pub(super) const SECTIONS: &[Section] = &[
    section!("[node]", Node),
    section!("[mysql]", Mysql),
    section!("[spool]", Spool),
    section!("[backup]", Backup),
    section!("[archive]", Archive),
    section!("[polling]", Polling),
    section!("[backfill]", Backfill),
    section!("[sanity]", Sanity),
    section!("[[dialin]]", DialIn),
    section!("[units]", Units),
    section!("[commands]", Commands),
    section!("[survey]", Survey),
    section!("[trace]", Trace),
    section!("[admin]", Admin),
    section!("[access]", Access),
    section!("[access.openid]", OpenId),
    section!("[alarms]", Alarms),
    section!("[alarms.webhook]", Webhook),
    section!("[alarms.email]", Email),
    section!("[alarms.mqtt]", Mqtt),
    section!("[mail]", Mail),
    section!("[ledger]", Ledger),
    section!("[raft]", Raft),
    section!("[lease]", Lease),
    section!("[membership]", Membership),
    section!("[assigner]", Assigner),
    section!("[cloud]", Cloud),
];

impl Section {
    pub(super) fn name(&self) -> &'static str {
        self.header.trim_matches(['[', ']'])
    }
}

/// All sections called `name`, such as `dialin` or `access.openid`.
fn named<'a>(settings: &'a toml::Table, name: &str) -> Vec<&'a toml::Table> {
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
                    is_listed: section.settings.iter().any(|(listed, _)| listed == key),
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
