//! The programs that tests run, and their turns on the machine.

use std::path::{Path, PathBuf};
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use chaos::programs::MariaDb;

use crate::skip::require;

/// The program under test.
pub const CHAOS: &str = env!("CARGO_BIN_EXE_chaos");

static MACHINE: RwLock<()> = RwLock::new(());

/// For tests that measure times, or fill the machine: no other test that runs nodes runs beside them.
pub fn alone() -> RwLockWriteGuard<'static, ()> {
    MACHINE.write().unwrap_or_else(PoisonError::into_inner)
}

/// For other tests that run nodes.
pub fn beside_others() -> RwLockReadGuard<'static, ()> {
    MACHINE.read().unwrap_or_else(PoisonError::into_inner)
}

/// The `hearth` program, and MariaDB for the demos and scenarios that start it. `None`: the test is skipped.
pub fn hearth() -> Option<PathBuf> {
    let path = Path::new(CHAOS).with_file_name("hearth");
    require("hearth", path.is_file())?;
    require("mariadb", MariaDb::is_available())?;
    Some(path)
}

/// A database server with its files in `dir`. `None`: the test is skipped.
pub async fn mariadb(dir: &Path) -> Option<MariaDb> {
    require("mariadb", MariaDb::is_available())?;
    Some(MariaDb::running(dir, 64).await.unwrap())
}
