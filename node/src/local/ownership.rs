//! Who owns a node's files, and who may read them.

use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use anyhow::Context as _;

/// The replicated state has the authority's key: only the node's own user reads what is in `dir`.
pub(super) fn make_private(dir: &Path) -> anyhow::Result<()> {
    let made = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(dir);
    let private = made.and_then(|()| std::fs::set_permissions(dir, std::fs::Permissions::from_mode(0o700)));
    private.with_context(|| dir.display().to_string())
}

/// Run by root, the node's files go to whoever owns the folder around them: the package's service has a user of its own.
pub(super) fn hand_over(data_dir: &Path) -> anyhow::Result<()> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let absolute = data_dir.canonicalize().with_context(|| data_dir.display().to_string())?;
    let Some(around) = absolute.parent().and_then(|parent| parent.metadata().ok()).filter(|owner| owner.uid() != 0)
    else {
        return Ok(());
    };
    give(&absolute, around.uid(), around.gid()).with_context(|| absolute.display().to_string())
}

pub(super) fn give(path: &Path, user: u32, group: u32) -> std::io::Result<()> {
    std::os::unix::fs::lchown(path, Some(user), Some(group))?;
    if path.is_dir() {
        for entry in path.read_dir()? {
            give(&entry?.path(), user, group)?;
        }
    }
    Ok(())
}
