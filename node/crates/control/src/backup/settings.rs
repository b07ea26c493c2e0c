//! The settings of the node that wrote a backup, with the files that they name, and its meter profiles.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use base::config::{CommonSettings, Config};
use base::profiles;
use serde::{Deserialize, Serialize};
use toml::Table;

/// Durable as JSON (docs/develop/formats.md): fields are only added.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedSettings {
    /// The section `[node]`, as TOML.
    pub node: String,
    /// The other sections, as in [`CommonSettings`].
    pub common: String,
    pub files: BTreeMap<String, Vec<u8>>,
    /// The text of each profile, by the name of its file.
    pub profiles: BTreeMap<String, String>,
}

impl std::fmt::Debug for SavedSettings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("***")
    }
}

impl SavedSettings {
    /// Reads them as the files are now.
    pub(super) fn read(config: &Config) -> anyhow::Result<Self> {
        let CommonSettings { text, files } = CommonSettings::read(&config.file)?;
        let whole: Table = base::encoding::read_file(&config.file)?.parse().ok().context("the file is no TOML")?;
        let node = whole.get("node").and_then(toml::Value::as_table).map(Table::to_string).unwrap_or_default();
        let mut saved = Self { node, common: text, files, profiles: BTreeMap::new() };
        for path in config.node.profiles.as_deref().map(profiles::files).transpose()?.unwrap_or_default() {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            saved.profiles.insert(name, profiles::read(&path)?);
        }
        Ok(saved)
    }

    /// Writes the configuration `file`, the files that it names beside it, and the profiles into `profiles_dir`. Returns all paths.
    pub fn write(&self, file: &Path, profiles_dir: &Path) -> anyhow::Result<Vec<PathBuf>> {
        let mut node: Table = self.node.parse()?;
        let mut written = Vec::new();
        node.remove("profiles");
        if !self.profiles.is_empty() {
            self.write_profiles(profiles_dir)?;
            node.insert("profiles".to_owned(), std::path::absolute(profiles_dir)?.display().to_string().into());
            written.push(profiles_dir.to_owned());
        }
        let common = CommonSettings { text: self.common.clone(), files: self.files.clone() };
        written.extend(common.write(&std::path::absolute(file)?, &node)?);
        Ok(written)
    }

    pub fn write_profiles(&self, dir: &Path) -> anyhow::Result<()> {
        fs::create_dir_all(dir).with_context(|| dir.display().to_string())?;
        for (name, text) in &self.profiles {
            let path = dir.join(Path::new(name).file_name().context("a profile in the backup has no name")?);
            fs::write(&path, text).with_context(|| path.display().to_string())?;
        }
        Ok(())
    }
}
