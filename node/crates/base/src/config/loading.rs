//! Puts a node's settings together from its file and the cluster's values.

use std::path::{Path, PathBuf};
use std::time::Duration;

use toml::Table;

use super::without_passwords;
use super::{ClusterValues, Config, ConfigError, DATA_DIR, DatabaseMove, WrongSetting, cache, database_url, values};

/// What a [`Config`] was made of.
#[derive(Clone, Default)]
pub struct Sources {
    /// The file without the keys of the cluster.
    machine: Table,
    pub cluster: ClusterValues,
    /// Whether these are the cluster's own values. Otherwise they are from the node's file.
    pub is_of_cluster: bool,
    /// Whether the cluster has newer values, which the node could not apply.
    pub is_outdated: bool,
    /// The folder with the files of the cluster's values.
    pub(super) folder: PathBuf,
}

impl std::fmt::Debug for Sources {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.cluster.fmt(f)
    }
}

impl Config {
    /// Reads and checks the file at `path`. If the node has had the cluster's settings, they count in place of those in the file.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (config, mut machine) = Self::parse(path)?;
        let Some(values) = cache::read(&config.node.data_dir)? else { return Self::of_file(config, machine) };
        values::take_cluster_keys(&mut machine);
        let wrong = |wrong| ConfigError::Wrong { path: path.to_owned(), wrong };
        let mut config = config.with_values(&machine, &values, &cache::folder(&config.node.data_dir)).map_err(wrong)?;
        config.complete_machine().and_then(|()| config.complete()).map_err(wrong)?;
        Ok(config)
    }

    /// Reads and checks the file at `path`, with the settings of the cluster that it has.
    pub fn load_file_alone(path: &Path) -> Result<Self, ConfigError> {
        let (config, table) = Self::parse(path)?;
        Self::of_file(config, table)
    }

    /// Returns the settings of this machine with the cluster's `values`, whose files are written into `folder`.
    pub fn with_cluster(&self, values: &ClusterValues, folder: &Path) -> Result<Self, WrongSetting> {
        let mut config = self.with_values(&self.sources.machine, values, folder)?;
        config.spool = self.spool.clone();
        config.mysql.endpoints.clone_from(&self.mysql.endpoints);
        config.mysql.password = self.mysql.password.clone();
        config.mysql.cluster = self.mysql.cluster.clone();
        config.mysql.database_move = self.mysql.database_move.clone();
        config.complete()?;
        Ok(config)
    }

    /// Does the same, and keeps the values in the data directory: for the next start, and for commands that run without the node.
    pub fn adopt(&self, values: &ClusterValues) -> Result<Self, WrongSetting> {
        let config = self.with_cluster(values, &cache::folder(&self.node.data_dir))?;
        cache::write(&self.node.data_dir, values)?;
        Ok(config)
    }

    /// Whether `other` differs in a setting of the cluster whose key begins with one of `prefixes`.
    pub fn differs_in(&self, other: &Self, prefixes: &[&str]) -> bool {
        let own = &self.sources;
        let other = &other.sources;
        let has_prefix = |(key, _): &(&String, &String)| prefixes.iter().any(|prefix| key.starts_with(prefix));
        // The cluster's files lie elsewhere than those that the node's file names.
        let have_files_moved =
            own.is_of_cluster != other.is_of_cluster && own.cluster.files().any(|file| has_prefix(&file));
        have_files_moved
            || own.is_outdated != other.is_outdated
            || !own.cluster.0.iter().filter(has_prefix).eq(other.cluster.0.iter().filter(has_prefix))
    }

    /// Returns the same settings without the retentions, and without a limit on the number of backups.
    #[must_use]
    pub fn keeping_everything(&self) -> Self {
        let mut config = self.clone();
        config.mysql.retentions().into_iter().for_each(|kept| *kept = Duration::ZERO);
        config.ledger.keep = Duration::ZERO;
        if config.backup.keep > 0 {
            config.backup.keep = usize::MAX;
        }
        config
    }

    fn parse(path: &Path) -> Result<(Self, Table), ConfigError> {
        let text = crate::encoding::read_file(path);
        let text = text.map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
        let mut config: Self = from_toml(&text, path)?;
        if config.node.data_dir.as_os_str().is_empty() {
            config.node.data_dir = path.with_file_name(DATA_DIR);
        }
        path.clone_into(&mut config.file);
        Ok((config, from_toml(&text, path)?))
    }

    fn of_file(mut config: Self, mut table: Table) -> Result<Self, ConfigError> {
        let cluster =
            config.complete_machine().and_then(|()| config.complete()).and_then(|()| ClusterValues::take(&mut table));
        let cluster = cluster.map_err(|wrong| ConfigError::Wrong { path: config.file.clone(), wrong })?;
        config.sources = Sources { machine: table, cluster, ..Sources::default() };
        Ok(config)
    }

    fn with_values(&self, machine: &Table, values: &ClusterValues, folder: &Path) -> Result<Self, WrongSetting> {
        let mut table = machine.clone();
        values.insert_into(&mut table, |key, text| cache::file(folder, key, text))?;
        let unreadable = |error: toml::de::Error| WrongSetting::new("the cluster's settings", "TOML", error.message());
        let config: Self = table.try_into().map_err(unreadable)?;
        let sources = Sources {
            machine: machine.clone(),
            cluster: values.clone(),
            is_of_cluster: true,
            is_outdated: false,
            folder: folder.to_owned(),
        };
        Ok(Self { file: self.file.clone(), sources, node: self.node.clone(), ..config })
    }

    /// Works out the way to the database, which no change of the cluster's settings touches.
    fn complete_machine(&mut self) -> Result<(), WrongSetting> {
        self.mysql.endpoints.iter_mut().for_each(|url| *url = database_url::with_encoded_login(url));
        self.use_builtin()?;
        self.spool.shares_disk_with_database = self.mysql.builtin;
        self.mysql.database_move = DatabaseMove::watching(self);
        self.mysql.read_password()
    }

    /// Checks all settings, and reads the secrets of the cluster's.
    fn complete(&mut self) -> Result<(), WrongSetting> {
        self.mysql.round_retentions();
        self.check()?;
        self.archive.read_secret()?;
        self.mysql.archive = self.archive.clone();
        self.alarms.read_secrets()?;
        self.mail.read_secrets()?;
        self.backup.read_passphrase()?;
        self.access.openid.read_secret()
    }
}

