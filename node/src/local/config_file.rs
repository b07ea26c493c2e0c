//! `hearth config init` and `check`: write the configuration file of a node, and check one. They need no cluster.

use std::fs::OpenOptions;
use std::io::{ErrorKind, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use base::config::{ChangedSetting, Config, changed_settings, template};
use base::profiles;
use clap::Subcommand;
use client::failure::Failure;
use client::output::{Out, table};
use client::{Global, with_session};
use security::openid::OpenId;
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Write a working configuration file, with every setting explained
    Init(Init),
    /// Report errors, warnings and non-default settings in a configuration file
    Check {
        /// The configuration file
        #[arg(default_value = "hearth.toml")]
        file: PathBuf,
    },
    #[command(flatten)]
    Cluster(cli::settings::Command),
}

#[derive(Debug, clap::Args)]
pub struct Init {
    /// File to write; - for stdout
    #[arg(default_value = "hearth.toml")]
    file: PathBuf,
    /// Name of the node, unique in the cluster; the name of this machine if absent
    #[arg(long)]
    name: Option<String>,
    /// Data directory; by default hearth-data next to the file
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

pub fn run(command: Command, global: &Global, out: Out) -> Result<(), Failure> {
    match command {
        Command::Init(args) => init(&args, out),
        Command::Check { file } => check(&file, out),
        Command::Cluster(command) => {
            with_session(global, async |session| cli::settings::run(command, session, out).await)
        }
    }
}

fn init(args: &Init, out: Out) -> Result<(), Failure> {
    let file = std::path::absolute(&args.file).map_err(|error| refused(&args.file, &error))?;
    let data_dir = match &args.data_dir {
        Some(dir) => std::path::absolute(dir).map_err(|error| refused(dir, &error))?,
        None => data_dir_beside(&file),
    };
    let name = args.name.clone().unwrap_or_else(machine_name);
    let text = template(&name, &data_dir);
    if args.file == Path::new("-") {
        return out.show(|| json!({ "text": text }), || text.clone());
    }
    write(&args.file, &text, args.force)?;
    let shown = args.file.display();
    eprintln!("{shown} is written: node {name}, which keeps its data in {}", data_dir.display());
    eprintln!(
        "next: `hearth init --config {shown}` for a new cluster, or the `hearth join ..` that `hearth token create --for node` \
         prints on a machine of the cluster"
    );
    Ok(())
}

pub(super) fn data_dir_beside(file: &Path) -> PathBuf {
    file.parent().unwrap_or_else(|| Path::new("/")).join(base::config::DATA_DIR)
}

fn refused(path: &Path, error: &std::io::Error) -> Failure {
    Failure::Refused(format!("{}: {error}", path.display()))
}

/// Only its owner can read the file: it may get a password.
fn write(file: &Path, text: &str, force: bool) -> Result<(), Failure> {
    let mut options = OpenOptions::new();
    options.write(true).mode(0o600);
    let opened =
        if force { options.create(true).truncate(true).open(file) } else { options.create_new(true).open(file) };
    let written = opened.and_then(|mut opened| {
        // One that existed may have been open to others.
        opened.set_permissions(std::fs::Permissions::from_mode(0o600))?;
        opened.write_all(text.as_bytes())
    });
    written.map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => {
            Failure::Refused(format!("{} exists: name another file, or overwrite it with --force", file.display()))
        }
        _ => refused(file, &error),
    })
}

pub(super) fn machine_name() -> String {
    let name = base::machine::host_name().split('.').next().unwrap_or_default().to_owned();
    if name.is_empty() { "node-1".to_owned() } else { name }
}

/// With the cluster of the node's data directory.
pub(super) fn load_of_member(path: &Path) -> Result<Config, Failure> {
    let mut config = Config::load(path).map_err(anyhow::Error::from)?;
    config.mysql.cluster =
        base::identity::Identity::load(&config.node.data_dir).map_err(anyhow::Error::from)?.cluster();
    Ok(config)
}

