//! A private MariaDB server on the loopback: its own directory, port and user. The database service of the system is never
//! used, started or touched.

use std::ffi::OsString;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use super::address::free_address;
use super::process::{Process, Program, cpu_time, find, run_tool};
use crate::random::secret;

/// For the system tables to be made.
const INSTALL_LIMIT: Duration = Duration::from_secs(120);
/// For the server to greet.
const START_LIMIT: Duration = Duration::from_secs(60);
/// For the server to write everything down and end.
const STOP_LIMIT: Duration = Duration::from_secs(60);
/// Between two tries to be greeted.
const TRY_AGAIN: Duration = Duration::from_millis(50);
/// The name of the database, and of its user.
const NAME: &str = "hearth";
const REMEDY: &str = "install MariaDB; on Debian: apt install mariadb-server-core mariadb-client-core";

/// The server. It ends when this is dropped.
#[derive(Debug)]
pub struct MariaDb {
    dir: PathBuf,
    address: SocketAddr,
    password: String,
    buffer_pool_mib: u32,
    process: Option<Process>,
}

fn program(name: &str) -> Result<PathBuf> {
    find(name).with_context(|| format!("{name} is not on this machine: {REMEDY}"))
}

/// MariaDB does not run as root unless it is told to.
fn as_this_user() -> Option<OsString> {
    rustix::process::geteuid().is_root().then(|| "--user=root".into())
}

fn flag(name: &str, value: impl Into<OsString>) -> OsString {
    let mut flag = OsString::from(format!("--{name}="));
    flag.push(value.into());
    flag
}

impl MariaDb {
    /// Whether its programs are on this machine.
    pub fn is_available() -> bool {
        find("mariadbd").is_some() && find("mariadb-install-db").is_some()
    }

    /// A server whose address is known, and whose files in `dir` are still to be made by [`Self::install`].
    pub fn plan(dir: &Path, buffer_pool_mib: u32) -> Result<Self> {
        Self::plan_at(dir, buffer_pool_mib, Ipv4Addr::LOCALHOST)
    }

    /// The same, at an address of a test network. Administrators still connect on the loopback.
    pub fn plan_at(dir: &Path, buffer_pool_mib: u32, host: Ipv4Addr) -> Result<Self> {
        let address = free_address(host)?;
        Ok(Self { dir: dir.to_owned(), address, password: secret()?, buffer_pool_mib, process: None })
    }

    /// A second server with the same user, at another port. It gets its files by [`Self::copy_to`].
    pub fn plan_replica(&self, dir: &Path) -> Result<Self> {
        let IpAddr::V4(host) = self.address.ip() else { bail!("{} is no IPv4 address", self.address) };
        Ok(Self { password: self.password.clone(), ..Self::plan_at(dir, self.buffer_pool_mib, host)? })
    }

    /// Gives a server that does not run everything that this one has committed by now.
    pub async fn copy_to(&self, replica: &Self) -> Result<()> {
        if replica.dir.exists() {
            std::fs::remove_dir_all(&replica.dir).with_context(|| replica.dir.display().to_string())?;
        }
        self.freeze(true);
        let copied = run_tool("cp", &[Path::new("-a"), &self.dir, &replica.dir]).await;
        self.freeze(false);
        copied
    }

    /// Pauses its process, or lets it continue.
    pub fn freeze(&self, is_frozen: bool) {
        self.process.iter().for_each(|process| process.freeze(is_frozen));
    }

    /// kill -9; nothing happens where it does not run.
    pub async fn kill(&mut self) -> Result<()> {
        match self.process.take() {
            Some(process) => process.kill().await,
            None => Ok(()),
        }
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
        format!("mysql://{NAME}:{}@{}/{NAME}", self.password, self.address)
    }

    /// The server without a database, for those who may do everything.
    pub fn root_url(&self) -> String {
        format!("mysql://root@127.0.0.1:{}", self.address.port())
    }

    /// The database `hearth` as another user than the nodes: a restored or recovered cluster ends all connections of its own.
    pub fn observer_url(&self) -> String {
        format!("{}/{NAME}", self.root_url())
    }

