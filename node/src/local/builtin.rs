//! The built-in database of a configuration: the machine's MariaDB, run by this process in the data directory.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use anyhow::bail;
use base::config::{Config, builtin};
use base::identity::Identity;
use builtin_database::{Error, Server, Settings};

use super::ownership::give;

fn settings(config: &Config) -> Settings {
    Settings { dir: config.builtin_dir(), socket: builtin::SOCKET, database: builtin::DATABASE }
}

/// Starts it, and creates it first if it does not exist.
pub(super) fn start(config: &Config) -> Result<Server, Error> {
    Server::start(settings(config))
}

/// For a node that is about to start; `None` if it has another database. A server that fails does not keep the node from polling.
pub(super) fn start_for_node(config: &Config) -> anyhow::Result<Option<Server>> {
    if !config.mysql.builtin {
        return Ok(None);
    }
    refuse_other_owner(&config.node.data_dir)?;
    Identity::load(&config.node.data_dir)?;
    if config.node.data_dir.to_str().is_none() {
        bail!("the path {} is not UTF-8: start hearth in its folder, without --config", config.file.display());
    }
    Ok(Some(Server::start_or_retry(settings(config))?))
}

/// Files that root made among another user's would keep that user's next start from working.
pub(super) fn refuse_other_owner(path: &Path) -> anyhow::Result<()> {
    let me = rustix::process::geteuid().as_raw();
    let Some(owner) = path.metadata().ok().map(|file| file.uid()).filter(|owner| *owner != me) else { return Ok(()) };
    let (path, owner, me) = (path.display(), user_name(owner), user_name(me));
    if owner == "hearth" {
        bail!("{path} belongs to the service: use `hearth up --service` or `systemctl start hearth`, as root");
    }
    bail!("{path} belongs to {owner}: run hearth as that user, or give the folder's files to {me} with chown -R")
}

fn user_name(id: u32) -> String {
    let (users, number) = (std::fs::read_to_string("/etc/passwd").unwrap_or_default(), id.to_string());
    let entry = users.lines().find(|entry| entry.split(':').nth(2) == Some(&number));
    entry.and_then(|entry| entry.split(':').next()).map_or(format!("user {id}"), str::to_owned)
}

/// The server, started for one command. It stops when this is dropped.
pub(super) struct Running {
    server: Option<Server>,
    dir: PathBuf,
}

/// For commands that use the database whether or not the node runs. `None`: it is not built in, or another hearth runs it.
pub(super) fn ensure_running(config: &Config) -> anyhow::Result<Option<Running>> {
    if !config.mysql.builtin {
        return Ok(None);
    }
    let started = start(config);
    if matches!(started, Err(Error::InUse { .. })) {
        return Ok(None);
    }
    // Before the error is returned: a start that failed has made files, too.
    let mut running = Running { server: None, dir: config.builtin_dir() };
    running.server = Some(started?);
    Ok(Some(running))
}

/// Gives the files that root has made to the owner of the data directory.
impl Drop for Running {
    fn drop(&mut self) {
        drop(self.server.take());
        let owner = self.dir.parent().and_then(|data_dir| data_dir.metadata().ok());
        if let Some(owner) = owner.filter(|_| rustix::process::geteuid().is_root() && self.dir.exists())
            && let Err(error) = give(&self.dir, owner.uid(), owner.gid())
        {
            eprintln!("warning: {}: {error}: give it to {} with chown -R", self.dir.display(), user_name(owner.uid()));
        }
    }
}
