//! The settings of the node that wrote a backup, with the files that they name.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use base::config::{CommonSettings, Config};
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
}

impl std::fmt::Debug for SavedSettings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("***")
    }
}

impl SavedSettings {
    /// Reads them as the files are now.
    pub(super) fn read(config: &Config) -> anyhow::Result<Self> {
        let CommonSettings { text, files } = CommonSettings::read(&config.file, config.sources.is_of_cluster)?;
        let whole: Table = base::encoding::read_file(&config.file)?.parse().ok().context("the file is no TOML")?;
        let node = whole.get("node").and_then(toml::Value::as_table).map(Table::to_string).unwrap_or_default();
        Ok(Self { node, common: text, files })
    }

    /// Writes the configuration `file`, and the files that it names beside it. Returns all paths.
    pub fn write(&self, file: &Path) -> anyhow::Result<Vec<PathBuf>> {
        let mut node: Table = self.node.parse()?;
        // The state has the profiles.
        node.remove("profiles");
        let common = CommonSettings { text: self.common.clone(), files: self.files.clone() };
        Ok(common.write(&std::path::absolute(file)?, &node)?)
    }
}
