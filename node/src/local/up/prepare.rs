//! Makes what a folder lacks for its node to start: the configuration file, and the data directory of a new cluster.

use std::fs::File;
use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;

use anyhow::{Context as _, bail};
use base::config::{Config, DATA_DIR, Node, template};
use base::identity::{Identity, IdentityError};

use super::welcome;
use crate::local::config_file::machine_name;
use crate::local::first_config::{replace, set_setting, try_database};
use crate::local::serve::lock_identity;
use crate::local::setup::{self, BootstrapArgs};

/// How many ports are tried for a new node, from the default on.
const PORTS: u16 = 100;

pub(super) enum Prepared {
    /// By another process.
    Running(Config),
    /// With the lock that says it runs.
    Stopped(Config, File),
}

/// `check_owner` may refuse the data directory.
pub(super) fn run(
    file: &Path,
    listen: Option<SocketAddr>,
    check_owner: fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Prepared> {
    // Of two first starts at once, the second waits here, and then finds the node running.
    let turn = super::welcome::folder_of(file)?;
    turn.lock().with_context(|| format!("the folder of {} cannot be locked", file.display()))?;
    if !file.exists() {
        write_config(file, listen)?;
    }
    let mut config = Config::load(file)?;
    let data_dir = config.node.data_dir.clone();
    check_owner(&data_dir)?;
    let is_new = match Identity::load(&data_dir) {
        Err(IdentityError::Absent { .. }) => true,
        identity => identity.map(|_| false)?,
    };
    if is_new {
        refuse_remains(&config)?;
        config = create_cluster(set_address(config, listen, true)?)?;
    }
    let Some(lock) = lock_identity(&data_dir).with_context(|| data_dir.display().to_string())? else {
        if listen.is_some_and(|listen| listen.port() != 0 && listen != config.node.listen) {
            bail!("this node runs already, at {}: stop it before you change its address", config.node.listen);
        }
        return Ok(Prepared::Running(config));
    };
    if !is_new {
        config = set_address(config, listen, false)?;
    }
    if config.mysql.endpoints.is_empty() {
        let file = file.display();
        eprintln!("warning: {file} names no database, so readings stay in the spool: set mysql.builtin = true there");
    }
    Ok(Prepared::Stopped(config, lock))
}

fn set_address(config: Config, wanted: Option<SocketAddr>, is_new: bool) -> anyhow::Result<Config> {
    let address = choose_address(wanted, config.node.listen, is_new)?;
    if address == config.node.listen {
        return Ok(config);
    }
    let name = || config.file.display().to_string();
    let text = base::encoding::read_file(&config.file).with_context(name)?;
    replace(&config.file, &with_address(&text, address, &config.node).with_context(name)?)
}

/// A node that listens on every address, as in a container, has to advertise one. Until a person names one, that is the loopback.
fn with_address(text: &str, address: SocketAddr, before: &Node) -> anyhow::Result<String> {
    let text = set_setting(text, "node", "listen", &address.to_string().into())?;
    let loopback = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let is_everywhere = address.ip().is_unspecified();
    let follows_listen = match &before.advertise {
        None => is_everywhere,
        Some(advertise) => *advertise == loopback(before.listen.port()).to_string(),
    };
    if !follows_listen {
        return Ok(text);
    }
    let advertise = if is_everywhere { loopback(address.port()) } else { address };
    set_setting(&text, "node", "advertise", &advertise.to_string().into())
}

fn write_config(file: &Path, listen: Option<SocketAddr>) -> anyhow::Result<()> {
    let data_dir = file.with_file_name(DATA_DIR);
    // Its node may have had another database, or be one of several.
    if data_dir.join(base::identity::FILE).exists() {
        bail!(
            "{} has a node, but {} does not exist: put the file back, or name it with --config. For a node with a built-in database, \
             a file with these lines is enough:\n\n    node.name = \"NAME\"\n    mysql.builtin = true\n",
            data_dir.display(),
            file.display()
        );
    }
    replace(file, &first_settings(listen)?).map(drop)
}

/// It names no data directory, so that the folder can be moved.
pub(in crate::local) fn first_settings(listen: Option<SocketAddr>) -> anyhow::Result<String> {
    builtin_database::check_installed()?;
    let address = choose_address(listen, Node::default().listen, true)?;
    let text = template(&machine_name(), Path::new(DATA_DIR)).replacen("\ndata_dir = ", "\n#data_dir = ", 1);
    let text = with_address(&text, address, &Node::default())?;
    set_setting(&text, "mysql", "builtin", &true.into())
}

fn change(file: &Path, section: &str, key: &str, value: &toml::Value) -> anyhow::Result<Config> {
    let name = || file.display().to_string();
    let text = base::encoding::read_file(file).with_context(name)?;
    replace(file, &set_setting(&text, section, key, value).with_context(name)?)
}

/// A new cluster must not take over the log or the readings of a node that has lost its identity.
fn refuse_remains(config: &Config) -> anyhow::Result<()> {
    let data_dir = &config.node.data_dir;
    if data_dir.join(crate::local::builtin_restore::DRAFT).exists() {
        bail!("{} has a restore that did not end: repeat `hearth backup restore`", data_dir.display());
    }
    if [config.builtin_dir(), data_dir.join(cluster::consensus::FOLDER)].iter().any(|part| part.exists()) {
        bail!(
            "{} has a node's data, but no {}: put that file back, see docs/operate/recovery.md, or begin anew in an empty folder",
            data_dir.display(),
            base::identity::FILE
        );
    }
    Ok(())
}

/// Only a new node at the default address moves on to the next port: links and contexts name the address of any other.
fn choose_address(wanted: Option<SocketAddr>, present: SocketAddr, is_new: bool) -> anyhow::Result<SocketAddr> {
    let first = wanted.unwrap_or(present);
    let tries = if is_new && wanted.is_none() && present == Node::default().listen { PORTS } else { 1 };
    let bind = |port| TcpListener::bind((first.ip(), port)).and_then(|listener| listener.local_addr());
    let next = (1..tries).map(|step| first.port().saturating_add(step));
    next.fold(bind(first.port()), |bound, port| bound.or_else(|_| bind(port))).map_err(|error| {
        let remedy = match error.kind() {
            ErrorKind::AddrInUse => "stop the program that has this port, or choose another",
            _ => "choose an address of this machine, and a port above 1023",
        };
        anyhow::anyhow!("{first}: {error}: {remedy}, with `hearth up --listen IP:PORT`")
    })
}

fn create_cluster(mut config: Config) -> anyhow::Result<Config> {
    if config.mysql.builtin || config.mysql.endpoints.is_empty() {
        builtin_database::check_installed()?;
        if !config.mysql.builtin {
            config = change(&config.file, "mysql", "builtin", &true.into())?;
        }
    } else {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(try_database(&config))?;
    }
    let with = if config.mysql.builtin { ", with a built-in database," } else { "" };
    eprintln!("creating a cluster of one node{with} in {}", config.node.data_dir.display());
    crate::local::ownership::make_private(&config.node.data_dir)?;
    welcome::mark_new_cluster(&config)?;
    let access = BootstrapArgs::default();
    let (identity, founding, token) = setup::create_cluster(&config, &access, setup::CLUSTER_NAME)?;
    setup::keep_context(&access, &config, &identity, &founding.authority(), &token);
    Ok(config)
}
