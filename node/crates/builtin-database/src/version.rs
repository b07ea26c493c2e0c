//! The release series of MariaDB, such as 10.11. Within one, all releases use the same files.

use std::fmt;
use std::path::Path;

use crate::{Error, programs};

/// Written by the installer and by `mariadb-upgrade`: since MariaDB 11.0, and before.
const INFO_FILES: [&str; 2] = ["mariadb_upgrade_info", "mysql_upgrade_info"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Series(u32, u32);

impl Series {
    pub(crate) fn of_server(server: &Path, data: &Path) -> Result<Self, Error> {
        let output = programs::command(server, data).args(["--no-defaults", "--version"]).output();
        let output = output.map_err(Error::io(server))?;
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        let failed = || format!("does not tell its version:{}", programs::quote(&text));
        Self::parse(&text).ok_or_else(|| Error::Failed { program: programs::SERVER, what: failed() })
    }

    /// `None` if the data directory does not say.
    pub(crate) fn of_files(data: &Path) -> Option<Self> {
        INFO_FILES.iter().filter_map(|name| Self::parse(&std::fs::read_to_string(data.join(name)).ok()?)).max()
    }

    /// From the word such as `10.11.14-MariaDB` in `text`.
    fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split_whitespace().find(|word| word.contains("-MariaDB"))?.split('.');
        Some(Self(numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
    }
}

impl fmt::Display for Series {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn series_are_read_from_the_server_and_from_its_files_and_compared_as_numbers() {
        let debian = "mariadbd  Ver 10.11.14-MariaDB-0+deb12u2 for debian-linux-gnu on x86_64 (Debian 12)";
        assert_eq!(Series::parse(debian), Some(Series(10, 11)));
        assert!(Series::parse("10.6.4-MariaDB\0") < Series::parse("10.11.2-MariaDB"));
        assert_eq!(Series::parse("mysqld  Ver 8.4.3 for Linux"), None);
    }
}
