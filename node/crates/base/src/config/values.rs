//! The values of the cluster's settings, by keys such as `mysql.retention`. The ports of DTUs have numbers: `dialin.1.listen`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use message_codes::{Message, coded};
use plant_state::settings::Values;
use toml::{Table, Value};

use super::kinds::plain;
use super::sections::{self, CERTIFICATE, CERTIFICATES, Declared, SECTIONS, Section};
use super::{CloudOptions, Config, ConfigError, Kind, WrongSetting, certificates, loading, without_passwords};

pub(super) const PORTS: &str = "dialin";
/// The path or the query of a chat service's address is its secret.
const WEBHOOK_URL: &str = "alarms.webhook.url";
const CLOUDS_FILE: &str = "cloud.clouds_file";
const CLOUD_AUTHORITY: &str = "cloud.authority_file";
/// The settings whose files have several lines.
const DOCUMENTS: [&str; 3] = ["authority_file", "certificate_file", "clouds_file"];

static DEFAULTS: LazyLock<Table> = LazyLock::new(sections::defaults);

/// A key of the cluster's settings.
#[derive(Debug, Clone, Copy)]
pub struct Key<'a> {
    pub text: &'a str,
    /// The name of its section; that of a port has its number, as in `dialin.1`.
    pub section: &'a str,
    pub declared: &'static Declared,
    declared_in: &'static Section,
}

impl<'a> Key<'a> {
    pub fn parse(text: &'a str) -> Result<Self, Message> {
        if certificates::path_in(text).is_some() {
            return Ok(Self {
                text,
                section: certificates::SECTION,
                declared: &CERTIFICATE,
                declared_in: &CERTIFICATES,
            });
        }
        let unknown = || coded!(error::SettingUnknown { key: text });
        let (section, name) = text.rsplit_once('.').ok_or_else(unknown)?;
        let declared_in = declared_section(section).ok_or_else(unknown)?;
        let declared = declared_in.settings.iter().find(|declared| declared.name == name).ok_or_else(unknown)?;
        if !declared_in.is_of_cluster(name) {
            return Err(coded!(error::SettingOfNode { key: text }));
        }
        Ok(Self { text, section, declared, declared_in })
    }

    pub fn is_file(self) -> bool {
        self.declared.kind == Kind::File
    }

    /// Returns the name of its kind for a form, in which a file of one line is typed like a password.
    pub fn kind_name(self) -> &'static str {
        let is_typed = self.is_file() && !DOCUMENTS.contains(&self.declared.name);
        if is_typed { "secret" } else { self.declared.kind.name() }
    }

    /// Whether it is a file that must reach no other destination than the one it was given for.
    pub(super) fn is_secret(self) -> bool {
        self.is_file() && self.declared.name != "authority_file"
    }

    /// The keys of its section that say where a secret goes.
    pub(super) fn destinations(self) -> impl Iterator<Item = String> {
        self.declared_in.destinations.iter().map(move |name| format!("{}.{name}", self.section))
    }

    fn default(self) -> Option<&'static Value> {
        let default = sections::named(&DEFAULTS, self.declared_in.name()).first()?.get(self.declared.name);
        default.filter(|_| !self.declared.is_required())
    }

    /// Returns the default as a person writes it; empty if there is none.
    pub fn default_text(self) -> String {
        self.default().map(plain).filter(|text| text != "[]" && text != "{}").unwrap_or_default()
    }

    /// Reads `text` as a value of this key. The error has the remedy, and no value that may be a secret.
    pub(super) fn value_of(self, text: &str) -> Result<Value, String> {
        let wrong = |remedy: &str| format!("{} = {}: {remedy}", self.text, shown(self.text, text));
        let value = self.declared.kind.parse(text).map_err(wrong)?;
        let mut table = Table::new();
        self.insert(&mut table, 0, value.clone());
        table.try_into::<Config>().map_err(|error| wrong(error.message()))?;
        Ok(value)
    }

    /// Puts `value` into the table of a whole file. A port is the one at the index `port`, which is at most one beyond the last.
    fn insert(self, file: &mut Table, port: usize, value: Value) {
        let mut section = Some(file);
        for name in self.declared_in.name().split('.') {
            section = section.and_then(|outer| inner_section(outer, name, port));
        }
        if let Some(section) = section {
            section.insert(self.declared.name.to_owned(), value);
        }
    }
}

