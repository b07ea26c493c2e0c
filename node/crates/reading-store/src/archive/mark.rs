//! Decides whether an archive without a mark is this cluster's.

use archive::{Store, StoreError};
use plant_state::planted::Bug;
use sql::connection::{DatabaseError, Session};

use super::{catalogue, unusable};

pub(super) fn open(session: &Session) -> Result<Store, DatabaseError> {
    Store::open(&session.settings.archive, &session.settings.cluster.id).map_err(|error| unusable(session, &error))
}

/// Marks an archive that has no mark, if it has a listed file, or if none is listed and `was_marked` is false. Refuses any other:
/// it may be the empty mount point of the true one.
pub async fn mark_archive(session: &mut Session, was_marked: bool) -> Result<(), DatabaseError> {
    let store = open(session)?;
    let unmarked = match store.require_mark().await {
        Err(error @ StoreError::Unmarked { .. }) => error,
        checked => return checked.map_err(|error| unusable(session, &error)),
    };
    let listed = catalogue::files(session, "is_verified = 1", Vec::new()).await?;
    let present = store.list(super::FOLDER).await.map_err(|error| unusable(session, &error))?;
    let is_ours =
        if listed.is_empty() { !was_marked } else { listed.iter().any(|file| present.contains_key(&file.path)) };
    let marked = if is_ours || Bug::ArchiveMarkIgnored.is_planted() { store.mark().await } else { Err(unmarked) };
    marked.map_err(|error| unusable(session, &error))
}

/// On a person's word: nobody reads these files unless they return, and the archive is this cluster's as it is.
pub async fn give_up_files(session: &mut Session, paths: &[&str]) -> Result<(), DatabaseError> {
    open(session)?.mark().await.map_err(|error| unusable(session, &error))?;
    for path in paths {
        session.execute_with("UPDATE archive_file SET is_verified = 2 WHERE path = ?", vec![(*path).into()]).await?;
    }
    Ok(())
}