    /// Where it listens.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Its process id while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().map(Process::pid)
    }

    /// The processor time it took since it was started.
    pub fn cpu_time(&self) -> Option<Duration> {
        cpu_time(self.pid()?)
    }

    /// Makes its files, its database and that one's owner.
    pub async fn install(&self) -> Result<()> {
        std::fs::create_dir_all(&self.dir).with_context(|| format!("directory {}", self.dir.display()))?;
        let mut args: Vec<OsString> = vec!["--no-defaults".into(), flag("datadir", self.dir.join("data"))];
        args.extend(["--auth-root-authentication-method=normal".into(), "--skip-test-db".into()]);
        args.push(self.own_tmpdir());
        args.extend(as_this_user());
        let path = program("mariadb-install-db")?;
        let install = Program {
            name: "mariadb-install-db".to_owned(),
            path,
            args,
            env: Vec::new(),
            log: self.dir.join("install.log"),
        };
        install.run(INSTALL_LIMIT).await?;
        std::fs::write(self.first_statements(), self.grants()).context("the database's first statements")
    }

    /// A server that starts deletes all temporary tables in this folder, also those of other servers.
    fn own_tmpdir(&self) -> OsString {
        flag("tmpdir", &self.dir)
    }

    fn first_statements(&self) -> PathBuf {
        self.dir.join("first.sql")
    }

    fn grants(&self) -> String {
        let from = if self.address.ip().is_loopback() { "127.0.0.1" } else { "%" };
        let (user, password) = (format!("'{NAME}'@'{from}'"), &self.password);
        format!(
            "CREATE DATABASE IF NOT EXISTS {NAME};\n\
             CREATE USER IF NOT EXISTS {user} IDENTIFIED BY '{password}';\n\
             GRANT ALL ON {NAME}.* TO {user};\n"
        )
    }

    /// Durable, as the server comes; only its memory is chosen.
    fn server(&self) -> Result<Program> {
        let mut args: Vec<OsString> = vec!["--no-defaults".into(), flag("datadir", self.dir.join("data"))];
        let host = self.address.ip();
        let hosts = if host.is_loopback() { host.to_string() } else { format!("127.0.0.1,{host}") };
        args.extend([flag("bind-address", hosts), flag("port", self.address.port().to_string())]);
        // A socket's path may only be short: a relative one always is.
        args.extend([flag("socket", "db.sock"), flag("pid-file", self.dir.join("pid"))]);
        args.push(flag("init-file", self.first_statements()));
        args.push(flag("innodb-buffer-pool-size", format!("{}M", self.buffer_pool_mib)));
        args.push("--skip-name-resolve".into());
        args.push(self.own_tmpdir());
        args.extend(as_this_user());
        let log = self.dir.join("log");
        Ok(Program { name: "mariadbd".to_owned(), path: program("mariadbd")?, args, env: Vec::new(), log })
    }

    /// The command line a person would start it with.
    pub fn command_line(&self) -> Result<String> {
        let server = self.server()?;
        Ok(server.command_line(&server.path.display().to_string()))
    }

    /// Starts it and waits until it greets. Its address and its data are those of the last time.
    pub async fn start(&mut self) -> Result<()> {
        if self.process.is_some() {
            bail!("the database runs already");
        }
        let mut process = self.server()?.start()?;
        tokio::select! {
            greeted = timeout(START_LIMIT, greeting(self.address)) => {
                greeted.with_context(|| format!("mariadbd does not greet within {START_LIMIT:?}{}", process.log_tail()))?;
            }
            ended = process.end() => bail!("mariadbd ended, {}{}", ended?, process.log_tail()),
        }
        self.process = Some(process);
        Ok(())
    }

    /// Stops it; nothing happens where it does not run.
    pub async fn stop(&mut self) -> Result<()> {
        match self.process.take() {
            Some(process) => process.stop(STOP_LIMIT).await,
            None => Ok(()),
        }
    }
}

/// Comes back when somebody at `address` says the first byte.
async fn greeting(address: SocketAddr) {
    loop {
        if let Ok(mut stream) = TcpStream::connect(address).await
            && stream.read_u8().await.is_ok()
        {
            return;
        }
        sleep(TRY_AGAIN).await;
    }
}