fn inner_section<'a>(outer: &'a mut Table, name: &str, port: usize) -> Option<&'a mut Table> {
    if name != PORTS {
        return outer.entry(name).or_insert_with(|| Table::new().into()).as_table_mut();
    }
    let ports = outer.entry(name).or_insert_with(|| Value::Array(Vec::new())).as_array_mut()?;
    if ports.len() <= port {
        ports.push(Table::new().into());
    }
    ports.get_mut(port)?.as_table_mut()
}

fn port_number(section: &str) -> Option<u16> {
    let digits = section.strip_prefix(PORTS)?.strip_prefix('.')?;
    digits.parse().ok().filter(|number: &u16| number.to_string() == digits)
}

/// Returns the declaration of a section such as `alarms.email` or `dialin.2`.
pub(super) fn declared_section(section: &str) -> Option<&'static Section> {
    let name = if port_number(section).is_some() { PORTS } else { Some(section).filter(|name| *name != PORTS)? };
    SECTIONS.iter().find(|declared| declared.name() == name)
}

/// Returns the `plain` text of a value of `key` without what may be a secret.
pub(super) fn shown(key: &str, plain: &str) -> String {
    if key != WEBHOOK_URL {
        return without_passwords(plain);
    }
    let origin = url::Url::parse(plain).ok().filter(url::Url::has_host).map(|url| url.origin().ascii_serialization());
    format!("{}/***", origin.unwrap_or_default())
}

/// Whether a table, or one within it, has a value.
pub fn has_keys(table: &Table) -> bool {
    table.values().any(|value| value.as_table().is_none_or(has_keys))
}

fn named_file<'a>(key: &str, value: &'a Value) -> Option<&'a Path> {
    value.as_str().filter(|_| Key::parse(key).is_ok_and(Key::is_file)).map(Path::new)
}

/// Removes the keys of the cluster from the table of a whole file, and returns them.
pub(super) fn take_cluster_keys(file: &mut Table) -> BTreeMap<String, Value> {
    let mut taken = BTreeMap::new();
    let ports = file.remove(PORTS);
    for (number, port) in (1..).zip(ports.iter().filter_map(Value::as_array).flatten().filter_map(Value::as_table)) {
        taken.extend(port.iter().map(|(name, value)| (format!("{PORTS}.{number}.{name}"), value.clone())));
    }
    for declared in SECTIONS {
        let mut section = Some(&mut *file);
        for name in declared.name().split('.') {
            section = section.and_then(|outer| outer.get_mut(name)?.as_table_mut());
        }
        let Some(section) = section else { continue };
        for name in declared.cluster_settings().map(|setting| setting.name) {
            taken.extend(section.remove(name).map(|value| (format!("{}.{name}", declared.name()), value)));
        }
    }
    taken
}

/// By key, the TOML of each value that is set, or the text of its file. The debug form shows only the keys.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct ClusterValues(pub(super) BTreeMap<String, String>);

impl fmt::Debug for ClusterValues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.0.keys()).finish()
    }
}

impl From<&Values> for ClusterValues {
    fn from(values: &Values) -> Self {
        Self(values.0.as_ref().clone())
    }
}

impl From<ClusterValues> for Values {
    fn from(values: ClusterValues) -> Self {
        Self(values.0.into())
    }
}

/// A section with the keys that the cluster has in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedSection {
    pub name: String,
    pub about: &'static str,
    pub keys: Vec<String>,
    /// The outside service that it is about is named.
    pub has_service: bool,
    /// A port that does not exist yet.
    pub is_new: bool,
}

