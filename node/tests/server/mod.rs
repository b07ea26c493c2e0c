//! A MariaDB or MySQL server of a test's own: on loopback, with its files in the test's folder, gone when the test is.

use std::path::Path;
use std::process::Command;

use test_support::database;
pub use test_support::database::Kind;

/// It has an empty database `hearth`, and is killed when it is dropped.
pub struct Server {
    pub port: u16,
    server: database::Server,
}

impl Server {
    /// MariaDB, or what `HEARTH_TEST_SERVER` names. `None`: it is not installed, and the test is skipped.
    pub fn start(dir: &Path) -> Option<Self> {
        Self::start_with(dir, Kind::chosen(), &[])
    }

    /// With more options, such as `--server-id=2`. Its binary log begins after `hearth` is made, so that one such server can
    /// replicate another from the start.
    pub fn start_with(dir: &Path, kind: Kind, options: &[&str]) -> Option<Self> {
        kind.require()?;
        let mut server = database::Server::plan(kind, dir).expect("a port is free");
        server.options.extend(options.iter().map(Into::into));
        server.install().and_then(|()| server.start_blocking()).expect("the server starts");
        let server = Self { port: server.address().port(), server };
        server.ask("mysql", "SET sql_log_bin = 0; CREATE DATABASE hearth").expect("the database is made");
        Some(server)
    }

    /// Ends it as a crash would.
    pub fn kill(&mut self) {
        self.server.kill();
    }

    /// Starts it again, on the same port and files.
    pub fn resume(&mut self) {
        self.server.start_blocking().expect("the server starts");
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
        self.server.client(mariadb, mysql).expect("the client is installed")
    }
}
