//! What the files of all nodes have alike: the settings of one node without those of `[node]`, and the files that they name, such as
//! that with the password of the database. A new node takes them over when it joins.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use toml::{Table, Value};

use super::storage::password_variable;
use super::{CloudOptions, ConfigError, WrongSetting};
use crate::bounded::{self, TEXT_BYTES_MAX};

/// Settings whose value is the path of a file, beside those that end in `_file`.
const FILES: [&str; 3] = ["tls_ca", "tls_certificate", "tls_key"];
/// The names in `files` of `cloud.clouds_file`, and of the file that it names as `cacert`.
const CLOUDS_FILE: &str = "cloud-clouds";
const CLOUD_CACERT: &str = "cloud-cacert";
/// Whoever runs the node may read it, and nobody else.
const PRIVATE: u32 = 0o600;

/// Settings without `[node]`, as TOML. A setting that names a file has its name in `files` as value.
#[derive(Debug, Default)]
pub struct CommonSettings {
    pub text: String,
    pub files: BTreeMap<String, Vec<u8>>,
}

impl CommonSettings {
    /// Reads them from this node's file at `path`. With `has_own`, the cluster has its own settings, and their keys are left out.
    pub fn read(path: &Path, has_own: bool) -> Result<Self, ConfigError> {
        let unreadable = |path: &Path, source| ConfigError::Unreadable { path: path.to_owned(), source };
        let text = crate::encoding::read_file(path).map_err(|source| unreadable(path, source))?;
        let mut settings = parse(&text, path)?;
        settings.remove("node");
        if has_own {
            super::values::take_cluster_keys(&mut settings);
        }
        let (mut files, cloud) = (BTreeMap::new(), cloud_name(&settings));
        each_file(&mut settings, "", &mut |name, value| {
            let content =
                bounded::read_file(&*value, TEXT_BYTES_MAX).map_err(|source| unreadable(Path::new(value), source))?;
            files.insert(name.to_owned(), content);
            // A file that cannot be used is copied as it is: the leader reports it, and it is no reason to refuse a node.
            if name == CLOUDS_FILE
                && let Ok(options) = CloudOptions::read(Path::new(value), &cloud)
            {
                files.extend(options.to_yaml(&cloud).map(|text| (name.to_owned(), text.into_bytes())));
                let cacert = options.get("cacert").and_then(|path| bounded::read_file(path, TEXT_BYTES_MAX).ok());
                files.extend(cacert.map(|content| (CLOUD_CACERT.to_owned(), content)));
            }
            name.clone_into(value);
            Ok(())
        })?;
        if let Some(password) = password_variable() {
            let name = "mysql-password".to_owned();
            let mysql = settings.entry("mysql").or_insert_with(|| Table::new().into());
            mysql.as_table_mut().map(|mysql| mysql.insert("password_file".to_owned(), name.clone().into()));
            files.insert(name, password.into_bytes());
        }
        Ok(Self { text: settings.to_string(), files })
    }

    /// Leaves out `polling.source`, an address that no other machine has.
    #[must_use]
    pub fn for_other_machine(self) -> Self {
        let mut settings: Table = self.text.parse().expect("it was written as TOML");
        settings.get_mut("polling").and_then(Value::as_table_mut).map(|polling| polling.remove("source"));
        Self { text: settings.to_string(), ..self }
    }

    /// Writes them to the file `path`, below those of `[node]`, and the files that they name into the same folder. Returns all files.
    pub fn write(&self, path: &Path, node: &Table) -> Result<Vec<PathBuf>, ConfigError> {
        let folder = path.parent().unwrap_or(Path::new("."));
        let mut settings = parse(&self.text, path)?;
        let mut written = Vec::new();
        each_file(&mut settings, "", &mut |name, value| {
            let Some(content) = self.files.get(name) else { return Ok(()) };
            let file = folder.join(name);
            write_private(&file, content)?;
            *value = file.display().to_string();
            written.push(file);
            Ok(())
        })?;
        if let Some(content) = self.files.get(CLOUD_CACERT) {
            written.push(write_cacert(folder, content, &cloud_name(&settings))?);
        }
        let head = "# Written by hearth, with the way to the cluster's database. `hearth config init -` explains every setting.\n";
        let node = Table::from_iter([("node".to_owned(), Value::Table(node.clone()))]);
        write_private(path, format!("{head}{node}\n{settings}").as_bytes())?;
        written.push(path.to_owned());
        Ok(written)
    }
}

fn cloud_name(settings: &Table) -> String {
    settings.get("cloud").and_then(|cloud| cloud.get("name")?.as_str()).unwrap_or_default().to_owned()
}

/// Also names it in the clouds file of `folder`. That came with the sender's path, for a `hearth join` that does not know this file.
fn write_cacert(folder: &Path, content: &[u8], cloud: &str) -> Result<PathBuf, ConfigError> {
    let (cacert, clouds_file) = (folder.join(CLOUD_CACERT), folder.join(CLOUDS_FILE));
    write_private(&cacert, content)?;
    let text = CloudOptions::read(&clouds_file, cloud).and_then(|mut options| {
        options.set("cacert", cacert.display().to_string());
        options.to_yaml(cloud)
    });
    let text = text.map_err(|error| ConfigError::Malformed { path: clouds_file.clone(), error })?;
    write_private(&clouds_file, text.as_bytes()).map(|()| cacert)
}