impl ClusterValues {
    /// Reads the settings of the cluster in the TOML file at `path`, with the files that they name. Also returns whether it has others.
    pub fn read(path: &Path) -> Result<(Self, bool), ConfigError> {
        let text = crate::encoding::read_file(path);
        let text = text.map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
        loading::from_toml::<Config>(&text, path)?;
        let mut table = loading::from_toml(&text, path)?;
        let values = Self::take(&mut table).map_err(|wrong| ConfigError::Wrong { path: path.to_owned(), wrong })?;
        Ok((values, has_keys(&table)))
    }

    /// Reads them, without the files that are gone: those may be deleted once the cluster has them. `None`: it is no TOML file.
    pub fn read_present(path: &Path) -> Option<Self> {
        let mut taken = take_cluster_keys(&mut crate::encoding::read_file(path).ok()?.parse().ok()?);
        taken.retain(|key, value| named_file(key, value).is_none_or(Path::exists));
        Self::with_files(&taken).ok()
    }

    /// Takes them out of the table of a whole file, and reads the files that they name.
    pub(super) fn take(file: &mut Table) -> Result<Self, WrongSetting> {
        Self::with_files(&take_cluster_keys(file))
    }

    fn with_files(taken: &BTreeMap<String, Value>) -> Result<Self, WrongSetting> {
        let cloud = taken.get("cloud.name").and_then(Value::as_str).unwrap_or_default();
        let mut values = Self::default();
        for (key, value) in taken {
            match named_file(key, value) {
                Some(path) => values.read_file(key, path, cloud)?,
                None => drop(values.0.insert(key.clone(), value.to_string())),
            }
        }
        Ok(values)
    }

    /// Sets `key` to the text of the file at `path`. Of a `clouds.yaml` only the `cloud` is taken, with what it needs of other files.
    pub fn read_file(&mut self, key: &str, path: &Path, cloud: &str) -> Result<(), WrongSetting> {
        let unreadable = |error| WrongSetting::new(key, path.display(), format!("cannot be read: {error}"));
        let mut text = crate::encoding::read_file(path).map_err(unreadable)?;
        // A file that cannot be used is kept as it is: the leader says what is wrong with it.
        if key == CLOUDS_FILE
            && let Ok(mut options) = CloudOptions::read(path, cloud)
        {
            if let Some(authority) = options.remove("cacert").filter(|_| !self.0.contains_key(CLOUD_AUTHORITY)) {
                self.read_file(CLOUD_AUTHORITY, Path::new(&authority), cloud)?;
            }
            text = options.to_yaml(cloud).unwrap_or(text);
        }
        self.0.insert(key.to_owned(), text);
        Ok(())
    }

    /// Returns the keys that name files, with the texts of these.
    pub fn files(&self) -> impl Iterator<Item = (&String, &String)> {
        self.0.iter().filter(|(key, _)| Key::parse(key).is_ok_and(Key::is_file))
    }

    /// Returns the other keys, each with its value as a person writes it. These may have secrets.
    pub fn plain_values(&self) -> impl Iterator<Item = (&String, String)> {
        self.0.keys().filter_map(|key| Some((key, plain(&self.value(key)?))))
    }

    /// Returns the value of `key`, if it is set and no file.
    pub(super) fn value(&self, key: &str) -> Option<Value> {
        self.0.get(key).filter(|_| Key::parse(key).is_ok_and(|key| !key.is_file()))?.parse().ok()
    }

    /// Returns what `key` means, whether it is set or not, and however a duration is spelled.
    pub(super) fn meaning(&self, key: &str) -> Option<Value> {
        let parsed = Key::parse(key).ok()?;
        if parsed.is_file() {
            return self.0.get(key).map(|text| text.trim_end().into());
        }
        let value = self.value(key).or_else(|| parsed.default().cloned())?;
        let duration = value.as_str().filter(|_| parsed.declared.kind == Kind::Duration);
        let duration = duration.and_then(|text| crate::durations::parse(text).ok());
        Some(duration.map_or(value, |duration| crate::durations::text(duration).into()))
    }

