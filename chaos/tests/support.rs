//! The programs that tests run.

use std::path::{Path, PathBuf};

use chaos::programs::MariaDb;
use test_support::database::Kind;

use crate::skip::require;

/// The program under test.
pub const CHAOS: &str = env!("CARGO_BIN_EXE_chaos");

/// The `hearth` program, and MariaDB for the demos and scenarios that start it. `None`: the test is skipped.
pub fn hearth() -> Option<PathBuf> {
    let path = Path::new(CHAOS).with_file_name("hearth");
    require("hearth", path.is_file())?;
    Kind::MariaDb.require()?;
    Some(path)
}

/// A database server with its files in `dir`. `None`: the test is skipped.
pub async fn mariadb(dir: &Path) -> Option<MariaDb> {
    Kind::MariaDb.require()?;
    Some(MariaDb::running(dir, 64).await.unwrap())
}