/// Parses the `text` of the file at `path`. The error has no password.
pub(super) fn from_toml<T: serde::de::DeserializeOwned>(text: &str, path: &Path) -> Result<T, ConfigError> {
    toml::from_str(text).map_err(|error| {
        let remedy = error.span().and_then(|span| look_alike(text, span.start)).unwrap_or_default();
        let error = without_password_values(&without_passwords(&error.to_string())) + &remedy;
        ConfigError::Malformed { path: path.to_owned(), error }
    })
}

/// The remedy for a character that only looks like one of TOML, in the line around the byte `at`. Pages and input methods make them.
fn look_alike(text: &str, at: usize) -> Option<String> {
    let (before, after) = text.split_at_checked(at)?;
    let line = before.rsplit('\n').next()?.chars().chain(after.chars().take_while(|c| *c != '\n'));
    line.take_while(|c| *c != '#').find_map(|c| {
        let meant = match c {
            '\u{A0}' | '\u{3000}' => "a plain space",
            '“' | '”' | '„' | '‘' | '’' | '＂' => "a straight quote",
            '＝' | '，' | '［' | '］' | '【' | '】' | '＃' => "its ASCII form",
            _ => return None,
        };
        Some(format!("\nthis line has the character \"{c}\" (U+{:04X}): write {meant} instead", u32::from(c)))
    })
}

/// Hides the values of lines such as `password = "secret"`, which somebody may write though there is no such setting.
fn without_password_values(text: &str) -> String {
    let hide = |line: &str| match line.split_once('=') {
        Some((key, _)) if key.contains("password") && !key.contains("password_file") => format!("{key}= ***"),
        _ => line.to_owned(),
    };
    text.lines().map(hide).collect::<Vec<_>>().join("\n")
}