fn check(file: &Path, out: Out) -> Result<(), Failure> {
    let config = Config::load_file_alone(file).map_err(anyhow::Error::from)?;
    reading_store::check(&config.mysql).map_err(anyhow::Error::from)?;
    // The folder may be deleted once the cluster has taken it over.
    profiles::load(config.node.profiles.as_deref().filter(|folder| folder.exists())).map_err(anyhow::Error::from)?;
    OpenId::new(&config.access.openid).map_err(anyhow::Error::from)?;
    let changed = changed_settings(&config);
    let unusual = unusual(file, &config);
    let settings =
        |setting: &ChangedSetting| json!({"key": setting.key, "value": setting.value, "default": setting.default});
    out.show(
        || json!({"settings": changed.iter().map(settings).collect::<Vec<_>>(), "unusual": unusual}),
        || text(file, &changed, &unusual),
    )
}

fn text(file: &Path, changed: &[ChangedSetting], unusual: &[String]) -> String {
    let row = |setting: &ChangedSetting| [setting.key.clone(), setting.value.clone(), setting.default.clone()];
    let settings = table(["SETTING", "VALUE", "DEFAULT"], &[], changed.iter().map(row));
    let unusual: String = unusual.iter().map(|text| format!("\n  {text}")).collect();
    let unusual = if unusual.is_empty() { "nothing is unusual".to_owned() } else { format!("UNUSUAL{unusual}") };
    format!("{} can be used; all settings but these are as by default:\n\n{settings}\n\n{unusual}", file.display())
}

/// What can be used, and is mostly not meant so.
pub(super) fn unusual(file: &Path, config: &Config) -> Vec<String> {
    let mut found = Vec::new();
    if config.node.listen.ip().is_loopback() && !config.mysql.builtin {
        found.push(format!(
            "node.listen = {} can be reached only from this machine: write the address of this server, so that other nodes can join",
            config.node.listen
        ));
    }
    if config.mysql.endpoints.is_empty() {
        found.push("mysql.endpoints names no database: readings stay in the spool of the node".to_owned());
    }
    let has_password = |endpoint: &String| base::config::without_passwords(endpoint) != *endpoint;
    let mode = file.metadata().map_or(0, |file| file.permissions().mode());
    if config.mysql.endpoints.iter().any(has_password) && mode & 0o044 != 0 {
        found.push(format!(
            "others on this machine can read the password in mysql.endpoints: chmod 600 {}, or use mysql.password_file",
            file.display()
        ));
    }
    let unlisted = changed_settings(config).into_iter().filter(|setting| !setting.is_listed);
    found.extend(unlisted.map(|setting| format!("{} is for tests, and may change with any release", setting.key)));
    found
}

#[cfg(test)]
mod tests {
    use client::output::Format;

    use super::*;

    fn written(dir: &Path, force: bool) -> Result<PathBuf, Failure> {
        let file = dir.join("hearth.toml");
        let args = Init { file: file.clone(), name: Some("a".to_owned()), data_dir: None, force };
        init(&args, Out::new(Format::Table)).map(|()| file)
    }

    #[test]
    fn a_new_file_can_be_used_and_is_not_overwritten() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let file = written(dir.path(), false).expect("it is new");
        let config = Config::load(&file).expect("it can be used");
        assert_eq!((config.node.name.as_str(), config.node.data_dir), ("a", dir.path().join("hearth-data")));
        assert!(written(dir.path(), false).expect_err("it exists").to_string().contains("--force"));
        assert!(written(dir.path(), true).is_ok());
    }

    #[test]
    fn what_is_unusual_is_said_with_what_to_do() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let file = dir.path().join("hearth.toml");
        std::fs::write(&file, "").expect("a file");
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o644)).expect("it is ours");
        let mut config = Config::default();
        config.mysql.endpoints = vec!["mysql://me:s3cret@db/x".to_owned()];
        let found = unusual(&file, &config).join("\n");
        assert!(found.contains("node.listen = 127.0.0.1:7400") && found.contains("chmod 600"), "{found}");
        assert!(!found.contains("s3cret"), "{found}");
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o600)).expect("it is ours");
        config.mysql.endpoints.clear();
        config.node.listen = ([10, 0, 0, 1], 7400).into();
        assert_eq!(unusual(&file, &config).len(), 1, "only the database is missing");
    }
}
