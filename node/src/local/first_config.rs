//! Writes and changes the configuration file of a first node. `hearth init --database` does so once the database has been tried.

use std::io::{ErrorKind, Write as _};
use std::net::SocketAddr;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use anyhow::{Context as _, anyhow, bail};
use base::config::{Config, ConfigError, template};
use base::identity::Identity;
use reading_store::SessionPurpose;
use tempfile::NamedTempFile;

use super::config_file::{data_dir_beside, machine_name};
use super::ownership::hand_over;

/// Puts `database` and `listen` into `file`, which is created if it does not exist. Nothing is written unless the database can be used.
pub(super) async fn write(file: &Path, database: Option<&str>, listen: Option<SocketAddr>) -> anyhow::Result<()> {
    let name = || file.display().to_string();
    let absolute = std::path::absolute(file).with_context(name)?;
    let mut text = match base::encoding::read_file(file) {
        Ok(text) => text,
        Err(error) if error.kind() == ErrorKind::NotFound => template(&machine_name(), &data_dir_beside(&absolute)),
        Err(error) => return Err(error).with_context(name),
    };
    if let Some(url) = database {
        text = with_setting(&text, "mysql", "endpoints", &vec![url].into()).with_context(name)?;
    }
    if let Some(listen) = listen {
        text = with_setting(&text, "node", "listen", &listen.to_string().into()).with_context(name)?;
    }
    let (draft, config) = draft(file, &text)?;
    Identity::refuse_taken(&config.node.data_dir)?;
    if database.is_some() {
        try_database(&config).await?;
    }
    draft.persist(file).with_context(name)?;
    hand_over(file)?;
    eprintln!("{} is written", name());
    Ok(())
}

/// `text` in a temporary file, and its settings. Only its owner can read it: it may have a password.
pub(super) fn draft(file: &Path, text: &str) -> anyhow::Result<(NamedTempFile, Config)> {
    let write = || {
        // Beside the file, so that relative paths in it mean the same.
        let mut draft = NamedTempFile::new_in(std::path::absolute(file)?.with_file_name(""))?;
        draft.write_all(text.as_bytes())?;
        draft.as_file().sync_all().map(|()| draft)
    };
    let name = file.display().to_string();
    let draft = write().map_err(|error: std::io::Error| anyhow!("{name} cannot be written: {}", error.kind()))?;
    let named = |error: ConfigError| anyhow!(error.to_string().replace(&draft.path().display().to_string(), &name));
    let config = Config::load(draft.path()).map_err(named)?;
    Ok((draft, config))
}

/// Makes `text` the content of `file`, all at once and only if it can be used. The file keeps its owner.
pub(super) fn replace(file: &Path, text: &str) -> anyhow::Result<Config> {
    let real = if file.is_symlink() { file.canonicalize()? } else { file.to_owned() };
    let (draft, _) = draft(&real, text)?;
    let persist = || {
        if let Some(old) = real.metadata().ok().filter(|_| rustix::process::geteuid().is_root()) {
            std::os::unix::fs::fchown(draft.as_file(), Some(old.uid()), Some(old.gid()))?;
        }
        draft.persist(&real)?;
        std::fs::File::open(std::path::absolute(&real)?.with_file_name(""))?.sync_all()
    };
    persist().with_context(|| file.display().to_string())?;
    Ok(Config::load(file)?)
}

pub(super) async fn try_database(config: &Config) -> anyhow::Result<()> {
    let is_created = reading_store::create_database(&config.mysql).await?;
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Write).await?;
    let endpoint = session.endpoint().to_owned();
    if let Some(owner) = reading_store::owner(&mut session).await? {
        bail!(
            "database {endpoint} belongs to {owner}: name another database, add this machine to that cluster with `hearth join`, or \
             see `hearth recover --help` if the cluster is lost"
        );
    }
    let version = reading_store::examine(&mut session).await?.version;
    eprintln!("database {endpoint} {} ({version})", if is_created { "is created" } else { "can be used" });
    Ok(())
}

/// `text` with one more setting. Its comments stay, and a setting that it has already is never changed.
fn with_setting(text: &str, section: &str, key: &str, value: &toml::Value) -> anyhow::Result<String> {
    let settings: toml::Table = text.parse()?;
    match settings.get(section).and_then(|section| section.get(key)) {
        Some(present) if present == value => return Ok(text.to_owned()),
        Some(_) => bail!("it has another {section}.{key} already: change it there, or leave the option out"),
        None => {}
    }
    set_setting(text, section, key, value)
}

/// `text` with this setting, added or changed. Its comments stay.
pub(super) fn set_setting(text: &str, section: &str, key: &str, value: &toml::Value) -> anyhow::Result<String> {
    let settings = toml::de::DeTable::parse(text)?;
    let present = settings.get_ref().get(section).and_then(|section| section.get_ref().get(key));
    if let Some(present) = present {
        let mut text = text.to_owned();
        text.replace_range(present.span(), &value.to_string());
        return Ok(text);
    }
    let (header, example, setting) = (format!("[{section}]"), format!("#{key} = "), format!("{key} = {value}"));
    let mut lines: Vec<&str> = text.lines().collect();
    let Some(begin) = lines.iter().position(|line| line.trim_start().starts_with(&header)) else {
        // Dotted keys, such as node.name, have made the section already.
        let is_dotted = lines.iter().any(|line| line.trim_start().starts_with(&format!("{section}.")));
        return Ok(if is_dotted {
            format!("{section}.{setting}\n{text}")
        } else {
            format!("{text}\n{header}\n{setting}\n")
        });
    };
    let mut own = lines.iter().skip(begin + 1).take_while(|line| !line.starts_with('['));
    let place = match own.position(|line| line.starts_with(&example)) {
        Some(nth) => begin + 1 + nth..begin + 2 + nth,
        None => begin + 1..begin + 1,
    };
    lines.splice(place, [setting.as_str()]);
    Ok(lines.join("\n") + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_database(text: &str, url: &str) -> anyhow::Result<String> {
        with_setting(text, "mysql", "endpoints", &vec![url].into())
    }

    #[test]
    fn a_setting_is_added_to_any_file_and_nothing_else_changes() {
        let url = "mysql://me:a\"b\\c'#@db/heat";
        let own = "[mysql] # ours\ntls = true\n\n[node]\nname = \"a\"";
        for text in ["", "[node]\nname = \"a\"", own, &template("a", Path::new("/srv/hearth"))] {
            let written = with_database(text, url).expect("it has no database");
            assert_eq!(toml::from_str::<Config>(&written).expect("valid").mysql.endpoints, [url]);
            let mut kept = text.lines().filter(|line| !line.starts_with("#endpoints"));
            assert!(kept.all(|line| written.contains(line)), "{written}");
            assert_eq!(with_database(&written, url).expect("the same again"), written);
        }
    }

    #[test]
    fn a_setting_is_changed_or_added_however_its_section_is_written() {
        let set = |text| set_setting(text, "node", "listen", &"b".into()).expect("valid");
        assert_eq!(set("[node]\nlisten = 'a' # ours\n"), "[node]\nlisten = \"b\" # ours\n");
        assert_eq!(set("node = { listen = 'a' }"), "node = { listen = \"b\" }");
        assert_eq!(set("node.name = 'n'"), "node.listen = \"b\"\nnode.name = 'n'");
    }

    #[test]
    fn a_setting_that_is_there_is_not_overwritten() {
        let error = with_database("[mysql]\nendpoints = [\"mysql://a/b\"]", "mysql://c/d").expect_err("another one");
        assert!(error.to_string().contains("mysql.endpoints already"), "{error}");
    }
}
