//! How MariaDB and MySQL are found, initialized and started for tests. The tests in `node/tests` include this file, too.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::OnceLock;

/// `mariadb`, the default, or `mysql`.
const CHOICE: &str = "HEARTH_TEST_SERVER";
/// Where `.ci/need mysql` puts the programs, in the workspace. The two packages that have this file lie at different depths.
const MYSQL_PROGRAMS: &str = ".tools/mysql/bin";
const MARIADB_PROGRAMS: [&str; 4] = ["/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin"];
/// Smaller files and fewer flushes. Commits still survive a killed server, and SQL behaves as by default.
const MYSQL_OPTIONS: [&str; 5] = [
    "--innodb-redo-log-capacity=32M",
    "--innodb-doublewrite=OFF",
    "--innodb-flush-method=nosync",
    "--innodb-flush-log-at-trx-commit=2",
    "--sync-binlog=0",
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

    /// The program that each kind has under its own name.
    pub fn program(self, mariadb: &str, mysql: &str) -> Option<PathBuf> {
        match self {
            Self::MariaDb => MARIADB_PROGRAMS.iter().map(|dir| Path::new(dir).join(mariadb)).find(|path| path.exists()),
            Self::MySql => {
                let mut above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
                let workspace = above.find(|dir| dir.join("Cargo.lock").exists())?;
                workspace.join(MYSQL_PROGRAMS).join(mysql).canonicalize().ok()
            }
        }
    }

    /// Makes the files of an empty server in `dir`. `None`: it is not installed, and the test is skipped.
    pub fn initialize(self, dir: &Path) -> Option<()> {
        let installer = self.program("mariadbd", "mysqld").and(self.program("mariadb-install-db", "mysqld"));
        super::skip::require(if self == Self::MySql { "mysql" } else { "mariadb" }, installer.is_some())?;
        let installer = installer?;
        std::fs::create_dir_all(dir).expect("a directory can be made");
        match self {
            Self::MariaDb => {
                run(in_dir(&installer, dir).args(["--skip-test-db", "--auth-root-authentication-method=normal"]))
            }
            Self::MySql => run(Command::new("cp").arg("-a").arg(mysql_template(&installer)).arg(dir.join("data"))),
        };
        Some(())
    }

    /// What starts the server in `dir`, on the loopback. Its log is `dir/log`, its socket `dir/socket`.
    pub fn server(self, dir: &Path, port: u16) -> Command {
        let mut command = in_dir(&self.program("mariadbd", "mysqld").expect("it is installed"), dir);
        command
            .arg("--bind-address=127.0.0.1")
            .arg(format!("--port={port}"))
            .arg(format!("--socket={}", dir.join("socket").display()))
            .arg(format!("--pid-file={}", dir.join("pid").display()))
            .stdout(Stdio::null())
            .stderr(std::fs::File::create(dir.join("log")).expect("a log can be made"));
        if self == Self::MySql {
            // The X Plugin would listen on port 33060 of every interface.
            command.arg("--loose-mysqlx=OFF").args(MYSQL_OPTIONS);
        }
        command
    }
}

/// An empty data directory. MySQL takes seconds to make one, so it is kept beside the test programs.
fn mysql_template(mysqld: &Path) -> &'static Path {
    static TEMPLATE: OnceLock<PathBuf> = OnceLock::new();
    TEMPLATE.get_or_init(|| {
        let version = crc32c::crc32c(&run(Command::new(mysqld).args(["--no-defaults", "--version"])));
        let template = std::env::current_exe().expect("its own path").with_file_name(format!("mysql-{version:08x}"));
        if !template.exists() {
            let dir = tempfile::tempdir_in(template.with_file_name("")).expect("a scratch directory");
            run(in_dir(mysqld, dir.path()).arg("--initialize-insecure").args(MYSQL_OPTIONS));
            // Without this file each copy chooses a server_uuid of its own.
            std::fs::remove_file(dir.path().join("data/auto.cnf")).expect("MySQL has written it");
            // Another test program may have been faster.
            let moved = std::fs::rename(dir.path().join("data"), &template);
            assert!(template.exists(), "{moved:?}");
        }
        template
    })
}

fn in_dir(program: &Path, dir: &Path) -> Command {
    let mut command = Command::new(program);
    command
        .arg("--no-defaults")
        .arg(format!("--datadir={}", dir.join("data").display()))
        .arg(format!("--tmpdir={}", dir.display()))
        .args(rustix::process::geteuid().is_root().then_some("--user=root"));
    command
}

fn run(command: &mut Command) -> Vec<u8> {
    let output = command.output().expect("it runs");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}
