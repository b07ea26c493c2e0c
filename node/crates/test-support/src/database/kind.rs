//! MariaDB or MySQL: where their programs are, and how each makes an empty data directory.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

use crate::skip;

/// `mariadb`, the default, or `mysql`.
const CHOICE: &str = "HEARTH_TEST_SERVER";
/// Where `.ci/need mysql` puts the programs.
const MYSQL_PROGRAMS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../.tools/mysql/bin");
/// Smaller files and fewer flushes. Commits still survive a killed server, and SQL behaves as by default.
///
/// The doublewrite buffer stays on: SIGKILL can end a write in the middle of a page, and without the buffer the
/// server then refuses to start.
const MYSQL_OPTIONS: [&str; 8] = [
    // The X Plugin would listen on port 33060 of every interface.
    "--loose-mysqlx=OFF",
    "--innodb-redo-log-capacity=32M",
    "--innodb-flush-method=nosync",
    "--innodb-flush-log-at-trx-commit=2",
    "--sync-binlog=0",
    // These save CPU time in each start and migration.
    "--performance-schema=OFF",
    "--innodb-log-writer-threads=OFF",
    "--innodb-log-buffer-size=4M",
];
/// Likewise, but only for [`super::Server::plan`]: benchmarks and scenarios keep MariaDB's defaults.
pub(super) const MARIADB_OPTIONS: [&str; 4] = [
    "--debug-no-sync",
    "--loose-innodb-flush-method=nosync",
    "--key-buffer-size=1M",
    "--aria-pagecache-buffer-size=8M",
];

/// Which database server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    MariaDb,
    MySql,
}

impl Kind {
    /// The one that `HEARTH_TEST_SERVER` names.
    pub fn chosen() -> Self {
        let choice = std::env::var(CHOICE).unwrap_or_default();
        assert!(["", "mariadb", "mysql"].contains(&choice.as_str()), "{CHOICE}={choice}: use mariadb or mysql");
        if choice == "mysql" { Self::MySql } else { Self::MariaDb }
    }

    /// `None`: it is not installed, and the test is skipped.
    #[must_use]
    pub fn require(self) -> Option<()> {
        skip::require(if self == Self::MySql { "mysql" } else { "mariadb" }, self.server().is_ok())
    }

    /// The program that each kind has under its own name.
    pub(super) fn program(self, mariadb: &str, mysql: &str) -> Result<PathBuf> {
        match self {
            Self::MariaDb => Ok(builtin_database::find(mariadb)?),
            Self::MySql => {
                let found = Path::new(MYSQL_PROGRAMS).join(mysql).canonicalize();
                found.with_context(|| format!("{mysql} is missing: run `make needs-mysql`"))
            }
        }
    }

    pub(super) fn server(self) -> Result<PathBuf> {
        self.program("mariadbd", "mysqld")
    }

    /// The first arguments of a server with these files. A server that starts empties its `tmpdir` of temporary tables, so no two share one.
    pub(super) fn arguments(self, data: &Path, tmpdir: &Path) -> Vec<OsString> {
        let mut arguments = vec!["--no-defaults".into(), flag("datadir", data), flag("tmpdir", tmpdir)];
        arguments.extend(rustix::process::geteuid().is_root().then(|| "--user=root".into()));
        if self == Self::MySql {
            arguments.extend(MYSQL_OPTIONS.map(OsString::from));
        }
        arguments
    }

    /// Makes the system tables in `data`, with a user `root` who has no password. It takes seconds.
    pub(super) fn initialize(self, data: &Path) -> Result<()> {
        if self == Self::MariaDb {
            return Ok(builtin_database::initialize(data)?);
        }
        let tmpdir = tempfile::tempdir()?;
        run(Command::new(self.server()?).args(self.arguments(data, tmpdir.path())).arg("--initialize-insecure"))?;
        // Without this file each copy chooses a server_uuid of its own.
        Ok(std::fs::remove_file(data.join("auto.cnf"))?)
    }
}

/// `--name=value`
pub fn flag(name: &str, value: impl AsRef<OsStr>) -> OsString {
    let mut flag = OsString::from(format!("--{name}="));
    flag.push(value);
    flag
}

/// Runs a program to its end, and returns what it printed.
pub(super) fn run(command: &mut Command) -> Result<Vec<u8>> {
    let output = command.output().with_context(|| format!("{} does not start", command.get_program().display()))?;
    ensure!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(output.stdout)
}