    /// Returns the value of `key` for people, without a secret; empty if it is not set.
    pub fn shown(&self, key: &str) -> String {
        match self.value(key) {
            Some(value) => shown(key, &plain(&value)),
            None if self.0.contains_key(key) => "(set)".to_owned(),
            None => String::new(),
        }
    }

    /// Whether `key` is set to what cannot be read back.
    pub fn is_hidden(&self, key: &str) -> bool {
        self.0.contains_key(key) && self.value(key).is_none_or(|value| self.shown(key) != plain(&value))
    }

    /// Returns the numbers of the ports.
    pub(super) fn ports(&self) -> BTreeSet<u16> {
        self.0.keys().filter_map(|key| port_number(key.rsplit_once('.')?.0)).collect()
    }

    /// Returns the name of the section for a further port.
    pub(super) fn next_port(&self) -> String {
        format!("{PORTS}.{}", self.ports().last().map_or(1, |last| last.saturating_add(1)))
    }

    /// Puts the values into the table of a whole file. `path_of` gives the path for the key and the text of a file.
    pub(super) fn insert_into(
        &self,
        file: &mut Table,
        mut path_of: impl FnMut(&str, &str) -> Result<PathBuf, WrongSetting>,
    ) -> Result<(), WrongSetting> {
        let ports = self.ports();
        let mut keys = Vec::from_iter(self.0.iter().filter_map(|(key, text)| Some((Key::parse(key).ok()?, text))));
        keys.sort_by_key(|(key, _)| port_number(key.section));
        for (key, text) in keys {
            let value = match self.value(key.text) {
                Some(value) => value,
                None => path_of(key.text, text)?.display().to_string().into(),
            };
            if key.section != certificates::SECTION {
                key.insert(file, port_number(key.section).map_or(0, |number| ports.range(..number).count()), value);
            }
        }
        Ok(())
    }

    /// Returns the values as a TOML file, without those that cannot be read back.
    pub fn export(&self) -> String {
        let (hidden, open): (BTreeMap<_, _>, _) = self.0.clone().into_iter().partition(|(key, _)| self.is_hidden(key));
        let mut file = Table::new();
        Self(open).insert_into(&mut file, |_, _| Ok(PathBuf::new())).expect("there is no file to write");
        let left_out =
            hidden.keys().map(|key| format!("# {key} is set, and is not exported. `hearth config apply` keeps it.\n"));
        format!(
            "# The settings of a hearth cluster that are not left at their defaults.\n{}\n{file}",
            String::from_iter(left_out)
        )
    }

    /// Returns all sections that have settings of the cluster, with one for each port and one for a further port.
    pub fn sections(&self) -> Vec<ListedSection> {
        let mut listed = Vec::new();
        for declared in SECTIONS.iter().filter(|declared| declared.cluster_settings().next().is_some()) {
            let mut names = vec![declared.name().to_owned()];
            if declared.name() == PORTS {
                names =
                    self.ports().iter().map(|number| format!("{PORTS}.{number}")).chain([self.next_port()]).collect();
            }
            listed.extend(names.into_iter().map(|name| ListedSection {
                about: declared.about.trim(),
                keys: declared.cluster_settings().map(|setting| format!("{name}.{}", setting.name)).collect(),
                has_service: self.has_service(declared),
                is_new: name == self.next_port(),
                name,
            }));
        }
        listed.push(ListedSection {
            name: certificates::SECTION.to_owned(),
            about: CERTIFICATES.about,
            keys: self.0.keys().filter(|key| certificates::path_in(key).is_some()).cloned().collect(),
            has_service: false,
            is_new: false,
        });
        listed
    }

    /// Whether the outside service of a section is named.
    pub(super) fn has_service(&self, section: &Section) -> bool {
        let named = section.service.and_then(|name| self.meaning(&format!("{}.{name}", section.name())));
        named.is_some_and(|value| value.as_str() != Some(""))
    }
}
