//! Where MariaDB's programs are, and how they are called.

use std::ffi::OsStr;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::Error;

pub(crate) const SERVER: &str = "mariadbd";
pub(crate) const INSTALLER: &str = "mariadb-install-db";
/// Searched after the PATH, which has no server programs for an ordinary user.
const FOLDERS: [&str; 5] = ["/usr/sbin", "/usr/bin", "/usr/libexec", "/usr/local/sbin", "/usr/local/bin"];
/// MariaDB's programs run in the data directory and know it by this name: its real one may have characters that the installer's
/// shell script garbles.
const HERE: &str = "/proc/self/cwd";
/// The rest of the environment could name other option files, or a service manager to report to.
const KEPT_VARIABLES: [&str; 2] = ["PATH", "LD_LIBRARY_PATH"];
/// The most lines of a program's output in an error.
const QUOTED_LINES: usize = 5;

/// By the `ID` or `ID_LIKE` in /etc/os-release. Debian's `-core` packages have no service.
const INSTALL_COMMANDS: [(&str, &str); 5] = [
    ("debian", "apt install mariadb-server-core mariadb-client-core"),
    ("fedora", "dnf install mariadb-server"),
    ("suse", "zypper install mariadb"),
    ("arch", "pacman -S mariadb"),
    ("alpine", "apk add mariadb mariadb-client"),
];

/// The path of a program of MariaDB, such as `mariadbd`.
pub fn find(name: &str) -> Result<PathBuf, Error> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = std::env::split_paths(&path).filter(|dir| dir.is_absolute()).chain(FOLDERS.map(PathBuf::from));
    let is_program =
        |path: &PathBuf| path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0);
    folders.map(|dir| dir.join(name)).find(is_program).ok_or_else(|| {
        let system = std::fs::read_to_string("/etc/os-release").unwrap_or_default();
        let sudo = if rustix::process::geteuid().is_root() { "" } else { "sudo " };
        Error::Missing { program: name.to_owned(), command: format!("{sudo}{}", install_command(&system)) }
    })
}

/// Fails unless this machine has all that a new server needs.
pub fn check_installed() -> Result<(), Error> {
    // The installer calls the last one, which Debian has in the client's package.
    [SERVER, INSTALLER, "my_print_defaults"].into_iter().try_for_each(|name| find(name).map(drop))
}

fn install_command(os_release: &str) -> &'static str {
    let values = os_release.lines().filter_map(|line| line.strip_prefix("ID=").or(line.strip_prefix("ID_LIKE=")));
    let ids: Vec<_> = values.flat_map(|value| value.trim_matches(['"', '\'']).split(' ')).collect();
    let [debian, ..] = INSTALL_COMMANDS;
    INSTALL_COMMANDS.into_iter().find(|(id, _)| ids.contains(id)).unwrap_or(debian).1
}

/// Makes the data directory `data` of an empty server, whose user `root` has no password.
pub fn initialize(data: &Path) -> Result<(), Error> {
    check_installed()?;
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(data).map_err(Error::io(data))?;
    let installer = find(INSTALLER)?;
    let output = command(&installer, data).args(installer_args()).output().map_err(Error::io(&installer))?;
    if output.status.success() {
        return Ok(());
    }
    let said = quote(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
    Err(Error::Failed { program: INSTALLER, what: format!("failed in {}:{said}", data.display()) })
}

/// Without `--user`: with it the installer changes the owner of files of the machine's own server.
pub(crate) fn installer_args() -> Vec<String> {
    // --force: the machine's name need not resolve.
    let fixed = ["--force", "--skip-test-db", "--auth-root-authentication-method=normal"];
    std::iter::once("--no-defaults".to_owned()).chain(common_args()).chain(fixed.map(str::to_owned)).collect()
}

/// For the installer and the server. A server that starts deletes all temporary tables in its `tmpdir`, also those of others.
/// Containers and sandboxes often deny io_uring, which native AIO uses.
pub(crate) fn common_args() -> [String; 3] {
    [format!("--datadir={HERE}"), format!("--tmpdir={HERE}"), "--innodb-use-native-aio=0".to_owned()]
}

/// The name by which a program that runs in the data directory finds `file` there.
pub(crate) fn here(file: &str) -> String {
    format!("{HERE}/{file}")
}

/// Runs `program` in the data directory `data`.
pub(crate) fn command(program: impl AsRef<OsStr>, data: &Path) -> Command {
    let mut command = Command::new(program);
    let kept = KEPT_VARIABLES.into_iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
    command.current_dir(data).env_clear().envs(kept).stdin(Stdio::null());
    command
}

/// The lines of `output` that say why a program failed, each on a line of its own: its first errors, or else its end.
pub(crate) fn quote(output: &str) -> String {
    let all: Vec<_> = output.lines().filter(|line| !line.trim().is_empty()).collect();
    let errors: Vec<_> = all.iter().copied().filter(|line| line.contains("ERROR")).take(QUOTED_LINES).collect();
    let lines = if errors.is_empty() { all.rchunks(QUOTED_LINES).next().unwrap_or_default() } else { &errors };
    lines.iter().flat_map(|line| ["\n    ", line]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_install_command_is_that_of_the_machines_distribution() {
        let tool = |os_release| install_command(os_release).split(' ').next();
        assert_eq!(tool("NAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n"), Some("apt"));
        assert_eq!(tool("ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\nPLATFORM_ID=\"platform:el9\""), Some("dnf"));
        assert_eq!(tool("ID=\"opensuse-leap\"\nID_LIKE=\"suse opensuse\""), Some("zypper"));
        assert_eq!(tool(""), Some("apt"));
    }

    #[test]
    fn errors_are_quoted_and_without_them_the_last_lines() {
        assert_eq!(quote("[Note] a\n[ERROR] b\n[Note] c\n"), "\n    [ERROR] b");
        assert_eq!(quote("1\n2\n3\n4\n5\n\n6\n").split_whitespace().collect::<String>(), "23456");
        assert_eq!(quote(""), "");
    }
}
