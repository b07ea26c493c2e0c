//! The configuration file of a restored node.

use std::net::{SocketAddr, TcpListener};
use std::path::Path;

use anyhow::Context as _;
use base::config::{Config, has_keys};
use control::backup::file::Backup;
use control::backup::settings::SavedSettings;
use toml::{Table, Value};

use crate::local::ownership::hand_over;
use crate::local::{first_config, up};

/// The settings of `[node]` that hold on any machine.
const OF_PLANT: [&str; 2] = ["labels", "names"];
/// The settings of `[mysql]` that are about a server, beside those that begin with `tls`.
const OF_SERVER: [&str; 2] = ["endpoints", "password_file"];

/// Returns the settings of `hearth up`, as they would be read from `file`, and their text. They keep the former address if only this
/// machine reached it, and it is free: logins and bookmarks name it.
pub fn of_new_plant(backup: &Backup, file: &Path) -> anyhow::Result<(Config, String)> {
    let former = backup.state.membership.members.values().find_map(|node| node.address.parse::<SocketAddr>().ok());
    let text =
        up::first_settings(former.filter(|address| address.ip().is_loopback() && TcpListener::bind(address).is_ok()))?;
    let (_, config) = first_config::draft(file, &text)?;
    Ok((Config { file: file.to_owned(), ..config }, text))
}

/// Writes the file of `config`, which does not exist: with the saved settings, or as `text` if these are all defaults.
pub fn write_new(config: &Config, text: &str, saved: Option<&SavedSettings>) -> anyhow::Result<()> {
    let Some(adapted) = saved.map(|saved| adapted(saved, config)).transpose()?.flatten() else {
        return first_config::replace(&config.file, text).map(drop);
    };
    for file in adapted.write(&config.file)? {
        hand_over(&file)?;
    }
    eprintln!(
        "{} has the backup's settings, with this machine's address and a built-in database",
        config.file.display()
    );
    Ok(())
}

/// Returns `saved` for the node and the built-in database of `config`; `None` if nothing else is left of them.
fn adapted(saved: &SavedSettings, config: &Config) -> anyhow::Result<Option<SavedSettings>> {
    let parse = |text: &str| text.parse::<Table>().ok().context("the settings in the backup are no TOML");
    let mut node = parse(&saved.node)?;
    let mut common = parse(&saved.common)?;
    node.retain(|key, _| OF_PLANT.contains(&key));
    let mut mysql = common.remove("mysql").as_ref().and_then(Value::as_table).cloned().unwrap_or_default();
    mysql.retain(|key, _| key != "builtin" && !key.starts_with("tls") && !OF_SERVER.contains(&key));
    if node.is_empty() && mysql.is_empty() && !has_keys(&common) {
        return Ok(None);
    }
    node.insert("name".to_owned(), config.node.name.clone().into());
    node.insert("listen".to_owned(), config.node.listen.to_string().into());
    mysql.insert("builtin".to_owned(), true.into());
    common.insert("mysql".to_owned(), mysql.into());
    Ok(Some(SavedSettings { node: node.to_string(), common: common.to_string(), ..saved.clone() }))
}