fn parse(text: &str, path: &Path) -> Result<Table, ConfigError> {
    let malformed =
        |error: toml::de::Error| ConfigError::Malformed { path: path.to_owned(), error: error.message().to_owned() };
    text.parse().map_err(malformed)
}

fn write_private(path: &Path, content: &[u8]) -> Result<(), ConfigError> {
    let mut options = std::fs::OpenOptions::new();
    let file = options.write(true).create(true).truncate(true).mode(PRIVATE).open(path);
    let written = file.and_then(|mut file| {
        // One that existed may have been open to others.
        file.set_permissions(std::fs::Permissions::from_mode(PRIVATE))?;
        file.write_all(content)
    });
    written.map_err(|error| {
        let wrong = WrongSetting::new("--config", path.display(), format!("cannot be written: {error}"));
        ConfigError::Wrong { path: path.to_owned(), wrong }
    })
}

/// Whether the value of this setting is the path of a file.
fn names_a_file(key: &str) -> bool {
    key.ends_with("_file") || FILES.contains(&key)
}

/// Calls `visit` with a name for each file that the settings name, such as `alarms-email-password`, and with the setting's value.
fn each_file(
    settings: &mut Table,
    section: &str,
    visit: &mut impl FnMut(&str, &mut String) -> Result<(), ConfigError>,
) -> Result<(), ConfigError> {
    for (key, value) in settings.iter_mut() {
        let name = format!("{section}{}", key.trim_end_matches("_file").replace('_', "-"));
        match value {
            Value::String(path) if names_a_file(key) => visit(&name, path)?,
            Value::Table(inner) => each_file(inner, &format!("{name}-"), visit)?,
            Value::Array(all) => {
                for (place, inner) in all.iter_mut().enumerate() {
                    if let Value::Table(inner) = inner {
                        each_file(inner, &format!("{name}-{}-", place + 1), visit)?;
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::sections::SECTIONS;

    #[test]
    fn every_setting_that_names_a_file_is_known_as_such() {
        let settings =
            SECTIONS.iter().filter(|section| section.header != "[node]").flat_map(|section| section.settings);
        for crate::config::Declared { name: key, about, .. } in settings {
            let is_file = about.trim().starts_with("A file") || about.trim().starts_with("A PEM file");
            assert_eq!(names_a_file(key), is_file, "{key}: {about}");
        }
    }

    #[test]
    fn a_new_node_gets_the_secrets_and_the_authority_of_its_cloud_and_nothing_of_other_clouds() {
        let [old, new] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
        let settings = format!("[cloud]\nclouds_file = \"{}/clouds.yaml\"\nname = \"a\"", old.path().display());
        for (file, text) in [
            ("hearth.toml", settings.as_str()),
            ("clouds.yaml", "clouds: {a: {cacert: ca.pem, regions: [north]}, b: {auth: {password: foreign}}}"),
            ("secure.yaml", "clouds: {a: {auth: {password: s3cret}}}"),
            ("ca.pem", "the authority"),
        ] {
            std::fs::write(old.path().join(file), text).expect("a file");
        }
        let settings = CommonSettings::read(&old.path().join("hearth.toml"), false).expect("settings");
        drop(old);
        let written = settings.write(&new.path().join("hearth.toml"), &Table::new()).expect("written");
        let options = CloudOptions::read(&new.path().join(CLOUDS_FILE), "a").expect("the cloud");
        assert_eq!((options.get("password"), options.get("region_name")), (Some("s3cret"), Some("north")));
        let text = |path: &Path| std::fs::read_to_string(path).expect("a file");
        assert_eq!(text(options.get("cacert").expect("an authority").as_ref()), "the authority");
        assert!(written.len() == 3 && written.iter().all(|file| !text(file).contains("foreign")));
    }

    #[test]
    fn a_new_node_has_the_same_settings_and_files_and_its_own_name() {
        let [old, new] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
        let (file, password) = (old.path().join("hearth.toml"), old.path().join("secret"));
        std::fs::write(&password, "s3cret").expect("a file");
        let mysql = format!(
            "[mysql]\nendpoints = [\"mysql://h@db/h\"]\npassword_file = {:?}\n",
            password.display().to_string()
        );
        std::fs::write(
            &file,
            format!("[node]\nname = \"a\"\ndata_dir = \"/a\"\n{mysql}[spool]\nmax_age = \"3days\"\n"),
        )
        .expect("a file");
        let settings = CommonSettings::read(&file, true).expect("settings");
        assert!(!settings.text.contains("/a"), "{}", settings.text);

        let node: Table = "name = \"b\"\ndata_dir = \"/b\"".parse().expect("TOML");
        let target = new.path().join("hearth.toml");
        let written = settings.write(&target, &node).expect("written");
        assert_eq!(written.len(), 2);
        let config = crate::config::Config::load(&target).expect("valid");
        assert_eq!((config.node.name.as_str(), config.mysql.password.get()), ("b", Some("s3cret")));
        assert_eq!(config.spool.max_age.as_secs(), 3 * 24 * 3600);
    }
}
