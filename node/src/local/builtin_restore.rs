//! Makes the built-in database of a node from the dump in a backup. It takes the place of the former one only when it is whole.

use std::fs;
use std::io::Read;
use std::path::Path;

use anyhow::Context as _;
use base::clock::wall_now;
use base::config::Config;
use control::backup::file::DumpPart;

use super::builtin;
use super::database_move::{rows_progress, warn_of_own_objects};
use super::ownership::{hand_over, make_private};

/// In the data directory, while the dump is loaded.
pub(super) const DRAFT: &str = "restoring";

/// No node runs on the data directory meanwhile.
pub(super) async fn load(config: &Config, mut dump: DumpPart<impl Read>) -> anyhow::Result<()> {
    let data_dir = &config.node.data_dir;
    let mut draft = config.clone();
    draft.node.data_dir = data_dir.join(DRAFT);
    draft.mysql.endpoints = vec![draft.builtin_url()];
    draft.mysql.database_move = Default::default();
    let draft_dir = &draft.node.data_dir;
    if draft_dir.exists() {
        fs::remove_dir_all(draft_dir).with_context(|| draft_dir.display().to_string())?;
    }
    make_private(data_dir)?;
    make_private(draft_dir)?;
    eprintln!("loading the database");
    let server = builtin::start(&draft)?;
    let contents = reading_store::dump::load(&mut dump, &draft.mysql, &rows_progress()).await?;
    dump.finish()?;
    drop(server);
    warn_of_own_objects(&contents);
    if config.builtin_dir().exists() {
        let former = data_dir.join(format!("database-before-restore-{}", wall_now()));
        rename(&config.builtin_dir(), &former)?;
        eprintln!("the former database stays in {}: delete that folder when all is well", former.display());
    }
    rename(&draft.builtin_dir(), &config.builtin_dir())?;
    fs::remove_dir_all(draft_dir).with_context(|| draft_dir.display().to_string())?;
    fs::File::open(data_dir).and_then(|dir| dir.sync_all()).with_context(|| data_dir.display().to_string())?;
    hand_over(data_dir)
}

fn rename(from: &Path, to: &Path) -> anyhow::Result<()> {
    fs::rename(from, to).with_context(|| format!("{} cannot become {}", from.display(), to.display()))
}
