//! A MariaDB or MySQL server of a test's own: on loopback, with its files in the test's folder, gone when the test is.

#[path = "../../crates/mysql/src/testing/kind.rs"]
mod kind;

use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

pub use kind::Kind;

use crate::harness::free_port;
use crate::skip;

const START_LIMIT: Duration = Duration::from_secs(60);

/// It has an empty database `hearth`, and is killed when it is dropped.
pub struct Server {
    pub port: u16,
    kind: Kind,
    dir: PathBuf,
    process: Child,
}

impl Server {
    /// MariaDB, or what `HEARTH_TEST_SERVER` names. `None`: it is not installed, and the test is skipped.
    pub fn start(dir: &Path) -> Option<Self> {
        Self::start_with(dir, Kind::chosen(), &[])
    }

    /// With more options, such as `--server-id=2`. Its binary log begins after `hearth` is made, so that one such server can
    /// replicate another from the start.
    pub fn start_with(dir: &Path, kind: Kind, options: &[&str]) -> Option<Self> {
        kind.initialize(dir)?;
        let port = free_port();
        let process = kind.server(dir, port).args(options).spawn().expect("the server starts");
        let mut server = Self { port, kind, dir: dir.to_owned(), process };
        let began = Instant::now();
        while server.ask("mysql", "SET sql_log_bin = 0; CREATE DATABASE IF NOT EXISTS hearth").is_none() {
            let runs = server.process.try_wait().expect("it can be asked").is_none();
            let log = || std::fs::read_to_string(dir.join("log")).unwrap_or_default();
            assert!(runs && began.elapsed() < START_LIMIT, "the server does not start: {}", log());
            std::thread::sleep(Duration::from_millis(50));
        }
        Some(server)
    }

    /// Where nodes find it.
    pub fn url(&self) -> String {
        format!("mysql://root@127.0.0.1:{}/hearth", self.port)
    }

    /// Runs statements; what they print, or nothing where they fail.
    pub fn sql(&self, statements: &str) -> Option<String> {
        self.ask("hearth", statements)
    }

    /// Like [`Self::sql`], in another database.
    pub fn ask(&self, database: &str, statements: &str) -> Option<String> {
        let args = ["--batch", "--skip-column-names", database, "--execute", statements];
        let output = self.client("mariadb", "mysql").args(args).output().expect("it runs");
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// A client program that connects as root, by its name for each kind: `client("mariadb-dump", "mysqldump")`.
    pub fn client(&self, mariadb: &str, mysql: &str) -> Command {
        let mut command = Command::new(self.kind.program(mariadb, mysql).expect("the client is installed"));
        command.args(["--no-defaults", "--user=root", "--default-character-set=utf8mb4"]);
        command.arg(format!("--socket={}", self.dir.join("socket").display()));
        command
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
