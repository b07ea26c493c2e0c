//! A private MariaDB server as a plant has it: durable, with a database `hearth` and a user who may use no other.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result};
use test_support::database::{Kind, Server, flag};

use super::process::cpu_time;
use crate::random::secret;

/// The name of the database, and of its user.
const NAME: &str = "hearth";

/// The server. It ends when this is dropped.
#[derive(Debug)]
pub struct MariaDb {
    server: Server,
    /// The file that makes the database and its user.
    first_statements: PathBuf,
    password: String,
}

impl MariaDb {
    /// A server whose address is known, and whose files in `dir` are still to be made by [`Self::install`].
    pub fn plan(dir: &Path, buffer_pool_mib: u32) -> Result<Self> {
        Self::plan_at(dir, buffer_pool_mib, Ipv4Addr::LOCALHOST)
    }

    /// The same, at an address of a test network. Administrators still connect on the loopback.
    pub fn plan_at(dir: &Path, buffer_pool_mib: u32, host: Ipv4Addr) -> Result<Self> {
        let mut server = Server::plan_at(Kind::MariaDb, dir, host)?;
        let first_statements = std::path::absolute(dir.join("first.sql"))?;
        server.options = vec![
            flag("init-file", &first_statements),
            flag("innodb-buffer-pool-size", format!("{buffer_pool_mib}M")),
            "--skip-name-resolve".into(),
        ];
        Ok(Self { server, first_statements, password: secret()? })
    }

    /// A second server with the same user, at another port. It gets its files by [`Self::copy_to`].
    pub fn plan_replica(&self, dir: &Path) -> Result<Self> {
        let mut server = Server::plan_at(Kind::MariaDb, dir, *self.server.address().ip())?;
        server.options.clone_from(&self.server.options);
        Ok(Self { server, first_statements: self.first_statements.clone(), password: self.password.clone() })
    }

    /// Gives a server that does not run everything that this one has committed by now.
    pub fn copy_to(&self, replica: &Self) -> Result<()> {
        tokio::task::block_in_place(|| replica.server.copy_from(&self.server))
    }

    /// Pauses its process, or lets it continue.
    pub fn freeze(&self, is_frozen: bool) {
        self.server.freeze(is_frozen);
    }

    /// kill -9; nothing happens where it does not run.
    pub fn kill(&mut self) {
        self.server.kill();
    }

    /// A server that runs, with its files in `dir`.
    pub async fn running(dir: &Path, buffer_pool_mib: u32) -> Result<Self> {
        let mut server = Self::plan(dir, buffer_pool_mib)?;
        server.install().await?;
        server.start().await?;
        Ok(server)
    }

    /// The empty database `hearth`, as its owner, who may use no other.
    pub fn url(&self) -> String {
        format!("mysql://{NAME}:{}@{}/{NAME}", self.password, self.address())
    }

    /// The server without a database, for those who may do everything.
    pub fn root_url(&self) -> String {
        self.server.root_url()
    }

    /// The database `hearth` as another user than the nodes: a restored or recovered cluster ends all connections of its own.
    pub fn observer_url(&self) -> String {
        format!("{}/{NAME}", self.root_url())
    }

    /// Where it listens.
    pub const fn address(&self) -> SocketAddr {
        SocketAddr::V4(self.server.address())
    }

    /// Its process id while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.server.pid()
    }

    /// The processor time it took since it was started.
    pub fn cpu_time(&self) -> Option<Duration> {
        cpu_time(self.pid()?)
    }

    /// Makes its files, its database and that one's owner.
    pub async fn install(&self) -> Result<()> {
        tokio::task::spawn_blocking(self.server.installer()).await??;
        std::fs::write(&self.first_statements, self.grants()).context("the database's first statements")
    }

    fn grants(&self) -> String {
        let from = if self.address().ip().is_loopback() { "127.0.0.1" } else { "%" };
        let (user, password) = (format!("'{NAME}'@'{from}'"), &self.password);
        format!(
            "CREATE DATABASE IF NOT EXISTS {NAME};\n\
             CREATE USER IF NOT EXISTS {user} IDENTIFIED BY '{password}';\n\
             GRANT ALL ON {NAME}.* TO {user};\n"
        )
    }

    /// The command line a person would start it with.
    pub fn command_line(&self) -> Result<String> {
        Ok(self.server.command_line()?.join(std::ffi::OsStr::new(" ")).to_string_lossy().into_owned())
    }

    /// Starts it and waits until it accepts connections. Its address and its data are those of the last time.
    pub async fn start(&mut self) -> Result<()> {
        self.server.start().await
    }

    /// Stops it; nothing happens where it does not run.
    pub async fn stop(&mut self) -> Result<()> {
        self.server.stop().await
    }
}
